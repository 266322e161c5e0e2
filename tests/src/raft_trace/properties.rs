//! The five properties, each a function that returns the violations.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::{
    log::{Entry, Log, LogEntry},
    trace::{Event, Trace, leader_terms},
};

/// A property's name and check.
type Property = (&'static str, fn(&[Trace]) -> Vec<String>);

/// Every violation of a property in the traces of a cluster.
#[must_use]
pub fn violations(traces: &[Trace]) -> Vec<String> {
    let properties: [Property; 5] = [
        ("election safety", election_safety),
        ("leader append-only", leader_append_only),
        ("log matching", log_matching),
        ("leader completeness", leader_completeness),
        ("state machine safety", state_machine_safety),
    ];
    let named = |(name, property): Property| {
        property(traces)
            .into_iter()
            .map(|violation| format!("{name}: {violation}"))
            .collect::<Vec<_>>()
    };
    properties.into_iter().flat_map(named).collect()
}

/// Election safety (§5.2): at most one node leads a term.
#[must_use]
pub(super) fn election_safety(traces: &[Trace]) -> Vec<String> {
    let mut leaders: BTreeMap<u64, BTreeSet<&str>> = BTreeMap::new();
    for (term, node) in leader_terms(traces) {
        leaders.entry(term).or_default().insert(node);
    }
    leaders.retain(|_, nodes| nodes.len() > 1);
    leaders.into_iter().map(|(term, nodes)| format!("term {term} is led by {nodes:?}")).collect()
}

/// Leader append-only (§5.3): a leader never overwrites or deletes entries in its log.
///
/// Nodes do not trace when they stop leading. A node leads as long as it appends entries of its
/// term. So an entry may only replace one that was deleted before, the leader of the last term
/// deletes nothing, and a node that has deleted entries appends no more of its own term.
#[must_use]
pub(super) fn leader_append_only(traces: &[Trace]) -> Vec<String> {
    let last_term = leader_terms(traces).last().map_or(0, |(term, _)| *term);
    let mut found = Vec::new();

    for trace in traces {
        let mut log = Log::default();
        // the term that it may still lead, and the first entry that it has deleted since
        let mut leads: Option<(u64, Option<u64>)> = None;
        for event in &trace.events {
            match (event, &mut leads) {
                (Event::Start, _) => leads = None,
                (Event::Lead { term }, _) => leads = Some((*term, None)),
                (Event::Truncate { from }, Some((term, deleted))) if Some(*from) <= log.last() => {
                    if *term == last_term {
                        found.push(format!(
                            "{} leads the last term {term} and deletes entries from {from} on",
                            trace.node
                        ));
                    }
                    *deleted = Some(*from);
                }
                (Event::Append { term, index, .. }, Some((led, deleted))) => {
                    let node = &trace.node;
                    let led = *led;
                    match deleted {
                        Some(from) if *term == led => {
                            found.push(format!(
                                "{node} leads term {led}, deletes entries from {from} on and \
                                 appends {index}"
                            ));
                        }
                        None if log.overwrites(*index) => {
                            found.push(format!(
                                "{node} leads term {led} and overwrites {index} in term {term}"
                            ));
                        }
                        _ => {}
                    }
                    if *term > led {
                        leads = None;
                    }
                }
                _ => {}
            }
            log.apply(event);
        }
    }

    found
}

/// Log matching (§5.3): logs that agree on the index and term of an entry agree on it and on
/// everything before it.
///
/// It is enough that an entry is the same in every log and follows the same entry: the rest is
/// induction, as in the paper.
#[must_use]
pub(super) fn log_matching(traces: &[Trace]) -> Vec<String> {
    let mut known: HashMap<(u64, u64), (u64, Option<Entry>, &str)> = HashMap::new();
    let mut found = Vec::new();

    for trace in traces {
        let mut log = Log::default();
        for event in &trace.events {
            if let Event::Append { term, index, crc } = event {
                let before = index.checked_sub(1).and_then(|before| match log.at(before) {
                    LogEntry::Entry(entry) => Some(entry),
                    LogEntry::Missing | LogEntry::Unknown => None,
                });
                let node = trace.node.as_str();
                let (crc_there, before_there, there) =
                    known.entry((*index, *term)).or_insert((*crc, before, node));
                if crc_there != crc {
                    found.push(format!(
                        "entry {index} of term {term} differs on {there} and {node}"
                    ));
                }

                match (&before_there, before) {
                    (Some(one), Some(other)) if differ(*one, other) => {
                        found.push(format!(
                            "the entry before {index} of term {term} differs on {there} and {node}"
                        ));
                    }
                    (None, Some(_)) => *before_there = before,
                    _ => {}
                }
            }
            log.apply(event);
        }
    }

    found
}

fn differ(one: Entry, other: Entry) -> bool {
    one.term != other.term || one.crc.zip(other.crc).is_some_and(|(one, other)| one != other)
}

/// Leader completeness (§5.4): an entry that is committed in a term is in the log of every leader
/// of a later term.
///
/// An entry was certainly committed by the end of a term when that term's leader applied it and
/// appended entries of the term afterwards.
#[must_use]
pub(super) fn leader_completeness(traces: &[Trace]) -> Vec<String> {
    let committed = committed(traces);
    let applied = traces.iter().flat_map(|trace| &trace.events).filter_map(|event| match event {
        Event::Apply { term, index, .. } => Some((*index, *term)),
        _ => None,
    });
    let terms: BTreeMap<u64, u64> = applied.collect();

    let mut found = Vec::new();
    for trace in traces {
        let mut log = Log::default();
        for event in &trace.events {
            if let Event::Lead { term } = event
                && let Some(until) = committed.range(..*term).map(|(_, index)| *index).max()
            {
                let missing =
                    terms.range(..=until).find(|(index, committed)| match log.at(**index) {
                        LogEntry::Entry(entry) => entry.term != **committed,
                        LogEntry::Missing => true,
                        LogEntry::Unknown => false,
                    });
                found.extend(missing.map(|(index, committed)| {
                    format!(
                        "{} leads term {term} without entry {index} of term {committed}",
                        trace.node
                    )
                }));
            }
            log.apply(event);
        }
    }

    found
}

/// For each term the highest index that was certainly committed by its end.
fn committed(traces: &[Trace]) -> BTreeMap<u64, u64> {
    let leaders: HashMap<u64, &str> = leader_terms(traces).into_iter().collect();
    let mut committed = BTreeMap::new();

    for trace in traces {
        // the term in which it appends as the leader, and the last entry that it has applied since
        let mut led_term: Option<(u64, Option<u64>)> = None;
        // entries of a term that it led before may come back from other nodes
        let mut last_led = 0;
        for event in &trace.events {
            match event {
                Event::Append { term, .. }
                    if *term > last_led && leaders.get(term) == Some(&trace.node.as_str()) =>
                {
                    match led_term {
                        Some((led, applied)) if led == *term => {
                            committed.extend(applied.map(|index| (*term, index)))
                        }
                        _ => led_term = Some((*term, None)),
                    }
                }
                Event::Apply { index, .. } => {
                    led_term = led_term.map(|(led, applied)| (led, applied.max(Some(*index))));
                }
                Event::Start
                | Event::Append { .. }
                | Event::Truncate { .. }
                | Event::Install { .. } => {
                    last_led = led_term.take().map_or(last_led, |(led, _)| led.max(last_led));
                }
                Event::Lead { .. } | Event::Purge { .. } => {}
            }
        }
    }

    committed
}

/// State machine safety (§5.4.3): no two nodes apply different entries at the same index.
///
/// The chain also covers all entries before, and their effects.
#[must_use]
pub(super) fn state_machine_safety(traces: &[Trace]) -> Vec<String> {
    let mut known: HashMap<u64, (u64, &str, &str)> = HashMap::new();
    let mut found = Vec::new();

    for trace in traces {
        let mut log = Log::default();
        let mut last = None;
        for event in &trace.events {
            let node = trace.node.as_str();
            if let Event::Apply { term, index, chain } | Event::Install { term, index, chain } =
                event
            {
                let there = *known.entry(*index).or_insert((*term, chain, node));
                if (there.0, there.1) != (*term, chain.as_str()) {
                    let (term_there, _, there) = there;
                    found.push(format!(
                        "{there} and {node} differ at {index}: they have applied terms \
                         {term_there} and {term}"
                    ));
                }
            }

            match event {
                Event::Apply { term, index, .. } => {
                    if last.is_some_and(|last| *index <= last) {
                        found.push(format!("{node} applies {index} after {}", last.unwrap_or(0)));
                    }
                    if matches!(log.at(*index), LogEntry::Entry(entry) if entry.term != *term) {
                        found.push(format!(
                            "{node} applies {index} of term {term}, which is not in its log"
                        ));
                    }
                    last = Some(*index);
                }
                Event::Start => last = None,
                _ => {}
            }
            log.apply(event);
        }
    }

    found
}
