//! Groups of accounts. Each account records the groups that it is a member of.
//!
//! Invariant: the name of a group of the provider begins with [`PROVIDER_PREFIX`], and that of no
//! other group does.

use serde::{Deserialize, Serialize};
use vs_core::{hash::Hash, id::GroupId};

use super::accounts::{NAME_CHARS_MAX, is_name_char};
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

/// The most groups of the library's own. The provider can have as many again.
pub const GROUPS_MAX: usize = 1_000;
/// The most groups that the provider can report for one person.
pub const REPORTED_GROUPS_MAX: usize = 200;
/// The longest name that a provider can give a group.
pub const PROVIDER_NAME_CHARS_MAX: usize = 200;
/// Marks a group where accounts can be named too, as in `group:family`.
pub const GROUP_PREFIX: &str = "group:";
/// Begins the names of the groups that single sign-on reports. Other names have no colon.
pub const PROVIDER_PREFIX: &str = "sso:";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupRecord {
    pub id: GroupId,
    pub name: String,
    pub created_ms: u64,
}

impl GroupRecord {
    #[must_use]
    pub fn is_of_provider(&self) -> bool {
        self.name.starts_with(PROVIDER_PREFIX)
    }
}

/// Whether a group may have this name.
#[must_use]
pub fn is_group_name(name: &str) -> bool {
    match name.strip_prefix(PROVIDER_PREFIX) {
        Some(reported) => {
            (1..=PROVIDER_NAME_CHARS_MAX).contains(&reported.chars().count())
                && !reported.contains(char::is_control)
        }
        None => (1..=NAME_CHARS_MAX).contains(&name.len()) && name.chars().all(is_name_char),
    }
}

/// The id of a group of the provider. It follows from the name, since all nodes have to choose the
/// same one when a log-in adds the group.
#[must_use]
pub fn provider_group_id(name: &str) -> GroupId {
    let hash = Hash::of(name.as_bytes()).0;
    GroupId::from_random(std::array::from_fn(|at| hash[at]))
}

#[derive(Debug)]
pub struct Groups;

impl TableDef for Groups {
    const TAG: u8 = 0x65;
    type Id = GroupId;
    type Value = GroupRecord;
}

impl View<'_> {
    pub fn group(&self, id: GroupId) -> Read<Option<GroupRecord>> {
        load::<Groups>(self.tables, &id)
    }

    /// The group with this name. Case matters only in the names that the provider gives.
    pub fn group_named(&self, name: &str) -> Read<Option<GroupRecord>> {
        let is_named = |group: &GroupRecord| {
            group.name == name || (!group.is_of_provider() && group.name.eq_ignore_ascii_case(name))
        };
        Ok(self.groups()?.into_iter().find(is_named))
    }

    pub fn groups(&self) -> Read<Vec<GroupRecord>> {
        self.all::<Groups>(2 * GROUPS_MAX)
    }
}
