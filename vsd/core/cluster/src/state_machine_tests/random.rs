//! Random histories: the invariants hold after every command, and the same log gives the same bytes
//! (CON-2).

use std::collections::{BTreeMap, BTreeSet};

use proptest::{collection::vec, prelude::*};
use uuid::Uuid;
use vs_core::{
    id::{AssetId, Ballot, DirId, Epoch, NodeId, UploadId},
    layout::{DesiredState, Layout},
    manifest::{ORIGINAL_TRACK, Track},
};
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        Command, CommandEntry, KvStore, LayoutCache, LibraryCommand, MemKvStore, Txn, UploadBegin,
        View,
        apply::apply,
        table::{
            ClientId, DirSpec, LeaderTerm, NodeSpec, OnDuplicate, Redundancy, Response, Role,
            SettingName, SourceInfo, TrackOptions,
        },
    },
    testing::{
        ORIGINAL_BYTES, TestMeta, begin, bootstrap, commit, content_hash, desired_layout,
        invariant, join, put, spec, track_acts, track_of,
        tracks::{self, written},
        upload_id, video_id,
    },
};

use super::{leader, node_goals};

/// A random command. Ranges are small, so that uploads collide; most of the ids exist, some do not.
#[derive(Clone, Debug)]
enum Act {
    Begin {
        n: u8,
        on_duplicate: OnDuplicate,
        keep_original: bool,
        offered: Option<u8>,
        redundancy: Redundancy,
    },
    Received {
        n: u8,
        content: u8,
        behind: u64,
    },
    Part {
        n: u8,
        name: &'static str,
        no: u32,
        content: u8,
        behind: u64,
    },
    Stored {
        n: u8,
        content: u8,
        behind: u64,
    },
    Commit {
        n: u8,
        content: u8,
        parts: u32,
        behind: u64,
        failure: bool,
    },
    Take {
        n: u8,
    },
    Renew {
        n: u8,
        behind: u64,
    },
    Fail {
        n: u8,
        behind: u64,
    },
    Abort {
        n: u8,
    },
    Repin {
        n: u8,
    },
    Trash {
        n: u8,
    },
    Restore {
        n: u8,
    },
    Purge {
        n: u8,
    },
    Edit {
        n: u8,
        title: u8,
        expected: Option<u64>,
    },
    Tick {
        term: u64,
        elapsed_ms: u64,
    },
    Housekeep {
        limit: u32,
    },
    Client {
        n: u8,
        open: bool,
    },
    Short {
        name: SettingName,
    },
    Directories {
        keys: Vec<u8>,
    },
    Whole {
        n: u8,
        content: u8,
    },
    Join {
        key: u8,
    },
    Choose {
        node: u64,
        zone: Option<u8>,
        weight_milli: Option<u32>,
    },
    Layout {
        nodes: Vec<u64>,
        behind: u64,
    },
    Remove {
        node: u64,
        layout: Option<Vec<u64>>,
        lost: bool,
    },
    DesiredState {
        node: u64,
        state: DesiredState,
    },
    Roles {
        node: u64,
        roles: BTreeSet<Role>,
    },
    Leader(leader::LeaderAct),
    Track(track_acts::TrackAct),
}

pub(crate) const UPLOADS: u8 = 5;

/// Enough for stripes, with one to spare.
const NODES: u64 = 6;

