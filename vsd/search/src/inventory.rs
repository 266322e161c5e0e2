//! What deleting one of several copies of a recording would lose.
//!
//! Fingerprints only say that videos look alike, so they have no part in this. A copy is expendable
//! if the metadata proves that another video, its keeper, has all of it.
//!
//! Invariant: a keeper ranks before its copy in an order that depends neither on the caller nor on
//! edits. So two videos never justify each other's deletion, not even in separate listings.

use std::{cmp::Reverse, collections::HashMap};

use vs_core::{
    error::Failure,
    hash::Hash,
    id::VideoId,
    manifest::{Track, TrackKind},
    media::rendition::Rendition,
};
use vs_library::kept::{Extent, KeptFile, path::KeptPath};
use vs_wire::v1;
use vsd_base::system::wall_ms;
use vsd_core_state::{
    access::{audience::Audiences, caller::Caller},
    meta::{
        View,
        table::{AssetRecord, Placed, VideoRecord},
    },
    recorded::AssetDates,
};
use vsd_library::videos::{
    find::asset_for,
    packs::{files_of, is_of_folder},
    related::path_of,
};

use crate::additions::{Addition, References, edits_of, uses_of};

const NAMED_EXTRAS_MAX: usize = 20;
/// Another container alone changes the bit rate by less than this.
const LARGER_BY_PERCENT: u64 = 10;

/// The state in which one request compares videos.
pub(crate) struct Comparison<'a> {
    pub(crate) view: View<'a>,
    pub(crate) caller: &'a Caller,
    references: References,
    audiences: Audiences,
}

/// What a video has, as far as the caller sees it.
#[derive(Debug)]
pub(crate) struct Inventory {
    pub(crate) video: v1::Video,
    record: VideoRecord,
    asset: AssetRecord,
    /// Whether the caller may change the video. Otherwise its files, hidden tracks and additions
    /// are left out.
    is_complete: bool,
    /// Whether no damage and no failed read is known.
    is_readable: bool,
    /// Each with its name for the user.
    extras: Vec<(Extra, String)>,
    /// Its packs that are not in the trash.
    packs: Vec<VideoId>,
}

/// A file, a track or an addition of a video.
#[derive(Debug, PartialEq, Eq)]
enum Extra {
    /// A kept file, a poster or a track of subtitles.
    Content(Hash),
    /// The audio or video track with this number among those of its name. Its content is not compared.
    Track(String, usize),
    Added(Addition),
}

impl<'a> Comparison<'a> {
    pub(crate) fn new(view: View<'a>, caller: &'a Caller) -> Result<Self, Failure> {
        let now_ms = wall_ms();
        let references = References::read(&view, now_ms)?;
        let audiences = Audiences::new(&view, now_ms)?;
        Ok(Self { view, caller, references, audiences })
    }

    pub(crate) fn take_inventory(
        &self,
        record: VideoRecord,
        video: v1::Video,
    ) -> Result<Inventory, Failure> {
        let Self { view, caller, references, .. } = self;
        let asset = asset_for(view, caller, &record)?;
        let is_complete = caller.may_change(&record.access);
        let is_readable = !asset.damaged && !view.is_in_doubt(&asset)?;

        let mut extras = extras_among(&Vec::from_iter(own_tracks(&asset)));
        if is_complete {
            let mut additions = edits_of(&record, &asset);
            additions.extend(uses_of(view, references, record.id)?);
            for addition in additions {
                let name = addition.name();
                extras.push((Extra::Added(addition), name));
            }
        }
        for file in files_of(view, caller, &record)? {
            let companion = file
                .extent
                .as_ref()
                .map(Extent::from)
                .filter(|extent| Some(extent.sha256) != asset.sha256);
            let name = KeptPath::new(&file.path).name().to_owned();
            extras.extend(companion.map(|extent| (Extra::Content(extent.sha256), name)));
        }

        let packs = view.packs_of(record.id)?;
        let packs = packs.iter().filter(|pack| pack.trashed.is_none()).map(|it| it.id).collect();
        Ok(Inventory { video, record, asset, is_complete, is_readable, extras, packs })
    }

    /// Names what a copy has and another video of its group does not.
    pub(crate) fn only_in(&self, copy: &Inventory, other: &Inventory) -> Vec<String> {
        let mut names = copy.extras_beyond(&[other]);
        names.extend(copy.advantages_over(other));

        if copy.is_complete && self.has_more_viewers(&copy.record, &other.record) {
            names.push("more viewers".to_owned());
        }
        // That another file has another path goes without saying.
        let is_same_file = copy.asset.sha256 == other.asset.sha256;
        if copy.is_complete && is_same_file && !other.has_paths_of(copy) {
            names.push("its path".to_owned());
        }
        names
    }

    /// Whether deleting `copy` loses nothing, as long as `keeper` stays.
    pub(crate) fn is_replaced_by(&self, copy: &Inventory, keeper: &Inventory) -> bool {
        // Another account may purge its video at any time.
        let has_same_owner = keeper.record.access.owner == copy.record.access.owner;

        copy.is_complete
            && has_same_owner
            && keeper.is_readable
            && keeper.ranks_before(copy)
            && keeper.has_content_of(copy)
            && keeper.has_paths_of(copy)
            && self.only_in(copy, keeper).is_empty()
    }

