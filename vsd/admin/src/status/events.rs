//! The events of the cluster as lines.

use serde_json::Value;
use vs_core::error::Failure;
use vs_wire::v1;
use vsd_core_state::meta::{View, table::Event};

use super::event_sentence::sentence;

/// Fields with a counted id, and the letter that such an id is shown with.
const ID_LETTERS: [(&str, char); 7] = [
    ("node", 'n'),
    ("dir", 'd'),
    ("asset", 'a'),
    ("from", 'a'),
    ("to", 'a'),
    ("job", 'j'),
    ("epoch", 'e'),
];
/// Stored names that say less than today's.
const RENAMED: [(&str, &str); 3] = [
    ("dir_mended", "dir_fault_cleared"),
    ("upload_taken", "upload_taken_over"),
    ("asset_mended", "asset_fully_placed"),
];

/// The first events behind `after`, or else the last ones.
pub(crate) fn list(
    view: &View<'_>,
    after: Option<u64>,
    limit: u32,
) -> Result<Vec<v1::Line>, Failure> {
    let last = view.last_event()?;
    let events = view.events(after.unwrap_or(last.saturating_sub(limit.into())), limit)?;
    let with_sentence = |event: &Event| {
        Ok(v1::Line { sentence: sentence(view, &event.kind)?, ..to_line(view, event) })
    };
    events.iter().map(with_sentence).collect()
}

fn to_line(view: &View<'_>, event: &Event) -> v1::Line {
    let serialized = serde_json::to_value(&event.kind).unwrap_or_else(|error| {
        tracing::warn!(seq = event.seq, %error, "cannot serialize an event");
        Value::Null
    });

    // Serde writes a variant as its name, or as an object whose only key is its name.
    let (kind, fields) = match serialized {
        Value::Object(variant) => variant.into_iter().next().unwrap_or_default(),
        name => (name.as_str().unwrap_or_default().to_owned(), Value::Null),
    };
    let kind = RENAMED
        .iter()
        .find(|(stored, _)| *stored == kind)
        .map_or(kind, |(_, name)| (*name).to_owned());

    let mut line = v1::Line {
        seq: event.seq,
        at_ms: event.wall_ms,
        message: kind.replace('_', " "),
        kind,
        ..Default::default()
    };

    for (key, value) in fields.as_object().into_iter().flatten() {
        let text = match (value, ID_LETTERS.iter().find(|(name, _)| name == key)) {
            (Value::Number(id), Some((_, letter))) => format!("{letter}{id}"),
            (Value::String(text), _) => text.clone(),
            _ => value.to_string(),
        };
        line.fields.insert(key.clone(), text);
    }

    let video = line.fields.get("video").and_then(|id| {
        view.video(id.parse().ok()?).unwrap_or_else(|error| {
            tracing::warn!(seq = event.seq, %error, "cannot read the video of an event");
            None
        })
    });
    line.fields.extend(video.map(|video| ("title".to_owned(), video.title)));
    line
}
