//! A directory whose sync failed, from the fault to the next start.

use std::{fs, path::Path};

use bytes::Bytes;
use vs_core::{
    hash::Hash,
    id::{AssetId, ClusterId, DirId},
};
use vsd_cluster::join::data_dir::{DataDir, InitMode};
use vsd_core_engine::storage::{self, Engine, Put, VerifiedChunk, WriteOp};
use vsd_core_state::{
    meta::{
        Command,
        table::{DirSpec, NodeSpec, Role},
    },
    timing::Timing,
};
use vsd_meta::{
    Meta,
    raft::elections::RAFT_HEARTBEAT_INTERVAL,
    service::meta_node::{MetaOptions, OpenMode},
};
use vsd_store::storage::identity::DirOwner;

use super::*;

fn chunk(name: u8) -> Put {
    let bytes = Bytes::from(vec![name; 10_000]);
    let hash = Hash::of(&bytes);
    Put::new(AssetId(1), VerifiedChunk::verify(bytes, hash).expect("the hash matches"))
}

/// A node that reported a failed chunk fsync to the cluster, then stopped.
async fn after_a_failed_sync(root: &Path) {
    let cluster = ClusterId::from_random([7; 16]);
    let mut data = DataDir::open(root, InitMode::Bootstrap(cluster), "a:1").expect("bootstrapped");
    data.set_member().expect("written");
    let owner = DirOwner { cluster, node: NodeId(1), known: &[] };
    let mut held = owner.claim(&data.chunks(), true).expect("new");
    held.set_id(DirId(1)).expect("written");
    let config = storage::EngineConfig::new(DirId(1), [3; 32]);
    let (mut engine, _) = Engine::open(RealDisk::new(&held.path, None), config).expect("opens");
    for name in 1..=3 {
        assert!(engine.write_batch(&[WriteOp::Put(chunk(name))])[0].is_ok());
    }
    drop(engine);

    let spec = NodeSpec {
        addr: "a:1".to_owned(),
        zone: "default".to_owned(),
        roles: Role::REGISTERED.into(),
        version: NodeSpec::own_version(),
    };
    let path = held.path.to_string_lossy().into_owned();
    let dir = DirSpec { key: held.identity.key, path, fault: None, fault_cleared: false };
    let first = Command::Bootstrap { cluster, node: spec.clone(), dirs: vec![dir.clone()] };
    let options = MetaOptions {
        journal: vsd_base::config::JournalMode::Off,
        disks: Default::default(),
        tls: Default::default(),
        sealing_keys: Default::default(),
        timing: Timing::STANDARD,
        election_timeout: Duration::from_millis(400),
        heartbeat_interval: RAFT_HEARTBEAT_INTERVAL,
        dir: data.meta(),
        cluster,
        incarnation: 0,
        node: NodeId(1),
        addr: "127.0.0.1:7400".to_owned(),
        source_ip: None,
        mode: OpenMode::Bootstrap(Box::new(first)),
        seeds: Vec::new(),
        snapshot_entries: 1000,
    };
    let meta = Meta::open(options).await.expect("opens");
    let dirs = vec![DirSpec { fault: Some("fsync failed: EIO".to_owned()), ..dir }];
    meta.propose(Command::NodeUpdate { node: NodeId(1), spec, dirs }).await.expect("applied");
    meta.shutdown().await;
}

fn fsck(root: &Path, deep: bool, fix: bool) -> Report {
    let place = NodeArgs { config: None, data_dir: Some(root.to_owned()), set: Vec::new() };
    run_fsck(&FsckArgs { node: place, deep, fix, json: true }).expect("the directory is not in use")
}

fn kinds(report: &Report, severity: Severity) -> Vec<&'static str> {
    report
        .findings
        .iter()
        .filter(|finding| finding.severity == severity)
        .map(|finding| finding.kind)
        .collect()
}

#[tokio::test]
async fn a_directory_takes_writes_again_after_fsck_deep_fix() {
    let scratch = tempfile::tempdir().expect("a scratch folder");
    let root = scratch.path().join("n1");
    after_a_failed_sync(&root).await;
    let chunks = root.join("chunks");
    let file = chunks.join("00000001.vsb");
    let before = fs::read(&file).expect("a superblock");
    for (deep, fix) in [(false, false), (true, false), (false, true)] {
        let report = fsck(&root, deep, fix);
        assert_eq!(
            kinds(&report, Severity::Attention),
            ["failed_fsync", "withheld"],
            "{}",
            report.text()
        );
        assert!(report.hints()[0].contains("vsd fsck --deep --fix"));
        assert!(
            fs::read(&file).expect("there") == before && !chunks.join("fsck.toml").exists(),
            "unchanged"
        );
    }
    let report = fsck(&root, true, true);
    assert!(!report.needs_attention(), "{}", report.text());
    assert!(kinds(&report, Severity::Fixed).contains(&"failed_fsync"), "{}", report.text());

    let cluster = ClusterId::from_random([7; 16]);
    let held =
        DirOwner { cluster, node: NodeId(1), known: &[] }.claim(&chunks, false).expect("its own");
    assert!(held.fault_cleared, "reported at the next start");
    let config = storage::EngineConfig::new(DirId(1), [3; 32]);
    let (engine, recovery) = Engine::open(RealDisk::new(&chunks, None), config).expect("opens");
    assert!(recovery.findings.is_empty(), "{:?}", recovery.findings);
    assert!(
        (1..=3).all(|name| engine.reader().get(&chunk(name).key()).is_ok()),
        "nothing was lost"
    );
}
