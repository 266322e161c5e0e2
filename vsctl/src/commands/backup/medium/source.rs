//! What both kinds of medium are given.

use std::sync::Arc;

use vs_client::read::reader::VideoReader;
use vs_core::{hash::Hash, manifest::Track};

use crate::output::progress::ProgressTask;

/// The subfolder that holds everything but the files that are named by title.
pub(crate) const OWN: &str = "v-stack";

/// A track in the library.
#[derive(Clone, Copy)]
pub(crate) struct TrackSource<'a> {
    pub(crate) reader: &'a Arc<VideoReader>,
    pub(crate) track: &'a Track,
    pub(crate) task: &'a ProgressTask,
}

/// What the file of a track has to hold.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Content {
    pub(crate) bytes: u64,
    pub(crate) sha256: Hash,
}
