//! Which videos a caller sees.
//!
//! Invariants:
//! - What an account sees is decided by [`AccountRecord::verdict`] alone.
//! - A link reaches only what its account could share now. A link to a folder reaches no video that
//!   has viewers of its own, or that is in a subfolder with viewers. A link to a channel reaches no
//!   video in another folder with viewers, and none that has viewers unless the channel has too.

use vs_core::{
    id::{AccountId, ChannelId, VideoId},
    library::folder::FolderPath,
};

use super::{
    barriers::Barriers,
    caller::{Caller, TokenHolder},
};
use crate::meta::{
    TableError, View,
    table::{
        AccountRecord, AccountRole, ChannelRecord, FolderRule, FolderRules, Grant, Placed, Scope,
        VideoRecord,
    },
};

/// What one caller sees in one state of the library. Use it only on videos of that state, because a
/// rename moves videos and rules together.
#[derive(Clone, Debug)]
pub struct Visibility {
    reach: Reach,
    /// The rules that keep this caller out.
    barriers: Barriers,
}

#[derive(Clone, Debug)]
enum Reach {
    Nothing,
    Everything,
    Account(Box<AccountRecord>),
    Link { target: LinkTarget, shareable: Shareable },
}

/// The videos that the maker of a link may share.
#[derive(Clone, Debug)]
enum Shareable {
    OwnedBy(AccountId),
    /// Those that an editor or an operator sees.
    Seen(Box<Visibility>),
}

#[derive(Clone, Debug)]
enum LinkTarget {
    Video(VideoId),
    Folder(FolderPath),
    Channel { id: ChannelId, videos: Vec<VideoId>, is_private: bool },
}

impl Visibility {
    /// # Errors
    /// When the tables cannot be read.
    pub fn new(view: &View<'_>, caller: &Caller) -> Result<Self, TableError> {
        if caller.has(Scope::Operate) {
            return Ok(Self::without_barriers(Reach::Everything));
        }
        let holder = caller.holder().filter(|_| caller.is_guest() || caller.has(Scope::Read));
        let Some(TokenHolder { token, account }) = holder else {
            return Ok(Self::without_barriers(Reach::Nothing));
        };

        // A folder may have been renamed since the gate has read the limit and the link.
        let mut account = view.account(account.id)?.unwrap_or_else(|| account.clone());
        let rules = view.folder_rules()?;
        if token.grant.is_link() {
            let token = view.token(token.hash)?.unwrap_or_else(|| token.clone());
            let channel = view.channel_of(&token.grant)?;
            return Ok(Self::of_any_link(
                &TokenHolder { token, account },
                &rules,
                channel.as_ref(),
            ));
        }

        // A token sees no more than its scopes allow, whatever the role of its account is.
        let highest =
            if caller.has(Scope::Edit) { AccountRole::Editor } else { AccountRole::Uploader };
        account.role = account.role.min(highest);
        Ok(Self::of_account(account, &rules))
    }

    fn of_account(account: AccountRecord, rules: &FolderRules) -> Self {
        if account.role >= AccountRole::Operator {
            return Self::without_barriers(Reach::Everything);
        }
        let barriers = rules.rules.iter().filter(|rule| account.named_in(&rule.viewers).is_none());
        Self { barriers: Barriers::new(barriers), reach: Reach::Account(Box::new(account)) }
    }

    /// What a link to a video or a folder reaches under these rules.
    #[must_use]
    pub fn of_link(link: &TokenHolder, rules: &FolderRules) -> Self {
        Self::of_any_link(link, rules, None)
    }

