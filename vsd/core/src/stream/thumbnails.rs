//! Which bytes and filters give a poster or a strip of the storyboard. Both are made when they are first asked for.

use std::ops::Range;

use vs_core::manifest::Track;

use super::{presentation::Stream, webvtt::timestamp};

const POSTER_AT_US: u64 = 1_000_000;
const POSTER_SIDE_MAX: u32 = 640;
const TILE_SIDE_MAX: u32 = 160;
const STRIP_TILES: usize = 10;
/// A long film has a tile for several pieces.
const TILES_MAX: usize = 300;
const JPEG: &str = "-frames:v 1 -c:v mjpeg -q:v 4 -f image2pipe";
const PPM: &str = "-frames:v 1 -c:v ppm -f image2pipe";

/// One run of ffmpeg. Its arguments are separated by spaces.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recipe {
    /// What it reads after the init segment.
    pub ranges: Vec<Range<u64>>,
    pub input_args: &'static str,
    pub output_args: String,
}

/// The picture that is shown one second after the first one; of a shorter track, the first.
#[must_use]
pub fn poster(stream: &Stream) -> Recipe {
    let first_us = stream.boundaries[0].time_us;
    let at_us = Some(first_us + POSTER_AT_US)
        .filter(|us| *us < stream.track.duration_us)
        .unwrap_or(first_us);
    let (bytes, key_us) = stream.bytes_for(at_us);
    // repeats a frame that stands until then
    let select = format!(
        "setpts=PTS-STARTPTS,tpad=stop=-1:stop_mode=clone,fps=25,trim=start={}us",
        at_us - key_us
    );
    let output_args = format!("-vf {select},{} {JPEG}", scale(&stream.track, POSTER_SIDE_MAX));
    Recipe { ranges: vec![bytes], input_args: "-f mp4", output_args }
}

/// For input and output: makes any poster as small as `vsctl ls --posters` draws it.
#[must_use]
pub fn terminal_poster_args() -> (&'static str, String) {
    let fit = "format=rgb24,scale=32:18:force_original_aspect_ratio=decrease,pad=32:18:-1:-1";
    ("-format_whitelist jpeg_pipe,png_pipe,webp_pipe,mjpeg", format!("-vf {fit} {PPM}"))
}

#[must_use]
pub fn strip(stream: &Stream, no: usize) -> Option<Recipe> {
    let times = tile_times_us(stream);
    let times = times.chunks(STRIP_TILES).nth(no)?;
    // the first key picture of each range, which in an open GOP is not the first to be shown
    let from = times.iter().map(|us| us.cast_signed() - 10_000);
    let wanted: Vec<_> =
        from.map(|us| format!("gte(t*1e6,{us})*not(gte(prev_selected_t*1e6,{us}))")).collect();
    let select = format!("select='{}'", wanted.join("+"));
    Some(Recipe {
        ranges: times.iter().map(|us| stream.bytes_for(*us).0).collect(),
        input_args: "-copyts -skip_frame nokey -f mp4",
        output_args: format!(
            "-vf {select},{},tile={STRIP_TILES}x1,setpts=0 {JPEG}",
            scale(&stream.track, TILE_SIDE_MAX)
        ),
    })
}

/// WebVTT whose cues name the tiles of the strips `0.jpg`, `1.jpg` …
#[must_use]
pub fn storyboard(stream: &Stream) -> String {
    let (times, (width, height)) = (tile_times_us(stream), fit(&stream.track, TILE_SIDE_MAX));
    let mut text = "WEBVTT\n".to_owned();
    for (at, &start_us) in times.iter().enumerate() {
        let [from, to] = [start_us, times.get(at + 1).copied().unwrap_or(stream.track.duration_us)]
            .map(timestamp);
        let (strip, x) = (at / STRIP_TILES, at % STRIP_TILES * width as usize);
        text += &format!("\n{from} --> {to}\n{strip}.jpg#xywh={x},0,{width},{height}\n");
    }
    text
}

fn tile_times_us(stream: &Stream) -> Vec<u64> {
    stream
        .pieces
        .iter()
        .step_by(stream.pieces.len().div_ceil(TILES_MAX).max(1))
        .map(|piece| piece.start_us)
        .collect()
}

fn fit(track: &Track, side_max: u32) -> (u32, u32) {
    let picture = track.picture();
    picture.scaled(side_max, picture.width.max(picture.height))
}

fn scale(track: &Track, side_max: u32) -> String {
    let (width, height) = fit(track, side_max);
    let tone_map = track.picture().hdr.map(|hdr| hdr.tone_map_filter() + ",").unwrap_or_default();
    format!("scale={width}:{height},setsar=1,{tone_map}format=rgb24,format=yuvj420p")
}
