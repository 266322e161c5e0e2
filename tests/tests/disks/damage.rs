//! The only copy of a video is damaged.

use std::fs;

use nix::sys::signal::Signal;
use tonic::{Request, metadata::AsciiMetadataValue, transport::Endpoint};
use vs_tests::{
    Node, Tools,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    program,
    s3::S3,
    secured::{Library, token_of},
    storage::{Video, flip_bit},
    wait::poll_slowly,
};
use vs_wire::v1::{self, upload_client::UploadClient};

use crate::recovery::support::{damage, doctor_check, store};

/// Flips a bit in the last chunk of a video's picture, which nobody reads yet. Returns its length.
fn rot(node: &Node, id: &str) -> u64 {
    let chunks = node.tools().items(&["chunk", "ls", id]);
    let chunk = chunks.iter().rfind(|chunk| chunk["track"] == "v0").expect("it has a picture");
    flip_bit(node, chunk).expect("the bit is flipped");
    chunk["bytes"].as_u64().expect("it has a length")
}

#[test]
fn the_scheduled_backup_heals_only_what_is_damaged() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    let [kept, purged] = [1, 2].map(|number| store(tools, number));
    let backup = node.work_dir().join("backup").display().to_string();
    vsctl(tools, &format!("backup schedule {backup}")).ok().says(&["on the same disk"]);
    poll_slowly("the first run", || {
        (doctor_check(tools, "backup-disk")["status"] == "warning").then_some(())
    });
    must(tools, &format!("purge --yes {}", purged.id));
    must(tools, &format!("rename {} Newer", kept.id));

    // A disk that is only absent may still have the chunks.
    let own = format!("storage.dirs={}", node.data_dir().join("chunks").display());
    node.kill();
    node.add_setting(&format!("{own},{}", node.work_dir().join("unmounted").display()));
    node.restart();
    damage(&node, &kept.id, &["v0"]);
    poll_slowly("a run by hand", || {
        vsctl(tools, &format!("backup create {backup} --heal"))
            .err
            .contains("cannot heal videos while")
            .then_some(())
    });

    node.stop(Signal::SIGTERM);
    node.add_setting(&own);
    node.restart();
    poll_slowly("the healing", || (tools.show(&kept.id)["status"] == "ready").then_some(()));
    kept.assert_downloads(tools, &[]);
    assert_eq!(doctor_check(tools, "damaged-copies")["status"], "ok");
    assert_eq!(Vec::from_iter(tools.ls(&[]).iter().map(|video| text(&video["title"]))), ["Newer"]);
}

#[test]
fn a_backup_heals_a_video_in_the_trash_and_leaves_it_there() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let video = store(tools, 1);
    must(tools, "backup create backup");
    damage(&node, &video.id, &["v0"]);
    must(tools, &format!("rm {}", video.id));

    poll_slowly("the healing", || {
        vsctl(tools, "backup create backup --heal");
        (doctor_check(tools, "damaged-copies")["status"] == "ok").then_some(())
    });
    assert_eq!(tools.show(&video.id)["status"], "trashed");
    must(tools, &format!("video restore {}", video.id));
    video.assert_downloads(tools, &[]);
}

/// Tries to repair a video with bytes that are not its own, which no command does.
fn refusal_of_other_bytes(library: &Library, tools: &Tools, video: &str) -> String {
    let bearer: AsciiMetadataValue =
        format!("Bearer {}", token_of(tools)).parse().expect("it is ASCII");
    let log_in = move |mut request: Request<()>| {
        request.metadata_mut().insert("authorization", bearer.clone());
        Ok(request)
    };
    let endpoint =
        Endpoint::from_shared(format!("http://{}", library.tunnel.addr())).expect("it is a URL");

    // Any UUID will do as the id of the upload.
    let id = || video.to_owned();
    let begin = v1::BeginRequest {
        upload: id(),
        repairs: id(),
        file_name: "other.mp4".into(),
        size: 1,
        ..Default::default()
    };
    let append = v1::AppendRequest {
        upload: id(),
        offset: 0,
        data: b"x".as_slice().into(),
        ..Default::default()
    };
    let finish = v1::FinishRequest { upload: id(), size: 1, ..Default::default() };

    let finished = library.tunnel.block_on(async {
        let mut client = UploadClient::with_interceptor(endpoint.connect_lazy(), log_in);
        client.begin(begin).await?;
        let mut answers = client.append(tokio_stream::once(append)).await?.into_inner();
        while answers.message().await?.is_some() {}
        client.finish(finish).await
    });
    vs_wire::failure_from_status(&finished.expect_err("it is refused")).to_string()
}

