//! What `upload -r --dry-run` expects an upload to cost in space and time.
//!
//! Renditions depend on the codecs, so the user's ffprobe reads a sample of the files. The library
//! itself decides by the tracks that it has made, so these rules are only the usual cases of those in
//! `man/guide/use/transcoding.md`.

use std::{ffi::OsString, path::PathBuf, process::Stdio, time::Duration};

use futures::{StreamExt, stream};
use serde::Deserialize;
use tokio::{process::Command, time::timeout};
use vs_client::rpc;
use vs_core::{
    media::rendition::{LADDER, Rendition},
    text::counted,
    unit::human_bytes,
};
use vs_wire::v1;
use vsctl_terminal::{app::App, output::human};
use vsctl_transfer::{
    scan::{discs::dvd::Dvd, files::Input},
    upload::{
        options::{Redundancy, VideoOptions},
        source::FileSource,
    },
};

use super::dry_run::LIBRARY_TIMEOUT;

/// The number of files that are probed. The forecast extrapolates from them to the rest.
const SAMPLE_FILES: usize = 100;
const PROBES_AT_ONCE: usize = 4;
const PROBE_TIMEOUT: Duration = Duration::from_secs(20);
/// What a small server stores in a second.
const USUAL_BYTES_PER_S: u64 = 40 << 20;
const DEFAULT_COPIES: u64 = 3;
const AAC_KBPS: u64 = 160;
/// The codecs of video that the library copies. It converts all others.
const COPIED: [&str; 4] = ["h264", "hevc", "av1", "vp9"];

/// What ffprobe says of a file.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Probe {
    streams: Vec<Stream>,
    format: Format,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Format {
    duration: String,
    size: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Stream {
    codec_type: String,
    codec_name: String,
    pix_fmt: String,
    field_order: String,
    width: u32,
    height: u32,
}

/// What the library adds to some files.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Additions {
    /// The bytes of those files.
    file_bytes: u64,
    /// Renditions that browsers need.
    automatic_bytes: u64,
    /// Renditions that were asked for, and tracks in place of old codecs.
    other_bytes: u64,
    /// The length of the video that has to be encoded.
    encoded_s: u64,
}

impl Additions {
    fn of(probe: &Probe, wanted: &[Rendition]) -> Self {
        let seconds =
            probe.format.duration.split('.').next().and_then(|it| it.parse().ok()).unwrap_or(0);
        let bytes = |kbps: u64| kbps.saturating_mul(seconds).saturating_mul(1_000 / 8);
        let mut additions =
            Self { file_bytes: probe.format.size.parse().unwrap_or(0), ..Self::default() };

        let needs_aac =
            |stream: &&Stream| ["ac3", "eac3", "mp3"].contains(&stream.codec_name.as_str());
        additions.automatic_bytes =
            bytes(AAC_KBPS * probe.streams.iter().filter(needs_aac).count() as u64);

        let is_moving = |it: &&Stream| {
            it.codec_type == "video" && !["mjpeg", "png"].contains(&it.codec_name.as_str())
        };
        let Some(video) = probe.streams.iter().find(is_moving) else { return additions };
        let lines = video.width.min(video.height).max(video.width.max(video.height) * 9 / 16);

        let size_of = |wanted: &Rendition| match wanted {
            Rendition::H264 { lines: size } if *size <= lines => Some(*size),
            _ => None,
        };
        let mut sizes: Vec<_> = wanted.iter().filter_map(size_of).collect();
        let is_automatic = sizes.is_empty() && video.needs_rendition();
        if is_automatic || !COPIED.contains(&video.codec_name.as_str()) {
            sizes.push(lines);
        }

        let video_bytes = bytes(sizes.iter().map(|lines| kbps_of(*lines)).sum());
        if is_automatic {
            additions.automatic_bytes += video_bytes;
        } else {
            additions.other_bytes += video_bytes;
        }
        additions.encoded_s = seconds.saturating_mul(sizes.len() as u64);
        additions
    }

    fn plus(self, other: Self) -> Self {
        Self {
            file_bytes: self.file_bytes.saturating_add(other.file_bytes),
            automatic_bytes: self.automatic_bytes.saturating_add(other.automatic_bytes),
            other_bytes: self.other_bytes.saturating_add(other.other_bytes),
            encoded_s: self.encoded_s.saturating_add(other.encoded_s),
        }
    }

    /// Extrapolates the estimate to files of `file_bytes` in total. Returns `None` if it is based on no bytes, or on overflow.
    fn scaled_to(self, file_bytes: u64) -> Option<Self> {
        let scaled = |value: u64| {
            let product = u128::from(value) * u128::from(file_bytes);
            u64::try_from(product.checked_div(self.file_bytes.into())?).ok()
        };
        Some(Self {
            file_bytes,
            automatic_bytes: scaled(self.automatic_bytes)?,
            other_bytes: scaled(self.other_bytes)?,
            encoded_s: scaled(self.encoded_s)?,
        })
    }
}

