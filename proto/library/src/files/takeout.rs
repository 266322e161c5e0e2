//! The names of the JSON files that Google Takeout puts beside each photo and video.

use std::collections::HashSet;

/// Takeout cuts a name to so many UTF-16 code units before it adds a counter and `.json`.
const NAME_UNITS_MAX: usize = 46;

const SUFFIX: &str = ".supplemental-metadata";

/// An edited copy shares the file of its original.
const EDITED: [&str; 9] = [
    "-edited",
    "-bearbeitet",
    "-modifié",
    "-bewerkt",
    "-edytowane",
    "-modificato",
    "-editado",
    "-ha editado",
    "-編集済み",
];

/// The video of a Live Photo shares the file of its picture.
const PHOTO_EXTENSIONS: [&str; 8] = ["HEIC", "JPG", "JPEG", "HEIF", "heic", "jpg", "jpeg", "heif"];

/// Lists the names that the JSON of a file may have, the surest first.
#[must_use]
pub fn json_names(file_name: &str) -> Vec<String> {
    let mut names = distinctive_json_names(file_name);
    names.push(plain_json_name(file_name));
    names
}

/// Returns `STEM.json`, which cameras and editors write too.
fn plain_json_name(file_name: &str) -> String {
    let stem = file_name.rsplit_once('.').map_or(file_name, |(stem, _)| stem);
    format!("{stem}.json")
}

/// Lists those of the [`json_names`] that only Takeout would use.
pub(super) fn distinctive_json_names(file_name: &str) -> Vec<String> {
    let (stem, extension) = file_name.rsplit_once('.').unwrap_or((file_name, ""));

    // The counter of `A(1).mp4` moves to the end, unless it was part of the name before the export.
    let (plain, counter) = split_counter(stem);
    let original = EDITED.iter().find_map(|word| plain.strip_suffix(word)).unwrap_or(plain);
    let mut stems = vec![(plain, counter), (stem, ""), (original, counter)];
    stems.dedup();

    let mut endings = vec![format!(".{extension}"), String::new()];
    if is_motion_photo(file_name) {
        endings.extend(PHOTO_EXTENSIONS.map(|photo| format!(".{extension}.{photo}")));
    }
    endings.extend(PHOTO_EXTENSIONS.map(|photo| format!(".{photo}")));

    let mut names = Vec::new();
    for ending in endings {
        for (stem, counter) in &stems {
            for name in [format!("{stem}{ending}{SUFFIX}"), format!("{stem}{ending}")] {
                names.push(format!("{}{counter}.json", shortened(&name)));
                names.push(format!("{name}{counter}.json"));
            }
        }
    }

    let mut seen = HashSet::from([plain_json_name(file_name)]);
    names.retain(|name| seen.insert(name.clone()));
    names
}

/// Whether only Takeout gives a file this name: it ends in `.supplemental-metadata.json`, perhaps
/// shortened or with a counter.
#[must_use]
pub fn is_takeout_name(file_name: &str) -> bool {
    const SHORTEST: &str = ".suppl";

    let Some(stem) = file_name.strip_suffix(".json") else { return false };
    let (stem, _) = split_counter(stem);
    stem.rfind(SHORTEST).is_some_and(|at| SUFFIX.starts_with(&stem[at..]))
}

/// Whether a JSON object with these keys may be Takeout's, and so may say that its video was hidden.
#[must_use]
pub fn has_takeout_keys(keys: &[String]) -> bool {
    keys.iter().any(|key| ["photoTakenTime", "trashed", "inLockedFolder"].contains(&key.as_str()))
}

/// Whether the name of a file is so long that its JSON has only the start of it, which other files may have too.
#[must_use]
pub fn may_share_json(file_name: &str) -> bool {
    shortened(file_name) != file_name
}

/// Whether this is the video of a Pixel's motion photo, such as `PXL_1.MP` or `PXL_1.MP~2`.
#[must_use]
pub fn is_motion_photo(file_name: &str) -> bool {
    let extension = file_name.rsplit_once('.').map_or("", |(_, extension)| extension);
    extension.split('~').next().is_some_and(|plain| plain.eq_ignore_ascii_case("mp"))
}

/// Splits `A(1)` into `A` and `(1)`.
fn split_counter(stem: &str) -> (&str, &str) {
    let is_counter = |at: &usize| {
        stem[at + 1..].strip_suffix(')').is_some_and(|digits| digits.parse::<u32>().is_ok())
    };
    stem.split_at(stem.rfind('(').filter(is_counter).unwrap_or(stem.len()))
}

fn shortened(name: &str) -> &str {
    let mut units = 0;
    for (at, character) in name.char_indices() {
        units += character.len_utf16();
        if units > NAME_UNITS_MAX {
            return &name[..at];
        }
    }
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_json_is_found_under_all_its_names() {
        for (video, json) in [
            ("A.mp4", "A.mp4.json"),
            ("A.mp4", "A.json"),
            ("A.mp4", "A.mp4.supplemental-metadata.json"),
            ("A(1).mp4", "A.mp4.supplemental-metadata(1).json"),
            ("A(1).mp4", "A(1).mp4.json"),
            ("A-edited.mp4", "A.mp4.json"),
            ("A(2).mp4", "A.HEIC(2).json"),
            ("received_88231900457712.mp4", "received_88231900457712.mp4.supplemental-metad.json"),
            (
                "Birthday party at grandmas 🎁.mp4",
                "Birthday party at grandmas 🎁.mp4.supplemental.json",
            ),
            ("2234089303984509579.mp4", "2234089303984509579.supplemental-metadata.json"),
            ("PXL_A_035751175.MP", "PXL_A_035751175.MP.jpg.supplemental-metadata.json"),
            ("IMG_0007.MP4", "IMG_0007.jpeg.supplemental-metadata.json"),
        ] {
            assert!(json_names(video).contains(&json.to_owned()), "{json}");
        }
    }

    #[test]
    fn a_namesake_does_not_take_the_json_of_the_first() {
        assert!(json_names("A(1).mp4").iter().all(|name| name.contains("(1)")));
    }

    #[test]
    fn a_shortened_suffix_is_still_that_of_takeout() {
        assert!(is_takeout_name("A.mp4.supplemental-me(2).json"));
        assert!(!is_takeout_name("Office.supplies.json"));
    }
}
