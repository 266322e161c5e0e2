//! What an import prints: a line for each video as it is stored, and a summary with the reasons of all failures.

use std::collections::HashSet;

use vs_client::cli::OutputFormat;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize},
};
use vs_wire::v1;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys},
    },
};
use vsctl_transfer::upload::transfer::UploadOutcome;

use super::{
    entry::{Entry, Source},
    entry_status::EntryStatus,
    refresh::Completion,
    work_dir::Pending,
    yt_dlp::RunOutcome,
};
use crate::commands::{
    access::seen_by,
    upload::{batch::is_written_at_the_end, outcome::summary, warning::print_warning},
};

/// What has become of one video, or of an address that has failed.
#[derive(Debug, Default, serde::Serialize)]
struct ImportRow {
    url: String,
    status: Status,
    video_id: Option<String>,
    title: Option<String>,
    /// As a line of yt-dlp's archive file.
    source: Option<String>,
    bytes: u64,
    error: Option<String>,
    /// Why it is not available.
    reason: Option<&'static str>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "snake_case")]
enum Status {
    Imported,
    /// The library had the same bytes already.
    Duplicate,
    Unavailable,
    #[default]
    Failed,
}

static IMPORTS: Schema = Schema {
    id: "video_id",
    keys: keys::<ImportRow>,
    columns: &[
        Column::text("status", "STATUS"),
        Column::text("video_id", "VIDEO"),
        Column::text("title", "TITLE").essential().elastic(),
        Column::bytes("bytes", "SIZE"),
        Column::text("error", "ERROR").essential().elastic(),
    ],
};

const REMARKS_MAX: usize = 50;

#[derive(Debug)]
pub(super) struct Report<'a> {
    app: &'a App,
    rows: Vec<ImportRow>,
    /// The videos that this run has imported or refreshed.
    fresh: HashSet<String>,
    /// The imported videos whose entry has not been counted yet.
    uncounted: HashSet<String>,
    counts: Counts,
    /// A line for each entry that was left out or is not available, but for those that are not wanted.
    remarks: Vec<String>,
    /// The warnings that were shown.
    warnings: HashSet<String>,
}

/// How many entries had each status. Those that were imported or have failed are rows.
#[derive(Debug, Default)]
struct Counts {
    known: usize,
    unwanted: usize,
    otherwise_left_out: usize,
    not_tried: usize,
}

impl<'a> Report<'a> {
    pub(super) fn new(app: &'a App) -> Result<Self, Failure> {
        IMPORTS.check(&app.style)?;
        Ok(Self {
            app,
            rows: Vec::new(),
            fresh: HashSet::new(),
            uncounted: HashSet::new(),
            counts: Counts::default(),
            remarks: Vec::new(),
            warnings: HashSet::new(),
        })
    }

    pub(super) fn add_upload(
        &mut self,
        pending: &Pending,
        source: &Source,
        outcome: &UploadOutcome,
    ) -> anyhow::Result<()> {
        let title = &pending.entry.title.0;
        let session = outcome.session.as_ref();
        let status = match session {
            _ if outcome.failure.is_some() => Status::Failed,
            Some(session) if session.deduplicated => Status::Duplicate,
            _ => Status::Imported,
        };

        if status != Status::Failed && self.app.style.is_plain() {
            output::write_sentences(
                &self.app.style,
                &format!("{}\n", summary(outcome, &self.app.style)),
            )?;
        }
        if status == Status::Imported {
            self.fresh.extend(outcome.video_id());
            self.uncounted.extend(outcome.video_id());
        }
        for warning in &outcome.warnings {
            print_warning(&format!("{title}: {warning}"));
        }
        self.add(ImportRow {
            url: pending.url.clone(),
            status,
            video_id: session.map(|session| session.video.clone()).filter(|id| !id.is_empty()),
            title: Some(title.clone()),
            source: Some(source.line()),
            bytes: outcome.bytes,
            reason: None,
            error: outcome.failure.as_ref().map(ToString::to_string),
        })
    }

    pub(super) fn add_ending(&mut self, url: &str, outcome: RunOutcome) -> anyhow::Result<()> {
        for warning in &outcome.warnings {
            self.warn_once(&format!("yt-dlp: {warning}"));
        }
        outcome
            .errors
            .into_iter()
            .chain(outcome.fatal_warnings)
            .try_for_each(|error| self.add_failure(url, error))
    }

    /// Counts one entry of a list.
    pub(super) fn add_status(
        &mut self,
        url: &str,
        entry: &Entry,
        status: &EntryStatus,
    ) -> anyhow::Result<()> {
        let title = &entry.title.0;
        let row = ImportRow {
            url: url.to_owned(),
            title: Some(title.clone()),
            source: entry.final_source().map(|source| source.line()),
            ..ImportRow::default()
        };
        match status {
            EntryStatus::Stored(video) => {
                self.counts.known += usize::from(!self.uncounted.remove(video))
            }
            EntryStatus::Unwanted => self.counts.unwanted += 1,
            EntryStatus::PerhapsPurged => {
                self.leave_out(title, "it may have been purged; use `--again` to fetch it")
            }
            EntryStatus::Filtered => {
                self.leave_out(title, "filtered out by yt-dlp; check its options")
            }
            EntryStatus::NotTried => self.counts.not_tried += 1,
            EntryStatus::Rejected => {}
            EntryStatus::Failed(error) => {
                self.add(ImportRow { error: Some(error.clone()), ..row })?
            }
            EntryStatus::Unavailable(state) => {
                self.remarks.push(format!("not available: {title}: {}", state.reason()));
                self.add(ImportRow {
                    status: Status::Unavailable,
                    reason: Some(state.reason()),
                    ..row
                })?;
            }
        }
        Ok(())
    }

