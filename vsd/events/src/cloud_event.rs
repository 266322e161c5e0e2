//! An event as other systems get it: CloudEvents 1.0 in JSON.

use serde::Serialize;
use vs_core::{event_type::EventType, id::ClusterId, manifest::TrackKind};
use vs_json::values::{Timestamp, timestamp};
use vs_library::naming::StoredNames;
use vsd_core_state::meta::table::{
    AccountRole, JobKind,
    journal::{About, Changed, JournalEntry, Report, VideoSnapshot},
};

pub(crate) const MEDIA_TYPE: &str = "application/cloudevents+json";

/// One event, ready to be sent.
#[derive(Clone, Debug)]
pub struct Message {
    pub id: String,
    pub kind: EventType,
    pub subject: String,
    pub json: String,
}

#[derive(Serialize)]
struct CloudEvent<'a> {
    specversion: &'static str,
    id: &'a str,
    source: String,
    #[serde(rename = "type")]
    kind: String,
    subject: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    time: Option<Timestamp>,
    datacontenttype: &'static str,
    data: Data<'a>,
}

#[derive(Serialize)]
struct Data<'a> {
    #[serde(flatten)]
    about: SubjectData<'a>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    changed: &'a [Changed],
    #[serde(skip_serializing_if = "Option::is_none")]
    detail: Option<&'a str>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum SubjectData<'a> {
    Cluster {},
    Video(VideoData<'a>),
    Track {
        #[serde(flatten)]
        video: VideoData<'a>,
        track: &'a str,
        kind: &'static str,
        language: Option<&'a str>,
    },
    Folder {
        folder: &'a str,
    },
    Node {
        node: String,
        addr: &'a str,
    },
    Job {
        job: String,
        kind: JobKind,
        node: Option<String>,
        video_id: Option<String>,
    },
    Account {
        name: &'a str,
        role: AccountRole,
    },
    Group {
        name: &'a str,
    },
    Playlist {
        name: &'a str,
    },
    Channel {
        name: &'a str,
        folder: &'a str,
    },
}

#[derive(Serialize)]
struct VideoData<'a> {
    video_id: String,
    title: String,
    folder: &'a str,
    revision: u64,
}

impl Message {
    pub fn of(entry: &JournalEntry, cluster: ClusterId) -> Self {
        Self::new(entry.position.id.to_string(), &entry.report, entry.wall_ms, cluster)
    }

    pub fn new(id: String, report: &Report, wall_ms: u64, cluster: ClusterId) -> Self {
        let subject = subject_of(&report.about);
        let event = CloudEvent {
            specversion: "1.0",
            id: &id,
            source: format!("urn:uuid:{cluster}"),
            kind: report.kind.to_string(),
            subject: &subject,
            time: timestamp(wall_ms),
            datacontenttype: "application/json",
            data: Data {
                about: data_of(&report.about),
                changed: &report.changed,
                detail: report.detail.as_deref(),
            },
        };
        let json = serde_json::to_string(&event).expect("all keys of an event are text");
        Self { id, kind: report.kind, subject, json }
    }
}

fn subject_of(about: &About) -> String {
    match about {
        About::Cluster => "cluster".to_owned(),
        About::Video(video) | About::Track { video, .. } => video.id.to_string(),
        About::Folder(folder) => format!("/{}", folder.as_str()),
        About::Node { id, .. } => id.to_string(),
        About::Job { id, .. } => id.to_string(),
        About::Account { id, .. } => id.to_string(),
        About::Group { id, .. } => id.to_string(),
        About::Channel { id, .. } => id.to_string(),
        About::Playlist { id, .. } => id.to_string(),
    }
}

fn data_of(about: &About) -> SubjectData<'_> {
    match about {
        About::Cluster => SubjectData::Cluster {},
        About::Video(video) => SubjectData::Video(video_data(video)),
        About::Track { video, name, kind, language } => SubjectData::Track {
            video: video_data(video),
            track: name,
            kind: TrackKind::as_str(*kind),
            language: language.as_deref(),
        },
        About::Folder(folder) => SubjectData::Folder { folder: folder.as_str() },
        About::Node { id, addr } => SubjectData::Node { node: id.to_string(), addr },
        About::Job { id, kind, node, video } => SubjectData::Job {
            job: id.to_string(),
            kind: *kind,
            node: node.map(|node| node.to_string()),
            video_id: video.map(|video| video.to_string()),
        },
        About::Account { name, role, .. } => SubjectData::Account { name, role: *role },
        About::Group { name, .. } => SubjectData::Group { name },
        About::Playlist { name, .. } => SubjectData::Playlist { name },
        About::Channel { name, folder, .. } => {
            SubjectData::Channel { name, folder: folder.as_str() }
        }
    }
}

fn video_data(video: &VideoSnapshot) -> VideoData<'_> {
    let VideoSnapshot { title, file_name, folder, facts, .. } = video;
    VideoData {
        video_id: video.id.to_string(),
        title: StoredNames { title, file_name, folder, facts }.naming().title,
        folder: folder.as_str(),
        revision: video.revision,
    }
}
