//! What plays over HLS is what ffmpeg decodes from the file, however that was joined, cut or repaired.

use std::{fs, ops::Range};

use serde_json::json;
use tempfile::TempDir;
use vs_core::media::boxes::{find, find_in_visual_entry};
use vs_tests::{
    Node,
    line::{must, text, vsctl},
    media::ffmpeg::frame_times,
    program::{bare, run},
    random::Rng,
    saved_node, sha256_of,
    storage::jobs,
    wait::poll_slowly,
};

use super::{
    edited::Movie,
    library::{H264, Library, PICTURE, TONE, column},
};

const SECONDS: u32 = 8;
const FRAMES_PER_S: usize = 30;
/// The brightness of the upper half tells the number of a frame, and the pitch tells the time.
const RECORDING: &str = "-f lavfi -i testsrc2=s=96x64:r=30:d=8,format=yuv420p,\
                         geq=lum='if(lt(Y,32),mod(N*37,200)+20,lum(X,Y))':cb=128:cr=128 \
                         -f lavfi -i aevalsrc=0.5*sin(2*PI*(300*t+50*t*t)):s=48000:d=8 -aac_coder fast \
                         -c:v libx264 -preset veryfast -g 30 -sc_threshold 0 -bf 2 -b_strategy 0 \
                         -movie_timescale 1000";
/// Frames are compared as 4 by 4 shades of grey, and audio at this rate.
const FRAME_BYTES: usize = 16;
const SAMPLES_PER_MS: usize = 8;
/// Audio may be longer or shorter by a frame for each of at most three edits, or by what the check allows if it was stretched.
const TOLERANCE_MS: usize = 64;
const STRETCHED_TOLERANCE_MS: usize = 130;
const FLV_HEADER_BYTES: usize = 13;
/// Where an `hvcC` has the number of its lists of parameter sets.
const ARRAY_COUNT_AT: usize = 22;
/// Where `tests/fixtures/make-unchecked-tracks.sh` has run its node.
const FIXTURE_ADDR: &str = "127.94.17.10:17942";

/// What has happened to a recording.
#[derive(Clone, Copy, Debug)]
enum Change {
    Join,
    JoinLarger,
    Cuts,
    AdjoiningEdits,
    AudioGap,
    SlowClock,
    LostOffsets,
    /// Only the last second and a half are shown, which lie behind any join.
    TrimmedStart,
}

impl Change {
    const ALL: [Self; 7] = [
        Self::Join,
        Self::JoinLarger,
        Self::Cuts,
        Self::AdjoiningEdits,
        Self::AudioGap,
        Self::SlowClock,
        Self::LostOffsets,
    ];

    fn is_join(&self) -> bool {
        matches!(self, Self::Join | Self::JoinLarger)
    }

    fn is_edit(&self) -> bool {
        matches!(self, Self::Cuts | Self::AdjoiningEdits | Self::TrimmedStart)
    }
}

/// A library, and recordings of one scene with different settings.
struct Studio {
    library: Library,
    recording: Movie,
    other_recordings: [Movie; 2],
}

impl Studio {
    fn start() -> Self {
        // A worker would add renditions to the playlist.
        let library =
            Library { node: Node::start(&["node.roles=metadata,storage,uploader,gateway"]) };
        library.ffmpeg(RECORDING, "first.mp4");
        library.ffmpeg(&format!("{RECORDING} -crf 20 -x264-params cabac=0"), "second.mp4");
        library.ffmpeg(&format!("{RECORDING} -s 144x96"), "larger.mp4");

        let [recording, other_recordings @ ..] =
            ["first.mp4", "second.mp4", "larger.mp4"].map(|name| Movie::read(&library.read(name)));
        Self { library, recording, other_recordings }
    }

    /// Writes a file with these changes. Returns the name of a file from which ffmpeg decodes what it means.
    fn write(&self, name: &str, changes: &[Change], random: &mut Rng) -> String {
        let mut movie = self.recording.clone();
        for change in changes {
            self.apply(*change, &mut movie, random);
        }
        self.library.write(name, movie.write());

        if !(changes.iter().any(Change::is_join) && changes.iter().any(Change::is_edit)) {
            return name.to_owned();
        }
        // ffmpeg cannot decode a file that is both joined and edited, but all recordings show the same scene.
        let edits = std::mem::replace(&mut movie.video, self.recording.video.clone()).edits;
        movie.video.edits = edits;
        let unjoined = format!("unjoined-{name}");
        self.library.write(&unjoined, movie.write());
        unjoined
    }

