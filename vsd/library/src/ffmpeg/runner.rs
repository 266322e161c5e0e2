//! Starts ffmpeg on a file or on bytes in memory, and reads its outputs.

use std::{
    os::fd::OwnedFd,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
};

use bytes::Bytes;
use futures::{StreamExt, channel::mpsc};
use tokio::{io::AsyncWriteExt, net::unix::pipe, sync::OnceCell};
use tokio_stream::StreamMap;
use tokio_util::io::ReaderStream;
use vs_client::span::Span;
use vs_core::error::Failure;
use vsd_base::{boxed, config::MediaConfig};
use vsd_core_media::{
    clip::original::CutRequest,
    encode::encoder::{Encoder, Priority},
    upload::{
        ffmpeg_args::{Excerpt, FIRST_OUTPUT_FD, FfmpegVersion, pass_args},
        host::{MediaHost, ProcessError, Program, UploadEvent},
        ordinary::{IndexFacts, inspect},
        probe::notes_in,
        track_plan::{MediaPlan, TrackPlan},
    },
};

use super::{
    child::{
        ChildProcess, common_args, ffmpeg_version, plan_by_report, probe, program_missing,
        report_of,
    },
    deadline::{ChildReadError, ReadDeadline},
    index_reader::read_in_child,
    original_cutter::{CutAnswer, cut_in_child},
};

/// Read from ffmpeg at a time.
const READ_BYTES: usize = 256 << 10;
/// The URL of a pipe, before its descriptor.
const PIPE: &str = "pipe:";

/// Starts ffmpeg processes, and remembers ffmpeg's version.
#[derive(Clone, Debug)]
pub struct FfmpegRunner {
    media: MediaConfig,
    priority: Priority,
    version: Arc<OnceCell<FfmpegVersion>>,
}

impl FfmpegRunner {
    pub fn new(media: MediaConfig) -> Self {
        Self { media, priority: Priority::Low, version: Arc::default() }
    }

    /// Returns a runner with other limits and another priority, which shares the cached ffmpeg version.
    pub fn limited(&self, media: MediaConfig, priority: Priority) -> Self {
        Self { media, priority, version: self.version.clone() }
    }

    /// Runs ffprobe on the file at this URL and plans its tracks.
    #[boxed]
    pub async fn probe(&self, input: &str) -> Result<MediaPlan, ProcessError> {
        let _span = Span::child("ffprobe");
        probe(&self.media, input).await
    }

    /// Reads the comment, description and copyright of the file at this URL. A plan has no use for them.
    pub(crate) async fn read_notes(
        &self,
        input: &str,
    ) -> Result<Vec<(String, String)>, ProcessError> {
        let report = report_of(&self.media, input).await?;
        notes_in(&report).map_err(|why| ProcessError::Failed(why.to_string()))
    }

    /// Probes the file of a host, which is at this URL for ffprobe, and lists its samples if it is an MP4 or MOV. An owner
    /// who has named a program gets that one.
    pub(crate) async fn probe_host(
        &self,
        host: &impl MediaHost,
        file_bytes: u64,
        input: &str,
    ) -> Result<MediaPlan, ProcessError> {
        let defaults = MediaConfig::default();
        if self.media.ffmpeg != defaults.ffmpeg {
            return self.probe(input).await;
        }

        let read = |at, bytes| host.read_file(at, bytes);
        let inspected = inspect(file_bytes, read, |index| read_in_child(&self.media, index)).await;
        let IndexFacts { table, report } = match inspected.map_err(ProcessError::NotRunnable)? {
            Ok(facts) => facts,
            Err(why) => {
                host.on_event(UploadEvent::SampleTableDeclined(&why.0));
                return self.probe(input).await;
            }
        };

        let mut plan = match report {
            Ok(report) if self.media.ffprobe == defaults.ffprobe => {
                plan_by_report(&self.media, input, report.as_bytes()).await?
            }
            Ok(_) => self.probe(input).await?,
            Err(why) => {
                tracing::debug!(%why, "ffprobe reads the file");
                self.probe(input).await?
            }
        };
        plan.samples = Some(Arc::new(table));
        Ok(plan)
    }

    /// Plans the cut of an MP4 or MOV.
    pub(crate) async fn cut_original(&self, request: &CutRequest) -> Result<CutAnswer, Failure> {
        cut_in_child(&self.media, request).await
    }

    /// Starts a pass that makes these tracks of the file at this URL.
    pub(crate) async fn start_pass(
        &self,
        input: &str,
        plan: &MediaPlan,
        tracks: &[TrackPlan],
    ) -> Result<Ffmpeg, Failure> {
        let args = pass_args(input, plan, tracks, self.version().await?);
        self.run(args, tracks.len(), input, Vec::new()).await
    }

    /// Starts ffmpeg, which writes an excerpt of the file at this URL.
    pub(crate) async fn start_excerpt(
        &self,
        input: &str,
        excerpt: Excerpt<'_>,
    ) -> Result<Ffmpeg, Failure> {
        let args = excerpt.args(input, self.version().await?);
        self.run(args, 1, input, Vec::new()).await
    }

