//! Stored bytes per video byte on five nodes, compared with the reported ratio.

use crate::{
    BenchContext,
    balance::deviation_percent,
    common::{
        BenchResult,
        table::{Row, Samples, Target, print_line},
        tools,
    },
    nodes::{BenchCluster, StoredBytes},
};

const NODES: usize = 5;

/// A video and its overhead target.
struct Sample {
    mbit_s: u32,
    seconds: u32,
    redundancy: &'static str,
    target: Option<Target>,
}

const SINGLE: Option<Target> = Some(Target::OursAtMost(1.02));
const COPIES: Option<Target> = Some(Target::OursAtMost(3.05));
const CODED: Option<Target> = Some(Target::OursAtMost(1.72));
const HALF_MORE: Option<Target> = Some(Target::OursAtMost(1.55));
/// The last two are too short or too low in bitrate to code well: a stripe is padded to its longest
/// chunk.
const SAMPLES: [Sample; 11] = [
    Sample { mbit_s: 3, seconds: 100, redundancy: "replicate:1", target: SINGLE },
    Sample { mbit_s: 3, seconds: 100, redundancy: "replicate:3", target: COPIES },
    Sample { mbit_s: 3, seconds: 100, redundancy: "erasure", target: CODED },
    Sample { mbit_s: 6, seconds: 60, redundancy: "erasure", target: CODED },
    Sample { mbit_s: 12, seconds: 40, redundancy: "erasure", target: CODED },
    Sample { mbit_s: 3, seconds: 100, redundancy: "erasure:2+1", target: HALF_MORE },
    Sample { mbit_s: 12, seconds: 40, redundancy: "erasure:2+1", target: HALF_MORE },
    Sample {
        mbit_s: 3,
        seconds: 100,
        redundancy: "erasure:2+2",
        target: Some(Target::OursAtMost(2.1)),
    },
    Sample {
        mbit_s: 3,
        seconds: 100,
        redundancy: "erasure:3+1",
        target: Some(Target::OursAtMost(1.38)),
    },
    Sample { mbit_s: 1, seconds: 180, redundancy: "erasure", target: None },
    Sample { mbit_s: 3, seconds: 9, redundancy: "erasure", target: None },
];

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let nodes = BenchCluster::start(lab, "space", NODES)?;
    let begin = nodes.stored_bytes()?;
    let mut before = begin;
    let mut chunks = 0;

    for sample in SAMPLES {
        let seconds = (sample.seconds / lab.effort.video_divisor).max(4);
        let video = tools::make_video(lab.root, sample.mbit_s, seconds)?;
        let id = nodes.tools.upload(&video, sample.redundancy)?;
        let file_bytes = std::fs::metadata(&video)?.len() as f64;
        let (video, held) = nodes.wait_until_stored(&id)?;

        let per_video_byte = |bytes: f64| Samples::from_iter([bytes / file_bytes]);
        let what =
            format!("{}, {} Mbit/s, {} chunks", sample.redundancy, sample.mbit_s, video.chunks);
        lab.table.row(&Row {
            what: &what,
            unit: "x the file",
            ours: &per_video_byte(held.bytes - before.bytes),
            peer: Some(("as reported", &per_video_byte(video.physical_bytes))),
            target: sample.target,
        });

        chunks += video.chunks;
        before = held;
    }

    let StoredBytes { bytes, file_bytes, .. } = before;
    let around = ((file_bytes - begin.file_bytes) / (bytes - begin.bytes) - 1.0) * 100.0;
    print_line(&format!("  superblock overhead: {around:.2} %"));

    let spread = Samples::from_iter([deviation_percent(&nodes.chunk_bytes()?)]);
    let what = format!("{chunks} real chunks on {NODES} nodes, all schemes");
    lab.table.row(&Row {
        what: &what,
        unit: "% deviation of mean",
        ours: &spread,
        peer: None,
        target: None,
    });
    Ok(())
}
