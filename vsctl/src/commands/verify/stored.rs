//! `vsctl verify --folder`: checks an uploaded folder without the card that it came from.

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize},
};
use vs_library::{
    folder::FolderPath,
    kept::{Extent, gaps::Gaps, path::KeptPath},
};
use vs_wire::v1;
use vsctl_backup::copies::{CountOptions, Subjects, count_copies};
use vsctl_terminal::app::App;
use vsctl_transfer::{download::tree::list_files, verify::StoredFile};

use super::{report::print, verdict::Verdict};
use crate::commands::files::left_out::print_left_out;

/// Exits with 0 only if the folder has all its files, and each is intact and has enough copies.
pub(super) async fn run(folder: &str, options: &CountOptions, app: &App) -> anyhow::Result<Exit> {
    let listed = list_files(folder, &[], app).await?;
    let folder = FolderPath::of_tag(&listed.folder);
    let Some(gaps) = listed.gaps.map(Gaps::from) else {
        return Err(Failure::new(
            ErrorCode::NotSupported,
            "this node does not know whether a folder is complete",
        )
        .hint("upgrade vsd")
        .into());
    };
    print_left_out(&listed.left_out, app);

    let in_library = |path: &str| KeptPath::new(path).under(&folder);
    let describe = |file: &v1::StoredFile| {
        let extent = Extent::from(file.extent.as_ref()?);
        Some(StoredFile {
            path: in_library(&file.path).to_local(),
            holder: file.holder.clone(),
            extent,
        })
    };
    let files = Vec::from_iter(listed.files.iter().filter_map(describe));
    let without_original = listed.without_original.len();
    if files.is_empty() && without_original == 0 && gaps.count() == 0 {
        return Err(Failure::new(
            ErrorCode::NotFound,
            format!("no files were uploaded into {folder}"),
        )
        .into());
    }

    let counted_files = Box::pin(count_copies(Subjects::Stored(files), options, app)).await?;
    let verdict = Verdict::new(&counted_files, options.copies_needed);

    let mut notes = Vec::from_iter(
        listed
            .without_original
            .iter()
            .map(|path| format!("! {}: its original was not kept", in_library(path))),
    );
    let mut missing = Vec::new();
    if gaps.count() > 0 {
        missing.push(gaps.describe((counted_files.len() + without_original) as u64));
        notes.push(format!("hint: {}", gaps.hint(&folder)));
    }
    missing.extend(
        (without_original > 0)
            .then(|| format!("{} without an original", counted(without_original, "video"))),
    );

    print(&verdict, notes, &answer(&verdict, &missing), app)?;
    Ok(if verdict.exit() == Exit::Ok && !missing.is_empty() {
        Exit::Partial
    } else {
        verdict.exit()
    })
}

/// Returns the last line. `missing` says what the folder was uploaded with and no longer has.
fn answer(verdict: &Verdict<'_>, missing: &[String]) -> String {
    let is_intact = verdict.intact().count() == verdict.findings().count();
    let first = match verdict.exit() {
        _ if !missing.is_empty() => "Incomplete",
        Exit::Ok => "Complete",
        _ if is_intact => "Complete, but at risk",
        _ => "Not verified",
    };

    let mut facts = missing.to_vec();
    facts.extend(verdict.reasons());
    facts.push(verdict.intact_text());
    if let Some(copies) = verdict.findings().map(|finding| finding.counted.copies()).min()
        && is_intact
    {
        facts.push(format!(
            "each has at least {copies} independent {}",
            if copies == 1 { "copy" } else { "copies" }
        ));
    }
    format!("{first}: {}", facts.join("; "))
}

/// Lets a folder count as complete as it is now. Nothing is read, and nothing is deleted.
pub(super) async fn accept_gaps(folder: String, app: &App) -> anyhow::Result<Exit> {
    let shown = sanitize(&FolderPath::of_tag(&folder).to_string());
    let request = v1::AcceptGapsRequest { folder, dry_run: app.dry_run };
    let accepted = Gaps::from(app.query_long_running(request, rpc!(files.accept_gaps)).await?);

    if accepted.count() == 0 {
        app.ui.message(&format!("none of your files is missing from {shown}"));
    } else {
        let what = format!(
            "{shown} as complete without {} ({})",
            counted(accepted.count(), "file"),
            accepted.reasons()
        );
        app.report_change(&format!("accept {what}"), &format!("accepted {what}"));
    }
    Ok(Exit::Ok)
}
