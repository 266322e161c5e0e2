//! Simulates one playback: three minutes at 5 Mbit/s in one quality, with a copy on every node.

use std::{collections::BTreeMap, time::Duration};

use vs_core::{
    hash::Hash,
    id::{AssetId, Epoch, NodeId, Version},
    layout::{DesiredState, Layout, LayoutNode, Scheme},
    limit::{CHUNK_BYTES_MAX, DEFAULT_WEIGHT_MILLI, SEGMENT_SECONDS},
    manifest::{ChunkRef, Part, PartRef, Segment, Track, TrackKind, chunk_lengths},
};

use super::network::{Link, STEP_S, Scenario};
use crate::{
    clock::Phase,
    event::{Effect, Event, FetchId, LogMessage, MediaSource},
    picker::Scheduler,
    placement::Placement,
    player::Player,
    random::Random,
    settings::{PING_TIMEOUT, PlayerSettings},
};

pub(super) const TICK: Duration = Duration::from_millis(20);
const SEGMENTS: u32 = 18;
const TRACKS: [(&str, TrackKind, f64); 2] =
    [("v0", TrackKind::Video, 4_872e3), ("a0", TrackKind::Audio, 128e3)];
/// A playback that has not ended by then counts with the stalls so far.
const RUN_MAX: Duration = Duration::from_secs(1_800);

/// The figures of one run.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Outcome {
    /// The time until playback started.
    pub startup_s: f64,
    pub stall_s: f64,
    pub stalls: u64,
    pub bytes: u64,
    pub hedges: u64,
    pub throughput_mbps: f64,
    /// The least buffer from the time of the step on, until all is fetched.
    pub buffer_min_s: f64,
}

/// The player at one moment of a run.
#[derive(Clone, Copy, Debug)]
pub struct Moment {
    pub at_s: f64,
    pub buffer_s: f64,
    pub phase: Phase,
}

#[derive(Debug)]
struct Transfer {
    link: usize,
    first_byte_s: f64,
    bits: f64,
    total_bytes: u64,
}

/// Converts bits to bytes, rounding down.
#[allow(clippy::cast_possible_truncation, reason = "rounds down")]
pub(super) fn whole_bytes(bits: f64) -> u64 {
    (bits / 8.0) as u64
}

/// Makes up a track and its only manifest part. Segments vary by a quarter around the bitrate.
fn track((name, kind, bps): (&str, TrackKind, f64), random: &mut Random) -> (Track, Part) {
    let duration_us = SEGMENT_SECONDS * 1_000_000;
    let segment = |no: u32| {
        let bytes = whole_bytes(bps * SEGMENT_SECONDS as f64 * (0.75 + random.fraction() / 2.0));
        let chunk = |bytes: usize| ChunkRef {
            hash: Hash::of(&random.fraction().to_le_bytes()),
            bytes: bytes.try_into().unwrap_or(0),
        };
        let chunks = chunk_lengths(bytes.try_into().unwrap_or(0), CHUNK_BYTES_MAX)
            .into_iter()
            .map(chunk)
            .collect();
        Segment { start_us: u64::from(no) * duration_us, duration_us, chunks }
    };
    let segments: Vec<_> = (0..SEGMENTS).map(segment).collect();

    let track = Track {
        duration_us: u64::from(SEGMENTS) * duration_us,
        bytes: segments.iter().map(Segment::bytes).sum(),
        segments: SEGMENTS,
        parts: vec![PartRef {
            hash: Hash::of(&[]),
            bytes: 0,
            first_segment: 0,
            segments: SEGMENTS,
        }],
        ..Track::new(name, kind, "")
    };
    let part = Part {
        track: name.to_owned(),
        index: 0,
        first_segment: 0,
        segments,
        parity: vec![],
        misplaced: vec![],
        recipes: None,
        tiered: None,
    };
    (track, part)
}

fn source(tracks: Vec<Track>) -> MediaSource {
    let asset = AssetId(1);
    let nodes = [1, 2, 3].map(NodeId);
    let node = |id| LayoutNode {
        id,
        zone: String::new(),
        weight_milli: DEFAULT_WEIGHT_MILLI,
        desired_state: DesiredState::In,
    };
    let slots = (0..64).map(|slot| (slot..slot + 3).map(|at| at % 3).collect()).collect();
    let layouts = Layout::new(Epoch(1), nodes.map(node).into(), slots).into_iter().collect();

    let placement = Placement {
        asset,
        version: Version(1),
        scheme: Scheme::Replicate(3),
        layouts,
        nodes: nodes.into(),
        unavailable: vec![],
    };
    MediaSource { asset, tracks, alternatives: Vec::new(), placement, connect: TICK }
}

/// Runs one playback. The seed decides the video and the network, whatever the scheduler.
#[must_use]
pub fn play(scenario: &Scenario, scheduler: Scheduler, seed: usize) -> Outcome {
    play_watched(scenario, scheduler, seed, &mut |_| {})
}

