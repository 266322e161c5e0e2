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

Requires the operator role. The video then counts against the new owner's quota.
The previous owner's links stop working, unless that owner is an operator.";

/// Transfer a video to another account
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct OwnerArgs {
    /// Id, unique prefix, exact title or @last
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
    pub(crate) id: String,
    /// The new owner
    name: String,
}

/// Runs `vsctl video owner`.
pub(crate) async fn run(args: OwnerArgs, app: &App) -> anyhow::Result<Exit> {
    let video = app.resolve_video(&args.id).await?;
    let request = v1::SetOwnerRequest { video, owner: args.name.clone(), dry_run: app.dry_run };
    let v1::SetOwnerResponse { title, warnings } =
        app.mutate(request, rpc!(access.set_owner)).await?;

    let what = sanitize(&format!("{title} to {}", args.name));
    app.report_change(&format!("transfer {what}"), &format!("transferred {what}"));
    for warning in warnings {
        app.ui.message(&format!("! {}", sanitize(&warning)));
    }
    Ok(Exit::Ok)
}
