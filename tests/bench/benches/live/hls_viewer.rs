//! A viewer of low-latency HLS. Like hls.js, it waits for each new playlist and fetches its parts.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use futures::future::try_join_all;

use crate::{common::BenchResult, http::Http};

/// Plays a live stream over HLS and counts the bytes received. Returns only on an error.
pub(crate) async fn watch(url: &str, received_bytes: &AtomicUsize) -> BenchResult<()> {
    let http = Http::new();
    let multivariant = http.get_text(url).await?;

    // MediaMTX has a playlist of its own for the audio.
    let names = multivariant.split(['"', '\n']).filter(|word| word.contains(".m3u8"));
    try_join_all(names.map(|name| follow(&http, beside(url, name), received_bytes))).await.map(drop)
}

async fn follow(http: &Http, url: String, received_bytes: &AtomicUsize) -> BenchResult<()> {
    let separator = if url.contains('?') { '&' } else { '?' };
    let mut known = Playlist::parse(&http.get_text(&url).await?)?;

    loop {
        let Playlist { next_segment, next_part, .. } = known;
        let reload =
            format!("{url}{separator}_HLS_msn={next_segment}&_HLS_part={next_part}&_HLS_skip=YES");
        let newer = Playlist::parse(&http.get_text(&reload).await?)?;

        for part in newer.parts.iter().filter(|part| !known.parts.contains(part)) {
            received_bytes.fetch_add(http.get(&beside(&url, part)).await?.len(), Relaxed);
        }
        known = newer;
    }
}

#[derive(Default)]
struct Playlist {
    parts: Vec<String>,
    next_segment: u64,
    next_part: u64,
}

impl Playlist {
    fn parse(text: &str) -> BenchResult<Self> {
        let mut playlist = Self::default();
        for (tag, value) in text.lines().filter_map(|line| line.split_once(':')) {
            match tag {
                "#EXT-X-MEDIA-SEQUENCE" | "#EXT-X-SKIP" => {
                    playlist.next_segment +=
                        value.trim_start_matches("SKIPPED-SEGMENTS=").parse::<u64>()?;
                }
                "#EXTINF" => {
                    playlist.next_segment += 1;
                    playlist.next_part = 0;
                }
                "#EXT-X-PART" => {
                    playlist.parts.extend(value.split('"').nth(1).map(str::to_owned));
                    playlist.next_part += 1;
                }
                _ => {}
            }
        }
        Ok(playlist)
    }
}

fn beside(url: &str, name: &str) -> String {
    format!("{}{name}", url.trim_end_matches(|letter| letter != '/'))
}
