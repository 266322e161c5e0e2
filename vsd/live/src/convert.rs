//! Encodes frames anew as they come, in a confined ffmpeg. It gets one fragment of MP4 for each.

use std::time::Duration;

use bytes::{Bytes, BytesMut};
use futures::{SinkExt, channel::mpsc as pipe};
use tokio::sync::mpsc;
use tokio_util::task::AbortOnDropHandle;
use vs_core::{
    error::{ErrorCode, Failure},
    media::picture::Picture,
};
use vsd_base::config::{Config, HumanDuration};
use vsd_core_media::{
    codec::video::self_contained,
    encode::encoder::Encoder,
    frames::{Frame, FrameKind, Input, flv::FileReader, mp4},
    upload::host::Program,
};
use vsd_core_state::{
    meta::table::streams::STREAM_US_MAX,
    stream_format::{AudioFormat, VideoFormat},
};
use vsd_library::ffmpeg::runner::{Ffmpeg, FfmpegRunner};

/// The arguments with which ffmpeg begins at the first frame, and holds none back for other
/// threads.
const AT_ONCE: &str = "-f mp4 -probesize 32 -analyzeduration 1 -fpsprobesize 0 -thread_type slice";
const QUEUED_FRAMES_MAX: usize = 8;
/// The duration that a picture is given. A fragment needs a duration before the next frame is
/// known. ffmpeg goes by the times alone.
const ASSUMED_FRAME_US: u64 = 33_333;

/// The arguments for Opus. At a constant bit rate all packets have one length, so they need no
/// container.
const OPUS_ARGS: &str = "-c:a libopus -b:a 128k -vbr off -frame_duration 20 -f data";
const OPUS_PACKET_BYTES: usize = 320;
const OPUS_PACKET_US: u64 = 20_000;

/// How long ffmpeg may refuse a frame before it counts as stuck.
const SEND_TIMEOUT: Duration = Duration::from_secs(20);

/// The runner of ffmpeg for converters. The time limits for uploads do not fit: a converter runs as
/// long as its stream, and writes nothing while it gets no frames.
pub(crate) fn runner(config: &Config) -> FfmpegRunner {
    let mut media = config.media.clone();
    media.timeout = HumanDuration(Duration::from_micros(STREAM_US_MAX));
    media.stall_timeout = media.timeout;
    FfmpegRunner::new(media)
}

/// H.264 without B-frames, with a keyframe every second.
#[derive(Clone, Copy, Debug)]
pub(crate) struct VideoTarget {
    pub(crate) short_side_max: u32,
    pub(crate) kbps_max: u32,
    pub(crate) preset: &'static str,
}

/// An ffmpeg process that converts the frames of one track. Dropping it ends the process.
#[derive(Debug)]
pub(crate) struct Converter {
    input: pipe::Sender<Bytes>,
    /// What ffmpeg has made. It holds no more than ffmpeg makes of the frames that were sent since
    /// the last read.
    output: mpsc::UnboundedReceiver<Result<Input, Failure>>,
    audio: Option<AudioFormat>,
    /// The time of the first frame of audio, from which ffmpeg counts.
    first_audio_us: Option<u64>,
    /// The format of the pictures that come out.
    pub(crate) made: Option<VideoFormat>,
    _reading: AbortOnDropHandle<()>,
}

impl Converter {
    /// Starts a converter of video. Pictures before `from_us` are decoded, and not encoded.
    pub(crate) async fn video(
        ffmpeg: &FfmpegRunner,
        from: &VideoFormat,
        to: VideoTarget,
        from_us: u64,
    ) -> Result<Self, Failure> {
        let VideoTarget { short_side_max, kbps_max, preset } = to;
        let picture = Picture { width: from.width.into(), height: from.height.into(), hdr: None };
        let (width, height) = picture.scaled(short_side_max, picture.width.min(picture.height));
        let keep_times = ffmpeg.version().await?.keep_frame_times();

        let args = format!(
            "-copyts -vf trim=start={from_us}us,scale={width}:{height},format=yuv420p \
             {keep_times} -enc_time_base 1:1000 -c:v libx264 -preset {preset} -tune zerolatency \
             -profile:v baseline -crf 23 -maxrate {kbps_max}k -bufsize {kbps_max}k \
             -x264-params fps=30 -forced-idr 1 \
             -force_key_frames expr:if(isnan(prev_forced_t),1,gte(t,prev_forced_t+0.99)) -f flv"
        );
        Self::start(ffmpeg, mp4::init(Some(from), None), &args, Output::Flv(FileReader::default()))
            .await
    }

