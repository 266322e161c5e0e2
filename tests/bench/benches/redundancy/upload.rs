//! Upload, download and space of a large Matroska file with three copies, compared with SeaweedFS.
//! All figures count bytes of the file.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use crate::{
    BenchContext,
    common::{
        BenchResult, package,
        table::{Row, Samples, Target, run_alternating, timed},
        tools::{self, output_of},
    },
    nodes::BenchCluster,
    seaweedfs::SeaweedFs,
};

const NODES: usize = 3;
pub(crate) const LARGE_MBIT_S: u32 = 20;

/// These give a file of about 218 MB.
const VIDEO_MBIT_S: u32 = 6;
const VIDEO_S: u32 = 290;

/// The two stores, and the file that both get.
struct Comparison {
    nodes: BenchCluster,
    peer: SeaweedFs,
    video: PathBuf,
    video_bytes: f64,
}

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let video = make_matroska(lab.root, VIDEO_S / lab.effort.video_divisor)?;
    let comparison = Comparison {
        nodes: BenchCluster::start(lab, "upload", NODES)?,
        peer: SeaweedFs::start(&lab.root.join("seaweedfs"))?,
        video_bytes: fs::metadata(&video)?.len() as f64,
        video,
    };

    let ids = comparison.measure_uploads(lab)?;
    comparison.measure_downloads(lab, &ids)
}

fn make_matroska(folder: &Path, seconds: u32) -> BenchResult<PathBuf> {
    let mp4 = tools::make_video(folder, VIDEO_MBIT_S, seconds)?;
    let matroska = mp4.with_extension("mkv");

    let mut command = Command::new(package::program("ffmpeg", "ffmpeg")?);
    command.args(["-nostdin", "-v", "error", "-i"]).arg(&mp4).args(["-c", "copy"]).arg(&matroska);
    output_of("ffmpeg", command.output()?)?;
    Ok(matroska)
}

impl Comparison {
    /// Returns the id of each round's video.
    fn measure_uploads(&self, lab: &mut BenchContext<'_>) -> BenchResult<Vec<String>> {
        let mut ids = Vec::new();
        let mut own_space = Samples::default();
        let mut own_writes = Samples::default();
        let upload = |_| {
            let stored_before = self.nodes.stored_bytes()?.file_bytes;
            let written_before = self.nodes.written_bytes()?;
            let (id, mb_per_s) =
                self.speed(|| self.nodes.tools.upload(&self.video, "replicate:3"))?;

            let (_, stored) = self.nodes.wait_until_stored(&id)?;
            own_space.push((stored.file_bytes - stored_before) / self.video_bytes);
            own_writes.push((self.nodes.written_bytes()? - written_before) / self.video_bytes);
            ids.push(id);
            Ok(mb_per_s)
        };

        let mut peer_space = Samples::default();
        let upload_to_peer = |round: usize| {
            let stored_before = self.peer.stored_bytes()?;
            let ((), mb_per_s) =
                self.speed(|| self.peer.upload(&self.video, &round.to_string()))?;
            peer_space.push((self.peer.stored_bytes()? - stored_before) / self.video_bytes);
            Ok(mb_per_s)
        };
        let (ours, peer) = run_alternating(lab.effort.uploads, upload, upload_to_peer)?;

        lab.table.row(&Row {
            what: &format!("upload of {:.0} MB until ready, 3 copies", self.video_bytes / 1e6),
            unit: "MB/s",
            ours: &ours,
            peer: Some(("SeaweedFS, fsync", &peer)),
            target: Some(Target::AtLeast(if has_sha_instructions() { 1.0 } else { 0.6 })),
        });
        lab.table.row(&Row {
            what: "  … on disks per video byte",
            unit: "bytes",
            ours: &own_space,
            peer: Some(("SeaweedFS", &peer_space)),
            target: Some(Target::OursAtMost(3.05)),
        });
        lab.table.row(&Row {
            what: "  … disk writes per video byte",
            unit: "bytes",
            ours: &own_writes,
            peer: None,
            target: None,
        });
        Ok(ids)
    }

    /// Each round reads another video, so that neither store has it in a cache of its own.
    fn measure_downloads(&self, lab: &mut BenchContext<'_>, ids: &[String]) -> BenchResult<()> {
        let copy = lab.root.join("copy.mkv");
        let speed_of = |download: &dyn Fn() -> BenchResult<()>| {
            let ((), mb_per_s) = self.speed(download)?;
            fs::remove_file(&copy)?;
            Ok(mb_per_s)
        };
        let (ours, peer) = run_alternating(
            ids.len(),
            |round| speed_of(&|| self.nodes.tools.download(&ids[round], &copy)),
            |round| speed_of(&|| self.peer.download(&round.to_string(), &copy)),
        )?;

        lab.table.row(&Row {
            what: "download into a synced file",
            unit: "MB/s",
            ours: &ours,
            peer: Some(("SeaweedFS", &peer)),
            target: Some(Target::AtLeast(0.7)),
        });
        Ok(())
    }

    /// The result of a transfer of the file, and its MB/s.
    fn speed<T>(&self, transfer: impl FnOnce() -> BenchResult<T>) -> BenchResult<(T, f64)> {
        let (result, took) = timed(transfer);
        Ok((result?, self.video_bytes / 1e6 / took.as_secs_f64()))
    }
}

/// Whether Linux lists the processor's instructions for SHA-256, under either of their names.
fn has_sha_instructions() -> bool {
    fs::read_to_string("/proc/cpuinfo")
        .is_ok_and(|info| info.split_whitespace().any(|flag| flag == "sha_ni" || flag == "sha2"))
}
