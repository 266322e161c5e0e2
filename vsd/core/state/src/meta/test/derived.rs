//! The rules of derived originals (DUR-3), by example.

use vs_core::{
    id::{AssetId, Ballot, JobId, NodeId, Version},
    manifest::{ORIGINAL_TRACK, Part, PartRecipes, REST_TRACK, SourceRef, Track, TrackKind},
    media::{
        details::{Chapter, TrackDetails, TrackFlag},
        language::LanguageTag,
    },
};

use super::restore;
use crate::{
    meta::{
        Command, CommandEntry, RestoreCommand, RestoredMedia, RestoredVideo,
        command::{JobAction, TrackReplacement},
        table::{
            JobKind, JobRecord, JobState, LeaderTerm, Response, SettingName, SourceInfo,
            rejection::Reason,
        },
    },
    testing::{
        ORIGINAL_BYTES, TestMeta, begin, code, content_hash, part, put, track, track_of, upload_id,
        video_id,
    },
};

const BALLOT: Ballot = Ballot(1);

const CONTENT: u8 = 1;

const NEW_CONTENT: u8 = 2;

/// The two parts of an original, whose recipes are together as long as one test chunk.
fn derived_parts() -> [Part; 2] {
    [(0, 0, 4), (1, 4, 6)].map(|(no, offset, length)| Part {
        recipes: Some(PartRecipes { offset, lengths: vec![length], crcs: Vec::new() }),
        misplaced: Vec::new(),
        ..part(ORIGINAL_TRACK, no, CONTENT)
    })
}

fn derived_original() -> Track {
    let sources = ["v0", "a0"]
        .map(|name| SourceRef { name: name.to_owned(), sha256: content_hash(CONTENT) })
        .into();
    Track { sources, ..track_of(ORIGINAL_TRACK, BALLOT, &derived_parts(), CONTENT) }
}

/// The sources, and a track `rest` of this many chunks.
fn stored_tracks(rest_chunks: u32) -> Vec<Track> {
    vec![
        track("v0", BALLOT, 1, CONTENT),
        Track { kind: TrackKind::Audio, ..track("a0", BALLOT, 1, CONTENT) },
        Track { kind: TrackKind::Hidden, ..track(REST_TRACK, BALLOT, rest_chunks, CONTENT) },
    ]
}

fn commit_derived(original: Track, tracks: Vec<Track>) -> Command {
    Command::CommitDerived {
        upload: upload_id(1),
        ballot: BALLOT,
        source: SourceInfo::default(),
        original: Box::new(original),
        tracks,
        sidecars: Vec::new(),
    }
}

/// An upload that only needs its commit.
fn ready_to_commit() -> (TestMeta, AssetId) {
    let mut meta = TestMeta::new();
    let asset = meta.open(begin(1));
    meta.run(Command::UploadReceived {
        upload: upload_id(1),
        ballot: BALLOT,
        sha256: content_hash(CONTENT),
        bytes: ORIGINAL_BYTES,
    });

    let stored = [("v0", 0), ("a0", 0), (REST_TRACK, 0), (REST_TRACK, 1)];
    let stored = stored.map(|(name, no)| part(name, no, CONTENT));
    for part in stored.iter().chain(&derived_parts()) {
        meta.run(put(asset, BALLOT, part));
    }
    (meta, asset)
}

#[track_caller]
fn reason_of(response: Response) -> Reason {
    match response {
        Response::Rejected(rejection) => rejection.reason,
        other => panic!("it was not rejected: {other:?}"),
    }
}

