use bytes::Bytes;
use proptest::prelude::*;
use vs_core::media::boxes::{VISUAL_ENTRY_BYTES, find};

use super::{
    AVC_CONFIG, NOTES, PLACE, SECRET, SLICE, assert_identical, assert_removed, assert_unrecognised,
    blanks_of, contains, copy_of,
};
use crate::{
    codec::nal::join_with_lengths,
    frames::mp4::{boxed, table, word},
};

/// The length of the one frame of [`mp4`].
const FRAME_BYTES: usize = 4 + SLICE.len();

/// A track with one sample, which is at this offset of the `mdat` that begins the file.
fn track(handler: &[u8], entry: &[u8], offset: usize, bytes: usize) -> Vec<u8> {
    let stbl = [
        boxed(b"stsd", &[&[0, 0, 0, 0, 0, 0, 0, 1], entry]),
        table(b"stts", &[0, 1, 1, 1000]),
        table(b"stsc", &[0, 1, 1, 1, 1]),
        table(b"stsz", &[0, word(bytes), 1]),
        table(b"stco", &[0, 1, word(8 + offset)]),
    ];
    let minf = boxed(b"minf", &[&boxed(b"stbl", &[&stbl.concat()])]);
    let mdhd = table(b"mdhd", &[0, 0, 0, 1000, 1000]);
    let mdia = boxed(b"mdia", &[&mdhd, &boxed(b"hdlr", &[&[0; 8], handler]), &minf]);
    boxed(b"trak", &[&table(b"tkhd", &[0, 0, 0, word(offset + 1)]), &mdia])
}

fn video_track(format: &[u8; 4], more_boxes: &[u8], frame_bytes: usize) -> Vec<u8> {
    let entry =
        boxed(format, &[&[0; VISUAL_ENTRY_BYTES], &boxed(b"avcC", &[AVC_CONFIG]), more_boxes]);
    track(b"vide", &entry, 0, frame_bytes)
}

/// An MP4 whose `mdat` comes first, and has one frame and then `samples`.
fn mp4(samples: &[u8], in_moov: &[&[u8]]) -> Vec<u8> {
    let moov = boxed(b"moov", &[&video_track(b"avc1", b"", FRAME_BYTES), &in_moov.concat()]);
    [boxed(b"mdat", &[&join_with_lengths([SLICE]), samples]), moov].concat()
}

/// A track of data whose one sample is as long as [`PLACE`], and follows the frame.
fn data_track(format: &[u8; 4], key: &[u8]) -> Vec<u8> {
    let keys = boxed(b"keys", &[&boxed(&[0, 0, 0, 1], &[&boxed(b"keyd", &[b"mdta", key])])]);
    track(b"meta", &boxed(format, &[&[0; 8], &keys]), FRAME_BYTES, PLACE.len())
}

/// An MP4 with a text track of one sample.
fn with_cue(sample: &[u8]) -> Vec<u8> {
    mp4(sample, &[&track(b"sbtl", &boxed(b"tx3g", &[]), FRAME_BYTES, sample.len())])
}

fn text_sample(text: &[u8]) -> Vec<u8> {
    [&word(text.len()).to_be_bytes()[2..], text].concat()
}

#[test]
fn the_tag_of_an_android_phone_becomes_free_space() {
    let udta = boxed(
        b"udta",
        &[&boxed(b"\xa9xyz", &[PLACE]), &boxed(b"\xa9nam", &[b"Latitude Festival"])],
    );

    let copy = assert_removed("mov,mp4", &mp4(b"", &[&udta]), PLACE);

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
        let copy =
            assert_removed("mov", &mp4(b"", &[&boxed(b"meta", &[version, &keys, &items])]), PLACE);
        assert!(contains(&copy, b"iPhone 15") && contains(&copy, b"quicktime.model"));
    }
}

#[test]
fn coordinates_in_a_comment_or_a_name_are_removed() {
    for place in [PLACE, b"48,8577 2,2950", "48°51'27\"N 2°17'42\"E".as_bytes()] {
        assert_removed(
            "mov",
            &mp4(b"", &[&boxed(b"udta", &[&boxed(b"\xa9cmt", &[place])])]),
            place,
        );
    }
    let handler = [b"tmcd", &[0; 12][..], PLACE].concat();
    assert_removed(
        "mov",
        &mp4(b"1234", &[&track(&handler, &boxed(b"tmcd", &[]), FRAME_BYTES, 4)]),
        PLACE,
    );
}

#[test]
fn xmp_stays_only_if_all_its_namespaces_are_known() {
    let with_xmp = |namespace: &[u8], value: &[u8]| {
        let packet =
            [b"<?xpacket?><rdf:Description xmlns:a=\"", namespace, b"\" a:b=\"", value, b"\"/>"]
                .concat();
        let uuid = 0xbe7a_cfcb_97a9_42e8_9c71_9994_91e3_afac_u128.to_be_bytes();
        [mp4(b"", &[]), boxed(b"uuid", &[&uuid, &packet])].concat()
    };

    assert_identical("mov", &with_xmp(b"http://ns.adobe.com/xmp/1.0/DynamicMedia/", b"25.000000"));
    assert_removed("mov", &with_xmp(b"http://ns.adobe.com/exif/1.0/", PLACE), PLACE);
}

