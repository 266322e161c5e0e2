//! The library as a tree of files: each original, with its subtitles and its poster beside it.
//!
//! Invariants:
//! - Names depend only on videos that the caller sees, so that none gives a private one away.
//! - No file is listed with bytes that the library cannot return, since a client may then delete its copy.

use std::{
    collections::{HashMap, HashSet},
    path::Path,
};

use tokio::task::block_in_place;
use vs_core::{
    error::Failure,
    hash::Hash,
    id::VideoId,
    manifest::{ORIGINAL_TRACK, Track},
    natural::NaturalKey,
    text::{fold, is_same_text},
};
use vs_library::{
    artwork::Artwork,
    file_names::{paths_beside, portable_name, split_name},
    folder::FolderPath,
};
use vsd_base::boxed;
use vsd_core_catalog::videos::{
    VideoSummary,
    listings::{History, Listings},
};
use vsd_core_media::live::joined::JoinedFile;
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        View,
        table::{AssetRecord, sent::SentName},
    },
};

use super::{find::asset_of, service::Library};

/// One track of a video, as a file.
#[derive(Debug)]
pub struct LibraryFile {
    pub name: String,
    pub video: VideoId,
    pub track: String,
    pub bytes: u64,
    pub sha256: Hash,
    /// Wall time.
    pub modified_ms: u64,
    /// Whether that time changes with the bytes. Subtitles and posters have that of their video.
    pub has_own_date: bool,
    /// The library cannot return the file's bytes, so this [only keeps its name](Self::into_placeholder).
    pub is_placeholder: bool,
}

/// The date of a placeholder: 1 January 1980, which is before any file, and which FAT can store.
const PLACEHOLDER_MODIFIED_MS: u64 = 315_532_800_000;

impl LibraryFile {
    /// Whether it is neither empty nor a placeholder.
    #[must_use]
    pub fn has_content(&self) -> bool {
        self.bytes > 0 && !self.is_placeholder
    }

    /// Returns an old file of this name and one byte, which must not be served. A client that has the
    /// real file sees a difference and sends it again.
    ///
    /// Leaving the name out would not do, since two-way apps delete what vanishes. Nor would an empty
    /// file, which a mount reads without a request, and so could copy over a good one.
    fn into_placeholder(self) -> Self {
        Self {
            bytes: 1,
            sha256: Hash::of(&[0]),
            modified_ms: PLACEHOLDER_MODIFIED_MS,
            has_own_date: false,
            is_placeholder: true,
            ..self
        }
    }
}

/// A name that a client has sent.
#[derive(Debug)]
pub struct ListedName {
    pub name: SentName,
    /// The library cannot return the bytes that were sent.
    pub is_lost: bool,
}

/// What is directly in a folder, each by name.
#[derive(Debug, Default)]
pub struct Directory {
    pub folders: Vec<String>,
    pub files: Vec<LibraryFile>,
}

impl Directory {
    /// Lists names as they were sent.
    #[must_use]
    pub fn of_sent(names: &[ListedName]) -> Self {
        let mut directory = Self::default();
        for ListedName { name: SentName { path, file }, is_lost } in names {
            let name = path.name().to_owned();
            let Some(file) = file else {
                directory.folders.push(name);
                continue;
            };

            let file = LibraryFile {
                name,
                video: file.video,
                track: ORIGINAL_TRACK.to_owned(),
                bytes: file.bytes,
                sha256: file.sha256,
                modified_ms: file.modified_ms,
                has_own_date: false,
                is_placeholder: false,
            };
            directory.files.push(if *is_lost { file.into_placeholder() } else { file });
        }
        directory
    }
}

impl Library {
    /// Lists a folder by this node's state. With `only`, it lists just what has that name, in
    /// any Unicode form. `sent` are the names that the caller has sent there, which take precedence
    /// unless they are empty files.
    #[boxed]
    pub async fn directory(
        &self,
        caller: &Caller,
        path: &FolderPath,
        only: Option<&str>,
        sent: &[ListedName],
    ) -> Result<Directory, Failure> {
        let read_names = |listings: Listings<'_>| {
            let (folders, videos) = listings.entries(path);
            Ok((folders.into_iter().map(str::to_owned).collect(), unique_stems(&videos)))
        };
        let (state, (folders, stems)) =
            self.with_listings(caller, &History::new(), read_names).await?;

