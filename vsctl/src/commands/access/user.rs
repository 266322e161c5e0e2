//! `vsctl user …`: accounts.

use clap::{Args, Subcommand};
use vs_client::connect::Client;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
    unit::parse_bytes,
};
use vs_wire::v1;

use super::prompt;
use crate::{
    app::App,
    output,
    tables::access::{ACCOUNTS, AccountRow},
};

const ADD_AFTER_HELP: &str = "\
Examples:
  vsctl user add ana --role uploader --password
  vsctl user add tv

A viewer watches. An uploader also adds videos and changes its own. An operator
manages all videos and the cluster. An admin also manages accounts.";

/// Manage accounts and their roles
#[derive(Debug, Subcommand)]
#[command(
    after_help = "Examples:\n  vsctl user ls\n  vsctl user add ana --role uploader --password"
)]
pub(crate) enum UserCommand {
    /// List the accounts
    #[command(alias = "list", after_help = "Examples:\n  vsctl user ls\n  vsctl user ls -o json")]
    Ls,
    /// Add an account; a viewer unless --role says otherwise
    #[command(alias = "create", after_help = ADD_AFTER_HELP)]
    Add(AccountArgs),
    /// Change role, password or quota
    #[command(
        after_help = "Examples:\n  vsctl user set ana --quota 500GiB\n  vsctl user set ana --password"
    )]
    Set(AccountArgs),
    /// Remove an account with its tokens and links; its videos stay
    #[command(aliases = ["delete", "remove"], after_help = "Examples:\n  vsctl user rm ana\n  vsctl user rm ana --yes")]
    Rm {
        /// Which account
        name: String,
    },
    /// Change your own password, and end your other sessions
    #[command(
        after_help = "Examples:\n  vsctl user passwd\n  cat old new | vsctl user passwd --password-stdin"
    )]
    Passwd {
        /// Read two lines from standard input: the old and the new one
        #[arg(long)]
        password_stdin: bool,
    },
}

#[derive(Args, Debug)]
pub(crate) struct AccountArgs {
    /// Of the account
    name: String,
    /// What it may do
    #[arg(long, value_parser = ["viewer", "uploader", "operator", "admin"])]
    role: Option<String>,
    /// Ask for a password; without one it can only use tokens
    #[arg(long)]
    password: bool,
    /// Read the password from standard input
    #[arg(long, conflicts_with = "password")]
    password_stdin: bool,
    /// How much it may upload, as in 500GiB, or none
    #[arg(long, value_name = "SIZE", value_parser = parse_quota)]
    quota: Option<u64>,
}

fn parse_quota(text: &str) -> Result<u64, String> {
    match parse_bytes(text) {
        _ if text == "none" => Ok(0),
        Ok(0) => {
            Err("an account that may not upload has the role viewer; `none` lifts the quota"
                .to_owned())
        }
        parsed => parsed.map_err(|error| error.to_string()),
    }
}

impl AccountArgs {
    async fn into_request(self, app: &App) -> Result<v1::AccountRequest, Failure> {
        let password = if self.password || self.password_stdin {
            Some(prompt::new_password(self.password_stdin, app).await?)
        } else {
            None
        };
        Ok(v1::AccountRequest {
            name: self.name,
            role: self.role,
            password,
            quota_bytes: self.quota,
            dry_run: app.dry_run,
        })
    }
}

pub(crate) async fn run(command: UserCommand, app: &App) -> anyhow::Result<Exit> {
    ACCOUNTS.check(&app.style)?;
    let (account, verb, done) = match command {
        UserCommand::Ls => {
            let list = |client: Client, request| async move {
                client.access().list_accounts(request).await
            };
            let rows: Vec<_> = app
                .query("ListAccounts", v1::ListAccountsRequest {}, list)
                .await?
                .items
                .iter()
                .map(AccountRow::new)
                .collect();
            return output::list(&app.style, &ACCOUNTS, &rows, None).map(|()| Exit::Ok);
        }
        UserCommand::Add(args) => {
            let add =
                |client: Client, request| async move { client.access().add_account(request).await };
            (app.mutate("AddAccount", args.into_request(app).await?, add).await?, "add", "added")
        }
        UserCommand::Set(AccountArgs {
            role: None,
            password: false,
            password_stdin: false,
            quota: None,
            ..
        }) => {
            return Err(Failure::new(ErrorCode::Invalid, "nothing to change")
                .hint("vsctl user set NAME --role ROLE")
                .into());
        }
        UserCommand::Set(args) => {
            let set =
                |client: Client, request| async move { client.access().set_account(request).await };
            (
                app.mutate("SetAccount", args.into_request(app).await?, set).await?,
                "change",
                "changed",
            )
        }
        UserCommand::Rm { name } => (remove(name, app).await?, "remove", "removed"),
        UserCommand::Passwd { password_stdin } => (
            change_password(password_stdin, app).await?,
            "change the password of",
            "changed the password of",
        ),
    };
    let name = sanitize(&account.name);
    app.print_change(&format!("{verb} {name}"), &format!("{done} {name}"));
    if verb == "add" && !app.dry_run {
        let next =
            if account.has_password { "vsctl login HOST:PORT" } else { "vsctl token create" };
        app.print_message(&format!("  its role is {}; next: {next} --user {name}", account.role));
    }
    output::data(&app.style, &ACCOUNTS, &AccountRow::new(&account)).map(|()| Exit::Ok)
}

async fn remove(name: String, app: &App) -> Result<v1::Account, Failure> {
    let remove =
        |client: Client, request| async move { client.access().remove_account(request).await };
    let request = v1::AccountRequest { name, dry_run: true, ..Default::default() };
    let account = app.query("RemoveAccount", request.clone(), remove).await?;
    if !app.dry_run {
        app.confirm(&format!("remove {} with its tokens and links?", account.name)).await?;
        app.mutate("RemoveAccount", v1::AccountRequest { dry_run: false, ..request }, remove)
            .await?;
    }
    Ok(account)
}

async fn change_password(from_stdin: bool, app: &App) -> Result<v1::Account, Failure> {
    if app.dry_run {
        return Ok(v1::Account {
            name: super::login::identity(app).await?.token.unwrap_or_default().account,
            ..Default::default()
        });
    }
    let current = if from_stdin {
        prompt::stdin_line().await?
    } else {
        prompt::ask("Current password", app).await?
    };
    let request = v1::ChangePasswordRequest {
        current,
        password: prompt::new_password(from_stdin, app).await?,
    };
    app.call_node("ChangePassword", app.node_client().await?.access().change_password(request))
        .await
}
