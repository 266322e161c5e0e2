//! Invariants of every state, as checks of the tables.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::{
    hash::Hash,
    id::{AssetId, Ballot, Epoch, NodeId, Version, VideoId},
    layout::DesiredState,
    limit::SLOTS,
    manifest::{Part, Track},
};

use crate::meta::{
    MemKvStore, View, check_metadata,
    table::{
        AssetIdState, AssetRecord, AssetState, JobKind, JobState, UploadPhase, VideoRecord,
        assets::{Assets, Cleanup, Dedup, dedup_key},
        clients::Clients,
        counters::{self, Counter},
        daily_views::ViewDays,
        jobs::Jobs,
        layouts::{EpochRefCounts, Layouts, may_hold_chunks},
        nodes::Nodes,
        parts::{MisplacedRows, Parts},
        stamps::{ByAddition, ByChange, Position, RowKind, Stamps, TombstoneQueue, Tombstones},
        uploads::Uploads,
        videos::{ByAsset, ByTitle, Videos},
        watching::{ProgressByVideo, Progresses},
    },
    table_def::{TableDef, page},
};

pub fn all<F: TableDef>(tables: &MemKvStore) -> Vec<(F::Id, F::Value)> {
    page::<F>(tables, &[F::TAG], None, usize::MAX).expect("memory can be read")
}

/// Panics with the name of the first invariant that does not hold.
pub fn check(tables: &MemKvStore) {
    let assets: BTreeMap<_, _> = all::<Assets>(tables).into_iter().collect();
    let videos = all::<Videos>(tables);

    every_record_and_part_can_be_read(tables);
    a_listed_video_shows_a_live_asset(&assets, &videos);
    a_live_asset_is_shown_and_has_every_part(tables, &assets, &videos);
    the_content_index_names_live_assets(tables, &assets);
    uses_of_epochs_are_counted(tables, &assets);
    every_epoch_that_an_asset_needs_is_kept(tables, &assets);
    indexes_of_videos_are_exact(tables, &videos);
    positions_are_indexed_and_have_a_video(tables, &videos);
    days_of_views_have_a_video(tables, &videos);
    a_pending_version_comes_after_a_finished_one(&assets);
    misplaced_replicas_are_counted(tables, &assets);
    leftovers_have_a_cleanup(tables, &assets);
    jobs_of_nodes_follow_their_desired_state(tables);
    a_worker_job_runs_only_with_a_lease_or_an_encoding(tables, &assets);
    drafts_match_their_records(tables, &assets);
    indexes_of_stamps_are_exact(tables);

    assert_eq!(
        counters::peek_next(tables, Counter::OpenClients),
        Ok(all::<Clients>(tables).iter().filter(|(_, session)| !session.is_closed()).count()
            as u64
            + 1),
        "client sessions are counted"
    );
    assert_eq!(
        counters::peek_next(tables, Counter::ClosedClients),
        Ok(all::<Clients>(tables).iter().filter(|(_, session)| session.is_closed()).count() as u64
            + 1),
        "closed ones too"
    );
}

fn every_record_and_part_can_be_read(tables: &MemKvStore) {
    let records = check_metadata(tables, &mut |issue| panic!("{issue}"), &mut |_, _| {});
    assert_eq!(
        records,
        Ok(tables.iter().count() as u64),
        "the check of the state reads every record"
    );
}

fn a_listed_video_shows_a_live_asset(
    assets: &BTreeMap<AssetId, AssetRecord>,
    videos: &[(VideoId, VideoRecord)],
) {
    for (id, video) in videos {
        let state = assets.get(&video.asset).map(|asset| asset.state);
        assert_eq!(state, Some(AssetState::Live), "video {id} shows {}", video.asset);
    }
}

fn a_live_asset_is_shown_and_has_every_part(
    tables: &MemKvStore,
    assets: &BTreeMap<AssetId, AssetRecord>,
    videos: &[(VideoId, VideoRecord)],
) {
    for asset in assets.values().filter(|asset| asset.state == AssetState::Live) {
        assert!(
            videos.iter().any(|(_, video)| video.asset == asset.id),
            "{} is live without a video",
            asset.id
        );

        for track in &asset.tracks {
            for (no, named) in (0..).zip(&track.parts) {
                let part =
                    View::new(tables).part(asset.id, asset.version, track.ballot, &track.name, no);
                let part = part.expect("readable").expect("stored");
                assert_eq!(
                    Hash::of(&part),
                    named.hash,
                    "part {no} of {} of {}",
                    track.name,
                    asset.id
                );
                let part = Part::decode(&part).expect("a part");
                let data: usize =
                    part.groups(asset.id, asset.scheme).map(|group| group.data_count).sum();
                let chunks: usize = part.segments.iter().map(|segment| segment.chunks.len()).sum();
                assert_eq!(data, chunks, "every chunk has places");
            }
        }
    }
}