        let mut directory = Directory { folders, files: Vec::new() };
        let mut taken: HashSet<_> = directory.folders.iter().cloned().collect();
        let folded = only.map(fold);
        let mut sent = Directory::of_sent(sent);
        let empty_files = Vec::from_iter(sent.files.extract_if(.., |file| !file.has_content()));
        taken.extend(sent.files.iter().map(|file| file.name.clone()));
        let sent_names: HashMap<_, _> =
            sent.files.iter().map(|file| (file.name.as_str(), file.sha256)).collect();
        block_in_place(|| {
            for (video, stem) in stems {
                if folded.as_ref().is_none_or(|name| name.starts_with(&fold(&stem))) {
                    directory.files.extend(files_of(
                        &state.view(),
                        video,
                        &stem,
                        &sent_names,
                        &mut taken,
                    )?);
                }
            }
            Ok::<_, Failure>(())
        })?;

        directory.files.retain(|file| !sent_names.contains_key(file.name.as_str()));
        directory.files.extend(sent.files);
        directory
            .files
            .extend(empty_files.into_iter().filter(|file| taken.insert(file.name.clone())));
        directory.folders.extend(sent.folders.into_iter().filter(|name| !taken.contains(name)));

        if let Some(name) = only {
            directory.folders.retain(|folder| is_same_text(folder, name));
            directory.files.retain(|file| is_same_text(&file.name, name));
        }
        directory.folders.sort_by_cached_key(|name| NaturalKey::of(name));
        directory.files.sort_by_cached_key(|file| NaturalKey::of(&file.name));
        Ok(directory)
    }
}

/// The name of each video without an extension, oldest first. Of several with one name, the oldest
/// keeps it, and the others get the start of their id.
fn unique_stems(newest_first: &[&VideoSummary]) -> Vec<(VideoId, String)> {
    let mut taken = HashSet::new();
    let mut stems = Vec::new();
    for video in newest_first.iter().rev() {
        let mut stem = portable_name(&video.file_stem);
        if stem.is_empty() || !taken.insert(fold(&stem)) {
            stem = format!("{stem} ({})", video.id.short()).trim_start().to_owned();
        }
        stems.push((video.id, stem));
    }
    stems
}

/// A video without an original has no files, unless it is a recording.
fn files_of(
    view: &View<'_>,
    id: VideoId,
    stem: &str,
    sent: &HashMap<&str, Hash>,
    taken: &mut HashSet<String>,
) -> Result<Vec<LibraryFile>, Failure> {
    let Some(video) = view.video(id)? else { return Ok(Vec::new()) };
    let asset = asset_of(view, &video)?;
    let joined = if asset.is_finished() { JoinedFile::of(&asset.tracks) } else { None };
    let recording = joined.map(|file| file.as_original());
    let Some(original) = asset.original().or(recording.as_ref()) else { return Ok(Vec::new()) };

    let file = |name: String, track: &Track| LibraryFile {
        name,
        video: id,
        track: track.name.clone(),
        bytes: track.bytes,
        sha256: track.sha256,
        modified_ms: video.facts.replaced_ms.or(video.file_modified_ms).unwrap_or(video.created_ms),
        has_own_date: track.name == original.name,
        is_placeholder: false,
    };

    // A file without an extension may have the name of a folder.
    let extension = if recording.is_some() {
        ".mp4".to_owned()
    } else {
        split_name(&video.file_name, original).1
    };
    let mut name = format!("{stem}{extension}");
    if !taken.insert(name.clone()) && sent.get(name.as_str()) != Some(&original.sha256) {
        name = format!("{stem} ({}){extension}", id.short());
    }
    let mut files = vec![file(name, original)];

    let with_any_extension = format!("{stem}.video");
    for track in &asset.tracks {
        let is_of_series = Artwork::of_track(&track.name).is_some_and(Artwork::is_of_series);
        if track.is_sidecar() && !is_of_series {
            let free_name = paths_beside(Path::new(&with_any_extension), track)
                .map(|path| path.to_string_lossy().into_owned())
                .find(|name| taken.insert(name.clone()));
            files.extend(free_name.map(|name| file(name, track)));
        }
    }

    if !is_returnable(view, &asset)? {
        files = files.into_iter().map(LibraryFile::into_placeholder).collect();
    }
    Ok(files)
}

/// Whether nothing is known that keeps the library from returning all bytes of an asset.
pub(crate) fn is_returnable(view: &View<'_>, asset: &AssetRecord) -> Result<bool, Failure> {
    Ok(!asset.damaged && !view.is_in_doubt(asset)?)
}
