//! `vsctl export`, and the way back by `vsctl upload -r`.

use std::{fs, os::unix::fs::PermissionsExt, path::Path};

use serde_json::{Value, json};
use tonic::transport::Endpoint;
use vs_core::hash::Hash;
use vs_tests::{
    Node, Tools,
    line::{must, text, vsctl},
    media::ffmpeg::ffmpeg,
    program::{self, Output},
    random::Rng,
    secured::{Issued, Library, token_of},
};
use vs_wire::v1::{self, upload_client::UploadClient};

use crate::{
    browsing::household::{SUBTITLES, column, titles, upload, write},
    extract::support::extract,
};

const SEED: u64 = 0x9e37_79b9_7f4a_7c15;
const FILES: [&str; 4] = [
    "Films/Heat (1995).mp4",
    "Shows/Lost S01E02.mp4",
    "Family/beach.mp4",
    "Family/2019/Ähre #1.mp4",
];

/// Each is done once, in a random order and to a random video.
const CHANGES: [&str; 16] = [
    "video edit ID --title a/b:<c>",
    "video edit ID --title a/b:<c> --description <&>",
    "video edit ID --tag place=Rome --tag best",
    "video edit ID --genre Drama --actor Ana=Herself --rating 7.5 --age-rating PG-13",
    "video date ID --set 1987-06",
    "video mark ID intro --from 1s --to 4s",
    "video viewers ID ben --yes",
    "video owner ID ana",
    "video watched ID",
    "track add ID videos/more/words.de.srt",
    "track add ID poster.png",
    "playlist add Best ID",
    "playlist add Best ID",
    "playlist create Hidden ID --private",
    "folder viewers Family ana,ben --yes",
    "upload videos/Family/beach.mp4 --title Twice --on-duplicate new",
];

/// The keys of a video that differ from library to library.
const STORAGE_KEYS: [&str; 3] = ["revision", "asset", "redundancy"];

fn library_with_accounts() -> Library {
    let library = Library::start(&[]);
    must(library.admin(), "user add ana --role uploader");
    must(library.admin(), "user add ben");
    library
}

fn fill(admin: &Tools, rng: &mut Rng) {
    upload(admin, &FILES);
    write(admin, "more/words.de.srt", SUBTITLES);
    ffmpeg(&[
        "-f",
        "lavfi",
        "-i",
        "testsrc=s=64x96",
        "-frames:v",
        "1",
        &admin.home().join("poster.png").display().to_string(),
    ]);
    must(admin, "playlist create Best");

    let ids = column(&admin.ls(&["--sort", "title"]), "id");
    let mut changes = CHANGES.to_vec();
    while !changes.is_empty() {
        let change = changes.swap_remove(rng.index(changes.len()));
        must(admin, &change.replace("ID", &ids[rng.index(ids.len())]));
    }
}

/// Returns all that the library shows of its videos and playlists, but for where and when they were stored.
fn contents(admin: &Tools) -> Vec<Value> {
    let mut ids = column(&admin.ls(&[]), "id");
    ids.sort();

    let videos = ids.iter().map(|id| {
        let mut video = admin.show(id);
        let tracks = video["tracks"].as_array().into_iter().flatten();
        let kept = tracks.filter(|track| ["subtitle", "poster"].contains(&text(&track["kind"])));
        let mut kept =
            Vec::from_iter(kept.map(|track| {
                format!("{} {} {}", track["name"], track["language"], track["bytes"])
            }));
        kept.sort();
        video["tracks"] = json!(kept);

        for key in STORAGE_KEYS {
            video[key] = Value::Null;
        }
        video
    });
    let playlists = ["Best", "Hidden"]
        .map(|name| json!(column(&admin.items(&["playlist", "show", name]), "id")));
    let viewers = admin
        .items(&["playlist", "ls"])
        .into_iter()
        .map(|list| json!([list["name"], list["viewers"]]));
    videos.chain(playlists).chain(viewers).collect()
}

