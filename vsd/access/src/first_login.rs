//! Hands the owner of a library with new accounts a token for `vsctl`, and a link for a browser.
//!
//! Invariant: a secret goes to a terminal, or to a file that only its owner reads, and never to the
//! log.

use std::{io::IsTerminal, time::Duration};

use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote_path,
    token::{Secret, Token},
    unit::millis,
};
use vsd_base::{
    call::Call,
    config::Config,
    files::write_secret,
    system::wall_ms,
    web_address::{Caveat, WebAddress},
};
use vsd_core_state::meta::{
    AccessCommand,
    table::{Grant, Role, TokenRecord},
};
use vsd_meta::Meta;

pub const ADMIN_TOKEN_FILE: &str = "admin.token";
pub const ADMIN_LINK_FILE: &str = "admin.link";
const LINK_LIFETIME: Duration = Duration::from_secs(86_400);

pub(crate) fn show_token(config: &Config, token: &Token) -> Result<(), Failure> {
    let login = format!("vsctl login {}", config.node.advertised_addr());
    let token = token.reveal();

    if std::io::stderr().is_terminal() {
        eprintln!("\nThis library uses TLS. Its admin token is shown once:\n\n  {token}\n");
        eprintln!("Paste it into: {login}\n");
    } else {
        let file = save(config, ADMIN_TOKEN_FILE, &token)?;
        tracing::warn!("this library uses TLS; log in with: {login} --token-file {file}");
    }
    Ok(())
}

/// Invites the account of the admin token, which has no password yet.
pub(crate) async fn invite_owner(
    config: &Config,
    meta: &Meta,
    token: &Token,
) -> Result<(), Failure> {
    let state = meta.read().await?;
    if !config.node.roles.contains(&Role::Gateway) {
        tracing::warn!("to use a browser, set a password: vsctl user set admin --password");
        return Ok(());
    }

    let admin = state.view().token(token.secret.hash())?.and_then(|token| token.account);
    let secret = Secret(rand::random());
    let invitation = TokenRecord {
        expires_ms: Some(wall_ms() + millis(LINK_LIFETIME)),
        ..TokenRecord::new(secret.hash(), Grant::Invitation, admin, "set-up")
    };
    meta.change_as_node(AccessCommand::TokenAdd(invitation)).await?;

    let base = WebAddress::new(config).confidential_base(&Call::default());
    let link = base.invitation(secret);
    if std::io::stderr().is_terminal() {
        eprintln!(
            "To choose your password in a browser, open this link within 24 hours:\n\n  {link}\n"
        );
    } else {
        let file = save(config, ADMIN_LINK_FILE, &link)?;
        tracing::warn!(
            "to choose your password in a browser, open the link in {file} within 24 hours"
        );
    }
    match base.caveat {
        Some(caveat @ Caveat::UnknownCertificate) => {
            tracing::warn!("{}; choose “Advanced” there and continue", caveat.what())
        }
        Some(caveat @ Caveat::OnlyOnThisMachine(_)) => tracing::warn!("{caveat}"),
        Some(Caveat::OnlyInThisNetwork) | None => {}
    }
    Ok(())
}

/// Returns the path of the file, quoted for a shell.
fn save(config: &Config, name: &str, secret: &str) -> Result<String, Failure> {
    let root = &config.node.data_dir;
    write_secret(root, name, &format!("{secret}\n")).map_err(|error| {
        Failure::new(ErrorCode::DataDir, format!("cannot write {name}")).because(error)
    })?;
    Ok(shell_quote_path(&root.join(name)))
}
