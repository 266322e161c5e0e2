//! Starts ffmpeg on a file or on bytes in memory, and reads its outputs.

use std::{process::Stdio, sync::Arc};

use bytes::Bytes;
use futures::{StreamExt, channel::mpsc};
use tokio::{io::AsyncWriteExt, net::unix::pipe, sync::OnceCell};
use tokio_stream::StreamMap;
use tokio_util::io::ReaderStream;
use vs_core::error::Failure;
use vsd_core::{
    encode::worker::Encoder,
    upload::{
        ffmpeg_args::{FIRST_OUTPUT_FD, FfmpegVersion},
        host::{ProcessError, Program},
    },
};

use super::ffmpeg::{ChildProcess, ReadDeadline, common_args, ffmpeg_version, program_missing};
use crate::config::MediaConfig;

/// Read from ffmpeg at a time.
const READ_BYTES: usize = 64 << 10;
const STDIN: &str = "pipe:0";

#[derive(Debug)]
pub(crate) struct FfmpegRunner {
    media: MediaConfig,
    version: OnceCell<FfmpegVersion>,
}

impl FfmpegRunner {
    pub(crate) fn new(media: MediaConfig) -> Self {
        Self { media, version: OnceCell::new() }
    }

    pub(super) async fn run(
        &self,
        args: Vec<String>,
        outputs: usize,
        source: &str,
        stdin: Stdio,
    ) -> Result<Ffmpeg, Failure> {
        let (media, version) = (&self.media, self.version().await?);
        let args: Vec<_> = ["-nostdin"]
            .into_iter()
            .chain(common_args(source))
            .map(str::to_owned)
            .chain(args)
            .collect();
        let started = ChildProcess::start(media, &media.ffmpeg, &args, outputs, stdin);
        let mut child = started.map_err(|error| program_missing(&media.ffmpeg, &error))?;
        let outputs = child
            .outputs
            .drain(..)
            .map(|pipe| ReaderStream::with_capacity(pipe, READ_BYTES))
            .enumerate()
            .collect();
        Ok(Ffmpeg {
            child,
            deadline: ReadDeadline::new(media),
            outputs,
            version,
            source: source.into(),
            media: media.clone(),
        })
    }
}

impl Encoder for FfmpegRunner {
    type Process = Ffmpeg;

    async fn version(&self) -> Result<FfmpegVersion, Failure> {
        self.version.get_or_try_init(|| ffmpeg_version(&self.media)).await.copied()
    }

    async fn start(
        &self,
        input_args: &str,
        mut input: mpsc::Receiver<Bytes>,
        output_args: &str,
    ) -> Result<Ffmpeg, Failure> {
        let piped =
            pipe::pipe().and_then(|(sender, receiver)| Ok((sender, receiver.into_blocking_fd()?)));
        let (mut sender, stdin) =
            piped.map_err(|error| program_missing(&self.media.ffmpeg, &error))?;
        // ends with the input or with the process
        tokio::spawn(async move {
            while let Some(bytes) = input.next().await
                && sender.write_all(&bytes).await.is_ok()
            {}
        });
        let args = format!(
            "{input_args} -i {STDIN} -map_metadata -1 {output_args} pipe:{FIRST_OUTPUT_FD}"
        );
        self.run(args.split_whitespace().map(str::to_owned).collect(), 1, STDIN, stdin.into()).await
    }
}

/// A running ffmpeg.
#[derive(Debug)]
pub(crate) struct Ffmpeg {
    child: ChildProcess,
    deadline: ReadDeadline,
    outputs: StreamMap<usize, ReaderStream<pipe::Receiver>>,
    version: FfmpegVersion,
    source: Arc<str>,
    media: MediaConfig,
}

impl Program for Ffmpeg {
    async fn read(&mut self) -> Result<Option<(usize, Bytes)>, ProcessError> {
        let next =
            async { self.outputs.next().await.map(|(at, read)| Ok((at, read?))).transpose() };
        self.deadline.read(next).await.map_err(|stopped| stopped.to_process_error("ffmpeg"))
    }

    async fn wait(&mut self) -> Result<bool, ProcessError> {
        self.child.finish(&self.media.ffmpeg, &self.source, Some(self.version)).await
    }

    async fn kill(self) {
        // or it would wait to write its last bytes
        drop(self.outputs);
        self.child.stop().await;
    }
}
