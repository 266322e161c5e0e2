//! `vsctl token …` and `vsctl node token`, and what links share with them. A secret is drawn here
//! and shown once.

use std::{collections::BTreeMap, io::IsTerminal, str::FromStr, time::Duration};

use clap::{Args, Subcommand};
use vs_client::{
    cli::{flags::positive_duration, secret_output::restrict_stdout},
    rpc,
};
use vs_core::{
    embed::{PlayerSize, iframe_html},
    error::{Exit, Failure},
    text::sanitize,
    token::{Secret, Token},
    unit::millis,
};
use vs_wire::{
    TokenKind, TokenStatus,
    v1::{self, create_token_request::Grant},
};
use vsctl_base::calls::identity;
use vsctl_terminal::{
    app::App,
    output::{self, human, qr},
};

use super::login::token_of;
use crate::commands::playlist_videos::find_videos;
use crate::tables::access::{TOKENS, TokenRow};

/// Create and revoke API tokens
#[derive(Debug, Subcommand)]
#[command(after_help = "Examples:\n  vsctl token create --scope read\n  vsctl token ls")]
pub(crate) enum TokenCommand {
    /// Create a token and print it
    #[command(
        alias = "add",
        after_help = "Examples:\n  vsctl token create --user tv --expires never\n  vsctl token \
                      create --scope metrics --label prometheus > metrics.token"
    )]
    Create {
        /// The token's account [default: yours]
        #[arg(long, value_name = "NAME")]
        user: Option<String>,
        /// Permissions [default: all of the account's]
        #[arg(long, value_delimiter = ',')]
        #[arg(value_parser = ["read", "upload", "edit", "metrics", "operate", "admin"])]
        scope: Vec<String>,
        /// Lifetime, or never
        #[arg(long, value_name = "TIME", default_value = "365d")]
        expires: Lifetime,
        /// A short description
        #[arg(long, value_name = "TEXT")]
        label: Option<String>,
    },
    /// List your tokens and sessions (everyone's, for admins)
    #[command(
        alias = "list",
        after_help = "Examples:\n  vsctl token ls\n  vsctl token ls --all -o json"
    )]
    Ls(LsArgs),
    /// Revoke a token or a session immediately
    #[command(aliases = ["rm", "delete", "remove"])]
    #[command(after_help = "Examples:\n  vsctl token revoke 3f2a9c01\n  vsctl token revoke \
                            3f2a9c01 --dry-run")]
    Revoke(RevokeArgs),
}

#[derive(Args, Debug)]
pub(crate) struct LsArgs {
    /// Include expired and revoked ones
    #[arg(long)]
    all: bool,
}

#[derive(Args, Debug)]
pub(crate) struct RevokeArgs {
    /// The token's id, or a unique prefix
    id: String,
}

const JOIN_AFTER_HELP: &str = "\
Examples:
  vsctl node token > join.token
  vsctl node token --reusable --ttl never

Anyone with this token can join as a node, which has full access. List and
revoke join tokens with `vsctl token`.";

/// Print a join token for a new node
#[derive(Args, Debug)]
#[command(after_help = JOIN_AFTER_HELP)]
pub(crate) struct JoinTokenArgs {
    /// Time until the token expires, or never
    #[arg(long, value_name = "TIME", default_value = "1h")]
    ttl: Lifetime,
    /// Let any number of nodes use it
    #[arg(long)]
    reusable: bool,
}

/// How long a token is valid, in milliseconds. None if it never expires.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Lifetime(pub(super) Option<u64>);

/// A token or a link that is to be made.
#[derive(Debug)]
pub(super) struct NewToken {
    pub(super) grant: Grant,
    pub(super) lifetime: Lifetime,
    pub(super) label: Option<String>,
    /// The only sites that may frame the player of a link.
    pub(super) frame_sites: Vec<String>,
    /// Whether a link's downloads keep the place of recording.
    pub(super) with_location: bool,
    /// With this title of its frame, the HTML for another site is printed in place of a link.
    pub(super) embed_title: Option<String>,
}

impl NewToken {
    pub(super) fn new(grant: Grant, lifetime: Lifetime) -> Self {
        Self {
            grant,
            lifetime,
            label: None,
            frame_sites: Vec::new(),
            with_location: false,
            embed_title: None,
        }
    }
}

impl FromStr for Lifetime {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text == "never" {
            return Ok(Self(None));
        }
        Ok(Self(Some(millis(positive_duration(text)?))))
    }
}

