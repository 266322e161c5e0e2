//! Random commands of the leader and of operators: placement, versions, redundancy and jobs.

use std::collections::BTreeMap;

use proptest::prelude::*;
use vs_core::{
    hash::Hash,
    id::{AssetId, Epoch, JobId, Version},
    layout::Scheme,
    manifest::{ChunkRef, ORIGINAL_TRACK, Part, Segment},
};
use vsd_core_state::{
    meta::{
        Command, JobAction, MemKvStore, View,
        table::{
            AssetRecord, AssetState, JobKind, JobRecord, JobState, LeaderTerm, Redundancy,
            assets::Assets,
        },
    },
    testing::{content_hash, invariant::all, job, pick, rewritten, track_of, video_id},
};

use super::{node_goals, random::UPLOADS};
use crate::repair::drain::next_node_job_steps;

/// A random command. `nth` picks an existing asset, `back` counts epochs back from the current one,
/// and `late` terms.
#[derive(Clone, Debug)]
pub(crate) enum LeaderAct {
    Placed {
        nth: usize,
        back: u64,
        late: u64,
    },
    Damaged {
        nth: usize,
        damaged: bool,
    },
    Version {
        nth: usize,
        scheme: Scheme,
        back: u64,
        late: u64,
    },
    Rewrite {
        nth: usize,
        forged: bool,
        late: u64,
    },
    Abort {
        nth: usize,
        other: bool,
        late: u64,
    },
    Redundancy {
        n: u8,
        redundancy: Redundancy,
    },
    Views {
        n: u8,
        count: u64,
    },
    Job {
        id: u64,
        kind: JobKind,
        state: JobState,
        late: u64,
    },
    Control {
        id: u64,
        action: JobAction,
    },
    Moves {
        back: Option<u64>,
    },
    /// The leader continues the jobs of nodes.
    Lead,
}

pub(crate) fn leader_act() -> impl Strategy<Value = LeaderAct> {
    let nth = || 0usize..4;
    let id = || 0u64..5;
    let late = || prop_oneof![9 => Just(0u64), 1 => Just(1)];
    let back = || prop_oneof![4 => Just(0u64), 2 => Just(1), 1 => Just(2)];
    let scheme = prop_oneof![2 => Just(Scheme::ERASURE_CODED), 1 => Just(Scheme::Replicate(3)), 1 => Just(Scheme::Replicate(1))];
    let redundancy = prop_oneof![
        Just(Redundancy::Auto),
        Just(Redundancy::Erasure),
        Just(Redundancy::Replicate(9))
    ];
    let states =
        [JobState::Waiting, JobState::Running, JobState::Paused, JobState::Done, JobState::Failed];
    let state = prop::sample::select(states.to_vec());
    let kinds = [JobKind::Repair, JobKind::Move, JobKind::Migrate, JobKind::Drain];
    let actions = [JobAction::Pause, JobAction::Resume, JobAction::Cancel, JobAction::Retry];

    prop_oneof![
        3 => (nth(), back(), late()).prop_map(|(nth, back, late)| LeaderAct::Placed { nth, back, late }),
        1 => (nth(), any::<bool>()).prop_map(|(nth, damaged)| LeaderAct::Damaged { nth, damaged }),
        6 => (nth(), scheme, back(), late())
            .prop_map(|(nth, scheme, back, late)| LeaderAct::Version { nth, scheme, back, late }),
        4 => (nth(), prop::bool::weighted(0.2), late())
            .prop_map(|(nth, forged, late)| LeaderAct::Rewrite { nth, forged, late }),
        2 => (nth(), prop::bool::weighted(0.2), late())
            .prop_map(|(nth, other, late)| LeaderAct::Abort { nth, other, late }),
        1 => (1..=UPLOADS, redundancy).prop_map(|(n, redundancy)| LeaderAct::Redundancy { n, redundancy }),
        1 => (1..=UPLOADS, prop_oneof![Just(1u64), Just(u64::MAX)]).prop_map(|(n, count)| LeaderAct::Views { n, count }),
        2 => (id(), prop::sample::select(kinds.to_vec()), state, late())
            .prop_map(|(id, kind, state, late)| LeaderAct::Job { id, kind, state, late }),
        2 => (id(), prop::sample::select(actions.to_vec())).prop_map(|(id, action)| LeaderAct::Control { id, action }),
        1 => proptest::option::of(back()).prop_map(|back| LeaderAct::Moves { back }),
        4 => Just(LeaderAct::Lead),
    ]
}

