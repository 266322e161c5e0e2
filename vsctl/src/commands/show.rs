//! `vsctl show`: videos in detail.

use std::{collections::BTreeMap, time::Duration};

use clap::Args;
use clap_complete::ArgValueCompleter;
use serde_json::Value;
use vs_client::{cli::OutputFormat, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::counted,
    unit::{format_hms, format_position},
};
use vs_json::cluster::{disk_survival, survival};
use vs_json::{values::non_empty, video::VideoDetailRow};
use vs_library::dates::date::DateSource;
use vs_wire::v1;
use vsctl_base::text::truncation_note;
use vsctl_terminal::{
    app::{App, exit_for_batch},
    output::{
        self,
        human::{self, number, text},
        schema::{Schema, keys},
        style::Style,
    },
};

use super::fragments;
use crate::{
    completion,
    tables::{
        library::show_progress,
        scheme::scheme_text,
        video::{VIDEOS, show_tags, track_details},
    },
};

/// The width of a terminal that has room for a track on one line.
const WIDE_TRACK_COLUMNS: usize = 130;

const AFTER_HELP: &str = "\
Examples:
  vsctl show 8f3c2a1e
  vsctl show @last -o json";

/// Show videos: source, tracks, files, redundancy
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ShowArgs {
    /// Ids, unique prefixes, exact titles or @last
    #[arg(value_name = "ID", required = true, add = ArgValueCompleter::new(completion::videos))]
    pub(crate) ids: Vec<String>,
    /// List the fragments of this track instead
    #[arg(long, value_name = "TRACK")]
    fragments: Option<String>,
}

static VIDEO: Schema = Schema { id: "id", keys: keys::<VideoDetailRow>, columns: VIDEOS.columns };

/// Runs `vsctl show`.
pub(crate) async fn run(args: ShowArgs, app: &App) -> anyhow::Result<Exit> {
    if let Some(track) = &args.fragments {
        let [id] = &args.ids[..] else {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "`--fragments` works on only one video at a time",
            )
            .into());
        };
        return fragments::list(id, track, app).await;
    }

    VIDEO.check(&app.style)?;
    let is_list =
        args.ids.len() > 1 && !(app.style.is_for_people() && app.style.columns.is_empty());

    let mut rows = Vec::new();
    let mut failures = Vec::new();
    for typed in &args.ids {
        match fetch_detail(typed, app).await {
            Ok(detail) => {
                let row = VideoDetailRow::new(&detail, detail.video.clone().unwrap_or_default());
                if !is_list {
                    print_detail(&detail, &row, rows.is_empty(), app).await?;
                }
                rows.push(row);
            }
            Err(failure) => failures.push(failure),
        }
    }

    if is_list {
        output::list(&app.style, &VIDEO, &rows, None)?;
    }
    exit_for_batch(failures, rows.len(), app)
}

async fn fetch_detail(typed: &str, app: &App) -> Result<v1::VideoDetail, Failure> {
    let video = app.resolve_video(typed).await?;
    let request = v1::GetVideoRequest {
        video,
        consistency: app.consistency(),
        measure: true,
        with_audience: true,
        with_view_history: false,
    };
    let detail = app.query(request, rpc!(meta.get_video)).await?;
    app.print_staleness(detail.age_ms);
    Ok(detail)
}

async fn print_detail(
    detail: &v1::VideoDetail,
    row: &VideoDetailRow,
    is_first: bool,
    app: &App,
) -> anyhow::Result<()> {
    if !is_first {
        output::write("\n")?;
    }
    output::item(&app.style, &VIDEO, row, render_text)?;

    if let (Some(video), Some(_)) = (&detail.video, &detail.audience)
        && app.style.is_plain()
    {
        super::open_copies::print_for_private(video, app).await;
    }
    Ok(())
}

/// A line for each of the first kept files.
fn file_lines(files: &Value, style: &Style) -> Vec<String> {
    const SHOWN_MAX: usize = 20;

    let files = files.as_array().map_or(&[][..], Vec::as_slice);
    let shown =
        if style.format == OutputFormat::Wide { files.len() } else { files.len().min(SHOWN_MAX) };
    let line = |file: &Value| {
        format!(
            "  kept        {}  {}",
            text(file, "path"),
            human::bytes(style, number(file, "bytes"))
        )
    };

    let mut lines = Vec::from_iter(files[..shown].iter().map(line));
    if shown < files.len() {
        lines.push(format!("{:14}and {} more; `-o wide` lists all", "", files.len() - shown));
    }
    lines
}

