//! The default audio, layouts of channels, chapters, dates, posters, and files that are cut off.

use std::{
    fs::File,
    time::{Duration, UNIX_EPOCH},
};

use serde_json::json;
use vs_tests::line::{must, text, vsctl};

use super::library::{H264, Library, PICTURE, TONE, attribute, column};

#[test]
fn the_audio_that_the_file_marks_is_the_default_everywhere() {
    let library = Library::start();
    library.ffmpeg(
        &format!(
            "{PICTURE} {TONE} -map 0 -map 1 -map 1 {H264} -c:a aac -ac:a:1 6 -metadata:s:a \
             language=eng -metadata:s:a:0 title=Cast&<\"crew\"> -disposition:a:0 comment \
             -disposition:a:1 default"
        ),
        "Two.mkv",
    );
    let _ = library.upload(&["Two.mkv"]);

    let tracks = library.tracks("Two", "audio");
    assert_eq!(column(&tracks, "flags"), json!([["commentary"], ["default"]]));
    assert_eq!(column(&tracks, "title"), json!(["Cast&<\"crew\">", null]));

    let describe = |line: &String| {
        ["NAME", "DEFAULT", "AUTOSELECT"].map(|name| attribute(line, name)).join("|")
    };
    let offered: Vec<_> = library.media_lines("Two", "AUDIO").iter().map(describe).collect();
    assert_eq!(offered, ["English 5.1|YES|YES", "English, Cast&<'crew'>, Commentary|NO|NO"]);

    let manifest = library.get("Two", "manifest.mpd").text();
    for expected in [
        "<Label>English 5.1</Label><Role schemeIdUri=\"urn:mpeg:dash:role:2011\" value=\"main\"/>",
        "<Label>English, Cast&amp;&lt;'crew'&gt;, Commentary</Label>",
    ] {
        assert!(manifest.contains(expected), "{manifest}");
    }

    assert_eq!(library.played("Two", &[]), ["v0", "a1"]);
    assert_eq!(library.played("Two", &["--audio", "en"]), ["v0", "a1"]);
}

#[test]
fn chapters_are_shown_and_served() {
    let library = Library::start();
    let chapter =
        |start, end, title| format!("[CHAPTER]\nTIMEBASE=1/1\nSTART={start}\nEND={end}\n{title}\n");
    let chapters =
        [chapter(0, 2, "title=Arrival"), chapter(2, 3, "title=<b> --> x"), chapter(3, 4, "")];
    library.write("chapters", format!(";FFMETADATA1\n{}", chapters.concat()));
    library.ffmpeg(&format!("{PICTURE} -i chapters -map 0 -map_chapters 1 {H264}"), "Trip.mkv");
    let _ = library.upload(&["Trip.mkv"]);

    let expected = json!([
        {"title": "Arrival", "start_ms": 0},
        {"title": "<b> --> x", "start_ms": 2000},
        {"title": "Chapter 3", "start_ms": 3000},
    ]);
    assert_eq!(library.tools().show("Trip")["chapters"], expected);
    vsctl(library.tools(), "show Trip").ok().says(&["00:00:02  <b> --> x"]);

    let expected = "WEBVTT\n\n00:00:00.000 --> 00:00:02.000\nArrival\n\n\
                    00:00:02.000 --> 00:00:03.000\n&lt;b&gt; --&gt; x\n\n\
                    00:00:03.000 --> 00:00:04.000\nChapter 3\n";
    assert_eq!(library.get("Trip", "chapters.vtt").text(), expected);
}

#[test]
fn a_backup_keeps_the_details_of_a_video_without_its_original() {
    let library = Library::start();
    let tools = library.tools();
    library.write("chapters", ";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1\nSTART=1\nEND=4\ntitle=Sea\n");
    library.ffmpeg(
        &format!(
            "{PICTURE} {TONE} -i chapters -map 0 -map 1 -map 1 {H264} -c:a aac -metadata \
             creation_time=2015-06-01T10:00:00Z -metadata:s:a:0 title=Cast -disposition:a:0 \
             comment -disposition:a:1 default"
        ),
        "Bare.mkv",
    );
    let _ = library.upload(&["Bare.mkv", "--keep-original=false"]);
    let before = tools.show("Bare");

    must(tools, "backup create b");
    must(tools, "purge --yes Bare");
    must(tools, "backup restore b Bare");

    let after = tools.show("Bare");
    assert_eq!(after["chapters"][0]["title"], "Sea");
    assert_eq!(after["chapters"], before["chapters"]);
    assert!(text(&after["recorded_at"]).starts_with("2015-06-01"), "{after}");

    let audio = library.tracks("Bare", "audio");
    assert_eq!(column(&audio, "flags"), json!([["commentary"], ["default"]]));
    assert_eq!(column(&audio, "title"), json!(["Cast", null]));
}

