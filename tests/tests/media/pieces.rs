//! Renditions that are played before they are finished (ENC-1).

use std::{f64::consts::TAU, fs, path::Path, thread};

use vs_tests::{
    Cluster, Node, http,
    line::{must, vsctl},
    media::ffmpeg::{assert_indexed, ffmpeg},
    storage::{await_layout_after, await_rebalanced, jobs, layout},
    wait::{poll_slowly, wait_for, wait_for_none},
};

use super::encoding::{
    Gate, HEVC, assert_follows_source, assert_verify_and_fsck_pass, await_done, await_job,
    generate, get, get_text, offered, served, urls,
};

const ONLY_WATCHED: (&str, &str) = ("renditions.background", "off");
const X264_PIECES: &str = "vsd_encode_pieces_total{encoder=\"x264\"}";

/// Uploads HEVC without audio, which has a keyframe and so a piece every 4 s.
fn upload_hevc(node: &Node, seconds: u32, redundancy: &str) -> (String, Vec<String>) {
    let args = format!("-an -t {seconds} {HEVC}:keyint=8:open-gop=0:scenecut=0");
    let id = node
        .tools()
        .upload(&generate(node, "hevc.mp4", "128x72:r=2", &args), &["--redundancy", redundancy])
        .id;
    let pieces = urls(node, &id, "72p").split_off(1);
    (id, pieces)
}

fn status_of(node: &Node, id: &str, file: &str) -> u16 {
    http::get(node.addr(), &format!("/videos/{id}/{file}")).expect("the node answers").status
}

/// What ffmpeg decodes a file to.
fn decoded(path: &Path, format: &str) -> Vec<u8> {
    let raw = path.with_extension("raw");
    let args = format!("-i {} {format} {}", path.display(), raw.display());
    ffmpeg(&Vec::from_iter(args.split(' ')));
    fs::read(raw).expect("ffmpeg has written it")
}

/// The largest mean difference of brightness between two pictures that belong together.
fn worst_picture_error(source: &Path, made: &Path) -> usize {
    const PIXELS: usize = 128 * 72;
    let [source, made] =
        [source, made].map(|path| decoded(path, "-fps_mode passthrough -pix_fmt gray -f rawvideo"));
    assert_eq!(source.len(), made.len());

    let errors: Vec<_> = source.iter().zip(made).map(|(a, b)| usize::from(a.abs_diff(b))).collect();
    errors
        .chunks(PIXELS)
        .map(|picture| picture.iter().sum::<usize>() / PIXELS)
        .max()
        .expect("it has pictures")
}

/// How far a sample is at most from one steady tone of 440 Hz, as a part of its amplitude. A shift by one
/// sample at a join gives 0.06.
fn worst_tone_error(path: &Path) -> f64 {
    const RATE: u16 = 48_000;
    let bytes = decoded(path, "-ac 1 -f f64le");
    let all: Vec<_> = bytes.as_chunks().0.iter().copied().map(f64::from_le_bytes).collect();
    let samples = &all[RATE.into()..all.len() - usize::from(RATE)];

    let angles = || (0..).map(|at: u32| TAU * 440.0 * f64::from(at) / f64::from(RATE));
    let part_of = |wave: fn(f64) -> f64| {
        let products = samples
            .iter()
            .zip(angles())
            .take(RATE.into())
            .map(|(sample, angle)| sample * wave(angle));
        2.0 * products.sum::<f64>() / f64::from(RATE)
    };
    let sine = part_of(f64::sin);
    let cosine = part_of(f64::cos);

    let error =
        |(sample, angle): (&f64, f64)| (sample - sine * angle.sin() - cosine * angle.cos()).abs();
    samples.iter().zip(angles()).map(error).fold(0.0, f64::max) / sine.hypot(cosine)
}

