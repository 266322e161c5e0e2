//! The command line of ffmpeg for one pass over a file, for ffmpeg 4.4 and later.

use vs_core::{manifest::TrackKind, media::picture::deinterlace_filter};
use vsd_core_state::meta::table::Mismatch;

use super::{
    audio_mix::AudioMix,
    colours::{BT709_TAGS, OVER_BLACK, Recolouring},
    time_filters::{correct_audio, correct_video},
    track_plan::{ADTS, ConversionMode, DISCONTINUOUS, MediaPlan, Purpose, TrackPlan},
    trim::opening::AV1_CUT_FILTER,
};

/// The file descriptor of the first track. The others follow.
pub const FIRST_OUTPUT_FD: i32 = 3;

/// A keyframe every 2 s, where segments may be cut. The default time base would move frames to a
/// constant rate.
const VIDEO_ENCODER: &str = "-c:v libx264 -preset veryfast -crf 20 -pix_fmt yuv420p -threads 2 \
                             -enc_time_base 1/90000 -sc_threshold 0 -force_key_frames \
                             expr:eq(n_forced,0)+gt(floor(t/2),floor(prev_forced_t/2))";
/// Fragments start on keyframes and are shorter than 2 s. AC-3 needs the delayed `moov`, which also
/// keeps edit lists correct.
const MUXER: &str = "-strict experimental -movflags \
                                +delay_moov+default_base_moof+frag_keyframe+skip_trailer \
                                -frag_duration 1900000 -max_muxing_queue_size 4096 -f mp4";

/// Makes ffmpeg read all packets of an MP4 in their order, with the times of their track.
const IGNORE_EDITS: [&str; 3] = ["-ignore_editlist", "1", "-copyts"];
/// Carries closed captions. It has no deinterlacer, because those of ffmpeg 6.1 and later drop captions of soft pulldown.
const CAPTION_CARRIER: &str = "-vf scale=16:16";

/// Major and minor version of libavformat, which builds from git have too.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FfmpegVersion(u32, u32);

impl FfmpegVersion {
    const RELEASE_5_1: Self = Self(59, 27);
    const RELEASE_6_1: Self = Self(60, 16);

    /// Reads the output of `ffmpeg -version`. An unknown one counts as recent.
    #[must_use]
    pub fn parse(output: &str) -> Self {
        let parse_line = |line: &str| {
            let mut numbers = line
                .strip_prefix("libavformat")?
                .split('.')
                .map(|number| number.trim().parse().ok());
            Some(Self(numbers.next()??, numbers.next()??))
        };
        output.lines().find_map(parse_line).unwrap_or(Self::RELEASE_6_1)
    }

    /// The arguments that make ffmpeg keep the timestamps of frames.
    pub fn keep_frame_times(self) -> &'static str {
        if self < Self::RELEASE_5_1 { "-vsync passthrough" } else { "-fps_mode passthrough" }
    }

    /// Whether the exit status 255 means a signal. Since 6.1 it may be an error too, which leaves a
    /// message.
    #[must_use]
    pub fn is_255_a_signal(self, messages: &str) -> bool {
        self < Self::RELEASE_6_1 || messages.is_empty()
    }
}

/// The arguments from the input on that write each of `tracks` to a pipe of its own.
#[must_use]
pub fn pass_args(
    input: &str,
    media: &MediaPlan,
    tracks: &[TrackPlan],
    version: FfmpegVersion,
) -> Vec<String> {
    // A copy needs the timestamps that AVI and DVDs leave out, so ffmpeg generates them. If the
    // video is decoded, the decoder knows them better.
    let flags: &[&str] =
        if tracks.iter().any(TrackPlan::decodes_video) { &[] } else { &["-fflags", "+genpts"] };
    let gaps: &[&str] = if media.keeps_gaps { &["-dts_delta_threshold", "3600"] } else { &[] };
    let edits: &[&str] =
        if tracks.iter().any(|plan| plan.edits.is_some()) { &IGNORE_EDITS } else { &[] };

    let mut outputs = String::new();
    for (fd, plan) in (FIRST_OUTPUT_FD..).zip(tracks) {
        let codec = codec_args(media, plan, version);
        let muxer = match plan.track.kind {
            TrackKind::Subtitle if plan.is_substation() => "-f ass",
            TrackKind::Subtitle => "-f webvtt",
            TrackKind::Poster => "-frames:v 1 -f image2pipe",
            _ => MUXER,
        };
        outputs += &format!(
            "{} -map_metadata -1 -map_chapters -1 {codec} {muxer} pipe:{fd} ",
            map_args(plan)
        );
    }

    if media.is_container(DISCONTINUOUS) {
        // ffmpeg sets the clock by the streams that it reads. So every pass also reads the streams
        // that it does not write, and all passes have the same clock.
        let others = media
            .tracks
            .iter()
            .filter(|plan| tracks.iter().all(|written| written.stream != plan.stream));
        outputs.extend(
            others.map(|plan| format!("-map 0:{} -c copy -f null /dev/null ", plan.stream)),
        );
    }

    flags
        .iter()
        .chain(gaps)
        .chain(edits)
        .copied()
        .chain(["-i", input])
        .chain(outputs.split_whitespace())
        .map(str::to_owned)
        .collect()
}

