//! Prints what a verification has found.

use vs_core::text::sanitize;
use vs_json::values::non_empty;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys, row},
    },
};

use super::{
    advice,
    verdict::{Finding, Verdict},
};

row! {
    struct FileRow(finding: &Finding<'_>) {
        path: String = finding.path().display().to_string(),
        state: &'static str = finding.state_name(),
        /// Whether it is intact, and has enough copies.
        safe: bool = finding.is_safe(),
        bytes: Option<u64> = finding.content().map(|(bytes, _)| bytes),
        sha256: Option<String> = finding.content().map(|(_, sha256)| sha256.to_string()),
        /// Those in the library, and in as many backups as were needed.
        copies: u32 = finding.counted.copies(),
        /// The backups that it was read from.
        backups: Vec<String> = finding.counted.backups().map(|backup| backup.name.clone()).collect(),
        /// The id under which its bytes are stored, for `vsctl chunk ls`.
        stored_in: Option<String> = finding.check().and_then(|check| non_empty(&check.holder)),
        note: Option<String> = finding.note(),
        /// The account that holds it, if that is not yours.
        owner: Option<String> = finding.check().and_then(|check| non_empty(&check.owner)),
    }
}

pub(super) static FILES: Schema = Schema {
    id: "path",
    keys: keys::<FileRow>,
    columns: &[
        Column::text("path", "PATH").elastic(),
        Column::text("state", "STATE").essential(),
        Column::text("copies", "COPIES"),
        Column::bytes("bytes", "SIZE"),
        Column::text("sha256", "SHA256").wide(),
    ],
};

/// Prints the files, then the `notes` and the advice, and last the answer.
pub(super) fn print(
    verdict: &Verdict<'_>,
    notes: Vec<String>,
    answer: &str,
    app: &App,
) -> anyhow::Result<()> {
    if app.style.is_plain() {
        let lines = verdict.findings().filter_map(|finding| finding.line());
        output::write(&lines.map(|line| sanitize(&line) + "\n").collect::<String>())?;
    } else {
        let rows = Vec::from_iter(verdict.findings().map(|finding| FileRow::new(&finding)));
        output::list(&app.style, &FILES, &rows, None)?;
    }

    for line in notes.into_iter().chain(advice::lines(verdict)) {
        app.ui.message(&sanitize(&line));
    }

    let summary = sanitize(answer);
    if app.style.is_plain() {
        return output::write_sentences(&app.style, &format!("{summary}\n"));
    }
    app.ui.message(&summary);
    Ok(())
}
