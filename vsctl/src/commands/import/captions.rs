//! Fetches the automatic captions of the spoken language, for a video that has no other subtitles.
//!
//! yt-dlp cannot be told that in advance: with all languages it would fetch every translation too.

use std::{collections::BTreeMap, fs, path::Path};

use serde::{Deserialize, de::IgnoredAny};
use vs_core::error::Failure;

use super::yt_dlp::YtDlp;

/// YouTube's name for the captions that are no translation ends with this.
const ORIGINAL: &str = "-orig";
const STEM: &str = ".captions";

/// The part of an `.info.json` that tells which subtitles the site has.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Offered {
    language: Option<String>,
    subtitles: BTreeMap<String, IgnoredAny>,
    automatic_captions: BTreeMap<String, IgnoredAny>,
}

impl Offered {
    fn wanted_captions(&self) -> Option<&String> {
        if self.subtitles.keys().any(|name| name != "live_chat") {
            return None;
        }

        // A dubbed video has an original for each of its audio tracks.
        let spoken = self.language.as_deref().and_then(|tag| tag.split('-').next());
        let names = self
            .automatic_captions
            .keys()
            .filter(|name| name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-'));
        let untranslated =
            names.filter(|name| name.ends_with(ORIGINAL) || Some(name.as_str()) == spoken);
        untranslated.max_by_key(|name| (name.split('-').next() == spoken, name.ends_with(ORIGINAL)))
    }
}

/// Puts the captions beside a download. Returns why that has failed, if it has.
pub(super) async fn fetch(video: &Path, yt_dlp: &YtDlp) -> Result<Option<String>, Failure> {
    if !yt_dlp.setup.wants_captions() {
        return Ok(None);
    }

    let info_json = video.with_extension("info.json");
    let offered: Offered =
        serde_json::from_slice(&fs::read(&info_json).unwrap_or_default()).unwrap_or_default();
    let Some(track) = offered.wanted_captions() else {
        return Ok(None);
    };

    let failure = yt_dlp.fetch_captions(&info_json, track, STEM).await?;
    let beside =
        video.with_extension(format!("{}.generated.vtt", track.trim_end_matches(ORIGINAL)));
    let renamed = fs::rename(video.with_file_name(format!("{STEM}.{track}.vtt")), beside);
    Ok(renamed.err().map(|error| {
        failure.unwrap_or_else(|| format!("cannot fetch automatic captions: {error}"))
    }))
}
