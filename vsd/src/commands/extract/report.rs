//! What `vsd extract` prints: its progress, a line for each video, and a summary that sets its exit code.

use std::{
    collections::HashSet,
    io::{self, Write},
    path::{Path, PathBuf},
    sync::Mutex,
    time::Duration,
};

use indicatif::{ProgressBar, ProgressStyle};
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    sync::lock,
    text::{counted, sanitize, shell_quote_path},
    unit::human_bytes,
};
use vs_export::folder::Exporting;
use vsd_base::system::print;

use super::found_video::{FoundVideo, VideoState};

const TICK: Duration = Duration::from_millis(200);

/// What has become of one video.
#[derive(Debug)]
pub(super) enum Outcome {
    Written(PathBuf),
    /// An earlier run has written it.
    Present,
    /// Something of it is lost. The sentences say what, and where the rest is.
    Incomplete(Vec<String>),
    /// Its chunks are in the tier of this name.
    InTier(String),
    /// There is nothing to write: it is a stream that has not begun, or it was purged and is gone.
    Skipped,
}

impl Outcome {
    /// Turns the failure of one video into its outcome. Only a full disk ends the run.
    pub(super) fn of(written: Result<Self, Failure>) -> Result<Self, Failure> {
        match written {
            Err(failure) if failure.code != ErrorCode::NoSpace => {
                Ok(Self::Incomplete([vec![failure.what], failure.why].concat()))
            }
            written => written,
        }
    }
}

#[derive(Debug, Default)]
struct Totals {
    /// Whether the files of a pack were written, or were there.
    has_other_files: bool,
    written: u64,
    present: u64,
    /// Those of the whole videos that were made private, because they are not listed in the library.
    unlisted: u64,
    incomplete: HashSet<VideoId>,
    in_tier: HashSet<VideoId>,
    gone: u64,
    /// What could not be read at all, and may have further videos.
    unread: Vec<Failure>,
    /// The length of the videos that are done with.
    done_bytes: u64,
}

#[derive(Debug)]
pub(super) struct Report {
    is_dry_run: bool,
    /// It is drawn only on a terminal.
    bar: ProgressBar,
    totals: Mutex<Totals>,
}

impl Report {
    pub(super) fn new(is_dry_run: bool) -> Self {
        let bar = ProgressBar::new_spinner();
        bar.enable_steady_tick(TICK);
        Self { is_dry_run, bar, totals: Mutex::default() }
    }

    pub(super) fn show_activity(&self, what: &str) {
        self.bar.set_message(sanitize(what));
    }

    /// Turns the spinner into a bar over so many bytes.
    pub(super) fn begin(&self, total_bytes: u64) {
        let template =
            "{bar:20} {percent:>3}% {binary_bytes_per_sec:>12} {eta:>4} left  {wide_msg}";
        self.bar.set_style(ProgressStyle::with_template(template).expect("the template is valid"));
        self.bar.set_length(total_bytes);
    }

    pub(super) fn advance(&self, bytes: u64) {
        self.bar.inc(bytes);
    }

    pub(super) fn add(&self, video: &FoundVideo, outcome: &Outcome) -> Result<(), Failure> {
        let mut totals = lock(&self.totals);
        totals.done_bytes += video.file_bytes;
        self.bar.set_position(totals.done_bytes);

        let name = format!("{} ({})", video.record.naming().title, video.id().short());
        let videos = u64::from(!video.record.is_pack());
        match outcome {
            Outcome::Written(path) => {
                totals.written += videos;
                let mark = if self.is_dry_run { "plan: write" } else { "✓" };
                let line = sanitize(&format!("{mark} {}", path.display()));
                self.bar.suspend(|| print(&format!("{line}\n")))?;
            }
            Outcome::Present => totals.present += videos,
            Outcome::Incomplete(faults) => {
                totals.incomplete.insert(video.id());
                self.message(&format!("! {name} is incomplete"));
                faults.iter().for_each(|fault| self.message(&format!("  {fault}")));
            }
            Outcome::InTier(tier) => {
                totals.in_tier.insert(video.id());
                self.message(&format!("! {name} is in tier {tier}, and not on these disks"));
            }
            Outcome::Skipped => totals.gone += u64::from(video.state == VideoState::Purged),
        }

        let is_whole = matches!(outcome, Outcome::Written(_) | Outcome::Present);
        totals.has_other_files |= is_whole && videos == 0;
        totals.unlisted += videos * u64::from(is_whole && video.state != VideoState::Listed);
        Ok(())
    }

