//! Subtitles and a poster that a client sends with a file. Each becomes a track, byte for byte.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::{SIDECAR_BYTES_MAX, SIDECARS_MAX},
    manifest::{POSTER_TRACK, Track, TrackKind},
    media::picture::poster_codec,
};

use super::track_plan::language_code;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sidecar {
    pub data: Bytes,
    pub language: String,
}

/// The empty track for each sidecar. Subtitles are numbered from `first_subtitle`.
///
/// # Errors
/// When they are too many or too long, or one is neither WebVTT nor the only poster.
pub fn sidecar_tracks(sidecars: &[Sidecar], first_subtitle: usize) -> Result<Vec<Track>, Failure> {
    let invalid =
        |why: String| Err(Failure::new(ErrorCode::Invalid, "invalid sidecars").because(why));
    if sidecars.len() > SIDECARS_MAX
        || sidecars.iter().map(|sidecar| sidecar.data.len()).sum::<usize>() > SIDECAR_BYTES_MAX
    {
        return invalid(format!(
            "the limits are {SIDECARS_MAX} files and {SIDECAR_BYTES_MAX} bytes together"
        ));
    }
    let (mut tracks, mut posters) = (Vec::new(), 0);
    for (at, Sidecar { data, language }) in sidecars.iter().enumerate() {
        if let Some(codec) = poster_codec(data).filter(|_| posters == 0) {
            posters += 1;
            tracks.push(Track::new(POSTER_TRACK, TrackKind::Poster, codec));
        } else if str::from_utf8(data).is_ok_and(|text| text.starts_with("WEBVTT")) {
            let name = format!("s{}", first_subtitle + at - posters);
            tracks.push(Track {
                language: language_code(language),
                ..Track::new(name, TrackKind::Subtitle, "webvtt")
            });
        } else {
            return invalid(format!("number {at} is neither WebVTT in UTF-8 nor the only poster"));
        }
    }
    Ok(tracks)
}