    fn leave_out(&mut self, title: &str, why: &str) {
        self.counts.otherwise_left_out += 1;
        self.remarks.push(format!("skipped: {title}: {why}"));
    }

    pub(super) fn is_fresh(&self, video: &str) -> bool {
        self.fresh.contains(video)
    }

    pub(super) fn add_completion(
        &mut self,
        url: &str,
        entry: &Entry,
        video: &str,
        completed: Result<Completion, Failure>,
    ) -> anyhow::Result<()> {
        let title = &entry.title.0;
        self.fresh.insert(video.to_owned());
        let Completion { added, warnings } = match completed {
            Ok(completion) => completion,
            Err(failure) if failure.code.is_retryable() => return Err(failure.into()),
            Err(failure) => {
                return self.add_failure(url, format!("{title} was not refreshed: {failure}"));
            }
        };

        if !added.is_empty() {
            self.app.ui.message(&sanitize(&format!("✓ {title}: added {}", added.join(", "))));
        }
        for warning in warnings {
            self.warn_once(&format!("{title}: {warning}"));
        }
        Ok(())
    }

    pub(super) fn add_missing_subtitles(&mut self, entry: &Entry, failures: &[String]) {
        for why in failures {
            self.warn_once(&format!("{}: {why}; use `--refresh` to retry", entry.title.0));
        }
    }

    pub(super) fn warn_once(&mut self, warning: &str) {
        if self.warnings.insert(warning.to_owned()) {
            self.app.ui.message(&format!("! {}", sanitize(warning)));
        }
    }

    pub(super) fn add_playlist(
        &mut self,
        url: &str,
        completed: Result<Option<v1::Playlist>, Failure>,
    ) -> anyhow::Result<()> {
        match completed {
            Ok(None) => {}
            Ok(Some(v1::Playlist { name, videos, .. })) => {
                self.app.ui.message(&sanitize(&format!(
                    "✓ playlist {name} has {}",
                    counted(videos, "video")
                )));
            }
            Err(failure) => {
                self.add_failure(url, format!("the playlist is incomplete: {failure}"))?
            }
        }
        Ok(())
    }

    pub(super) fn add_failure(&mut self, url: &str, error: String) -> anyhow::Result<()> {
        self.add(ImportRow { url: url.to_owned(), error: Some(error), ..ImportRow::default() })
    }

    fn add(&mut self, row: ImportRow) -> anyhow::Result<()> {
        let is_printed_now = match self.app.style.format {
            OutputFormat::Jsonl => true,
            OutputFormat::Name => matches!(row.status, Status::Imported | Status::Duplicate),
            _ => false,
        };
        if is_printed_now {
            output::append(&self.app.style, &IMPORTS, &[&row])?;
        }
        self.rows.push(row);
        Ok(())
    }

    /// `outcome` is an error if the import was stopped before its end.
    pub(super) async fn finish(self, outcome: anyhow::Result<()>) -> anyhow::Result<Exit> {
        let Self { app, rows, counts, .. } = &self;
        if is_written_at_the_end(app) {
            output::list(&app.style, &IMPORTS, rows, None)?;
        }

        let imported: Vec<_> = rows
            .iter()
            .filter(|row| row.status == Status::Imported)
            .filter_map(|row| row.video_id.clone())
            .collect();

        let reason_of = |row: &ImportRow| {
            Some(format!("{}: {}", row.title.as_ref().unwrap_or(&row.url), row.error.as_ref()?))
        };
        let reasons: Vec<_> = rows.iter().filter_map(reason_of).collect();

        if !app.dry_run && (outcome.is_ok() || !rows.is_empty()) {
            self.print_summary(imported.len());
            seen_by::print_for_videos(&imported, app).await;
        }
        if outcome.is_err() {
            reasons.iter().for_each(|reason| app.ui.message(&sanitize(&format!("! {reason}"))));
        }
        outcome?;
        if reasons.is_empty() {
            return Ok(Exit::Ok);
        }

        let failure = if imported.is_empty() && counts.known == 0 {
            Failure::new(ErrorCode::NotFetched, "nothing was imported")
        } else {
            Failure::new(ErrorCode::Partial, "not everything was imported")
        };
        Err(reasons.into_iter().fold(failure, Failure::because).into())
    }

    /// Prints counts that add up to the listed entries, and names those that are not in the library.
    fn print_summary(&self, imported: usize) {
        let Counts { known, unwanted, otherwise_left_out, not_tried } = self.counts;
        let of_entries = |status| {
            self.rows.iter().filter(|row| row.status == status && row.title.is_some()).count()
        };
        let further = [
            (of_entries(Status::Unavailable), "not available"),
            (unwanted + otherwise_left_out, "skipped"),
            (of_entries(Status::Failed), "failed"),
            (not_tried, "not tried"),
        ];

        let mut summary = format!("{imported} imported, {known} already in the library");
        for (count, what) in further.into_iter().filter(|(count, _)| *count > 0) {
            summary += &format!(", {count} {what}");
        }
        if unwanted > 0 {
            let videos = counted(unwanted, "video");
            summary += &format!(
                "\n  skipped {videos} that you trashed, purged or archived; see `vsctl trash` and `--again`"
            );
        }
        for remark in self.remarks.iter().take(REMARKS_MAX) {
            summary += &format!("\n  {}", sanitize(remark));
        }
        if self.remarks.len() > REMARKS_MAX {
            summary += &format!("\n  and {} more", self.remarks.len() - REMARKS_MAX);
        }
        self.app.ui.message(&summary);
    }
}
