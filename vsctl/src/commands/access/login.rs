//! `vsctl login` and `vsctl logout`. Invariant: no secret goes to a server whose authority was not
//! checked.

use std::path::Path;

use clap::{Args, Subcommand};
use vs_client::{
    cli::{
        Origin,
        config_file::{Config, ContextSettings, check_context_name},
        flags::{self, Endpoints},
        read_token,
    },
    connect::tls::{Credentials, offered_authority},
    rpc,
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    hash::Hash,
    token::{Secret, Token},
};
use vs_wire::{TokenKind, v1};
use vsctl_base::calls::identity;
use vsctl_terminal::{app::App, output};

use super::{
    approve::{self, ApproveArgs},
    prompt,
};
use crate::{
    commands::config_file::ConfigFile,
    tables::access::{TOKENS, TokenRow},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl login 192.168.1.20:7400 --token-file admin.token
  vsctl login 192.168.1.20:7400 --user ana

Without --user, reads a token from --token-file, a prompt or a pipe. The token
is saved in a context, which becomes the current one for vsctl and vsplay.";

/// The name of a new context has at most this many characters of the host.
const HOST_CHARS_MAX: usize = 40;

/// Log in to a library, with a token or a password
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP, disable_help_subcommand = true)]
pub(crate) struct LoginArgs {
    #[command(subcommand)]
    pub(crate) command: Option<LoginCommand>,
    /// Cluster nodes [default: the current endpoints]
    #[arg(value_name = "HOST:PORT[,…]", value_parser = flags::endpoints)]
    addrs: Option<Endpoints>,
    /// Log in with the password of this account
    #[arg(long, value_name = "NAME")]
    user: Option<String>,
    /// Read the password from standard input
    #[arg(long, requires = "user")]
    password_stdin: bool,
    /// Trust this certificate authority without asking
    #[arg(long, value_name = "SHA256")]
    authority: Option<Hash>,
    /// Name of the context [default: the host]
    #[arg(long)]
    name: Option<String>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum LoginCommand {
    Approve(ApproveArgs),
}

/// End the session, and forget the token
#[derive(Args, Debug)]
#[command(after_help = "Examples:\n  vsctl logout\n  vsctl logout --context home")]
pub(crate) struct LogoutArgs {}

/// Runs `vsctl login`.
pub(crate) async fn login(args: LoginArgs, app: &App) -> anyhow::Result<Exit> {
    if let Some(LoginCommand::Approve(approval)) = args.command {
        if args.user.is_some()
            || args.addrs.is_some()
            || args.name.is_some()
            || args.authority.is_some()
        {
            let failure =
                Failure::new(ErrorCode::Invalid, "`approve` must come directly after `login`");
            return Err(failure.hint("vsctl login approve CODE --user NAME").into());
        }
        return approve::run(approval, app).await;
    }

    TOKENS.check(&app.style)?;
    let addrs = args.addrs.map_or_else(|| app.connection.endpoints.value.clone(), |addrs| addrs.0);
    let (name, known) =
        context_for(args.name.as_deref(), &addrs, &ConfigFile::open()?.config()?, app)?;
    if app.dry_run {
        app.ui.plan(&format!(
            "plan: log in at {} and save the token in context {name}",
            addrs.join(",")
        ));
        return Ok(Exit::Ok);
    }

    let (token, identity) = match args.user {
        Some(user) => {
            let authority = match args.authority.or(known.authority) {
                Some(pinned) => pinned,
                None => confirm_authority(&addrs, app).await?,
            };
            let password = prompt::password("Password", args.password_stdin, app).await?;
            with_password(user, password, authority, &app.for_background(&addrs)).await?
        }
        None => {
            let token = given_or_asked_token(app).await?;
            // The authority that the context has pinned counts only for the same cluster.
            let pinned = if known.cluster == Some(token.cluster) { known.authority } else { None };
            let token =
                Token { authority: args.authority.or(pinned).unwrap_or(token.authority), ..token };
            app.connector().set_credentials(Credentials::of_client(token.authority, Some(&token)));
            (token, identity(&app.for_background(&addrs)).await?)
        }
    };
    if let Some(before) = known.cluster.filter(|before| *before != token.cluster) {
        app.ui.message(&format!(
            "! context {name} changed from cluster {} to {}",
            before.short(),
            token.cluster.short()
        ));
    }

    // The context keeps its own endpoints if they include all that were named.
    let mut endpoints = match known.endpoints {
        Some(all) if addrs.iter().all(|addr| all.contains(addr)) => all,
        _ => addrs,
    };
    let info = identity.token.unwrap_or_default();
    app.connector().set_credentials(Credentials::of_client(token.authority, Some(&token)));
    // A token that is only for metrics would be refused the members, and the audit log would note
    // that.
    if info.scopes.iter().any(|scope| scope != "metrics") {
        endpoints = with_members(&endpoints, app).await;
    }
    save_login(&name, &endpoints, &token)?;

    let account = &info.account;
    let scopes = info.scopes.join(", ");
    let url = browser_url(identity.web_url, &endpoints);
    app.ui.message(&format!(
        "✓ logged in as {account} ({scopes}), in context {name}\n  in a browser: {url}"
    ));
    output::data(&app.style, &TOKENS, &TokenRow::new(&info, None))?;
    Ok(Exit::Ok)
}

/// The token that the command was given, or else one from a prompt or from standard input.
async fn given_or_asked_token(app: &App) -> anyhow::Result<Token> {
    let token = match &app.connection.given_token {
        Some((_, token)) => *token,
        None if app.ui.can_prompt() => prompt::ask("Token", app).await?.parse()?,
        None => read_token(Path::new("-"))?,
    };
    Ok(token)
}

/// Where to log in with a browser. A port without TLS is for links, not for passwords, so the first
/// node is named instead.
fn browser_url(web_url: String, endpoints: &[String]) -> String {
    if web_url.starts_with("https:") {
        web_url
    } else {
        format!("https://{}", endpoints.first().map_or("", String::as_str))
    }
}

/// Opens a session. Its secret is drawn here, and the server gets only the hash.
async fn with_password(
    name: String,
    password: String,
    authority: Hash,
    app: &App,
) -> Result<(Token, v1::Identity), Failure> {
    app.connector().set_credentials(Credentials::of_client(authority, None));
    let secret = Secret(rand::random());
    let request = v1::LoginRequest { name, password, secret_sha256: secret.hash().0.to_vec() };

    // The call is not retried, because a refusal for too many attempts is a final answer.
    let client = app.node_client().await?;
    let identity = app.call_node("Login", client.access().login(request)).await?;
    Ok((token_of(&identity, secret)?, identity))
}

/// The token of a secret in this cluster. Fails if the cluster has no authority yet.
pub(super) fn token_of(identity: &v1::Identity, secret: Secret) -> Result<Token, Failure> {
    let no_accounts = || {
        Failure::new(ErrorCode::Conflict, "this library has no accounts")
            .hint("vsctl cluster secure")
    };
    let cluster = identity.cluster_id.parse().map_err(|_| no_accounts())?;
    let authority = vs_wire::hash_from_wire(&identity.authority).map_err(|_| no_accounts())?;
    Ok(Token { cluster, authority, secret })
}

/// Shows the authority of the first node that answers, and asks whether it is the right one.
pub(crate) async fn confirm_authority(addrs: &[String], app: &App) -> Result<Hash, Failure> {
    let attempts = addrs.iter().map(|addr| Box::pin(offered_authority(addr)));
    let offered =
        tokio::time::timeout(app.call_timeout(), futures::future::select_ok(attempts)).await;
    let (authority, _) = offered.map_err(|_| {
        Failure::new(ErrorCode::Unreachable, format!("cannot reach vsd at {}", addrs.join(",")))
    })??;

    app.ui
        .confirm(&format!(
            "trust the certificate authority {authority}? An admin can check it with \
         `vsctl context ls -o wide`."
        ))
        .await?;
    Ok(authority)
}

/// The context that was named, or that has one of these nodes, or a new one.
pub(super) fn context_for(
    name: Option<&str>,
    addrs: &[String],
    config: &Config,
    app: &App,
) -> Result<(String, ContextSettings), Failure> {
    let chosen = app
        .connection
        .context
        .as_ref()
        .filter(|context| context.origin != Origin::File)
        .map(|context| context.value.as_str());
    let name = match name.or(chosen).or_else(|| context_with_node(addrs, config)) {
        Some(name) => name.to_owned(),
        None => new_context_name(addrs, config),
    };
    check_context_name(&name).map_err(|why| {
        Failure::new(ErrorCode::Invalid, why).hint("specify a name: `vsctl login --name home`")
    })?;

    let settings = config.contexts().get(&name).cloned().unwrap_or_default();
    Ok((name, settings))
}

/// A context that has one of these nodes. The current one is preferred.
fn context_with_node<'a>(addrs: &[String], config: &'a Config) -> Option<&'a str> {
    let contexts = config.contexts();
    let current = config.current_name().and_then(|name| contexts.get_key_value(name));
    for (name, settings) in current.into_iter().chain(contexts) {
        if settings.endpoints.iter().flatten().any(|addr| addrs.contains(addr)) {
            return Some(name.as_str());
        }
    }
    None
}

