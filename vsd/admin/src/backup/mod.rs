//! What only a backup needs: accounts, links, and the details of a video that an upload cannot say.
//!
//! Invariant: a restore replaces no account and no link, and brings none back that was removed from
//! this library, unless an admin names the account. A library remembers revoked links only for a
//! while, so it goes by dates: it has had all that its own backups hold, and all that was made
//! before the last backup that it has restored.

mod albums;
pub(crate) mod channels;
pub(crate) mod close_again;
mod damage_watch;
pub mod folders;
pub(crate) mod known;
mod later_edits;
pub mod nightly;
mod nightly_child;
pub(crate) mod notifiers;
mod people;
pub mod playlists;
pub(crate) mod rows;
pub(crate) mod watching;

use std::collections::{BTreeMap, BTreeSet};

use vs_core::{
    embed::FrameSite,
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AccountId, ClusterId, PrincipalId},
    limit::PAGE_ITEMS_MAX,
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::page_start, system::wall_ms};
use vsd_core_state::meta::{
    RestoreCommand, RestoredMedia, RestoredVideo, View,
    table::{
        Grant, Principals, Reason, Rejection, TokenRecord,
        daily_views::{DAYS_KEPT, DailyViews, Day},
    },
};
use vsd_library::videos::find::find_own_video;
use vsd_meta::Meta;

use self::people::IdsByName;

/// Saves and restores what a backup holds besides the videos' bytes.
#[derive(Debug)]
pub(crate) struct BackupService {
    pub(crate) meta: Meta,
}

fn save_access(
    view: &View<'_>,
    request: &v1::SaveAccessRequest,
) -> Result<v1::SaveAccessResponse, Failure> {
    let after: Option<Hash> = page_start(&request.page_token)?;
    let saved_at_ms = wall_ms();
    let accounts = view.accounts()?;
    let names: BTreeMap<_, _> =
        accounts.iter().map(|account| (account.id, &account.name)).collect();

    // The table is in the order of the hashes.
    let mut tokens = view.tokens()?;
    let open = tokens.iter().filter(|token| token.ended_ms(saved_at_ms).is_none());
    let open_tokens =
        after.is_none().then(|| v1::IdList { ids: open.map(|token| token.hash.short()).collect() });
    tokens.retain(|token| token.is_open_link(saved_at_ms) && Some(token.hash) > after);
    let is_last_page = tokens.len() <= PAGE_ITEMS_MAX as usize;
    tokens.truncate(PAGE_ITEMS_MAX as usize);

    let last = if is_last_page { None } else { tokens.last() };
    let contributed =
        view.playlists()?.into_iter().filter(|playlist| !playlist.album.added_by.is_empty());
    let contributed: BTreeSet<_> = contributed.map(|playlist| playlist.id.to_string()).collect();
    let lost_periods = view.lost_periods()?.into_iter();
    let lost_periods = lost_periods
        .map(|it| v1::LostPeriod { after_ms: it.after_ms, recovered_ms: it.recovered_ms });
    Ok(v1::SaveAccessResponse {
        open_tokens,
        lost_periods: Some(v1::LostPeriods { items: lost_periods.collect() }),
        accounts: if after.is_none() {
            accounts.iter().map(people::saved_account).collect()
        } else {
            Vec::new()
        },
        links: tokens
            .iter()
            .filter_map(|token| saved_link(token, names.get(&token.account?)?))
            .filter(|link| link.folder.is_empty() || request.with_folder_links)
            .filter(|link| link.channel.is_empty() || request.with_channel_links)
            .filter(|link| link.playlist.is_empty() || request.with_playlist_links)
            .filter(|link| request.keeps_more_json || !contributed.contains(&link.playlist))
            .collect(),
        next_page_token: last.map(|last| last.hash.to_string()).unwrap_or_default(),
        saved_at_ms,
        folders: if after.is_none() { folders::save(view)? } else { Vec::new() },
        groups: if after.is_none() { people::saved_groups(view, &accounts)? } else { Vec::new() },
    })
}

