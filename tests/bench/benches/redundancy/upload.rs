//! Upload, download and space of a large file with three copies, compared with SeaweedFS.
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
        rates::Rates,
        table::{Row, Samples, Target, run_round_robin},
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
pub(crate) const CLIPS: usize = 20;
const CLIP_S: u32 = 4;

/// The two stores that are compared.
struct Comparison {
    nodes: BenchCluster,
    peer: SeaweedFs,
}

/// A large file to upload.
pub(crate) struct LargeFile {
    pub(crate) path: PathBuf,
    pub(crate) bytes: f64,
}

impl LargeFile {
    /// An MP4 with its index at the end, as phones write it.
    pub(crate) fn mp4(lab: &BenchContext<'_>) -> BenchResult<Self> {
        Self::at(tools::make_video(lab.root, VIDEO_MBIT_S, VIDEO_S / lab.effort.video_divisor)?)
    }

    pub(crate) fn matroska(lab: &BenchContext<'_>) -> BenchResult<Self> {
        let mp4 = Self::mp4(lab)?.path;
        let matroska = mp4.with_extension("mkv");

        let mut command = Command::new(package::program("ffmpeg", "ffmpeg")?);
        command.args(["-nostdin", "-v", "error", "-y", "-i"]).arg(&mp4);
        output_of("ffmpeg", command.args(["-c", "copy"]).arg(&matroska).output()?)?;
        Self::at(matroska)
    }

    fn at(path: PathBuf) -> BenchResult<Self> {
        let file = fs::File::open(&path)?;
        file.sync_all()?;
        Ok(Self { bytes: file.metadata()?.len() as f64, path })
    }
}

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let matroska = LargeFile::matroska(lab)?;
    let mp4 = LargeFile::mp4(lab)?;
    let comparison = Comparison {
        nodes: BenchCluster::start(lab, "upload", NODES)?,
        peer: SeaweedFs::start(&lab.root.join("seaweedfs"))?,
    };

    let ids = comparison.measure_uploads(lab, &matroska, "mkv", by_processor(1.5, 0.8))?;
    comparison.measure_downloads(lab, &matroska, &ids)?;
    comparison.measure_uploads(lab, &mp4, "mp4", by_processor(2.0, 1.0))?;
    drop(comparison);

    let node = BenchCluster::start(lab, "upload-one", 1)?;
    measure_clips(lab, &node, &matroska, "one node", Some(Target::AtLeast(0.8)))
}

/// Uploads a folder of clips and a large file to one node in turns.
pub(crate) fn measure_clips(
    lab: &mut BenchContext<'_>,
    node: &BenchCluster,
    large: &LargeFile,
    setup: &str,
    target: Option<Target>,
) -> BenchResult<()> {
    let mut clip_rates = Rates::default();
    let mut large_rates = Rates::default();
    let mut clips = |_| upload_clips(lab.root, node, &mut clip_rates);
    let mut upload_large = |_| {
        large_rates.measure(large.bytes, || node.tools.upload(&large.path, "replicate:1"))?;
        node.await_thumbnails()
    };
    run_round_robin(lab.effort.uploads, &mut [&mut clips, &mut upload_large])?;

    large_rates.report(&mut lab.table, &format!("upload until ready, {setup}"), None, None);
    let what = format!("a folder of {CLIPS} clips of 10 MB, {setup}");
    clip_rates.report(&mut lab.table, &what, Some(("one large file", &large_rates)), target);
    Ok(())
}

