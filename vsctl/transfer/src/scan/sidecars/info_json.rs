//! Reads the `.info.json` that yt-dlp writes beside a video.
//!
//! Invariant: only the fields of [`Fields`] leave this module. The file may also have the user's cookies
//! and address, so not even an error quotes it.

use std::path::Path;

use jiff::{civil::Date, tz::TimeZone};
use serde::Deserialize;
use serde_json::Value;
use vs_client::sidecar::text::read_with;
use vs_core::{
    limit::{CHAPTERS_MAX, DESCRIPTION_CHARS_MAX, TAG_CHARS_MAX, TITLE_CHARS_MAX},
    media::details::{Chapter, caption},
};
use vs_library::{
    CHANNEL_ID_TAG, LIVE_PHOTO_TAG, SOURCE_ID_TAG, SOURCE_TAG,
    folder::FOLDER_TAG,
    is_plain_site,
    marks::{Mark, MarkKind, marks_of_chapters, tidy_marks},
    naming::{DATABASES, NUMBER_MAX, SERIES_TAG_PREFIX},
};

use super::text::one_line;

/// With comments, such a file has tens of megabytes.
const FILE_MIB_MAX: u64 = 64;

/// The rest of a video's tags stay free for its owner.
const KEYWORDS_MAX: usize = 40;

/// Sites differ in the types of their values, and one of a wrong type must not cost the others.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Fields {
    #[serde(rename = "_type")]
    kind: Value,
    title: Value,
    description: Value,
    timestamp: Value,
    upload_date: Value,
    channel: Value,
    uploader: Value,
    channel_id: Value,
    extractor_key: Value,
    id: Value,
    webpage_url: Value,
    chapters: Value,
    duration: Value,
    sponsorblock_chapters: Value,
    tags: Value,
    license: Value,
    series: Value,
    season_number: Value,
    episode_number: Value,
}

/// What is kept of one file.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Download {
    pub title: Option<String>,
    pub description: Option<String>,
    pub(crate) published_ms: Option<u64>,
    pub chapters: Vec<Chapter>,
    /// `None` unless SponsorBlock knows some.
    pub marks: Option<Vec<Mark>>,
    /// The download's channel and source, as tags.
    pub tags: Vec<(&'static str, String)>,
    /// The site's own tags.
    pub(crate) keywords: Vec<String>,
    /// Present if the site says that it is an episode.
    pub(crate) series: Option<String>,
    pub(crate) season: Option<u32>,
    pub(crate) episode: Option<u32>,
}

/// The error is a warning for the user.
pub(crate) fn read_info_json(path: &Path) -> Result<Download, String> {
    read_with(path, FILE_MIB_MAX, parse)
}

fn parse(text: &str) -> Result<Download, String> {
    let fields: Fields = serde_json::from_str(text)
        .map_err(|error| format!("invalid video JSON at line {}", error.line()))?;
    if fields.kind.as_str().is_some_and(|kind| kind != "video") {
        return Ok(Download::default());
    }

    // A part of an id or of an address would be a wrong one.
    let whole = |value: &Value| {
        let text =
            value.as_str().map(str::to_owned).or_else(|| Some(value.as_u64()?.to_string()))?;
        one_line(&text, TAG_CHARS_MAX + 1).filter(|line| line.chars().count() <= TAG_CHARS_MAX)
    };
    let site = whole(&fields.extractor_key).map(|key| key.to_lowercase());
    let has_no_secret = |url: &String| {
        let has_login = url.split('/').nth(2).unwrap_or_default().contains('@');
        let may_have_token = site.as_deref().is_some_and(is_plain_site) && url.contains(['?', '#']);
        !has_login && !may_have_token
    };
    let tags = [
        ("channel", whole(&fields.channel).or_else(|| whole(&fields.uploader))),
        (CHANNEL_ID_TAG, whole(&fields.channel_id)),
        (SOURCE_TAG, site.clone()),
        (SOURCE_ID_TAG, whole(&fields.id)),
        ("license", fields.license.as_str().and_then(|text| one_line(text, TAG_CHARS_MAX))),
        ("source-url", whole(&fields.webpage_url).filter(has_no_secret)),
    ];

    let description = fields.description.as_str().map(str::trim).filter(|text| !text.is_empty());
    Ok(Download {
        title: fields.title.as_str().and_then(|title| one_line(title, TITLE_CHARS_MAX)),
        description: description.map(|text| text.chars().take(DESCRIPTION_CHARS_MAX).collect()),
        published_ms: milliseconds(&fields.timestamp)
            .filter(|ms| *ms > 0)
            .or_else(|| day_ms(&fields.upload_date)),
        chapters: chapters(&fields.chapters),
        marks: marks(&fields),
        keywords: keywords(&fields.tags),
        series: whole(&fields.series),
        season: number(&fields.season_number),
        episode: number(&fields.episode_number),
        tags: tags.into_iter().filter_map(|(key, value)| Some((key, value?))).collect(),
    })
}

fn milliseconds(seconds: &Value) -> Option<u64> {
    let seconds = seconds.as_f64().or_else(|| seconds.as_str()?.trim().parse().ok())?;
    let time = std::time::Duration::try_from_secs_f64(seconds).ok()?;
    u64::try_from(time.as_millis()).ok()
}

fn number(value: &Value) -> Option<u32> {
    value.as_u64()?.try_into().ok().filter(|number| *number <= NUMBER_MAX)
}

