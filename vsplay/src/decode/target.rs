//! The output format that ffmpeg is asked for: blocks of one size and one duration, the first of
//! them exactly at the position.

use std::time::Duration;

use vs_core::{
    manifest::Track,
    media::picture::{Hdr, Picture, deinterlace_filter},
};

/// Audio is stereo with 16 bits, least significant byte first.
pub(crate) const SAMPLE_RATE: u32 = 48_000;
pub(crate) const SAMPLE_BYTES: usize = 4;
const AUDIO_BLOCKS_PER_SECOND: u32 = 20;
/// The highest frame rate that is displayed. A faster track shows only every second or third frame.
const FPS_MAX: f64 = 30.5;
/// The rate used for a track whose mean rate is low or unknown, because its real rate may vary.
const FPS_MIN: f64 = 20.0;

/// Which frames of a track are decoded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum FrameRate {
    /// As many as a terminal can show.
    #[default]
    ForPlaying,
    /// Each one of the track.
    ForStepping,
}

/// The frames per second by which the player steps through a track.
pub(crate) fn stepping_fps(track: &Track) -> f64 {
    if track.fps_milli == 0 { FPS_MIN } else { f64::from(track.fps_milli) / 1e3 }
}

/// What a track is decoded into.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Target {
    /// RGB frames.
    Picture { width: usize, height: usize, rate: FrameRate },
    /// Samples, stretched in time for this playback speed.
    Audio { speed: f64 },
}

impl Target {
    /// The size of one frame or one block of audio.
    pub(super) fn block_bytes(self) -> usize {
        match self {
            Self::Picture { width, height, .. } => 3 * width * height,
            Self::Audio { .. } => SAMPLE_BYTES * (SAMPLE_RATE / AUDIO_BLOCKS_PER_SECOND) as usize,
        }
    }

    /// Blocks for each second of the video, which differs from real time at other speeds than 1.
    pub(super) fn blocks_per_second(self, track: &Track) -> f64 {
        let fps = (f64::from(track.fps_milli) / 1e3).max(FPS_MIN);
        match self {
            Self::Picture { rate: FrameRate::ForStepping, .. } => stepping_fps(track),
            Self::Picture { .. } => fps / (fps / FPS_MAX).ceil(),
            Self::Audio { speed } => f64::from(AUDIO_BLOCKS_PER_SECOND) / speed,
        }
    }

    /// The time of the first block, and the output options of ffmpeg, for input that begins at
    /// `start`.
    pub(super) fn options(
        self,
        track: &Track,
        start: Duration,
        position: Duration,
    ) -> (Duration, String) {
        match self {
            Self::Picture { width, height, .. } => {
                let picture = Picture::from_init(&track.init).unwrap_or_default();
                let deinterlace = deinterlace_filter(picture.width, picture.height);
                let tone_map = picture.hdr.map_or("null".to_owned(), Hdr::tone_map_filter);

                let fps = self.blocks_per_second(track);
                let start_s = start.as_secs_f64();
                let skip = (position.saturating_sub(start).as_secs_f64() * fps).floor();

                // `tpad` repeats the last frame, so that it is shown even after a seek past it.
                // Tone mapping comes after scaling, when few pixels are left.
                let options = format!(
                    "-map 0:v:0 -vf \
                     {deinterlace},setpts=PTS-{start_s}/TB,fps={fps}:start_time=0:eof_action=pass,\
                     tpad=stop={skip}:stop_mode=clone,trim=start_frame={skip},setpts=N,\
                     scale={width}:{height}:flags=area,{tone_map} -r {fps} -pix_fmt rgb24 \
                     -threads 1 -f rawvideo"
                );
                (start + Duration::from_secs_f64(skip / fps), options)
            }
            Self::Audio { speed } => {
                // `atempo` keeps the pitch. It accepts nothing below 0.5, so slower speeds take more
                // of them.
                let tempo = match speed {
                    1.0 => "anull".to_owned(),
                    0.5.. => format!("atempo={speed}"),
                    0.25.. => format!("atempo=0.5,atempo={}", speed * 2.0),
                    _ => format!("atempo=0.5,atempo=0.5,atempo={}", speed * 4.0),
                };

                let options = format!(
                    "-map 0:a:0 -af \
                     asetpts=PTS-{}/TB,atrim=start=0,aresample={SAMPLE_RATE}:async=1:\
                     min_hard_comp=0.02:first_pts=0,{tempo},apad=pad_dur=0.05 -ac 2 -f s16le",
                    position.as_secs_f64()
                );
                (position, options)
            }
        }
    }
}
