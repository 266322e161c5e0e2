//! Which track was made of which stream of the uploaded file.
//!
//! An asset does not store that. It follows from the names of the tracks, which count the streams of
//! each kind that `track_plan` has accepted.

use vs_core::manifest::{Track, TrackKind};
use vsd_core_state::meta::table::SourceStream;

use super::track_plan::{CHANNELS_MAX, POSTER_NOTE, SUBTITLES_TEXT};

/// The video, audio or subtitle track of each stream, if it has one.
#[must_use]
pub fn tracks_of_streams<'a>(
    streams: &[SourceStream],
    tracks: &'a [Track],
) -> Vec<Option<&'a Track>> {
    let letters: Vec<_> = streams.iter().map(track_letter).collect();

    let track_of = |(at, stream): (usize, &SourceStream)| {
        // A stream that has failed later keeps its number.
        if stream.is_left_out() {
            return None;
        }
        let letter = letters[at]?;
        let number = letters[..at].iter().filter(|earlier| **earlier == Some(letter)).count();
        let name = format!("{letter}{number}");
        let track = tracks.iter().find(|it| it.name == name && it.kind != TrackKind::Hidden)?;

        // Subtitles that were added later may have the name of some that were removed.
        let has_its_codec =
            track.codec == stream.codec || track.transcoded_from.as_ref() == Some(&stream.codec);
        has_its_codec.then_some(track)
    };
    streams.iter().enumerate().map(track_of).collect()
}

/// What the name of its track begins with, if one was planned.
fn track_letter(stream: &SourceStream) -> Option<char> {
    let is_poster = stream.note.as_deref() == Some(POSTER_NOTE);
    let is_known_audio = !stream.codec.is_empty()
        && (1..=CHANNELS_MAX).contains(&stream.channels)
        && stream.sample_rate > 0;

    match TrackKind::from_name(&stream.kind)? {
        TrackKind::Video if !is_poster && !stream.is_left_out() => Some('v'),
        TrackKind::Audio if is_known_audio => Some('a'),
        TrackKind::Subtitle if SUBTITLES_TEXT.contains(&stream.codec.as_str()) => Some('s'),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::upload::track_plan::plan_media;

    #[test]
    fn each_stream_gets_the_track_that_was_planned_for_it() {
        let picture = |codec, is_cover: u8| {
            json!({
                "codec_type": "video", "codec_name": codec, "width": 64, "height": 36,
                "pix_fmt": "yuv420p", "disposition": { "attached_pic": is_cover },
            })
        };
        let audio = |codec, channels: u8| {
            json!({
                "codec_type": "audio", "codec_name": codec, "channels": channels,
                "sample_rate": "48000",
            })
        };
        let subtitles = |codec| json!({ "codec_type": "subtitle", "codec_name": codec });
        let mut streams = [
            picture("mjpeg", 1),
            picture("h264", 0),
            audio("ac3", 0),
            audio("truehd", 8),
            audio("dts", 6),
            subtitles("hdmv_pgs_subtitle"),
            subtitles("subrip"),
        ];
        for (index, stream) in streams.iter_mut().enumerate() {
            stream["index"] = index.into();
        }

        let probe = json!({ "format": { "format_name": "matroska,webm" }, "streams": streams });
        let mut plan = plan_media(probe.to_string().as_bytes()).expect("it can be played");
        plan.leave_out(3, "it cannot be decoded");
        let tracks: Vec<_> = plan.tracks.iter().map(|planned| planned.track.clone()).collect();

        let found = tracks_of_streams(&plan.source.streams, &tracks);
        let names: Vec<_> = found.iter().map(|track| track.map_or("-", |it| &it.name)).collect();
        assert_eq!(names, ["-", "v0", "-", "-", "a1", "-", "s0"]);
    }
}
