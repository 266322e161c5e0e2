//! Collections that come from Kodi, Jellyfin and yt-dlp, and go back to them.

use std::{fs, path::Path};

use serde_json::{Value, json};
use vs_tests::{
    Node, Tools,
    line::{must, text, vsctl},
    media::{Clip, ffmpeg::ffmpeg},
    wait::poll_slowly,
};

use super::household::{column, titles, write, write_video};

const FILM: &str = "Slate Coast (2012)";
const EPISODE: &str = "Birch Street S01E02 Moving Day";
const FILM_NFO: &str = r#"<movie><title>Slate Coast</title><year>2012</year><plot>Rock &amp; water.</plot>
    <genre>Drama</genre><director>Director One</director><rating>7.4</rating><mpaa>PG</mpaa>
    <set><name>Coasts</name></set><actor><name>Actor One</name><role>Ferryman</role></actor>
    <uniqueid type="tmdb">900100</uniqueid><playcount>1</playcount></movie>"#;
const SERIES_NFO: &str =
    "<tvshow><title>Birch Street</title><plot>Neighbours.</plot><genre>Sitcom</genre></tvshow>";

/// Enough of a JPEG to be taken for one, with other bytes for each name.
fn write_picture(tools: &Tools, name: &str) {
    write(tools, name, [b"\xff\xd8\xff\xe0", name.as_bytes()].concat());
}

fn write_videos(tools: &Tools) {
    write_video(tools, "Slate Coast (2012)/Slate.Coast.2012.1080p.BluRay.mp4");
    write_video(tools, "Slate Coast (2012)/Slate.Coast.2012.1080p.BluRay-trailer.mp4");
    write_video(tools, "Birch Street/Season 1/Birch Street S01E02 Moving Day.mp4");
}

fn write_files_beside(tools: &Tools) {
    write(tools, "Slate Coast (2012)/movie.nfo", FILM_NFO);
    write(tools, "Birch Street/tvshow.nfo", SERIES_NFO);
    for name in [
        "Slate Coast (2012)/poster.jpg",
        "Slate Coast (2012)/fanart.jpg",
        "Birch Street/poster.jpg",
        "Birch Street/season01-poster.jpg",
        "Birch Street/Season 1/Birch Street S01E02 Moving Day-thumb.jpg",
    ] {
        write_picture(tools, name);
    }
}

fn pictures_of(video: &Value) -> Vec<&str> {
    let tracks = video["tracks"].as_array().expect("it has tracks").iter();
    let mut names: Vec<_> =
        tracks.filter(|it| it["kind"] == "poster").map(|it| text(&it["name"])).collect();
    names.sort_unstable();
    names
}

#[track_caller]
fn assert_has_collection(tools: &Tools) {
    let film = tools.show(FILM);
    assert_eq!(
        json!([film["kind"], film["description"], film["tags"]["tmdb"], film["watched"]]),
        json!(["film", "Rock & water.", "900100", true])
    );
    assert_eq!(
        film["about"],
        json!({
            "plot": null, "year": null, "genres": ["Drama"], "directors": ["Director One"],
            "cast": [{"name": "Actor One", "role": "Ferryman"}],
            "rating": 7.4, "age_rating": "PG", "set": "Coasts",
        })
    );
    assert_eq!(pictures_of(&film), ["backdrop", "poster"]);

    let episode = tools.show(EPISODE);
    assert_eq!(episode["about_series"]["genres"], json!(["Sitcom"]));
    assert_eq!(pictures_of(&episode), ["season-poster", "series-poster", "thumb"]);

    let extras = tools.ls(&["--filter", "kind=extra"]);
    assert_eq!(column(&extras, "extra_of"), [FILM]);
}

#[track_caller]
fn assert_is_laid_out_for_kodi(folder: &Path) {
    let read = |name: &str| {
        let bytes = fs::read(folder.join(name)).unwrap_or_else(|why| panic!("{name}: {why}"));
        String::from_utf8_lossy(&bytes).into_owned()
    };
    assert!(read("Slate Coast (2012)/Slate Coast (2012).nfo").contains("<role>Ferryman</role>"));
    assert!(read("Slate Coast (2012)/Slate Coast (2012)-fanart.jpg").ends_with("fanart.jpg"));
    assert!(read("Birch Street/tvshow.nfo").contains("<genre>Sitcom</genre>"));
    assert!(read("Birch Street/poster.jpg").ends_with("Birch Street/poster.jpg"));
    assert!(read("Birch Street/season01-poster.jpg").ends_with("season01-poster.jpg"));
}

