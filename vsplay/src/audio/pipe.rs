//! Audio through a program that plays its standard input.

use std::{
    convert::Infallible,
    io,
    pin::pin,
    process::Stdio,
    time::{Duration, Instant},
};

use nix::fcntl::{FcntlArg, fcntl};
use tokio::{
    io::AsyncWriteExt,
    process::{ChildStdin, Command},
    sync::oneshot,
    time::{sleep, timeout},
};
use tokio_util::task::TaskTracker;
use vs_core::sync::lock;

use super::stream::{OUTPUT_TIMEOUT, SharedStream};
use crate::ffplay::read_clock;

/// The pipe is shrunk to one page. At its default size it would hold a third of a second.
const PIPE_BYTES: u16 = 4096;
/// How far writing may be ahead of playing, for a program that reads whatever it is given.
const LEAD_S: f64 = 0.3;
/// No sound card is this much faster than the clock.
const DRIFT_MAX: f64 = 1.01;
const LEAD_POLL: Duration = Duration::from_millis(5);
/// After a failed write, how long to wait for the program's own error message, which says more than
/// "broken pipe".
const MESSAGE_WAIT: Duration = Duration::from_millis(500);

/// A program that plays raw audio from its standard input.
#[derive(Debug)]
pub(super) struct Program {
    pub(super) name: &'static str,
    args: &'static str,
    /// How much audio its buffers and the pipe hold. None if the program prints its clock.
    latency_s: Option<f64>,
}

/// In the order in which they are tried.
pub(super) const PROGRAMS: [Program; 4] = [
    Program {
        name: "pw-cat",
        args: "-p --raw --format s16 --rate 48000 --channels 2 --latency 40ms -",
        latency_s: Some(0.08),
    },
    // Older releases have no `--raw`.
    Program {
        name: "pw-cat",
        args: "-p --format s16 --rate 48000 --channels 2 --latency 40ms -",
        latency_s: Some(0.08),
    },
    Program { name: "aplay", args: "-q -t raw -f dat --buffer-time 100000", latency_s: Some(0.13) },
    Program {
        name: "ffplay",
        args: "-nodisp -autoexit -v error -stats -probesize 32 -f s16le -ar 48000 -ch_layout \
               stereo -",
        latency_s: None,
    },
];

impl Program {
    /// Plays until the program fails, and returns why.
    pub(super) async fn play(
        &self,
        stream: &SharedStream,
        reapers: &TaskTracker,
    ) -> io::Result<Infallible> {
        let mut command = Command::new(self.name);
        command
            .args(self.args.split(' '))
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::piped());
        let mut child = command.kill_on_drop(true).spawn()?;
        let (stdin, stderr) =
            child.stdin.take().zip(child.stderr.take()).ok_or(io::ErrorKind::BrokenPipe)?;

        // The child is killed and reaped when `_stop` is dropped, even if this future is cancelled.
        let (_stop, stopped) = oneshot::channel::<()>();
        reapers.spawn(async move {
            let _ = stopped.await;
            child.kill().await
        });

        let mut message = pin!(read_clock(stderr, |seconds| lock(stream).set_played(seconds)));
        let error = tokio::select! {
            message = &mut message => io::Error::other(message),
            Err(error) = self.write(stdin, stream) => match timeout(MESSAGE_WAIT, message).await {
                Ok(message) if !message.is_empty() => io::Error::other(message),
                _ => error,
            },
        };

        Err(error)
    }

    /// Copies the stream into the pipe until a write fails or times out.
    async fn write(&self, mut stdin: ChildStdin, stream: &SharedStream) -> io::Result<Infallible> {
        fcntl(&stdin, FcntlArg::F_SETPIPE_SZ(PIPE_BYTES.into()))?;
        let began = Instant::now();
        let mut block = vec![0; PIPE_BYTES.into()];

        loop {
            timeout(OUTPUT_TIMEOUT, async {
                while self.is_ahead(stream, began) {
                    sleep(LEAD_POLL).await;
                }
            })
            .await?;

            lock(stream).fill(&mut block);
            timeout(OUTPUT_TIMEOUT, stdin.write_all(&block)).await??;

            // A program without a clock is assumed to have played all but its latency.
            if let Some(latency_s) = self.latency_s {
                let mut stream = lock(stream);
                let played_s = stream.written_s - latency_s;
                if played_s > 0.0 {
                    stream.set_played(played_s);
                }
            }
        }
    }

    /// Whether so much more was written than played that writing has to wait.
    fn is_ahead(&self, stream: &SharedStream, began: Instant) -> bool {
        let stream = lock(stream);
        let played_s = match self.latency_s {
            Some(_) => began.elapsed().as_secs_f64() * DRIFT_MAX,
            None => stream.played.map_or(0.0, |(seconds, _)| seconds),
        };
        stream.written_s > played_s + LEAD_S
    }
}
