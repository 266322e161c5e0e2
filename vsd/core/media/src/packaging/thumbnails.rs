//! Which bytes and filters give a poster, a single frame or a strip of the storyboard.

use std::ops::Range;

use vs_core::{manifest::Track, media::picture::deinterlace_filter, subtitles::webvtt::timestamp};

use super::presentation::Stream;

const POSTER_AT_US: u64 = 1_000_000;
/// The last keyframe up to this time is tried first. Many cameras write one a little after each second.
const KEYFRAME_BY_US: u64 = 1_500_000;
/// Where else a poster is looked for, in percent of the length.
const LATER_POSTER_PERCENTS: [u64; 4] = [10, 25, 50, 75];
/// Caches ask again for a poster whose tag has changed. Raise this when another frame is chosen.
pub const POSTER_REVISION: u8 = 3;
/// Smaller differences of brightness are noise.
const CONTRAST_STEP: u8 = 8;
/// No later frame is looked at once one has this [`contrast`].
pub const CONTRAST_ENOUGH: u8 = 5;
pub const POSTER_SIDE_MAX: u32 = 640;
/// A backdrop spans a TV.
pub const BACKDROP_SIDE_MAX: u32 = 1920;
/// A terminal scales a picture of this size itself.
const TERMINAL_SIDE_MAX: u32 = 320;
const TILE_SIDE_MAX: u32 = 160;
const STRIP_TILES: usize = 10;
/// A long video has one tile for several pieces, so that it has at most this many.
const TILES_MAX: usize = 300;
const IMAGE_INPUT: &str = "-format_whitelist jpeg_pipe,png_pipe,webp_pipe,mjpeg";
const JPEG: &str = "-frames:v 1 -c:v mjpeg -q:v 4 -f image2pipe";
const PPM: &str = "-frames:v 1 -c:v ppm -f image2pipe";
const PNG: &str = "-frames:v 1 -c:v png -pred up -compression_level 3 -f image2pipe";
const RAW: &str = "-frames:v 1 -c:v rawvideo -f rawvideo";
/// The filters that turn a poster into the input of [`contrast`].
const BRIGHTNESS: &str = "scale=32:18:flags=area,format=gray";

/// A frame may be stored so much later than it is shown.
const REORDERING_US_MAX: u64 = 250_000;
/// Times are asked for in milliseconds, so a frame counts from this much before its start.
const ROUNDING_US: u64 = 500;

/// What a single frame is made for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FrameUse {
    /// Few pixels, as a PPM.
    Terminal,
    /// As large as a thumbnail, as a JPEG.
    Page,
    /// All pixels, as a PNG.
    Still,
}

/// One run of ffmpeg with this many outputs. Its arguments are separated by spaces.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recipe<const OUTPUTS: usize> {
    /// The byte ranges that ffmpeg reads after the init segment.
    pub ranges: Vec<Range<u64>>,
    pub input_args: &'static str,
    pub output_args: [String; OUTPUTS],
}

/// The pictures that may become the poster if the [`early_keyframe`] shows too little, the best first: the
/// one that is shown a second after the first, and later ones in case that is blank.
///
/// The outputs of each are the JPEG and its brightness for [`contrast`]. One run makes both, because
/// ffmpeg takes longer to start than to make either.
#[must_use]
pub fn poster_candidates(stream: &Stream) -> Vec<Recipe<2>> {
    let first_us = stream.boundaries[0].time_us;
    let length_us = stream.track.duration_us.saturating_sub(first_us);
    let early_us = if POSTER_AT_US < length_us { POSTER_AT_US } else { 0 };

    let later = LATER_POSTER_PERCENTS.map(|percent| length_us / 100 * percent);
    let times = std::iter::once(early_us).chain(later.into_iter().filter(|us| *us > early_us));
    times.map(|us| picture_at(stream, first_us + us)).collect()
}

/// The usual poster, for the input with this number. It needs no other frame decoded, so one run of ffmpeg can make it
/// for several videos. Its outputs are those of the [`poster_candidates`].
#[must_use]
pub fn early_keyframe(stream: &Stream, input: usize) -> Recipe<2> {
    let (_, key_us) = stream.bytes_for(stream.boundaries[0].time_us + KEYFRAME_BY_US);
    Recipe {
        ranges: vec![stream.bytes_for(key_us).0],
        input_args: "-threads 1 -skip_frame nokey -f mp4",
        output_args: poster_outputs(&stream.track, input, "setpts=0"),
    }
}

/// How much a picture shows, from 0 for a blank one to [`CONTRAST_ENOUGH`]. The brightest and the
/// darkest spots do not count, so that a logo or a line of text on black is still blank.
#[must_use]
pub fn contrast(brightness: &[u8]) -> u8 {
    let mut sorted = brightness.to_vec();
    sorted.sort_unstable();
    let spots = sorted.len() / 20;

    match sorted[spots..sorted.len() - spots] {
        [darkest, .., brightest] => ((brightest - darkest) / CONTRAST_STEP).min(CONTRAST_ENOUGH),
        _ => 0,
    }
}

fn picture_at(stream: &Stream, at_us: u64) -> Recipe<2> {
    let (bytes, key_us) = stream.bytes_for(at_us);

    // `tpad` repeats a frame that stands still until the wanted time.
    let select = format!(
        "setpts=PTS-STARTPTS,tpad=stop=-1:stop_mode=clone,fps=25,trim=start={}us",
        at_us - key_us
    );
    let output_args = poster_outputs(&stream.track, 0, &select);
    Recipe { ranges: vec![bytes], input_args: "-f mp4", output_args }
}

