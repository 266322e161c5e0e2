//! Sinks: where events are delivered, and how far that has come.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use vs_core::event_type::TypeFilter;

use super::{journal::StreamPosition, sealed::Sealed};
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

pub const SINKS_MAX: usize = 32;
pub const SINK_URL_CHARS_MAX: usize = 2_000;
pub const AUTHORITIES_CHARS_MAX: usize = 16 << 10;
/// The longest error of a sink, and the longest cause of an alarm. Longer ones are cut off.
pub const DETAIL_CHARS_MAX: usize = 500;

/// What an admin has said of a sink.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SinkSpec {
    pub name: String,
    /// The sink's URL, without secrets.
    pub url: String,
    pub types: TypeFilter,
    /// The signing secret of a webhook, or the password for a broker.
    pub secret: Option<Sealed>,
    /// The query of a webhook's URL, in which many services expect a token. For a notifier it is
    /// the whole address.
    pub query: Option<Sealed>,
    /// Empty if the authorities of the machine are trusted.
    pub authorities_pem: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notifier: Option<NotifierSpec>,
}

/// Makes a sink a notifier, which tells a person of problems and gets no events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotifierSpec {
    pub kind: NotifierKind,
    /// Whether notifications may name videos.
    pub with_titles: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NotifierKind {
    Ntfy,
    Mail,
    Heartbeat,
}

impl NotifierKind {
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        [Self::Ntfy, Self::Mail, Self::Heartbeat].into_iter().find(|kind| kind.as_str() == name)
    }

    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Ntfy => "ntfy",
            Self::Mail => "mail",
            Self::Heartbeat => "heartbeat",
        }
    }
}

/// A sink and its progress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SinkRecord {
    pub spec: SinkSpec,
    pub is_paused: bool,
    /// Rises with each change by an admin, and the leader then starts the sink anew.
    pub revision: u64,
    /// The revision at which an admin last set its position. Progress from before that is ignored.
    pub positioned_at_revision: u64,
    pub progress: SinkProgress,
}

/// What the leader records of its deliveries.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SinkProgress {
    /// All events up to here were delivered, or skipped, or are of other types.
    pub position: StreamPosition,
    pub delivered: u64,
    pub skipped: u64,
    /// Wall time.
    pub skipped_at_ms: Option<u64>,
    pub failures: u64,
    pub outage: Option<Outage>,
    /// The problems whose beginning a notifier has sent: the key of each, with its headline.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub announced: BTreeMap<String, String>,
}

impl SinkProgress {
    /// Counts a failed attempt, which begins an outage or continues it.
    pub fn note_failure(&mut self, error: &str, wall_ms: u64) {
        self.failures += 1;
        self.outage = Some(Outage {
            since_ms: self.outage.as_ref().map_or(wall_ms, |outage| outage.since_ms),
            last_error: error.chars().take(DETAIL_CHARS_MAX).collect(),
        });
    }
}

/// All attempts since some time have failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outage {
    /// Wall time.
    pub since_ms: u64,
    pub last_error: String,
}

pub(crate) struct Sinks;

impl TableDef for Sinks {
    const TAG: u8 = 0x57;
    type Id = String;
    type Value = SinkRecord;
}

impl View<'_> {
    pub fn sink(&self, name: &str) -> Read<Option<SinkRecord>> {
        load::<Sinks>(self.tables, &name.to_owned())
    }

    /// In the order of their names.
    pub fn sinks(&self) -> Read<Vec<SinkRecord>> {
        self.all::<Sinks>(SINKS_MAX)
    }
}
