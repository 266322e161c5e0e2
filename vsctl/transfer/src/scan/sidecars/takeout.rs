//! Finds and reads the JSON file that Google Takeout puts beside each video.
//!
//! Invariant: a video that may have been in Google's trash or locked folder has a [`Hiding`].

use std::{
    collections::HashSet,
    fs,
    path::{Path, PathBuf},
    sync::Mutex,
    time::{Duration, Instant, SystemTime},
};

use serde_json::Value;
use vs_client::sidecar::text::read_with;
use vs_core::{limit::DESCRIPTION_CHARS_MAX, sync::lock};
use vs_library::{
    about::{NAME_CHARS_MAX, NAMES_MAX},
    dates::date::{Clock, DateSource, RecordedDate},
    files::takeout::{is_takeout_name, json_names, may_share_json},
};

use super::text::one_line;

const MIB_MAX: u64 = 1;
/// A folder without JSON files is listed again after this long, since not every file system updates its date.
const NO_JSON_AGE_MAX: Duration = Duration::from_secs(1);

/// Why a video from Google Photos has to be private.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hiding {
    /// Its JSON says that it was in the trash or in the locked folder.
    WasHidden,
    UnreadableJson,
    /// It has no JSON that is surely its own, and one that may be of a hidden video belongs to no file of its folder.
    UnmatchedJson,
}

impl Hiding {
    pub(crate) fn reason(self) -> &'static str {
        match self {
            Self::WasHidden => "it was in the trash or the locked folder of Google Photos",
            Self::UnreadableJson => {
                "it may have been in the trash or the locked folder of Google Photos"
            }
            Self::UnmatchedJson => {
                "an unmatched JSON file in its folder may mark it as trashed or locked"
            }
        }
    }
}

#[derive(Debug, Default, PartialEq)]
pub(crate) struct Takeout {
    pub(crate) date: Option<RecordedDate>,
    pub(crate) caption: String,
    pub(crate) people: Vec<String>,
    pub(crate) is_favourite: bool,
    /// Whether it was in the trash or in the locked folder.
    was_hidden: bool,
}

/// What Takeout says of one video.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Findings {
    pub(crate) details: Option<Takeout>,
    pub(crate) hiding: Option<Hiding>,
    pub(crate) warning: Option<String>,
}

impl Findings {
    /// `json` is what [`find_takeout`] has returned for the video.
    pub(crate) fn of(video: &Path, json: Option<&Path>) -> Self {
        let Some(json) = json else { return Self::without_json(video) };
        match read(json) {
            Ok(Some(details)) => {
                // Several videos may have one shortened name, and only one of them owns this JSON.
                let is_unsure =
                    may_share_json(&video.file_name().unwrap_or_default().to_string_lossy());
                let hiding = if details.was_hidden {
                    Some(Hiding::WasHidden)
                } else if is_unsure && FolderSurvey::around(video).has_unmatched_hidden {
                    Some(Hiding::UnmatchedJson)
                } else {
                    None
                };
                Self { details: Some(details), hiding, warning: None }
            }
            Ok(None) => {
                let mut findings = Self::without_json(video);
                findings.warning.get_or_insert_with(|| {
                    format!("{} was not read: it is not from Google Takeout", json.display())
                });
                findings
            }
            Err(warning) => {
                // Cameras and editors write `STEM.json` too.
                let is_takeout =
                    json != video.with_extension("json") || FolderSurvey::around(video).is_takeout;
                let hiding = is_takeout.then_some(Hiding::UnreadableJson);
                Self { details: None, hiding, warning: Some(warning) }
            }
        }
    }

    fn without_json(video: &Path) -> Self {
        let folder = FolderSurvey::around(video);
        if !folder.is_takeout {
            return Self::default();
        }
        Self {
            details: None,
            hiding: folder.has_unmatched_hidden.then_some(Hiding::UnmatchedJson),
            warning: Some(
                "it has no Google Takeout JSON file, so its date and caption may be missing"
                    .to_owned(),
            ),
        }
    }
}