fn the_content_index_names_live_assets(
    tables: &MemKvStore,
    assets: &BTreeMap<AssetId, AssetRecord>,
) {
    let named: BTreeMap<_, _> = all::<Dedup>(tables).into_iter().collect();
    let live: BTreeMap<_, _> = assets
        .values()
        .filter(|asset| asset.state == AssetState::Live)
        .filter_map(|asset| Some((dedup_key(&asset.sha256?, &asset.options), asset.id)))
        .collect();
    assert_eq!(named, live, "the index finds the newest live asset of each content");
}

fn uses_of_epochs_are_counted(tables: &MemKvStore, assets: &BTreeMap<AssetId, AssetRecord>) {
    let mut uses: BTreeMap<Epoch, u64> = BTreeMap::new();
    for asset in assets.values().filter(|asset| asset.state != AssetState::Dead) {
        for epoch in epochs_of(asset) {
            *uses.entry(epoch).or_default() += 1;
        }
    }
    let counted =
        all::<EpochRefCounts>(tables).into_iter().filter(|(_, count)| *count > 0).collect();
    assert_eq!(uses, counted, "uses of epochs are counted");
}

/// The epochs by which an asset is placed, or is to be.
fn epochs_of(asset: &AssetRecord) -> impl Iterator<Item = Epoch> + use<> {
    [asset.placement_epoch].into_iter().chain(asset.pending.map(|pending| pending.epoch))
}

fn every_epoch_that_an_asset_needs_is_kept(
    tables: &MemKvStore,
    assets: &BTreeMap<AssetId, AssetRecord>,
) {
    let layouts: BTreeMap<_, _> = all::<Layouts>(tables).into_iter().collect();
    let nodes: BTreeMap<_, _> = all::<Nodes>(tables).into_iter().collect();
    let current = View::new(tables).current_epoch().expect("readable").expect("bootstrapped");
    let placed = assets.values().filter(|asset| asset.state != AssetState::Dead);
    let used: BTreeSet<_> = placed.flat_map(epochs_of).collect();
    let oldest = used.first().copied().unwrap_or(current);

    let mut expected = oldest;
    for (&epoch, layout) in layouts.range(oldest..) {
        let begins_incarnation =
            epoch != oldest && epoch.0.is_multiple_of(1 << vs_core::id::INCARNATION_BIT);
        assert!(epoch == expected || begins_incarnation, "{expected} is needed and was removed");
        expected = epoch.next();
        assert_eq!((layout.epoch, layout.check(), layout.slots().len()), (epoch, Ok(()), SLOTS));

        let nodes_in_use = if used.contains(&epoch) { &layout.nodes[..] } else { &[] };
        for node in nodes_in_use {
            let record = &nodes[&node.id];
            let is_removed = record.removed && !record.lost;
            assert!(
                !is_removed || !may_hold_chunks(layout, node.id),
                "{} was removed and may hold chunks by {epoch}",
                node.id
            );
        }
    }

    assert_eq!(expected, current.next(), "the current layout is stored");
}

pub fn jobs_of_nodes_follow_their_desired_state(tables: &MemKvStore) {
    let jobs = all::<Jobs>(tables);
    for (id, node) in all::<Nodes>(tables) {
        let open = |kind| {
            let of_kind =
                jobs.iter().filter(move |(_, job)| (job.kind, job.node) == (kind, Some(id)));
            of_kind.map(|(_, job)| job).filter(|job| !job.state.is_over()).collect::<Vec<_>>()
        };
        let drains = open(JobKind::Drain);
        let removals = open(JobKind::Remove);
        assert!(drains.len() <= 1 && removals.len() <= 1, "{id} has a job twice");
        assert!(
            drains.is_empty() || (!node.removed && node.desired_state != DesiredState::In),
            "{id} is drained without need"
        );
        assert_eq!(
            !removals.is_empty(),
            !node.removed && node.desired_state == DesiredState::Out,
            "{id} has a remove job exactly while it is being removed"
        );
        let begun = removals.iter().any(|job| job.state == JobState::Running);
        assert!(!begun || drains.is_empty(), "{id} is removed before it is drained");
    }
}