#[test]
fn an_export_of_a_library_of_its_backup_or_of_its_disks_gives_the_same_library() {
    let old = library_with_accounts();
    let admin = old.admin();
    fill(admin, &mut Rng::seeded(SEED));
    let mut expected = contents(admin);
    let link = Issued::by(admin, &["share", "Twice"]);

    must(admin, "export direct");
    vsctl(admin, "export direct").ok().says(&["5 present"]);
    must(admin, "backup create backup");
    must(admin, "backup extract backup --to extracted --export");

    extract(&[old.node.data_dir().join("chunks")], &admin.home().join("from-disks"), &[]).ok();

    for name in ["direct", "extracted", "from-disks"] {
        let folder = admin.home().join(name);
        assert_eq!(fs::metadata(&folder).expect("it exists").permissions().mode() & 0o777, 0o700);
        admin.shell(&format!("cd {name} && sha256sum --check --strict SHA256SUMS")).ok();
        admin.shell(&format!("grep -rF -e argon2 -e {} {name}", &link.path()[3..])).exits(1);

        // A backup and the disks are read without an account, so they mark nothing as watched.
        if name != "direct" {
            expected
                .iter_mut()
                .filter_map(|video| video.get_mut("watched"))
                .for_each(|watched| *watched = json!(false));
        }

        let new = library_with_accounts();
        for _ in 0..2 {
            must(new.admin(), &format!("upload -r {}", folder.display()));
            assert_eq!(contents(new.admin()), expected, "{name}");
        }
    }
}

#[test]
fn an_exported_video_of_another_account_is_recognised_by_its_id() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let ana = library.add_user("ana", "uploader");
    upload(admin, &["Lake.mp4"]);
    must(admin, "export saved");
    let read_back = format!("upload -r {}", admin.home().join("saved").display());

    vsctl(&ana, &read_back).ok().says(&["already has this content", "was not verified"]);
    vsctl(&ana, &format!("{read_back} --verify")).ok().says(&["verified the library's copy"]);

    assert_eq!(admin.ls(&[]).len(), 1);
}

#[test]
fn a_second_video_of_a_file_gets_its_own_subtitles_back() {
    let [old, new] = [(); 2].map(|()| Node::start(&[]));
    let tools = old.tools();

    // So many lie between the two that the first is stored when the second begins.
    upload(tools, &["Alps.mp4", "b.mp4", "c.mp4", "d.mp4", "e.mp4"]);
    must(tools, "upload videos/Alps.mp4 --title Twice --on-duplicate new");
    fs::write(tools.home().join("words.de.srt"), SUBTITLES).expect("it is written");
    must(tools, "track add Twice words.de.srt");
    must(tools, "export saved");

    must(new.tools(), &format!("upload -r {}", tools.home().join("saved").display()));
    let has_subtitles = |title| new.tools().show(title)["tracks"].to_string().contains("subtitle");
    assert_eq!(["Alps", "Twice"].map(has_subtitles), [false, true]);
}

/// Begins an upload that names a video and offers its hash, and returns the video of the answer.
fn answer_to_exported_id(library: &Library, caller: &Tools, upload: &str, video: &Value) -> String {
    let sha256: Hash = text(&video["sha256"]).parse().expect("it is a hash");
    let mut request = tonic::Request::new(v1::BeginRequest {
        upload: upload.to_owned(),
        file_name: "copy.mp4".to_owned(),
        sha256: sha256.0.to_vec(),
        on_duplicate: v1::OnDuplicate::Leave.into(),
        same_as: text(&video["id"]).to_owned(),
        ..v1::BeginRequest::default()
    });
    let bearer = format!("Bearer {}", token_of(caller)).parse().expect("it is ASCII");
    request.metadata_mut().insert("authorization", bearer);

    let endpoint =
        Endpoint::from_shared(format!("http://{}", library.tunnel.addr())).expect("it is a URL");
    let begin = async { UploadClient::new(endpoint.connect_lazy()).begin(request).await };
    let response = library.tunnel.block_on(begin).expect("the upload begins");
    response.into_inner().session.unwrap_or_default().video
}

#[test]
fn an_exported_id_does_not_reveal_a_hidden_video() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let ana = library.add_user("ana", "uploader");
    upload(admin, &["Lake.mp4"]);
    let video = admin.show("Lake");
    let first = "00000000-0000-4000-8000-000000000001";
    let second = "00000000-0000-4000-8000-000000000002";
    assert_eq!(answer_to_exported_id(&library, &ana, first, &video), text(&video["id"]));

    must(admin, "video viewers Lake --nobody");

    assert_eq!(answer_to_exported_id(&library, &ana, second, &video), "");
}

fn edit_json(file: &Path, key: &str, value: Value) {
    let mut video: Value =
        serde_json::from_slice(&fs::read(file).expect("it is readable")).expect("it is JSON");
    video[key] = value;
    fs::write(file, video.to_string()).expect("the file is written");
}

