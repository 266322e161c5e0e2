//! What an upload says of the files that are no videos.

use std::{
    collections::HashSet,
    path::{Path, PathBuf},
};

use vs_client::cli::print_failure;
use vs_core::{
    error::{ErrorCode, Failure},
    text::{counted, sanitize, shell_quote_path},
};
use vsctl_terminal::app::App;
use vsctl_transfer::{
    scan::{skipped::SkippedFiles, unreadable::ReadFault},
    upload::{cards::PlacedCard, keep::KeepReport},
};

/// Returns a count such as `8 other files kept (2 of them were already)`, or `None` if no file counts.
pub(super) fn count_text(report: &KeepReport, counts: impl Fn(&Path) -> bool) -> Option<String> {
    let added = report.added.iter().filter(|path| counts(path)).count();
    let known = report.known.iter().filter(|path| counts(path)).count();

    match (added, known) {
        (0, 0) => None,
        (_, 0) => Some(format!("{} kept", counted(added, "other file"))),
        (0, _) => Some(format!("{} already kept", counted(known, "other file"))),
        _ => Some(format!("{} kept, {known} already kept", counted(added, "other file"))),
    }
}

/// Names each companion, so that nothing goes along with a single video unnoticed.
pub(super) fn print_companions(report: &KeepReport, app: &App) {
    for path in report.added.union(&report.known) {
        app.ui.message(&sanitize(&format!("  kept with it: {}", path.display())));
    }
}

pub(super) fn print_problems(report: &KeepReport, app: &App) {
    let verb = if app.dry_run { "would replace" } else { "replaced" };
    report.replaced.iter().for_each(|path| app.ui.message(&format!("  {verb} {path}")));
    if !report.replaced.is_empty() {
        app.ui.message(
            "note: the earlier versions stay in the library; see `vsctl ls --files --versions`",
        );
    }
    for path in &report.numbered {
        app.ui.message(&format!(
            "! {path} differs from the kept file of that name; the library keeps both"
        ));
    }
    if let Some(first) = report.orphaned.first() {
        let files = counted(report.orphaned.len(), "file");
        let first = first.display();
        app.ui.message(&sanitize(&format!(
            "! did not keep {files} of videos that are not in the library, such as {first}"
        )));
    }
    for failure in &report.failures {
        print_failure(failure, app.connection.color.value);
    }
}

/// Says where each card goes whose folder has another card.
pub(super) fn print_placed_cards(cards: &[PlacedCard], app: &App) {
    for PlacedCard { top, folder } in cards {
        let other = folder.parent();
        let top = top.display();
        app.ui.message(&sanitize(&format!(
            "note: {other} has another card with the same file names, so {top} goes into {folder}"
        )));
    }
}

/// Fails if a file that was to be kept is not in the library.
pub(super) fn check_complete(report: &KeepReport) -> Result<(), Failure> {
    if report.failures.is_empty() {
        return Ok(());
    }

    let mut faults = report.failures.iter().filter_map(ReadFault::of);
    let hint = if faults.any(|fault| fault == ReadFault::Medium) {
        ReadFault::Medium.hint()
    } else {
        "keep your files, and run the same command again once the errors above are fixed"
    };
    Err(Failure::new(ErrorCode::Partial, "not all files were kept").hint(hint))
}

/// Tells a dry run's user what the upload would leave out.
pub(super) fn print_skipped(skipped: &SkippedFiles, app: &App) {
    for line in skipped.summary(&HashSet::new()).into_iter().chain(skipped.names()) {
        app.ui.message(&line);
    }
    if let Err(failure) = skipped.check_no_video() {
        app.ui.message(&format!("! the upload would exit with 9: {}", failure.what));
    }
}

pub(super) fn print_verify_hint(roots: &[PathBuf], app: &App) {
    let paths = roots.iter().filter(|root| root.exists()).map(|root| shell_quote_path(root));
    let paths = Vec::from_iter(paths).join(" ");
    app.ui.message(&sanitize(&format!("before you delete anything: vsctl verify {paths}")));
}