fn act() -> impl Strategy<Value = Act> {
    let n = || 1..=UPLOADS;
    let content = || 1u8..=2;
    let behind = || prop_oneof![8 => Just(0u64), 2 => Just(1), 1 => Just(u64::MAX)];
    let on_duplicate =
        prop_oneof![Just(OnDuplicate::Skip), Just(OnDuplicate::New), Just(OnDuplicate::Error)];
    let name = prop_oneof![Just(ORIGINAL_TRACK), Just("v0")];
    let redundancy = || {
        prop_oneof![
            Just(Redundancy::Auto),
            Just(Redundancy::Replicate(2)),
            Just(Redundancy::Erasure)
        ]
    };
    let node = || 1..=NODES;
    let nodes = || {
        prop_oneof![
            2 => prop::sample::subsequence((1..=NODES).collect::<Vec<_>>(), 1..=6),
            1 => prop::sample::subsequence((1..=NODES).collect::<Vec<_>>(), 5..=6),
        ]
    };

    prop_oneof![
        6 => (n(), on_duplicate, prop::bool::weighted(0.8), proptest::option::weighted(0.2, content()), redundancy())
            .prop_map(|(n, on_duplicate, keep_original, offered, redundancy)|
                Act::Begin { n, on_duplicate, keep_original, offered, redundancy }),
        4 => (n(), content(), behind()).prop_map(|(n, content, behind)| Act::Received { n, content, behind }),
        6 => (n(), name, 0u32..2, content(), behind())
            .prop_map(|(n, name, no, content, behind)| Act::Part { n, name, no, content, behind }),
        4 => (n(), content(), behind()).prop_map(|(n, content, behind)| Act::Stored { n, content, behind }),
        4 => (n(), content(), 1u32..3, behind(), prop::bool::weighted(0.2)).prop_map(
            |(n, content, parts, behind, failure)| Act::Commit { n, content, parts, behind, failure }),
        2 => n().prop_map(|n| Act::Take { n }),
        1 => (n(), behind()).prop_map(|(n, behind)| Act::Renew { n, behind }),
        1 => (n(), behind()).prop_map(|(n, behind)| Act::Fail { n, behind }),
        1 => n().prop_map(|n| Act::Abort { n }),
        1 => n().prop_map(|n| Act::Repin { n }),
        2 => n().prop_map(|n| Act::Trash { n }),
        1 => n().prop_map(|n| Act::Restore { n }),
        1 => n().prop_map(|n| Act::Purge { n }),
        1 => (n(), 0u8..3, proptest::option::of(0u64..4))
            .prop_map(|(n, title, expected)| Act::Edit { n, title, expected }),
        4 => (0u64..3, 0u64..9_000).prop_map(|(term, elapsed_ms)| Act::Tick { term, elapsed_ms }),
        3 => (0u32..5).prop_map(|limit| Act::Housekeep { limit }),
        1 => (0u8..2, any::<bool>()).prop_map(|(n, open)| Act::Client { n, open }),
        1 => prop::sample::select(SettingName::ALL).prop_map(|name| Act::Short { name }),
        1 => vec(0u8..3, 0..3).prop_map(|keys| Act::Directories { keys }),
        5 => (n(), content()).prop_map(|(n, content)| Act::Whole { n, content }),
        4 => (0u8..7).prop_map(|key| Act::Join { key }),
        1 => (node(), proptest::option::of(0u8..2), proptest::option::of(0u32..100))
            .prop_map(|(node, zone, weight_milli)| Act::Choose { node, zone, weight_milli }),
        3 => (nodes(), prop_oneof![9 => Just(0u64), 1 => Just(1)])
            .prop_map(|(nodes, behind)| Act::Layout { nodes, behind }),
        3 => (node(), proptest::option::of(nodes()), prop::bool::weighted(0.3))
            .prop_map(|(node, layout, lost)| Act::Remove { node, layout, lost }),
        4 => (node(), prop::sample::select(vec![DesiredState::In, DesiredState::Draining, DesiredState::Out]))
            .prop_map(|(node, state)| Act::DesiredState { node, state }),
        1 => (2u64..=4, prop::sample::subsequence(Role::ALL.to_vec(), 0..=3))
            .prop_map(|(node, roles)| Act::Roles { node, roles: roles.into_iter().collect() }),
        12 => leader::leader_act().prop_map(Act::Leader),
    ]
}