    fn apply(&self, change: Change, movie: &mut Movie, random: &mut Rng) {
        let mut between = |range: Range<u32>| {
            range.start
                + u32::try_from(random.below((range.end - range.start).into()))
                    .expect("it is small")
        };

        match change {
            Change::Join | Change::JoinLarger => {
                let other =
                    &self.other_recordings[usize::from(matches!(change, Change::JoinLarger))];
                let second = between(1..SECONDS - 1) as usize;
                movie.video.join(&other.video, second * FRAMES_PER_S);
            }
            Change::Cuts | Change::AdjoiningEdits => {
                let mut edits = Vec::new();
                let mut start_ms = 0;
                for _ in 0..between(2..4) {
                    let length_ms = 100 * between(11..18);
                    edits.push((start_ms, length_ms));
                    start_ms += length_ms
                        + if matches!(change, Change::Cuts) { 100 * between(2..12) } else { 0 };
                }
                movie.video.edits.clone_from(&edits);
                movie.audio.edits = edits;
            }
            Change::TrimmedStart => {
                movie.video.edits = vec![(SECONDS * 1_000 - 1_500, 1_400)];
                movie.audio.edits.clone_from(&movie.video.edits);
            }
            Change::AudioGap => {
                let at = between(20..200) as usize;
                let lost = between(15..45);
                movie.audio.frames.drain(at + 1..=at + lost as usize);
                movie.audio.frames[at].sample.duration += 1_024 * lost;
            }
            Change::SlowClock => {
                let late_ticks = between(35..60);
                let frames = &mut movie.audio.frames;
                frames.truncate(frames.len() * 1_024 / (1_024 + late_ticks as usize));
                frames.iter_mut().skip(1).for_each(|frame| frame.sample.duration += late_ticks);
            }
            Change::LostOffsets => {
                movie.video.frames.iter_mut().for_each(|frame| frame.sample.composition_offset = 0);
                movie.video.edits.clear();
            }
        }
    }
}

fn decode(input: &str, args: &str) -> Vec<u8> {
    let mut command = bare("ffmpeg");
    command.args(["-nostdin", "-v", "error", "-i", input]).args(args.split(' ')).arg("-");
    let output = run(&mut command).ok().into_inner();

    assert!(!output.err.contains("[h264 @"), "{input} does not decode: {}", output.err);
    output.stdout
}

/// How often the tone crosses zero in each half second.
fn pitches(samples: &[u8]) -> Vec<usize> {
    let crossings =
        |half: &[u8]| half.windows(2).filter(|it| (it[0] < 128) != (it[1] < 128)).count();
    samples.as_chunks::<{ 500 * SAMPLES_PER_MS }>().0.iter().map(|half| crossings(half)).collect()
}

/// Returns how what a browser gets of a video differs from its file.
fn differences(library: &Library, video: &str, file: &str, tolerance_ms: usize) -> Vec<String> {
    let id = text(&library.tools().show(video)["id"]).to_owned();
    let hls = format!("http://{}/videos/{id}/master.m3u8", library.node.addr());
    let file = library.path(file).display().to_string();
    let mut differences = Vec::new();

    let frames =
        "-map 0:v:0 -fps_mode passthrough -vf scale=4:4:flags=area -pix_fmt gray -f rawvideo";
    let [played, meant] = [&hls, &file].map(|input| decode(input, frames));
    let wrong = played.iter().zip(&meant).position(|(a, b)| a.abs_diff(*b) > 12);
    if played.len() != meant.len() || wrong.is_some() {
        let [played, meant] = [played, meant].map(|frames| frames.len() / FRAME_BYTES);
        let wrong = wrong.map(|at| at / FRAME_BYTES);
        differences.push(format!("{played} of {meant} frames, wrong from {wrong:?}"));
    }

    let entries = "-v fatal -select_streams v:0 -show_entries frame=pts_time -of default=nw=1:nk=1";
    let times = run(bare("ffprobe").args(entries.split(' ')).arg(&hls)).ok().out();
    let times: Vec<f64> = times.lines().flat_map(str::parse).collect();
    if times.is_empty() || !times.is_sorted_by(|a, b| b - a > 0.001) {
        differences.push("the times of the frames do not rise".to_owned());
    }

    // A browser plays the samples without pauses, whereas the file means them at their times.
    let audio = "-map 0:a:0 -ac 1 -ar 8000 -f u8";
    let played = decode(&hls, audio);
    let meant = decode(&file, &format!("-af aresample=async=4800 {audio}"));
    if played.len().abs_diff(meant.len()) > tolerance_ms * SAMPLES_PER_MS {
        let [played, meant] = [&played, &meant].map(|samples| samples.len() / SAMPLES_PER_MS);
        differences.push(format!("{played} of {meant} ms of audio"));
    }

    // Half seconds with a cut or a gap in them say little, so most have to agree.
    let errors = pitches(&played).into_iter().zip(pitches(&meant)).map(|(a, b)| a.abs_diff(b));
    let errors = Vec::from_iter(errors);
    if 2 * errors.iter().filter(|error| **error <= 25).count() <= errors.len() {
        differences.push(format!("the audio is out of sync: {errors:?}"));
    }
    differences
}

