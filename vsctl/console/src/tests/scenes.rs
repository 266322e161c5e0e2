//! Made-up clusters, and a console that is driven by text.

use std::time::Duration;

use crossterm::event::{KeyCode, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use ratatui::{buffer::Buffer, layout::Rect};
use vs_core::id::NodeId;
use vs_screen::{text::plain_text, theme::Theme};
use vs_wire::v1;

use crate::{
    actions::Permissions,
    cluster::data::{Probe, Update},
    console::{Console, Settings},
    input::Effect,
};

pub(super) const NOW_MS: u64 = 1_800_000_000_000;
const GIB: u64 = 1 << 30;
const SECONDS: u64 = 30;

/// A cluster whose first five nodes vote.
#[derive(Clone, Debug)]
pub(super) struct Scene {
    pub(super) nodes: u64,
    pub(super) dead: Vec<u64>,
    pub(super) problems: Vec<v1::Problem>,
    pub(super) permissions: Permissions,
    pub(super) has_unicode: bool,
}

impl Scene {
    pub(super) fn new(nodes: u64, dead: &[u64]) -> Self {
        Self {
            nodes,
            dead: dead.to_vec(),
            problems: Vec::new(),
            permissions: Permissions::default(),
            has_unicode: true,
        }
    }

    fn voters(&self) -> u64 {
        self.nodes.min(5)
    }

    fn leader(&self) -> Option<u64> {
        let alive: Vec<_> = (1..=self.voters()).filter(|id| !self.dead.contains(id)).collect();
        if alive.len() as u64 > self.voters() / 2 { Some(alive[0]) } else { None }
    }

    fn node(&self, id: u64, second: u64) -> v1::NodeInfo {
        let is_dead = self.dead.contains(&id);
        let load: u64 = (0..second).map(|at| (at * 7 + id * 3) % 11).sum();
        let activity = v1::Activity {
            uptime_ms: second * 1_000,
            sent_bytes: load << 22,
            read_bytes: load << 21,
            requests: load * 9,
            ..Default::default()
        };
        let dir = v1::DirReport {
            id,
            path: "/srv/vsd/chunks".to_owned(),
            state: v1::DiskState::Ok.into(),
            chunk_bytes: 300 * GIB,
            room_bytes: 550 * GIB,
            ..Default::default()
        };
        let disks = v1::DisksReport { dirs: vec![dir], ..Default::default() };

        v1::NodeInfo {
            id,
            addr: format!("10.0.0.{id}:7400"),
            roles: vec!["metadata".to_owned(), "storage".to_owned()],
            zone: "home".to_owned(),
            state: if is_dead { "down" } else { "up" }.to_owned(),
            leader: self.leader() == Some(id),
            voter: id <= self.voters(),
            disk_used_bytes: 340 * GIB,
            disk_total_bytes: 1_000 * GIB,
            chunks: 150_000,
            chunk_bytes: 300 * GIB,
            version: "0.1.0".to_owned(),
            heard_ms: Some(if is_dead { 16_000 } else { 200 }),
            joined_at_ms: NOW_MS - 86_400_000,
            report: Some(v1::NodeReport {
                activity: Some(activity),
                disks: Some(disks),
                ..Default::default()
            }),
            ..Default::default()
        }
    }

    fn member(&self, id: u64) -> v1::Member {
        let state = match self.leader() {
            _ if self.dead.contains(&id) => "down",
            _ if id > self.voters() => "learner",
            Some(leader) if leader == id => "leader",
            Some(_) => "follower",
            None => "candidate",
        };
        let voter = id <= self.voters();
        v1::Member {
            id,
            state: state.to_owned(),
            voter,
            commit: 442,
            r#match: 442,
            heartbeat_ms: Some(12),
            ..Default::default()
        }
    }

    pub(super) fn status(&self, second: u64) -> Update {
        let voters = u32::try_from(self.voters()).unwrap();
        let members = (1..=self.nodes).map(|id| self.member(id)).collect();
        let cluster = v1::ClusterState {
            leader: self.leader(),
            term: 4,
            voters,
            quorum: voters / 2 + 1,
            members,
            ..Default::default()
        };

        let mut problems = Vec::new();
        if cluster.leader.is_none() {
            let remedy =
                "start the nodes that are down; if most are lost: `vsd recover --help`".to_owned();
            problems.push(v1::Problem {
                is_failure: true,
                what: "no leader: 3 of 5 voters are needed".to_owned(),
                remedy,
                silent_node: None,
            });
        } else {
            problems.extend(self.dead.iter().map(|id| v1::Problem {
                is_failure: true,
                what: format!("n{id} is down: last heartbeat 16s ago, at 10.0.0.{id}:7400"),
                remedy: format!("start it, or give it up with `vsctl node rm n{id} --lost`"),
                silent_node: Some(*id),
            }));
        }
        problems.extend(self.problems.clone());

        Update::Status(Ok(Box::new(v1::StatusResponse {
            cluster_id: "5b7d8f3c-0000-4000-8000-000000000000".to_owned(),
            cluster: Some(cluster),
            nodes: (1..=self.nodes).map(|id| self.node(id, second)).collect(),
            videos_by_status: [("ready".to_owned(), 412)].into(),
            physical_bytes: 300 * GIB * self.nodes,
            problems,
            ..Default::default()
        })))
    }

    pub(super) fn open(&self, columns: u16, lines: u16) -> Console {
        let settings = Settings {
            theme: Theme::new(true),
            has_unicode: self.has_unicode,
            context: Some("home".to_owned()),
            program: "vsctl".to_owned(),
            permissions: self.permissions.clone(),
        };
        let mut console = Console::new(settings, Rect::new(0, 0, columns, lines));

        let mut updates: Vec<_> = (1..=SECONDS).map(|second| self.status(second)).collect();
        let videos =
            ["Harbour", "Regatta 1998", "Wedding"].map(|title| video(title, self.nodes.min(3)));
        updates.extend([
            jobs(),
            Update::Videos { words: String::new(), videos: Ok(videos.into()) },
            self.events(),
        ]);
        for id in (1..=self.nodes).filter(|id| !self.dead.contains(id)) {
            let playback = v1::Playback {
                account: "eva".to_owned(),
                video: "Harbour".to_owned(),
                title: "Harbour".to_owned(),
                ..Default::default()
            };
            updates.push(Update::Probe(
                NodeId(id),
                Probe { latency: Some(Duration::from_micros(400)), playbacks: vec![playback] },
            ));
        }
        console.apply(updates, NOW_MS);
        console
    }

    fn events(&self) -> Update {
        let line = |ago_ms, kind: &str, sentence: String| v1::Line {
            at_ms: NOW_MS - ago_ms,
            kind: kind.to_owned(),
            message: sentence,
            ..Default::default()
        };
        let mut lines = vec![line(600_000, "video_ready", "“Harbour” is ready".to_owned())];
        lines
            .extend(self.dead.iter().map(|id| line(16_000, "node_down", format!("n{id} is down"))));
        Update::Events(Ok(lines))
    }
}

/// Returns a video of eva, whose id is its title.
pub(super) fn video(title: &str, replicas: u64) -> v1::Video {
    v1::Video {
        id: title.to_owned(),
        title: title.to_owned(),
        owner: "eva".to_owned(),
        status: v1::VideoStatus::Ready.into(),
        scheme: Some(v1::Scheme {
            kind: Some(v1::scheme::Kind::Replicate(3)),
            tier: String::new(),
        }),
        duration_ms: 120_000,
        logical_bytes: GIB,
        physical_bytes: replicas * GIB,
        created_at_ms: NOW_MS - 600_000,
        ..Default::default()
    }
}

fn jobs() -> Update {
    let job = |id, state: &str, what: &str| v1::Job {
        id,
        state: state.to_owned(),
        what: what.to_owned(),
        bytes_done: 58,
        bytes_total: 100,
        ..Default::default()
    };
    Update::Jobs(Ok(vec![
        job(6, "failed", "encode Wedding, 720p"),
        job(7, "running", "encode Harbour, 480p"),
    ]))
}

pub(super) fn text_of(console: &Console) -> String {
    let mut screen = Buffer::empty(console.screen);
    console.draw(&mut screen);
    plain_text(&screen)
}

/// Presses keys, and returns their effects. `⏎ ⎋ ⇥` and arrows stand for those keys.
pub(super) fn press(console: &mut Console, keys: &str) -> Vec<Effect> {
    let code = |key| match key {
        '⏎' => KeyCode::Enter,
        '⎋' => KeyCode::Esc,
        '⇥' => KeyCode::Tab,
        '↑' => KeyCode::Up,
        '↓' => KeyCode::Down,
        '←' => KeyCode::Left,
        '→' => KeyCode::Right,
        key => KeyCode::Char(key),
    };
    keys.chars().filter_map(|key| console.press(code(key).into())).collect()
}

/// Clicks on the first place of the screen that has this text.
pub(super) fn click(console: &mut Console, wanted: &str) {
    let text = text_of(console);
    let (row, line) = text.lines().enumerate().find(|(_, line)| line.contains(wanted)).unwrap();
    let column = line[..line.find(wanted).unwrap()].chars().count();

    console.point(MouseEvent {
        kind: MouseEventKind::Down(MouseButton::Left),
        column: column.try_into().unwrap(),
        row: row.try_into().unwrap(),
        modifiers: KeyModifiers::NONE,
    });
}
