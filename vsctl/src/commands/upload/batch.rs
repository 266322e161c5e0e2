//! Uploads several files with the same options.

use std::{
    collections::{BTreeSet, HashMap, HashSet},
    fs::{self, File},
    io::Write,
    iter,
    path::{Path, PathBuf},
    sync::{
        Mutex,
        atomic::{AtomicBool, Ordering},
    },
};

use futures::{StreamExt, stream};
use vs_client::cli::{OutputFormat, config_file, print_failure};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize},
};
use vs_wire::v1;
use vsctl_backup::export::read_back::Export;
use vsctl_base::{text::short_id, ui::ProgressReporter};
use vsctl_terminal::{app::App, output, ui::command_line_without};
use vsctl_transfer::{
    scan::{
        files::{Input, InputResult},
        inventory::KeepPlan,
        skipped::SkippedFiles,
        unreadable::ReadFault,
    },
    upload::{
        albums::UploadedFolders,
        batch_slot::{BatchSlot, FILES_IN_FLIGHT},
        exported_packs::ExportedPacks,
        hash_cache::{HashCache, StampedHash},
        keep::{KeepReport, Keeper, Recipient},
        known::{KnownFile, find_known, mark_as_last},
        one_file::{skip_known_file, upload_file},
        options::Redundancy,
        resume::{delete_finished, records_of_other_clusters},
        source::FileSource,
        transfer::{DUPLICATE, TransferOptions, UploadOutcome},
    },
};

use super::{
    kept,
    outcome::{UPLOAD_OUTCOMES, UploadOutcomeRow, summary},
    trashed::{self, OnTrashed, TrashedVideos},
    warning::print_warning,
};
use crate::commands::access::seen_by;

/// Rejects files that cannot be uploaded, before the cluster is asked.
pub(crate) fn validate_input(input: InputResult) -> InputResult {
    if let Ok(Input::File(path, _)) = &input
        && let Err(failure) = FileSource::open(path)
    {
        return Err((path.display().to_string(), failure));
    }
    input
}

/// `None` for a stream, a disc folder, and a file that cannot be read.
fn file_bytes(input: &InputResult) -> Option<u64> {
    path_of(input)?.metadata().ok().filter(fs::Metadata::is_file).map(|file| file.len())
}

/// An input, and the library's answer if it is known.
type PlannedInput = (InputResult, Option<KnownFile>);

async fn with_known_files(
    inputs: Vec<InputResult>,
    hashes: Option<&mut HashCache>,
    transfer: &TransferOptions,
    app: &App,
) -> Vec<PlannedInput> {
    let mut known = match hashes {
        Some(hashes) => find_known(inputs.iter().filter_map(path_of), hashes, transfer, app).await,
        None => HashMap::new(),
    };

    let with_answer = |input: InputResult| {
        let answer = path_of(&input).and_then(|path| known.remove(path));
        (input, answer)
    };
    inputs.into_iter().map(with_answer).collect()
}

fn path_of(input: &InputResult) -> Option<&Path> {
    if let Ok(Input::File(path, _)) = input { Some(path) } else { None }
}

/// A failure only makes the next upload read the files again.
fn remember_hashes(cache: Option<HashCache>, hashes: &[(PathBuf, StampedHash)]) {
    let Some(mut cache) = cache else { return };
    hashes.iter().for_each(|(path, hash)| cache.insert(path, *hash));
    if let Err(error) = cache.save() {
        tracing::debug!(%error, "cannot remember the hashes of the files");
    }
}

/// How one command uploads its files.
pub(crate) struct Batch {
    pub(crate) transfer: TransferOptions,
    pub(crate) jobs: usize,
    pub(crate) continue_on_error: bool,
    pub(crate) id_file: Option<Mutex<File>>,
    pub(crate) kept: KeepPlan,
    pub(crate) exported_packs: ExportedPacks,
    /// The files in the folders that are neither videos nor kept.
    pub(crate) skipped: SkippedFiles,
    pub(crate) on_trashed: Option<OnTrashed>,
    /// The exports among its folders.
    pub(crate) exports: Vec<Export>,
}