    pub(crate) async fn audio(
        ffmpeg: &FfmpegRunner,
        from: &AudioFormat,
        to: &AudioFormat,
    ) -> Result<Self, Failure> {
        let (codec_args, output) = match to {
            AudioFormat::Opus => (OPUS_ARGS, Output::Opus { pending: BytesMut::new(), packets: 0 }),
            AudioFormat::Aac { .. } => ("-c:a aac -f flv", Output::Flv(FileReader::default())),
        };

        let args = format!(
            "-map 0:a -af aresample={}:async=1 -ac {} {codec_args}",
            to.rate(),
            to.channels()
        );
        let started = Self::start(ffmpeg, mp4::init(None, Some(from)), &args, output).await?;
        Ok(Self { audio: Some(from.clone()), ..started })
    }

    async fn start(
        ffmpeg: &FfmpegRunner,
        init: Bytes,
        args: &str,
        mut parser: Output,
    ) -> Result<Self, Failure> {
        let (mut input, fragments) = pipe::channel(QUEUED_FRAMES_MAX);
        let _ = input.send(init).await;
        let mut process =
            ffmpeg.start(AT_ONCE, fragments, &format!("{args} -flush_packets 1")).await?;

        let (made, output) = mpsc::unbounded_channel();
        let reading = tokio::spawn(async move {
            if let Err(failure) = parser.read_all(&mut process, &made).await {
                let _ = made.send(Err(failure));
            }
        });
        Ok(Self {
            input,
            output,
            audio: None,
            first_audio_us: None,
            made: None,
            _reading: AbortOnDropHandle::new(reading),
        })
    }

    /// Gives ffmpeg a frame. If the process has ended, [`Self::next`] says why.
    pub(crate) async fn send(&mut self, frame: Frame) {
        let fragment = if let Some(format) = &self.audio {
            let first_us = *self.first_audio_us.get_or_insert(frame.time_us);
            mp4::audio_fragment(
                &[Frame::audio(frame.time_us.saturating_sub(first_us), frame.data)],
                format,
            )
        } else {
            let end_us = frame.time_us + ASSUMED_FRAME_US;
            mp4::video_fragment(&[frame], end_us)
        };
        if tokio::time::timeout(SEND_TIMEOUT, self.input.send(fragment.into())).await.is_err() {
            self.output.close();
        }
    }

    /// The next converted frame. Cancel-safe.
    pub(crate) async fn next(&mut self) -> Result<Frame, Failure> {
        loop {
            let ended = || Failure::new(ErrorCode::Busy, "ffmpeg stalled or exited early");
            match self.output.recv().await.ok_or_else(ended)?? {
                Input::Video(format) => self.made = Some(format),
                Input::Audio(_) => {}
                Input::Frame(mut frame) => {
                    frame.time_us = frame.time_us.saturating_add(self.first_audio_us.unwrap_or(0));
                    if frame.kind == FrameKind::Key
                        && let Some(format) = self.made.as_ref()
                    {
                        frame.data = self_contained(format, frame.data);
                    }
                    return Ok(frame);
                }
            }
        }
    }

    /// The next frame of a converter that may not exist. Without one, it waits for ever.
    pub(crate) async fn next_of(converter: &mut Option<Self>) -> Result<Frame, Failure> {
        match converter {
            Some(converter) => converter.next().await,
            None => std::future::pending().await,
        }
    }
}

/// Reads what ffmpeg writes.
enum Output {
    Flv(FileReader),
    Opus { pending: BytesMut, packets: u64 },
}

impl Output {
    async fn read_all(
        &mut self,
        process: &mut Ffmpeg,
        to: &mpsc::UnboundedSender<Result<Input, Failure>>,
    ) -> Result<(), Failure> {
        while let Some((_, bytes)) = process.read().await? {
            for input in self.parse(&bytes)? {
                let _ = to.send(Ok(input));
            }
        }
        Ok(process.wait().await.map(drop)?)
    }

    fn parse(&mut self, bytes: &[u8]) -> Result<Vec<Input>, Failure> {
        let (pending, packets) = match self {
            Self::Flv(reader) => return reader.push(bytes),
            Self::Opus { pending, packets } => (pending, packets),
        };

        pending.extend_from_slice(bytes);
        let mut frames = Vec::new();
        while pending.len() >= OPUS_PACKET_BYTES {
            let packet = pending.split_to(OPUS_PACKET_BYTES).freeze();
            frames.push(Input::Frame(Frame::audio(*packets * OPUS_PACKET_US, packet)));
            *packets += 1;
        }
        Ok(frames)
    }
}