#[test]
fn a_data_track_goes_with_its_samples() {
    for (format, key) in
        [(b"gpmd", &b""[..]), (b"mett", b""), (b"mebx", b"com.apple.quicktime.location.ISO6709")]
    {
        let copy = assert_removed("mov", &mp4(PLACE, &[&data_track(format, key)]), PLACE);
        assert!(!contains(&copy, format));
    }
}

#[test]
fn the_text_track_of_a_camera_goes_and_that_of_a_film_stays() {
    for sample in [
        text_sample(b"GPS (2.2950, 48.8577, 19)"),
        text_sample(b"N48:51:27 E2:17:42 50km/h"),
        b"\0\0PNDM\x22\xbd\x77\x19\x01\xa1\xd3\x5e".to_vec(),
    ] {
        let copy = assert_removed("mov", &with_cue(&sample), &sample[2..]);
        assert!(!contains(&copy, b"tx3g"));
    }
    assert_identical("mov", &with_cue(&text_sample(b"Turn the GPS off, will you")));
    assert_identical("mov", &with_cue(&text_sample(b"\xfe\xff\0N\0o")));
}

#[test]
fn what_a_dashcam_writes_between_the_frames_is_removed() {
    let list = table(b"gps ", &[0, 0, word(8 + FRAME_BYTES), word(PLACE.len())]);
    assert_removed("mov", &mp4(PLACE, &[&list]), PLACE);
    assert_removed("mov", &mp4(SECRET, &[]), SECRET);
}

#[test]
fn unknown_boxes_free_space_and_trailers_are_blanked() {
    let in_entry = video_track(b"avc1", &boxed(b"what", &[SECRET]), FRAME_BYTES);
    for file in [
        mp4(b"", &[&boxed(b"what", &[SECRET])]),
        [boxed(b"mdat", &[&join_with_lengths([SLICE])]), boxed(b"moov", &[&in_entry])].concat(),
        [mp4(b"", &[]), boxed(b"inst", &[SECRET])].concat(),
        [mp4(b"", &[]), boxed(b"free", &[&boxed(b"gps ", &[SECRET])])].concat(),
        [&mp4(b"", &[]), SECRET].concat(),
    ] {
        assert_removed("mov", &file, SECRET);
    }
}

#[test]
fn the_notes_of_a_camcorder_are_erased_from_its_frames() {
    let frame = join_with_lengths([NOTES, SLICE]);
    let file =
        [boxed(b"mdat", &[&frame]), boxed(b"moov", &[&video_track(b"avc1", b"", frame.len())])]
            .concat();
    assert_removed("mov", &file, b"MDPM\x02\xb1N");
}

#[test]
fn a_file_whose_parts_are_all_recognised_stays_identical() {
    let faces = data_track(b"mebx", b"com.apple.quicktime.detected-face");
    let udta = boxed(b"udta", &[&boxed(b"\xa9nam", &[b"On location"])]);

    assert_identical("mov", &mp4(&[1; PLACE.len()], &[&faces, &udta, &boxed(b"free", &[&[0; 9]])]));
}

#[test]
fn a_file_is_not_redacted_if_that_could_break_it() {
    let fragment =
        boxed(b"moof", &[&boxed(b"traf", &[&table(b"tfhd", &[0, word(FRAME_BYTES + 1)])])]);
    let mdat = boxed(b"mdat", &[&join_with_lengths([SLICE])]);

    for file in [
        [mp4(PLACE, &[&data_track(b"gpmd", b"")]), fragment].concat(),
        [&mdat[..], &boxed(b"moov", &[&video_track(b"jpeg", b"", FRAME_BYTES)])].concat(),
        [boxed(b"mdat", &[b"\xff\xd8JPEG"]), boxed(b"moov", &[&video_track(b"mp4v", b"", 6)])]
            .concat(),
        [&mdat[..], &boxed(b"moov", &[&video_track(b"avc1", b"", FRAME_BYTES - 1)])].concat(),
        [&mdat[..], &boxed(b"moov", &[&boxed(b"cmov", &[SECRET])])].concat(),
    ] {
        assert_unrecognised("mov", &file);
    }
}

proptest! {
    #[test]
    fn a_range_of_the_copy_equals_that_part_of_the_whole(start in 0..700_usize, length in 0..700_usize) {
        let file = mp4(PLACE, &[&data_track(b"gpmd", b""), &boxed(b"udta", &[&boxed(b"loci", &[PLACE])])]);
        let range = start.min(file.len())..(start + length).min(file.len());

        let blanks = blanks_of("mov", &file).expect("removable");
        let part = blanks.apply(range.start as u64, Bytes::copy_from_slice(&file[range.clone()]));
        prop_assert_eq!(part, copy_of("mov", &file).slice(range));
    }
}
