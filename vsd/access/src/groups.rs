//! Manages groups of accounts.

use std::collections::BTreeSet;

use vs_core::{
    error::{ErrorCode, Failure},
    id::{AccountId, GroupId},
};
use vs_wire::v1;
use vsd_base::{
    boxed,
    call::Call,
    rpc::{find_account, find_group, previous_response},
};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        AccessCommand, MemberChanges, View,
        table::{
            AccountRecord, GroupRecord, Scope,
            groups::{GROUP_PREFIX, PROVIDER_PREFIX},
        },
    },
};

use crate::{change::change, service::AccessService};

/// What is done with a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GroupAction {
    Add,
    Set,
    Remove,
}

fn to_wire(group: &GroupRecord, accounts: &[AccountRecord]) -> v1::Group {
    let members = accounts.iter().filter(|account| account.groups.contains(&group.id));
    let mut members: Vec<_> = members.map(|account| account.name.clone()).collect();
    members.sort();
    v1::Group { name: group.name.clone(), members, created_at_ms: group.created_ms }
}

fn command_for(
    view: &View<'_>,
    action: GroupAction,
    name: &str,
    request: &v1::GroupRequest,
) -> Result<AccessCommand, Failure> {
    let adjusts = !request.add.is_empty() || !request.remove.is_empty();
    if request.members.is_some() && adjusts {
        return Err(Failure::new(ErrorCode::Invalid, "conflicting member options")
            .hint("specify either the full member list or the members to add and remove"));
    }
    let has_members = request.members.as_ref().is_some_and(|all| !all.names.is_empty());
    if name.starts_with(PROVIDER_PREFIX) && (has_members || adjusts || action == GroupAction::Set) {
        return Err(Failure::new(
            ErrorCode::Invalid,
            "this group's members are managed by single sign-on",
        )
        .hint("change them at the provider; changes apply at each user's next login"));
    }

    let ids = |names: &[String]| -> Result<BTreeSet<AccountId>, Failure> {
        names.iter().map(|name| Ok(find_account(view, name)?.id)).collect()
    };
    let all = request.members.as_ref().map(|all| ids(&all.names)).transpose()?;
    let added = ids(&request.add)?;
    let removed = ids(&request.remove)?;

    Ok(match action {
        GroupAction::Add => AccessCommand::GroupAdd {
            group: GroupId::from_random(rand::random()),
            name: name.to_owned(),
            members: all.unwrap_or(added),
        },
        GroupAction::Set => AccessCommand::GroupSet {
            group: find_group(view, name)?.id,
            members: all.map_or(MemberChanges::Adjust { added, removed }, MemberChanges::Replace),
        },
        GroupAction::Remove => AccessCommand::GroupRemove { group: find_group(view, name)?.id },
    })
}

fn audit_subject(name: &str, request: &v1::GroupRequest) -> String {
    let mut parts = vec![format!("{GROUP_PREFIX}{name}")];
    parts.extend(request.members.iter().map(|all| format!("members {}", all.names.join(","))));
    parts.extend(request.add.iter().map(|name| format!("+{name}")));
    parts.extend(request.remove.iter().map(|name| format!("-{name}")));
    parts.join(" ")
}

impl AccessService {
    /// All groups, by name. Whoever chooses viewers needs their names, but only admins get the members.
    #[boxed]
    pub async fn list_groups(&self, caller: &Caller) -> Result<Vec<v1::Group>, Failure> {
        let state = self.meta.read().await?;
        let accounts = if caller.has(Scope::Admin) { state.view().accounts()? } else { Vec::new() };

        let mut groups = state.view().groups()?;
        groups.sort_by(|a, b| a.name.cmp(&b.name));
        Ok(groups.iter().map(|group| to_wire(group, &accounts)).collect())
    }

    /// Adds, changes or removes a group, and returns it as it is afterwards.
    #[boxed]
    pub async fn change_group(
        &self,
        call: &Call,
        action: GroupAction,
        request: v1::GroupRequest,
    ) -> Result<v1::Group, Failure> {
        let typed = request.name.strip_prefix(GROUP_PREFIX).unwrap_or(&request.name);
        let is_of_provider = typed.starts_with(PROVIDER_PREFIX);
        let name = if is_of_provider { typed.to_owned() } else { typed.to_ascii_lowercase() };

        let mut state = self.meta.read().await?;
        if let Some(previous) = previous_response(&state.view(), call)? {
            previous.into_result()?;
        } else {
            let command = command_for(&state.view(), action, &name, &request)?;
            state =
                change(&self.meta, call, command, audit_subject(&name, &request), request.dry_run)
                    .await?;
        }

        Ok(match state.view().group_named(&name)? {
            Some(group) => to_wire(&group, &state.view().accounts()?),
            None => v1::Group { name, ..Default::default() },
        })
    }
}
