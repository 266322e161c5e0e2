//! The viewers of folders. A folder has no other record: it is the tag `folder` of its videos.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use vs_core::{
    id::{AccountId, PrincipalId},
    text::fold,
};
use vs_library::folder::{FOLDER_TAG, FolderPath};

use super::{
    accounts::{AccountRecord, Principals, VideoAccess},
    directory::Directory,
    tokens::{Grant, TokenRecord},
};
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
    pub viewers: Principals,
    /// Wall time.
    pub set_ms: u64,
}

impl FolderRule {
    /// Whether the rule applies to a video with this folder and this owner.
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
    /// The rules that apply to a video with this folder and this owner.
    pub fn covering(
        &self,
        folder: &FolderPath,
        owner: Option<AccountId>,
    ) -> impl Iterator<Item = &FolderRule> {
        self.rules.iter().filter(move |rule| rule.covers(folder, owner))
    }

    /// Who sees a video in this folder besides its owner and operators. `None` means that it has no
    /// viewers, and neither has a folder around it.
    ///
    /// Backups and events give these viewers to the video itself, which lets in the same accounts.
    pub fn viewers(
        &self,
        view: &View<'_>,
        directory: &Directory,
        folder: &FolderPath,
        access: &VideoAccess,
    ) -> Read<Option<Principals>> {
        let of_folders = self.covering(folder, access.owner).map(|rule| &rule.viewers);
        let mut limits = access.viewers.iter().chain(of_folders);
        let Some(mut viewers) = limits.next().cloned() else { return Ok(None) };
        for limit in limits {
            viewers = directory.common(view, &viewers, limit)?;
        }
        if access.viewers.is_some() {
            return Ok(Some(viewers));
        }

        // Unlike a video, a folder does not let an account past its limit by naming it.
        let named = directory.accounts(view)?.iter().filter(|it| it.named_in(&viewers).is_some());
        let (within, outside): (Vec<_>, Vec<_>) = named.partition(|it| it.reaches(folder));
        if !outside.is_empty() {
            viewers = within.iter().map(|account| PrincipalId::from(account.id)).collect();
        }
        Ok(Some(viewers))
    }

    /// Copies the rules of a folder that is being renamed to its new path. They also stay at the old
    /// one, where a watched folder or a running upload may go on adding videos.
    pub fn copy(&mut self, view: &View<'_>, rename: &FolderRename) -> Read<()> {
        let directory = Directory::default();
        for rule in self.rules.clone() {
            // An operator's rule goes on covering the videos that an uploader moves, and no others.
            let covers_moved_videos = rule.owner.is_none() || rename.includes(rule.owner);
            if !covers_moved_videos {
                continue;
            }
            let Some(folder) = rename.new_path(&rule.folder) else {
                continue;
            };
            let owner = rule.owner.or(rename.owner);

            // If the place is taken, only the viewers that both rules have remain.
            match self.rules.iter_mut().find(|it| it.folder == folder && it.owner == owner) {
                Some(known) => {
                    known.viewers = directory.common(view, &known.viewers, &rule.viewers)?;
                }
                None => self.rules.push(FolderRule { folder, owner, ..rule }),
            }
        }
        Ok(())
    }

    /// Sets the rule of this owner for a folder. Without viewers it removes that rule, and without
    /// an owner too, everybody's rules for the folder.
    pub fn set(
        &mut self,
        folder: &FolderPath,
        owner: Option<AccountId>,
        viewers: Option<Principals>,
        set_ms: u64,
    ) {
        let removes_all = owner.is_none() && viewers.is_none();
        let is_replaced =
            |rule: &FolderRule| rule.folder == *folder && (removes_all || rule.owner == owner);
        self.rules.retain(|rule| !is_replaced(rule));

        if let Some(viewers) = viewers {
            self.rules.push(FolderRule { folder: folder.clone(), owner, viewers, set_ms });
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

    /// Applies [`Self::respell`] to the folder tag in `tags`, if there is one.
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
    /// Whether the accounts that are limited to the folder, or to one inside it, follow it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub moves_limits: bool,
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

    /// Adds the new paths to the limits of an account. The old ones stay until the last step, so that
    /// the account sees the videos on both sides. Returns whether a limit has changed.
    pub fn move_limit(&self, account: &mut AccountRecord, is_last: bool) -> bool {
        if !self.moves_limits {
            return false;
        }

        let mut has_changed = false;
        for folders in account.only.iter_mut().chain(&mut account.unrated_in) {
            let before = folders.clone();
            if is_last {
                folders.retain(|folder| !self.from.contains(folder));
            }
            folders.extend(before.iter().filter_map(|folder| self.new_path(folder)));
            has_changed |= *folders != before;
        }
        has_changed
    }

    /// Points a link or a phone to the new path. Returns whether the token has changed.
    pub(crate) fn move_link(&self, token: &mut TokenRecord) -> bool {
        if self.includes(token.account)
            && let Grant::FolderLink { folder, .. } | Grant::Phone { folder, .. } = &mut token.grant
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
