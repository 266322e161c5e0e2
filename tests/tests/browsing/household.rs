//! Folders of small videos, and short ways to read lists.

use std::{
    fs,
    hash::{DefaultHasher, Hash, Hasher},
    path::PathBuf,
};

use serde_json::Value;
use vs_tests::{
    Tools,
    line::{must, text},
    media::{Clip, numbered},
};

pub(crate) const SUBTITLES: &str = "1\n00:00:00,500 --> 00:00:09,000\nGuten Abend\n";

/// Writes a file below `videos` in the home folder.
pub(crate) fn write(tools: &Tools, name: &str, bytes: impl AsRef<[u8]>) -> PathBuf {
    let path = tools.home().join("videos").join(name);
    fs::create_dir_all(path.parent().expect("it is in a folder")).expect("the folder is made");
    fs::write(&path, bytes).expect("the file is written");
    path
}

/// A video of 12 seconds, with other bytes for each name.
pub(crate) fn video_bytes(tools: &Tools, name: &str) -> Vec<u8> {
    let mut hasher = DefaultHasher::new();
    name.hash(&mut hasher);
    fs::read(numbered(Clip::Tiny, hasher.finish(), tools.home())).expect("the clip is readable")
}

pub(crate) fn write_video(tools: &Tools, name: &str) -> PathBuf {
    write(tools, name, video_bytes(tools, name))
}

/// Adds these videos to `videos`, and uploads that folder.
#[track_caller]
pub(crate) fn upload(tools: &Tools, names: &[&str]) {
    for name in names {
        write_video(tools, name);
    }
    must(tools, "upload -r videos");
}

#[track_caller]
pub(crate) fn id_of(tools: &Tools, name: &str) -> String {
    text(&tools.show(name)["id"]).to_owned()
}

/// One key of every item.
#[track_caller]
pub(crate) fn column(items: &[Value], key: &str) -> Vec<String> {
    items.iter().map(|item| text(&item[key]).to_owned()).collect()
}

#[track_caller]
pub(crate) fn titles(tools: &Tools, flags: &[&str]) -> Vec<String> {
    column(&tools.ls(flags), "title")
}

/// The whole tree, as `PATH VIDEOS`.
#[track_caller]
pub(crate) fn tree(tools: &Tools) -> Vec<String> {
    let folders = tools.items(&["folder", "ls", "--recursive"]);
    folders.iter().map(|folder| format!("{} {}", text(&folder["path"]), folder["videos"])).collect()
}
