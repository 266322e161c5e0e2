//! `/api/status`: a line of `--status-json`, and the rest of what the dashboard shows.

use serde_json::{Value, json};
use vs_core::{manifest::TrackKind, unit::millis};
use vs_json::{cluster::ClusterRow, video::ChapterRow};
use vsplay_core::{
    report::NodeReport,
    snapshot::{Download, NodeView},
};

use crate::playback::{
    control::{Choices, choices},
    engine::Engine,
    monitor::{Monitor, NodeFacts},
    report::Status,
};

/// Joins two JSON objects. Where both have a key, the second wins.
fn merged(objects: [Value; 2]) -> Value {
    objects.iter().filter_map(Value::as_object).flat_map(Clone::clone).collect()
}

/// The body of `/api/status`.
pub(super) fn status(engine: &Engine, monitor: &Monitor) -> Value {
    let snapshot = engine.snapshot();
    let (consensus, facts) = monitor.cluster(engine);
    let nodes: Value =
        snapshot.nodes.iter().map(|node| node_json(node, facts.get(&node.id))).collect();
    let log: Value =
        engine.log.lines().map(|(at, text)| json!({ "at_ms": millis(at), "text": text })).collect();

    let more = json!({
        "title": engine.manifest.video.title,
        "target_buffer_ms": millis(snapshot.target_buffer),
        "quality": choice_json(engine, TrackKind::Video),
        "audio": choice_json(engine, TrackKind::Audio),
        "subs": choice_json(engine, TrackKind::Subtitle),
        "chapters": engine.manifest.chapters.iter().map(ChapterRow::new).collect::<Vec<_>>(),
        "nodes": nodes,
        "downloads": snapshot.downloads.iter().map(download_json).collect::<Value>(),
        "consensus": consensus.state.as_ref().map(ClusterRow::new),
        "consensus_age_ms": consensus.age.map(millis),
        "log": log,
    });
    merged([json!(Status::from(engine)), more])
}

fn node_json(node: &NodeView, facts: Option<&NodeFacts>) -> Value {
    let facts = facts.cloned().unwrap_or_default();
    let more = json!({
        "zone": facts.zone,
        "state": facts.state,
        "in_flight": node.in_flight,
        "excluded": node.excluded,
        "excluded_by_user": node.excluded_by_user,
    });
    merged([json!(NodeReport::from(node.clone())), more])
}

fn download_json(fetch: &Download) -> Value {
    json!({
        "track": fetch.track,
        "segment": fetch.segment,
        "chunk": fetch.chunk,
        "node": fetch.node.to_string(),
        "received_bytes": fetch.received_bytes,
        "total_bytes": fetch.total_bytes,
        "elapsed_ms": millis(fetch.elapsed),
    })
}

fn choice_json(engine: &Engine, kind: TrackKind) -> Value {
    let Choices { names, labels, chosen } = choices(engine, kind);
    json!({ "chosen": names.get(chosen), "choices": names, "labels": labels })
}
