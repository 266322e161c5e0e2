//! `vsctl video date`.

use clap::{ArgGroup, Args};
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{error::Exit, text::counted};
use vs_json::dates::ChangedDateRow;
use vs_wire::v1::{self, change_dates_request::Change};
use vsctl_terminal::{
    app::{App, exit_for_batch},
    output,
};

use super::playlist_videos::resolve_all;
use crate::{completion, tables::clip::CHANGED_DATES};

const AFTER_HELP: &str = "\
Examples:
  vsctl video date @last --set 1987-06
  vsctl ls -q --folder Trip | xargs vsctl video date --starting 2018-08-05

Changes up to 1,000 videos at once; files are not modified. To revert to the
date in the file: vsctl video edit ID --clear recorded";

/// Correct the recording dates of videos
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP, group(ArgGroup::new("change").required(true)))]
#[command(override_usage = "vsctl video date <ID>... <--set|--shift|--starting|--read-again>")]
pub(crate) struct DateArgs {
    /// Ids, unique prefixes, exact titles or @last
    #[arg(value_name = "ID", required = true, add = ArgValueCompleter::new(completion::videos))]
    pub(crate) ids: Vec<String>,
    /// Set all to this year, month, day or time
    #[arg(long, value_name = "DATE", group = "change")]
    set: Option<String>,
    /// Shift all dates, such as -2h or 8y7mo4d
    #[arg(long, value_name = "SPAN", group = "change", allow_hyphen_values = true)]
    shift: Option<String>,
    /// Shift all so that the earliest has this day or time
    #[arg(long, value_name = "DATE", group = "change")]
    starting: Option<String>,
    /// Reread files and names; keep manually set dates
    #[arg(long, group = "change")]
    read_again: bool,
}

pub(super) async fn run(args: DateArgs, app: &App) -> anyhow::Result<Exit> {
    CHANGED_DATES.check(&app.style)?;
    let videos = resolve_all(&args.ids, app).await?;
    let typed = args
        .set
        .map(Change::Set)
        .or(args.shift.map(Change::Shift))
        .or(args.starting.map(Change::Starting));
    let change = typed.unwrap_or(Change::ReadAgain(true));

    // Reading can be repeated and goes on after a failure. A shift must reach all videos or none.
    let mut rows = Vec::new();
    let mut failures = Vec::new();
    let mut changed = 0_usize;
    for videos in videos.chunks(if args.read_again { 1 } else { usize::MAX }) {
        let request = v1::ChangeDatesRequest {
            videos: videos.to_vec(),
            change: Some(change.clone()),
            dry_run: app.dry_run,
        };
        match app.mutate(request, rpc!(clips.change_dates)).await {
            Ok(dates) => {
                changed += dates.items.iter().filter(|date| date.before != date.after).count();
                rows.extend(dates.items.iter().map(ChangedDateRow::new));
            }
            Err(failure) => failures.push(failure),
        }
    }

    if !rows.is_empty() {
        output::list(&app.style, &CHANGED_DATES, &rows, None)?;
        let what = counted(changed, "date");
        app.report_change(&format!("change {what}"), &format!("changed {what}"));
    }
    exit_for_batch(failures, rows.len(), app)
}