/// The commands of an act in this state.
pub(crate) fn commands(view: View<'_>, act: &LeaderAct) -> Vec<Command> {
    let clock = view.clock().expect("readable");
    let term = |late: u64| LeaderTerm { term: clock.term.term.wrapping_sub(late), ..clock.term };
    let known = view.assets(None, 100).expect("readable");
    let current = view.current_epoch().expect("readable").expect("bootstrapped");
    let epoch = |back: u64| Epoch(current.0.saturating_sub(back));
    let finished = |nth| pick(&known, nth, AssetRecord::is_finished);
    let pending = |nth| pick(&known, nth, |asset| asset.pending.is_some());

    let one = match *act {
        LeaderAct::Placed { nth, back, late } => finished(nth).map(|asset| Command::AssetPlaced {
            asset: asset.id,
            version: asset.version,
            epoch: epoch(back),
            term: term(late),
            pieces_added: asset.pieces_added,
        }),
        LeaderAct::Damaged { nth, damaged } => finished(nth).map(|asset| Command::AssetDamaged {
            asset: asset.id,
            version: asset.version,
            damaged,
            term: clock.term,
        }),
        LeaderAct::Version { nth, scheme, back, late } => {
            let begin = |asset| Command::VersionBegin {
                asset,
                scheme,
                epoch: epoch(back),
                term: term(late),
            };
            finished(nth).map(|asset| begin(asset.id))
        }
        LeaderAct::Abort { nth, other, late } => pending(nth).map(|asset| {
            let pending = asset.pending.map_or(asset.version, |pending| pending.version);
            let version = Version(pending.0 + u64::from(other));
            Command::VersionAbort { asset: asset.id, version, term: term(late) }
        }),
        LeaderAct::Rewrite { nth, forged, late } => {
            return pending(nth).map_or(vec![], |asset| rewrite(view, asset, forged, term(late)));
        }
        LeaderAct::Redundancy { n, redundancy } => {
            Some(Command::RedundancySet { video: video_id(n), redundancy })
        }
        LeaderAct::Views { n, count } => {
            Some(Command::ViewsAdd { counts: [(video_id(n), count), (video_id(n + 1), 1)].into() })
        }
        LeaderAct::Job { id, kind, state, late } => {
            let job =
                JobRecord { kind, asset: known.first().map(|asset| asset.id), ..job(id, state) };
            // the leader never reports on the jobs of workers
            let is_own = view
                .job(job.id)
                .expect("readable")
                .is_none_or(|known| known.kind != JobKind::Encode);
            is_own.then(|| Command::JobPut { job, term: term(late) })
        }
        LeaderAct::Moves { back } => {
            Some(back.map_or(Command::MovesStart, |back| Command::MovesStop { epoch: epoch(back) }))
        }
        LeaderAct::Lead => {
            let steps = next_node_job_steps(view).expect("readable");
            return steps.into_iter().map(|step| node_goals::command_of(view, step)).collect();
        }
        LeaderAct::Control { id, action } => Some(Command::JobControl { job: JobId(id), action }),
    };
    one.into_iter().collect()
}

