//! The tracks that a format gives, and whether a later take fits them.

use vs_core::{
    error::Failure,
    manifest::{Track, TrackKind},
};
use vsd_core_state::stream_format::{AudioFormat, Format, VideoCodec, VideoFormat};

use crate::{
    frames::{mp4, unsupported},
    packaging::codec::H264_BROWSER_PROFILES,
};

pub(super) const VIDEO_TRACK: &str = "v0";
pub(super) const AUDIO_TRACK: &str = "a0";

const NEW_STREAM_HINT: &str = "use the previous settings, or create a new stream";

/// The video, and the audio if there is any. They have only their init segments.
pub(super) fn empty_tracks(format: &Format) -> Vec<Track> {
    [video_track(&format.video)].into_iter().chain(format.audio.as_ref().map(audio_track)).collect()
}

fn video_track(format: &VideoFormat) -> Track {
    let init = mp4::init(Some(format), None).to_vec();
    Track {
        width: format.width.into(),
        height: format.height.into(),
        bytes: init.len() as u64,
        init,
        ..Track::new(VIDEO_TRACK, TrackKind::Video, format.codec.name())
    }
}

fn audio_track(format: &AudioFormat) -> Track {
    let init = mp4::init(None, Some(format)).to_vec();
    Track {
        sample_rate: format.rate(),
        channels: format.channels().into(),
        bytes: init.len() as u64,
        init,
        ..Track::new(AUDIO_TRACK, TrackKind::Audio, format.name())
    }
}

/// Whether every browser decodes it, also over WebRTC.
pub fn is_plain_h264(format: &VideoFormat) -> bool {
    format.codec == VideoCodec::H264
        && format.config.get(1).is_some_and(|profile| H264_BROWSER_PROFILES.contains(profile))
}

/// The picture may have any size, but a track has one codec.
pub fn check_video_fits(recorded: &Format, sent: &VideoFormat) -> Result<(), Failure> {
    if recorded.video.codec == sent.codec {
        return Ok(());
    }
    let what = format!(
        "the stream started as {} and cannot switch to {}",
        recorded.video.codec.name(),
        sent.codec.name()
    );
    Err(unsupported(what).hint(NEW_STREAM_HINT))
}

/// What the audio has to be converted to, unless it fits as it is.
pub fn audio_conversion<'a>(
    recorded: &'a Format,
    sent: &AudioFormat,
) -> Result<Option<&'a AudioFormat>, Failure> {
    match &recorded.audio {
        Some(recorded) if recorded.is_like(sent) => Ok(None),
        Some(recorded) if recorded.can_be_encoded() => Ok(Some(recorded)),
        Some(_) => {
            Err(unsupported("the stream started with HE-AAC and cannot change audio format")
                .hint(NEW_STREAM_HINT))
        }
        None => Err(unsupported("cannot add audio to a stream that started without it")
            .hint(NEW_STREAM_HINT)),
    }
}
