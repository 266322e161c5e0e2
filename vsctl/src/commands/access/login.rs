//! `vsctl login` and `vsctl logout`. Invariant: no secret goes to a server whose authority was not checked.

use std::path::Path;

use clap::Args;
use vs_client::{
    cli::{
        Origin,
        config_file::{Config, ContextSettings, check_context_name},
        flags::{self, Endpoints},
        read_token,
    },
    connect::{
        Client,
        tls::{Credentials, offered_authority},
    },
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    hash::Hash,
    token::{Secret, Token},
};
use vs_wire::v1;

use super::prompt;
use crate::{
    app::App,
    commands::config_file::ConfigFile,
    output,
    tables::access::{TOKENS, TokenRow},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl login 192.168.1.20:7400 --token-file admin.token
  vsctl login 192.168.1.20:7400 --user ana

Without --user it takes a token: from --token-file, a prompt or a pipe. It is
kept in a context, which becomes the current one, also for vsplay.";

/// In the name of a new context.
const HOST_CHARS_MAX: usize = 40;

/// Log in to a library, with a token or a password
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct LoginArgs {
    /// Nodes of the cluster [default: those in use]
    #[arg(value_name = "HOST:PORT[,…]", value_parser = flags::endpoints)]
    addrs: Option<Endpoints>,
    /// Log in with the password of this account
    #[arg(long, value_name = "NAME")]
    user: Option<String>,
    /// Read the password from standard input
    #[arg(long, requires = "user")]
    password_stdin: bool,
    /// Trust this authority without asking
    #[arg(long, value_name = "SHA256")]
    authority: Option<Hash>,
    /// Name of the context [default: the host]
    #[arg(long)]
    name: Option<String>,
}

/// End the session, and forget the token
#[derive(Args, Debug)]
#[command(after_help = "Examples:\n  vsctl logout\n  vsctl logout --context home")]
pub(crate) struct LogoutArgs {}

pub(crate) async fn login(args: LoginArgs, app: &App) -> anyhow::Result<Exit> {
    TOKENS.check(&app.style)?;
    let addrs = args.addrs.map_or_else(|| app.connection.endpoints.value.clone(), |addrs| addrs.0);
    let (name, known) =
        context_for(args.name.as_deref(), &addrs, &ConfigFile::open()?.config()?, app)?;
    if app.dry_run {
        app.print_plan(&format!(
            "plan: log in at {}, and keep the token in context {name}",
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
            let password = if args.password_stdin {
                prompt::stdin_line().await?
            } else {
                prompt::ask("Password", app).await?
            };
            with_password(user, password, authority, &app.for_background(&addrs)).await?
        }
        None => {
            let token = match &app.connection.given_token {
                Some((_, token)) => *token,
                None if app.can_prompt => prompt::ask("Token", app).await?.parse()?,
                None => read_token(Path::new("-"))?,
            };
            let pinned = known.authority.filter(|_| known.cluster == Some(token.cluster));
            let token =
                Token { authority: args.authority.or(pinned).unwrap_or(token.authority), ..token };
            Credentials::of_client(token.authority, Some(&token)).install();
            (token, identity(&app.for_background(&addrs)).await?)
        }
    };
    if let Some(before) = known.cluster.filter(|before| *before != token.cluster) {
        app.print_message(&format!(
            "! context {name} was of cluster {}, and is now of {}",
            before.short(),
            token.cluster.short()
        ));
    }
    let has_all = known.endpoints.filter(|all| addrs.iter().all(|addr| all.contains(addr)));
    let (mut endpoints, info) = (has_all.unwrap_or(addrs), identity.token.unwrap_or_default());
    Credentials::of_client(token.authority, Some(&token)).install();
    // others would get a refusal into the audit log
    if info.scopes.iter().any(|scope| scope != "metrics") {
        endpoints = with_members(&endpoints, app).await;
    }
    save_login(&name, &endpoints, &token)?;
    // the plain port is for links, not for passwords
    let node = || format!("https://{}", endpoints.first().map_or("", String::as_str));
    let url = Some(identity.web_url).filter(|url| url.starts_with("https:")).unwrap_or_else(node);
    let (account, scopes) = (&info.account, info.scopes.join(", "));
    app.print_message(&format!(
        "✓ logged in as {account} ({scopes}), in context {name}\n  in a browser: {url}"
    ));
    output::data(&app.style, &TOKENS, &TokenRow::new(&info, None)).map(|()| Exit::Ok)
}

async fn with_password(
    name: String,
    password: String,
    authority: Hash,
    app: &App,
) -> Result<(Token, v1::Identity), Failure> {
    Credentials::of_client(authority, None).install();
    let secret = Secret(rand::random());
    // not repeated: a refusal for too many attempts is the answer
    let client = app.node_client().await?;
    let identity = app
        .call_node(
            "Login",
            client.access().login(v1::LoginRequest {
                name,
                password,
                secret_sha256: secret.hash().0.to_vec(),
            }),
        )
        .await?;
    Ok((token_of(&identity, secret)?, identity))
}

pub(crate) async fn identity(app: &App) -> Result<v1::Identity, Failure> {
    let get = |client: Client, request| async move { client.access().get_identity(request).await };
    app.query("GetIdentity", v1::GetIdentityRequest {}, get).await
}

pub(super) fn token_of(identity: &v1::Identity, secret: Secret) -> Result<Token, Failure> {
    let known =
        identity.cluster_id.parse().ok().zip(vs_wire::hash_from_wire(&identity.authority).ok());
    let (cluster, authority) = known.ok_or_else(|| {
        Failure::new(ErrorCode::Conflict, "this library has no accounts")
            .hint("vsctl cluster secure")
    })?;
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
    app.confirm(&format!(
        "trust the authority {authority}? `vsctl context ls -o wide` of an admin shows the right one."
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
    let has_addr = |name: &&String| {
        config.contexts()[*name].endpoints.iter().flatten().any(|addr| addrs.contains(addr))
    };
    let current =
        config.contexts().keys().filter(|name| Some(name.as_str()) == config.current_name());
    let existing = current.chain(config.contexts().keys()).find(has_addr).map(String::as_str);
    let name = name.or(chosen).or(existing).map_or_else(
        || {
            let host = addrs.first().and_then(|addr| addr.rsplit_once(':')).unwrap_or_default().0;
            let host: String = host
                .chars()
                .filter(|c| c.is_ascii_alphanumeric() || ".-".contains(*c))
                .take(HOST_CHARS_MAX)
                .collect();
            let mut names =
                (1..).map(|nth| if nth == 1 { host.clone() } else { format!("{host}-{nth}") });
            names.find(|name| !config.contexts().contains_key(name)).unwrap_or_default()
        },
        str::to_owned,
    );
    check_context_name(&name).map_err(|why| {
        Failure::new(ErrorCode::Invalid, why).hint("name it: `vsctl login --name home`")
    })?;
    let settings = config.contexts().get(&name).cloned().unwrap_or_default();
    Ok((name, settings))
}

/// These addresses, then those of the other voters, so that a log-in outlives one node.
pub(super) async fn with_members(addrs: &[String], app: &App) -> Vec<String> {
    let status = app.for_background(addrs).stale_status().await.ok();
    let members =
        status.and_then(|status| status.cluster).map(|cluster| cluster.members).unwrap_or_default();
    let is_needed = members.len() > 1;
    let others = members
        .into_iter()
        .filter(|member| is_needed && member.voter && !addrs.contains(&member.addr));
    addrs.iter().cloned().chain(others.map(|member| member.addr)).collect()
}

pub(super) fn save_login(context: &str, addrs: &[String], token: &Token) -> Result<(), Failure> {
    let mut file = ConfigFile::open()?;
    file.set(Some(context), "endpoints", &addrs.join(","))?;
    file.set_login(context, token, token.authority)?;
    file.use_context(Some(context));
    file.save()
}

pub(crate) async fn logout(app: &App) -> anyhow::Result<Exit> {
    let Some((name, _)) =
        app.connection.login_context().filter(|(_, context)| context.token.is_some())
    else {
        app.print_message("not logged in");
        return Ok(Exit::Ok);
    };
    if app.connection.given_token.is_some() {
        return Err(Failure::new(ErrorCode::Invalid, "a token file has no session")
            .hint("vsctl token revoke ID")
            .into());
    }
    if !app.dry_run {
        let mut file = ConfigFile::open()?;
        file.unset(Some(name), "token")?;
        file.save()?;
        match end_session(app).await {
            Ok(None) => {}
            Ok(Some(id)) => app.print_message(&format!(
                "! the token stays valid for others who have it: `vsctl token revoke {id}`"
            )),
            Err(failure) if failure.code == ErrorCode::Unauthenticated => {}
            Err(failure) => {
                app.print_message(&format!("! the server still knows the token: {}", failure.what))
            }
        }
    }
    app.print_change(&format!("log out of {name}"), &format!("logged out of {name}"));
    Ok(Exit::Ok)
}

/// Returns the id of a token that is no session: programs may use it too.
async fn end_session(app: &App) -> Result<Option<String>, Failure> {
    let app = app.for_background(&app.connection.endpoints.value);
    let token = identity(&app).await?.token.unwrap_or_default();
    if token.kind != "session" {
        return Ok(Some(token.id));
    }
    let revoke =
        |client: Client, request| async move { client.access().revoke_token(request).await };
    app.query("RevokeToken", v1::RevokeTokenRequest { id: token.id, dry_run: false }, revoke)
        .await
        .map(|_| None)
}
