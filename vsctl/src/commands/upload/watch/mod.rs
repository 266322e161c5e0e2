//! `vsctl upload -r DIR --watch`: keeps folders uploaded. It reads them again and again, which also
//! works on network shares.
//!
//! Invariants:
//! - Nothing is deleted, here or in the library.
//! - Content that is in the [`Ledger`] is never sent again, so what was purged or removed stays away.
//!   Only what a [recovery] of the library has lost leaves the ledger, and a damaged video gets
//!   its [own file](healing) again.
//! - A video that the library has already is left as it is, even in the trash. Only a title and a folder
//!   that came from the path [follow](rename) the file.

mod healing;
mod kept;
mod ledger;
mod recovery;
mod rename;

use std::{
    collections::{HashMap, HashSet},
    fs::File,
    path::Path,
    time::{Duration, Instant},
};

use vs_client::{cli::print_failure, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
};
use vs_export::video::ExportedVideo;
use vs_library::files::companions::SidecarFile;
use vs_wire::v1;
use vsctl_terminal::app::App;
use vsctl_transfer::{
    scan::{
        cut_off,
        files::{Input, find_inputs},
        inventory::KeepPlan,
        selection::FolderOptions,
        sidecars::{detail_files::DetailFiles, read::read_sidecars},
    },
    upload::{
        batch_slot::BatchSlot,
        fill_in::{fill_in, mark_as_watched},
        one_file::upload_file,
        resume::delete_finished,
        source::{FileSource, is_open_for_writing},
    },
};

use self::{healing::Healer, kept::PendingFile};
use super::{batch::Batch, warning::print_warning};
use crate::commands::access::seen_by;
use ledger::{FileState, Ledger, Sent};
use recovery::RecoveryCheck;

const SCAN_INTERVAL_MIN: Duration = Duration::from_secs(2);
/// A large folder is read so seldom that this many times as long is spent waiting.
const IDLE_PER_SCAN: u32 = 20;
/// A file has stopped growing once it was seen unchanged for this long.
const QUIET_TIME: Duration = Duration::from_secs(5);
/// A sync over a network may stall for long, so a file that is known to be incomplete waits longer.
const CUT_OFF_QUIET_TIME: Duration = Duration::from_secs(6 * 3600);
/// The wait before a file is tried again, after a failure that may pass and after any other.
const RETRY_SOON: Duration = Duration::from_secs(15);
const RETRY_LATE: Duration = Duration::from_secs(3600);

/// A file that a video takes tracks or details from.
enum Companion<'a> {
    Track(&'a SidecarFile),
    Details,
}

struct Watcher<'a> {
    batch: &'a Batch,
    app: &'a App,
    ledger: Ledger,
    healer: Healer,
    /// When each file that waits may be sent. Each round starts anew from `due_before`, so that
    /// files that have changed or gone are forgotten.
    due: HashMap<FileState, Instant>,
    due_before: HashMap<FileState, Instant>,
    /// When a file that several videos share, such as a poster, is tried again for one of them.
    retries: HashMap<(FileState, String), Instant>,
    /// When this round began. Its files were in their state by then, or are new.
    round_began: Instant,
    /// The warnings of the last round, which are not repeated.
    warnings: HashSet<String>,
}

/// Runs until it is interrupted, or cannot write its ledger.
pub(super) async fn run(batch: &Batch, folders: &FolderOptions, app: &App) -> anyhow::Result<Exit> {
    let mut watcher = Watcher {
        batch,
        app,
        ledger: Ledger::open(&app.stale_status().await?.cluster_id)?,
        healer: Healer::default(),
        due: HashMap::new(),
        due_before: HashMap::new(),
        retries: HashMap::new(),
        round_began: Instant::now(),
        warnings: HashSet::new(),
    };
    app.ui.message("watching for new videos; press Ctrl-C to stop");
    app.ui
        .set_interrupt_message(Some("stopped watching; run the same command to resume".to_owned()));

    let mut recovery = RecoveryCheck::default();
    loop {
        recovery.run_if_due(&mut watcher.ledger, app).await?;
        watcher.healer.ask_if_due(app).await;
        let (inputs, kept) = watcher.scan(folders);
        let scan_time = watcher.round_began.elapsed();
        for input in &inputs {
            Box::pin(watcher.keep_uploaded(input)).await?;
        }
        Box::pin(watcher.keep_files(kept)).await?;
        tokio::time::sleep(SCAN_INTERVAL_MIN.max(scan_time * IDLE_PER_SCAN)).await;
    }
}

