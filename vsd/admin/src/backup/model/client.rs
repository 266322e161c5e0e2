//! What `vsctl backup` does with the node's answers, reduced to titles, folders and viewers.

use std::collections::BTreeMap;

use vs_core::id::VideoId;
use vs_wire::v1::{self, ChangeScope, ChangedState, VideoVerdict};
use vsd_core_state::{
    access::caller::Caller,
    meta::{AccessCommand, RestoreCommand, table::Directory},
};
use vsd_library::videos::describe::viewer_names;

use super::library::{Library, Names, retitle};
use crate::backup::{
    changes::first_page,
    checkpoint::Checkpoint,
    tables::{
        plan::{Action, Effect},
        service::{describe_all, find, plan},
    },
    videos::{judge, plan_details},
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Record {
    title: u64,
    folder: String,
    /// With those of its folders.
    pub(super) viewers: Option<Names>,
    edited: u64,
    fingerprint: u64,
    is_removed: bool,
}

#[derive(Debug)]
pub(super) struct Backup {
    pub(super) source: v1::BackupSource,
    pub(super) records: BTreeMap<VideoId, Record>,
    tables: Vec<(v1::BackupTable, v1::SavedRows)>,
    /// The library as it was. Only the assertions read it.
    pub(super) library: Library,
}

/// What a restore says about the tables.
#[derive(Debug, Default)]
pub(super) struct Report {
    pub(super) closed: Vec<String>,
    pub(super) warnings: Vec<String>,
}

impl Backup {
    /// Reads only the videos that the node lists as changed since `earlier`.
    pub(super) fn make(library: &Library, earlier: Option<&Self>, serial: u64) -> Self {
        let view = library.view();
        let checkpoint = earlier.and_then(|earlier| Checkpoint::parse(&earlier.source.checkpoint));
        let changes =
            first_page(&view, checkpoint.as_ref(), v1::LogPosition::default()).expect("readable");

        let scope = changes.scope();
        let known = if scope == ChangeScope::Unspecified { None } else { earlier };
        let known = known.map(|earlier| earlier.records.clone()).unwrap_or_default();
        let mut records = known.clone();
        if scope == ChangeScope::All {
            records.values_mut().for_each(|record| record.is_removed = true);
        }

        for item in &changes.items {
            let id = item.id.parse().expect("it is an id");
            if item.state() == ChangedState::Stored {
                let same = known.get(&id).filter(|old| old.fingerprint == item.fingerprint);
                records.insert(id, same.cloned().unwrap_or_else(|| read_record(library, id, item)));
            } else if let Some(record) = records.get_mut(&id) {
                record.is_removed = true;
                record.edited = item.edited;
            }
        }

        let source = v1::BackupSource {
            cluster_id: view.cluster().expect("readable").expect("it exists").id.to_string(),
            checkpoint: changes.checkpoint,
            saved_at_ms: serial,
            ..Default::default()
        };
        let tables = describe_all().into_iter().map(|kind| {
            let rows =
                find(&kind.name).and_then(|table| table.save(&view, "", 0)).expect("readable");
            (kind, rows)
        });
        Self { source, records, tables: tables.collect(), library: library.clone() }
    }

    pub(super) fn present_records(&self) -> Vec<(&VideoId, &Record)> {
        self.records.iter().filter(|(_, record)| !record.is_removed).collect()
    }

    pub(super) fn restore(
        &self,
        library: &mut Library,
        caller: &Caller,
        wants_removed: bool,
    ) -> Report {
        let videos = self.records.iter().map(|(id, record)| v1::SavedVideo {
            id: id.to_string(),
            edited: record.edited,
            is_removed: record.is_removed,
        });
        let request =
            v1::JudgeVideosRequest { source: Some(self.source.clone()), videos: videos.collect() };
        let verdicts = judge(&library.view(), request).expect("readable");

        let mut report = Report::default();
        let empty =
            v1::RestoreRowsRequest { source: Some(self.source.clone()), ..Default::default() };
        for (kind, saved) in self.tables.iter().filter(|(kind, _)| kind.has_tombstones) {
            let keys = saved.rows.iter().map(|row| row.key.clone()).collect();
            let whole = Some(v1::WholeTable { keys, tombstones: saved.tombstones.clone() });
            let table = v1::RestoreRowsRequest { table: kind.name.clone(), ..empty.clone() };
            carry_out(
                library,
                caller,
                &v1::RestoreRowsRequest { whole, ..table.clone() },
                &mut report,
            );
            carry_out(
                library,
                caller,
                &v1::RestoreRowsRequest { rows: saved.rows.clone(), ..table },
                &mut report,
            );
        }

        for ((id, record), judged) in self.records.iter().zip(verdicts.items) {
            restore_video(library, *id, record, judged.verdict(), wants_removed);
        }
        carry_out(library, caller, &empty, &mut report);
        report
    }
}

fn read_record(library: &Library, id: VideoId, item: &v1::ChangedVideo) -> Record {
    let video = library.view().video(id).expect("readable").expect("it is listed");
    Record {
        title: video.title.parse().expect("it is a number"),
        folder: video.folder().as_str().to_owned(),
        viewers: viewers_of(library, id),
        edited: item.edited,
        fingerprint: item.fingerprint,
        is_removed: false,
    }
}

fn viewers_of(library: &Library, id: VideoId) -> Option<Names> {
    let view = library.view();
    let video = view.video(id).expect("readable").expect("it exists");
    let rules = view.folder_rules().expect("readable");
    let ids = rules
        .viewers(&view, &Directory::default(), &video.folder(), &video.access)
        .expect("readable")?;
    Some(viewer_names(&view, &ids).expect("readable").names.into_iter().collect())
}

fn carry_out(
    library: &mut Library,
    caller: &Caller,
    request: &v1::RestoreRowsRequest,
    report: &mut Report,
) {
    let plan = plan(library.view(), caller, request, 0).expect("readable");
    report.warnings.extend(plan.warnings);
    for step in plan.steps {
        for action in step.actions {
            let Action::Propose(command) = action else { unreachable!("the model has no sinks") };
            assert!(library.run(command), "the library has refused {}", step.what);
        }
        report.closed.extend((step.effect == Effect::Closes).then_some(step.what));
    }
}

fn restore_video(
    library: &mut Library,
    video: VideoId,
    record: &Record,
    verdict: VideoVerdict,
    wants_removed: bool,
) {
    let present = library.view().video(video).expect("readable");
    if present.as_ref().is_some_and(|present| present.trashed.is_none()) {
        return merge_video(library, video, record, verdict);
    }

    let is_removed = record.is_removed || present.is_some() || verdict == VideoVerdict::Removed;
    if is_removed && !wants_removed {
        return;
    }
    let is_closed = is_removed || verdict != VideoVerdict::Add;
    if is_closed {
        assert!(library.run(RestoreCommand::CloseVideo { video }));
    }
    if present.is_some() {
        return;
    }

    let viewers = if is_closed { Some(Names::new()) } else { record.viewers.clone() };
    library.upload(video, record.title, &record.folder, viewers.as_ref());
    let request = v1::RestoreVideoDetailsRequest {
        video: video.to_string(),
        private: viewers.is_some(),
        viewers: viewers.into_iter().flatten().collect(),
        ..Default::default()
    };
    let (details, _) =
        plan_details(&library.view(), &Caller::AuthDisabled, request).expect("readable");
    assert!(library.run(RestoreCommand::Video(details)));
}

fn merge_video(library: &mut Library, video: VideoId, record: &Record, verdict: VideoVerdict) {
    if verdict == VideoVerdict::Update {
        assert!(library.run(retitle(video, record.title)));
    }

    if let (VideoVerdict::Update | VideoVerdict::Narrow | VideoVerdict::Back, Some(saved)) =
        (verdict, &record.viewers)
    {
        let common =
            viewers_of(library, video).map_or_else(|| saved.clone(), |present| &present & saved);
        let viewers = library.ids_of(Some(&common));
        assert!(library.run(AccessCommand::ViewersSet { video, viewers }));
    }
}