fn node_with_collection() -> Node {
    let node = Node::start(&[]);
    write_videos(node.tools());
    write_files_beside(node.tools());
    must(node.tools(), "upload -r videos");
    node
}

/// Runs a command with the folder as its last argument on a new node, which must then have the collection.
#[track_caller]
fn assert_is_read_back(command: [&str; 2], folder: &Path) {
    let other = Node::start(&[]);
    let folder = folder.to_str().expect("the path is text");
    other.tools().vsctl(&[&command[..], &[folder]].concat()).ok();
    assert_has_collection(other.tools());
}

#[test]
fn an_upload_keeps_what_lies_beside_a_video() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write_videos(tools);
    write_files_beside(tools);
    write(tools, "Next.mp4.part", "half");
    write_picture(tools, "Beach.jpg");

    vsctl(tools, "upload -r videos --dry-run").ok().says(&["forecast", "1 replica"]);
    vsctl(tools, "upload -r videos").ok().says(&["Next.mp4.part", "(1 unfinished, 1 picture)"]);
    assert_has_collection(tools);
}

#[test]
fn search_finds_the_details_of_nfo_files() {
    let node = node_with_collection();
    let tools = node.tools();

    must(tools, "search-index rebuild --wait");
    let found = |words| column(&tools.items(&["search", words]), "title");
    assert_eq!(found("ferryman"), [FILM]);
    assert_eq!(found("sitcom"), [EPISODE]);
    assert_eq!(found("slate"), [FILM, "Slate Coast (2012) - Trailer"]);
}

#[test]
fn a_download_is_laid_out_for_kodi() {
    let node = node_with_collection();
    let downloaded = node.tools().home().join("downloaded");

    must(node.tools(), "download --all --to downloaded");
    assert_is_laid_out_for_kodi(&downloaded);
    assert_is_read_back(["upload", "-r"], &downloaded);
}

#[test]
fn a_backup_as_files_restores_the_collection() {
    let node = node_with_collection();
    let tools = node.tools();
    let backup = tools.home().join("backup");

    must(tools, "backup create backup --as-files");
    must(tools, "backup verify backup");
    assert_is_laid_out_for_kodi(&backup);

    tools.vsctl(&["video", "edit", FILM, "--kind", "clip"]).ok();
    let film = text(&tools.ls(&["--filter", "kind=clip"])[0]["id"]).to_owned();
    must(tools, &format!("backup restore backup {film} --at 2999-01-01 --yes"));
    assert_has_collection(tools);

    assert_is_read_back(["backup", "restore"], &backup);
}

#[test]
fn a_second_upload_fills_in_what_is_missing_and_keeps_what_was_set() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write_videos(tools);
    must(tools, "upload -r videos");
    tools.vsctl(&["video", "edit", EPISODE, "--description", "Ours."]).ok();

    write_files_beside(tools);
    write(
        tools,
        "Birch Street/Season 1/Birch Street S01E02 Moving Day.nfo",
        "<episodedetails><plot>Theirs.</plot></episodedetails>",
    );
    must(tools, "upload -r videos");
    assert_has_collection(tools);
    assert_eq!(tools.show(EPISODE)["description"], "Ours.");

    // The mark in the `.nfo` is older than anything that was done here.
    tools.vsctl(&["video", "watched", FILM, "--not"]).ok();
    must(tools, "upload -r videos");
    assert_eq!(tools.show(FILM)["watched"], false);
}