/// Runs one simulated playback, and calls `watch` at each tick.
pub fn play_watched(
    scenario: &Scenario,
    scheduler: Scheduler,
    seed: usize,
    watch: &mut dyn FnMut(Moment),
) -> Outcome {
    let mut links = scenario.links(seed);
    let mut random = Random::new(!(seed as u64));
    let (tracks, parts): (Vec<_>, Vec<_>) =
        TRACKS.into_iter().map(|shape| track(shape, &mut random)).unzip();
    let settings = PlayerSettings {
        scheduler,
        seed: seed as u64,
        progress_timeout: RUN_MAX,
        ..PlayerSettings::default()
    };
    let mut startup = RUN_MAX;
    let mut buffer_min = settings.target_buffer;
    let mut player = Player::new(settings, source(tracks));

    let mut now = Duration::ZERO;
    let mut transfers = BTreeMap::new();
    let mut effects = Vec::new();
    let mut later: Vec<(Duration, Event)> = Vec::new();
    let link_of = |node: NodeId| usize::try_from(node.0 - 1).unwrap_or(0);

    while player.phase() != Phase::Ended && now < RUN_MAX {
        let now_s = now.as_secs_f64();
        let due = later.extract_if(.., |(at, _)| *at <= now).map(|(_, event)| event);
        let mut events: Vec<_> = due.chain(transfer(&mut transfers, &links, now_s)).collect();
        if events.is_empty() {
            events.push(Event::Tick);
        }
        events.into_iter().for_each(|event| player.step(now, event, &mut effects));

        for effect in effects.drain(..) {
            match effect {
                Effect::FetchPart { track, .. } => later
                    .push((now, Event::PartLoaded { track, part: parts[track].clone().into() })),
                Effect::FetchChunk { fetch, at, node, .. } => {
                    let link = link_of(node);
                    let total_bytes = player.tracks[at.track].chunk_bytes(at.cursor());
                    let first_byte_s = now_s + links[link].round_trip_s();
                    transfers
                        .insert(fetch, Transfer { link, first_byte_s, bits: 0.0, total_bytes });
                }
                Effect::CancelFetch { fetch } => drop(transfers.remove(&fetch)),
                Effect::Feed { at, generation } => {
                    later.push((now, Event::Consumed { at, generation }))
                }
                Effect::Ping { node } if links[link_of(node)].rate_bps(now_s) > 0.0 => {
                    let latency = Duration::from_secs_f64(links[link_of(node)].round_trip_s());
                    later.push((now + latency, Event::Pong { node, latency }));
                }
                Effect::Ping { node } => {
                    later.push((now + PING_TIMEOUT, Event::PingFailed { node }))
                }
                Effect::Log(LogMessage::Started { after }) => startup = after,
                _ => {}
            }
        }

        watch(Moment {
            at_s: now_s,
            buffer_s: player.ahead().as_secs_f64(),
            phase: player.phase(),
        });
        if now_s >= STEP_S && player.buffered_to() < Duration::MAX {
            buffer_min = buffer_min.min(player.ahead());
        }

        // While nothing is in flight, longer ticks make the run faster.
        now += if transfers.is_empty() && later.is_empty() { TICK * 10 } else { TICK };
    }

    let stats = player.clock.stats();
    Outcome {
        startup_s: startup.as_secs_f64(),
        stall_s: stats.rebuffer.as_secs_f64(),
        stalls: stats.rebuffer_count,
        bytes: player.counters.bytes_fetched,
        hedges: player.counters.hedges,
        throughput_mbps: player.throughput.mean_mbps(),
        buffer_min_s: buffer_min.as_secs_f64(),
    }
}

/// Advances all transfers by one tick, and returns their events. The transfers of a link share it
/// equally.
fn transfer(transfers: &mut BTreeMap<FetchId, Transfer>, links: &[Link], now_s: f64) -> Vec<Event> {
    let mut events = Vec::new();
    for (no, link) in links.iter().enumerate() {
        let active: Vec<_> = transfers
            .iter_mut()
            .filter(|(_, transfer)| transfer.link == no && transfer.first_byte_s < now_s)
            .collect();
        let bps =
            (link.rate_bps(now_s) / active.len().max(1) as f64).min(link.profile.connection_bps());
        if bps <= 0.0 {
            continue;
        }

        for (&fetch, transfer) in active {
            transfer.bits += bps * TICK.as_secs_f64().min(now_s - transfer.first_byte_s);
            let bytes = whole_bytes(transfer.bits);
            events.push(if bytes < transfer.total_bytes {
                Event::ChunkProgress { fetch, bytes }
            } else {
                Event::ChunkDone { fetch }
            });
        }
    }

    transfers.retain(|_, transfer| whole_bytes(transfer.bits) < transfer.total_bytes);
    events
}