#[test]
fn a_pair_of_mono_streams_is_as_long_as_the_longer_one() {
    let library = Library::start();
    for (name, codec, left_s, right_s) in [("L.mov", "pcm_s16le", 4, 1), ("R.mkv", "flac", 1, 4)] {
        library.ffmpeg(
            &format!(
                "{PICTURE} -f lavfi -i aevalsrc=sin(900*t):c=FL:d={left_s} -f lavfi -i \
                 aevalsrc=sin(900*t):c=FR:d={right_s} -map 0 -map 1 -map 2 {H264} -c:a {codec}"
            ),
            name,
        );
        let _ = library.upload(&[name]);

        let audio = library.tracks(name, "audio");
        assert_eq!(column(&audio, "channels"), json!([2]));
        assert!(audio[0]["duration_ms"].as_u64() > Some(3_800), "{audio:?}");
    }
}

#[test]
fn the_date_of_recording_is_that_of_the_container_the_name_or_the_file() {
    let library = Library::start();
    let apple = "-movflags use_metadata_tags \
                 -metadata com.apple.quicktime.creationdate=2012-03-04T12:00:00+0200";
    let files = [
        ("Apple.mov", format!("{apple} -metadata creation_time=2020-01-01T00:00:00Z")),
        ("VID_20150101_000000.mp4", "-metadata creation_time=2015-06-01T10:00:00Z".to_owned()),
        ("VID_20240714_101502.mkv", "-metadata creation_time=1970-01-01T00:00:09Z".to_owned()),
        ("Tape.avi", "-metadata date=1999-12-31".to_owned()),
        ("Plain.mp4", String::new()),
    ];
    for (name, args) in &files {
        library.ffmpeg(&format!("{PICTURE} {H264} {args}"), &format!("in/{name}"));
    }
    let plain = File::options().write(true).open(library.path("in/Plain.mp4"));
    plain
        .and_then(|file| file.set_modified(UNIX_EPOCH + Duration::from_secs(1_000_000_000)))
        .expect("it is dated");
    let _ = library.upload(&["-r", "in"]);

    let sorted = library.tools().ls(&["--sort", "recorded_at"]);
    let dates: Vec<_> = sorted.iter().map(|video| &text(&video["recorded_at"])[..19]).collect();
    assert_eq!(
        dates,
        [
            "1999-12-31T00:00:00",
            "2001-09-09T01:46:40",
            "2012-03-04T10:00:00",
            "2015-06-01T10:00:00",
            "2024-07-14T10:15:02"
        ]
    );

    let found = library.tools().ls(&["--filter", "recorded_at>2012-01-01,recorded_at<2013-01-01"]);
    assert_eq!(column(&found, "title"), json!(["Apple"]));
}

#[test]
fn a_poster_skips_black_and_blank_frames() {
    let library = Library::start();
    for colour in ["black", "white"] {
        let fade = format!("-f lavfi -i testsrc2=s=64x36:r=5:d=30 -vf fade=in:st=6:d=1:c={colour}");
        library.ffmpeg(&format!("{fade} {H264}"), &format!("{colour}.mp4"));
        let _ = library.upload(&[&format!("{colour}.mp4")]);

        library.write("poster.jpg", library.get(colour, "thumbnail").body);
        library.ffmpeg("-i poster.jpg -pix_fmt gray -f rawvideo", "poster.gray");
        let pixels = library.read("poster.gray");
        let grey = pixels.iter().filter(|pixel| (40..215).contains(*pixel)).count();
        assert!(
            grey > pixels.len() / 3,
            "{colour}: {grey} of {} pixels show something",
            pixels.len()
        );
    }
}

#[test]
fn a_recording_or_a_dvd_that_is_cut_off_is_noticed() {
    let library = Library::start();
    let formats =
        [("ts", format!("{H264} -f mpegts")), ("vob", "-c:v mpeg2video -r 25 -f dvd".to_owned())];
    for (extension, args) in &formats {
        let whole = format!("whole.{extension}");
        library.ffmpeg(&format!("{PICTURE} {args}"), &whole);
        assert!(!library.upload(&[&whole]).err.contains("cut off"));

        let cut = format!("cut.{extension}");
        let bytes = library.read(&whole);
        library.write(&cut, &bytes[..bytes.len() - 1_001]);
        library.upload(&[&cut]).says(&["cut off"]);
    }

    // The index of a DVD tells where its last unit begins, here in the last sector or behind it.
    let vob = library.read("whole.vob");
    let sectors = u32::try_from(vob.len() / 2048).expect("it is small");
    library.write("VIDEO_TS/VTS_01_1.VOB", vob);
    for (last_unit, is_cut_off) in [(sectors - 1, false), (sectors, true)] {
        let mut index = vec![0; 2048];
        index[..12].copy_from_slice(b"DVDVIDEO-VTS");
        index[0xe7] = 1;
        index.extend([11, 0, last_unit].into_iter().flat_map(u32::to_be_bytes));
        library.write("VIDEO_TS/VTS_01_0.IFO", index);

        let plan = library.upload(&["VIDEO_TS", "--dry-run"]);
        assert_eq!(plan.err.contains("VIDEO_TS is truncated"), is_cut_off, "{plan}");
    }
}