#[derive(Default)]
struct BatchResult {
    rows: Vec<UploadOutcomeRow>,
    done: usize,
    first_failure: Option<Failure>,
    failed: usize,
    /// How many of those that are done changed nothing, because the library had them already.
    known: usize,
    /// A line for each file that was not simply uploaded.
    notes: String,
    /// The resume records of the files that are uploaded.
    records: Vec<PathBuf>,
    /// The hashes that this command has computed.
    hashes: Vec<(PathBuf, StampedHash)>,
    /// Set while the last file that has a video was skipped as known.
    last_known: Option<v1::Session>,
    /// Whether a file failed for a reason that may be temporary.
    is_worth_resuming: bool,
    guessed_dates: usize,
    folders: UploadedFolders,
    /// The videos that were left in the trash.
    trashed: BTreeSet<String>,
    /// The inputs that cannot be read, and why.
    unreadable: Vec<(PathBuf, ReadFault)>,
    /// Where the files of each input go.
    recipients: HashMap<PathBuf, Recipient>,
    /// The same for the videos that were left in the trash.
    trashed_recipients: HashMap<PathBuf, Recipient>,
    kept: KeepReport,
}

impl Batch {
    /// Uploads the inputs, and reports each as it ends. `jobs` of them are sent at a time.
    pub(crate) async fn run(&self, inputs: Vec<InputResult>, app: &App) -> anyhow::Result<Exit> {
        self.check_same_cluster(&inputs, app)?;
        for export in &self.exports {
            export.restore_folders(&self.transfer.options.base_folder, app).await?;
            export.restore_removed_sources(app).await?;
        }

        let total = inputs.len();
        let mut hashes = self.hash_cache();
        let inputs = with_known_files(inputs, hashes.as_mut(), &self.transfer, app).await;

        let reporter = app.ui.progress_reporter();
        let stop = AtomicBool::new(false);
        let upload = async |((input, known), slot): (PlannedInput, BatchSlot)| {
            slot.until_may_send(file_bytes(&input)).await;
            if stop.load(Ordering::Relaxed) {
                return None;
            }
            let outcome = match input {
                Ok(input) => self.upload(&input, known, &slot, &reporter, app).await,
                Err((path, failure)) => {
                    let input = PathBuf::from(&path);
                    UploadOutcome {
                        path,
                        input,
                        failure: Some(failure),
                        ..UploadOutcome::default()
                    }
                }
            };

            // An upload ends only after all before it, and passes their stop on.
            slot.until_previous_has_ended().await;
            if slot.is_cancelled() {
                slot.cancel_next();
                return Some(outcome).filter(|outcome| outcome.failure.is_none());
            }
            if outcome.failure.as_ref().is_some_and(|failure| self.stops_after(failure)) {
                stop.store(true, Ordering::Relaxed);
                slot.cancel_next();
            }
            Some(outcome)
        };
        let uploads = stream::iter(inputs.into_iter().zip(self.slots(total))).map(upload);
        let mut outcomes = match self.jobs {
            1 => uploads.buffered(FILES_IN_FLIGHT).left_stream(),
            jobs => uploads.buffer_unordered(jobs).right_stream(),
        };

        let mut result = BatchResult::default();
        let again = command_line_without("--no-resume");
        let note_progress = |result: &BatchResult| {
            if total > 1 {
                // This runs after each file, so it must not read the rows.
                let summary = Self::counts(result, result.trashed.len(), total);
                app.ui.set_interrupt_message(Some(format!(
                    "interrupted; {summary}\nresume with: {again}"
                )));
            }
        };
        note_progress(&result);
        while let Some(outcome) = outcomes.next().await {
            let Some(outcome) = outcome else { continue };
            reporter.suspend(|| self.report(&outcome, total == 1, app))?;
            result.add(outcome);
            note_progress(&result);
        }
        drop(outcomes);
        drop(reporter);

        // While a file may still be resumed, the records tell the next run which ones are done.
        if result.rows.len() == total && !result.is_worth_resuming {
            delete_finished(&result.records);
            remember_hashes(hashes, &result.hashes);
        }
        Box::pin(self.finish(result, total, app)).await
    }

