//! Uploads whose original is derived: what they take, and how they are read.

use std::{
    fs,
    os::unix::fs::{FileExt, PermissionsExt},
    path::{Path, PathBuf},
};

use serde_json::{Value, json};
use vs_core::limit::CHUNK_BYTES_MAX;
use vs_tests::{
    Cluster, Node, Tools, http,
    line::{must, text, vsctl},
    media::{Clip, ffmpeg::ffmpeg, held::HeldFfmpeg, numbered, repeated_numbered},
    program::start,
    random::Rng,
    sha256, sha256_of,
    storage::{Video, await_healthy, flip_bit, is_derived},
    wait::wait_for,
};

/// No worker adds renditions, which would count as stored bytes.
const NO_WORKER: &str = "node.roles=metadata,storage,uploader,gateway";

fn read(path: &Path) -> Vec<u8> {
    fs::read(path).expect("the file is readable")
}

/// The streams of a clip in the container that has this extension.
fn remuxed(clip: Clip, extension: &str, folder: &Path) -> PathBuf {
    let path = folder.join("remuxed").with_extension(extension);
    let [from, to] = [clip.path(), path.clone()].map(|path| path.display().to_string());
    ffmpeg(&["-i", &from, "-c", "copy", &to]);
    path
}

fn chunk_bytes(node: &Node) -> f64 {
    node.metrics()["vsd_chunk_bytes"]
}

/// The response to a request for a range of the original.
fn get_range(node: &Node, video: &Video, start: usize, length: usize) -> Option<http::Answer> {
    let range = format!("bytes={start}-{}", start + length - 1);
    let path = format!("/videos/{}/stream", video.id);
    http::ask(node.addr(), "GET", &path, &[("range", &range)], &[]).ok()
}

/// The path by which clients of earlier releases ask for a chunk with these bytes.
fn chunk_path(tools: &Tools, video: &Video, chunk: &[u8]) -> String {
    format!("/chunk/{}/{}", tools.show(&video.id)["asset"], sha256_of(chunk))
}

/// The chunks of one track, as one node holds them.
fn chunks_of_track(node: &Node, video: &Video, track: &str) -> Vec<Value> {
    let mut chunks = node.tools().items(&["chunk", "ls", &video.id]);
    chunks.retain(|chunk| chunk["track"] == track);
    chunks
}

#[test]
#[allow(clippy::cast_precision_loss, reason = "small files")]
fn a_video_takes_its_own_size_in_every_container_and_comes_back_equal() {
    let node = Node::start(&[NO_WORKER]);
    let tools = node.tools();

    for (extension, factor_max) in
        [("mp4", 1.02), ("mov", 1.02), ("mkv", 1.02), ("flv", 1.02), ("ts", 1.05)]
    {
        let file = remuxed(Clip::Standard, extension, &node.work_dir());
        let before = chunk_bytes(&node);
        let video = Video::store(tools, &file, &[]);

        let factor = (chunk_bytes(&node) - before) / read(&file).len() as f64;
        assert!(factor < factor_max, "{extension} takes {factor:.3} times its size");
        video.assert_reads(tools);
        must(tools, &format!("chunk verify {}", video.id));
    }
    vsctl(tools, "show @last").ok().says(&["rebuilt on download, not stored"]);
}

#[test]
fn an_original_stays_stored_where_deriving_gains_little_or_is_off() {
    let node = Node::start(&[NO_WORKER]);
    let tools = node.tools();

    // Nine tenths of this file are in a box that no track has.
    let padded = numbered(Clip::Short, 1, &node.work_dir());
    let mut bytes = read(&padded);
    let padding_bytes = 9 * bytes.len();
    let mut rng = Rng::new();
    bytes.extend(u32::try_from(padding_bytes + 8).expect("it is short").to_be_bytes());
    bytes.extend(b"free");
    bytes.extend((0..padding_bytes).map(|_| rng.below(256).to_le_bytes()[0]));
    fs::write(&padded, bytes).expect("the file is written");

    let assert_stored = |file: &Path| {
        let video = Video::store(tools, file, &[]);
        let shown = tools.show(&video.id);
        assert!(!is_derived(&shown) && shown["hidden_tracks"] == json!([]), "{shown}");
        video.assert_reads(tools);
    };
    assert_stored(&padded);
    assert_stored(&Clip::Old.path());

    tools.configure(&[("originals.derive", "off")]);
    assert_stored(&numbered(Clip::Short, 2, &node.work_dir()));
    vsctl(tools, "settings set originals.derive maybe")
        .fails(2, "VS-E0201")
        .says(&["expected `on` or `off`"]);
}

