//! `vsctl phone`.

use clap::Subcommand;
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{fold, sanitize},
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsctl_terminal::{
    app::App,
    output::{self, human},
};

use crate::{
    completion,
    tables::access::{NEW_PHONES, NewPhoneRow, PHONES, PhoneRow},
};

/// Let phones upload videos over WebDAV
#[derive(Debug, Subcommand)]
#[command(after_help = "Examples:\n  vsctl phone add Pixel\n  vsctl phone ls")]
pub(crate) enum PhoneCommand {
    /// Create an upload-only password for one folder
    #[command(alias = "create", after_help = ADD_AFTER_HELP)]
    Add {
        /// A name for the phone
        name: String,
        /// The folder for its videos [default: a private one]
        #[arg(long, value_name = "PATH", add = ArgValueCompleter::new(completion::folders))]
        folder: Option<String>,
        /// The account that owns them [default: yours]
        #[arg(long, value_name = "NAME")]
        user: Option<String>,
    },
    /// List phones, with their last upload and rejection
    #[command(alias = "list", after_help = "Examples:\n  vsctl phone ls\n  vsctl phone ls -o json")]
    Ls,
    /// Revoke a phone's password; its videos are kept
    #[command(aliases = ["rm", "remove", "delete"])]
    #[command(
        after_help = "Examples:\n  vsctl phone revoke Pixel\n  vsctl phone revoke 3f2a9c01 --dry-run"
    )]
    Revoke {
        /// The phone's name or id
        name: String,
    },
}

const ADD_AFTER_HELP: &str = "\
Examples:
  vsctl phone add Pixel
  vsctl phone add iPhone --folder Family/Ben --user ben

Reusing a name replaces the password and keeps the upload history. The folder
is also kept unless you specify --folder.";

pub(crate) async fn run(command: PhoneCommand, app: &App) -> anyhow::Result<Exit> {
    let schema = if matches!(command, PhoneCommand::Add { .. }) { &NEW_PHONES } else { &PHONES };
    schema.check(&app.style)?;
    app.check_cluster_version().await?;

    match command {
        PhoneCommand::Add { name, folder, user } => {
            add(
                v1::AddPhoneRequest {
                    name,
                    default_folder: folder.is_none(),
                    always_private: false,
                    folder: folder.unwrap_or_default(),
                    account: user.unwrap_or_default(),
                    dry_run: app.dry_run,
                },
                app,
            )
            .await?
        }
        PhoneCommand::Ls => ls(app).await?,
        PhoneCommand::Revoke { name } => revoke(&name, app).await?,
    }
    Ok(Exit::Ok)
}

async fn list(app: &App) -> Result<Vec<v1::Phone>, Failure> {
    Ok(app.query(v1::ListPhonesRequest {}, rpc!(access.list_phones)).await?.items)
}

async fn ls(app: &App) -> anyhow::Result<()> {
    let phones = list(app).await?;
    output::list(&app.style, &PHONES, &Vec::from_iter(phones.iter().map(PhoneRow::new)), None)?;
    if !app.style.is_plain() {
        return Ok(());
    }

    for phone in &phones {
        for (verb, report) in [("refused", &phone.last_refusal), ("stored", &phone.last_notice)] {
            let Some(v1::PhoneReport { at_ms, path, what }) = report else { continue };
            let when = human::when(&app.style, *at_ms);
            app.ui
                .message(&sanitize(&format!("! {}: {path} was {verb} {when}: {what}", phone.name)));
        }
    }
    Ok(())
}

async fn add(request: v1::AddPhoneRequest, app: &App) -> anyhow::Result<()> {
    let new = app.query(request, rpc!(access.add_phone)).await?;
    let phone = new.phone.clone().unwrap_or_default();
    let what = sanitize(&format!(
        "phone {}, which uploads to {}",
        phone.name,
        FolderPath::of_tag(&phone.folder)
    ));
    app.report_change(
        &format!("add {what}"),
        &format!("added {what}; enter these details in its WebDAV app"),
    );
    if !phone.seen_by.is_empty() {
        app.ui.message(&format!("  its videos are seen by {}", sanitize(&phone.seen_by)));
    }
    for warning in &new.warnings {
        app.ui.message(&format!("! {}", sanitize(warning)));
    }

    if app.style.is_plain() && !app.dry_run {
        let lines = format!(
            "address   {}\nuser      {}\npassword  {}\n",
            sanitize(&new.url),
            sanitize(&phone.account),
            new.password
        );
        return output::write_sentences(&app.style, &lines);
    }
    output::data(&app.style, &NEW_PHONES, &NewPhoneRow::new(&new))
}

async fn revoke(name: &str, app: &App) -> anyhow::Result<()> {
    let mut named = list(app).await?;
    named.retain(|phone| phone.id == name || fold(&phone.name) == fold(name));
    let [phone] = &named[..] else {
        let (code, count) = if named.is_empty() {
            (ErrorCode::NotFound, "no")
        } else {
            (ErrorCode::Ambiguous, "more than one")
        };
        return Err(Failure::new(code, format!("{count} phone is named `{name}`"))
            .hint("`vsctl phone ls` shows their ids")
            .into());
    };

    let request =
        v1::RevokeTokenRequest { id: phone.id.clone(), dry_run: app.dry_run, ends_links: None };
    app.mutate(request, rpc!(access.revoke_token)).await?;
    let what = format!("the password of {}", sanitize(&phone.name));
    app.report_change(&format!("revoke {what}"), &format!("revoked {what}"));
    output::data(&app.style, &PHONES, &PhoneRow::new(phone))
}