/// What the JSON files of one folder say about its videos that have none.
#[derive(Clone, Copy, Debug, Default)]
struct FolderSurvey {
    /// When the folder was listed, if it had no JSON file at all.
    without_json_at: Option<Instant>,
    is_takeout: bool,
    /// Whether a JSON that matches no file is of a trashed or locked one, or cannot be read.
    has_unmatched_hidden: bool,
}

impl FolderSurvey {
    /// Surveys the folder of a video, unless it is the one that was surveyed last and no file was added or removed
    /// since. A folder may have thousands of JSON files, and each of its videos asks several times.
    fn around(video: &Path) -> Self {
        static LAST: Mutex<Option<(PathBuf, SystemTime, FolderSurvey)>> = Mutex::new(None);

        let folder = &Path::new(".").join(video.parent().unwrap_or(Path::new("")));
        let Ok(modified) = fs::metadata(folder).and_then(|metadata| metadata.modified()) else {
            return Self::of(folder);
        };
        let mut last = lock(&LAST);
        match &*last {
            Some((path, time, survey))
                if path == folder && *time == modified && survey.is_recent() =>
            {
                *survey
            }
            _ => last.insert((folder.to_owned(), modified, Self::of(folder))).2,
        }
    }

    fn is_recent(&self) -> bool {
        self.without_json_at.is_none_or(|at| at.elapsed() < NO_JSON_AGE_MAX)
    }

    fn of(folder: &Path) -> Self {
        let Ok(entries) = fs::read_dir(folder) else { return Self::default() };
        let names = entries.flatten().map(|entry| entry.file_name().to_string_lossy().into_owned());
        let (jsons, others): (HashSet<_>, HashSet<_>) =
            names.filter(|name| !name.starts_with("._")).partition(|name| name.ends_with(".json"));
        if jsons.is_empty() {
            // Some file systems ignore the case of names.
            let has_other_case = others.iter().any(|name| name.to_lowercase().ends_with(".json"));
            return Self {
                without_json_at: (!has_other_case).then(Instant::now),
                ..Self::default()
            };
        }

        let mut matched = HashSet::new();
        for file in &others {
            matched.extend(json_names(file).into_iter().find(|name| jsons.contains(name)));
        }

        let mut survey =
            Self { is_takeout: jsons.iter().any(|name| is_takeout_name(name)), ..Self::default() };
        for name in &jsons {
            let is_matched = matched.contains(name);
            if is_matched && survey.is_takeout {
                continue;
            }
            let may_be_hidden = match read(&folder.join(name)) {
                Ok(Some(details)) => {
                    survey.is_takeout = true;
                    details.was_hidden
                }
                Ok(None) => false,
                Err(_) => true,
            };
            survey.has_unmatched_hidden |= may_be_hidden && !is_matched;
        }
        survey
    }
}

pub(crate) fn find_takeout(video: &Path) -> Option<PathBuf> {
    // That saves trying some twenty names for each video of an ordinary folder.
    if FolderSurvey::around(video).without_json_at.is_some() {
        return None;
    }
    let names = json_names(video.file_name()?.to_str()?);

    // A link that leads nowhere is a JSON that cannot be read.
    let mut paths = names.into_iter().map(|name| video.with_file_name(name));
    paths.find(|path| path.symlink_metadata().is_ok_and(|entry| !entry.is_dir()))
}

/// Returns `None` for the JSON of another program. The error is a warning for the user.
fn read(path: &Path) -> Result<Option<Takeout>, String> {
    let is_named_by_takeout =
        is_takeout_name(&path.file_name().unwrap_or_default().to_string_lossy());
    read_with(path, MIB_MAX, |text| {
        let json: Value = serde_json::from_str(text).map_err(|error| error.to_string())?;
        let is_takeout =
            is_named_by_takeout || is_hidden(&json) || json.get("photoTakenTime").is_some();
        is_takeout.then(|| parse(&json)).transpose()
    })
}