fn saved_link(token: &TokenRecord, account: &str) -> Option<v1::SavedLink> {
    let mut saved = v1::SavedLink {
        secret_sha256: token.hash.0.to_vec(),
        account: account.to_owned(),
        download: token.grant.is_link_with_downloads(),
        label: token.label.clone(),
        created_at_ms: token.created_ms,
        expires_at_ms: token.expires_ms,
        frame_sites: token.frame_sites.iter().map(FrameSite::to_string).collect(),
        ..v1::SavedLink::default()
    };
    match &token.grant {
        Grant::Link { video, .. } => saved.video = video.to_string(),
        Grant::FolderLink { folder, .. } => saved.folder = folder.to_string(),
        Grant::ChannelLink { channel, .. } => saved.channel = channel.to_string(),
        Grant::PlaylistLink { playlist, .. } => saved.playlist = playlist.to_string(),
        _ => return None,
    }
    Some(saved)
}

impl BackupService {
    /// A page of the open links. The first one also has the accounts.
    #[boxed]
    pub(crate) async fn save_accounts_and_links(
        &self,
        call: &Call,
        request: &v1::SaveAccessRequest,
    ) -> Result<v1::SaveAccessResponse, Failure> {
        call.audit("accounts and links");
        save_access(&self.meta.read().await?.view(), request)
    }

    /// Adds those of the saved accounts and links that this library has never had.
    #[boxed]
    pub(crate) async fn restore_accounts_and_links(
        &self,
        call: &Call,
        mut request: v1::RestoreAccessRequest,
    ) -> Result<v1::RestoreAccessResponse, Failure> {
        if request.accounts.len().max(request.links.len()).max(request.folders.len())
            > PAGE_ITEMS_MAX as usize
        {
            return Err(invalid(format!(
                "cannot restore more than {PAGE_ITEMS_MAX} accounts, links or folders per request"
            )));
        }
        let source: ClusterId = request
            .cluster_id
            .parse()
            .map_err(|_| invalid("the backup has no valid cluster id"))?;

        let state = self.meta.read().await?;
        state.view().security()?.ok_or(Rejection::from(Reason::NotSecured))?;
        let known_until_ms = self.known_until_ms(&state.view(), source)?;

        // A recovery may have lost the viewers, limits and groups that were saved before it.
        let recovered_ms = state.view().recovery_after(request.saved_at_ms)?;
        let recovered_ms = recovered_ms.filter(|at_ms| request.saved_at_ms < *at_ms);
        let may_be_lost = recovered_ms.is_some();

        let mut answer = v1::RestoreAccessResponse::default();
        let (mut commands, ids) =
            people::restore(&state.view(), &request, known_until_ms, recovered_ms, &mut answer)?;

        // The viewers come before the links, which they keep out of subfolders.
        let rules = state.view().folder_rules()?;
        request.folders.retain(|saved| may_be_lost || saved.set_at_ms > known_until_ms);
        for saved in &request.folders {
            if let Some(command) = folders::restore_command(saved, &rules, &ids) {
                commands.push(command.into());
                answer.folders_added += 1;
            }
        }

        for link in request.links.iter().filter(|link| link.created_at_ms > known_until_ms) {
            let Some(account) = ids.account(&link.account) else { continue };
            let token = link_record(link, account)?;
            if token.is_open_link(wall_ms()) && state.view().token(token.hash)?.is_none() {
                commands.push(RestoreCommand::Link(token).into());
                answer.links_added += 1;
            }
        }

        // It comes last, so that a restore that was interrupted adds the rest.
        if request.is_last && request.saved_at_ms > known_until_ms {
            commands
                .push(RestoreCommand::AccessDone { source, saved_ms: request.saved_at_ms }.into());
        }

        if !request.dry_run && !commands.is_empty() {
            call.audit(format!(
                "accounts {}; {} links",
                answer.accounts_added.join(","),
                answer.links_added
            ));
            for command in commands {
                self.meta.change(&call.repeatable(), command, false).await?;
            }
        }
        Ok(answer)
    }

    /// The time until which this library has had every account and link that `source` has made.
    fn known_until_ms(&self, view: &View<'_>, source: ClusterId) -> Result<u64, Failure> {
        if source == self.meta.cluster_id() {
            return Ok(u64::MAX);
        }
        Ok(view.notes()?.access_restored_ms.get(&source).copied().unwrap_or(0))
    }

