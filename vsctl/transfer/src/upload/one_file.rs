//! Uploads one file.

use std::{fs, io, path::PathBuf, time::Duration};

use vs_client::{cli::config_file, rpc, sidecar::ReadSidecar};
use vs_core::{
    error::{ErrorCode, Failure},
    feature::Feature,
    hash::Hash,
    id::UploadId,
    text::shell_quote_path,
};
use vs_library::files::companions::SidecarFile;
use vs_wire::v1::{self, SessionState};
use vsctl_base::{
    calls::identity,
    context::Context,
    text::{short_id, truncation_note},
    ui::{ProgressReporter, ProgressTask},
};

use super::{
    duplicate::{age_of_proof, not_replaced, read_stored_copy},
    exported::ExportedUpload,
    fill_in::{fill_in, mark_as_watched},
    limits::RetryBudget,
    options::{OnDuplicate, VideoOptions, WaitUntil},
    resume::{ResumeFile, ResumeKey, ResumeRecord, new_upload, not_resumable_warning, stable_text},
    send::{Source, Uploader, session_failure},
    source::{FileSource, StreamSource},
    transfer::{TransferOptions, UploadOutcome},
    turn::Turn,
};
use crate::scan::{
    files::Input,
    sidecars::{detail_files::DetailFiles, read::read_sidecars},
};

/// File name for standard input.
const STDIN_NAME: &str = "stdin";

/// Uploads one input with its subtitles and poster. If it is alone in its command, it also sets
/// the message that an interruption prints.
pub async fn upload_file(
    input: &Input,
    turn: &Turn,
    transfer: &TransferOptions,
    reporter: &ProgressReporter,
    context: &Context,
) -> UploadOutcome {
    let mut outcome = UploadOutcome { path: input.name(), ..UploadOutcome::default() };
    let exported = match input {
        Input::File(path, _)
            if transfer.options.restored.file_name.is_none()
                && transfer.options.restored.repairs.is_empty() =>
        {
            Box::pin(ExportedUpload::prepare(path, transfer, &mut outcome, context)).await
        }
        _ => Ok(None),
    };

    match (exported, input) {
        (Err(failure), _) => UploadOutcome { failure: Some(failure), ..outcome },
        (Ok(Some((exported, mut transfer))), Input::File(path, _)) => {
            if let Some(known) = exported.outcome_if_present(path, &transfer).await {
                return UploadOutcome { warnings: outcome.warnings, ..known };
            }

            // The owner and the viewers can be set only once the video is listed.
            transfer.wait = WaitUntil::Ready;
            let alone = Input::File(path.clone(), Vec::new());
            let mut outcome =
                Box::pin(upload_with_sidecars(&alone, turn, &transfer, reporter, context, outcome))
                    .await;
            if let Err(failure) = Box::pin(exported.finish(&mut outcome, context)).await {
                outcome.failure.get_or_insert(failure);
            }
            outcome
        }
        (Ok(_), _) => {
            Box::pin(upload_with_sidecars(input, turn, transfer, reporter, context, outcome)).await
        }
    }
}

