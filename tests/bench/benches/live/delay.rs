//! From sender to screen. `tests/browser/delay.js` draws a clock into the picture, and reads it on
//! each server's own page.

use std::{path::Path, process::Command};

use crate::{
    common::{
        BenchResult,
        table::{Row, Samples, Table, Target, run_alternating},
        tools::output_of,
    },
    servers::{Protocol, Servers, Stream, installed},
};

const WITHOUT_B_FRAMES: &str =
    "-c:v libx264 -preset ultrafast -tune zerolatency -profile:v baseline -g 60";
const WITH_B_FRAMES: &str =
    "-c:v libx264 -preset superfast -tune zerolatency -bf 2 -b_strategy 0 -g 60";
const HLS_MS_MAX: f64 = 3_000.0;
const WEBRTC_MS_MAX: f64 = 500.0;

pub(crate) fn measure(table: &mut Table, servers: &Servers, is_quick: bool) -> BenchResult<()> {
    let rounds = if is_quick { 1 } else { 3 };
    let mut add_row = |what: &str, ours: &Samples, peer: Option<&Samples>, target| {
        table.row(&Row {
            what,
            unit: "ms",
            ours,
            peer: peer.map(|peer| ("MediaMTX", peer)),
            target: Some(target),
        });
    };

    for (protocol, ms_max) in [(Protocol::Hls, HLS_MS_MAX), (Protocol::WebRtc, WEBRTC_MS_MAX)] {
        let of = |stream| delay_ms(&stream, protocol, WITHOUT_B_FRAMES, protocol);
        let (ours, peer) = run_alternating(
            rounds,
            |_| of(servers.new_stream(protocol)?),
            |_| of(servers.mediamtx.new_stream(protocol)),
        )?;

        add_row(
            &format!("sender to screen over {}", protocol.name()),
            &ours,
            None,
            Target::OursAtMost(ms_max),
        );
        add_row("  … beside the peer", &ours, Some(&peer), Target::AtMost(1.2));
    }

    // MediaMTX refuses B-frames, and leaves AAC out.
    let converted = |_| {
        delay_ms(
            &servers.new_stream(Protocol::WebRtc)?,
            Protocol::Hls,
            WITH_B_FRAMES,
            Protocol::WebRtc,
        )
    };
    let ours = (0..rounds).map(converted).collect::<BenchResult<_>>()?;
    add_row("  … from RTMP with B-frames and AAC", &ours, None, Target::OursAtMost(WEBRTC_MS_MAX));
    Ok(())
}

/// The median of the pictures of ten seconds.
fn delay_ms(
    stream: &Stream,
    sent_for: Protocol,
    video_args: &str,
    watched_over: Protocol,
) -> BenchResult<f64> {
    let mut command = Command::new("node");
    command.arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("../browser/delay.js"));
    command.args([&stream.watch_url, watched_over.name()]).arg(installed("ffmpeg")?);
    command.arg(format!("{video_args} {} {}", sent_for.output_args(), stream.ingest_url(sent_for)));

    Ok(String::from_utf8(output_of("delay.js", command.output()?)?)?.trim().parse()?)
}
