//! The gateway without a browser: JSON API, playlists, thumbnails, uploads, and who may use them.

use std::{
    collections::BTreeSet,
    io::{BufRead, BufReader},
    net::TcpListener,
    path::Path,
};

use serde_json::{Value, json};
use vs_core::hash::Hash;
use vs_tests::{
    Cluster, FirstStart, Node, http,
    media::{
        Clip,
        ffmpeg::{ffmpeg, frame_times, streams},
        numbered,
    },
    program::{bare, keys, run, run_with},
    random::Rng,
    sha256_of,
    storage::{Video, await_healthy, list_chunks},
    wait::wait_for,
};

use super::requests::{
    CLOCK, FORM, H264, Headers, PICTURE, TUS, TUS_BODY, attribute, await_video, base64,
    begin_request, expect, form, generate, get, location, padded, parsed, percent, read, store,
    string, text, tus_append, tus_create, tus_offset, write,
};

/// A media playlist with all that it names.
#[derive(PartialEq)]
struct Playlist {
    text: String,
    init: Vec<u8>,
    /// Seconds and bytes.
    pieces: Vec<(f64, Vec<u8>)>,
}

impl Playlist {
    fn fetch(node: &Node, video: &str, track: &str) -> Self {
        let master = text(&get(node, &format!("{video}/master.m3u8")));
        let uri =
            master.split(['\n', '"']).find(|part| part.starts_with(&format!("tracks/{track}/")));
        let url = format!("{video}/{}", uri.unwrap_or_else(|| panic!("no {track} in {master}")));

        let file = |name: &str| {
            let answer = get(node, &url.replace("index.m3u8", name));
            assert!([".m4s", ".mp4", ".vtt"].iter().any(|ending| name.ends_with(ending)), "{name}");
            assert!(
                answer.header("cache-control").is_some_and(|rule| rule.contains("immutable")),
                "{name}"
            );
            answer.body
        };

        let text = text(&get(node, &url));
        let init = text
            .lines()
            .filter(|line| line.starts_with("#EXT-X-MAP"))
            .flat_map(|line| file(attribute(line, "URI")))
            .collect();
        let piece = |(line, name): (&str, &str)| {
            Some((line.strip_prefix("#EXTINF:")?.strip_suffix(',')?.parse().ok()?, file(name)))
        };
        let pieces = text.lines().zip(text.lines().skip(1)).filter_map(piece).collect();
        Self { text, init, pieces }
    }

    fn joined(&self) -> Vec<u8> {
        self.init.iter().chain(self.pieces.iter().flat_map(|(_, bytes)| bytes)).copied().collect()
    }

    fn peak_bps(&self) -> f64 {
        let long = self.pieces.iter().filter(|(seconds, _)| *seconds >= 3.0);
        long.map(|(seconds, bytes)| bytes.len() as f64 * 8.0 / seconds).fold(0.0, f64::max)
    }
}

pub(super) fn assert_conforms(api: &Value, schema: &Value, value: &Value, place: &str) {
    // What may be null is one of its own schema and that of null.
    let schema = schema["anyOf"].get(usize::from(value.is_null())).unwrap_or(schema);
    let name = schema["$ref"].as_str().unwrap_or_default();
    let schema = name.strip_prefix('#').and_then(|name| api.pointer(name)).unwrap_or(schema);

    // An enum that is flattened into an object adds the keys of one of its variants.
    let variants = || schema["anyOf"].as_array().into_iter().flatten().chain([schema]);
    let schema_of = |key: &str| {
        variants().find_map(|variant| variant["properties"].get(key)).unwrap_or(&Value::Null)
    };

    let kind = match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(number) if number.is_f64() => "number",
        Value::Number(_) => "integer",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    };
    assert!(schema["type"].to_string().contains(kind), "{place} is {value}, described as {schema}");

    value
        .as_array()
        .into_iter()
        .flatten()
        .for_each(|item| assert_conforms(api, &schema["items"], item, place));
    if schema["properties"].is_object() {
        let required = schema["required"].as_array().into_iter().flatten();
        let missing: Vec<_> = required.filter(|key| value.get(string(key)).is_none()).collect();
        assert!(missing.is_empty(), "{place} has no {missing:?}");
        for key in keys(value) {
            assert_conforms(api, schema_of(key), &value[key], &format!("{place}.{key}"));
        }
    }
}

/// Method, path and description of each route.
pub(super) fn routes(api: &Value) -> Vec<(String, &str, &Value)> {
    let paths = api["paths"].as_object().expect("there are paths").iter();
    paths
        .flat_map(|(path, all)| {
            keys(all)
                .into_iter()
                .map(move |method| (method.to_uppercase(), path.as_str(), &all[method]))
        })
        .collect()
}

