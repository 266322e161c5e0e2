//! The moments at which something happens only because cluster time has passed.
//!
//! An idle leader ticks for these. Whatever else goes by cluster time waits for its next regular
//! tick, and so may be five minutes late. That holds for forgetting old events, sessions and results
//! of uploads, and for the ages in the policy of schemes. Nobody waits for those, and to be exact
//! would repeat the writes of a busy day one day later.

use vs_core::limit::PAGE_ITEMS_MAX;

use super::{
    kv::TableError,
    table::{
        ClusterTime, JobState, SettingName,
        aging::{self, ExpiryKind},
        renditions::{ACTIVE_MS, QUICK_KEEP_MS},
        streams::StreamState,
        uploads::{Uploads, silent_after},
    },
    view::View,
};

/// The next moment that cluster time has to pass, if there is one. It reads all uploads.
pub(crate) fn next_deadline(view: View<'_>) -> Result<Option<ClusterTime>, TableError> {
    let now = view.cluster_time()?;

    // Publishers and encoders go by cluster time to decide when they report.
    let is_live = view.open_streams()?.iter().any(|stream| stream.state() == StreamState::Live);
    let encodings = view.encodings()?;
    if is_live || encodings.iter().any(|encoding| !encoding.leases.is_empty()) {
        return Ok(Some(now));
    }

    let mut deadlines = Vec::from_iter(aging::first_due_at(view.tables, ExpiryKind::Trash)?);
    deadlines.extend(of_uploads(view)?);
    deadlines.extend(of_new_tracks(view)?);
    // From these moments on, a rendition counts as no longer watched.
    for encoding in encodings {
        deadlines.extend([ACTIVE_MS, QUICK_KEEP_MS].map(|ms| encoding.last_active.plus_ms(ms)));
    }
    Ok(deadlines.into_iter().filter(|deadline| *deadline >= now).min())
}

/// When the lease of each open upload ends, when another node takes it over, and when it expires.
fn of_uploads(view: View<'_>) -> Result<Vec<ClusterTime>, TableError> {
    let lease_ms = view.setting(SettingName::UploadLease)?;
    let expiry_ms = view.setting(SettingName::UploadExpiry)?;

    let mut deadlines = Vec::new();
    view.for_each::<Uploads>(|upload| {
        if !upload.is_over() {
            let expires_at = upload.last_active.plus_ms(expiry_ms);
            deadlines.extend([upload.lease_until, silent_after(upload, lease_ms), expires_at]);
        }
        Ok(())
    })?;
    Ok(deadlines)
}

/// When the leases on new tracks end.
fn of_new_tracks(view: View<'_>) -> Result<Vec<ClusterTime>, TableError> {
    let mut deadlines = Vec::new();
    let jobs = view.jobs(None, PAGE_ITEMS_MAX)?;
    let running = jobs.iter().filter(|job| job.state == JobState::Running);
    for asset in running.filter_map(|job| job.asset) {
        let lease = view.asset(asset)?.and_then(|asset| asset.pending?.lease);
        deadlines.extend(lease.map(|lease| lease.until));
    }
    Ok(deadlines)
}
