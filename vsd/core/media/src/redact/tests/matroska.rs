use super::{
    AVC_CONFIG, NOTES, PLACE, SECRET, SLICE, assert_identical, assert_removed, assert_unrecognised,
    contains,
};
use crate::codec::nal::join_with_lengths;

const CHECKSUM: &[u8] = b"\xbf\x84CRC!";

fn element(id: &[u8], parts: &[&[u8]]) -> Vec<u8> {
    let content = parts.concat();
    [id, &(content.len() as u64 | 1 << 56).to_be_bytes(), &content].concat()
}

fn track(number: u8, codec: &[u8]) -> Vec<u8> {
    let fields = [
        element(b"\xd7", &[&[number]]),
        element(b"\x86", &[codec]),
        element(b"\x63\xa2", &[AVC_CONFIG]),
    ];
    element(b"\xae", &[&fields.concat()])
}

fn block(track: u8, frame: &[u8]) -> Vec<u8> {
    element(b"\xa3", &[&[0x80 | track, 0, 0, 0], frame])
}

fn tags(name: &[u8], value: &[u8]) -> Vec<u8> {
    let simple =
        element(b"\x67\xc8", &[&element(b"\x45\xa3", &[name]), &element(b"\x44\x87", &[value])]);
    element(b"\x12\x54\xc3\x67", &[CHECKSUM, &element(b"\x73\x73", &[&simple])])
}

/// A file with one frame of H.264 in track 1. The arguments are added to its tracks, to its cluster and to its segment.
fn file_with(tracks: &[u8], blocks: &[u8], behind: &[u8]) -> Vec<u8> {
    let tracks = element(b"\x16\x54\xae\x6b", &[&track(1, b"V_MPEG4/ISO/AVC"), tracks]);
    let cluster = element(b"\x1f\x43\xb6\x75", &[&block(1, &join_with_lengths([SLICE])), blocks]);
    element(b"\x18\x53\x80\x67", &[&tracks, &cluster, behind])
}

#[test]
fn a_tag_stays_only_if_its_name_is_known() {
    assert_identical(
        "matroska,webm",
        &file_with(b"", b"", &tags(b"TITLE", b"On location 2024-05-17")),
    );
    assert_identical(
        "matroska,webm",
        &file_with(b"", b"", &tags(b"DURATION-eng", b"00:00:10.148000000")),
    );

    let copy =
        assert_removed("matroska,webm", &file_with(b"", b"", &tags(b"LOCATION", PLACE)), PLACE);
    assert!(!contains(&copy, CHECKSUM), "a checksum of changed content would be wrong");
}

#[test]
fn a_tag_is_found_however_far_it_is_from_the_ends() {
    let padding = element(b"\xec", &[&vec![0; 5 << 20]]);
    let behind = [&padding[..], &tags(b"LOCATION", PLACE), &padding].concat();
    assert_removed("matroska", &file_with(b"", b"", &behind), PLACE);
}

#[test]
fn unknown_elements_tracks_attachments_and_trailers_are_blanked() {
    let attachment =
        element(b"\x19\x41\xa4\x69", &[&element(b"\x61\xa7", &[&element(b"\x46\x5c", &[SECRET])])]);
    for file in [
        file_with(b"", &element(b"\x4f\x4f", &[SECRET]), b""),
        file_with(b"", b"", &element(b"\xec", &[SECRET])),
        file_with(&track(2, b"D_TELEMETRY"), &block(2, SECRET), b""),
        file_with(b"", &block(9, SECRET), b""),
        file_with(b"", b"", &attachment),
        [&file_with(b"", b"", b""), SECRET].concat(),
    ] {
        assert_removed("matroska", &file, SECRET);
    }
    assert_removed(
        "matroska",
        &file_with(b"", &block(1, &join_with_lengths([NOTES])), b""),
        b"MDPM",
    );
}

#[test]
fn subtitles_stay_unless_they_are_telemetry() {
    let with_cue = |codec: &[u8], text: &[u8]| file_with(&track(2, codec), &block(2, text), b"");

    assert_identical("matroska", &with_cue(b"S_TEXT/UTF8", b"It was in 1984."));
    assert_identical(
        "matroska",
        &with_cue(b"S_TEXT/ASS", b"1234,0,Main,,0000,0000,0000,,{\\pos(1280,720)}Well, no."),
    );
    assert_identical(
        "matroska",
        &with_cue(b"S_TEXT/ASS", b"1,0,Sign,,0,0,0,,{\\p1}m 0 0 l 100 0 100 100 0 100"),
    );
    assert_identical(
        "matroska",
        &with_cue(b"D_WEBVTT/SUBTITLES", b"101\nline:85% position:50% size:80%\nHello"),
    );
    let copy = assert_removed("matroska", &with_cue(b"S_TEXT/UTF8", PLACE), PLACE);
    assert!(!contains(&copy, b"S_TEXT"));
}

#[test]
fn a_file_is_not_redacted_if_that_could_break_it() {
    assert_unrecognised("matroska", &file_with(&track(2, b"V_MJPEG"), b"", b""));
    assert_unrecognised("matroska", &file_with(b"", b"\0damage", b""));
    assert_unrecognised("matroska", &file_with(b"", b"", b"").repeat(2));
}
