//! What an import need not fetch, and where the videos of each channel are.

use std::collections::{BTreeMap, HashMap, HashSet};

use vs_core::error::Failure;
use vs_library::folder::FolderPath;
use vsctl_base::calls::sources;
use vsctl_terminal::app::App;

use super::{
    entry::{Entry, Source, is_unique},
    notes::Notes,
};

#[derive(Debug, Default)]
pub(super) struct ImportIndex {
    /// The ids of the videos in the library, by the lines of their sources.
    videos: HashMap<String, String>,
    /// The lines of what is in the trash, purged, or in the user's archive file.
    unwanted: HashSet<String>,
    /// For each channel's id, how many of the caller's videos each folder has.
    folders: HashMap<String, BTreeMap<String, usize>>,
    pub(super) notes: Notes,
}

impl ImportIndex {
    pub(super) async fn fetch(
        archived: HashSet<String>,
        notes: Notes,
        forgets_purged: bool,
        app: &App,
    ) -> Result<Self, Failure> {
        let mut known = Self { unwanted: archived, notes, ..Self::default() };
        let unique_sources = async |purged| {
            sources(purged, app).await.map(|all| all.into_iter().filter(|it| is_unique(&it.source)))
        };

        for source in unique_sources(false).await? {
            if source.video.is_empty() {
                known.unwanted.insert(source.source);
                continue;
            }
            if source.is_own && !source.channel_id.is_empty() {
                *known
                    .folders
                    .entry(source.channel_id)
                    .or_default()
                    .entry(source.folder)
                    .or_default() += 1;
            }
            known.videos.insert(source.source, source.video);
        }

        // These come second, so that a video which is purged meanwhile is in one of the two lists.
        if !forgets_purged {
            known.unwanted.extend(unique_sources(true).await?.map(|purged| purged.source));
            known.unwanted.extend(known.notes.duplicates.iter().cloned());
        }
        Ok(known)
    }

    pub(super) fn has(&self, source: &Source) -> bool {
        self.video_of(source).is_some() || self.unwanted.contains(&source.line())
    }

    pub(super) fn video_of(&self, source: &Source) -> Option<&String> {
        self.videos.get(&source.line())
    }

    pub(super) fn add(&mut self, source: &Source, video: String) {
        self.videos.insert(source.line(), video);
    }

    pub(super) fn add_duplicate(&mut self, source: &Source) {
        self.unwanted.insert(source.line());
        self.notes.duplicates.insert(source.line());
    }

    /// Lets later archive files name a source whose id is stored as a hash.
    pub(super) fn note_archive_line(&mut self, source: &Source) {
        if source.line() != source.archive_line() {
            self.notes.archive_lines.insert(source.line(), source.archive_line());
        }
    }

    /// The folder that has most of its channel, so that neither that nor the folder has to keep its name.
    pub(super) fn folder_for(&self, entry: &Entry, url: &str) -> FolderPath {
        let fullest = entry
            .channel_id(url)
            .and_then(|id| self.folders.get(&id))
            .and_then(|folders| folders.iter().max_by_key(|(_, videos)| **videos));
        fullest.map_or_else(|| entry.usual_folder(), |(folder, _)| FolderPath::of_tag(folder))
    }

    /// The text of an archive file with which yt-dlp leaves all of it out.
    pub(super) fn as_archive(&self) -> String {
        let lines = self
            .videos
            .keys()
            .chain(&self.unwanted)
            .map(|line| self.notes.archive_lines.get(line).unwrap_or(line));

        // A tag can hold anything, and must not become two lines.
        lines
            .filter(|line| !line.contains(char::is_control))
            .flat_map(|line| [line, "\n"])
            .collect()
    }
}
