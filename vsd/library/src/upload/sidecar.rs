//! Subtitles and posters as clients send them.

use vs_library::artwork::Artwork;
use vs_wire::v1;
use vsd_core_media::upload::sidecar::Sidecar;

/// Subtitles or a picture from a client.
pub(crate) fn sidecar_from_wire(sent: v1::Sidecar) -> Sidecar {
    Sidecar {
        data: sent.data.into(),
        language: sent.language,
        details: sent.details.unwrap_or_default().into(),
        artwork: Artwork::of_track(&sent.artwork),
    }
}
