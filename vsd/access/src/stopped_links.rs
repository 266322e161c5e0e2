//! Lists the links that a restriction has stopped, and resumes links.
//!
//! Invariant: a stopped link names no video that the caller may not change, and no label of a link that it may not list.

use std::collections::BTreeSet;

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    text::counted,
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        AccessCommand, View,
        table::{
            Grant, TokenRecord, VideoRecord,
            tokens::{ShownAgain, Suspension},
        },
    },
};
use vsd_library::videos::related::path_of;

use crate::{
    change::change,
    service::AccessService,
    tokens::{find_token, link_plays, may_manage, to_wire},
};

impl AccessService {
    /// Lists the links that no longer play these videos, or something in this folder, because that was restricted later.
    #[boxed]
    pub async fn stopped_links(
        &self,
        caller: &Caller,
        request: &v1::StoppedLinksRequest,
    ) -> Result<Vec<v1::StoppedLink>, Failure> {
        let state = self.meta.read().await?;
        block_in_place(|| {
            let view = state.view();
            let rules = view.folder_rules()?;
            let folder = request.folder.as_deref().map(FolderPath::parse).transpose()?;
            let search = Search {
                view,
                caller,
                visibility: Visibility::new(&view, caller)?,
                videos: parse_videos(&request.videos)?,
                folder: folder.map(|typed| rules.respell(&typed)),
            };

            let mut stopped = Vec::new();
            for link in view.tokens()?.iter().filter(|link| link.is_open_link(wall_ms())) {
                stopped.extend(search.describe(link)?);
            }
            Ok(stopped)
        })
    }

    /// Lets suspended links play again, and shows the videos that they withhold. Returns the links that have changed.
    #[boxed]
    pub async fn resume_links(
        &self,
        call: &Call,
        request: &v1::ResumeLinksRequest,
    ) -> Result<Vec<v1::TokenInfo>, Failure> {
        let state = self.meta.read().await?;
        let view = state.view();
        let shows_all = request.videos.is_empty() && !request.ids.is_empty();
        let shown = if shows_all {
            ShownAgain::All
        } else {
            ShownAgain::Only(parse_videos(&request.videos)?)
        };

        let mut links = Vec::new();
        for id in &request.ids {
            links.push(find_token(&view, &call.caller, id)?);
        }
        if request.ids.is_empty() {
            links = view.tokens()?;
            links.retain(|link| {
                link.suspension == Some(Suspension::Restored) && may_manage(&call.caller, link)
            });
        }
        links.retain_mut(|link| {
            let before = link.clone();
            link.resume(&shown);
            *link != before && link.is_open_link(wall_ms())
        });
        if links.is_empty() {
            return Ok(Vec::new());
        }

        let hashes = Vec::from_iter(links.iter().map(|link| link.hash));
        let subject = format!("resume {}", counted(hashes.len(), "link"));
        let resume = AccessCommand::LinksResume { hashes, shown };
        change(&self.meta, &call.repeatable(), resume, subject, request.dry_run).await?;
        links.iter().map(|link| to_wire(&view, link)).collect()
    }
}

fn parse_videos(ids: &[String]) -> Result<BTreeSet<VideoId>, Failure> {
    let invalid = |id| Failure::new(ErrorCode::Invalid, format!("invalid video id `{id}`"));
    ids.iter().map(|id| id.parse().map_err(|_| invalid(id))).collect()
}

/// Looks for the stopped links of some videos and a folder, in one state.
struct Search<'a> {
    view: View<'a>,
    caller: &'a Caller,
    visibility: Visibility,
    videos: BTreeSet<VideoId>,
    folder: Option<FolderPath>,
}

impl Search<'_> {
    /// Returns `None` unless the link has stopped playing something that is asked about.
    fn describe(&self, link: &TokenRecord) -> Result<Option<v1::StoppedLink>, Failure> {
        let may_keep = may_manage(self.caller, link);
        let is_suspended = link.suspension > Some(Suspension::Restored);

        let videos = match link.grant {
            Grant::Link { video, .. } if is_suspended => self.lost_among(link, &[video].into())?,
            _ => self.lost_among(link, &link.withheld)?,
        };
        let lost = match &videos[..] {
            [] if is_suspended && may_keep && self.is_target_in_folder(link)? => {
                "anything".to_owned()
            }
            [] => return Ok(None),
            [only] => path_of(only),
            several => counted(several.len(), "video"),
        };

        let maker = link.account.map(|id| self.view.account(id)).transpose()?.flatten();
        let maker = maker.map(|account| account.name).unwrap_or_default();
        let name = if may_keep {
            format!("{maker}'s link “{}”", link.label)
        } else {
            format!("a link created by {maker}")
        };

        // The link may come to withhold others before somebody keeps these.
        let kept = if link.withheld.is_empty() { Vec::new() } else { videos };
        Ok(Some(v1::StoppedLink {
            id: link.hash.short(),
            what: format!("{name} no longer plays {lost}"),
            may_keep,
            videos: kept.iter().map(|video| video.id.to_string()).collect(),
        }))
    }

    /// Returns those of these videos that are asked about, and that the link would play if it were resumed.
    fn lost_among(
        &self,
        link: &TokenRecord,
        ids: &BTreeSet<VideoId>,
    ) -> Result<Vec<VideoRecord>, Failure> {
        let mut resumed = link.clone();
        resumed.resume(&ShownAgain::All);

        let mut lost = Vec::new();
        for id in ids {
            if let Some(video) = self.view.video(*id)?
                && (self.videos.contains(id) || self.is_in_folder(&video.folder()))
                && self.caller.may_change(&video.access)
                && self.visibility.sees(&video)
                && link_plays(&self.view, &resumed, &video)?
            {
                lost.push(video);
            }
        }
        Ok(lost)
    }

    fn is_target_in_folder(&self, link: &TokenRecord) -> Result<bool, Failure> {
        Ok(match &link.grant {
            Grant::FolderLink { folder, .. } => self.is_in_folder(folder),
            Grant::ChannelLink { channel, .. } => {
                self.view.channel(*channel)?.is_some_and(|it| self.is_in_folder(&it.folder))
            }
            _ => false,
        })
    }

    fn is_in_folder(&self, path: &FolderPath) -> bool {
        self.folder.as_ref().is_some_and(|folder| folder.contains(path))
    }
}
