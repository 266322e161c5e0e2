//! Tells the library which videos the folders of one upload had, so that it keeps those that repeat clips as playlists.

use std::collections::{BTreeMap, BTreeSet};

use vs_client::rpc;
use vs_core::error::Failure;
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsctl_base::context::Context;

use super::transfer::UploadOutcome;

#[derive(Debug, Default)]
pub struct UploadedFolders(BTreeMap<FolderPath, BTreeSet<String>>);

impl UploadedFolders {
    pub fn add(&mut self, outcome: &UploadOutcome) {
        self.0.entry(outcome.folder.clone()).or_default().extend(outcome.video_id());
    }

    /// Returns the playlists that are new, or have got more videos.
    pub async fn keep_albums(&self, context: &Context) -> Result<v1::KeptAlbums, Failure> {
        let mut seen = BTreeSet::new();
        let repeated: BTreeSet<_> =
            self.0.values().flatten().filter(|id| !seen.insert(*id)).cloned().collect();
        if repeated.is_empty() {
            return Ok(v1::KeptAlbums::default());
        }

        let folders = self.0.iter().filter(|(_, videos)| !videos.is_disjoint(&repeated));
        let folders = folders
            .map(|(path, videos)| v1::UploadedFolder {
                path: path.as_str().to_owned(),
                videos: videos.iter().cloned().collect(),
            })
            .collect();
        context
            .query_long_running(v1::KeepAlbumsRequest { folders }, rpc!(playlists.keep_albums))
            .await
    }
}
