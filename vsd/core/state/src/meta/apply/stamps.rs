//! Stamps the rows that a command has changed, by comparing the records before and after it.
//!
//! All nodes must write the same stamps (CON-2). A change of these rules needs a command version.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::{
    event_type::EventType,
    hash::Hash,
    id::{AccountId, AssetId, ChannelId, GroupId, PlaylistId, VideoId},
    limit::PAGE_ITEMS_MAX,
};

use super::context::ApplyContext;
use crate::meta::{
    kv::{TableError, Txn},
    table::{
        accounts::{AccountRecord, Accounts},
        assets::{AssetRecord, Assets},
        channels::{ChannelRecord, Channels},
        chats::Chats,
        counters::{self, Counter},
        folders::Folders,
        groups::Groups,
        journal::{About, JournalEntry},
        playlists::Playlists,
        sinks::Sinks,
        stamps::{
            ByAddition, ByChange, Lineage, Lineages, Position, RowId, RowKind, Span, Stamp, Stamps,
            Tombstone, TombstoneQueue, Tombstones,
        },
        streams::Streams,
        tokens::{TokenRecord, Tokens},
        videos::{self, VideoRecord, Videos},
        watching::{Progresses, ViewerId},
    },
    table_def::{TableDef, id_of, key, page},
    view::View,
};

/// What a command has done to a row. Of two changes of one row, the greater counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum RowChange {
    /// Only what a video has besides its record has changed, or its views.
    Touched,
    Edited,
    Trashed,
    Untrashed,
    /// The row is new, or the video has got another file.
    Added {
        is_trashed: bool,
    },
    Deleted {
        owner: Option<AccountId>,
        sha256: Option<Hash>,
    },
}

const ADDED: RowChange = RowChange::Added { is_trashed: false };
const DELETED: RowChange = RowChange::Deleted { owner: None, sha256: None };

impl ApplyContext<'_, '_> {
    /// Begins to stamp changes.
    pub(super) fn begin_lineage(&mut self) -> Result<(), TableError> {
        let Some(cluster) = self.view().cluster()? else { return Ok(()) };
        let now = Position::new(cluster.incarnation, self.index);

        let is_untouched = match cluster.recovered_ms {
            Some(recovered_ms) => self.is_untouched_since_recovery(recovered_ms)?,
            None => cluster.incarnation == 0 && self.is_new_library()?,
        };
        let since = if is_untouched { Position::new(cluster.incarnation, 0) } else { now };

        let current = Span { recovered_ms: cluster.recovered_ms, last: now };
        self.txn.put::<Lineages>(&(), &Lineage { since, current, ..Lineage::default() });
        Ok(())
    }

    pub(super) fn is_new_library(&self) -> Result<bool, TableError> {
        let has_had_uploads = counters::peek_next(self.txn, Counter::Asset)? > 1;
        Ok(!has_had_uploads && self.view().journal(0, PAGE_ITEMS_MAX)?.iter().all(is_no_edit))
    }

    /// A snapshot of the previous release is raised right after it is loaded. The events tell whether anybody was faster.
    fn is_untouched_since_recovery(&self, recovered_ms: u64) -> Result<bool, TableError> {
        // The id of a recovery's event follows its wall time in microseconds.
        let events = self.view().journal(recovered_ms.saturating_mul(1_000), PAGE_ITEMS_MAX)?;
        let has_all = events.len() < PAGE_ITEMS_MAX as usize
            && events.first().is_some_and(|event| event.report.kind == EventType::ClusterRecovered);
        Ok(has_all && events.iter().all(is_no_edit))
    }

    /// Stamps each row that this command has changed.
    pub(super) fn stamp_changes(&mut self) -> Result<(), TableError> {
        let Comparison { changes, has_audience_changed, .. } = Comparison::of(self.txn)?;
        if changes.is_empty() {
            return Ok(());
        }
        let Some(mut lineage) = self.view().lineage()? else { return Ok(()) };

        let now = Position::new(lineage.head().incarnation(), self.index);
        lineage.current.last = now;
        if has_audience_changed {
            lineage.audience_changed = now;
        }

        let mut writer = StampWriter { txn: self.txn, lineage: &mut lineage, now };
        for (row, change) in changes {
            writer.apply(row, change)?;
        }
        self.txn.put::<Lineages>(&(), &lineage);
        Ok(())
    }
}

fn is_no_edit(event: &JournalEntry) -> bool {
    matches!(event.report.about, About::Cluster | About::Node { .. } | About::Job { .. })
        || event.report.kind == EventType::VideoDamaged
}

/// Writes stamps and tombstones, and keeps their indexes exact.
struct StampWriter<'s, 'a> {
    txn: &'s mut Txn<'a>,
    lineage: &'s mut Lineage,
    now: Position,
}