/// Who sees the video, and why. Accounts that have the same reason share a line.
fn audience_lines(audience: &Value) -> Vec<String> {
    const NAMES_MAX: usize = 10;

    let mut by_reason: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for account in audience["accounts"].as_array().into_iter().flatten() {
        let is_kept_out = account["sees"] != true;
        by_reason
            .entry((is_kept_out, text(account, "reason")))
            .or_default()
            .push(text(account, "name"));
    }

    let mut lines = vec![format!("  seen by     {}", text(audience, "summary"))];
    for ((is_kept_out, reason), mut names) in by_reason {
        let others = names.split_off(names.len().min(NAMES_MAX)).len();
        names.extend((others > 0).then(|| format!("{others} more")));
        let verdict = if is_kept_out { "no " } else { "yes" };
        lines.push(format!("    {verdict}       {}: {reason}", names.join(", ")));
    }
    lines
}

/// A line for each of these keys that has a number, a text or a list of texts.
fn value_lines(row: &Value, keys: &[&str]) -> Vec<String> {
    let line = |key: &&str| {
        let value = match &row[*key] {
            Value::Number(number) => number.to_string(),
            Value::String(_) => text(row, key),
            Value::Array(items) if !items.is_empty() => human::comma_separated(row, key),
            _ => return None,
        };
        Some(format!("  {:<11} {value}", key.replace('_', " ")))
    };
    keys.iter().filter_map(line).collect()
}

fn about_lines(about: &Value) -> Vec<String> {
    let actor = |actor: &Value| match actor["role"] {
        Value::String(_) => format!("{} ({})", text(actor, "name"), text(actor, "role")),
        _ => text(actor, "name"),
    };
    let cast: Vec<_> = about["cast"].as_array().into_iter().flatten().map(actor).collect();

    let mut lines =
        value_lines(about, &["plot", "year", "genres", "set", "rating", "age_rating", "directors"]);
    lines.extend((!cast.is_empty()).then(|| format!("  cast        {}", cast.join(", "))));
    lines
}

fn render_text(video: &Value, style: &Style) -> String {
    let bytes = |key: &str| human::bytes(style, number(video, key));
    let peak = video["peak_viewers"].as_u64();
    let peak =
        peak.map(|viewers| format!(", with a peak of {viewers} while live")).unwrap_or_default();
    let mut lines = vec![
        format!("{}  {}", text(video, "title"), text(video, "status")),
        format!("  id          {}", text(video, "id")),
        format!("  length      {}", human::length(number(video, "duration_ms"))),
        format!(
            "  size        {} ({} stored, {})",
            bytes("logical_bytes"),
            bytes("physical_bytes"),
            scheme_text(video)
        ),
        format!("  views       {}{peak}", number(video, "views")),
        format!("  created     {}", human::when_of(video, "created_at", style)),
        format!("  file        {}", text(video, "file_name")),
        format!("  sha256      {}", text(video, "sha256")),
    ];
    if style.format == OutputFormat::Wide {
        lines.push(format!("  asset       a{}", number(video, "asset")));
    }

    if let Some(date) = video["recorded_date"].as_str() {
        let source =
            DateSource::ALL.into_iter().find(|source| video["recorded_source"] == source.name());
        let guess = if video["recorded_guess"] == true { "guessed " } else { "" };
        let origin =
            source.map(|source| format!(", {guess}{}", source.origin())).unwrap_or_default();
        lines.push(format!("  recorded    {date}{origin}"));
    }
    lines.extend(value_lines(
        video,
        &["kind", "extra_of", "edition", "series", "season", "episode", "year"],
    ));
    lines.extend(value_lines(video, &["camera", "codec", "fps", "timecode"]));
    lines.extend(about_lines(&video["about"]));
    let of_series = about_lines(&video["about_series"]);
    lines.extend((!of_series.is_empty()).then(|| "  of the series".to_owned()));
    lines.extend(of_series.iter().map(|line| format!("  {line}")));
    if video["watched"] == true || number(video, "position_ms") > 0 {
        lines.push(format!("  watched     {}", show_progress(video, style)));
    }
    if let accounts @ 1.. = number(video, "favourites") {
        lines.push(format!("  favourite   of {}", counted(accounts, "account")));
    }
    let truncation = truncation_note(number(video, "duration_ms"), number(video, "missing_ms"));
    lines.extend(truncation.map(|note| format!("  incomplete  {note}")));
    if video["audience"].is_object() {
        lines.extend(audience_lines(&video["audience"]));
    } else if let Some(viewers) = video["viewers"].as_array() {
        let names = if viewers.is_empty() {
            String::new()
        } else {
            format!(", and {}", human::comma_separated(video, "viewers"))
        };
        lines.push(format!("  private     for its owner{names}"));
    }
    for key in ["owner", "description", "note"] {
        if video[key].as_str().is_some_and(|value| !value.is_empty()) {
            lines.push(format!("  {key:<11} {}", text(video, key)));
        }
    }
    for warning in video["warnings"].as_array().into_iter().flatten() {
        lines.push(format!("  warning     {}", human::display_value(warning)));
    }
    if human::time_ms(video, "purge_at").is_some() {
        lines.push(format!("  expires     {}", human::when_of(video, "purge_at", style)));
    }
    if let Some(tags) = non_empty(&show_tags(video, style)) {
        lines.push(format!("  tags        {tags}"));
    }

    if video["redundancy"].is_object() {
        lines.extend(redundancy_lines(&video["redundancy"], video["disk_copies"].as_u64()));
    }
    lines.push(format!("  backups     {}", backups_text(video)));
    if video["source"].is_object() {
        lines.extend(source_lines(&video["source"], style));
    }
    lines.extend(abridged(&video["tracks"], style, |track| track_line(track, style)));
    if style.format == OutputFormat::Wide {
        lines.extend(abridged(&video["hidden_tracks"], style, |track| track_line(track, style)));
    }

    lines.extend(file_lines(&video["files"], style));

    for chapter in video["chapters"].as_array().into_iter().flatten() {
        let start = format_hms(Duration::from_millis(number(chapter, "start_ms")));
        lines.push(format!("  chapter     {start}  {}", text(chapter, "title")));
    }
    for mark in video["marks"].as_array().into_iter().flatten() {
        let [from, to] = ["start_ms", "end_ms"].map(|key| format_position(number(mark, key)));
        lines.push(format!("  mark        {} from {from} to {to}", text(mark, "kind")));
    }
    lines.join("\n") + "\n"
}