#[test]
fn the_title_in_a_kodi_file_keeps_what_only_the_path_says() {
    let node = Node::start(&[]);
    let tools = node.tools();
    for name in
        ["Fir (2005)/Fir (2005)", "Fir (2005)/trailer", "Pier S01E02-E03", "Late.2024.03.15"]
    {
        write_video(tools, &format!("{name}.mp4"));
    }
    write(tools, "Fir (2005)/movie.nfo", "<movie><title>Fir: A Tree</title></movie>");
    for name in ["Pier S01E02-E03.nfo", "Late.2024.03.15.nfo"] {
        write(tools, name, "<episodedetails><title>Fog</title></episodedetails>");
    }
    must(tools, "upload -r videos");

    assert_eq!(
        titles(tools, &["--sort", "title"]),
        [
            "Fir (2005) - Trailer",
            "Fir: A Tree (2005)",
            "Late 2024-03-15 Fog",
            "Pier S01E02-E03 Fog"
        ]
    );
    assert_eq!(tools.show("Fir (2005) - Trailer")["extra_of"], "Fir: A Tree (2005)");
}

#[test]
fn a_download_of_yt_dlp_keeps_its_details_and_not_its_cookies() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let details = json!({
        "id": "aB3dE5gH7jK", "title": "A gate: hinges / latch?", "description": "A crossbar.",
        "channel": "Shed Workshop", "upload_date": "20190312", "cookies": "SID=hush",
        "chapters": [{"title": "Hinges", "start_time": 0}, {"title": "Latch", "start_time": 6.5}],
    });
    write_video(tools, "A gate [aB3dE5gH7jK].mp4");
    write_video(tools, "A gate [aB3dE5gH7jK].f136.mp4");
    write(tools, "A gate [aB3dE5gH7jK].info.json", details.to_string());
    tools.vsctl(&["upload", "-r", "videos"]).exits(9).says(&["skipped 1 file with video"]);

    assert_eq!(titles(tools, &[]), ["A gate: hinges / latch?"]);
    let video = tools.show("@last");
    assert_eq!(
        json!([video["recorded_on"], video["tags"]["channel"], video["tags"]["source-id"]]),
        json!(["2019-03-12", "Shed Workshop", "aB3dE5gH7jK"])
    );
    assert_eq!(video["chapters"][1], json!({"title": "Latch", "start_ms": 6500}));
    assert!(!video.to_string().contains("hush"));
    assert_eq!(video["files"].as_array().map(Vec::len), Some(1), "its JSON is not kept");
}

#[test]
fn a_phones_clips_are_filed_by_their_own_clocks_and_live_photos_are_not_new() {
    let node = Node::start(&["node.time_zone=Europe/Berlin"]);
    let tools = node.tools();
    let source = Clip::Short.path();
    for (name, tag) in [
        ("Berlin.mov", "creation_time=2024-12-31T23:30:00Z"),
        ("Lima.mov", "com.apple.quicktime.creationdate=2024-12-31T23:30:00-0500"),
        ("Live.mov", "com.apple.quicktime.content.identifier=1"),
    ] {
        let path = write(tools, name, "");
        let [source, path] = [&source, &path].map(|it| it.to_str().expect("the path is text"));
        let with_tag = ["-movflags", "use_metadata_tags", "-metadata", tag];
        ffmpeg(&[&["-i", source, "-c", "copy"][..], &with_tag, &[path]].concat());
    }
    must(tools, "upload -r videos");

    let found = |words| column(&tools.items(&["search", words]), "title");
    assert_eq!(found("january 2025"), ["Berlin"]);
    assert_eq!(found("dec 2024"), ["Lima"]);
    assert_eq!(tools.show("Berlin")["recorded_on"], "2025-01-01");

    assert_eq!(titles(tools, &["--list", "recent"]), ["Lima", "Berlin"]);
    assert_eq!(tools.show("Live")["tags"]["live-photo"], "");
}

#[test]
fn a_better_copy_takes_over_the_marks_of_one_that_the_trash_purges() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let old = tools.upload(&write_video(tools, "Pier S01E01 720p.mp4"), &[]).id;
    must(tools, "video watched @last");
    node.await_metric("vsd_position_commits_total", |commits| commits > 0.0);
    must(tools, "rm @last");

    // No command may look at the new video before the old one is gone.
    let _ = tools.upload(&write_video(tools, "Pier S01E01 1080p.mp4"), &[]);
    tools.configure(&[("trash.keep", "1s")]);
    poll_slowly("the purge", || (tools.vsctl(&["show", &old]).code != 0).then_some(()));
    poll_slowly("the mark", || (tools.show("@last")["watched"] == true).then_some(()));
}
