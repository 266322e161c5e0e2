//! Real media, which must play unchanged, and malformed media, which must do no harm.

use std::{
    fs,
    io::Write,
    net::TcpListener,
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
};

use serde_json::Value;
use vs_tests::{
    Node, Tools,
    media::{
        Clip, collection,
        ffmpeg::{decode, streams, subtitle},
        generated,
    },
    memory::MEMORY_BYTES_MAX,
    program::{bare, run},
    sha256,
};

/// Files that are checked at the same time.
const WORKERS: usize = 2;
/// The most disk space that malformed files may use, whatever their headers claim.
const DISK_BYTES_MAX: u64 = 512 << 20;
/// Short limits for each ffmpeg, so that a file which stalls it does not stall the test.
const LIMITS: &[&str] = &["media.stall_timeout=20s", "media.timeout=60s"];

/// Checks every file, and returns the problems.
fn check_all(files: &[PathBuf], check: impl Fn(&Path, usize) -> Vec<String> + Sync) -> Vec<String> {
    let next = AtomicUsize::new(0);
    let problems = Mutex::new(Vec::new());
    std::thread::scope(|scope| {
        for worker in 0..WORKERS {
            let next = &next;
            let problems = &problems;
            let check = &check;
            scope.spawn(move || {
                while let Some(file) = files.get(next.fetch_add(1, Ordering::SeqCst)) {
                    let name = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
                    let of_file =
                        check(file, worker).into_iter().map(|problem| format!("{name}: {problem}"));
                    problems.lock().expect("no check panicked").extend(of_file);
                }
            });
        }
    });
    let mut problems = problems.into_inner().expect("no check panicked");
    problems.sort();
    problems
}

#[test]
fn generated_videos_download_and_play_unchanged() {
    check_videos(&generated::collection(), 1);
}

#[test]
fn real_videos_download_and_play_unchanged() {
    let Some(folder) = collection::folder() else { return };
    check_videos(&folder, 10);
}

#[test]
#[ignore = "takes minutes: make long"]
fn all_real_videos_download_and_play_unchanged() {
    let Some(folder) = collection::folder() else { return };
    check_videos(&folder, 1);
}

fn check_videos(folder: &Path, every_nth: usize) {
    let files: Vec<_> = collection::files(folder, false).into_iter().step_by(every_nth).collect();
    assert!(!files.is_empty(), "the collection has videos");
    // without a worker, which would add tracks to those of the file
    let mut node = Node::start(&["node.roles=metadata,storage,uploader"]);
    let tools = node.tools().clone();
    let work_dir = node.work_dir();

    let problems = check_all(&files, |file, worker| {
        let output = tools.try_upload(file, &["--on-duplicate", "new"]);
        if output.code != 0 {
            return vec![output.to_string()];
        }
        let id = output.json_lines()[0]["video_id"].as_str().expect("the id is text").to_owned();
        let copy = work_dir.join(format!("copy-{worker}"));
        let mut problems = Vec::new();
        if tools.download(&id, &copy) != sha256(file) {
            problems.push("the download differs".to_owned());
        }

        let shown = tools.show(&id);
        for (track, stream) in tracks_of(&shown, file, &mut problems) {
            problems.extend(compare(
                &tools,
                &shown,
                &track,
                file,
                stream,
                &work_dir.join(format!("track-{worker}")),
            ));
        }
        problems
    });

    assert!(
        problems.is_empty(),
        "{} of {} files:\n{}",
        problems.len(),
        files.len(),
        problems.join("\n")
    );
    node.assert_alive();
    node.await_clean();
}

/// Each track with the number of its stream: the tracks of a kind are in the order of their
/// streams.
fn tracks_of(shown: &Value, file: &Path, problems: &mut Vec<String>) -> Vec<(Value, usize)> {
    let described = shown["source"]["streams"].as_array().cloned().unwrap_or_default();
    let probed = streams(file);
    if described.len() != probed.len() {
        problems.push(format!("{} of {} streams are described", described.len(), probed.len()));
    }

    let is_left_out = |stream: &Value| {
        stream["note"].as_str().is_some_and(|note| note.starts_with("kept in the original only"))
    };
    let mut pairs = Vec::new();
    for kind in ["video", "audio", "subtitle"] {
        let tracks =
            shown["tracks"].as_array().into_iter().flatten().filter(|track| track["kind"] == kind);
        let of_kind = described.iter().enumerate().filter(|(_, stream)| {
            stream["kind"] == kind && !is_left_out(stream) && stream["note"] != "the poster"
        });
        let tracks: Vec<_> = tracks.cloned().collect();
        let of_kind: Vec<_> = of_kind.map(|(no, _)| no).collect();
        if tracks.len() != of_kind.len() {
            problems.push(format!(
                "{} {kind} tracks of {} streams: {described:?}",
                tracks.len(),
                of_kind.len()
            ));
        }
        pairs.extend(tracks.into_iter().zip(of_kind));
    }

    // only streams that cannot be played may be left out: still pictures, bitmap subtitles, data
    for stream in described.iter().filter(|stream| is_left_out(stream)) {
        let is_playable = stream["kind"] == "audio"
            || (stream["kind"] == "video"
                && stream["codec"] != "mjpeg"
                && stream["codec"] != "png");
        if is_playable {
            problems.push(format!("left out: {stream}"));
        }
    }
    pairs
}

