//! Subtitles and a poster that a client sends with a file. Each becomes a track, byte for byte.

use std::collections::BTreeSet;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::{SIDECAR_BYTES_MAX, SIDECARS_MAX, TRACKS_MAX},
    manifest::{POSTER_TRACK, Track, TrackKind},
    media::{
        details::{TrackDetails, TrackFlag},
        picture::poster_codec,
    },
};
use vs_library::artwork::Artwork;

use super::probe::language_code;

/// A subtitle file or a picture, as the client sent it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sidecar {
    pub data: Bytes,
    pub language: String,
    #[serde(default)]
    pub details: TrackDetails,
    /// What a picture is, unless it is the poster.
    #[serde(default)]
    pub artwork: Option<Artwork>,
}

impl Sidecar {
    #[must_use]
    pub fn is_hidden(&self) -> bool {
        self.details.flags.contains(&TrackFlag::Hidden)
    }

    /// Returns the first name for the track of this picture that is free. A hidden one leaves the plain name to others.
    pub(crate) fn free_picture_name(&self, is_free: impl Fn(&str) -> bool) -> Option<String> {
        let role = self.picture_name()?;
        let plain = (!self.is_hidden()).then(|| role.to_owned());
        plain
            .into_iter()
            .chain((2..=TRACKS_MAX + 2).map(|number| format!("{role}-{number}")))
            .find(|name| is_free(name))
    }

    /// Its [role](vs_core::manifest::picture_role) if it is a picture.
    #[must_use]
    pub fn picture_name(&self) -> Option<&'static str> {
        poster_codec(&self.data).map(|_| self.artwork.map_or(POSTER_TRACK, Artwork::track_name))
    }
}

/// The empty track for each sidecar. Subtitles are numbered from `first_subtitle`.
///
/// # Errors
/// When they are too many or too long, or one is neither WebVTT nor the only poster.
pub fn sidecar_tracks(sidecars: &[Sidecar], first_subtitle: usize) -> Result<Vec<Track>, Failure> {
    let total_bytes: usize = sidecars.iter().map(|sidecar| sidecar.data.len()).sum();
    if sidecars.len() > SIDECARS_MAX || total_bytes > SIDECAR_BYTES_MAX {
        return invalid(format!(
            "the limits are {SIDECARS_MAX} files and {SIDECAR_BYTES_MAX} bytes in total"
        ));
    }
    let roles =
        Vec::from_iter(sidecars.iter().filter(|it| !it.is_hidden()).map(Sidecar::picture_name));
    if let Some(at) =
        (0..roles.len()).find(|at| roles[*at].is_some() && roles[..*at].contains(&roles[*at]))
    {
        return invalid(format!("sidecar {at} must be UTF-8 WebVTT or the only poster"));
    }
    empty_tracks(sidecars, first_subtitle)
}

/// A track without chunks for each sidecar. Rescued tracks may exceed the limits of one request, so
/// those are not checked here.
pub(super) fn empty_tracks(
    sidecars: &[Sidecar],
    first_subtitle: usize,
) -> Result<Vec<Track>, Failure> {
    let mut tracks: Vec<Track> = Vec::new();
    let mut pictures = 0;
    for (at, sidecar) in sidecars.iter().enumerate() {
        let Sidecar { data, language, details, .. } = sidecar;
        let is_free = |name: &str| tracks.iter().all(|track| track.name != name);
        if let Some((name, codec)) = sidecar.free_picture_name(is_free).zip(poster_codec(data)) {
            pictures += 1;
            let flags = BTreeSet::from_iter(sidecar.is_hidden().then_some(TrackFlag::Hidden));
            let details = TrackDetails { flags, ..TrackDetails::default() };
            tracks.push(Track { details, ..Track::new(name, TrackKind::Poster, codec) });
        } else if str::from_utf8(data).is_ok_and(|text| text.starts_with("WEBVTT")) {
            let name = format!("s{}", first_subtitle + at - pictures);
            tracks.push(Track {
                language: language_code(language),
                details: details.clone(),
                ..Track::new(name, TrackKind::Subtitle, "webvtt")
            });
        } else {
            return invalid(format!("sidecar {at} must be UTF-8 WebVTT or the only poster"));
        }
    }
    Ok(tracks)
}

fn invalid(why: String) -> Result<Vec<Track>, Failure> {
    Err(Failure::new(ErrorCode::Invalid, "invalid sidecars").because(why))
}