/// Changes of tracks need an upgraded cluster and a finished asset, so they have histories of their
/// own.
fn act_among_tracks() -> impl Strategy<Value = Act> {
    prop_oneof![
        4 => super::tracks::track_act().prop_map(Act::Track),
        2 => leader::leader_act().prop_map(Act::Leader),
        3 => act(),
    ]
}

/// The commands of an act in this state.
fn commands(view: View<'_>, act: &Act) -> Vec<Command> {
    let upload = |n: u8| view.upload(upload_id(n)).expect("readable");
    let ballot = |n: u8, behind: u64| {
        Ballot(upload(n).map_or(1, |upload| upload.ballot.0).wrapping_sub(behind))
    };
    let asset = |n: u8| upload(n).map_or(AssetId(1), |upload| upload.asset);

    let one = match act.clone() {
        Act::Begin { n, on_duplicate, keep_original, offered, redundancy } => {
            Command::UploadBegin(Box::new(UploadBegin {
                on_duplicate,
                redundancy,
                options: TrackOptions { renditions: vec![], keep_original, is_pack: false },
                offered_sha256: offered.map(content_hash),
                ..begin(n)
            }))
        }
        Act::Received { n, content, behind } => {
            let ballot = ballot(n, behind);
            let sha256 = content_hash(content);
            Command::UploadReceived { upload: upload_id(n), ballot, sha256, bytes: ORIGINAL_BYTES }
        }
        Act::Part { n, name, no, content, behind } => {
            put(asset(n), ballot(n, behind), &written(view, asset(n), name, no, content))
        }
        Act::Stored { n, content, behind } => stored(view, n, asset(n), ballot(n, behind), content),
        Act::Commit { n, content, parts, behind, failure } => {
            let ballot = ballot(n, behind);
            let track = || track_written(view, asset(n), "v0", ballot, parts, content);
            let tracks = if failure { vec![] } else { vec![track()] };
            let source = Some(SourceInfo::default());
            let failure = failure.then(|| "no".to_owned());
            Command::Commit {
                upload: upload_id(n),
                ballot,
                tracks,
                source,
                failure,
                cause: None,
                sidecars: Vec::new(),
            }
        }
        Act::Take { n } => Command::UploadTakeOver { upload: upload_id(n), node: NodeId(1) },
        Act::Renew { n, behind } => {
            Command::LeaseRenew { upload: upload_id(n), ballot: ballot(n, behind) }
        }
        Act::Fail { n, behind } => failure_of(n, ballot(n, behind)),
        Act::Abort { n } => Command::UploadAbort { upload: upload_id(n) },
        Act::Repin { n } => Command::UploadRepin { upload: upload_id(n) },
        Act::Trash { n } => Command::VideoTrash { video: video_id(n) },
        Act::Restore { n } => Command::VideoRestore { video: video_id(n) },
        Act::Purge { n } => Command::VideoPurge { video: video_id(n) },
        Act::Edit { n, title, expected: None } => edit_on_basis(view, n, title),
        Act::Edit { n, title, expected } => Command::VideoEdit {
            video: video_id(n),
            expected_revision: expected,
            title: Some(title.to_string()),
            description: None,
            tags_set: BTreeMap::new(),
            tags_unset: BTreeSet::new(),
        },
        Act::Tick { term, elapsed_ms } => {
            Command::Tick { term: LeaderTerm::new(term, NodeId(1)), elapsed_ms }
        }
        Act::Housekeep { limit } => Command::Housekeep { limit },
        Act::Client { n, open: true } => {
            Command::ClientOpen { client: ClientId(Uuid::from_u128(n.into())) }
        }
        Act::Client { n, open: false } => {
            Command::ClientClose { client: ClientId(Uuid::from_u128(n.into())) }
        }
        Act::Short { name } => Command::SettingSet { name, value: name.range().0 },
        Act::Directories { keys } => update_directories(view, keys),
        Act::Join { key } => join(key),
        Act::Choose { node, zone, weight_milli } => Command::NodeSet {
            node: NodeId(node),
            zone: zone.map(|zone| zone.to_string()),
            weight_milli,
        },
        Act::Layout { nodes, behind } => {
            Command::LayoutSet { layout: layout_of(view, &nodes, behind) }
        }
        Act::Remove { node, layout, lost } => {
            let layout = layout.map(|nodes| layout_of(view, &nodes, 0));
            Command::NodeRemove { node: NodeId(node), layout, lost, job: None }
        }
        Act::DesiredState { node, state } => {
            Command::NodeSetDesiredState { node: NodeId(node), desired_state: state }
        }
        Act::Roles { node, roles } => Command::NodeUpdate {
            node: NodeId(node),
            spec: NodeSpec { roles, ..spec() },
            dirs: vec![],
        },
        Act::Whole { n, content } => return whole_upload(view, n, content, asset(n), ballot(n, 0)),
        Act::Leader(act) => return leader::commands(view, &act),
        Act::Track(act) => return track_acts::commands(view, &act),
    };
    vec![one]
}

