use bytes::Bytes;
use futures::executor::block_on;
use proptest::prelude::*;
use vs_core::{error::Failure, media::boxes::find};

use super::{Blanks, NotesEraser, blanks::contains, find_location, without_positions};

const PLACE: &[u8] = b"+48.8577+002.2950+035.000/";
const FRAMES: &[u8] = b"frames of the picture";

/// A camcorder's notes with two fields: north, and 48 degrees.
const NOTES: &[u8] = b"\x20\x0c\x9a\x66MDPM\x02\xb1N\0\0\x03\0\xb2\0\x30\0\x01";

fn length(bytes: &[u8]) -> u32 {
    u32::try_from(bytes.len()).expect("small")
}

fn boxed(kind: &[u8], parts: &[&[u8]]) -> Vec<u8> {
    let content = parts.concat();
    [&(length(&content) + 8).to_be_bytes(), kind, &content].concat()
}

fn table(kind: &[u8], words: &[u32]) -> Vec<u8> {
    let bytes: Vec<u8> = words.iter().flat_map(|word| word.to_be_bytes()).collect();
    boxed(kind, &[&[0; 4], &bytes])
}

/// An MP4 whose `mdat` comes first, and has [`FRAMES`] and then `samples`.
fn mp4(samples: &[u8], in_moov: &[&[u8]]) -> Vec<u8> {
    [boxed(b"mdat", &[FRAMES, samples]), boxed(b"moov", in_moov)].concat()
}

/// A track of data whose one sample is as long as [`PLACE`], and follows the frames.
fn data_track(format: &[u8], description: &[u8]) -> Vec<u8> {
    let stbl = [
        boxed(b"stsd", &[&[0, 0, 0, 0, 0, 0, 0, 1], &boxed(format, &[description])]),
        table(b"stts", &[1, 1, 1000]),
        table(b"stsc", &[1, 1, 1, 1]),
        table(b"stsz", &[length(PLACE), 1]),
        table(b"stco", &[1, 8 + length(FRAMES)]),
    ];
    let minf = boxed(b"minf", &[&boxed(b"stbl", &[&stbl.concat()])]);
    let mdia = boxed(
        b"mdia",
        &[&table(b"mdhd", &[0, 0, 1000, 1000]), &boxed(b"hdlr", &[&[0; 8], b"meta"]), &minf],
    );
    boxed(b"trak", &[&table(b"tkhd", &[0, 0, 3]), &mdia])
}

fn blanks_of(container: &str, file: &[u8]) -> Result<Blanks, Failure> {
    let read = |range: std::ops::Range<u64>| {
        let [start, end] = [range.start, range.end].map(|at| usize::try_from(at).expect("small"));
        std::future::ready(Ok(Bytes::copy_from_slice(&file[start..end])))
    };
    block_on(find_location(container, file.len() as u64, read))
}

fn copy_of(container: &str, file: &[u8]) -> Bytes {
    blanks_of(container, file).expect("removable").apply(0, Bytes::copy_from_slice(file))
}

#[track_caller]
fn assert_removed(container: &str, file: &[u8]) -> Bytes {
    assert!(contains(file, PLACE));
    let copy = copy_of(container, file);

    assert!(!contains(&copy, b"48.8577"), "{copy:?}");
    assert!(contains(&copy, FRAMES), "{copy:?}");
    assert_eq!(copy.len(), file.len());
    copy
}

#[test]
fn the_tag_of_an_android_phone_becomes_free_space() {
    let udta = boxed(
        b"udta",
        &[&boxed(b"\xa9xyz", &[PLACE]), &boxed(b"\xa9nam", &[b"Latitude Festival"])],
    );

    let copy = assert_removed("mov,mp4", &mp4(b"", &[&udta]));

    let udta = [b"moov", b"udta"].into_iter().try_fold(&copy[..], find).expect("is still there");
    assert_eq!(find(udta, b"free"), Some(&[0; PLACE.len()][..]));
    assert_eq!(find(udta, b"\xa9nam"), Some(&b"Latitude Festival"[..]));
}

#[test]
fn an_iphone_loses_its_location_and_keeps_its_other_tags() {
    let names = [
        boxed(b"mdta", &[b"com.apple.quicktime.model"]),
        boxed(b"mdta", &[b"com.apple.quicktime.location.ISO6709"]),
    ];
    let keys = boxed(b"keys", &[&[0, 0, 0, 0, 0, 0, 0, 2], &names.concat()]);
    let items =
        boxed(b"ilst", &[&boxed(&[0, 0, 0, 1], &[b"iPhone 15"]), &boxed(&[0, 0, 0, 2], &[PLACE])]);

    for version in [&[][..], &[0; 4]] {
        let copy = assert_removed("mov", &mp4(b"", &[&boxed(b"meta", &[version, &keys, &items])]));
        assert!(contains(&copy, b"iPhone 15") && contains(&copy, b"quicktime.model"));
    }
}

