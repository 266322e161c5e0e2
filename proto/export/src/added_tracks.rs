//! Tells the subtitles and posters that an upload of a video's original would not bring back.

use vs_client::read::video::VideoManifest;
use vs_core::manifest::{ORIGINAL_TRACK, Track, TrackKind};
use vs_wire::v1;

/// Which tracks of one video came with files of their own.
#[derive(Debug)]
pub struct AddedTracks {
    /// The codecs of the subtitles in the original. Their tracks are named `s0`, `s1` and so on.
    embedded_codecs: Vec<String>,
    /// The SHA-256 of those that could not be read when the video was repaired.
    lost: Vec<String>,
}

impl AddedTracks {
    pub fn of(manifest: &VideoManifest, detail: &v1::VideoDetail) -> Self {
        let lost = lost_tracks(detail);

        let has_original = manifest.track(ORIGINAL_TRACK).is_some();
        let source = if has_original { detail.source.clone() } else { None };
        let streams = source.unwrap_or_default().streams;
        let subtitles = streams.iter().filter(|stream| stream.kind == TrackKind::Subtitle.as_str());
        let embedded = subtitles.filter(|stream| !stream.is_left_out());
        Self { embedded_codecs: embedded.map(|stream| stream.codec.clone()).collect(), lost }
    }

    /// For a video whose original has text subtitles of these codecs, in order.
    #[must_use]
    pub fn with_embedded(embedded_codecs: Vec<String>) -> Self {
        Self { embedded_codecs, lost: Vec::new() }
    }

    pub fn is_lost(&self, sha256: &String) -> bool {
        self.lost.contains(sha256)
    }

    /// Every poster counts, because cover art cannot be told from a poster that replaced it.
    pub fn contains(&self, track: &Track) -> bool {
        // An added file gets the name of a removed track, so the codec has to fit as well.
        let number = track.name.strip_prefix('s').and_then(|number| number.parse::<usize>().ok());
        let source_codec = track.transcoded_from.as_ref().unwrap_or(&track.codec);
        let is_embedded = number.and_then(|at| self.embedded_codecs.get(at)) == Some(source_codec);

        track.kind == TrackKind::Poster || (track.kind == TrackKind::Subtitle && !is_embedded)
    }
}

/// The SHA-256 of the added tracks that a video has lost in a repair, as records write it.
pub fn lost_tracks(detail: &v1::VideoDetail) -> Vec<String> {
    let hashes = detail.lost_tracks.iter().filter_map(|hash| vs_wire::hash_from_wire(hash).ok());
    hashes.map(|hash| hash.to_string()).collect()
}
