//! Finds and reads the JSON file that Google Takeout puts beside each video.

use std::path::{Path, PathBuf};

use serde_json::Value;
use vs_core::limit::DESCRIPTION_CHARS_MAX;
use vs_library::{
    about::{NAME_CHARS_MAX, NAMES_MAX},
    dates::date::{Clock, DateSource, RecordedDate},
};

use super::text::{one_line, read_with};

const MIB_MAX: u64 = 1;

/// Takeout cuts a name to this length before it adds a counter and `.json`.
const NAME_CHARS: usize = 46;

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
const PHOTO_EXTENSIONS: [&str; 4] = ["HEIC", "JPG", "heic", "jpg"];

#[derive(Debug, Default, PartialEq)]
pub(crate) struct Takeout {
    pub(crate) date: Option<RecordedDate>,
    pub(crate) caption: String,
    pub(crate) people: Vec<String>,
    pub(crate) is_favourite: bool,
    /// Whether it was in the trash or in the locked folder.
    pub(crate) was_hidden: bool,
}

pub(crate) fn find_takeout(video: &Path) -> Option<PathBuf> {
    let names = json_names(video.file_stem()?.to_str()?, video.extension()?.to_str()?);
    names.into_iter().map(|name| video.with_file_name(name)).find(|path| path.is_file())
}

/// Lists the names that the JSON file may have, the surest first.
fn json_names(stem: &str, extension: &str) -> Vec<String> {
    // The counter of `A(1).mp4` moves to the end, unless it was part of the name before the export.
    let has_counter = |at: &usize| {
        stem[at + 1..].strip_suffix(')').is_some_and(|digits| digits.parse::<u32>().is_ok())
    };
    let (plain, counter) = stem.split_at(stem.rfind('(').filter(has_counter).unwrap_or(stem.len()));
    let original = EDITED.iter().find_map(|word| plain.strip_suffix(word)).unwrap_or(plain);
    let mut stems = vec![(plain, counter), (stem, ""), (original, counter)];
    stems.dedup();

    let mut names = Vec::new();
    for extension in [extension].into_iter().chain(PHOTO_EXTENSIONS) {
        for (stem, counter) in &stems {
            for name in
                [format!("{stem}.{extension}.supplemental-metadata"), format!("{stem}.{extension}")]
            {
                names.push(format!("{name:.NAME_CHARS$}{counter}.json"));
                names.push(format!("{name}{counter}.json"));
            }
        }
    }
    names.push(format!("{stem}.json"));
    names.dedup();
    names
}

/// The error is a warning for the user.
pub(crate) fn read_takeout(path: &Path) -> Result<Takeout, String> {
    read_with(path, MIB_MAX, parse)
}

fn parse(text: &str) -> Result<Takeout, String> {
    let json: Value = serde_json::from_str(text).map_err(|error| error.to_string())?;
    let taken = &json
        .get("photoTakenTime")
        .ok_or("it has no photoTakenTime, as the files of Google Takeout do")?["timestamp"];
    let seconds = taken
        .as_i64()
        .or_else(|| taken.as_str()?.trim().parse().ok())
        .ok_or("its photoTakenTime is not a number of seconds")?;
    let date = RecordedDate::time(seconds.saturating_mul(1_000), Clock::Utc, DateSource::Takeout);
    date.check().map_err(|failure| failure.what)?;

    let people = json["people"].as_array().into_iter().flatten();
    Ok(Takeout {
        date: (seconds != 0).then_some(date),
        caption: json["description"]
            .as_str()
            .unwrap_or_default()
            .trim()
            .chars()
            .take(DESCRIPTION_CHARS_MAX)
            .collect(),
        people: people
            .filter_map(|person| one_line(person["name"].as_str()?, NAME_CHARS_MAX))
            .take(NAMES_MAX)
            .collect(),
        is_favourite: json["favorited"] == true,
        was_hidden: json["trashed"] == true || json["inLockedFolder"] == true,
    })
}

/// Whether a folder is named like `Photos from 2019`, in which Takeout has every video of that year.
pub(crate) fn is_year_folder(folder: &Path) -> bool {
    let name = folder.file_name().unwrap_or_default().to_string_lossy();
    let [first, _, year] = Vec::from_iter(name.split(' '))[..] else { return false };
    (first.starts_with("Photo") || first.starts_with("Foto"))
        && year.len() == 4
        && year.parse::<u16>().is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_is_found_under_all_its_names() {
        for (stem, json) in [
            ("A", "A.mp4.json"),
            ("A", "A.mp4.supplemental-metadata.json"),
            ("A(1)", "A.mp4.supplemental-metadata(1).json"),
            ("A(1)", "A(1).mp4.json"),
            ("A-edited", "A.mp4.json"),
            ("A(2)", "A.HEIC(2).json"),
            ("received_88231900457712", "received_88231900457712.mp4.supplemental-metad.json"),
        ] {
            assert!(json_names(stem, "mp4").contains(&json.to_owned()), "{json}");
        }
    }

    #[test]
    fn a_namesake_does_not_take_the_first_ones_file() {
        assert!(json_names("A(1)", "mp4").iter().all(|name| name.contains("(1)")));
    }

    #[test]
    fn a_date_before_1970_is_read() {
        let read = parse(r#"{"photoTakenTime": {"timestamp": "-86400"}}"#).expect("it is valid");
        assert_eq!(read.date.map(|date| date.ms), Some(-86_400_000));
    }

    #[test]
    fn other_json_is_refused() {
        for text in
            ["[]", "{", r#"{"title": "Album"}"#, r#"{"photoTakenTime": {"timestamp": "1e99"}}"#]
        {
            assert!(parse(text).is_err(), "{text}");
        }
    }
}
