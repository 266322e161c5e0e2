//! What this node tells the others with its heartbeat: who watches here, and where it takes streams.

use std::{
    collections::HashMap,
    sync::Mutex,
    time::{Duration, Instant},
};

use vs_core::{id::AssetId, sync::lock};

/// A player counts for this long after its last request.
const VIEWER_SILENCE: Duration = Duration::from_secs(10);
const VIEWERS_MAX: usize = 100_000;

#[derive(Debug, Default)]
pub struct Presence {
    viewers: Mutex<HashMap<(AssetId, u32), Instant>>,
    pub rtmp_server: Mutex<String>,
}

impl Presence {
    /// Notes that somebody is watching. `viewer` is a random number, with which a page counts once
    /// for its player and its chat.
    pub(crate) fn note_viewer(&self, asset: AssetId, viewer: u32) {
        let mut viewers = lock(&self.viewers);
        if viewers.len() < VIEWERS_MAX {
            viewers.insert((asset, viewer), Instant::now());
        }
    }

    /// How many watch here, by the number of the asset. The id of a video would tell every account
    /// of private streams.
    pub fn viewers(&self) -> HashMap<u64, u64> {
        let now = Instant::now();
        let mut viewers = lock(&self.viewers);
        viewers.retain(|_, seen| now - *seen < VIEWER_SILENCE);

        let mut counts = HashMap::new();
        for (asset, _) in viewers.keys() {
            *counts.entry(asset.0).or_default() += 1;
        }
        counts
    }

    pub fn rtmp_server(&self) -> String {
        lock(&self.rtmp_server).clone()
    }
}
