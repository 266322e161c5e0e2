//! `given-up/NAME/` in a chunk directory: the journal files of an earlier incarnation, and a note of
//! the videos that only they have. These calls block.

use std::{
    collections::BTreeMap,
    fs::{self, DirBuilder, File},
    io::{self, ErrorKind},
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
};

use serde::{Deserialize, Serialize};
use vs_core::id::{AssetId, VideoId};
use vsd_base::{
    checked_toml::{Integrity, with_checksum},
    files::write_atomically,
};
use vsd_core_cluster::journal::{
    format::{file_name, twin_name},
    position::LogPosition,
    reader::{JournalFile, ScanDepth, ScanError, list_generations},
};
use vsd_core_engine::storage::cipher::KeyRing;
use vsd_store::storage::disk::ReadOnlyDisk;

const FOLDER: &str = "given-up";
const NOTE_FILE: &str = "videos.toml";

/// The videos that only a given-up history has, each with its asset there.
pub type OwnVideos = BTreeMap<VideoId, AssetId>;

/// The content of `videos.toml`. It has no titles, since it is never encrypted.
#[derive(Debug, Serialize, Deserialize)]
struct Note {
    videos: OwnVideos,
}

/// Lists the archives of a chunk directory.
pub fn list(dir: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(dir.join(FOLDER)).into_iter().flatten().flatten();
    let mut archives: Vec<_> = entries.map(|it| it.path()).filter(|path| path.is_dir()).collect();
    archives.sort();
    archives
}

/// Archives the journal files of incarnations before `incarnation`, if the directory has any. They
/// also stay where they are, until the writer of the journal has replaced them.
pub(super) fn add_earlier_journals(dir: &Path, incarnation: u64, keys: &KeyRing) -> io::Result<()> {
    let disk = ReadOnlyDisk::new(dir);
    let mut earlier = Vec::new();
    for generation in list_generations(&disk)? {
        match JournalFile::scan(&disk, generation, keys, ScanDepth::SkipRows).map(|file| file.last)
        {
            Ok(Some(last)) if last.incarnation < incarnation => {
                earlier.push((Some(last), generation))
            }
            Ok(_) | Err(ScanError::Unfinished) => {}
            // It may be of any incarnation.
            Err(_) => earlier.push((None, generation)),
        }
    }

    let name = match earlier.iter().max() {
        None => return Ok(()),
        Some((Some(LogPosition { incarnation, index, wall_ms }), _)) => {
            format!("{incarnation}-{index}-{wall_ms}")
        }
        Some((None, generation)) => format!("unreadable-{generation}"),
    };
    let archive = dir.join(FOLDER).join(name);
    DirBuilder::new().recursive(true).mode(0o700).create(&archive)?;
    for name in earlier.iter().flat_map(|(_, at)| [file_name(*at), twin_name(*at)]) {
        link_or_copy(&dir.join(&name), &archive.join(&name))?;
    }
    archive.ancestors().take(3).try_for_each(|folder| File::open(folder)?.sync_all())
}

/// A hard link needs no room, but some file systems have none. The source need not exist.
fn link_or_copy(from: &Path, to: &Path) -> io::Result<()> {
    if !from.exists() || to.exists() || fs::hard_link(from, to).is_ok() {
        return Ok(());
    }

    let unfinished = to.with_extension("new");
    fs::copy(from, &unfinished)?;
    File::open(&unfinished)?.sync_all()?;
    fs::rename(unfinished, to)
}

/// Reads the note of an archive. One that is missing or damaged is made again from the journal.
pub fn read_note(archive: &Path) -> Option<OwnVideos> {
    let text = fs::read_to_string(archive.join(NOTE_FILE)).ok()?;
    if Integrity::of(text.as_bytes()) != Integrity::Intact {
        return None;
    }
    toml::from_str::<Note>(&text).ok().map(|note| note.videos)
}

pub(super) fn write_note(archive: &Path, videos: &OwnVideos) -> io::Result<()> {
    let text = toml::to_string(&Note { videos: videos.clone() }).map_err(io::Error::other)?;
    write_atomically(archive, NOTE_FILE, &with_checksum(&text))
}

/// Deletes an archive, and `given-up` with the last one.
pub(super) fn remove(archive: &Path) -> io::Result<()> {
    match fs::remove_dir_all(archive) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
        _ => {}
    }

    // This fails while another archive is left.
    let _ = archive.parent().map(fs::remove_dir);
    Ok(())
}
