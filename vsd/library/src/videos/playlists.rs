//! Finds and lists playlists.
//!
//! Invariant: a response names and counts only videos that the caller sees. To anybody who cannot change
//! it, a playlist without such a video does not exist.

use std::{ops::Range, time::Duration};

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    limit::{ID_PREFIX_MIN, PLAYLIST_NAME_CHARS_MAX},
    natural::NaturalKey,
    text::{counted, fold},
    words::{searchable_words, typed_words},
};
use vs_wire::v1;
use vsd_base::{boxed, rpc::find_account, system::wall_ms};
use vsd_core_catalog::videos::{Catalog, VideoSummary};
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        View,
        table::{
            Directory, Grant, PlaylistKind, PlaylistRecord, Reason, Rejection, TokenRecord,
            ViewerId,
        },
    },
};
use vsd_meta::service::StateRead;

use super::{describe::viewer_names, service::Library};

/// Nearly every playlist shows one of so many videos, which saves reading all of them.
const FIRST_VIDEOS: usize = 8;

/// The most playlists that a search finds.
const FOUND_MAX: usize = 6;

/// The playlists of one state, as one caller sees them.
pub(super) struct VisiblePlaylists<'a> {
    view: View<'a>,
    caller: &'a Caller,
    visibility: Visibility,
    catalog: &'a Catalog,
}

/// A playlist, and those of its videos that the caller sees, in their order.
#[derive(Debug)]
pub struct OpenedPlaylist {
    pub record: PlaylistRecord,
    pub described: v1::Playlist,
    pub videos: Vec<VideoId>,
}

impl Library {
    /// A playlist by its id or its name, by this node's state.
    #[boxed]
    pub async fn playlist(&self, caller: &Caller, name: &str) -> Result<OpenedPlaylist, Failure> {
        Ok(self.with_playlists(caller, |shown| shown.open(shown.find(name)?)).await?.1)
    }

    /// Finds the playlists in whose names a word begins with each of the typed words.
    #[boxed]
    pub async fn playlists_named(
        &self,
        caller: &Caller,
        typed: &str,
    ) -> Result<Vec<OpenedPlaylist>, Failure> {
        let needles = Vec::from_iter(typed_words(typed).iter().map(|word| format!(" {word}")));
        let (_, found) = self
            .with_playlists(caller, |shown| {
                let mut found = Vec::new();
                for playlist in
                    shown.view.playlists()?.into_iter().filter(|playlist| !playlist.is_personal())
                {
                    let words = searchable_words(&playlist.name);
                    let is_named =
                        !needles.is_empty() && needles.iter().all(|needle| words.contains(needle));
                    if is_named
                        && found.len() < FOUND_MAX
                        && shown.is_shown(&playlist)?
                        && shown.has_videos(&playlist)?
                    {
                        found.push(shown.open(playlist)?);
                    }
                }
                Ok(found)
            })
            .await?;
        Ok(found)
    }

    /// The title and the length of each video of a playlist that can be played.
    #[boxed]
    pub async fn playlist_titles(
        &self,
        playlist: &OpenedPlaylist,
    ) -> Result<Vec<(VideoId, String, Duration)>, Failure> {
        let state = self.meta.local();
        let view = state.view();
        block_in_place(|| {
            let mut titles = Vec::new();
            for id in &playlist.videos {
                if let Some(video) = view.video(*id)?
                    && let Some(asset) =
                        view.asset(video.asset)?.filter(|asset| asset.duration_ms() > 0)
                {
                    titles.push((
                        *id,
                        video.naming().title,
                        Duration::from_millis(asset.duration_ms()),
                    ));
                }
            }
            Ok(titles)
        })
    }

    /// A playlist that the caller may make a link to, and what the caller should know of that link.
    #[boxed]
    pub async fn playlist_to_share(
        &self,
        caller: &Caller,
        name: &str,
    ) -> Result<(PlaylistRecord, Vec<String>), Failure> {
        let read = |shown: &VisiblePlaylists<'_>| {
            let playlist = shown.find(name)?;
            if playlist.is_personal() {
                return Err(Rejection::from(Reason::PersonalPlaylist).into());
            }
            if caller.viewer() != Some(playlist.owner) {
                return Err(Failure::new(
                    ErrorCode::Denied,
                    "only the owner can create a link to a playlist",
                )
                .because("anyone who adds to it controls what the link shows")
                .hint("put its videos into a playlist of your own, and share that"));
            }
            let notices = shown.notices_on_link(&playlist)?;
            Ok((playlist, notices))
        };
        Ok(self.with_playlists(caller, read).await?.1)
    }

    /// Runs `read` on the playlists that the caller sees, and returns the state that was read along
    /// with the result.
    pub(super) async fn with_playlists<T>(
        &self,
        caller: &Caller,
        read: impl FnOnce(&VisiblePlaylists<'_>) -> Result<T, Failure>,
    ) -> Result<(StateRead, T), Failure> {
        let (state, catalog) = self.meta.catalog().await?;
        let found = block_in_place(|| {
            let view = state.view();
            read(&VisiblePlaylists {
                view,
                caller,
                visibility: Visibility::new(&view, caller)?,
                catalog: &catalog,
            })
        })?;
        Ok((state, found))
    }
}

