//! HLS playlists (RFC 8216). Their URLs are relative, and they hold no text that a user has typed.

use std::collections::BTreeSet;

use vs_core::manifest::Track;

use super::{
    pieces::{mean_bps, peak_bps},
    presentation::{Audience, Presentation, Stream, language_and_name, track_path},
    webvtt,
};

const HEAD: &str = "#EXTM3U\n#EXT-X-VERSION:7\n";
const INDEPENDENT: &str = "#EXT-X-INDEPENDENT-SEGMENTS\n";

#[must_use]
pub fn master_playlist(presentation: &Presentation, audience: Audience) -> String {
    let (mut variants, mut audio) = (presentation.video(audience), presentation.audio(audience));
    if variants.is_empty() {
        variants.extend(std::mem::take(&mut audio).first());
    }
    let mut text = HEAD.to_owned();
    if variants.iter().all(|stream| stream.is_independent) {
        text += INDEPENDENT;
    }
    let mut groups = String::new();
    let (sounds, subtitles) = (
        audio.iter().map(|stream| &stream.track).collect(),
        presentation.subtitles.iter().collect(),
    );
    for (kind, tracks) in [("AUDIO", sounds), ("SUBTITLES", subtitles)] {
        let tracks: Vec<_> = tracks;
        text.extend(tracks.iter().map(|track| media_line(kind, track, &tracks)));
        groups.extend(tracks.first().map(|_| format!(",{kind}=\"{}\"", kind.to_lowercase())));
    }
    let target_s = presentation.target_duration_s();
    let sound_codecs: BTreeSet<_> =
        audio.iter().map(|stream| format!(",{}", stream.codec.name)).collect();
    let sound_codecs: String = sound_codecs.into_iter().collect();
    for variant in variants {
        let with_sound = |bps: &dyn Fn(&Stream) -> u64| {
            bps(variant) + audio.iter().copied().map(bps).max().unwrap_or(0)
        };
        text += &format!(
            "#EXT-X-STREAM-INF:BANDWIDTH={},AVERAGE-BANDWIDTH={},CODECS=\"{}{sound_codecs}\"{}{groups}\n{}/index.m3u8\n",
            with_sound(&|stream| peak_bps(&stream.pieces, target_s)),
            with_sound(&|stream| mean_bps(&stream.pieces)),
            variant.codec.name,
            picture_attributes(&variant.track),
            track_path(&variant.track),
        );
    }
    text
}

fn media_line(kind: &str, track: &Track, group: &[&Track]) -> String {
    let (language, name) = language_and_name(track, group.iter().copied());
    let default = if group[0].name == track.name { "YES" } else { "NO" };
    let channels = if track.channels > 0 {
        format!(",CHANNELS=\"{}\"", track.channels)
    } else {
        String::new()
    };
    format!(
        "#EXT-X-MEDIA:TYPE={kind},GROUP-ID=\"{}\",NAME=\"{name}\",LANGUAGE=\"{language}\",DEFAULT={default},AUTOSELECT=YES\
         {channels},URI=\"{}/index.m3u8\"\n",
        kind.to_lowercase(),
        track_path(track),
    )
}

fn picture_attributes(track: &Track) -> String {
    let (picture, fps) = (track.picture(), track.fps_milli);
    let size =
        (picture.width > 0).then(|| format!(",RESOLUTION={}x{}", picture.width, picture.height));
    let rate = (fps > 0).then(|| format!(",FRAME-RATE={}.{:03}", fps / 1_000, fps % 1_000));
    [size, rate, picture.hdr.map(|hdr| format!(",VIDEO-RANGE={}", hdr.as_str()))]
        .into_iter()
        .flatten()
        .collect()
}

/// The pieces of a stream, or without one those of subtitles.
#[must_use]
pub fn media_playlist(presentation: &Presentation, stream: Option<&Stream>) -> String {
    let mut text = format!(
        "{HEAD}#EXT-X-TARGETDURATION:{}\n#EXT-X-PLAYLIST-TYPE:VOD\n",
        presentation.target_duration_s()
    );
    let entry = |no: u64, us: u64, ending| {
        format!("#EXTINF:{}.{:06},\n{no}.{ending}\n", us / 1_000_000, us % 1_000_000)
    };
    if let Some(stream) = stream {
        text.extend(stream.is_independent.then_some(INDEPENDENT));
        text += "#EXT-X-MAP:URI=\"init.mp4\"\n";
        text.extend(
            (0..).zip(&stream.pieces).map(|(no, piece)| entry(no, piece.duration_us, "m4s")),
        );
    } else {
        let (end_us, step_us) = (presentation.duration_us(), webvtt::PIECE_US);
        text.extend(
            (0..end_us.div_ceil(step_us))
                .map(|no| entry(no, step_us.min(end_us - no * step_us), "vtt")),
        );
    }
    text + "#EXT-X-ENDLIST\n"
}
