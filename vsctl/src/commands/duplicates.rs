//! `vsctl duplicates`: the videos that show the same recording, and which of them can go.

use std::time::Duration;

use clap::Args;
use vs_client::{cli::OutputFormat, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    limit::PAGE_ITEMS_MAX,
    text::counted,
};
use vs_wire::v1::{self, duplicate::Relation};
use vsctl_terminal::{
    app::App,
    output::{self, human},
};

use crate::tables::duplicates::{DUPLICATES, DuplicateRow};

const AFTER_HELP: &str = "\
Examples:
  vsctl duplicates --wait
  vsctl duplicates -q | vsctl rm -

It deletes nothing. The first call starts fingerprinting the library in the
background. With -q, it lists a video only if deleting it loses nothing: a
video that stays has its bytes, details and paths, and no comment, link or
playlist refers to it. Re-encoded and scaled copies are only in the table.";

const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// Find videos that show the same recording
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct DuplicatesArgs {
    /// Wait until all videos are fingerprinted
    #[arg(long)]
    pub(crate) wait: bool,
}

/// Runs `vsctl duplicates`.
pub(crate) async fn run(args: DuplicatesArgs, app: &App) -> anyhow::Result<Exit> {
    DUPLICATES.check(&app.style)?;
    let mut found = fetch_all(app).await?;
    if !found.is_fingerprinting {
        found.is_fingerprinting = start(app).await?;
    }
    if args.wait && found.is_fingerprinting && found.pending > 0 {
        wait(found.pending, app).await?;
        found = fetch_all(app).await?;
    }

    let mut rows = Vec::new();
    for (number, group) in (1..).zip(&found.groups) {
        let listed = group.videos.iter().filter(|copy| is_listed(copy, app));
        rows.extend(listed.map(|copy| DuplicateRow::new(number, copy)));
    }
    if !rows.is_empty() || !app.style.is_on_screen() {
        output::list(&app.style, &DUPLICATES, &rows, None)?;
    }

    print_summary(&found, app);
    Ok(Exit::Ok)
}

/// Scripts pipe bare ids into `rm`, so those are only the videos that the node has found expendable.
fn is_listed(copy: &v1::Duplicate, app: &App) -> bool {
    copy.is_expendable || app.style.format != OutputFormat::Name
}

/// Returns whether the library is being fingerprinted now. What was found before is listed in any case.
async fn start(app: &App) -> Result<bool, Failure> {
    let request = v1::StartFingerprintingRequest { dry_run: app.dry_run };
    match app.mutate(request, rpc!(search.start_fingerprinting)).await {
        Ok(_) if app.dry_run => app.ui.message("would start fingerprinting the library"),
        Ok(_) => {
            app.ui.message(
                "started fingerprinting the library; new videos will follow by themselves",
            );
            return Ok(true);
        }
        Err(failure) if matches!(failure.code, ErrorCode::Conflict | ErrorCode::Denied) => {
            app.ui.message(&format!("! cannot fingerprint new videos: {}", failure.what));
        }
        Err(failure) => return Err(failure),
    }
    Ok(false)
}

async fn wait(pending: u64, app: &App) -> Result<(), Failure> {
    let message = "fingerprinting goes on in the background".to_owned();
    app.ui.set_interrupt_message(Some(message));
    let reporter = app.ui.progress_reporter();
    let task = reporter.task("library");
    task.start_stage("fingerprint", "fingerprinting", 0, pending, "videos");

    let mut total = pending;
    let mut left = pending;
    while left > 0 {
        tokio::time::sleep(POLL_INTERVAL).await;
        let found = fetch_page(0, 1, app).await?;
        left = if found.is_fingerprinting { found.pending } else { 0 };
        total = total.max(left);
        task.set(total - left, total);
    }
    Ok(())
}

async fn fetch_page(offset: u64, limit: u32, app: &App) -> Result<v1::Duplicates, Failure> {
    let request = v1::ListDuplicatesRequest { offset, limit };
    app.query_long_running(request, rpc!(search.list_duplicates)).await
}

async fn fetch_all(app: &App) -> Result<v1::Duplicates, Failure> {
    let mut groups = Vec::new();
    loop {
        let mut page = fetch_page(groups.len() as u64, PAGE_ITEMS_MAX, app).await?;
        let is_empty = page.groups.is_empty();
        groups.append(&mut page.groups);
        if is_empty || groups.len() as u64 >= page.total {
            return Ok(v1::Duplicates { groups, ..page });
        }
    }
}

fn print_summary(found: &v1::Duplicates, app: &App) {
    if found.total > 0 && app.style.is_for_people() {
        let groups = counted(found.total, "group");
        let bytes = human::bytes(&app.style, found.freed_bytes);
        let copies = || found.groups.iter().flat_map(|group| &group.videos);
        app.ui.message(&format!("{groups}; the copies take {bytes}"));

        if copies().any(|copy| !matches!(copy.relation(), Relation::Best | Relation::Identical)) {
            app.ui.message(
                "copies in other files only look alike: their audio, tags and pictures may differ",
            );
        }
        let expendable = copies().filter(|copy| copy.is_expendable).count();
        if expendable > 0 {
            let videos = counted(expendable, "video");
            app.ui.message(&format!(
                "{videos} can be deleted without loss: `vsctl duplicates -q | vsctl rm -`"
            ));
        }
    } else if found.pending == 0 && app.style.is_for_people() {
        let among = if found.skipped > 0 { " among the videos that were compared" } else { "" };
        app.ui.message(&format!("no duplicates{among}"));
    }

    if found.pending > 0 {
        let advice =
            if found.is_fingerprinting { "; to wait: `vsctl duplicates --wait`" } else { "" };
        let videos = counted(found.pending, "video");
        app.ui
            .message(&format!("! the list is incomplete: {videos} not fingerprinted yet{advice}"));
    }
    if found.skipped > 0 {
        let videos = counted(found.skipped, "video");
        app.ui.message(&format!("! left out {videos} in a tier or unreadable"));
    }
}
