//! What an import need not fetch, and where the videos of each channel are.

use std::collections::{BTreeMap, HashMap, HashSet};

use vs_core::error::Failure;
use vs_library::folder::FolderPath;
use vsctl_base::calls::sources;
use vsctl_terminal::app::App;

use super::{
    entry::{Entry, Source, is_unique},
    entry_status::EntryStatus,
    notes::Notes,
};

#[derive(Debug, Default)]
pub(super) struct ImportIndex {
    /// The ids of the videos in the library, by the lines of their sources.
    videos: HashMap<String, String>,
    /// The lines of what is in the trash, purged, or in the user's archive file.
    unwanted: HashSet<String>,
    purged: HashSet<String>,
    /// The lines of what the library has refused in this run.
    rejected: HashSet<String>,
    /// The caller's videos, by the id of their channel.
    pub(super) of_channels: HashMap<String, Vec<String>>,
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
                known
                    .of_channels
                    .entry(source.channel_id.clone())
                    .or_default()
                    .push(source.video.clone());
                *known
                    .folders
                    .entry(source.channel_id)
                    .or_default()
                    .entry(source.folder)
                    .or_default() += 1;
            }
            known.videos.insert(source.source, source.video);
        }

        let listed = HashSet::<String>::from_iter(known.videos.values().cloned());
        for (line, video) in &known.notes.duplicate_videos {
            if listed.contains(video) {
                known.videos.entry(line.clone()).or_insert_with(|| video.clone());
            }
        }

        // These come second, so that a video which is purged meanwhile is in one of the two lists.
        if forgets_purged {
            known.notes.perhaps_purged.clear();
        } else {
            known.purged.extend(unique_sources(true).await?.map(|purged| purged.source));
            known.unwanted.extend(
                known
                    .notes
                    .duplicates
                    .iter()
                    .chain(&known.notes.perhaps_purged)
                    .chain(&known.purged)
                    .cloned(),
            );
        }
        Ok(known)
    }

    pub(super) fn has(&self, source: &Source) -> bool {
        self.video_of(source).is_some() || self.unwanted.contains(&source.line())
    }

    pub(super) fn video_of(&self, source: &Source) -> Option<&String> {
        self.videos.get(&source.line())
    }

    /// `None` if the source is still to be fetched.
    pub(super) fn status_of(&self, source: &Source) -> Option<EntryStatus> {
        let line = source.line();
        match self.videos.get(&line) {
            _ if self.rejected.contains(&line) => Some(EntryStatus::Rejected),
            Some(video) => Some(EntryStatus::Stored(video.clone())),
            None if self.notes.perhaps_purged.contains(&line) => Some(EntryStatus::PerhapsPurged),
            None => self.unwanted.contains(&line).then_some(EntryStatus::Unwanted),
        }
    }

    /// Leaves an entry out from now on if a purged video had its former id, since there are no bytes to compare it with.
    pub(super) fn hold_back_if_purged(&mut self, entry: &Entry) {
        let Some(source) = entry.final_source().filter(|source| !self.has(source)) else { return };
        let Some(former) = entry.former_source() else { return };

        let is_other_file = self.notes.files.had_other_file(&former.id, &entry.file_id.0);
        if self.purged.contains(&former.line()) && !is_other_file {
            self.note_archive_line(&source);
            self.unwanted.insert(source.line());
            self.notes.perhaps_purged.insert(source.line());
        }
    }

    pub(super) fn add_rejected(&mut self, source: &Source) {
        self.rejected.insert(source.line());
    }

    pub(super) fn add(&mut self, source: &Source, video: String) {
        self.videos.insert(source.line(), video);
    }

    /// `video` has the same bytes, and is `None` if that is in the trash.
    pub(super) fn add_duplicate(&mut self, source: &Source, video: Option<String>) {
        self.notes.duplicate_videos.extend(video.map(|video| (source.line(), video)));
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

    /// The lines of an archive file with which yt-dlp leaves all of it out.
    pub(super) fn archive_lines(&self) -> impl Iterator<Item = String> {
        self.videos
            .keys()
            .chain(&self.unwanted)
            .map(|line| self.notes.archive_lines.get(line).unwrap_or(line).clone())
    }
}
