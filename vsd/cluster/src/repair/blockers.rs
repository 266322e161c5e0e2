//! Names the uploads and the jobs that a move or a removal waits for, each with what an operator
//! can do about it.

use vs_core::{
    error::Failure,
    id::{Epoch, NodeId},
    limit::PAGE_ITEMS_MAX,
    text::counted,
};
use vsd_base::boxed;
use vsd_core_cluster::repair::open_uploads::{keeps_epoch, keeps_node};
use vsd_core_state::meta::{
    View,
    table::{AssetRecord, JobRecord, UploadPhase, UploadRecord},
};
use vsd_meta::Meta;

/// Further uploads are only counted.
const NAMED_MAX: usize = 5;

/// The uploads that keep an earlier epoch in use.
pub(crate) async fn uploads_keeping_epochs(meta: &Meta) -> Result<Vec<UploadRecord>, Failure> {
    let (state, catalog) = meta.catalog().await?;
    let mut found = Vec::new();
    for upload in catalog.open_upload_records(&state.view())? {
        if keeps_epoch(state.view(), &upload)? {
            found.push(upload);
        }
    }
    Ok(found)
}

/// The uploads that a node has to finish before it is removed.
#[boxed]
pub async fn uploads_keeping_node(meta: &Meta, node: NodeId) -> Result<Vec<UploadRecord>, Failure> {
    let (state, catalog) = meta.catalog().await?;
    let mut found = Vec::new();
    for upload in catalog.open_upload_records(&state.view())? {
        if keeps_node(state.view(), &upload, node)? {
            found.push(upload);
        }
    }
    Ok(found)
}

/// The jobs that are writing to a video which an earlier epoch still places.
pub(crate) fn jobs_keeping_epochs(
    view: &View<'_>,
    current: Epoch,
) -> Result<Vec<JobRecord>, Failure> {
    let is_held = |asset: AssetRecord| asset.placement_epoch < current && asset.pending.is_some();

    let mut found = Vec::new();
    for job in view.jobs(None, PAGE_ITEMS_MAX)? {
        if job.state.is_over() {
            continue;
        }
        let Some(asset) = job.asset else { continue };
        if view.asset(asset)?.is_some_and(is_held) {
            found.push(job);
        }
    }
    Ok(found)
}

/// A line for each live stream that an earlier epoch places.
pub(crate) fn describe_streams(view: &View<'_>, current: Epoch) -> Result<Vec<String>, Failure> {
    let mut lines = Vec::new();
    for stream in view.open_streams()? {
        if view.asset(stream.asset)?.is_some_and(|asset| asset.placement_epoch < current) {
            lines.push(format!(
                "a live stream cannot be moved until it ends; see `vsctl live show {}`",
                stream.video.short()
            ));
        }
    }
    Ok(lines)
}

/// A line for each of the first ones.
pub(crate) fn describe_jobs(jobs: &[JobRecord]) -> impl Iterator<Item = String> {
    jobs.iter().take(NAMED_MAX).map(|JobRecord { id, .. }| {
        format!("{id} is writing to a video that has to move; see `vsctl job show {id}`")
    })
}

/// A line for each of the first ones.
pub fn describe_blockers(uploads: &[UploadRecord]) -> Vec<String> {
    let mut lines: Vec<_> = uploads.iter().take(NAMED_MAX).map(describe_blocker).collect();
    if uploads.len() > NAMED_MAX {
        let others = counted(uploads.len() - NAMED_MAX, "more upload");
        lines.push(format!("{others}: `vsctl session ls`"));
    }
    lines
}

fn describe_blocker(upload: &UploadRecord) -> String {
    let UploadRecord { file_name, node, .. } = upload;
    let cancel = format!("wait, or run `vsctl session cancel {}`", upload.id.short());
    match upload.phase {
        UploadPhase::Receiving => {
            format!("the upload of {file_name} to {node} is not complete; {cancel}")
        }
        UploadPhase::Received { .. } => {
            format!("{node} has not stored the upload of {file_name} yet; {cancel}")
        }
        UploadPhase::Stored { .. } | UploadPhase::Ended(_) => {
            format!(
                "{node} is processing {file_name}; check its progress with `vsctl show {}`",
                upload.video.short()
            )
        }
    }
}
