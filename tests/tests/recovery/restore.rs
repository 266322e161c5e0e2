//! What `verify` passes, `restore` restores.

use serde_json::json;
use vs_tests::{
    Node,
    line::{must, vsctl},
    media::ffmpeg::decode,
    secured::Library,
    wait::poll_slowly,
};

use super::support::tracks;
use crate::media::encoding::{HEVC, generate};

#[test]
fn a_rendition_that_is_the_only_audio_comes_back() {
    let [old, new] = [(); 2].map(|()| Node::start(&[]));
    let tools = old.tools();
    let file = generate(&old, "surround.mp4", "64x36:r=2", "-t 2 -c:v libx264 -c:a ac3");
    let id = tools.upload(&file, &["--keep-original=false"]).id;
    must(tools, "track add @last a0-aac --wait");
    must(tools, "track rm @last a0 --yes");

    must(tools, "backup create b");
    must(tools, "backup verify b");
    let restored = tools.at(new.addr());
    vsctl(&restored, "backup restore b").ok().says(&["its SHA-256 and container differ now"]);

    assert_eq!(tracks(&restored, &id, "audio").len(), 1);
    assert!(decode(&restored.download_track(&id, "a0"), 0, "audio").count > 0);
}

#[test]
fn a_video_whose_rendition_is_not_on_the_ladder_comes_back_with_its_owner_viewers_and_date() {
    let [old, new] = [(); 2].map(|()| Library::start(&[]));
    let admin = old.admin();
    must(admin, "user add ana --role uploader");
    must(admin, "user add ben");
    let file = generate(&old.node, "hevc.mp4", "480x270:r=2", &format!("-an -t 1 {HEVC}"));
    let id = admin.upload(&file, &[]).id;
    must(admin, "video owner @last ana");
    must(admin, "video viewers @last ben");
    let await_rendition = |library: &Library| {
        let find =
            || tracks(library.admin(), &id, "video").into_iter().find(|it| it["name"] == "270p");
        poll_slowly("the rendition", find)
    };
    await_rendition(&old);

    let backup = admin.home().join("b").display().to_string();
    must(admin, &format!("backup create {backup}"));
    must(new.admin(), &format!("backup restore {backup}"));

    let [before, after] = [&old, &new].map(|library| {
        let shown = library.admin().show(&id);
        json!([shown["owner"], shown["viewers"], shown["created_at"]])
    });
    assert_eq!(after, before);
    await_rendition(&new);
}
