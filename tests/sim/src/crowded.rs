//! Cases whose disks are too small for three replicas.
//!
//! In one story a node is lost and later replaced. The videos fit as stripes, so the cluster has to reach its
//! full redundancy without more room. In the other, the disks are full when erasure coding is turned on, and
//! most videos have to be converted before the disks grow.
//!
//! Other files take most of each disk. Here a tombstone is as large as a chunk, so the last percents of a disk
//! with only chunks could not hold their deletes.

use std::{sync::Arc, time::Duration};

use vs_core::{layout::Scheme, limit::PAGE_ITEMS_MAX};
use vsd_core_cluster::{cluster::MetaState, layout::next_layout::layout_without};
use vsd_core_state::meta::{Command, table::SettingName};

use crate::{
    case::{Act, Case, Shape},
    client::Client,
    media_file::MediaFile,
    net::NetConditions,
    random::Stream,
    world::World,
};

const STRIPES: Scheme = Scheme::Erasure { data: 2, parity: 1 };
/// The number that lets the policy choose the scheme of an upload.
const AUTOMATIC: u64 = 5;
/// By then all uploads have their scheme, and no garbage is left.
const SETTLED: Duration = Duration::from_secs(200);

impl Case {
    pub(crate) fn crowded(seed: u64) -> Self {
        let mut rng = Stream::of(seed, "crowded");
        let loses_node = rng.permille(600);
        let at = |seconds| SETTLED + Duration::from_secs(seconds);

        let upload = |file| {
            (Duration::from_secs(file), Act::Upload { file, node: file, redundancy: AUTOMATIC })
        };

        // A long video has thousands of tiny chunks, which would take a third of these disks.
        let files = (1..=rng.between(24, 32)).filter(|file| !MediaFile::new(seed, *file).is_long());
        let mut acts = Vec::from_iter(files.map(upload));
        if loses_node {
            let chunks_percent = rng.between(4, 6);
            acts.push((at(0), Act::ShrinkDisks { chunks_percent, used_percent: 92 }));
            acts.push((at(10), Act::LoseForGood { node: rng.roll() }));
            acts.push((at(rng.between(150, 250)), Act::AddMachine { zone: 0 }));
        } else {
            acts.push((at(0), Act::ShrinkDisks { chunks_percent: 2, used_percent: 96 }));
            acts.push((at(10), Act::UseStripes));
            acts.push((at(200), Act::ExpectStripes));
        }

        let drawn = Shape::drawn(&mut rng);
        let shape = Shape {
            machines: if loses_node { 5 } else { STRIPES.width() },
            zones: 1,
            drives: 1,
            is_crowded: loses_node,
            disk_bytes: 64 << 20,
            superblock_bytes: 96 << 10,
            compact_bytes_per_s: 32 << 10,
            net_conditions: NetConditions::CALM,
            settings: vec![
                (SettingName::RepairGrace, rng.between(5, 60) * 1_000),
                (SettingName::DropDelay, rng.between(1, 10) * 1_000),
                (SettingName::PolicyMinAge, 0),
            ],
            length: at(260),
            ..drawn
        };
        Self { seed, shape, faults: Vec::new(), acts, mutant: None }
    }
}

impl World {
    /// Makes all disks smaller, and adds other files to those that are in use.
    pub(crate) fn shrink_disks(&self, chunks_percent: u64, used_percent: u64) {
        let machines = self.active_machines();
        let disks = Vec::from_iter(machines.iter().map(|machine| machine.drives()[0].disk.clone()));
        let used_bytes = disks.iter().map(|disk| disk.used_bytes()).max().unwrap_or(0);

        let total_bytes = used_bytes * 100 / chunks_percent;
        for disk in disks {
            disk.set_total_bytes(total_bytes);
            disk.fill_up_to(total_bytes * (100 - used_percent) / 100);
        }
        self.set_disk_bytes(total_bytes);
    }

    /// Requires that most videos are stripes. A tiny one may wait, if its parity would leave a node fuller.
    pub(crate) fn expect_stripes(&self) {
        let state = self.log.truth().snapshot();
        let mut assets = state.view().assets(None, PAGE_ITEMS_MAX).expect("the state is readable");
        assets.retain(|asset| asset.is_finished());

        let striped = assets.iter().filter(|asset| asset.scheme == STRIPES).count();
        if striped * 2 < assets.len() {
            let what =
                format!("on full disks, only {striped} of {} videos became stripes", assets.len());
            self.violated("END", what);
        }
    }
}

impl Client {
    /// Has the policy store cold videos as stripes for three nodes.
    pub(crate) async fn use_stripes(&self) {
        let position = Scheme::ERASURE_SCHEMES.iter().position(|scheme| *scheme == STRIPES);
        let value = position.expect("it is one of the schemes") as u64;
        self.order(Command::SettingSet { name: SettingName::RedundancyCold, value }).await;
    }

    /// Destroys a machine, and removes its node half a minute later, as `vsctl node rm --lost` does.
    pub(crate) async fn lose_for_good(&self, number: u64) {
        let world: &Arc<World> = &self.world;
        let Some(machine) = world.victim(number) else { return };
        let Some(node) = machine.id() else { return };
        if !world.destroy(&machine, &mut Stream::of(world.seed(), "lost for good")) {
            return;
        }
        machine.retire();

        world.kernel.sleep(Duration::from_secs(30)).await;
        let current = world.log.truth().snapshot().view().current_layout().ok().flatten();
        let layout = current.and_then(|current| layout_without(&current, node));
        self.order(Command::NodeRemove { node, layout, lost: true, job: None }).await;
    }
}
