//! Finds out whether a change lets anybody see a video who did not see it before.

use std::collections::BTreeSet;

use vs_core::{hash::Hash, id::AccountId};

use super::{
    caller::TokenHolder,
    visibility::{Placed, Visibility},
};
use crate::meta::{
    TableError, View,
    table::{FolderRename, FolderRules, Grant},
};

/// Compares who sees videos before and after a change, and sums up who is new.
#[derive(Debug)]
pub struct Widening {
    rules_before: FolderRules,
    rules_after: FolderRules,
    folder_links: Vec<FolderLink>,
    gained: Gained,
    /// How many videos some account or link no longer sees.
    pub narrowed: usize,
}

#[derive(Debug)]
struct FolderLink {
    hash: Hash,
    before: Visibility,
    after: Visibility,
}

/// Who sees something that they did not see before.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Gained {
    /// How many videos are seen by somebody new.
    pub videos: usize,
    pub has_every_account: bool,
    pub accounts: BTreeSet<AccountId>,
    pub links: BTreeSet<Hash>,
}

impl Widening {
    /// With a `rename`, rules and links move as well as videos.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn new(
        view: &View<'_>,
        rename: Option<&FolderRename>,
        now_ms: u64,
    ) -> Result<Self, TableError> {
        let rules_before = view.folder_rules()?;
        let mut rules_after = rules_before.clone();
        if let Some(rename) = rename {
            rules_after.copy(rename);
        }

        let mut folder_links = Vec::new();
        for token in view.tokens()? {
            if matches!(token.grant, Grant::FolderLink { .. })
                && token.is_open_link(now_ms)
                && let Some(maker) = token.account
                && let Some(account) = view.account(maker)?
            {
                let mut link = TokenHolder { token, account };
                let before = Visibility::of_link(&link, &rules_before);
                if let Some(rename) = rename {
                    rename.move_link(&mut link.token);
                }
                let after = Visibility::of_link(&link, &rules_after);
                folder_links.push(FolderLink { hash: link.token.hash, before, after });
            }
        }
        Ok(Self { rules_before, rules_after, folder_links, gained: Gained::default(), narrowed: 0 })
    }

    /// Adds one video, as it is and as it would be.
    pub fn compare(&mut self, before: Placed<'_>, after: Placed<'_>) {
        let mut is_wider = false;
        let mut is_narrower = false;
        match (before.viewers(&self.rules_before), after.viewers(&self.rules_after)) {
            (None, new) => is_narrower = new.is_some(),
            (Some(_), None) => {
                self.gained.has_every_account = true;
                is_wider = true;
            }
            (Some(mut old), Some(new)) => {
                is_narrower = !old.is_subset(&new);
                old.extend(before.access.owner);
                self.gained.accounts.extend(new.difference(&old));
                is_wider = !new.is_subset(&old);
            }
        }

        for link in &self.folder_links {
            let saw = link.before.sees_placed(before);
            let sees = link.after.sees_placed(after);
            is_narrower |= saw && !sees;
            if sees && !saw {
                self.gained.links.insert(link.hash);
                is_wider = true;
            }
        }
        self.gained.videos += usize::from(is_wider);
        self.narrowed += usize::from(is_narrower);
    }

    /// `None` if nobody sees more than before.
    #[must_use]
    pub fn gained(self) -> Option<Gained> {
        Some(self.gained).filter(|gained| gained.videos > 0)
    }
}
