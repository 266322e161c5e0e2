//! JRN-1 to JRN-3: whenever a lone node reports an upload as stored or deletes a chunk, it loses its
//! metadata in a side branch of the run. What its journal brings back must agree with what it did.

use vs_core::id::{NodeId, UploadId};
use vsd_core_cluster::gc::needed::{NeededChunks, NodeRetention};
use vsd_core_engine::storage::ChunkKey;
use vsd_core_media::upload::state::UploadState;
use vsd_core_state::meta::{Command, View};

use crate::{
    journal::{Journal, position_at},
    world::World,
};

pub(crate) fn reported_stored(world: &World, journal: &Journal, upload: UploadId) {
    let (tables, last) = journal.recover().unwrap_or_default();
    let view = View::new(&tables);
    let record = view.upload(upload).ok().flatten();
    if !record.is_some_and(|it| UploadState::of(&view, &it, None).is_ok_and(UploadState::is_stored))
    {
        world.violated("JRN-1", format!("{upload} is reported as stored, and a recovery loses it"));
    }

    // The node is rolled back to the last image that does not know the upload.
    let is_its_begin = |index: &u64| {
        let entry = world.log.entry(*index);
        entry.is_some_and(
            |it| matches!(&it.command, Command::UploadBegin(begin) if begin.upload == upload),
        )
    };
    if let Some(begun_at) = (1..=world.log.committed()).find(is_its_begin) {
        let image = position_at(&world.log, begun_at - 1);
        let time_at = |index| Some(position_at(&world.log, index).wall_ms);
        if last.divergence_from(image, time_at).is_none() {
            world.violated("JRN-3", format!("an image from before {upload} would start"));
        }
    }
}

pub(crate) fn deleting(world: &World, journal: &Journal, node: NodeId, keys: &[ChunkKey]) {
    let Some((tables, _)) = journal.recover() else { return };
    let Ok(retention) = NodeRetention::new(View::new(&tables), node) else { return };

    for key in keys {
        let is_needed = matches!(
            retention.needed_chunks(key.asset),
            Ok(NeededChunks::Only(needed)) if needed.contains(&key.hash)
        );
        if is_needed {
            let chunk = key.hash.short();
            world.violated(
                "JRN-2",
                format!("{node} deletes {chunk} of {}, which a recovery needs", key.asset),
            );
        }
    }
}