/// Differences between a track, played to a file, and its stream.
fn compare(
    tools: &Tools,
    shown: &Value,
    track: &Value,
    file: &Path,
    stream: usize,
    out: &Path,
) -> Vec<String> {
    let id = shown["id"].as_str().expect("the id is text");
    let name = track["name"].as_str().expect("the name is text");
    let kind = track["kind"].as_str().expect("the kind is text");
    let flags = match kind {
        "video" => ["-Q", name, "--audio", "off"].to_vec(),
        "audio" => ["--video", "off", "--audio", name].to_vec(),
        _ => ["--video", "off", "--audio", "off", "--subs", name].to_vec(),
    };

    let to = out.to_str().expect("the path is UTF-8");
    let played = tools.vsplay(
        &[&[id, "--headless", "--no-clock", "--report", "-", "-O", to], &flags[..]].concat(),
    );
    if played.code != 0 {
        return vec![format!("{name}: {played}")];
    }

    let mut problems = Vec::new();
    let reported = &played.json()["tracks"][0];
    if reported["sha256"] != track["sha256"] || track["sha256"] != sha256(out).as_str() {
        problems.push(format!("{name}: the played bytes are not those of the manifest"));
    }

    if kind == "subtitle" {
        let mut text = fs::read_to_string(out).unwrap_or_default();
        if track["transcoded_from"] == "ass" {
            // Our converter writes the hour of every time, and ffmpeg leaves out an hour of 0.
            text = text.replace("\n\n00:", "\n\n").replace("--> 00:", "--> ");
        }
        if text != subtitle(file, stream) {
            problems.push(format!("{name}: the text differs"));
        }
        return problems;
    }

    let actual = decode(out, 0, kind);
    let expected = decode(file, stream, kind);
    let new: Vec<_> = actual.messages.difference(&expected.messages).collect();
    if actual.code != 0 || !new.is_empty() {
        problems
            .push(format!("{name}: decoding ends with {} and new messages {new:?}", actual.code));
    }

    let allowed =
        if kind == "audio" { tolerated_samples(track, &streams(file)[stream]) } else { 0 };
    let expected_count = if kind == "audio" && has_filled_gaps(shown, stream) {
        samples_with_silence(file, stream)
    } else {
        expected.count
    };
    if actual.count.abs_diff(expected_count) > allowed {
        problems.push(format!("{name}: {} of {expected_count} frames or samples", actual.count));
    }
    problems
}

/// Whether the upload says that it has encoded a stream again to make it follow its timestamps.
fn has_filled_gaps(shown: &Value, stream: usize) -> bool {
    let note = shown["source"]["streams"][stream]["note"].as_str();
    note.is_some_and(|note| note.contains("does not agree with its timestamps"))
}

/// The length of an audio stream in samples, with silence in its gaps.
fn samples_with_silence(file: &Path, stream: usize) -> u64 {
    let mut command = bare("ffmpeg");
    command.args(["-nostdin", "-v", "error", "-i"]).arg(file);
    command.args(["-map", &format!("0:{stream}"), "-af", "aresample=async=1:min_hard_comp=0.001"]);
    command.args(["-ac", "1", "-f", "u8", "pipe:1"]);
    run(&mut command).ok().stdout.len() as u64
}

/// The allowed difference in samples: one frame of priming, and the rest of the last frame if the
/// track was encoded again.
fn tolerated_samples(track: &Value, source: &Value) -> u64 {
    let of_codec = |codec: &Value| match codec.as_str().unwrap_or_default() {
        "opus" => 960,
        "mp3" => 1152,
        "ac3" | "eac3" => 1536,
        "flac" => 4608,
        "vorbis" => 2048,
        _ => 1024,
    };
    let frame = of_codec(&track["codec"]).max(of_codec(&source["codec_name"]));
    if track["transcoded_from"].is_null() { frame } else { 2 * frame - 1 }
}

#[test]
fn generated_malformed_files_do_no_harm() {
    check_malformed_files(&generated::collection(), 1);
}