fn drafts_match_their_records(tables: &MemKvStore, assets: &BTreeMap<AssetId, AssetRecord>) {
    for asset in assets.values() {
        for (name, record) in &asset.renditions {
            let segments = asset.draft_track(name).map_or(0, |track| track.segments);
            assert_eq!(
                segments,
                if record.is_finished { 0 } else { record.stored.count() },
                "{name}"
            );
            assert!(segments == 0 || asset.track(name).is_none(), "{name} is a draft and a track");
        }
    }

    for encoding in View::new(tables).encodings().expect("readable") {
        let mut taken = assets[&encoding.key.asset].rendition(&encoding.key.name).stored;
        for piece in encoding.leases.iter().flat_map(|lease| lease.pieces.clone()) {
            assert!(!taken.contains(piece), "piece {piece} is made twice");
            taken.insert(piece..piece + 1);
        }
    }
}

fn a_worker_job_runs_only_with_a_lease_or_an_encoding(
    tables: &MemKvStore,
    assets: &BTreeMap<AssetId, AssetRecord>,
) {
    let mut leases = BTreeMap::new();
    for asset in assets.values() {
        let Some((pending, lease)) = asset.pending.zip(asset.track_lease()) else { continue };
        assert_eq!(
            (pending.scheme, pending.epoch),
            (asset.scheme, asset.placement_epoch),
            "a track is placed like its asset"
        );
        leases.extend(lease.job.map(|job| (job, (Some(asset.id), Some(lease.node)))));
    }

    for (id, job) in all::<Jobs>(tables)
        .iter()
        .filter(|(_, job)| job.kind.is_for_workers() && !job.state.is_over())
    {
        assert!(
            job.asset.and_then(|id| assets.get(&id)).is_some_and(AssetRecord::is_finished),
            "job {id} has no asset"
        );

        let encodings =
            View::new(tables).encodings_of(job.asset.unwrap_or_default()).expect("readable");
        let makes_pieces =
            encodings.iter().any(|encoding| job.renditions.contains(&encoding.key.name));
        // If another lease has made a track of its pieces, it runs until a worker looks at it.
        let asset = &assets[&job.asset.unwrap_or_default()];
        let was_overtaken = job.renditions.iter().any(|name| asset.track(name).is_some());
        if (makes_pieces || was_overtaken) && !leases.contains_key(id) {
            continue;
        }
        assert_eq!(
            leases.remove(id),
            (job.state == JobState::Running).then_some((job.asset, job.node)),
            "job {id}"
        );
    }
    assert_eq!(leases, BTreeMap::new(), "leases of jobs that have ended");
}

fn indexes_of_videos_are_exact(tables: &MemKvStore, videos: &[(VideoId, VideoRecord)]) {
    let by_title: BTreeSet<_> = all::<ByTitle>(tables).into_iter().map(|(id, ())| id).collect();
    let by_asset: BTreeSet<_> = all::<ByAsset>(tables).into_iter().map(|(id, ())| id).collect();
    let titles = videos.iter().map(|(id, video)| (Hash::of(video.title.as_bytes()), *id)).collect();
    let shown = videos.iter().map(|(id, video)| (video.asset, *id)).collect();
    assert_eq!((by_title, by_asset), (titles, shown), "indexes of videos are exact");
}

fn days_of_views_have_a_video(tables: &MemKvStore, videos: &[(VideoId, VideoRecord)]) {
    for ((video, day), _) in all::<ViewDays>(tables) {
        assert!(videos.iter().any(|(id, _)| *id == video), "{video} has gone, and has {day:?}");
    }
}

fn positions_are_indexed_and_have_a_video(tables: &MemKvStore, videos: &[(VideoId, VideoRecord)]) {
    let positions = all::<Progresses>(tables).into_iter();
    let stored: BTreeSet<_> = positions.map(|((viewer, video), _)| (video, viewer)).collect();
    let indexed: BTreeSet<_> =
        all::<ProgressByVideo>(tables).into_iter().map(|(key, ())| key).collect();

    assert_eq!(stored, indexed, "positions are indexed by video");
    for (video, _) in stored {
        assert!(videos.iter().any(|(id, _)| *id == video), "a position has its video");
    }
}

fn a_pending_version_comes_after_a_finished_one(assets: &BTreeMap<AssetId, AssetRecord>) {
    for asset in assets.values() {
        assert!(asset.version <= asset.highest_version);
        let Some(pending) = asset.pending else { continue };
        assert!(asset.is_finished(), "{} is finished", asset.id);
        assert!(asset.version < pending.version && asset.placement_epoch <= pending.epoch);
        assert_eq!(pending.version, asset.highest_version, "it has the highest number");
    }
}

