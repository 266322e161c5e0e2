//! Videos and uploads.

use serde_json::Value;
use vs_client::cli::OutputFormat;
use vs_core::text::sanitize;
use vs_json::video::{SessionRow, VideoRow, tag_text};
use vs_library::{folder::FOLDER_TAG, naming::VideoKind};
use vsctl_base::text::short_id;
use vsctl_terminal::output::{
    human::{self, number, text},
    schema::{Column, Schema, keys},
    style::Style,
};

use super::scheme::scheme_text;

pub(crate) static VIDEOS: Schema = Schema {
    id: "id",
    keys: keys::<VideoRow>,
    columns: &[
        Column::custom("id", "ID", show_id),
        Column::text("title", "TITLE").essential().elastic(),
        Column::custom("status", "STATUS", show_status).essential().on_screen_if(is_worth_a_status),
        Column::duration("duration_ms", "LENGTH").unless_empty(),
        Column::number("views", "VIEWS").minor().on_screen_if(|video| video["views"] != 0),
        Column::custom("scheme", "SCHEME", |video, _| scheme_text(video)).wide(),
        Column::bytes("logical_bytes", "SIZE"),
        Column::bytes("physical_bytes", "STORED").wide(),
        Column::number("tracks", "TRACKS").wide(),
        Column::time("created_at", "CREATED").on_screen_if(|video| !is_dated_clip(video)),
        RECORDED,
        FOLDER,
        Column::text("owner", "OWNER").wide(),
        Column::custom("tags", "TAGS", show_tags).minor().elastic().on_screen_if(has_own_tags),
    ],
};

pub(super) const RECORDED: Column =
    Column::custom("recorded_at", "RECORDED", show_recorded).wide().on_screen_if(is_dated_clip);
pub(super) const FOLDER: Column =
    Column::text("folder", "FOLDER").elastic().only_on_screen_if(is_clip);

/// A card of clips that are all ready needs the room for their dates and folders.
fn is_worth_a_status(video: &Value) -> bool {
    !is_clip(video) || video["status"] != "ready" || video["private"] == true
}

fn is_clip(video: &Value) -> bool {
    video["kind"] == VideoKind::Clip.as_str()
}

fn is_dated_clip(video: &Value) -> bool {
    is_clip(video) && video["recorded_date"].is_string()
}

/// The folder of a clip is a tag too, but has its own column.
fn has_own_tags(video: &Value) -> bool {
    let mut keys = video["tags"].as_object().into_iter().flat_map(|tags| tags.keys());
    keys.any(|key| key != FOLDER_TAG || !is_clip(video))
}

/// A person gets the date by the clocks of its place, since "7y ago" tells no clip from another. A guess begins with `~`.
fn show_recorded(video: &Value, style: &Style) -> String {
    const UP_TO_MINUTE: usize = "2019-07-14T09:30".len();
    match video["recorded_date"].as_str() {
        Some(date) if style.is_on_screen() && !style.exact_times => {
            let guess = if video["recorded_guess"] == true { "~" } else { "" };
            format!("{guess}{}", date.get(..UP_TO_MINUTE).unwrap_or(date).replace('T', " "))
        }
        _ => human::when_of(video, "recorded_at", style),
    }
}

/// A script that names its columns gets the bare status, and can ask for `private` too.
pub(super) fn show_status(video: &Value, style: &Style) -> String {
    let status = text(video, "status");
    if video["private"] == true && style.columns.is_empty() { status + ",private" } else { status }
}

/// The tags of a video, separated by spaces.
pub(crate) fn show_tags(row: &Value, _: &Style) -> String {
    let tags = row["tags"].as_object().into_iter().flatten();
    let texts: Vec<_> =
        tags.map(|(key, value)| tag_text(key, value.as_str().unwrap_or_default())).collect();
    sanitize(&texts.join(" "))
}

/// What tells a track from others of its language, as in `pt-BR "Cast" commentary`.
pub(crate) fn track_details(track: &Value) -> String {
    let tag = track["language_tag"].as_str().filter(|tag| tag.contains('-')).map(str::to_owned);
    let title = track["title"].as_str().map(|title| format!("\"{title}\""));
    let flags = track["flags"].as_array().into_iter().flatten().filter_map(Value::as_str);

    let words: Vec<_> = tag.into_iter().chain(title).chain(flags.map(str::to_owned)).collect();
    sanitize(&words.join(" "))
}

/// The whole id in a wide table, otherwise its first characters.
pub(crate) fn show_id(row: &Value, style: &Style) -> String {
    let id = text(row, "id");
    if style.format == OutputFormat::Wide { id } else { short_id(&id) }
}

