//! `vsctl video owner`: gives a video to another account.

use clap::Args;
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{error::Exit, text::sanitize};
use vs_wire::v1;
use vsctl_terminal::app::App;

use crate::completion;

const AFTER_HELP: &str = "\
Examples:
  vsctl video owner @last ana
  vsctl video owner \"Big Buck Bunny\" ben --dry-run

It needs the role operator. The video then counts against the quota of its new
owner. Links of the old owner stop working, unless that is an operator.";

/// Give a video to another account
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct OwnerArgs {
    /// Id, unique prefix, exact title or @last
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
    id: String,
    /// The name of its new owner
    name: String,
}

/// Runs `vsctl video owner`.
pub(crate) async fn run(args: OwnerArgs, app: &App) -> anyhow::Result<Exit> {
    let video = app.resolve_video(&args.id).await?;
    let request = v1::SetOwnerRequest { video, owner: args.name.clone(), dry_run: app.dry_run };
    let v1::SetOwnerResponse { title, warnings } =
        app.mutate(request, rpc!(access.set_owner)).await?;

    let what = sanitize(&format!("{title} to {}", args.name));
    app.report_change(&format!("give {what}"), &format!("gave {what}"));
    for warning in warnings {
        app.ui.message(&format!("! {}", sanitize(&warning)));
    }
    Ok(Exit::Ok)
}
