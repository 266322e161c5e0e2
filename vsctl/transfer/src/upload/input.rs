//! Opens an input, looks for a session to resume, and starts the transfer.

use std::{io, path::Path, time::Duration};

use vs_client::{cli::config_file, connect::Client};
use vs_core::{error::Failure, id::UploadId, text::shell_quote_path};
use vs_wire::v1;
use vsctl_base::{context::Context, ui::ProgressReporter};

use super::{
    batch_slot::BatchSlot,
    hash_cache::{FileStamp, StampedHash},
    machine::{Origin, Setup},
    options::{VideoOptions, WaitUntil},
    plan,
    purpose::Purpose,
    resume::{ResumeFile, ResumeKey, ResumeRecord, new_upload, not_resumable_warning, stable_text},
    send::{Source, Upload, hash_with_progress, send},
    source::{FileSource, StreamSource},
    transfer::{TransferOptions, UploadOutcome},
};
use crate::scan::files::Input;

/// File name for standard input.
const STDIN_NAME: &str = "stdin";

/// Sends the bytes of an input. What it learns about the input is noted in `outcome`, also if it fails.
pub(super) async fn upload_input(
    input: &Input,
    sidecars: Vec<v1::Sidecar>,
    slot: &BatchSlot,
    transfer: &TransferOptions,
    reporter: &ProgressReporter,
    context: &Context,
    outcome: &mut UploadOutcome,
) -> Result<v1::Session, Failure> {
    let (source, file_name) = open_source(input, transfer).await?;

    // The files of a backup are named by their hash.
    let is_of_backup = matches!(transfer.options.purpose, Purpose::Restore { .. });
    let task = reporter.task(if is_of_backup { &file_name } else { &outcome.path });

    let mut options = transfer.options.for_stream();
    let mut known_hash = None;
    let mut resume_file = None;
    let mut stamp = None;
    if let Source::File(file) = &source {
        options = options_for_file(&file.path, transfer, outcome);
        stamp = file.whole_file().and_then(FileStamp::before_reading);

        // The library can answer with a video that it has only if it is offered the hash.
        outcome.bytes = file.version.size;
        known_hash = file.hash_if_short().await?;
        if known_hash.is_none() && options.purpose.present_video().is_some() {
            known_hash = hash_with_progress(file, &file_name, &task).await?;
        }
        outcome.sha256 = known_hash.map(|hash| hash.to_string());

        resume_file = open_resume_file(file, transfer).unwrap_or_else(|error| {
            reporter.suspend(|| context.ui.message(&not_resumable_warning(&file_name, &error)));
            None
        });
    }

    let mut earlier = resume_file.as_mut().and_then(ResumeFile::read);

    // An earlier run may have misread the file, so `--verify` does not rely on the hash in its record.
    if transfer.verifies_duplicates
        && let Source::File(file) = &source
        && let Some(remembered) = earlier.as_ref().and_then(|record| record.sha256)
        && hash_with_progress(file, &file_name, &task).await? != Some(remembered)
    {
        earlier = None;
    }

    let setup = Setup {
        origin: origin_of(transfer.session, earlier.as_ref()),
        file_size: source.size(),
        known_hash: known_hash.or(earlier.as_ref().and_then(|record| record.sha256)),
        wait: transfer.wait,
        is_alone: slot.is_alone,
    };
    let client = connect(earlier.as_ref(), context).await?;

    let upload_id = setup.origin.upload();
    if slot.is_alone {
        let message = interrupt_message(input, transfer, resume_file.is_some(), upload_id, context);
        context.ui.set_interrupt_message(Some(message));
    }
    let upload = Upload {
        source: &source,
        file_name: &file_name,
        begin: begin_request(&options, &source, &file_name),
        sidecars,
        resume_file: resume_file
            .map(|file| (file, new_record(upload_id, input, transfer, context))),
        limiter: &transfer.limiter,
        slot,
        task: &task,
    };
    let sent = send(upload, setup, client, context).await;

    outcome.record = sent.finished_record;
    outcome.was_stored_earlier = sent.was_stored_earlier;
    note_content(&source, stamp, outcome);
    sent.result.map_err(|failure| with_resume_hint(failure, input, transfer, context))
}

