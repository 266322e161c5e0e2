//! MPEG-TS and MXF.

use proptest::prelude::*;

use super::{
    NOTES, PLACE, SECRET, SLICE, assert_identical, assert_removed, assert_unrecognised, contains,
    copy_of,
};

const PICTURE_PID: u16 = 0x100;
const VIDEO_PES: &[u8] = b"\0\0\x01\xe0\0\0\x80\0\0";
const START_CODE: &[u8] = b"\0\0\0\x01";

/// A packet whose adaptation field fills what the payload leaves.
fn packet(pid: u16, starts_unit: bool, payload: &[u8]) -> Vec<u8> {
    let [high, low] = pid.to_be_bytes();
    let stuffing = vec![0xff; 182 - payload.len()];
    let length = u8::try_from(1 + stuffing.len()).expect("it fits");
    [&[0x47, high | u8::from(starts_unit) << 6, low, 0x30, length, 0], &stuffing[..], payload]
        .concat()
}

/// A stream with one frame of H.264, followed by these packets. Its programme also declares PID 0x101, with the given type.
fn transport_stream(other_type: u8, packets: &[u8]) -> Vec<u8> {
    let list = packet(0, true, b"\0\0\xb0\x0d\0\x01\xc1\0\0\0\x01\xf0\0CRC!");
    let streams = [b"\x1b\xe1\0\xf0\0", &[other_type][..], b"\xe1\x01\xf0\0"].concat();
    let map = packet(
        0x1000,
        true,
        &[b"\0\x02\xb0\x17\0\x01\xc1\0\0\xe1\0\xf0\0", &streams[..], b"CRC!"].concat(),
    );
    let frame = packet(PICTURE_PID, true, &[VIDEO_PES, START_CODE, SLICE].concat());
    [&list[..], &map, &frame, &frame, packets].concat()
}

#[test]
fn only_packets_that_are_declared_as_picture_or_audio_stay() {
    const AAC: u8 = 0x0f;
    const METADATA: u8 = 0x15;

    assert_identical("mpegts", &transport_stream(AAC, &packet(0x101, false, b"audio")));
    for pid in [0x101, 0x300, 0x11, 0x1fff] {
        assert_removed("mpegts", &transport_stream(METADATA, &packet(pid, true, SECRET)), SECRET);
    }
}

#[test]
fn bytes_outside_the_packets_and_private_fields_are_blanked() {
    let stream = transport_stream(0, b"");
    assert_removed("mpegts", &[SECRET, &stream, SECRET, &stream, SECRET].concat(), SECRET);

    let mut private = packet(PICTURE_PID, false, b"more");
    private[5] = 0x02;
    private[7..][..SECRET.len()].copy_from_slice(SECRET);
    assert_removed("mpegts", &transport_stream(0, &private), SECRET);
}

#[test]
fn a_picture_of_an_unknown_type_is_not_blanked() {
    assert_unrecognised("mpegts", &transport_stream(0x33, &packet(0x101, true, VIDEO_PES)));
}

proptest! {
    #[test]
    fn notes_are_erased_wherever_packets_divide_them(payload_bytes in 1..60_usize, starts_units: bool) {
        let frame = [START_CODE, NOTES, START_CODE, b"\x41last slice"].concat();
        let header = if starts_units { VIDEO_PES } else { b"" };
        let packets = frame.chunks(payload_bytes).flat_map(|part| packet(PICTURE_PID, starts_units, &[header, part].concat()));
        let copy = copy_of("mpegts", &transport_stream(0, &Vec::from_iter(packets)));

        let payloads = copy.chunks(188).skip(4).flat_map(|packet| &packet[5 + usize::from(packet[4]) + header.len()..]);
        let stream = Vec::from_iter(payloads.copied());
        prop_assert_eq!(stream.len(), frame.len());
        prop_assert!(!contains(&stream, b"MDPM") && !contains(&stream, b"\xb1N"));
        prop_assert!(stream.ends_with(b"\x80\0\0\0\x01\x41last slice"));
    }
}

fn mxf_packet(kind: &[u8; 2], item: &[u8; 8], value: &[u8]) -> Vec<u8> {
    let length = u8::try_from(value.len()).expect("it is short");
    [b"\x06\x0e\x2b\x34", &kind[..], b"\x01\x01", item, &[0x81, length], value].concat()
}

/// A file with one frame, these packets, and a footer.
fn mxf_with(packets: &[u8]) -> Vec<u8> {
    let frame = mxf_packet(b"\x01\x02", b"\x0d\x01\x03\x01\x15\x01\x05\0", SLICE);
    [&frame[..], packets, &mxf_packet(b"\x02\x05", b"\x0d\x01\x02\x01\x01\x04\x04\0", b"")].concat()
}

#[test]
fn mxf_loses_its_data_elements_and_unknown_metadata() {
    let set = |tag: &[u8], value: &[u8]| {
        let item = [tag, &[0, u8::try_from(value.len()).expect("it is short")], value].concat();
        mxf_with(&mxf_packet(b"\x02\x53", b"\x0d\x01\x01\x01\x01\x01\x3f\0", &item))
    };

    let h264 = [START_CODE, NOTES, START_CODE, SLICE].concat();
    assert_removed(
        "mxf",
        &mxf_with(&mxf_packet(b"\x01\x02", b"\x0d\x01\x03\x01\x15\x01\x05\0", &h264)),
        b"MDPM",
    );
    assert_identical("mxf", &set(b"\x50\x03", b"a comment"));
    assert_removed("mxf", &set(b"\x50\x03", PLACE), PLACE);
    for file in [
        set(b"\xff\x01", SECRET),
        mxf_with(&mxf_packet(b"\x01\x02", b"\x0d\x01\x03\x01\x17\x01\x02\0", SECRET)),
        mxf_with(&mxf_packet(b"\x01\x01", b"\x03\x01\x02\x20\x01\0\0\0", SECRET)),
        [&mxf_with(b""), SECRET].concat(),
    ] {
        assert_removed("mxf", &file, SECRET);
    }
}
