//! Listed videos, with indexes by exact title, asset, age and file name. Packs are among them.

use std::{collections::BTreeMap, fmt, str::FromStr};

use serde::{Deserialize, Serialize};
use vs_core::{
    hash::Hash,
    id::{AccountId, AssetId, InvalidId, VideoId},
    media::details::Chapter,
};
use vs_library::{
    folder::{FOLDER_TAG, FolderPath},
    kept::{
        Content, Extent, KeptFile, PACKS_PER_VIDEO_MAX, Pack,
        tree::{Availability, Holder},
    },
    marks::{Mark, marks_of_chapters},
    naming::{Naming, StoredNames, VideoFacts},
};

use super::{
    accounts::VideoAccess,
    clock::ClusterTime,
    files::{self, FileRow},
};
use crate::meta::{
    kv::{KvStore, TableError, Txn},
    replay_rules::Rule,
    table_def::{TableDef, key, load, page},
    view::{Read, View, clamped},
};

/// The revision of a video that nobody has changed.
pub const FIRST_REVISION: u64 = 1;

/// When a video was put into the trash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrashTime {
    pub at: ClusterTime,
    /// Wall time, for display.
    pub wall_ms: u64,
}

/// A listed video. Its asset is live.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VideoRecord {
    pub id: VideoId,
    pub asset: AssetId,
    /// As it was uploaded or set. [`Self::naming`] has the title that is shown.
    pub title: String,
    pub description: String,
    pub tags: BTreeMap<String, String>,
    /// Name of the uploaded file, without its folder.
    pub file_name: String,
    /// Wall time of the listing, for display.
    pub created_ms: u64,
    /// Counts the changes of this record, so that an edit that is based on an older one is
    /// rejected.
    pub revision: u64,
    #[serde(default)]
    pub trashed: Option<TrashTime>,
    /// Views do not change the revision.
    #[serde(default)]
    pub views: u64,
    /// Index of the log entry that listed it; none before command version 4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub listed_index: Option<u64>,
    /// When the file was last modified, in wall time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file_modified_ms: Option<u64>,
    /// Wall time of the last view; none before command version 7.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub viewed_ms: Option<u64>,
    #[serde(default, skip_serializing_if = "VideoAccess::is_default")]
    pub access: VideoAccess,
    #[serde(default, skip_serializing_if = "VideoFacts::is_empty")]
    pub facts: VideoFacts,
    /// The age that other videos give this one: its film if it is an extra, or else its copies and parts. Nodes derive it
    /// while an account has an age limit, so that one record still tells who sees a video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub film_age: Option<u8>,
    /// An age below which it is hidden, although it is not rated so: that of the video that it was cut from, of an equal
    /// file, or of the series in whose folder it is. Nodes derive it like `film_age`, from command version 25 on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inherited_age: Option<u8>,
}

impl VideoRecord {
    #[must_use]
    pub fn folder(&self) -> FolderPath {
        folder_in(&self.tags)
    }

    /// Returns whom its files belong to, if this is a [pack](vs_library::kept) and no video.
    #[must_use]
    pub fn pack(&self) -> Option<&Pack> {
        self.facts.kept.as_ref()?.pack.as_ref()
    }

    #[must_use]
    pub fn is_pack(&self) -> bool {
        self.pack().is_some()
    }

    /// The files in a pack, or the names under which a video was uploaded with its folder.
    #[must_use]
    pub fn kept_files(&self) -> &[KeptFile] {
        self.facts.kept.as_ref().map_or(&[], |kept| &kept.files)
    }

    /// Returns the video's file in its present folder. The recording of a stream has none.
    #[must_use]
    pub fn own_file(&self) -> Option<KeptFile> {
        if self.is_pack() {
            return None;
        }
        let modified_ms =
            self.facts.replaced_ms.or(self.file_modified_ms).unwrap_or(self.created_ms);
        KeptFile::of_video(&self.folder(), &self.file_name, modified_ms)
    }

    /// Returns its kept files. A video that was stored without any has its [own file](Self::own_file) until that is recorded.
    #[must_use]
    pub fn uploaded_files(&self) -> Vec<KeptFile> {
        match &self.facts.kept {
            Some(kept) => kept.files.clone(),
            None => Vec::from_iter(self.own_file()),
        }
    }

