//! The log that dashboards show. Messages that tell one story share a line.

use std::{collections::VecDeque, fmt, time::Duration};

use vs_core::{
    id::NodeId,
    text::{counted, sanitize},
    unit::format_hms,
};
use vs_screen::text::listed;
use vsplay_core::event::{FetchFailure, LogMessage};

const LINES_MAX: usize = 200;
/// A message joins a line only if that is one of the last few, and was extended within this time.
const JOIN_LINES_MAX: usize = 4;
const JOIN_TIME_MAX: Duration = Duration::from_secs(15);
/// Rebuilds share a line if they are this close to each other in the video.
const REBUILD_GAP_MAX: Duration = Duration::from_secs(30);

#[derive(Clone, Debug)]
enum Story {
    Text(String),
    /// A node has failed, and each of its fetches has moved to one of these nodes.
    Failover {
        node: NodeId,
        why: FetchFailure,
        at: Duration,
        moved_to: Vec<NodeId>,
    },
    Rebuilds {
        from: Duration,
        to: Duration,
        chunks: usize,
    },
    Hedges {
        message: LogMessage,
        count: usize,
    },
}

impl Story {
    fn of(message: LogMessage) -> Self {
        match message {
            LogMessage::FetchFailed { node, why, at } => {
                Self::Failover { node, why, at, moved_to: Vec::new() }
            }
            LogMessage::Rebuilt { from, to } => Self::Rebuilds { from, to, chunks: 1 },
            LogMessage::Hedge { .. } => Self::Hedges { message, count: 1 },
            other => Self::Text(other.to_string()),
        }
    }

    /// Adds a message to this story. Returns false if it belongs to another.
    fn absorb(&mut self, next: &LogMessage) -> bool {
        match (self, next) {
            (
                Self::Failover { node, why, .. },
                LogMessage::FetchFailed { node: failed, why: again, .. },
            ) => {
                let is_about_one_chunk =
                    matches!(why, FetchFailure::Absent | FetchFailure::Corrupt);
                node == failed && why == again && !is_about_one_chunk
            }
            (Self::Failover { node, moved_to, .. }, LogMessage::Failover { from, to })
                if node == from =>
            {
                moved_to.push(*to);
                true
            }
            (Self::Rebuilds { from, to, chunks }, LogMessage::Rebuilt { from: start, to: end })
                if start.saturating_sub(*to) <= REBUILD_GAP_MAX
                    && from.saturating_sub(*end) <= REBUILD_GAP_MAX =>
            {
                *from = (*from).min(*start);
                *to = (*to).max(*end);
                *chunks += 1;
                true
            }
            (Self::Hedges { message, count }, next) if message == next => {
                *count += 1;
                true
            }
            _ => false,
        }
    }
}

impl fmt::Display for Story {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Text(text) => f.write_str(text),
            Self::Failover { node, why, at, moved_to } => {
                write!(f, "{}", LogMessage::FetchFailed { node: *node, why: *why, at: *at })?;

                let mut nodes = moved_to.clone();
                nodes.sort_unstable();
                nodes.dedup();
                let nodes = listed(&Vec::from_iter(nodes.iter().map(NodeId::to_string)));
                match moved_to.len() {
                    0 => Ok(()),
                    1 => write!(f, "; 1 fetch moved to {nodes}"),
                    fetches => write!(f, "; {fetches} fetches moved to {nodes}"),
                }
            }
            Self::Rebuilds { from, to, chunks } => {
                write!(
                    f,
                    "rebuilt {} from parity, {} to {}",
                    counted(chunks, "chunk"),
                    format_hms(*from),
                    format_hms(*to)
                )
            }
            Self::Hedges { message, count: 1 } => write!(f, "{message}"),
            Self::Hedges { message, count } => write!(f, "{message}, {count} times"),
        }
    }
}

#[derive(Clone, Debug)]
struct Line {
    began: Duration,
    extended: Duration,
    story: Story,
}

/// The last lines of a playback's log. All times count from the start of the process.
#[derive(Clone, Debug, Default)]
pub(crate) struct PlaybackLog(VecDeque<Line>);

impl PlaybackLog {
    pub(crate) fn add_text(&mut self, now: Duration, text: String) {
        self.push(now, Story::Text(text));
    }

    pub(crate) fn add_message(&mut self, now: Duration, message: LogMessage) {
        let recent = self.0.iter_mut().rev().take(JOIN_LINES_MAX);
        for line in recent.filter(|line| now.saturating_sub(line.extended) <= JOIN_TIME_MAX) {
            if line.story.absorb(&message) {
                line.extended = now;
                return;
            }
        }
        self.push(now, Story::of(message));
    }

    fn push(&mut self, now: Duration, story: Story) {
        if self.0.len() == LINES_MAX {
            self.0.pop_front();
        }
        self.0.push_back(Line { began: now, extended: now, story });
    }

    /// Lists the sanitized lines with their times, oldest first.
    pub(crate) fn lines(&self) -> impl Iterator<Item = (Duration, String)> {
        self.last_lines(usize::MAX)
    }

    /// Like [`Self::lines`], for only the newest `count`.
    pub(crate) fn last_lines(&self, count: usize) -> impl Iterator<Item = (Duration, String)> {
        self.0
            .range(self.0.len().saturating_sub(count)..)
            .map(|line| (line.began, sanitize(&line.story.to_string())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the lines after these messages, each with its second.
    fn lines(messages: &[(u64, LogMessage)]) -> Vec<String> {
        let mut log = PlaybackLog::default();
        for (second, message) in messages {
            log.add_message(Duration::from_secs(*second), message.clone());
        }
        log.lines().map(|(_, text)| text).collect()
    }

    fn silence(node: u64) -> LogMessage {
        LogMessage::FetchFailed {
            node: NodeId(node),
            why: FetchFailure::Unavailable,
            at: Duration::ZERO,
        }
    }

    fn rebuild(from_s: u64) -> LogMessage {
        LogMessage::Rebuilt {
            from: Duration::from_secs(from_s),
            to: Duration::from_secs(from_s + 2),
        }
    }

    #[test]
    fn a_death_and_its_failovers_are_one_sentence() {
        let moved = LogMessage::Failover { from: NodeId(1), to: NodeId(3) };
        let messages = [silence(1), silence(1), moved.clone(), moved].map(|message| (6, message));
        assert_eq!(lines(&messages), ["n1 stopped responding; 2 fetches moved to n3"]);
    }

    #[test]
    fn a_later_failure_gets_its_own_line() {
        assert_eq!(lines(&[(1, silence(1)), (60, silence(1))]).len(), 2);
    }

    #[test]
    fn rebuilds_share_a_line_until_a_seek() {
        assert_eq!(
            lines(&[(1, rebuild(12)), (2, rebuild(14)), (3, rebuild(600))]),
            [
                "rebuilt 2 chunks from parity, 00:00:12 to 00:00:16",
                "rebuilt 1 chunk from parity, 00:10:00 to 00:10:02"
            ]
        );
    }
}
