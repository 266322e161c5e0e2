//! Chooses the recorded steps that tell the story, and puts each into words.

use std::collections::HashMap;

use serde::Serialize;
use vs_core::id::NodeId;
use vs_wire::{StepKind, v1::Step};
use vsctl_terminal::output::{
    human::number,
    schema::{Column, Schema, keys},
};

const EDIT_COMMAND: &str = "VideoEdit";

#[derive(Debug, Default, Serialize)]
pub(crate) struct StepRow {
    pub(crate) part: &'static str,
    pub(crate) at_us: u64,
    pub node: String,
    pub(crate) kind: String,
    pub(crate) peer: Option<String>,
    pub(crate) entries: Vec<u64>,
    pub text: String,
}

pub(crate) static STEPS: Schema = Schema {
    id: "kind",
    keys: keys::<StepRow>,
    columns: &[
        Column::text("part", "PART"),
        Column::custom("at_us", "MS", |row, _| format!("{:.1}", number(row, "at_us") as f64 / 1e3))
            .right(),
        Column::text("node", "NODE"),
        Column::text("text", "STEP").essential().elastic(),
    ],
};

/// Steps, each with the node or client that took it.
pub(crate) type Steps = Vec<(String, Step)>;

/// The steps of the election, the first chunk and the edits, in order of time. Heartbeats and other
/// commands are left out.
pub(crate) fn rows(mut steps: Steps) -> Vec<StepRow> {
    steps.sort_by_key(|(_, step)| step.at_us);
    let chunk = steps
        .iter()
        .find(|(_, step)| step.kind() == StepKind::Put)
        .map(|(_, step)| step.chunk.clone());
    let edits: Vec<_> = steps
        .iter()
        .filter(|(_, step)| step.detail == EDIT_COMMAND)
        .flat_map(|(_, step)| step.entries.clone())
        .collect();

    let mut rows: Vec<StepRow> = Vec::new();
    let mut part_starts = HashMap::new();
    for (node, mut step) in steps {
        step.entries.retain(|index| edits.contains(index));
        let part = match step.kind() {
            StepKind::Kill | StepKind::Vote => "election",
            // An entry may hold other commands beside an edit.
            StepKind::Append if step.detail != EDIT_COMMAND => continue,
            _ if Some(&step.chunk) == chunk.as_ref() => "chunk",
            _ if node == "client" || !step.entries.is_empty() => "raft",
            _ => continue,
        };

        let earlier =
            rows.iter().filter(|row| row.kind == step.kind && row.entries == step.entries).count();
        let at_us = step.at_us - *part_starts.entry(part).or_insert(step.at_us);
        let text = describe(&step, earlier);
        rows.push(StepRow {
            part,
            at_us,
            node,
            kind: step.kind,
            peer: step.peer.map(|id| NodeId(id).to_string()),
            entries: step.entries,
            text,
        });
    }
    rows
}

/// A step in words. `earlier` counts the steps before it of the same kind and with the same
/// entries.
fn describe(step: &Step, earlier: usize) -> String {
    let peer = NodeId(step.peer.unwrap_or(0));
    let detail = &step.detail;
    let entries = step.entries.iter().map(u64::to_string).collect::<Vec<_>>().join(", ");

    match step.kind() {
        StepKind::Put => format!("sends chunk {:.8} to {peer}: {detail}", step.chunk),
        StepKind::Durable => format!(
            "learns that {peer} has synced it: copy {}{}",
            earlier + 1,
            if earlier == 1 { ", a quorum" } else { "" }
        ),
        StepKind::Failed => {
            format!("cannot write it to {peer}: {}", detail.rsplit(": ").next().unwrap_or_default())
        }
        StepKind::Vote => format!("asked {peer} for its vote: {detail}"),
        StepKind::Append => format!("appends the edit to its log as entry {entries}"),
        StepKind::Send => format!("sends entry {entries} to {peer}, as leader of {detail}"),
        StepKind::Ack => format!("learns that {peer} has synced entry {entries}"),
        StepKind::Apply => format!(
            "applies entry {entries}{}{}",
            if earlier == 0 { ": a majority has it" } else { "" },
            match detail.as_str() {
                "Rejected" => "; refused",
                "Outdated" => "; the video has changed, so the edit is re-evaluated",
                _ => "",
            }
        ),
        _ => format!("{detail} {peer}"),
    }
}
