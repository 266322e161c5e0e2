//! Asks every surface what a person or a link gets, and compares that with the model.

use std::collections::BTreeMap;

use serde_json::json;
use vs_tests::line::{text, vsctl};

use super::{
    history::World,
    model::{Names, Person, Role, Video},
};

const ADMIN: usize = 0;

/// Answers that have to name exactly the videos that their reader sees. Suggestions are the first
/// matches of `/search`.
const LISTS: [&str; 6] = [
    "/videos",
    "/videos?q=clip",
    "/search?q=clip",
    "/lists/recent",
    "/?tab=recent",
    "/browse/timeline",
];
/// What is below `/videos/ID`.
const FILES: [&str; 6] = ["", "/stream", "/master.m3u8", "/manifest", "/thumbnail", "/messages"];

fn titles(world: &World, is_meant: impl Fn(&Video) -> bool) -> Names {
    let videos = world.model.videos.iter().filter(|video| is_meant(video));
    videos.map(|video| video.title.clone()).collect()
}

fn mentioned(world: &World, answer: &str) -> Names {
    titles(world, |video| answer.contains(&video.id) || answer.contains(&video.title))
}

/// What the library says of each video, in its list of accounts and in its summary.
pub(super) fn check_claims(world: &World) {
    let World { model, log, .. } = world;
    for video in &model.videos {
        let audience = &world.get(ADMIN, &format!("/videos/{}", video.id)).json()["audience"];
        let summary = text(&audience["summary"]);
        let links = model.links.iter().filter(|link| model.plays(link, video)).count();
        assert_eq!(audience["links"], links, "{log}\n{video:?}");
        assert_eq!(summary.contains("with a link"), links > 0, "{log}\n{summary}");

        for person in &model.people {
            let accounts = audience["accounts"].as_array().expect("they are a list");
            let claim =
                accounts.iter().find(|it| it["name"] == person.name).expect("all are listed");
            let by_summary = summary.starts_with("every account") != summary.contains(&person.name);

            let sees = model.sees(person, video);
            assert_eq!(
                (claim["sees"] == true, by_summary),
                (sees, sees),
                "{log}\n{video:?}\n{audience}"
            );
        }
    }
}

pub(super) fn check_all(world: &World, step: usize) {
    // So every video has an event from the state that it is in now.
    for video in &world.model.videos {
        let edit = json!({ "description": format!("after step {step}") });
        assert_eq!(world.send(ADMIN, "PATCH", &format!("/videos/{}", video.id), &edit).status, 200);
    }
    let chunks = chunk_paths(world);

    for (at, person) in world.model.people.iter().enumerate() {
        let meant = titles(world, |video| world.model.sees(person, video));
        let check = |surface: &str, got: Names| {
            assert_eq!(got, meant, "{}\n{surface} of {}", world.log, person.name);
        };
        let opens = |path: String| world.get(at, &path).status == 200;

        for path in LISTS {
            check(path, mentioned(world, &world.get(at, path).text()));
        }
        for file in FILES {
            check(file, titles(world, |video| opens(format!("/videos/{}{file}", video.id))));
        }
        check("pages", titles(world, |video| opens(format!("/watch/{}", video.id))));
        check("chunks", titles(world, |video| opens(chunks[&video.id].clone())));
        check("WebDAV", titles(world, |it| opens(format!("/dav/{}/{}.mp4", it.folder, it.title))));

        let printed = |tools, line: &str| mentioned(world, &vsctl(tools, line).ok().out());
        check("vsctl", printed(&world.tools[at], "ls -o json"));
        check("events", printed(&world.tools[at], "events --since 0 -o jsonl"));
        check("ls --as", printed(&world.tools[ADMIN], &format!("ls --as {} -o json", person.name)));
        let preview = world.get(ADMIN, &format!("/people/preview?name={}", person.name));
        check("the preview", mentioned(world, &preview.text()));

        check_counts(world, at, &meant);
        check_app(world, at);
    }

    for link in &world.model.links {
        let playlist = |video: &Video| format!("{}/videos/{}/master.m3u8", link.path, video.id);
        let played = titles(world, |video| {
            world.library.ask("GET", &playlist(video), &[], "").status == 200
        });
        assert_eq!(
            played,
            titles(world, |it| world.model.plays(link, it)),
            "{}\n{link:?}",
            world.log
        );
    }
}

/// An app only watches, so it does not get what a higher role adds.
fn check_app(world: &World, at: usize) {
    let person = &world.model.people[at];
    let role = if person.role == Role::Viewer { Role::Viewer } else { Role::Uploader };
    let watcher = Person { role, ..person.clone() };
    let meant = titles(world, |video| world.model.sees(&watcher, video));
    let app = &world.apps[at];

    for path in ["/Items?recursive=true", "/Items?searchTerm=clip", "/Items/Latest"] {
        let listed = mentioned(world, &app.get(path).to_string());
        assert_eq!(listed, meant, "{}\n{path} of {}", world.log, person.name);
    }
    for file in ["", "/PlaybackInfo", "/Download", "/Images/Primary"] {
        let opened =
            titles(world, |video| app.status(&format!("/Items/{}{file}", video.id)) == 200);
        assert_eq!(opened, meant, "{}\n/Items/ID{file} of {}", world.log, person.name);
    }
}

/// The number of all videos, and the counts and covers of the folders at the top.
fn check_counts(world: &World, person: usize, meant: &Names) {
    let log = &world.log;
    assert_eq!(
        world.get(person, "/health").json()["totals"]["videos"]["ready"].as_u64().unwrap_or(0),
        meant.len() as u64,
        "{log}"
    );

    let mut counts = BTreeMap::<_, u64>::new();
    for video in world.model.videos.iter().filter(|video| meant.contains(&video.title)) {
        *counts.entry(video.folder.split('/').next().unwrap_or_default()).or_default() += 1;
    }

    let answer = world.get(person, "/folders");
    let listed = answer.json();
    let folders = listed["items"].as_array().expect("they are a list").iter();
    let got = folders.map(|it| (text(&it["path"]), it["videos"].as_u64().expect("it is a count")));
    assert_eq!(BTreeMap::from_iter(got), counts, "{log}");
    assert!(mentioned(world, &answer.text()).is_subset(meant), "{log}\na cover: {listed}");
}

/// The path of a chunk of each video's picture, by the id of the video.
fn chunk_paths(world: &World) -> BTreeMap<String, String> {
    let path_of = |video: &Video| {
        let chunks = world.tools[ADMIN].items(&["chunk", "ls", &video.id]);
        let chunk = chunks.iter().find(|chunk| chunk["track"] == "v0").expect("it has a picture");
        format!("/chunk/{}/{}", chunk["asset"], text(&chunk["hash"]))
    };
    world.model.videos.iter().map(|video| (video.id.clone(), path_of(video))).collect()
}