impl VisiblePlaylists<'_> {
    /// The playlist with this id, name or prefix of an id. A name means the caller's own, if there is one.
    pub(super) fn find(&self, name: &str) -> Result<PlaylistRecord, Failure> {
        let is_named = |playlist: &PlaylistRecord| {
            fold(&playlist.name) == fold(name) || personal_kind(name) == Some(playlist.kind)
        };
        let has_prefix = |playlist: &PlaylistRecord| {
            name.len() >= ID_PREFIX_MIN
                && playlist.id.to_string().starts_with(&name.to_ascii_lowercase())
        };

        let mut candidates = self.personal()?;
        match name.parse() {
            Ok(id) => candidates.extend(self.view.playlist(id)?.filter(|it| !it.is_personal())),
            Err(_) if self.caller.is_guest() || personal_kind(name).is_some() => {}
            Err(_) => {
                candidates.extend(self.view.playlists()?.into_iter().filter(|it| !it.is_personal()))
            }
        }
        candidates.retain(|playlist| is_named(playlist) || has_prefix(playlist));

        let mut found = Vec::new();
        for playlist in candidates {
            found.extend(self.is_shown(&playlist)?.then_some(playlist));
        }
        let closeness = |playlist: &PlaylistRecord| {
            (is_named(playlist), is_named(playlist) && self.is_own(playlist))
        };
        let closest = found.iter().map(closeness).max();
        found.retain(|playlist| Some(closeness(playlist)) == closest);

        match <[_; 1]>::try_from(found) {
            Ok([only]) => Ok(only),
            Err(none) if none.is_empty() => {
                Err(Failure::new(ErrorCode::NotFound, format!("playlist `{name}` not found"))
                    .hint("vsctl playlist ls"))
            }
            Err(several) => {
                let failure = Failure::new(
                    ErrorCode::Ambiguous,
                    format!("`{name}` matches more than one playlist"),
                );
                let lines =
                    several.iter().map(|playlist| format!("{}  {}", playlist.id, playlist.name));
                Err(lines.fold(failure, Failure::because).hint("specify it by id"))
            }
        }
    }

    /// A part of the list of playlists, and its whole length. `owner` is empty for those of all accounts.
    pub(super) fn list(
        &self,
        owner: &str,
        only_filled: bool,
        wanted: Range<usize>,
    ) -> Result<(Vec<v1::Playlist>, usize), Failure> {
        let mut all = self.personal()?;
        all.extend(self.view.playlists()?.into_iter().filter(|playlist| !playlist.is_personal()));
        if !owner.is_empty() {
            let owner = ViewerId::of(&find_account(&self.view, owner)?);
            all.retain(|playlist| playlist.owner == owner);
        }

        let mut shown = Vec::new();
        for playlist in all {
            if self.is_shown(&playlist)? && (!only_filled || self.has_videos(&playlist)?) {
                shown.push(playlist);
            }
        }
        shown.sort_by_cached_key(|playlist| (playlist.kind, NaturalKey::of(&playlist.name)));

        let total = shown.len();
        let page = shown.into_iter().take(wanted.end).skip(wanted.start);
        Ok((
            page.map(|playlist| Ok(self.open(playlist)?.described))
                .collect::<Result<_, Failure>>()?,
            total,
        ))
    }

    pub(super) fn open(&self, record: PlaylistRecord) -> Result<OpenedPlaylist, Failure> {
        let videos = self.videos_of(&record)?;
        let assets = videos.iter().filter_map(|video| self.catalog.asset(video.asset));

        let mut described = v1::Playlist {
            id: record.id.to_string(),
            name: record.name.clone(),
            kind: kind_to_wire(record.kind).into(),
            videos: videos.len() as u64,
            duration_ms: assets.map(|asset| asset.duration_ms).sum(),
            cover: videos.first().map(|first| first.id.to_string()).unwrap_or_default(),
            changed_at_ms: record.changed_ms,
            may_change: self.caller.may_change_playlist(&record),
            is_own: self.is_own(&record),
            may_add: self.caller.may_change_playlist(&record)
                || self.caller.contributes_to(&record),
            has_link: self.caller.contributes_to(&record) && open_links(&self.view, &record)? > 0,
            ..v1::Playlist::default()
        };
        if !self.caller.is_guest() {
            described.contributors = viewer_names(&self.view, &record.album.contributors)?.names;
            described.owner =
                self.view.account_of_viewer(record.owner)?.map(|it| it.name).unwrap_or_default();
            described.viewers =
                record.viewers.as_ref().map(|ids| viewer_names(&self.view, ids)).transpose()?;
        }
        Ok(OpenedPlaylist {
            record,
            described,
            videos: videos.iter().map(|video| video.id).collect(),
        })
    }

    fn notices_on_link(&self, playlist: &PlaylistRecord) -> Result<Vec<String>, Failure> {
        let Some(maker) = self.view.account_of_viewer(playlist.owner)? else {
            return Ok(Vec::new());
        };
        let rules = self.view.folder_rules()?;
        let directory = Directory::default();
        let videos = self.videos_of(playlist)?;
        let link = Visibility::of_playlist_link(
            &maker,
            playlist.id,
            videos.iter().map(|video| video.id).collect(),
            &rules,
        )
        .with_contributions(&self.view, &playlist.album.added_by, &rules)?;

        let mut left_out = 0;
        let mut private = 0;
        for video in videos {
            if !link.sees_placed(video.placed()) {
                left_out += 1;
            } else if rules.viewers(&self.view, &directory, &video.folder, &video.access)?.is_some()
            {
                private += 1;
            }
        }

        let notices = [
            (left_out > 0).then(|| {
                format!("the link excludes {} owned by other accounts", counted(left_out, "video"))
            }),
            (private > 0)
                .then(|| format!("the link also includes {}", counted(private, "private video"))),
        ];
        Ok(notices.into_iter().flatten().collect())
    }

    fn personal(&self) -> Result<Vec<PlaylistRecord>, Failure> {
        let Some(viewer) = self.caller.viewer() else { return Ok(Vec::new()) };
        PlaylistKind::PERSONAL
            .into_iter()
            .map(|kind| Ok(self.view.personal_playlist(viewer, kind)?))
            .collect()
    }

    fn is_own(&self, playlist: &PlaylistRecord) -> bool {
        self.caller.viewer() == Some(playlist.owner)
    }

    fn is_shown(&self, playlist: &PlaylistRecord) -> Result<bool, Failure> {
        let may_be_empty = self.is_own(playlist)
            || self.caller.is_guest()
            || self.caller.may_change_playlist(playlist)
            || self.caller.contributes_to(playlist);
        Ok(self.visibility.sees_playlist(self.caller, playlist)
            && (may_be_empty || self.has_videos(playlist)?))
    }

    fn has_videos(&self, playlist: &PlaylistRecord) -> Result<bool, Failure> {
        let first = self.view.first_playlist_videos(playlist.id, FIRST_VIDEOS)?;
        Ok(first.into_iter().any(|id| self.video(id).is_some())
            || !self.videos_of(playlist)?.is_empty())
    }

    fn videos_of(&self, playlist: &PlaylistRecord) -> Result<Vec<&VideoSummary>, Failure> {
        Ok(self
            .view
            .playlist_videos(playlist.id)?
            .into_iter()
            .filter_map(|id| self.video(id))
            .collect())
    }

    fn video(&self, id: VideoId) -> Option<&VideoSummary> {
        self.catalog.video(id).filter(|video| {
            video.trashed_at.is_none() && self.visibility.sees_placed(video.placed())
        })
    }
}