    /// Whether it has an uploaded file that is not in the [table of files](files) yet.
    #[must_use]
    pub fn has_unrecorded_files(&self) -> bool {
        match &self.facts.kept {
            Some(kept) => kept.files.iter().any(|file| file.version.is_none()),
            None => self.own_file().is_some(),
        }
    }

    /// The videos that a pack belongs to. Some may have been purged.
    pub fn videos_of_pack(&self) -> impl Iterator<Item = VideoId> {
        self.pack().into_iter().flat_map(|pack| pack.videos.iter().copied())
    }

    /// Returns the video's title and series for display. The state machine must not use this,
    /// because the rules differ between builds.
    #[must_use]
    pub fn naming(&self) -> Naming {
        let Self { title, file_name, facts, .. } = self;
        StoredNames { title, file_name, folder: &self.folder(), facts }.naming()
    }

    /// Whether an earlier release may have shown it under this title.
    #[must_use]
    pub fn has_former_title(&self, former: &str) -> bool {
        let Self { title, file_name, facts, .. } = self;
        StoredNames { title, file_name, folder: &self.folder(), facts }.is_former_title(former)
    }

    /// Whether this is its stored title, and it is shown under another.
    #[must_use]
    pub fn is_only_stored_as(&self, title: &str) -> bool {
        self.title == title && self.naming().title != title
    }

    /// The chapters in its file, or else those that came beside the file.
    #[must_use]
    pub fn chapters<'a>(&'a self, in_file: &'a [Chapter]) -> &'a [Chapter] {
        if in_file.is_empty() { &self.facts.chapters } else { in_file }
    }

    /// The marks that were set, or else those that its chapters stand for.
    #[must_use]
    pub fn marks(&self, chapters_in_file: &[Chapter], duration_ms: u64) -> Vec<Mark> {
        self.facts
            .marks
            .clone()
            .unwrap_or_else(|| marks_of_chapters(self.chapters(chapters_in_file), duration_ms))
    }

    /// Returns the video's position in the listing by age.
    #[must_use]
    pub fn position(&self) -> ListPosition {
        ListPosition {
            index: self.listed_index.unwrap_or(0),
            created_ms: self.created_ms,
            id: self.id,
        }
    }

    /// The name of its file, with and without the extension.
    pub fn file_names(&self) -> impl Iterator<Item = &str> {
        let stem = self.file_name.rsplit_once('.').map(|(stem, _)| stem);
        stem.into_iter().chain([self.file_name.as_str()]).filter(|name| !name.is_empty())
    }
}

/// The folder that the tags of a video or an upload name.
#[must_use]
pub fn folder_in(tags: &BTreeMap<String, String>) -> FolderPath {
    tags.get(FOLDER_TAG).map(|value| FolderPath::of_tag(value)).unwrap_or_default()
}

/// Where a video stands among all by age: in log order, or by wall time if it has no index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ListPosition {
    index: u64,
    created_ms: u64,
    id: VideoId,
}

impl ListPosition {
    /// Inverted, so that the newest sorts first.
    pub fn key(self) -> (u64, u64, VideoId) {
        (!self.index, !self.created_ms, self.id)
    }
}

impl fmt::Display for ListPosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.index, self.created_ms, self.id)
    }
}

impl FromStr for ListPosition {
    type Err = InvalidId;

    fn from_str(text: &str) -> Result<Self, InvalidId> {
        let [index, created_ms, id] = text.split('.').collect::<Vec<_>>()[..] else {
            return Err(InvalidId);
        };
        let number = |text: &str| text.parse().map_err(|_| InvalidId);
        Ok(Self { index: number(index)?, created_ms: number(created_ms)?, id: id.parse()? })
    }
}

#[derive(Debug)]
pub struct Videos;

impl TableDef for Videos {
    const TAG: u8 = 0x10;
    type Id = VideoId;
    type Value = VideoRecord;
}

/// Titles vary in length and may hold any character, so the index goes by their hash.
pub(crate) struct ByTitle;

impl TableDef for ByTitle {
    const TAG: u8 = 0x11;
    type Id = (Hash, VideoId);
    type Value = ();
}

pub(crate) struct ByAsset;

impl TableDef for ByAsset {
    const TAG: u8 = 0x12;
    type Id = (AssetId, VideoId);
    type Value = ();
}

pub(crate) struct ByAge;

impl TableDef for ByAge {
    const TAG: u8 = 0x13;
    /// [`ListPosition::key`].
    type Id = (u64, u64, VideoId);
    type Value = ();
}

