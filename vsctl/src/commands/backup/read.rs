//! `vsctl backup read`, which only `vsd` runs: it reads from a scheduled backup for `vsctl verify`.

use clap::Args;
use vs_client::cli::supervised::encode_reading;
use vs_core::error::Exit;
use vsctl_backup::read::{Original, read_originals};
use vsctl_terminal::{app::App, output};

use super::{flags::PlaceArgs, supervised};

/// Read originals from a backup for the node
#[derive(Args, Debug)]
pub(crate) struct ReadArgs {
    #[command(flatten)]
    place: PlaceArgs,
    /// The id under which a file is stored, and the hash of that original
    #[arg(value_name = "ID=SHA256", value_parser = parse_original)]
    originals: Vec<Original>,
}

fn parse_original(text: &str) -> Result<Original, &'static str> {
    let parse = || {
        let (video, sha256) = text.split_once('=')?;
        Some(Original { video: video.parse().ok()?, sha256: sha256.parse().ok()? })
    };
    parse().ok_or("expected ID=SHA256")
}

/// Runs `vsctl backup read`.
pub(super) async fn run(args: ReadArgs, app: &App) -> anyhow::Result<Exit> {
    let ended = tokio::select! {
        ended = Box::pin(read(args, app)) => ended,
        () = supervised::orphaned() => Ok(Exit::Terminated),
    };
    supervised::report(&ended);
    ended
}

async fn read(args: ReadArgs, app: &App) -> anyhow::Result<Exit> {
    let (place, _) = args.place.resolve(app).await?;
    let reading = read_originals(&place, &args.originals, app.dry_run).await?;
    output::write(&encode_reading(&reading))?;
    Ok(Exit::Ok)
}
