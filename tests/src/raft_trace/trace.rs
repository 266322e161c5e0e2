//! The events that nodes log, and who led when.

use serde_json::Value;

/// Marks a start of the process in a node's log. A line that a kill cut short ends before it.
pub(crate) const STARTED: &str = "--- vsd starts";
/// Follows [`STARTED`] when there is no data directory, so that the process becomes a new node.
pub(crate) const NEW_NODE: &str = " as a new node";
/// The log target of Raft events.
pub(crate) const TARGET: &str = "vsd::raft_trace";

/// A term and its leader as one number in the order of votes. It is what the paper calls a term:
/// openraft lets a node take a term over from one with a lower id. Ids are small, and those of an
/// incarnation begin at its number times 2^48.
pub(super) fn leader_term(term: u64, leader: u64) -> u64 {
    term << 24 | (leader >> 48 & 0xff) << 16 | leader & 0xffff
}

/// The events of one node.
#[derive(Clone, Debug, Default)]
pub struct Trace {
    /// The node's name in violations.
    pub node: String,
    pub events: Vec<Event>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// The process started.
    Start,
    /// The node became the leader of this term.
    Lead { term: u64 },
    /// An entry was appended to its log.
    Append { term: u64, index: u64, crc: u64 },
    /// Entries from this one on were deleted.
    Truncate { from: u64 },
    /// Entries up to this one were deleted because a snapshot has them.
    Purge { term: u64, index: u64 },
    /// Another node's snapshot up to this entry was installed. The chain is a hash of everything
    /// applied so far.
    Install { term: u64, index: u64, chain: String },
    /// This entry was applied.
    Apply { term: u64, index: u64, chain: String },
}

/// Reads a node's log: one trace for each start without a data directory.
///
/// # Errors
/// With a line that cannot be parsed.
pub fn read(node: &str, log: &str) -> Result<Vec<Trace>, String> {
    let mut traces: Vec<Trace> = Vec::new();
    let mut lines = log.lines().peekable();

    while let Some(line) = lines.next() {
        if let Some(suffix) = line.strip_prefix(STARTED) {
            if suffix == NEW_NODE || traces.is_empty() {
                let name = match traces.len() {
                    0 => node.to_owned(),
                    before => format!("{node}, data directory {}", before + 1),
                };
                traces.push(Trace { node: name, events: Vec::new() });
            }
            traces.last_mut().expect("the first start creates a trace").events.push(Event::Start);
        } else if line.contains(TARGET) {
            // a kill may cut the last line short
            let is_last =
                lines.peek().is_none_or(|next| next.is_empty() || next.starts_with(STARTED));
            let trace = traces.last_mut().ok_or("a line before the first start")?;
            match event(line) {
                Some(event) => trace.events.push(event),
                None if is_last && serde_json::from_str::<Value>(line).is_err() => {}
                None => return Err(format!("{node}: cannot parse: {line}")),
            }
        }
    }

    Ok(traces)
}

fn event(line: &str) -> Option<Event> {
    let line: Value = serde_json::from_str(line).ok()?;
    let number = |field: &str| line[field].as_u64();
    let term = || Some(leader_term(number("term")?, number("leader")?));
    let chain = || Some(line["chain"].as_str()?.to_owned());
    Some(match line["message"].as_str()? {
        "lead" => Event::Lead { term: term()? },
        "append" => Event::Append { term: term()?, index: number("index")?, crc: number("crc")? },
        "truncate" => Event::Truncate { from: number("from")? },
        "purge" => Event::Purge { term: term()?, index: number("index")? },
        "install" => Event::Install { term: term()?, index: number("index")?, chain: chain()? },
        "apply" => Event::Apply { term: term()?, index: number("index")?, chain: chain()? },
        _ => return None,
    })
}

/// The leader of each term, by term.
#[must_use]
pub fn leader_terms(traces: &[Trace]) -> Vec<(u64, &str)> {
    let of_trace = |trace: &'_ Trace| {
        let term =
            |event: &Event| if let Event::Lead { term } = event { Some(*term) } else { None };
        trace.events.iter().filter_map(term).collect::<Vec<_>>()
    };
    let terms = traces
        .iter()
        .flat_map(|trace| of_trace(trace).into_iter().map(|term| (term, trace.node.as_str())));
    let mut terms: Vec<_> = terms.collect();
    terms.sort_unstable();
    terms.dedup();
    terms
}

/// How often leadership went to a different node.
#[must_use]
pub fn leader_changes(traces: &[Trace]) -> usize {
    leader_terms(traces).windows(2).filter(|pair| pair[0].1 != pair[1].1).count()
}
