//! Typed reads of the state, which other modules use.
//!
//! A view is as current and as consistent as the tables it reads. Lists are paged: at most
//! [`PAGE_ITEMS_MAX`] items, starting after a given one.

use std::collections::BTreeSet;

use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{AccountId, AssetId, Ballot, Epoch, JobId, NodeId, TierId, UploadId, Version, VideoId},
    layout::{Layout, Scheme},
    library::watching::Languages,
    limit::{ID_PREFIX_MIN, PAGE_ITEMS_MAX},
    manifest::{ManifestHead, MisplacedReplica, Part, Track},
    media::index::{IndexPage, PAGE_SEGMENTS},
    text::fold,
};

use super::{
    kv::{KvStore, TableError},
    table::{
        accounts::{ACCOUNTS_MAX, AccountRecord, Accounts, ExternalId, VideoAccess},
        alarms::{Alarm, Alarms},
        assets::{AssetIdState, AssetRecord, AssetState, Assets, Dedup, dedup_key},
        audit::{Audit, AuditEntry},
        chats::{ChatRecord, Chats, MessageRecord, Messages},
        clients::{ClientId, ClientRecord, Clients},
        clock::{Clock, Clocks, ClusterTime},
        cluster::{Cluster, ClusterRecord, EndedIncarnations, incarnation_of},
        counters::{self, Counter},
        dirs::{self, DirRecord},
        events::{Event, Events},
        folders::{FolderRules, Folders},
        jobs::{JobRecord, Jobs},
        journal::{Bounds, Journal, JournalBounds, JournalEntry},
        layouts::{self, Layouts},
        nodes::{NodeRecord, Nodes},
        notes::{Notes, OperatorNotes},
        parts::{self, IndexPages, MisplacedRows, Parts},
        renditions::{ENCODINGS_MAX, Encoding, Encodings, RenditionKey, WorkerRecord, Workers},
        security::{Security, SecurityRecord},
        settings::{self, SettingName},
        sinks::{SINKS_MAX, SinkRecord, Sinks},
        streams::{OPEN_STREAMS_MAX, OpenStreams, StreamRecord, Streams},
        tiers::{BackupSchedule, BucketAccess, NightlyBackup, TIERS_MAX, TierRecord, Tiers},
        tokens::{TOKENS_MAX, TokenRecord, Tokens},
        upgrade::{Upgrade, UpgradeRecord},
        uploads::{TrackOptions, UploadPhase, UploadRecord, Uploads},
        videos::{self, ByFileName, ByTitle, ListPosition, UploadedAgain, VideoRecord, Videos},
        watching::{Progress, Progresses, ViewerId, ViewerLanguages},
    },
    table_def::{self, TableDef, key, load, page},
};

/// Most candidates named when an id or title is ambiguous.
const CANDIDATES_MAX: usize = 10;

/// The video that an id, a prefix of one or a title names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VideoMatch {
    One(Box<VideoRecord>),
    /// Up to ten candidates.
    Ambiguous(Vec<VideoRecord>),
    None,
}

/// A setting and whether somebody set it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SettingValue {
    pub name: SettingName,
    pub value: u64,
    pub is_set: bool,
}

type Read<T> = Result<T, TableError>;

/// Typed reads of tables. Each fails only when the tables cannot be read.
#[derive(Clone, Copy)]
pub struct View<'a> {
    pub(super) tables: &'a dyn KvStore,
}

impl std::fmt::Debug for View<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("View").finish_non_exhaustive()
    }
}

#[allow(
    clippy::missing_errors_doc,
    reason = "every read fails when the tables cannot be read, and only then"
)]
impl<'a> View<'a> {
    #[must_use]
    pub fn new(tables: &'a dyn KvStore) -> Self {
        Self { tables }
    }

    /// None before the bootstrap.
    pub fn cluster(&self) -> Read<Option<ClusterRecord>> {
        load::<Cluster>(self.tables, &())
    }

    /// The command version of the cluster.
    pub fn upgrade(&self) -> Read<UpgradeRecord> {
        Ok(load::<Upgrade>(self.tables, &())?.unwrap_or_default())
    }

    pub fn clock(&self) -> Read<Clock> {
        Ok(load::<Clocks>(self.tables, &())?.unwrap_or_default())
    }

