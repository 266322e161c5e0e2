//! `vsctl user …`: lists, adds, changes and removes accounts.

use clap::{Args, Subcommand};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize, shell_quote},
    unit::parse_bytes,
};
use vs_json::access::AccountRow;
use vs_library::age::AGE_MAX;
use vs_wire::v1::{self, create_token_request::Grant};
use vsctl_base::calls::identity;
use vsctl_terminal::{
    app::App,
    output::{self, human},
};

use super::{
    lists::list_item,
    prompt,
    token::{self, Lifetime},
};
use crate::tables::access::ACCOUNTS;

const ADD_AFTER_HELP: &str = "\
Examples:
  vsctl user add ana --role uploader --password
  vsctl user add Jörg --only Kids,Family

Viewers can watch. Uploaders can also add videos and edit their own. Editors
can edit any video they can see. Operators manage all videos and the cluster.
Admins also manage accounts.";
const INVITE_AFTER_HELP: &str = "\
Examples:
  vsctl user invite ana
  vsctl user invite admin --expires 1h

Add the account first. The link works once, and replaces any earlier link.
It can also reset a forgotten password.";

/// Manage accounts and their roles
#[derive(Debug, Subcommand)]
#[command(
    after_help = "Examples:\n  vsctl user ls\n  vsctl user add ana --role uploader --password"
)]
pub(crate) enum UserCommand {
    /// List the accounts
    #[command(alias = "list", after_help = "Examples:\n  vsctl user ls\n  vsctl user ls -o json")]
    Ls,
    /// Add an account; the default role is viewer
    #[command(alias = "create", after_help = ADD_AFTER_HELP)]
    Add(AccountArgs),
    /// Print a link that lets a user set their password
    #[command(after_help = INVITE_AFTER_HELP)]
    Invite {
        /// The account's name
        name: String,
        /// Lifetime, or never
        #[arg(long, value_name = "TIME", default_value = "7d")]
        expires: Lifetime,
    },
    /// Change role, password, quota, folders or display name
    #[command(after_help = "Examples:\n  vsctl user set ana --quota 500GiB\n  vsctl user set ana \
                            --password")]
    Set(AccountArgs),
    /// Remove an account, its tokens and links; keep its videos
    #[command(aliases = ["delete", "remove"])]
    #[command(after_help = "Examples:\n  vsctl user rm ana\n  vsctl user rm ana --yes")]
    Rm {
        /// The account's name
        name: String,
    },
    /// Change your own password, and end your other sessions
    #[command(after_help = "Examples:\n  vsctl user passwd\n  cat old new | vsctl user passwd \
                            --password-stdin")]
    Passwd {
        /// Read the old and new password from stdin, one per line
        #[arg(long)]
        password_stdin: bool,
    },
}

#[derive(Args, Debug)]
pub(crate) struct AccountArgs {
    /// The account's name
    name: String,
    /// viewer, uploader, editor, operator or admin
    #[arg(long, hide_possible_values = true)]
    #[arg(value_parser = ["viewer", "uploader", "editor", "operator", "admin"])]
    role: Option<String>,
    /// Prompt for a password; otherwise only tokens work
    #[arg(long)]
    password: bool,
    /// Read the password from standard input
    #[arg(long, conflicts_with = "password")]
    password_stdin: bool,
    /// Upload quota, such as 500GiB, or none
    #[arg(long, value_name = "SIZE", value_parser = parse_quota)]
    quota: Option<u64>,
    /// Limit to these folders, plus directly shared videos
    #[arg(long, value_name = "FOLDERS", value_delimiter = ',', value_parser = list_item())]
    only: Option<Vec<String>>,
    /// Remove the --only limit
    #[arg(long, conflicts_with = "only")]
    everything: bool,
    /// Age limit, or none; also hides unrated videos
    #[arg(long, value_name = "YEARS", value_parser = parse_age)]
    age: Option<AgeLimit>,
    /// Allow unrated videos in these folders despite --age
    #[arg(long, value_name = "FOLDERS", value_delimiter = ',', value_parser = list_item())]
    unrated_in: Option<Vec<String>>,
    /// Name shown on web pages, in any alphabet
    #[arg(long, value_name = "TEXT")]
    display_name: Option<String>,
}

