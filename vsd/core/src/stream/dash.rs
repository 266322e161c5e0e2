//! The DASH manifest (ISO/IEC 23009-1), of the same pieces as HLS. It holds no text that a user has typed.

use vs_core::manifest::{Track, TrackKind};

use super::{
    pieces::peak_bps,
    presentation::{Audience, Presentation, Stream, language_and_name, track_path},
};

#[must_use]
pub fn manifest(presentation: &Presentation, audience: Audience) -> String {
    let (ms, target_s) =
        (presentation.duration_us().div_ceil(1_000), presentation.target_duration_s());
    let mut text = format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<MPD xmlns=\"urn:mpeg:dash:schema:mpd:2011\" type=\"static\" \
         profiles=\"urn:mpeg:dash:profile:isoff-live:2011\" minBufferTime=\"PT{target_s}S\" \
         mediaPresentationDuration=\"PT{}.{:03}S\">\n<Period id=\"0\" start=\"PT0S\">\n",
        ms / 1_000,
        ms % 1_000
    );
    // a player changes only between representations of one codec
    for set in presentation.video(audience).chunk_by(|a, b| a.track.codec == b.track.codec) {
        text += "<AdaptationSet contentType=\"video\" mimeType=\"video/mp4\">\n";
        text.extend(set.iter().map(|stream| representation(stream, target_s)));
        text += "</AdaptationSet>\n";
    }
    let audio = presentation.audio(audience);
    for (at, stream) in audio.iter().enumerate() {
        let role = if at == 0 { "main" } else { "alternate" };
        text += &language_set(
            "audio",
            "mp4",
            role,
            &stream.track,
            audio.iter().map(|stream| &stream.track),
        );
        text += &(representation(stream, target_s) + "</AdaptationSet>\n");
    }
    for track in &presentation.subtitles {
        text += &language_set("text", "vtt", "subtitle", track, presentation.subtitles.iter());
        text += &format!(
            "<Representation id=\"{}\" bandwidth=\"{}\"><BaseURL>{}/all.vtt</BaseURL></Representation>\n</AdaptationSet>\n",
            track.name,
            (track.bytes * 8_000).div_ceil(ms.max(1)),
            track_path(track)
        );
    }
    text + "</Period>\n</MPD>\n"
}

/// The beginning of the adaptation set of one language.
fn language_set<'a>(
    kind: &str,
    format: &str,
    role: &str,
    track: &Track,
    all: impl Iterator<Item = &'a Track>,
) -> String {
    let (language, name) = language_and_name(track, all);
    format!(
        "<AdaptationSet contentType=\"{kind}\" mimeType=\"{kind}/{format}\" lang=\"{language}\">\n\
         <Label>{name}</Label><Role schemeIdUri=\"urn:mpeg:dash:role:2011\" value=\"{role}\"/>\n"
    )
}

fn representation(Stream { track, pieces, codec, .. }: &Stream, target_s: u64) -> String {
    let (path, picture) = (track_path(track), track.picture());
    let format = match track.kind {
        TrackKind::Video => format!("width=\"{}\" height=\"{}\"", picture.width, picture.height),
        _ => format!("audioSamplingRate=\"{}\"", track.sample_rate),
    };
    let runs = pieces.chunk_by(|a, b| a.duration_us == b.duration_us);
    let timeline: String = runs
        .map(|run| {
            format!(
                "<S t=\"{}\" d=\"{}\" r=\"{}\"/>\n",
                run[0].start_us,
                run[0].duration_us,
                run.len() - 1
            )
        })
        .collect();
    format!(
        "<Representation id=\"{}\" codecs=\"{}\" bandwidth=\"{}\" {format}>\n<SegmentTemplate timescale=\"1000000\" \
         startNumber=\"0\" initialization=\"{path}/init.mp4\" media=\"{path}/$Number$.m4s\">\n\
         <SegmentTimeline>\n{timeline}</SegmentTimeline>\n</SegmentTemplate>\n</Representation>\n",
        track.name,
        codec.name,
        peak_bps(pieces, target_s),
    )
}
