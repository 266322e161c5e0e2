//! Prints what became of each video, as a summary or as rows.

use std::collections::BTreeMap;

use vs_client::cli::print_failure;
use vs_core::{
    error::{Exit, Failure},
    text::{counted, sanitize},
};
use vsctl_backup::report::{Report, Status, VideoOutcome};
use vsctl_terminal::{
    app::{App, exit_for_batch},
    output::{
        self, human,
        schema::{Column, Schema, keys, row},
    },
};

row! {
    struct OutcomeRow(video: &VideoOutcome) {
        video_id: String = video.id.to_string(),
        title: String = video.title.clone(),
        status: &'static str = video.status.as_str(),
        /// The number of bytes that were copied or read.
        bytes: u64 = video.bytes,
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

/// Fails if the output options do not fit the rows, so call it before any work is done.
pub(super) fn begin(app: &App) -> Result<Report<'_>, Failure> {
    OUTCOMES.check(&app.style)?;
    Ok(Report::new(|VideoOutcome { id, title, status, .. }| {
        // Failures are printed at the end.
        let is_news = !matches!(
            status,
            Status::Unchanged | Status::Intact | Status::Present | Status::Failed
        );
        if app.style.is_plain() && is_news {
            app.ui.message(&format!("{:<9} {}  {}", status.as_str(), id.short(), sanitize(title)));
        }
    }))
}

/// Prints the result and the failures, and returns the exit status. `others` are failures that
/// belong to no video.
pub(super) fn finish(
    report: Report<'_>,
    verb: &str,
    others: Vec<Failure>,
    app: &App,
) -> anyhow::Result<Exit> {
    let done = listed(&report).count() - report.failures.len();

    let failures = print(report, verb, others.is_empty(), app)?;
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
pub(super) fn print(
    report: Report<'_>,
    verb: &str,
    is_rest_ok: bool,
    app: &App,
) -> anyhow::Result<Vec<Failure>> {
    if app.style.is_plain() {
        output::write_sentences(&app.style, &summary(&report, verb, is_rest_ok, app))?;
    } else {
        output::list(
            &app.style,
            &OUTCOMES,
            &Vec::from_iter(listed(&report).map(OutcomeRow::new)),
            None,
        )?;
    }
    Ok(report.failures)
}

/// Scripts take each row for a video, so a pack has one only if it has failed.
fn listed<'r>(report: &'r Report<'_>) -> impl Iterator<Item = &'r VideoOutcome> {
    report
        .videos
        .iter()
        .filter(|row| row.status == Status::Failed || !report.packs.contains(&row.id))
}

/// A line such as `✓ 3 videos, 1 added, 2 unchanged; 1.0 GiB copied`.
fn summary(report: &Report<'_>, verb: &str, is_rest_ok: bool, app: &App) -> String {
    let mark = if app.dry_run {
        "plan:"
    } else if report.failures.is_empty() && is_rest_ok {
        "✓"
    } else {
        "✗"
    };

    // The words are the keys, so the counts are in alphabetical order.
    let mut counts = BTreeMap::<&str, u64>::new();
    for row in listed(report) {
        *counts.entry(row.status.as_str()).or_default() += 1;
    }
    let counts: String =
        counts.iter().map(|(status, count)| format!(", {count} {status}")).collect();

    let packs = report.videos.iter().filter(|row| report.packs.contains(&row.id)).count();
    let mut videos = counted(report.videos.len() - packs, "video");
    videos.extend((packs > 0).then_some(" and other files"));

    let bytes = human::bytes(&app.style, report.videos.iter().map(|row| row.bytes).sum());
    format!("{mark} {videos}{counts}; {bytes} {verb}\n")
}