#[test]
fn an_export_shows_no_video_to_more_people_and_reads_no_other_file() {
    let old = library_with_accounts();
    let admin = old.admin();
    upload(admin, &["diary.mp4", "talk.mp4"]);
    must(admin, "video viewers diary ben");
    must(admin, "video owner diary ana");
    must(admin, "export out");
    let folder = admin.home().join("out");
    let read_back = format!("upload --continue-on-error -r {}", folder.display());

    let without_accounts = Node::start(&[]);
    vsctl(without_accounts.tools(), &format!("export {}", folder.display()))
        .exits(6)
        .says(&["another library"]);
    vsctl(without_accounts.tools(), &read_back).exits(9).says(&["has no accounts"]);
    assert_eq!(titles(without_accounts.tools(), &[]), ["talk"]);

    let without_ben = Library::start(&[]);
    let cleo = without_ben.add_user("cleo", "uploader");
    vsctl(&cleo, &read_back).ok().says(&["no account or group ben"]);
    let diary = cleo.show("diary");
    assert_eq!(json!([diary["owner"], diary["viewers"]]), json!(["cleo", []]));

    let file = folder.join("diary.mp4.v-stack.json");
    edit_json(&file, "viewers", Value::Null);
    edit_json(&file, "own_viewers", Value::Null);
    must(admin, &read_back);
    assert_eq!(admin.ls(&[]).len(), 2);
    assert_eq!(admin.show("diary")["viewers"], json!(["ben"]));

    edit_json(
        &file,
        "sidecars",
        json!([{ "file": "../secret.srt", "sha256": "", "track": "s0", "language": "", "details": {} }]),
    );
    vsctl(admin, &read_back).exits(9).says(&["not next to the video"]);
}

#[test]
fn an_export_that_is_stale_or_incomplete_neither_opens_a_video_nor_succeeds() {
    let old = library_with_accounts();
    let admin = old.admin();
    upload(admin, &["Family/diary.mp4", "Family/talk.mp4"]);
    write(admin, "more/words.de.srt", SUBTITLES);
    must(admin, "track add talk videos/more/words.de.srt");
    must(admin, "export out");
    let family = admin.home().join("out/Family");

    // A file in the way of its new folder keeps the video from being written again.
    must(admin, "video viewers diary ben");
    must(admin, "mv diary Secret");
    fs::write(admin.home().join("out/Secret"), "").expect("the file is written");
    vsctl(admin, "export out").exits(9);

    let new = library_with_accounts();
    let from_inside = format!("cd {} && vsctl upload -r . --continue-on-error", family.display());
    fs::remove_file(family.join("talk.de.vtt")).expect("the subtitles were exported");
    new.admin().shell(&from_inside).exits(9).says(&["not all of its subtitles"]);
    assert_eq!(new.admin().show("diary")["viewers"], json!([]));
    new.admin().shell(&from_inside).exits(9).says(&["is not complete"]);
}

/// Runs `vsctl` so that it finds only the programs in this folder.
fn vsctl_with_path(tools: &Tools, programs: &Path, line: &str) -> Output {
    program::run(tools.command("vsctl").args(line.split(' ')).env("PATH", programs))
}

#[test]
fn an_export_that_lacked_ffmpeg_or_was_killed_is_incomplete_until_it_is_run_again() {
    let old = Node::start(&[]);
    let tools = old.tools();
    upload(tools, &["talk.mp4"]);
    let tracks_only = tools.home().join("tracks-only.mp4").display().to_string();
    ffmpeg(&["-f", "lavfi", "-i", "testsrc=s=64x96:d=1", "-pix_fmt", "yuv420p", &tracks_only]);
    must(tools, "upload tracks-only.mp4 --keep-original=false");
    must(tools, "backup create backup");

    let extract = "backup extract backup --to extracted --export";
    let programs = tools.home().join("bin");
    fs::create_dir(&programs).expect("the folder is created");
    vsctl_with_path(tools, &programs, extract).exits(9).says(&["requires ffmpeg"]);

    // Only the second video needs ffmpeg, so the fake ffmpeg kills the export after the first.
    let fake_ffmpeg = programs.join("ffmpeg");
    fs::write(&fake_ffmpeg, "#!/bin/sh\nkill -9 $PPID\n").expect("the script is written");
    fs::set_permissions(&fake_ffmpeg, fs::Permissions::from_mode(0o755)).expect("the mode is set");
    vsctl_with_path(tools, &programs, "export killed").exits(137);

    for (name, command) in [("extracted", extract), ("killed", "export killed")] {
        let new = Node::start(&[]);
        let read_back = format!("upload -r {}", tools.home().join(name).display());
        vsctl(new.tools(), &read_back).exits(9).says(&["is not complete"]);
        assert_eq!(titles(new.tools(), &[]), ["talk"], "{name}");

        must(tools, command);
        must(new.tools(), &read_back);
        assert_eq!(titles(new.tools(), &["--sort", "title"]), ["talk", "tracks-only"], "{name}");
    }
}
