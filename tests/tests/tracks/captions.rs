//! Closed captions inside the video stream become a subtitle track.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use vs_tests::{line::must, storage::jobs, wait::poll_slowly};

use super::library::Library;

const PICTURE: &str = "-f lavfi -i testsrc2=s=160x90:r=30000/1001:d=8";

/// Commands of CEA-608 for the channel CC1.
const LOAD: [u8; 2] = [0x14, 0x20];
const ROLL_UP_3: [u8; 2] = [0x14, 0x26];
const ERASE_DISPLAY: [u8; 2] = [0x14, 0x2c];
const NEXT_ROW: [u8; 2] = [0x14, 0x2d];
const ERASE_LOADED: [u8; 2] = [0x14, 0x2e];
const SHOW_LOADED: [u8; 2] = [0x14, 0x2f];
const BOTTOM_ROW: [u8; 2] = [0x14, 0x70];

/// The two bytes of captions in each frame that has any.
type Pairs = BTreeMap<usize, [u8; 2]>;

fn pairs_of(text: &str) -> Vec<[u8; 2]> {
    format!("{text} ").as_bytes().as_chunks().0.to_vec()
}

fn pop_on() -> Pairs {
    let mut pairs = Pairs::new();
    for (text, shown, hidden) in [("THE FERRY IS LATE", 60, 120), ("BRING THE LANTERN", 150, 210)] {
        let run =
            [vec![LOAD, ERASE_LOADED, BOTTOM_ROW], pairs_of(text), vec![SHOW_LOADED]].concat();
        pairs.extend((shown + 1 - run.len()..).zip(run));
        pairs.insert(hidden, ERASE_DISPLAY);
    }
    pairs
}

fn roll_up() -> Pairs {
    let mut pairs = Pairs::new();
    for (text, frame) in [("GOOD EVENING.", 30), ("THE HARBOUR", 90), ("IS CLOSED.", 150)] {
        pairs.extend(
            (frame..).zip([vec![ROLL_UP_3, NEXT_ROW, BOTTOM_ROW], pairs_of(text)].concat()),
        );
    }
    pairs
}

fn with_parity(byte: u8) -> u8 {
    if byte.count_ones().is_multiple_of(2) { byte | 0x80 } else { byte }
}

/// Copies a raw stream, with what `wrap` makes of the captions of each frame before the start of its picture.
fn with_captions(
    stream: &[u8],
    pairs: &Pairs,
    starts_picture: impl Fn(&[u8]) -> bool,
    wrap: impl Fn(&[u8]) -> Vec<u8>,
) -> Vec<u8> {
    let mut captioned = Vec::new();
    let mut frame = 0;
    for at in 0..stream.len() {
        if stream[at..].strip_prefix(&[0, 0, 1]).is_some_and(&starts_picture) {
            let pair = pairs.get(&frame).copied().unwrap_or_default().map(with_parity);
            captioned.extend(wrap(&[b"GA94\x03\x41\xff\xfc", &pair[..], b"\xff"].concat()));
            frame += 1;
        }
        captioned.push(stream[at]);
    }
    captioned
}

fn write_mpeg2(library: &Library, name: &str, pairs: &Pairs) {
    library.ffmpeg(&format!("{PICTURE} -c:v mpeg2video -bf 0"), "plain.m2v");
    let user_data = |captions: &[u8]| [b"\0\0\x01\xb2", captions].concat();
    let plain = library.read("plain.m2v");
    library.write("raw.m2v", with_captions(&plain, pairs, |unit| unit[0] == 1, user_data));
    library.ffmpeg("-fflags +genpts -r 30000/1001 -i raw.m2v -c copy", name);
}

fn write_hevc(library: &Library, name: &str, pairs: &Pairs) {
    let encoder = "-c:v libx265 -preset ultrafast -x265-params log-level=none:bframes=0";
    library.ffmpeg(&format!("{PICTURE} {encoder}"), "plain.hevc");
    let is_slice = |unit: &[u8]| unit[0] >> 1 < 32;
    let sei = |captions: &[u8]| [b"\0\0\x01\x4e\x01\x04\x0e\xb5\0\x31", captions, b"\x80"].concat();
    library.write("raw.hevc", with_captions(&library.read("plain.hevc"), pairs, is_slice, sei));
    library.ffmpeg("-fflags +genpts -r 30000/1001 -i raw.hevc -c copy", name);
}

fn await_captions(library: &Library, video: &str) -> Value {
    poll_slowly("the captions", || {
        library
            .tracks(video, "subtitle")
            .into_iter()
            .find(|track| track["transcoded_from"] == "eia_608")
    })
}

/// Each cue with its times in tenths of a second.
fn cues(library: &Library, video: &str) -> Vec<String> {
    let tenths = |time: &str| {
        let seconds: f64 = time.trim_start_matches("00:00:").parse().expect("it is a time");
        (seconds * 10.0).round()
    };

    let mut cues = Vec::new();
    for cue in library.subtitles(video, &await_captions(library, video)).split("\n\n").skip(1) {
        let (times, text) = cue.split_once('\n').expect("a cue has text");
        let (start, end) = times.split_once(" --> ").expect("a cue has times");
        cues.push(format!("{}-{} {}", tenths(start), tenths(end), text.trim()));
    }
    cues
}

