//! Screens of fixed scenes, compared with reviewed snapshots.

use std::time::Duration;

use ratatui::{Terminal, backend::TestBackend, layout::Rect};
use vs_core::{id::NodeId, media::picture::Picture};
use vs_wire::v1::{ClusterState, Member};
use vsplay_core::{
    map::{ChunkRole, MapChunk, PlaybackMap},
    picture::Palette,
    snapshot::{Download, NodeView, PlaybackSnapshot, PlaybackState},
};

use super::{
    draw::draw,
    picture::PictureArea,
    scene::{Pane, Scene, VideoContent, View},
};
use crate::{
    options::VideoMode,
    playback::monitor::{Consensus, NodeFacts},
};

fn node(
    id: u64,
    score: f64,
    latency_ms: f64,
    bandwidth_mbps: f64,
    in_flight: u32,
    chunks: u64,
) -> NodeView {
    NodeView {
        id: NodeId(id),
        score,
        measured_score: Some(score),
        latency_ms,
        bandwidth_mbps,
        reliability: 1.0,
        in_flight,
        chunks,
        #[allow(clippy::cast_precision_loss, reason = "small")]
        share: chunks as f64 / 79.0,
        bad_copies: u64::from(id == 3),
        excluded: id == 3,
        excluded_by_user: false,
    }
}

fn download(segment: u32, chunk: u32, node: u64, received_bytes: u64, done: bool) -> Download {
    Download {
        track: "v0".to_owned(),
        segment,
        chunk,
        node: NodeId(node),
        received_bytes,
        total_bytes: 2_000_000,
        elapsed: Duration::from_millis(29),
        done,
    }
}

fn snapshot() -> PlaybackSnapshot {
    PlaybackSnapshot {
        state: PlaybackState::Playing,
        position: Duration::from_secs(192),
        end: Duration::from_secs(596),
        ahead: Duration::from_millis(28_500),
        target_buffer: Duration::from_secs(30),
        low_water: Duration::from_secs(15),
        held_bytes: 45_000_000,
        memory_bytes_max: 500 << 20,
        nodes: vec![
            node(2, 16.91, 18.5, 48.2, 2, 31),
            node(1, 15.19, 21.0, 47.1, 1, 27),
            node(3, 3.1, 70.2, 24.8, 0, 21),
        ],
        in_flight: 3,
        concurrency: 4,
        downloads: vec![
            download(22, 1, 2, 1_500_000, false),
            download(22, 2, 1, 0, false),
            download(22, 0, 2, 2_000_000, true),
        ],
        throughput_mbps: 95.3,
        failovers: 1,
        hedges: 2,
        switches: 0,
        speed: 1.0,
        rebuffer_count: 1,
        rebuffer: Duration::from_millis(420),
        bytes_fetched: 160_000_000,
        bytes_wasted: 1_200_000,
    }
}

/// Chunks of four seconds on all three nodes, of which seven are buffered and two on their way.
fn map() -> PlaybackMap {
    let chunk = |node, from_s: u64, role| MapChunk {
        node: NodeId(node),
        time: Duration::from_secs(from_s)..Duration::from_secs(from_s + 4),
        role,
    };

    let mut chunks = Vec::new();
    for node in 1..=3 {
        chunks.extend((172..236).step_by(4).map(|from_s| chunk(node, from_s, ChunkRole::Data)));
    }
    for (node, from_s) in [3, 1, 2, 2, 1, 1, 2].into_iter().zip((192..).step_by(4)) {
        chunks.push(chunk(node, from_s, ChunkRole::Buffered));
    }
    chunks.extend([chunk(2, 220, ChunkRole::Fetching), chunk(1, 224, ChunkRole::Fetching)]);
    PlaybackMap { window: Duration::from_secs(175)..Duration::from_secs(235), chunks }
}

fn member(id: u64, state: &str, lag: u64, heartbeat_ms: Option<u64>) -> Member {
    Member {
        id,
        state: state.to_owned(),
        commit: 18_432,
        r#match: 18_432 - lag,
        lag,
        heartbeat_ms,
        voter: true,
        ..Member::default()
    }
}