    /// Whether this failure ends the batch. An unreadable file fails alone, because the rest of a failing card is
    /// worth saving at once.
    fn stops_after(&self, failure: &Failure) -> bool {
        !self.continue_on_error && ReadFault::of(failure).is_none()
    }

    /// Returns the cache of a command that uploads folders. Files that are named one by one are always read.
    fn hash_cache(&self) -> Option<HashCache> {
        let state_dir = config_file::state_dir().ok()?;
        self.has_folder().then(|| HashCache::new(&state_dir))
    }

    async fn upload(
        &self,
        input: &Input,
        known: Option<KnownFile>,
        slot: &BatchSlot,
        reporter: &ProgressReporter,
        app: &App,
    ) -> UploadOutcome {
        if let Some(known) = known
            && let Some(outcome) = skip_known_file(input, known, slot, &self.transfer, app).await
        {
            return outcome;
        }
        Box::pin(upload_file(input, slot, &self.transfer, reporter, app)).await
    }

    /// Adds what belongs to the videos, and tells how the whole command has ended.
    async fn finish(
        &self,
        mut result: BatchResult,
        total: usize,
        app: &App,
    ) -> anyhow::Result<Exit> {
        let marked = match result.last_known.take() {
            Some(session) => mark_as_last(&session, &self.transfer, app).await,
            None => Ok(()),
        };
        let settled = trashed::settle(&result.trashed, self.on_trashed, app).await;
        if settled == Ok(TrashedVideos::Restored) {
            result.recipients.extend(result.trashed_recipients.drain());
        }

        // A proxy may be all that is left of an unreadable clip, so its companions are kept too.
        let mut plan = self.kept.clone();
        if self.has_folder() {
            for (input, _) in &result.unreadable {
                result.recipients.insert(input.clone(), Recipient::Folder);
                plan.keep_parts_of(input);
            }
        }

        // After a failure of the library, each pack would wait for the same failure.
        if !result.is_worth_resuming || result.done > 0 {
            let reporter = app.ui.progress_reporter();
            result.kept = self.keep_files(&plan, &result.recipients, &reporter, app).await;
        }

        if is_written_at_the_end(app) {
            output::list(&app.style, &UPLOAD_OUTCOMES, &result.rows, None)?;
        }
        // The error of the only video says all.
        if total != 1 || result.failed == 0 || !result.kept.failures.is_empty() {
            kept::print_problems(&result.kept, app);
        }
        if total != 1 || !self.skipped.is_empty() || Self::other_files_text(&result).is_some() {
            app.ui.message(&self.summary(&result, total));
        }
        if total == 1 && !self.has_folder() {
            kept::print_companions(&result.kept, app);
        }
        if self.exports.is_empty() {
            self.skipped.names().iter().for_each(|line| app.ui.message(line));
        }
        if result.guessed_dates > 0 && result.done > 0 {
            app.ui.message(&format!(
                "note: guessed {}; to correct a recording date: vsctl video date --help",
                counted(result.guessed_dates, "date")
            ));
        }
        settled?;
        let albums = result.keep_albums(app).await.and(self.restore_playlists(&result, app).await);
        let ids: Vec<_> = result.rows.iter().filter_map(|row| row.video_id.clone()).collect();
        seen_by::print_for_videos(&ids, app).await;

        if self.has_folder() && self.exports.is_empty() && result.failed == 0 {
            kept::print_verify_hint(&self.transfer.roots, app);
        }

        let kept = kept::check_complete(&result.kept);
        let exit = self.exit_code(result, total)?;
        if exit != Exit::Ok {
            return Ok(exit);
        }

        marked?;
        albums?;
        kept?;

        self.exports.iter().try_for_each(Export::check_complete)?;
        self.skipped.check_no_video()?;
        Ok(exit)
    }