/// Leaves out the words that mean something as the key of a tag.
fn keywords(listed: &Value) -> Vec<String> {
    let words = listed
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(|word| one_line(&word.as_str()?.replace('=', " "), TAG_CHARS_MAX));
    let free = words.filter(|word| {
        let is_reserved = [FOLDER_TAG, LIVE_PHOTO_TAG, CHANNEL_ID_TAG, SOURCE_TAG]
            .iter()
            .chain(&DATABASES)
            .any(|key| key == word);
        !is_reserved && !word.starts_with("source-") && !word.starts_with(SERIES_TAG_PREFIX)
    });
    free.take(KEYWORDS_MAX).collect()
}

/// The start of a day such as `20190312`.
fn day_ms(day: &Value) -> Option<u64> {
    let date = Date::strptime("%Y%m%d", day.as_str()?).ok()?;
    u64::try_from(date.to_zoned_datetime(TimeZone::UTC).ok()?.timestamp().as_millisecond()).ok()
}

fn chapters(listed: &Value) -> Vec<Chapter> {
    let read = |(number, chapter): (u32, &Value)| {
        let title = Some(caption(chapter["title"].as_str().unwrap_or_default()));
        Some(Chapter {
            title: title.filter(|it| !it.is_empty()).unwrap_or_else(|| format!("Chapter {number}")),
            start_us: milliseconds(&chapter["start_time"])?.checked_mul(1_000)?,
        })
    };

    let mut chapters: Vec<_> =
        (1..).zip(listed.as_array().into_iter().flatten()).filter_map(read).collect();
    chapters.sort_by_key(|chapter| chapter.start_us);
    chapters.dedup_by_key(|chapter| chapter.start_us);
    chapters.truncate(CHAPTERS_MAX);
    chapters
}

/// SponsorBlock's marks, and those of the chapters that overlap none of them.
fn marks(fields: &Fields) -> Option<Vec<Mark>> {
    let read = |segment: &Value| {
        let is_skipped = segment["type"].as_str().is_none_or(|action| action == "skip");
        if !is_skipped {
            return None;
        }
        Some(Mark {
            kind: MarkKind::of_sponsorblock(segment["category"].as_str()?)?,
            start_ms: milliseconds(&segment["start_time"])?,
            end_ms: milliseconds(&segment["end_time"])?,
        })
    };
    let listed =
        tidy_marks(fields.sponsorblock_chapters.as_array()?.iter().filter_map(read).collect());

    let mut of_chapters =
        marks_of_chapters(&chapters(&fields.chapters), milliseconds(&fields.duration).unwrap_or(0));
    of_chapters.retain(|mark| !listed.iter().any(|other| other.overlaps(*mark)));
    (!listed.is_empty()).then(|| tidy_marks([listed, of_chapters].concat()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_listed_fields_are_kept() {
        let text = r#"{"id": 77, "title": "A gate:\n hinges", "description": null, "uploader": "Shed",
            "upload_date": "20190312", "timestamp": "soon", "extractor_key": "Youtube",
            "webpage_url": "https://me:SECRET@example.org/77", "cookies": "SECRET",
            "formats": [{"http_headers": {"Cookie": "SECRET"}}],
            "chapters": [{"start_time": 2.5}, {"start_time": 0, "title": "Intro"}, {"start_time": -1}]}"#;
        let chapter = |title: &str, start_us| Chapter { title: title.to_owned(), start_us };
        let tags = [("channel", "Shed"), ("source", "youtube"), ("source-id", "77")];
        let expected = Download {
            marks: None,
            title: Some("A gate: hinges".to_owned()),
            description: None,
            published_ms: Some(1_552_348_800_000),
            chapters: vec![chapter("Intro", 0), chapter("Chapter 1", 2_500_000)],
            tags: tags.map(|(key, value)| (key, value.to_owned())).into(),
            ..Download::default()
        };
        assert_eq!(parse(text), Ok(expected));
    }

    #[test]
    fn a_playlist_says_nothing_and_no_error_quotes_the_file() {
        assert_eq!(parse(r#"{"_type": "playlist", "title": "All"}"#), Ok(Download::default()));
        for damaged in [r#""SECRET""#, r#"{"cookies": "SECRET"#, &"[".repeat(100_000)] {
            assert!(!parse(damaged).unwrap_err().contains("SECRET"));
        }
    }

    #[test]
    fn sponsorblock_gives_the_marks_that_are_to_be_skipped() {
        let file = r#"{"duration": 600, "chapters": [{"start_time": 0, "title": "Intro"}, {"start_time": 20, "title": "Sets"}],
            "sponsorblock_chapters": [
                {"start_time": 90.5, "end_time": 120, "category": "sponsor", "type": "skip"},
                {"start_time": 200, "end_time": 201, "category": "poi_highlight", "type": "poi"},
                {"start_time": 300, "end_time": 330, "category": "sponsor", "type": "mute"},
                {"start_time": "soon", "category": "outro"}]}"#;

        let marks = parse(file).unwrap().marks.unwrap();
        let shown: Vec<_> =
            marks.iter().map(|mark| (mark.kind, mark.start_ms, mark.end_ms)).collect();
        assert_eq!(shown, [(MarkKind::Intro, 0, 20_000), (MarkKind::Sponsor, 90_500, 120_000)]);
        assert_eq!(parse(r#"{"sponsorblock_chapters": []}"#).unwrap().marks, None);
    }
}
