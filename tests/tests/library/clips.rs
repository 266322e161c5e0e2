//! Clips, trimming and corrected files. Which frames a clip has is tested in `vsd-core-media`.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use vs_tests::{
    Node, Tools, http,
    line::{must, text, vsctl},
    media::{Clip, ffmpeg::ffmpeg},
    program::{bare, run},
    screen::Screen,
    secured::{Issued, Library},
    sha256,
    wait::wait_for,
};

use crate::browsing::household::{column, titles, write};

const SUBTITLES: &str =
    "1\n00:00:00,500 --> 00:00:01,500\nGossip\n\n2\n00:00:05,000 --> 00:00:06,000\nFractions\n";
const CHAPTERS: &str = ";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=3\ntitle=Waiting\n\
                        [CHAPTER]\nTIMEBASE=1/1\nSTART=3\nEND=6\ntitle=Halves\n\
                        [CHAPTER]\nTIMEBASE=1/1\nSTART=6\nEND=12\ntitle=Thirds\n";

/// Uploads 12 s with a keyframe every 2 s, and with subtitles, chapters and messages.
fn upload_lesson(tools: &Tools) -> (String, PathBuf) {
    let [chapters, _] = [("chapters.txt", CHAPTERS), ("Lesson.en.srt", SUBTITLES)]
        .map(|(name, text)| write(tools, name, text));
    let file = chapters.with_file_name("Lesson.mp4");
    let [source, chapters, target] =
        [&Clip::Standard.path(), &chapters, &file].map(|path| path.display().to_string());
    ffmpeg(&["-i", &source, "-i", &chapters, "-map_chapters", "1", "-c", "copy", &target]);

    let id = tools.upload(&file, &[]).id;
    must(tools, &format!("chat post {id} Rumour --at 1"));
    must(tools, &format!("chat post {id} Question --at 7"));
    (id, file)
}

/// The MD5 of each picture, as it is decoded.
pub(super) fn pictures(file: &Path) -> Vec<String> {
    let args = ["-map", "0:v", "-fps_mode", "passthrough", "-f", "framemd5", "-"];
    let listed =
        run(bare("ffmpeg").args(["-nostdin", "-v", "error", "-i"]).arg(file).args(args)).ok().out();
    let frames = listed.lines().filter(|line| !line.starts_with('#'));
    frames.filter_map(|line| line.rsplit(' ').next()).map(str::to_owned).collect()
}

/// Requires that a video has all of the lesson from 4 s to 9 s, and nothing else of it.
#[track_caller]
fn assert_trimmed(tools: &Tools, id: &str, lesson: &Path) {
    let file = tools.home().join("trimmed.mp4");
    let _ = tools.download(id, &file);
    assert_eq!(pictures(&file), pictures(lesson)[4 * 24..9 * 24]);

    let subtitles = std::fs::read_to_string(tools.download_track(id, "s0")).expect("it is text");
    assert!(
        subtitles.contains("00:01.000 --> ")
            && subtitles.contains("Fractions")
            && !subtitles.contains("Gossip")
    );

    let shown = tools.show(id);
    let chapters = shown["chapters"].as_array().expect("it has chapters").iter();
    let chapters: Value = chapters.map(|it| json!([it["title"], it["start_ms"]])).collect();
    assert_eq!(chapters, json!([["Halves", 0], ["Thirds", 2_000]]));

    let messages = tools.items(&["chat", "ls", id]);
    let messages: Value =
        messages.iter().map(|it| json!([it["text"], it["position_ms"]])).collect();
    assert_eq!(messages, json!([["Question", 3_000]]));
}

#[test]
fn a_clip_has_the_same_pictures_from_the_next_keyframe_on_with_all_that_has_a_time() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let (id, lesson) = upload_lesson(tools);
    must(tools, "mv Lesson Maths");

    vsctl(tools, "clip Lesson --from 2.5 --to 0:09 --dry-run")
        .ok()
        .says(&["0:04 to 0:09", "1.5 s after --from"]);
    for marks in ["--from 9 --to 3", "--from 2.5 --to 3.5", "--from 13"] {
        assert_eq!(vsctl(tools, &format!("clip Lesson {marks}")).code, 2, "{marks}");
    }
    assert_eq!(titles(tools, &[]), ["Lesson"]);

    let clip = vsctl(tools, "clip Lesson --from 2.5 --to 0:09 -o json").ok().json();
    assert_eq!(json!([clip["title"], clip["start_moved_ms"]]), json!(["Lesson (clip)", 1_500]));
    assert_trimmed(tools, text(&clip["video_id"]), &lesson);
    assert_eq!(tools.show(text(&clip["video_id"]))["folder"], "Maths");
    assert_eq!(tools.download(&id, &tools.home().join("uncut.mp4")), sha256(&lesson));

    // A message leaves the footer again, but the log of a large screen keeps it on one line.
    let player =
        Screen::open(tools, 200, 50, &format!("vsplay {id} --start 6 --speed 0.25 --video off"));
    player.shows(&["PLAYING"]);
    player.press(&["Space", "i"]);
    player.shows(&["to the end; k saves"]);
    player.press(&["k"]);
    player.shows(&["to 0:12"]);
    assert_eq!(titles(tools, &[]).len(), 3);
}