#[test]
fn the_watcher_repairs_a_video_whose_file_it_has() {
    let library = Library::start(&[]);
    let tools = &library.add_user("uploader", "uploader");
    let folder = tools.home().join("videos");
    fs::create_dir(&folder).expect("the folder is created");
    let file = numbered(Clip::Short, 1, &folder);
    let watch_until = |words: &str, log: &str| {
        let line =
            format!("exec vsctl -e {} upload -r videos --watch >{log} 2>&1", tools.endpoint());
        let watcher = program::start(&mut tools.shell_command(&line), None);
        poll_slowly(words, || {
            fs::read_to_string(tools.home().join(log)).ok()?.contains(words).then_some(())
        });
        watcher.kill();
    };

    watch_until("✓", "first.log");
    let video = Video::load(tools, text(&tools.ls(&[])[0]["id"]).to_owned(), &file);
    damage(&library.node, &video.id, &["v0"]);

    let stranger = library.add_user("stranger", "uploader");
    assert!(refusal_of_other_bytes(&library, &stranger, &video.id).contains("permission denied"));
    assert!(
        refusal_of_other_bytes(&library, tools, &video.id).contains("only an operator may repair")
    );

    watch_until("repaired its damaged video", "second.log");
    video.assert_downloads(tools, &[]);
    assert_eq!(tools.ls(&[]).len(), 1);
}

#[test]
fn a_copy_is_read_before_it_counts_as_a_duplicate() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let video = store(tools, 1);

    rot(&node, &video.id);
    assert_eq!(tools.upload(&video.path, &["--no-resume"]).report["deduplicated"], false);
    video.assert_downloads(tools, &[]);
    assert_eq!(tools.upload(&video.path, &["--no-resume"]).report["deduplicated"], true);

    // It was read a moment ago, and now the whole disk has gone bad.
    for chunk in
        tools.items(&["chunk", "ls", &video.id]).iter().filter(|chunk| chunk["state"] == "stored")
    {
        flip_bit(&node, chunk).expect("the bit is flipped");
    }
    assert_eq!(tools.upload(&video.path, &["--no-resume"]).report["deduplicated"], false);
    video.assert_downloads(tools, &[]);
}

#[test]
fn what_is_left_is_salvaged_under_another_name() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let video = store(tools, 1);
    let at = |name: &str| node.work_dir().join(name);
    let lost_bytes = rot(&node, &video.id);

    let download = format!("download {} {}", video.id, at("film.mp4").display());
    vsctl(tools, &download).exits(8).says(&["--salvage"]);
    vsctl(tools, &format!("{download} --salvage"))
        .exits(8)
        .says(&["bytes between offsets", "00:00:10 to 00:00:12"]);
    assert!(!at("film.mp4").exists());

    let whole = fs::read(&video.path).expect("the file is read");
    let salvaged = fs::read(at("film.salvaged.mp4")).expect("the file is read");
    let differing: Vec<_> =
        salvaged.iter().zip(&whole).filter(|(left, right)| left != right).collect();
    assert_eq!(salvaged.len(), whole.len());
    assert!(
        (1..=lost_bytes).contains(&(differing.len() as u64))
            && differing.iter().all(|(left, _)| **left == 0)
    );

    poll_slowly("the mark of damage", || {
        (tools.show(&video.id)["status"] == "damaged").then_some(())
    });
    let Some(s3) = S3::start() else { return };
    for (name, place) in [
        ("folder", at("backup").display().to_string()),
        ("bucket", format!("s3://films/backup {}", s3.flags())),
    ] {
        for _ in 0..2 {
            vsctl(tools, &format!("backup create {place} --heal"))
                .exits_nonzero()
                .says(&["the readable parts"]);
        }
        vsctl(tools, &format!("backup extract {place} --to {}", at(name).display()))
            .exits_nonzero()
            .says(&["has zeros"]);

        let mut files =
            fs::read_dir(at(name)).expect("the folder is read").flatten().map(|file| file.path());
        let extracted = files
            .find(|path| path.to_string_lossy().contains(".salvaged."))
            .expect("it is extracted");
        assert!(fs::read(extracted).is_ok_and(|bytes| bytes == salvaged));
    }
    assert_eq!(tools.show(&video.id)["status"], "damaged");
}
