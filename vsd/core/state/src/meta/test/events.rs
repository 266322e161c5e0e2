//! Command version 11: the journal, sinks and alarms.

use vs_core::{
    event_type::{EventType, TypeFilter},
    id::{AssetId, NodeId},
    media::details::{TrackDetails, TrackFlag},
};

use crate::{
    meta::{
        Command, CommandEntry, EventsCommand, begin_incarnation,
        table::{
            LeaderTerm, Response, SettingName,
            alarms::Alarm,
            journal::StreamPosition,
            sealed::Sealed,
            sinks::{Outage, SinkProgress, SinkSpec},
        },
    },
    testing::{TestMeta, tracks::with_video, video_id},
};

const NAME: &str = "hook";

fn add_sink() -> EventsCommand {
    let spec = SinkSpec { name: NAME.to_owned(), ..SinkSpec::default() };
    EventsCommand::SinkAdd { spec, is_paused: false }
}

fn progressed(revision: u64, id: u64) -> EventsCommand {
    let progress = SinkProgress {
        position: StreamPosition { id, number: id },
        outage: Some(Outage { since_ms: 1, last_error: "refused".to_owned() }),
        ..SinkProgress::default()
    };
    EventsCommand::SinkProgressed { name: NAME.to_owned(), revision, progress }
}

fn node_down(cause: Option<&str>) -> EventsCommand {
    let cause = cause.map(str::to_owned);
    EventsCommand::AlarmSet {
        alarm: Alarm::NodeDown(NodeId(2)),
        cause,
        term: LeaderTerm::default(),
    }
}

fn entry(command: Command) -> CommandEntry {
    CommandEntry { wall_ms: 1, client: None, command }
}

/// What `golden/commands-v11.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let name = || NAME.to_owned();
    let sealed = Sealed { key_id: [1; 8], salt: [2; 16], ciphertext: vec![3], tag: [4; 16] };
    let spec = SinkSpec {
        notifier: None,
        name: name(),
        url: "https://example.org/?...".to_owned(),
        types: TypeFilter::parse(&["video".to_owned()]).expect("a group"),
        secret: Some(sealed.clone()),
        query: Some(sealed),
        authorities_pem: "pem".to_owned(),
    };
    let commands = [
        add_sink(),
        EventsCommand::SinkSet { spec },
        EventsCommand::SinkPause { name: name(), is_paused: true },
        EventsCommand::SinkReplay { name: name(), after: 1 },
        progressed(1, 2),
        EventsCommand::SinkRemove { name: name() },
        node_down(Some("silent")),
        EventsCommand::SearchRebuild,
    ];
    let settings = [SettingName::EventsKeep, SettingName::EventsMax, SettingName::TranscriptsAuto]
        .map(|name| Command::SettingReset { name });
    let transcripts = [
        Command::EncodeRequest {
            asset: AssetId(1),
            renditions: vec!["transcript-de".to_owned()],
            is_automatic: false,
        },
        Command::TrackDescribe {
            asset: AssetId(1),
            track: "s0".to_owned(),
            details: TrackDetails::new("", None, [TrackFlag::Generated].into()),
        },
    ];
    commands.into_iter().map(Command::from).chain(settings).chain(transcripts).map(entry).collect()
}

fn last_id(meta: &TestMeta) -> u64 {
    meta.view().journal_bounds().expect("readable").last.id
}

fn events_of(meta: &mut TestMeta, command: impl Into<Command>) -> Vec<EventType> {
    let before = last_id(meta);
    meta.run(command.into());
    meta.view()
        .journal(before, 99)
        .expect("readable")
        .iter()
        .map(|event| event.report.kind)
        .collect()
}

#[test]
fn nothing_is_in_the_journal_before_the_upgrade() {
    let mut meta = TestMeta::at_version(10);
    meta.upload(1, 1);

    assert_eq!(last_id(&meta), 0);
}

#[test]
fn only_what_changes_something_is_an_event_also_within_a_batch() {
    use EventType::{NodeDown, NodeUp, VideoRestored, VideoTrashed};

    let video = video_id(1);
    let commands = [
        Command::VideoTrash { video },
        Command::VideoTrash { video },
        Command::VideoPurge { video: video_id(9) },
        node_down(Some("silent")).into(),
        node_down(Some("still silent")).into(),
        Command::VideoRestore { video },
        node_down(None).into(),
        Command::VideoTrash { video },
    ];
    let events =
        events_of(&mut with_video(), Command::Batch { entries: commands.map(entry).into() });
    assert_eq!(events, [VideoTrashed, NodeDown, VideoRestored, NodeUp, VideoTrashed]);
}

#[test]
fn a_late_report_neither_undoes_a_replay_nor_moves_a_sink_back() {
    let mut meta = with_video();
    let last = last_id(&meta);
    let commands = [
        add_sink(),
        EventsCommand::SinkReplay { name: NAME.to_owned(), after: 1 },
        progressed(1, last),
        progressed(2, 3),
        progressed(2, 2),
    ];

    let positions = commands.map(|command| {
        assert_eq!(meta.run(command.into()), Response::Done);
        meta.view().sink(NAME).expect("readable").expect("added").progress.position.number
    });
    assert_eq!(positions, [last, 1, 1, 3, 3]);
}

#[test]
fn two_recoveries_from_one_state_leave_room_for_each_others_ids() {
    const NOW_MS: u64 = 1_800_000_000_000;
    let recover = |meta: &mut TestMeta, wall_ms| {
        meta.change(|txn| begin_incarnation(txn, wall_ms)).expect("readable");
        last_id(meta)
    };

    let mut meta = with_video();
    let before = last_id(&meta);
    let first = recover(&mut with_video(), NOW_MS);
    let a_minute_later = recover(&mut meta, NOW_MS + 60_000);
    let without_a_clock = recover(&mut meta, 0);

    let ids = [before, first, a_minute_later, without_a_clock];
    assert!(ids.is_sorted_by(|earlier, later| earlier + 50_000_000 < *later), "{ids:?}");
}
