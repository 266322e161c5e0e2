//! Keeps the playlist of the library that stands for a playlist of a site.
//!
//! Invariant: each video is added once, and none is removed. So what the site has dropped stays, and so does
//! what the owner has changed.

use std::collections::{BTreeSet, HashSet};

use vs_client::rpc;
use vs_core::error::Failure;
use vs_wire::v1::{self, Shelf};
use vsctl_terminal::app::App;

use super::entry::WebPlaylist;
use crate::commands::{listing::browse, playlist_videos::add_videos};

/// Adds those of `videos` that were not `placed` before, and notes them there. Returns the playlist if there are any.
pub(super) async fn complete(
    of_site: WebPlaylist,
    videos: &[String],
    placed: &mut BTreeSet<String>,

    app: &App,
) -> Result<Option<v1::Playlist>, Failure> {
    if videos.iter().all(|video| placed.contains(video)) {
        return Ok(None);
    }

    let WebPlaylist { name, source } = of_site;
    let request = v1::CreatePlaylistRequest { name, source, ..Default::default() };
    let id = app.mutate(request, rpc!(playlists.create_playlist)).await?.id;

    let listed = browse(Shelf::Playlist, &id, 0, u32::MAX, app).await?;
    let present: HashSet<_> = listed.videos().map(|video| &video.id).collect();
    let mut wanted = videos.to_vec();

    // A playlist that was deleted comes back whole with its next video.
    wanted.retain(|video| present.is_empty() || present.contains(video) || !placed.contains(video));

    let mut changed = None;
    for gap in gaps(&wanted, &present) {
        changed = add_videos(&id, gap, app).await?.playlist;
    }
    placed.extend(wanted);
    Ok(changed)
}

/// Each run of missing videos, with the video that follows it on the site.
fn gaps(videos: &[String], present: &HashSet<&String>) -> Vec<v1::PlaceVideos> {
    let gap_of = |run: &[String]| match run.split_last() {
        Some((last, missing)) if present.contains(last) => {
            v1::PlaceVideos { videos: missing.to_vec(), before: last.clone(), ..Default::default() }
        }
        _ => v1::PlaceVideos { videos: run.to_vec(), ..Default::default() },
    };
    videos
        .split_inclusive(|video| present.contains(video))
        .map(gap_of)
        .filter(|gap| !gap.videos.is_empty())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_videos_get_the_places_that_they_have_on_the_site() {
        let videos = ["a", "b", "c", "d", "e", "f"].map(str::to_owned);
        let found = gaps(&videos, &HashSet::from([&videos[2], &videos[3]]));

        let shown: Vec<_> = found
            .iter()
            .map(|gap| format!("{} before {}", gap.videos.concat(), gap.before))
            .collect();
        assert_eq!(shown, ["ab before c", "ef before "]);
    }
}