impl StampWriter<'_, '_> {
    fn apply(&mut self, row: RowId, change: RowChange) -> Result<(), TableError> {
        let now = self.now;
        let old = self.take_stamp(row)?;
        let edited = Stamp { edited: now, changed: now, ..old };

        let stamp = match change {
            RowChange::Touched => Stamp { changed: now, ..old },
            RowChange::Edited => edited,
            RowChange::Trashed => Stamp { trashed: Some(now), ..edited },
            RowChange::Untrashed => Stamp {
                added: now,
                trashed: None,
                earlier_stay: Some((old.added, old.trashed.unwrap_or_default())),
                ..edited
            },
            RowChange::Added { is_trashed } => Stamp {
                added: now,
                earlier_stay: None,
                trashed: is_trashed.then_some(now),
                was_deleted: self.remove_tombstone(row)? || old.was_deleted,
                ..edited
            },
            RowChange::Deleted { owner, sha256 } => {
                return self.add_tombstone(row, Tombstone { deleted: now, owner, sha256 });
            }
        };

        self.txn.put::<Stamps>(&row, &stamp);
        if row.kind == RowKind::Video {
            self.txn.put::<ByChange>(&(stamp.changed, VideoId(row.id)), &());
            if stamp.trashed.is_none() && stamp.added > Position::default() {
                self.txn.put::<ByAddition>(&(stamp.added, VideoId(row.id)), &());
            }
        }
        Ok(())
    }

    fn take_stamp(&mut self, row: RowId) -> Result<Stamp, TableError> {
        let Some(stamp) = self.txn.load::<Stamps>(&row)? else { return Ok(Stamp::default()) };

        self.txn.delete::<Stamps>(&row);
        if row.kind == RowKind::Video {
            self.txn.delete::<ByChange>(&(stamp.changed, VideoId(row.id)));
            self.txn.delete::<ByAddition>(&(stamp.added, VideoId(row.id)));
        }
        Ok(stamp)
    }

    fn add_tombstone(&mut self, row: RowId, tombstone: Tombstone) -> Result<(), TableError> {
        self.remove_tombstone(row)?;
        let totals = self.lineage.tombstones.get(&row.kind).copied().unwrap_or_default();
        if totals.count >= row.kind.tombstones_max() {
            self.forget_oldest_tombstone(row.kind, totals.forgotten)?;
        }

        self.txn.put::<Tombstones>(&row, &tombstone);
        self.txn.put::<TombstoneQueue>(&(row.kind, tombstone.deleted, row.id), &());
        if row.kind == RowKind::Video {
            self.txn.put::<ByChange>(&(tombstone.deleted, VideoId(row.id)), &());
        }
        self.lineage.tombstones.entry(row.kind).or_default().count += 1;
        Ok(())
    }

    /// The scan begins at `forgotten`, or it would step over every key that was deleted before.
    fn forget_oldest_tombstone(
        &mut self,
        kind: RowKind,
        forgotten: Position,
    ) -> Result<(), TableError> {
        let before = (kind, Position(forgotten.0.saturating_sub(1)), uuid::Uuid::max());
        let oldest =
            page::<TombstoneQueue>(self.txn, &key::<TombstoneQueue>(&kind), Some(&before), 1)?;
        for ((_, deleted, id), ()) in oldest {
            self.remove_tombstone(RowId { kind, id })?;
            self.lineage.tombstones.entry(kind).or_default().forgotten = deleted;
        }
        Ok(())
    }

    /// Returns whether the row had one.
    fn remove_tombstone(&mut self, row: RowId) -> Result<bool, TableError> {
        let Some(tombstone) = self.txn.load::<Tombstones>(&row)? else { return Ok(false) };

        self.txn.delete::<Tombstones>(&row);
        self.txn.delete::<TombstoneQueue>(&(row.kind, tombstone.deleted, row.id));
        if row.kind == RowKind::Video {
            self.txn.delete::<ByChange>(&(tombstone.deleted, VideoId(row.id)));
        }
        let totals = self.lineage.tombstones.entry(row.kind).or_default();
        totals.count = totals.count.saturating_sub(1);
        Ok(true)
    }
}

/// Finds the rows that one command has changed. It has a method for each table that it compares.
struct Comparison<'a> {
    before: View<'a>,
    after: View<'a>,
    changes: BTreeMap<RowId, RowChange>,
    has_audience_changed: bool,
}

