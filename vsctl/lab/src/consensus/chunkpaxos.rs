//! Chooses the recorded steps that show ChunkPaxos, and puts each into words.

use std::collections::HashMap;

use vs_core::{id::NodeId, text::counted};
use vs_wire::{StepKind, v1::Step};

use super::steps::{StepRow, Steps};

/// How many chunks of the first writer are shown.
const CHUNKS_SHOWN: usize = 3;

/// The parts of the story, in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Part {
    Ballot,
    Chunks,
    Takeover,
}

impl Part {
    fn as_str(self) -> &'static str {
        match self {
            Self::Ballot => "ballot",
            Self::Chunks => "chunks",
            Self::Takeover => "takeover",
        }
    }
}

/// The messages of one chunk so far.
#[derive(Clone, Copy, Debug, Default)]
struct ChunkMessages {
    puts: usize,
    responses: usize,
}

/// The ballots, the first chunks with the count of their messages, and the commits, in order of time.
pub(super) fn rows(mut steps: Steps) -> Vec<StepRow> {
    steps.sort_by_key(|(_, step)| step.at_us);
    let chunks = first_chunks(&steps);
    let start_us = steps
        .iter()
        .find(|(_, step)| step.kind() == StepKind::Granted)
        .map_or(0, |(_, step)| step.at_us);

    let mut rows: Vec<StepRow> = Vec::new();
    let mut messages: HashMap<String, ChunkMessages> = HashMap::new();
    let mut part = Part::Ballot;
    for (node, step) in &steps {
        let text = match step.kind() {
            StepKind::Put | StepKind::Durable | StepKind::Failed
                if chunks.contains(&step.chunk) && part != Part::Takeover =>
            {
                part = Part::Chunks;
                describe_chunk_step(step, messages.entry(step.chunk.clone()).or_default())
            }
            StepKind::Granted if rows.is_empty() => {
                format!(
                    "has got ballot {} in one log entry, for all chunks of the upload",
                    step.ballot
                )
            }
            // Only the first writer's stall belongs to the story.
            StepKind::Stalled if part == Part::Takeover => continue,
            StepKind::Stalled | StepKind::Granted | StepKind::Fenced => {
                part = Part::Takeover;
                describe_writer_step(step)
            }
            StepKind::Committed => describe_writer_step(step),
            _ => continue,
        };

        rows.push(StepRow {
            part: part.as_str(),
            at_us: step.at_us.saturating_sub(start_us),
            node: node.clone(),
            kind: step.kind.clone(),
            peer: step.peer.map(|id| NodeId(id).to_string()),
            text,
            ..StepRow::default()
        });
    }

    if let Some(first) = chunks.first().and_then(|chunk| Some((chunk, *messages.get(chunk)?))) {
        insert_count(&mut rows, first);
    }
    rows
}

/// The hashes of the first chunks that were sent.
fn first_chunks(steps: &Steps) -> Vec<String> {
    let mut chunks = Vec::new();
    for (_, step) in steps {
        if step.kind() == StepKind::Put
            && chunks.len() < CHUNKS_SHOWN
            && !chunks.contains(&step.chunk)
        {
            chunks.push(step.chunk.clone());
        }
    }
    chunks
}

/// Counts a message of a chunk, and describes it.
fn describe_chunk_step(step: &Step, messages: &mut ChunkMessages) -> String {
    let peer = NodeId(step.peer.unwrap_or(0));
    let chunk = &step.chunk;
    match step.kind() {
        StepKind::Put => {
            messages.puts += 1;
            format!("sends chunk {chunk:.8} to {peer}")
        }
        StepKind::Durable => {
            messages.responses += 1;
            let quorum =
                if messages.responses == messages.puts / 2 + 1 { ", a quorum" } else { "" };
            format!(
                "learns that {peer} has synced chunk {chunk:.8}: copy {}{quorum}",
                messages.responses
            )
        }
        _ => format!("cannot write chunk {chunk:.8} to {peer}"),
    }
}

fn describe_writer_step(step: &Step) -> String {
    let ballot = step.ballot;
    match step.kind() {
        StepKind::Granted => format!("takes the upload over with the higher ballot {ballot}"),
        StepKind::Stalled => {
            "stalls before its last commit, and stops renewing its lease".to_owned()
        }
        StepKind::Committed => format!("commits the {} under ballot {ballot}", step.detail),
        _ => {
            let (subject, reason) = step.detail.split_once(": ").unwrap_or_default();
            let action = if subject == "lease" { "renew its lease" } else { "commit" };
            format!("tries to {action} under ballot {ballot}, and is refused: {reason}")
        }
    }
}

/// Ends the part on chunks with the number of messages that one of them took.
fn insert_count(rows: &mut Vec<StepRow>, (chunk, messages): (&String, ChunkMessages)) {
    let part = Part::Chunks.as_str();
    let Some(last) = rows.iter().rposition(|row| row.part == part && row.peer.is_some()) else {
        return;
    };
    let ChunkMessages { puts, responses } = messages;
    let count = StepRow {
        part,
        at_us: rows[last].at_us,
        node: rows[last].node.clone(),
        kind: StepKind::Count.as_str().to_owned(),
        text: format!(
            "needed {} for chunk {chunk:.8}: {} and {}",
            counted(puts + responses, "message"),
            counted(puts, "PUT"),
            counted(responses, "response")
        ),
        ..StepRow::default()
    };
    rows.insert(last + 1, count);
}