/// Only operators are told which backups have a video.
fn backups_text(video: &Value) -> String {
    match video["backups"].as_array() {
        Some(names) if !names.is_empty() => human::comma_separated(video, "backups"),
        _ if video["backed_up"] == true => "yes".to_owned(),
        _ => "none".to_owned(),
    }
}

fn redundancy_lines(redundancy: &Value, disk_copies: Option<u64>) -> Vec<String> {
    let healthy = number(redundancy, "healthy");
    let degraded = number(redundancy, "degraded");
    let missing = number(redundancy, "missing");
    let mut chunks =
        format!("  chunks      {healthy} healthy, {degraded} degraded, {missing} missing");
    for (key, what) in
        [("stand_ins", "replicas on handoff nodes"), ("owed", "replicas to be restored")]
    {
        let count = number(redundancy, key);
        if count > 0 {
            chunks += &format!(", {count} {what}");
        }
    }

    let mut lines = vec![chunks];
    if missing == 0
        && let Some(losses) = redundancy["survivable_losses"].as_u64()
    {
        let survival = disk_copies
            .map_or_else(|| survival(losses, None), |copies| disk_survival(copies).to_owned());
        lines.push(format!("              {survival}"));
    }
    if redundancy["note"].is_string() {
        lines.push(format!("              {}", text(redundancy, "note")));
    }
    lines
}

/// A line for each stream or track. Of many of one kind, only the first few are listed.
fn abridged(items: &Value, style: &Style, line: impl Fn(&Value) -> String) -> Vec<String> {
    const SHOWN: usize = 3;
    let mut lines = Vec::new();
    let items = items.as_array().map_or(&[][..], Vec::as_slice);
    for run in items.chunk_by(|a, b| a["kind"] == b["kind"]) {
        let shown = if run.len() > 2 * SHOWN && style.format != OutputFormat::Wide {
            SHOWN
        } else {
            run.len()
        };
        lines.extend(run[..shown].iter().map(&line));
        if shown < run.len() {
            lines.push(format!(
                "{:14}and {} more of kind {}; `-o wide` lists all",
                "",
                run.len() - shown,
                text(&run[0], "kind")
            ));
        }
    }
    lines
}

fn source_lines(source: &Value, style: &Style) -> Vec<String> {
    let head = format!(
        "  source      {}, {}, {}",
        text(source, "container").split(',').next().unwrap_or_default(),
        human::length(number(source, "duration_ms")),
        human::bytes(style, number(source, "bytes"))
    );
    let stream = |stream: &Value| {
        let note = stream["note"]
            .as_str()
            .map(|_| format!("  ({})", text(stream, "note")))
            .unwrap_or_default();
        format!(
            "    {:<9} {:<10} {}{note}",
            text(stream, "kind"),
            text(stream, "codec"),
            describe(stream)
        )
    };
    let streams = abridged(&source["streams"], style, stream);
    std::iter::once(head).chain(streams).collect()
}