pub(crate) struct ByFileName;

impl TableDef for ByFileName {
    const TAG: u8 = 0x14;
    type Id = (Hash, VideoId);
    type Value = ();
}

/// The video that the last upload was answered with, if the library had it already.
pub(crate) struct UploadedAgain;

impl TableDef for UploadedAgain {
    const TAG: u8 = 0x15;
    type Id = ();
    type Value = VideoId;
}

pub(crate) struct PacksOfVideo;

impl TableDef for PacksOfVideo {
    const TAG: u8 = 0x16;
    /// The video, and then the pack.
    type Id = (VideoId, VideoId);
    type Value = ();
}

/// Adds a video to the indexes of command version 4.
pub(crate) fn add_to_v4_indexes(txn: &mut Txn<'_>, video: &VideoRecord) {
    txn.put::<ByAge>(&video.position().key(), &());
    video.file_names().for_each(|name| txn.put::<ByFileName>(&(name_hash(name), video.id), &()));
}

fn updates_age_index(txn: &Txn<'_>) -> Result<bool, TableError> {
    View::new(txn).follows(Rule::AgeIndex)
}

fn name_hash(name: &str) -> Hash {
    Hash::of(name.as_bytes())
}

/// Stores a video in place of what was stored under its id.
pub(crate) fn put(txn: &mut Txn<'_>, video: &VideoRecord) -> Result<(), TableError> {
    let old = txn.load::<Videos>(&video.id)?;
    update_files(txn, video.id, old.as_ref(), Some(video))?;

    if let Some(old) = old {
        if has_same_index_keys(&old, video) && View::new(txn).follows(Rule::LeanEdits)? {
            txn.put::<Videos>(&video.id, video);
            return Ok(());
        }
        remove_record(txn, &old)?;
    }

    txn.put::<Videos>(&video.id, video);
    txn.put::<ByTitle>(&(name_hash(&video.title), video.id), &());
    txn.put::<ByAsset>(&(video.asset, video.id), &());
    video.videos_of_pack().for_each(|owner| txn.put::<PacksOfVideo>(&(owner, video.id), &()));
    if updates_age_index(txn)? {
        add_to_v4_indexes(txn, video);
    }
    Ok(())
}

/// Brings the table of files up to date with a record. `None` stands for a record that does not exist.
fn update_files(
    txn: &mut Txn<'_>,
    id: VideoId,
    old: Option<&VideoRecord>,
    new: Option<&VideoRecord>,
) -> Result<(), TableError> {
    if let (Some(old), Some(new)) = (old, new)
        && old.asset == new.asset
        && old.access.owner == new.access.owner
        && old.kept_files() == new.kept_files()
    {
        return Ok(());
    }

    let rows_of = |record: Option<&VideoRecord>| {
        record.map_or(Ok(Vec::new()), |record| View::new(txn).rows_of(record))
    };
    let (old, new) = (rows_of(old)?, rows_of(new)?);
    files::update(txn, id, old, new)
}

fn has_same_index_keys(old: &VideoRecord, new: &VideoRecord) -> bool {
    old.position() == new.position()
        && old.asset == new.asset
        && old.title == new.title
        && old.file_name == new.file_name
        && old.pack() == new.pack()
}

/// Removes a video and its entries in the indexes.
pub(crate) fn remove(txn: &mut Txn<'_>, id: VideoId) -> Result<(), TableError> {
    let Some(video) = txn.load::<Videos>(&id)? else { return Ok(()) };
    update_files(txn, id, Some(&video), None)?;
    remove_record(txn, &video)
}

fn remove_record(txn: &mut Txn<'_>, video: &VideoRecord) -> Result<(), TableError> {
    txn.delete::<Videos>(&video.id);
    txn.delete::<ByTitle>(&(name_hash(&video.title), video.id));
    txn.delete::<ByAsset>(&(video.asset, video.id));
    video.videos_of_pack().for_each(|owner| txn.delete::<PacksOfVideo>(&(owner, video.id)));
    if updates_age_index(txn)? {
        txn.delete::<ByAge>(&video.position().key());
        video.file_names().for_each(|name| txn.delete::<ByFileName>(&(name_hash(name), video.id)));
    }
    Ok(())
}

