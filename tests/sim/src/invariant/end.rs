//! Requirements after the end of all faults: uploads are finished, every asset is placed by the
//! current epoch with all its members, and no other work is left.

use std::sync::Arc;

use vs_core::limit::PAGE_ITEMS_MAX;
use vsd_core_cluster::{
    derive::policy::{is_deriving_on, shrinkable_bytes},
    repair::scheme_policy::{RedundancyPolicy, desired_scheme, total_views},
};
use vsd_core_state::meta::{
    View,
    table::{AssetRecord, UploadPhase, streams::StreamState},
};

use super::{
    dsk2,
    replicas::{Replicas, groups, live, with_view},
    sweep1, tier1,
};
use crate::{replica::Replica, world::World};

/// What is left to do.
pub(crate) fn unfinished(world: &Arc<World>, truth: &Replica) -> Vec<String> {
    let copies = Replicas::of(world);
    let mut left = Vec::new();

    let active_machines = world.active_machines();
    let idle = active_machines
        .iter()
        .filter(|machine| machine.node().is_none_or(|node| node.store().is_none()));
    left.extend(idle.map(|machine| format!("m{} does not serve", machine.at)));
    let is_removed = |node| {
        with_view(truth, |view| view.node(node).ok().flatten().is_some_and(|node| node.removed))
    };
    let removed = active_machines.iter().filter(|machine| machine.id().is_some_and(is_removed));
    left.extend(removed.map(|machine| format!("m{} is removed and still votes", machine.at)));
    if !world.log.leader().is_some_and(|(leader, term)| world.confirms(leader, term)) {
        left.push("nobody leads".to_owned());
    }

    with_view(truth, |view| {
        let uploads = view.uploads(None, PAGE_ITEMS_MAX).unwrap_or_default();
        let open = uploads.iter().filter(|upload| {
            matches!(upload.phase, UploadPhase::Received { .. } | UploadPhase::Stored { .. })
        });
        left.extend(open.map(|upload| {
            format!("upload {} is not finished: {:?}", upload.id.short(), upload.phase)
        }));

        let current = view.current_epoch().ok().flatten().unwrap_or_default();
        for asset in live(&view) {
            let id = asset.id;
            if asset.pending.is_some() {
                left.push(format!("{id} has a pending version"));
            }
            if asset.placement_epoch != current || asset.has_misplaced_replicas() {
                left.push(format!(
                    "{id} is placed by {} and not by {current}, or has misplaced members",
                    asset.placement_epoch
                ));
            }
            let is_on_hold = view.cluster_time().is_ok_and(|now| now < asset.no_migration_until);
            if is_deriving_on(&view) == Ok(true)
                && shrinkable_bytes(&asset).is_some()
                && !is_on_hold
            {
                left.push(format!("{id} has not shrunk"));
            }
            if asset.damaged {
                left.push(format!("{id} is damaged"));
            }

            let Ok(Some(layout)) = view.layout(current) else { continue };
            left.extend(otherwise(&view, &asset, layout.width()));
            for group in groups(&view, &asset) {
                let missing = group
                    .replica_locations(&layout)
                    .filter(|(node, chunk)| !copies.has(*node, id, chunk.hash));
                left.extend(missing.map(|(node, chunk)| {
                    format!("{node} is missing {} of {id}", chunk.hash.short())
                }));
            }
        }
    });

    left.extend(with_view(truth, |view| open_jobs(&view)));
    left.extend(with_view(truth, |view| live_streams(&view)));
    left.extend(dsk2::unsettled(world));
    left.extend(sweep1::garbage(world, truth));
    left.extend(tier1::garbage(world, truth));
    left
}

/// An asset that is not stored as requested.
fn otherwise(view: &View<'_>, asset: &AssetRecord, room: usize) -> Option<String> {
    let policy = RedundancyPolicy::from_settings(*view).ok()?;
    let views = total_views(*view, asset.id, &policy).ok()?;
    let now = view.cluster_time().ok()?;
    let desired = desired_scheme(asset, views, now, &policy, room);
    let is_otherwise = asset.is_finished() && !desired.is_met_by(asset);
    is_otherwise.then(|| format!("{} has scheme {} instead of {desired:?}", asset.id, asset.scheme))
}

/// Jobs that do not end.
fn open_jobs(view: &View<'_>) -> Vec<String> {
    let jobs = view.jobs(None, PAGE_ITEMS_MAX).unwrap_or_default();
    let open = jobs.iter().filter(|job| !job.state.is_over());
    open.map(|job| format!("job {} is {:?}: {}", job.id, job.state, job.title())).collect()
}

/// Streams that go on without a publisher.
fn live_streams(view: &View<'_>) -> Vec<String> {
    let streams = view.open_streams().unwrap_or_default();
    let live = streams.iter().filter(|stream| stream.state() == StreamState::Live);
    live.map(|stream| format!("stream {} is live", stream.video.short())).collect()
}
