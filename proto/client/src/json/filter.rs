//! `--filter 'status=ready,views>1000'` and `--sort -views`.
//!
//! A condition is KEY OP VALUE, `tag=K` or `tag=K=V`, and all must hold. `~` means "contains" and ignores case. Sizes and durations
//! may have units. The server narrows a list by status and words; all conditions are checked here.

use std::cmp::Ordering;

use serde_json::Value;
use vs_core::{
    error::{ErrorCode, Failure},
    text::{fold, is_same_text},
    unit::{parse_bytes, parse_duration},
};
use vs_wire::v1::{self, VideoStatus};

use super::{
    values::{keys, time_ms},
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

#[derive(Clone, Debug, PartialEq)]
enum Operand {
    Number(u64),
    Text(String),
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
}

impl Filter {
    pub fn parse(text: &str) -> Result<Self, Failure> {
        let mut filter = Self::default();
        for part in text.split(',').map(str::trim).filter(|part| !part.is_empty()) {
            filter.add(part)?;
        }
        Ok(filter)
    }

    fn add(&mut self, part: &str) -> Result<(), Failure> {
        let (key, op, value) = split(part).ok_or_else(|| invalid(part, "it has no operator"))?;
        if key == "tag" && op == CompareOp::Is {
            let (name, value) =
                value.split_once('=').map_or((value, None), |(name, value)| (name, Some(value)));
            self.tags.push((name.to_owned(), value.map(str::to_owned)));
            return Ok(());
        }
        let keys = keys::<VideoRow>();
        if !keys.iter().any(|known| known == key) {
            return Err(invalid(part, &format!("the keys are tag, {}", keys.join(", "))));
        }
        let operand = parse_operand(key, value).map_err(|why| invalid(part, &why))?;
        if key == "status"
            && matches!(op, CompareOp::Is | CompareOp::IsNot)
            && !status_names().any(|name| name == value)
        {
            let names = status_names().collect::<Vec<_>>().join(", ");
            return Err(invalid(part, &format!("the statuses are {names}")));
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

    /// The statuses to ask the server for. Empty without a condition on the status, which means all but trashed.
    fn statuses(&self) -> Vec<i32> {
        let mut on_status =
            self.conditions.iter().filter(|condition| condition.key == "status").peekable();
        if on_status.peek().is_none() {
            return Vec::new();
        }
        let is_trashed = |c: &Condition| {
            c.op == CompareOp::Is && c.operand == Operand::Text("trashed".to_owned())
        };
        let with_trash = on_status.clone().any(is_trashed);
        let conditions: Vec<_> = on_status.collect();
        let allows = |name: &str| conditions.iter().all(|condition| condition.holds(&name.into()));
        let holds = |status: &VideoStatus| {
            allows(status.name()) || (*status == VideoStatus::Ready && allows(v1::Video::DAMAGED))
        };
        let statuses = STATUSES
            .into_iter()
            .filter(|status| with_trash || *status != VideoStatus::Trashed)
            .filter(holds);
        statuses.map(Into::into).collect()
    }

    /// Texts that every match has.
    fn words(&self) -> Vec<String> {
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
        self.words.iter().cloned().chain(of_title).chain(of_tags).collect()
    }

    /// Whether to list a video; `row` is the same video as JSON.
    pub fn matches(&self, video: &v1::Video, row: &Value) -> bool {
        let holds = |condition: &Condition| condition.holds(&row[condition.key.as_str()]);
        let tagged = |(key, value): &(String, Option<String>)| {
            video.tags.iter().any(|tag| {
                is_same_text(&tag.key, key)
                    && value.as_ref().is_none_or(|value| is_same_text(&tag.value, value))
            })
        };
        self.conditions.iter().all(holds) && self.tags.iter().all(tagged) && self.has_words(video)
    }

    /// Also requires each of these words, in any case, in the title, the description, a tag or the name of the file.
    pub fn with_words(self, words: &[String]) -> Self {
        Self {
            words: words.iter().flat_map(|words| words.split_whitespace()).map(fold).collect(),
            ..self
        }
    }

    fn has_words(&self, video: &v1::Video) -> bool {
        self.words.iter().all(|word| {
            let has = |text: &String| fold(text).contains(word);
            [&video.title, &video.description, &video.file_name].into_iter().any(has)
                || video.tags.iter().any(|tag| has(&tag_text(&tag.key, &tag.value)))
        })
    }
}

impl Condition {
    fn holds(&self, value: &Value) -> bool {
        let text = value.as_str().unwrap_or_default();
        let order = match &self.operand {
            Operand::Number(operand) => value.as_u64().unwrap_or(0).cmp(operand),
            Operand::Text(operand) if self.op == CompareOp::Contains => {
                return fold(text).contains(&fold(operand));
            }
            Operand::Text(operand) if self.key == "title" => fold(text).cmp(&fold(operand)),
            Operand::Text(operand) => text.cmp(operand.as_str()),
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

fn split(part: &str) -> Option<(&str, CompareOp, &str)> {
    let at = part.find(|c| "!=<>~".contains(c))?;
    let (op_text, op) = OPS.iter().find(|(text, _)| part[at..].starts_with(text))?;
    Some((part[..at].trim(), *op, part[at + op_text.len()..].trim()))
}

fn parse_operand(key: &str, value: &str) -> Result<Operand, String> {
    let number = value.parse::<u64>();
    match key {
        "views" | "tracks" | "width" | "height" => {
            number.map(Operand::Number).map_err(|_| format!("`{value}` is not a number"))
        }
        "duration_ms" | "missing_ms" => match number {
            Ok(ms) => Ok(Operand::Number(ms)),
            Err(_) => parse_duration(value)
                .map(|duration| {
                    Operand::Number(u64::try_from(duration.as_millis()).unwrap_or(u64::MAX))
                })
                .map_err(|error| error.to_string()),
        },
        "logical_bytes" | "physical_bytes" => {
            parse_bytes(value).map(Operand::Number).map_err(|error| error.to_string())
        }
        "created_at" | "last_viewed_at" => time(value).map(Operand::Text),
        _ => Ok(Operand::Text(value.to_owned())),
    }
}

/// A day or a time, in the format of JSON rows without the `Z`, so that text order is time order.
fn time(value: &str) -> Result<String, String> {
    let moment = if value.contains('T') { value.to_owned() } else { format!("{value}T00:00:00Z") };
    let parsed: Result<jiff::Timestamp, _> = moment.parse();
    parsed.map(|at| at.to_string().trim_end_matches('Z').to_owned()).map_err(|_| {
        format!("`{value}` is not a day like 2026-11-21 nor a time like 2026-11-21T08:00:00Z")
    })
}

fn invalid(part: &str, why: &str) -> Failure {
    Failure::new(ErrorCode::Invalid, format!("`{part}` is not a filter"))
        .because(why)
        .hint("write it like `--filter 'status=ready,views>1000'`")
}

/// The key of `--sort`; a leading `-` means descending. Equal rows keep the order of the server.
#[derive(Clone, Debug)]
pub struct Sort {
    key: String,
    descending: bool,
}

impl Sort {
    pub fn parse(text: &str) -> Result<Self, Failure> {
        let name = text.strip_prefix('-').unwrap_or(text);
        let keys = keys::<VideoRow>();
        match keys.iter().find(|key| *key == name) {
            Some(key) => Ok(Self { key: key.clone(), descending: text.starts_with('-') }),
            None => Err(Failure::new(ErrorCode::Invalid, format!("no key `{name}` to sort by"))
                .because(format!("the keys are {}", keys.join(", ")))
                .hint("the most viewed first: `vsctl ls --sort -views`")),
        }
    }

    pub fn apply(&self, rows: &mut [Value]) {
        let by_key = |a: &Value, b: &Value| {
            let order = match self.key.as_str() {
                "created_at" | "last_viewed_at" => {
                    time_ms(a, &self.key).cmp(&time_ms(b, &self.key))
                }
                key => compare(&a[key], &b[key]),
            };
            if self.descending { order.reverse() } else { order }
        };
        rows.sort_by(by_key);
    }
}

fn compare(a: &Value, b: &Value) -> Ordering {
    match (a.as_u64(), b.as_u64()) {
        (Some(a), Some(b)) => a.cmp(&b),
        _ => fold(a.as_str().unwrap_or_default()).cmp(&fold(b.as_str().unwrap_or_default())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(video: &v1::Video) -> Value {
        serde_json::to_value(VideoRow::new(video)).expect("valid")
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
        Filter::parse(filter).expect("valid").matches(video, &row(video))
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
            "tag=genre",
            "tag=genre=short",
            "title!=x",
        ] {
            assert!(matches(filter, &video), "{filter}");
        }
        for filter in
            ["status=failed", "views>1001", "views<1001", "title~x", "tag=other", "tag=genre=long"]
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
    fn sorts_both_ways_by_value_type() {
        let items = || -> Vec<Value> {
            let videos = [("b", 20, 3_000), ("A", 100, 3_500), ("c", 3, 1_000)];
            videos
                .map(|(title, views, at)| row(&video(title, VideoStatus::Ready, views, at)))
                .to_vec()
        };
        let sorted = |by: &str| -> String {
            let mut items = items();
            Sort::parse(by).expect("valid").apply(&mut items);
            items.iter().filter_map(|item| item["title"].as_str()).collect()
        };
        assert_eq!(sorted("views"), "cbA");
        assert_eq!(sorted("-views"), "Abc");
        assert_eq!(sorted("title"), "Abc");
        assert_eq!(sorted("created_at"), "cbA");
    }
}
