//! Finds an output that works, and keeps it supplied.

use std::time::{Duration, Instant};

use tokio::{sync::mpsc, task::JoinHandle};
use tokio_util::task::TaskTracker;
use vs_core::sync::lock;
use vsplay_core::{event::Generation, player::Player, snapshot::PlaybackState};

use super::{
    pipe::PROGRAMS,
    pulse,
    stream::{SharedStream, Stream},
    volume::Volume,
};
use crate::decode::{decoder::Decoder, target::Target};

/// Audio is queued this far ahead in real time, which covers the slowest outputs.
const QUEUE_AHEAD: Duration = Duration::from_secs(3);
/// Queued audio is dropped when it is this late.
const LATE_MAX: Duration = Duration::from_millis(100);
/// How long the picture waits for the first audio.
const START_WAIT_MAX: Duration = Duration::from_millis(700);
/// An output that fails after this time counts as having worked. Its server may only have
/// restarted, so from then on the search never gives up.
const WORKED_TIME: Duration = Duration::from_secs(10);
const RETRY_WAIT: Duration = Duration::from_secs(2);

/// The audio output of one playback. A background task finds an output and plays the stream on it.
#[derive(Debug)]
pub(crate) struct Speaker {
    stream: SharedStream,
    output: JoinHandle<()>,
    /// Why no output works, and whether that is final.
    failures: mpsc::Receiver<(String, bool)>,
    has_given_up: bool,
    /// The generation and the speed that the queued audio was decoded for.
    run: Option<(Generation, f64)>,
    waiting_since: Instant,
    /// The position last reported. While the audio plays, it only moves forward.
    position: Duration,
}

impl Speaker {
    /// Starts the search for an output. Failures are reported by [`Self::advance`].
    pub(crate) fn open(reapers: TaskTracker) -> Self {
        let (report, failures) = mpsc::channel(1);
        let stream = SharedStream::default();
        Self {
            output: tokio::spawn(play_on_any(stream.clone(), reapers, report)),
            failures,
            has_given_up: false,
            stream,
            run: None,
            waiting_since: Instant::now(),
            position: Duration::ZERO,
        }
    }

    pub(crate) fn has_given_up(&self) -> bool {
        self.has_given_up
    }

    /// Queues audio and returns the position that is heard, if any. An error comes once for each
    /// outage.
    pub(crate) fn advance(
        &mut self,
        player: &Player,
        decoder: &mut Decoder,
        volume: Volume,
        waits_for_frame: bool,
    ) -> Result<Option<Duration>, String> {
        if let Ok((reasons, is_final)) = self.failures.try_recv() {
            self.has_given_up = is_final;
            return Err(reasons);
        }

        let position = player.position();
        let speed = player.speed();
        let is_playing = player.state() == PlaybackState::Playing && !waits_for_frame;
        decoder.advance_to(position, Some(Target::Audio { speed }));

        // A seek or a change of speed makes the queued audio useless.
        let mut stream = lock(&self.stream);
        let run = (player.generation(), speed);
        let is_new = self.run.replace(run) != Some(run);
        if is_new {
            stream.queue.clear();
            stream.marks.clear();
        }
        if is_new || !is_playing {
            self.waiting_since = Instant::now();
            self.position = position;
        }

        // The stream stays silent until the output has reported its first position.
        stream.is_playing = is_playing && stream.played.is_some();
        stream.speed = speed;
        stream.volume = volume;
        while let Some((time, block)) = decoder.next_block(position + QUEUE_AHEAD.mul_f64(speed)) {
            stream.queue.push_back((time, block.into()));
        }
        stream.queue.retain(|(time, _)| *time + LATE_MAX.mul_f64(speed) >= position);

        // Until the first audio is heard, the position is held for a moment.
        let is_waiting = self.waiting_since.elapsed() < START_WAIT_MAX && decoder.error.is_none();
        let heard = stream
            .heard()
            .map(|heard| heard.max(self.position))
            .or(is_waiting.then_some(self.position));
        self.position = heard.unwrap_or(position);
        Ok(heard)
    }
}

impl Drop for Speaker {
    fn drop(&mut self) {
        lock(&self.stream).is_playing = false;
        self.output.abort();
    }
}

/// Tries PulseAudio and then each program, and plays on the first that works. If all of them fail,
/// it sends their reasons and whether it gives up.
async fn play_on_any(
    stream: SharedStream,
    reapers: TaskTracker,
    report: mpsc::Sender<(String, bool)>,
) {
    let mut has_worked = false;
    let mut is_reported = false;

    'search: loop {
        let mut reasons = std::collections::BTreeMap::new();

        // `None` stands for PulseAudio.
        for program in [None].into_iter().chain(PROGRAMS.iter().map(Some)) {
            let began = Instant::now();
            let Err(why) = match program {
                None => pulse::play(&stream).await,
                Some(program) => program.play(&stream, &reapers).await.map_err(Into::into),
            };
            let name = program.map_or("PulseAudio", |program| program.name);
            reasons.insert(name, format!("{name}: {why}"));

            // The next output counts its time from zero. Only the queued audio carries over.
            {
                let mut stream = lock(&stream);
                *stream = Stream { queue: std::mem::take(&mut stream.queue), ..Stream::default() };
            }
            if began.elapsed() > WORKED_TIME {
                has_worked = true;
                is_reported = false;
                continue 'search;
            }
        }

        if !is_reported {
            is_reported = true;
            let reasons = reasons.into_values().collect::<Vec<_>>().join("\n");
            // The receiver is gone once the speaker has been dropped.
            let _ = report.send((reasons, !has_worked)).await;
        }
        if !has_worked {
            return;
        }
        tokio::time::sleep(RETRY_WAIT).await;
    }
}
