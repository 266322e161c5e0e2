//! Which videos a caller sees.
//!
//! Invariants:
//! - An account sees another's video only if the video's own viewers and every rule that covers it
//!   allow that.
//! - A link reaches only what its account could share now. A link to a folder reaches no video that
//!   has viewers of its own, or that is in a subfolder with viewers.

use std::collections::BTreeSet;

use vs_core::{
    id::{AccountId, VideoId},
    library::folder::FolderPath,
};

use super::caller::{Caller, TokenHolder};
use crate::meta::{
    TableError, View,
    table::{AccountRole, FolderRule, FolderRules, Grant, Scope, VideoAccess, VideoRecord},
};

/// All of a video that decides who sees it.
#[derive(Clone, Copy, Debug)]
pub struct Placed<'a> {
    pub id: VideoId,
    pub folder: &'a FolderPath,
    pub access: &'a VideoAccess,
    pub is_trashed: bool,
}

impl<'a> Placed<'a> {
    /// The video as it would be in this folder.
    #[must_use]
    pub fn new(video: &'a VideoRecord, folder: &'a FolderPath) -> Self {
        Self { id: video.id, folder, access: &video.access, is_trashed: video.trashed.is_some() }
    }

    /// The accounts that see it besides its owner and operators. `None` means every account.
    #[must_use]
    pub fn viewers(&self, rules: &FolderRules) -> Option<BTreeSet<AccountId>> {
        let limits = [self.access.viewers.clone(), rules.viewers(self.folder, self.access.owner)];
        limits.into_iter().flatten().reduce(|own, of_folders| &own & &of_folders)
    }

    fn is_covered_by(&self, rule: &FolderRule) -> bool {
        rule.covers(self.folder, self.access.owner)
    }
}

/// What one caller sees in one state of the library. Use it only on videos of that state, because a
/// rename moves videos and rules together.
#[derive(Clone, Debug)]
pub struct Visibility {
    reach: Reach,
    /// The rules that keep this caller out.
    barriers: Vec<FolderRule>,
}

#[derive(Clone, Debug)]
enum Reach {
    Nothing,
    Everything,
    Account(AccountId),
    Link { target: LinkTarget, maker: AccountId, role: AccountRole },
}

#[derive(Clone, Debug)]
enum LinkTarget {
    Video(VideoId),
    Folder(FolderPath),
}

impl Visibility {
    /// # Errors
    /// When the tables cannot be read.
    pub fn new(view: &View<'_>, caller: &Caller) -> Result<Self, TableError> {
        let is_allowed = caller.has(Scope::Read);
        match caller.holder() {
            _ if caller.has(Scope::Operate) => Ok(Self::without_barriers(Reach::Everything)),
            Some(TokenHolder { token, account }) if token.grant.is_link() => {
                // Its folder may have been renamed since the gate has read the link.
                let token = view.token(token.hash)?.unwrap_or_else(|| token.clone());
                let link = TokenHolder { token, account: account.clone() };
                Ok(Self::of_link(&link, &view.folder_rules()?))
            }
            Some(TokenHolder { account, .. }) if is_allowed => {
                let mut barriers = view.folder_rules()?.rules;
                barriers.retain(|rule| !rule.viewers.contains(&account.id));
                Ok(Self { reach: Reach::Account(account.id), barriers })
            }
            _ => Ok(Self::without_barriers(Reach::Nothing)),
        }
    }

    /// What a link reaches under these rules.
    #[must_use]
    pub fn of_link(TokenHolder { token, account }: &TokenHolder, rules: &FolderRules) -> Self {
        let reach = |target| Reach::Link { target, maker: account.id, role: account.role };
        match &token.grant {
            Grant::Link { video, .. } => Self::without_barriers(reach(LinkTarget::Video(*video))),
            Grant::FolderLink { folder, .. } => {
                // Whoever shares a folder that has viewers means to, as with a private video. What
                // another uploader has said of their own videos still holds.
                let is_overridden = |rule: &FolderRule| rule.covers(folder, Some(account.id));
                let barriers = rules.rules.iter().filter(|rule| !is_overridden(rule)).cloned();
                let reach = reach(LinkTarget::Folder(folder.clone()));
                Self { reach, barriers: barriers.collect() }
            }
            _ => Self::without_barriers(Reach::Nothing),
        }
    }

    fn without_barriers(reach: Reach) -> Self {
        Self { reach, barriers: Vec::new() }
    }

    #[must_use]
    pub fn sees_everything(&self) -> bool {
        matches!(self.reach, Reach::Everything)
    }

    /// Whether the caller may see a video, and so play it.
    #[must_use]
    pub fn sees(&self, video: &VideoRecord) -> bool {
        self.sees_everything() || self.sees_placed(Placed::new(video, &video.folder()))
    }

    /// The same for a video of the catalog, or for one that is about to be moved.
    #[must_use]
    pub fn sees_placed(&self, video: Placed<'_>) -> bool {
        let VideoAccess { owner, viewers, .. } = video.access;
        let is_offered = match &self.reach {
            Reach::Nothing => false,
            Reach::Everything => return true,
            Reach::Account(account) if *owner == Some(*account) => return true,
            Reach::Account(account) => viewers.as_ref().is_none_or(|all| all.contains(account)),
            Reach::Link { target, maker, role } => {
                let is_own = *owner == Some(*maker);
                let needed = if is_own { AccountRole::Uploader } else { AccountRole::Operator };
                *role >= needed && target.includes(video)
            }
        };
        is_offered
            && !video.is_trashed
            && !self.barriers.iter().any(|rule| video.is_covered_by(rule))
    }
}

impl LinkTarget {
    fn includes(&self, video: Placed<'_>) -> bool {
        match self {
            Self::Video(shared) => *shared == video.id,
            Self::Folder(shared) => video.access.viewers.is_none() && shared.contains(video.folder),
        }
    }
}