fn scene() -> Scene {
    let facts = |state: &str| NodeFacts {
        zone: "eu-1".to_owned(),
        state: state.to_owned(),
        scores: [4.0, 8.0, 16.0].into(),
    };
    let members = vec![
        member(1, "leader", 0, Some(0)),
        member(2, "follower", 2, Some(48)),
        member(3, "follower", 0, Some(51)),
    ];
    let state = ClusterState {
        leader: Some(1),
        term: 7,
        quorum: 2,
        voters: 3,
        members,
        last_election_ms: Some(8_049_000),
        elections: 3,
        ..ClusterState::default()
    };

    Scene {
        chat: Default::default(),
        screen: Rect::ZERO,
        spilled_bytes: 0,
        may_step_down: false,
        subtitles: Some(vec!["Where is".to_owned(), "the rabbit?".to_owned()]),
        marked_node: 0,
        chapters: super::chapters::Chapters::default(),
        title: "Big Buck Bunny".to_owned(),
        id: "8f3c2a1e".to_owned(),
        quality: "720p auto".to_owned(),
        context: "ctx prod".to_owned(),
        snapshot: snapshot(),
        map: map(),
        video: VideoContent::Text("audio only".to_owned()),
        nodes: [(NodeId(1), facts("up")), (NodeId(2), facts("up")), (NodeId(3), facts("down"))]
            .into(),
        ping_interval: Duration::from_secs(3),
        consensus: Consensus { state: Some(state), age: Some(Duration::from_millis(300)) },
        history: (0..40).map(|second| second * 7 % 50).collect(),
        log: vec![(Duration::from_secs(1), "playing after 420ms".to_owned())],
        message: None,
        volume: Default::default(),
        view: View::default(),
        palette: Palette::True,
    }
}

fn screen(scene: &Scene, columns: u16, rows: u16) -> String {
    let mut terminal = Terminal::new(TestBackend::new(columns, rows)).unwrap();
    terminal.draw(|frame| draw(frame.buffer_mut(), scene)).unwrap();
    terminal.backend().to_string()
}

#[test]
fn full_size() {
    insta::assert_snapshot!(screen(&scene(), 100, 30));
}

#[test]
fn classic_size() {
    insta::assert_snapshot!(screen(&scene(), 80, 24));
}

#[test]
fn tiny_size() {
    insta::assert_snapshot!(screen(&scene(), 50, 10));
}

#[test]
fn the_picture_alone_has_a_line_for_buffer_and_consensus() {
    let view = View { is_picture_alone: true, ..View::default() };
    let shown = screen(&Scene { view, ..scene() }, 80, 24);
    assert!(shown.contains("buffer 28.5 s · fetching 3/4 · best n2 · leader n1"), "{shown}");
}

#[test]
fn help_overlay() {
    let view = View { help: true, ..View::default() };
    insta::assert_snapshot!(screen(&Scene { view, ..scene() }, 80, 24));
}

#[test]
fn stale_cluster_state_shows_its_age() {
    let mut scene = scene();
    scene.view.zoom = Some(Pane::Consensus);
    scene.consensus.age = Some(Duration::from_secs(75));
    insta::assert_snapshot!(screen(&scene, 80, 15));
    scene.consensus = Consensus { state: None, age: None };
    assert!(screen(&scene, 80, 15).contains("playback does not need it"));
}

#[test]
fn down_members() {
    let mut scene = scene();
    scene.view.zoom = Some(Pane::Consensus);
    let state = scene.consensus.state.as_mut().unwrap();
    state.leader = None;
    state.members[0] = member(1, "down", 0, Some(12_400));
    state.members[1] = member(2, "candidate", 2, None);
    state.members[2] = member(3, "down", 0, None);
    insta::assert_snapshot!(screen(&scene, 80, 15));
}

#[test]
fn the_picture_fills_its_pane_and_keeps_its_shape() {
    let room = Rect::new(1, 2, 64, 40);
    let picture = Picture { width: 1920, height: 1080, hdr: None };
    for (mode, pixels) in [
        (VideoMode::Half, (64, 36)),
        (VideoMode::Octant, (128, 72)),
        (VideoMode::Sixel, (512, 288)),
    ] {
        assert_eq!(
            PictureArea::fit(mode, picture, room, (8, 16)),
            PictureArea { mode, cells: Rect::new(1, 13, 64, 18), pixels }
        );
    }
}

/// Every pane and state on many sizes.
#[test]
fn no_size_panics() {
    for (columns, rows) in
        [(1, 1), (59, 14), (60, 15), (61, 16), (80, 24), (99, 29), (100, 30), (250, 80)]
    {
        for zoom in std::iter::once(None).chain(Pane::ALL.map(Some)) {
            for state in [
                PlaybackState::Starting,
                PlaybackState::Playing,
                PlaybackState::Paused,
                PlaybackState::Rebuffering,
                PlaybackState::Ended,
            ] {
                let mut scene = scene();
                scene.title = "名前 \u{301}é".repeat(40);
                scene.view = View { zoom, help: true, ..View::default() };
                scene.snapshot.state = state;
                screen(&scene, columns, rows);
            }
        }
    }
}