/// Returns the options with what the path of a file and the files beside it say.
pub(super) fn options_for_file(
    path: &Path,
    transfer: &TransferOptions,
    outcome: &mut UploadOutcome,
) -> VideoOptions {
    let (mut options, mut warnings) = transfer.options.for_file(path, &transfer.roots);
    // A command that does not wait may end before its video can be named.
    if options.paths.named.contains(path) && transfer.wait != WaitUntil::None {
        options.path_rule = v1::PathRule::NamedLater;
    } else if options.paths.beside.contains(path) {
        options.path_rule = v1::PathRule::Beside;
    }
    if let Some(hiding) = plan::reason_to_hide(&options) {
        warnings.push(plan::keep_hidden(&mut options, hiding));
    }

    // A duplicate that cannot be read is sent a second time.
    outcome.warnings.retain(|earlier| !warnings.contains(earlier));
    outcome.warnings.extend(warnings);
    outcome.is_watched = options.is_watched;
    outcome.is_favourite = options.is_favourite;
    outcome.folder = options.folder();
    options
}

/// A session that the user has named comes first, then that of an earlier run, then a new one.
fn origin_of(named: Option<UploadId>, earlier: Option<&ResumeRecord>) -> Origin {
    match (named, earlier) {
        (Some(upload), _) => Origin::Named(upload),
        (None, Some(record)) => {
            Origin::Record { upload: record.upload, sending_time: record.sending_time }
        }
        (None, None) => Origin::New(new_upload()),
    }
}

/// Tries the node that had the bytes first. The others know which one has them now.
async fn connect(earlier: Option<&ResumeRecord>, context: &Context) -> Result<Client, Failure> {
    match earlier {
        Some(record) if !record.node_addr.is_empty() => {
            context.connect_to(&context.endpoints_from(&record.node_addr)).await
        }
        _ => context.node_client().await,
    }
}

fn begin_request(options: &VideoOptions, source: &Source, file_name: &str) -> v1::BeginRequest {
    let mut request = options.begin_request(file_name, source.size().unwrap_or(0));
    match source {
        Source::File(_) if request.file_modified_ms > 0 => {}
        Source::File(file) => request.file_modified_ms = file.version.modified_ns / 1_000_000,
        // Standard input has no name, so two uploads from it are no versions of one file.
        _ => request.set_path_rule(v1::PathRule::Beside),
    }
    request
}

fn new_record(
    upload: UploadId,
    input: &Input,
    transfer: &TransferOptions,
    context: &Context,
) -> ResumeRecord {
    let path = match input {
        Input::File(path, _) => path.canonicalize().ok(),
        Input::Stdin => None,
    };
    ResumeRecord {
        upload,
        path: path.unwrap_or_default(),
        node_addr: String::new(),
        cluster: transfer.cluster.parse().ok(),
        endpoints: context.connection.endpoints.value.clone(),
        sending_time: Duration::ZERO,
        sha256: None,
    }
}

/// Notes the size and the hash of what was read.
fn note_content(source: &Source, stamp: Option<FileStamp>, outcome: &mut UploadOutcome) {
    match source {
        Source::File(file) => {
            let hash = file.hash();
            outcome.sha256 = outcome.sha256.take().or(hash.map(|hash| hash.to_string()));
            outcome.stamped_hash =
                stamp.zip(hash).map(|(stamp, sha256)| StampedHash { stamp, sha256 });
        }
        Source::Stream(stream) => {
            let (bytes, hash) = stream.size_and_hash();
            outcome.bytes = bytes;
            outcome.sha256 = Some(hash.to_string());
        }
    }
}

/// Returns the bytes of an input, and the name of its file.
async fn open_source(
    input: &Input,
    transfer: &TransferOptions,
) -> Result<(Source, String), Failure> {
    Ok(match input {
        Input::File(path, _) => {
            let is_original = transfer.options.purpose.saved_file().is_some();
            let file =
                if is_original { FileSource::open_whole(path) } else { FileSource::open(path) }?;
            file.wait_until_quiet().await?;
            if transfer.verifies_duplicates {
                file.evict().await?;
            }
            let file_name = file.file_name();
            (Source::File(file), file_name)
        }
        Input::Stdin => (
            Source::Stream(StreamSource::new(
                io::stdin(),
                "standard input",
                transfer.limiter.block_bytes(),
            )),
            STDIN_NAME.to_owned(),
        ),
    })
}

/// Opens the resume record for this file, command and cluster.
fn open_resume_file(
    file: &FileSource,
    transfer: &TransferOptions,
) -> io::Result<Option<ResumeFile>> {
    if !transfer.resumable {
        return Ok(None);
    }
    let Ok(state_dir) = config_file::state_dir() else { return Ok(None) };
    let path = file.canonical_path()?;

    // All options are part of the key, because another title is another upload.
    let mut request = transfer.options.begin_request("", 0);
    request.same_as.clear();
    request.file_modified_ms = 0;
    request.set_path_rule(v1::PathRule::Replace);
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