impl<'a> Comparison<'a> {
    fn of(txn: &'a Txn<'_>) -> Result<Self, TableError> {
        let mut found = Self {
            before: View::new(txn.base()),
            after: View::new(txn),
            changes: BTreeMap::new(),
            has_audience_changed: false,
        };
        for key in txn.changed_keys() {
            match key {
                [Videos::TAG, ..] => found.video(id_of::<Videos>(key)?)?,
                [Assets::TAG, ..] => found.asset(id_of::<Assets>(key)?)?,
                [Chats::TAG, ..] => found.touch(id_of::<Chats>(key)?)?,
                [Streams::TAG, ..] => found.stream(id_of::<Streams>(key)?)?,
                [Progresses::TAG, ..] => found.progress(id_of::<Progresses>(key)?)?,
                [Accounts::TAG, ..] => found.account(id_of::<Accounts>(key)?)?,
                [Groups::TAG, ..] => found.group(id_of::<Groups>(key)?)?,
                [Tokens::TAG, ..] => found.token(id_of::<Tokens>(key)?)?,
                [Folders::TAG, ..] => found.folder_rules()?,
                [Channels::TAG, ..] => found.channel(id_of::<Channels>(key)?)?,
                [Playlists::TAG, ..] => found.playlist(id_of::<Playlists>(key)?)?,
                [Sinks::TAG, ..] => found.sink(&id_of::<Sinks>(key)?)?,
                _ => {}
            }
        }
        Ok(found)
    }

    fn note(&mut self, row: RowId, change: RowChange) {
        let noted = self.changes.entry(row).or_insert(change);
        *noted = change.max(*noted);
    }

    fn compare<T: PartialEq>(&mut self, row: RowId, old: Option<T>, new: Option<T>) {
        match (old, new) {
            (None, Some(_)) => self.note(row, ADDED),
            (Some(old), Some(new)) if old != new => self.note(row, RowChange::Edited),
            (Some(_), None) => self.note(row, DELETED),
            _ => {}
        }
    }

    fn touch(&mut self, id: VideoId) -> Result<(), TableError> {
        if self.after.video(id)?.is_some() {
            self.note(RowId::video(id), RowChange::Touched);
        }
        Ok(())
    }

    fn video(&mut self, id: VideoId) -> Result<(), TableError> {
        let change = match (self.before.video(id)?, self.after.video(id)?) {
            (None, None) => return Ok(()),
            (None, Some(new)) => RowChange::Added { is_trashed: new.trashed.is_some() },
            (Some(old), None) => RowChange::Deleted {
                owner: old.access.owner,
                sha256: self.before.asset(old.asset)?.and_then(|asset| asset.sha256),
            },
            (Some(old), Some(new)) if old == new => return Ok(()),
            (Some(old), Some(new)) => change_of_video(old, new),
        };
        self.note(RowId::video(id), change);
        Ok(())
    }

    fn asset(&mut self, id: AssetId) -> Result<(), TableError> {
        let Some(old) = self.before.asset(id)? else { return Ok(()) };
        let Some(new) = self.after.asset(id)? else { return Ok(()) };

        if has_other_content(&old, &new) {
            for video in videos::of_asset(self.after.tables, id, usize::MAX)? {
                self.note(RowId::video(video.id), RowChange::Touched);
            }
        }
        Ok(())
    }

    fn stream(&mut self, id: VideoId) -> Result<(), TableError> {
        let state_in = |view: View<'_>| view.stream(id).map(|it| it.map(|stream| stream.state()));
        if state_in(self.before)? != state_in(self.after)? {
            self.touch(id)?;
        }
        Ok(())
    }

