//! Uploads one file: chooses what goes with it, sends it, and completes its video.

use std::fs;

use vs_client::sidecar::ReadSidecar;
use vs_core::error::Failure;
use vs_export::video::ExportedVideo;
use vs_library::files::companions::SidecarFile;
use vs_wire::v1;
use vsctl_base::{context::Context, text::truncation_note, ui::ProgressReporter};

use super::{
    batch_slot::BatchSlot,
    complete::{Details, add_details, ensure_stored},
    duplicate::{age_of_proof, not_replaced, read_stored_copy},
    exported::ExportedUpload,
    fill_in::adds_details,
    input::{options_for_file, upload_input},
    known::KnownFile,
    options::{OnDuplicate, WaitUntil},
    plan::Conclusion,
    purpose::Purpose,
    transfer::{TransferOptions, UploadOutcome},
};
use crate::scan::{discs::extra::DiscExtra, files::Input, sidecars::read::read_sidecars};

/// Uploads one input with its subtitles and poster. If it is alone in its command, it also sets
/// the message that an interruption prints.
pub async fn upload_file(
    input: &Input,
    slot: &BatchSlot,
    transfer: &TransferOptions,
    reporter: &ProgressReporter,
    context: &Context,
) -> UploadOutcome {
    let mut outcome = UploadOutcome { path: input.name(), ..UploadOutcome::default() };
    if let Input::File(path, _) = input {
        outcome.input.clone_from(path);
    }

    let exported = match (input, &transfer.options.purpose) {
        (Input::File(path, _), Purpose::New) => {
            Box::pin(ExportedUpload::prepare(path, transfer, &mut outcome, context)).await
        }
        _ => Ok(None),
    };

    match (exported, input) {
        (Err(failure), _) => UploadOutcome { failure: Some(failure), ..outcome },
        (Ok(Some((exported, mut transfer))), Input::File(path, _)) => {
            // The owner and the viewers can be set only once the video is listed.
            transfer.wait = WaitUntil::Ready;
            let alone = Input::File(path.clone(), Vec::new());
            let mut outcome =
                Box::pin(upload_with_sidecars(&alone, slot, &transfer, reporter, context, outcome))
                    .await;
            if let Err(failure) = Box::pin(exported.finish(&mut outcome, context)).await {
                outcome.failure.get_or_insert(failure);
            }
            outcome
        }
        (Ok(_), _) => {
            Box::pin(upload_with_sidecars(input, slot, transfer, reporter, context, outcome)).await
        }
    }
}

/// Completes the video of a known file, as its upload would. Returns `None` if the file has to be uploaded after all.
pub async fn skip_known_file(
    input: &Input,
    known: KnownFile,
    slot: &BatchSlot,
    transfer: &TransferOptions,
    context: &Context,
) -> Option<UploadOutcome> {
    let Input::File(path, files) = input else { return None };
    if !matches!(ExportedVideo::beside(path), Ok(None)) {
        return None;
    }

    // The library was not asked about a file that has to be hidden.
    let mut outcome =
        UploadOutcome { path: input.name(), input: path.clone(), ..UploadOutcome::default() };
    let found = options_for_file(path, transfer, &mut outcome);
    if found.private != transfer.options.private {
        return None;
    }

    // A batch that has stopped must change no further video.
    slot.mark_accepted();
    slot.until_previous_has_ended().await;
    if slot.is_cancelled() {
        return None;
    }

    let KnownFile { session, details, .. } = known.confirm(path, transfer, context).await?;
    outcome.is_known = true;
    let age = age_of_proof(&session, context);
    outcome.notices.extend(age.map(|age| format!("{}: {age}", outcome.path)));

    let is_complete = details.is_some_and(|it| !adds_details(&it, &transfer.options, &found));
    let details = if is_complete { Details::Complete } else { Details::Unknown };
    let sidecars = read_sidecars(files, transfer.encoding);
    Some(conclude(input, session, details, sidecars, transfer, context, outcome).await)
}

async fn upload_with_sidecars(
    input: &Input,
    slot: &BatchSlot,
    transfer: &TransferOptions,
    reporter: &ProgressReporter,
    context: &Context,
    mut outcome: UploadOutcome,
) -> UploadOutcome {
    outcome.is_new_video = transfer.options.on_duplicate == OnDuplicate::New;

    let sidecars = read_sidecars(sidecar_files(input), transfer.encoding);
    let mut sent = Vec::from_iter(sidecars.iter().flatten().map(|read| read.message.clone()));
    if let Some(saved) = transfer.options.purpose.saved_file() {
        sent.extend_from_slice(&saved.sidecars);
    }

    let upload = upload_verified(input, sent, slot, transfer, reporter, context, &mut outcome);
    match Box::pin(upload).await {
        Ok(session) => {
            conclude(input, session, Details::Unknown, sidecars, transfer, context, outcome).await
        }
        Err(failure) => UploadOutcome { failure: Some(failure), ..outcome },
    }
}