/// Each of the first seeds makes a file with one kind of change. Later seeds combine two.
fn assert_seeds_play_as_meant(seeds: Range<u64>) {
    let studio = Studio::start();
    let mut problems = Vec::new();
    for seed in seeds {
        let mut random = Rng::seeded(2 * seed);
        let kinds = Change::ALL.len() as u64;
        let nth = |number: u64| Change::ALL[usize::try_from(number % kinds).expect("it is small")];
        let mut changes = vec![nth(seed)];
        if seed >= kinds {
            changes.push(nth(seed + 1 + random.below(kinds - 1)));
        }
        // A join brings offsets back, and an edit list needs them.
        if changes.iter().any(|change| matches!(change, Change::LostOffsets)) {
            changes.retain(|change| matches!(change, Change::AudioGap | Change::SlowClock));
            changes.push(Change::LostOffsets);
        }

        let title = format!("seed-{seed}");
        let file = format!("{title}.mov");
        let reference = studio.write(&file, &changes, &mut random);
        let id = studio.library.tools().upload(&studio.library.path(&file), &[]).id;

        let is_stretched =
            changes.iter().any(|it| matches!(it, Change::AudioGap | Change::SlowClock));
        let tolerance_ms = if is_stretched { STRETCHED_TOLERANCE_MS } else { TOLERANCE_MS };
        let differences = differences(&studio.library, &id, &reference, tolerance_ms);
        problems.extend(differences.iter().map(|it| format!("seed {seed}, {changes:?}: {it}")));
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn joined_cut_and_repaired_files_play_as_they_are_meant() {
    assert_seeds_play_as_meant(0..9);
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn many_joined_cut_and_repaired_files_play_as_they_are_meant() {
    assert_seeds_play_as_meant(9..100);
}

#[test]
fn a_joined_file_that_was_then_cut_plays_as_it_is_meant() {
    let studio = Studio::start();
    let library = &studio.library;

    for (seed, edit) in [(170, Change::Cuts), (1, Change::TrimmedStart)] {
        let file = format!("{edit:?}.mov");
        let reference = studio.write(&file, &[Change::Join, edit], &mut Rng::seeded(seed));
        let id = library.tools().upload(&library.path(&file), &[]).id;

        let differences = differences(library, &id, &reference, TOLERANCE_MS);
        assert!(differences.is_empty(), "{edit:?}: {differences:?}");
    }
}

/// What each audio and video track was transcoded from.
fn transcoded(library: &Library, video: &str) -> serde_json::Value {
    let tracks = [library.tracks(video, "video"), library.tracks(video, "audio")].concat();
    column(&tracks, "transcoded_from")
}

#[test]
fn only_the_track_that_fails_is_transcoded_and_the_original_is_kept() {
    let studio = Studio::start();
    let library = &studio.library;
    studio.write("healthy.mp4", &[], &mut Rng::seeded(1));
    studio.write("drift.mp4", &[Change::SlowClock], &mut Rng::seeded(1));

    library.upload(&["--keep-original=false", "healthy.mp4"]);
    assert_eq!(transcoded(library, "healthy"), json!([null, null]));
    assert!(library.tracks("healthy", "original").is_empty());

    library.upload(&["--keep-original=false", "drift.mp4"]).says(&[
        "audio stream 1 was transcoded, because its length does not agree with its timestamps",
        "the original is kept",
    ]);
    assert_eq!(transcoded(library, "drift"), json!([null, "aac"]));
    let original = library.tools().vsctl(&["download", "drift", "-"]).ok().into_inner().stdout;
    assert_eq!(sha256_of(&original), sha256_of(&library.read("drift.mp4")));

    library.upload(&["--keep-original=false", "drift.mp4"]).says(&["already"]);
    assert_eq!(library.tools().ls(&[]).len(), 2);
}

#[test]
fn other_containers_and_codecs_are_checked_too() {
    let studio = Studio::start();
    let library = &studio.library;

    // Each part of an FLV begins with its configuration, so a recorder's file may have several.
    library.ffmpeg("-i first.mp4 -c copy", "first.flv");
    for (name, source) in [("repeated.flv", "first.mp4"), ("changed.flv", "second.mp4")] {
        library.ffmpeg(&format!("-i {source} -c copy -output_ts_offset 8.07"), "part.flv");
        let part = library.read("part.flv").split_off(FLV_HEADER_BYTES);
        library.write(name, [library.read("first.flv"), part].concat());
    }
    library.upload(&["repeated.flv", "changed.flv"]);
    assert_eq!(library.tracks("repeated", "video")[0]["transcoded_from"], json!(null));
    assert_eq!(library.tracks("changed", "video")[0]["transcoded_from"], "h264");

    // A raw stream has no times, so the program that wraps it takes the order of decoding for them.
    let hevc = "-c:v libx265 -preset ultrafast -x265-params log-level=none";
    library.ffmpeg(&format!("-i first.mp4 -an {hevc}"), "ordered.mkv");
    library.ffmpeg("-i ordered.mkv -c copy -bsf:v setts=ts=N*33", "unordered.mkv");
    library.upload(&["ordered.mkv"]);
    library.upload(&["unordered.mkv"]).says(&["its reordered frames have no presentation times"]);
    assert_eq!(transcoded(library, "ordered"), json!([null]));

    library.ffmpeg(&format!("{PICTURE} {H264}"), "steady.mkv");
    library.ffmpeg("-i steady.mkv -c copy -bsf:v setts=ts=floor(N/2)*400", "doubled.mkv");
    library.upload(&["doubled.mkv"]).says(&["some of its frames have the same time"]);
    let times = frame_times(&library.tools().download_track("doubled", "v0"));
    assert!(times.len() == 20 && times.is_sorted_by(|a, b| b - a > 0.002), "{times:?}");
}

#[test]
fn a_recording_whose_clock_starts_again_keeps_all_its_frames_and_its_audio() {
    let library = Library::start();
    library.ffmpeg(&format!("{PICTURE} {TONE} {H264} -c:a aac"), "part.flv");
    let part = library.read("part.flv");
    library.write("twice.flv", [&part, &part[FLV_HEADER_BYTES..]].concat());

    library.upload(&["twice.flv"]);

    let times = |track| frame_times(&library.tools().download_track("twice", track));
    assert_eq!(times("v0").len(), 40);
    for track in ["v0", "a0"] {
        assert!(times(track).last().is_some_and(|end| (7.7..8.3).contains(end)), "{track}");
    }
}

#[test]
fn audio_that_its_encoder_resamples_passes() {
    let library = Library::start();
    library.ffmpeg(
        &format!("{PICTURE} -f lavfi -i sine=d=4:r=192000 {H264} -c:a pcm_s16le"),
        "disc.mkv",
    );

    library.upload(&["--keep-original=false", "disc.mkv"]);

    assert_eq!(library.tools().show("disc")["source"]["streams"][1]["note"], "transcoded to aac");
}

#[test]
fn a_gap_that_cannot_be_filled_gets_a_warning() {
    // ffmpeg builds its filters anew when the channels change, and they forget the time.
    let library = Library::start();
    library.ffmpeg(&format!("{PICTURE} {TONE} {H264} -c:a ac3 -ac 2"), "stereo.ts");
    library.ffmpeg(
        &format!("{PICTURE} {TONE} {H264} -c:a ac3 -ac 6 -output_ts_offset 5"),
        "surround.ts",
    );
    library.write("break.ts", [library.read("stereo.ts"), library.read("surround.ts")].concat());

    library.upload(&["break.ts"]).says(&["browsers may play it out of sync"]);
}

#[test]
fn the_default_video_track_plays() {
    let library = Library::start();
    let stills = "-f lavfi -i testsrc2=s=128x72:r=1:d=3";
    let flags = "-disposition:v:0 0 -disposition:v:1 default";
    library.ffmpeg(
        &format!("{stills} {PICTURE} {TONE} -map 0 -map 1 -map 2 {H264} {flags}"),
        "film.mp4",
    );
    library.upload(&["film.mp4"]);

    let playlist = library.get("film", "master.m3u8").text();
    assert!(playlist.contains("RESOLUTION=64x36") && !playlist.contains("128x72"), "{playlist}");
    assert_eq!(library.played("film", &[]), ["v1", "a0"]);

    must(library.tools(), "video reprocess film");
    assert_eq!(column(&library.tracks("film", "video"), "name"), json!(["v1", "v0"]));
}

/// How many kinds of parameter sets the header of a video's HEVC track has.
fn parameter_set_kinds(library: &Library, video: &str) -> u8 {
    let track = fs::read(library.tools().download_track(video, "v0")).expect("it is readable");
    hevc_config(&track)[ARRAY_COUNT_AT]
}

fn hevc_config(mp4: &[u8]) -> &[u8] {
    let trak = find(mp4, b"moov").and_then(|moov| find(moov, b"trak"));
    trak.and_then(|trak| find_in_visual_entry(trak, b"hvcC")).expect("it is HEVC")
}

/// Whether ffmpeg empties the HEVC header of a video that it copies. Version 9 does so if parameter sets are missing, and
/// then nothing is left to complete.
fn ffmpeg_empties_header(library: &Library, video: &str) -> bool {
    must(library.tools(), &format!("download {video} original.mp4"));
    let copy = "-c copy -tag:v hvc1 -movflags frag_keyframe+empty_moov+delay_moov";
    library.ffmpeg(&format!("-i original.mp4 {copy}"), "copied.mp4");
    hevc_config(&library.read("copied.mp4")).is_empty()
}

#[test]
fn hevc_gets_the_parameter_sets_of_its_frames_into_its_header() {
    let library = Library::start();
    let hevc = "-c:v libx265 -preset ultrafast -x265-params log-level=none:repeat-headers=1";
    library.ffmpeg(&format!("-f lavfi -i testsrc2=s=64x64:r=5:d=2 {hevc}"), "inband.mp4");
    let mut file = library.read("inband.mp4");
    let kind_at = file.windows(4).rposition(|bytes| bytes == b"hvcC").expect("it is HEVC");
    file[kind_at + 4 + ARRAY_COUNT_AT] = 0;
    library.write("inband.mp4", file);

    library.upload(&["inband.mp4"]);

    assert_eq!(parameter_set_kinds(&library, "inband"), 3);
    assert_eq!(transcoded(&library, "inband"), json!([null]));
}

#[test]
fn videos_of_an_earlier_release_are_checked_and_then_corrected_or_named() {
    let stored = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
    let mut node = Node::at(stored.path().join("home"), FIXTURE_ADDR);
    saved_node::unpack("unchecked-tracks.tar.gz", &node);
    node.restart();
    let library = Library { node };
    let tools = library.tools();
    tools.await_available();

    let source_of = |video, kind| library.tracks(video, kind)[0]["transcoded_from"].clone();
    poll_slowly("the corrections", || {
        (source_of("Joined", "video") == "h264" && source_of("Gap", "audio") == "aac").then_some(())
    });
    poll_slowly("the default video track", || {
        (column(&library.tracks("Angles", "video"), "name") == json!(["v1", "v0"])).then_some(())
    });
    poll_slowly("the last video to be named", || {
        vsctl(tools, "status")
            .to_string()
            .contains("1 video may not play correctly: \"Bare\"")
            .then_some(())
    });
    vsctl(tools, "show Bare")
        .ok()
        .says(&["track a0 may not play correctly", "upload the file again"]);

    assert_eq!(source_of("Gap", "video"), json!(null));
    assert_eq!(transcoded(&library, "Healthy"), json!([null, null]));
    if ffmpeg_empties_header(&library, "Inband") {
        poll_slowly("the transcoding", || (source_of("Inband", "video") == "hevc").then_some(()));
        vsctl(tools, "show Inband").ok().says(&["its header has no parameter sets"]);
    } else {
        poll_slowly("the header", || (parameter_set_kinds(&library, "Inband") == 3).then_some(()));
        assert_eq!(source_of("Inband", "video"), json!(null));
    }
    assert_eq!(transcoded(&library, "Angles"), json!([null, null]));
    assert_eq!(jobs(tools, "probe").expect("they are listed").len(), 4);

    must(tools, "download Gap gap.mkv");
    assert_eq!(sha256_of(&library.read("gap.mkv")), text(&tools.show("Gap")["sha256"]));

    let track = tools.download_track("Gap", "a0").display().to_string();
    let audio_ms = decode(&track, "-ar 1000 -f u8").len();
    assert!(audio_ms > 2_900, "{audio_ms} ms of three seconds");
}
