//! Gathers videos that are shared together into a playlist.

use std::collections::BTreeSet;

use vs_core::text::counted;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::v1::{self, change_playlist_request::Change};
use vsd_base::{boxed, call::Call};
use vsd_core_state::{
    access::caller::Caller,
    meta::table::{Reason, Rejection},
};

use super::{find::find_own_video, service::Library};

/// The name of a playlist of these many videos. It has none of their titles, which would outlast a purge there.
#[must_use]
pub fn usual_name(videos: usize) -> String {
    counted(videos, "video")
}

impl Library {
    /// Makes a private playlist of `videos_to_share`. The same `source` gives the same playlist.
    #[boxed]
    pub async fn gather_to_share(
        &self,
        caller: &Caller,
        request: v1::CreatePlaylistRequest,
    ) -> Result<v1::Playlist, Failure> {
        let names = request.videos_to_share;
        if !(1..=PAGE_ITEMS_MAX as usize).contains(&names.len()) {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("share between 1 and {PAGE_ITEMS_MAX} videos at a time"),
            )
            .hint("to share more, make a playlist and share that"));
        }

        let state = self.meta.read().await?;
        let mut videos = names
            .iter()
            .map(|name| find_own_video(&state.view(), caller, name))
            .collect::<Result<Vec<_>, _>>()?;
        let mut seen = BTreeSet::new();
        videos.retain(|video| seen.insert(video.id));
        if videos.iter().any(|video| video.trashed.is_some()) {
            return Err(Rejection::from(Reason::VideoTrashed).into());
        }

        let create = v1::CreatePlaylistRequest {
            name: match request.name.trim() {
                "" => usual_name(videos.len()),
                name => name.to_owned(),
            },
            viewers: None,
            everyone: false,
            source: format!("selection {}", request.source),
            videos_to_share: Vec::new(),
            dry_run: request.dry_run,
        };
        let playlist = self.create_playlist(&unaudited(caller), create).await?;
        if request.dry_run {
            return Ok(playlist);
        }

        let ids = videos.iter().map(|video| video.id.to_string()).collect();
        let filled = self
            .change_playlist(
                &unaudited(caller),
                v1::ChangePlaylistRequest::setting(&playlist.id, ids, true),
            )
            .await;
        if let Err(failure) = &filled {
            self.discard_gathered(caller, &playlist.id, failure).await;
        }
        Ok(filled?.playlist.unwrap_or(playlist))
    }

    /// Deletes such a playlist after sharing it has failed, unless a retry may still need it.
    pub async fn discard_gathered(&self, caller: &Caller, playlist: &str, failure: &Failure) {
        if !failure.code.is_retryable() {
            let delete =
                v1::ChangePlaylistRequest::of(playlist, Change::Delete(v1::DeletePlaylist {}));

            // The failure to report is the first one.
            drop(self.change_playlist(&unaudited(caller), delete).await);
        }
    }
}

/// An entry of the audit log has one subject, which is to be the link.
fn unaudited(caller: &Caller) -> Call {
    let mut call = Call::default();
    call.caller = caller.clone();
    call
}