/// Runs a subcommand of `vsctl token`.
pub(crate) async fn run(command: TokenCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        TokenCommand::Create { user, scope, expires, label } => {
            let grant =
                Grant::Api(v1::ApiGrant { account: user.unwrap_or_default(), scopes: scope });
            create(
                NewToken { label, ..NewToken::new(grant, expires) },
                "use it: vsctl login HOST:PORT --token-file FILE",
                app,
            )
            .await
        }
        TokenCommand::Ls(args) => ls(&args, false, app).await,
        TokenCommand::Revoke(args) => revoke(args, app).await,
    }
}

/// Runs `vsctl node token`.
pub(crate) async fn for_node(args: &JoinTokenArgs, app: &App) -> anyhow::Result<Exit> {
    let usage =
        "on the new machine: vsd start --join HOST:PORT --listen 0.0.0.0:7400 --token-file FILE";
    create(
        NewToken::new(Grant::Join(v1::JoinGrant { reusable: args.reusable }), args.ttl),
        usage,
        app,
    )
    .await
}

/// Makes a token with which one node can join within `lifetime`.
pub(crate) async fn create_join_token(lifetime: Duration, app: &App) -> Result<Token, Failure> {
    let secret = Secret(rand::random());
    let token = token_of(&identity(app).await?, secret)?;

    let request = v1::CreateTokenRequest {
        secret_sha256: secret.hash().0.to_vec(),
        label: "node add".to_owned(),
        lifetime_ms: Some(millis(lifetime)),
        grant: Some(Grant::Join(v1::JoinGrant { reusable: false })),
        ..Default::default()
    };
    app.query(request, rpc!(access.create_token)).await?;
    Ok(token)
}

/// Makes a token or a link, and prints it. The server gets only the hash of its secret. `usage`
/// tells the user what to do with it.
pub(super) async fn create(new: NewToken, usage: &str, app: &App) -> anyhow::Result<Exit> {
    let NewToken {
        grant,
        lifetime: Lifetime(lifetime_ms),
        label,
        frame_sites,
        with_location,
        embed_title,
    } = new;
    TOKENS.check(&app.style)?;

    let identity = identity(app).await?;
    let secret = Secret(rand::random());
    let token = token_of(&identity, secret)?;
    let link_path = match grant {
        Grant::Link(_)
        | Grant::FolderLink(_)
        | Grant::ChannelLink(_)
        | Grant::PlaylistLink(_)
        | Grant::VideosLink(_) => Some("s"),
        Grant::Invitation(_) => Some("welcome"),
        Grant::Api(_) | Grant::Join(_) => None,
    };

    let makes_playlist = matches!(grant, Grant::VideosLink(_)) && !app.dry_run;
    let has_label = label.is_some();
    let request = v1::CreateTokenRequest {
        secret_sha256: secret.hash().0.to_vec(),
        label: label.unwrap_or_default(),
        lifetime_ms,
        grant: Some(grant),
        frame_sites,
        with_location,
        dry_run: app.dry_run,
    };
    app.check_cluster_version().await?;
    let info = app.query(request, rpc!(access.create_token)).await?;

    let (web_url, web_warning) = if info.web_url.is_empty() {
        (&identity.web_url, &identity.web_warning)
    } else {
        (&info.web_url, &info.web_warning)
    };
    let link = link_path.map(|path| format!("{web_url}/{path}/{}", secret.reveal()));
    let shown = link.clone().unwrap_or_else(|| token.reveal());
    let embed_html =
        embed_title.map(|title| iframe_html(&format!("{shown}/embed"), &title, PlayerSize::USUAL));

    let ends = info.expires_at_ms.map_or("does not expire".to_owned(), |at_ms| {
        format!("expires {}", human::when(&app.style, at_ms))
    });
    let what = format!("{} ({}) that {ends}", noun(&info), info.scopes.join(", "));
    app.report_change(
        &format!("create a {what}"),
        &format!("{} is a {what}; it is shown only once\n  {}", info.id, usage),
    );

    if makes_playlist {
        let name = if has_label { &info.playlist } else { &info.label };
        app.ui.message(&format!("  the videos are in your new playlist {}", sanitize(name)));
    }
    for notice in &info.notices {
        app.ui.message(&format!("! {}", sanitize(notice)));
    }
    report_download_notices(std::slice::from_ref(&info), app);
    if let Some(link) = link
        && !app.dry_run
    {
        if !web_warning.is_empty() {
            app.ui.message(&format!("! {}", sanitize(web_warning)));
        }
        if embed_html.is_none() && app.style.is_plain() && std::io::stderr().is_terminal() {
            app.ui.message(&qr::draw(&link, app.style.color));
        }
    }

    if !app.dry_run && info.kind() != TokenKind::Link {
        restrict_stdout();
    }
    if app.dry_run {
        output::data(&app.style, &TOKENS, &TokenRow::new(&info, None))?;
    } else if app.style.is_for_people() || app.style.quiet {
        output::write(&(sanitize(embed_html.as_ref().unwrap_or(&shown)) + "\n"))?;
    } else {
        let mut row = TokenRow::new(&info, Some(shown));
        row.embed_html = embed_html;
        output::data(&app.style, &TOKENS, &row)?;
    }
    Ok(Exit::Ok)
}

