//! Takes back the changes of this run, the latest first.

use std::collections::{BTreeMap, VecDeque};

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    text::fold,
};
use vs_library::folder::FolderPath;
use vs_wire::v1;

use super::{playlists, row_text::name_of};
use crate::playback::open::{ANSWER_TIMEOUT, Library};

/// Earlier changes can no longer be undone.
const CHANGES_MAX: usize = 1_000;

/// One request that takes back the change of one video or link.
#[derive(Clone, Debug)]
pub(super) enum Undo {
    Edit(DetailChange),
    Move(FolderChange),
    Position(v1::SetPositionRequest),
    Playlist(v1::ChangePlaylistRequest),
    /// Restores the video with this id, and those that were trashed with it.
    Restore(String),
    /// With the id of the link.
    Revoke(String),
}

/// What an edit can change of a video.
#[derive(Clone, Debug)]
pub(super) enum Detail {
    Title,
    /// With its key.
    Tag(String),
}

impl Detail {
    pub(super) fn of(&self, video: &v1::Video) -> Option<String> {
        match self {
            Self::Title => Some(video.title.clone()),
            Self::Tag(key) => {
                video.tags.iter().find(|tag| tag.key == *key).map(|tag| tag.value.clone())
            }
        }
    }
}

/// One detail of a video, before and after an edit. `None` is a tag that the video does not have.
#[derive(Clone, Debug)]
pub(super) struct DetailChange {
    pub(super) video: String,
    pub(super) detail: Detail,
    pub(super) before: Option<String>,
    pub(super) after: Option<String>,
}

impl DetailChange {
    async fn take_back(self, library: &Library) -> Result<(), Failure> {
        let video = library.video(&self.video).await?;
        let now = self.detail.of(&video);
        if now != self.after && now != self.before {
            return Err(changed_since(&[video]));
        }

        // Those who see a video after an undo have seen it before, so nothing is confirmed.
        let mut edit =
            v1::EditVideoRequest { video: self.video, may_widen: true, ..Default::default() };
        match (self.detail, self.before) {
            (Detail::Title, title) => edit.title = title,
            (Detail::Tag(key), Some(value)) => edit.set_tags.push(v1::Tag { key, value }),
            (Detail::Tag(key), None) => edit.unset_tags.push(key),
        }
        library.cluster.query(ANSWER_TIMEOUT, edit, rpc!(meta.edit_video)).await.map(drop)
    }
}

/// Videos that were moved from one folder to another.
#[derive(Clone, Debug)]
pub(super) struct FolderChange {
    videos: Vec<String>,
    from: FolderPath,
    to: FolderPath,
}

impl FolderChange {
    async fn take_back(self, library: &Library) -> Result<(), Failure> {
        // The library keeps the case of a folder that exists, however it was typed.
        let known = [&self.from, &self.to].map(|folder| fold(folder.as_str()));
        let mut videos = Vec::new();
        let mut moved_on = Vec::new();
        for id in self.videos {
            let video = library.video(&id).await?;
            if known.contains(&fold(video.folder().as_str())) {
                videos.push(id);
            } else {
                moved_on.push(video);
            }
        }

        if !videos.is_empty() {
            let folder = self.from.as_str().to_owned();
            let request = v1::MoveVideosRequest {
                videos,
                folder,
                may_widen: true,
                dry_run: false,
                with_related: false,
            };
            library.cluster.query(ANSWER_TIMEOUT, request, rpc!(library.move_videos)).await?;
        }
        if moved_on.is_empty() { Ok(()) } else { Err(changed_since(&moved_on)) }
    }
}

/// An undo never takes back what somebody has done later.
fn changed_since(videos: &[v1::Video]) -> Failure {
    let what = format!("cannot undo: {} changed in the meantime", name_of(videos));
    Failure::new(ErrorCode::Conflict, what)
}

impl Undo {
    /// One step for each folder that the videos have come from.
    pub(super) fn moves_back(before: &[v1::Video], to: FolderPath) -> impl Iterator<Item = Self> {
        let mut by_folder = BTreeMap::<_, Vec<_>>::new();
        for video in before {
            by_folder.entry(video.folder().as_str().to_owned()).or_default().push(video.id.clone());
        }
        by_folder.into_iter().map(move |(from, videos)| {
            Self::Move(FolderChange { videos, from: FolderPath::of_tag(&from), to: to.clone() })
        })
    }

    pub(super) fn mark_back(before: &v1::Video) -> Self {
        Self::Position(v1::SetPositionRequest {
            video: before.id.clone(),
            position_ms: before.position_ms,
            watched: Some(before.watched),
            age_ms: None,
        })
    }

    async fn apply(self, library: &Library) -> Result<(), Failure> {
        let cluster = &library.cluster;
        match self {
            Self::Edit(change) => change.take_back(library).await,
            Self::Move(change) => change.take_back(library).await,
            Self::Position(mut request) => {
                // A mark leaves no position, so one that is there now was watched since, and stays.
                let now = library.video(&request.video).await?;
                if now.position_ms > 0 {
                    request.position_ms = now.position_ms;
                }
                cluster.query(ANSWER_TIMEOUT, request, rpc!(library.set_position)).await.map(drop)
            }
            Self::Playlist(request) => playlists::send(request, library).await,
            Self::Restore(video) => {
                let request = v1::VideoRef { video, dry_run: false, with_related: true };
                cluster.query(ANSWER_TIMEOUT, request, rpc!(meta.restore_video)).await.map(drop)
            }
            Self::Revoke(id) => {
                let request = v1::RevokeTokenRequest { id, ..Default::default() };
                cluster.query(ANSWER_TIMEOUT, request, rpc!(access.revoke_token)).await.map(drop)
            }
        }
    }
}

/// The changes that can be undone, the latest last.
#[derive(Debug, Default)]
pub(super) struct History(VecDeque<(String, Vec<Undo>)>);

impl History {
    /// `what` is what the user was told. A change without steps has changed nothing.
    pub(super) fn push(&mut self, what: &str, steps: Vec<Undo>) {
        if !steps.is_empty() {
            self.0.push_back((what.to_owned(), steps));
        }
        if self.0.len() > CHANGES_MAX {
            self.0.pop_front();
        }
    }

    /// Returns what to tell the user. A step that may work later stays for the next try, and any other
    /// that fails is dropped, so that it does not block those before it.
    pub(super) async fn undo(&mut self, library: &Library) -> Result<String, Failure> {
        let Some((what, mut steps)) = self.0.pop_back() else {
            return Ok("nothing to undo".to_owned());
        };
        let is_link = matches!(steps[..], [.., Undo::Revoke(_)]);

        while let Some(step) = steps.pop() {
            if let Err(failure) = step.clone().apply(library).await {
                steps.extend(failure.code.is_retryable().then_some(step));
                self.push(&what, steps);
                return Err(failure);
            }
        }
        Ok(if is_link { "revoked the link".to_owned() } else { format!("undone: {what}") })
    }
}