/// The frame that is shown at a time. Beyond the end, that is the last one.
#[must_use]
pub fn frame_at(stream: &Stream, at_us: u64, frame_use: FrameUse) -> Recipe<1> {
    let track = &stream.track;
    let at_us = at_us.min(track.duration_us) + ROUNDING_US;
    let (Range { start, .. }, key_us) = stream.bytes_for(at_us);
    let (Range { end, .. }, _) = stream.bytes_for(at_us + REORDERING_US_MAX);

    // `fps` repeats each frame until the next, so that one is there at any time. `tpad` does that for the last.
    let picture = track.picture();
    let select = format!(
        "{},setpts=PTS-STARTPTS,tpad=stop=-1:stop_mode=clone,fps=2000:round=up,trim=start={}us",
        deinterlace_filter(picture.width, picture.height),
        at_us.saturating_sub(key_us)
    );
    let (scale, format) = match frame_use {
        FrameUse::Terminal => (scale_to_rgb(track, TERMINAL_SIDE_MAX), PPM),
        FrameUse::Page => (scale(track, POSTER_SIDE_MAX), JPEG),
        FrameUse::Still => (scale_to_rgb(track, u32::MAX), PNG),
    };
    let output_args = [format!("-vf {select},{scale} {format}")];
    let bytes = start..end;
    Recipe { ranges: vec![bytes], input_args: "-f mp4", output_args }
}

/// The arguments for the JPEG and the brightness of the first frame that the filters `select` let through.
fn poster_outputs(track: &Track, input: usize, select: &str) -> [String; 2] {
    let scale = scale(track, POSTER_SIDE_MAX);
    let poster = format!("[poster{input}]");
    let brightness = format!("[brightness{input}]");
    let graph =
        format!("[{input}:v]{select},{scale},split{poster}[copy];[copy]{BRIGHTNESS}{brightness}");

    [format!("-filter_complex {graph} -map {poster} {JPEG}"), format!("-map {brightness} {RAW}")]
}

/// The input and output arguments of ffmpeg that make a JPEG of an uploaded picture, with no side
/// longer than `side_max`.
#[must_use]
pub fn small_poster_args(side_max: u32) -> (&'static str, String) {
    (IMAGE_INPUT, format!("-vf {},format=yuvj420p {JPEG}", shrink(side_max)))
}

/// The input and output arguments of ffmpeg that give a terminal the pixels of a picture, in its
/// own shape.
#[must_use]
pub fn terminal_picture_args() -> (&'static str, String) {
    (IMAGE_INPUT, format!("-vf format=rgb24,{} {PPM}", shrink(TERMINAL_SIDE_MAX)))
}

fn shrink(side_max: u32) -> String {
    format!("scale='min({side_max},iw)':'min({side_max},ih)':force_original_aspect_ratio=decrease")
}

/// The input and output arguments of ffmpeg that make any poster as small as a terminal draws it:
/// `width` pixels wide, at 16 to 9.
#[must_use]
pub fn terminal_poster_args(width: u32) -> (&'static str, String) {
    let size = format!("{width}:{}", width * 9 / 16);
    let fit =
        format!("format=rgb24,scale={size}:force_original_aspect_ratio=decrease,pad={size}:-1:-1");
    (IMAGE_INPUT, format!("-vf {fit} {PPM}"))
}

/// Strip `no` of the storyboard, a row of tiles in one JPEG; none beyond the last strip.
#[must_use]
pub fn strip(stream: &Stream, no: usize) -> Option<Recipe<1>> {
    let times = tile_times_us(stream);
    let times = times.chunks(STRIP_TILES).nth(no)?;

    // Select the first keyframe of each range, which in an open GOP is not the first frame shown.
    let from = times.iter().map(|us| us.cast_signed() - 10_000);
    let wanted: Vec<_> =
        from.map(|us| format!("gte(t*1e6,{us})*not(gte(prev_selected_t*1e6,{us}))")).collect();
    let select = format!("select='{}'", wanted.join("+"));

    Some(Recipe {
        ranges: times.iter().map(|us| stream.bytes_for(*us).0).collect(),
        input_args: "-copyts -skip_frame nokey -f mp4",
        output_args: [format!(
            "-vf {select},{},tile={STRIP_TILES}x1,setpts=0 {JPEG}",
            scale(&stream.track, TILE_SIDE_MAX)
        )],
    })
}

/// WebVTT whose cues name the tiles of the strips `0.jpg`, `1.jpg` …
#[must_use]
pub fn storyboard(stream: &Stream) -> String {
    let times = tile_times_us(stream);
    let (width, height) = fit(&stream.track, TILE_SIDE_MAX);

    let mut text = "WEBVTT\n".to_owned();
    for (at, &start_us) in times.iter().enumerate() {
        let end_us = times.get(at + 1).copied().unwrap_or(stream.track.duration_us);
        let from = timestamp(start_us);
        let to = timestamp(end_us);
        let strip = at / STRIP_TILES;
        let x = at % STRIP_TILES * width as usize;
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

/// The size of the picture when its longer side is at most `side_max`.
fn fit(track: &Track, side_max: u32) -> (u32, u32) {
    let picture = track.picture();
    picture.scaled(side_max, picture.width.max(picture.height))
}

/// The filters that bring a frame to that size and to the colours of a JPEG.
fn scale(track: &Track, side_max: u32) -> String {
    scale_to_rgb(track, side_max) + ",format=yuvj420p"
}

fn scale_to_rgb(track: &Track, side_max: u32) -> String {
    let (width, height) = fit(track, side_max);
    let tone_map = track.picture().hdr.map(|hdr| hdr.tone_map_filter() + ",").unwrap_or_default();
    format!("scale={width}:{height},setsar=1,{tone_map}format=rgb24")
}
