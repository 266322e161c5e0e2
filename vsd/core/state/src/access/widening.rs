//! Finds out whether a change lets anybody see a video who did not see it before.

use std::collections::{BTreeSet, HashMap};

use vs_core::{hash::Hash, id::AccountId};
use vs_library::folder::FolderPath;

use super::{caller::TokenHolder, visibility::Visibility};
use crate::meta::{
    TableError, View,
    table::{
        AccountRecord, FolderRename, FolderRules, Grant, Placed, Principals, age_rating::AgeRating,
    },
};

/// Compares who sees videos before and after a change, and sums up who is new.
#[derive(Clone, Debug)]
pub struct Widening {
    rules_before: FolderRules,
    rules_after: FolderRules,
    /// Each account as it is, and as it would be.
    accounts: Vec<(AccountRecord, AccountRecord)>,
    /// A rename has many videos with the same folders, owner and viewers.
    compared: HashMap<Move, Effect>,
    folder_links: Vec<FolderLink>,
    gained: GainedAccess,
    /// How many videos some account or link no longer sees.
    pub narrowed: usize,
}

/// All of a move that decides which accounts gain or lose the video.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Move {
    from: FolderPath,
    to: FolderPath,
    owner: Option<AccountId>,
    viewers: Option<Principals>,
    rating: AgeRating,
}

#[derive(Clone, Copy, Debug)]
struct Effect {
    is_wider: bool,
    is_narrower: bool,
}

#[derive(Clone, Debug)]
struct FolderLink {
    hash: Hash,
    before: Visibility,
    after: Visibility,
}

/// Who sees something that they did not see before.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GainedAccess {
    /// How many videos are seen by somebody new.
    pub videos: usize,
    /// Whether a video loses all its viewers, and so is open to every account without a limit.
    pub is_opened: bool,
    pub accounts: BTreeSet<AccountId>,
    pub links: BTreeSet<Hash>,
}

impl Widening {
    /// With a `rename`, rules, limits and links move as well as videos.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn new(
        view: &View<'_>,
        rename: Option<&FolderRename>,
        now_ms: u64,
    ) -> Result<Self, TableError> {
        let mut rules_after = view.folder_rules()?;
        if let Some(rename) = rename {
            rules_after.copy(view, rename)?;
        }
        Self::of_change(view, rules_after, rename, now_ms)
    }

    /// For a change of the viewers of folders, which moves no video.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn of_rules(view: &View<'_>, after: FolderRules, now_ms: u64) -> Result<Self, TableError> {
        Self::of_change(view, after, None, now_ms)
    }

    fn of_change(
        view: &View<'_>,
        rules_after: FolderRules,
        rename: Option<&FolderRename>,
        now_ms: u64,
    ) -> Result<Self, TableError> {
        let rules_before = view.folder_rules()?;

        let mut accounts = Vec::new();
        for before in view.accounts()? {
            let mut after = before.clone();
            if let Some(rename) = rename {
                rename.move_limit(&mut after, true);
            }
            accounts.push((before, after));
        }

        let mut folder_links = Vec::new();
        for token in view.tokens()? {
            if matches!(token.grant, Grant::FolderLink { .. })
                && token.is_open_link(now_ms)
                && let Some((maker, maker_after)) =
                    accounts.iter().find(|(account, _)| Some(account.id) == token.account)
            {
                let mut link = TokenHolder { token, account: maker.clone() };
                let before = Visibility::of_link(view, &link, &rules_before)?;

                link.account = maker_after.clone();
                if let Some(rename) = rename {
                    rename.move_link(&mut link.token);
                }
                let after = Visibility::of_link(view, &link, &rules_after)?;
                folder_links.push(FolderLink { hash: link.token.hash, before, after });
            }
        }

        Ok(Self {
            rules_before,
            rules_after,
            accounts,
            compared: HashMap::new(),
            folder_links,
            gained: GainedAccess::default(),
            narrowed: 0,
        })
    }

    /// Adds one video, as it is and as it would be in another folder.
    pub fn compare(&mut self, before: Placed<'_>, after: Placed<'_>) {
        let key = Move {
            from: before.folder.clone(),
            to: after.folder.clone(),
            owner: before.access.owner,
            viewers: before.access.viewers.clone(),
            rating: before.rating.get(),
        };
        let known = self.compared.get(&key).copied();
        let mut effect = known.unwrap_or_else(|| self.compare_accounts(before, after));
        self.compared.insert(key, effect);

        for link in &self.folder_links {
            let saw = link.before.sees_placed(before);
            let sees = link.after.sees_placed(after);
            effect.is_narrower |= saw && !sees;
            if sees && !saw {
                self.gained.links.insert(link.hash);
                effect.is_wider = true;
            }
        }
        self.gained.videos += usize::from(effect.is_wider);
        self.narrowed += usize::from(effect.is_narrower);
    }

    fn compare_accounts(&mut self, before: Placed<'_>, after: Placed<'_>) -> Effect {
        // A video can come back from the trash.
        let [before, after] = [before, after].map(|video| Placed { is_trashed: false, ..video });
        let owner = before.access.owner;
        let rules_before: Vec<_> = self.rules_before.covering(before.folder, owner).collect();
        let rules_after: Vec<_> = self.rules_after.covering(after.folder, owner).collect();

        // Accounts that are added later count too.
        let was_open = before.access.viewers.is_none() && rules_before.is_empty();
        let is_open = after.access.viewers.is_none() && rules_after.is_empty();
        let mut effect =
            Effect { is_wider: is_open && !was_open, is_narrower: was_open && !is_open };
        self.gained.is_opened |= effect.is_wider;

        for (account, account_after) in &self.accounts {
            let saw = account.verdict(before, rules_before.iter().copied()).is_ok();
            let sees = account_after.verdict(after, rules_after.iter().copied()).is_ok();
            effect.is_narrower |= saw && !sees;
            if sees && !saw {
                self.gained.accounts.insert(account.id);
                effect.is_wider = true;
            }
        }
        effect
    }

    /// `None` if nobody sees more than before.
    #[must_use]
    pub fn gained(self) -> Option<GainedAccess> {
        Some(self.gained).filter(|gained| gained.videos > 0)
    }
}