    /// An export says whether each video was watched.
    fn progress(&mut self, (viewer, video): (ViewerId, VideoId)) -> Result<(), TableError> {
        let is_watched_in = |view: View<'_>| {
            view.progress(viewer, video).map(|it| it.is_some_and(|it| it.is_watched))
        };
        if is_watched_in(self.before)? != is_watched_in(self.after)? {
            self.touch(video)?;
        }
        Ok(())
    }

    fn account(&mut self, id: AccountId) -> Result<(), TableError> {
        let old = self.before.account(id)?;
        let new = self.after.account(id)?;
        let Some(name) = old.iter().chain(&new).map(|account| account.name.clone()).next() else {
            return Ok(());
        };

        // An account records its groups, but a backup counts a change of members as one of the group.
        let groups_of = |it: &Option<AccountRecord>| {
            it.iter().flat_map(|it| it.groups.clone()).collect::<BTreeSet<_>>()
        };
        for group in &groups_of(&old) ^ &groups_of(&new) {
            self.has_audience_changed = true;
            if let Some(group) = self.after.group(group)? {
                self.note(RowId::named(RowKind::Group, &group.name), RowChange::Edited);
            }
        }

        let settings_of = |account| AccountRecord {
            video_bytes: 0,
            upload_bytes: BTreeMap::new(),
            role_issued_s: None,
            groups: BTreeSet::new(),
            ..account
        };
        self.has_audience_changed |=
            old.as_ref().map(|it| &it.only) != new.as_ref().map(|it| &it.only);
        let row = RowId::named(RowKind::Account, &name);
        self.compare(row, old.map(settings_of), new.map(settings_of));
        Ok(())
    }

    fn group(&mut self, id: GroupId) -> Result<(), TableError> {
        let old = self.before.group(id)?;
        let new = self.after.group(id)?;
        if let Some(group) = old.as_ref().or(new.as_ref()) {
            self.has_audience_changed |= old != new;
            self.compare(RowId::named(RowKind::Group, &group.name), old.as_ref(), new.as_ref());
        }
        Ok(())
    }

    /// A revocation counts as a deletion.
    fn token(&mut self, hash: Hash) -> Result<(), TableError> {
        let is_valid = |token: &TokenRecord| token.revoked_ms.is_none();
        let old = self.before.token(hash)?.filter(is_valid);
        let new = self.after.token(hash)?.filter(is_valid);
        if let Some(token) = old.as_ref().or(new.as_ref()) {
            let row = RowId::token(token);
            let restrictions = |link: TokenRecord| (link.suspension, link.withheld);
            self.compare(row, old.map(restrictions), new.map(restrictions));
        }
        Ok(())
    }

    fn folder_rules(&mut self) -> Result<(), TableError> {
        let rules_in = |view: View<'_>| -> Result<BTreeMap<_, _>, TableError> {
            let rules = view.folder_rules()?.rules.into_iter();
            Ok(rules
                .map(|rule| (RowId::folder_rule(&rule.folder, rule.owner), rule.viewers))
                .collect())
        };
        let old = rules_in(self.before)?;
        let new = rules_in(self.after)?;

        self.has_audience_changed |= old != new;
        for row in old.keys().chain(new.keys()) {
            self.compare(*row, old.get(row), new.get(row));
        }
        Ok(())
    }

    fn channel(&mut self, id: ChannelId) -> Result<(), TableError> {
        let without_streams =
            |channel| ChannelRecord { open_streams: Vec::new(), last_recording: None, ..channel };
        let old = self.before.channel(id)?.map(without_streams);
        let new = self.after.channel(id)?.map(without_streams);
        self.compare(RowId::channel(id), old, new);
        Ok(())
    }

    /// Every command that writes the record of a playlist changes it or its videos.
    fn playlist(&mut self, id: PlaylistId) -> Result<(), TableError> {
        let change = match (self.before.playlist(id)?, self.after.playlist(id)?) {
            (None, None) => return Ok(()),
            (None, Some(_)) => ADDED,
            (Some(_), Some(_)) => RowChange::Edited,
            (Some(_), None) => DELETED,
        };
        self.note(RowId::playlist(id), change);
        Ok(())
    }

    fn sink(&mut self, name: &str) -> Result<(), TableError> {
        let old = self.before.sink(name)?.map(|sink| sink.spec);
        let new = self.after.sink(name)?.map(|sink| sink.spec);
        self.compare(RowId::named(RowKind::Sink, name), old, new);
        Ok(())
    }
}

fn change_of_video(old: VideoRecord, mut new: VideoRecord) -> RowChange {
    let is_trashed = new.trashed.is_some();
    if old.facts.replaced_ms != new.facts.replaced_ms {
        return RowChange::Added { is_trashed };
    }
    if !is_trashed && old.trashed.is_some() {
        return RowChange::Untrashed;
    }
    if is_trashed && old.trashed.is_none() {
        return RowChange::Trashed;
    }

    // Views, repairs and derived ages change these without anybody editing the video.
    new.facts.peak_viewers = old.facts.peak_viewers;
    // Neither does the migration that records its files, nor the upload of a later version of one.
    if new.facts.kept.as_ref().is_some_and(|kept| kept.is_recorded()) {
        new.facts.kept.clone_from(&old.facts.kept);
    }
    let edited = VideoRecord {
        asset: old.asset,
        revision: old.revision,
        views: old.views,
        viewed_ms: old.viewed_ms,
        film_age: old.film_age,
        inherited_age: old.inherited_age,
        ..new
    };
    if edited == old { RowChange::Touched } else { RowChange::Edited }
}

/// Whether an asset differs in what a backup saves of it. Where its chunks are does not matter.
fn has_other_content(old: &AssetRecord, new: &AssetRecord) -> bool {
    // The tracks of a stream and of a draft grow all the time, and are saved only when they are complete.
    let has_same_tracks = || {
        let [old, new] = [old, new].map(|asset| {
            let tracks = asset.tracks.iter().filter(|track| !track.is_draft());
            tracks.map(|track| {
                (&track.name, track.kind, track.sha256, &track.language, &track.details)
            })
        });
        old.eq(new)
    };
    old.status != new.status
        || old.damaged != new.damaged
        || old.redundancy != new.redundancy
        || old.lost_tracks != new.lost_tracks
        || old.track_owners != new.track_owners
        || old.tracks.len() != new.tracks.len()
        || (new.is_finished() && (old.source != new.source || !has_same_tracks()))
}