/// The value of `--age`, which is `None` for `none`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct AgeLimit(Option<u8>);

fn parse_age(text: &str) -> Result<AgeLimit, String> {
    match text.parse() {
        Ok(age @ ..=AGE_MAX) => Ok(AgeLimit(Some(age))),
        _ if text == "none" => Ok(AgeLimit(None)),
        _ => Err(format!("expected a number from 0 to {AGE_MAX}, or none")),
    }
}

/// In a request, 0 stands for no quota, so a size of 0 is refused.
fn parse_quota(text: &str) -> Result<u64, String> {
    if text == "none" {
        return Ok(0);
    }

    match parse_bytes(text) {
        Ok(0) => Err(
            "the quota cannot be 0; use the viewer role to block uploads, or `none` for no quota"
                .to_owned(),
        ),
        parsed => parsed.map_err(|error| error.to_string()),
    }
}

impl AccountArgs {
    fn sets_password(&self) -> bool {
        self.password || self.password_stdin
    }

    /// Reads the new password, if one is to be set.
    async fn into_request(self, app: &App) -> Result<v1::AccountRequest, Failure> {
        let password = if self.sets_password() {
            Some(prompt::new_password(self.password_stdin, app).await?)
        } else {
            None
        };
        Ok(v1::AccountRequest {
            name: self.name,
            role: self.role,
            password,
            quota_bytes: self.quota,
            display_name: self.display_name,
            only: self.only.map(to_folders),
            unrated_in: self.unrated_in.map(to_folders),
            everything: self.everything,
            age_limit: self.age.and_then(|AgeLimit(age)| age).map(Into::into),
            any_age: self.age == Some(AgeLimit(None)),
            dry_run: app.dry_run,
        })
    }
}

/// An empty argument stands for no folders.
fn to_folders(mut paths: Vec<String>) -> v1::Folders {
    paths.retain(|path| !path.is_empty());
    v1::Folders { paths }
}

/// Runs a subcommand of `vsctl user`.
pub(crate) async fn run(command: UserCommand, app: &App) -> anyhow::Result<Exit> {
    if !matches!(command, UserCommand::Invite { .. }) {
        ACCOUNTS.check(&app.style)?;
    }
    let account = match command {
        UserCommand::Ls => return ls(app).await,
        UserCommand::Invite { name, expires } => {
            let usage = format!(
                "anyone who opens it can log in as {}, and over TLS set the password",
                sanitize(&name)
            );
            let grant = Grant::Invitation(v1::InvitationGrant { account: name });
            return token::create(token::NewToken::new(grant, expires), &usage, app).await;
        }
        UserCommand::Add(args) => add(args, app).await?,
        UserCommand::Set(args) => set(args, app).await?,
        UserCommand::Rm { name } => {
            let account = remove(name, app).await?;
            print_change("remove", "removed", &account, app);
            account
        }
        UserCommand::Passwd { password_stdin } => {
            let account = change_password(password_stdin, app).await?;
            print_change("change the password of", "changed the password of", &account, app);
            account
        }
    };

    print_open_links(&account, app);
    for warning in &account.warnings {
        app.ui.message(&format!("! {}", sanitize(warning)));
    }
    output::data(&app.style, &ACCOUNTS, &AccountRow::new(&account))?;
    Ok(Exit::Ok)
}

async fn ls(app: &App) -> anyhow::Result<Exit> {
    let accounts = app.query(v1::ListAccountsRequest {}, rpc!(access.list_accounts)).await?.items;

    let rows: Vec<_> = accounts.iter().map(AccountRow::new).collect();
    output::list(&app.style, &ACCOUNTS, &rows, None)?;
    Ok(Exit::Ok)
}

async fn add(args: AccountArgs, app: &App) -> Result<v1::Account, Failure> {
    let request = args.into_request(app).await?;
    let account = app.mutate(request, rpc!(access.add_account)).await?;

    print_change("add", "added", &account, app);
    print_limit(&account, app);
    if !app.dry_run {
        let name = sanitize(&account.name);
        let next = if account.has_password {
            format!("vsctl login HOST:PORT --user {name}")
        } else {
            format!("`vsctl user invite {name}`, or `vsctl token create --user {name}`")
        };
        app.ui.message(&format!("  its role is {}; next: {next}", account.role));
    }
    Ok(account)
}

