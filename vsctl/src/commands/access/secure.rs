//! `vsctl cluster secure`: moves a running library to TLS and accounts.

use std::time::Duration;

use clap::Args;
use vs_client::{
    connect::{Client, tls::Credentials},
    json::values::node_name,
};
use vs_core::{
    error::{ErrorCode, Exit},
    token::Secret,
};
use vs_wire::v1;

use super::login::{context_for, identity, save_login, token_of, with_members};
use crate::{app::App, commands::config_file::ConfigFile};

const AFTER_HELP: &str = "\
Examples:
  vsctl cluster secure
  vsctl cluster secure --prepare

Nodes move one by one, without a restart. You are logged in as admin. From then
on every client needs a log-in, and there is no way back.";

const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Switch to TLS and accounts
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct SecureArgs {
    /// Do not require a log-in yet, so that clients can get theirs first
    #[arg(long)]
    prepare: bool,
}

pub(crate) async fn run(SecureArgs { prepare }: SecureArgs, app: &App) -> anyhow::Result<Exit> {
    let addrs = &app.connection.endpoints.value;
    let file = ConfigFile::open()?;
    let (context, _) = context_for(None, addrs, &file.config()?, app)?;
    let before = identity(app).await?;
    if before.tls == "required" {
        app.print_message("this library requires TLS and a log-in already");
        return Ok(Exit::Ok);
    }
    let change = if prepare {
        "encrypt what nodes send to each other, and allow accounts"
    } else {
        "require TLS and a log-in of every client"
    };
    if app.dry_run {
        app.print_plan(&format!("plan: {change}"));
        return Ok(Exit::Ok);
    }
    app.confirm(&format!("{change}, for good?")).await?;
    // the token must have a place before it is the only way in
    file.save()?;
    let (secret, endpoints) = (Secret(rand::random()), with_members(addrs, app).await);
    let secure = |client: Client, request| async move { client.access().secure(request).await };
    let answer = app
        .query(
            "Secure",
            v1::SecureRequest { secret_sha256: secret.hash().0.to_vec(), prepare },
            secure,
        )
        .await?;
    if before.token.is_none() {
        let token = token_of(&answer, secret)?;
        save_login(&context, &endpoints, &token)
            .map_err(|failure| failure.hint("on a node: `vsd admin-token`"))?;
        Credentials::of_client(token.authority, Some(&token)).install();
    }
    app.set_interrupt_message(Some(
        "interrupted; the cluster goes on, and the same command waits for it".to_owned(),
    ));
    let (task, goals) = (
        app.progress_reporter().task("TLS"),
        if prepare { &["dialing", "required"][..] } else { &["required"] },
    );
    task.start_stage("waiting", "nodes", 0, 0, "");
    loop {
        match identity(&app.for_background(addrs)).await {
            Ok(now) if goals.contains(&now.tls.as_str()) && now.waiting_for.is_empty() => break,
            Ok(now) => task.note(&format!(
                "waiting for {}",
                Vec::from_iter(now.waiting_for.into_iter().map(node_name)).join(" ")
            )),
            // that node may not have its certificate yet
            Err(failure) if failure.code == ErrorCode::Untrusted || failure.code.is_retryable() => {
                task.note(&failure.what)
            }
            Err(failure) => return Err(failure.into()),
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    drop(task);
    let state = if prepare {
        "nodes use TLS; once all clients have logged in: vsctl cluster secure"
    } else {
        "TLS and a log-in are required"
    };
    app.print_message(&format!(
        "✓ {state}\n  you are logged in, in context {context}\n  add people: vsctl user add NAME --password"
    ));
    Ok(Exit::Ok)
}