fn is_hidden(json: &Value) -> bool {
    json["trashed"] == true || json["inLockedFolder"] == true
}

fn parse(json: &Value) -> Result<Takeout, String> {
    let taken = &json["photoTakenTime"]["timestamp"];
    let seconds = taken
        .as_i64()
        .or_else(|| taken.as_str()?.trim().parse().ok())
        .ok_or("it has no photoTakenTime in seconds")?;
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
        was_hidden: is_hidden(json),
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
    use serde_json::json;

    use super::*;

    const OPEN: &str = r#"{"photoTakenTime": {"timestamp": "1420200000"}}"#;
    const LOCKED: &str =
        r#"{"photoTakenTime": {"timestamp": "1420200000"}, "inLockedFolder": true}"#;

    /// Returns the findings for `A.mp4` in a folder that also has these files.
    fn findings_among(files: &[(&str, &str)]) -> Findings {
        let dir = tempfile::tempdir().unwrap();
        for (name, text) in files.iter().chain(&[("A.mp4", "")]) {
            fs::write(dir.path().join(name), text).unwrap();
        }
        let video = dir.path().join("A.mp4");
        Findings::of(&video, find_takeout(&video).as_deref())
    }

    #[test]
    fn a_video_whose_json_cannot_be_read_is_hidden() {
        for text in ["", &LOCKED[..30], "[]", r#"{"photoTakenTime": {"timestamp": "1e99"}}"#] {
            let findings = findings_among(&[("A.mp4.supplemental-metadata.json", text)]);
            assert_eq!(findings.hiding, Some(Hiding::UnreadableJson), "{text}");
        }
    }

    #[test]
    fn a_json_without_a_file_hides_the_videos_without_a_json() {
        for text in [LOCKED, "{"] {
            let findings = findings_among(&[("Renamed.mp4.supplemental-metadata.json", text)]);
            assert_eq!(findings.hiding, Some(Hiding::UnmatchedJson), "{text}");
        }
    }

    #[test]
    fn a_json_without_a_file_hides_no_video_that_has_its_own() {
        assert_eq!(findings_among(&[("B.mp4.json", LOCKED), ("A.mp4.json", OPEN)]).hiding, None);
    }

    #[test]
    fn the_json_of_a_locked_photo_hides_no_video() {
        assert_eq!(findings_among(&[("B.jpg.json", LOCKED), ("B.jpg", "")]).hiding, None);
    }

    #[test]
    fn a_video_without_a_json_is_named_in_a_takeout() {
        assert!(findings_among(&[("B.jpg.json", OPEN), ("B.jpg", "")]).warning.is_some());
    }

    #[test]
    fn the_json_of_other_programs_makes_no_takeout() {
        assert_eq!(
            findings_among(&[("project.json", "{"), ("B.info.json", "{}")]),
            Findings::default()
        );
        for text in [r#"{"title": "Album"}"#, "{}\n{}"] {
            assert_eq!(findings_among(&[("A.json", text)]).hiding, None, "{text}");
        }
    }

    #[test]
    fn a_shortened_name_does_not_take_the_open_json_of_another_video() {
        let dir = tempfile::tempdir().unwrap();
        let start = "a".repeat(46);
        for (ending, text) in [("1.mp4", ""), ("2.mp4", ""), (".json", OPEN), ("(1).json", LOCKED)]
        {
            fs::write(dir.path().join(format!("{start}{ending}")), text).unwrap();
        }

        let video = dir.path().join(format!("{start}2.mp4"));
        let findings = Findings::of(&video, find_takeout(&video).as_deref());
        assert_eq!(findings.hiding, Some(Hiding::UnmatchedJson));
    }

    #[test]
    fn a_date_before_1970_is_read() {
        let read = parse(&json!({"photoTakenTime": {"timestamp": "-86400"}})).expect("it is valid");
        assert_eq!(read.date.map(|date| date.ms), Some(-86_400_000));
    }
}