#[test]
fn after_trimming_nothing_leads_from_the_id_or_its_link_to_what_was_cut_away() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let [ana, ben] = ["ana", "ben"].map(|name| library.add_user(name, "uploader"));
    let (id, lesson) = upload_lesson(&ana);
    must(&ana, "track add Lesson 360p --wait");
    assert_eq!(vsctl(&ben, "clip Lesson --from 4").code, 4);
    must(&ana, "video viewers Lesson ben");
    let backup = library.node.work_dir().join("backup").display().to_string();
    must(admin, &format!("backup create {backup}"));

    let link = Issued::by(&ana, &["share", &id, "--download"]);
    let as_guest = |file: &str| library.ask("GET", &format!("{}/{file}", link.path()), &[], "");
    let master = as_guest("master.m3u8").text();
    let pieces = master
        .lines()
        .filter(|line| line.starts_with("tracks/"))
        .map(|line| line.replace("index.m3u8", "0.m4s"));
    let old_files = Vec::from_iter(pieces.chain(["thumbnail.jpg", "stream"].map(str::to_owned)));
    let old_bodies = Vec::from_iter(old_files.iter().map(|file| as_guest(file).body));
    let found = |word| column(&ana.items(&["search", word]), "title");
    wait_for("both to be found", || found("gossip").pop().and(found("rumour").pop()));

    let trimmed = vsctl(&ana, "clip Lesson --from 4 --to 9 --replace -o json").ok().json();
    assert_eq!([&trimmed["video_id"], &ana.show("Lesson")["id"]], [&*id; 2]);
    assert_trimmed(&ben, &id, &lesson);
    for (file, before) in old_files.iter().zip(&old_bodies) {
        assert!(as_guest(file).body != *before, "{file}");
    }
    assert_eq!(
        sha256(&write(&ana, "served.mp4", as_guest("stream").body)),
        sha256(&ben.home().join("trimmed.mp4"))
    );
    wait_for("both to be gone", || {
        (found("gossip").is_empty() && found("rumour").is_empty()).then_some(())
    });
    wait_for("what is kept", || found("fractions").pop());
    wait_for("the rendition", || as_guest("master.m3u8").text().contains("/360p/").then_some(()));

    // Neither an older backup nor the uncut video changes what the link shows.
    let uncut = text(&trimmed["uncut_id"]);
    must(admin, &format!("backup restore {backup}"));
    must(&ana, &format!("video restore {uncut}"));
    assert_eq!(ben.download(uncut, &ben.home().join("uncut.mp4")), sha256(&lesson));
    assert_eq!(ana.items(&["chat", "ls", uncut]).len(), 2);
    assert_eq!(ana.show(uncut)["private"], true);
    assert_eq!(as_guest(&format!("videos/{uncut}/stream")).status, 404);

    must(admin, &format!("backup create {backup}"));
    must(admin, &format!("backup verify {backup}"));
    must(&ana, &format!("purge {id} --yes"));
    let first_run =
        admin.items(&["backup", "ls", &backup]).pop().expect("it has runs")["at"].clone();
    vsctl(admin, &format!("backup restore {backup} {id} --at {}", text(&first_run)))
        .fails(12, "VS-E1201")
        .says(&["before it was trimmed"]);
    must(admin, &format!("backup restore {backup} {id}"));
    assert_trimmed(&ana, &id, &lesson);
}

#[test]
fn a_corrected_file_takes_the_place_of_the_old_one_unless_it_does_not_play() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let (id, lesson) = upload_lesson(tools);
    let stored = |id: &str| tools.download(id, &tools.home().join("stored"));

    write(tools, "broken.mp4", &std::fs::read(&lesson).expect("it is readable")[..100_000]);
    for (file, why) in [
        ("broken.mp4", "was not changed"),
        ("Lesson.mp4", "has this content"),
        ("no.mp4", "no such file"),
    ] {
        vsctl(tools, &format!("video replace Lesson videos/{file}")).exits_nonzero().says(&[why]);
    }
    assert_eq!((titles(tools, &[]), stored(&id)), (vec!["Lesson".to_owned()], sha256(&lesson)));

    let corrected =
        write(tools, "Show S01E02.mp4", std::fs::read(Clip::Tiny.path()).expect("it is readable"));
    let output =
        tools.vsctl(&["video", "replace", "Lesson", "videos/Show S01E02.mp4", "-o", "json"]).ok();
    let former = output.says(&["vsctl track unhide"]).json()["former_id"].clone();
    assert_eq!([stored(&id), stored(text(&former))], [sha256(&corrected), sha256(&lesson)]);
    assert_eq!(titles(tools, &[]), ["Lesson"]);
    assert_eq!(
        (tools.items(&["chat", "ls", &id]).len(), &tools.show(&id)["kind"]),
        (2, &json!("clip"))
    );
}

#[test]
fn over_http_a_repeated_request_trims_once_and_a_video_in_use_is_no_source() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let (id, _) = upload_lesson(tools);
    let post = |id: &str, action: &str, body: Value| {
        let path = format!("/videos/{id}/{action}");
        http::ask(node.addr(), "POST", &path, &[], body.to_string().as_bytes()).expect("it answers")
    };

    let trim =
        json!({ "from_ms": 4_000, "replace": true, "if_revision": tools.show(&id)["revision"] });
    assert_eq!([trim.clone(), trim].map(|body| post(&id, "clips", body).status), [200, 409]);
    assert_eq!(tools.show(&id)["duration_ms"].as_u64().map(|ms| ms / 1_000), Some(8));

    let corrected = tools.upload(&Clip::Short.path(), &[]).id;
    assert_eq!(post(&corrected, "replace", json!({ "source": id })).status, 409);
    assert_eq!(post(&id, "replace", json!({ "source": corrected })).json()["video_id"], id);
    assert_eq!(titles(tools, &[]), ["Lesson"]);
}
