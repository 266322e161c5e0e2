//! What people have added to a video since its file was made: details, comments, links and the like.
//!
//! Invariant: additions are read for all accounts, whatever the caller sees of them. Their names
//! therefore reveal no playlist, link or account.

use std::collections::HashSet;

use vs_core::{error::Failure, id::VideoId};
use vs_library::{
    dates::date::{DateSource, RecordedDate},
    folder::FOLDER_TAG,
    naming::{Naming, VideoFacts, VideoKind},
};
use vsd_core_state::{
    meta::{
        View,
        table::{AssetRecord, Grant, Principals, Progress, VideoRecord, ViewerId},
    },
    recorded::recorded_date,
};

/// Something that is deleted with a video. It is no loss if another video has an equal addition.
///
/// The variants with a video's id are equal to no addition of another video.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Addition {
    Title(String),
    Description(String),
    Tag {
        key: String,
        value: String,
    },
    Details(Box<VideoFacts>),
    /// The film or the episode that the video is, according to its details or its path.
    Work(Box<Naming>),
    Date(RecordedDate),
    Viewers(Principals),
    Progress {
        viewer: ViewerId,
        position_ms: u64,
        is_watched: bool,
    },
    Comments(VideoId),
    PlaylistEntry(VideoId),
    Link(VideoId),
    Cut(VideoId),
    Stream(VideoId),
}

/// The videos that playlists and links refer to. No index finds those by video, so they are read
/// once for each request.
#[derive(Debug)]
pub(crate) struct References {
    in_playlists: HashSet<VideoId>,
    linked: HashSet<VideoId>,
}

impl Addition {
    /// Returns its name for the user, such as `its title`.
    pub(crate) fn name(&self) -> String {
        let name = match self {
            Self::Tag { key, .. } => return format!("the tag {key}"),
            Self::Title(_) => "its title",
            Self::Description(_) => "its description",
            Self::Details(_) | Self::Work(_) => "its details",
            Self::Date(_) => "its date",
            Self::Viewers(_) => "its viewers",
            Self::Progress { .. } => "watch history",
            Self::Comments(_) => "comments",
            Self::PlaylistEntry(_) => "a playlist entry",
            Self::Link(_) => "a link",
            Self::Cut(_) => "a cut made here",
            Self::Stream(_) => "its stream",
        };
        name.to_owned()
    }
}

impl References {
    pub(crate) fn read(view: &View<'_>, now_ms: u64) -> Result<Self, Failure> {
        let mut in_playlists = HashSet::new();
        for playlist in view.playlists()? {
            in_playlists.extend(view.playlist_videos(playlist.id)?);
        }

        // A suspended link counts, since it can be resumed.
        let mut linked = HashSet::new();
        for token in view.tokens()? {
            if let Grant::Link { video, .. } = token.grant
                && token.is_open_link(now_ms)
            {
                linked.insert(video);
            }
        }
        Ok(Self { in_playlists, linked })
    }
}

/// Lists the additions that a video's own record holds.
pub(crate) fn edits_of(video: &VideoRecord, asset: &AssetRecord) -> Vec<Addition> {
    let mut edits = Vec::new();
    let naming = video.naming();
    if naming.is_title_set {
        edits.push(Addition::Title(naming.title.clone()));
    }
    if !video.description.is_empty() {
        edits.push(Addition::Description(video.description.clone()));
    }
    for (key, value) in video.tags.iter().filter(|(key, _)| *key != FOLDER_TAG) {
        edits.push(Addition::Tag { key: key.clone(), value: value.clone() });
    }

    let details = details_of(&video.facts);
    if !details.is_empty() {
        edits.push(Addition::Details(Box::new(details)));
    }
    if naming.kind != VideoKind::Clip {
        let work = Naming { title: String::new(), is_title_set: false, ..naming };
        edits.push(Addition::Work(Box::new(work)));
    }

    // Copying a file changes its modification time, so that is no date worth keeping.
    let date = recorded_date(video, asset).filter(|date| date.source != DateSource::FileTime);
    edits.extend(date.map(Addition::Date));
    edits.extend(video.access.viewers.clone().map(Addition::Viewers));
    if video.facts.cut_from.is_some() {
        edits.push(Addition::Cut(video.id));
    }
    edits
}

/// Returns the facts without those that are compared as a title, a work, a date, a cut or a path.
/// So a new field of [`VideoFacts`] counts as a detail by default.
fn details_of(facts: &VideoFacts) -> VideoFacts {
    VideoFacts {
        is_title_set: false,
        source_folder: None,
        date_clues: None,
        cut_from: None,
        kept: None,
        ..facts.clone()
    }
}

/// Lists the additions that other tables hold for a video.
pub(crate) fn uses_of(
    view: &View<'_>,
    references: &References,
    video: VideoId,
) -> Result<Vec<Addition>, Failure> {
    let mut uses = Vec::new();
    if !view.messages(video, 0, 1)?.is_empty() {
        uses.push(Addition::Comments(video));
    }
    if references.in_playlists.contains(&video) {
        uses.push(Addition::PlaylistEntry(video));
    }
    if references.linked.contains(&video) {
        uses.push(Addition::Link(video));
    }
    if view.stream(video)?.is_some() {
        uses.push(Addition::Stream(video));
    }

    for (viewer, Progress { position_ms, is_watched, .. }) in view.progress_in(video)? {
        if is_watched || position_ms > 0 {
            uses.push(Addition::Progress { viewer, position_ms, is_watched });
        }
    }
    Ok(uses)
}
