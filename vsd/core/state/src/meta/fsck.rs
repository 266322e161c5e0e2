//! Checks the whole state for `vsd fsck`: every record of every table, and every part of a live
//! asset.

use vs_core::{
    codec::{self, DecodeError},
    hash::Hash,
    id::AssetId,
    manifest::{ChunkRef, Part, Track},
};

use super::{
    kv::{KvPair, KvStore, TableError},
    table::{
        accounts::Accounts,
        aging::ExpiryQueue,
        alarms::Alarms,
        assets::{AssetRecord, AssetState, Assets, Cleanup, Dedup},
        audit::Audit,
        backup_targets::{BackupTargets, NightlyBackup},
        channels::{Channels, RemovedChannels},
        chats::{Chats, Messages},
        clients::Clients,
        clock::Clocks,
        cluster::{Cluster, EndedIncarnations},
        counters::Counters,
        daily_views::ViewDays,
        dirs::Dirs,
        erasure::Erasure,
        events::Events,
        files::{Files, RemovedFiles},
        folders::Folders,
        gaps::Gaps,
        groups::Groups,
        jobs::Jobs,
        journal::{Bounds, Journal},
        layouts::{EpochRefCounts, Layouts},
        nodes::Nodes,
        notes::Notes,
        parts::{IndexPages, MisplacedRows, PartBytes, Parts},
        playlists::{FavouriteCounts, PlaylistOrder, PlaylistRanks, Playlists},
        receipts::Receipts,
        renditions::{Encodings, Workers},
        security::Security,
        sent::{Senders, SentNames},
        settings::Settings,
        sinks::Sinks,
        sources::PurgedSources,
        stamps::{ByAddition, ByChange, Lineages, Stamps, TombstoneQueue, Tombstones},
        streams::{OpenStreams, Streams},
        tiers::Tiers,
        tokens::Tokens,
        upgrade::Upgrade,
        uploads::Uploads,
        videos::{ByAge, ByAsset, ByFileName, ByTitle, PacksOfVideo, UploadedAgain, Videos},
        watching::{ProgressByVideo, Progresses, ViewerLanguages, ViewerSkips},
    },
    table_def::{TableDef, check, damaged_error},
    view::View,
};

/// Records read at a time; some are as long as a part of a manifest.
const PAGE_RECORDS: usize = 64;

/// Something wrong in the state.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MetadataIssue {
    #[error(transparent)]
    Record(#[from] TableError),
    #[error("part {no} of track {track} of {asset} is missing")]
    PartMissing { asset: AssetId, track: String, no: u32 },
    #[error("part {no} of track {track} of {asset} does not match its hash")]
    PartMismatch { asset: AssetId, track: String, no: u32 },
}

type CheckRecord = fn(&KvPair) -> Result<(), TableError>;

const fn table_check<F: TableDef>() -> (u8, CheckRecord) {
    (F::TAG, check::<F>)
}

const TABLES: [(u8, CheckRecord); 73] = [
    table_check::<Counters>(),
    table_check::<Cluster>(),
    table_check::<Clocks>(),
    table_check::<EndedIncarnations>(),
    table_check::<Upgrade>(),
    table_check::<Videos>(),
    table_check::<ByTitle>(),
    table_check::<ByAsset>(),
    table_check::<ByAge>(),
    table_check::<ByFileName>(),
    table_check::<UploadedAgain>(),
    table_check::<PacksOfVideo>(),
    table_check::<Files>(),
    table_check::<RemovedFiles>(),
    table_check::<Gaps>(),
    table_check::<Assets>(),
    (Parts::TAG, check_part),
    table_check::<MisplacedRows>(),
    table_check::<Dedup>(),
    table_check::<Cleanup>(),
    table_check::<IndexPages>(),
    table_check::<Encodings>(),
    table_check::<Uploads>(),
    table_check::<Layouts>(),
    table_check::<EpochRefCounts>(),
    table_check::<Nodes>(),
    table_check::<Dirs>(),
    table_check::<Jobs>(),
    table_check::<Workers>(),
    table_check::<Settings>(),
    table_check::<Clients>(),
    table_check::<ExpiryQueue>(),
    table_check::<Events>(),
    table_check::<Notes>(),
    table_check::<Journal>(),
    table_check::<Bounds>(),
    table_check::<Sinks>(),
    table_check::<Alarms>(),
    table_check::<Tiers>(),
    table_check::<NightlyBackup>(),
    table_check::<BackupTargets>(),
    table_check::<Security>(),
    table_check::<Accounts>(),
    table_check::<Tokens>(),
    table_check::<Audit>(),
    table_check::<Folders>(),
    table_check::<Groups>(),
    table_check::<Progresses>(),
    table_check::<ProgressByVideo>(),
    table_check::<ViewerLanguages>(),
    table_check::<ViewDays>(),
    table_check::<ViewerSkips>(),
    table_check::<Streams>(),
    table_check::<OpenStreams>(),
    table_check::<Chats>(),
    table_check::<Messages>(),
    table_check::<Channels>(),
    table_check::<RemovedChannels>(),
    table_check::<Playlists>(),
    table_check::<PlaylistOrder>(),
    table_check::<PlaylistRanks>(),
    table_check::<FavouriteCounts>(),
    table_check::<PurgedSources>(),
    table_check::<Receipts>(),
    table_check::<SentNames>(),
    table_check::<Senders>(),
    table_check::<Lineages>(),
    table_check::<Stamps>(),
    table_check::<Tombstones>(),
    table_check::<TombstoneQueue>(),
    table_check::<ByChange>(),
    table_check::<ByAddition>(),
    table_check::<Erasure>(),
];

