//! Makes, changes and deletes playlists.
//!
//! Invariant: a video is added to a playlist that has a link only by somebody who could share that video,
//! and a private one only after that was confirmed.

use std::{collections::BTreeSet, sync::atomic::Ordering::Relaxed};

use vs_core::{
    error::{ErrorCode, Failure},
    id::{PlaylistId, VideoId},
    limit::PAGE_ITEMS_MAX,
    text::counted,
};
use vs_wire::v1::{self, change_playlist_request::Change, edit_playlist::Audience};
use vsd_base::{
    boxed,
    call::{Call, CommandOrigin},
    rpc::{find_viewers, previous_response},
};
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        Command, PlaylistCommand, View,
        table::{Directory, PlaylistKind, PlaylistRecord, Reason, Rejection, VideoRecord},
    },
};

use super::{
    find::{find_playable, find_video},
    playlists::{OpenedPlaylist, free_name, open_links, personal_kind},
    service::Library,
};

/// A change as it goes to the log, with the number of videos that it is about.
struct Planned {
    command: PlaylistCommand,
    changed: usize,
}

impl Library {
    #[boxed]
    pub async fn create_playlist(
        &self,
        call: &Call,
        request: v1::CreatePlaylistRequest,
    ) -> Result<v1::Playlist, Failure> {
        let caller = &call.caller;
        if !caller.may_make_playlists() {
            return Err(only_for_reading());
        }
        let owner = caller.viewer().ok_or_else(only_for_reading)?;
        let state = self.meta.read().await?;
        let view = state.view();

        // A repeated call arrives at the same id.
        let seed = match call.origin {
            CommandOrigin::Client(client, number) => format!("{client:?} {number}").into_bytes(),
            _ => rand::random::<[u8; 16]>().to_vec(),
        };
        let viewers = match request.viewers {
            None if request.everyone => None,
            named => Some(find_viewers(&view, &named.unwrap_or_default().names)?),
        };
        let mut playlist = PlaylistRecord {
            id: PlaylistRecord::id_of(owner, &seed),
            kind: PlaylistKind::Named,
            name: request.name.trim().to_owned(),
            owner,
            viewers,
            source: Some(request.source).filter(|source| !source.is_empty()),
            created_ms: 0,
            changed_ms: 0,
            album: Default::default(),
        };

        if playlist.source.is_some() {
            let is_same =
                |other: &PlaylistRecord| other.owner == owner && other.source == playlist.source;
            if let Some(present) = view.playlists()?.into_iter().find(is_same) {
                return self.describe_playlist(caller, present).await;
            }
            playlist.name = free_name(&view, &playlist)?;
        }
        check_not_personal(&playlist.name)?;

        self.commit_to_playlist(
            call,
            playlist.id,
            PlaylistCommand::Create(playlist.clone()),
            request.dry_run,
        )
        .await?;
        self.describe_playlist(caller, playlist).await
    }

    #[boxed]
    pub async fn change_playlist(
        &self,
        call: &Call,
        request: v1::ChangePlaylistRequest,
    ) -> Result<v1::ChangePlaylistResponse, Failure> {
        let state = self.meta.read().await?;
        let view = state.view();
        let found = self.playlist(&call.caller, &request.playlist).await;
        if let Some(answered) = previous_response(&view, call)? {
            answered.into_result()?;
            return Ok(v1::ChangePlaylistResponse {
                playlist: found.ok().map(|it| it.described),
                ..Default::default()
            });
        }

        let playlist = found?;
        let record = &playlist.record;
        let is_contribution = call.caller.contributes_to(record)
            && matches!(request.change, Some(Change::Add(_) | Change::Remove(_)));
        if !playlist.described.may_change && !is_contribution {
            let of_another = Failure::new(
                ErrorCode::Denied,
                "only the owner or an operator can change a playlist",
            );
            return Err(if playlist.described.is_own { only_for_reading() } else { of_another });
        }
        let change = request
            .change
            .ok_or_else(|| Failure::new(ErrorCode::Invalid, "no change specified"))?;
        let links = open_links(&view, record)?;
        let contributors = match &change {
            Change::Edit(v1::EditPlaylist { contributors: Some(named), .. }) => {
                Some(find_viewers(&view, &named.names)?)
            }
            _ => None,
        };
        let Planned { command, changed } = plan(&view, call, &playlist, change, links > 0)?;
        if let Some(contributors) = contributors.filter(|new| *new != record.album.contributors) {
            // An edit that is refused must not change who may add.
            self.commit_to_playlist(&call.repeatable(), record.id, command.clone(), true).await?;
            self.commit_to_playlist(
                &call.repeatable(),
                record.id,
                PlaylistCommand::ContributorsSet { contributors },
                request.dry_run,
            )
            .await?;
        }

        // A personal playlist is stored when it is first used.
        let is_stored = view.playlist(record.id)?.is_some();
        if !is_stored && !request.dry_run {
            self.meta
                .change_as_node(Command::playlist(
                    record.id,
                    PlaylistCommand::Create(record.clone()),
                ))
                .await?;
        }
        if is_stored || !request.dry_run {
            self.commit_to_playlist(call, record.id, command, request.dry_run).await?;
        }

        let afterwards = self.meta.local().view().playlist(record.id)?;
        let playlist = match afterwards {
            Some(changed) => self.describe_playlist(&call.caller, changed).await?,
            None => playlist.described,
        };
        Ok(v1::ChangePlaylistResponse {
            playlist: Some(playlist),
            changed: changed as u64,
            links: links as u64,
        })
    }