/// Looks a name up in [`ByTitle`] or [`ByFileName`].
pub(crate) fn named<I: TableDef<Id = (Hash, VideoId), Value = ()>>(
    tables: &dyn KvStore,
    name: &str,
    limit: usize,
) -> Result<Vec<VideoRecord>, TableError> {
    let found = page::<I>(tables, &key::<I>(&name_hash(name)), None, limit)?;
    records(tables, found.into_iter().map(|((_, video), ())| video))
}

pub(crate) fn of_asset(
    tables: &dyn KvStore,
    asset: AssetId,
    limit: usize,
) -> Result<Vec<VideoRecord>, TableError> {
    let found = page::<ByAsset>(tables, &key::<ByAsset>(&asset), None, limit)?;
    records(tables, found.into_iter().map(|((_, video), ())| video))
}

pub(crate) fn newest_first(
    tables: &dyn KvStore,
    after: Option<ListPosition>,
    limit: usize,
) -> Result<Vec<VideoRecord>, TableError> {
    let found = page::<ByAge>(tables, &[ByAge::TAG], after.map(ListPosition::key).as_ref(), limit)?;
    records(tables, found.into_iter().map(|((.., video), ())| video))
}

fn records(
    tables: &dyn KvStore,
    ids: impl Iterator<Item = VideoId>,
) -> Result<Vec<VideoRecord>, TableError> {
    ids.filter_map(|id| load::<Videos>(tables, &id).transpose()).collect()
}

