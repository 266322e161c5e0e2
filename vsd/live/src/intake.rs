//! Fits what a publisher sends to the recording, and passes it to the feed and the recorder.

use tokio::sync::mpsc;
use vs_core::error::Failure;
use vsd_core_media::{
    codec::video::self_contained,
    frames::{Frame, FrameKind, Input},
    live::{
        item::{Item, Unit},
        packager::Packager,
        recorder::Slice,
        sequencer::{Sequencer, TrackTimes},
        tracks::{audio_conversion, check_video_fits},
    },
};
use vsd_core_state::stream_format::{AudioFormat, Format, VideoFormat};
use vsd_library::ffmpeg::runner::FfmpegRunner;

use crate::{convert::Converter, feed::FeedWriter, preamble::StreamPreamble};

pub(crate) struct Intake<'a> {
    ffmpeg: &'a FfmpegRunner,
    /// The format of the take.
    format: Format,
    /// What the publisher sends now.
    video: VideoFormat,
    audio: Option<AudioFormat>,
    converter: Option<Converter>,
    sequencer: Sequencer,
    outlet: Outlet,
}

struct Outlet {
    feed: FeedWriter,
    packager: Packager,
    parts: Slice,
    slices: mpsc::Sender<Slice>,
}

impl<'a> Intake<'a> {
    pub(crate) fn new(
        ffmpeg: &'a FfmpegRunner,
        format: Format,
        start: TrackTimes,
        feed: FeedWriter,
        slices: mpsc::Sender<Slice>,
    ) -> Self {
        let mut sequencer = Sequencer::new(format.audio.clone(), start);
        sequencer.expects_audio = false;
        let outlet = Outlet {
            feed,
            packager: Packager::new(format.audio.clone()),
            parts: Vec::new(),
            slices,
        };
        Self {
            ffmpeg,
            video: format.video.clone(),
            audio: None,
            format,
            converter: None,
            sequencer,
            outlet,
        }
    }

    /// Takes in frames until the publisher has gone or has sent something wrong. All before that is
    /// passed on.
    pub(crate) async fn run(
        mut self,
        preamble: StreamPreamble,
        inputs: &mut mpsc::Receiver<Input>,
    ) -> Result<(), Failure> {
        let outcome = self.take_all(preamble, inputs).await;
        self.outlet.pass_on(self.sequencer.finish()).await;
        outcome
    }

    async fn take_all(
        &mut self,
        preamble: StreamPreamble,
        inputs: &mut mpsc::Receiver<Input>,
    ) -> Result<(), Failure> {
        if let Some(audio) = preamble.format.audio {
            self.set_audio(audio).await?;
        }
        for picture in preamble.pictures {
            self.push(picture).await?;
        }

        loop {
            tokio::select! {
                biased;
                converted = Converter::next_of(&mut self.converter) => self.push(converted?).await?,
                input = inputs.recv() => match input {
                    Some(input) => self.take(input).await?,
                    None => return Ok(()),
                },
            }
        }
    }

    async fn take(&mut self, input: Input) -> Result<(), Failure> {
        // A browser without a microphone announces audio, and never sends any.
        self.sequencer.expects_audio |= matches!(&input, Input::Frame(frame) if frame.is_audio());

        match (input, &mut self.converter) {
            (Input::Video(video), _) => {
                check_video_fits(&self.format, &video)?;
                self.video = video;
            }
            (Input::Audio(audio), _) => self.set_audio(audio).await?,
            (Input::Frame(frame), _) if frame.is_audio() && self.audio.is_none() => {}
            (Input::Frame(frame), Some(converter)) if frame.is_audio() => {
                converter.send(frame).await
            }
            (Input::Frame(frame), _) => self.push(frame).await?,
        }
        Ok(())
    }

    async fn set_audio(&mut self, sent: AudioFormat) -> Result<(), Failure> {
        if self.audio.as_ref() != Some(&sent) {
            self.converter = match audio_conversion(&self.format, &sent)? {
                Some(recorded) => Some(Converter::audio(self.ffmpeg, &sent, recorded).await?),
                None => None,
            };
            self.audio = Some(sent);

            // A converter that is dropped takes the last frames with it.
            self.sequencer.expect_audio_gap();
        }
        Ok(())
    }

    async fn push(&mut self, mut frame: Frame) -> Result<(), Failure> {
        if frame.kind == FrameKind::Key {
            frame.data = self_contained(&self.video, frame.data);
        }
        self.outlet.pass_on(self.sequencer.push(frame)?).await;
        Ok(())
    }
}

impl Outlet {
    /// Gives items to the feed and the recorder. It waits while the recorder is too far behind.
    async fn pass_on(&mut self, items: Vec<Item>) {
        for item in items {
            self.feed.push(item.clone());
            self.parts.extend(self.packager.push(item));

            if self.parts.last().is_some_and(|part| part.ends >= Unit::Slice) {
                // A recorder that has failed stops the publisher itself.
                let _ = self.slices.send(std::mem::take(&mut self.parts)).await;
            }
        }
    }
}
