//! The commands about sinks and alarms.

use serde::{Deserialize, Serialize};

use crate::meta::table::{
    alarms::Alarm,
    clock::LeaderTerm,
    sinks::{SinkProgress, SinkSpec},
};

/// A change of a sink, or an event that no change of a record causes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum EventsCommand {
    /// Adds a sink, which begins with the next event.
    SinkAdd {
        spec: SinkSpec,
        is_paused: bool,
    },
    /// Replaces the settings of a sink. Its position stays.
    SinkSet {
        spec: SinkSpec,
    },
    SinkPause {
        name: String,
        is_paused: bool,
    },
    /// The sink goes on after the event with this id.
    SinkReplay {
        name: String,
        after: u64,
    },
    SinkRemove {
        name: String,
    },
    /// How far the leader has come with the sink that it started at this revision.
    SinkProgressed {
        name: String,
        revision: u64,
        progress: SinkProgress,
    },
    /// Raises an alarm, or without a cause ends it.
    AlarmSet {
        alarm: Alarm,
        cause: Option<String>,
        term: LeaderTerm,
    },
    /// Only adds the event at which search indexes are built again.
    SearchRebuild,
}