pub(crate) static SESSIONS: Schema = Schema {
    id: "id",
    keys: keys::<SessionRow>,
    columns: &[
        Column::custom("id", "ID", show_id),
        Column::text("state", "STATE").essential(),
        Column::text("file_name", "FILE").essential().elastic(),
        Column::custom("durable_bytes", "RECEIVED", show_received).right(),
        Column::text("video_id", "VIDEO").wide(),
        Column::text("node", "NODE").wide(),
        Column::time("created_at", "CREATED"),
        Column::time("expires_at", "EXPIRES"),
        Column::text("error", "ERROR").wide(),
    ],
};

fn show_received(session: &Value, style: &Style) -> String {
    let received = human::bytes(style, number(session, "durable_bytes"));
    match number(session, "size_bytes") {
        0 => received,
        size => format!("{received} / {}", human::bytes(style, size)),
    }
}

#[cfg(test)]
mod tests {
    use vs_wire::v1::{self, VideoStatus};

    use super::*;
    use vsctl_terminal::testing::{rendered, test_style};

    fn videos() -> Vec<VideoRow> {
        let scheme =
            Some(v1::Scheme { kind: Some(v1::scheme::Kind::Replicate(3)), ..Default::default() });
        let plain = v1::Video {
            id: "8f3c2a1e-5b7d-4c9a-9e21-0d4f6b8a7c35".to_owned(),
            title: "Big Buck Bunny".to_owned(),
            status: VideoStatus::Ready.into(),
            duration_ms: 596_000,
            views: 12,
            scheme,
            logical_bytes: 1_503_238_553,
            physical_bytes: 4_509_715_659,
            created_at_ms: 1_700_000_000_000,
            tracks: 3,
            ..v1::Video::default()
        };
        let hostile = v1::Video {
            id: "aaaaaaaa-5b7d-4c9a-9e21-0d4f6b8a7c35".to_owned(),
            title: "名前 \x1b[31m\n\"q\", $x \u{202e}".to_owned(),
            status: VideoStatus::Processing.into(),
            scheme: None,
            ..plain.clone()
        };
        [plain, hostile].iter().map(VideoRow::new).collect()
    }

