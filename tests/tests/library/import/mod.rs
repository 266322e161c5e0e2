//! `vsctl import` with the real yt-dlp, against pages and feeds on loopback. `make import` runs these.

mod youtube;

use std::{
    collections::BTreeMap,
    fs,
    io::{BufRead, BufReader, Write},
    net::{TcpListener, TcpStream},
    path::Path,
    process::Command,
    sync::{Arc, Mutex},
    thread,
};

use serde_json::json;
use vs_core::sync::lock;
use vs_tests::{
    Node, Output, Tools,
    line::must,
    media::{Clip, ffmpeg::ffmpeg, numbered},
    program::{self, run},
    servers::script,
    wait::wait_for,
};

use crate::browsing::household::{column, titles, write};

/// A web site whose videos have other bytes at each request, as those of real sites often do.
#[derive(Clone)]
struct Site {
    url: String,
    files: Arc<Mutex<BTreeMap<String, Vec<u8>>>>,
    requests: Arc<Mutex<Vec<String>>>,
}

impl Site {
    fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let url = format!("http://{}", listener.local_addr().expect("it is bound"));
        let site = Self { url, files: Arc::default(), requests: Arc::default() };

        let server = site.clone();
        // yt-dlp hangs up once it has seen enough of a file.
        thread::spawn(move || {
            listener.incoming().flatten().for_each(|stream| drop(server.answer(&stream)))
        });
        site
    }

    fn answer(&self, mut stream: &TcpStream) -> std::io::Result<()> {
        let head: Vec<_> = BufReader::new(stream)
            .lines()
            .map_while(Result::ok)
            .take_while(|line| !line.is_empty())
            .collect();
        let path = head.first().and_then(|line| line.split(' ').nth(1)).unwrap_or_default();
        let path = path.split('?').next().unwrap_or_default();
        lock(&self.requests).push(path.to_owned());

        let Some(mut body) = lock(&self.files).get(path).cloned() else {
            return stream.write_all(b"HTTP/1.0 404 Not Found\r\n\r\n");
        };
        let kind = if path.ends_with(".mp4") { "video/mp4" } else { "text/html" };
        if path.ends_with(".mp4") {
            body.extend(
                [&b"\0\0\0\x10free"[..], &lock(&self.requests).len().to_be_bytes()].concat(),
            );
        }
        write!(
            stream,
            "HTTP/1.0 200 OK\r\ncontent-type: {kind}\r\ncontent-length: {}\r\n\r\n",
            body.len()
        )?;
        stream.write_all(&body)
    }

    fn put(&self, path: &str, bytes: impl Into<Vec<u8>>) {
        lock(&self.files).insert(path.to_owned(), bytes.into());
    }

    /// Serves a video whose bytes are its own, and never change.
    fn put_stable_video(&self, path: &str, number: u64, tools: &Tools) {
        let clip = numbered(Clip::Tiny, number, tools.home());
        self.put(path, fs::read(clip).expect("the clip is readable"));
    }

    /// Serves a page whose script gives these files to JW Player. Returns its URL.
    fn put_player(&self, path: &str, files: &[&str]) -> String {
        let playlist = files.iter().map(|file| json!({ "title": file, "file": file }));
        let setup = json!({ "playlist": Vec::from_iter(playlist) });
        self.put(
            path,
            format!(r#"<title>Course</title><script>jwplayer("a").setup({setup});</script>"#),
        );
        format!("{}{path}", self.url)
    }

    /// Serves a feed whose items link to these pages. Returns its URL.
    fn put_feed_of_pages(&self, pages: &[String]) -> String {
        let items =
            String::from_iter(pages.iter().map(|page| format!("<item><link>{page}</link></item>")));
        self.put(
            "/pages.xml",
            format!(r#"<rss version="2.0"><channel><title>Parts</title>{items}</channel></rss>"#),
        );
        format!("{}/pages.xml", self.url)
    }

    /// Serves `/feed.xml`, whose videos all have the same id and file name, and signatures that change. Returns its URL.
    fn put_feed(&self, titles: &[&str]) -> String {
        let mut items = String::new();
        for title in titles {
            self.put(
                &format!("/{title}/video.mp4"),
                fs::read(Clip::Tiny.path()).expect("the clip is readable"),
            );
            let url = format!("{}/{title}/video.mp4?sign={}", self.url, titles.len());
            items += &format!(
                r#"<item><title>{title}</title><guid>1</guid><enclosure url="{url}"/></item>"#
            );
        }
        self.put(
            "/feed.xml",
            format!(r#"<rss version="2.0"><channel><title>Physics</title>{items}</channel></rss>"#),
        );
        format!("{}/feed.xml", self.url)
    }
}

fn import_command(tools: &Tools, args: &[&str]) -> Command {
    let installed = run(&mut script(&["install", "yt-dlp"])).ok().out();
    let mut command = tools.command("vsctl");
    command.env(
        "PATH",
        format!("{}/bin:{}", installed.trim(), std::env::var("PATH").unwrap_or_default()),
    );
    command.arg("import").args(args);
    command
}

fn import(tools: &Tools, args: &[&str]) -> Output {
    run(&mut import_command(tools, args))
}

fn in_playlist(tools: &Tools) -> Vec<String> {
    column(&tools.items(&["playlist", "show", "Physics"]), "title")
}

/// How many videos or parts of videos are below a folder.
fn downloads_in(folder: &Path) -> usize {
    let count = |path: &Path| {
        if path.is_dir() {
            downloads_in(path)
        } else {
            usize::from(path.to_string_lossy().contains(".mp4"))
        }
    };
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| count(&entry.path())).sum()
}

#[test]
fn a_missing_yt_dlp_gets_a_hint_and_options_that_would_break_an_import_are_refused() {
    let node = Node::start(&[]);
    let without_programs = run(node
        .tools()
        .command("vsctl")
        .env("PATH", "/nowhere")
        .args(["import", "http://127.0.0.1/"]));
    without_programs.fails(13, "VS-E1301").says(&["yt-dlp is not installed", "pipx install"]);

    let with_archive =
        node.tools().vsctl(&["import", "http://127.0.0.1/", "--", "--download-archive=seen.txt"]);
    with_archive.fails(2, "VS-E0201").says(&["--archive FILE"]);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_page_gives_a_video_with_its_details_and_none_of_the_users_secrets() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let site = Site::start();
    let poster = tools.home().join("poster.png").display().to_string();
    ffmpeg(&["-f", "lavfi", "-i", "testsrc=s=64x36", "-frames:v", "1", &poster]);
    site.put("/poster.png", fs::read(poster).expect("it is readable"));
    site.put("/talk.mp4", fs::read(Clip::Tiny.path()).expect("it is readable"));
    site.put("/talk.vtt", "WEBVTT\n\n00:00.500 --> 00:02.000\nEntropy\n");
    site.put(
        "/talk",
        r#"<html><head><title>Heat</title><meta property="og:description" content="On heat"></head>
           <video poster="/poster.png"><source src="/talk.mp4"><track kind="subtitles" srclang="en" src="/talk.vtt"></video>"#,
    );

    let url = format!("{}/talk", site.url.replace("//", "//me:SECRET@"));
    import(tools, &[&url, "--dry-run"]).ok().says(&["fetch 1 of 1"]);
    assert_eq!(titles(tools, &[]), [""; 0]);
    import(tools, &[&url, "--folder", "Talks", "--", "--add-header", "Cookie:id=SECRET"])
        .ok()
        .says(&["1 imported"]);

    let shown = tools.show("@last");
    let kinds = column(shown["tracks"].as_array().expect("it has tracks"), "kind");
    assert_eq!(json!([shown["description"], shown["folder"]]), json!(["On heat", "Talks"]));
    assert!(["subtitle", "poster"].iter().all(|kind| kinds.iter().any(|it| it == kind)), "{shown}");
    assert!(!shown.to_string().contains("SECRET"), "{shown}");

    lock(&site.requests).clear();
    import(tools, &[&url]).ok().says(&["0 imported, 1 already"]);
    assert!(!lock(&site.requests).iter().any(|path| path == "/talk.mp4"));
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_feed_gives_only_what_is_new_and_never_what_was_removed() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let site = Site::start();
    let feed = site.put_feed(&["c", "b", "a", "gone"]);
    lock(&site.files).remove("/gone/video.mp4");

    import(tools, &[&feed]).fails(9, "VS-E0901").says(&[
        "3 imported",
        "1 failed",
        "HTTP Error 404",
    ]);
    assert_eq!(in_playlist(tools), ["c", "b", "a"]);
    assert_eq!(tools.show("a")["folder"], "Physics");

    must(tools, "rm a b");
    must(tools, "purge a --yes");
    must(tools, "folder rename Physics Waves");
    site.put_feed(&["e", "d", "c", "b", "a"]);
    import(tools, &[&feed]).ok().says(&["2 imported, 1 already", "skipped 2 videos"]);
    assert_eq!(tools.show("e")["folder"], "Waves");
    must(tools, "playlist rm Physics e");
    import(tools, &[&feed]).ok().says(&["0 imported, 3 already"]);
    assert_eq!(in_playlist(tools), ["d", "c"]);

    // A library that is restored from a backup has neither the trash nor what was purged.
    let backup = node.work_dir().join("backup").display().to_string();
    must(tools, &format!("backup create {backup}"));
    let new = Node::start(&[]);
    must(new.tools(), &format!("backup restore {backup}"));
    import(new.tools(), &[&feed]).ok().says(&["0 imported, 3 already"]);
    assert_eq!(new.tools().items(&["playlist", "ls"]).len(), 3);

    import(tools, &[&feed, "--again"]).ok();
    assert_eq!(in_playlist(tools), ["d", "c", "a"]);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_new_video_at_the_top_of_a_page_is_fetched_and_no_other() {
    let node = Node::start(&[]);
    let site = Site::start();
    let page = format!("{}/index.html", site.url);

    for names in [&["b", "a"][..], &["c", "b", "a"]] {
        let mut videos = String::from("<title>Week</title>");
        for name in names {
            site.put(
                &format!("/{name}.mp4/get"),
                fs::read(numbered(Clip::Tiny, name.as_bytes()[0].into(), node.tools().home()))
                    .expect("it is readable"),
            );
            videos += &format!(
                r#"<video><source type="video/mp4" src="/{name}.mp4/get?token=SECRET"></video>"#
            );
        }
        site.put("/index.html", videos);
        lock(&site.requests).clear();
        import(node.tools(), &[&page]).ok();
    }

    assert_eq!(
        Vec::from_iter(lock(&site.requests).iter().filter(|path| path.ends_with("/get"))),
        ["/c.mp4/get"]
    );
    assert_eq!(node.tools().items(&["playlist", "show", "Week"]).len(), 3);
    assert!(!json!(node.tools().ls(&[])).to_string().contains("SECRET"));
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn subscriptions_have_folders_and_no_line_is_an_option() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let site = Site::start();
    site.put("/old.mp4", fs::read(numbered(Clip::Tiny, 1, tools.home())).expect("it is readable"));
    let lines = format!(
        "# mine\n--version\n{} Science/Physics\n{}/old.mp4\n",
        site.put_feed(&["a"]),
        site.url
    );
    let [subscriptions, archive] =
        [("subscriptions.txt", lines.as_str()), ("archive.txt", "generic old\n")]
            .map(|(name, text)| write(tools, name, text).display().to_string());

    let output =
        import(tools, &["--from-file", &subscriptions, "--archive", &archive, "-o", "jsonl"]);
    assert_eq!(
        (output.code, column(&output.json_lines(), "status")),
        (9, vec!["failed".to_owned(), "imported".to_owned()])
    );
    output.exits(9).says(&["'--version' is not a valid URL"]);
    assert_eq!(column(&tools.ls(&[]), "folder"), ["Science/Physics"]);
    assert_eq!(fs::read_to_string(archive).expect("it is readable"), "generic old\n");
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_kill_at_any_moment_neither_loses_nor_doubles_a_video() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let site = Site::start();
    let all = ["a", "b", "c", "d", "e", "f", "g", "h"];
    let work_dir = tools.home().join("work");
    let args = [&site.put_feed(&all), "--work-dir", &work_dir.display().to_string()];

    // Each run is killed a little later after it has begun a download than the one before.
    for delay_ms in (0..).step_by(45) {
        if titles(tools, &[]).len() >= all.len() - 1 {
            break;
        }
        let requests = lock(&site.requests).len();
        let mut running = program::start(&mut import_command(tools, &args), None);
        let is_downloading = || {
            lock(&site.requests)[requests..]
                .windows(2)
                .any(|pair| pair[0] == pair[1] && pair[0].ends_with(".mp4"))
        };
        wait_for("a download", || (is_downloading() || !running.is_alive()).then_some(()));

        thread::sleep(std::time::Duration::from_millis(delay_ms));
        running.kill();
        assert!(downloads_in(&work_dir) <= 1);
    }

    import(tools, &args).ok();
    assert_eq!(titles(tools, &["--sort", "title"]), all);
    assert_eq!((in_playlist(tools), downloads_in(&work_dir)), (all.map(str::to_owned).to_vec(), 0));
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn videos_that_differ_only_in_their_query_are_all_fetched_and_once_only() {
    let node = Node::start(&[]);
    let site = Site::start();
    site.put("/video.mp4", fs::read(Clip::Tiny.path()).expect("the clip is readable"));

    for parameter in ["id", "lecture"] {
        for (day, summary) in [(1, "3 imported"), (2, "0 imported, 3 already")] {
            let items = [1, 2, 3].map(|number| {
                let url = format!(
                    "{}/video.mp4?{parameter}={number}&amp;auth=day{day}of{number}",
                    site.url
                );
                format!(
                    r#"<item><title>{parameter} {number}</title><enclosure url="{url}"/></item>"#
                )
            });
            let feed = format!(
                r#"<rss version="2.0"><channel><title>{parameter}</title>{}</channel></rss>"#,
                items.concat()
            );
            site.put(&format!("/{parameter}.xml"), feed);

            import(node.tools(), &[&format!("{}/{parameter}.xml", site.url)]).ok().says(&[summary]);
        }
    }

    let [first, second] = [6, 7].map(|number| format!("{}/video.mp4?n={number}", site.url));
    import(node.tools(), &[&first, &second]).ok().says(&["2 imported"]);
    assert_eq!(node.tools().ls(&[]).len(), 8);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_page_with_one_file_at_a_time_gives_each_of_its_videos() {
    let node = Node::start(&[]);
    let site = Site::start();
    site.put("/video.mp4", fs::read(Clip::Tiny.path()).expect("the clip is readable"));

    for (day, number, said) in [
        (1, 1, "1 imported"),
        (2, 1, "`auth` of video.mp4 has changed"),
        (3, 2, "1 imported"),
        (4, 2, "0 imported"),
    ] {
        site.put("/today", format!(r#"<title>Today</title><video src="/video.mp4?n={number}&amp;auth=day{day}"></video>"#));
        import(node.tools(), &[&format!("{}/today", site.url)]).ok().says(&[said]);
        assert_eq!(node.tools().ls(&[]).len(), number, "day {day}");
    }
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn each_file_of_a_players_playlist_is_fetched() {
    let node = Node::start(&[]);
    let site = Site::start();
    let files = ["/a/talk.m4v", "/b/talk.m4v", "/b/questions.m4v"];
    for (number, file) in (1..).zip(files) {
        site.put_stable_video(file, number, node.tools());
    }
    let page = site.put_player("/course", &files);

    import(node.tools(), &[&page]).ok().says(&["3 imported, 0 already"]);
    import(node.tools(), &[&page]).ok().says(&["0 imported, 3 already"]);

    // A feed shows only the page, whose files are seen once it is opened.
    for (number, file) in (4..).zip(["/c.m4v", "/d.m4v"]) {
        site.put_stable_video(file, number, node.tools());
    }
    let feed = site.put_feed_of_pages(&[site.put_player("/week", &["/c.m4v", "/d.m4v"])]);
    for summary in
        ["2 imported, 0 already in the library\n", "0 imported, 2 already in the library\n"]
    {
        import(node.tools(), &[&feed]).ok().says(&[summary]);
    }
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_page_that_describes_another_file_gives_that_too() {
    let node = Node::start(&[]);
    let site = Site::start();

    for (file, said) in [("a", "1 imported"), ("b", "1 imported"), ("b", "0 imported, 1 already")] {
        site.put(
            &format!("/{file}.mp4"),
            fs::read(Clip::Tiny.path()).expect("the clip is readable"),
        );
        let video = json!({
            "@context": "https://schema.org",
            "@type": "VideoObject",
            "contentUrl": format!("{}/{file}.mp4", site.url),
        });
        let script = format!(r#"<script type="application/ld+json">{video}</script>"#);
        site.put("/today", format!("<title>Half &#55357; an emoji</title>{script}"));

        import(node.tools(), &[&format!("{}/today", site.url)]).ok().says(&[said]);
    }
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_player_that_gets_another_file_gives_that_too_but_never_a_purged_one() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let site = Site::start();
    for (number, file) in (1..).zip(["/monday.m4v", "/tuesday.m4v", "/old.m4v", "/new.m4v"]) {
        site.put_stable_video(file, number, tools);
    }

    for (file, said) in [
        ("/monday.m4v?sig=1", "1 imported"),
        ("/monday.m4v?sig=2", "0 imported, 1 already"),
        ("/tuesday.m4v", "1 imported"),
    ] {
        import(tools, &[&site.put_player("/today", &[file])]).ok().says(&[said]);
    }

    import(tools, &[&site.put_player("/other", &["/old.m4v"])]).ok();
    must(tools, "purge @last --yes");
    let page = site.put_player("/other", &["/new.m4v", "/old.m4v"]);
    import(tools, &[&page]).ok().says(&["1 imported", "may have been purged"]);
    import(tools, &[&page, "--again"]).ok().says(&["1 imported, 1 already"]);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn pages_whose_files_differ_only_in_a_counter_give_a_video_each() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let site = Site::start();
    site.put("/video.mp4", fs::read(Clip::Tiny.path()).expect("the clip is readable"));
    let pages = [1, 2, 3, 4].map(|number| {
        let html = format!(r#"<title>Part {number}</title><video src="/video.mp4?n={number}">"#);
        site.put(&format!("/{number}"), html + "</video>");
        format!("{}/{number}", site.url)
    });
    import(tools, &[&pages[0], &pages[1]]).ok().says(&["2 imported"]);

    let feed = site.put_feed_of_pages(&pages[2..]);
    import(tools, &[&feed]).ok().says(&["2 imported, 0 already"]);
    import(tools, &[&feed]).ok().says(&["0 imported, 2 already"]);
}

#[test]
#[ignore = "needs yt-dlp; run by `make import`"]
fn a_file_under_two_addresses_is_known_under_both() {
    let node = Node::start(&[]);
    let site = Site::start();
    let urls = ["/first.m4v", "/second.m4v"].map(|path| {
        site.put_stable_video(path, 1, node.tools());
        format!("{}{path}", site.url)
    });

    for said in ["1 imported, 1 already", "0 imported, 2 already"] {
        import(node.tools(), &[&urls[0], &urls[1]]).ok().says(&[said]);
    }
}