/// What has to be known of a stream before it can be copied or [trimmed](super::trim).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Excerpt<'a> {
    /// A line for each frame.
    FrameList { stream: usize },
    /// A line for each packet of these streams, with a hash of its side data. Unlike the other list, it has no flags.
    SideData { streams: &'a [usize], is_mp4: bool },
    /// The first visible frames as MP4, made by an encoder with these arguments.
    Opening { stream: usize, frames: usize, encoder: &'a str },
}

impl Excerpt<'_> {
    /// The arguments from the input on that write it to the first pipe.
    #[must_use]
    pub fn args(self, input: &str, version: FfmpegVersion) -> Vec<String> {
        let (flags, output) = match self {
            Self::FrameList { stream } => {
                ("-fflags +genpts", format!("-map 0:{stream} -c copy -f framecrc"))
            }
            Self::SideData { streams, is_mp4 } => {
                // With an edit list, ffmpeg can miss a change of the configuration.
                let flags = if is_mp4 { "-ignore_editlist 1" } else { "-fflags +genpts" };
                let maps = String::from_iter(streams.iter().map(|it| format!("-map 0:{it} ")));
                (flags, format!("{maps} -c copy -f framehash -hash adler32"))
            }
            // The init segment of the copy says how the picture is turned.
            Self::Opening { stream, frames, encoder } => (
                "-noautorotate",
                format!(
                    "-map 0:{stream} -map_metadata -1 -map_chapters -1 -frames:v {frames} {} \
                     -enc_time_base 1/90000 -c:v {encoder} {MUXER}",
                    version.keep_frame_times()
                ),
            ),
        };

        let output = format!("{output} pipe:{FIRST_OUTPUT_FD}");
        let args = flags.split_whitespace().chain(["-i", input]).chain(output.split_whitespace());
        args.map(str::to_owned).collect()
    }
}

/// The arguments that filter a picture that is transcoded, and name its colours.
fn picture_args(plan: &TrackPlan) -> String {
    let mut filters = Vec::from_iter(plan.edits.as_ref().map(|edits| edits.filters("")));
    if plan.codec == "av1" {
        filters.push(AV1_CUT_FILTER.to_owned());
    }
    match plan.purpose {
        Purpose::Captions => return CAPTION_CARRIER.to_owned(),
        Purpose::Correction(mismatch) => {
            filters.push(correct_video(
                mismatch,
                plan.track.fps_milli,
                plan.coding.reordered_frames,
            ));
        }
        Purpose::Playback | Purpose::PlaybackWithGaps => {}
    }

    // Where the size of the picture changes, ffmpeg builds its filters anew, and loses the frame that the deinterlacer holds.
    let may_change_size = plan.purpose == Purpose::Correction(Mismatch::ConfigChanges);
    if plan.pixels.are_interlaced || !may_change_size {
        filters.push(deinterlace_filter(plan.track.width, plan.track.height).to_owned());
    }
    if plan.pixels.has_alpha {
        filters.push(OVER_BLACK.to_owned());
    }
    filters.push("pad=ceil(iw/2)*2:ceil(ih/2)*2".to_owned());

    let recolouring = match plan.hdr {
        Some(hdr) => Recolouring::ToneMap(hdr),
        None if plan.pixels.are_rgb => Recolouring::FromRgb,
        None => return format!("-vf {}", filters.join(",")),
    };
    format!("-vf {},{} {BT709_TAGS}", filters.join(","), recolouring.filter())
}