#[test]
fn a_derived_original_is_committed_only_with_all_that_it_is_rebuilt_from() {
    let (mut meta, asset) = ready_to_commit();
    let mut refusal = |original, tracks| reason_of(meta.run(commit_derived(original, tracks)));
    let missing = |name: &str| Reason::SourceMissing { track: name.to_owned() };

    let mut without_audio = stored_tracks(1);
    without_audio.remove(1);
    assert_eq!(refusal(derived_original(), without_audio), missing("a0"));

    let mut from_other_bytes = derived_original();
    from_other_bytes.sources[0].sha256 = content_hash(2);
    assert_eq!(refusal(from_other_bytes, stored_tracks(1)), missing("v0"));

    assert_eq!(refusal(derived_original(), stored_tracks(1)[..2].into()), missing(REST_TRACK));
    assert_eq!(
        refusal(derived_original(), stored_tracks(2)),
        Reason::RecipeBytes { bytes: 20, expected: 10 }
    );

    let listed = meta.run(commit_derived(derived_original(), stored_tracks(1)));
    assert_eq!(listed, Response::Listed { video: video_id(1), asset });
}

#[test]
fn a_derived_original_cannot_be_committed_as_a_stored_one() {
    let (mut meta, _) = ready_to_commit();
    let as_stored = |track: Track| Command::OriginalStored {
        upload: upload_id(1),
        ballot: BALLOT,
        source: SourceInfo::default(),
        track: Box::new(track),
        sidecars: Vec::new(),
    };
    let track = ORIGINAL_TRACK.to_owned();

    let with_sources = reason_of(meta.run(as_stored(derived_original())));
    assert_eq!(with_sources, Reason::UnexpectedDerived { track: track.clone() });

    let without = Track { sources: Vec::new(), ..derived_original() };
    assert_eq!(reason_of(meta.run(as_stored(without))), Reason::PartRecipes { track, part: 0 });
}

#[test]
fn a_removed_source_is_hidden_and_a_hidden_track_cannot_be_removed() {
    let (mut meta, asset) = ready_to_commit();
    meta.run(commit_derived(derived_original(), stored_tracks(1)));
    let remove = |name: &str| Command::TrackRemove { asset, track: name.to_owned() };

    assert_eq!(code(&meta.run(remove("a0"))), None);
    let audio = &meta.asset(asset).tracks[2];
    assert_eq!((audio.name.as_str(), audio.kind), ("a0", TrackKind::Hidden));

    for name in ["a0", REST_TRACK] {
        assert_eq!(reason_of(meta.run(remove(name))), Reason::NoTrack { track: name.to_owned() });
    }
}

/// A derived original with a job that reprocesses it. The parts of a new `v0`, of new recipes and
/// of the original are stored under the pending version.
fn being_reprocessed() -> (TestMeta, AssetId) {
    let (mut meta, asset) = ready_to_commit();
    meta.run(commit_derived(derived_original(), stored_tracks(1)));
    meta.run(Command::ReprocessRequest { asset, is_automatic: false });
    meta.run(Command::TrackBegin { asset, node: NodeId(1), job: Some(JobId(1)) });

    let new = [part("v0", 0, NEW_CONTENT), part(REST_TRACK, 0, NEW_CONTENT)];
    for part in new.iter().chain(&derived_parts()) {
        let put =
            Command::PartPut { asset, version: Version(2), ballot: BALLOT, part: part.encode().0 };
        assert_eq!(code(&meta.run(put)), None);
    }
    (meta, asset)
}

/// The tracks with the new `v0` and the new recipes, behind this original.
fn replace(asset: AssetId, original: Track) -> Command {
    let mut tracks = [vec![original], stored_tracks(1)].concat();
    tracks[1] = track("v0", BALLOT, 1, NEW_CONTENT);
    tracks[3] = Track { kind: TrackKind::Hidden, ..track(REST_TRACK, BALLOT, 1, NEW_CONTENT) };

    let source = SourceInfo {
        chapters: vec![Chapter { title: "Arrival".to_owned(), start_us: 1 }],
        recorded_ms: Some(2),
        probe_revision: Some(1),
        ..SourceInfo::default()
    };
    let renditions = vec!["a0-aac".to_owned()];
    Command::TracksReplace(Box::new(TrackReplacement {
        asset,
        version: Version(2),
        source,
        tracks,
        renditions,
    }))
}