/// The failure of upload `n`, whose file is no video.
fn failure_of(n: u8, ballot: Ballot) -> Command {
    let code = "VS-E0102".to_owned();
    let reason = "no video".to_owned();
    Command::UploadFail { upload: upload_id(n), ballot, code, reason }
}

/// An edit that was decided on the records of video `seen`. It is outdated if those differ.
fn edit_on_basis(view: View<'_>, n: u8, seen: u8) -> Command {
    LibraryCommand::VideoEdit {
        video: video_id(n),
        expected_revision: None,
        title: Some(seen.to_string()),
        description: None,
        tags_set: BTreeMap::new(),
        tags_unset: BTreeSet::new(),
        facts: Box::default(),
        basis: Some(view.edit_basis(video_id(seen), None).expect("readable")),
        cleared: [].into(),
    }
    .into()
}

/// The command by which n1 reports the directories with these keys.
fn update_directories(view: View<'_>, keys: Vec<u8>) -> Command {
    let dir = |key| DirSpec {
        key: Uuid::from_u128(u128::from(key)),
        path: String::new(),
        fault: None,
        fault_cleared: false,
    };
    let spec = view.node(NodeId(1)).expect("readable").expect("known").spec;
    Command::NodeUpdate { node: NodeId(1), spec, dirs: keys.into_iter().map(dir).collect() }
}

fn track_written(
    view: View<'_>,
    asset: AssetId,
    name: &str,
    ballot: Ballot,
    parts: u32,
    content: u8,
) -> Track {
    let parts: Vec<_> = (0..parts).map(|no| written(view, asset, name, no, content)).collect();
    track_of(name, ballot, &parts, content)
}

fn stored(view: View<'_>, n: u8, asset: AssetId, ballot: Ballot, content: u8) -> Command {
    let track = Box::new(track_written(view, asset, ORIGINAL_TRACK, ballot, 2, content));
    Command::OriginalStored {
        upload: upload_id(n),
        ballot,
        source: SourceInfo::default(),
        track,
        sidecars: Vec::new(),
    }
}

fn layout_of(view: View<'_>, nodes: &[u64], behind: u64) -> Layout {
    let next = view.current_epoch().expect("readable").expect("bootstrapped").next();
    let nodes: Vec<_> = nodes.iter().copied().map(NodeId).collect();
    desired_layout(view, Epoch(next.0 - behind), &nodes)
}

/// The commands that complete an upload.
fn whole_upload(
    view: View<'_>,
    n: u8,
    content: u8,
    asset: AssetId,
    ballot: Ballot,
) -> Vec<Command> {
    let sha256 = content_hash(content);
    vec![
        Command::UploadReceived { upload: upload_id(n), ballot, sha256, bytes: ORIGINAL_BYTES },
        put(asset, ballot, &written(view, asset, ORIGINAL_TRACK, 0, content)),
        put(asset, ballot, &written(view, asset, ORIGINAL_TRACK, 1, content)),
        stored(view, n, asset, ballot, content),
        put(asset, ballot, &written(view, asset, "v0", 0, content)),
        commit(n, vec![track_written(view, asset, "v0", ballot, 1, content)], ballot),
    ]
}

