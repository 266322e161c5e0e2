//! What deleting one of several copies of a recording would lose.

use std::collections::HashMap;

use vs_core::{
    error::Failure,
    hash::Hash,
    manifest::{Track, TrackKind},
    media::rendition::Rendition,
};
use vs_wire::v1;
use vsd_core_state::{
    access::caller::Caller,
    meta::{View, table::VideoRecord},
};
use vsd_library::videos::{find::asset_for, packs::files_of};

const NAMED_EXTRAS_MAX: usize = 20;
/// Another container alone changes the bit rate by less than this.
const LARGER_BY_PERCENT: u64 = 10;

/// What a video has, as far as the caller sees it.
#[derive(Debug)]
pub(crate) struct Inventory {
    pub(crate) video: v1::Video,
    /// Each with its name for the user.
    extras: Vec<(Extra, String)>,
    audio_tracks: Vec<Hash>,
    picture_bytes_per_s: u64,
}

/// A file or a track of a video.
#[derive(Debug, PartialEq, Eq)]
enum Extra {
    /// A kept file, a poster or a track of subtitles.
    Content(Hash),
    /// The audio or video track with this number among those of its name. Its content is not compared.
    Track(String, usize),
}

impl Inventory {
    pub(crate) fn take(
        view: &View<'_>,
        caller: &Caller,
        record: &VideoRecord,
        video: v1::Video,
    ) -> Result<Self, Failure> {
        let asset = asset_for(view, caller, record)?;
        let tracks = Vec::from_iter(asset.tracks.iter().filter(|track| !is_derived(track)));

        let mut extras = extras_among(&tracks);
        for file in files_of(view, caller, record)? {
            let companion = file.extent.filter(|extent| Some(extent.sha256) != asset.sha256);
            let name = file.path.name().to_owned();
            extras.extend(companion.map(|extent| (Extra::Content(extent.sha256), name)));
        }

        let audio = tracks.iter().filter(|track| track.kind == TrackKind::Audio);
        let bytes_per_s =
            |it: &Track| it.bytes.saturating_mul(1_000) / (it.duration_us / 1_000).max(1);
        Ok(Self {
            video,
            extras,
            audio_tracks: audio.map(|track| track.sha256).collect(),
            picture_bytes_per_s: asset.video_track().map_or(0, bytes_per_s),
        })
    }

    /// Names its files and tracks that none of the others has.
    pub(crate) fn extras_beyond(&self, others: &[&Self]) -> Vec<String> {
        let theirs = || others.iter().flat_map(|other| &other.extras);
        let own = self.extras.iter().filter(|(extra, _)| theirs().all(|(it, _)| it != extra));
        own.map(|(_, name)| name.clone()).take(NAMED_EXTRAS_MAX).collect()
    }

    /// Names what makes it worth keeping although another video is the best of its group.
    pub(crate) fn advantages_over(&self, best: &Self) -> Vec<String> {
        let pixels = |it: &Self| u64::from(it.video.width) * u64::from(it.video.height);
        let is_larger =
            self.picture_bytes_per_s / (100 + LARGER_BY_PERCENT) > best.picture_bytes_per_s / 100;
        let is_of_camera = best.video.camera.is_empty() && !self.video.camera.is_empty();
        let owner = &self.video.owner;

        let advantages = [
            (best.video.damaged && !self.video.damaged, "undamaged data".to_owned()),
            (pixels(self) > pixels(best), "more pixels".to_owned()),
            (is_larger, "a higher bit rate".to_owned()),
            (is_of_camera, "the camera's file".to_owned()),
            (*owner != best.video.owner && !owner.is_empty(), format!("the copy of {owner}")),
        ];
        advantages.into_iter().filter_map(|(applies, name)| applies.then_some(name)).collect()
    }

    /// Audio that was encoded again cannot be told from a narration, so only equal tracks count.
    pub(crate) fn has_only_audio_of(&self, best: &Self) -> bool {
        self.audio_tracks.iter().all(|track| best.audio_tracks.contains(track))
    }
}

fn is_derived(track: &Track) -> bool {
    track.is_screen_text() || Rendition::from_name(&track.name).is_some()
}

fn extras_among(tracks: &[&Track]) -> Vec<(Extra, String)> {
    let mut extras = Vec::new();
    let mut counts = HashMap::new();
    for track in tracks {
        let name = match track.kind {
            TrackKind::Subtitle => with_language(track, "subtitles"),
            TrackKind::Audio => with_language(track, "audio"),
            TrackKind::Video => "another video track".to_owned(),
            TrackKind::Poster => "poster".to_owned(),
            TrackKind::Original | TrackKind::Hidden => continue,
        };

        let count = counts.entry(name.clone()).or_default();
        *count += 1;
        let extra = if track.is_sidecar() {
            Extra::Content(track.sha256)
        } else {
            Extra::Track(name.clone(), *count)
        };
        extras.push((extra, name));
    }
    extras
}

/// `English subtitles`, or `audio`.
fn with_language(track: &Track, kind: &str) -> String {
    track.language_tag().map_or(kind.to_owned(), |tag| format!("{} {kind}", tag.name()))
}