/// Notes how a session has ended, and gives its video the details and the sidecars that are missing.
async fn conclude(
    input: &Input,
    session: v1::Session,
    details: Details,
    sidecars: Vec<Result<ReadSidecar, String>>,
    transfer: &TransferOptions,
    context: &Context,
    mut outcome: UploadOutcome,
) -> UploadOutcome {
    let mut options = transfer.options.clone();
    options.keep_unplayable |=
        matches!(input, Input::File(path, _) if DiscExtra::of(path).is_some());
    let conclusion = Conclusion::of(&session, &options);
    outcome.failure = conclusion.failure;
    outcome.is_new_video = conclusion.is_new_video;
    outcome.warnings.extend(conclusion.warning);
    note_session(&session, &mut outcome);

    if conclusion.may_change_video {
        Box::pin(add_details(input, &session, details, transfer, context, &mut outcome)).await;
    }
    outcome.notices.extend(conclusion.notice.map(|notice| format!("{}: {notice}", input.name())));

    // An upload that failed without making a video needs no warning about its sidecars.
    let has_failed_wholly = session.video.is_empty() && outcome.failure.is_some();
    if conclusion.may_change_video && !has_failed_wholly {
        let files = sidecar_files(input);
        Box::pin(store_sidecars(files, sidecars, &session, context, &mut outcome)).await;
    }

    outcome.session = Some(session);
    outcome
}

fn sidecar_files(input: &Input) -> &[SidecarFile] {
    if let Input::File(_, files) = input { files } else { &[] }
}

/// Copies what the library says of the file into its outcome.
fn note_session(session: &v1::Session, outcome: &mut UploadOutcome) {
    if session.size > 0 {
        outcome.bytes = session.size;
    }
    if let Ok(stored) = vs_wire::hash_from_wire(&session.sha256) {
        outcome.sha256 = Some(stored.to_string());
    }

    outcome.warnings.extend(truncation_note(session.duration_ms, session.missing_ms));
    outcome.warnings.extend_from_slice(&session.warnings);
    for notice in &session.notices {
        outcome.notices.push(format!("{}: {notice}", outcome.path));
    }
}

/// Makes sure that the video has its sidecars, and notes the result for each.
async fn store_sidecars(
    files: &[SidecarFile],
    sidecars: Vec<Result<ReadSidecar, String>>,
    session: &v1::Session,
    context: &Context,
    outcome: &mut UploadOutcome,
) {
    for (file, sidecar) in files.iter().zip(sidecars) {
        let path = file.path.display();
        match ensure_stored(sidecar, session, context).await {
            Ok(notices) => {
                outcome.sidecars.push(file.path.clone());
                outcome.notices.extend(notices.iter().map(|notice| format!("{path}: {notice}")));
            }
            Err(why) => outcome.warnings.push(format!("{path} was not stored: {why}")),
        }
    }
}

/// Uploads an input. If it is a duplicate of a copy that is to be verified and cannot be read, it is
/// uploaded once more, which replaces that copy.
async fn upload_verified(
    input: &Input,
    sidecars: Vec<v1::Sidecar>,
    slot: &BatchSlot,
    transfer: &TransferOptions,
    reporter: &ProgressReporter,
    context: &Context,
    outcome: &mut UploadOutcome,
) -> Result<v1::Session, Failure> {
    let upload = upload_input(input, sidecars.clone(), slot, transfer, reporter, context, outcome);
    let session = Box::pin(upload).await?;
    let name = input.name();
    if !session.deduplicated || !transfer.verifies_duplicates {
        outcome.notices.extend(age_of_proof(&session, context).map(|age| format!("{name}: {age}")));
        if session.deduplicated && transfer.options.purpose.present_video() == Some(&session.video)
        {
            outcome.notices.push(
                "its copy in the library was not verified; use `--verify` to check it".into(),
            );
        }
        return Ok(session);
    }

    let Some(why) = read_stored_copy(&session, context).await? else {
        outcome.notices.push(format!("{name}: verified the library's copy"));
        return Ok(session);
    };
    if matches!(input, Input::Stdin) {
        return Err(not_replaced(&why));
    }

    // The record would lead back to the session that has ended as a duplicate.
    if let Some(record) = outcome.record.take() {
        fs::remove_file(&record).map_err(|error| not_replaced(&why).because(error))?;
    }
    let again = upload_input(input, sidecars, slot, transfer, reporter, context, outcome);
    let session = Box::pin(again).await?;
    if session.deduplicated { Err(not_replaced(&why)) } else { Ok(session) }
}
