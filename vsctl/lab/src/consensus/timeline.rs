//! Draws the steps as arrows between one lane for each node.

use std::collections::BTreeSet;

use maud::{Html, html};
use vs_wire::{StepKind, v1::Step};

use super::steps::StepRow;

/// The client and the nodes, from left to right.
struct Lanes<'a>(BTreeSet<&'a str>);

impl Lanes<'_> {
    fn x(&self, name: &str) -> String {
        let to_the_left = self.0.iter().take_while(|other| **other != name).count();
        format!("{}%", (100 * to_the_left + 50) / self.0.len())
    }
}

pub(crate) fn draw(about: &str, steps: &[StepRow]) -> Html {
    let names = steps.iter().flat_map(|step| step.peer.iter().chain([&step.node]));
    let lanes = Lanes(names.map(String::as_str).collect());

    html! {
        p { (about) ". These are the messages that your nodes have just sent, without their heartbeats." }
        .controls {
            button #play { "Play" } " " button #back { "Back" } " " button #forward { "Step" }
            p #sentence role="status" {}
            .lanes aria-hidden="true" {
                svg { @for name in &lanes.0 { text x=(lanes.x(name)) y="70%" { (name) } } }
            }
        }
        @for part in steps.chunk_by(|a, b| a.part == b.part) {
            h2 { (heading(part[0].part)) }
            ol { @for step in part { (row(step, &lanes)) } }
        }
        script type="module" src="/steps.js" {}
    }
}

fn heading(part: &str) -> &'static str {
    match part {
        "election" => "A new leader needs the votes of a majority",
        "ballot" => "A writer takes one ballot for the whole upload",
        "chunks" => "Chunks reach their quorums in parallel, without the log",
        "takeover" => "A higher ballot shuts the first writer out",
        "chunk" => "A chunk goes straight to the disks, and counts once a quorum has synced it",
        _ => "An edit goes through the leader's log, and counts once a majority has synced it",
    }
}

fn row(step: &StepRow, lanes: &Lanes<'_>) -> Html {
    use StepKind::{
        Ack, Apply, Committed, Done, Durable, Failed, Fenced, Granted, Kill, Refused, Stalled, Vote,
    };

    // A node records a response when it arrives, so that arrow points to the node.
    let kind = Step { kind: step.kind.clone(), ..Step::default() }.kind();
    let peer = step.peer.as_ref().unwrap_or(&step.node);
    let is_answer = matches!(kind, Ack | Done | Durable | Refused | Vote);
    let (from, to) = if is_answer { (peer, &step.node) } else { (&step.node, peer) };

    let colour = match kind {
        Failed | Fenced | Kill | Refused | Stalled => "bad",
        Ack | Apply | Committed | Done | Durable | Granted => "good",
        _ => "sent",
    };
    let tip = if from < to { "M-1 0l-9-4v8z" } else { "M1 0l9-4v8z" };

    html! {
        li.step {
            svg aria-hidden="true" {
                @for name in &lanes.0 { line.guide x1=(lanes.x(name)) x2=(lanes.x(name)) y2="100%" {} }
                g.message.(colour) {
                    circle cx=(lanes.x(from)) cy="50%" r="4" {}
                    @if from != to {
                        line x1=(lanes.x(from)) x2=(lanes.x(to)) y1="50%" y2="50%" {}
                        svg x=(lanes.x(to)) y="50%" { path d=(tip) {} }
                    }
                }
            }
            p { (step.node) " " (step.text) "." }
            small { (format!("{:.1} ms", step.at_us as f64 / 1e3)) }
        }
    }
}
