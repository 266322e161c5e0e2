use crate::redact::without_telemetry;

fn webvtt(cues: &[&str]) -> String {
    let blocks = cues.iter().map(|text| format!("\n00:00.000 --> 00:01.000\n{text}\n"));
    format!("WEBVTT\n{}", String::from_iter(blocks))
}

#[track_caller]
fn assert_shown(cues: &[&str], shown: &[&str]) {
    assert_eq!(without_telemetry(webvtt(cues).as_bytes()), webvtt(shown));
}

#[test]
fn a_cue_loses_only_the_line_with_its_position() {
    assert_shown(&["Frame 1\n[iso: 100] [latitude: 48.8577] [longitude: 2.2950]"], &["Frame 1\n-"]);
    assert_shown(&["Hello", "GPS (2.2950, 48.8577, 19)", "Goodbye"], &["Hello", "-", "Goodbye"]);
}

#[test]
fn telemetry_is_recognised_without_a_label() {
    for record in [
        "$XYZAB,120000,A,4851.46200,N,00217.70000,E",
        "Latitude 48.8577 North, Longitude 2.2950 East, heading towards the river",
        "48°51'27\"N 2°17'42\"E",
        "48.85 2.29",
        "<gps lat=\"48.8577\" lon=\"2.2950\"/>",
        "TjQ4Ljg1NzcgRTIuMjk1MCBzcGVlZCBmaWZ0eSBrbS9oIG5vcnRo",
        "PNDM\u{1}\u{2}",
    ] {
        assert_shown(&[record, "Parked", record], &["-", "Parked", "-"]);
    }
    assert_shown(&["North 48.8577\nEast 2.2950"], &["-\n-"]);
}

#[test]
fn ordinary_subtitles_keep_their_numbers() {
    let cues = [
        "Call 020 7946 0958.",
        "It was in 1984.",
        "<c.colour123456>3, 2, 1</c>",
        "東京タワーの高さは333メートルです",
        "No.",
    ];
    assert_shown(&cues, &cues);
}
