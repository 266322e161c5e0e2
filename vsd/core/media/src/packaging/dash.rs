//! The DASH manifest (ISO/IEC 23009-1), of the same pieces as HLS. The only text from a file is in
//! the labels of tracks, which are escaped.

use vs_core::{
    manifest::{Track, TrackKind},
    media::{details::TrackFlag, menu::labels},
    subtitles::escape,
};

use super::{
    pieces::peak_bps,
    presentation::{Audience, Presentation, Stream, language_of},
};

const CHANNEL_COUNT_SCHEME: &str = "urn:mpeg:dash:23003:3:audio_channel_configuration:2011";

/// The manifest (MPD) with the tracks that this audience is offered.
#[must_use]
pub fn manifest(presentation: &Presentation, audience: Audience) -> String {
    let ms = presentation.duration_us().div_ceil(1_000);
    let target_s = presentation.target_duration_s();
    let mut text = format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<MPD xmlns=\"urn:mpeg:dash:schema:mpd:2011\" \
         type=\"static\" profiles=\"urn:mpeg:dash:profile:isoff-live:2011\" \
         minBufferTime=\"PT{target_s}S\" mediaPresentationDuration=\"PT{}.{:03}S\">\n<Period \
         id=\"0\" start=\"PT0S\">\n",
        ms / 1_000,
        ms % 1_000
    );

    // A player switches only between representations of one codec, so each codec gets a set.
    for set in presentation.video(audience).chunk_by(|a, b| a.track.codec == b.track.codec) {
        text += "<AdaptationSet contentType=\"video\" mimeType=\"video/mp4\">\n";
        text.extend(set.iter().map(|stream| representation(stream, target_s)));
        text += "</AdaptationSet>\n";
    }

    let audio = presentation.audio(audience);
    for (at, (stream, label)) in audio.iter().zip(presentation.audio_labels(&audio)).enumerate() {
        let role = if at == 0 { "main" } else { "alternate" };
        text += &language_set("audio", "mp4", role, &stream.track, &label);
        text += &(representation(stream, target_s) + "</AdaptationSet>\n");
    }

    for (track, label) in presentation.subtitles.iter().zip(labels(&presentation.subtitles)) {
        let role = if track.has_flag(TrackFlag::Forced) { "forced-subtitle" } else { "subtitle" };
        text += &language_set("text", "vtt", role, track, &label);
        text += &format!(
            "<Representation id=\"{}\" \
             bandwidth=\"{}\"><BaseURL>{}/all.vtt</BaseURL></Representation>\n</AdaptationSet>\n",
            track.name,
            (track.bytes * 8_000).div_ceil(ms.max(1)),
            presentation.path_of(track)
        );
    }
    text + "</Period>\n</MPD>\n"
}

/// The beginning of the adaptation set of one language.
fn language_set(kind: &str, format: &str, role: &str, track: &Track, label: &str) -> String {
    let role_of = |flag: &TrackFlag| match (flag, track.kind) {
        (TrackFlag::Default, TrackKind::Subtitle) => Some("main"),
        (TrackFlag::HearingImpaired, TrackKind::Subtitle) => Some("caption"),
        (TrackFlag::HearingImpaired, _) => Some("enhanced-audio-intelligibility"),
        (TrackFlag::Commentary, _) => Some("commentary"),
        (TrackFlag::AudioDescription, _) => Some("description"),
        (TrackFlag::Default | TrackFlag::Forced | TrackFlag::Generated | TrackFlag::Hidden, _) => {
            None
        }
    };
    let roles: String = std::iter::once(role)
        .chain(track.details.flags.iter().filter_map(role_of))
        .map(|role| format!("<Role schemeIdUri=\"urn:mpeg:dash:role:2011\" value=\"{role}\"/>"))
        .collect();

    format!(
        "<AdaptationSet contentType=\"{kind}\" mimeType=\"{kind}/{format}\" \
         lang=\"{}\">\n<Label>{}</Label>{roles}\n",
        language_of(track),
        escape(label),
    )
}

/// DASH takes a whole number or a fraction. Rates such as 29.970 are those of NTSC, which are
/// exactly 30000/1001.
fn frame_rate(fps_milli: u32) -> String {
    let fps_milli = u64::from(fps_milli);
    let whole = fps_milli.div_ceil(1_000);
    let ntsc_milli = whole * 1_000_000 / 1_001;

    if fps_milli == whole * 1_000 {
        whole.to_string()
    } else if fps_milli.abs_diff(ntsc_milli) <= 1 {
        format!("{}/1001", whole * 1_000)
    } else {
        format!("{fps_milli}/1000")
    }
}

/// The element of one video or audio track, with the timeline of its pieces.
fn representation(stream: &Stream, target_s: u64) -> String {
    let Stream { track, pieces, codec, .. } = stream;
    let path = stream.path();
    let picture = track.picture();
    let mut format = match track.kind {
        TrackKind::Video => format!("width=\"{}\" height=\"{}\"", picture.width, picture.height),
        _ => format!("audioSamplingRate=\"{}\"", track.sample_rate),
    };
    if track.fps_milli > 0 {
        format += &format!(" frameRate=\"{}\"", frame_rate(track.fps_milli));
    }
    let channels = match track.channels {
        0 => String::new(),
        count => format!(
            "<AudioChannelConfiguration schemeIdUri=\"{CHANNEL_COUNT_SCHEME}\" \
             value=\"{count}\"/>\n"
        ),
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
        "<Representation id=\"{}\" codecs=\"{}\" bandwidth=\"{}\" \
         {format}>\n{channels}<SegmentTemplate timescale=\"1000000\" startNumber=\"0\" \
         initialization=\"{path}/init.mp4\" \
         media=\"{path}/$Number$.m4s\">\n<SegmentTimeline>\n{timeline}</SegmentTimeline>\n</\
         SegmentTemplate>\n</Representation>\n",
        track.name,
        codec.name,
        peak_bps(pieces, target_s),
    )
}