impl View<'_> {
    pub fn video(&self, id: VideoId) -> Read<Option<VideoRecord>> {
        load::<Videos>(self.tables, &id)
    }

    /// Videos in the order of their ids, including those in the trash.
    pub fn videos(&self, after: Option<VideoId>, limit: u32) -> Read<Vec<VideoRecord>> {
        self.list::<Videos>(after, limit)
    }

    /// Videos, newest first, including those in the trash.
    pub fn newest_videos(&self, after: Option<ListPosition>, limit: u32) -> Read<Vec<VideoRecord>> {
        newest_first(self.tables, after, clamped(limit))
    }

    /// The video of the last upload, if that added none and the video is not in the trash.
    pub fn uploaded_again(&self) -> Read<Option<VideoId>> {
        let Some(id) = load::<UploadedAgain>(self.tables, &())? else { return Ok(None) };
        Ok(self.video(id)?.filter(|video| video.trashed.is_none()).map(|video| video.id))
    }

    /// Returns the rows that the [table of files](files) has for the record of a video or a pack.
    pub fn rows_of(&self, holder: &VideoRecord) -> Read<Vec<FileRow>> {
        let mut rows = Vec::new();
        if holder.kept_files().iter().all(|file| file.version.is_none()) {
            return Ok(rows);
        }

        let original = self.original_of(holder)?;
        for file in holder.kept_files().iter().filter(|file| file.content != Content::Container) {
            rows.extend(file.version.map(|version| FileRow {
                path: file.path.clone(),
                holder: holder.id,
                owner: if version.is_unowned { None } else { holder.access.owner },
                modified_ms: file.modified_ms,
                extent: file.content.extent_in(original),
                version,
            }));
        }
        Ok(rows)
    }

    /// Returns the length and the hash of the file that a holder was uploaded as. A stream has neither, and gets zeros.
    pub fn original_of(&self, holder: &VideoRecord) -> Read<Extent> {
        let uploaded = self
            .asset(holder.asset)?
            .and_then(|asset| Some(Extent::whole(asset.bytes, asset.sha256?)));
        Ok(uploaded.unwrap_or(Extent::whole(0, Hash([0; 32]))))
    }

    /// Returns what the files of a video or a pack have in common.
    pub fn holder_of(&self, record: &VideoRecord) -> Read<Holder> {
        let asset = self.asset(record.asset)?;
        let availability = match asset.filter(|asset| asset.original().is_some()) {
            _ if record.trashed.is_some() => Availability::Trashed,
            None => Availability::WithoutOriginal,
            Some(asset) if asset.damaged => Availability::Damaged,
            Some(_) => Availability::Stored,
        };

        Ok(Holder {
            id: record.id,
            is_pack: record.is_pack(),
            owner: record.access.owner.map(|owner| owner.to_string()).unwrap_or_default(),
            created_ms: record.created_ms,
            original: self.original_of(record)?,
            availability,
        })
    }

    /// The packs that belong to a video, including those in the trash.
    pub fn packs_of(&self, video: VideoId) -> Read<Vec<VideoRecord>> {
        records(self.tables, self.pack_ids_of(video)?.into_iter())
    }

    pub fn pack_ids_of(&self, video: VideoId) -> Read<Vec<VideoId>> {
        let prefix = key::<PacksOfVideo>(&video);
        let found = page::<PacksOfVideo>(self.tables, &prefix, None, PACKS_PER_VIDEO_MAX)?;
        Ok(found.into_iter().map(|((_, pack), ())| pack).collect())
    }

    /// Whether a pack belongs to a video that passes this test.
    pub fn has_video_of_pack(
        &self,
        pack: &VideoRecord,
        is_wanted: impl Fn(&VideoRecord) -> bool,
    ) -> Read<bool> {
        for id in pack.videos_of_pack() {
            if self.video(id)?.is_some_and(|video| is_wanted(&video)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether a video or a pack is an account's own, so that no other uploader's purge takes it away. A pack with videos stays as
    /// long as one of them does, so their owners count instead of its own.
    pub fn is_held_by(&self, record: &VideoRecord, account: Option<AccountId>) -> Read<bool> {
        if self.has_video_of_pack(record, |_| true)? {
            return self.has_video_of_pack(record, |video| video.access.owner == account);
        }
        Ok(record.access.owner == account)
    }

    /// Whether a pack is in the trash only because all its videos are. It then stays for as long as they do.
    pub fn is_trashed_with_videos(&self, pack: &VideoRecord) -> Read<bool> {
        let Some(trashed) = pack.trashed else { return Ok(false) };
        let has_outlasted_it =
            |video: &VideoRecord| video.trashed.is_none_or(|own| own.at > trashed.at);

        Ok(!self.has_video_of_pack(pack, has_outlasted_it)?
            && self.has_video_of_pack(pack, |_| true)?)
    }

    /// The videos that share an asset.
    pub fn videos_of(&self, asset: AssetId, limit: u32) -> Read<Vec<VideoRecord>> {
        of_asset(self.tables, asset, clamped(limit))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::{kv::MemKvStore, table_def::test::round_trip};

    fn video(id: [u8; 16], asset: u64, title: String, trashed: Option<u64>) -> VideoRecord {
        VideoRecord {
            film_age: None,
            inherited_age: None,
            facts: Default::default(),
            access: Default::default(),
            viewed_ms: None,
            listed_index: None,
            id: VideoId::from_random(id),
            asset: AssetId(asset),
            tags: BTreeMap::from([("key".to_owned(), title.clone())]),
            description: title.repeat(2),
            file_name: title.clone(),
            title,
            created_ms: 7,
            revision: 1,
            views: asset,
            trashed: trashed.map(|at| TrashTime { at: ClusterTime(at), wall_ms: at }),
            file_modified_ms: None,
        }
    }

    proptest! {
        #[test]
        fn videos_round_trip(a: ([u8; 16], u64, String, Option<u64>), b: ([u8; 16], u64, String, Option<u64>)) {
            let a = video(a.0, a.1, a.2, a.3);
            let b = video(b.0, b.1, b.2, b.3);
            round_trip::<Videos>((a.id, a.clone()), (b.id, b.clone()));
            round_trip::<ByTitle>(((name_hash(&a.title), a.id), ()), ((name_hash(&b.title), b.id), ()));
            round_trip::<ByAsset>(((a.asset, a.id), ()), ((b.asset, b.id), ()));
        }

        #[test]
        fn the_indexes_follow_the_record(first: String, second: String) {
            let tables = MemKvStore::default();
            let mut txn = Txn::new(&tables);
            let before = video([1; 16], 1, first.clone(), None);
            let after = video([1; 16], 2, second.clone(), None);
            put(&mut txn, &before).expect("memory");
            put(&mut txn, &after).expect("memory");
            prop_assert_eq!(named::<ByTitle>(&txn, &second, 9), Ok(vec![after.clone()]));
            prop_assert_eq!(named::<ByTitle>(&txn, &first, 9).map(|found| found.len()), Ok(usize::from(first == second)));
            prop_assert_eq!(of_asset(&txn, AssetId(1), 9), Ok(vec![]));
            prop_assert_eq!(of_asset(&txn, AssetId(2), 9), Ok(vec![after]));
            remove(&mut txn, before.id).expect("memory");
            prop_assert!(txn.into_writes().values().all(Option::is_none));
        }
    }
}
