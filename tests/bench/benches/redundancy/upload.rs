//! Upload, download and space of a large Matroska file with three copies, compared with SeaweedFS.
//! All figures count bytes of the file.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use vs_core::hash::uses_sha_instructions;

use crate::{
    BenchContext,
    common::{
        BenchResult, package,
        table::{Row, Samples, Target, run_alternating, run_round_robin, timed},
        tools::{self, output_of},
    },
    nodes::BenchCluster,
    seaweedfs::SeaweedFs,
};

const NODES: usize = 3;
pub(crate) const LARGE_MBIT_S: u32 = 20;

/// The test video's bitrate. With its duration, this gives a file of about 218 MB.
const VIDEO_MBIT_S: u32 = 6;
const VIDEO_S: u32 = 290;
const CLIPS: usize = 20;
const CLIP_S: u32 = 4;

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
    comparison.measure_downloads(lab, &ids)?;
    comparison.measure_one_node(lab)
}

fn make_matroska(folder: &Path, seconds: u32) -> BenchResult<PathBuf> {
    let mp4 = tools::make_video(folder, VIDEO_MBIT_S, seconds)?;
    let matroska = mp4.with_extension("mkv");

    let mut command = Command::new(package::program("ffmpeg", "ffmpeg")?);
    command.args(["-nostdin", "-v", "error", "-i"]).arg(&mp4).args(["-c", "copy"]).arg(&matroska);
    output_of("ffmpeg", command.output()?)?;
    Ok(matroska)
}

/// Fills the folder with copies of a clip that no library has yet. Returns their size.
fn fill_with_clips(folder: &Path, clip: &Path) -> BenchResult<u64> {
    fs::create_dir_all(folder)?;
    let mut bytes = 0;
    for nth in 0..CLIPS {
        let copy = folder.join(format!("{nth:02}.mp4"));
        tools::make_different(clip)?;
        bytes += fs::copy(clip, &copy)?;
        tools::make_different(&copy)?;
        fs::File::open(copy)?.sync_all()?;
    }
    Ok(bytes)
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

        let hashing = if uses_sha_instructions() { "" } else { ", no SHA instructions" };
        lab.table.row(&Row {
            what: &format!(
                "upload of {:.0} MB until ready, 3 copies{hashing}",
                self.video_bytes / 1e6
            ),
            unit: "MB/s",
            ours: &ours,
            peer: Some(("SeaweedFS, fsync", &peer)),
            target: Some(Target::AtLeast(by_processor(1.2, 0.8))),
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
        let copy = &lab.root.join("copy.mkv");
        let speed_of = |download: &dyn Fn() -> BenchResult<()>| {
            let ((), mb_per_s) = self.speed(download)?;
            fs::remove_file(copy)?;
            Ok(mb_per_s)
        };
        let gateway = &self.nodes.addrs()[0];
        let stream_url = |round: usize| format!("http://{gateway}/videos/{}/stream", ids[round]);

        let mut download =
            |round: usize| speed_of(&|| self.nodes.tools.download(&ids[round], copy));
        let mut stream = |round| speed_of(&|| self.peer.fetch(&stream_url(round), copy));
        let mut plain =
            |round: usize| speed_of(&|| self.peer.fetch(&self.peer.url(&round.to_string()), copy));
        let mut synced = |round: usize| speed_of(&|| self.peer.download(&round.to_string(), copy));
        let speeds =
            run_round_robin(ids.len(), &mut [&mut download, &mut stream, &mut plain, &mut synced])?;
        let speeds: Vec<Samples> = speeds.into_iter().map(Samples::from_iter).collect();

        let plain = ("SeaweedFS, curl", &speeds[2]);
        for (what, ours, peer, target) in [
            ("vsctl download", &speeds[0], plain, by_processor(0.8, 0.55)),
            ("  … if the peer syncs too", &speeds[0], ("SeaweedFS, fsync", &speeds[3]), 0.7),
            ("/videos/ID/stream", &speeds[1], plain, by_processor(1.0, 0.8)),
        ] {
            let target = Some(Target::AtLeast(target));
            lab.table.row(&Row { what, unit: "MB/s", ours, peer: Some(peer), target });
        }
        Ok(())
    }

    /// The large file and a folder of clips take turns.
    fn measure_one_node(&self, lab: &mut BenchContext<'_>) -> BenchResult<()> {
        let node = BenchCluster::start(lab, "upload-one", 1)?;
        let clip = tools::make_video(lab.root, LARGE_MBIT_S, CLIP_S)?;
        let folder = lab.root.join("clips");

        let upload_clips = |_| {
            let bytes = fill_with_clips(&folder, &clip)?;
            let args = ["upload", "-r", &folder.to_string_lossy(), "--renditions", "none"];
            let (uploaded, took) = timed(|| node.tools.vsctl(&args));
            uploaded?;
            node.await_thumbnails()?;
            Ok(bytes as f64 / 1e6 / took.as_secs_f64())
        };
        let upload_large = |_| {
            let (_, mb_per_s) = self.speed(|| node.tools.upload(&self.video, "replicate:1"))?;
            node.await_thumbnails().map(|()| mb_per_s)
        };
        let (clips, large) = run_alternating(lab.effort.uploads, upload_clips, upload_large)?;

        lab.table.row(&Row {
            what: "upload until ready, one node",
            unit: "MB/s",
            ours: &large,
            peer: None,
            target: None,
        });
        lab.table.row(&Row {
            what: &format!("a folder of {CLIPS} clips of 10 MB, one node"),
            unit: "MB/s",
            ours: &clips,
            peer: Some(("one large file", &large)),
            target: Some(Target::AtLeast(0.8)),
        });
        Ok(())
    }

    /// The result of a transfer of the file, and its MB/s.
    fn speed<T>(&self, transfer: impl FnOnce() -> BenchResult<T>) -> BenchResult<(T, f64)> {
        let (result, took) = timed(transfer);
        Ok((result?, self.video_bytes / 1e6 / took.as_secs_f64()))
    }
}

/// The target for hashing with SHA instructions or without, which `NO_SHA=1` turns off.
fn by_processor(with_sha: f64, without: f64) -> f64 {
    if uses_sha_instructions() { with_sha } else { without }
}
