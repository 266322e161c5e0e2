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
use vsctl_transfer::upload::one_file::UploadOutcome;

use super::{entry::Source, work_dir::Pending, yt_dlp::RunOutcome};
use crate::commands::{
    access::seen_by,
    upload::{batch::is_written_at_the_end, outcome::summary},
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
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "snake_case")]
enum Status {
    Imported,
    /// The library had the same bytes already.
    Duplicate,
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

#[derive(Debug)]
pub(super) struct Report<'a> {
    app: &'a App,
    rows: Vec<ImportRow>,
    /// The videos of the addresses that the library has now, new or not.
    present: HashSet<String>,
    /// The sources of those that are not wanted.
    left_out: HashSet<String>,
    /// What yt-dlp has warned of where it has failed.
    warnings: Vec<String>,
}

impl<'a> Report<'a> {
    pub(super) fn new(app: &'a App) -> Result<Self, Failure> {
        IMPORTS.check(&app.style)?;
        Ok(Self {
            app,
            rows: Vec::new(),
            present: HashSet::new(),
            left_out: HashSet::new(),
            warnings: Vec::new(),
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
        for warning in &outcome.warnings {
            self.app.ui.message(&sanitize(&format!("! {title}: {warning}")));
        }
        self.add(ImportRow {
            url: pending.url.clone(),
            status,
            video_id: session.map(|session| session.video.clone()).filter(|id| !id.is_empty()),
            title: Some(title.clone()),
            source: Some(source.line()),
            bytes: outcome.bytes,
            error: outcome.failure.as_ref().map(ToString::to_string),
        })
    }

    pub(super) fn add_ending(
        &mut self,
        url: &str,
        RunOutcome { errors, warnings, .. }: RunOutcome,
    ) -> anyhow::Result<()> {
        if !errors.is_empty() {
            self.warnings.extend(warnings);
        }
        errors.into_iter().try_for_each(|error| self.add_failure(url, error))
    }

    pub(super) fn add_present(&mut self, videos: &[String]) {
        self.present.extend(videos.iter().cloned());
    }

    pub(super) fn add_left_out(&mut self, sources: impl Iterator<Item = Source>) {
        self.left_out.extend(sources.map(|source| source.line()));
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
                    "✓ the playlist {name} has {}",
                    counted(videos, "video")
                )));
            }
            Err(failure) => {
                self.add_failure(url, format!("its playlist is not complete: {failure}"))?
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
            OutputFormat::Name => row.status != Status::Failed,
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
        let Self { app, rows, mut present, left_out, warnings } = self;
        if is_written_at_the_end(app) {
            output::list(&app.style, &IMPORTS, &rows, None)?;
        }

        let imported: Vec<_> = rows
            .iter()
            .filter(|row| row.status == Status::Imported)
            .filter_map(|row| row.video_id.clone())
            .collect();
        imported.iter().for_each(|id| _ = present.remove(id));
        let reason_of = |row: &ImportRow| {
            Some(format!("{}: {}", row.title.as_ref().unwrap_or(&row.url), row.error.as_ref()?))
        };
        let reasons: Vec<_> = rows.iter().filter_map(reason_of).collect();

        if !app.dry_run && (outcome.is_ok() || !rows.is_empty()) {
            let failed = if reasons.is_empty() {
                String::new()
            } else {
                format!(", {} failed", reasons.len())
            };
            app.ui.message(&format!(
                "{} imported, {} already in the library{failed}",
                imported.len(),
                present.len()
            ));
            seen_by::print_for_videos(&imported, app).await;
        }
        if !left_out.is_empty() {
            let videos = counted(left_out.len(), "video");
            let see = "see `vsctl trash` and `--again`";
            app.ui.message(&format!(
                "  left out {videos} that you have trashed, purged or archived; {see}"
            ));
        }
        for warning in &warnings {
            app.ui.message(&sanitize(&format!("! yt-dlp: {warning}")));
        }

        if outcome.is_err() {
            reasons.iter().for_each(|reason| app.ui.message(&sanitize(&format!("! {reason}"))));
        }
        outcome?;
        if reasons.is_empty() {
            return Ok(Exit::Ok);
        }

        let failure = if imported.is_empty() && present.is_empty() {
            Failure::new(ErrorCode::NotFetched, "nothing was imported")
        } else {
            Failure::new(ErrorCode::Partial, "not everything was imported")
        };
        Err(reasons.into_iter().fold(failure, Failure::because).into())
    }
}