    pub(super) async fn commit_to_playlist(
        &self,
        call: &Call,
        id: PlaylistId,
        command: PlaylistCommand,
        dry_run: bool,
    ) -> Result<(), Failure> {
        self.meta.change(call, Command::playlist(id, command), dry_run).await?;
        self.playlist_changes.fetch_add(u64::from(!dry_run), Relaxed);
        Ok(())
    }

    async fn describe_playlist(
        &self,
        caller: &Caller,
        playlist: PlaylistRecord,
    ) -> Result<v1::Playlist, Failure> {
        Ok(self.with_playlists(caller, |shown| shown.open(playlist)).await?.1.described)
    }
}

fn plan(
    view: &View<'_>,
    call: &Call,
    playlist: &OpenedPlaylist,
    change: Change,
    has_links: bool,
) -> Result<Planned, Failure> {
    let record = &playlist.record;
    let contributor = if call.caller.contributes_to(record) { call.caller.account() } else { None };
    match change {
        Change::Add(place) => {
            let mut new = Vec::new();
            for video in videos_named(view, &call.caller, &place.videos)? {
                new.extend((!view.playlist_has(record.id, video.id)?).then_some(video));
            }
            if has_links && !new.is_empty() {
                match contributor {
                    None => check_may_share(view, &call.caller, record, &new, place.may_widen)?,
                    Some(_) if place.may_widen => {}
                    Some(_) => return Err(link_notice(record)),
                }
                call.audit(format!("{} add {}", record.id, counted(new.len(), "video")));
            }

            let videos: Vec<_> = new.iter().map(|video| video.id).collect();
            let before = video_after(view, &call.caller, playlist, &place, &videos)?;
            let command = match contributor {
                Some(account) => PlaylistCommand::Contribute { account, videos, before },
                None => PlaylistCommand::Add { videos, before },
            };
            Ok(Planned { changed: new.len(), command })
        }
        Change::Move(place) => {
            let videos = Vec::from_iter(
                videos_named(view, &call.caller, &place.videos)?.iter().map(|video| video.id),
            );
            let before = video_after(view, &call.caller, playlist, &place, &videos)?;
            Ok(Planned { changed: videos.len(), command: PlaylistCommand::Move { videos, before } })
        }
        Change::Remove(v1::RemoveVideos { videos: names }) => {
            check_count(&names)?;
            let mut videos = BTreeSet::new();
            for name in &names {
                // A whole id also names a video that the caller no longer sees.
                let id = name
                    .parse()
                    .or_else(|_| find_video(view, &call.caller, name).map(|video| video.id))?;
                videos.extend(view.playlist_has(record.id, id)?.then_some(id));
            }
            if !playlist.described.may_change
                && videos
                    .iter()
                    .any(|video| record.album.added_by.get(video) != contributor.as_ref())
            {
                return Err(Failure::new(
                    ErrorCode::Denied,
                    "you can only remove videos that you added",
                ));
            }

            Ok(Planned {
                changed: videos.len(),
                command: PlaylistCommand::Remove { videos: Vec::from_iter(videos) },
            })
        }
        Change::Edit(_) | Change::Delete(_) if record.is_personal() => {
            Err(Rejection::from(Reason::PersonalPlaylist).into())
        }
        Change::Edit(v1::EditPlaylist { name, audience, .. }) => {
            let name = name.map_or_else(|| record.name.clone(), |name| name.trim().to_owned());
            check_not_personal(&name)?;
            let viewers = match audience {
                Some(Audience::Viewers(viewers)) => Some(find_viewers(view, &viewers.names)?),
                Some(Audience::Everyone(true)) => None,
                Some(Audience::Everyone(false)) | None => record.viewers.clone(),
            };
            Ok(Planned { changed: 0, command: PlaylistCommand::Edit { name, viewers } })
        }
        Change::Delete(_) => Ok(Planned { changed: 0, command: PlaylistCommand::Delete }),
    }
}

