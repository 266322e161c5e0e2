//! Saves the subtitles and the poster of an asset that an upload is about to replace.
//!
//! Chunks belong to their asset, so the new one cannot refer to them. They are read, and stored
//! again as sidecars of the upload. The log checks that [none is left behind](vsd_core_state::meta::apply).

use vs_core::{
    error::Failure,
    hash::Hash,
    limit::SIDECARS_MAX,
    manifest::{Track, TrackKind},
    media::picture::poster_codec,
};
use vs_library::artwork::Artwork;
use vsd_core_cluster::cluster::NodeHost;
use vsd_core_state::meta::table::AssetRecord;

use super::{
    sidecar::Sidecar,
    stored_track::{ReadError, read_track},
};

/// What has become of the added tracks of the old asset.
#[derive(Debug, Default)]
pub(super) struct Rescue {
    /// All sidecars of the upload: the old tracks in their order, and then the new files.
    pub(super) sidecars: Vec<Sidecar>,
    /// The SHA-256 of the tracks that are lost for good.
    pub(super) lost: Vec<Hash>,
    /// Why a track cannot be read now that may come back. The old asset then has to stay.
    pub(super) obstacle: Option<Failure>,
}

/// `file` is the hash of the uploaded file, and `sent` are the sidecars that came with it. One of
/// those stands in for a track with the same bytes.
pub(super) async fn rescue_tracks(
    node: &impl NodeHost,
    old: &AssetRecord,
    file: &Hash,
    mut sent: Vec<Sidecar>,
) -> Rescue {
    let mut rescue = Rescue::default();
    for track in old.tracks_not_in(file) {
        let same = sent.iter().position(|sidecar| Hash::of(&sidecar.data) == track.sha256);
        let mut data = Vec::new();
        let read = match same {
            Some(at) => {
                data = sent.remove(at).data.into();
                Ok(())
            }
            None => read_track(node, old, track, |chunk| data.extend(chunk)).await,
        };

        match read {
            // Cover art of a format that no sidecar may have comes back with the file.
            Ok(()) if track.kind == TrackKind::Poster && poster_codec(&data).is_none() => {
                rescue.lost.push(track.sha256);
            }
            Ok(()) => rescue.sidecars.push(as_sidecar(track, data)),
            Err(ReadError::Lost(_)) => rescue.lost.push(track.sha256),
            Err(ReadError::Unavailable(failure)) => rescue.obstacle = Some(failure),
        }
    }

    // A video has one picture of each name, and keeps the one that it has.
    let kept: Vec<_> = rescue.sidecars.iter().filter_map(Sidecar::picture_name).collect();
    sent.retain(|sidecar| sidecar.picture_name().is_none_or(|name| !kept.contains(&name)));
    sent.truncate(SIDECARS_MAX.saturating_sub(rescue.sidecars.len()));
    rescue.sidecars.extend(sent);
    rescue
}

fn as_sidecar(track: &Track, data: Vec<u8>) -> Sidecar {
    Sidecar {
        data: data.into(),
        language: track.language.clone().unwrap_or_default(),
        details: track.details.clone(),
        artwork: Artwork::of_track(&track.name),
    }
}
