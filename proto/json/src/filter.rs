//! `--filter 'status=ready,views>1000'` and `--sort -views`.
//!
//! A condition is KEY OP VALUE, `tag=K` or `tag=K=V`, and all must hold. `~` means "contains" and
//! ignores case. Sizes and durations may have units. The server narrows a list by status and words;
//! all conditions are checked here.

use std::{
    cmp::{Ordering, Reverse},
    time::Duration,
};

use jiff::{civil::DateTime, tz::TimeZone};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    limit::SHORT_ID_CHARS,
    natural::NaturalKey,
    text::{fold, is_same_text},
    unit::{millis, parse_bytes, parse_duration},
};
use vs_library::name_pattern::NamePattern;
use vs_library::{camera_names::sort_name, folder::FolderPath, naming::VideoKind};
use vs_wire::v1::{self, VideoStatus};

use super::{
    cell::{Cell, Keyed, to_hundredths},
    values::{Timestamp, keys},
    video::{STATUSES, VideoRow, status_names, tag_text},
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CompareOp {
    Is,
    IsNot,
    Above,
    AtLeast,
    Below,
    AtMost,
    Contains,
}

/// Longer ones first, because `>=` starts with `>`.
const OPS: [(&str, CompareOp); 7] = [
    ("!=", CompareOp::IsNot),
    (">=", CompareOp::AtLeast),
    ("<=", CompareOp::AtMost),
    ("=", CompareOp::Is),
    (">", CompareOp::Above),
    ("<", CompareOp::Below),
    ("~", CompareOp::Contains),
];

/// Other names of keys: the headings of `vsctl ls`, and the words of other tools.
const KEY_ALIASES: [(&str, &str); 8] = [
    ("length", "duration_ms"),
    ("duration", "duration_ms"),
    ("size", "logical_bytes"),
    ("stored", "physical_bytes"),
    ("created", "created_at"),
    ("date", "created_at"),
    ("recorded", "recorded_at"),
    ("name", "title"),
];

/// Lists the names that videos can be filtered and sorted by.
pub fn key_names() -> Vec<String> {
    KEY_ALIASES.iter().map(|(alias, _)| (*alias).to_owned()).chain(keys::<VideoRow>()).collect()
}

/// Returns the key that a name stands for, in any case.
fn resolve_key(name: &str) -> String {
    let alias = KEY_ALIASES.iter().find(|(alias, _)| alias.eq_ignore_ascii_case(name));
    alias.map_or_else(|| name.to_ascii_lowercase(), |(_, key)| (*key).to_owned())
}

/// Returns the tags of a video as their column shows them.
fn tags_text(video: &v1::Video) -> String {
    Vec::from_iter(video.tags.iter().map(|tag| tag_text(&tag.key, &tag.value))).join(" ")
}

#[derive(Clone, Debug, PartialEq)]
enum Operand {
    Number(u64),
    Text(String),
    Time(Timestamp),
}

#[derive(Clone, Debug)]
struct Condition {
    key: String,
    op: CompareOp,
    operand: Operand,
}

/// The conditions of `--filter`.
#[derive(Clone, Debug, Default)]
pub struct Filter {
    conditions: Vec<Condition>,
    tags: Vec<(String, Option<String>)>,
    /// Folded.
    words: Vec<String>,
    /// Words with a `*` or a final slash, and the same as plain text.
    patterns: Vec<(NamePattern, String)>,
    /// Folded. The top has all videos below it.
    folder: FolderPath,
}

impl Filter {
    /// Reads conditions that are separated by commas.
    pub fn parse(text: &str) -> Result<Self, Failure> {
        let mut filter = Self::default();
        for part in text.split(',').map(str::trim).filter(|part| !part.is_empty()) {
            filter.add(part)?;
        }
        Ok(filter)
    }

    fn add(&mut self, part: &str) -> Result<(), Failure> {
        let (key, op, value) = split(part).ok_or_else(|| invalid(part, "it has no operator"))?;
        let is_bare_number = value.parse::<u64>().is_ok_and(|number| number > 0);
        if is_bare_number && ["length", "duration"].contains(&&*key.to_lowercase()) {
            return Err(invalid(
                part,
                &format!("a length needs a unit, such as {value}s or {value}min"),
            ));
        }

        let key = &*resolve_key(key);
        let names_a_tag = key == "tag" || (key == "tags" && !value.is_empty());
        if names_a_tag && op == CompareOp::Is {
            self.tags.push(match value.split_once('=') {
                Some((name, value)) => (name.to_owned(), Some(value.to_owned())),
                None => (value.to_owned(), None),
            });
            return Ok(());
        }

        // A row without values still has their types.
        let blank = VideoRow::default();
        let cell = blank.get(key).ok_or_else(|| {
            invalid(part, &format!("valid keys are tag, {}", key_names().join(", ")))
        })?;
        let operand = parse_operand(key, cell, value).map_err(|why| invalid(part, &why))?;

        let names_a_status = key == "status" && matches!(op, CompareOp::Is | CompareOp::IsNot);
        if names_a_status && !status_names().any(|name| name == value) {
            let names = status_names().collect::<Vec<_>>().join(", ");
            return Err(invalid(part, &format!("valid statuses are {names}")));
        }

        if key == "kind" && matches!(op, CompareOp::Is | CompareOp::IsNot) {
            VideoKind::parse(value)?;
        }

        self.conditions.push(Condition { key: key.to_owned(), op, operand });
        Ok(())
    }

    /// The request for a page of what may match.
    pub fn request(&self, limit: u32, page_token: String) -> v1::ListVideosRequest {
        v1::ListVideosRequest {
            limit,
            page_token,
            statuses: self.statuses(),
            words: self.words(),
            newest_first: true,
            ..Default::default()
        }
    }

    /// The statuses to ask the server for. Empty without a condition on the status, which means all
    /// but trashed.
    fn statuses(&self) -> Vec<i32> {
        let conditions: Vec<_> =
            self.conditions.iter().filter(|condition| condition.key == "status").collect();
        if conditions.is_empty() {
            return Vec::new();
        }

        let trashed = Operand::Text(VideoStatus::Trashed.name().to_owned());
        let asks_for_trash = conditions
            .iter()
            .any(|condition| condition.op == CompareOp::Is && condition.operand == trashed);
        let allows =
            |name| conditions.iter().all(|condition| condition.holds(Cell::Text(Some(name))));

        let is_wanted = |status: &VideoStatus| match status {
            VideoStatus::Trashed => asks_for_trash && allows(status.name()),
            // To the server a damaged video is a ready one, and a stream is being processed.
            VideoStatus::Ready => allows(status.name()) || allows(v1::Video::DAMAGED),
            VideoStatus::Processing => {
                [status.name(), v1::StreamState::Scheduled.name(), v1::StreamState::Live.name()]
                    .into_iter()
                    .any(allows)
            }
            _ => allows(status.name()),
        };
        STATUSES.into_iter().filter(is_wanted).map(Into::into).collect()
    }

    /// Whether it asks for videos in the trash.
    pub fn wants_trash(&self) -> bool {
        self.statuses().contains(&VideoStatus::Trashed.into())
    }

    /// Texts that every match has.
    pub fn words(&self) -> Vec<String> {
        let of_title = self.conditions.iter().filter_map(|condition| {
            match (condition.key.as_str(), condition.op, &condition.operand) {
                ("title", CompareOp::Is | CompareOp::Contains, Operand::Text(text)) => {
                    Some(text.clone())
                }
                _ => None,
            }
        });
        let of_tags = self
            .tags
            .iter()
            .map(|(key, value)| tag_text(key, value.as_deref().unwrap_or_default()));
        let of_folder = self.folder.names().map(str::to_owned);
        let of_patterns = self.patterns.iter().flat_map(|(pattern, _)| pattern.required_words());
        self.words
            .iter()
            .cloned()
            .chain(of_patterns)
            .chain(of_title)
            .chain(of_tags)
            .chain(of_folder)
            .collect()
    }

    /// Whether to list a video.
    pub fn matches(&self, video: &v1::Video) -> bool {
        let row = VideoRow::new(video);
        let tagged = |(key, value): &(String, Option<String>)| {
            video.tags.iter().any(|tag| {
                is_same_text(&tag.key, key)
                    && value.as_ref().is_none_or(|value| is_same_text(&tag.value, value))
            })
        };
        self.conditions.iter().all(|condition| condition.matches(video, &row))
            && self.tags.iter().all(tagged)
            && self.has_words(video)
            && self.has_folder(video)
    }

    /// Also requires that a video is in this folder or below it, in any case.
    pub fn in_folder(self, path: &str) -> Self {
        Self { folder: FolderPath::of_tag(&fold(path)), ..self }
    }

    fn has_folder(&self, video: &v1::Video) -> bool {
        self.folder.is_top()
            || self.folder.contains(&FolderPath::of_tag(&fold(video.folder().as_str())))
    }

    /// Also requires each of these words, in any case, in the title, the description, a tag or the
    /// name of the file. One with a `*` or a final slash may also match as a pattern or a folder.
    pub fn with_words(mut self, words: &[String]) -> Self {
        self.words.clear();
        self.patterns.clear();
        for typed in words {
            let pattern = NamePattern::new(typed);
            if pattern.has_syntax() {
                self.patterns.push((pattern, fold(typed)));
            } else {
                self.words.extend(typed.split_whitespace().map(fold));
            }
        }
        self
    }

    fn has_words(&self, video: &v1::Video) -> bool {
        let matches_pattern = |(pattern, text): &(NamePattern, String)| {
            video.match_kind(pattern).is_some()
                || text.split_whitespace().all(|word| has_word(video, word))
        };
        // Only the library knows the hashes of kept files, and has listed just the videos that have them.
        self.words.iter().all(|word| word.parse::<Hash>().is_ok() || has_word(video, word))
            && self.patterns.iter().all(matches_pattern)
    }
}

impl Condition {
    fn matches(&self, video: &v1::Video, row: &VideoRow) -> bool {
        match (self.key.as_str(), self.op, &self.operand) {
            ("tags", CompareOp::IsNot, Operand::Text(unwanted)) if !unwanted.is_empty() => {
                !video.tags.iter().any(|tag| {
                    is_same_text(&tag.key, unwanted)
                        || is_same_text(&tag_text(&tag.key, &tag.value), unwanted)
                })
            }
            ("tags", ..) => self.holds(Cell::Text(Some(&tags_text(video)))),
            ("id", CompareOp::Is | CompareOp::IsNot, Operand::Text(id))
                if id.len() == SHORT_ID_CHARS =>
            {
                self.holds(Cell::Text(video.id.as_str().get(..SHORT_ID_CHARS)))
            }
            (key, ..) => {
                row.get(key).is_some_and(|cell| self.holds(cell)) || self.names_stored_title(video)
            }
        }
    }

    /// The title that an episode was uploaded with still finds it.
    fn names_stored_title(&self, video: &v1::Video) -> bool {
        let is_search =
            self.key == "title" && matches!(self.op, CompareOp::Is | CompareOp::Contains);
        is_search
            && !video.stored_title.is_empty()
            && self.holds(Cell::Text(Some(&video.stored_title)))
    }

    fn holds(&self, cell: Cell<'_>) -> bool {
        let order = match (cell, &self.operand) {
            (Cell::Number(number), Operand::Number(operand)) => number.unwrap_or(0).cmp(operand),
            (Cell::Time(time), Operand::Time(operand)) if self.op == CompareOp::Contains => {
                return time.is_some_and(|time| time.0.as_second() == operand.0.as_second());
            }
            (Cell::Time(time), Operand::Time(operand)) => time.cmp(&Some(*operand)),
            (Cell::Text(text), Operand::Text(operand)) => {
                let text = text.unwrap_or("");
                if self.op == CompareOp::Contains {
                    return fold(text).contains(&fold(operand));
                }
                let ignores_case = ["title", "camera", "codec"].contains(&self.key.as_str());
                if ignores_case { fold(text).cmp(&fold(operand)) } else { text.cmp(operand) }
            }
            // The operand was read as the type of its key.
            _ => return false,
        };

        match self.op {
            CompareOp::Is => order == Ordering::Equal,
            CompareOp::IsNot => order != Ordering::Equal,
            CompareOp::Above => order == Ordering::Greater,
            CompareOp::AtLeast => order != Ordering::Less,
            CompareOp::Below => order == Ordering::Less,
            CompareOp::AtMost => order != Ordering::Greater,
            CompareOp::Contains => false,
        }
    }
}

/// Whether the title, the description, the name of the file or a tag has this folded word.
fn has_word(video: &v1::Video, word: &str) -> bool {
    let has = |text: &String| fold(text).contains(word);
    [&video.title, &video.stored_title, &video.description, &video.file_name].into_iter().any(has)
        || video.tags.iter().any(|tag| has(&tag_text(&tag.key, &tag.value)))
}

fn split(part: &str) -> Option<(&str, CompareOp, &str)> {
    let at = part.find(|c| "!=<>~".contains(c))?;
    let (op_text, op) = OPS.iter().find(|(text, _)| part[at..].starts_with(text))?;
    Some((part[..at].trim(), *op, part[at + op_text.len()..].trim()))
}

/// Reads `value` as the type that `key` has, which is that of `cell`. The end of a key is its unit.
fn parse_operand(key: &str, cell: Cell<'_>, value: &str) -> Result<Operand, String> {
    match cell {
        Cell::Text(_) => Ok(Operand::Text(value.to_owned())),
        Cell::Time(_) => match value.strip_suffix("ago") {
            Some(age) => {
                let time = jiff::Timestamp::now().checked_sub(parse_length(age.trim())?);
                time.map(|time| Operand::Time(Timestamp(time)))
                    .map_err(|_| format!("`{value}` is too far in the past"))
            }
            None => parse_time(value, TimeZone::system())
                .map(Operand::Time)
                .map_err(|why| why + "; for the last week, use `created>7d ago`"),
        },
        Cell::Number(_) if key.ends_with("_bytes") => {
            parse_bytes(value).map(Operand::Number).map_err(|error| error.to_string())
        }
        Cell::Number(_) if key == "fps" => match value.parse() {
            Ok(rate @ 0.0..=f64::MAX) => Ok(Operand::Number(to_hundredths(rate))),
            _ => Err(format!("`{value}` is not a frame rate, such as 29.97")),
        },
        Cell::Number(_) => match value.parse() {
            Ok(number) => Ok(Operand::Number(number)),
            Err(_) if key.ends_with("_ms") => {
                let duration = parse_length(value)?;
                Ok(Operand::Number(millis(duration)))
            }
            Err(_) => Err(format!("`{value}` is not a number")),
        },
    }
}

/// Reads a duration as settings have it (`10min`), or as tables print it (`9m56s`).
fn parse_length(text: &str) -> Result<Duration, String> {
    let printed =
        text.parse::<jiff::SignedDuration>().ok().and_then(|length| length.try_into().ok());
    parse_duration(text).or_else(|error| printed.ok_or_else(|| error.to_string()))
}

/// A time with its offset, or a day in this zone. That begins at midnight, unless a time follows after a space.
fn parse_time(value: &str, zone: TimeZone) -> Result<Timestamp, String> {
    let moment = if value.contains('T') {
        value.parse()
    } else {
        value
            .parse::<DateTime>()
            .and_then(|day| day.to_zoned_datetime(zone))
            .map(|start| start.timestamp())
    };
    moment.map(Timestamp).map_err(|_| {
        format!(
            "invalid date `{value}`: expected a format such as 2026-11-21 or 2026-11-21T08:00:00Z"
        )
    })
}

fn invalid(part: &str, why: &str) -> Failure {
    Failure::new(ErrorCode::Invalid, format!("invalid filter `{part}`"))
        .because(why)
        .hint("for example: `--filter 'status=ready,views>1000'`")
}

/// The key of `--sort`; a leading `-` means descending. Equal rows keep the order of the server.
#[derive(Clone, Debug)]
pub struct Sort {
    key: String,
    descending: bool,
}

impl Sort {
    /// Reads a key of a listed video, with or without its `-`. `trending` is `-week_views`.
    pub fn parse(text: &str) -> Result<Self, Failure> {
        let name = text.strip_prefix('-').unwrap_or(text);
        if name == "trending" {
            return Self::parse("-week_views");
        }

        let keys = keys::<VideoRow>();
        match keys.iter().find(|key| **key == resolve_key(name)) {
            Some(key) => Ok(Self { key: key.clone(), descending: text.starts_with('-') }),
            None => Err(Failure::new(ErrorCode::Invalid, format!("unknown sort key `{name}`"))
                .because(format!("valid keys are trending, {}", key_names().join(", ")))
                .hint("to list the most viewed first: `vsctl ls --sort -views`")),
        }
    }

    /// Sorts the videos.
    pub fn apply(&self, videos: &mut [v1::Video]) {
        // The chapters of one recording have the same time.
        if self.key == "recorded_at" {
            videos.sort_by_cached_key(|video| NaturalKey::of(&sort_name(&video.title)));
        }

        if self.descending {
            videos.sort_by_cached_key(|video| Reverse(self.rank(video)));
        } else {
            videos.sort_by_cached_key(|video| self.rank(video));
        }
    }

    fn rank(&self, video: &v1::Video) -> Option<Rank> {
        Some(match VideoRow::new(video).get(&self.key)? {
            _ if self.key == "tags" => Rank::Text(fold(&tags_text(video))),
            Cell::Number(number) => Rank::Number(number?),
            Cell::Text(text) if ["title", "series", "folder"].contains(&self.key.as_str()) => {
                Rank::Title(NaturalKey::of(&sort_name(text?)))
            }
            Cell::Text(text) => Rank::Text(fold(text?)),
            Cell::Time(time) => Rank::Time(time?),
        })
    }
}

/// What a video is sorted by. All videos have the same variant for one key.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Number(u64),
    Title(NaturalKey),
    Text(String),
    Time(Timestamp),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_day_begins_at_local_midnight() {
        let start = parse_time("2026-11-21", TimeZone::fixed(jiff::tz::offset(-8)));
        assert_eq!(start.expect("valid").to_string(), "2026-11-21T08:00:00Z");
    }

    #[test]
    fn every_key_of_a_listed_video_has_a_cell() {
        let blank = VideoRow::default();
        for key in keys::<VideoRow>() {
            assert!(blank.get(&key).is_some(), "{key}");
        }
    }

    fn video(title: &str, status: VideoStatus, views: u64, created_at_ms: u64) -> v1::Video {
        let tags = vec![v1::Tag { key: "genre".to_owned(), value: "short".to_owned() }];
        let title = title.to_owned();
        v1::Video {
            title,
            status: status.into(),
            views,
            created_at_ms,
            duration_ms: 600_000,
            tags,
            ..v1::Video::default()
        }
    }

    fn matches(filter: &str, video: &v1::Video) -> bool {
        Filter::parse(filter).expect("valid").matches(video)
    }

    #[test]
    fn all_conditions_must_hold() {
        let video = video("Big Buck Bunny", VideoStatus::Ready, 1001, 1_700_000_000_500);
        for filter in [
            "",
            "status=ready,views>1000",
            "title~buck",
            "duration_ms<=10min",
            "duration_ms=600000",
            "logical_bytes<1GiB",
            "created_at>2023-11-14",
            "created_at<2023-11-15T00:00:00Z",
            "created_at>=2023-11-14T22:13:20Z",
            "created_at=2023-11-14T22:13:20.5Z",
            "created_at<=2023-11-14T22:13:20.5Z",
            "last_viewed_at<2000-01-01",
            "tag=genre",
            "tag=genre=short",
            "title!=x",
        ] {
            assert!(matches(filter, &video), "{filter}");
        }
        for filter in [
            "created_at>2023-11-14T22:13:20.5Z",
            "status=failed",
            "views>1001",
            "views<1001",
            "title~x",
            "tag=other",
            "tag=genre=long",
        ] {
            assert!(!matches(filter, &video), "{filter}");
        }
    }

    #[test]
    fn columns_are_filtered_as_they_are_printed() {
        let id = "8f3c2a1e-5b7d-4c9a-9e21-0d4f6b8a7c35".to_owned();
        let video = v1::Video {
            id,
            logical_bytes: 3 << 30,
            ..video("Bunny", VideoStatus::Ready, 0, 1_000)
        };
        for filter in [
            "SIZE>1.5 GiB",
            "length>9m56s",
            "created<3d ago",
            "tags~short",
            "tags=genre",
            "id=8f3c2a1e",
        ] {
            assert!(matches(filter, &video), "{filter}");
        }
        for filter in
            ["size>4GiB", "length>1h", "created>3m ago", "tags~long", "tags!=genre", "id!=8f3c2a1e"]
        {
            assert!(!matches(filter, &video), "{filter}");
        }
    }

    #[test]
    fn rejects_invalid_filters() {
        for filter in
            ["views", "views>many", "colour=red", "status=good", "created_at>soon", "=x", "tag>a"]
        {
            assert_eq!(
                Filter::parse(filter).expect_err("invalid").code,
                ErrorCode::Invalid,
                "{filter}"
            );
        }
        assert_eq!(Sort::parse("-colour").expect_err("invalid").code, ErrorCode::Invalid);
    }

    #[test]
    fn trashed_videos_need_an_explicit_status() {
        let statuses = |filter: &str| Filter::parse(filter).expect("valid").statuses();
        assert_eq!(statuses("views>1"), Vec::<i32>::new());
        assert_eq!(statuses("status=trashed"), [i32::from(VideoStatus::Trashed)]);
        assert_eq!(statuses("status!=ready").len(), 4);
    }

    #[test]
    fn a_video_without_a_value_comes_first() {
        let mut videos = [640, 0, 320].map(|width| v1::Video { width, ..v1::Video::default() });
        Sort::parse("width").expect("valid").apply(&mut videos);
        assert_eq!(videos.map(|video| video.width), [0, 320, 640]);
    }

    #[test]
    fn titles_are_sorted_by_their_numbers_and_without_accents() {
        let titles = [
            "9 Songs",
            "12 Monkeys",
            "Éclair",
            "Eden",
            "Łódź",
            "Unit",
            "unit 2",
            "Unit 03",
            "Unit 10",
            "Unit 100000000000000000000000",
            "Unit A",
        ];
        let mut videos = titles.map(|title| video(title, VideoStatus::Ready, 0, 0));
        videos.reverse();

        Sort::parse("title").expect("valid").apply(&mut videos);
        assert_eq!(videos.map(|video| video.title), titles);
    }

    #[test]
    fn sorts_both_ways_by_value_type() {
        let items = || -> Vec<v1::Video> {
            let videos = [("b", 20, 3_000), ("A", 100, 3_500), ("c", 3, 1_000)];
            videos.map(|(title, views, at)| video(title, VideoStatus::Ready, views, at)).to_vec()
        };
        let sorted = |by: &str| -> String {
            let mut items = items();
            Sort::parse(by).expect("valid").apply(&mut items);
            items.iter().map(|item| item.title.as_str()).collect()
        };
        assert_eq!(sorted("views"), "cbA");
        assert_eq!(sorted("-views"), "Abc");
        assert_eq!(sorted("title"), "Abc");
        assert_eq!(sorted("created_at"), "cbA");
    }
}