/// Resolves names to playable videos, in the given order and without duplicates.
fn videos_named(
    view: &View<'_>,
    caller: &Caller,
    names: &[String],
) -> Result<Vec<VideoRecord>, Failure> {
    check_count(names)?;
    let mut videos = names
        .iter()
        .map(|name| find_playable(view, caller, name))
        .collect::<Result<Vec<_>, _>>()?;

    let mut seen = BTreeSet::new();
    videos.retain(|video| seen.insert(video.id));
    Ok(videos)
}

/// The video that is to follow those that are placed. `None` puts them at the end.
fn video_after(
    view: &View<'_>,
    caller: &Caller,
    playlist: &OpenedPlaylist,
    place: &v1::PlaceVideos,
    placed: &[VideoId],
) -> Result<Option<VideoId>, Failure> {
    let invalid = |what| Err(Failure::new(ErrorCode::Invalid, what));
    match (place.before.as_str(), place.position) {
        ("", 0) => Ok(None),
        ("", position) => {
            let mut others = playlist.videos.iter().filter(|video| !placed.contains(video));
            Ok(others.nth(usize::try_from(position - 1).unwrap_or(usize::MAX)).copied())
        }
        (name, 0) => match find_video(view, caller, name)?.id {
            video if placed.contains(&video) => invalid("cannot move a video before itself"),
            video => Ok(Some(video)),
        },
        _ => invalid("specify either a position or a video to insert before, not both"),
    }
}

fn check_may_share(
    view: &View<'_>,
    caller: &Caller,
    playlist: &PlaylistRecord,
    videos: &[VideoRecord],
    may_widen: bool,
) -> Result<(), Failure> {
    let Some(maker) = view.account_of_viewer(playlist.owner)? else { return Ok(()) };
    let rules = view.folder_rules()?;
    let directory = Directory::default();
    let link = Visibility::of_playlist_link(
        &maker,
        playlist.id,
        videos.iter().map(|video| video.id).collect(),
        &rules,
    );

    let mut private = 0;
    for video in videos.iter().filter(|video| link.sees(video)) {
        if !caller.may_change(&video.access) {
            let what = format!("this token cannot share {}", video.naming().title);
            return Err(Failure::new(ErrorCode::Denied, what)
                .because("anyone with a link to the playlist could watch it"));
        }
        private +=
            usize::from(rules.viewers(view, &directory, &video.folder(), &video.access)?.is_some());
    }

    if private > 0 && !may_widen {
        let what = format!(
            "anyone with a link to {} would see {}",
            playlist.name,
            counted(private, "private video")
        );
        return Err(Failure::new(ErrorCode::NotConfirmed, what));
    }
    Ok(())
}

/// Tells a contributor of the link, which only the playlist's owner sees.
fn link_notice(playlist: &PlaylistRecord) -> Failure {
    let what = format!(
        "{} is shared by a link, which will include what you add unless it is private or not yours to share",
        playlist.name
    );
    Failure::new(ErrorCode::NotConfirmed, what)
}

fn check_count(videos: &[String]) -> Result<(), Failure> {
    if videos.len() > PAGE_ITEMS_MAX as usize {
        return Err(Failure::new(
            ErrorCode::Invalid,
            format!("the request exceeds the maximum of {PAGE_ITEMS_MAX} videos"),
        ));
    }
    Ok(())
}

fn check_not_personal(name: &str) -> Result<(), Failure> {
    if personal_kind(name).is_some() {
        let what = format!("`{name}` is the name of a built-in playlist");
        return Err(Failure::new(ErrorCode::Conflict, what).hint("choose another name"));
    }
    Ok(())
}

fn only_for_reading() -> Failure {
    Failure::new(ErrorCode::Denied, "this token is read-only")
        .hint("create a new token: `vsctl token create --scope upload`")
}