#[test]
fn an_upload_is_stored_only_with_the_commit_of_its_tracks() {
    let ffmpeg = HeldFfmpeg::new();
    let node = Node::start(&[&ffmpeg.setting()]);
    let tools = node.tools();
    let file = numbered(Clip::Short, 1, &node.work_dir());

    ffmpeg.hold();
    let mut upload = tools.command("vsctl");
    let mut upload = start(upload.args(["upload", "--wait", "stored"]).arg(&file), None);
    ffmpeg.await_held();

    let session = &tools.sessions(&[])[0];
    assert_eq!(json!([session["stored"], session["video_id"]]), json!([false, null]));
    assert!(upload.is_alive(), "it has not waited: {}", upload.wait());

    ffmpeg.release();
    upload.wait().ok();
    assert!(is_derived(&tools.show("@last")));
}

#[test]
fn a_file_that_is_damaged_in_the_spool_is_neither_derived_nor_stored() {
    let ffmpeg = HeldFfmpeg::new();
    let node = Node::start(&[&ffmpeg.setting()]);
    let tools = node.tools();
    // The first chunks are read while ffmpeg is held, so the damage lies well behind them.
    let file = repeated_numbered(Clip::Heavy, 12 << 20, 1, &node.work_dir());

    ffmpeg.hold();
    let upload = start(tools.command("vsctl").arg("upload").arg(&file), None);
    ffmpeg.await_held();

    // ffmpeg is started while the file still arrives.
    let spooled = node.data_dir().join("spool").join(text(&tools.sessions(&[])[0]["id"]));
    let bytes = read(&file);
    wait_for("the whole file in the spool", || (read(&spooled) == bytes).then_some(()));

    // The tracks and the recipes agree with this spool. Only its checksums tell.
    let at = 10 << 20;
    let spool = fs::File::options().write(true).open(&spooled).expect("the spool is opened");
    spool.write_all_at(&[bytes[at] ^ 1], at as u64).expect("the spool is written");

    ffmpeg.release();
    upload.wait().fails(8, "VS-E0801").says(&["the spool file differs from what was received"]);
    assert_eq!(tools.ls(&[]), [] as [Value; 0]);
}

#[test]
fn an_original_is_stored_if_its_tracks_keep_failing() {
    // This ffmpeg exists and never starts, so every attempt fails and is repeated.
    let folder = tempfile::tempdir().expect("a temporary folder is created");
    let ffmpeg = folder.path().join("ffmpeg");
    fs::write(&ffmpeg, "#!/no/such/interpreter\n").expect("the script is written");
    fs::set_permissions(&ffmpeg, fs::Permissions::from_mode(0o755)).expect("the mode is set");

    let node = Node::start(&[&format!("media.ffmpeg={}", ffmpeg.display())]);
    let tools = node.tools();
    let file = numbered(Clip::Short, 1, &node.work_dir());
    let upload = tools.upload(&file, &["--wait", "stored"]);

    assert_eq!(tools.show(&upload.id)["status"], "processing");
    assert_eq!(tools.download(&upload.id, &node.work_dir().join("copy")), sha256(&file));
}

#[test]
fn a_range_is_right_at_any_offset_and_costs_the_same_everywhere() {
    let node = Node::start(&[NO_WORKER]);
    let file = repeated_numbered(Clip::Heavy, 50 << 20, 1, &node.work_dir());
    let video = Video::store(node.tools(), &file, &[]);
    let bytes = read(&file);

    // Each of these spans two chunks, or is the end of the last one.
    let borders = [1, 9, 20].map(|nth| nth * CHUNK_BYTES_MAX - 500);
    for start in [bytes.len() - 1_000].into_iter().chain(borders) {
        let before = node.metrics();
        let answer = get_range(&node, &video, start, 1_000).expect("the node answers");
        assert_eq!((answer.status, &answer.body[..]), (206, &bytes[start..start + 1_000]));

        let after = node.metrics();
        let chunks_of = |metric: &str| (after[metric] - before[metric]) / f64::from(2 << 20);
        let rebuilt = chunks_of("vsd_rebuilt_bytes_total");
        let fetched = chunks_of("vsd_gateway_fetched_bytes_total");
        assert!(rebuilt > 0.0 && rebuilt <= 2.0, "{rebuilt} chunks were rebuilt at {start}");
        assert!(fetched <= 5.0, "{fetched} chunks were read at {start}");
    }
}

