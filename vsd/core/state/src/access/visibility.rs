//! Which videos a caller sees.
//!
//! Invariants:
//! - What an account sees is decided by [`AccountRecord::verdict`] alone.
//! - A link reaches only what its account could share now. A link to a folder reaches no video that
//!   has viewers of its own, or that is in a subfolder with viewers. A link to a channel reaches no
//!   video in another folder with viewers, and none that has viewers unless the channel has too.
//! - A suspended link reaches nothing, and no link reaches a video that it withholds.
//! - A playlist opens no video to an account. A link to it reaches a video with viewers, or in a folder
//!   with viewers, only if that is of the link's own account.
//! - What another account has added to a playlist plays through its link only if that account may share it, and only
//!   while neither the video nor its folder has viewers.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    sync::Arc,
};

use vs_core::id::{AccountId, ChannelId, PlaylistId, VideoId};
use vs_library::folder::FolderPath;

use super::{
    barriers::Barriers,
    caller::{Caller, TokenHolder},
};
use crate::meta::{
    TableError, View,
    table::{
        AccountRecord, AccountRole, ChannelRecord, FolderRule, FolderRules, Grant, Placed,
        PlaylistRecord, Scope, VideoRecord, ViewerId,
    },
};

/// What one caller sees in one state of the library. Use it only on videos of that state, because a
/// rename moves videos and rules together.
#[derive(Clone, Debug)]
pub struct Visibility {
    reach: Reach,
    /// The rules that keep this caller out.
    barriers: Barriers,
    /// For a link to a playlist: the videos that contributors have added, with what each of those may share.
    contributed: HashMap<VideoId, Option<Arc<Shareable>>>,
    /// For a TV that hides private videos: the rules of all folders.
    private_folders: Option<Barriers>,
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
    /// The videos that an editor or an operator sees.
    Seen(Box<Visibility>),
}

#[derive(Clone, Debug)]
enum LinkTarget {
    Video(VideoId),
    Folder(FolderPath),
    Channel { id: ChannelId, videos: Vec<VideoId>, is_private: bool },
    Playlist { id: PlaylistId, maker: AccountId, videos: HashSet<VideoId> },
}

impl Visibility {
    /// # Errors
    /// When the tables cannot be read.
    pub fn new(view: &View<'_>, caller: &Caller) -> Result<Self, TableError> {
        Self::for_video(view, caller, None)
    }