async fn set(args: AccountArgs, app: &App) -> Result<v1::Account, Failure> {
    if args.role.is_none()
        && args.quota.is_none()
        && args.age.is_none()
        && args.unrated_in.is_none()
        && !args.sets_password()
        && args.only.is_none()
        && !args.everything
        && args.display_name.is_none()
    {
        return Err(Failure::new(ErrorCode::Invalid, "nothing to change")
            .hint("vsctl user set NAME --role ROLE"));
    }

    let request = args.into_request(app).await?;
    let account = app.mutate(request, rpc!(access.set_account)).await?;

    print_change("change", "changed", &account, app);
    print_limit(&account, app);
    Ok(account)
}

/// Prints `verb` in the plan of a dry run, and otherwise `done`, with the name of the account.
fn print_change(verb: &str, done: &str, account: &v1::Account, app: &App) {
    let name = match account.display_name.as_str() {
        "" => sanitize(&account.name),
        shown => sanitize(&format!("{} ({shown})", account.name)),
    };
    app.report_change(&format!("{verb} {name}"), &format!("{done} {name}"));
}

fn print_limit(account: &v1::Account, app: &App) {
    if app.dry_run {
        return;
    }
    if let Some(age) = account.age_limit {
        let name = shell_quote(&account.name);
        let unrated = match &account.unrated_in {
            None => {
                format!("and all unrated clips; to hide those: vsctl user set {name} --age {age}")
            }
            Some(folders) if folders.paths.is_empty() => format!(
                "and no unrated ones; to allow some: vsctl user set {name} --unrated-in FOLDERS"
            ),
            Some(folders) => format!("and unrated ones in {}", folders.paths.join(", ")),
        };
        app.ui.message(&sanitize(&format!(
            "  this account can see videos rated for age {age} or below, {unrated}"
        )));
    }

    let Some(only) = &account.only else { return };
    let folders: String = only.paths.iter().map(|path| format!("{path}, ")).collect();
    app.ui.message(&sanitize(&format!(
        "  this account can see only {folders}its own videos and those shared with it by name: vsctl ls --as {}",
        account.name
    )));
}

/// Lists the links that are still open after a change of the password. Whoever knew the old
/// password may have made them.
fn print_open_links(account: &v1::Account, app: &App) {
    if account.open_links.is_empty() {
        return;
    }

    let links = counted(account.open_links.len(), "open link");
    app.ui.message(&format!(
        "! {} still has {links}; revoke one with `vsctl share revoke ID`",
        sanitize(&account.name)
    ));
    for link in &account.open_links {
        let made = human::when(&app.style, link.created_at_ms);
        app.ui.message(&format!("  {}  {}  created {made}", link.id, sanitize(&link.label)));
    }
}

async fn remove(name: String, app: &App) -> Result<v1::Account, Failure> {
    let remove = rpc!(access.remove_account);

    // A dry run comes first, so that the user is not asked to confirm what would be refused.
    let request = v1::AccountRequest { name, dry_run: true, ..Default::default() };
    let account = app.query(request.clone(), remove).await?;
    if !app.dry_run {
        app.ui.confirm(&format!("remove {} and its tokens and links?", account.name)).await?;
        app.mutate(v1::AccountRequest { dry_run: false, ..request }, remove).await?;
    }
    Ok(account)
}

async fn change_password(from_stdin: bool, app: &App) -> Result<v1::Account, Failure> {
    if app.dry_run {
        let token = identity(app).await?.token.unwrap_or_default();
        return Ok(v1::Account { name: token.account, ..Default::default() });
    }

    let current = prompt::password("Current password", from_stdin, app).await?;
    let password = prompt::new_password(from_stdin, app).await?;

    let request = v1::ChangePasswordRequest { current, password };
    let client = app.node_client().await?;
    app.call_node("ChangePassword", client.access().change_password(request)).await
}
