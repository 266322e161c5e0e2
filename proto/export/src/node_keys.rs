//! The keys of a record that the node writes and reads, and that this build need not know.
//!
//! A node sends a new field as JSON. The backup stores its keys beside the known ones, and a restore hands them back.
//! The known keys stay typed, since `extract` has no node to ask.

use std::ops::{Deref, DerefMut};

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use vs_library::naming::VideoFacts;
use vs_wire::v1;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct NodeKeys(Map<String, Value>);

impl NodeKeys {
    /// Parses a JSON object. An empty text has no keys.
    pub fn from_wire(json: &str) -> Self {
        serde_json::from_str(json).unwrap_or_default()
    }

    pub fn to_wire(&self) -> String {
        if self.0.is_empty() { String::new() } else { Value::Object(self.0.clone()).to_string() }
    }
}

/// The facts of a video, with those that only a later release knows.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SavedFacts {
    #[serde(flatten)]
    pub known: VideoFacts,
    #[serde(flatten)]
    pub more: NodeKeys,
}

impl SavedFacts {
    pub fn of(settings: &v1::VideoSettings) -> Self {
        let written = serde_json::from_str::<Self>(&settings.facts_json).unwrap_or_default();
        Self { known: settings.video_facts(), more: written.more }
    }

    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

impl Deref for SavedFacts {
    type Target = VideoFacts;

    fn deref(&self) -> &VideoFacts {
        &self.known
    }
}

impl DerefMut for SavedFacts {
    fn deref_mut(&mut self) -> &mut VideoFacts {
        &mut self.known
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_fact_of_a_later_release_is_kept() {
        let written = json!({ "year": 1999, "mood": ["calm"] });
        let settings = v1::VideoSettings {
            facts: Some(Box::new(v1::VideoFacts { year: Some(1999), ..Default::default() })),
            facts_json: written.to_string(),
            ..Default::default()
        };

        let saved = SavedFacts::of(&settings);
        assert_eq!(json!(saved), written);
        assert_eq!(saved.more.to_wire(), r#"{"mood":["calm"]}"#);
    }
}
