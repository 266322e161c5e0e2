//! The model of one video, with the rules of the node's `apply`:
//! - create: begins an upload of bytes that the library has, which restores the video from the
//!   trash or changes nothing;
//! - rename: refused while the video is in the trash, or has another revision than the expected
//!   one;
//! - delete: moves the video to the trash, or changes nothing;
//! - every change, and nothing else, increments the revision;
//! - the response to a change has the revision after it, and the other fields as read somewhat later.
//!
//! A history uses each title only once, so a read shows which rename it saw.

use std::{collections::HashSet, sync::Arc};

use super::model::{Model, Operation};

/// A title; `None` stands for any title that no read returned.
pub type Title = Option<Arc<str>>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct VideoState {
    pub trashed: bool,
    pub title: Title,
    pub revision: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    Create,
    Rename(Title),
    CompareAndSet { revision: u64, title: Title },
    Delete,
    Read,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// The operation succeeded. Holds the resulting revision if the response has one.
    Done(Option<u64>),
    Conflict,
    Seen(VideoState),
    SeenWithoutRevision {
        trashed: bool,
        title: Title,
    },
}

/// The model of one video.
#[derive(Clone, Copy, Debug)]
pub struct VideoModel;

pub type VideoOperation = Operation<Input, Output>;

impl Model for VideoModel {
    type State = VideoState;
    type Input = Input;
    type Output = Output;

    fn step(state: &VideoState, input: &Input, output: Option<&Output>) -> Option<VideoState> {
        let after = apply(state, input);
        let is_right = match (output, &after) {
            (None, _) | (Some(Output::Done(None)), Some(_)) => true,
            (Some(Output::Done(Some(revision))), Some(after)) => *revision == after.revision,
            (Some(Output::Conflict), after) => after.is_none(),
            (Some(Output::Seen(seen)), _) => seen == state,
            (Some(Output::SeenWithoutRevision { trashed, title }), _) => {
                (*trashed, title) == (state.trashed, &state.title)
            }
            (Some(Output::Done(_)), None) => false,
        };
        is_right.then(|| after.unwrap_or_else(|| state.clone()))
    }

    fn is_read(input: &Input) -> bool {
        *input == Input::Read
    }

    fn rank(state: &VideoState) -> u64 {
        state.revision
    }

    fn rank_min(_: &Input, output: &Output) -> u64 {
        match output {
            Output::Done(Some(revision)) | Output::Seen(VideoState { revision, .. }) => *revision,
            _ => 0,
        }
    }

    fn rank_max(input: &Input, output: &Output) -> u64 {
        match (input, output) {
            (Input::CompareAndSet { revision, .. }, Output::Done(_)) => *revision,
            (_, Output::Done(Some(revision)) | Output::Seen(VideoState { revision, .. })) => {
                *revision
            }
            _ => u64::MAX,
        }
    }
}

/// The state after an operation; `None` when it is refused.
fn apply(state: &VideoState, input: &Input) -> Option<VideoState> {
    match input {
        Input::Create => Some(with_trashed(state, false)),
        Input::Delete => Some(with_trashed(state, true)),
        Input::Read => Some(state.clone()),
        Input::Rename(_) | Input::CompareAndSet { .. } if state.trashed => None,
        Input::CompareAndSet { revision, .. } if *revision != state.revision => None,
        Input::Rename(title) | Input::CompareAndSet { title, .. } => Some(renamed(state, title)),
    }
}

fn with_trashed(state: &VideoState, trashed: bool) -> VideoState {
    let increment = u64::from(state.trashed != trashed);
    VideoState { trashed, revision: state.revision + increment, title: state.title.clone() }
}

fn renamed(state: &VideoState, title: &Title) -> VideoState {
    // two unseen titles are different
    let increment = u64::from(title.is_none() || state.title != *title);
    VideoState {
        title: title.clone(),
        revision: state.revision + increment,
        trashed: state.trashed,
    }
}

/// The revision that a read returned.
pub fn revision_seen(operation: &VideoOperation) -> Option<u64> {
    match &operation.output {
        Some(Output::Seen(state)) => Some(state.revision),
        _ => None,
    }
}

/// Gives renames of unknown outcome the same title if no read returned theirs: no output can tell
/// them apart.
pub fn forget_unseen_titles(operations: &mut [VideoOperation]) {
    let seen: HashSet<Arc<str>> = operations
        .iter()
        .filter_map(|operation| match operation.output.as_ref()? {
            Output::Seen(VideoState { title, .. }) | Output::SeenWithoutRevision { title, .. } => {
                title.clone()
            }
            _ => None,
        })
        .collect();
    for operation in operations.iter_mut().filter(|operation| operation.output.is_none()) {
        if let Input::Rename(title) | Input::CompareAndSet { title, .. } = &mut operation.input
            && title.as_ref().is_some_and(|title| !seen.contains(title))
        {
            *title = None;
        }
    }
}