#[test]
fn pieces_of_separate_runs_join_exactly_and_keep_their_urls_when_they_become_a_track() {
    let node = Node::start(&[]);
    let tools = node.tools();
    tools.configure(&[ONLY_WATCHED]);
    // The GOPs are open, the frame rate varies, and one picture stands for 3 s.
    let args = format!(
        "-t 22 -c:a ac3 -vf select='mod(n+1,7)*not(between(t,9,12))' -fps_mode vfr \
         {HEVC}:keyint=38:open-gop=1:scenecut=0"
    );
    let id = &tools.upload(&generate(&node, "open.mkv", "128x72:r=10", &args), &[]).id;

    assert_eq!(offered(&node, id, "master.m3u8"), "a0-aac 72p");
    assert_eq!(offered(&node, id, "all.m3u8"), "a0 a0-aac v0 72p v0 72p");
    assert!(get_text(&node, id, "manifest.mpd").contains("id=\"72p\""));
    let codecs = || {
        Vec::from_iter(
            get_text(&node, id, "all.m3u8")
                .split('"')
                .filter(|text| text.contains("vc1."))
                .map(str::to_owned),
        )
    };
    let announced = codecs();
    assert!(
        announced[0].starts_with("hvc1.1.6.") && announced[0].ends_with(",ac-3"),
        "{announced:?}"
    );

    // Backwards, each piece has a run of its own.
    let files = [urls(&node, id, "72p"), urls(&node, id, "a0-aac")].concat();
    let fetch = || Vec::from_iter(files.iter().rev().map(|file| get(&node, id, file)));
    get(&node, id, &files[files.len() - 1]);
    let shown = tools.show(id);
    let tracks = format!("{} {}", shown["tracks"], shown["hidden_tracks"]);
    assert!(!tracks.contains("a0-aac"), "{shown}");
    assert!(
        shown["note"].as_str().is_some_and(|note| note.contains("% of a0-aac is encoded")),
        "{shown}"
    );
    assert_eq!(jobs(tools, "encode"), Some(vec![]));
    let unfinished = fetch();

    await_done(tools, 2);
    assert_eq!([urls(&node, id, "72p"), urls(&node, id, "a0-aac")].concat(), files);
    assert!(fetch() == unfinished);
    assert_eq!(codecs(), announced);

    assert_follows_source(&node, id, "72p");
    let _ = assert_indexed(tools, id, "72p");
    let picture_error = worst_picture_error(&served(&node, id, "v0"), &served(&node, id, "72p"));
    let tone_error = worst_tone_error(&served(&node, id, "a0-aac"));
    assert!(picture_error <= 3 && tone_error < 0.02, "{picture_error} {tone_error}");

    must(tools, &format!("track rm {id} 72p"));
    assert_eq!(status_of(&node, id, &files[1]), 404, "other bytes need another URL");
}

#[test]
fn a_viewer_comes_before_five_runs_and_no_piece_is_made_twice() {
    let gate = Gate::holding();
    let mut node = Node::start(&[&gate.setting(), "worker.jobs=5"]);
    let (id, pieces) = &upload_hevc(&node, 200, "auto");
    let job = await_job(node.tools(), "running");
    wait_for("five runs to hold their eighth piece", || {
        (node.metrics()[X264_PIECES] >= 35.0).then_some(())
    });
    assert_eq!(
        ["vsd_encode_runs", "vsd_encode_backlog_seconds"].map(|name| node.metrics()[name]),
        [5.0, 60.0]
    );
    assert_ne!(
        vsctl(node.tools(), &format!("track rm {id} 72p")).code,
        0,
        "its job would make it again"
    );

    // No run ever ends, so this is answered only if one gives way.
    let late = get(&node, id, &pieces[47]);

    must(node.tools(), &format!("job pause {job}"));
    thread::scope(|scope| {
        let waiting =
            Vec::from_iter((0..17).map(|_| scope.spawn(|| status_of(&node, id, &pieces[49]))));
        wait_for("one to be refused", || waiting.iter().any(|it| it.is_finished()).then_some(()));
        gate.set("pass");

        let mut answers = Vec::from_iter(waiting.into_iter().flat_map(|it| it.join()));
        answers.sort_unstable();
        assert_eq!(answers, [vec![200; 16], vec![429]].concat());
    });

    // The run of the piece between the two may have given way too.
    get(&node, id, &pieces[48]);

    // A run stores its last piece after its ffmpeg has ended.
    wait_for("the runs to end", || (node.metrics()["vsd_encode_runs"] == 0.0).then_some(()));
    wait_for_none(|| node.children());
    node.kill();
    node.restart();
    must(node.tools(), &format!("job resume {job}"));
    await_done(node.tools(), 1);
    assert_eq!(node.metrics()[X264_PIECES], 50.0 - 35.0 - 3.0);
    assert!(get(&node, id, &pieces[47]) == late);
}

