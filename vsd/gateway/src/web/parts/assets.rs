//! The files that pages load. They are part of the program, as they are in `assets/`.

use std::sync::LazyLock;

use axum::http::header;
use vs_core::hash::Hash;
use vsd_base::http::{
    problem::{Reply, not_found},
    request::InPath,
    response::typed,
};
use vsd_store::storage::http::CACHE_FOR_EVER;

macro_rules! assets {
    ($($path:literal,)*) => { &[$(($path, include_bytes!(concat!("../../assets/", $path)))),*] };
}

/// The path and the content of each file.
const ASSETS: &[(&str, &[u8])] = assets![
    "style.css",
    "cards.css",
    "title.css",
    "embedded.css",
    "icon.svg",
    "icon.png",
    "app.webmanifest",
    "app.js",
    "dom.js",
    "conveniences.js",
    "copies.js",
    "keep.js",
    "live.js",
    "suggestions.js",
    "timeline.js",
    "remote/focus.js",
    "remote/keys.js",
    "remote/pages.js",
    "player/player.css",
    "player/audio.svg",
    "player/settings.svg",
    "player/subtitles.svg",
    "player/player.js",
    "player/choice.js",
    "player/input.js",
    "player/link.js",
    "player/marks.js",
    "player/memory.js",
    "player/menus.js",
    "player/next.js",
    "player/qualities.js",
    "player/skip.js",
    "player/stream.js",
    "player/gaps.js",
    "player/gateways.js",
    "player/network.js",
    "streams/channel.js",
    "streams/chat.js",
    "streams/hls.js",
    "streams/send.js",
    "streams/source.js",
    "streams/status.js",
    "streams/watch.js",
    "streams/webrtc.js",
    "upload/batches.js",
    "upload/cards.js",
    "upload/files.js",
    "upload/kept.js",
    "upload/page.js",
    "upload/pieces.js",
    "upload/requests.js",
    "upload/retries.js",
    "upload/share-sheet.js",
    "upload/share-worker.js",
    "upload/transfer.js",
    "upload/turns.js",
    "upload/unstored.js",
    "upload/wake-lock.js",
    "vendor/hls.min.js",
    "vendor/hls.LICENSE",
    "vendor/media-chrome.js",
    "vendor/media-chrome.LICENSE",
];

static VERSION: LazyLock<String> = LazyLock::new(|| {
    let hashes: Vec<_> = ASSETS.iter().map(|(_, content)| Hash::of(content).0).collect();
    Hash::of(hashes.as_flattened()).short()
});

/// The URL of a script, a style or an icon. It changes with the files, so browsers may keep them
/// for ever.
pub(crate) fn asset_url(path: &str) -> String {
    format!("/assets/{}/{path}", *VERSION)
}

/// Answers with one of the [`ASSETS`]. `segments` are the version, and then those of the path.
pub(crate) async fn asset(InPath(segments): InPath<Vec<String>>) -> Reply {
    let missing = || not_found("such file");
    let (version, path) = segments.split_first().ok_or_else(missing)?;
    let path = path.join("/");
    let (_, content) = ASSETS.iter().find(|(own, _)| *own == path).ok_or_else(missing)?;

    // The page may be of a node with another release.
    let caching = if *version == *VERSION { CACHE_FOR_EVER } else { "no-store" };
    let scope = (path == "upload/share-worker.js")
        .then_some([("service-worker-allowed", "/upload/shared")]);
    Ok(typed(media_type(&path), ([(header::CACHE_CONTROL, caching)], scope, *content)))
}

fn media_type(path: &str) -> &'static str {
    match path.rsplit('.').next() {
        Some("css") => "text/css; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("png") => "image/png",
        Some("svg") => "image/svg+xml",
        Some("webmanifest") => "application/manifest+json",
        _ => "text/plain; charset=utf-8",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_scripts_of_others_are_the_released_files() {
        let sums = ASSETS.iter().filter_map(|(path, content)| {
            let name = path.strip_prefix("vendor/")?.strip_suffix(".js")?;
            Some(format!("{}  {name}.js\n", Hash::of(content)))
        });
        assert_eq!(sums.collect::<String>(), include_str!("../../assets/vendor/SHA256SUMS"));
    }
}
