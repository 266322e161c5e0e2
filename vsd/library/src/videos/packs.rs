//! Finds [packs](vs_library::kept) for the few operations that take one in place of a video, and lists a video's files.

use std::{collections::BTreeSet, path::Path};

use vs_core::error::{ErrorCode, Failure};
use vs_library::{
    files::cards::card_of,
    folder::FolderPath,
    kept::{
        Content, FILES_MAX, KeptFile,
        tree::{Availability, Tree},
        version::Version,
    },
};
use vs_wire::v1;
use vsd_core_state::{
    access::{caller::Caller, routes::Need, visibility::Visibility},
    meta::{
        VideoMatch, View,
        table::{Scope, VideoRecord},
    },
};

/// A pack is named by its id, or by as much of that as is printed.
const ID_DIGITS_MIN: usize = 8;
/// The most names in the message of a removal.
const NAMED_FILES_MAX: usize = 10;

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
pub(crate) fn check_may_change_pack(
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

/// Lists the first files of a video or a pack. It is empty for a caller that does not get them.
pub fn files_of(
    view: &View<'_>,
    caller: &Caller,
    record: &VideoRecord,
) -> Result<Vec<v1::StoredFile>, Failure> {
    // Whoever has found a pack gets its files.
    if !record.is_pack() && !caller.may_change(&record.access) {
        return Ok(Vec::new());
    }

    let mut files = Vec::new();
    for record in std::iter::once(record).chain(&packs_shown_with(view, record)?) {
        let holder = view.holder_of(record)?;
        let listed =
            record.kept_files().iter().filter(|file| is_of_folder(file) && !file.is_removed());
        files.extend(listed.filter_map(|file| holder.describe(file)));
    }
    files
        .retain(|file| file.extent.is_some() && file.availability != Availability::WithoutOriginal);

    let top = FolderPath::default();
    let tree = Tree::of(files, &[]);
    let newest = tree.newest.iter().map(|file| v1::StoredFile::newest(file, &top));
    let earlier = tree.earlier.iter().map(|file| v1::StoredFile::earlier(file, &top));
    Ok(newest.chain(earlier).take(FILES_MAX).collect())
}

/// Whether a file was uploaded with a folder or with companions, and not as a video by itself.
#[must_use]
pub fn is_of_folder(file: &KeptFile) -> bool {
    file.version.is_none_or(|version| version.uploaded_as.is_part_of_folder())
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
        files
            .filter(|file| file.content != Content::EmptyFolder && !file.is_removed())
            .map(|file| file.path.name()),
    );
    reclaim.file_count = names.len() as u64;
    reclaim.files = names.into_iter().take(NAMED_FILES_MAX).map(str::to_owned).collect();
    Ok(())
}

/// Adds the uploaded folders that would be incomplete without a video, other than the one that it is in.
pub(super) fn add_other_folders(video: &VideoRecord, reclaim: &mut v1::Reclaim) {
    let own = video.folder();
    // The video of a disc is in the disc's folder, and its files are below that.
    let is_on_own_disc =
        |file: &KeptFile| card_of(Path::new(file.path.as_str())) == Some(Path::new(own.as_str()));

    let needed = video.kept_files().iter().filter(|file| {
        !video.is_pack() && !file.is_removed() && file.version.is_none_or(Version::leaves_gap)
    });
    let mut folders = BTreeSet::from_iter(
        needed.filter(|file| !is_on_own_disc(file)).map(|file| file.path.folder()),
    );
    folders.remove(&own);

    reclaim.other_folder_count = folders.len() as u64;
    reclaim.other_folders =
        folders.iter().take(NAMED_FILES_MAX).map(FolderPath::to_string).collect();
}
