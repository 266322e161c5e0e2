//! `vsctl video viewers`: chooses the accounts that see a video.

use clap::{ArgGroup, Args};
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{Exit, Failure},
    text::sanitize,
};
use vs_wire::v1;

use crate::{app::App, completion};

const AFTER_HELP: &str = "\
Examples:
  vsctl video viewers @last ana,ben
  vsctl video viewers @last --everyone

Its owner, operators and admins always see it, and so do those with a link.";

/// Choose the accounts that see a video
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP, group = ArgGroup::new("audience").required(true))]
#[command(override_usage = "vsctl video viewers <ID> <NAMES|--nobody|--everyone>")]
pub(crate) struct ViewersArgs {
    /// Id, unique prefix, exact title or @last
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
    id: String,
    /// Only these accounts
    #[arg(value_delimiter = ',', group = "audience")]
    names: Vec<String>,
    /// No other account
    #[arg(long, group = "audience")]
    nobody: bool,
    /// Every account
    #[arg(long, group = "audience")]
    everyone: bool,
}

/// Runs `vsctl video viewers`.
pub(crate) async fn run(args: ViewersArgs, app: &App) -> anyhow::Result<Exit> {
    let audience = if args.everyone {
        "every account".to_owned()
    } else if args.nobody {
        "its owner only".to_owned()
    } else {
        format!("its owner and {}", args.names.join(", "))
    };

    let video = app.resolve_video(&args.id).await?;
    let names = if args.everyone { None } else { Some(args.names) };
    let title = set_viewers(video, names, app).await?;

    let what = sanitize(&format!("{title} visible to {audience}"));
    app.print_change(&format!("make {what}"), &format!("made {what}"));
    Ok(Exit::Ok)
}

/// Makes a video private, with these viewers, or with None shows it to every account. Returns its
/// title.
pub(crate) async fn set_viewers(
    video: String,
    names: Option<Vec<String>>,
    app: &App,
) -> Result<String, Failure> {
    let request = v1::SetViewersRequest {
        video,
        private: names.is_some(),
        viewers: names.unwrap_or_default(),
        dry_run: app.dry_run,
    };
    Ok(app.mutate(request, rpc!(access.set_viewers)).await?.title)
}