    /// Starts ffmpeg, which reads each input from a pipe with its arguments, and has an output for each of `output_args`.
    pub(crate) async fn start_piped(
        &self,
        inputs: Vec<(&str, mpsc::Receiver<Bytes>)>,
        output_args: &[&str],
    ) -> Result<Ffmpeg, Failure> {
        // The child gets the pipes of its outputs first, and then those of its inputs.
        let mut urls = (FIRST_OUTPUT_FD..).map(|fd| format!("{PIPE}{fd}"));
        let output_urls = Vec::from_iter(urls.by_ref().take(output_args.len()));
        let input_urls = Vec::from_iter(urls.take(inputs.len()));

        let mut input_lines = Vec::new();
        let mut pipes = Vec::new();
        for ((args, bytes), url) in inputs.into_iter().zip(&input_urls) {
            input_lines.push(format!(" {args} -i {url} "));
            pipes
                .push(pipe_of(bytes).map_err(|error| program_missing(&self.media.ffmpeg, &error))?);
        }

        // The limits on formats and protocols hold for one input, and `run` adds those of the first.
        let mut line = input_lines.join(&common_args(PIPE).join(" "));
        for (args, url) in output_args.iter().zip(output_urls) {
            line += &format!(" -map_metadata -1 {args} {url}");
        }

        let args = line.split_whitespace().map(str::to_owned).collect();
        let source = input_urls.last().map_or("", String::as_str);
        self.run(args, output_args.len(), source, pipes).await
    }

    /// Starts ffmpeg with `args` after the common arguments, and with `outputs` pipes to read from.
    async fn run(
        &self,
        args: Vec<String>,
        outputs: usize,
        source: &str,
        inputs: Vec<OwnedFd>,
    ) -> Result<Ffmpeg, Failure> {
        let media = &self.media;
        let version = self.version().await?;

        let args: Vec<_> = ["-nostdin"]
            .into_iter()
            .chain(common_args(source))
            .map(str::to_owned)
            .chain(args)
            .collect();
        let started =
            ChildProcess::start(media, &media.ffmpeg, &args, outputs, inputs, self.priority);
        let mut child = started.map_err(|error| program_missing(&media.ffmpeg, &error))?;

        let outputs = child
            .outputs
            .drain(..)
            .map(|pipe| ReaderStream::with_capacity(pipe, READ_BYTES))
            .enumerate()
            .collect();
        Ok(Ffmpeg {
            deadline: ReadDeadline::new(media, child.pid()),
            child,
            outputs,
            version,
            source: source.into(),
            media: media.clone(),
            input_bytes: None,
        })
    }
}

/// Returns the end of a pipe from which a child reads these bytes.
fn pipe_of(mut input: mpsc::Receiver<Bytes>) -> std::io::Result<OwnedFd> {
    let (mut sender, receiver) = pipe::pipe()?;

    // The task ends with the input or with the process.
    tokio::spawn(async move {
        while let Some(bytes) = input.next().await
            && sender.write_all(&bytes).await.is_ok()
        {}
    });
    receiver.into_blocking_fd()
}

impl Encoder for FfmpegRunner {
    type Process = Ffmpeg;

    async fn version(&self) -> Result<FfmpegVersion, Failure> {
        self.version.get_or_try_init(|| ffmpeg_version(&self.media)).await.copied()
    }

    async fn start(
        &self,
        input_args: &str,
        input: mpsc::Receiver<Bytes>,
        output_args: &str,
    ) -> Result<Ffmpeg, Failure> {
        self.start_piped(vec![(input_args, input)], &[output_args]).await
    }
}

/// A running ffmpeg.
#[derive(Debug)]
pub struct Ffmpeg {
    child: ChildProcess,
    deadline: ReadDeadline,
    outputs: StreamMap<usize, ReaderStream<pipe::Receiver>>,
    version: FfmpegVersion,
    source: Arc<str>,
    media: MediaConfig,
    input_bytes: Option<Arc<AtomicU64>>,
}

impl Ffmpeg {
    /// Keeps the process from counting as stalled while `input_bytes` grows. A pass that makes only
    /// subtitles may write nothing for a long time.
    pub(crate) fn busy_while_reading(self, input_bytes: Arc<AtomicU64>) -> Self {
        Self { input_bytes: Some(input_bytes), ..self }
    }

    fn input_read(&self) -> Option<u64> {
        self.input_bytes.as_ref().map(|bytes| bytes.load(Relaxed))
    }
}

impl Program for Ffmpeg {
    async fn read(&mut self) -> Result<Option<(usize, Bytes)>, ProcessError> {
        loop {
            let read_before = self.input_read();
            let next =
                async { self.outputs.next().await.map(|(at, read)| Ok((at, read?))).transpose() };
            match self.deadline.read(next).await {
                Err(ChildReadError::Stalled(_)) if self.input_read() != read_before => {}
                read => return read.map_err(|stopped| stopped.to_process_error("ffmpeg")),
            }
        }
    }

    async fn wait(&mut self) -> Result<bool, ProcessError> {
        self.child.finish(&self.media.ffmpeg, &self.source, Some(self.version)).await
    }

    async fn kill(self) {
        // With its pipes open, ffmpeg would wait to write its last bytes.
        drop(self.outputs);
        self.child.stop().await;
    }
}
