//! Finds the video files of a DVD in a `VIDEO_TS` folder. `VTS_02_1.VOB` is the first part of title
//! set 2, and part 0 is its menu.

use std::{
    cmp::Reverse,
    collections::BTreeMap,
    fs::{self, File},
    io,
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
};

const SECTOR_BYTES: u64 = 2048;
/// The first bytes of the index of a title set.
const INDEX_MAGIC: &[u8; 12] = b"DVDVIDEO-VTS";
/// Where the index names the sector of its map of the title's units.
const UNIT_MAP_POINTER: u64 = 0xe4;

/// The parts of each title set in order, the largest set first. Empty for any other path.
pub(super) fn title_sets(folder: &Path) -> io::Result<Vec<Vec<PathBuf>>> {
    if !folder.is_dir() {
        return Ok(Vec::new());
    }

    let mut sets: BTreeMap<u8, BTreeMap<u8, PathBuf>> = BTreeMap::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if let Some((set, part @ 1..)) = set_and_part(&path) {
            sets.entry(set).or_default().insert(part, path);
        }
    }

    let mut sets: Vec<Vec<_>> =
        sets.into_values().map(|parts| parts.into_values().collect()).collect();
    sets.sort_by_cached_key(|parts| {
        Reverse(parts.iter().flat_map(fs::metadata).map(|part| part.len()).sum::<u64>())
    });
    Ok(sets)
}

/// Whether the file is a part or a menu of a DVD.
pub(super) fn is_disc_file(path: &Path) -> bool {
    set_and_part(path).is_some()
        || path.file_name().is_some_and(|name| name.eq_ignore_ascii_case("VIDEO_TS.VOB"))
}

/// The name of the first part that is missing from this sorted title set.
pub(super) fn missing_part(parts: &[PathBuf]) -> Option<String> {
    let numbered = parts.iter().filter_map(|part| set_and_part(part));
    for (expected, (set, part)) in (1_u8..).zip(numbered) {
        if part != expected {
            return Some(format!("VTS_{set:02}_{expected}.VOB"));
        }
    }
    None
}

/// Whether the index of this title set, `VTS_02_0.IFO`, names video beyond the end of its parts.
/// False without a readable index.
pub(super) fn is_cut_off(parts: &[PathBuf]) -> bool {
    let bytes: u64 = parts.iter().flat_map(fs::metadata).map(|part| part.len()).sum();
    let last_sector = parts.first().and_then(|part| last_unit_sector(&open_index(part)?));
    last_sector.is_some_and(|sector| sector * SECTOR_BYTES >= bytes)
}

fn open_index(part: &Path) -> Option<File> {
    let (set, _) = set_and_part(part)?;
    let name = format!("VTS_{set:02}_0.IFO");
    File::open(part.with_file_name(&name))
        .or_else(|_| File::open(part.with_file_name(name.to_lowercase())))
        .ok()
}

/// Where the last unit of the title begins. The map has the offset of its own last byte, and then a
/// sector for each unit.
fn last_unit_sector(index: &File) -> Option<u64> {
    let number_at = |offset| {
        let mut bytes = [0; 4];
        index.read_exact_at(&mut bytes, offset).ok().map(|()| u64::from(u32::from_be_bytes(bytes)))
    };

    let mut magic = [0; INDEX_MAGIC.len()];
    index.read_exact_at(&mut magic, 0).ok().filter(|()| magic == *INDEX_MAGIC)?;
    let map = number_at(UNIT_MAP_POINTER).filter(|sector| *sector > 0)? * SECTOR_BYTES;
    let last_byte = number_at(map).filter(|offset| *offset >= 7)?;
    number_at(map + last_byte - 3)
}

fn set_and_part(path: &Path) -> Option<(u8, u8)> {
    let name = path.file_name()?.to_str()?.to_ascii_uppercase();
    let (set, part) = name.strip_prefix("VTS_")?.strip_suffix(".VOB")?.split_once('_')?;
    Some((set.parse().ok()?, part.parse().ok()?))
}