/// A body that a route of JSON accepts. `None` if it needs accounts, or an upload that is open.
fn sample_body(node: &Node, method: &str, path: &str) -> Option<Vec<u8>> {
    let json = match (method, path) {
        (_, "/folders/viewers" | "/videos/{id}/viewers" | "/uploads/{id}/finish") => return None,
        (_, "/uploads/{id}/tail") => return None,
        ("POST", "/videos/{id}/exposures") => r#"{"ids":[]}"#,
        // These need a publisher, and answer like the other routes of a stream.
        (_, "/streams/{id}/break" | "/streams/{id}/resume") => return None,
        (_, "/videos/{id}/replace") => {
            let corrected = node.tools().upload(&Clip::Short.path(), &[]).id;
            return Some(format!(r#"{{"source":"{corrected}"}}"#).into());
        }
        // `security/aliases.rs` calls the aliases.
        _ if ["/auth/", "/.well-known/", "/api/"].iter().any(|start| path.starts_with(start)) => {
            return None;
        }
        // `admin.rs` compares these with the file, on a cluster with accounts.
        _ if ["/nodes/", "/jobs/", "/accounts", "/groups", "/shares", "/redundancy/policy"]
            .iter()
            .any(|start| path.starts_with(start)) =>
        {
            return None;
        }
        (_, "/videos/{id}/redundancy") => r#"{"redundancy":"auto"}"#,
        (_, "/videos/{id}/poster") => return Some(get(node, "/videos/Film/thumbnail").body),
        (_, "/videos/{id}/tracks") => {
            let poster = get(node, "/videos/Film/thumbnail").body;
            let boundary = FORM.1.rsplit('=').next()?;
            let head =
                format!("--{boundary}\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n");
            let end = format!("\r\n--{boundary}--\r\n");
            return Some([head.as_bytes(), &poster, end.as_bytes()].concat());
        }
        (_, "/videos/{id}/clips") => r#"{"from_ms":0,"to_ms":500}"#,
        (_, "/videos/{id}/marks") => r#"{"items":[{"kind":"intro","start_ms":0,"end_ms":300}]}"#,
        (_, "/upload/plan") => r#"{"files":[{"path":"a.mp4","bytes":1}]}"#,
        (_, "/upload/cards") => r#"{"folder":"","videos":[],"others":[]}"#,
        (_, "/upload/packs") => {
            r#"{"folder":"","videos":[],"has_previews":false,"files":[{"path":"a","bytes":1,"modified_ms":0}]}"#
        }
        (_, "/upload/albums") => r#"{"folders":{}}"#,
        (_, "/dates") => r#"{"videos":["Film"],"set":"1966-08"}"#,
        (_, "/skips") => r#"{"kinds":["intro"]}"#,
        ("PATCH", "/playlists/{id}") => r#"{"viewers":null}"#,
        (_, "/playlists/{id}/videos") => r#"{"videos":["Film"]}"#,
        (_, "/folders/move") => r#"{"videos":["Film"],"folder":"Shows/New"}"#,
        (_, "/folders/rename") => r#"{"from":"Shows","to":"Series"}"#,
        ("PUT", _) => r#"{"position_ms":500}"#,
        ("PATCH", "/streams/{id}") => r#"{"grace_ms":60000}"#,
        ("PATCH", "/languages") => r#"{"audio":"de"}"#,
        ("PATCH", "/videos/{id}/messages") => r#"{"mute":"ben"}"#,
        ("PATCH", _) => r#"{"description":"new"}"#,
        _ => "",
    };
    Some(json.into())
}

/// One route deletes its playlist, so each gets its own.
fn with_new_playlist(node: &Node, url: &str) -> String {
    if !url.starts_with("/playlists/") {
        return url.to_owned();
    }
    let name = node.tools().items(&["playlist", "ls"]).len().to_string();
    node.tools().vsctl(&["playlist", "create", &name, "Film"]).ok();
    url.replace("{id}", &name).replace("{name}", "Film")
}

/// Some routes end their stream or their channel, so each gets its own.
fn with_new_stream(node: &Node, url: &str) -> String {
    if url.starts_with("/channels") {
        let name = format!("Room{}", node.tools().items(&["live", "channel", "ls"]).len());
        node.tools().vsctl(&["live", "channel", "add", &name]).ok();
        return url.replace("{id}", &name);
    }
    if !url.starts_with("/streams") {
        return url.to_owned();
    }
    let stream = parsed(&expect(201, node, "POST", "/streams", &[], br#"{"title":"Wedding"}"#));
    url.replace("{id}", stream["video_id"].as_str().expect("it has an id"))
}

#[test]
fn answers_have_the_keys_of_the_openapi_file_and_of_vsctl() {
    let node = Node::start(&[]);
    let file = read(&generate(
        &node,
        "a.mkv",
        &format!("{PICTURE} -f lavfi -i sine=r=48000 -t 1 {H264} -c:a ac3"),
    ));
    let upload = location(&expect(202, &node, "POST", "/upload", &[FORM], &form("Film", &file)));
    let video = await_video(&node, &upload, &file);
    expect(200, &node, "PATCH", &video, &[], br#"{"series":"Coast","folder":"Shows"}"#);
    expect(201, &node, "POST", &format!("{video}/messages"), &[], br#"{"text":"Hello"}"#);
    let api = parsed(&get(&node, "/openapi.json"));
    wait_for("a job to list", || {
        (parsed(&get(&node, "/jobs"))["items"][0]["state"] == "done").then_some(())
    });

    for (method, path, route) in routes(&api) {
        let Some(schema) = route.pointer("/responses/200/content/application~1json/schema") else {
            continue;
        };
        let url = path.replace("/videos/{id}", &video).replace("/uploads/{id}", &upload);
        if path.ends_with("/restore") {
            expect(200, &node, "DELETE", &video, &[], &[]);
        }
        let Some(body) = sample_body(&node, &method, path) else { continue };
        let url = url.replace(
            "/oembed",
            &format!("/oembed?url=http://{}{}", node.addr(), video.replace("videos", "watch")),
        );
        let url = with_new_playlist(&node, &url);
        let url = url.replace("/series/{name}", "/series/Coast").replace("{name}", "recent");
        let url = with_new_stream(&node, &url.replace("{number}", "1"));
        let headers = if path.ends_with("/tracks") { &[FORM][..] } else { &[] };
        assert_conforms(
            &api,
            schema,
            &parsed(&expect(200, &node, &method, &url, headers, &body)),
            path,
        );
        if path.ends_with("/poster") {
            node.tools().vsctl(&["track", "rm", "Film", "poster", "--yes"]).ok();
        }
        if method == "DELETE" && !path.starts_with("/playlists") {
            expect(200, &node, "POST", &format!("{video}/restore"), &[], &[]);
        }
    }

    // The gateway and vsctl use the same keys.
    let row_keys = |value: Value| -> BTreeSet<_> {
        keys(value.pointer("/items/0").unwrap_or(&value))
            .into_iter()
            .filter(|key| !key.ends_with("_url"))
            .map(str::to_owned)
            .collect()
    };
    for (url, command) in [
        ("/videos", "ls"),
        (&video, "show Film"),
        ("/streams", "live ls"),
        ("/playlists", "playlist ls"),
        ("/nodes", "node ls"),
        ("/cluster/status", "cluster status"),
        ("/redundancy", "redundancy ls"),
        ("/redundancy/efficiency", "redundancy efficiency"),
        ("/jobs", "job ls --all"),
        (&upload, "session ls --all"),
    ] {
        let printed = node
            .tools()
            .vsctl(&command.split(' ').chain(["-o", "json"]).collect::<Vec<_>>())
            .ok()
            .json();
        assert_eq!(row_keys(parsed(&get(&node, url))), row_keys(printed), "{url}");
    }

    for (status, method, url) in [
        (404, "GET", "/videos/none"),
        (404, "GET", "/none"),
        (404, "GET", "/uploads/none"),
        (405, "PUT", "/videos"),
        (405, "POST", "/readyz"),
        (400, "GET", "/videos?sort=none"),
        (400, "GET", "/videos?filter=none"),
        (400, "GET", "/videos?limit=1001"),
        (400, "GET", "/videos?page_token=%00"),
        (400, "GET", "/videos/%FF"),
        (400, "PATCH", &video),
        (400, "POST", "/upload"),
        (412, "POST", "/uploads"),
    ] {
        let answer = expect(status, &node, method, url, &[], &[]);
        assert_eq!(answer.header("content-type"), Some("application/problem+json"), "{url}");
        assert_conforms(&api, &api["components"]["schemas"]["Problem"], &parsed(&answer), url);
    }

    let problem = parsed(&expect(400, &node, "GET", "/videos?limit=many", &[], &[]));
    assert!(string(&problem["detail"]).starts_with("limit: "), "{problem}");

    let problem = parsed(&expect(404, &node, "GET", "/videos/none", &[], &[]));
    node.tools().vsctl(&["show", "none"]).fails(5, &string(&problem["code"]));
}

#[test]
fn videos_are_listed_edited_counted_and_read_in_ranges() {
    let node = Node::start(&[]);
    let files = [1, 2, 3].map(|no| write(&node, &format!("{no}.mp4"), &padded(no << 20)));
    let [_, cat, ant] = [(0, "Bee"), (1, "Cat"), (2, "Ant")]
        .map(|(at, title)| store(&node, &files[at], &["--title", title, "--tag", "old"]));
    let titles = |query: &str| {
        let mut titles = Vec::new();
        let mut from = String::new();
        loop {
            let page = parsed(&get(&node, &format!("/videos?limit=2&{query}{from}")));
            titles.extend(
                page["items"]
                    .as_array()
                    .into_iter()
                    .flatten()
                    .take(2)
                    .map(|video| string(&video["title"])),
            );
            let Some(next) = page["next"].as_str() else { return titles.join(" ") };
            from = format!("&page_token={}", percent(next));
        }
    };
    assert_eq!(
        ["sort=recent", "sort=title", "sort=-title", "q=bee"].map(titles),
        ["Ant Cat Bee", "Ant Bee Cat", "Cat Bee Ant", "Bee"]
    );

    let mut events = BufReader::new(begin_request(&node, "GET /events", &[], 0, &[]))
        .lines()
        .map_while(Result::ok)
        .take(1_000);
    let mut kinds = BTreeSet::new();
    while kinds.len() < 5 {
        kinds
            .extend(events.next().expect("events come").strip_prefix("event: ").map(str::to_owned));
    }
    assert_eq!(Vec::from_iter(kinds), ["cluster", "jobs", "nodes", "repair", "videos"]);
    let revision = &parsed(&get(&node, &cat))["revision"];
    let edit =
        json!({ "title": "Dog", "tags": { "old": null, "legs": "4" }, "if_revision": revision });
    expect(200, &node, "PATCH", &cat, &[], edit.to_string().as_bytes());
    expect(409, &node, "PATCH", &cat, &[], edit.to_string().replace("Dog", "Eel").as_bytes());
    assert!(events.any(|line| line.contains("\"Dog\"")));
    assert_eq!(["filter=tag=legs=4", "filter=tag=old"].map(titles), ["Dog", "Ant Bee"]);

    expect(200, &node, "POST", &format!("{cat}/views"), &[], &[]);
    let views = wait_for("the view", || {
        Some(parsed(&get(&node, &format!("{cat}/views")))).filter(|views| views["views"] == 1)
    });
    assert!(views["last_viewed_at"].is_string(), "{views}");
    assert!(titles("sort=popular").starts_with("Dog"));

    let file = read(&files[2]);
    let stream = format!("{ant}/stream");
    let end = file.len();
    let mut served = 0;
    for (asked, range) in [
        ("0-0", 0..1),
        ("9-2999999", 9..3_000_000),
        ("-7", end - 7..end),
        ("2097152-", 2 << 20..end),
        ("5-99999999", 5..end),
    ] {
        let part = expect(206, &node, "GET", &stream, &[("range", &format!("bytes={asked}"))], &[]);
        assert_eq!(
            part.header("content-range"),
            Some(&*format!("bytes {}-{}/{end}", range.start, range.end - 1))
        );
        served += range.len();
        assert!(part.body == file[range], "{asked}");
    }
    assert_eq!(parsed(&get(&node, &format!("{ant}/views")))["served_bytes"], served);
    expect(416, &node, "GET", &stream, &[("range", &format!("bytes={end}-"))], &[]);
    expect(200, &node, "GET", &stream, &[("range", "bytes=0-0"), ("if-range", "\"other\"")], &[]);

    expect(200, &node, "DELETE", &ant, &[], &[]);
    expect(404, &node, "GET", &stream, &[], &[]);
    assert_eq!(["sort=title", "filter=status=trashed"].map(titles), ["Bee Dog", "Ant"]);
    expect(200, &node, "POST", &format!("{ant}/restore"), &[], &[]);
    assert!(get(&node, &stream).body == file);
}

#[test]
fn playlists_describe_what_is_served() {
    let node = Node::start(&[]);
    let cues = write(&node, "cues.srt", b"1\n00:00:05,000 --> 00:00:07,000\nHello\n");
    let args = format!(
        "{PICTURE},noise=alls=60:allf=t:enable='between(t,4,8)' -f lavfi -i sine -i {} -t 24 \
         {H264} -c:a aac -c:s srt -force_key_frames 0,2,4,6,8,16,18,20,22 -map 0 -map 1 -map 1 \
         -map 2 -map 2 -metadata:s:a:0 language=eng -metadata:s:a:1 language=ger -metadata:s:s:0 \
         language=eng -metadata:s:s:1 language=fre",
        cues.display()
    );
    let video = store(&node, &generate(&node, "film.mkv", &args), &[]);

    let master = text(&get(&node, &format!("{video}/master.m3u8")));
    assert!(master.contains("#EXT-X-INDEPENDENT-SEGMENTS\n"), "{master}");
    let variant = master
        .lines()
        .find(|line| line.starts_with("#EXT-X-STREAM-INF"))
        .expect("there is a variant");
    for (kind, other) in [("AUDIO", "de"), ("SUBTITLES", "fr")] {
        let group = master.lines().filter(|line| line.contains(&format!("TYPE={kind}")));
        let group: Vec<_> = group
            .map(|line| ["GROUP-ID", "LANGUAGE", "DEFAULT"].map(|name| attribute(line, name)))
            .collect();
        assert_eq!(
            group,
            [[attribute(variant, kind), "en", "YES"], [attribute(variant, kind), other, "NO"]]
        );
    }

    let lists = ["v0", "a0", "a1", "s0", "s1"].map(|track| Playlist::fetch(&node, &video, track));
    for Playlist { text, pieces, .. } in &lists {
        assert!(
            ["TARGETDURATION:8\n", "PLAYLIST-TYPE:VOD\n", "ENDLIST\n"]
                .iter()
                .all(|tag| text.contains(tag)),
            "{text}"
        );
        assert!((pieces.iter().map(|piece| piece.0).sum::<f64>() - 24.0).abs() < 0.3, "{text}");
    }

    let [picture, audio, _, subtitles, _] = &lists;
    assert_eq!(
        picture.pieces.iter().map(|piece| piece.0.round()).collect::<Vec<_>>(),
        [4.0, 4.0, 8.0, 4.0, 4.0]
    );
    for (seconds, bytes) in &picture.pieces {
        let frames = grey(&[&picture.init[..], bytes].concat(), "null").len();
        assert!(
            (frames as f64 - seconds * 10.0).abs() < 0.5,
            "a piece of {seconds} s alone has {frames} frames"
        );
    }

    let level = streams(&write(&node, "v0.mp4", &picture.joined()))[0]["level"]
        .as_u64()
        .expect("it has a level");
    assert_eq!(attribute(variant, "CODECS"), format!("avc1.6400{level:02x},mp4a.40.2"));
    let told = attribute(variant, "BANDWIDTH").parse::<f64>().expect("a number");
    let peak = picture.peak_bps() + audio.peak_bps();
    assert!((0.99..1.02).contains(&(told / peak)), "{told} is not the peak {peak}");

    for (at, (_, bytes)) in subtitles.pieces.iter().enumerate() {
        let cues = String::from_utf8_lossy(bytes);
        assert!(
            cues.starts_with("WEBVTT\nX-TIMESTAMP-MAP=") && cues.contains("Hello") == (at < 2),
            "{at}: {cues}"
        );
    }

    for name in ["master.m3u8", "manifest.mpd"] {
        let args = "-v error -select_streams v -count_packets -show_streams -of json".split(' ');
        let probed =
            run(bare("ffprobe").args(args).arg(format!("http://{}{video}/{name}", node.addr())))
                .ok()
                .json();
        assert_eq!(probed["streams"][0]["nb_read_packets"], "240", "{name}");
    }
}

fn begins_with_empty_edit(mp4: &[u8]) -> bool {
    let list = mp4.windows(24).take(2_000).find(|bytes| bytes.starts_with(b"elst"));
    list.is_some_and(|list| list[16 + 4 * usize::from(list[4])..][..4] == [0xff; 4])
}

#[test]
fn empty_edits_are_patched_at_unchanged_length_and_sync() {
    let node = Node::start(&[]);
    for (name, late_picture, late_audio) in
        [("a.mkv", 0.5, 0.0), ("b.flv", 0.5, 0.0), ("c.mkv", 0.0, 0.5)]
    {
        let inputs =
            format!("-itsoffset {late_picture} {PICTURE} -itsoffset {late_audio} -f lavfi -i sine");
        let path = generate(&node, name, &format!("{inputs} -t 9 {H264} -g 20 -c:a aac"));
        let id = node.tools().upload(&path, &[]).id;

        let mut had_one = false;
        let [picture, audio] = ["v0", "a0"].map(|track| {
            let stored = read(&node.tools().download_track(&id, track));
            let served = Playlist::fetch(&node, &format!("/videos/{id}"), track).joined();
            had_one |= begins_with_empty_edit(&stored);
            assert!(
                !begins_with_empty_edit(&served) && served.len() == stored.len(),
                "{name} {track}"
            );
            frame_times(&write(&node, "served.mp4", &served))
        });
        assert!(had_one, "{name} has nothing to patch");

        let off = picture[0] - audio[0] - (late_picture - late_audio);
        assert!(off.abs() < 0.04, "{name}: the picture is {off} s late");
        assert!(
            picture.windows(2).all(|pair| (pair[1] - pair[0] - 0.1).abs() < 0.002),
            "{name}: {picture:?}"
        );
    }
}

/// The mean brightness of each frame, after a filter.
fn grey(media: &[u8], filter: &str) -> Vec<u8> {
    let args = format!(
        "-v error -i - -vf {filter},scale=1:1,format=gray -fps_mode passthrough -f rawvideo -"
    );
    run_with(bare("ffmpeg").args(args.split(' ')), media).ok().into_inner().stdout
}

#[track_caller]
fn assert_tiles(node: &Node, video: &str, source: &Path) {
    let frames = grey(&read(source), "null");
    let url = string(&parsed(&get(node, &format!("{video}/manifest")))["storyboard_url"]);
    let board = text(&get(node, &url));
    assert!(board.contains("\n1.jpg#"), "{board}");
    for cue in board.split("\n\n").skip(1) {
        let (strip, area) =
            cue.lines().nth(1).and_then(|line| line.split_once("#xywh=")).expect("it names a tile");
        let [x, y, width, height] = area.split(',').collect::<Vec<_>>()[..] else {
            panic!("{cue}")
        };
        let shown = grey(
            &get(node, &url.replace("storyboard.vtt", strip)).body,
            &format!("crop={width}:{height}:{x}:{y}"),
        )[0];
        let wanted =
            frames[cue[6..10].replace('.', "").parse::<usize>().expect("tenths of a second")];
        assert!(shown.abs_diff(wanted) < 5, "{cue}: {shown} instead of {wanted}");
    }
}

#[test]
fn a_film_with_open_gops_has_a_storyboard() {
    let node = Node::start(&[]);
    let source = generate(
        &node,
        "open.mkv",
        &format!("{CLOCK} -t 50 {H264} -x264-params open-gop=1:keyint=24:b-adapt=0"),
    );
    assert_tiles(&node, &store(&node, &source, &[]), &source);
}

#[test]
fn posters_and_storyboard_tiles_show_the_right_times() {
    let node = Node::start(&[]);
    let source = generate(&node, "clock.mkv", &format!("{CLOCK} -t 50 {H264} -g 20"));
    let video = store(&node, &source, &[]);
    let poster = |video: &str| get(&node, &format!("{video}/thumbnail")).body;
    assert!(grey(&poster(&video), "null")[0] > 245);
    assert_tiles(&node, &video, &source);
    let short = store(&node, &generate(&node, "short.mp4", &format!("{CLOCK} -t 0.5 {H264}")), &[]);
    assert!(grey(&poster(&short), "null")[0] < 5);
    let sidecar = generate(
        &node,
        "own-poster.png",
        "-f lavfi -i color=0xff0000:s=64x36,format=rgb24 -frames:v 1",
    );
    let own = store(&node, &generate(&node, "own.mp4", &format!("{CLOCK} -t 2 {H264}")), &[]);
    assert_eq!(poster(&own), read(&sidecar));
    let drawn =
        node.tools().vsctl(&["ls", "--posters", "-o", "table", "--color", "always"]).ok().out();
    assert_eq!(drawn.matches('▀').count(), 3 * 32 * 9, "{drawn}");
    assert!((250..=255).any(|red| drawn.contains(&format!("[38;2;{red};0;0;"))), "{drawn:?}");
}

#[test]
fn tus_checks_terminates_and_resumes_after_a_kill() {
    const STEP: usize = 1_000_003;
    let mut node = Node::start(&[]);
    let file = padded(4 << 20);
    assert_eq!(
        expect(204, &node, "OPTIONS", "/uploads", &[], &[]).header("tus-extension"),
        Some("creation,termination,checksum")
    );
    let upload =
        tus_create(&node, file.len(), &[("filename", "a.mp4"), ("title", "Été"), ("tags", "a=b")]);
    let checksum = format!("sha256 {}", base64(&Hash::of(&file[..STEP]).0));
    tus_append(460, &node, &upload, 0, &[("upload-checksum", &checksum)], &file[1..STEP]);
    tus_append(400, &node, &upload, 0, &[("upload-checksum", "md4 AAAA")], b"x");
    tus_append(204, &node, &upload, 0, &[("upload-checksum", &checksum)], &file[..STEP]);
    tus_append(409, &node, &upload, 0, &[], b"x");
    let send_part = |node: &Node, from: usize| {
        let headers = [TUS, TUS_BODY, ("upload-offset", &from.to_string())];
        let stream = begin_request(
            node,
            &format!("PATCH {upload}"),
            &headers,
            file.len() - from,
            &file[from..][..STEP],
        );
        wait_for("the bytes to arrive", || {
            (node.spool_bytes() >= (from + STEP) as u64).then_some(())
        });
        stream
    };
    drop(send_part(&node, STEP));
    wait_for("the broken request to count", || {
        (tus_offset(&node, &upload) == 2 * STEP).then_some(())
    });
    let _open = send_part(&node, 2 * STEP);
    node.kill();
    node.restart();
    node.tools().await_available();
    let offset = tus_offset(&node, &upload);
    assert!((2 * STEP..=3 * STEP).contains(&offset), "{offset}");
    tus_append(204, &node, &upload, offset, &[], &file[offset..]);
    let video = parsed(&get(&node, &await_video(&node, &upload, &file)));
    assert_eq!(json!([video["title"], video["tags"]]), json!(["Été", { "a": "b" }]));
    assert_eq!(tus_offset(&node, &upload), file.len());

    let unwanted = tus_create(&node, 10, &[("filename", "b.mp4")]);
    tus_append(
        204,
        &node,
        &unwanted,
        0,
        &[("upload-checksum", "sha1 qZk+NkcGgWq6PiVxeFDCbJzQ2J0=")],
        b"abc",
    );
    tus_append(400, &node, &unwanted, 3, &[], b"more than it has");
    expect(204, &node, "DELETE", &unwanted, &[TUS], &[]);
    expect(410, &node, "HEAD", &unwanted, &[TUS], &[]);
    node.await_clean();
}

#[test]
fn a_form_with_a_rejected_file_gets_422_with_its_session() {
    let answer =
        expect(422, &Node::start(&[]), "POST", "/upload", &[FORM], &form("Tiny", b"hello"));
    assert_eq!(parsed(&answer)["state"], "rejected");
    assert_eq!(parsed(&answer)["durable_bytes"], 5);
}

#[test]
fn a_large_form_is_stored_whole_or_not_at_all_and_the_cache_stays_bounded() {
    let node = Node::start(&["gateway.cache=16MiB"]);
    let file = padded(50_000_000);
    let body = form("Large", &file);
    let cut = begin_request(&node, "POST /upload", &[FORM], body.len(), &body[..3 << 20]);
    wait_for("bytes in the spool", || (node.spool_bytes() > 1 << 20).then_some(()));
    drop(cut);
    node.await_clean();
    expect(400, &node, "POST", "/upload", &[FORM], &body[..1 << 20]);
    let video = await_video(
        &node,
        &location(&expect(202, &node, "POST", "/upload", &[FORM], &body)),
        &file,
    );
    assert_eq!(node.tools().ls(&[]).len(), 1);
    node.await_clean();

    let metric = |name: &str| node.metrics()[&format!("vsd_gateway_{name}")];
    let fetched_for = |range| {
        let before = metric("fetched_bytes_total");
        expect(206, &node, "GET", &format!("{video}/stream"), &[("range", range)], &[]);
        metric("fetched_bytes_total") - before
    };
    let again = fetched_for("bytes=1-");
    assert!(
        again >= f64::from(50_000_000 - (16 << 20)),
        "a cache of 16 MiB lacked only {again} bytes of 50 MB"
    );
    assert!(metric("cache_bytes") <= f64::from(16 << 20));
    assert!(fetched_for("bytes=-100") <= 100.0, "what was just read needs no whole chunk");
}

#[test]
fn every_route_refuses_foreign_hosts_and_origins() {
    let node = Node::start(&[]);
    let api = parsed(&get(&node, "/openapi.json"));
    let mut open = Vec::new();

    // Prometheus and load balancers reach these by any name, and they name no video.
    let probes = ["/metrics", "/actuator/prometheus", "/ping", "/livez", "/readyz"];
    for (method, path, _) in routes(&api).into_iter().filter(|(_, path, _)| !probes.contains(path))
    {
        for header in [
            ("host", "other.test"),
            ("host", "localhost.other.test"),
            ("host", "127.0.0.1.other.test:7400"),
            ("host", ""),
            ("origin", "http://other.test"),
            ("origin", "null"),
            ("origin", "http://127.0.0.1:1"),
        ] {
            // A player in the sandboxed frame of another site needs the scripts, which tell of no video.
            let is_asset = path.starts_with("/assets/");
            if is_asset && header.0 == "origin" {
                continue;
            }
            let answer =
                http::ask(node.addr(), &method, &path.replace(['{', '}'], ""), &[header, TUS], &[])
                    .expect("it answers");
            assert!(
                is_asset || answer.header("access-control-allow-origin").is_none(),
                "{path} {header:?}"
            );
            open.extend(
                (answer.status != 403)
                    .then(|| format!("{method} {path} {header:?}: {}", answer.status)),
            );
        }
    }

    assert!(open.is_empty(), "{open:#?}");
}

#[test]
fn configured_sites_reach_the_gateway_but_neither_grpc_nor_chunks() {
    let node =
        Node::start(&["gateway.hosts=films.test", "gateway.cors_origins=https://friend.test"]);
    let friend = ("origin", "https://friend.test");

    for host in ["localhost:7400", "[::1]:7400", "FILMS.test", node.addr()] {
        let answer = expect(
            200,
            &node,
            "GET",
            "/videos",
            &[("host", host), ("origin", &format!("http://{host}"))],
            &[],
        );
        assert_eq!(answer.header("access-control-allow-origin"), None);
    }

    for (status, method) in [(200, "GET"), (204, "OPTIONS")] {
        let preflight = ("access-control-request-method", "PATCH");
        let answer = expect(status, &node, method, "/videos", &[friend, preflight], &[]);
        assert_eq!(answer.header("access-control-allow-origin"), Some(friend.1));
        expect(403, &node, method, "/videos", &[("origin", "http://friend.test"), preflight], &[]);
    }

    let asset = &parsed(&get(&node, &store(&node, &Clip::Short.path(), &[])))["asset"];
    let chunk = format!("/chunk/{asset}/{}", sha256_of(b"chunk"));
    let index = ("vs-index", "0");
    let call = "/vs.v1.Meta/ListVideos";
    let grpc = ("content-type", "application/grpc");
    for (status, origin) in [(404, friend), (403, ("origin", "http://other.test"))] {
        expect(status, &node, "POST", call, &[grpc, origin], &[0; 5]);
        expect(403, &node, "PUT", &chunk, &[index, origin], b"chunk");
    }

    expect(200, &node, "POST", call, &[grpc], &[0; 5]);
    expect(201, &node, "PUT", &chunk, &[index], b"chunk");
}

/// Text that would break out of an element, an attribute, a header or a line. The last three parts
/// have controls.
fn hostile(rng: &mut Rng, has_controls: bool) -> String {
    let parts = [
        "<zq>",
        "\"zq=\"",
        "</title><zq ",
        "</textarea><zq>",
        "&zq;",
        "]]>",
        "../",
        "\\",
        "%0d%0a",
        "é😀",
        "';",
        "\r\nzq: 1\r\n",
        "\n#EXT-ZQ\n",
        "\u{1b}[2J",
    ];
    let count = parts.len() - if has_controls { 0 } else { 3 };
    (0..3).fold("x".to_owned(), |text, _| text + parts[rng.index(count)]) + "\"zq<zq"
}

#[track_caller]
fn assert_escaped(node: &Node, method: &str, path: &str, headers: Headers<'_>, body: &[u8]) {
    let answer =
        http::ask(node.addr(), method, path, &[&[("accept", "text/html")], headers].concat(), body)
            .expect("it answers");
    let text = text(&answer);
    let kind = answer.header("content-type").unwrap_or_default();

    assert!(answer.status < 500 && answer.header("zq").is_none(), "{path} {headers:?}: {text}");
    assert_eq!(answer.header("x-content-type-options"), Some("nosniff"), "{path}");
    assert!(
        answer.header("content-security-policy").is_some_and(|rules| !rules.contains("unsafe")),
        "{path}"
    );

    if kind.ends_with("json") {
        parsed(&answer);
    } else if kind.starts_with("video/") {
        let name = answer.header("content-disposition").unwrap_or_default();
        assert!(
            name.starts_with("attachment;") && name.is_ascii() && !name.contains(['/', '\\']),
            "{name}"
        );
        assert_eq!(name.matches(['"', ';']).count(), 4, "{name}");
    } else if kind.ends_with("mpegurl") {
        // A playlist is no markup. The title of a track has to stay inside its quoted string.
        for line in text.split(['\r', '\n']) {
            let unquoted: String = line.split('"').step_by(2).collect();
            assert_eq!(line.matches('"').count() % 2, 0, "{path}: {text}");
            assert!(!unquoted.to_lowercase().contains("zq"), "{path}: {text}");
        }
    } else {
        assert!(!["<zq", "\"zq", "&zq"].iter().any(|raw| text.contains(raw)), "{path}: {text}");
        let is_markup = kind.starts_with("text/html") || kind.starts_with("application/dash+xml");
        assert!(is_markup || !text.contains("#EXT-ZQ"), "{path}: {text}");
    }
}

#[test]
fn hostile_text_is_escaped_in_pages_headers_and_playlists() {
    let node = Node::start(&[]);
    let mut rng = Rng::new();
    for no in 0..3 {
        let [name, title, language] =
            [no > 0, false, true].map(|has_controls| hostile(&mut rng, has_controls));
        let path = node.work_dir().join(format!("{no}.mkv"));
        ffmpeg(&[
            "-i",
            &Clip::Bilingual.path().to_string_lossy(),
            "-map",
            "0",
            "-c",
            "copy",
            "-metadata:s",
            &format!("language={language}"),
            "-metadata:s",
            &format!("title={language}"),
            &path.to_string_lossy(),
        ]);

        let file = read(&path);
        let upload = tus_create(
            &node,
            file.len(),
            &[("filename", &name), ("title", &title), ("tags", &format!("k={title}"))],
        );
        tus_append(204, &node, &upload, 0, &[], &file);
        let video = await_video(&node, &upload, &file);
        let watch = video.replace("videos", "watch");
        assert!(text(&get(&node, &watch)).contains("&lt;zq"));

        for round in 0..12 {
            let any = hostile(&mut rng, round % 2 == 0);
            let line = hostile(&mut rng, false);
            for edit in [
                json!({ "title": any }),
                json!({ "description": any }),
                json!({ "tags": { "k": any } }),
                json!({ "tags": { &any: "" } }),
            ] {
                assert_escaped(&node, "PATCH", &video, &[], edit.to_string().as_bytes());
            }

            let pages =
                ["/".to_owned(), "/status".to_owned(), watch.clone(), upload.replace("s/", "?id=")];
            let files = ["stream", "master.m3u8", "source.m3u8", "all.m3u8", "manifest.mpd"]
                .map(|file| format!("{video}/{file}"));
            let echoes = [
                "/?q=",
                "/?sort=",
                "/?filter=",
                "/?page_token=",
                "/watch/",
                "/upload?id=",
                "/assets/1/",
            ]
            .map(|url| url.to_owned() + &percent(&any));
            pages
                .iter()
                .chain(&files)
                .chain(&echoes)
                .for_each(|url| assert_escaped(&node, "GET", url, &[], &[]));

            for header in ["host", "origin", "range", "if-range", "referer", "x-forwarded-host"] {
                [&watch, &files[0], &files[1]]
                    .iter()
                    .for_each(|url| assert_escaped(&node, "GET", url, &[(header, &line)], &[]));
            }
            assert_escaped(
                &node,
                "POST",
                "/uploads",
                &[TUS, ("upload-length", "1"), ("upload-metadata", &format!("{line} !"))],
                &[],
            );
        }
    }
}

#[test]
fn a_node_that_is_only_a_gateway_plays_and_takes_uploads() {
    let storage = Node::start(&["node.roles=metadata,storage,uploader"]);
    expect(404, &storage, "GET", "/videos", &[], &[]);

    let addr = TcpListener::bind("127.0.0.9:0")
        .and_then(|port| port.local_addr())
        .expect("a port is free");
    let mut node = Node::at(storage.work_dir().join("gateway"), &addr.to_string());
    node.set_first_start(FirstStart::Join(storage.addr().to_owned()));
    node.add_setting("node.roles=gateway");
    node.restart();
    node.tools().await_available();

    let first = padded(8);
    let second = padded(16);
    let by_form = location(&expect(202, &node, "POST", "/upload", &[FORM], &form("Form", &first)));
    let by_tus = tus_create(&node, second.len(), &[("filename", "tus.mp4")]);
    tus_append(204, &node, &by_tus, 0, &[], &second);
    let by_vsctl = Video::store(node.tools(), &numbered(Clip::Short, 1, &node.work_dir()), &[]);
    by_vsctl.assert_reads(node.tools());

    let frames = grey(&read(&node.tools().download_track(&by_vsctl.id, "v0")), "null");
    for video in [
        await_video(&node, &by_form, &first),
        await_video(&node, &by_tus, &second),
        format!("/videos/{}", by_vsctl.id),
    ] {
        assert_eq!(grey(&Playlist::fetch(&node, &video, "v0").joined(), "null"), frames);
        get(&node, &format!("{video}/thumbnail"));
    }
    assert!(list_chunks(&node).is_empty());
}

#[test]
fn pieces_are_served_with_two_of_five_nodes_dead_and_without_quorum() {
    let mut cluster = Cluster::start(5, &[]);
    let tools = cluster.any_node();
    let stored =
        [(Clip::Standard, "erasure"), (Clip::Tiny, "replicate:5")].map(|(clip, scheme)| {
            Video::store(&tools, &numbered(clip, 1, &cluster.work_dir()), &["--redundancy", scheme])
        });
    await_healthy(&tools, &stored.each_ref());

    let fetch = |node: &Node, at: usize| {
        ["v0", "a0"]
            .map(|track| Playlist::fetch(node, &format!("/videos/{}", stored[at].id), track))
    };
    let leader = cluster.await_leader();
    let [gateway, second, third, _] = cluster.others(leader)[..] else {
        panic!("a cluster of five")
    };
    // of another node, so that the gateway has nothing in its cache
    let wanted = [0, 1].map(|at| fetch(cluster.node(leader), at));
    assert_eq!(cluster.tools(gateway).ls(&[]).len(), 2);

    cluster.kill_all(&[leader, second]);
    assert!(fetch(cluster.node(gateway), 0) == wanted[0]);

    cluster.kill(third);
    let node = cluster.node(gateway);
    assert!(fetch(node, 1) == wanted[1]);
    get(node, "/");
    assert_eq!(parsed(&expect(503, node, "GET", "/health", &[], &[]))["status"], "no_quorum");
    assert_reads_stale(node, &stored[0].id);
}

/// Asks every route that takes `stale`, at a node that has no quorum and two videos.
fn assert_reads_stale(node: &Node, video: &str) {
    let refused = parsed(&expect(503, node, "GET", "/videos?stale=false", &[], &[]));
    assert!(string(&refused["hint"]).contains("?stale=true"), "{refused}");
    expect(400, node, "GET", "/videos?stale=yes", &[], &[]);
    let page = parsed(&get(node, "/videos?sort=title&stale=true&limit=1"));
    assert!(page["items"][0].is_object() && page["next"].is_string(), "{page}");
    get(node, "/search?q=clip&stale=true");

    let api = parsed(&get(node, "/openapi.json"));
    let mut stale = routes(&api);
    stale.retain(|(.., route)| route["parameters"].to_string().contains("\"stale\""));
    assert!(stale.len() > 10);
    for (_, path, _) in stale {
        let url = path.replace("/videos/{id}", &format!("/videos/{video}"));
        let url = url.replace("/jobs/{id}", "/jobs/j999").replace("{id}", "favourites");
        let url = url.replace("{name}", "recent") + "?stale=true";
        let is_missing = ["/series/{name}", "/jobs/{id}"].contains(&path);
        expect(if is_missing { 404 } else { 200 }, node, "GET", &url, &[], &[]);
    }
}
