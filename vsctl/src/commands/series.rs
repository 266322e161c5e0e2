//! `vsctl series ls` and `vsctl video watched`.

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{error::Exit, text::sanitize};
use vs_json::{library::SeriesRow, video::VideoRow};
use vs_wire::v1::{self, Shelf};

use super::{shelf::browse, video::for_each_video};
use crate::{
    app::App,
    completion, output,
    tables::library::{EPISODES, SERIES},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl series ls
  vsctl series ls \"Bunny Tales\"";
const WATCHED_AFTER_HELP: &str = "\
Examples:
  vsctl video watched @last
  vsctl series ls -q \"Bunny Tales\" | xargs vsctl video watched --not";

/// List series and their episodes
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum SeriesCommand {
    /// List the series, or the episodes of one in order
    #[command(aliases = ["list", "show"], after_help = AFTER_HELP)]
    Ls {
        /// The name of a series
        name: Option<String>,
    },
}

/// Mark videos as watched by you, or not
#[derive(Args, Debug)]
#[command(after_help = WATCHED_AFTER_HELP)]
pub(crate) struct WatchedArgs {
    /// Ids, unique prefixes, exact titles or @last
    #[arg(value_name = "ID", required = true, add = ArgValueCompleter::new(completion::videos))]
    ids: Vec<String>,
    /// Mark them as not watched, and forget your positions
    #[arg(long)]
    not: bool,
}

/// Runs `vsctl series ls`.
pub(crate) async fn run(
    SeriesCommand::Ls { name }: SeriesCommand,
    app: &App,
) -> anyhow::Result<Exit> {
    if let Some(name) = name {
        EPISODES.check(&app.style)?;
        let listed = browse(Shelf::Series, &name, 0, u32::MAX, app).await?;
        let rows: Vec<_> = listed.videos().map(VideoRow::new).collect();
        output::list(&app.style, &EPISODES, &rows, None)?;
    } else {
        SERIES.check(&app.style)?;
        let listed = browse(Shelf::AllSeries, "", 0, u32::MAX, app).await?;
        let rows: Vec<_> = listed.all_series().map(SeriesRow::new).collect();
        output::list(&app.style, &SERIES, &rows, None)?;
    }
    Ok(Exit::Ok)
}

/// Runs `vsctl video watched`.
pub(super) async fn mark_watched(args: WatchedArgs, app: &App) -> anyhow::Result<Exit> {
    let watched = !args.not;
    for_each_video(&args.ids, app, async |video| {
        if !app.dry_run {
            let request = v1::SetPositionRequest {
                video: video.clone(),
                watched: Some(watched),
                ..Default::default()
            };
            app.query("SetPosition", request, rpc!(library.set_position)).await?;
        }

        let request = v1::GetVideoRequest { video, ..Default::default() };
        let detail = app.query("GetVideo", request, rpc!(meta.get_video)).await?;
        let video = detail.video.unwrap_or_default();
        let what = format!(
            "{} as {}",
            sanitize(&video.title),
            if watched { "watched" } else { "not watched" }
        );
        app.print_change(&format!("mark {what}"), &format!("marked {what}"));
        Ok(video)
    })
    .await
}
