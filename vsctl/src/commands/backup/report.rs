//! What became of each video in a run.

use std::collections::BTreeMap;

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
        /// Those that were copied or read.
        bytes: u64 = bytes,
    }
}

static OUTCOMES: Schema = Schema {
    id: "video_id",
    keys: keys::<OutcomeRow>,
    columns: &[
        Column::text("video_id", "VIDEO"),
        Column::text("status", "STATUS"),
        Column::bytes("bytes", "SIZE"),
        Column::text("title", "TITLE"),
    ],
};

/// Its status, and the bytes that were copied or read.
pub(super) type Outcome = Result<(&'static str, u64), Failure>;

#[derive(Debug)]
pub(super) struct Report<'a> {
    app: &'a App,
    rows: Vec<OutcomeRow>,
    failures: Vec<Failure>,
}

impl<'a> Report<'a> {
    pub(super) fn new(app: &'a App) -> Result<Self, Failure> {
        OUTCOMES.check(&app.style).map(|()| Self { app, rows: Vec::new(), failures: Vec::new() })
    }

    pub(super) fn add(&mut self, id: VideoId, title: &str, outcome: Outcome) {
        let (status, bytes) = outcome.unwrap_or_else(|failure| {
            self.failures.push(Failure {
                what: format!("{title} ({}): {}", id.short(), failure.what),
                ..failure
            });
            ("failed", 0)
        });
        if self.app.style.is_plain() && !matches!(status, "unchanged" | "ok" | "present" | "failed")
        {
            self.app.print_message(&format!("{status:<9} {}  {}", id.short(), sanitize(title)));
        }
        self.rows.push(OutcomeRow::new(id, title, status, bytes));
    }

    pub(super) fn has_failures(&self) -> bool {
        !self.failures.is_empty()
    }

    pub(super) fn finish(self, verb: &str) -> anyhow::Result<Exit> {
        let (app, done) = (self.app, self.rows.len() - self.failures.len());
        exit_for_batch(self.print(verb)?, done, app)
    }

    /// `verb` says what was done with the bytes. Returns the failures.
    pub(super) fn print(self, verb: &str) -> anyhow::Result<Vec<Failure>> {
        let Self { app, rows, failures } = self;
        let mut counts = BTreeMap::<_, u64>::new();
        rows.iter().for_each(|row| *counts.entry(row.status).or_default() += 1);
        let counts: String =
            counts.iter().map(|(status, count)| format!(", {count} {status}")).collect();
        let mark = match () {
            () if app.dry_run => "plan:",
            () if failures.is_empty() => "✓",
            () => "✗",
        };
        let bytes = human::bytes(&app.style, rows.iter().map(|row| row.bytes).sum());
        if app.style.is_plain() {
            output::write(&format!(
                "{mark} {}{counts}; {bytes} {verb}\n",
                counted(rows.len(), "video")
            ))
        } else {
            output::list(&app.style, &OUTCOMES, &rows, None)
        }?;
        Ok(failures)
    }
}
