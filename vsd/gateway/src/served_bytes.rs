//! Counts the bytes of each video that this gateway has sent since it started.

use std::{
    cmp::Reverse,
    collections::HashMap,
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
};

use vs_core::{id::VideoId, sync::lock};

/// Beyond this, the half that was served least is forgotten. If only one made room, two new videos
/// would keep replacing each other.
const COUNTED_VIDEOS_MAX: usize = 10_000;

#[derive(Debug, Default)]
pub(crate) struct ServedBytes(Mutex<HashMap<VideoId, Arc<AtomicU64>>>);

impl ServedBytes {
    /// The counter that a response adds its bytes to while it is sent.
    pub(crate) fn counter_of(&self, video: VideoId) -> Arc<AtomicU64> {
        let mut counters = lock(&self.0);
        if counters.len() >= COUNTED_VIDEOS_MAX && !counters.contains_key(&video) {
            let mut most_first = Vec::from_iter(counters.drain());
            most_first.sort_by_cached_key(|(_, bytes)| Reverse(bytes.load(Relaxed)));
            counters.extend(most_first.into_iter().take(COUNTED_VIDEOS_MAX / 2));
        }
        counters.entry(video).or_default().clone()
    }

    pub(crate) fn of(&self, video: VideoId) -> u64 {
        lock(&self.0).get(&video).map_or(0, |bytes| bytes.load(Relaxed))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn video(number: usize) -> VideoId {
        VideoId::from_random((number as u128).to_be_bytes())
    }

    #[test]
    fn the_videos_that_were_served_least_make_room() {
        let served = ServedBytes::default();
        for number in 0..COUNTED_VIDEOS_MAX {
            served
                .counter_of(video(number))
                .fetch_add(if number % 2 == 1 { 1 } else { 2 }, Relaxed);
        }

        served.counter_of(video(COUNTED_VIDEOS_MAX)).fetch_add(3, Relaxed);

        assert_eq!([7, 8, COUNTED_VIDEOS_MAX].map(|number| served.of(video(number))), [0, 2, 3]);
    }
}