impl Stream {
    fn needs_rendition(&self) -> bool {
        let is_plain = ["yuv420p", "yuvj420p"].contains(&self.pix_fmt.as_str());
        let is_interlaced = ["tt", "bb", "tb", "bt"].contains(&self.field_order.as_str());
        self.codec_name == "hevc" || (self.codec_name == "h264" && (!is_plain || is_interlaced))
    }
}

/// The most that a rendition of this size takes.
fn kbps_of(lines: u32) -> u64 {
    let step = LADDER.into_iter().find(|(size, _)| *size >= lines);
    step.unwrap_or(LADDER[LADDER.len() - 1]).1
}

/// What the forecast needs to know of the library.
#[derive(Debug)]
struct Target {
    nodes: u64,
    copies: u64,
    free_bytes: Option<u64>,
    makes_renditions: bool,
}

impl Target {
    /// One with enough nodes and the default settings.
    const USUAL: Self =
        Self { nodes: u64::MAX, copies: DEFAULT_COPIES, free_bytes: None, makes_renditions: true };

    async fn ask(app: &App) -> Option<Self> {
        let mut nodes = app.stale_status().await.ok()?.nodes;
        nodes.retain(|node| node.weight_milli > 0 && !node.is_removed());

        // Only an operator may read the settings.
        let settings =
            app.query(v1::ListSettingsRequest::default(), rpc!(admin.list_settings)).await;
        let settings = settings.unwrap_or_default().items;
        let setting = |name| settings.iter().find(|it| it.name == name).map(|it| it.value);
        Some(Self {
            nodes: if nodes.is_empty() { u64::MAX } else { nodes.len() as u64 },
            copies: setting("redundancy.copies").unwrap_or(DEFAULT_COPIES),
            free_bytes: nodes
                .iter()
                .map(|node| node.disk_room_bytes)
                .reduce(|a, b| Some(a? + b?))
                .flatten(),
            makes_renditions: setting("renditions.background") != Some(0),
        })
    }

    /// What so many bytes take on the disks of all nodes, and why.
    fn on_disks(&self, bytes: u64, redundancy: &Redundancy) -> (u64, String) {
        let copies = match redundancy {
            Redundancy::Erasure(scheme) if self.nodes >= scheme.width() as u64 => {
                let coded =
                    bytes.saturating_mul(scheme.width() as u64) / scheme.data_count() as u64;
                return (coded, "parity".to_owned());
            }
            Redundancy::Replicate(copies) => u64::from(*copies),
            Redundancy::Auto | Redundancy::Erasure(_) | Redundancy::Tier(_) => self.copies,
        };
        let copies = copies.min(self.nodes);
        (bytes.saturating_mul(copies), counted(copies, "replica"))
    }
}

/// Prints the forecast for these inputs. `bytes_per_s` is the limit of `--bwlimit`.
pub(super) async fn print(
    inputs: &[Input],
    options: &VideoOptions,
    bytes_per_s: Option<u64>,
    app: &App,
) {
    if !app.style.is_for_people() {
        return;
    }

    let open = |input: &Input| {
        if let Input::File(path, _) = input { FileSource::open(path).ok() } else { None }
    };
    let files: Vec<_> = inputs.iter().filter_map(open).collect();
    if files.is_empty() {
        return;
    }
    let file_bytes = files.iter().map(|file| file.version.size).sum();

    let wanted = Rendition::parse_list(&options.renditions).unwrap_or_default();
    let sample = files.iter().step_by(files.len().div_ceil(SAMPLE_FILES));
    let probes =
        stream::iter(sample).map(|file| probe(file.path.clone())).buffer_unordered(PROBES_AT_ONCE);
    let probes: Vec<_> = probes.collect().await;
    let sampled = probes.iter().flatten().map(|probe| Additions::of(probe, &wanted));
    let additions = sampled.fold(Additions::default(), Additions::plus).scaled_to(file_bytes);

    let target = timeout(LIBRARY_TIMEOUT, Target::ask(app)).await.ok().flatten();
    app.ui.plan(&format!("forecast for {}, assuming no duplicates:", counted(files.len(), "file")));
    if target.is_none() {
        app.ui.plan("  the cluster is unreachable, so this assumes the default settings");
    }
    if additions.is_none() {
        app.ui.plan(
            "  renditions are not counted, because ffprobe is missing or could not read any file",
        );
    }

    let additions = additions.unwrap_or(Additions { file_bytes, ..Additions::default() });
    let rate = bytes_per_s.unwrap_or(u64::MAX).min(USUAL_BYTES_PER_S);
    for line in lines(additions, &target.unwrap_or(Target::USUAL), &options.redundancy, rate) {
        app.ui.plan(&format!("  {line}"));
    }
}