async fn upload_with_sidecars(
    input: &Input,
    turn: &Turn,
    transfer: &TransferOptions,
    reporter: &ProgressReporter,
    context: &Context,
    mut outcome: UploadOutcome,
) -> UploadOutcome {
    let is_new_video = transfer.options.on_duplicate == OnDuplicate::New;
    outcome.is_new_video = is_new_video;

    let (files, artwork_warning) = storable_files(input, context).await;
    let sidecars = read_sidecars(&files, transfer.encoding);
    let sent = sidecars
        .iter()
        .flatten()
        .map(|read| &read.message)
        .chain(&transfer.options.restored.sidecars)
        .cloned()
        .collect();

    let upload = upload_verified(input, sent, turn, transfer, reporter, context, &mut outcome);
    let result = Box::pin(upload).await;
    let session = match result {
        Ok(session) => session,
        Err(failure) => {
            outcome.failure = Some(failure);
            return outcome;
        }
    };

    outcome.failure = session_failure(&session);
    let is_kept = (transfer.options.keep_unplayable || session.deduplicated)
        && transfer.options.restored.file_name.is_none()
        && session.state() == SessionState::Failed;
    if let Some(unplayable) =
        outcome.failure.take_if(|failure| is_kept && failure.code == ErrorCode::MediaRejected)
    {
        outcome.warnings.push(unplayable.to_string());
    }

    if session.size > 0 {
        outcome.bytes = session.size;
    }
    let stored = vs_wire::hash_from_wire(&session.sha256).ok().map(|hash| hash.to_string());
    outcome.sha256 = stored.or(outcome.sha256);
    outcome.warnings.extend(truncation_note(session.duration_ms, session.missing_ms));
    outcome.warnings.extend_from_slice(&session.warnings);
    outcome.warnings.extend(artwork_warning);
    outcome
        .notices
        .extend(session.notices.iter().map(|notice| format!("{}: {notice}", input.name())));

    // The library has the bytes in a video that this account is not told of.
    let is_new_video = is_new_video || session.is_added;
    outcome.is_new_video = is_new_video;
    if session.is_of_another && !session.is_trashed {
        outcome.notices.push(format!(
            "{}: that video is of another account, and nothing was added; for one of your own: \
             `--on-duplicate new`",
            input.name()
        ));
    }

    // Its subtitles or its description may have been removed on purpose.
    let is_known = session.deduplicated || !transfer.options.restored.repairs.is_empty();
    let is_left = is_known && transfer.options.on_duplicate == OnDuplicate::Leave;
    if is_left || session.is_of_another || session.is_trashed {
        outcome.session = Some(session);
        return outcome;
    }
    Box::pin(add_details(input, &session, transfer, context, &mut outcome)).await;
    if session.deduplicated && transfer.options.private && !is_new_video {
        let id = short_id(&session.video);
        outcome.notices.push(format!(
            "{}: video {id} is private now; to change that: `vsctl video viewers {id} --everyone`",
            input.name()
        ));
    }

    // An upload that failed without making a video needs no warning about its sidecars.
    if !session.video.is_empty() || outcome.failure.is_none() {
        for (file, sidecar) in files.iter().zip(sidecars) {
            let path = file.path.display();
            match Box::pin(ensure_stored(sidecar, &session, context)).await {
                Ok(notices) => {
                    outcome.sidecars.push(file.path.clone());
                    outcome
                        .notices
                        .extend(notices.iter().map(|notice| format!("{path}: {notice}")));
                }
                Err(why) => outcome.warnings.push(format!("{path} was not stored: {why}")),
            }
        }
    }

    outcome.session = Some(session);
    outcome
}

/// The files beside an input that the library can store, and a warning if those are not all.
async fn storable_files(input: &Input, context: &Context) -> (Vec<SidecarFile>, Option<String>) {
    let mut files = if let Input::File(_, files) = input { files.clone() } else { Vec::new() };

    // An earlier release would take each picture for the poster.
    let has_artwork = files.iter().any(|file| file.artwork.is_some());
    let has_details = matches!(input, Input::File(path, _) if DetailFiles::of(path).into_paths().next().is_some());
    if !(has_artwork || has_details) || context.supports(Feature::Kinds).await.unwrap_or(true) {
        return (files, None);
    }
    files.retain(|file| file.artwork.is_none());
    let warning = "artwork and details such as the cast are not stored yet; upload it again once \
                   `vsctl cluster upgrade status` says that the upgrade is finished";
    (files, Some(warning.to_owned()))
}

