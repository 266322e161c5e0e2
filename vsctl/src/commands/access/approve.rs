//! `vsctl login approve`: logs in the TV that shows a code.

use std::time::Duration;

use clap::Args;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
    unit::ago_in_words,
};
use vs_json::values::{Timestamp, timestamp};
use vs_wire::v1::{self, DeviceRights};
use vsctl_base::clock::now_ms;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Schema, keys, row},
    },
};

use super::prompt;
use crate::commands::choices::one_of;

const AFTER_HELP: &str = "\
Examples:
  vsctl login approve KX7M4D
  vsctl login approve KX7M4D --user kids

A TV shows its code on the library's login page; a Jellyfin app shows it under
Quick Connect. The command names the device that requested the code, and asks
for confirmation before logging it in.";

const RIGHTS: [(&str, DeviceRights); 3] = [
    ("watch", DeviceRights::Watch),
    ("watch-private", DeviceRights::WatchPrivate),
    ("all", DeviceRights::All),
];

/// Log in the TV that shows this code
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ApproveArgs {
    /// Six letters and digits
    code: String,
    /// Log in as this account (admins only) [default: yours]
    #[arg(long, value_name = "NAME")]
    user: Option<String>,
    /// watch, watch-private or all
    #[arg(long, value_name = "WHAT", default_value = "watch", value_parser = one_of(&RIGHTS), hide_possible_values = true)]
    rights: DeviceRights,
    /// Set a PIN that is required to switch to this user on the TV
    #[arg(long)]
    pin: bool,
    /// Read the PIN from standard input
    #[arg(long, conflicts_with = "pin")]
    pin_stdin: bool,
}

row! {
    /// A device that was logged in by a code.
    struct ApprovalRow(approval: &v1::LoginApproval) {
        /// The id of the device's session.
        id: String = approval.token.clone(),
        account: String = approval.account.clone(),
        device: String = approval.device.clone(),
        address: String = approval.address.clone(),
        expires_at: Option<Timestamp> = timestamp(approval.expires_at_ms),
    }
}

static APPROVAL: Schema = Schema { id: "id", keys: keys::<ApprovalRow>, columns: &[] };

/// Runs `vsctl login approve`.
pub(super) async fn run(args: ApproveArgs, app: &App) -> anyhow::Result<Exit> {
    APPROVAL.check(&app.style)?;
    app.check_cluster_version().await?;
    let rights = args.rights;
    let pin = if args.pin || args.pin_stdin {
        prompt::password("PIN", args.pin_stdin, app).await?
    } else {
        String::new()
    };
    if pin.is_empty() && (args.pin || args.pin_stdin) {
        return Err(Failure::new(ErrorCode::Invalid, "the PIN is empty").into());
    }
    let request = v1::ApproveLoginRequest {
        code: args.code,
        account: args.user.unwrap_or_default(),
        rights: Some(rights.into()),
        pin,
        dry_run: true,
    };

    // The calls are not retried, because a refusal for too many attempts is a final answer.
    let client = app.node_client().await?;
    let mut approval =
        app.call_node("ApproveLogin", client.access().approve_login(request.clone())).await?;
    let asked = ago_in_words(Duration::from_millis(now_ms().saturating_sub(approval.asked_at_ms)));
    let device = sanitize(&format!("{} at {}", approval.device, approval.address));
    let account = sanitize(&approval.account)
        + match rights {
            DeviceRights::Watch => " (watch only, no private videos)",
            DeviceRights::WatchPrivate => " (watch only)",
            DeviceRights::All => " (full access)",
        };

    if !app.dry_run {
        app.ui
            .confirm(&format!("{device} requested a login {asked}. Log it in as {account}?"))
            .await?;
        let request = v1::ApproveLoginRequest { dry_run: false, ..request };
        approval = app.call_node("ApproveLogin", client.access().approve_login(request)).await?;
    }

    let undo = format!("to undo: vsctl token revoke {}", sanitize(&approval.token));
    app.report_change(
        &format!("log in {device} as {account}"),
        &format!("logged in {device} as {account}\n  {undo}"),
    );
    output::data(&app.style, &APPROVAL, &ApprovalRow::new(&approval))?;
    Ok(Exit::Ok)
}
