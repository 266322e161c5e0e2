//! Takes back the changes of this run, the latest first.

use std::collections::{BTreeMap, VecDeque};

use vs_client::rpc;
use vs_core::error::Failure;
use vs_wire::v1;

use crate::playback::open::{ANSWER_TIMEOUT, Library};

/// Earlier changes can no longer be undone.
const CHANGES_MAX: usize = 1_000;

/// One request that takes back the change of one video or link.
#[derive(Clone, Debug)]
pub(super) enum Undo {
    Edit(Box<v1::EditVideoRequest>),
    Move(v1::MoveVideosRequest),
    Position(v1::SetPositionRequest),
    /// With the id of the video.
    Restore(String),
    /// With the id of the link.
    Revoke(String),
}

// Those who see a video after an undo have seen it before, so a change of its folder is not confirmed.
impl Undo {
    pub(super) fn rename_back(before: &v1::Video) -> Self {
        let title = Some(before.title.clone());
        Self::Edit(Box::new(v1::EditVideoRequest {
            video: before.id.clone(),
            title,
            ..Default::default()
        }))
    }

    pub(super) fn tag_back(before: &v1::Video, key: &str) -> Self {
        let mut edit = v1::EditVideoRequest {
            video: before.id.clone(),
            may_widen: true,
            ..Default::default()
        };
        match before.tags.iter().find(|tag| tag.key == key) {
            Some(tag) => edit.set_tags.push(tag.clone()),
            None => edit.unset_tags.push(key.to_owned()),
        }
        Self::Edit(Box::new(edit))
    }

    /// One step for each folder that the videos have come from.
    pub(super) fn moves_back(before: &[v1::Video]) -> impl Iterator<Item = Self> {
        let mut by_folder = BTreeMap::<_, Vec<_>>::new();
        for video in before {
            by_folder.entry(video.folder().as_str().to_owned()).or_default().push(video.id.clone());
        }
        by_folder.into_iter().map(|(folder, videos)| {
            Self::Move(v1::MoveVideosRequest { videos, folder, may_widen: true, dry_run: false })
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
            Self::Edit(edit) => {
                cluster.query(ANSWER_TIMEOUT, *edit, rpc!(meta.edit_video)).await.map(drop)
            }
            Self::Move(request) => {
                cluster.query(ANSWER_TIMEOUT, request, rpc!(library.move_videos)).await.map(drop)
            }
            Self::Position(mut request) => {
                // A mark leaves no position, so one that is there now was watched since, and stays.
                let now = library.describe(&request.video).await?.video.unwrap_or_default();
                if now.position_ms > 0 {
                    request.position_ms = now.position_ms;
                }
                cluster.query(ANSWER_TIMEOUT, request, rpc!(library.set_position)).await.map(drop)
            }
            Self::Restore(video) => {
                let request = v1::VideoRef { video, dry_run: false };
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
            return Ok("there is nothing to undo".to_owned());
        };
        let is_link = matches!(steps[..], [Undo::Revoke(_)]);

        while let Some(step) = steps.pop() {
            if let Err(failure) = step.clone().apply(library).await {
                steps.extend(failure.code.is_retryable().then_some(step));
                self.push(&what, steps);
                return Err(failure);
            }
        }
        Ok(if is_link { "ended the link".to_owned() } else { format!("undone: {what}") })
    }
}