fn misplaced_replicas_are_counted(tables: &MemKvStore, assets: &BTreeMap<AssetId, AssetRecord>) {
    let mut counted: BTreeMap<AssetId, (u64, u64)> = BTreeMap::new();
    for ((asset, _, _, handoff), ()) in all::<MisplacedRows>(tables) {
        let (handoffs, missing) = counted.entry(asset).or_default();
        *if handoff == NodeId(0) { missing } else { handoffs } += 1;
    }
    for asset in assets.values() {
        let rows = counted.remove(&asset.id).unwrap_or_default();
        let left = all::<Cleanup>(tables).iter().any(|(id, _)| *id == asset.id);
        let record = (asset.handoffs, asset.missing_replicas);
        assert!(
            rows == record || (left && record == (0, 0)),
            "{}: {rows:?} and {record:?}",
            asset.id
        );
        assert_eq!(asset.missing_bytes, 10 * asset.missing_replicas);
    }
    assert_eq!(counted, BTreeMap::new(), "rows of removed assets");
}

fn leftovers_have_a_cleanup(tables: &MemKvStore, assets: &BTreeMap<AssetId, AssetRecord>) {
    let cleanups: BTreeSet<_> = all::<Cleanup>(tables).into_iter().map(|(id, _)| id).collect();
    for (id, asset) in assets.iter().filter(|(id, _)| !cleanups.contains(id)) {
        assert_ne!(asset.state, AssetState::Dead, "{id} is dead without a cleanup");
    }
    for ((asset, version, ballot, name, no), _) in all::<Parts>(tables) {
        let record = &assets[&asset];
        let is_needed = !record.is_finished() || needs(record, version, ballot, &name, no);
        assert!(
            is_needed || cleanups.contains(&asset),
            "part {no} of {name} of {version} of {asset} is left over"
        );
    }
}

/// Whether a track names the part, or one of the pending version may.
fn needs(asset: &AssetRecord, version: Version, ballot: Ballot, name: &str, no: u32) -> bool {
    let named = |track: &Track| {
        track.name == name
            && track.ballot == ballot
            && usize::try_from(no).is_ok_and(|no| no < track.parts.len())
    };
    (version == asset.version && asset.tracks.iter().any(named))
        || asset.pending.is_some_and(|pending| pending.version == version)
}

/// The states of assets as numbers, which only grow.
pub fn fates(tables: &MemKvStore, upto: u64) -> Vec<u8> {
    let rank = |fate| match fate {
        AssetIdState::Unallocated => 0,
        AssetIdState::Open => 1,
        AssetIdState::Live => 2,
        AssetIdState::Dead => 3,
        AssetIdState::Unknown => panic!("no log was lost"),
    };
    (1..=upto)
        .map(|id| rank(View::new(tables).asset_id_state(AssetId(id)).expect("readable")))
        .collect()
}

/// Checks the state after everything has expired: only live assets, their parts and unfinished
/// uploads are left.
pub fn nothing_is_left(tables: &MemKvStore) {
    let assets: BTreeMap<_, _> = all::<Assets>(tables).into_iter().collect();
    assert!(
        assets.values().all(|asset| asset.state == AssetState::Live),
        "only live assets are left"
    );
    assert!(all::<Cleanup>(tables).is_empty(), "nothing is left to clean");
    assert!(all::<Clients>(tables).is_empty(), "sessions have expired");
    for (id, upload) in all::<Uploads>(tables) {
        assert!(
            matches!(upload.phase, UploadPhase::Stored { .. }),
            "upload {id} has ended and should be removed"
        );
    }
}

fn indexes_of_stamps_are_exact(tables: &MemKvStore) {
    let view = View::new(tables);
    let mut changes = BTreeSet::new();
    let mut additions = BTreeSet::new();
    for (row, stamp) in all::<Stamps>(tables) {
        assert_eq!(view.tombstone(row), Ok(None), "{row:?} has a stamp and a tombstone");
        if row.kind == RowKind::Video {
            let video =
                view.video(VideoId(row.id)).expect("readable").expect("a stamp has its video");
            changes.insert((stamp.changed, video.id));
            if video.trashed.is_none() && stamp.added > Position::default() {
                additions.insert((stamp.added, video.id));
            }
        }
    }

    let mut queue = BTreeSet::new();
    for (row, tombstone) in all::<Tombstones>(tables) {
        queue.insert((row.kind, tombstone.deleted, row.id));
        if row.kind == RowKind::Video {
            changes.insert((tombstone.deleted, VideoId(row.id)));
        }
    }

    assert!(all::<ByChange>(tables).into_iter().map(|(id, ())| id).eq(changes));
    assert!(all::<ByAddition>(tables).into_iter().map(|(id, ())| id).eq(additions));
    assert!(all::<TombstoneQueue>(tables).into_iter().map(|(id, ())| id).eq(queue));
}