    /// Gives a restored video its dates, views, owner and viewers.
    #[boxed]
    pub(crate) async fn restore_video(
        &self,
        call: &Call,
        request: v1::RestoreVideoDetailsRequest,
    ) -> Result<v1::RestoreVideoDetailsResponse, Failure> {
        let state = self.meta.read().await?;
        let video = find_own_video(&state.view(), &call.caller, &request.video)?;
        let mut ids = IdsByName::of(&state.view())?;

        let named = std::iter::once(&request.owner)
            .filter(|owner| !owner.is_empty())
            .chain(&request.viewers);
        let missing_accounts: BTreeSet<_> =
            named.filter(|name| ids.principal(name).is_none()).cloned().collect();

        // The video keeps the ids of removed accounts, and so does not pass to a new account that
        // has one of their names.
        let removed_owner = video.access.owner.filter(|owner| !ids.has((*owner).into()));
        let mut viewers: Principals =
            video.access.viewers.iter().flatten().copied().filter(|id| !ids.has(*id)).collect();
        if removed_owner.is_some() || !viewers.is_empty() {
            let has_access = |id: PrincipalId| {
                video.access.owner.map(PrincipalId::from) == Some(id)
                    || video.access.viewers.iter().any(|all| all.contains(&id))
            };
            ids.retain(|name, id| has_access(id) || request.restored_accounts.contains(name));
        }
        viewers.extend(ids.viewers(&request.viewers));

        let owner = ids.account(&request.owner).or(removed_owner);
        let mut viewers = request.private.then_some(viewers);
        if let Some(settings) = &request.settings {
            let own = settings.viewers.as_ref().map(|own| ids.viewers(&own.names));
            viewers = folders::own_viewers(&state.view(), &video.folder(), owner, own, viewers)?;
        }

        let days = request.days.iter().rev().take(DAYS_KEPT as usize);
        let days = days.map(|&v1::DayViews { day, views, watched_ms, served_bytes }| {
            (Day(day), DailyViews { views, watched_ms, served_bytes })
        });

        let restored = RestoredVideo {
            video: video.id,
            created_ms: request.created_at_ms,
            file_modified_ms: Some(request.file_modified_ms).filter(|ms| *ms > 0),
            views: request.views,
            viewed_ms: Some(request.viewed_at_ms).filter(|ms| *ms > 0),
            owner,
            viewers,
            days: days.collect(),
            media: request.media.map(restored_media),
        };
        call.audit(format!("{} {}", video.id, request.owner));
        self.meta.change(&call.repeatable(), RestoreCommand::Video(restored), false).await?;
        Ok(v1::RestoreVideoDetailsResponse {
            missing_accounts: missing_accounts.into_iter().collect(),
        })
    }
}

fn restored_media(saved: v1::SavedMedia) -> Box<RestoredMedia> {
    Box::new(RestoredMedia {
        chapters: saved.chapters.iter().map(Into::into).collect(),
        recorded_ms: Some(saved.recorded_at_ms).filter(|ms| *ms > 0),
        recorded_offset_minutes: saved
            .recorded_offset_minutes
            .and_then(|minutes| minutes.try_into().ok()),
        audio: saved.audio.into_iter().map(Into::into).collect(),
    })
}

fn link_record(saved: &v1::SavedLink, account: AccountId) -> Result<TokenRecord, Failure> {
    let hash = vs_wire::hash_from_wire(&saved.secret_sha256)
        .map_err(|error| invalid(error.to_string()))?;

    let may_download = saved.download;
    let grant = if !saved.channel.is_empty() {
        let channel = saved.channel.parse().map_err(|_| invalid("invalid channel id in a link"))?;
        Grant::ChannelLink { channel, may_download }
    } else if !saved.playlist.is_empty() {
        let playlist =
            saved.playlist.parse().map_err(|_| invalid("invalid playlist id in a link"))?;
        Grant::PlaylistLink { playlist, may_download }
    } else if saved.folder.is_empty() {
        let video = saved
            .video
            .parse()
            .map_err(|_| invalid(format!("invalid video id `{}`", saved.video)))?;
        Grant::Link { video, may_download }
    } else {
        Grant::FolderLink { folder: FolderPath::parse(&saved.folder)?, may_download }
    };
    Ok(TokenRecord {
        created_ms: saved.created_at_ms,
        expires_ms: saved.expires_at_ms,
        frame_sites: FrameSite::parse_all(&saved.frame_sites)?,
        ..TokenRecord::new(hash, grant, Some(account), &saved.label)
    })
}

fn invalid(what: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Invalid, what.into())
}