    async fn keep_files(
        &self,
        plan: &KeepPlan,
        recipients: &HashMap<PathBuf, Recipient>,
        reporter: &ProgressReporter,
        app: &App,
    ) -> KeepReport {
        let transfer = &self.transfer;
        let mut report = Keeper { recipients, transfer, reporter, context: app }.keep(plan).await;

        self.exported_packs.upload(recipients, transfer, reporter, app, &mut report).await;
        report
    }

    fn has_folder(&self) -> bool {
        self.transfer.roots.iter().any(|root| root.is_dir())
    }

    /// Counts the kept files that are not counted as subtitles or posters.
    fn other_files_text(result: &BatchResult) -> Option<String> {
        let sidecars: HashSet<_> = result.rows.iter().flat_map(|row| &row.sidecars).collect();
        kept::count_text(&result.kept, |path| !sidecars.contains(&path.display().to_string()))
    }

    /// A slot for each file. With several jobs, no file waits for another.
    fn slots(&self, files: usize) -> impl Iterator<Item = BatchSlot> {
        let next = |slot: &BatchSlot| {
            Some(if self.jobs == 1 { slot.next() } else { BatchSlot::first(false) })
        };
        iter::successors(Some(BatchSlot::first(files == 1)), next)
    }

    /// Adds the playlists of exports.
    async fn restore_playlists(&self, result: &BatchResult, app: &App) -> Result<(), Failure> {
        let uploaded = result
            .rows
            .iter()
            .filter_map(|row| Some((PathBuf::from(&row.path), row.video_id.clone()?)))
            .collect();
        for export in &self.exports {
            export.restore_playlists(&uploaded, self.transfer.options.private, app).await?;
        }
        Ok(())
    }

    /// Refuses to continue an interrupted upload in another cluster at the same address. If the
    /// upload is to start over, its old record is deleted instead.
    fn check_same_cluster(&self, inputs: &[InputResult], app: &App) -> Result<(), Failure> {
        let (Ok(dir), Ok(now)) = (config_file::state_dir(), self.transfer.cluster.parse()) else {
            return Ok(());
        };

        let records = records_of_other_clusters(&dir, now, &app.connection.endpoints.value);
        if records.is_empty() {
            return Ok(());
        }

        let paths: HashSet<_> =
            inputs.iter().filter_map(|input| path_of(input)?.canonicalize().ok()).collect();
        for (file, record) in records {
            if !paths.contains(&record.path) {
                continue;
            }
            let Some(cluster) = record.cluster else {
                continue;
            };
            if self.transfer.resumable {
                return Err(Failure::new(
                    ErrorCode::OtherCluster,
                    "cannot resume: this upload was started on a different cluster",
                )
                .because(format!(
                    "it began in cluster {cluster}; was the node started with an empty data \
                     directory?"
                ))
                .hint(format!(
                    "to upload into the new one: `{} --no-resume`",
                    command_line_without("--no-resume")
                )));
            }
            let _ = fs::remove_file(file);
        }
        Ok(())
    }

    /// Counts the files by outcome, and lists each that was not simply uploaded.
    fn summary(&self, result: &BatchResult, total: usize) -> String {
        let trashed = result
            .rows
            .iter()
            .filter(|row| row.trashed && row.deduplicated && row.error.is_none())
            .count();
        let mut text = Self::counts(result, trashed, total);

        let sidecars: HashSet<_> = result.rows.iter().flat_map(|row| &row.sidecars).collect();
        if !sidecars.is_empty() {
            text += &format!(", {} kept as subtitles or posters", sidecars.len());
        }
        text.extend(Self::other_files_text(result).map(|kept| format!(", {kept}")));
        text.extend(self.skipped.summary(&sidecars).map(|skipped| format!(", {skipped}")));
        text + &result.notes
    }

