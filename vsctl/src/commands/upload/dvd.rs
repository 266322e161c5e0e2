//! The film in a `VIDEO_TS` folder. `VTS_02_1.VOB` is the first part of title set 2, and part 0 is its menu.

use std::{
    cmp::Reverse,
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
};

/// The parts of each title set in order, the largest set first. Empty for any other path.
pub(super) fn title_sets(folder: &Path) -> Vec<Vec<PathBuf>> {
    let mut sets: BTreeMap<u8, BTreeMap<u8, PathBuf>> = BTreeMap::new();
    for path in fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path()) {
        if let Some((set, part @ 1..)) = set_and_part(&path) {
            sets.entry(set).or_default().insert(part, path);
        }
    }
    let mut sets: Vec<Vec<_>> =
        sets.into_values().map(|parts| parts.into_values().collect()).collect();
    sets.sort_by_cached_key(|parts| {
        Reverse(parts.iter().flat_map(fs::metadata).map(|part| part.len()).sum::<u64>())
    });
    sets
}

/// Whether it is a part or a menu.
pub(super) fn is_disc_file(path: &Path) -> bool {
    set_and_part(path).is_some()
        || path.file_name().is_some_and(|name| name.eq_ignore_ascii_case("VIDEO_TS.VOB"))
}

/// The first part that is missing between these.
pub(super) fn missing_part(parts: &[PathBuf]) -> Option<String> {
    let (expected, (set, _)) = (1..)
        .zip(parts.iter().filter_map(|part| set_and_part(part)))
        .find(|(nth, (_, part))| nth != part)?;
    Some(format!("VTS_{set:02}_{expected}.VOB"))
}

fn set_and_part(path: &Path) -> Option<(u8, u8)> {
    let name = path.file_name()?.to_str()?.to_ascii_uppercase();
    let (set, part) = name.strip_prefix("VTS_")?.strip_suffix(".VOB")?.split_once('_')?;
    Some((set.parse().ok()?, part.parse().ok()?))
}
