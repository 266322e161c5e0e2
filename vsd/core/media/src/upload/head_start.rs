//! Makes the tracks and the recipes of a file while it still arrives.
//!
//! A head start stores chunks, which nothing refers to yet, but it puts nothing into the log. The
//! upload's first attempt takes its result over if that still fits, and otherwise begins anew. So
//! whatever happens to a head start, it costs only the work that it has done.
//!
//! Its host makes every read of the file wait for the bytes, so ffmpeg gives the same tracks as it
//! would afterwards. If ffmpeg needs the end of the file first and the client has not sent that
//! in advance, the host cancels the head start.

use vs_core::{
    error::{ErrorCode, Failure},
    id::UploadId,
};
use vsd_core_cluster::{
    cluster::{MetaState, NodeHost, write::writable_scheme},
    derive::{policy::is_deriving_on, proof::ProofMethod},
    repair::{DiskReport, disk_reports_in},
};
use vsd_core_state::meta::{View, table::UploadRecord};

use super::{
    convert::{Conversion, Interruption, Until},
    host::{MediaHost, unless_cancelled},
    original::{OriginalFile, StoredRecipes},
    parts::HeldPart,
    track_plan::MediaPlan,
    writer::{ReplicaCheck, TrackWriter, WriteTarget},
};

/// The stored tracks of a file, whose manifest parts are not in the log.
#[derive(Debug)]
pub struct HeadStart {
    target: WriteTarget,
    /// The state of the nodes and their disks before its first write.
    disks: Vec<DiskReport>,
    /// What the probe has found, and the same as it was fitted to the asset.
    probed: MediaPlan,
    plan: MediaPlan,
    conversion: Conversion,
    parts: Vec<HeldPart>,
    recipes: Option<StoredRecipes>,
}

impl HeadStart {
    pub(crate) fn probed(&self) -> &MediaPlan {
        &self.probed
    }

    /// Whether an attempt with this plan and this target would have stored the same. The upload may
    /// have got another layout, another scheme or sidecars meanwhile. Its writes may also be hours
    /// old, so they count only if no node has reported a change of its disks since (DUR-1).
    pub(crate) fn fits(
        &self,
        node: &impl NodeHost,
        plan: &MediaPlan,
        target: &WriteTarget,
    ) -> bool {
        let placement = |it: &WriteTarget| (it.asset, it.version, it.scheme, it.layout.epoch);
        self.plan == *plan
            && placement(&self.target) == placement(target)
            && self.disks == disk_reports_in(node, &target.layout)
    }

    /// Commits the parts of its tracks under the ballot of this writer.
    pub(crate) async fn commit<W: MediaHost>(
        mut self,
        writer: &TrackWriter<'_, W>,
    ) -> Result<(Conversion, Option<StoredRecipes>), Failure> {
        writer.commit_held(self.parts).await?;
        for made in &mut self.conversion.made {
            made.track.ballot = writer.target.ballot;
        }
        Ok((self.conversion, self.recipes))
    }
}

/// Makes the tracks of an upload of this length that is still receiving.
///
/// # Errors
/// Whenever anything is unusual. The upload then does the same work again, with all its care.
pub async fn make_head_start<W: MediaHost>(
    host: &W,
    upload: UploadId,
    bytes: u64,
) -> Result<HeadStart, Failure> {
    let state = host.node().linearizable_state().await?;
    let record = state.view().upload(upload)?.ok_or_else(|| given_up("the upload has ended"))?;
    let target = target_of(host.node(), &state.view(), &record)?;
    let derives = record.options.keep_original && is_deriving_on(&state.view())?;
    drop(state);
    if record.options.keep_original && !derives {
        return Err(given_up("its original is stored before its tracks"));
    }
    let disks = disk_reports_in(host.node(), &target.layout);

    let probed = unless_cancelled(host, host.probe()).await??;
    let mut plan = probed.clone();
    plan.fit(&[]);
    let mut conversion = Conversion::new(plan.clone());

    let writer = TrackWriter::new(host, target.clone(), ReplicaCheck::Crc).holding();
    conversion.report_start(&writer);
    let converted = if derives {
        let original = OriginalFile { writer: &writer, bytes, method: ProofMethod::Spool };
        original.convert_with_recipes(&mut conversion).await
    } else {
        conversion.run(&writer, bytes, Until::VideoIsTranscoded).await.map(|()| None)
    };
    let recipes = converted.map_err(|interruption| match interruption {
        Interruption::Failed(failure) => failure,
        Interruption::Killed(why) => given_up(&why),
        Interruption::NewBallot => given_up("a track must be regenerated"),
    })?;

    // That may be the doing of a slow client, and not of the file.
    if conversion.was_stopped || conversion.had_read_errors || !conversion.lost.is_empty() {
        return Err(given_up("ffmpeg did not read the whole file"));
    }
    let parts = writer.into_held_parts();
    Ok(HeadStart { target, disks, probed, plan, conversion, parts, recipes })
}

fn target_of(
    node: &impl NodeHost,
    view: &View<'_>,
    record: &UploadRecord,
) -> Result<WriteTarget, Failure> {
    let asset = if record.is_over() { None } else { view.asset(record.asset)? };
    let (asset, layout) =
        asset.zip(view.layout(record.since)?).ok_or_else(|| given_up("the upload has ended"))?;

    Ok(WriteTarget {
        asset: asset.id,
        version: record.version,
        ballot: record.ballot,
        scheme: writable_scheme(node, view, asset.scheme, &layout)?,
        layout,
    })
}

fn given_up(why: &str) -> Failure {
    Failure::new(ErrorCode::Conflict, why)
}