    /// Notes a file or a journal that was left out.
    pub(super) fn add_unread(&self, failure: Failure) {
        self.message(&format!("! {}: {}", failure.what, failure.why.join(": ")));
        lock(&self.totals).unread.push(failure);
    }

    pub(super) fn failed_videos(&self) -> HashSet<VideoId> {
        let totals = lock(&self.totals);
        &totals.incomplete | &totals.in_tier
    }

    /// Prints the summary. Fails unless the export has everything that the disks have. `upload_flags` are those that
    /// an upload of the folder needs.
    pub(super) fn finish(
        &self,
        root: &Path,
        unnamed_bytes: u64,
        upload_flags: &str,
    ) -> Result<(), Failure> {
        self.bar.finish_and_clear();
        let totals = lock(&self.totals);

        let mut videos = counted(totals.written + totals.present, "video");
        videos.extend(totals.has_other_files.then_some(" and other files"));
        let verb = if self.is_dry_run { "would extract" } else { "extracted and verified" };
        let mut summary = format!("{verb} {videos} to {}", root.display());
        if totals.present > 0 {
            summary += &format!(", including {} from an earlier run", totals.present);
        }
        print(&format!("{}\n", sanitize(&summary)))?;

        if totals.unlisted > 0 {
            let videos = counted(totals.unlisted, "video");
            self.message(&format!(
                "note: trashed, purged and given-up videos are private ({videos})"
            ));
        }
        if totals.gone > 0 {
            self.message(&format!(
                "note: the chunks of {} are gone",
                counted(totals.gone, "purged video")
            ));
        }
        if self.is_dry_run {
            self.message("note: a dry run finds missing chunks, but not damaged ones");
        }

        check_complete(&totals, unnamed_bytes)?;
        if !self.is_dry_run && (totals.written + totals.present > 0 || totals.has_other_files) {
            self.message(&format!(
                "hint: add them to a library with `vsctl upload -r {}{upload_flags}`",
                shell_quote_path(root)
            ));
        }
        Ok(())
    }
}

fn check_complete(totals: &Totals, unnamed_bytes: u64) -> Result<(), Failure> {
    let mut failure = Failure::new(ErrorCode::Partial, "not everything was extracted");
    if !totals.in_tier.is_empty() {
        failure = failure
            .because(format!("{} in a tier", counted(totals.in_tier.len(), "video")))
            .hint("to get videos from a tier, recover the library with `vsd recover --from-disks`");
    }
    if !totals.incomplete.is_empty() {
        failure =
            failure.because(format!("{} incomplete", counted(totals.incomplete.len(), "video")));
    }
    if unnamed_bytes > 0 {
        let bytes = human_bytes(unnamed_bytes);
        failure = failure.because(format!(
            "{bytes} of chunks belong to uploads that these journals do not know, or not to their end"
        ));
    }
    if !totals.incomplete.is_empty() || unnamed_bytes > 0 {
        failure = failure.hint("keep the disks; if the library has other chunk directories, add them and run this again");
    }

    // A missing key or permission may explain all the rest, so its hint counts.
    for unread in &totals.unread {
        failure = failure.because(&unread.what);
        failure.hint = unread.hint.clone().or(failure.hint);
    }
    if failure.why.is_empty() { Ok(()) } else { Err(failure) }
}

impl Exporting for Report {
    fn is_dry_run(&self) -> bool {
        self.is_dry_run
    }

    fn message(&self, text: &str) {
        // A message that cannot be shown must not end the extraction.
        let _ = self.bar.suspend(|| writeln!(io::stderr(), "{}", sanitize(text)));
    }
}

impl Drop for Report {
    fn drop(&mut self) {
        self.bar.finish_and_clear();
    }
}