/// The kind of personal playlist that a typed name means, if any.
pub(super) fn personal_kind(name: &str) -> Option<PlaylistKind> {
    match fold(name.trim()).as_str() {
        "favourites" | "favorites" => Some(PlaylistKind::Favourites),
        "watch later" | "watch-later" => Some(PlaylistKind::WatchLater),
        _ => None,
    }
}

pub fn kind_to_wire(kind: PlaylistKind) -> v1::PlaylistKind {
    match kind {
        PlaylistKind::Named => v1::PlaylistKind::Named,
        PlaylistKind::Favourites => v1::PlaylistKind::Favourites,
        PlaylistKind::WatchLater => v1::PlaylistKind::WatchLater,
    }
}

/// A name that no other playlist of this one's owner has. It is its own, or that with a number.
pub fn free_name(view: &View<'_>, playlist: &PlaylistRecord) -> Result<String, Failure> {
    let mut others = view.playlists()?;
    others.retain(|other| other.owner == playlist.owner && other.id != playlist.id);
    let is_free = |name: &String| {
        personal_kind(name).is_none() && !others.iter().any(|it| fold(&it.name) == fold(name))
    };

    let numbered = (2..).map(|number| {
        let suffix = format!(" ({number})");
        String::from_iter(playlist.name.chars().take(PLAYLIST_NAME_CHARS_MAX - suffix.len()))
            + &suffix
    });
    Ok(std::iter::once(playlist.name.clone()).chain(numbered).find(is_free).unwrap_or_default())
}

pub fn open_links(view: &View<'_>, of: &PlaylistRecord) -> Result<usize, Failure> {
    if of.is_personal() {
        return Ok(0);
    }
    let is_its_link = |token: &&TokenRecord| matches!(token.grant, Grant::PlaylistLink { playlist, .. } if playlist == of.id);
    Ok(view
        .tokens()?
        .iter()
        .filter(is_its_link)
        .filter(|link| link.is_open_link(wall_ms()))
        .count())
}
