//! Directory identity: new, missing and foreign directories.

use std::{fs, path::Path};

use tempfile::TempDir;
use uuid::Uuid;
use vs_core::id::{ClusterId, DirId, NodeId};
use vsd_core_state::meta::table::{DirRecord, DirState};

use crate::storage::identity::{ClaimError, ClaimedDir, DirOwner};

fn cluster(nth: u8) -> ClusterId {
    ClusterId::from_random([nth; 16])
}

fn hold(path: &Path, known: &[DirRecord]) -> Result<ClaimedDir, ClaimError> {
    DirOwner { cluster: cluster(1), node: NodeId(1), known }.claim(path, false)
}

fn scratch() -> TempDir {
    tempfile::tempdir().expect("a scratch folder")
}

fn record(id: u64, key: Uuid, path: &Path) -> DirRecord {
    let path = path.to_string_lossy().into_owned();
    DirRecord { id: DirId(id), node: NodeId(1), key, path, state: DirState::Ok, fault: None }
}

#[test]
fn a_new_directory_joins_and_keeps_key_and_id() {
    let dir = scratch();
    let mut first = hold(dir.path(), &[]).expect("new");
    let key = first.identity.key;
    assert_eq!(first.identity.dir, None);
    assert!(matches!(hold(dir.path(), &[]), Err(ClaimError::InUse)), "held once");
    drop(first);
    first = hold(dir.path(), &[]).expect("a crash before it had an id");
    assert_eq!((first.identity.key, first.identity.dir), (key, None));
    first.set_id(DirId(3)).expect("written");
    drop(first);
    let mut again = hold(dir.path(), &[record(3, key, dir.path())]).expect("known");
    assert_eq!((again.identity.key, again.identity.dir), (key, Some(DirId(3))));
    again.set_id(DirId(3)).expect("the same");
    assert!(matches!(again.set_id(DirId(4)), Err(ClaimError::OtherId { .. })));
}

#[test]
fn an_empty_known_directory_is_a_missing_disk_unless_dir_new_exists() {
    let dir = scratch();
    let known = [record(2, Uuid::from_u128(2), dir.path())];
    let missing = hold(dir.path(), &known).expect_err("its disk is not mounted").to_string();
    assert!(missing.contains("held d2"), "{missing}");
    assert_eq!(
        fs::read_dir(dir.path()).expect("a folder").count(),
        0,
        "nothing was written under the mount point"
    );
    let gone = dir.path().join("gone");
    let gone_records = [record(2, Uuid::from_u128(2), &gone)];
    assert!(matches!(hold(&gone, &gone_records), Err(ClaimError::Missing { there: false, .. })));
    assert!(
        matches!(hold(&gone, &known), Err(ClaimError::Absent(_))),
        "never created automatically"
    );
    fs::write(dir.path().join("dir.new"), "").expect("written");
    let held = hold(dir.path(), &known).expect("a new disk");
    assert!(held.identity.dir.is_none() && !dir.path().join("dir.new").exists());
}

#[test]
fn a_foreign_directory_is_left_alone() {
    let dir = scratch();
    drop(hold(dir.path(), &[]).expect("new"));
    let before = fs::read_to_string(dir.path().join("dir.toml")).expect("written");
    let of = |cluster, node| DirOwner { cluster, node, known: &[] }.claim(dir.path(), false);
    for other in [of(cluster(2), NodeId(1)), of(cluster(1), NodeId(2))] {
        assert!(matches!(other, Err(ClaimError::OtherNode { .. })));
    }
    assert_eq!(fs::read_to_string(dir.path().join("dir.toml")).expect("there"), before);
    for (text, expected) in
        [("format = 9\nmystery = 1\n", "newer"), ("format = 1\n", "damaged"), ("\0", "damaged")]
    {
        fs::write(dir.path().join("dir.toml"), text).expect("written");
        let refused = hold(dir.path(), &[]).expect_err("refused").to_string();
        assert!(refused.contains(expected), "{refused}");
    }
    let foreign = scratch();
    fs::write(foreign.path().join("00000001.vsb"), "x").expect("written");
    assert!(matches!(hold(foreign.path(), &[]), Err(ClaimError::Foreign)));
    assert_eq!(fs::read_dir(foreign.path()).expect("a folder").count(), 1);
}

#[test]
fn a_fsck_marker_counts_once_and_for_its_own_directory() {
    let dir = scratch();
    let key = hold(dir.path(), &[]).expect("new").identity.key;
    let checked = |key: Uuid| {
        fs::write(
            dir.path().join("fsck.toml"),
            format!("format = 1\nkey = \"{key}\"\nchecked_at_ms = 5\n"),
        )
    };
    checked(Uuid::from_u128(9)).expect("written");
    assert!(!hold(dir.path(), &[]).expect("held").fault_cleared, "a check of another directory");
    checked(key).expect("written");
    let held = hold(dir.path(), &[]).expect("held");
    assert!(held.fault_cleared);
    held.remove_fsck_marker().expect("removed");
    drop(held);
    assert!(!hold(dir.path(), &[]).expect("held").fault_cleared);
}
