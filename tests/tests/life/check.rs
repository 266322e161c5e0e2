//! Compares the library with the model.

use std::{collections::BTreeSet, fs, path::PathBuf, thread};

use serde_json::{Value, json};
use vs_tests::{
    Node,
    line::{text, vsctl},
    sha256_of,
};

use super::{
    files::pictures_md5,
    model::{Details, Media, Video},
    owner::Owner,
};
use crate::extract::support::{checksums_in, extract, files_in};

/// How `vsctl show` says that subtitles or a poster are gone.
const TRACKS_LOST: &str = "could not be read when the video was repaired";
/// The number of losses that a scheme promises to survive, if there are enough machines.
fn promised_losses(scheme: &str) -> usize {
    if scheme.ends_with("+1)") { 1 } else { 2 }
}

pub(super) fn tracks_in(shown: &Value) -> impl Iterator<Item = &Value> {
    shown["tracks"].as_array().expect("tracks are a list").iter()
}

fn is_sidecar(track: &&Value) -> bool {
    track["kind"] == "subtitle" || track["kind"] == "poster"
}

pub(super) fn sidecars_in(shown: &Value) -> BTreeSet<String> {
    tracks_in(shown).filter(is_sidecar).map(|track| text(&track["sha256"]).to_owned()).collect()
}

pub(super) fn details_in(shown: &Value) -> Details {
    let names = |names: &Vec<Value>| names.iter().map(|name| text(name).to_owned()).collect();
    Details {
        title: text(&shown["title"]).to_owned(),
        description: text(&shown["description"]).to_owned(),
        about: shown["about"].to_string(),
        owner: shown["owner"].as_str().map(str::to_owned),
        viewers: shown["viewers"].as_array().map(names),
        created_at: text(&shown["created_at"]).to_owned(),
    }
}

impl Owner {
    /// Requires that every video has all that the model has of it. A recovery may bring back more,
    /// such as subtitles that were removed, and the model then has that too.
    pub(super) fn check_videos(&mut self) {
        for (id, expected) in self.videos.clone() {
            let shown = self.show(&id);
            let status = if expected.is_trashed { "trashed" } else { "ready" };
            assert_eq!(shown["status"], status, "{shown}");
            assert_eq!(details_in(&shown), expected.details, "the details of {id}");
            if expected.is_trashed {
                continue;
            }

            let stored = json!([shown["asset"], shown["scheme"], shown["tracks"]]);
            if self.last_read.insert(id.clone(), stored.clone()) != Some(stored) {
                self.read_media(&shown, &expected.media);
                self.read_sidecars(&shown);
            }
            self.check_sidecars(&shown, &expected);
            self.check_messages(&id, &expected);
            if expected.is_in_playlist {
                assert!(
                    self.items("playlist show Kept").iter().any(|video| video["id"] == *id),
                    "{id} has left its playlist"
                );
            }
            if let Some(end_ms) = expected.intro_ms {
                assert_eq!(shown["marks"][0]["end_ms"], end_ms, "the intro of {id}");
            }
            if expected.position_ms > 0 {
                assert_eq!(shown["position_ms"], expected.position_ms, "the position in {id}");
            }
            self.video_mut(&id).sidecars = sidecars_in(&shown);
        }
    }

    fn read_media(&mut self, shown: &Value, expected: &Media) {
        let id = text(&shown["id"]);
        let audio = tracks_in(shown).find(|track| track["kind"] == "audio");
        let audio = audio.unwrap_or_else(|| panic!("{id} has lost its audio: {shown}"));

        match expected {
            Media::Original { sha256, .. } => {
                assert_eq!(sha256_of(&self.read(id, "original")), *sha256, "the file of {id}");
            }
            Media::Tracks { pictures_md5: expected } => {
                self.read(id, text(&audio["name"]));
                let video = self.read(id, "v0");
                let file = self.home.path().join("downloaded.mp4");
                let decoded = self.decoded.entry(sha256_of(&video)).or_insert_with(|| {
                    fs::write(&file, video).expect("the file is written");
                    pictures_md5(&file)
                });
                assert_eq!(decoded, expected, "the pictures of {id}");
            }
        }
    }

    fn read_sidecars(&self, shown: &Value) {
        let id = text(&shown["id"]);
        for track in tracks_in(shown).filter(is_sidecar) {
            assert_eq!(track["sha256"], sha256_of(&self.read(id, text(&track["name"]))));
        }
    }

