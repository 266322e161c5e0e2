//! `vsctl group …`: lists, adds, changes and removes groups of accounts.

use clap::{ArgGroup, Args, Subcommand};
use vs_client::rpc;
use vs_core::{
    error::{Exit, Failure},
    text::{counted, sanitize},
};
use vs_json::access::GroupRow;
use vs_wire::v1;
use vsctl_terminal::{app::App, output};

use super::lists::list_item;
use crate::tables::access::GROUPS;

const AFTER_HELP: &str = "\
Examples:
  vsctl group add adults --members ana,ben
  vsctl group set adults --add cem

Use group:NAME to add a group to the viewers of a video or a folder.
Groups from single sign-on are named sso:NAME.";
const ADD_AFTER_HELP: &str = "\
Examples:
  vsctl group add adults --members ana,ben
  vsctl group add sso:teachers

Add a single sign-on group only if you need it before any member has logged in.";
const SET_AFTER_HELP: &str = "\
Examples:
  vsctl group set adults --members ana,ben,cem
  vsctl group set adults --add cem --remove ben";

/// Manage groups of accounts
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum GroupCommand {
    /// List the groups
    #[command(alias = "list", after_help = "Examples:\n  vsctl group ls\n  vsctl group ls -o json")]
    Ls,
    /// Add a group
    #[command(alias = "create", after_help = ADD_AFTER_HELP)]
    Add {
        /// The group's name
        name: String,
        /// The group's members
        #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = list_item())]
        members: Vec<String>,
    },
    Set(SetArgs),
    /// Remove a group; videos shared only with it stay private
    #[command(aliases = ["delete", "remove"])]
    #[command(after_help = "Examples:\n  vsctl group rm adults\n  vsctl group rm adults --yes")]
    Rm {
        /// The group's name
        name: String,
    },
}

/// Change the members of a group
#[derive(Args, Debug)]
#[command(after_help = SET_AFTER_HELP)]
#[command(group = ArgGroup::new("change").required(true).multiple(true))]
#[command(override_usage = "vsctl group set <NAME> <--members|--add|--remove> <NAMES>")]
pub(crate) struct SetArgs {
    /// The group's name
    name: String,
    /// Replace the members with these accounts
    #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = list_item(), group = "change")]
    #[arg(conflicts_with_all = ["add", "remove"])]
    members: Option<Vec<String>>,
    /// Add these accounts to the group
    #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = list_item(), group = "change")]
    add: Vec<String>,
    /// Remove these accounts from the group
    #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = list_item(), group = "change")]
    remove: Vec<String>,
}

/// Runs a subcommand of `vsctl group`.
pub(crate) async fn run(command: GroupCommand, app: &App) -> anyhow::Result<Exit> {
    GROUPS.check(&app.style)?;
    let dry_run = app.dry_run;

    let (group, verb, done) = match command {
        GroupCommand::Ls => return ls(app).await,
        GroupCommand::Add { name, members } => {
            let members = Some(named(members));
            let request = v1::GroupRequest { name, members, dry_run, ..Default::default() };
            (app.mutate(request, rpc!(access.add_group)).await?, "add", "added")
        }
        GroupCommand::Set(SetArgs { name, members, add, remove }) => {
            let request =
                v1::GroupRequest { name, members: members.map(named), add, remove, dry_run };
            (app.mutate(request, rpc!(access.set_group)).await?, "change", "changed")
        }
        GroupCommand::Rm { name } => (remove(name, app).await?, "remove", "removed"),
    };

    let name = sanitize(&format!("group:{}", group.name));
    let members = counted(group.members.len(), "member");
    app.report_change(&format!("{verb} {name}"), &format!("{done} {name}, with {members}"));
    output::data(&app.style, &GROUPS, &GroupRow::new(&group))?;
    Ok(Exit::Ok)
}

/// An empty argument names nobody.
fn named(mut names: Vec<String>) -> v1::Viewers {
    names.retain(|name| !name.is_empty());
    v1::Viewers { names }
}

async fn ls(app: &App) -> anyhow::Result<Exit> {
    let groups = app.query(v1::ListGroupsRequest {}, rpc!(access.list_groups)).await?.items;

    let rows: Vec<_> = groups.iter().map(GroupRow::new).collect();
    output::list(&app.style, &GROUPS, &rows, None)?;
    Ok(Exit::Ok)
}

async fn remove(name: String, app: &App) -> Result<v1::Group, Failure> {
    let remove = rpc!(access.remove_group);

    // A dry run comes first, so that the user is not asked to confirm what would be refused.
    let request = v1::GroupRequest { name, dry_run: true, ..Default::default() };
    let group = app.query(request.clone(), remove).await?;
    if !app.dry_run {
        let name = sanitize(&group.name);
        let until = if name.starts_with("sso:") { " until they log in again" } else { "" };
        app.ui
            .confirm(&format!(
                "remove group:{name}? Its members lose access to what is shared with it{until}"
            ))
            .await?;
        app.mutate(v1::GroupRequest { dry_run: false, ..request }, remove).await?;
    }
    Ok(group)
}
