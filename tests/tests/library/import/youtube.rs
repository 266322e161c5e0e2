//! The real extractors for YouTube, against the mock in `tests/outside/youtube.py`.

use std::{
    fs,
    io::{BufRead, BufReader},
    path::PathBuf,
    process::{Child, Stdio},
};

use serde_json::{Value, json};
use vs_tests::{Node, Output, Tools, media::Clip, program};

use super::import;
use crate::browsing::household::{column, titles, write};

const CHANNEL: &str = "https://www.youtube.com/@physics";

/// The mock, and a library to import into.
struct YouTube {
    node: Node,
    dir: PathBuf,
    server: Child,
}

impl YouTube {
    fn start(site: &Value) -> Self {
        let node = Node::start(&[]);
        let dir = node.work_dir().join("youtube");
        fs::create_dir_all(&dir).expect("the folder is made");
        fs::copy(Clip::Tiny.path(), dir.join("video.mp4")).expect("the clip is copied");

        let mut command = program::bare("python3");
        command.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/outside/youtube.py")).arg(&dir);
        let server =
            command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("python3 runs");
        let mut youtube = Self { node, dir, server };

        let output = youtube.server.stdout.take().expect("it is piped");
        assert!(BufReader::new(output).lines().next().is_some(), "the mock has not started");
        youtube.set(site);
        youtube
    }

    fn tools(&self) -> &Tools {
        self.node.tools()
    }

    /// Changes the site, and forgets its requests.
    fn set(&self, site: &Value) {
        fs::write(self.dir.join("site.json"), site.to_string()).expect("the file is written");
        fs::write(self.dir.join("requests.log"), "").expect("the file is written");
    }

    /// Returns the rest of each logged request that begins with `kind`.
    fn requests(&self, kind: &str) -> Vec<String> {
        let log = fs::read_to_string(self.dir.join("requests.log")).expect("the log is readable");
        log.lines().filter_map(|line| Some(line.strip_prefix(kind)?.trim().to_owned())).collect()
    }

    fn import(&self, args: &[&str], options: &[&str]) -> Output {
        let config = self.dir.join("yt-dlp.conf").display().to_string();
        import(self.tools(), &[args, &["--", "--config-locations", &config], options].concat())
    }

    fn subtitle_languages(&self, title: &str) -> Vec<String> {
        let mut tracks =
            self.tools().show(title)["tracks"].as_array().expect("it has tracks").clone();
        tracks.retain(|track| track["kind"] == "subtitle");
        column(&tracks, "language")
    }
}

impl Drop for YouTube {
    fn drop(&mut self) {
        // Waiting closes its input, which ends it.
        drop(self.server.wait());
    }
}

fn id(number: usize) -> String {
    format!("video{number:06}")
}

/// Returns a channel with the videos `Talk 0`, `Talk 1` and so on.
fn channel(states: &[&str]) -> Value {
    let videos = states
        .iter()
        .enumerate()
        .map(|(at, state)| json!({ "id": id(at), "title": format!("Talk {at}"), "state": state }));
    json!({ "title": "Physics", "videos": Vec::from_iter(videos) })
}