impl Watcher<'_> {
    /// Begins a round, and lists the videos and the other files in the folders.
    fn scan(&mut self, folders: &FolderOptions) -> (Vec<Input>, KeepPlan) {
        self.round_began = Instant::now();
        self.due_before = std::mem::take(&mut self.due);
        self.retries.retain(|_, at| *at > self.round_began);

        // Without a list or standard input it does not fail.
        let roots = &self.batch.transfer.roots;
        let found = find_inputs(roots, None, folders).unwrap_or_default();
        let mut warnings: HashSet<_> = found.unfinished_warnings(CUT_OFF_QUIET_TIME).collect();
        warnings.extend(found.warnings);
        let gone = roots.iter().filter(|root| !root.is_dir());
        warnings.extend(
            gone.map(|root| format!("{} is missing; waiting for it to reappear", root.display())),
        );

        let mut inputs = Vec::new();
        for input in found.inputs {
            match input {
                Ok(input) => {
                    warnings.extend(why_unreadable(&input));
                    inputs.push(input);
                }
                Err((_, failure)) => _ = warnings.insert(failure.to_string()),
            }
        }
        for new in warnings.difference(&self.warnings) {
            self.app.ui.message(&format!("! {}", sanitize(new)));
        }
        self.warnings = warnings;

        // A pack of an export is read back only by a command that ends.
        inputs.retain(|input| !matches!(input, Input::File(path, _) if ExportedVideo::pack_at(path).is_some()));
        (inputs, found.kept)
    }

    async fn keep_uploaded(&mut self, input: &Input) -> anyhow::Result<()> {
        let Input::File(path, sidecars) = input else { return Ok(()) };
        let Some(state) = state_of(path) else { return Ok(()) };

        let details: Vec<_> = DetailFiles::of(path).into_paths().collect();
        let tracks = sidecars.iter().map(|file| (file.path.as_path(), Companion::Track(file)));
        let companions: Vec<_> =
            tracks.chain(details.iter().map(|path| (path.as_path(), Companion::Details))).collect();

        let Some(video) = self.ledger.videos_of(&state).first().cloned() else {
            if self.is_due(path, &state) && !self.recognise(path, &state).await? {
                let beside: Vec<_> = companions.iter().map(|(path, _)| *path).collect();
                self.upload(input, state, &beside).await?;
            }
            return Ok(());
        };

        self.heal_if_damaged(path, &state).await;

        // A file may be given an earlier name again.
        if let Some(sha256) = self.ledger.sha256_of(&state).cloned()
            && self.ledger.renamed_from(&state, &sha256).is_some()
            && self.is_due(path, &state)
        {
            self.note_known(path, Sent { file: state, sha256, video: video.clone() }).await?;
        }

        for (beside, companion) in companions {
            if let Some(state) = state_of(beside)
                && !self.ledger.videos_of(&state).contains(&video)
                && self.is_due(beside, &state)
                && !self.retries.contains_key(&(state.clone(), video.clone()))
                && let Some(sha256) = sha256_of(beside).await
            {
                self.add_companion(
                    path,
                    companion,
                    Sent { file: state, sha256, video: video.clone() },
                )
                .await?;
            }
        }
        Ok(())
    }

    /// Keeps the paths of the uploaded videos, and the other files that are new and have stopped growing.
    async fn keep_files(&mut self, mut plan: KeepPlan) -> Result<(), Failure> {
        let video_of = |input: &Path| self.ledger.videos_of(&state_of(input)?).first().cloned();
        let videos = kept::videos_by_input(&plan, video_of);
        let pending = kept::retain_pending(&mut plan, &videos, |file| {
            !self.ledger.is_kept(&file.state, &file.videos) && self.is_due(&file.path, &file.state)
        });
        if pending.is_empty() {
            return Ok(());
        }

        let report = kept::keep(&plan, &videos, &self.batch.transfer, self.app).await;

        let mut done = Vec::new();
        for PendingFile { path, state, videos } in pending {
            match report.failures.first() {
                Some(failure) if !report.added.contains(&path) && !report.known.contains(&path) => {
                    self.try_later(state, failure);
                }
                _ => done.push((state, videos)),
            }
        }
        self.ledger.mark_kept(&done)
    }

    async fn heal_if_damaged(&mut self, path: &Path, state: &FileState) {
        let Some(sent) = self.ledger.sha256_of(state) else { return };
        let Some(video) = self.healer.take(sent) else { return };

        // The file may have rotted too, without a change of its date.
        let healed = if sha256_of(path).await.as_ref() == Some(sent) {
            Box::pin(healing::repair(video, path, &self.batch.transfer, self.app)).await
        } else {
            Err(Failure::new(
                ErrorCode::Integrity,
                "cannot repair the damaged video: the file has changed",
            ))
        };
        match healed {
            Ok(()) => self
                .app
                .ui
                .message(&sanitize(&format!("✓ {}: repaired its damaged video", path.display()))),
            Err(failure) => self.report(path, failure),
        }
    }

    fn is_due(&mut self, path: &Path, state: &FileState) -> bool {
        let known = self.due_before.get(state).copied();
        let first_due = || {
            // A file that cannot be read fails later, with a message.
            let is_cut_off = File::open(path).and_then(cut_off::is_cut_off).unwrap_or(false);
            Instant::now() + if is_cut_off { CUT_OFF_QUIET_TIME } else { QUIET_TIME }
        };
        let due = self.due.entry(state.clone()).or_insert_with(|| known.unwrap_or_else(first_due));
        *due <= self.round_began && !is_open_for_writing(path)
    }

    /// Notes a file whose content was sent under another name or date. Returns whether it is one.
    async fn recognise(&mut self, path: &Path, state: &FileState) -> Result<bool, Failure> {
        if self.ledger.has_size(state.size_bytes)
            && let Some(sha256) = sha256_of(path).await
            && let Some(video) = self.ledger.videos_with_content(&sha256).first().cloned()
        {
            self.note_known(path, Sent { file: state.clone(), sha256, video }).await?;
            return Ok(true);
        }
        Ok(false)
    }

    /// Notes the new place of known content. If it has moved there, its video follows first.
    async fn note_known(&mut self, path: &Path, sent: Sent) -> Result<(), Failure> {
        if let Some(from) = self.ledger.renamed_from(&sent.file, &sent.sha256) {
            let follow = rename::follow(&sent.video, &from, path, &self.batch.transfer, self.app);

            // Its video may have been purged, or be that of another account.
            if let Err(failure) = Box::pin(follow).await
                && !matches!(failure.code, ErrorCode::NotFound | ErrorCode::Denied)
            {
                self.try_later(sent.file, &failure);
                self.report(path, failure);
                return Ok(());
            }
        }
        self.ledger.add(sent)
    }

    async fn upload(
        &mut self,
        input: &Input,
        state: FileState,
        beside: &[&Path],
    ) -> anyhow::Result<()> {
        // They are looked at first, so that a change during the upload counts as new.
        let mut files = Vec::new();
        for path in beside {
            files.extend(state_of(path).zip(sha256_of(path).await));
        }

        let reporter = self.app.ui.progress_reporter();
        let outcome =
            upload_file(input, &BatchSlot::first(false), &self.batch.transfer, &reporter, self.app)
                .await;
        drop(reporter);

        // The video comes last in the ledger: without it, its companions are not looked at.
        if let Some((video, sha256)) = outcome.video_id().zip(outcome.sha256.clone()) {
            if let Some(session) = outcome.session.as_ref().filter(|session| session.asset > 0) {
                self.ledger.set_asset(video.clone(), session.asset)?;
            }
            files.push((state, sha256));
            for (file, sha256) in files {
                self.ledger.add(Sent { file, sha256, video: video.clone() })?;
            }
            delete_finished(outcome.record.as_slice());
        } else if let Some(failure) = &outcome.failure {
            self.try_later(state, failure);
        }
        self.batch.report(&outcome, false, self.app)?;
        seen_by::print_for_videos(outcome.video_id().as_slice(), self.app).await;
        Ok(())
    }

    /// Sends a file that has come later than its video, unless its content was sent before.
    async fn add_companion(
        &mut self,
        video_file: &Path,
        companion: Companion<'_>,
        sent: Sent,
    ) -> Result<(), Failure> {
        if !self.ledger.videos_with_content(&sent.sha256).contains(&sent.video) {
            match Box::pin(self.send_companion(video_file, companion, &sent.video)).await {
                Ok(added) if added.is_empty() => {}
                Ok(added) => self
                    .app
                    .ui
                    .message(&sanitize(&format!("✓ {}: added {added}", video_file.display()))),
                // Its video was purged.
                Err(failure) if failure.code == ErrorCode::NotFound => {}
                Err(failure) => {
                    self.retries.insert((sent.file, sent.video), retry_time(&failure));
                    self.report(video_file, failure);
                    return Ok(());
                }
            }
        }
        self.ledger.add(sent)
    }

    /// Returns the names of what was added.
    async fn send_companion(
        &self,
        video_file: &Path,
        companion: Companion<'_>,
        video: &str,
    ) -> Result<String, Failure> {
        let transfer = &self.batch.transfer;
        let Companion::Track(file) = companion else {
            let (found, warnings) = transfer.options.for_file(video_file, &transfer.roots);
            for warning in warnings {
                self.app.ui.message(&format!("! {}", sanitize(&warning)));
            }
            if found.is_watched {
                mark_as_watched(video, self.app).await?;
            }
            return Ok(fill_in(video, &transfer.options, &found, self.app).await?.join(", "));
        };

        let read = read_sidecars(std::slice::from_ref(file), transfer.encoding).remove(0);
        let read = read.map_err(|why| {
            Failure::new(ErrorCode::Invalid, format!("{} was not stored", file.path.display()))
                .because(why)
        })?;
        let request = v1::AddTrackRequest {
            video: video.to_owned(),
            sidecar: Some(read.message),
            ..Default::default()
        };
        let added = self.app.mutate(request, rpc!(meta.add_track)).await?;
        for warning in &added.warnings {
            print_warning(warning);
        }
        Ok(added.tracks.join(", "))
    }

    fn report(&self, video_file: &Path, mut failure: Failure) {
        failure.what = format!("{}: {}", video_file.display(), failure.what);
        print_failure(&failure, self.app.connection.color.value);
    }

    fn try_later(&mut self, state: FileState, failure: &Failure) {
        self.due.insert(state, retry_time(failure));
    }
}

fn retry_time(failure: &Failure) -> Instant {
    Instant::now() + if failure.code.is_retryable() { RETRY_SOON } else { RETRY_LATE }
}

/// A file that is empty or has gone needs no warning, since a sync leaves such files for a moment.
fn why_unreadable(input: &Input) -> Option<String> {
    let Input::File(path, _) = input else { return None };
    let failure = FileSource::open(path).err()?;
    let is_transient = matches!(failure.code, ErrorCode::NotFound | ErrorCode::MediaRejected);
    (!is_transient).then(|| failure.to_string())
}

/// `None` for a file that is still empty, or has gone.
fn state_of(path: &Path) -> Option<FileState> {
    FileSource::open(path).ok().map(|file| FileState::new(path, file.version))
}

/// `None` for a file that changes meanwhile, or cannot be read.
async fn sha256_of(path: &Path) -> Option<String> {
    let hash = FileSource::open(path).ok()?.hash_whole(|_| {}).await.ok()??;
    Some(hash.to_string())
}
