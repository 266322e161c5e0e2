//! The small library that is searched, and short ways to search it.

use std::fs;

use vs_tests::{
    Tools,
    line::must,
    media::{Clip, ffmpeg::ffmpeg},
    wait::wait_for,
};

use super::corpus::VIDEOS;
use crate::browsing::household::{column, upload, write, write_video};

const CHAPTERS: &str = ";FFMETADATA1
[CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=6\ntitle=Overture
[CHAPTER]\nTIMEBASE=1/1\nSTART=6\nEND=12\ntitle=Dance of the candles
";

pub(super) fn write_with_cues(tools: &Tools, path: &str, cues: &[&str]) {
    write_video(tools, &format!("{path}.mp4"));

    let cue = |(nth, text)| {
        let second = 2 * nth + 1;
        format!("{}\n00:00:0{second},000 --> 00:00:0{},900\n{text}\n\n", nth + 1, second + 1)
    };
    if !cues.is_empty() {
        write(tools, &format!("{path}.en.srt"), String::from_iter((0..).zip(cues).map(cue)));
    }
}

/// Uploads the concert and the videos whose path is wanted, and waits until all of them are found.
pub(super) fn fill(tools: &Tools, is_wanted: impl Fn(&str) -> bool) {
    for (path, cues) in VIDEOS.iter().filter(|(path, _)| is_wanted(path)) {
        write_with_cues(tools, path, cues);
    }
    let paths = [
        Clip::Tiny.path(),
        tools.home().join("chapters"),
        tools.home().join("videos/MVI_4711.mkv"),
    ];
    fs::write(&paths[1], CHAPTERS).expect("the file is written");
    let [clip, chapters, concert] = paths.map(|path| path.display().to_string());
    ffmpeg(&["-i", &clip, "-i", &chapters, "-map_chapters", "1", "-c", "copy", &concert]);
    upload(tools, &[]);

    let concert = column(&tools.ls(&["4711"]), "id").concat();
    let details = "--title Concert --description Orchestré --tag place=castle";
    must(tools, &format!("video edit {concert} {details}"));
    // Only the index knows the word without its accent.
    await_titles(tools, "orchestre", &["Concert"]);
}

/// The titles of the matches, in their order.
#[track_caller]
pub(crate) fn found(tools: &Tools, words: &str) -> Vec<String> {
    let page = tools.vsctl(&["search", "-o", "json", "--", words]).ok().json();
    column(page["items"].as_array().expect("it is a list"), "title")
}

#[track_caller]
pub(crate) fn await_titles(tools: &Tools, words: &str, titles: &[&str]) {
    wait_for(words, || (found(tools, words) == titles).then_some(()));
}
