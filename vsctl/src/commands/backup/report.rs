//! What became of each video in a run.

use std::collections::BTreeMap;

use vs_client::cli::print_failure;
use vs_core::{
    error::{Exit, Failure},
    id::VideoId,
    text::{counted, sanitize},
};

use crate::{
    app::{App, exit_for_batch},
    output::{
        self, human,
        schema::{Column, Schema, keys, row},
    },
};

row! {
    struct OutcomeRow(id: VideoId, title: &str, status: &'static str, bytes: u64) {
        video_id: String = id.to_string(),
        title: String = title.to_owned(),
        status: &'static str = status,
        /// The number of bytes that were copied or read.
        bytes: u64 = bytes,
    }
}

static OUTCOMES: Schema = Schema {
    id: "video_id",
    keys: keys::<OutcomeRow>,
    columns: &[
        Column::text("video_id", "VIDEO"),
        Column::text("status", "STATUS").essential(),
        Column::bytes("bytes", "SIZE"),
        Column::text("title", "TITLE").essential().elastic(),
    ],
};

/// What a run did with a video, or found out about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Status {
    /// `create`: the backup had no readable record of it.
    Added,
    /// `create`: its record has changed, or a file was copied again.
    Updated,
    /// `create`: the backup had all of it.
    Unchanged,
    /// `create`: it has left the library, and stays in the backup.
    Removed,
    /// `create`: it has left the library, and was deleted from the backup.
    Pruned,
    /// `verify`: all its files match their SHA-256.
    Intact,
    /// `restore`: it was missing from the library, and was uploaded.
    Restored,
    /// `restore`: it was damaged in the library, and was uploaded again.
    Repaired,
    /// `restore`: it got tracks, an owner or viewers that an earlier restore had left out.
    Completed,
    /// `restore`: it got the details, tracks or messages of another time.
    Reset,
    /// `extract`: files of it were written.
    Extracted,
    /// `restore`: the library has it already. `extract`: the folder has.
    Present,
    /// `restore`: the library has it in the trash, where it stays.
    Trashed,
    /// Any command: an error is reported for it at the end of the run.
    Failed,
}

impl Status {
    /// The word that is printed, in every output format.
    fn as_str(self) -> &'static str {
        match self {
            Self::Added => "added",
            Self::Updated => "updated",
            Self::Unchanged => "unchanged",
            Self::Removed => "removed",
            Self::Pruned => "pruned",
            Self::Intact => "ok",
            Self::Restored => "restored",
            Self::Repaired => "repaired",
            Self::Completed => "completed",
            Self::Reset => "reset",
            Self::Extracted => "extracted",
            Self::Present => "present",
            Self::Trashed => "trashed",
            Self::Failed => "failed",
        }
    }

    /// Whether the video gets a line while the command runs. Failures are printed at the end.
    fn is_worth_a_line(self) -> bool {
        !matches!(self, Self::Unchanged | Self::Intact | Self::Present | Self::Failed)
    }
}

/// What became of one video.
#[derive(Clone, Copy, Debug)]
pub(super) struct Outcome {
    pub(super) status: Status,
    /// The bytes that were copied, read or uploaded.
    pub(super) bytes: u64,
}

impl Outcome {
    /// For a video of which no file was transferred.
    pub(super) fn without_bytes(status: Status) -> Self {
        Self { status, bytes: 0 }
    }
}

/// Collects the outcomes of a run, and prints them as a summary or as rows.
#[derive(Debug)]
pub(super) struct Report<'a> {
    app: &'a App,
    rows: Vec<OutcomeRow>,
    failures: Vec<Failure>,
}

impl<'a> Report<'a> {
    /// Fails if the output options do not fit the rows, so call it before any work is done.
    pub(super) fn new(app: &'a App) -> Result<Self, Failure> {
        OUTCOMES.check(&app.style)?;
        Ok(Self { app, rows: Vec::new(), failures: Vec::new() })
    }

    /// Notes what became of a video. A failure is kept for the end, with the video's name in it.
    pub(super) fn add(&mut self, id: VideoId, title: &str, outcome: Result<Outcome, Failure>) {
        let Outcome { status, bytes } = match outcome {
            Ok(outcome) => outcome,
            Err(failure) => {
                let what = format!("{title} ({}): {}", id.short(), failure.what);
                self.failures.push(Failure { what, ..failure });
                Outcome::without_bytes(Status::Failed)
            }
        };

        let word = status.as_str();
        if self.app.style.is_plain() && status.is_worth_a_line() {
            self.app.print_message(&format!("{word:<9} {}  {}", id.short(), sanitize(title)));
        }
        self.rows.push(OutcomeRow::new(id, title, word, bytes));
    }

    /// Notes a failure for each record that cannot be read. Their titles are unknown.
    pub(super) fn add_unreadable(&mut self, unreadable: &BTreeMap<VideoId, Failure>) {
        for (id, failure) in unreadable {
            self.add(*id, "a video", Err(failure.clone()));
        }
    }

    pub(super) fn has_failures(&self) -> bool {
        !self.failures.is_empty()
    }

    /// Prints the result and the failures, and returns the exit status. `others` are failures that
    /// belong to no video.
    pub(super) fn finish(self, verb: &str, others: Vec<Failure>) -> anyhow::Result<Exit> {
        let app = self.app;
        let done = self.rows.len() - self.failures.len();

        let failures = self.print(verb, others.is_empty())?;
        for failure in &others {
            print_failure(failure, app.connection.color.value);
        }

        match (exit_for_batch(failures, done, app)?, others.first()) {
            (Exit::Ok, Some(other)) => Ok(other.code.exit_status()),
            (exit, _) => Ok(exit),
        }
    }

    /// Prints the result, and returns the failures without printing them. `verb` says what was done
    /// with the bytes. `is_rest_ok` is false if something other than a video is wrong.
    pub(super) fn print(self, verb: &str, is_rest_ok: bool) -> anyhow::Result<Vec<Failure>> {
        if self.app.style.is_plain() {
            output::write_sentences(&self.app.style, &self.summary(verb, is_rest_ok))?;
        } else {
            output::list(&self.app.style, &OUTCOMES, &self.rows, None)?;
        }
        Ok(self.failures)
    }

    /// A line such as `✓ 3 videos, 1 added, 2 unchanged; 1.0 GiB copied`.
    fn summary(&self, verb: &str, is_rest_ok: bool) -> String {
        let mark = if self.app.dry_run {
            "plan:"
        } else if self.failures.is_empty() && is_rest_ok {
            "✓"
        } else {
            "✗"
        };

        // The words are the keys, so the counts are in alphabetical order.
        let mut counts = BTreeMap::<&str, u64>::new();
        for row in &self.rows {
            *counts.entry(row.status).or_default() += 1;
        }
        let counts: String =
            counts.iter().map(|(status, count)| format!(", {count} {status}")).collect();

        let videos = counted(self.rows.len(), "video");
        let bytes = human::bytes(&self.app.style, self.rows.iter().map(|row| row.bytes).sum());
        format!("{mark} {videos}{counts}; {bytes} {verb}\n")
    }
}