#[test]
fn a_seek_takes_the_only_slot_from_a_run_that_is_far_behind() {
    let never_ending = r#"#!/bin/sh
        case "$*" in *first_pts=0,* | *trim=start=0us*libx264*) exec sleep 600;; *) exec ffmpeg "$@";; esac"#;
    let gate = Gate::new(never_ending, "");
    let node = Node::start(&[&gate.setting(), "worker.jobs=1"]);
    let file = generate(&node, "hevc.mp4", "128x72:r=2", &format!("-t 20 -c:a ac3 {HEVC}"));
    let id = &node.tools().upload(&file, &[]).id;

    for track in ["a0-aac", "72p"] {
        wait_for("both runs", || (node.metrics()["vsd_encode_runs"] == 2.0).then_some(()));
        get(&node, id, &urls(&node, id, track)[4]);
    }
}

#[test]
fn workers_share_a_video_and_its_stored_pieces_play_without_a_quorum() {
    let gate = Gate::holding();
    let mut cluster = Cluster::start(3, &[&gate.setting(), "worker.jobs=1"]);
    // It is so long that each first run has all of its eight pieces.
    let (id, pieces) = &upload_hevc(cluster.node(0), 240, "replicate:3");
    let made_by = |cluster: &Cluster, at| cluster.node(at).metrics()[X264_PIECES];
    for at in cluster.all() {
        wait_for("each worker to hold a run", || (made_by(&cluster, at) >= 7.0).then_some(()));
    }
    let first = get(cluster.node(0), id, &pieces[0]);

    cluster.kill_all(&[1, 2]);
    assert_eq!(status_of(cluster.node(0), id, &pieces[7]), 503);
    assert_eq!(offered(cluster.node(0), id, "master.m3u8"), "72p");
    assert!(get(cluster.node(0), id, &pieces[0]) == first);

    gate.set("pass");
    cluster.restart(1);
    await_done(cluster.tools(0), 1);
    let made_by_survivors = made_by(&cluster, 0) + made_by(&cluster, 1);
    assert_eq!(
        made_by_survivors,
        60.0 - 2.0 * 7.0,
        "the killed workers cost only their open pieces"
    );
}