/// The ballot of a command, and the highest one of its asset.
fn ballots(view: View<'_>, command: &Command) -> Option<(Ballot, Ballot)> {
    let of_upload =
        |upload: &UploadId| view.upload(*upload).expect("readable").map(|upload| upload.ballot);
    match command {
        Command::UploadReceived { upload, ballot, .. }
        | Command::LeaseRenew { upload, ballot }
        | Command::OriginalStored { upload, ballot, .. }
        | Command::Commit { upload, ballot, .. }
        | Command::UploadFail { upload, ballot, .. } => Some((*ballot, of_upload(upload)?)),
        Command::PartPut { asset, ballot, .. } => {
            Some((*ballot, view.asset(*asset).expect("readable").map(|asset| asset.ballot)?))
        }
        _ => None,
    }
}

/// Runs one command and checks what it changed.
fn step(meta: &mut TestMeta, command: &Command, known_dirs: &mut BTreeSet<DirId>) {
    let before = meta.tables.clone();
    let ballots = ballots(meta.view(), command);
    let now = meta.view().cluster_time().expect("readable");
    let fates = invariant::fates(&meta.tables, 100);
    let playback = leader::playback_fingerprint(&meta.tables);
    let node_jobs = node_goals::node_job_snapshot(&meta.tables, command);

    let response = meta.run(command.clone());
    if matches!(response, Response::Rejected(_)) {
        assert_eq!(meta.tables, before, "a rejection changes nothing: {command:?}");
    } else {
        node_jobs.assert_leads_to(&node_goals::node_job_snapshot(&meta.tables, command), command);
    }
    if ballots.is_some_and(|(written, granted)| written < granted) {
        assert_eq!(meta.tables, before, "an older ballot never writes: {command:?}");
    }

    assert!(meta.view().cluster_time().expect("readable") >= now, "time never goes backwards");
    let after = invariant::fates(&meta.tables, 100);
    assert!(
        fates.iter().zip(&after).all(|(was, is)| was <= is),
        "assets only go forward: {command:?}"
    );
    playback.assert_preserved(&leader::playback_fingerprint(&meta.tables), command);

    let dirs = meta.view().all_dirs().expect("readable");
    known_dirs.extend(dirs.iter().map(|dir| dir.id));
    assert_eq!(known_dirs.len(), dirs.len(), "directories stay in the tables");

    if let Command::Tick { .. } = command {
        let once = meta.tables.clone();
        meta.run(command.clone());
        assert_eq!(meta.tables, once, "a repeated tick counts once");
    }

    invariant::check(&meta.tables);
}

/// `log` is what the replica lacks of `meta`.
fn run_and_replay(
    meta: &mut TestMeta,
    mut replica: MemKvStore,
    mut log: Vec<Command>,
    acts: &[Act],
) {
    let first = meta.index + 1 - log.len() as u64;
    let mut known_dirs = BTreeSet::new();
    for act in acts {
        for command in commands(meta.view(), act) {
            step(meta, &command, &mut known_dirs);
            if matches!(command, Command::Tick { .. }) {
                log.push(command.clone());
            }
            log.push(command);
        }
    }

    // the whole log as one batch, with every entry encoded and decoded
    let mut txn = Txn::new(&replica);
    for (index, command) in (first..).zip(log) {
        let entry = CommandEntry { wall_ms: 1_000 * (index - 1), client: None, command };
        let decoded: CommandEntry =
            vs_core::codec::decode(&vs_core::codec::encode(&entry)).expect("it was encoded");
        apply(&mut txn, index, &decoded).expect("memory can be read");
    }
    let writes = txn.into_writes();
    replica.write(writes);
    assert_eq!(replica, meta.tables);
}

