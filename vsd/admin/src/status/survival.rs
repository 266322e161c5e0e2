//! How many more storage nodes the videos survive, and the alarm if that is fewer than promised.
//!
//! The leader [counts it](vsd_core_cluster::repair::margin) in each pass of repair. The status carries the
//! result to `doctor`, `df`, `/healthz`, the status page and the metrics.

use vs_core::{id::AssetId, limit::PAGE_ITEMS_MAX, text::counted};
use vs_json::cluster::videos_and_files;
use vs_wire::v1;
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::{
    access::visibility::Visibility,
    meta::{TableError, View, table::SettingName},
};

use super::problems::{Problem, Subject};

/// The losses that the video which is worst off survives.
pub(crate) fn survivable_losses(
    repair: &v1::RepairStatusResponse,
    catalog: &Catalog,
) -> Option<u32> {
    repair.last_pass_at_ms?;

    // A video that came after the last pass survives no more than its scheme allows.
    let listed = catalog.assets().filter(|(_, asset, usage)| usage.listed > 0 && !asset.is_damaged);
    let by_scheme = listed.filter_map(|(_, asset, _)| asset.spare_members).min().map(u32::from);
    repair.survivable_losses.into_iter().chain(by_scheme).min()
}

/// The problem that videos survive fewer losses than they should. `layout_width` is the number of
/// nodes that a chunk or a stripe can have now.
pub(crate) fn problem(
    repair: &v1::RepairStatusResponse,
    layout_width: usize,
    view: &View<'_>,
    visibility: &Visibility,
) -> Result<Option<Problem>, TableError> {
    let Some(at_risk) = videos_and_files(repair.videos_at_risk, repair.files_at_risk) else {
        return Ok(None);
    };
    let Some(losses) = repair.survivable_losses else {
        return Ok(None);
    };
    let next_loss = match losses {
        0 => "one more failure".to_owned(),
        losses => format!("{} more failures", losses + 1),
    };
    let what = format!("{at_risk} below the target redundancy, and {next_loss} can lose a video");

    let mut ids = Vec::new();
    for asset in &repair.assets_short_of_nodes {
        let videos = view.videos_of(AssetId(*asset), PAGE_ITEMS_MAX)?;
        let shown =
            videos.iter().find(|video| video.trashed.is_none() && visibility.may_be_told_of(video));
        ids.extend(shown.map(|video| video.id.short()));
    }

    // No remedy asks for fewer copies, since that would still hold once there are more nodes.
    let copies = view.setting(SettingName::RedundancyCopies)?;
    let storage_nodes = view.storage_node_count()?;
    let remedy = if !ids.is_empty() {
        let ids = ids.join(" ");
        format!(
            "add nodes, or replicate the videos: `vsctl redundancy set {ids} replicate:{copies}`"
        )
    } else if layout_width as u64 >= copies {
        "see `vsctl repair status` and `vsctl job ls`".to_owned()
    } else if view.has_unaccepted_loss()? && storage_nodes <= layout_width as u64 {
        format!(
            "bring nodes back or add new ones; to stay at {}, run `vsctl cluster accept-size`",
            counted(storage_nodes, "node")
        )
    } else {
        "bring back the nodes that are down or drained; see `vsctl node ls`".to_owned()
    };
    Ok(Some(Problem::failure(Subject::Survival, what, remedy)))
}