fn lines(
    additions: Additions,
    target: &Target,
    redundancy: &Redundancy,
    bytes_per_s: u64,
) -> Vec<String> {
    let Additions { file_bytes, automatic_bytes, other_bytes, encoded_s } = additions;
    let on_disks = |bytes| target.on_disks(bytes, redundancy);
    let (stored, why) = on_disks(file_bytes);
    let (automatic, _) = on_disks(automatic_bytes);
    let (other, _) = on_disks(other_bytes);

    let mut lines = vec![format!(
        "files       {}, which take {} with {why}",
        human_bytes(file_bytes),
        human_bytes(stored)
    )];
    if other > 0 {
        lines.push(format!(
            "conversions about {} more, for old codecs and `--renditions`",
            human_bytes(other)
        ));
    }
    if automatic > 0 && target.makes_renditions {
        lines.push(format!(
            "renditions  up to {} more, for playback in browsers",
            human_bytes(automatic)
        ));
        lines.push(
            "            to encode only on demand: vsctl settings set renditions.background off"
                .to_owned(),
        );
    } else if automatic > 0 {
        lines.push(format!(
            "renditions  up to {} more, encoded only on demand",
            human_bytes(automatic)
        ));
    }

    let in_background = if target.makes_renditions { automatic } else { 0 };
    let total = stored.saturating_add(other).saturating_add(in_background);
    let room = target.free_bytes.map(|free| match free >= total {
        true => format!(" of {} free", human_bytes(free)),
        false => format!(", but only {} are free", human_bytes(free)),
    });
    lines.push(format!("space       {}{}", human_bytes(total), room.unwrap_or_default()));

    let sending = human::length(file_bytes.div_ceil(bytes_per_s).saturating_mul(1_000));
    lines.push(format!("time        {sending} to upload at {}/s", human_bytes(bytes_per_s)));
    if encoded_s > 0 && (target.makes_renditions || other > 0) {
        let encoding = human::length(encoded_s.saturating_mul(1_000));
        lines.push(format!(
            "            {encoding} of encoding, assuming one worker at real-time speed"
        ));
    }
    lines
}

/// Probes a media file. For a DVD, probes the first part of the title.
async fn probe(path: PathBuf) -> Option<Probe> {
    let first_part = Dvd::open(&path).ok()?.and_then(|dvd| dvd.title.into_iter().next());
    let mut url = OsString::from(match first_part.as_ref().and_then(|part| part.range.as_ref()) {
        Some(range) => format!("subfile,,start,{},end,{},,:file:", range.start, range.end),
        None => "file:".to_owned(),
    });
    url.push(first_part.map_or(path, |part| part.path));

    let mut ffprobe = Command::new("ffprobe");
    ffprobe.args(["-v", "quiet", "-protocol_whitelist", "file,subfile", "-of", "json"]);
    ffprobe
        .args(["-show_format", "-show_streams"])
        .arg(url)
        .stdin(Stdio::null())
        .kill_on_drop(true);
    let output = timeout(PROBE_TIMEOUT, ffprobe.output()).await.ok()?.ok()?;
    if output.status.success() { serde_json::from_slice(&output.stdout).ok() } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn film(codec: &str, field_order: &str) -> Probe {
        let json = serde_json::json!({
            "format": {"duration": "7200.5", "size": "4000000000"},
            "streams": [
                {"codec_type": "video", "codec_name": codec, "pix_fmt": "yuv420p",
                 "field_order": field_order, "width": 1920, "height": 800},
                {"codec_type": "audio", "codec_name": "eac3"},
            ],
        });
        serde_json::from_value(json).unwrap()
    }

    #[test]
    fn renditions_follow_the_codecs() {
        let hundreds_of_mb = |codec, field_order, wanted| {
            let additions =
                Additions::of(&film(codec, field_order), &Rendition::parse_list(wanted).unwrap());
            [additions.automatic_bytes, additions.other_bytes].map(|bytes| bytes / 100_000_000)
        };
        assert_eq!(hundreds_of_mb("h264", "progressive", "none"), [1, 0]);
        assert_eq!(hundreds_of_mb("h264", "tt", "none"), [46, 0]);
        assert_eq!(hundreds_of_mb("hevc", "", "360p"), [1, 4]);
        assert_eq!(hundreds_of_mb("mpeg2video", "tt", "none"), [1, 45]);
    }

    #[test]
    fn a_thousand_films_are_forecast_with_their_replicas_and_the_setting() {
        let additions = Additions::of(&film("hevc", ""), &[]).scaled_to(4_000_000_000_000).unwrap();
        let target = Target { nodes: 2, free_bytes: Some(10 << 40), ..Target::USUAL };
        let text = lines(additions, &target, &Redundancy::Auto, USUAL_BYTES_PER_S).join("\n");
        for part in [
            "7.2 TiB with 2 replicas",
            "up to 8.4 TiB more",
            "renditions.background off",
            "but only 10",
        ] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }
}