fn check_catalog(mut meta: TestMeta, acts: &[Act]) {
    let layouts = LayoutCache::default();
    let mut catalog = Catalog::default();
    for (key, _) in meta.tables.iter().filter(|(key, _)| Catalog::depends_on(key)) {
        catalog.update(key, &meta.view(), &layouts).expect("readable");
    }

    for act in acts {
        let before = meta.tables.clone();
        commands(meta.view(), act).into_iter().for_each(|command| drop(meta.run(command)));
        let keys: BTreeSet<_> =
            before.iter().chain(meta.tables.iter()).map(|(key, _)| key).collect();
        for key in keys
            .into_iter()
            .filter(|key| Catalog::depends_on(key) && before.get(key) != meta.tables.get(key))
        {
            catalog.update(key, &meta.view(), &layouts).expect("readable");
        }

        assert_eq!(&catalog, &Catalog::build(&meta.view(), &layouts).expect("readable"));
        let newest = meta.view().newest_videos(None, 999).expect("readable");
        let everything = Visibility::new(&meta.view(), &Caller::AuthDisabled).expect("readable");
        let found = catalog.search(&[], &everything, None);
        assert!(found.map(|video| video.id).eq(newest.iter().map(|video| video.id)));
    }

    invariant::check(&meta.tables);
}

fn expire_everything(meta: &mut TestMeta) {
    for &name in SettingName::ALL {
        meta.run(Command::SettingSet { name, value: name.range().0 });
    }
    for _ in 0..2 {
        meta.advance_ms(20_000);
        meta.housekeep(7);
    }
    invariant::check(&meta.tables);
    invariant::nothing_is_left(&meta.tables);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, max_shrink_iters: 2_000, ..ProptestConfig::default() })]

    #[test]
    fn invariants_hold_and_replay_is_deterministic(acts in vec(act(), 1..60)) {
        let log = vec![bootstrap(), Command::Upgrade { version: vs_core::version::COMMAND_VERSION }];
run_and_replay(&mut TestMeta::new(), MemKvStore::default(), log, &acts);
    }

    #[test]
    fn the_catalog_follows_the_state(acts in vec(act(), 1..60)) {
        check_catalog(TestMeta::new(), &acts);
    }

    #[test]
    fn a_batch_does_what_its_commands_do_alone(acts in vec(act(), 1..40)) {
        let mut alone = TestMeta::new();
        let mut together = TestMeta::new();
        let mut entries = Vec::new();
        let mut responses = Vec::new();
        for act in &acts {
            for command in commands(alone.view(), act) {
                let entry = CommandEntry { wall_ms: 7, client: None, command };
                alone.index = together.index;
                responses.push(alone.apply_entry(entry.clone()));
                entries.push(entry);
            }
        }
        prop_assert_eq!(together.run(Command::Batch { entries }), Response::Batch(responses));
        prop_assert_eq!(together.tables, alone.tables);
    }

    #[test]
    fn housekeeping_removes_everything_unreferenced(acts in vec(act(), 1..60)) {
        let mut meta = TestMeta::new();
        for act in &acts {
            for command in commands(meta.view(), act) {
                meta.run(command);
            }
        }
        expire_everything(&mut meta);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 50, max_shrink_iters: 2_000, ..ProptestConfig::default() })]

    #[test]
    fn the_same_holds_while_tracks_change(acts in vec(act_among_tracks(), 1..60)) {
        let mut meta = tracks::with_video();
        meta.run(Command::SettingSet { name: SettingName::UploadLease, value: 1_000 });
        let replica = meta.tables.clone();
        run_and_replay(&mut meta, replica, vec![], &acts);
        expire_everything(&mut meta);
        check_catalog(tracks::with_video(), &acts);
    }
}
