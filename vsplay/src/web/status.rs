//! `/api/status`: a line of `--status-json`, and the rest of what the dashboard shows.

use serde_json::{Value, json};
use vs_client::json::cluster::ClusterRow;
use vs_core::manifest::TrackKind;
use vsplay_core::{
    report::{NodeReport, ms},
    snapshot::{Download, NodeView},
};

use crate::playback::{control::choices, engine::Engine, monitor::Monitor, report::Status};

fn merged(objects: [Value; 2]) -> Value {
    objects.iter().filter_map(Value::as_object).flat_map(Clone::clone).collect()
}

pub(super) fn status(engine: &Engine, monitor: &Monitor) -> Value {
    let (snapshot, (consensus, facts)) = (engine.snapshot(), monitor.cluster(engine));
    let node = |node: &NodeView| {
        let facts = facts.get(&node.id).cloned().unwrap_or_default();
        let more = json!({
            "zone": facts.zone, "state": facts.state, "in_flight": node.in_flight,
            "excluded": node.excluded, "excluded_by_user": node.excluded_by_user,
        });
        merged([json!(NodeReport::from(node.clone())), more])
    };
    let download = |fetch: &Download| {
        json!({
            "track": fetch.track, "segment": fetch.segment, "chunk": fetch.chunk, "node": fetch.node.to_string(),
            "received_bytes": fetch.received_bytes, "total_bytes": fetch.total_bytes, "elapsed_ms": ms(fetch.elapsed),
        })
    };
    let choice = |kind| {
        let (names, chosen) = choices(engine, kind);
        json!({ "chosen": names.get(chosen), "choices": names })
    };
    let more = json!({
        "title": engine.manifest.video.title,
        "target_buffer_ms": ms(snapshot.target_buffer),
        "quality": choice(TrackKind::Video),
        "audio": choice(TrackKind::Audio),
        "subs": choice(TrackKind::Subtitle),
        "nodes": snapshot.nodes.iter().map(node).collect::<Value>(),
        "downloads": snapshot.downloads.iter().map(download).collect::<Value>(),
        "consensus": consensus.state.as_ref().map(ClusterRow::new),
        "consensus_age_ms": consensus.age.map(ms),
        "log": engine.log.iter().map(|(at, text)| json!({ "at_ms": ms(*at), "text": text })).collect::<Value>(),
    });
    merged([json!(Status::from(engine)), more])
}
