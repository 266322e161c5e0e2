//! The small library that is searched, and short ways to search it.

use std::fs;

use vs_tests::{
    Tools,
    line::must,
    media::{Clip, ffmpeg::ffmpeg},
    wait::wait_for,
};

use crate::browsing::household::{column, upload, write, write_video};

/// Each path with its cues. They begin at 1, 3, 5 and 7 seconds.
const VIDEOS: &[(&str, &[&str])] = &[
    ("Coast/Season 1/S01E01", &["The keeper climbs to the lighthouse.", "A storm is near."]),
    ("Coast/Season 1/S01E10", &["Ten puffins sit on the cliff.", "The storm has passed."]),
    ("Coast/Season 2/S02E01", &["Is the birthday child happy?", "We sail to a wedding."]),
    (
        "Family/Grandpas Wedding 1974",
        &["Raise your glasses!", "I don't know\nwhat to say.", "<i>Cake</i> for all", "More cake?"],
    ),
    ("Family/Ben turns five", &["Blow out the candles.", "Happy birthday to you!"]),
    ("Family/Ana's Straße", &["Schöne Grüße aus Köln", "Привет, Москва!"]),
    ("Films/Nosferatu", &["To be OR NOT to be", "The castle is cold, and the night is long."]),
    ("Films/Amélie", &["Un café crème, s’il vous plaît.", "She is happy.", "Birthday plans"]),
    ("Films/Lighthouse", &[]),
    ("Films/The Lighthouse Keeper", &[]),
    ("Films/千と千尋の神隠し", &["東京タワーへ行きましょう", "我们明天去北京看长城"]),
];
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

/// Uploads the library, and waits until all of it is found.
pub(super) fn fill(tools: &Tools) {
    for (path, cues) in VIDEOS {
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
pub(super) fn found(tools: &Tools, words: &str) -> Vec<String> {
    let page = tools.vsctl(&["search", "-o", "json", "--", words]).ok().json();
    column(page["items"].as_array().expect("it is a list"), "title")
}

#[track_caller]
pub(super) fn await_titles(tools: &Tools, words: &str, titles: &[&str]) {
    wait_for(words, || (found(tools, words) == titles).then_some(()));
}