    /// The same for a link that may be for this channel.
    #[must_use]
    pub fn of_any_link(
        TokenHolder { token, account }: &TokenHolder,
        rules: &FolderRules,
        channel: Option<&ChannelRecord>,
    ) -> Self {
        let shareable = match account.role {
            AccountRole::Viewer => return Self::without_barriers(Reach::Nothing),
            AccountRole::Uploader => Shareable::OwnedBy(account.id),
            AccountRole::Editor | AccountRole::Operator | AccountRole::Admin => {
                Shareable::Seen(Box::new(Self::of_account(account.clone(), rules)))
            }
        };

        // Whoever shares a folder that has viewers means to, as with a private video. What another
        // uploader has said of their own videos still holds.
        let barriers_beside = |shared: &FolderPath| {
            let is_overridden = |rule: &FolderRule| rule.covers(shared, Some(account.id));
            Barriers::new(rules.rules.iter().filter(|rule| !is_overridden(rule)))
        };

        let reach = |target| Reach::Link { target, shareable };
        match &token.grant {
            Grant::Link { video, .. } => Self::without_barriers(reach(LinkTarget::Video(*video))),
            Grant::FolderLink { folder, .. } => Self {
                reach: reach(LinkTarget::Folder(folder.clone())),
                barriers: barriers_beside(folder),
            },
            Grant::ChannelLink { .. } if let Some(channel) = channel => {
                let videos =
                    channel.open_streams.iter().copied().chain(channel.last_recording).collect();
                let is_private = channel.access.viewers.is_some();
                let reach = reach(LinkTarget::Channel { id: channel.id, videos, is_private });
                Self { reach, barriers: barriers_beside(&channel.folder) }
            }
            _ => Self::without_barriers(Reach::Nothing),
        }
    }

    fn without_barriers(reach: Reach) -> Self {
        Self { reach, barriers: Barriers::default() }
    }

    #[must_use]
    pub fn sees_everything(&self) -> bool {
        matches!(self.reach, Reach::Everything)
    }

    /// The caller's account, if it is limited to folders.
    #[must_use]
    pub fn limited_account(&self) -> Option<&AccountRecord> {
        match &self.reach {
            Reach::Account(account) if account.only.is_some() => Some(account),
            _ => None,
        }
    }

    /// Whether the caller may see a video, and so play it.
    #[must_use]
    pub fn sees(&self, video: &VideoRecord) -> bool {
        self.sees_everything() || self.sees_placed(Placed::new(video, &video.folder()))
    }

    /// The same for a video of the catalog, or for one that is about to be moved.
    #[must_use]
    pub fn sees_placed(&self, video: Placed<'_>) -> bool {
        match &self.reach {
            Reach::Nothing => false,
            Reach::Everything => true,
            Reach::Account(account) => {
                account.verdict(video, self.barriers.around(video.folder)).is_ok()
            }
            Reach::Link { target, shareable } => {
                target.includes(video)
                    && shareable.includes(video)
                    && !video.is_trashed
                    && !self.barriers.around(video.folder).any(|rule| video.is_covered_by(rule))
            }
        }
    }

    /// Whether the caller may see a channel. Each of its videos is judged by itself.
    #[must_use]
    pub fn sees_channel(&self, channel: &ChannelRecord) -> bool {
        match &self.reach {
            Reach::Link { target, shareable } => {
                matches!(target, LinkTarget::Channel { id, .. } if *id == channel.id)
                    && shareable.includes(channel.as_video())
            }
            _ => self.sees_placed(channel.as_video()),
        }
    }

    /// Whether the caller may rename this folder and set its viewers for the videos of all
    /// accounts. An editor may if nothing keeps it out of the folder, so that it gains no video by
    /// doing so.
    #[must_use]
    pub fn governs(&self, folder: &FolderPath) -> bool {
        match &self.reach {
            Reach::Everything => true,
            Reach::Account(account) => {
                account.role >= AccountRole::Editor
                    && account.reaches(folder)
                    && self.barriers.around(folder).next().is_none()
            }
            Reach::Nothing | Reach::Link { .. } => false,
        }
    }
}

impl Shareable {
    fn includes(&self, video: Placed<'_>) -> bool {
        match self {
            Self::OwnedBy(maker) => video.access.owner == Some(*maker),
            Self::Seen(of_maker) => of_maker.sees_placed(video),
        }
    }
}

impl LinkTarget {
    fn includes(&self, video: Placed<'_>) -> bool {
        match self {
            Self::Video(shared) => *shared == video.id,
            Self::Folder(shared) => video.access.viewers.is_none() && shared.contains(video.folder),
            Self::Channel { videos, is_private, .. } => {
                videos.contains(&video.id) && (*is_private || video.access.viewers.is_none())
            }
        }
    }
}
