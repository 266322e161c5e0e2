//! Commands as earlier releases stored them. If this test fails, their logs can no longer be
//! applied: change the code, not the files.
//!
//! Each file in `golden/` is named for the command version that it holds. It has entries, each
//! preceded by its length as four little-endian bytes.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use serde::{
    Deserialize, Deserializer,
    de::{MapAccess, SeqAccess, Visitor},
};
use uuid::Uuid;
use vs_core::{
    codec,
    id::{AssetId, Ballot, Epoch, JobId, NodeId, Version},
    layout::{DesiredState, Scheme},
    manifest::{ChunkRef, ORIGINAL_TRACK, Track, TrackKind},
};

use super::{
    access, apps, backups, channels, cleared_facts, cluster_size, content, daily_views, derived,
    edit_basis, events, golden_24, golden_25, groups, kinds, ladder, library, live, notifiers,
    pieces, playlists, recovery, restore, tiers, upgrade,
};
use crate::{
    meta::{
        Command, CommandEntry, JobAction, UploadBegin,
        table::{
            AssetIdState, ClientId, DirSpec, JobKind, JobNote, JobRecord, JobState, LeaderTerm,
            NodeSpec, OnDuplicate, Redundancy, Response, SettingName, SourceInfo, SourceStream,
            TrackOptions, parts::Parts,
        },
        table_def::TableDef,
    },
    testing::{
        self, ORIGINAL_BYTES, TestMeta, begin, coded, commit, content_hash, index_put, join,
        layout, part, part_of, put, removal, track, track_of, upload_id, video_id,
    },
};

/// A node of the first release, which announced no command version.
fn spec() -> NodeSpec {
    NodeSpec { version: "0.1.0".to_owned(), ..testing::spec() }
}

fn bootstrap() -> Command {
    let Command::Bootstrap { cluster, dirs, .. } = testing::bootstrap() else { unreachable!() };
    Command::Bootstrap { cluster, node: spec(), dirs }
}

/// One entry of every kind of command, in the order of the golden file.
fn entries() -> Vec<CommandEntry> {
    let upload = upload_id(1);
    let ballot = Ballot(1);
    let video = video_id(1);
    let Command::Bootstrap { node: spec, dirs, .. } = bootstrap() else { unreachable!() };
    let source = SourceInfo {
        container: "mov".to_owned(),
        duration_us: 1,
        streams: vec![SourceStream {
            kind: "video".to_owned(),
            note: Some("kept".to_owned()),
            ..Default::default()
        }],
        ..SourceInfo::default()
    };
    let client = ClientId(Uuid::from_u128(9));
    let title = || Some("Bunny".to_owned());

    let commands = vec![
        bootstrap(),
        Command::NodeUpdate { node: NodeId(1), spec, dirs },
        Command::Tick { term: LeaderTerm::new(1, NodeId(0)), elapsed_ms: 1_000 },
        Command::ClientOpen { client },
        Command::UploadBegin(Box::new(UploadBegin {
            tags: BTreeMap::from([("year".to_owned(), "2008".to_owned())]),
            size: Some(20),
            options: TrackOptions {
                renditions: vec!["720p".to_owned()],
                keep_original: true,
                is_pack: false,
            },
            redundancy: Redundancy::Replicate(2),
            on_duplicate: OnDuplicate::New,
            offered_sha256: Some(content_hash(1)),
            ..begin(1)
        })),
        Command::UploadReceived { upload, ballot, sha256: content_hash(1), bytes: ORIGINAL_BYTES },
        put(AssetId(1), ballot, &part(ORIGINAL_TRACK, 0, 1)),
        put(AssetId(1), ballot, &part(ORIGINAL_TRACK, 1, 1)),
        Command::OriginalStored {
            upload,
            ballot,
            source,
            track: Box::new(track(ORIGINAL_TRACK, ballot, 2, 1)),
            sidecars: Vec::new(),
        },
        Command::LeaseRenew { upload, ballot },
        Command::UploadTakeOver { upload, node: NodeId(1) },
        put(AssetId(1), Ballot(2), &part("v0", 0, 1)),
        commit(1, vec![track("v0", Ballot(2), 1, 1)], Ballot(2)),
        Command::UploadBegin(Box::new(begin(2))),
        Command::UploadFail {
            upload: upload_id(2),
            ballot,
            code: "VS-E0102".to_owned(),
            reason: "no".to_owned(),
        },
        Command::UploadBegin(Box::new(UploadBegin { redundancy: Redundancy::Erasure, ..begin(3) })),
        Command::UploadAbort { upload: upload_id(3) },
        Command::VideoEdit {
            video,
            expected_revision: Some(1),
            title: title(),
            description: title(),
            tags_set: BTreeMap::from([("a".to_owned(), "b".to_owned())]),
            tags_unset: BTreeSet::from(["year".to_owned()]),
        },
        Command::VideoTrash { video },
        Command::VideoRestore { video },
        Command::SettingSet { name: SettingName::TrashKeep, value: 60_000 },
        Command::SettingReset { name: SettingName::TrashKeep },
        Command::VideoPurge { video },
        Command::Housekeep { limit: 100 },
        Command::ClientClose { client },
    ];

    let sent_in_session = |seq: u64| (seq == 3).then_some((client, 1));
    (1..)
        .zip(commands)
        .map(|(at, command)| CommandEntry { wall_ms: at, client: sent_in_session(at), command })
        .collect()
}

