//! `vsctl cluster secure`: moves a running library to TLS and accounts.

use std::time::Duration;

use clap::Args;
use vs_client::{connect::tls::Credentials, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    token::Secret,
};
use vs_json::values::node_name;
use vs_wire::v1;
use vsctl_base::calls::identity;
use vsctl_terminal::app::App;

use super::login::{context_for, save_login, token_of, with_members};
use crate::commands::config_file::ConfigFile;

const AFTER_HELP: &str = "\
Examples:
  vsctl cluster secure
  vsctl cluster secure --prepare

Nodes switch one at a time, without a restart, and you are logged in as admin.
After that, every client must log in. This cannot be undone.";

const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Switch to TLS and accounts
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct SecureArgs {
    /// Do not require login yet, so that clients can be set up first
    #[arg(long)]
    prepare: bool,
}

/// Runs `vsctl cluster secure`.
pub(crate) async fn run(SecureArgs { prepare }: SecureArgs, app: &App) -> anyhow::Result<Exit> {
    let addrs = &app.connection.endpoints.value;
    let file = ConfigFile::open()?;
    let (context, _) = context_for(None, addrs, &file.config()?, app)?;

    let before = identity(app).await?;
    if before.tls == "required" {
        app.ui.message("this library already requires TLS and login");
        return Ok(Exit::Ok);
    }

    let change = if prepare {
        "enable accounts and TLS between nodes"
    } else {
        "require TLS and login for all clients"
    };
    if app.dry_run {
        app.ui.plan(&format!("plan: {change}"));
        return Ok(Exit::Ok);
    }
    app.ui.confirm(&format!("permanently {change}?")).await?;

    // The new token will be the only way in, so make sure first that the file for it can be
    // written.
    file.save()?;
    let secret = Secret(rand::random());
    let endpoints = with_members(addrs, app).await;
    let request = v1::SecureRequest { secret_sha256: secret.hash().0.to_vec(), prepare };
    let answer = app.query(request, rpc!(access.secure)).await?;

    // A caller who was logged in already keeps that token.
    if before.token.is_none() {
        let token = token_of(&answer, secret)?;
        save_login(&context, &endpoints, &token)
            .map_err(|failure| failure.hint("run `vsd admin-token` on a node"))?;
        app.connector().set_credentials(Credentials::of_client(token.authority, Some(&token)));
    }

    app.ui.set_interrupt_message(Some(
        "interrupted; the switch to TLS is still running; rerun the command to wait for it"
            .to_owned(),
    ));
    let goals: &[&str] = if prepare { &["dialing", "required"] } else { &["required"] };
    wait_for_stage(goals, addrs, app).await?;

    let state = if prepare {
        "nodes use TLS; once all clients have logged in, run: vsctl cluster secure"
    } else {
        "TLS and login are now required"
    };
    app.ui.message(&format!(
        "✓ {state}\n  you are logged in, in context {context}\n  add users: vsctl user add NAME \
         --password"
    ));
    Ok(Exit::Ok)
}

/// Waits until the cluster is in one of these stages of TLS, and every node has reached it.
async fn wait_for_stage(goals: &[&str], addrs: &[String], app: &App) -> Result<(), Failure> {
    let reporter = app.ui.progress_reporter();
    let task = reporter.task("TLS");
    task.start_stage("waiting", "nodes", 0, 0, "");

    loop {
        match identity(&app.for_background(addrs)).await {
            Ok(now) if goals.contains(&now.tls.as_str()) && now.waiting_for.is_empty() => {
                return Ok(());
            }
            Ok(now) => {
                let nodes: Vec<_> = now.waiting_for.into_iter().map(node_name).collect();
                task.note(&format!("waiting for {}", nodes.join(" ")));
            }
            // The node that was asked may not have its certificate yet.
            Err(failure) if failure.code == ErrorCode::Untrusted || failure.code.is_retryable() => {
                task.note(&failure.what);
            }
            Err(failure) => return Err(failure),
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