#[test]
fn malformed_files_do_no_harm() {
    let Some(folder) = collection::folder() else { return };
    check_malformed_files(&folder, 3);
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn all_malformed_files_do_no_harm() {
    let Some(folder) = collection::folder() else { return };
    check_malformed_files(&folder, 1);
}

fn check_malformed_files(folder: &Path, every_nth: usize) {
    let files: Vec<_> = collection::files(folder, true).into_iter().step_by(every_nth).collect();
    assert!(!files.is_empty(), "the collection has malformed files");
    let mut node = Node::start(LIMITS);
    let tools = node.tools().clone();
    let work_dir = node.work_dir();
    let problems = check_all(&files, |file, worker| {
        check_malformed(&tools, file, &work_dir.join(format!("out-{worker}")))
    });
    assert!(problems.is_empty(), "{} files:\n{}", problems.len(), problems.join("\n"));
    node.assert_alive();
    node.await_clean();
    let peak = node.memory_peak_bytes();
    assert!(peak < MEMORY_BYTES_MAX, "the node held {} MiB", peak >> 20);
    let disk = run(bare("du").arg("-s").arg("-k").arg(node.data_dir())).ok().out();
    let kib: u64 =
        disk.split_whitespace().next().and_then(|kib| kib.parse().ok()).expect("du prints a size");
    assert!(kib << 10 < DISK_BYTES_MAX, "{kib} KiB of disk for {} small files", files.len());
    // the node still works
    let file = Clip::Short.path();
    let video = tools.upload(&file, &[]);
    assert_eq!(tools.download(&video.id, &work_dir.join("copy.mp4")), sha256(&file));
}

/// A malformed file must be rejected, or fail with only the original kept, or become a video that
/// plays.
fn check_malformed(tools: &Tools, file: &Path, out: &Path) -> Vec<String> {
    let output = tools.try_upload(file, &["--on-duplicate", "new"]);
    if fs::metadata(file).is_ok_and(|metadata| metadata.len() == 0) {
        // refused by the client
        return if output.error_code().as_deref() == Some("VS-E0102") {
            Vec::new()
        } else {
            vec![output.to_string()]
        };
    }

    let report = output.json_lines();
    let [report] = report.as_slice() else { return vec![format!("not one line: {output}")] };
    let id = report["video_id"].as_str();
    let mut problems = Vec::new();
    match (output.code, report["status"].as_str(), id) {
        (0, Some("ready"), Some(id)) => {
            let played = tools.vsplay(&[
                id,
                "--headless",
                "--no-clock",
                "-O",
                out.to_str().expect("the path is UTF-8"),
            ]);
            if played.code != 0 {
                problems.push(format!("it is ready but does not play: {played}"));
            }
        }
        (1, Some("rejected"), None) | (1, Some("failed"), Some(_)) => {
            if output.error_code().as_deref() != Some("VS-E0102")
                || report["error"].as_str().is_none_or(str::is_empty)
            {
                problems.push(format!("not a clear error: {output}"));
            }
        }
        _ => problems.push(format!("neither an error nor a video: {output}")),
    }

    if let Some(id) = id
        && tools.download(id, out) != sha256(file)
    {
        problems.push("the original differs".to_owned());
    }
    problems
}

/// A named pipe next to the data directory and a port, which notice when they are read.
struct Canary {
    pipe: PathBuf,
    url: String,
    was_read: Arc<AtomicBool>,
    was_connected: Arc<AtomicBool>,
    is_stopped: Arc<AtomicBool>,
}

impl Canary {
    fn new(folder: &Path) -> Self {
        let pipe = folder.join("canary.ts");
        nix::unistd::mkfifo(&pipe, nix::sys::stat::Mode::S_IRWXU).expect("the pipe is created");
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        listener.set_nonblocking(true).expect("the socket option exists");
        let url = format!(
            "http://{}/secret.ts",
            listener.local_addr().expect("the socket has an address")
        );

        let [was_read, was_connected, is_stopped] =
            std::array::from_fn(|_| Arc::new(AtomicBool::new(false)));
        let canary = Self { pipe, url, was_read, was_connected, is_stopped };

        let pipe = canary.pipe.clone();
        let was_read = canary.was_read.clone();
        let was_connected = canary.was_connected.clone();
        let is_stopped = canary.is_stopped.clone();
        std::thread::spawn(move || {
            while !is_stopped.load(Ordering::SeqCst) {
                // opening a pipe for writing without waiting succeeds only while a reader has it
                // open, and a reader waits for a writer: none is missed
                let writer = fs::OpenOptions::new()
                    .write(true)
                    .custom_flags(nix::fcntl::OFlag::O_NONBLOCK.bits())
                    .open(&pipe);
                if let Ok(mut writer) = writer {
                    was_read.store(true, Ordering::SeqCst);
                    let _ = writer.write_all(b"G");
                }
                if listener.accept().is_ok() {
                    was_connected.store(true, Ordering::SeqCst);
                }
                std::thread::sleep(std::time::Duration::from_millis(2));
            }
        });
        canary
    }

    fn fired(&self) -> (bool, bool) {
        (
            self.was_read.swap(false, Ordering::SeqCst),
            self.was_connected.swap(false, Ordering::SeqCst),
        )
    }
}

impl Drop for Canary {
    fn drop(&mut self) {
        self.is_stopped.store(true, Ordering::SeqCst);
    }
}

/// Files that refer to other files or addresses, each uploaded as `.mp4`.
fn files_with_references(canary: &Canary) -> Vec<(&'static str, String)> {
    let pipe = canary.pipe.display().to_string();
    let url = &canary.url;

    let playlist = |target: &str| {
        format!("#EXTM3U\n#EXT-X-TARGETDURATION:10\n#EXTINF:10,\n{target}\n#EXT-X-ENDLIST\n")
    };
    let mpd = |target: &str| {
        format!(
            "<?xml version=\"1.0\"?><MPD xmlns=\"urn:mpeg:dash:schema:mpd:2011\" type=\"static\" \
             mediaPresentationDuration=\"PT2S\"><Period><AdaptationSet \
             mimeType=\"video/mp4\"><Representation id=\"1\" \
             bandwidth=\"1\"><BaseURL>{target}</BaseURL><SegmentList><SegmentURL \
             media=\"{target}\"/></SegmentList></Representation></AdaptationSet></Period></MPD>"
        )
    };

    vec![
        ("playlist-local", playlist(&pipe)),
        ("playlist-file", playlist(&format!("file://{pipe}"))),
        ("playlist-net", playlist(url)),
        (
            "playlist-key",
            playlist("x.ts")
                .replace("#EXTINF", &format!("#EXT-X-KEY:METHOD=AES-128,URI=\"{url}\"\n#EXTINF")),
        ),
        ("concat-local", format!("ffconcat version 1.0\nfile '{pipe}'\n")),
        ("concat-relative", "ffconcat version 1.0\nfile ../../canary.ts\n".to_owned()),
        ("concat-net", format!("ffconcat version 1.0\nfile '{url}'\n")),
        ("dash-local", mpd(&pipe)),
        ("dash-net", mpd(url)),
        (
            "sdp",
            format!(
                "v=0\no=- 0 0 IN IP4 127.0.0.1\ns=x\nc=IN IP4 127.0.0.1\nt=0 0\na=control:{url}\nm=video 9 RTP/AVP 96\n"
            ),
        ),
        (
            "imf",
            format!(
                "<AssetMap xmlns=\"http://www.smpte-ra.org/schemas/429-9/2007/AM\"><Path>{pipe}</Path></AssetMap>"
            ),
        ),
    ]
}

#[test]
fn no_file_makes_the_node_read_another_file_or_the_network() {
    let mut node = Node::start(LIMITS);
    // two folders above the spool, where the relative name leads
    let canary = Canary::new(node.data_dir().parent().expect("the folder has a parent"));
    let file = node.work_dir().join("input.mp4");

    let mut fired_by_ffprobe = (false, false);
    for (name, text) in files_with_references(&canary) {
        fs::write(&file, text).expect("the file is written");
        let output = node.tools().try_upload(&file, &[]);
        output.fails(1, "VS-E0102");
        assert_eq!(
            canary.fired(),
            (false, false),
            "the reference in {name} was followed: {output}"
        );

        // ffprobe without restrictions does follow it, so the canary works
        let mut ffprobe = bare("ffprobe");
        ffprobe.args([
            "-v",
            "quiet",
            "-protocol_whitelist",
            "file,http,tcp,crypto,data",
            "-show_format",
        ]);
        let extension = if name.starts_with("playlist") { "m3u8" } else { "mp4" };
        let copy = node.work_dir().join(format!("unrestricted.{extension}"));
        fs::copy(&file, &copy).expect("the file is copied");
        let _ = run(ffprobe
            .args(["-safe", "0", "-f"])
            .arg(if name.starts_with("concat") { "concat" } else { "hls" })
            .arg(&copy));
        let fired = canary.fired();
        fired_by_ffprobe = (fired_by_ffprobe.0 || fired.0, fired_by_ffprobe.1 || fired.1);
    }

    assert_eq!(fired_by_ffprobe, (true, true), "both canaries work");
    assert!(node.tools().ls(&[]).is_empty());
    node.assert_alive();
    node.await_clean();
}
