//! A cluster that has the newest command version.

use vs_core::{
    hash::Hash,
    id::{AssetId, NodeId},
    media::index::{FragmentRef, FragmentStart, IndexPage},
};

use super::machine::{TestMeta, bootstrap, code, spec};
use crate::meta::{
    Command,
    table::{COMMAND_VERSION, NodeSpec, Response},
};

pub fn new_spec() -> NodeSpec {
    NodeSpec { version: NodeSpec::own_version(), ..spec() }
}

pub fn upgrade_node(meta: &mut TestMeta, node: u64) {
    let Command::Bootstrap { dirs, .. } = bootstrap() else { unreachable!("it is that command") };
    assert_eq!(
        code(&meta.run(Command::NodeUpdate { node: NodeId(node), spec: new_spec(), dirs })),
        None
    );
}

pub fn upgraded() -> TestMeta {
    let mut meta = TestMeta::new();
    upgrade_node(&mut meta, 1);
    assert_eq!(meta.run(Command::Upgrade { version: COMMAND_VERSION }), Response::Done);
    meta
}

pub fn index_put(asset: AssetId, track: Hash) -> Command {
    let starts = [FragmentStart::Key, FragmentStart::RecoveryPoint, FragmentStart::Dependent];
    let segments = vec![starts.map(|start| FragmentRef { offset: 1, time_us: 2, start }).into()];
    Command::IndexPut { asset, pages: vec![IndexPage { track, no: 0, segments }] }
}