#[test]
fn a_source_is_replaced_only_together_with_the_original_that_names_it() {
    let (mut meta, asset) = being_reprocessed();
    let before = meta.asset(asset);

    let with_old_recipes = meta.run(replace(asset, derived_original()));
    assert_eq!(reason_of(with_old_recipes), Reason::SourceMissing { track: "v0".to_owned() });

    let mut derived_again = derived_original();
    derived_again.sources[0].sha256 = content_hash(NEW_CONTENT);
    let another_file = Track { sha256: content_hash(NEW_CONTENT), ..derived_again.clone() };
    assert_eq!(reason_of(meta.run(replace(asset, another_file))), Reason::OriginalMismatch);
    assert_eq!(meta.asset(asset), before);

    // The second time is a retry.
    for _ in 0..2 {
        assert_eq!(meta.run(replace(asset, derived_again.clone())), Response::Done);
    }
    let after = meta.asset(asset);
    assert_eq!(
        (after.tracks[1].sha256, &after.tracks[2]),
        (content_hash(NEW_CONTENT), &before.tracks[2])
    );

    let jobs = meta.view().jobs(None, 9).expect("readable");
    let jobs: Vec<_> = jobs.iter().map(|job| (job.kind, job.state)).collect();
    assert_eq!(jobs, [(JobKind::Reprocess, JobState::Done), (JobKind::Encode, JobState::Waiting)]);
    assert!(
        meta.view().notes().expect("readable").shrunk_ms.is_some(),
        "snapshots are out of date"
    );
}

#[test]
fn a_worker_whose_job_was_paused_replaces_nothing() {
    let (mut meta, asset) = being_reprocessed();
    meta.run(Command::JobControl { job: JobId(1), action: JobAction::Pause });

    let late = reason_of(meta.run(replace(asset, derived_original())));
    assert_eq!(late, Reason::VersionNotPending { asset, version: Version(2) });
}

/// What command version 9 has for details of tracks and for making them anew, for the golden file.
pub(super) fn reprocess_entries() -> Vec<CommandEntry> {
    let asset = AssetId(1);
    let language = LanguageTag::parse("pt-BR");
    let flags = ["default", "forced", "hearing_impaired", "commentary", "audio_description"];
    let flags = flags.into_iter().filter_map(TrackFlag::from_name).collect();
    let details = TrackDetails::new("Cast", language.as_ref(), flags);
    let media = RestoredMedia {
        recorded_offset_minutes: None,
        chapters: vec![Chapter { title: "Sea".to_owned(), start_us: 1 }],
        recorded_ms: Some(2),
        audio: vec![details.clone()],
    };
    let restored = RestoredVideo { media: Some(Box::new(media)), ..restore::restored_video() };

    let commands = [
        Command::TrackDescribe { asset, track: "s0".to_owned(), details },
        Command::ReprocessRequest { asset, is_automatic: true },
        replace(asset, derived_original()),
        RestoreCommand::Video(restored).into(),
    ];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

/// What command version 9 has for derived originals, for the golden file.
pub(super) fn entries() -> Vec<CommandEntry> {
    let asset = AssetId(1);
    let term = LeaderTerm::new(4, NodeId(0));
    let tracks = [vec![derived_original()], stored_tracks(1)].concat();
    let commands = [
        commit_derived(derived_original(), stored_tracks(1)),
        Command::VersionCommit { asset, version: Version(2), tracks, term },
        Command::OriginalNotDerivable { asset },
        Command::SnapshotSaved { shrunk_ms: 7 },
        Command::JobPut { job: JobRecord::new(JobKind::Shrink, JobState::Running, ""), term },
        Command::SettingSet { name: SettingName::OriginalsDerive, value: 0 },
    ];

    // A part is sent only in a cluster that derives, and its command is older.
    let commands = commands.into_iter().chain([put(asset, BALLOT, &derived_parts()[1])]);
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}
