//! Finds [packs](vs_library::kept) for the few operations that take one in place of a video, and lists a video's files.

use std::collections::HashMap;

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
};
use vs_library::kept::{Content, Extent, FILES_MAX, KeptFile, path::KeptPath, tree::UniquePaths};
use vs_wire::v1;
use vsd_core_state::{
    access::{caller::Caller, routes::Need, visibility::Visibility},
    meta::{
        VideoMatch, View,
        table::{AssetRecord, Scope, VideoRecord},
    },
};

/// A pack is named by its id, or by as much of that as is printed.
const ID_DIGITS_MIN: usize = 8;
/// The most names in the message of a removal.
const NAMED_FILES_MAX: usize = 10;

/// A file that the library can return as it was uploaded.
#[derive(Clone, Debug)]
pub struct StoredFile {
    pub path: KeptPath,
    pub modified_ms: u64,
    /// The video or the pack whose original has its bytes.
    pub holder: VideoId,
    pub is_in_pack: bool,
    pub(crate) is_damaged: bool,
    /// `None` for an empty folder.
    pub extent: Option<Extent>,
}

impl StoredFile {
    /// Returns `None` if the asset does not have the file's bytes, because its original was not kept.
    #[must_use]
    pub fn of(file: &KeptFile, holder: &VideoRecord, asset: &AssetRecord) -> Option<Self> {
        let original = asset.original()?;
        let extent = match file.content {
            Content::Whole => {
                Some(Extent { offset: 0, bytes: original.bytes, sha256: original.sha256 })
            }
            Content::Part(extent) if extent.range().end <= original.bytes => Some(extent),
            Content::Part(_) | Content::Container => return None,
            Content::EmptyFolder => None,
        };

        Some(Self {
            path: file.path.clone(),
            modified_ms: file.modified_ms,
            holder: holder.id,
            is_in_pack: holder.is_pack(),
            is_damaged: asset.damaged,
            extent,
        })
    }

    #[must_use]
    pub fn sha256(&self) -> Option<Hash> {
        self.extent.map(|extent| extent.sha256)
    }
}

impl From<StoredFile> for v1::StoredFile {
    fn from(file: StoredFile) -> Self {
        Self {
            path: file.path.as_str().to_owned(),
            modified_at_ms: file.modified_ms,
            holder: file.holder.to_string(),
            is_in_pack: file.is_in_pack,
            extent: file.extent.map(Into::into),
        }
    }
}

/// Numbers the files that share a path, and drops repeats. They must be in the order of their uploads.
pub(crate) fn with_unique_paths(files: Vec<StoredFile>, mut paths: UniquePaths) -> Vec<StoredFile> {
    for file in &files {
        match file.extent {
            Some(_) => paths.reserve_folder(file.path.folder().as_str()),
            None => paths.reserve_folder(file.path.as_str()),
        }
    }

    // A file keeps its place when it has been uploaded again to replace a damaged copy.
    let intact = files.iter().rev().filter(|file| !file.is_damaged);
    let intact = HashMap::<_, _>::from_iter(intact.map(|file| ((&file.path, file.sha256()), file)));

    let with_path = |file: &StoredFile| {
        let path = file
            .sha256()
            .map_or(Some(file.path.clone()), |sha256| paths.add(&file.path, sha256))?;
        let source = intact.get(&(&file.path, file.sha256())).copied().unwrap_or(file);
        Some(StoredFile { path, ..source.clone() })
    };
    files.iter().filter_map(with_path).collect()
}

/// Returns the pack with this id, if the caller gets its files.
pub fn find_pack(
    view: &View<'_>,
    caller: &Caller,
    name: &str,
) -> Result<Option<VideoRecord>, Failure> {
    let is_id =
        name.len() >= ID_DIGITS_MIN && name.chars().all(|c| c.is_ascii_hexdigit() || c == '-');
    if !is_id {
        return Ok(None);
    }

    let has_id = |record: &VideoRecord| record.id.to_string().starts_with(name);
    match view.resolve_among(name, has_id, Some(&[]))? {
        VideoMatch::One(pack) if pack.is_pack() => {
            let is_allowed = Visibility::new(view, caller)?.gets_files_of(view, caller, &pack)?;
            Ok(is_allowed.then_some(*pack))
        }
        _ => Ok(None),
    }
}

/// Refuses to remove or restore a pack that also belongs to a video which the caller may not edit.
pub(super) fn check_may_change_pack(
    view: &View<'_>,
    caller: &Caller,
    record: &VideoRecord,
) -> Result<(), Failure> {
    caller.require(Need::Scope(Scope::Upload))?;

    let visibility = Visibility::new(view, caller)?;
    if view.has_video_of_pack(record, |video| !visibility.edits(caller, video))? {
        return Err(Failure::new(
            ErrorCode::Denied,
            "these files also belong to a video that you may not edit",
        ));
    }
    Ok(())
}

/// Whether the caller's list of the trash has this pack. One that went there with its videos has no line of its own.
pub(super) fn is_listed_in_trash(
    view: &View<'_>,
    visibility: &Visibility,
    caller: &Caller,
    pack: &VideoRecord,
) -> Result<bool, Failure> {
    Ok(pack.is_pack()
        && pack.trashed.is_some()
        && !view.is_trashed_with_videos(pack)?
        && visibility.gets_files_of(view, caller, pack)?)
}

/// Lists the first files of a video or a pack. It is empty for a caller that does not get them.
pub fn files_of(
    view: &View<'_>,
    caller: &Caller,
    record: &VideoRecord,
) -> Result<Vec<StoredFile>, Failure> {
    // Whoever has found a pack gets its files.
    if !record.is_pack() && !caller.may_change(&record.access) {
        return Ok(Vec::new());
    }

    let mut packs = packs_shown_with(view, record)?;
    packs.sort_by_key(|pack| (pack.created_ms, pack.id));

    let mut files = Vec::new();
    for holder in std::iter::once(record).chain(&packs) {
        let Some(asset) = view.asset(holder.asset)? else { continue };
        files.extend(
            holder.kept_files().iter().filter_map(|file| StoredFile::of(file, holder, &asset)),
        );
    }

    let mut files = with_unique_paths(files, UniquePaths::default());
    files.retain(|file| file.extent.is_some());
    files.truncate(FILES_MAX);
    Ok(files)
}

/// The packs of a video, without those that were removed by themselves.
fn packs_shown_with(view: &View<'_>, video: &VideoRecord) -> Result<Vec<VideoRecord>, Failure> {
    let mut packs = view.packs_of(video.id)?;
    packs.retain(|pack| pack.trashed.is_none() || video.trashed.is_some());
    Ok(packs)
}

/// Adds the files that go when a video or a pack does. A card's shared files go with its last video.
pub(super) fn add_files_that_go(
    view: &View<'_>,
    record: &VideoRecord,
    reclaim: &mut v1::Reclaim,
) -> Result<(), Failure> {
    let mut going = Vec::from_iter(record.is_pack().then(|| record.clone()));
    for pack in packs_shown_with(view, record)? {
        if !view
            .has_video_of_pack(&pack, |other| other.id != record.id && other.trashed.is_none())?
        {
            going.push(pack);
        }
    }

    let files = going.iter().flat_map(VideoRecord::kept_files);
    let names = Vec::from_iter(
        files.filter(|file| file.content != Content::EmptyFolder).map(|file| file.path.name()),
    );
    reclaim.file_count = names.len() as u64;
    reclaim.files = names.into_iter().take(NAMED_FILES_MAX).map(str::to_owned).collect();
    Ok(())
}