#[test]
fn xmp_behind_the_index_is_removed() {
    let xmp = boxed(b"uuid", &[&[7; 16], b"<exif:GPSLatitude>", PLACE]);
    assert_removed("mov", &[mp4(b"", &[]), xmp].concat());
}

#[test]
fn a_track_of_telemetry_goes_with_its_samples() {
    for track in
        [data_track(b"gpmd", b""), data_track(b"mebx", b"com.apple.quicktime.location.ISO6709")]
    {
        let copy = assert_removed("mov", &mp4(PLACE, &[&track]));
        assert!(!contains(&copy, b"trak"));
    }
}

#[test]
fn the_subtitles_of_a_drone_go_and_those_of_a_film_stay() {
    let mut track = data_track(b"tx3g", b"");
    let handler = memchr::memmem::find(&track, b"meta").expect("it has one");
    track[handler..][..4].copy_from_slice(b"sbtl");

    let of_drone = mp4(b"GPS (2.2950, 48.8577, 19) ", &[&track]);
    assert!(!contains(&copy_of("mov", &of_drone), b"48.8577"));
    assert!(
        blanks_of("mov", &mp4(b"Turn the GPS off, will you", &[&track]))
            .expect("searched")
            .is_empty()
    );
}

#[test]
fn a_cue_loses_only_the_line_with_its_position() {
    let cue = "WEBVTT\n\n00:00.000 --> 00:01.000\nFrame 1\n[iso: 100] [latitude: 48.8577] [longitude: 2.2950]\n";
    assert_eq!(without_positions(cue.into()), "WEBVTT\n\n00:00.000 --> 00:01.000\nFrame 1\n-\n");
}

#[test]
fn the_positions_that_a_dashcam_lists_are_removed() {
    let list = table(b"gps ", &[0, 8 + length(FRAMES), length(PLACE)]);
    assert_removed("mov", &mp4(PLACE, &[&list]));
}

#[test]
fn a_file_without_a_location_stays_identical() {
    let faces = data_track(b"mebx", b"com.apple.quicktime.detected-face");
    let udta = boxed(b"udta", &[&boxed(b"\xa9nam", &[b"On location"])]);

    assert!(
        blanks_of("mov", &mp4(&[1; PLACE.len()], &[&faces, &udta])).expect("searched").is_empty()
    );
    assert!(
        blanks_of("matroska,webm", b"TITLE On location 2024-05-17").expect("searched").is_empty()
    );
}

#[test]
fn the_tag_of_another_container_is_blanked_at_either_end() {
    let tag = [b"LOCATION\x44\x87\x9a", PLACE].concat();
    let frames = [FRAMES, &vec![0; 9 << 20]].concat();

    assert_removed("matroska,webm", &[&tag[..], &frames].concat());
    assert_removed("matroska,webm", &[&frames[..], &tag].concat());
}

#[test]
fn a_location_that_cannot_be_removed_refuses_the_download() {
    let fragmented = [mp4(b"", &[&data_track(b"gpmd", b"")]), boxed(b"moof", &[])].concat();
    let ogg = [b"location=", PLACE].concat();

    for (container, file) in
        [("mov", fragmented), ("ogg", ogg), ("mpegts", NOTES.to_vec()), ("mov", mp4(NOTES, &[]))]
    {
        let refusal = blanks_of(container, &file).expect_err("refused");
        assert_eq!(refusal.what, "this link cannot download the file");
    }
}

proptest! {
    #[test]
    fn the_notes_of_a_camcorder_are_erased_however_the_track_is_sliced(slice_bytes in 1..80_usize) {
        const ERASED: &[u8] = b"\x20\x0c\x9a\x66MDPM\x02\x01\x01\0\0\x03\0\x01\0\x01\0\x01";
        let track = [FRAMES, NOTES, FRAMES, NOTES, FRAMES].concat();

        let mut eraser = NotesEraser::default();
        let slices = track.chunks(slice_bytes).map(|slice| eraser.push(Bytes::copy_from_slice(slice)));
        prop_assert_eq!(Vec::from_iter(slices).concat(), [FRAMES, ERASED, FRAMES, ERASED, FRAMES].concat());
    }

    #[test]
    fn a_range_of_the_copy_equals_that_part_of_the_whole(start in 0..300_usize, length in 0..300_usize) {
        let file = mp4(PLACE, &[&data_track(b"gpmd", b""), &boxed(b"udta", &[&boxed(b"loci", &[PLACE])])]);
        let range = start.min(file.len())..(start + length).min(file.len());

        let blanks = blanks_of("mov", &file).expect("removable");
        let part = blanks.apply(range.start as u64, Bytes::copy_from_slice(&file[range.clone()]));
        prop_assert_eq!(part, copy_of("mov", &file).slice(range));
    }
}