    fn check_sidecars(&self, shown: &Value, expected: &Video) {
        let id = text(&shown["id"]);
        let saved = self.backup.as_ref().and_then(|backup| backup.restored().remove(id));
        for missing in expected.sidecars.difference(&sidecars_in(shown)) {
            let is_said = shown["warnings"].to_string().contains(TRACKS_LOST);
            assert!(is_said, "{id} has lost subtitles or its poster, and nothing says so: {shown}");
            let is_saved = saved.as_ref().is_some_and(|saved| saved.sidecars.contains(missing));
            assert!(!is_saved, "{id} has lost a track that the backup has: {shown}");
        }
    }

    fn check_messages(&self, id: &str, expected: &Video) {
        if !expected.messages.is_empty() {
            let listed = self.items(&format!("chat ls {id}"));
            let texts: BTreeSet<_> = listed.iter().map(|it| text(&it["text"]).to_owned()).collect();
            assert!(texts.is_superset(&expected.messages), "{id} has lost messages: {listed:?}");
            assert_eq!(texts.len(), listed.len(), "{id} has a message twice");
        }
    }

    #[track_caller]
    fn read(&self, id: &str, track: &str) -> Vec<u8> {
        self.ask(&format!("download {id} - --track {track}")).ok().into_inner().stdout
    }

    /// Stops all machines, and requires that their data disks alone give back the videos that are not in a tier.
    pub(super) fn check_extraction(&mut self) {
        let mut videos = self.videos.clone();
        videos.retain(|id, _| self.show(id)["scheme"] != "tier:cold");
        let out = self.home.path().join("extracted");
        let output = extract(&self.machines.shelve_disks(), &out, &[]);

        let files = files_in(&out);
        let checksums = checksums_in(&out);
        let is_mp4 = |file: &&PathBuf| file.extension().is_some_and(|it| it == "mp4");
        for (id, video) in &videos {
            let has_media = match &video.media {
                Media::Original { sha256, .. } => checksums.contains(sha256),
                Media::Tracks { pictures_md5: expected } => {
                    files.iter().filter(is_mp4).any(|file| pictures_md5(file) == *expected)
                }
            };

            // Nobody has read a video in the trash since the last disaster, but a loss has to be named.
            let is_named = video.is_trashed && output.err.contains(&id[..8]);
            let is_whole = has_media && video.sidecars.is_subset(&checksums);
            assert!(is_whole || is_named, "{id} was not extracted: {output}");
        }
    }

    /// Stops as many machines as the videos are said to survive, and reads the videos. No alarm is
    /// raised, so that has to be at least what their schemes promise.
    pub(super) fn check_survival(&mut self) {
        let rows = self.items("redundancy ls");
        let promises = rows.iter().map(|row| promised_losses(text(&row["scheme"])));
        let promised = promises.min().unwrap_or(0).min(self.machines.nodes.len() - 1);
        let stated = self.json("status")["space"]["survivable_losses"].as_u64();
        let losses = stated.map_or(promised, |stated| stated.try_into().expect("there are few"));
        assert!(losses >= promised, "the videos survive {losses} losses, and no alarm says so");

        let mut shown: Vec<_> = self.videos.keys().map(|id| self.show(id)).collect();
        shown.retain(|video| video["status"] == "ready" && video["scheme"] != "tier:cold");
        if losses == 0 || shown.is_empty() {
            return;
        }

        let mut stopped = Vec::new();
        for _ in 0..losses {
            let at = self.rng.index(self.machines.nodes.len());
            stopped.push(self.machines.nodes.remove(at));
        }
        eprintln!("  stopping {losses} machines");
        stopped.iter_mut().for_each(Node::kill);
        for video in &shown {
            for track in tracks_in(video) {
                let line = format!(
                    "download {} - --track {} --stale",
                    text(&video["id"]),
                    text(&track["name"])
                );
                let read = vsctl(&self.admin(), &line);
                assert_eq!(read.code, 0, "it does not survive {losses} losses: {}", read.err);
            }
        }

        thread::scope(|scope| {
            stopped.iter_mut().for_each(|node| drop(scope.spawn(|| node.restart())))
        });
        self.machines.nodes.append(&mut stopped);
        self.machines.await_all_up();
    }
}