    pub fn cluster_time(&self) -> Read<ClusterTime> {
        Ok(self.clock()?.now)
    }

    pub fn video(&self, id: VideoId) -> Read<Option<VideoRecord>> {
        load::<Videos>(self.tables, &id)
    }

    /// Videos in the order of their ids, including those in the trash.
    pub fn videos(&self, after: Option<VideoId>, limit: u32) -> Read<Vec<VideoRecord>> {
        self.list::<Videos>(after, limit)
    }

    /// Videos, newest first, including those in the trash. The list is complete only if
    /// [`UpgradeRecord::has_age_index`] holds.
    pub fn newest_videos(&self, after: Option<ListPosition>, limit: u32) -> Read<Vec<VideoRecord>> {
        videos::newest_first(self.tables, after, clamped(limit))
    }

    /// The video of the last upload, if that added none and the video is not in the trash.
    pub fn uploaded_again(&self) -> Read<Option<VideoId>> {
        let Some(id) = load::<UploadedAgain>(self.tables, &())? else { return Ok(None) };
        Ok(self.video(id)?.filter(|video| video.trashed.is_none()).map(|video| video.id))
    }

    /// The videos that share an asset.
    pub fn videos_of(&self, asset: AssetId, limit: u32) -> Read<Vec<VideoRecord>> {
        videos::of_asset(self.tables, asset, clamped(limit))
    }

    /// The video that `text` names. These are tried in order, until one matches:
    ///
    /// 1. A whole id.
    /// 2. An exact title, or a prefix of an id that is longer than [`ID_PREFIX_MIN`].
    /// 3. A file name, or a prefix of just that length. Such a short prefix comes after titles,
    ///    because words such as "300" and "Ace" look like one.
    /// 4. The title that is shown for an episode or a part, or any name in another case or Unicode
    ///    form.
    pub fn resolve(&self, text: &str) -> Read<VideoMatch> {
        self.resolve_among(text, |_| true)
    }

    /// Like [`Self::resolve`], but considers only the videos for which `is_visible` holds.
    pub fn resolve_among(
        &self,
        text: &str,
        is_visible: impl Fn(&VideoRecord) -> bool,
    ) -> Read<VideoMatch> {
        // A search stops once it has too many candidates, so it may have missed visible videos. A
        // single match is then still ambiguous.
        let mut may_be_more = false;
        let mut visible = |mut videos: Vec<VideoRecord>| {
            may_be_more = videos.len() > CANDIDATES_MAX;
            videos.retain(&is_visible);
            videos
        };

        if let Ok(id) = text.parse()
            && let Some(video) = self.video(id)?.filter(&is_visible)
        {
            return Ok(VideoMatch::One(Box::new(video)));
        }

        let mut found = visible(self.videos_with_id_or_title(text)?);
        if found.is_empty() {
            found = visible(
                [self.videos_with_prefix(text, ID_PREFIX_MIN)?, self.videos_with_file_name(text)?]
                    .concat(),
            );
        }
        if found.is_empty() && text.parse::<VideoId>().is_err() {
            found = visible(self.videos_with_folded_name(text)?);
        }

        found.sort_by_key(|video| video.id);
        found.dedup_by_key(|video| video.id);
        if found.len() > 1 || (may_be_more && !found.is_empty()) {
            found.truncate(CANDIDATES_MAX);
            return Ok(VideoMatch::Ambiguous(found));
        }
        Ok(found.pop().map_or(VideoMatch::None, |video| VideoMatch::One(Box::new(video))))
    }

    /// The videos with exactly this title, or whose id has this prefix of more than the shortest
    /// length. [`Self::resolve`] prefers them to all other matches by name.
    pub fn videos_with_id_or_title(&self, text: &str) -> Read<Vec<VideoRecord>> {
        Ok([
            self.videos_with_prefix(text, ID_PREFIX_MIN + 1)?,
            videos::named::<ByTitle>(self.tables, text, CANDIDATES_MAX + 1)?,
        ]
        .concat())
    }

