//! The viewers of folders. A folder has no other record: it is the tag `folder` of its videos.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use vs_core::{
    id::AccountId,
    library::folder::{FOLDER_TAG, FolderPath},
    text::fold,
};

use super::tokens::{Grant, TokenRecord};
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

/// All rules are read for each request of an account, so there are few.
pub const FOLDER_RULES_MAX: usize = 1_000;
/// One uploader must not use them all up.
pub const UPLOADER_RULES_MAX: usize = 100;

/// Limits who sees the videos in a folder and below it. It never lets anybody see more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FolderRule {
    pub folder: FolderPath,
    /// The rule of an uploader covers only that account's videos. That of an operator has no owner,
    /// and covers all. This does not follow later changes of roles, which would uncover videos.
    pub owner: Option<AccountId>,
    pub viewers: BTreeSet<AccountId>,
    /// Wall time.
    pub set_ms: u64,
}

impl FolderRule {
    /// Whether it applies to a video with this folder and this owner.
    #[must_use]
    pub fn covers(&self, folder: &FolderPath, owner: Option<AccountId>) -> bool {
        (self.owner.is_none() || self.owner == owner) && self.folder.contains(folder)
    }
}

/// At most one rule for each folder and owner.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FolderRules {
    pub rules: Vec<FolderRule>,
}

impl FolderRules {
    /// The accounts that these rules let see a video with this folder and this owner. `None` means
    /// every account.
    #[must_use]
    pub fn viewers(
        &self,
        folder: &FolderPath,
        owner: Option<AccountId>,
    ) -> Option<BTreeSet<AccountId>> {
        let covering = self.rules.iter().filter(|rule| rule.covers(folder, owner));
        covering.map(|rule| rule.viewers.clone()).reduce(|viewers, limit| &viewers & &limit)
    }

    /// Adds a rule. If its place is taken, only the viewers that both have remain.
    pub fn narrow(&mut self, new: FolderRule) {
        let is_same_place =
            |rule: &&mut FolderRule| rule.folder == new.folder && rule.owner == new.owner;
        match self.rules.iter_mut().find(is_same_place) {
            Some(known) => known.viewers.retain(|viewer| new.viewers.contains(viewer)),
            None => self.rules.push(new),
        }
    }

    /// Copies the rules of a folder that is being renamed to its new path. They also stay at the old
    /// one, where a watched folder or a running upload may go on adding videos.
    pub fn copy(&mut self, rename: &FolderRename) {
        for rule in self.rules.clone() {
            // An operator's rule goes on covering the videos that an uploader moves, and no others.
            let covers_moved_videos = rule.owner.is_none() || rename.includes(rule.owner);
            if let Some(folder) = rename.new_path(&rule.folder).filter(|_| covers_moved_videos) {
                self.narrow(FolderRule { folder, owner: rule.owner.or(rename.owner), ..rule });
            }
        }
    }

    /// A path in the spelling of the limited folder that it differs from only in case or Unicode
    /// form. Such a slip must not put a video into an open twin of that folder.
    #[must_use]
    pub fn respell(&self, typed: &FolderPath) -> FolderPath {
        let folded = |path: &FolderPath| FolderPath::of_tag(&fold(path.as_str()));
        let wanted = folded(typed);
        let around =
            self.rules.iter().map(|rule| &rule.folder).filter(|it| folded(it).contains(&wanted));
        let Some(deepest) = around.max_by_key(|it| (it.names().count(), it.contains(typed))) else {
            return typed.clone();
        };

        let below: Vec<_> = typed.names().skip(deepest.names().count()).collect();
        deepest.join(&below.join("/"))
    }

    /// The same for the folder among these tags.
    pub fn respell_tag(&self, tags: &mut BTreeMap<String, String>) {
        let Some(value) = tags.get_mut(FOLDER_TAG) else { return };
        let typed = FolderPath::of_tag(value);
        let known = self.respell(&typed);
        if known != typed {
            *value = known.to_string();
        }
    }
}

/// A folder gets another path. Neither of the two paths contains the other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FolderRename {
    pub from: FolderPath,
    pub to: FolderPath,
    /// An uploader moves only its own videos, rules and links. `None` moves everybody's.
    pub owner: Option<AccountId>,
}

impl FolderRename {
    /// Whether what this account owns is moved.
    #[must_use]
    pub fn includes(&self, owner: Option<AccountId>) -> bool {
        self.owner.is_none() || self.owner == owner
    }

    /// Where a folder is afterwards. `None` if it is not affected.
    #[must_use]
    pub fn new_path(&self, folder: &FolderPath) -> Option<FolderPath> {
        self.from.way_to(folder).map(|way| self.to.join(way))
    }

    /// Points a link to the new path. Returns whether it is a link that moves.
    pub(crate) fn move_link(&self, token: &mut TokenRecord) -> bool {
        if self.includes(token.account)
            && let Grant::FolderLink { folder, .. } = &mut token.grant
            && let Some(new_path) = self.new_path(folder)
        {
            *folder = new_path;
            return true;
        }
        false
    }
}

pub(crate) struct Folders;

impl TableDef for Folders {
    const TAG: u8 = 0x64;
    type Id = ();
    type Value = FolderRules;
}

impl View<'_> {
    pub fn folder_rules(&self) -> Read<FolderRules> {
        Ok(load::<Folders>(self.tables, &())?.unwrap_or_default())
    }
}