    fn counts(result: &BatchResult, trashed: usize, total: usize) -> String {
        let counts = [
            (result.known.saturating_sub(trashed), "already in the library"),
            (trashed, "in the trash"),
            (result.failed, "failed"),
            (total - result.rows.len(), "left"),
        ];
        let mut text = format!("{} uploaded", result.done - result.known);
        for (count, what) in counts {
            if count > 0 {
                text += &format!(", {count} {what}");
            }
        }
        text
    }

    /// Reports the outcome of one file at once.
    pub(super) fn report(
        &self,
        outcome: &UploadOutcome,
        is_alone: bool,
        app: &App,
    ) -> anyhow::Result<()> {
        let row = UploadOutcomeRow::new(outcome);
        if let (Some(file), Some(id)) = (&self.id_file, &row.video_id) {
            let mut file = file
                .lock()
                .map_err(|_| Failure::new(ErrorCode::Internal, "the id file is locked"))?;
            writeln!(file, "{id}").map_err(|error| {
                Failure::new(ErrorCode::LocalFile, "cannot write the id file").because(error)
            })?;
        }

        if let Some(failure) = &outcome.failure {
            let mut failure = failure.clone();
            if !is_alone && !failure.what.contains(&outcome.path) {
                failure.what = format!("{}: {}", outcome.path, failure.what);
            }
            print_failure(&failure, app.connection.color.value);
        }

        for warning in &row.warnings {
            print_warning(&format!("{}: {warning}", row.path));
        }
        for notice in &row.notices {
            app.ui.message(&sanitize(&format!("note: {notice}")));
        }
        let redundancy = &self.transfer.options.redundancy;
        if row.deduplicated
            && !outcome.was_stored_earlier
            && *redundancy != Redundancy::Auto
            && let Some(id) = &row.video_id
        {
            let change = format!("vsctl redundancy set {} {redundancy}", short_id(id));
            app.ui.message(&format!(
                "! {DUPLICATE}; redundancy is unchanged. To change it for all videos that share the file: {change}"
            ));
        }

        match app.style.format {
            OutputFormat::Jsonl => output::append(&app.style, &UPLOAD_OUTCOMES, &[row]),
            OutputFormat::Name if outcome.failure.is_none() => {
                output::append(&app.style, &UPLOAD_OUTCOMES, &[row])
            }
            OutputFormat::Table if app.style.columns.is_empty() && outcome.failure.is_none() => {
                output::write_sentences(
                    &app.style,
                    &format!("{}\n", summary(outcome, &app.style)),
                )?;
                if !row.sidecars.is_empty() {
                    app.ui.message(&format!("  with: {}", sanitize(&row.sidecars.join(", "))));
                }
                if let Some(id) = row.video_id
                    && row.status == Some("ready")
                    && !row.trashed
                    && !self.has_folder()
                {
                    app.ui.message(&format!("  play: vsplay {}", short_id(&id)));
                }
                Ok(())
            }
            _ => Ok(()),
        }
    }

    fn exit_code(&self, result: BatchResult, total: usize) -> anyhow::Result<Exit> {
        let Some(first) = &result.first_failure else { return Ok(Exit::Ok) };
        let has_kept_files = !result.kept.added.is_empty() || !result.kept.known.is_empty();
        let is_partly_read = !result.unreadable.is_empty() && has_kept_files;
        if result.done == 0 && !is_partly_read {
            // Each failure was reported already.
            return Ok(first.code.exit_status());
        }

        let outcome = if result.known > 0 { "uploaded or already stored" } else { "uploaded" };
        let mut failure = Failure::new(
            ErrorCode::Partial,
            format!("{} of {total} files were {outcome}", result.done),
        );
        let skipped = total - result.done - result.failed;
        if skipped > 0 {
            failure = failure.because(format!("{} failed, {skipped} not attempted", result.failed));
        }

        let has_other_failures = result.failed > result.unreadable.len();
        if result.has_failing_medium() {
            failure = failure.hint(ReadFault::Medium.hint());
        } else if has_other_failures && !self.continue_on_error {
            failure = failure.hint("to continue when a file fails, add `--continue-on-error`");
        }
        Err(failure.into())
    }
}

