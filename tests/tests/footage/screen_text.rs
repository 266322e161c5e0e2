//! The words on the screen, read by the real Tesseract.

use std::path::PathBuf;

use serde_json::json;
use vs_tests::{
    Node, Tools, http,
    line::{must, vsctl},
};

use super::clips::draw;
use crate::{
    browsing::household::{id_of, upload},
    search::shelf::{await_titles, found},
};

/// Draws one slide for each text, each for four seconds.
fn write_talk(tools: &Tools, name: &str, slides: &[&str]) -> PathBuf {
    let slide = |(nth, text)| {
        let shown = format!("enable='between(t,{0},{0}+3.99)'", 4 * nth);
        format!(",drawtext=text='{text}':x=40:y=120:fontsize=44:{shown}")
    };
    let texts = String::from_iter(slides.iter().enumerate().map(slide));
    draw(
        tools,
        name,
        &format!("color=white:s=640x360:r=5:d={}{texts}", 4 * slides.len()),
        &["-g", "5"],
    )
}

#[test]
fn a_slide_is_found_at_its_moment_when_asked_and_for_new_videos() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write_talk(tools, "Old.mp4", &["Welcome everybody", "Fourier series", "Secret password"]);
    upload(tools, &[]);
    assert_eq!(found(tools, "fourier"), [""; 0]);

    must(tools, "track add Old screen-text --wait");
    await_titles(tools, "fourier", &["Old"]);
    let hit = &tools.items(&["search", "fourier"])[0];
    assert_eq!(json!([hit["start_ms"], hit["excerpt"]]), json!([4_000, "Fourier series"]));

    // The words are for searching, so no player picks them as subtitles.
    let path = format!("/videos/{}/master.m3u8", id_of(tools, "Old"));
    let playlist = http::get(node.addr(), &path).expect("it answers").text();
    assert!(playlist.contains("DEFAULT=NO,AUTOSELECT=NO"), "{playlist}");

    let advice = format!("vsctl track add {:.8} screen-text", id_of(tools, "Old"));
    vsctl(tools, "clip Old --to 7 --replace --yes").ok().says(&[&advice]);
    await_titles(tools, "password", &[]);

    tools.configure(&[("screen_text.auto", "on")]);
    let _ = tools.upload(&write_talk(tools, "New.mp4", &["Laplace transforms"]), &[]);
    await_titles(tools, "laplace", &["New"]);
}

#[test]
fn a_backup_leaves_the_words_out() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write_talk(tools, "Talk.mp4", &["Fourier series"]);
    upload(tools, &[]);
    must(tools, "track add Talk screen-text --wait");
    must(tools, "backup create backup");

    let restored = Node::start(&[]);
    must(restored.tools(), &format!("backup restore {}", tools.home().join("backup").display()));

    let has_words =
        |tools: &Tools| tools.show("Talk")["tracks"].to_string().contains("screen-text");
    assert!(has_words(tools));
    assert!(!has_words(restored.tools()));
}