fn address(number: usize) -> String {
    format!("https://www.youtube.com/watch?v={}", id(number))
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn videos_that_are_not_available_are_no_failure_and_come_once_they_are() {
    let youtube = YouTube::start(&channel(&["scheduled", "live", "private", "members", "public"]));

    youtube
        .import(&[CHANNEL], &["--break-on-existing"])
        .ok()
        .says(&["1 imported, 0 already in the library, 4 not available", "it is scheduled"]);
    assert_eq!(youtube.requests("media"), [id(4)]);
    youtube.import(&[&address(2)], &[]).exits_nonzero().says(&["Private video"]);

    youtube.set(&channel(&["public"; 5]));
    youtube.import(&[CHANNEL], &[]).ok().says(&["4 imported, 1 already"]);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn only_a_complete_list_succeeds_and_shows_what_is_gone() {
    let youtube = YouTube::start(&channel(&["public"; 3]));
    let gone = || titles(youtube.tools(), &["--filter", "tag=source-gone"]);
    youtube.import(&[CHANNEL], &[]).ok();

    let mut half = channel(&["public"; 3]);
    half["page_size"] = json!(1);
    half["incomplete"] = json!(true);
    youtube.set(&half);
    youtube.import(&[CHANNEL, "--refresh"], &[]).exits_nonzero().says(&["Incomplete data"]);
    for option in ["--no-warnings", "--color=always", "--extractor-retries=0"] {
        youtube
            .import(&[CHANNEL, "--refresh"], &[option])
            .exits_nonzero()
            .says(&["Incomplete data"]);
    }
    assert_eq!(gone(), [""; 0]);

    youtube.set(&channel(&["public"; 2]));
    youtube.import(&[CHANNEL, "--refresh"], &["--playlist-items", "1"]).ok();
    assert_eq!(gone(), [""; 0]);
    youtube.import(&[CHANNEL, "--refresh"], &[]).ok().says(&["no longer listed: 1 video"]);
    assert_eq!(gone(), ["Talk 2"]);

    youtube.set(&channel(&["public"; 3]));
    youtube.import(&[CHANNEL, "--refresh"], &[]).ok();
    assert_eq!(gone(), [""; 0]);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_video_whose_subtitles_fail_is_stored_and_completed_later() {
    let mut site = channel(&["public"]);
    site["videos"][0]["subtitles"] = json!(["de", "en"]);
    site["videos"][0]["subtitles_429"] = json!(["en"]);
    let youtube = YouTube::start(&site);
    youtube.import(&[CHANNEL], &[]).ok().says(&["1 imported", "use `--refresh` to retry"]);
    assert_eq!(youtube.subtitle_languages("Talk 0"), ["deu"]);

    site["videos"][0]["subtitles_429"] = json!([]);
    site["videos"][0]["license"] = json!("Creative Commons");
    youtube.set(&site);
    for _ in 0..2 {
        youtube.import(&[CHANNEL, "--refresh"], &[]).ok();
        assert_eq!(youtube.subtitle_languages("Talk 0"), ["deu", "eng"]);
    }
    assert_eq!(youtube.tools().show("Talk 0")["tags"]["license"], "Creative Commons");
    assert_eq!(youtube.requests("media"), [""; 0]);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_video_keeps_its_title_and_tags_and_gets_captions_or_the_named_languages() {
    let title = "Why Lost S01E02 works (2004)";
    let youtube = YouTube::start(&json!({ "videos": [
        { "id": id(0), "title": title, "spoken_language": "fr", "tags": ["essay"] },
        { "id": id(1), "title": "Heat", "subtitles": ["de", "en"] },
    ] }));

    youtube.import(&[&address(0)], &[]).ok();
    youtube.import(&[&address(1)], &["--sub-langs", "en"]).ok();

    let essay = youtube.tools().show(title);
    assert_eq!(essay["kind"], "clip");
    assert!(essay["tags"].to_string().contains("essay"), "{essay}");
    assert_eq!([title, "Heat"].map(|title| youtube.subtitle_languages(title)), [["fra"], ["eng"]]);
    assert_eq!(youtube.requests("subtitles").len(), 2);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_site_that_has_said_to_slow_down_gets_no_further_request() {
    for refusal in ["rate_limited", "bot_check"] {
        let youtube = YouTube::start(&channel(&["public", refusal, "public", "public", "public"]));

        youtube
            .import(&[CHANNEL, &address(4), "--pause", "1s"], &[])
            .exits(9)
            .says(&["1 failed, 3 not tried", "rate-limiting requests"]);
        assert_eq!(youtube.requests("media"), [id(0)]);
        assert!(!youtube.requests("watch").contains(&id(4)));
    }
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn rejected_cookies_are_a_failure() {
    let mut site = channel(&["public"]);
    site["rejects_cookies"] = json!(true);
    let youtube = YouTube::start(&site);
    let cookies = ["LOGIN_INFO", "SAPISID"]
        .map(|name| format!(".youtube.com\tTRUE\t/\tTRUE\t4102444800\t{name}\tx\n"));
    let file = write(
        youtube.tools(),
        "cookies.txt",
        format!("# Netscape HTTP Cookie File\n{}", cookies.concat()),
    );

    youtube
        .import(&[CHANNEL], &["--cookies", &file.display().to_string()])
        .exits_nonzero()
        .says(&["cookies are no longer valid"]);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_page_of_playlists_gives_playlists_and_a_table_of_subscriptions_its_channels() {
    let mut site = channel(&["public"; 3]);
    site["playlists"] = json!([
        { "id": "PLmechanics01", "title": "Mechanics", "videos": [id(1), id(0)] },
        { "id": "PLoptics00001", "title": "Optics", "videos": [id(1)] },
    ]);
    let youtube = YouTube::start(&site);
    let in_playlist = |name| column(&youtube.tools().items(&["playlist", "show", name]), "title");

    youtube.import(&[&format!("{CHANNEL}/playlists")], &[]).ok().says(&["2 imported"]);
    assert_eq!(in_playlist("Mechanics"), ["Talk 1", "Talk 0"]);
    assert_eq!(in_playlist("Optics"), ["Talk 1"]);

    let channel_id = "UCphysics000000000000000";
    let table = format!(
        "Channel Id,Channel Url,Channel Title\n{channel_id},http://www.youtube.com/channel/{channel_id},Physics\n"
    );
    let file = write(youtube.tools(), "subscriptions.csv", table).display().to_string();
    youtube.import(&["--from-file", &file], &[]).ok().says(&["1 imported, 2 already"]);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn the_options_that_the_guide_recommends_work_together() {
    let mut site = channel(&["public"]);
    site["videos"][0]["separate_tracks"] = json!(true);
    let youtube = YouTube::start(&site);
    let firefox = format!("firefox:{}", youtube.dir.display());
    let options = [
        "--cookies-from-browser",
        &firefox,
        "--sponsorblock-mark",
        "all",
        "-S",
        "res:720",
        "--limit-rate",
        "5M",
    ];

    youtube.import(&[CHANNEL], &options).ok().says(&["1 imported"]);
    assert_eq!(column(&youtube.tools().items(&["video", "mark", "Talk 0"]), "kind"), ["sponsor"]);

    youtube.import(&[CHANNEL, "--refresh"], &options).ok().says(&["1 already"]);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn subtitles_that_are_refused_for_three_videos_in_a_row_end_the_run() {
    let mut site = channel(&["public"; 4]);
    for at in 0..4 {
        site["videos"][at]["subtitles"] = json!(["en"]);
        site["videos"][at]["subtitles_429"] = json!(["en"]);
    }

    YouTube::start(&site).import(&[CHANNEL], &[]).exits(9).says(&["3 imported", "1 not tried"]);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn missing_helpers_are_named_before_the_first_download() {
    let youtube = YouTube::start(&channel(&["public"]));

    youtube
        .import(&[CHANNEL], &["--ffmpeg-location", "/nowhere"])
        .exits_nonzero()
        .says(&["cannot find ffmpeg", "1 not tried"]);
    assert_eq!(youtube.requests("media"), [""; 0]);

    youtube
        .import(&[CHANNEL], &["--no-js-runtimes"])
        .ok()
        .says(&["cannot find a JavaScript runtime"]);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_stream_that_its_list_does_not_mark_is_not_recorded() {
    let mut site = channel(&["live", "public"]);
    site["videos"][0]["is_marked_in_lists"] = json!(false);
    let youtube = YouTube::start(&site);

    youtube.import(&[CHANNEL], &[]).ok().says(&["1 imported", "its stream is running"]);
    assert_eq!(youtube.requests("media"), [id(1)]);
}
