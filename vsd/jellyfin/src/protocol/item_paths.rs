//! Makes up the paths of items. Apps show them, and match items by their last part.
//!
//! Invariant: a path has no folder of the library, since an account may see a video without the folders around it. The only
//! exception is one that is named after the series.

use vs_library::naming::Naming;
use vsd_core_state::meta::table::VideoRecord;

use super::ids::ItemId;

const ROOT: &str = "/v-stack";

/// Kodi needs a folder for each film, and the episodes of a series below its path.
pub(crate) fn video_path(video: &VideoRecord, naming: &Naming) -> String {
    let file_name = match video.file_name.as_str() {
        "" => format!("{}.mp4", as_segment(&naming.title)),
        name => as_segment(name),
    };
    match &naming.series {
        Some(series) => format!(
            "{}/Season {}/{file_name}",
            series_path(series, Some(video)),
            naming.season.unwrap_or(1)
        ),
        None => format!("{ROOT}/{}/{file_name}", ItemId(video.id.0)),
    }
}

/// Ends with the name of the folder of the series, such as `Coast (2019)`, since other servers know it by that.
pub(crate) fn series_path(series: &str, episode: Option<&VideoRecord>) -> String {
    let folder = episode
        .map(|video| video.facts.source_folder.clone().unwrap_or_else(|| video.folder()))
        .unwrap_or_default();
    let own = folder.names().find(|name| {
        name.strip_prefix(series).is_some_and(|rest| rest.trim_start().starts_with(['(', '[', '{']))
    });
    format!("{ROOT}/Series/{}", as_segment(own.unwrap_or(series)))
}

pub(crate) fn other_path(id: ItemId, name: &str) -> String {
    format!("{ROOT}/{id}/{}", as_segment(name))
}

fn as_segment(name: &str) -> String {
    name.replace(['/', '\\'], "-")
}