#[test]
fn an_erasure_coded_original_is_rebuilt_by_any_node_with_two_nodes_down() {
    let mut cluster = Cluster::start(5, &[]);
    let tools = cluster.tools(0).clone();
    let file = repeated_numbered(Clip::Standard, 9 << 20, 1, &cluster.work_dir());
    let video = Video::store(&tools, &file, &["--redundancy", "erasure"]);
    await_healthy(&tools, &[&video]);
    assert!(is_derived(&tools.show(&video.id)));

    let bytes = read(&file);
    let chunks = bytes.chunks(CHUNK_BYTES_MAX);
    let paths: Vec<_> = chunks.clone().map(|chunk| chunk_path(&tools, &video, chunk)).collect();
    cluster.kill_all(&[3, 4]);

    video.assert_downloads(&tools, &[]);
    for ((chunk, path), at) in chunks.zip(&paths).zip((0..3).cycle()) {
        let addr = cluster.node(at).addr();
        let answer = http::get(addr, path).expect("the node answers");
        assert!(answer.status == 200 && answer.body == chunk, "{path}: {}", answer.status);

        let tag = [("if-none-match", answer.header("etag").expect("it has a tag"))];
        let unchanged = http::ask(addr, "GET", path, &tag, &[]).expect("the node answers");
        assert_eq!(unchanged.status, 304);

        // Repair asks like this, and must not take a derived chunk for a copy.
        let head = http::ask(addr, "HEAD", path, &[], &[]).expect("the node answers");
        assert_eq!(head.status, 404);
    }
}

#[test]
fn a_lost_chunk_of_recipes_costs_at_most_64_mib_and_no_wrong_byte_is_delivered() {
    const LOSS_BYTES_MAX: usize = 64 << 20;

    let node = Node::start(&[NO_WORKER]);
    let tools = node.tools();
    let file = repeated_numbered(Clip::Heavy, 75 << 20, 1, &node.work_dir());
    let video = Video::store(tools, &file, &[]);
    let bytes = read(&file);
    assert!(bytes.len() > LOSS_BYTES_MAX, "the file has {} bytes", bytes.len());

    flip_bit(&node, &chunks_of_track(&node, &video, "rest")[0]).expect("the chunk is there");

    let after_loss = &bytes[LOSS_BYTES_MAX..];
    let answer = get_range(&node, &video, LOSS_BYTES_MAX, after_loss.len());
    assert!(answer.expect("the node answers").body == after_loss);

    let first = http::get(node.addr(), &chunk_path(tools, &video, &bytes[..CHUNK_BYTES_MAX]));
    assert_eq!(first.expect("the node answers").status, 503);
    let copy = node.work_dir().join("copy.mp4");
    let download = vsctl(tools, &format!("download {} {}", video.id, copy.display()));
    assert!(download.code != 0 && !copy.exists(), "{download}");
    video.assert_plays(tools, &[]);
}

#[test]
fn a_chunk_that_is_damaged_on_its_way_reaches_neither_a_file_nor_a_pipe() {
    let (node, proxy, tools) = Node::start_behind_proxy();
    let file = numbered(Clip::Short, 1, &node.work_dir());
    let id = tools.upload(&file, &[]).id;
    let copy = node.work_dir().join("copy.mp4");

    proxy.damage_next_chunk();
    let download = vsctl(&tools, &format!("download -vvv {id} {}", copy.display()));
    download.ok().says(&["checking each chunk to find the corrupt one"]);
    assert_eq!(sha256(&copy), sha256(&file));

    // Its node has the only replica, so the download to the pipe has to end there.
    proxy.damage_next_chunk();
    let line = format!("vsctl -e {} download {id} - > {}", tools.endpoint(), copy.display());
    tools.shell(&line).fails(8, "VS-E0801").says(&["corrupt copy"]);
    assert!(read(&file).starts_with(&read(&copy)));
}

#[test]
fn a_removed_track_is_only_hidden_while_the_original_needs_it() {
    let node = Node::start(&[NO_WORKER]);
    let tools = node.tools();
    tools.configure(&[("drop.delay", "1s")]);
    let file = node.work_dir().join("bilingual.mkv");
    fs::copy(Clip::Bilingual.path(), &file).expect("the clip is copied");
    let video = Video::store(tools, &file, &[]);

    let names = |key: &str| -> Vec<String> {
        let shown = tools.show(&video.id);
        let tracks = shown[key].as_array().expect("tracks are a list");
        tracks.iter().map(|track| text(&track["name"]).to_owned()).collect()
    };
    let german = "a1".to_owned();
    assert!(names("tracks").contains(&german));
    let physical_bytes = tools.show(&video.id)["physical_bytes"].clone();

    let remove = format!("track rm {} {german} --yes", video.id);
    vsctl(tools, &remove).ok().says(&["no space is freed"]);
    assert!(!names("tracks").contains(&german) && names("hidden_tracks").contains(&german));
    assert_eq!(tools.show(&video.id)["physical_bytes"], physical_bytes);

    let playlist = http::get(node.addr(), &format!("/videos/{}/master.m3u8", video.id));
    assert!(!playlist.expect("the node answers").text().contains(&format!("{german}/")));
    assert_ne!(vsctl(tools, &remove).code, 0);
    assert_ne!(vsctl(tools, &format!("track rm {} rest --yes", video.id)).code, 0);
    video.assert_downloads(tools, &[]);
}
