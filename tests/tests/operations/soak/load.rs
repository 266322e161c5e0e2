//! What people do with the library, and how much of it succeeds.
//!
//! Each act pauses at its end, so that two cores keep up. The library stays at the same size.

use std::{
    collections::{BTreeMap, VecDeque},
    fs,
    path::PathBuf,
    sync::Mutex,
    thread,
    time::Duration,
};

use vs_core::sync::lock;
use vs_tests::{
    Cluster, Output, Tools, http,
    line::{text, vsctl},
    media::{Clip, numbered},
    program,
};

use crate::live::stream::{AS_IT_IS, publisher};

/// Videos at a time. The oldest are purged.
const VIDEOS: usize = 20;
/// Viewers choose among so many of the newest, so that none loses its video to a purge.
const WATCHED: usize = 10;
const SCHEMES: [&str; 2] = ["replicate:3", "erasure"];
/// A stream is sent in real time, for a minute.
const FOR_A_MINUTE: &str = "-re -stream_loop 4";

#[derive(Clone, Copy, Debug, Default)]
struct Outcomes {
    succeeded: u32,
    failed: u32,
}

pub(super) struct Load {
    tools: Tools,
    gateways: Vec<String>,
    work_dir: PathBuf,
    /// The newest first.
    videos: Mutex<VecDeque<String>>,
    outcomes: Mutex<BTreeMap<&'static str, Outcomes>>,
}

impl Load {
    pub(super) fn new(cluster: &Cluster) -> Self {
        Self {
            tools: cluster.any_node(),
            gateways: cluster.endpoints(),
            work_dir: cluster.work_dir(),
            videos: Mutex::default(),
            outcomes: Mutex::default(),
        }
    }

    /// Uploads a video, and purges the oldest.
    pub(super) fn upload(&self, number: u64) {
        let path = numbered(Clip::Standard, number, &self.work_dir);
        let title = format!("Holiday {number}");
        let flags = ["--title", &title, "--wait", "ready", "--redundancy", *pick(&SCHEMES, number)];
        if let Some(output) = self.count_command("upload", self.tools.try_upload(&path, &flags)) {
            let reports = output.json_lines();
            lock(&self.videos).push_front(text(&reports[0]["video_id"]).to_owned());
        }
        fs::remove_file(path).expect("the file is removed");

        let oldest = {
            let mut videos = lock(&self.videos);
            if videos.len() > VIDEOS { videos.pop_back() } else { None }
        };
        if let Some(id) = oldest {
            self.purge(&id);
        }
        pause_s(3);
    }

    pub(super) fn play(&self, number: u64) {
        if let Some(id) = self.video(number) {
            self.count_command("vsplay", self.tools.vsplay(&[&id, "--headless", "--no-clock"]));
        }
        pause_s(2);
    }

    /// What a browser asks for.
    pub(super) fn browse(&self, number: u64) {
        self.get("page", "/", number);
        if let Some(id) = self.video(number) {
            self.get("page", &format!("/watch/{id}"), number);
            self.get("playlist", &format!("/videos/{id}/master.m3u8"), number);
            self.get("file", &format!("/videos/{id}/stream"), number);
        }
        pause_s(1);
    }

    pub(super) fn search(&self, number: u64) {
        self.count_command("search", vsctl(&self.tools, "find holiday"));
        self.get("search", "/?q=holiday", number);
        pause_s(1);
    }

    /// Sends a stream, watches it, ends it and purges its recording.
    pub(super) fn stream(&self, number: u64) {
        let created = vsctl(&self.tools, &format!("live create Lesson-{number} -o json"));
        let Some(created) = self.count_command("stream", created) else { return pause_s(1) };
        let row = created.json();
        let id = text(&row["video_id"]);

        // A publisher ends when its node is killed, which is no failed request.
        let mut send =
            publisher("ffmpeg", FOR_A_MINUTE, Clip::Standard, AS_IT_IS, text(&row["rtmp_url"]));
        let mut sending = program::start(&mut send, None);
        pause_s(10);
        for nth in 0.. {
            if !sending.is_alive() {
                break;
            }
            self.get("live playlist", &format!("/videos/{id}/master.m3u8"), nth);
            pause_s(1);
        }

        self.count_command("stream", vsctl(&self.tools, &format!("live end {id}")));
        self.purge(id);
    }

    fn purge(&self, id: &str) {
        self.count_command("purge", vsctl(&self.tools, &format!("video purge {id} --yes")));
    }

    fn video(&self, number: u64) -> Option<String> {
        let watched: Vec<_> = lock(&self.videos).iter().take(WATCHED).cloned().collect();
        (!watched.is_empty()).then(|| pick(&watched, number).clone())
    }

    /// Like the player of the pages, it asks the next gateway if one does not answer at all.
    fn get(&self, kind: &'static str, path: &str, number: u64) {
        let answer = (number..number + 2)
            .find_map(|nth| http::get(pick(&self.gateways, nth).as_str(), path));
        let failure = match answer {
            Some(answer) if answer.status == 200 => None,
            Some(answer) => Some(format!("{path}: {} {}", answer.status, answer.text())),
            None => Some(format!("{path}: no answer")),
        };
        self.count(kind, failure);
    }

    /// Returns the output of a command that has succeeded.
    fn count_command(&self, kind: &'static str, output: Output) -> Option<Output> {
        self.count(kind, (output.code != 0).then(|| output.to_string()));
        Some(output).filter(|output| output.code == 0)
    }

    fn count(&self, kind: &'static str, failure: Option<String>) {
        let mut outcomes = lock(&self.outcomes);
        let outcomes = outcomes.entry(kind).or_default();
        match failure {
            None => outcomes.succeeded += 1,
            Some(why) => {
                outcomes.failed += 1;
                eprintln!("failed: {kind}: {why}");
            }
        }
    }

    /// Prints the outcomes. Returns the share that has succeeded, in percent.
    pub(super) fn report(&self) -> f64 {
        let mut all = Outcomes::default();
        for (kind, Outcomes { succeeded, failed }) in lock(&self.outcomes).iter() {
            eprintln!("{kind}: {succeeded} succeeded, {failed} failed");
            assert!(*succeeded > 0, "no {kind} has succeeded, so that is not tested");
            all.succeeded += succeeded;
            all.failed += failed;
        }
        100.0 * f64::from(all.succeeded) / f64::from(all.succeeded + all.failed)
    }
}

fn pick<T>(items: &[T], number: u64) -> &T {
    &items[usize::try_from(number).expect("it is small") % items.len()]
}

fn pause_s(seconds: u64) {
    thread::sleep(Duration::from_secs(seconds));
}
