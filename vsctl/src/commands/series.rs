//! `vsctl series ls`.

use clap::Subcommand;
use vs_core::error::Exit;
use vs_json::{library::SeriesRow, video::VideoRow};
use vs_wire::v1::Shelf;
use vsctl_terminal::{app::App, output};

use super::listing::browse;
use crate::tables::library::{EPISODES, SERIES};

const AFTER_HELP: &str = "\
Examples:
  vsctl series ls
  vsctl series ls \"Bunny Tales\"";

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