/// The parts of a pending version and its commit, with other content when it is forged.
fn rewrite(view: View<'_>, asset: &AssetRecord, forged: bool, term: LeaderTerm) -> Vec<Command> {
    let Some(pending) = asset.pending else { return vec![] };
    let (mut parts, mut tracks) = rewritten(view, asset, pending.scheme);
    if forged {
        let other = ChunkRef { hash: content_hash(9), bytes: 10 };
        parts.iter_mut().for_each(|part| part.segments[0].chunks = vec![other]);
        for track in &mut tracks {
            let of_track: Vec<_> =
                parts.iter().filter(|part| part.track == track.name).cloned().collect();
            track.parts = track_of(&track.name, asset.ballot, &of_track, 0).parts;
        }
    }
    let version = pending.version;
    let ballot = asset.ballot;
    let asset = asset.id;
    let put = |part: &Part| Command::PartPut { asset, version, ballot, part: part.encode().0 };
    let commit = Command::VersionCommit { asset, version, tracks, term };
    parts.iter().map(put).chain([commit]).collect()
}

/// What no command may change of a live asset.
pub(crate) struct PlaybackFingerprint(BTreeMap<AssetId, Playback>);

/// The name of a track, its hash and its segments.
type PlayedTrack = (String, Hash, Vec<Segment>);

struct Playback {
    since: Epoch,
    version: Version,
    /// Tracks and their segments, once the asset is finished.
    plays: Option<Vec<PlayedTrack>>,
    /// The asset's draft tracks and their segments, which may grow or disappear.
    drafts: Vec<PlayedTrack>,
}

pub(crate) fn playback_fingerprint(tables: &MemKvStore) -> PlaybackFingerprint {
    let live =
        all::<Assets>(tables).into_iter().filter(|(_, asset)| asset.state == AssetState::Live);
    PlaybackFingerprint(live.map(|(id, asset)| (id, playback(View::new(tables), &asset))).collect())
}

fn playback(view: View<'_>, asset: &AssetRecord) -> Playback {
    let (since, version) = (asset.placement_epoch, asset.version);
    if !asset.is_finished() {
        return Playback { since, version, plays: None, drafts: Vec::new() };
    }

    let parts: Vec<_> = view.parts_of(asset).map(|part| part.expect("stored")).collect();
    let (mut plays, mut drafts) = (Vec::new(), Vec::new());
    for track in &asset.tracks {
        let of_track = parts.iter().filter(|part| part.track == track.name);
        let segments = of_track.flat_map(|part| part.segments.clone()).collect();
        let list = if track.is_draft() { &mut drafts } else { &mut plays };
        list.push((track.name.clone(), track.sha256, segments));
    }
    Playback { since, version, plays: Some(plays), drafts }
}

impl PlaybackFingerprint {
    /// Panics unless every asset that is still live plays the same, but for the one track that a
    /// command adds or removes.
    pub(crate) fn assert_preserved(&self, after: &Self, command: &Command) {
        for (id, was) in &self.0 {
            let Some(is) = after.0.get(id) else { continue };
            assert!(was.since <= is.since, "{id} went back to an older epoch after {command:?}");
            assert!(
                was.version <= is.version,
                "{id} went back to an older version after {command:?}"
            );

            for (name, _, pieces) in &was.drafts {
                let now = is.drafts.iter().find(|(other, ..)| other == name);
                assert!(
                    now.is_none_or(|(.., now)| now.starts_with(pieces)),
                    "a piece of {name} has changed after {command:?}"
                );
            }

            // Only adding or removing a track may change what plays.
            let mut expected = was.plays.clone();
            let plays = if was.version < is.version { expected.as_mut() } else { None };
            match (command, plays) {
                (Command::TrackCommit { asset, track, .. }, Some(plays)) if asset == id => {
                    let (.., segments) =
                        is.plays.iter().flatten().next_back().expect("it has tracks");
                    plays.push((track.name.clone(), track.sha256, segments.clone()));
                }
                (Command::TrackRemove { asset, track }, Some(plays)) if asset == id => {
                    plays.retain(|(name, ..)| name != track || name == ORIGINAL_TRACK);
                }
                _ => {}
            }
            assert!(
                expected.is_none() || expected == is.plays,
                "{id} plays something else after {command:?}"
            );
        }
    }
}
