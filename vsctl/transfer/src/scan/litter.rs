//! Tells what a system has left on a disk from a person's files.
//!
//! Invariant: a folder with video in it is litter only where a system keeps its trash, snapshots or previews.

use std::{
    fs::{self, File},
    io::Read,
    os::unix::fs::MetadataExt,
    path::Path,
};

use vs_library::files::{
    kinds::lowercase_extension,
    litter::{RECOVERED_FOLDER, SystemPlace, is_litter_name},
    sent::is_finder_metadata,
};

use super::{content::is_media, entries::entries};

/// Enough for the signature of the Finder's files.
const HEAD_BYTES: u64 = 8;

/// Whether a folder below `root` has only what a system has left.
pub(super) fn is_litter_folder(folder: &Path, root: &Path) -> bool {
    if folder.ends_with(RECOVERED_FOLDER) {
        return entries(folder).is_empty();
    }

    match SystemPlace::of(folder) {
        Some(SystemPlace::Anywhere) => true,
        Some(SystemPlace::Top) => is_at_top(folder, root) || !may_have_video(folder),
        None => false,
    }
}

/// Whether a file is a system's notes. A name that begins with `._` may also be a person's choice, so its content decides.
pub(super) fn is_litter_file(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    if !name.starts_with("._") {
        return is_litter_name(file);
    }

    let mut head = Vec::new();
    let read = File::open(file).and_then(|file| file.take(HEAD_BYTES).read_to_end(&mut head));
    read.is_ok() && is_finder_metadata(&name, &head)
}

/// Whether a folder is at the top of a volume or a share. On the NAS itself, a share looks like any other folder, so
/// `root` counts as a share.
fn is_at_top(folder: &Path, root: &Path) -> bool {
    folder.parent().is_some_and(|parent| parent == root || is_mount_point(parent))
}

fn is_mount_point(folder: &Path) -> bool {
    match (fs::metadata(folder), fs::metadata(folder.join(".."))) {
        (Ok(own), Ok(above)) => own.dev() != above.dev(),
        _ => false,
    }
}

/// Whether there is video or audio in a folder or below it. A file or a folder that cannot be read may have some.
fn may_have_video(top: &Path) -> bool {
    let is_video = |file: &Path| is_media(file) || lowercase_extension(file) == "iso";
    let mut folders = vec![top.to_owned()];

    while let Some(folder) = folders.pop() {
        let entries = entries(&folder);
        if entries.error.is_some()
            || entries.files.iter().any(|file| !is_litter_file(file) && is_video(file))
        {
            return true;
        }
        folders.extend(entries.folders);
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    const VIDEO: &[u8] = b"FLV\x01\x05";

    /// Whether `folder` is litter on a card that has only this file in it.
    fn is_litter_with(folder: &str, file: &str, content: &[u8]) -> bool {
        let card = tempfile::tempdir().unwrap();
        let folder = card.path().join(folder);
        let file = folder.join(file);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, content).unwrap();

        is_litter_folder(&folder, card.path())
    }

    #[test]
    fn a_trash_can_with_video_is_litter_only_at_the_top() {
        for name in ["RECYCLER", "$RECYCLE.BIN", ".Trashes", ".Trash-1000", "#recycle", "#snapshot"]
        {
            assert!(is_litter_with(name, "501/clip", VIDEO), "{name}");
            assert!(!is_litter_with(&format!("DCIM/{name}"), "501/clip", VIDEO), "{name}");
        }
    }

    #[test]
    fn previews_are_litter_beside_any_file() {
        assert!(is_litter_with("DCIM/@eaDir", "a.mp4/SYNOPHOTO_FILM_M.mp4", VIDEO));
    }

    #[test]
    fn a_misplaced_system_folder_without_video_is_litter() {
        assert!(is_litter_with("copy/.Spotlight-V100", "Store-V2/store.db", b"8tsd"));
        assert!(is_litter_with("unzipped/__MACOSX", "._a.mp4", b"\0\x05\x16\x07\0\x02\0\0"));
    }

    #[test]
    fn a_folder_called_recycler_is_never_litter() {
        assert!(!is_litter_with("Recycler", "notes.txt", b"notes"));
    }
}