fn track_line(track: &Value, style: &Style) -> String {
    let mut remarks = Vec::new();
    if track["transcoded_from"].is_string() {
        remarks.push(format!("from {}", text(track, "transcoded_from")));
    } else if track["derived_from"][0].is_string() {
        remarks.push("rebuilt on download, not stored".to_owned());
    }
    remarks.extend(non_empty(&track_details(track)).map(|details| details.to_string()));

    let name = text(track, "name");
    // A container has several names, separated by commas.
    let codecs = text(track, "codec");
    let codec = codecs.split(',').next().unwrap_or_default();
    let format = describe(track);
    let bitrate = human::bitrate(number(track, "bitrate_bps"));
    let size = human::bytes(style, number(track, "bytes"));

    // A narrow terminal does without the kind, and gets the remarks on a line of their own.
    if style.width.is_some_and(|width| width < WIDE_TRACK_COLUMNS) {
        let mut lines =
            format!("  track       {name:<8} {codec:<8} {format:<21} {bitrate:>13} {size:>10}");
        if !remarks.is_empty() {
            lines += &format!("\n{:16}{}", "", remarks.join("  "));
        }
        return lines;
    }

    let kind = text(track, "kind");
    let line = format!(
        "  track       {name:<10} {kind:<8} {codec:<8} {format:<22} {bitrate:>14}  {size:>10}"
    );
    std::iter::once(line).chain(remarks).collect::<Vec<_>>().join("  ")
}

/// `1920x1080 24.000 fps`, `48000 Hz 2 ch eng`.
fn describe(stream: &Value) -> String {
    let mut words = Vec::new();
    if number(stream, "width") > 0 {
        words.push(format!("{}x{}", number(stream, "width"), number(stream, "height")));
    }
    if let fps @ 1.. = number(stream, "fps_milli") {
        words.push(format!("{}.{:03} fps", fps / 1000, fps % 1000));
    }
    if stream["hdr"].is_string() {
        words.push(format!("HDR ({})", text(stream, "hdr")));
    }
    if stream["projection"].is_string() {
        words.push(format!("360° ({})", text(stream, "projection")));
    }
    if stream["stereo"].is_string() {
        words.push(format!("3D ({})", text(stream, "stereo")));
    }
    if number(stream, "sample_rate") > 0 {
        words.push(format!(
            "{} Hz {} ch",
            number(stream, "sample_rate"),
            number(stream, "channels")
        ));
    }
    if stream["language"].is_string() {
        words.push(text(stream, "language"));
    }
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;

    use super::*;
    use vsctl_terminal::testing::{assert_keys, test_style};

    #[test]
    fn shows_all_video_details() {
        let tags = vec![v1::Tag { key: "genre".to_owned(), value: "\x1b]0;x".to_owned() }];
        let video = v1::Video {
            id: "8f3c2a1e-5b7d-4c9a-9e21-0d4f6b8a7c35".to_owned(),
            title: "Big\nBuck".to_owned(),
            status: v1::VideoStatus::Failed.into(),
            note: "no keyframe".to_owned(),
            asset: 7,
            tags,
            ..v1::Video::default()
        };
        let audio = v1::TrackInfo {
            name: "a0-eng".to_owned(),
            kind: "audio".to_owned(),
            codec: "aac".to_owned(),
            language: "eng".to_owned(),
            sample_rate: 48_000,
            channels: 2,
            bitrate_bps: 128_400,
            sha256: vec![0; 32],
            ..v1::TrackInfo::default()
        };
        let redundancy =
            Some(v1::Redundancy { healthy: 3, degraded: 1, owed: 2, ..v1::Redundancy::default() });
        let detail = v1::VideoDetail { tracks: vec![audio], redundancy, ..Default::default() };
        let row = VideoDetailRow::new(&detail, video);
        let keys = "id title status duration_ms views scheme logical_bytes physical_bytes \
                    created_at tracks description tags file_name revision note purge_at asset \
                    sha256 source redundancy width height missing_ms file_modified_at \
                    last_viewed_at owner viewers hidden_tracks recorded_at chapters warnings \
                    folder series season episode year private position_ms watched audience \
                    week_views kind edition extra_of recorded_on about about_series peak_viewers \
                    favourites favourite watch_later marks \
                    recorded_date recorded_precision recorded_source recorded_guess backed_up backups \
                    files disk_copies camera codec fps timecode";
        assert_keys(&VIDEO, &row, keys);
        let row = serde_json::to_value(row).unwrap();
        assert_eq!(row["redundancy"]["degraded"], 1);
        assert_eq!(row["tracks"][0]["sample_rate"], 48_000);
        assert!(row["tracks"][0].get("width").is_none());
        let shown = render_text(&row, &test_style(OutputFormat::Table));
        assert!(shown.starts_with("Big\\nBuck  failed\n"), "{shown}");
        for text in [
            "note        no keyframe",
            "genre=\\u{1b}]0;x",
            "48000 Hz 2 ch eng",
            "128.4 kbit/s",
            "1 degraded, 0 missing, 2 replicas to be restored\n",
        ] {
            assert!(shown.contains(text), "{text}: {shown}");
        }
    }
}