    fn videos_with_prefix(&self, text: &str, digits_min: usize) -> Read<Vec<VideoRecord>> {
        let Some((from, to)) = prefix_range(text, digits_min) else { return Ok(Vec::new()) };
        let found = table_def::range::<Videos>(self.tables, &from, &to, CANDIDATES_MAX + 1)?;
        Ok(found.into_iter().map(|(_, video)| video).collect())
    }

    /// The videos with this file name. Reads all videos while the index is incomplete.
    fn videos_with_file_name(&self, name: &str) -> Read<Vec<VideoRecord>> {
        if self.upgrade()?.has_age_index() {
            return videos::named::<ByFileName>(self.tables, name, CANDIDATES_MAX + 1);
        }
        self.scan_videos(|video| video.file_names().any(|known| known == name))
    }

    /// The videos with this title or file name in any case or Unicode form; titles are preferred.
    /// Reads all videos, because an index of folded names would differ between builds with
    /// different Unicode tables.
    fn videos_with_folded_name(&self, name: &str) -> Read<Vec<VideoRecord>> {
        let name = fold(name);
        // Only episodes and parts are shown under another title, and that has a number.
        let has_number = name.contains(|c: char| c.is_ascii_digit());
        let has_title = |video: &VideoRecord| {
            fold(&video.title) == name || (has_number && fold(&video.naming().title) == name)
        };
        let mut found = self.scan_videos(|video| {
            has_title(video) || video.file_names().any(|known| fold(known) == name)
        })?;
        if found.len() <= CANDIDATES_MAX && found.iter().any(has_title) {
            found.retain(has_title);
        }
        Ok(found)
    }

    fn scan_videos(&self, matches: impl Fn(&VideoRecord) -> bool) -> Read<Vec<VideoRecord>> {
        let mut found = Vec::new();
        let mut after = None;
        while found.len() <= CANDIDATES_MAX {
            let page = self.videos(after, PAGE_ITEMS_MAX)?;
            let Some(last) = page.last() else { break };
            after = Some(last.id);
            found.extend(page.into_iter().filter(&matches));
        }
        Ok(found)
    }

    pub fn asset(&self, id: AssetId) -> Read<Option<AssetRecord>> {
        load::<Assets>(self.tables, &id)
    }

    /// Assets in the order of their ids, including dead ones that still have a record.
    pub fn assets(&self, after: Option<AssetId>, limit: u32) -> Read<Vec<AssetRecord>> {
        self.list::<Assets>(after, limit)
    }

    /// What may be done with chunks of an asset, whether or not it still has a record.
    pub fn asset_id_state(&self, id: AssetId) -> Read<AssetIdState> {
        Ok(match self.asset(id)?.map(|asset| asset.state) {
            Some(AssetState::Open) => AssetIdState::Open,
            Some(AssetState::Live) => AssetIdState::Live,
            Some(AssetState::Dead) => AssetIdState::Dead,
            None if id.0 == 0 || id.0 >= counters::peek_next(self.tables, Counter::Asset)? => {
                AssetIdState::Unallocated
            }
            None => match load::<EndedIncarnations>(self.tables, &incarnation_of(id.0))? {
                Some(lost_from) if id.0 >= lost_from => AssetIdState::Unknown,
                _ => AssetIdState::Dead,
            },
        })
    }

    /// The manifest head of a live asset.
    pub fn head(&self, id: AssetId) -> Read<Option<ManifestHead>> {
        Ok(self.asset(id)?.and_then(AssetRecord::into_head))
    }

    /// An encoded part.
    pub fn part(
        &self,
        asset: AssetId,
        version: Version,
        ballot: Ballot,
        track: &str,
        no: u32,
    ) -> Read<Option<Vec<u8>>> {
        Ok(load::<Parts>(self.tables, &(asset, version, ballot, track.to_owned(), no))?
            .map(|part| part.0))
    }

    /// A part of a track, if it is stored with the hash that the track names.
    pub fn verified_part(
        &self,
        asset: AssetId,
        version: Version,
        track: &Track,
        no: usize,
    ) -> Read<Option<Part>> {
        let stored = self.part(
            asset,
            version,
            track.ballot,
            &track.name,
            u32::try_from(no).unwrap_or(u32::MAX),
        )?;
        let named = stored
            .filter(|bytes| track.parts.get(no).is_some_and(|named| named.hash == Hash::of(bytes)));
        Ok(named.and_then(|bytes| Part::decode(&bytes).ok()))
    }

