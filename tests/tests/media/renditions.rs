//! Renditions and other tracks that are added to a playable video, and the jobs that make them.

use std::{fs, thread};

use serde_json::{Value, json};
use vs_tests::{
    Cluster, Node,
    line::{must, vsctl},
    media::ffmpeg::{assert_indexed, streams},
    storage::{Video, await_chunk_count, await_healthy, data_chunks, jobs},
    wait::{poll_slowly, wait_for_none},
};

use super::encoding::{
    Gate, H264, assert_follows_source, assert_verify_and_fsck_pass, await_done, await_job,
    generate, get, get_text, key_times, offered, served, source_video, urls,
};

#[test]
fn the_ladder_has_the_times_and_keys_of_its_source_and_is_never_above_it() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let wide = generate(&node, "wide.mp4", "1920x1080:r=4", &format!("-t 1 {H264}"));
    // the frame rate varies, and two keyframes are 8 s apart
    let args = format!(
        "-t 14 {H264} -vf select='mod(n+1,7)' -fps_mode vfr -force_key_frames 0,2,4.4,12.4"
    );
    let upright = generate(&node, "upright.mkv", "480x854:r=5000/1001", &args);
    let [wide, upright] =
        [wide, upright].map(|path| tools.upload(&path, &["--renditions", "auto"]).id);
    await_done(tools, 2);

    assert_eq!(offered(&node, &wide, "master.m3u8"), "a0 v0 1080p 720p 480p 360p");
    assert_eq!(offered(&node, &upright, "master.m3u8"), "a0 v0 480p 360p");
    for (id, track, size) in [
        (&wide, "1080p", [1920, 1080]),
        (&wide, "720p", [1280, 720]),
        (&wide, "480p", [854, 480]),
        (&wide, "360p", [640, 360]),
        (&upright, "360p", [360, 640]),
    ] {
        let stream = &streams(&served(&node, id, track))[0];
        assert_eq!(json!([stream["width"], stream["height"]]), json!(size));
    }

    assert_follows_source(&node, &wide, "360p");
    let keys = assert_follows_source(&node, &upright, "360p");
    let wanted = key_times(&served(&node, &upright, "v0"));
    assert!(
        wanted.len() == 4
            && wanted.iter().all(|at| keys.iter().any(|key| (key - at).abs() < 0.002)),
        "{keys:?} {wanted:?}"
    );
    let _ = assert_indexed(tools, &upright, "360p");

    let master = get_text(&node, &upright, "master.m3u8");
    assert_eq!(
        ["CODECS=\"avc1.", ",mp4a.40.2\""].map(|codec| master.matches(codec).count()),
        [3, 3],
        "{master}"
    );
    for list in master.lines().filter(|line| !line.starts_with('#')) {
        assert!(get_text(&node, &upright, list).contains("TARGETDURATION:8\n"), "{list}");
    }
}

#[test]
fn what_browsers_cannot_play_gets_a_rendition_by_itself() {
    let node = Node::start(&[]);
    let cases = [
        ("plain.mp4", format!("-t 2 {H264}"), "a0 v0"),
        (
            "hevc.mkv",
            "-t 3 -c:v libx265 -preset ultrafast -x265-params log-level=none".to_owned(),
            "a0 72p",
        ),
        ("ac3.mkv", format!("-t 3 {H264} -c:a ac3 -ac 6"), "a0-aac v0"),
        ("combs.mts", format!("-t 2 {H264} -vf setfield=tff -flags +ildct+ilme"), "a0 72p"),
        ("open.mp4", format!("-t 26 {H264} -x264-params open-gop=1:keyint=22:b-adapt=0"), "a0 72p"),
    ];

    let ids = cases.each_ref().map(|(name, args, _)| {
        node.tools()
            .upload(&generate(&node, name, "128x72:r=10", args), &["--renditions", "none"])
            .id
    });
    await_done(node.tools(), 4);

    for ((name, _, tracks), id) in cases.iter().zip(&ids) {
        assert_eq!(
            ["master.m3u8", "source.m3u8"].map(|list| offered(&node, id, list)),
            [tracks, "a0 v0"],
            "{name}"
        );
        let codecs: Value = tracks
            .split(' ')
            .map(|track| streams(&served(&node, id, track))[0]["codec_name"].take())
            .collect();
        assert_eq!(codecs, json!(["aac", "h264"]), "{name}");
        if tracks.ends_with("72p") {
            assert_follows_source(&node, id, "72p");
        }
    }
}

/// Adds the box of Dolby Vision 5, level 6, to HEVC in an MP4 whose `moov` is at its end.
fn mark_as_dolby_vision_5(mut file: Vec<u8>) -> Vec<u8> {
    let mut record = b"\0\0\0\x20dvcC\x01\0\x0a\x35".to_vec();
    record.resize(32, 0);

    let mut at = file.windows(4).rposition(|name| name == b"moov").expect("it has a header");
    let mut end = 0;
    for name in [b"moov", b"trak", b"mdia", b"minf", b"stbl", b"stsd", b"hvc1"] {
        at += file[at..].windows(4).position(|it| it == name).expect("it has the box");
        let length = u32::from_be_bytes(*file[..at].last_chunk().expect("a length precedes it"));
        file[at - 4..at].copy_from_slice(&(length + 32).to_be_bytes());
        end = at - 4 + length as usize;
    }
    file.splice(end..end, record);
    file
}