/// What messages call this kind of token.
fn noun(info: &v1::TokenInfo) -> &str {
    match info.kind() {
        TokenKind::Api => "token",
        TokenKind::App => "app token",
        TokenKind::AppPassword => "app password",
        TokenKind::Join => "join token",
        TokenKind::Invitation => "one-time link",
        _ => &info.kind,
    }
}

/// Lists either the links or all other tokens.
pub(super) async fn ls(args: &LsArgs, links: bool, app: &App) -> anyhow::Result<Exit> {
    let request = v1::ListTokensRequest { with_download_notices: links };
    let all = app.query(request, rpc!(access.list_tokens)).await?.items;

    let rows: Vec<_> = all
        .iter()
        .filter(|token| (token.kind() == TokenKind::Link) == links)
        .filter(|token| {
            args.all || matches!(token.status(), TokenStatus::Valid | TokenStatus::Suspended)
        })
        .map(|token| TokenRow::new(token, None))
        .collect();
    output::list(&app.style, &TOKENS, &rows, None)?;
    if app.style.is_plain() {
        report_download_notices(&all, app);
    }
    Ok(Exit::Ok)
}

/// Says which links give downloads that differ from the originals. Links with the same notice share a line.
fn report_download_notices(links: &[v1::TokenInfo], app: &App) {
    const IDS_PER_NOTICE: usize = 5;

    let mut ids_by_notice: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for link in links.iter().filter(|link| !link.download_notice.is_empty()) {
        ids_by_notice.entry(&link.download_notice).or_default().push(&link.id);
    }

    for (notice, ids) in &ids_by_notice {
        for some in ids.chunks(IDS_PER_NOTICE) {
            app.ui.message(&sanitize(&format!("! {}: {notice}", some.join(", "))));
        }
    }
    if !ids_by_notice.is_empty() {
        app.ui.message(
            "  to share originals as they are, create a link with `--download --with-location`",
        );
    }
}

#[derive(Args, Debug)]
pub(crate) struct ResumeArgs {
    /// The id from `vsctl share ls`, or a unique prefix
    #[arg(value_name = "ID", required_unless_present = "all")]
    ids: Vec<String>,
    /// Resume all that only a restore has suspended
    #[arg(long, conflicts_with = "ids")]
    all: bool,
    /// Show only this restricted video again; may be repeated
    #[arg(long = "video", value_name = "ID", conflicts_with = "all")]
    videos: Vec<String>,
}

/// Lets links play again that a restriction or a restore has stopped.
pub(super) async fn resume(args: ResumeArgs, app: &App) -> anyhow::Result<Exit> {
    let has_ids = !args.ids.is_empty();
    TOKENS.check(&app.style)?;
    let videos = find_videos(&args.videos, app).await?.into_iter().map(|video| video.id).collect();
    let request = v1::ResumeLinksRequest { ids: args.ids, videos, dry_run: app.dry_run };
    let links = app.query(request, rpc!(access.resume_links)).await?.items;

    for link in &links {
        let what = sanitize(format!("link {} {}", link.id, link.label).trim_end());
        app.report_change(&format!("resume {what}"), &format!("resumed {what}"));
    }
    if links.is_empty() && has_ids {
        app.ui.message("nothing to resume; a link to a folder never shows its private videos");
    } else if links.is_empty() {
        app.ui.message( "nothing to resume; the link of a restricted or removed video needs its id from `vsctl share ls`",
        );
    }
    if !app.style.is_plain() {
        let rows = Vec::from_iter(links.iter().map(|link| TokenRow::new(link, None)));
        output::list(&app.style, &TOKENS, &rows, None)?;
    }
    Ok(Exit::Ok)
}

/// Ends a token, a session or a link, together with the links that it has made.
pub(super) async fn revoke(RevokeArgs { id }: RevokeArgs, app: &App) -> anyhow::Result<Exit> {
    TOKENS.check(&app.style)?;
    let request = v1::RevokeTokenRequest { id, dry_run: app.dry_run, ends_links: Some(true) };
    let info = app.query(request, rpc!(access.revoke_token)).await?;

    let mut what = sanitize(format!("{} {} {}", noun(&info), info.id, info.label).trim_end());
    if !info.ended_links.is_empty() {
        what += &format!(", and the links created with it: {}", info.ended_links.join(", "));
    }
    app.report_change(&format!("revoke {what}"), &format!("revoked {what}"));
    output::data(&app.style, &TOKENS, &TokenRow::new(&info, None))?;
    Ok(Exit::Ok)
}