    /// A page of a track's fragment index.
    pub fn index_page(&self, asset: AssetId, track: &Track, no: u32) -> Read<Option<IndexPage>> {
        load::<IndexPages>(self.tables, &(asset, track.sha256, no))
    }

    /// The numbers of the pages that are missing from a track's fragment index.
    pub fn missing_index_pages(&self, asset: AssetId, track: &Track) -> Read<Vec<u32>> {
        if !track.kind.is_audio_or_video() {
            return Ok(Vec::new());
        }

        let mut missing = Vec::new();
        for no in 0..track.segments.div_ceil(PAGE_SEGMENTS) {
            if self.tables.get(&key::<IndexPages>(&(asset, track.sha256, no)))?.is_none() {
                missing.push(no);
            }
        }
        Ok(missing)
    }

    /// The parts of an asset's tracks, in order. A missing one is an error: the asset changed
    /// meanwhile, or the tables are damaged.
    pub fn parts_of<'b>(
        &self,
        asset: &'b AssetRecord,
    ) -> impl Iterator<Item = Read<Part>> + use<'a, 'b> {
        let view = *self;
        let numbered = |track: &'b Track| (0..track.parts.len()).map(move |no| (track, no));
        asset.tracks.iter().flat_map(numbered).map(move |(track, no)| {
            view.verified_part(asset.id, asset.version, track, no)?.ok_or_else(|| {
                TableError::Read(format!(
                    "part {no} of track {} of {} is missing",
                    track.name, asset.id
                ))
            })
        })
    }

    /// Replicas of an asset that are missing or on handoff nodes.
    pub fn misplaced_replicas(
        &self,
        asset: AssetId,
        after: Option<&MisplacedReplica>,
        limit: u32,
    ) -> Read<Vec<MisplacedReplica>> {
        if !self.asset(asset)?.is_some_and(|asset| asset.has_misplaced_replicas()) {
            return Ok(Vec::new());
        }

        let after = after.map(|after| parts::to_row(asset, after));
        let found = page::<MisplacedRows>(
            self.tables,
            &key::<MisplacedRows>(&asset),
            after.as_ref(),
            clamped(limit),
        )?;
        Ok(found.into_iter().map(|(row, ())| parts::from_row(row)).collect())
    }

    /// The live asset with this content and these options, damaged or not.
    pub fn asset_with_content(
        &self,
        content: &Hash,
        options: &TrackOptions,
    ) -> Read<Option<AssetRecord>> {
        match load::<Dedup>(self.tables, &dedup_key(content, options))? {
            Some(asset) => self.asset(asset),
            None => Ok(None),
        }
    }

    pub fn upload(&self, id: UploadId) -> Read<Option<UploadRecord>> {
        load::<Uploads>(self.tables, &id)
    }

    /// Uploads in the order of their ids, including those that ended lately.
    pub fn uploads(&self, after: Option<UploadId>, limit: u32) -> Read<Vec<UploadRecord>> {
        self.list::<Uploads>(after, limit)
    }

    /// Whether the bytes of an upload are only in the spool of a removed node, so that nobody can
    /// finish it.
    pub fn is_lost(&self, upload: &UploadRecord) -> Read<bool> {
        Ok(upload.is_only_spooled() && self.node(upload.node)?.is_none_or(|node| node.removed))
    }

    /// Whether an upload has no chunk that anybody will read, so that any epoch can place it.
    pub fn may_repin(&self, upload: &UploadRecord) -> Read<bool> {
        Ok(upload.phase == UploadPhase::Receiving || self.is_lost(upload)?)
    }

    /// A client's session, which may be closed. `None` if it is unknown or has expired.
    pub fn client(&self, id: ClientId) -> Read<Option<ClientRecord>> {
        load::<Clients>(self.tables, &id)
    }

    pub fn node(&self, id: NodeId) -> Read<Option<NodeRecord>> {
        load::<Nodes>(self.tables, &id)
    }

    /// The ids under which layouts may name a node: those from before it rejoined, and its own.
    pub fn ids_of(&self, node: NodeId) -> Read<Vec<NodeId>> {
        Ok(self.node(node)?.into_iter().flat_map(|node| node.previous_ids).chain([node]).collect())
    }

    /// Nodes in the order of their ids, including removed ones.
    pub fn nodes(&self, after: Option<NodeId>, limit: u32) -> Read<Vec<NodeRecord>> {
        self.list::<Nodes>(after, limit)
    }

    /// All nodes, including removed ones. This is not paged, and may be longer than a page.
    pub fn all_nodes(&self) -> Read<Vec<NodeRecord>> {
        super::table::nodes::all(self.tables)
    }

    /// Whether a node was removed, even if its record has been deleted since.
    pub fn is_node_removed(&self, id: NodeId) -> Read<bool> {
        Ok(match self.node(id)? {
            Some(record) => record.removed,
            None => Some(id) <= self.notes()?.forgotten_node,
        })
    }

    /// Chunk directories of all nodes.
    pub fn all_dirs(&self) -> Read<Vec<DirRecord>> {
        dirs::all(self.tables)
    }

    pub fn dirs_of(&self, node: NodeId) -> Read<Vec<DirRecord>> {
        Ok(self.all_dirs()?.into_iter().filter(|dir| dir.node == node).collect())
    }

    /// The current epoch; none before the bootstrap.
    pub fn current_epoch(&self) -> Read<Option<Epoch>> {
        layouts::current_epoch(self.tables)
    }

    pub fn layout(&self, epoch: Epoch) -> Read<Option<Layout>> {
        load::<Layouts>(self.tables, &epoch)
    }

    /// The epochs that assets are placed by or pending versions are written by, oldest first, and
    /// how many each.
    pub fn epochs_in_use(&self) -> Read<Vec<(Epoch, u64)>> {
        layouts::epochs_in_use(self.tables)
    }

    /// The oldest epoch by which the node may hold or receive chunks, among those in use and the
    /// current one.
    pub fn first_epoch_placing_on(&self, node: NodeId) -> Read<Option<Epoch>> {
        let mut layouts = layouts::layouts_in_use(self.tables)?;
        layouts.extend(self.current_layout()?);
        Ok(layouts::first_placing_on(&layouts, &self.ids_of(node)?))
    }

    /// The layout of the current epoch. `None` before the bootstrap.
    pub fn current_layout(&self) -> Read<Option<Layout>> {
        self.current_epoch()?.map_or(Ok(None), |epoch| self.layout(epoch))
    }

    /// The layouts from `since` to the current one, oldest first.
    pub fn layouts_since(&self, since: Epoch, limit: u32) -> Read<Vec<Layout>> {
        self.list::<Layouts>(Some(Epoch(since.0.saturating_sub(1))), limit)
    }

    pub fn job(&self, id: JobId) -> Read<Option<JobRecord>> {
        load::<Jobs>(self.tables, &id)
    }

    /// Jobs in the order in which they began, including those that ended lately.
    pub fn jobs(&self, after: Option<JobId>, limit: u32) -> Read<Vec<JobRecord>> {
        self.list::<Jobs>(after, limit)
    }

    pub fn encoding(&self, key: &RenditionKey) -> Read<Option<Encoding>> {
        load::<Encodings>(self.tables, &key.row_id())
    }

    /// The renditions that are watched or being made.
    pub fn encodings(&self) -> Read<Vec<Encoding>> {
        self.encodings_under(&[Encodings::TAG])
    }

    pub fn encodings_of(&self, asset: AssetId) -> Read<Vec<Encoding>> {
        self.encodings_under(&key::<Encodings>(&asset))
    }

    fn encodings_under(&self, prefix: &[u8]) -> Read<Vec<Encoding>> {
        let rows = page::<Encodings>(self.tables, prefix, None, ENCODINGS_MAX)?;
        Ok(rows.into_iter().map(|(_, encoding)| encoding).collect())
    }

    /// Whether the asset is likely to get more pieces, each of which would end a migration.
    pub(crate) fn is_being_encoded(&self, asset: AssetId) -> Read<bool> {
        let now = self.cluster_time()?;
        Ok(self.encodings_of(asset)?.iter().any(|encoding| encoding.is_active(now)))
    }

    pub fn worker(&self, node: NodeId) -> Read<WorkerRecord> {
        Ok(load::<Workers>(self.tables, &node)?.unwrap_or_default())
    }

    /// The value of a setting, or its default if it is not set.
    pub fn setting(&self, name: SettingName) -> Read<u64> {
        settings::value(self.tables, name)
    }

    /// The scheme with as many replicas as `redundancy.copies` says.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn default_replicas(&self) -> Result<Scheme, TableError> {
        let copies = self.setting(SettingName::RedundancyCopies)?;
        Ok(copies.try_into().map_or(Scheme::REPLICATED, Scheme::Replicate))
    }

    /// Every setting there is.
    pub fn settings(&self) -> Read<Vec<SettingValue>> {
        let setting = |&name: &SettingName| {
            let set = load::<settings::Settings>(self.tables, &name.as_str().to_owned())?;
            Ok(SettingValue {
                name,
                value: set.unwrap_or(name.default_value()),
                is_set: set.is_some(),
            })
        };
        SettingName::ALL.iter().map(setting).collect()
    }

    /// Events after the one with this number; 0 for the oldest kept.
    pub fn events(&self, after: u64, limit: u32) -> Read<Vec<Event>> {
        self.list::<Events>(Some(after), limit)
    }

    /// The number of the newest event.
    pub fn last_event(&self) -> Read<u64> {
        Ok(counters::peek_next(self.tables, Counter::Event)? - 1)
    }

    pub fn journal_bounds(&self) -> Read<JournalBounds> {
        Ok(load::<Bounds>(self.tables, &())?.unwrap_or_default())
    }

    /// The events of the stream after the one with this id, as far as they are kept.
    pub fn journal(&self, after: u64, limit: u32) -> Read<Vec<JournalEntry>> {
        let bounds = self.journal_bounds()?;
        if after >= bounds.last.id {
            return Ok(Vec::new());
        }
        // A scan from an earlier key would step over the tombstone of each deleted event.
        self.list::<Journal>(Some(after.max(bounds.dropped.id)), limit)
    }

    pub fn sink(&self, name: &str) -> Read<Option<SinkRecord>> {
        load::<Sinks>(self.tables, &name.to_owned())
    }

    /// In the order of their names.
    pub fn sinks(&self) -> Read<Vec<SinkRecord>> {
        self.all::<Sinks>(SINKS_MAX)
    }

    pub fn tier(&self, id: TierId) -> Read<Option<TierRecord>> {
        load::<Tiers>(self.tables, &id.0)
    }

    pub fn tier_name(&self, id: Option<TierId>) -> Read<Option<String>> {
        Ok(id.map_or(Ok(None), |id| self.tier(id))?.map(|tier| tier.name))
    }

    /// The oldest first.
    pub fn tiers(&self) -> Read<Vec<TierRecord>> {
        self.all::<Tiers>(TIERS_MAX)
    }

    pub fn stream(&self, video: VideoId) -> Read<Option<StreamRecord>> {
        load::<Streams>(self.tables, &video)
    }

    /// A page of all streams, in the order of their videos' ids.
    pub fn streams(&self, after: Option<VideoId>) -> Read<Vec<StreamRecord>> {
        let rows =
            page::<Streams>(self.tables, &[Streams::TAG], after.as_ref(), PAGE_ITEMS_MAX as usize)?;
        Ok(rows.into_iter().map(|(_, stream)| stream).collect())
    }

    /// All that are scheduled or live.
    pub fn open_streams(&self) -> Read<Vec<StreamRecord>> {
        let rows = page::<OpenStreams>(self.tables, &[OpenStreams::TAG], None, OPEN_STREAMS_MAX)?;
        rows.into_iter().filter_map(|(video, ())| self.stream(video).transpose()).collect()
    }

    pub fn chat(&self, video: VideoId) -> Read<ChatRecord> {
        Ok(load::<Chats>(self.tables, &video)?.unwrap_or_default())
    }

    /// The messages of a video after this number, each with its own.
    pub fn messages(
        &self,
        video: VideoId,
        after: u64,
        limit: usize,
    ) -> Read<Vec<(u64, MessageRecord)>> {
        let rows =
            page::<Messages>(self.tables, &key::<Messages>(&video), Some(&(video, after)), limit)?;
        Ok(rows.into_iter().map(|((_, number), message)| (number, message)).collect())
    }

    pub fn backup_schedule(&self) -> Read<Option<BackupSchedule>> {
        load::<NightlyBackup>(self.tables, &())
    }

    /// Those of the tiers and of the nightly backup.
    pub fn buckets(&self) -> Read<Vec<BucketAccess>> {
        let schedule = self.backup_schedule()?.filter(|schedule| schedule.folder.is_none());
        let of_backup = schedule.map(|schedule| schedule.access);
        Ok(self.tiers()?.into_iter().map(|tier| tier.access).chain(of_backup).collect())
    }

    /// Whether an upload of the same file may end with this asset, and drop its own bytes. It may
    /// not while there is reason to doubt that the asset can be read.
    pub fn is_reusable(&self, asset: &AssetRecord) -> Read<bool> {
        let is_doubted = self.upgrade()?.has_recovery() && self.is_in_doubt(asset)?;
        Ok(asset.is_served() && !is_doubted)
    }

    /// The asset whose place an upload with this content takes, unless it ends as a duplicate.
    pub fn asset_replaced_by(
        &self,
        upload: &UploadRecord,
        content: &Hash,
    ) -> Read<Option<AssetRecord>> {
        let old = match upload.repair.target {
            Some(target) => self.asset(target)?,
            None => self.asset_with_content(content, &upload.options)?,
        };
        Ok(old.filter(|old| old.state == AssetState::Live && old.id != upload.asset))
    }

    /// Whether a read of an asset has failed, or its tier is away.
    pub fn is_in_doubt(&self, asset: &AssetRecord) -> Read<bool> {
        let tier = asset.tier().map(|id| self.tier(id)).transpose()?.flatten();
        let is_tier_away = tier.is_some_and(|tier| !tier.is_readable());
        Ok(is_tier_away || asset.is_unreadable || asset.objects.failed_read.is_some())
    }

    /// The alarms that are raised.
    pub fn alarms(&self) -> Read<BTreeSet<Alarm>> {
        Ok(load::<Alarms>(self.tables, &())?.unwrap_or_default())
    }

    pub fn notes(&self) -> Read<OperatorNotes> {
        Ok(load::<Notes>(self.tables, &())?.unwrap_or_default())
    }

    /// The state of TLS. `None` while the cluster has no certificate authority.
    pub fn security(&self) -> Read<Option<SecurityRecord>> {
        load::<Security>(self.tables, &())
    }

    /// The members that have not reached the cluster's current stage of TLS.
    pub fn nodes_behind(&self, security: &SecurityRecord) -> Read<Vec<NodeId>> {
        let members =
            self.all_nodes()?.into_iter().filter(|node| !node.removed).map(|node| node.id);
        Ok(members.filter(|node| security.reached.get(node) < Some(&security.stage)).collect())
    }

    pub fn account(&self, id: AccountId) -> Read<Option<AccountRecord>> {
        load::<Accounts>(self.tables, &id)
    }

    /// The account with this name, ignoring ASCII case.
    pub fn account_named(&self, name: &str) -> Read<Option<AccountRecord>> {
        Ok(self.accounts()?.into_iter().find(|account| account.name.eq_ignore_ascii_case(name)))
    }

    /// The account of a person who uses single sign-on.
    pub fn account_of(&self, person: &ExternalId) -> Read<Option<AccountRecord>> {
        Ok(self
            .accounts()?
            .into_iter()
            .find(|account| account.external_id.as_ref() == Some(person)))
    }

    /// The account that owns a video or an upload, if it still exists.
    pub fn owner(&self, of: &VideoAccess) -> Read<Option<AccountRecord>> {
        of.owner.map_or(Ok(None), |id| self.account(id))
    }

    pub fn accounts(&self) -> Read<Vec<AccountRecord>> {
        self.all::<Accounts>(ACCOUNTS_MAX)
    }

    /// The token whose secret has this SHA-256, even if it has ended.
    pub fn token(&self, hash: Hash) -> Read<Option<TokenRecord>> {
        load::<Tokens>(self.tables, &hash)
    }

    pub fn tokens(&self) -> Read<Vec<TokenRecord>> {
        self.all::<Tokens>(TOKENS_MAX)
    }

    pub fn folder_rules(&self) -> Read<FolderRules> {
        Ok(load::<Folders>(self.tables, &())?.unwrap_or_default())
    }

    pub fn progress(&self, viewer: ViewerId, video: VideoId) -> Read<Option<Progress>> {
        load::<Progresses>(self.tables, &(viewer, video))
    }

    /// A page of what a viewer has played, in the order of the videos' ids.
    pub fn progress_of(
        &self,
        viewer: ViewerId,
        after: Option<VideoId>,
    ) -> Read<Vec<(VideoId, Progress)>> {
        let prefix = key::<Progresses>(&viewer);
        let after = after.map(|video| (viewer, video));
        let rows =
            page::<Progresses>(self.tables, &prefix, after.as_ref(), clamped(PAGE_ITEMS_MAX))?;
        Ok(rows.into_iter().map(|((_, video), progress)| (video, progress)).collect())
    }

    pub fn languages(&self, viewer: ViewerId) -> Read<Languages> {
        Ok(load::<ViewerLanguages>(self.tables, &viewer)?.unwrap_or_default())
    }

    /// A page of the audit log, newest first, after the entry with this time and id.
    pub fn audit(&self, after: Option<(u64, Uuid)>) -> Read<Vec<AuditEntry>> {
        self.list::<Audit>(after.map(|(wall_ms, id)| (!wall_ms, id)), PAGE_ITEMS_MAX)
    }

    /// A page of the entries that are older than `audit.keep`.
    pub fn expired_audit(&self, now_ms: u64) -> Read<Vec<AuditEntry>> {
        self.audit(Some((
            now_ms.saturating_sub(self.setting(SettingName::AuditKeep)?),
            Uuid::max(),
        )))
    }

    fn all<F: TableDef>(&self, limit: usize) -> Read<Vec<F::Value>> {
        Ok(page::<F>(self.tables, &[F::TAG], None, limit)?
            .into_iter()
            .map(|(_, value)| value)
            .collect())
    }

    /// Visits every record of a table, with one page in memory.
    pub(crate) fn for_each<F: TableDef>(
        &self,
        mut visit: impl FnMut(&F::Value) -> Read<()>,
    ) -> Read<()> {
        let mut after = None;
        loop {
            let mut rows =
                page::<F>(self.tables, &[F::TAG], after.as_ref(), clamped(PAGE_ITEMS_MAX))?;
            rows.iter().try_for_each(|(_, record)| visit(record))?;
            let Some((last, _)) = rows.pop() else { return Ok(()) };
            after = Some(last);
        }
    }

    fn list<F: TableDef>(&self, after: Option<F::Id>, limit: u32) -> Read<Vec<F::Value>> {
        let found = page::<F>(self.tables, &[F::TAG], after.as_ref(), clamped(limit))?;
        Ok(found.into_iter().map(|(_, value)| value).collect())
    }
}

