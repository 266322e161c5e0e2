//! Groups in a backup. Invariant: no account that the library has joins a group that it has too.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use vs_core::{error::Failure, id::GroupId, text::shell_quote};
use vsd_core_state::meta::{
    AccessCommand, MemberChanges, View,
    table::{
        GroupRecord,
        stamps::{RowId, RowKind},
    },
};

use super::{
    merged::{Arrival, Details, Listed, ListedOf, MergedTable},
    plan::Planner,
};

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct SavedGroup {
    name: String,
    members: BTreeSet<String>,
}

pub(super) struct Groups;

impl MergedTable for Groups {
    type Record = GroupRecord;
    type Saved = SavedGroup;

    const NAME: &str = "group";
    const KIND: RowKind = RowKind::Group;

    fn list(view: &View<'_>, _: u64) -> Result<Vec<ListedOf<Self>>, Failure> {
        let accounts = view.accounts()?;
        let listed = view.groups()?.into_iter().map(|group| {
            let members = accounts.iter().filter(|account| account.groups.contains(&group.id));
            let members = members.map(|account| account.name.clone()).collect();
            Listed {
                key: group.name.clone(),
                id: RowId::named(Self::KIND, &group.name),
                saved: SavedGroup { name: group.name.clone(), members },
                created_ms: group.created_ms,
                record: group,
            }
        });
        Ok(listed.collect())
    }

    fn id_of(_: &Planner<'_>, saved: &SavedGroup) -> Result<Option<RowId>, Failure> {
        Ok(Some(RowId::named(Self::KIND, &saved.name)))
    }

    fn in_words(saved: &SavedGroup) -> String {
        format!("the group {}", saved.name)
    }

    fn command_to_delete(local: &ListedOf<Self>) -> String {
        format!("vsctl group rm {}", shell_quote(&local.key))
    }

    fn add(planner: &mut Planner<'_>, saved: SavedGroup, arrival: Arrival) -> Result<(), Failure> {
        let what = Self::in_words(&saved);
        let mut members: BTreeSet<_> =
            saved.members.iter().filter_map(|name| planner.ids.account(name)).collect();
        if arrival == Arrival::InDoubt {
            members.clear();
            planner.warn(format!(
                "{what} may have been removed from this library, so it has no members"
            ));
        }

        // The state machine gives a group of the provider the id that follows from its name.
        let group = GroupId::from_random(rand::random());
        planner.restore(what, AccessCommand::GroupAdd { group, name: saved.name, members });
        Ok(())
    }

    fn update(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
        saved: SavedGroup,
        _: Details,
    ) -> Result<(), Failure> {
        let name = &saved.name;

        // The backup says nothing of an account that its library has never had.
        let mut removed = BTreeSet::new();
        for member in local.saved.members.difference(&saved.members) {
            let added = planner.view.stamp(RowId::named(RowKind::Account, member))?.added;
            if planner.baseline.is_shared(added) {
                removed.extend(planner.ids.account(member));
            }
        }
        if !removed.is_empty() {
            let members = MemberChanges::Adjust { added: BTreeSet::new(), removed };
            planner.close(
                format!("the group {name} to members who are not in the backup"),
                AccessCommand::GroupSet { group: local.record.id, members },
            );
        }

        let absent = saved.members.difference(&local.saved.members);
        let absent = Vec::from_iter(absent.filter(|it| planner.ids.account(it).is_some()).cloned());
        if !absent.is_empty() {
            planner.warn(format!(
                "in the backup, the group {name} also has {}; see `vsctl group ls`",
                absent.join(", ")
            ));
        }
        Ok(())
    }

    fn delete(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
    ) -> Result<Option<&'static str>, Failure> {
        planner.close(
            Self::in_words(&local.saved),
            AccessCommand::GroupRemove { group: local.record.id },
        );
        Ok(None)
    }
}