    #[test]
    fn a_table_of_videos() {
        let mut style = test_style(OutputFormat::Table);
        let shown = |style: &Style| rendered(style, &VIDEOS, &videos());
        let expected = "\
ID        TITLE                              STATUS      LENGTH  VIEWS     SIZE  CREATED  TAGS
8f3c2a1e  Big Buck Bunny                     ready        9m56s     12  1.3 GiB  3m ago
aaaaaaaa  名前 \\u{1b}[31m\\n\"q\", $x \\u{202e}  processing   9m56s     12  1.3 GiB  3m ago
";
        assert_eq!(shown(&style), expected);
        style.headers = false;
        style.exact_bytes = true;
        style.columns = vec!["size".to_owned(), "id".to_owned()];
        assert_eq!(shown(&style), "1503238553  8f3c2a1e\n1503238553  aaaaaaaa\n");
    }

    #[test]
    fn a_terminal_gets_the_date_and_the_folder_of_clips_and_no_empty_column() {
        let mut clip = serde_json::to_value(&videos()[0]).unwrap();
        clip["views"] = 0.into();
        clip["recorded_date"] = "2019-07-14T09:30:59+02:00".into();
        clip["folder"] = "Wedding".into();
        clip["tags"] = serde_json::json!({ "folder": "Wedding" });
        let shown = |width| {
            let style = Style { width, ..test_style(OutputFormat::Table) };
            rendered(&style, &VIDEOS, &[&clip])
        };

        let expected = "\
ID        TITLE           LENGTH     SIZE  RECORDED          FOLDER
8f3c2a1e  Big Buck Bunny   9m56s  1.3 GiB  2019-07-14 09:30  Wedding
";
        assert_eq!(shown(Some(80)), expected);
        assert!(shown(None).starts_with(
            "ID        TITLE           STATUS  LENGTH  VIEWS     SIZE  CREATED  TAGS\n"
        ));
    }

    #[test]
    fn every_column_can_be_sorted_by_its_heading() {
        for column in VIDEOS.columns {
            assert!(vs_json::filter::Sort::parse(column.heading).is_ok(), "{}", column.heading);
        }
    }

    #[test]
    fn videos_as_data() {
        let shown = |format| rendered(&test_style(format), &VIDEOS, &videos()[1..]);
        let id = "aaaaaaaa-5b7d-4c9a-9e21-0d4f6b8a7c35";
        let title = r#""名前 \u001b[31m\n\"q\", $x \u202e""#;
        assert_eq!(shown(OutputFormat::Name), format!("{id}\n"));
        let keys = "id,title,status,duration_ms,views,scheme,logical_bytes,physical_bytes,\
                    created_at,tracks,tags,width,height,missing_ms,last_viewed_at,recorded_at,\
                    folder,series,season,episode,year,private,position_ms,watched,week_views,\
                    kind,edition,extra_of,recorded_on,owner,favourites,favourite,\
                    recorded_date,recorded_precision,recorded_source,recorded_guess,backed_up,\
                    file_name,sha256,disk_copies,camera,codec,fps,timecode\n";
        let csv = format!(
            "{keys}{id},\"名前 \\u{{1b}}[31m\\n\"\"q\"\", $x \
             \\u{{202e}}\",processing,596000,12,,1503238553,4509715659,2023-11-14T22:13:20Z,3,\
             {{}},,,0,,,,,,,,false,0,false,0,clip,,,,,0,false,,,,false,false,,,,,,,\n"
        );
        assert_eq!(shown(OutputFormat::Csv), csv);
        let jsonl = format!(
            "{{\"id\":\"{id}\",\"title\":{title},\"status\":\"processing\",\"duration_ms\":596000,\
             \"views\":12,\"scheme\":null,\"logical_bytes\":1503238553,\"physical_bytes\":\
             4509715659,\"created_at\":\"2023-11-14T22:13:20Z\",\"tracks\":3,\"tags\":{{}},\"\
             width\":null,\"height\":null,\"missing_ms\":0,\"last_viewed_at\":null,\
             \"recorded_at\":null,\"folder\":null,\"series\":null,\"season\":null,\
             \"episode\":null,\"year\":null,\"private\":false,\"position_ms\":0,\
             \"watched\":false,\"week_views\":0,\"kind\":\"clip\",\"edition\":null,\
             \"extra_of\":null,\"recorded_on\":null,\"owner\":null,\"favourites\":0,\
             \"favourite\":false,\
             \"recorded_date\":null,\"recorded_precision\":null,\"recorded_source\":null,\
             \"recorded_guess\":false,\"backed_up\":false,\"file_name\":\"\",\"sha256\":null,\
             \"disk_copies\":null,\"camera\":null,\"codec\":null,\"fps\":null,\"timecode\":null}}\n"
        );
        assert_eq!(shown(OutputFormat::Jsonl), jsonl);
        let yaml = format!(
            "items:\n- id: {id}\n  title: {title}\n  status: processing\n  duration_ms: 596000\n  \
             views: 12\n  scheme: null\n  logical_bytes: 1503238553\n  physical_bytes: \
             4509715659\n  created_at: \"2023-11-14T22:13:20Z\"\n  tracks: 3\n  tags: {{}}\n  \
             width: null\n  height: null\n  missing_ms: 0\n  last_viewed_at: null\n  \
             recorded_at: null\n  folder: null\n  series: null\n  season: null\n  episode: null\n  \
             year: null\n  private: false\n  position_ms: 0\n  watched: false\n  week_views: 0\n  \
             kind: clip\n  edition: null\n  extra_of: null\n  recorded_on: null\n  \
             owner: null\n  favourites: 0\n  favourite: false\n  \
             recorded_date: null\n  recorded_precision: null\n  recorded_source: null\n  \
             recorded_guess: false\n  backed_up: false\n  file_name: \"\"\n  sha256: null\n  disk_copies: null\n  \
             camera: null\n  codec: null\n  fps: null\n  timecode: null\n\
             next: null\n"
        );
        assert_eq!(shown(OutputFormat::Yaml), yaml);
        assert!(shown(OutputFormat::Json).starts_with("{\n  \"items\": [\n    {\n      \"id\""));
        assert!(shown(OutputFormat::Json).ends_with("],\n  \"next\": null\n}\n"));
    }

    #[test]
    fn columns_that_do_not_exist_are_refused() {
        let mut style = test_style(OutputFormat::Json);
        style.columns = vec!["id".to_owned(), "colour".to_owned()];
        assert_eq!(VIDEOS.check(&style).unwrap_err().code, vs_core::error::ErrorCode::Invalid);
        style.columns = vec!["views".to_owned()];
        assert!(
            rendered(&style, &VIDEOS, &videos()[..1]).contains("{\n      \"views\": 12\n    }")
        );
    }
}
