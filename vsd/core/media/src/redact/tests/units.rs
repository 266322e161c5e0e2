use bytes::Bytes;
use proptest::prelude::*;
use vsd_core_state::stream_format::{VideoCodec, VideoFormat};

use super::{AVC_CONFIG, NOTES, SECRET, SLICE, contains};
use crate::{
    codec::{
        nal::{escaped, join_with_lengths},
        sei::{messages_in, take_message},
    },
    frames::{Frame, FrameKind, mp4},
    redact::{FragmentRedactor, units::NalCodec},
};

const TIMING: &[u8] = b"\x01\x03\x04\0\0";
const CAPTIONS: &[u8] = b"\x04\x07\xb5\0\x31GA94";

fn redacted(codec: NalCodec, unit: &[u8]) -> Option<Vec<u8>> {
    let stream = [b"\0\0\x01", unit].concat();
    codec.redacted_in_stream(&stream).next().map(|(_, unit)| unit)
}

fn sei(messages: &[&[u8]]) -> Vec<u8> {
    [b"\x06", &escaped(&messages.concat())[..], b"\x80"].concat()
}

#[test]
fn timing_captions_and_the_version_of_x264_stay() {
    let uuid = 0xdc45_e9bd_e6d9_48b7_962c_d820_d923_eeef_u128.to_be_bytes();
    assert_eq!(
        redacted(NalCodec::H264, &sei(&[TIMING, CAPTIONS, b"\x05\x14", &uuid, b"x264"])),
        None
    );
}

#[test]
fn units_that_the_standard_leaves_open_are_emptied() {
    for (codec, header) in
        [(NalCodec::H264, &b"\x18"[..]), (NalCodec::H264, b"\x0c"), (NalCodec::Hevc, b"\x60\x01")]
    {
        let expected = [header, &[0xff; SECRET.len() - 1], b"\x80"].concat();
        assert_eq!(redacted(codec, &[header, SECRET].concat()), Some(expected));
    }
}

proptest! {
    #[test]
    fn an_unknown_message_of_any_length_gives_way_and_its_neighbours_stay(length in 16..1_100_usize, byte in 0..4_u8) {
        let size = [vec![0xff; length / 255], vec![u8::try_from(length % 255).expect("it is a byte")]].concat();
        let unit = sei(&[TIMING, b"\x05", &size, &vec![byte; length], CAPTIONS]);

        let new = redacted(NalCodec::H264, &unit).expect("it changes");
        prop_assert_eq!(new.len(), unit.len());
        prop_assert!(!contains(&new, b"\0\0\x01") && !contains(&new, b"\0\0\0"));

        let messages = messages_in(VideoCodec::H264, &new).expect("it is still an SEI unit");
        let mut rest = &messages[..];
        let kinds = [(); 3].map(|()| take_message(&mut rest).map(|(kind, _)| kind));
        prop_assert_eq!(kinds, [Some(1), Some(4), Some(254)]);
        prop_assert!(matches!(rest, [0x80] | [0x80, 0]));
    }

    #[test]
    fn the_notes_of_a_camcorder_are_erased_however_the_track_is_sliced(slice_bytes in 1..200_usize) {
        let format = VideoFormat { codec: VideoCodec::H264, config: Bytes::from_static(AVC_CONFIG), width: 16, height: 16 };
        let fragment = |notes: &[u8]| {
            let frame = Frame { kind: FrameKind::Key, time_us: 0, delay_us: 0, data: join_with_lengths([notes, SLICE]) };
            mp4::video_fragment(&[frame.clone(), Frame { time_us: 40_000, ..frame }], 80_000).repeat(2)
        };

        let mut redactor = FragmentRedactor::new(&mp4::init(Some(&format), None)).expect("it is valid").expect("it has units");
        let track = fragment(NOTES);
        let redact = |slice| redactor.push(slice).expect("it is valid");
        let slices = Vec::from_iter(track.chunks(slice_bytes).flat_map(redact));

        let erased = [&b"\x06\xfe\x20"[..], &[0xff; 0x20], b"\x80"].concat();
        prop_assert_eq!(slices.concat(), fragment(&erased));
    }
}