#[test]
fn dolby_vision_5_is_named_in_the_playlist_and_warned_of() {
    let node = Node::start(&[]);
    let hevc = "-t 1 -c:v libx265 -preset ultrafast -x265-params log-level=none -tag:v hvc1";
    let path = generate(&node, "dolby.mp4", "128x72:r=10", &format!("{hevc} -pix_fmt yuv420p10le"));
    let marked = mark_as_dolby_vision_5(fs::read(&path).expect("the file is readable"));
    fs::write(&path, marked).expect("the file is written");

    let id = node.tools().upload(&path, &[]).id;
    assert!(node.tools().show(&id)["warnings"].to_string().contains("Dolby Vision profile 5"));
    let playlist = get_text(&node, &id, "source.m3u8");
    assert!(playlist.contains("dvh1.05.06") && playlist.contains("VIDEO-RANGE=PQ"), "{playlist}");
}

#[test]
fn tracks_come_and_go_while_the_video_plays() {
    let mut cluster = Cluster::start(1, &[]);
    let node = cluster.node(0);
    let tools = cluster.tools(0);
    tools.configure(&[("drop.delay", "1s")]);
    let video = Video::store(tools, &source_video(node, 8), &[]);

    let id = &video.id;
    let old_urls = urls(node, &video.id, "v0");
    let fetch = || old_urls.iter().map(|url| get(node, id, url)).collect::<Vec<_>>();
    let before = fetch();
    fs::write(tools.home().join("film.de.srt"), "1\n00:00:01,000 --> 00:00:02,000\nHallo\n")
        .expect("it is written");

    let change = || {
        must(tools, &format!("track add {id} 360p --wait"));
        must(tools, &format!("track add {id} film.de.srt"));
        assert_eq!(offered(node, id, "master.m3u8"), "a0 s0 v0 360p");
        assert!(get_text(node, id, "master.m3u8").contains("LANGUAGE=\"de\""));
        assert!(get_text(node, id, &urls(node, id, "s0")[1]).contains("Hallo"));
        await_chunk_count(&cluster, &[0], data_chunks(&tools.show(id)));

        for refused in ["v0 --yes", "s0"] {
            assert_ne!(vsctl(tools, &format!("track rm {id} {refused}")).code, 0, "{refused}");
        }
        must(tools, &format!("track rm {id} 360p"));
        must(tools, &format!("track rm {id} s0 --yes"));
    };

    thread::scope(|scope| {
        let changing = scope.spawn(change);
        while !changing.is_finished() {
            tools.vsplay(&[id, "--headless", "--no-clock"]).ok();
            assert!(fetch() == before);
        }
    });

    assert_eq!(offered(node, id, "master.m3u8"), "a0 v0");
    await_chunk_count(&cluster, &[0], video.chunks);
    assert_eq!(tools.show(id)["logical_bytes"], video.logical_bytes);
    assert!(fetch() == before);
    video.assert_reads(tools);

    // chunks that were just collected are written again
    must(tools, &format!("track add {id} 360p --wait"));
    assert_follows_source(node, id, "360p");
    assert_verify_and_fsck_pass(&mut cluster);
}

#[test]
fn a_job_is_paused_resumed_cancelled_and_retried() {
    let gate = Gate::holding();
    let mut cluster = Cluster::start(1, &[&gate.setting()]);
    let node = cluster.node(0);
    let tools = cluster.tools(0);
    tools.configure(&[("drop.delay", "1s")]);
    let video = Video::store(tools, &source_video(node, 24), &["--renditions", "360p"]);
    let job = await_job(tools, "running");
    poll_slowly("progress", || {
        jobs(tools, "encode")?[0]["bytes_done"].as_u64().filter(|done| *done > 0)
    });
    video.assert_reads(tools);

    for (action, state) in [("pause", "paused"), ("resume", "running"), ("cancel", "cancelled")] {
        must(tools, &format!("job {action} {job} --yes"));
        await_job(tools, state);
        if state != "running" {
            wait_for_none(|| node.children());
        }
    }
    await_chunk_count(&cluster, &[0], video.chunks);

    gate.set("fail");
    must(tools, &format!("job retry {job}"));
    let job = await_job(tools, "failed");
    assert_eq!(offered(node, &video.id, "master.m3u8"), "a0 v0");

    gate.set("pass");
    must(tools, &format!("job retry {job}"));
    await_job(tools, "done");
    assert_follows_source(node, &video.id, "360p");
    assert_verify_and_fsck_pass(&mut cluster);
}

#[test]
fn another_worker_finishes_the_job_of_a_dead_one_and_its_replicas_are_handed_back() {
    let gate = Gate::holding();
    let mut cluster = Cluster::start(4, &[&gate.setting()]);
    let tools = cluster.any_node();
    let path = source_video(cluster.node(0), 40);
    let id = tools.upload(&path, &["--redundancy", "replicate:3"]).id;
    tools.configure(&[("upload.lease", "4s")]);
    must(&tools, &format!("track add {id} 480p,360p"));
    let worker = poll_slowly("a worker to make progress", || {
        let job = jobs(&tools, "encode")?.pop().filter(|job| job["bytes_done"] != 0)?;
        cluster.all().into_iter().find(|at| cluster.id(*at, 0).is_some_and(|id| job["node"] == id))
    });
    cluster.kill(worker);
    gate.set("pass");
    await_done(&tools, 1);
    let video = Video::load(&tools, id, &path);
    assert!(video.redundancy(&tools, "stand_ins") > 0, "{}", tools.show(&video.id));
    assert_follows_source(cluster.node(cluster.others(worker)[0]), &video.id, "360p");
    cluster.restart(worker);
    await_healthy(&tools, &[&video]);
    assert_follows_source(cluster.node(worker), &video.id, "480p");
    video.assert_reads(&tools);
    assert_verify_and_fsck_pass(&mut cluster);
}
