//! Which formats the profiles of real apps accept.

use super::{
    format::{Coding, Format, Range},
    profile::DeviceProfile,
};
use crate::protocol::params::Params;

const ANDROID_TV: &str = include_str!("../../../../tests/fixtures/apps/android-tv.json");
const FINDROID: &str = include_str!("../../../../tests/fixtures/apps/findroid.json");

fn profile(json: &str) -> DeviceProfile {
    let mut params = Params::default();
    params.add_body(format!(r#"{{"DeviceProfile": {json}}}"#).as_bytes()).expect("it is JSON");
    params.object("DeviceProfile").expect("it is valid").expect("it is there")
}

fn video(codec: &str, name: &str) -> Format {
    Format {
        codec: codec.to_owned(),
        coding: Coding::parse(name),
        width: 1_920,
        ..Format::default()
    }
}

fn audio(codec: &str, channels: u32) -> Format {
    Format { codec: codec.to_owned(), channels, ..Format::default() }
}

#[test]
fn a_file_has_to_meet_all_limits_of_its_codecs() {
    let h264 = video("h264", "avc1.640028");
    let hevc = video("hevc", "hvc1.2.4.L153.B0");
    let aac = audio("aac", 2);

    for (container, video, audio, plays) in [
        ("mkv", &h264, &audio("dts", 6), true),
        ("mp4", &Format { range: Range::Hlg, ..hevc.clone() }, &aac, true),
        ("avi", &h264, &aac, false),
        ("mkv", &h264, &audio("wmav2", 2), false),
        ("mkv", &h264, &audio("aac", 12), false),
        ("mkv", &video("h264", "avc1.6e0028"), &aac, false),
        ("mkv", &video("h264", "avc1.640034"), &aac, false),
        ("mkv", &Format { range: Range::Hdr10, ..hevc.clone() }, &aac, false),
        ("mkv", &video("av1", ""), &aac, false),
    ] {
        let plays_with = |json| profile(json).plays_file(&[container], Some(video), Some(audio));
        assert_eq!(plays_with(ANDROID_TV), plays, "{container} {video:?} {audio:?}");
        assert!(plays_with(FINDROID));
    }
}

#[test]
fn hls_has_codecs_of_its_own() {
    let tv = profile(ANDROID_TV);
    let vp9 = video("vp9", "vp09.00.40.08");
    assert!(tv.decodes(&vp9) && !tv.wants_video_in_hls(&vp9));
    assert!(tv.wants_audio_in_hls(&audio("ac3", 6)) && !tv.wants_audio_in_hls(&audio("eac3", 6)));
}

/// Apple's player shows nothing of HEVC with the tag `hev1`, and that of a file is not known.
#[test]
fn what_is_required_and_not_known_leads_to_hls() {
    let apple = profile(
        r#"{"DirectPlayProfiles": [{"Type": "Video"}], "TranscodingProfiles": [{"Type": "Video"}],
        "CodecProfiles": [{"Type": "Video", "Conditions": [
            {"Condition": "EqualsAny", "Property": "VideoCodecTag", "Value": "hvc1|dvh1", "IsRequired": true}
        ]}]}"#,
    );
    let in_file = video("hevc", "hvc1.1.6.L120.90");
    assert!(!apple.plays_file(&["mp4"], Some(&in_file), None));
    assert!(apple.wants_video_in_hls(&Format { tag: Some("hvc1".to_owned()), ..in_file }));
}