/// The arguments that select the stream of a track, and mix its channels.
fn map_args(TrackPlan { stream, mode, track, mix, purpose, edits, .. }: &TrackPlan) -> String {
    let mut filters = Vec::from_iter(edits.as_ref().map(|edits| edits.filters("a")));
    filters.push(mix.filter());
    if let Purpose::Correction(_) = purpose {
        filters.push(correct_audio());
    }
    let filter = filters.join(",");

    match mix {
        _ if track.kind != TrackKind::Audio || *mode != ConversionMode::Transcode => {
            format!("-map 0:{stream}")
        }
        AudioMix::Pair { right_stream, is_right_longer } => {
            // The filter ends with the first input that does, so silence follows the shorter one.
            let inputs = if *is_right_longer {
                format!("[0:{stream}]apad[left];[left][0:{right_stream}]")
            } else {
                format!("[0:{right_stream}]apad[right];[0:{stream}][right]")
            };
            format!("-filter_complex {inputs}{filter}[pair{stream}] -map [pair{stream}]")
        }
        _ => format!("-map 0:{stream} -af {filter}"),
    }
}

/// The arguments that copy or transcode one stream.
fn codec_args(media: &MediaPlan, plan: &TrackPlan, version: FfmpegVersion) -> String {
    let track = &plan.track;
    let copy = match track.codec.as_str() {
        "hevc" => "-c copy -tag:v hvc1",
        "aac" if media.is_container(ADTS) => "-c copy -bsf:a aac_adtstoasc",
        _ => "-c copy",
    };

    match (plan.mode, track.kind) {
        (ConversionMode::Copy, _) | (ConversionMode::CopyTrimmed, TrackKind::Video) => {
            copy.to_owned()
        }
        (ConversionMode::CopyTrimmed, _) => format!("{copy} -copypriorss 0"),
        (_, TrackKind::Video) => {
            format!("{VIDEO_ENCODER} {} {}", version.keep_frame_times(), picture_args(plan))
        }
        (_, TrackKind::Audio) => {
            let rate = if track.sample_rate > 96_000 { "-ar 48000" } else { "" };
            format!("-c:a aac -b:a {}k {rate}", 96.max(64 * track.channels))
        }
        (_, TrackKind::Poster) => "-c:v mjpeg -q:v 2 -pix_fmt yuvj420p".to_owned(),

        (_, TrackKind::Subtitle | TrackKind::Original | TrackKind::Hidden) => {
            "-c:s webvtt".to_owned()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::upload::track_plan::plan_media;

    #[test]
    fn each_release_gets_the_options_that_it_knows() {
        let probe =
            br#"{"streams":[{"codec_type":"video","codec_name":"vp8","width":64,"height":64,"pix_fmt":"yuv420p"}]}"#;
        let media = plan_media(probe).expect("playable");
        for (release, library, timing, fails_with_255) in [
            ("4.4.2", "58. 76", "-vsync", false),
            ("5.0.3", "59. 16", "-vsync", false),
            ("5.1.9", "59. 27", "-fps_mode", false),
            ("6.0", "60.  3", "-fps_mode", false),
            ("n6.1.2", "60. 16", "-fps_mode", true),
            ("7.1.1", "61.  7", "-fps_mode", true),
            ("8.0", "62.  3", "-fps_mode", true),
            ("N-121000-g1a2b3c", "62.  6", "-fps_mode", true),
        ] {
            let version = FfmpegVersion::parse(&format!(
                "ffmpeg version {release}\nlibavformat    {library}.100 / {library}.100\n"
            ));
            let args = pass_args("file:a b", &media, &media.tracks, version);
            assert_eq!(args[..2], ["-i", "file:a b"]);
            assert!(
                args.windows(2).any(|pair| pair == [timing, "passthrough"]),
                "{release}: {args:?}"
            );
            assert_eq!(
                ["", "Conversion failed"].map(|text| version.is_255_a_signal(text)),
                [true, !fails_with_255],
                "{release}"
            );
        }
    }
}
