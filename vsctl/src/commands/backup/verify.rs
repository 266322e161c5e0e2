//! `vsctl backup verify`.

use clap::Args;
use vs_core::error::Exit;
use vsctl_terminal::app::App;

use super::{flags::PlaceArgs, report};

/// Check every file of a backup against its SHA-256
#[derive(Args, Debug)]
#[command(after_help = "Examples:\n  vsctl backup verify /media/usb/films\n  vsctl backup verify \
                        /media/usb/films -o jsonl\n\nExits 8 when something is damaged or \
                        missing, or the last run did not finish.")]
pub(crate) struct VerifyArgs {
    #[command(flatten)]
    place: PlaceArgs,
}

/// Runs `vsctl backup verify`.
pub(super) async fn run(args: VerifyArgs, app: &App) -> anyhow::Result<Exit> {
    let (place, _) = args.place.resolve(app).await?;
    let backup = vsctl_backup::verify::open(&place, app).await?;
    let mut report = report::begin(app)?;

    let failure = vsctl_backup::verify::run(&backup, &mut report, app).await?;
    report::print(report, "read", failure.is_none(), app)?;
    failure.map_or(Ok(Exit::Ok), |failure| Err(failure.into()))
}