/// Entries with what the first release did not have.
fn later_entries() -> Vec<CommandEntry> {
    let Command::Bootstrap { node: spec, dirs, .. } = bootstrap() else { unreachable!() };
    let dirs = dirs.into_iter().map(|dir| DirSpec { fault_cleared: true, ..dir }).collect();
    vec![CommandEntry {
        wall_ms: 1,
        client: None,
        command: Command::NodeUpdate { node: NodeId(1), spec, dirs },
    }]
}

/// Entries of the commands that came with clusters of several nodes.
fn cluster_entries() -> Vec<CommandEntry> {
    let node = NodeId(2);
    let commands = vec![
        Command::NodeJoin { key: Uuid::from_u128(2), spec: spec() },
        Command::NodeSet { node, zone: Some("attic".to_owned()), weight_milli: Some(2_500) },
        Command::NodeSet { node, zone: None, weight_milli: None },
        Command::LayoutSet { layout: layout(Epoch(2), &[NodeId(1), node], 4) },
        Command::NodeRemove {
            node,
            layout: Some(layout(Epoch(3), &[NodeId(1)], 4)),
            lost: false,
            job: None,
        },
        removal(2),
        Command::Mark,
        Command::NodeReadmit {
            node,
            addr: "10.0.0.2:7400".to_owned(),
            key: Some(Uuid::from_u128(2)),
        },
    ];
    commands.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

/// Entries of the commands for repair, schemes and jobs.
fn repair_entries() -> Vec<CommandEntry> {
    let asset = AssetId(1);
    let version = Version(2);
    let epoch = Epoch(3);
    let term = LeaderTerm::new(4, NodeId(0));
    let coded_part = coded(
        part_of("v0", 0, vec![ChunkRef { hash: content_hash(1), bytes: 10 }]),
        Scheme::ERASURE_CODED,
        7,
    );

    let job = JobRecord {
        id: JobId(9),
        began_ms: 1,
        updated_ms: 2,
        ended_ms: Some(3),
        chunks_total: 4,
        chunks_done: 5,
        bytes_total: 6,
        bytes_done: 7,
        ..JobRecord::new(JobKind::Migrate, JobState::Failed, "n2 is gone")
    };
    let running = JobRecord {
        kind: JobKind::Repair,
        state: JobState::Running,
        ended_ms: None,
        ..job.clone()
    };
    let paused = JobRecord { kind: JobKind::Move, state: JobState::Paused, ..running.clone() };
    let done = JobRecord { state: JobState::Done, ..job.clone() };

    let mut commands = vec![
        Command::AssetPlaced { asset, version, epoch, term, pieces_added: 0 },
        Command::AssetDamaged { asset, version, damaged: true, term },
        Command::VersionBegin { asset, scheme: Scheme::ERASURE_CODED, epoch, term },
        Command::PartPut { asset, version, ballot: Ballot(1), part: coded_part.encode().0 },
        Command::VersionCommit {
            asset,
            version,
            tracks: vec![track_of("v0", Ballot(1), &[coded_part], 1)],
            term,
        },
        Command::VersionAbort { asset, version, term },
        Command::RedundancySet { video: video_id(1), redundancy: Redundancy::Erasure },
        Command::ViewsAdd { counts: BTreeMap::from([(video_id(1), 2), (video_id(2), 3)]) },
        Command::JobControl { job: JobId(9), action: JobAction::Pause },
        Command::JobControl { job: JobId(9), action: JobAction::Resume },
    ];
    commands.extend([job, running, paused, done].map(|job| Command::JobPut { job, term }));

    let names = [
        SettingName::RepairRate,
        SettingName::RepairConcurrency,
        SettingName::PolicyHotViews,
        SettingName::PolicyColdViews,
        SettingName::PolicyMinAge,
        SettingName::DropDelay,
    ];
    commands.extend(names.map(|name| Command::SettingSet { name, value: name.default_value() }));

    commands.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

/// Entries of the commands for the desired state of nodes, jobs and moves.
fn node_goal_entries() -> Vec<CommandEntry> {
    let node = NodeId(2);
    let job = JobId(9);
    let open = JobRecord {
        id: job,
        node: Some(node),
        asset: Some(AssetId(3)),
        depends_on: Some(JobId(8)),
        log: vec![(1, JobNote::Paused), (2, JobNote::Resumed)],
        ..JobRecord::new(JobKind::Drain, JobState::Waiting, "n2 is emptied")
    };
    let ended =
        JobRecord { ended_ms: Some(3), ..JobRecord::new(JobKind::Remove, JobState::Cancelled, "") };

    let mut commands = vec![
        Command::NodeRemove { node, layout: None, lost: true, job: Some(job) },
        Command::MovesStop { epoch: Epoch(4) },
        Command::MovesStart,
    ];
    let states = [DesiredState::In, DesiredState::Draining, DesiredState::Out];
    commands
        .extend(states.map(|desired_state| Command::NodeSetDesiredState { node, desired_state }));
    commands.extend(
        [JobAction::Cancel, JobAction::Retry].map(|action| Command::JobControl { job, action }),
    );
    commands.extend(
        [open, ended].map(|job| Command::JobPut { job, term: LeaderTerm::new(5, NodeId(0)) }),
    );

    commands.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

/// What command version 4 added.
fn rejoin_entries() -> Vec<CommandEntry> {
    let spec = NodeSpec { version: "0.1.0+commands.4".to_owned(), ..spec() };
    let rejoin = Command::NodeRejoin { key: Uuid::from_u128(8), spec, previous: NodeId(1) };
    [Command::Upgrade { version: 4 }, rejoin]
        .map(|command| CommandEntry { wall_ms: 1, client: None, command })
        .into()
}

/// What command version 5 added.
fn media_entries() -> Vec<CommandEntry> {
    let upload = upload_id(1);
    let ballot = Ballot(1);
    let source = SourceInfo { missing_us: Some(9), ..SourceInfo::default() };
    let sidecars = vec![Track::new("poster", TrackKind::Poster, "png")];
    let commands = [
        Command::Upgrade { version: 5 },
        Command::UploadBegin(Box::new(UploadBegin { file_modified_ms: Some(7), ..begin(1) })),
        Command::OriginalStored {
            upload,
            ballot,
            source: SourceInfo::default(),
            track: Box::new(track(ORIGINAL_TRACK, ballot, 1, 1)),
            sidecars,
        },
        index_put(AssetId(1), content_hash(1)),
        Command::Commit {
            upload,
            ballot,
            tracks: vec![],
            source: Some(source),
            failure: None,
            cause: None,
            sidecars: Vec::new(),
        },
    ];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

/// What command version 7 added.
fn track_entries() -> Vec<CommandEntry> {
    let asset = AssetId(1);
    let version = Version(2);
    let node = NodeId(3);
    let commands = [
        Command::Upgrade { version: 7 },
        Command::EncodeRequest {
            asset,
            renditions: vec!["a0-aac".to_owned(), "360p".to_owned()],
            is_automatic: true,
        },
        Command::TrackBegin { asset, node, job: Some(JobId(4)) },
        Command::TrackBegin { asset, node, job: None },
        Command::TrackRenew { asset, version, bytes_done: 5, bytes_total: 6 },
        Command::TrackCommit {
            asset,
            version,
            track: Box::new(track("360p", Ballot(1), 1, 1)),
            video: None,
        },
        Command::TrackAbort { asset, version, failure: Some("no frames".to_owned()) },
        Command::TrackAbort { asset, version, failure: None },
        Command::TrackRemove { asset, track: "360p".to_owned() },
    ];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

fn framed(entry: &CommandEntry) -> Vec<u8> {
    let bytes = codec::encode(entry);
    [&u32::try_from(bytes.len()).expect("small").to_le_bytes()[..], &bytes].concat()
}

fn unframed(mut bytes: &[u8]) -> Vec<CommandEntry> {
    let mut entries = Vec::new();
    while let Some((length, rest)) = bytes.split_first_chunk() {
        let (entry, rest) = rest.split_at(u32::from_le_bytes(*length) as usize);
        entries.push(codec::decode(entry).expect("an earlier release stored it"));
        bytes = rest;
    }
    entries
}

#[track_caller]
fn assert_written_as(entries: &[CommandEntry], golden: &[u8]) {
    let written: Vec<_> = entries.iter().flat_map(framed).collect();
    assert_eq!(written, golden, "it is what this build writes");
    assert_eq!(unframed(golden), entries);
}

#[test]
fn commands_of_all_releases_still_decode() {
    let first = unframed(include_bytes!("../golden/commands-v3-one-node.bin"));
    assert_eq!(first, entries());
    assert_eq!(
        unframed(include_bytes!("../golden/commands-v3-cleared-fault.bin")),
        later_entries()
    );
    assert_eq!(unframed(include_bytes!("../golden/commands-v3-clusters.bin")), cluster_entries());
    assert_eq!(unframed(include_bytes!("../golden/commands-v3-placement.bin")), repair_entries());
    assert_eq!(unframed(include_bytes!("../golden/commands-v3-drains.bin")), node_goal_entries());
    let version_4 = include_bytes!("../golden/commands-v4.bin");
    assert_eq!(unframed(version_4), rejoin_entries());
    assert!(
        version_4.ends_with(&codec::encode(&rejoin_entries()[1])),
        "it is what this build writes"
    );

    assert_eq!(unframed(include_bytes!("../golden/commands-v5.bin")), media_entries());
    let version_6 = include_bytes!("../golden/commands-v6.bin");
    let command = Command::Batch { entries: media_entries()[1..].into() };
    let batch = CommandEntry { wall_ms: 1, client: None, command };
    assert!(version_6.ends_with(&codec::encode(&batch)), "it is what this build writes");
    assert_eq!(unframed(version_6), [batch]);

    assert_written_as(&track_entries(), include_bytes!("../golden/commands-v7.bin"));
    assert_written_as(&access::entries(), include_bytes!("../golden/commands-v8.bin"));
    assert_written_as(&restore::entries(), include_bytes!("../golden/commands-v9.bin"));
    assert_written_as(&derived::entries(), include_bytes!("../golden/commands-v9-derived.bin"));
    assert_written_as(
        &derived::reprocess_entries(),
        include_bytes!("../golden/commands-v9-reprocessing.bin"),
    );
    assert_written_as(&library::entries(), include_bytes!("../golden/commands-v10.bin"));
    assert_written_as(&events::entries(), include_bytes!("../golden/commands-v11.bin"));
    assert_written_as(&tiers::entries(), include_bytes!("../golden/commands-v12.bin"));
    assert_written_as(&live::entries(), include_bytes!("../golden/commands-v13.bin"));
    assert_written_as(&pieces::entries(), include_bytes!("../golden/commands-v14.bin"));
    assert_written_as(&recovery::entries(), include_bytes!("../golden/commands-v15.bin"));
    assert_written_as(&groups::entries(), include_bytes!("../golden/commands-v16.bin"));
    assert_written_as(&edit_basis::entries(), include_bytes!("../golden/commands-v17.bin"));
    assert_written_as(&daily_views::entries(), include_bytes!("../golden/commands-v18.bin"));
    assert_written_as(&kinds::entries(), include_bytes!("../golden/commands-v19.bin"));
    let version_20 = [channels::entries(), content::entries()].concat();
    assert_written_as(&version_20, include_bytes!("../golden/commands-v20.bin"));
    assert_written_as(&playlists::entries(), include_bytes!("../golden/commands-v21.bin"));
    assert_written_as(&apps::entries(), include_bytes!("../golden/commands-v22.bin"));
    assert_written_as(&ladder::entries(), include_bytes!("../golden/commands-v23.bin"));
    let cluster_size = include_bytes!("../golden/commands-v24-cluster-size.bin");
    assert_written_as(&cluster_size::entries(), cluster_size);
    assert_written_as(
        &notifiers::entries(),
        include_bytes!("../golden/commands-v24-notifiers.bin"),
    );
    assert_written_as(
        &cleared_facts::entries(),
        include_bytes!("../golden/commands-v24-cleared-facts.bin"),
    );
    assert_written_as(
        &golden_24::family_entries(),
        include_bytes!("../golden/commands-v24-family.bin"),
    );
    assert_written_as(
        &golden_24::living_room_entries(),
        include_bytes!("../golden/commands-v24-living-room.bin"),
    );
    assert_written_as(
        &daily_views::served_bytes_entries(),
        include_bytes!("../golden/commands-v24-served-bytes.bin"),
    );
    assert_written_as(&golden_25::entries(), include_bytes!("../golden/commands-v25.bin"));
    assert_written_as(
        &golden_25::access_entries(),
        include_bytes!("../golden/commands-v25-access.bin"),
    );
    assert_written_as(
        &golden_25::stripe_entries(),
        include_bytes!("../golden/commands-v25-stripes.bin"),
    );
    assert_written_as(
        &golden_25::recovery_entries(),
        include_bytes!("../golden/commands-v25-recovery.bin"),
    );
    assert_written_as(
        &golden_25::picture_entries(),
        include_bytes!("../golden/commands-v25-pictures.bin"),
    );
    assert_written_as(&upgrade::entries(), include_bytes!("../golden/commands-v26.bin"));
    assert_written_as(&backups::entries(), include_bytes!("../golden/commands-v26-backups.bin"));
    assert_written_as(
        &super::closing::entries(),
        include_bytes!("../golden/commands-v26-closing.bin"),
    );
    assert_written_as(&super::packs::entries(), include_bytes!("../golden/commands-v26-packs.bin"));
    assert_written_as(
        &super::mismatches::entries(),
        include_bytes!("../golden/commands-v26-checks.bin"),
    );
    assert_written_as(
        &super::footage::entries(),
        include_bytes!("../golden/commands-v26-footage.bin"),
    );
}

#[test]
fn commands_of_version_27_are_written_as_in_their_fixtures() {
    assert_written_as(
        &super::backup_presence::entries(),
        include_bytes!("../golden/commands-v27-backups.bin"),
    );
    assert_written_as(&super::files::entries(), include_bytes!("../golden/commands-v27-files.bin"));
}

#[test]
fn commands_of_the_first_release_still_apply() {
    let mut meta = TestMeta::default();
    for entry in unframed(include_bytes!("../golden/commands-v3-one-node.bin")) {
        let response = meta.apply_entry(entry.clone());
        assert!(!matches!(response, Response::Rejected(_)), "{entry:?}: {response:?}");
    }
    let view = meta.view();
    assert_eq!(view.videos(None, 9), Ok(vec![]), "the last of them purges what was listed");
    assert_eq!(
        [1, 3, 4].map(|id| view.asset_id_state(AssetId(id))),
        [Ok(AssetIdState::Dead), Ok(AssetIdState::Dead), Ok(AssetIdState::Unallocated)]
    );
}

/// The texts in a stored value.
#[derive(Default)]
struct Texts(BTreeSet<String>);

impl<'de> Deserialize<'de> for Texts {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TextVisitor)
    }
}

struct TextVisitor;

impl<'de> Visitor<'de> for TextVisitor {
    type Value = Texts;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a stored value")
    }

    fn visit_str<E>(self, text: &str) -> Result<Texts, E> {
        Ok(Texts(BTreeSet::from([text.to_owned()])))
    }

    fn visit_bool<E>(self, _: bool) -> Result<Texts, E> {
        Ok(Texts::default())
    }

    fn visit_u64<E>(self, _: u64) -> Result<Texts, E> {
        Ok(Texts::default())
    }

    fn visit_bytes<E>(self, _: &[u8]) -> Result<Texts, E> {
        Ok(Texts::default())
    }

    fn visit_unit<E>(self) -> Result<Texts, E> {
        Ok(Texts::default())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Texts, A::Error> {
        let mut all = Texts::default();
        while let Some(Texts(texts)) = items.next_element()? {
            all.0.extend(texts);
        }
        Ok(all)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Texts, A::Error> {
        let mut all = Texts::default();
        while let Some((Texts(names), Texts(texts))) = fields.next_entry()? {
            all.0.extend(names.into_iter().chain(texts));
        }
        Ok(all)
    }
}

/// Builds that word something differently have to store the same: the only sentences in the state
/// are those of commands.
#[test]
fn no_sentence_is_stored_that_no_command_has() {
    let client = ClientId(Uuid::from_u128(10));
    let node_jobs = [DesiredState::Out, DesiredState::In, DesiredState::Draining]
        .map(|desired_state| Command::NodeSetDesiredState { node: NodeId(3), desired_state });
    let lost = Command::NodeRemove { node: NodeId(3), layout: None, lost: true, job: None };
    let actions = [JobAction::Pause, JobAction::Resume, JobAction::Cancel, JobAction::Retry];
    let job_actions = (1..9)
        .flat_map(|job| actions.map(|action| Command::JobControl { job: JobId(job), action }));
    let commands =
        [entries(), later_entries(), cluster_entries(), repair_entries(), node_goal_entries()]
            .concat()
            .into_iter()
            .map(|entry| entry.command)
            .chain([join(3)])
            .chain(node_jobs)
            .chain(job_actions)
            .chain([lost]);

    let mut meta = TestMeta::at_version(3);
    let mut known = BTreeSet::new();
    let mut rejections = 0;
    known.extend(decode_texts(&codec::encode(&bootstrap())));
    meta.run(Command::ClientOpen { client });
    for (seq, command) in (1..).zip(commands) {
        known.extend(decode_texts(&codec::encode(&command)));
        let response =
            meta.apply_entry(CommandEntry { wall_ms: seq, client: Some((client, seq)), command });
        rejections += usize::from(matches!(response, Response::Rejected(_)));
        // parts of manifests are not in this form: their bytes are those of commands
        for (_, value) in meta.tables.iter().filter(|(key, _)| key[0] != Parts::TAG) {
            let own: Vec<_> = decode_texts(value)
                .difference(&known)
                .filter(|text| text.contains(' '))
                .cloned()
                .collect();
            assert!(own.is_empty(), "{own:?} after {response:?}");
        }
    }
    let logs = meta
        .view()
        .jobs(None, 99)
        .expect("readable")
        .into_iter()
        .map(|job| job.log.len())
        .sum::<usize>();
    assert!(
        rejections > 20 && logs > 5,
        "{rejections} rejections and {logs} lines in logs of jobs were looked at"
    );
}

fn decode_texts(value: &[u8]) -> BTreeSet<String> {
    codec::decode::<Texts>(value).expect("a stored value").0
}
