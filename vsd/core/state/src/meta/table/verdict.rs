//! The one rule by which an account sees a video or does not, with its reason.
//!
//! Invariant: the viewers of a video, those of its folders and the limit of an account only narrow.
//! None of them lets anybody past another.

use vs_core::id::{PrincipalId, VideoId};
use vs_library::folder::FolderPath;

use super::{
    accounts::{AccountRecord, AccountRole, VideoAccess},
    age_rating::{AgeRating, LazyRating, MinimumAge},
    folders::FolderRule,
    videos::VideoRecord,
};

/// All of a video that decides who sees it.
#[derive(Clone, Copy, Debug)]
pub struct Placed<'a> {
    pub id: VideoId,
    pub folder: &'a FolderPath,
    pub access: &'a VideoAccess,
    pub is_trashed: bool,
    pub rating: LazyRating<'a>,
}

impl<'a> Placed<'a> {
    /// The video as it would be in this folder.
    #[must_use]
    pub fn new(video: &'a VideoRecord, folder: &'a FolderPath) -> Self {
        Self {
            id: video.id,
            folder,
            access: &video.access,
            is_trashed: video.trashed.is_some(),
            rating: LazyRating::Of(video),
        }
    }

    /// Something that is judged like a new clip, such as an upload or a channel.
    #[must_use]
    pub fn unrated(id: VideoId, folder: &'a FolderPath, access: &'a VideoAccess) -> Self {
        Self {
            id,
            folder,
            access,
            is_trashed: false,
            rating: LazyRating::Known(AgeRating::UNRATED),
        }
    }

    /// A video that only its folder, its owner and its viewers hide.
    #[must_use]
    pub fn for_all_ages(id: VideoId, folder: &'a FolderPath, access: &'a VideoAccess) -> Self {
        Self { rating: LazyRating::Known(AgeRating::ALL_AGES), ..Self::unrated(id, folder, access) }
    }

    #[must_use]
    pub fn is_covered_by(&self, rule: &FolderRule) -> bool {
        rule.covers(self.folder, self.access.owner)
    }
}

/// Why an account sees a video, or why it does not.
pub type Verdict<'a> = Result<Admission<'a>, DenialReason<'a>>;

/// Why an account sees a video.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Admission<'a> {
    Owner,
    /// The account is an operator or an admin.
    Operator,
    /// The viewers of the video have this entry.
    NamedByVideo(PrincipalId),
    NamedByFolder(PrincipalId, &'a FolderPath),
    /// Neither the video nor a folder around it has viewers.
    Open,
}

/// What keeps an account from a video.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DenialReason<'a> {
    Trashed,
    /// The video has viewers, and the account is not among them.
    NotNamedByVideo,
    NotNamedByFolder(&'a FolderPath),
    /// The account is limited to other folders, and the video does not name it.
    OutsideLimit,
    /// The age limit of the account hides a video with this minimum age.
    AgeLimit(MinimumAge),
}

impl AccountRecord {
    /// Whether this account sees a video. `rules` may leave out those that do not cover the video.
    /// If the reason does not matter, they may also leave out those that name the account.
    pub fn verdict<'r>(
        &self,
        video: Placed<'_>,
        rules: impl IntoIterator<Item = &'r FolderRule>,
    ) -> Verdict<'r> {
        if video.access.owner == Some(self.id) {
            return Ok(Admission::Owner);
        }
        if self.role >= AccountRole::Operator {
            return Ok(Admission::Operator);
        }
        // An editor has to be able to take back what it has put into the trash.
        if video.is_trashed && self.role < AccountRole::Editor {
            return Err(DenialReason::Trashed);
        }

        let mut admission = match &video.access.viewers {
            Some(viewers) => Admission::NamedByVideo(
                self.named_in(viewers).ok_or(DenialReason::NotNamedByVideo)?,
            ),
            None if self.reaches(video.folder) => Admission::Open,
            None => return Err(DenialReason::OutsideLimit),
        };

        for rule in rules.into_iter().filter(|rule| video.is_covered_by(rule)) {
            let entry =
                self.named_in(&rule.viewers).ok_or(DenialReason::NotNamedByFolder(&rule.folder))?;
            if admission == Admission::Open {
                admission = Admission::NamedByFolder(entry, &rule.folder);
            }
        }

        if let Some(limit) = self.age_limit {
            let rating = video.rating.get();
            rating
                .check(limit, self.unrated_in.as_ref(), video.folder)
                .map_err(DenialReason::AgeLimit)?;
        }
        Ok(admission)
    }
}