/// Uploads a folder of new clips as one round, and then waits for their thumbnails.
pub(crate) fn upload_clips(root: &Path, node: &BenchCluster, rates: &mut Rates) -> BenchResult<()> {
    let clip = tools::make_video(root, LARGE_MBIT_S, CLIP_S)?;
    let folder = root.join("clips");
    let bytes = fill_with_clips(&folder, &clip)?;

    let args = ["upload", "-r", &folder.to_string_lossy(), "--renditions", "none"];
    rates.measure(bytes as f64, || node.tools.vsctl(&args))?;
    node.await_thumbnails()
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
    fn measure_uploads(
        &self,
        lab: &mut BenchContext<'_>,
        file: &LargeFile,
        container: &str,
        target: f64,
    ) -> BenchResult<Vec<String>> {
        let mut ids = Vec::new();
        let mut ours = Rates::default();
        let mut own_space = Samples::default();
        let mut own_writes = Samples::default();
        let mut upload = |_| {
            let stored_before = self.nodes.stored_bytes()?.file_bytes;
            let written_before = self.nodes.written_bytes()?;
            let id =
                ours.measure(file.bytes, || self.nodes.tools.upload(&file.path, "replicate:3"))?;

            let (_, stored) = self.nodes.wait_until_stored(&id)?;
            own_space.push((stored.file_bytes - stored_before) / file.bytes);
            own_writes.push((self.nodes.written_bytes()? - written_before) / file.bytes);
            ids.push(id);
            self.nodes.await_thumbnails()
        };

        let mut peer = Rates::default();
        let mut peer_space = Samples::default();
        let mut upload_to_peer = |round: usize| {
            let stored_before = self.peer.stored_bytes()?;
            let name = format!("{round}.{container}");
            peer.measure(file.bytes, || self.peer.upload(&file.path, &name))?;
            peer_space.push((self.peer.stored_bytes()? - stored_before) / file.bytes);
            Ok(())
        };
        run_round_robin(lab.effort.uploads, &mut [&mut upload, &mut upload_to_peer])?;

        let hashing = if uses_sha_instructions() { "" } else { ", no SHA instructions" };
        let mb = file.bytes / 1e6;
        let what = format!("upload of {container}, {mb:.0} MB, 3 copies{hashing}");
        let target = Some(Target::AtLeast(target));
        ours.report(&mut lab.table, &what, Some(("SeaweedFS, fsync", &peer)), target);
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
    fn measure_downloads(
        &self,
        lab: &mut BenchContext<'_>,
        file: &LargeFile,
        ids: &[String],
    ) -> BenchResult<()> {
        let copy = &lab.root.join("copy.mkv");
        let gateway = &self.nodes.addrs()[0];
        let stream_url = |round: usize| format!("http://{gateway}/videos/{}/stream", ids[round]);
        let peer_name = |round: usize| format!("{round}.mkv");
        let run = |rates: &mut Rates, download: &dyn Fn() -> BenchResult<()>| {
            rates.measure(file.bytes, download)?;
            Ok(fs::remove_file(copy)?)
        };

        let [mut download, mut stream, mut plain, mut synced] = <[Rates; 4]>::default();
        run_round_robin(
            ids.len(),
            &mut [
                &mut |round| run(&mut download, &|| self.nodes.tools.download(&ids[round], copy)),
                &mut |round| run(&mut stream, &|| self.peer.fetch(&stream_url(round), copy)),
                &mut |round| {
                    run(&mut plain, &|| self.peer.fetch(&self.peer.url(&peer_name(round)), copy))
                },
                &mut |round| run(&mut synced, &|| self.peer.download(&peer_name(round), copy)),
            ],
        )?;

        let plain = ("SeaweedFS, curl", &plain);
        for (what, ours, peer, target) in [
            ("vsctl download", &download, plain, 1.0),
            (
                "  … if the peer syncs too",
                &download,
                ("SeaweedFS, fsync", &synced),
                by_processor(2.0, 1.0),
            ),
            ("/videos/ID/stream", &stream, plain, by_processor(1.0, 0.8)),
        ] {
            ours.report(&mut lab.table, what, Some(peer), Some(Target::AtLeast(target)));
        }
        Ok(())
    }
}

/// The target for hashing with SHA instructions or without, which `NO_SHA=1` turns off.
fn by_processor(with_sha: f64, without: f64) -> f64 {
    if uses_sha_instructions() { with_sha } else { without }
}
