//! Finds the rows that still have words of purged videos.
//!
//! The leader reads all these tables, and proposes only the keys. A scan inside the state machine would hold up every node.

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{JobId, UploadId, VideoId},
};

use super::{
    table::{
        AuditEntry, EventKind, Grant, JobRecord, UploadEnd, UploadPhase,
        audit::Audit,
        events::Events,
        jobs::Jobs,
        journal::{About, Journal},
        sent::{SentNames, SentRecord},
        uploads::Uploads,
        videos::{self, ByFileName, ByTitle},
    },
    view::{Read, View},
};

/// The actions of the audit log whose subject is the id of an upload, and then its title or its file name.
const UPLOAD_ACTIONS: [&str; 4] = ["Upload/Begin", "POST /uploads", "POST /upload", "PUT /dav/*"];

/// The key of a row that names a purged video.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Remnant {
    /// An event of the stream, by its id.
    StreamEvent(u64),
    /// An event of `vsctl status`, by its number.
    Event(u64),
    Job(JobId),
    Upload(UploadId),
    Link(Hash),
    AuditEntry {
        wall_ms: u64,
        id: Uuid,
    },
    SentName(Hash, Hash),
}

impl View<'_> {
    /// Lists the rows with a title, a description or a file name of a video that no longer exists.
    pub fn remnants(&self) -> Read<Vec<Remnant>> {
        let mut found = Vec::new();

        self.for_each::<Journal>(|event| {
            if let About::Video(video) | About::Track { video, .. } = &event.report.about
                && !video.title.is_empty()
                && self.is_gone(video.id)?
            {
                found.push(Remnant::StreamEvent(event.position.id));
            }
            Ok(())
        })?;
        self.for_each::<Events>(|event| {
            let has_title =
                matches!(&event.kind, EventKind::VideoPurged { title, .. } if !title.is_empty());
            found.extend(has_title.then_some(Remnant::Event(event.seq)));
            Ok(())
        })?;
        self.for_each::<Jobs>(|job| {
            found.extend(self.names_no_video(job)?.then_some(Remnant::Job(job.id)));
            Ok(())
        })?;
        self.for_each::<Uploads>(|upload| {
            let was_stored = matches!(
                upload.phase,
                UploadPhase::Ended(
                    UploadEnd::Ready
                        | UploadEnd::Unplayable { .. }
                        | UploadEnd::Duplicate { .. }
                        | UploadEnd::Failed { .. }
                )
            );
            if was_stored && !upload.title.is_empty() && self.is_gone(upload.video)? {
                found.push(Remnant::Upload(upload.id));
            }
            Ok(())
        })?;

        for link in self.tokens()? {
            if let Grant::Link { video, .. } = link.grant
                && !link.label.is_empty()
                && self.is_gone(video)?
            {
                found.push(Remnant::Link(link.hash));
            }
        }
        self.for_each::<Audit>(|entry| {
            if self.names_no_upload(entry)? {
                found.push(Remnant::AuditEntry { wall_ms: entry.wall_ms, id: entry.id });
            }
            Ok(())
        })?;
        self.for_each::<SentNames>(|record| {
            if self.is_name_of_purged(record)? {
                let (folder, name) = record.sender.key_of(&record.name.path);
                found.push(Remnant::SentName(folder, name));
            }
            Ok(())
        })?;
        Ok(found)
    }

    fn is_gone(&self, video: VideoId) -> Read<bool> {
        Ok(self.video(video)?.is_none())
    }

    /// Whether the description of an asset's job has the title of none of its videos.
    fn names_no_video(&self, job: &JobRecord) -> Read<bool> {
        let Some(asset) = job.asset else { return Ok(false) };
        let videos = self.videos_of(asset, u32::MAX)?;
        let is_current = if job.kind.is_for_workers() {
            videos.iter().any(|video| video.title == job.description)
        } else {
            !videos.is_empty()
        };
        Ok(!job.description.is_empty() && !is_current)
    }

    /// Whether an entry is about an upload under a name that no video has.
    fn names_no_upload(&self, entry: &AuditEntry) -> Read<bool> {
        let Some((_, name)) = entry.facts.subject.split_once(' ') else { return Ok(false) };
        Ok(UPLOAD_ACTIONS.contains(&entry.facts.action.as_str())
            && videos::named::<ByTitle>(self.tables, name, 1)?.is_empty()
            && videos::named::<ByFileName>(self.tables, name, 1)?.is_empty())
    }

    /// A phone keeps its names, since a two-way app deletes its own file when the server stops listing it.
    fn is_name_of_purged(&self, record: &SentRecord) -> Read<bool> {
        match record.name.file {
            Some(file) if !file.is_empty() && !record.sender.is_phone() => self.is_gone(file.video),
            _ => Ok(false),
        }
    }
}