    /// Computes a caller's visibility, valid just for the video `only` if that is given. This saves
    /// work, because a player makes a request for every piece, and its link may be for a playlist
    /// of thousands.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn for_video(
        view: &View<'_>,
        caller: &Caller,
        only: Option<VideoId>,
    ) -> Result<Self, TableError> {
        if caller.has(Scope::Operate) {
            return Ok(Self::without_barriers(Reach::Everything));
        }
        let may_read = caller.is_guest() || caller.has(Scope::Read);
        let holder = if may_read { caller.holder() } else { None };
        let Some(TokenHolder { token, account }) = holder else {
            return Ok(Self::without_barriers(Reach::Nothing));
        };

        // A folder may have been renamed since the gate has read the limit and the link.
        let mut account = view.account(account.id)?.unwrap_or_else(|| account.clone());
        let rules = view.folder_rules()?;
        if token.grant.is_link() {
            let token = view.token(token.hash)?.unwrap_or_else(|| token.clone());
            return Self::of_link_for(view, &TokenHolder { token, account }, &rules, only);
        }

        // A token sees no more than its scopes allow, whatever the role of its account is.
        let highest =
            if caller.has(Scope::Edit) { AccountRole::Editor } else { AccountRole::Uploader };
        account.role = account.role.min(highest);
        let private_folders = token.hides_private.then(|| Barriers::new(rules.rules.iter()));
        Ok(Self { private_folders, ..Self::of_account(account, &rules) })
    }

    fn of_account(account: AccountRecord, rules: &FolderRules) -> Self {
        if account.role >= AccountRole::Operator {
            return Self::without_barriers(Reach::Everything);
        }
        let barriers = rules.rules.iter().filter(|rule| account.named_in(&rule.viewers).is_none());
        Self {
            barriers: Barriers::new(barriers),
            ..Self::without_barriers(Reach::Account(Box::new(account)))
        }
    }

    /// What a link reaches under these rules.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn of_link(
        view: &View<'_>,
        link: &TokenHolder,
        rules: &FolderRules,
    ) -> Result<Self, TableError> {
        Self::of_link_for(view, link, rules, None)
    }

    fn of_link_for(
        view: &View<'_>,
        TokenHolder { token, account }: &TokenHolder,
        rules: &FolderRules,
        only: Option<VideoId>,
    ) -> Result<Self, TableError> {
        let nothing = Self::without_barriers(Reach::Nothing);
        if token.suspension.is_some() {
            return Ok(nothing);
        }
        let Some(shareable) = Shareable::by(account, rules) else { return Ok(nothing) };

        // Whoever shares a folder that has viewers means to, as with a private video. What another
        // uploader has said of their own videos still holds.
        let barriers_beside = |shared: &FolderPath| {
            let is_overridden = |rule: &FolderRule| rule.covers(shared, Some(account.id));
            Barriers::new(rules.rules.iter().filter(|rule| !is_overridden(rule)))
        };

        let reach = |target| Reach::Link { target, shareable };
        Ok(match &token.grant {
            Grant::Link { video, .. } => Self::without_barriers(reach(LinkTarget::Video(*video))),
            Grant::FolderLink { folder, .. } => Self {
                barriers: barriers_beside(folder),
                ..Self::without_barriers(reach(LinkTarget::Folder(folder.clone())))
            },
            Grant::ChannelLink { channel, .. } if let Some(channel) = view.channel(*channel)? => {
                let mut videos = Vec::from_iter(
                    channel.open_streams.iter().copied().chain(channel.last_recording),
                );
                videos.retain(|video| !token.withheld.contains(video));
                let is_private = channel.access.viewers.is_some();
                let reach = reach(LinkTarget::Channel { id: channel.id, videos, is_private });
                Self { barriers: barriers_beside(&channel.folder), ..Self::without_barriers(reach) }
            }
            // Whoever may add to a playlist chooses what its links show, so only its owner has any.
            &Grant::PlaylistLink { playlist: id, .. }
                if let Some(mut playlist) = view.playlist(id)?
                    && playlist.owner == ViewerId::of(account) =>
            {
                let mut videos = match only {
                    Some(video) => {
                        HashSet::from_iter(view.playlist_has(id, video)?.then_some(video))
                    }
                    None => HashSet::from_iter(view.playlist_videos(id)?),
                };
                videos.retain(|video| !token.withheld.contains(video));
                playlist.album.added_by.retain(|video, _| videos.contains(video));
                Self::of_playlist_link(account, id, videos, rules).with_contributions(
                    view,
                    &playlist.album.added_by,
                    rules,
                )?
            }
            _ => nothing,
        })
    }

    /// What a link to one video reaches, if this account has made it.
    #[must_use]
    pub fn of_video_link(maker: &AccountRecord, video: VideoId, rules: &FolderRules) -> Self {
        let link = |shareable| Reach::Link { target: LinkTarget::Video(video), shareable };
        Self::without_barriers(Shareable::by(maker, rules).map_or(Reach::Nothing, link))
    }

    /// What a link reaches that this account has made to a playlist with these videos.
    #[must_use]
    pub fn of_playlist_link(
        maker: &AccountRecord,
        id: PlaylistId,
        videos: HashSet<VideoId>,
        rules: &FolderRules,
    ) -> Self {
        let target = LinkTarget::Playlist { id, maker: maker.id, videos };
        let reach = Shareable::by(maker, rules)
            .map_or(Reach::Nothing, |shareable| Reach::Link { target, shareable });
        Self { barriers: Barriers::new(rules.rules.iter()), ..Self::without_barriers(reach) }
    }

    /// Judges these videos of a playlist's link by the accounts that have added them.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn with_contributions(
        mut self,
        view: &View<'_>,
        added_by: &BTreeMap<VideoId, AccountId>,
        rules: &FolderRules,
    ) -> Result<Self, TableError> {
        let mut shareable = BTreeMap::new();
        for id in BTreeSet::from_iter(added_by.values()) {
            shareable.insert(
                id,
                view.account(*id)?.and_then(|account| Shareable::by(&account, rules)).map(Arc::new),
            );
        }

        self.contributed =
            added_by.iter().map(|(video, account)| (*video, shareable[account].clone())).collect();
        Ok(self)
    }

    fn without_barriers(reach: Reach) -> Self {
        Self {
            reach,
            barriers: Barriers::default(),
            contributed: HashMap::new(),
            private_folders: None,
        }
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

    /// Whether the caller may see a video, and so play it. Nobody sees a pack.
    #[must_use]
    pub fn sees(&self, video: &VideoRecord) -> bool {
        !video.is_pack() && self.may_be_told_of(video)
    }

    /// Whether a report of damage may name this video or pack to the caller.
    #[must_use]
    pub fn may_be_told_of(&self, record: &VideoRecord) -> bool {
        self.sees_everything()
            || (!record.is_pack() && self.sees_placed(Placed::new(record, &record.folder())))
    }

    /// Whether the caller may add files to a video, and get those that it has.
    #[must_use]
    pub fn edits(&self, caller: &Caller, video: &VideoRecord) -> bool {
        !video.is_pack()
            && (caller.controls(&video.access)
                || (caller.may_change(&video.access) && self.sees(video)))
    }

    /// Whether the caller gets the kept files of a video or a pack. A pack without videos belongs to its uploader.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn gets_files_of(
        &self,
        view: &View<'_>,
        caller: &Caller,
        record: &VideoRecord,
    ) -> Result<bool, TableError> {
        if !record.is_pack() {
            return Ok(self.edits(caller, record));
        }
        if view.has_video_of_pack(record, |video| self.edits(caller, video))? {
            return Ok(true);
        }
        Ok(caller.controls(&record.access) && !view.has_video_of_pack(record, |_| true)?)
    }

    /// Whether the caller sees a video with this folder and access, such as a catalog entry or a
    /// video about to be moved.
    #[must_use]
    pub fn sees_placed(&self, video: Placed<'_>) -> bool {
        match &self.reach {
            Reach::Nothing => false,
            Reach::Everything => true,
            Reach::Account(account) => {
                account.verdict(video, self.barriers.around(video.folder)).is_ok()
                    && self.private_folders.as_ref().is_none_or(|rules| is_open(video, rules))
            }
            Reach::Link { .. } if let Some(shareable) = self.contributed.get(&video.id) => {
                shareable.as_ref().is_some_and(|shareable| shareable.includes(video))
                    && is_open(video, &self.barriers)
            }
            Reach::Link { target, shareable } => {
                target.includes(video)
                    && shareable.includes(video)
                    && !video.is_trashed
                    && (target.overrides_viewers_of(video)
                        || !self
                            .barriers
                            .around(video.folder)
                            .any(|rule| video.is_covered_by(rule)))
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

    /// Whether the caller is among those whom a playlist is for. It says nothing of its videos.
    #[must_use]
    pub fn sees_playlist(&self, caller: &Caller, playlist: &PlaylistRecord) -> bool {
        match &self.reach {
            _ if self
                .private_folders
                .as_ref()
                .is_some_and(|rules| is_private_playlist(playlist, rules)) =>
            {
                false
            }
            _ if caller.viewer() == Some(playlist.owner) => true,
            _ if playlist.is_personal() => false,
            Reach::Nothing => false,
            Reach::Everything => true,
            Reach::Account(account) => {
                let is_viewer = playlist
                    .viewers
                    .as_ref()
                    .is_none_or(|viewers| account.named_in(viewers).is_some());
                let reaches_folder = playlist.album.folder.as_ref().is_none_or(|folder| {
                    account.reaches(folder) && self.barriers.around(folder).next().is_none()
                });
                (is_viewer && reaches_folder)
                    || account.named_in(&playlist.album.contributors).is_some()
            }
            Reach::Link { target, .. } => {
                matches!(target, LinkTarget::Playlist { id, .. } if *id == playlist.id)
            }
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

/// Whether a video is outside the trash, has no viewers, and is covered by none of these rules.
fn is_open(video: Placed<'_>, rules: &Barriers) -> bool {
    video.access.viewers.is_none()
        && !video.is_trashed
        && !rules.around(video.folder).any(|rule| video.is_covered_by(rule))
}

/// Whether a playlist that somebody has made has viewers, or is the album of a folder with one of these rules.
fn is_private_playlist(playlist: &PlaylistRecord, rules: &Barriers) -> bool {
    let is_of_private_folder =
        playlist.album.folder.as_ref().is_some_and(|folder| rules.around(folder).next().is_some());
    !playlist.is_personal() && (playlist.viewers.is_some() || is_of_private_folder)
}

impl Shareable {
    /// `None` for an account that shares nothing.
    fn by(maker: &AccountRecord, rules: &FolderRules) -> Option<Self> {
        match maker.role {
            AccountRole::Viewer => None,
            AccountRole::Uploader => Some(Self::OwnedBy(maker.id)),
            AccountRole::Editor | AccountRole::Operator | AccountRole::Admin => {
                Some(Self::Seen(Box::new(Visibility::of_account(maker.clone(), rules))))
            }
        }
    }

    fn includes(&self, video: Placed<'_>) -> bool {
        match self {
            Self::OwnedBy(maker) => video.access.owner == Some(*maker),
            Self::Seen(of_maker) => of_maker.sees_placed(video),
        }
    }
}

impl LinkTarget {
    /// Whoever puts their own private video into a shared playlist means to. Another account may make its video
    /// private later, and knows nothing of the link.
    fn overrides_viewers_of(&self, video: Placed<'_>) -> bool {
        matches!(self, Self::Playlist { maker, .. } if video.access.owner.is_none_or(|owner| owner == *maker))
    }

    fn includes(&self, video: Placed<'_>) -> bool {
        match self {
            Self::Video(shared) => *shared == video.id,
            Self::Folder(shared) => video.access.viewers.is_none() && shared.contains(video.folder),
            Self::Playlist { videos, .. } => {
                videos.contains(&video.id)
                    && (video.access.viewers.is_none() || self.overrides_viewers_of(video))
            }
            Self::Channel { videos, is_private, .. } => {
                videos.contains(&video.id) && (*is_private || video.access.viewers.is_none())
            }
        }
    }
}