impl BatchResult {
    fn add(&mut self, outcome: UploadOutcome) {
        self.folders.add(&outcome);
        self.guessed_dates +=
            usize::from(outcome.session.as_ref().is_some_and(|session| session.date_is_guess));

        let row = UploadOutcomeRow::new(&outcome);
        let known = if outcome.was_in_library() { outcome.duplicate_note() } else { None };
        self.known += usize::from(known.is_some());

        for (label, notes) in [
            ("known  ", known.as_slice()),
            ("warning", &row.warnings),
            ("failed ", row.error.as_slice()),
        ] {
            for note in notes {
                self.notes += &format!("\n  {label}  {}: {}", sanitize(&row.path), sanitize(note));
            }
        }

        if row.trashed {
            self.trashed.extend(row.video_id.clone());
        }
        if let Some(recipient) = Recipient::of(&outcome) {
            let recipients =
                if row.trashed { &mut self.trashed_recipients } else { &mut self.recipients };
            recipients.insert(outcome.input.clone(), recipient);
        }
        if let Some(fault) = outcome.failure.as_ref().and_then(ReadFault::of) {
            self.unreadable.push((outcome.input.clone(), fault));
        }
        self.rows.push(row);
        self.records.extend(outcome.record);
        self.hashes.extend(outcome.stamped_hash.map(|hash| (outcome.input, hash)));

        let becomes_last = |it: &v1::Session| it.stored && !it.is_trashed && !it.is_of_another;
        if let Some(session) = outcome.session.filter(becomes_last) {
            self.last_known = outcome.is_known.then_some(session);
        }
        match outcome.failure {
            Some(failure) => {
                self.failed += 1;
                self.is_worth_resuming |=
                    failure.code.is_retryable() || failure.code == ErrorCode::NoSpace;
                self.first_failure.get_or_insert(failure);
            }
            None => self.done += 1,
        }
    }

    fn has_failing_medium(&self) -> bool {
        self.unreadable.iter().any(|(_, fault)| *fault == ReadFault::Medium)
    }

    /// Fails if another run could keep the albums, so that a script does not delete their folders before that.
    async fn keep_albums(&self, app: &App) -> Result<(), Failure> {
        const NOT_KEPT: &str = "cannot create playlists for folders with duplicate clips";

        let kept = match self.folders.keep_albums(app).await {
            Ok(kept) => kept,
            Err(why) if why.code.is_retryable() => {
                return Err(Failure::new(ErrorCode::Partial, NOT_KEPT)
                    .because(why.what)
                    .hint("run the same command again"));
            }
            Err(why) => {
                v1::KeptAlbums { items: Vec::new(), warnings: vec![format!("{NOT_KEPT}: {why}")] }
            }
        };

        for v1::Playlist { name, videos, .. } in kept.items {
            let videos = counted(videos, "video");
            app.ui.message(&sanitize(&format!(
                "note: {name} duplicates clips from other folders, so it became a playlist of {videos}"
            )));
        }
        for warning in kept.warnings {
            app.ui.message(&format!("! {}", sanitize(&warning)));
        }
        Ok(())
    }
}

/// Whether the format needs all rows at once: documents and aligned tables.
pub(crate) fn is_written_at_the_end(app: &App) -> bool {
    match app.style.format {
        OutputFormat::Table => !app.style.columns.is_empty(),
        OutputFormat::Wide | OutputFormat::Json | OutputFormat::Yaml | OutputFormat::Csv => true,
        OutputFormat::Jsonl | OutputFormat::Name => false,
    }
}
