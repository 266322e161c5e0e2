//! Tells who sees videos, in words. Every message and page that does so gets its words from here.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet, HashMap},
    ops::Range,
};

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AccountId, VideoId},
    limit::PAGE_ITEMS_MAX,
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::{boxed, rpc::find_account, system::wall_ms};
use vsd_core_catalog::videos::listings::{History, Listings};
use vsd_core_state::{
    access::{audience::Audiences, caller::Caller, routes::Need, visibility::Visibility},
    meta::{
        View,
        table::{
            AccountRecord, Placed, Principals, Scope, VideoAccess, VideoRecord,
            age_rating::{AgeRating, MinimumAge},
            verdict::{Admission, DenialReason, Verdict},
        },
    },
};

use super::{find::find_video, service::Library};
use crate::seen_by::{summary, with_links};

const PLACEMENTS_MAX: usize = 100;

impl Library {
    /// Who sees a video, with the reason for each account. `None` if the library has no accounts,
    /// or the caller may not change the video.
    pub fn audience(&self, caller: &Caller, id: VideoId) -> Result<Option<v1::Audience>, Failure> {
        let state = self.meta.local();
        let view = state.view();
        let video = find_video(&view, caller, id)?;
        audience_of(&view, caller, &video)
    }

    /// Gives the details of a video their [audience](Self::audience). That reads all accounts and
    /// links, so it is done only where it is shown.
    pub fn add_audience(
        &self,
        caller: &Caller,
        detail: &mut v1::VideoDetail,
    ) -> Result<(), Failure> {
        if let Some(video) = &detail.video {
            detail.audience = self.audience(caller, video.video_id()?)?;
        }
        Ok(())
    }

    /// Where videos are and who sees them, for the end of an upload, a move or a change of viewers.
    #[boxed]
    pub async fn audiences(
        &self,
        caller: &Caller,
        request: v1::GetAudiencesRequest,
    ) -> Result<v1::GetAudiencesResponse, Failure> {
        if request.videos.len().max(request.new_in.len()) > PAGE_ITEMS_MAX as usize {
            let what =
                format!("the request exceeds the maximum of {PAGE_ITEMS_MAX} videos and folders");
            return Err(Failure::new(ErrorCode::Invalid, what));
        }
        if self.meta.read().await?.view().security()?.is_none() {
            return Ok(v1::GetAudiencesResponse::default());
        }
        let folder = match &request.folder {
            Some(typed) => Some(self.target_folder(caller, typed).await?),
            None => None,
        };

        let (state, catalog) = self.meta.catalog().await?;
        block_in_place(|| {
            let view = state.view();
            let visibility = Visibility::new(&view, caller)?;
            let audiences = Audiences::new(&view, wall_ms())?;
            let mut tally = Tally::new(&audiences);

            let named: BTreeSet<VideoId> =
                request.videos.iter().filter_map(|id| id.parse().ok()).collect();
            let is_meant = |video: &Placed<'_>| {
                named.contains(&video.id)
                    || folder.as_ref().is_some_and(|folder| folder.contains(video.folder))
            };
            let may_be_told = |video: &Placed<'_>| {
                !video.is_trashed
                    && visibility.sees_placed(*video)
                    && caller.may_change(video.access)
            };
            if !named.is_empty() || folder.is_some() {
                let meant = catalog.videos().map(|video| video.placed()).filter(is_meant);
                meant.filter(may_be_told).for_each(|video| tally.add(video));
            }

            let viewers = request.new_is_private.then(Principals::new);
            let access = &VideoAccess { owner: caller.account(), viewers, is_confined: false };
            for typed in &request.new_in {
                let folder = &audiences.rules.respell(&FolderPath::of_tag(typed));
                tally.add(Placed::unrated(NO_VIDEO, folder, access));
            }
            Ok(tally.into_response())
        })
    }

    /// Returns these positions of the list of the unrated videos that an account sees, newest first.
    #[boxed]
    pub async fn unrated_seen_by(
        &self,
        admin: &Caller,
        name: &str,
        wanted: Range<usize>,
    ) -> Result<Vec<v1::Video>, Failure> {
        let account = self.looking_as(admin, name).await?;
        let list = |listings: Listings<'_>| {
            let of_others =
                listings.unrated().filter(|video| video.access.owner != account.account());
            Ok(Vec::from_iter(of_others.take(wanted.end).skip(wanted.start).map(|video| video.id)))
        };
        let (_, ids) = self.with_listings(&account, &History::new(), list).await?;
        block_in_place(|| self.describe_shown(admin, &ids))
    }

    /// The caller as which an admin looks at what the account with this name sees.
    #[boxed]
    pub async fn looking_as(&self, admin: &Caller, name: &str) -> Result<Caller, Failure> {
        admin.require(Need::Scope(Scope::Admin))?;
        Ok(Caller::looking_as(find_account(&self.meta.freshest().await.view(), name)?))
    }
}

/// The id of a video that is only thought of. No link is for it.
pub(super) const NO_VIDEO: VideoId = VideoId(uuid::Uuid::nil());

/// Counts videos by their folder and by who sees them.
struct Tally<'a> {
    audiences: &'a Audiences,
    /// Videos with the same folder, owner, viewers and rating are seen by the same accounts.
    summaries: HashMap<(FolderPath, Option<AccountId>, Option<Principals>, AgeRating), String>,
    counts: BTreeMap<(FolderPath, String), u64>,
    accounts: BTreeSet<&'a str>,
    has_links: bool,
}

