//! The answer to "who can see this?", for every account and link.

use std::collections::{HashMap, HashSet};

use uuid::Uuid;
use vs_core::id::{AccountId, VideoId};

use super::{caller::TokenHolder, visibility::Visibility};
use crate::meta::{
    TableError, View,
    table::{
        AccountRecord, Directory, FolderRules, Grant, Placed, Principals,
        verdict::{Admission, Verdict},
    },
};

/// What decides who sees videos in one state. It is read once, and can then be asked about many
/// videos, also about ones that do not exist.
#[derive(Debug)]
pub struct Audiences {
    /// By name.
    accounts: Vec<AccountRecord>,
    /// A plan can change them, to find out what that would do.
    pub rules: FolderRules,
    /// The links to folders, channels and playlists.
    wider_links: Vec<Visibility>,
    /// The maker of each link to one video.
    video_links: HashMap<VideoId, Vec<AccountId>>,
}

/// Who sees one video.
#[derive(Debug)]
pub struct Audience<'a> {
    /// Every account, by name.
    pub verdicts: Vec<(&'a AccountRecord, Verdict<'a>)>,
    /// Whether neither the video nor a folder around it has viewers, so that an account that is
    /// added later sees it too.
    pub is_open: bool,
}

impl Audiences {
    /// # Errors
    /// When the tables cannot be read.
    pub fn new(view: &View<'_>, now_ms: u64) -> Result<Self, TableError> {
        let mut accounts = view.accounts()?;
        accounts.sort_by(|a, b| a.name.cmp(&b.name));
        let mut audiences = Self {
            accounts,
            rules: view.folder_rules()?,
            wider_links: Vec::new(),
            video_links: HashMap::new(),
        };

        for link in view
            .tokens()?
            .into_iter()
            .filter(|token| token.is_open_link(now_ms) && token.suspension.is_none())
        {
            let Some(maker) = audiences.account(link.account).cloned() else { continue };
            if let Grant::Link { video, .. } = link.grant {
                audiences.video_links.entry(video).or_default().push(maker.id);
            } else {
                let link = TokenHolder { token: link, account: maker };
                audiences.wider_links.push(Visibility::of_link(view, &link, &audiences.rules)?);
            }
        }
        Ok(audiences)
    }

    #[must_use]
    pub fn of(&self, video: Placed<'_>) -> Audience<'_> {
        let covering: Vec<_> =
            self.rules.rules.iter().filter(|it| video.is_covered_by(it)).collect();
        let judge =
            |account| (account, AccountRecord::verdict(account, video, covering.iter().copied()));
        Audience {
            verdicts: self.accounts.iter().map(judge).collect(),
            is_open: covering.is_empty() && video.access.viewers.is_none(),
        }
    }

    /// How many links play a video.
    #[must_use]
    pub fn links_to(&self, video: Placed<'_>) -> usize {
        let makers = self
            .video_links
            .get(&video.id)
            .into_iter()
            .flatten()
            .filter_map(|id| self.account(Some(*id)));
        let own = makers.filter(|maker| {
            Visibility::of_video_link(maker, video.id, &self.rules).sees_placed(video)
        });
        own.count() + self.wider_links.iter().filter(|link| link.sees_placed(video)).count()
    }

    /// Whether an account or a link to a folder reaches `video` but not `bound`, or a later account would. Only folders, owners
    /// and viewers count.
    #[must_use]
    pub fn is_more_open(&self, video: Placed<'_>, bound: Placed<'_>) -> bool {
        let [video, bound] = [video, bound].map(without_identity);
        let [of_video, of_bound] = [video, bound].map(|placed| self.of(placed));

        let mut verdicts = of_video.verdicts.iter().zip(&of_bound.verdicts);
        (of_video.is_open && !of_bound.is_open)
            || verdicts.any(|((_, own), (_, other))| {
                own.is_ok_and(|why| why != Admission::Owner) && other.is_err()
            })
            || self
                .wider_links
                .iter()
                .any(|link| link.sees_placed(video) && !link.sees_placed(bound))
    }

    /// Returns the viewers with which `video` is no more open than any of `bounds`, or than it is now. `None` if it needs none.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn confining_viewers(
        &self,
        view: &View<'_>,
        video: Placed<'_>,
        bounds: &[Placed<'_>],
    ) -> Result<Option<Principals>, TableError> {
        let Some(narrower) = bounds.iter().find(|bound| self.is_more_open(video, **bound)) else {
            return Ok(None);
        };

        let mut kept_out = HashSet::new();
        for placed in bounds.iter().chain([&video]) {
            kept_out
                .extend(self.of(without_identity(*placed)).kept_out().map(|account| account.id));
        }

        // Groups are kept where they can be, so that a new member gets both videos.
        let wanted =
            self.rules.viewers(view, &Directory::default(), narrower.folder, narrower.access)?;
        let named = self.accounts.iter().filter(|account| {
            wanted.as_ref().is_none_or(|viewers| account.named_in(viewers).is_some())
        });
        let (refused, allowed): (Vec<_>, Vec<_>) =
            named.map(|account| account.id).partition(|id| kept_out.contains(id));
        match wanted {
            Some(wanted) if refused.is_empty() => Ok(Some(wanted)),
            _ => Ok(Some(allowed.into_iter().map(Into::into).collect())),
        }
    }

    /// `None` if it was removed.
    fn account(&self, id: Option<AccountId>) -> Option<&AccountRecord> {
        self.accounts.iter().find(|account| Some(account.id) == id)
    }
}

impl<'a> Audience<'a> {
    /// The accounts that see the video.
    pub fn admitted(&self) -> impl Iterator<Item = &'a AccountRecord> {
        self.verdicts.iter().filter(|(_, verdict)| verdict.is_ok()).map(|(account, _)| *account)
    }

    /// The accounts that do not.
    pub fn kept_out(&self) -> impl Iterator<Item = &'a AccountRecord> {
        self.verdicts.iter().filter(|(_, verdict)| verdict.is_err()).map(|(account, _)| *account)
    }
}

/// Stands for any video with the folder, the owner and the viewers of this one.
fn without_identity(video: Placed<'_>) -> Placed<'_> {
    Placed::for_all_ages(VideoId(Uuid::nil()), video.folder, video.access)
}
