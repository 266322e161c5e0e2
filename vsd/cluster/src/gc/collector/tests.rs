use bytes::Bytes;
use vs_core::{
    hash::Hash,
    id::{AssetId, DirId},
    state::ReplicaState,
};
use vsd_core_engine::storage::{ChunkKey, EngineConfig, VerifiedChunk};
use vsd_core_state::meta::{Command, table::SettingName};
use vsd_meta::testing::{TempMeta, propose_accepted, upload_begin, upload_id};
use vsd_store::storage::dir_set::Arrangement;
use vsd_store::storage::{
    directory::{DirLimits, Directory},
    disk::RealDisk,
};

use super::*;

async fn put(store: &ChunkStore, asset: AssetId, bytes: &'static str) -> ChunkKey {
    let hash = Hash::of(bytes.as_bytes());
    let chunk = VerifiedChunk::verify(Bytes::from_static(bytes.as_bytes()), hash)
        .expect("the hash matches");
    store.put(vsd_core_engine::storage::Put::new(asset, chunk)).await.expect("stored");
    ChunkKey { hash, asset }
}

async fn begun(meta: &Meta, nth: u64) -> AssetId {
    propose_accepted(meta, upload_begin(nth)).await;
    let upload =
        meta.stale().state.view().upload(upload_id(nth)).expect("readable").expect("it is there");
    upload.asset
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn gc_reclaims_an_aborted_upload_and_nothing_else() {
    let chunks_dir = tempfile::tempdir().expect("a folder");
    let meta = TempMeta::new().await;
    let disk = RealDisk::new(chunks_dir.path(), None);
    let dir = Directory::open(
        disk,
        chunks_dir.path(),
        EngineConfig::new(DirId(1), [1; 32]),
        DirLimits::new(85),
    )
    .expect("opens");
    let store =
        Arc::new(ChunkStore::new(Arrangement::separate(vec![dir]), None).expect("a thread"));
    propose_accepted(&meta, Command::SettingSet { name: SettingName::DropDelay, value: 1_000 })
        .await;

    let aborted = begun(&meta, 1).await;
    let open = begun(&meta, 2).await;
    let garbage = [put(&store, aborted, "a").await, put(&store, aborted, "b").await];
    let live = [put(&store, open, "a").await, put(&store, AssetId(1_000), "never allocated").await];

    let given_up = GivenUpKeeper::open(
        meta.clone(),
        Arc::clone(&store),
        Default::default(),
        chunks_dir.path(),
    );
    let collector = GarbageCollector::start(meta.clone(), Arc::clone(&store), given_up, NodeId(1));
    propose_accepted(&meta, Command::UploadAbort { upload: upload_id(1) }).await;
    while !Metrics::of(|to| collector.metrics(to)).encode().contains("vsd_sweep_dropped_total 2\n")
    {
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    assert_eq!(garbage.map(|key| store.known_status(&key)), [ReplicaState::Missing; 2]);
    assert_eq!(live.map(|key| store.known_status(&key)), [ReplicaState::Stored; 2]);

    collector.stop();
    meta.shutdown().await;
}