/// The host of the first address, with `-2`, `-3` and so on if a context has that name.
fn new_context_name(addrs: &[String], config: &Config) -> String {
    let host = addrs.first().and_then(|addr| addr.rsplit_once(':')).map_or("", |(host, _)| host);
    let host: String = host
        .chars()
        .filter(|c| c.is_ascii_alphanumeric() || ".-".contains(*c))
        .take(HOST_CHARS_MAX)
        .collect();

    let mut name = host.clone();
    let mut nth = 1;
    while config.contexts().contains_key(&name) {
        nth += 1;
        name = format!("{host}-{nth}");
    }
    name
}

/// Returns `addrs` followed by the addresses of the other voters, so that a login still works when one node is down.
pub(super) async fn with_members(addrs: &[String], app: &App) -> Vec<String> {
    // Without a response, the given addresses have to do.
    let status = app.for_background(addrs).stale_status().await.ok();
    let members =
        status.and_then(|status| status.cluster).map(|cluster| cluster.members).unwrap_or_default();

    let mut endpoints = addrs.to_vec();
    if members.len() > 1 {
        let voters = members.into_iter().filter(|member| member.voter).map(|member| member.addr);
        endpoints.extend(voters.filter(|addr| !addrs.contains(addr)));
    }
    endpoints
}