#[test]
#[ignore = "a change of scheme waits 15 s for the viewer, on six nodes"]
fn a_draft_grows_through_another_scheme_a_new_layout_and_new_tracks() {
    let mut cluster = Cluster::start(5, &[]);
    let tools = cluster.any_node();
    tools.configure(&[ONLY_WATCHED, ("drop.delay", "1s")]);
    let (id, pieces) = &upload_hevc(cluster.node(0), 28, "replicate:1");
    let fetch_from = |cluster: &Cluster, first: usize| {
        Vec::from_iter(pieces[first..].iter().rev().map(|piece| get(cluster.node(0), id, piece)))
    };

    let replicated = fetch_from(&cluster, 5);
    must(&tools, &format!("redundancy set {id} erasure --yes"));
    poll_slowly("erasure coding", || {
        tools.show(id)["scheme"].as_str()?.contains("erasure").then_some(())
    });
    let coded = fetch_from(&cluster, 3);
    assert!(coded.starts_with(&replicated));

    let epoch = layout(&tools).epoch.0;
    cluster.add();
    await_rebalanced(&tools, await_layout_after(&tools, epoch).epoch.0);
    must(&tools, &format!("video reprocess {id}"));
    cluster.kill_all(&[3, 4]);
    assert!(fetch_from(&cluster, 3) == coded);

    cluster.restart_all(&[3, 4]);
    tools.await_available();
    assert!(fetch_from(&cluster, 0).starts_with(&coded));
    await_done(&tools, 1);
    assert_follows_source(cluster.node(5), id, "72p");
    assert_verify_and_fsck_pass(&mut cluster);
}

#[test]
fn the_ladder_is_offered_where_it_saves_bandwidth_and_displaces_no_full_size() {
    let node = Node::start(&[]);
    let tools = node.tools();
    tools.configure(&[ONLY_WATCHED, ("renditions.ladder", "on")]);
    let upload = |name: &str, size: &str, codec: &str| {
        tools.upload(&generate(&node, name, size, &format!("-an -t 9 {codec}")), &[]).id
    };
    // The order and the quick renditions depend on the speed of the machine.
    let sizes = |id: &str| {
        let names = offered(&node, id, "master.m3u8");
        let mut names = Vec::from_iter(names.split(' ').filter(|name| !name.ends_with("quick")));
        names.sort_unstable();
        names.join(" ")
    };

    let at_800_kbps =
        "-c:v libx264 -preset ultrafast -b:v 800k -maxrate 800k -bufsize 800k -nal-hrd cbr";
    let h264 = &upload("h264.mkv", "854x480:r=1", at_800_kbps);
    let hevc = &upload("hevc.mkv", "704x396:r=1", &format!("{HEVC}:keyint=4:open-gop=0"));
    assert_eq!([sizes(h264), sizes(hevc)], ["360p v0", "360p 396p"]);
    assert_eq!(node.metrics()[X264_PIECES], 0.0);

    for url in urls(&node, hevc, "360p") {
        get(&node, hevc, &url);
    }
    wait_for("a track", || tools.show(hevc)["tracks"].to_string().contains("360p").then_some(()));
    tools.configure(&[("renditions.ladder", "off")]);
    assert_eq!([sizes(h264), sizes(hevc)], ["v0", "360p 396p"]);
}

#[test]
fn sizes_for_slow_networks_need_no_setting_and_end_with_an_explicit_off() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let at_800_kbps = "-an -t 9 -c:v libx264 -preset ultrafast -b:v 800k -maxrate 800k -bufsize 800k -nal-hrd cbr";
    let [watched, other] = ["854x480:r=1", "856x480:r=1"].map(|size| {
        tools.upload(&generate(&node, &format!("{}.mkv", &size[..3]), size, at_800_kbps), &[]).id
    });
    let status_of = |id: &str, file: &str| {
        http::get(node.addr(), &format!("/videos/{id}/{file}")).map(|answer| answer.status)
    };
    let init_of = |id: &str| {
        let playlist =
            http::get(node.addr(), &format!("/videos/{id}/small.m3u8")).expect("an answer").text();
        playlist.lines().last().expect("a variant").replace("index.m3u8", "init.mp4")
    };

    assert_eq!(offered(&node, &watched, "small.m3u8"), "480p-quick 360p-quick");
    assert_eq!(status_of(&watched, &init_of(&watched)), Some(200));
    assert_eq!(offered(&node, &watched, "master.m3u8"), "v0");

    let init = init_of(&other);
    tools.configure(&[("renditions.ladder", "off")]);
    assert_eq!([status_of(&other, "small.m3u8"), status_of(&other, &init)], [Some(404); 2]);
}
