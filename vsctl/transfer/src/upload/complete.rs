//! The steps after a transfer: adds the details and sidecars that the upload itself has not carried.

use vs_client::{rpc, sidecar::ReadSidecar};
use vs_wire::v1;
use vsctl_base::context::Context;

use super::{
    fill_in::{fill_in, mark_as_watched},
    plan::SidecarPlan,
    transfer::{TransferOptions, UploadOutcome},
};
use crate::scan::files::Input;

/// Whether a video that the library had already has all details that its file could give it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Details {
    Complete,
    Unknown,
}

/// Adds what the upload itself has not carried: the details of a video that the library had already,
/// and the mark of one that was watched.
pub(super) async fn add_details(
    input: &Input,
    session: &v1::Session,
    details: Details,
    transfer: &TransferOptions,
    context: &Context,
    outcome: &mut UploadOutcome,
) {
    let Input::File(path, _) = input else { return };
    let mut has_new_details = !session.deduplicated || outcome.is_new_video;
    if !has_new_details && details == Details::Unknown {
        let (found, _) = transfer.options.for_file(path, &transfer.roots);
        match fill_in(&session.video, &transfer.options, &found, context).await {
            Ok(added) if added.is_empty() => {}
            Ok(added) => {
                has_new_details = added.contains(&"details");
                outcome.notices.push(format!("{}: added {}", input.name(), added.join(", ")));
            }
            Err(failure) => outcome
                .warnings
                .push(format!("its folder and details were not filled in: {failure}")),
        }
    }

    // A second run must not bring back a favourite that was removed.
    if outcome.is_favourite && has_new_details && outcome.failure.is_none() {
        let add = v1::ChangePlaylistRequest::setting(
            v1::PlaylistKind::Favourites.name(),
            vec![session.video.clone()],
            true,
        );
        let failure = context.mutate(add, rpc!(playlists.change_playlist)).await.err();
        outcome
            .warnings
            .extend(failure.map(|why| format!("it was not added to your favourites: {why}")));
    }

    if outcome.is_watched && outcome.failure.is_none() {
        let why = match session.video.as_str() {
            "" => Some("it is not listed yet; upload it again when it is".to_owned()),
            video => mark_as_watched(video, context).await.err().map(|failure| failure.to_string()),
        };
        outcome.warnings.extend(why.map(|why| format!("it was not marked as watched: {why}")));
    }
}

/// Checks that a finished upload has stored a sidecar, and adds it to a video that the library had
/// already. Returns what the user should know of it, or why it is not stored.
pub(super) async fn ensure_stored(
    sidecar: Result<ReadSidecar, String>,
    session: &v1::Session,
    context: &Context,
) -> Result<Vec<String>, String> {
    let ReadSidecar { message, notice } = sidecar?;
    let mut notices = Vec::from_iter(notice);

    let plan = SidecarPlan::of(&message, session);
    match plan {
        SidecarPlan::Nothing => return Ok(notices),
        SidecarPlan::ReportMissing => {
            return Err("the node has not stored it".into());
        }
        SidecarPlan::Add | SidecarPlan::Describe => {}
    }

    let video = session.video.clone();
    let request = v1::AddTrackRequest { video, sidecar: Some(message), ..Default::default() };
    match context.mutate(request, rpc!(meta.add_track)).await {
        Ok(added) => {
            notices.extend(added.tracks.iter().map(|name| format!("added as track {name}")));
            Ok(notices)
        }
        Err(_) if plan == SidecarPlan::Describe => Ok(notices),
        Err(failure) => {
            let hint = failure.hint.as_ref().map(|hint| format!("; {hint}")).unwrap_or_default();
            Err(format!("{failure}{hint}"))
        }
    }
}