    /// Whether an account or a link reaches `video` but not `other`.
    fn has_more_viewers(&self, video: &VideoRecord, other: &VideoRecord) -> bool {
        let folder = video.folder();
        let other_folder = other.folder();
        let video = Placed::new(video, &folder);
        let other = Placed::new(other, &other_folder);

        // `is_more_open` ignores age limits, which the verdicts include.
        let own = self.audiences.of(video).verdicts;
        let theirs = self.audiences.of(other).verdicts;
        let admits_more = own.iter().zip(&theirs).any(|((_, a), (_, b))| a.is_ok() && b.is_err());
        admits_more || self.audiences.is_more_open(video, other)
    }
}

impl Inventory {
    /// Names its files, tracks and additions that none of the others has.
    pub(crate) fn extras_beyond(&self, others: &[&Self]) -> Vec<String> {
        let theirs = || others.iter().flat_map(|other| &other.extras);
        let own = self.extras.iter().filter(|(extra, _)| theirs().all(|(it, _)| it != extra));

        let mut names = Vec::new();
        for (_, name) in own {
            if names.len() < NAMED_EXTRAS_MAX && !names.contains(name) {
                names.push(name.clone());
            }
        }
        names
    }

    /// Names what makes it worth keeping although another video is the best of its group.
    fn advantages_over(&self, best: &Self) -> Vec<String> {
        let pixels = |it: &Self| u64::from(it.video.width) * u64::from(it.video.height);
        let is_larger = self.picture_bytes_per_s() / (100 + LARGER_BY_PERCENT)
            > best.picture_bytes_per_s() / 100;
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

    fn picture_bytes_per_s(&self) -> u64 {
        let Some(track) = self.asset.video_track() else { return 0 };
        track.bytes.saturating_mul(1_000) / (track.duration_us / 1_000).max(1)
    }

    /// Audio that was encoded again cannot be told from a narration, so only equal tracks count.
    pub(crate) fn has_only_audio_of(&self, best: &Self) -> bool {
        let mut audio = own_tracks(&self.asset).filter(|track| track.kind == TrackKind::Audio);
        audio.all(|track| own_tracks(&best.asset).any(|other| other.sha256 == track.sha256))
    }

    /// Orders keepers: a video with an original comes first, and then the older video.
    fn ranks_before(&self, other: &Self) -> bool {
        let rank = |it: &Self| (it.asset.original().is_none(), Reverse(it.record.position().key()));
        rank(self) < rank(other)
    }

    /// Whether it has every stored track of the copy, and all that was noted of the copy's file.
    ///
    /// An original is a track too, so only the same bytes replace it. Equal packets are not enough,
    /// because the metadata does not list all tags and data tracks of a file.
    fn has_content_of(&self, copy: &Self) -> bool {
        let own = &self.asset;
        let theirs = &copy.asset;

        // An unfinished asset gets further tracks, and a restore brings lost ones back.
        let is_settled = own.is_finished() && theirs.is_finished() && theirs.lost_tracks.is_empty();
        let has_track = |track: &Track| own_tracks(own).any(|it| is_same_track(it, track));
        let has_same_tags = own.chapters() == theirs.chapters()
            && AssetDates::of(own) == AssetDates::of(theirs)
            && own.footage().camera == theirs.footage().camera
            && own.footage().timecode == theirs.footage().timecode;

        is_settled
            && own_tracks(theirs).all(has_track)
            && has_same_tags
            && own.redundancy == theirs.redundancy
    }

    /// Whether each card or folder that has the copy or its companions stays complete with this
    /// video alone.
    fn has_paths_of(&self, copy: &Self) -> bool {
        let own = &self.record;
        let theirs = &copy.record;

        // Earlier releases noted no paths, so any video in a folder may have been uploaded with it.
        let mut names = theirs
            .kept_files()
            .iter()
            .filter(|file| is_of_folder(file) && !file.is_removed())
            .peekable();
        let is_loose = theirs.folder().is_top() && names.peek().is_none();
        let has_name = |name: &KeptFile| {
            let is_same = |file: &KeptFile| file.path == name.path && file.content == name.content;
            own.kept_files().iter().any(|file| is_same(file) && !file.is_removed())
        };
        let has_place = is_loose || path_of(own) == path_of(theirs);

        has_place && names.all(has_name) && copy.packs.iter().all(|pack| self.packs.contains(pack))
    }
}

/// Lists the tracks that were uploaded or added, with the original. The others can be made again.
fn own_tracks(asset: &AssetRecord) -> impl Iterator<Item = &Track> {
    asset
        .tracks
        .iter()
        .filter(|track| track.kind != TrackKind::Hidden && !can_be_remade(track, asset))
}

fn is_same_track(a: &Track, b: &Track) -> bool {
    a.kind == b.kind && a.sha256 == b.sha256 && a.language == b.language && a.details == b.details
}

/// An AAC rendition whose source was removed is the only copy of that audio.
fn can_be_remade(track: &Track, asset: &AssetRecord) -> bool {
    track.is_screen_text() || Rendition::can_be_remade(track, &asset.tracks)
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