/// Stores the endpoints and the token in a context, and makes that the current one.
pub(super) fn save_login(context: &str, addrs: &[String], token: &Token) -> Result<(), Failure> {
    let mut file = ConfigFile::open()?;
    file.set(Some(context), "endpoints", &addrs.join(","))?;
    file.set_login(context, token, token.authority)?;
    file.use_context(Some(context));
    file.save()
}

/// Runs `vsctl logout`.
pub(crate) async fn logout(app: &App) -> anyhow::Result<Exit> {
    let Some((name, _)) =
        app.connection.login_context().filter(|(_, context)| context.token.is_some())
    else {
        app.ui.message("not logged in");
        return Ok(Exit::Ok);
    };
    if app.connection.given_token.is_some() {
        return Err(Failure::new(ErrorCode::Invalid, "cannot log out of a token file")
            .hint("vsctl token revoke ID")
            .into());
    }

    if !app.dry_run {
        // The token is forgotten first, so that the log-out also works if the server does not
        // answer.
        let mut file = ConfigFile::open()?;
        file.unset(Some(name), "token")?;
        file.save()?;

        match end_session(app).await {
            Ok(None) => {}
            Ok(Some(id)) => app.ui.message(&format!(
                "! the token is still valid for anyone who has it; to revoke it: `vsctl token revoke {id}`"
            )),
            // The server no longer accepts the token, so there is nothing to end.
            Err(failure) if failure.code == ErrorCode::Unauthenticated => {}
            Err(failure) => {
                app.ui.message(&format!("! cannot revoke the token on the server: {}", failure.what))
            }
        }
    }

    app.report_change(&format!("log out of {name}"), &format!("logged out of {name}"));
    Ok(Exit::Ok)
}

/// Revokes the caller's token if it is a session. Any other token stays valid, since programs may
/// use it too, and its id is returned.
async fn end_session(app: &App) -> Result<Option<String>, Failure> {
    let app = app.for_background(&app.connection.endpoints.value);
    let token = identity(&app).await?.token.unwrap_or_default();
    if token.kind() != TokenKind::Session {
        return Ok(Some(token.id));
    }

    let request = v1::RevokeTokenRequest { id: token.id, dry_run: false, ends_links: Some(false) };
    app.query(request, rpc!(access.revoke_token)).await?;
    Ok(None)
}