/// Reads every record, passes problems to `on_issue` and the stored chunks of live assets to
/// `on_chunk`.
/// Returns the number of records. Keys below `01` belong to the store of the tables.
///
/// # Errors
/// When the tables cannot be read any further.
pub fn check_metadata(
    tables: &dyn KvStore,
    on_issue: &mut dyn FnMut(MetadataIssue),
    on_chunk: &mut dyn FnMut(AssetId, &ChunkRef),
) -> Result<u64, TableError> {
    let mut from = vec![1];
    let mut records = 0;
    loop {
        let page = tables.scan(&from, &[u8::MAX], PAGE_RECORDS)?;
        let Some((last, _)) = page.last() else { return Ok(records) };
        from = [last.as_slice(), &[0]].concat();

        for pair in &page {
            records += 1;
            match check_pair(pair) {
                Err(error) => on_issue(error.into()),
                Ok(()) if pair.0.first() == Some(&Assets::TAG) => {
                    check_asset(tables, &pair.1, on_issue, on_chunk)?;
                }
                Ok(()) => {}
            }
        }
    }
}

fn check_pair(pair: &KvPair) -> Result<(), TableError> {
    let tag = pair.0.first();
    let Some((_, check)) = TABLES.iter().find(|(known, _)| Some(known) == tag) else {
        return Err(damaged_error(
            &pair.0,
            DecodeError::Damaged("its table is unknown to this release".to_owned()),
        ));
    };
    check(pair)
}

fn check_part(pair: &KvPair) -> Result<(), TableError> {
    check::<Parts>(pair)?;
    let part = codec::decode::<PartBytes>(&pair.1).and_then(|part| Part::decode(&part.0));
    part.map(drop).map_err(|why| damaged_error(&pair.0, why))
}

/// Reads the parts of a live asset.
fn check_asset(
    tables: &dyn KvStore,
    bytes: &[u8],
    on_issue: &mut dyn FnMut(MetadataIssue),
    on_chunk: &mut dyn FnMut(AssetId, &ChunkRef),
) -> Result<(), TableError> {
    // `check_pair` has already decoded this record, so this cannot fail.
    let Ok(asset) = codec::decode::<AssetRecord>(bytes) else { return Ok(()) };
    if asset.state != AssetState::Live {
        return Ok(());
    }

    for track in &asset.tracks {
        for no in (0u32..).take(track.parts.len()) {
            match load_part(tables, &asset, track, no) {
                Ok(Ok(part)) if !part.is_on_nodes() => {}
                Ok(Ok(part)) => {
                    let parity = part.parity.iter().flat_map(|stripe| &stripe.chunks);
                    let chunks = part.chunks().chain(parity);
                    chunks.for_each(|chunk| on_chunk(asset.id, chunk));
                }
                Ok(Err(why)) => on_issue(why),
                // The walk over all records reports this one.
                Err(TableError::Damaged { .. }) => {}
                Err(error) => return Err(error),
            }
        }
    }
    Ok(())
}

/// The part with this number, if it is the one that the track names. The outer error is a failure
/// to read, and the inner one an issue to report.
fn load_part(
    tables: &dyn KvStore,
    asset: &AssetRecord,
    track: &Track,
    no: u32,
) -> Result<Result<Part, MetadataIssue>, TableError> {
    let id = asset.id;
    let stored = View::new(tables).part(id, asset.version, track.ballot, &track.name, no)?;
    let Some(bytes) = stored else {
        return Ok(Err(MetadataIssue::PartMissing { asset: id, track: track.name.clone(), no }));
    };

    let is_named = track.parts.get(no as usize).is_some_and(|named| named.hash == Hash::of(&bytes));
    let part = if is_named { Part::decode(&bytes).ok() } else { None };
    Ok(part.ok_or_else(|| MetadataIssue::PartMismatch { asset: id, track: track.name.clone(), no }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::meta::kv::MemKvStore;

    #[test]
    fn table_tags_are_unique_and_sorted() {
        for (at, (tag, _)) in TABLES.iter().enumerate() {
            assert!(*tag > 0 && TABLES[..at].iter().all(|(other, _)| other < tag), "{tag:#x}");
        }
    }

    #[test]
    fn every_undecodable_record_is_reported() {
        let mut tables = MemKvStore::default();
        let bad = [vec![0x01, 1], vec![0x21, 1], vec![0x43], vec![0x99, 1, 2]];
        tables.write(bad.iter().map(|key| (key.clone(), Some(vec![0xc1]))));
        // keys below 01 are not checked
        tables.write([(vec![0x00, 0x01], Some(vec![0xc1]))]);
        let mut issues = Vec::new();
        let records =
            check_metadata(&tables, &mut |issue| issues.push(issue.to_string()), &mut |_, _| {});
        assert_eq!((records, issues.len()), (Ok(4), 4), "{issues:?}");
        assert!(issues[3].contains("990102") && issues[3].contains("is unknown"), "{issues:?}");
    }
}
