//! The choice of an encoder, and the fall-back to x264. A script plays the device.

use vs_tests::{Node, http, line::vsctl};

use super::encoding::{Gate, HEVC, assert_follows_source, generate, get, urls};

/// VA-API is x264 with other parameter sets. The mode says whether it `works`, passes only its
/// `trial`, or is `gone`. QSV fails with the status of a recent ffmpeg.
const WITH_VAAPI: &str = r#"#!/bin/sh
    case "$(cat "$0.mode") $*" in
        works*h264_vaapi* | trial*testsrc2*h264_vaapi*) [ "$MESA_SHADER_CACHE_DISABLE" ] || kill -XFSZ $$;;
        *h264_qsv*) echo '[error] no driver' >&2; exit 255;;
        *h264_vaapi* | *h264_nvenc*) echo '[error] the device is away' >&2; exit 1;;
        *) exec ffmpeg "$@";;
    esac
    exec ffmpeg $(echo "$*" | sed 's|-vaapi_device /dev/null||; s/,hwupload//; s/h264_vaapi/libx264 -coder 0/')"#;

fn encoder_check(node: &Node) -> String {
    let report = vsctl(node.tools(), "doctor -o csv").out();
    report.lines().find(|line| line.contains("encoder,")).expect("there is such a check").to_owned()
}

#[test]
fn hardware_is_chosen_by_a_trial_and_x264_takes_over_under_new_urls() {
    let gate = Gate::new(WITH_VAAPI, "works");
    let node = Node::start(&[&gate.setting(), "worker.device=/dev/null"]);
    node.tools().configure(&[("renditions.background", "off")]);
    let upload = |seconds: u32| {
        let args = format!("-an -t {seconds} {HEVC}");
        node.tools()
            .upload(&generate(&node, &format!("{seconds}.mp4"), "128x72:r=2", &args), &[])
            .id
    };
    let pieces_by =
        |encoder| node.metrics()[&format!("vsd_encode_pieces_total{{encoder=\"{encoder}\"}}")];

    let check = encoder_check(&node);
    assert!(
        check.contains("vaapi passed its test")
            && check.contains("qsv failed")
            && check.contains("no driver"),
        "{check}"
    );
    let begun = &upload(10);
    let old_urls = urls(&node, begun, "72p");
    get(&node, begun, &old_urls[old_urls.len() - 1]);
    assert_eq!(pieces_by("x264"), 0.0);

    // A video that the device refuses from the start has the same URLs with x264.
    gate.set("trial");
    let refused = &upload(2);
    get(&node, refused, &urls(&node, refused, "72p")[1]);
    assert_eq!(pieces_by("vaapi"), 1.0);

    gate.set("gone");
    let answer =
        http::get(node.addr(), &format!("/videos/{begun}/{}", old_urls[1])).expect("it answers");
    assert_eq!(answer.status, 404);
    assert_ne!(urls(&node, begun, "72p"), old_urls);
    assert_follows_source(&node, begun, "72p");

    let check = encoder_check(&node);
    for part in ["warning", "x264 passed its test", "vaapi failed (the device is away)"] {
        assert!(check.contains(part), "{check}");
    }
    assert_eq!(node.metrics()["vsd_encode_ffmpeg_failures_total{encoder=\"vaapi\"}"], 1.0 + 3.0);
}
