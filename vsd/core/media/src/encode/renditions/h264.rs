//! The arguments of ffmpeg for each encoder of H.264, and the trial that tells whether one works.

use std::ops::Range;

use vs_core::{error::Failure, hash::Hash};
use vsd_core_state::meta::table::renditions::{EncoderId, EncoderKind};

use super::{
    filters::{picture_filters, recolouring},
    output::{FrameReader, muxer_args},
    plan::Plan,
};
use crate::{
    encode::encoder::invalid,
    upload::{colours::BT709_TAGS, ffmpeg_args::FfmpegVersion},
};

/// Levels of H.264, with their most macroblocks in a frame and in a second (ITU-T H.264, table A-1).
const LEVELS: [(u8, u64, u64); 6] = [
    (30, 1_620, 40_500),
    (31, 3_600, 108_000),
    (32, 5_120, 216_000),
    (40, 8_192, 245_760),
    (42, 8_704, 522_240),
    (51, 36_864, 983_040),
];
const HIGHEST_LEVEL: u8 = 52;
/// All keyframes are forced, so the encoder needs to add none.
const GOP_FRAMES: u32 = 1_200;

/// An encoder of one node.
#[derive(Clone, Copy, Debug)]
pub struct H264Encoder<'a> {
    pub kind: EncoderKind,
    /// The render node of VA-API and QSV. It has no spaces.
    pub device: &'a str,
}

/// What an encoder is asked for.
struct Target {
    kbps: u64,
    level: u8,
    is_quick: bool,
}

impl H264Encoder<'_> {
    /// The arguments before the input.
    pub(super) fn device_args(self) -> String {
        let device = self.device;
        match self.kind {
            EncoderKind::Vaapi => format!("-vaapi_device {device}"),
            EncoderKind::Qsv => {
                format!("-init_hw_device vaapi=va:{device} -init_hw_device qsv=qsv@va")
            }
            EncoderKind::Nvenc | EncoderKind::X264 => String::new(),
        }
    }

    /// The output arguments that make these pieces.
    pub(super) fn run_args(
        self,
        plan: &Plan,
        pieces: &Range<u32>,
        version: FfmpegVersion,
    ) -> String {
        let mut filters = picture_filters(plan, pieces);
        filters.push(self.last_filter().to_owned());

        let keys = pieces.clone().flat_map(|piece| plan.key_times_us(piece));
        let keys: Vec<_> = keys.map(|time_us| format!("{time_us}us")).collect();
        let target =
            Target { kbps: plan.kbps, level: level_of(plan), is_quick: plan.rendition.is_quick() };
        let timescale = plan.timescale();
        format!(
            "-vf {} {} {} -force_key_frames {} {} -enc_time_base 1/{timescale} \
             -video_track_timescale {timescale} {}",
            filters.join(","),
            self.codec_args(&target),
            recolouring(plan).map_or("", |_| BT709_TAGS),
            keys.join(","),
            version.keep_frame_times(),
            muxer_args(),
        )
    }

    /// All arguments that encode four frames to the standard output, the third as a forced keyframe.
    /// ffmpeg lists an encoder even without its device, so only this tells.
    #[must_use]
    pub fn trial_args(self) -> String {
        format!(
            "-nostdin -v level+error {} -filter_complex testsrc2=s=320x180:r=25:d=0.16,{} {} \
             -force_key_frames 0,0.08 {} pipe:1",
            self.device_args(),
            self.last_filter(),
            self.codec_args(&Target { kbps: 500, level: LEVELS[0].0, is_quick: false }),
            muxer_args(),
        )
    }

    /// Judges what ffmpeg has written in the trial.
    pub fn check_trial(self, output: &[u8]) -> Result<EncoderId, Failure> {
        let mut reader = FrameReader::default();
        let keys: Vec<_> = reader.push(output)?.iter().map(|frame| frame.is_key).collect();

        let format = reader.format.ok_or_else(|| invalid("it produced no H.264 output"))?;
        if keys != [true, false, true, false] {
            return Err(invalid("it does not place keyframes at the requested times"));
        }
        Ok(EncoderId { kind: self.kind, fingerprint: Hash::of(&format.config).leading_u64() })
    }

    fn last_filter(self) -> &'static str {
        match self.kind {
            EncoderKind::Vaapi => "format=nv12,hwupload",
            EncoderKind::Qsv => "format=nv12",
            EncoderKind::Nvenc | EncoderKind::X264 => "format=yuv420p",
        }
    }

    fn codec_args(self, &Target { kbps, level, is_quick }: &Target) -> String {
        // Not all drivers of these two can aim at a quality, so they aim at a bitrate.
        let mean_kbps = kbps * 3 / 4;
        // B-frames, and a thread for each frame, would hold the end of a piece back.
        let preset = if is_quick { "superfast -bf 0 -thread_type slice" } else { "veryfast" };
        let codec = match self.kind {
            EncoderKind::Vaapi => format!("h264_vaapi -b:v {mean_kbps}k"),
            EncoderKind::Qsv => {
                format!("h264_qsv -preset veryfast -forced_idr 1 -b:v {mean_kbps}k")
            }
            EncoderKind::Nvenc => {
                "h264_nvenc -preset p4 -forced-idr 1 -rc vbr -cq 23 -b:v 0".to_owned()
            }
            // `stitchable` keeps the parameter sets independent of the pictures.
            EncoderKind::X264 => format!(
                "libx264 -preset {preset} -crf 21 -threads 4 -sc_threshold 0 -forced-idr 1 \
                 -x264-params stitchable=1"
            ),
        };
        format!(
            "-c:v {codec} -profile:v high -level:v {level} -g {GOP_FRAMES} -maxrate {kbps}k -bufsize {}k",
            2 * kbps
        )
    }
}

/// The codec in playlists. It is known before any piece, since profile and level are prescribed.
pub(super) fn codec_name(plan: &Plan) -> String {
    format!("avc1.6400{:02x}", level_of(plan))
}

fn level_of(plan: &Plan) -> u8 {
    let blocks =
        u64::from(plan.track.width.div_ceil(16)) * u64::from(plan.track.height.div_ceil(16));
    let blocks_per_s = blocks * plan.fps_milli() / 1_000;
    let fitting =
        LEVELS.iter().find(|(_, frame, second)| blocks <= *frame && blocks_per_s <= *second);
    fitting.map_or(HIGHEST_LEVEL, |(level, ..)| *level)
}
