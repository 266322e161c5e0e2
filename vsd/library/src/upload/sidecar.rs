//! Subtitles and posters as clients send them.

use vs_wire::v1;
use vsd_core_media::upload::sidecar::Sidecar;

/// Subtitles or a poster from a client.
pub(crate) fn sidecar_from_wire(v1::Sidecar { data, language, details }: v1::Sidecar) -> Sidecar {
    Sidecar { data: data.into(), language, details: details.unwrap_or_default().into() }
}