#[test]
fn captions_that_pop_on_are_extracted_from_each_codec() {
    let library = Library::start();
    write_mpeg2(&library, "antenna.ts", &pop_on());
    write_hevc(&library, "satellite.mkv", &pop_on());
    // Its B-frames store the captions out of their order.
    library.ffmpeg("-i antenna.ts -c:v libx264 -preset veryfast -g 30 -a53cc 1", "cable.mp4");
    library.upload(&["antenna.ts", "satellite.mkv", "cable.mp4"]);

    for video in ["antenna", "satellite", "cable"] {
        let expected = ["20-40 THE FERRY IS LATE", "50-70 BRING THE LANTERN"];
        assert_eq!(cues(&library, video), expected, "{video}");
    }

    let track = await_captions(&library, "cable");
    assert_eq!(json!([track["name"], track["flags"]]), json!(["s0", ["hearing_impaired"]]));
    assert_eq!(library.media_lines("cable", "SUBTITLES").len(), 1);
    assert!(library.played("cable", &["--subs", "eng"]).contains(&"s0".to_owned()));
    poll_slowly("the search", || {
        (library.tools().items(&["search", "lantern"]).len() == 3).then_some(())
    });
}

/// Writes film as NTSC carries it: every second picture repeats a field, and each field has an entry of captions.
fn write_pulldown(library: &Library, name: &str, pairs: &Pairs) {
    const REPEAT_FIRST_FIELD: u8 = 0x02;
    const TOP_FIELD_FIRST: u8 = 0x80;
    const PROGRESSIVE_SEQUENCE: u8 = 0x08;
    let film = "-f lavfi -i testsrc2=s=320x240:r=30000/1001 -frames:v 192";
    library.ffmpeg(&format!("{film} -c:v mpeg2video -bf 0"), "plain.m2v");
    let mut plain = library.read("plain.m2v");

    let mut written = Vec::new();
    let mut picture = 0;
    let mut fields = 0..0;
    for at in 0..plain.len() {
        match plain[at..] {
            [0, 0, 1, 0xb5, 0x10..0x20, ..] => plain[at + 5] &= !PROGRESSIVE_SEQUENCE,
            [0, 0, 1, 0xb5, 0x80..0x90, ..] => {
                let repeats = picture % 2 == 0;
                plain[at + 7] |= if repeats { REPEAT_FIRST_FIELD } else { 0 };
                plain[at + 7] |= if fields.end % 2 == 0 { TOP_FIELD_FIRST } else { 0 };
                fields = fields.end..fields.end + 2 + usize::from(repeats);
                picture += 1;
            }
            [0, 0, 1, 1, ..] => {
                written.extend(b"\0\0\x01\xb2GA94\x03");
                written.extend([0x40 | u8::try_from(fields.len()).expect("it is 2 or 3"), 0xff]);
                for field in fields.clone() {
                    let (kind, pair) =
                        if field % 2 == 0 { (0xfc, pairs.get(&(field / 2))) } else { (0xfd, None) };
                    written.push(kind);
                    written.extend(pair.copied().unwrap_or_default().map(with_parity));
                }
                written.push(0xff);
            }
            _ => {}
        }
        written.push(plain[at]);
    }

    library.write("raw.m2v", written);
    library.ffmpeg("-fflags +genpts -i raw.m2v -c copy", name);
}

#[test]
fn captions_of_film_with_soft_pulldown_keep_their_letters_and_times() {
    let library = Library::start();
    write_pulldown(&library, "film.ts", &pop_on());
    library.upload(&["film.ts"]);

    assert_eq!(cues(&library, "film"), ["20-40 THE FERRY IS LATE", "50-70 BRING THE LANTERN"]);
}

#[test]
fn each_row_that_rolls_up_is_one_cue() {
    let library = Library::start();
    write_mpeg2(&library, "news.ts", &roll_up());
    library.upload(&["news.ts"]);

    let cues = cues(&library, "news");
    let texts = Vec::from_iter(cues.iter().filter_map(|cue| Some(cue.split_once(' ')?.1)));
    assert_eq!(texts, ["GOOD EVENING.", "THE HARBOUR", "IS CLOSED."]);
}

#[test]
fn removed_captions_stay_away_until_the_video_is_reprocessed() {
    let mut library = Library::start();
    write_mpeg2(&library, "padding.ts", &Pairs::new());
    write_mpeg2(&library, "later.ts", &roll_up());
    write_mpeg2(&library, "news.ts", &pop_on());
    library.upload(&["padding.ts", "news.ts"]);
    await_captions(&library, "news");
    must(library.tools(), "track rm news s0 --yes");

    // A worker looks at all videos again when it starts, the oldest first.
    library.node.kill();
    library.node.restart();
    library.upload(&["later.ts"]);
    await_captions(&library, "later");
    assert_eq!(jobs(library.tools(), "encode").expect("they are listed").len(), 2);
    assert_eq!(library.tracks("news", "subtitle"), [] as [Value; 0]);

    must(library.tools(), "video reprocess news");
    assert_eq!(cues(&library, "news").len(), 2);
}