/// Adds what the upload itself has not carried: the details of a video that the library had already,
/// and the mark of one that was watched.
async fn add_details(
    input: &Input,
    session: &v1::Session,
    transfer: &TransferOptions,
    context: &Context,
    outcome: &mut UploadOutcome,
) {
    let Input::File(path, _) = input else { return };
    let mut has_new_details = !session.deduplicated || outcome.is_new_video;
    if !has_new_details {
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
async fn ensure_stored(
    sidecar: Result<ReadSidecar, String>,
    session: &v1::Session,
    context: &Context,
) -> Result<Vec<String>, String> {
    let ReadSidecar { message, notice } = sidecar?;
    let mut notices = Vec::from_iter(notice);
    let is_stored = session.sidecar_hashes.contains(&Hash::of(&message.data).0.to_vec());

    // A file that is stored may have come without the details in its name, or as another picture.
    if session.deduplicated
        && (!is_stored || message.details.is_some() || !message.artwork.is_empty())
    {
        let request = v1::AddTrackRequest {
            video: session.video.clone(),
            sidecar: Some(message),
            ..Default::default()
        };
        match context.mutate(request, rpc!(meta.add_track)).await {
            Ok(added) => {
                notices.extend(added.tracks.iter().map(|name| format!("added as track {name}")))
            }
            Err(_) if is_stored => {}
            Err(failure) => {
                let hint =
                    failure.hint.as_ref().map(|hint| format!("; {hint}")).unwrap_or_default();
                return Err(format!("{failure}{hint}"));
            }
        }
    } else if !is_stored && session.state() == SessionState::Ready {
        return Err("a node may run an older vsd: `vsctl status`".to_owned());
    }
    Ok(notices)
}

/// Uploads an input. If it is a duplicate of a copy that is to be verified and cannot be read, it is
/// uploaded once more, which replaces that copy.
async fn upload_verified(
    input: &Input,
    sidecars: Vec<v1::Sidecar>,
    turn: &Turn,
    transfer: &TransferOptions,
    reporter: &ProgressReporter,
    context: &Context,
    outcome: &mut UploadOutcome,
) -> Result<v1::Session, Failure> {
    let upload = upload_input(input, sidecars.clone(), turn, transfer, reporter, context, outcome);
    let session = Box::pin(upload).await?;
    let name = input.name();
    if !session.deduplicated || !transfer.verifies_duplicates {
        outcome.notices.extend(age_of_proof(&session, context).map(|age| format!("{name}: {age}")));
        return Ok(session);
    }

    let Some(why) = read_stored_copy(&session, context).await? else {
        outcome.notices.push(format!("{name}: the library has read all of its copy just now"));
        return Ok(session);
    };
    if matches!(input, Input::Stdin) {
        return Err(not_replaced(&why));
    }

    // The record would lead back to the session that has ended as a duplicate.
    if let Some(record) = outcome.record.take() {
        fs::remove_file(&record).map_err(|error| not_replaced(&why).because(error))?;
    }
    let again = upload_input(input, sidecars, turn, transfer, reporter, context, outcome);
    let session = Box::pin(again).await?;
    if session.deduplicated { Err(not_replaced(&why)) } else { Ok(session) }
}

/// Opens the input, looks for a session to resume, and sends the bytes. What it learns about the
/// input is noted in `outcome`, also if it fails.
async fn upload_input(
    input: &Input,
    sidecars: Vec<v1::Sidecar>,
    turn: &Turn,
    transfer: &TransferOptions,
    reporter: &ProgressReporter,
    context: &Context,
    outcome: &mut UploadOutcome,
) -> Result<v1::Session, Failure> {
    let (source, file_name) = open_source(input, transfer).await?;

    let mut known_hash = None;
    let mut options = transfer.options.for_stream();
    let mut new_record = ResumeRecord {
        upload: new_upload(),
        path: PathBuf::new(),
        node_addr: String::new(),
        cluster: transfer.cluster.parse().ok(),
        endpoints: context.connection.endpoints.value.clone(),
        sending_time: Duration::ZERO,
        sha256: None,
    };
    let mut resume_file = None;
    let mut record = None;
    if let Source::File(file) = &source {
        let (of_file, mut warnings) = transfer.options.for_file(&file.path, &transfer.roots);
        options = of_file;
        warnings.extend(keep_hidden(&mut options, context).await?);

        // A duplicate that cannot be read is sent a second time.
        outcome.warnings.retain(|earlier| !warnings.contains(earlier));
        outcome.warnings.extend(warnings);
        outcome.is_watched = options.is_watched;
        outcome.is_favourite = options.is_favourite;
        outcome.folder = options.folder();
        new_record.path = file.path.canonicalize().unwrap_or_default();

        outcome.bytes = file.version.size;
        known_hash = file.hash_if_short().await?;
        outcome.sha256 = known_hash.map(|hash| hash.to_string());
        if transfer.resumable {
            resume_file = open_resume_file(file, transfer).unwrap_or_else(|error| {
                reporter.suspend(|| context.ui.message(&not_resumable_warning(&file_name, &error)));
                None
            });
            record = resume_file.as_mut().and_then(ResumeFile::read);
            known_hash = known_hash.or(record.as_ref().and_then(|record| record.sha256));
        }
    }

    // This is not part of the key of a resume record, so an upload can go on without the terminal.
    let is_restored = options.restored.file_name.is_some();
    if context.ui.can_prompt() && options.on_duplicate == OnDuplicate::Skip && !is_restored {
        options.on_duplicate = OnDuplicate::Show;
    }

    // A session that the user named comes first, then that of an earlier run, then a new one.
    let upload = transfer
        .session
        .or(record.as_ref().map(|record| record.upload))
        .unwrap_or(new_record.upload);
    let earlier_host =
        record.as_ref().map(|record| record.node_addr.clone()).filter(|addr| !addr.is_empty());
    let client = match earlier_host {
        // The node that had the bytes is tried first. The others know which one has them now.
        Some(addr) => context.connect_to(&context.endpoints_from(&addr)).await?,
        None => context.node_client().await?,
    };

    if turn.is_alone {
        let message = interrupt_message(input, transfer, resume_file.is_some(), upload, context);
        context.ui.set_interrupt_message(Some(message));
    }
    let task: ProgressTask = reporter.task(&outcome.path);
    let mut uploader = Uploader {
        context,
        options: &options,
        turn,
        may_start_over: transfer.session.is_none(),
        sending_time: record.as_ref().map_or(Duration::ZERO, |record| record.sending_time),
        host_lost_at: None,
        limiter: &transfer.limiter,
        task: &task,
        source: source.clone(),
        file_name: &file_name,
        sidecars,
        upload,
        resume_file: resume_file.map(|file| (file, new_record)),
        is_resumed: record.is_some(),
        known_hash,
        client,
        retry_budget: RetryBudget::new(),
        has_begun: false,
        node_knows_in_advance: false,
        has_warned_of_record: false,
    };
    let result = uploader.run(transfer.wait).await;
    outcome.record =
        uploader.resume_file.filter(|_| result.is_ok()).and_then(|(file, _)| file.keep_finished());

    match &source {
        Source::File(file) => {
            outcome.sha256 = outcome.sha256.take().or(file.hash().map(|hash| hash.to_string()))
        }
        Source::Stream(stream) => {
            let (bytes, hash) = stream.size_and_hash();
            outcome.bytes = bytes;
            outcome.sha256 = Some(hash.to_string());
        }
    }
    result.map_err(|failure| with_resume_hint(failure, input, transfer, context))
}

/// Makes the upload private if its video was hidden where it comes from. Returns what the user should know.
async fn keep_hidden(
    options: &mut VideoOptions,
    context: &Context,
) -> Result<Option<String>, Failure> {
    const WAS_HIDDEN: &str = "it was in the trash or the locked folder of Google Photos";

    if !options.was_hidden || options.private {
        return Ok(None);
    }
    if identity(context).await?.token.is_none() {
        return Ok(Some(format!("{WAS_HIDDEN}, but this library has no accounts to hide it from")));
    }

    // A repeated upload must not close a video that its owner has opened since.
    options.private = true;
    if matches!(options.on_duplicate, OnDuplicate::Skip | OnDuplicate::Show) {
        options.on_duplicate = OnDuplicate::Leave;
    }
    Ok(Some(format!("{WAS_HIDDEN}, so it is private unless the library had it already")))
}

/// Returns the bytes of an input, and the name of its file.
async fn open_source(
    input: &Input,
    transfer: &TransferOptions,
) -> Result<(Source, String), Failure> {
    Ok(match input {
        Input::File(path, _) => {
            let is_original = transfer.options.restored.file_name.is_some();
            let file =
                if is_original { FileSource::open_whole(path) } else { FileSource::open(path) }?;
            file.wait_until_quiet().await?;
            let file_name = file.file_name();
            (Source::File(file), file_name)
        }
        Input::Stdin => (
            Source::Stream(StreamSource::new(io::stdin(), transfer.limiter.block_bytes())),
            STDIN_NAME.to_owned(),
        ),
    })
}

/// Opens the resume record for this file, command and cluster.
fn open_resume_file(
    file: &FileSource,
    transfer: &TransferOptions,
) -> io::Result<Option<ResumeFile>> {
    let Ok(state_dir) = config_file::state_dir() else { return Ok(None) };
    let path = file.path.canonicalize()?;

    // All options are part of the key, because another title is another upload.
    let request = transfer.options.begin(String::new(), "", 0, Vec::new());
    let options = stable_text(&request) + transfer.options.base_folder.as_str();

    let key = ResumeKey {
        path: &path,
        size: file.version.size,
        modified_ns: file.version.modified_ns,
        cluster: &transfer.cluster,
        options,
    };
    ResumeFile::open(&state_dir, &key)
}

fn interrupt_message(
    input: &Input,
    transfer: &TransferOptions,
    is_resumable: bool,
    upload: UploadId,
    context: &Context,
) -> String {
    let Input::File(path, _) = input else {
        return "interrupted; an upload from standard input cannot be resumed".to_owned();
    };
    let path = shell_quote_path(path);
    if is_resumable {
        format!("interrupted; run the same command to resume: {}", context.ui.resume_command())
    } else {
        let flag = transfer.encoding.map(|encoding| format!(" --encoding {}", encoding.name()));
        let flag = flag.unwrap_or_default();
        format!("interrupted; resume with: vsctl session resume {upload} {path}{flag}")
    }
}

/// Tells how to resume after a transient failure.
fn with_resume_hint(
    failure: Failure,
    input: &Input,
    transfer: &TransferOptions,
    context: &Context,
) -> Failure {
    match input {
        Input::File(..)
            if failure.code.is_retryable() && failure.hint.is_none() && transfer.resumable =>
        {
            failure
                .hint(format!("run the same command to resume: `{}`", context.ui.resume_command()))
        }
        _ => failure,
    }
}
