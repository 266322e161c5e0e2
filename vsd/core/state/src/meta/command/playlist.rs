//! The commands about playlists.

use serde::{Deserialize, Serialize};
use vs_core::id::{AccountId, VideoId};

use crate::meta::table::{PlaylistRecord, Principals};

/// A change of one playlist. A command names at most a page of videos, except for a restore.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PlaylistCommand {
    /// Changes nothing if the playlist exists.
    Create(PlaylistRecord),
    Edit {
        name: String,
        viewers: Option<Principals>,
    },
    /// Adds videos before another one, or at the end. Those that it has keep their places.
    Add {
        videos: Vec<VideoId>,
        before: Option<VideoId>,
    },
    /// Moves videos that are already in the playlist before another one, or to the end.
    Move {
        videos: Vec<VideoId>,
        before: Option<VideoId>,
    },
    /// Videos that it does not have are ignored.
    Remove {
        videos: Vec<VideoId>,
    },
    /// Deletes it, and revokes its links. Its videos stay in the library.
    Delete,
    /// Stores it as a backup has it. The videos need not exist.
    Restore {
        playlist: PlaylistRecord,
        videos: Vec<VideoId>,
    },
    /// Sets who may add to it besides its owner. What they have added stays.
    ContributorsSet {
        contributors: Principals,
    },
    /// Adds videos as [`Self::Add`] does, for one of those.
    Contribute {
        account: AccountId,
        videos: Vec<VideoId>,
        before: Option<VideoId>,
    },
}
