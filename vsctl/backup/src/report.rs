//! What became of each video in a run.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use vs_core::{error::Failure, id::VideoId};

use crate::format::contents::Record;

/// What a run did with a video, or found out about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// `create`: the backup had no readable record of it.
    Added,
    /// `create`: its record has changed, or a file was copied again.
    Updated,
    /// `create`: the backup had all of it.
    Unchanged,
    /// `create`: it has left the library, and stays in the backup.
    Removed,
    /// `create`: it has left the library, and was deleted from the backup.
    Pruned,
    /// `verify`: all its files match their SHA-256.
    Intact,
    /// `restore`: it was missing from the library, and was uploaded.
    Restored,
    /// `restore`: it was damaged in the library, and was uploaded again.
    Repaired,
    /// `restore`: it got tracks, an owner or viewers that an earlier restore had left out.
    Completed,
    /// `restore`: it got the details, tracks or messages of another time.
    Reset,
    /// `extract`: files of it were written.
    Extracted,
    /// `vsctl export`: files of it were written.
    Exported,
    /// `restore`: the library has it already. `extract`: the folder has.
    Present,
    /// `restore`: the library has it in the trash, where it stays.
    Trashed,
    /// `restore`: the library has purged it, and the user has not asked for it.
    Skipped,
    /// Any command: an error is reported for it at the end of the run.
    Failed,
}

impl Status {
    /// The word that is printed, in every output format.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Added => "added",
            Self::Updated => "updated",
            Self::Unchanged => "unchanged",
            Self::Removed => "removed",
            Self::Pruned => "pruned",
            Self::Intact => "ok",
            Self::Restored => "restored",
            Self::Repaired => "repaired",
            Self::Completed => "completed",
            Self::Reset => "reset",
            Self::Extracted => "extracted",
            Self::Exported => "exported",
            Self::Present => "present",
            Self::Trashed => "trashed",
            Self::Skipped => "skipped",
            Self::Failed => "failed",
        }
    }
}

/// What became of one video.
#[derive(Clone, Copy, Debug)]
pub struct Outcome {
    pub status: Status,
    /// The bytes that were copied, read or uploaded.
    pub bytes: u64,
}

impl Outcome {
    /// For a video of which no file was transferred.
    pub(crate) fn without_bytes(status: Status) -> Self {
        Self { status, bytes: 0 }
    }
}

/// One line of a report.
#[derive(Clone, Debug)]
pub struct VideoOutcome {
    pub id: VideoId,
    pub title: String,
    pub status: Status,
    pub bytes: u64,
}

/// Collects the outcomes of a run.
pub struct Report<'a> {
    pub videos: Vec<VideoOutcome>,
    /// Which of them are packs of kept files.
    pub packs: BTreeSet<VideoId>,
    pub failures: Vec<Failure>,
    on_outcome: Box<dyn Fn(&VideoOutcome) + 'a>,
}

impl fmt::Debug for Report<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(&self.videos).finish()
    }
}

impl<'a> Report<'a> {
    /// `on_outcome` is called for each video while the run goes on.
    pub fn new(on_outcome: impl Fn(&VideoOutcome) + 'a) -> Self {
        Self {
            videos: Vec::new(),
            packs: BTreeSet::new(),
            failures: Vec::new(),
            on_outcome: Box::new(on_outcome),
        }
    }

    /// Notes what became of a video. A failure is kept for the end, with the video's name in it.
    pub fn add(&mut self, id: VideoId, title: &str, outcome: Result<Outcome, Failure>) {
        let Outcome { status, bytes } = match outcome {
            Ok(outcome) => outcome,
            Err(failure) => {
                let what = format!("{title} ({}): {}", id.short(), failure.what);
                self.failures.push(Failure { what, ..failure });
                Outcome::without_bytes(Status::Failed)
            }
        };

        let video = VideoOutcome { id, title: title.to_owned(), status, bytes };
        (self.on_outcome)(&video);
        self.videos.push(video);
    }

    pub(crate) fn note_packs<'r>(&mut self, records: impl IntoIterator<Item = &'r Record>) {
        self.packs.extend(
            records.into_iter().filter(|record| record.pack().is_some()).map(|record| record.id),
        );
    }

    /// Notes a failure for each record that cannot be read. Their titles are unknown.
    pub(crate) fn add_unreadable(&mut self, unreadable: &BTreeMap<VideoId, Failure>) {
        for (id, failure) in unreadable {
            self.add(*id, "a video", Err(failure.clone()));
        }
    }

    pub(crate) fn has_failures(&self) -> bool {
        !self.failures.is_empty()
    }
}