impl<'a> Tally<'a> {
    fn new(audiences: &'a Audiences) -> Self {
        Self {
            audiences,
            summaries: HashMap::new(),
            counts: BTreeMap::new(),
            accounts: BTreeSet::new(),
            has_links: false,
        }
    }

    fn add(&mut self, video: Placed<'_>) {
        let key = (
            video.folder.clone(),
            video.access.owner,
            video.access.viewers.clone(),
            video.rating.get(),
        );
        let of_accounts = self.summaries.entry(key).or_insert_with(|| {
            let audience = self.audiences.of(video);
            self.accounts.extend(audience.admitted().map(|account| account.name.as_str()));
            summary(&audience)
        });

        let has_links = self.audiences.links_to(video) > 0;
        self.has_links |= has_links;
        let seen_by = with_links(of_accounts, has_links);
        *self.counts.entry((video.folder.clone(), seen_by)).or_default() += 1;
    }

    fn into_response(self) -> v1::GetAudiencesResponse {
        let mut counts = Vec::from_iter(self.counts);
        counts.sort_by_key(|(_, videos)| Reverse(*videos));
        let further = counts.split_off(counts.len().min(PLACEMENTS_MAX));
        counts.sort();

        let placement = |((folder, seen_by), videos): ((FolderPath, String), u64)| v1::Placement {
            folder: folder.as_str().to_owned(),
            videos,
            seen_by,
        };
        v1::GetAudiencesResponse {
            placements: counts.into_iter().map(placement).collect(),
            further_videos: further.iter().map(|(_, videos)| videos).sum(),
            accounts: self.accounts.into_iter().map(str::to_owned).collect(),
            has_links: self.has_links,
        }
    }
}

/// Like [`Library::audience`], for a video that the caller may see.
pub(super) fn audience_of(
    view: &View<'_>,
    caller: &Caller,
    video: &VideoRecord,
) -> Result<Option<v1::Audience>, Failure> {
    if !caller.may_change(&video.access) || view.security()?.is_none() {
        return Ok(None);
    }

    let folder = video.folder();
    let placed = Placed::new(video, &folder);
    let audiences = block_in_place(|| Audiences::new(view, wall_ms()))?;
    let audience = audiences.of(placed);
    let links = audiences.links_to(placed);

    let explain = |(account, verdict): &(&AccountRecord, Verdict<'_>)| {
        account_access(view, account, *verdict)
    };
    Ok(Some(v1::Audience {
        summary: with_links(&summary(&audience), links > 0),
        accounts: audience.verdicts.iter().map(explain).collect::<Result<_, _>>()?,
        links: links as u64,
    }))
}

fn account_access(
    view: &View<'_>,
    account: &AccountRecord,
    verdict: Verdict<'_>,
) -> Result<v1::AccountAccess, Failure> {
    let by_way_of = |entry| -> Result<String, Failure> {
        let group = view.principal_name(entry)?.filter(|name| *name != account.name);
        Ok(group.map(|group| format!(", in {group}")).unwrap_or_default())
    };

    let (cause, reason) = match verdict {
        Ok(Admission::Owner) => ("owner", "owns it".to_owned()),
        Ok(Admission::Operator) => ("operator", format!("is an {}", account.role)),
        Ok(Admission::NamedByVideo(entry)) => {
            ("video", format!("is a viewer of the video{}", by_way_of(entry)?))
        }
        Ok(Admission::NamedByFolder(entry, folder)) => {
            ("folder", format!("is a viewer of the folder {folder}{}", by_way_of(entry)?))
        }
        Ok(Admission::Open) if account.only.is_some() => {
            ("open", "is limited to folders that include it".to_owned())
        }
        Ok(Admission::Open) => ("open", "is not restricted".to_owned()),
        Err(denial) => (cause_of(denial), denial_text(denial)),
    };

    Ok(v1::AccountAccess {
        name: account.name.clone(),
        display_name: account.display_name.clone().unwrap_or_default(),
        sees: verdict.is_ok(),
        cause: cause.to_owned(),
        reason,
    })
}

fn cause_of(denial: DenialReason<'_>) -> &'static str {
    match denial {
        DenialReason::Trashed => "trash",
        DenialReason::NotNamedByVideo => "video",
        DenialReason::NotNamedByFolder(_) => "folder",
        DenialReason::OutsideLimit => "limit",
        DenialReason::AgeLimit(_) => "age",
    }
}

/// The rest of a sentence that begins with the name of the account.
pub(super) fn denial_text(denial: DenialReason<'_>) -> String {
    match denial {
        DenialReason::Trashed => "cannot see the trash".to_owned(),
        DenialReason::NotNamedByVideo => "is not a viewer of the video".to_owned(),
        DenialReason::NotNamedByFolder(folder) => format!("is not a viewer of the folder {folder}"),
        DenialReason::OutsideLimit => "is limited to other folders".to_owned(),
        DenialReason::AgeLimit(MinimumAge::From(age)) => {
            format!("has an age limit below {age}")
        }
        DenialReason::AgeLimit(MinimumAge::Unrated) => {
            "has an age limit that hides unrated videos in this folder".to_owned()
        }
        DenialReason::AgeLimit(MinimumAge::Unknown) => {
            "has an age limit, and the video's rating specifies no age".to_owned()
        }
    }
}