fn clamped(limit: u32) -> usize {
    usize::try_from(limit.min(PAGE_ITEMS_MAX)).unwrap_or(usize::MAX)
}

/// The keys of all videos whose id begins with `text`, if it can be the prefix of one. Hyphens are
/// ignored.
fn prefix_range(text: &str, digits_min: usize) -> Option<(Vec<u8>, Vec<u8>)> {
    let nibbles: Option<Vec<u8>> = text.chars().filter(|c| *c != '-').map(nibble).collect();
    let nibbles = nibbles.filter(|nibbles| (digits_min..=32).contains(&nibbles.len()))?;

    let bytes = |filler: u8| {
        let padded: Vec<u8> =
            nibbles.iter().copied().chain(std::iter::repeat(filler)).take(32).collect();
        padded.chunks_exact(2).map(|pair| (pair[0] << 4) | pair[1]).collect::<Vec<u8>>()
    };
    let from = [vec![Videos::TAG], bytes(0)].concat();
    // The end is one byte longer than any id, so that the range includes the last id.
    let to = [vec![Videos::TAG], bytes(0xf), vec![0]].concat();
    Some((from, to))
}

fn nibble(digit: char) -> Option<u8> {
    digit.to_digit(16).and_then(|value| u8::try_from(value).ok())
}
