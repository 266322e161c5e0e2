//! Finds an output that works, and keeps it supplied.

use std::time::{Duration, Instant};

use futures::FutureExt;
use tokio::task::JoinHandle;
use vsplay_core::{event::Generation, player::Player, snapshot::PlaybackState};

use super::{
    pipe::PROGRAMS,
    pulse,
    stream::{SharedStream, Stream},
};
use crate::{
    chunk_store::lock,
    decode::{decoder::Decoder, target::Target},
};

/// Sound is queued this far ahead in real time, which covers the slowest outputs, and dropped when it is this late.
const QUEUE_AHEAD: Duration = Duration::from_secs(3);
const LATE_MAX: Duration = Duration::from_millis(100);
/// How long the picture waits for the first sound.
const START_WAIT_MAX: Duration = Duration::from_millis(700);
/// An output that fails after this time has worked. Its server may have restarted, so all are tried again.
const WORKED_TIME: Duration = Duration::from_secs(10);
const RETRY_WAIT: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(crate) struct Speaker {
    stream: SharedStream,
    /// Ends with the reasons when no output works.
    output: JoinHandle<String>,
    /// What the queue belongs to: a restart of the outputs, and a speed.
    run: Option<(Generation, f64)>,
    waiting_since: Instant,
    /// The position only moves forward.
    position: Duration,
}

impl Speaker {
    pub(crate) fn open() -> Self {
        let stream = SharedStream::default();
        Self {
            output: tokio::spawn(play_on_any(stream.clone())),
            stream,
            run: None,
            waiting_since: Instant::now(),
            position: Duration::ZERO,
        }
    }

    /// Queues sound and returns the position that is heard, if any. After an error the speaker is of no use.
    pub(crate) fn advance(&mut self, player: &Player, decoder: &mut Decoder) -> Result<Option<Duration>, String> {
        if let Some(reasons) = (&mut self.output).now_or_never() {
            return Err(reasons.unwrap_or_default());
        }
        let (position, speed, is_playing) =
            (player.position(), player.speed(), player.state() == PlaybackState::Playing);
        decoder.advance_to(position, Some(Target::Sound { speed }));
        let (mut stream, run) = (lock(&self.stream), (player.generation(), speed));
        let is_new = self.run.replace(run) != Some(run);
        if is_new {
            stream.queue.clear();
            stream.marks.clear();
        }
        if is_new || !is_playing {
            (self.waiting_since, self.position) = (Instant::now(), position);
        }
        (stream.is_playing, stream.speed) = (is_playing && stream.played.is_some(), speed);
        while let Some((time, block)) = decoder.next_block(position + QUEUE_AHEAD.mul_f64(speed)) {
            stream.queue.push_back((time, block.into()));
        }
        stream.queue.retain(|(time, _)| *time + LATE_MAX.mul_f64(speed) >= position);
        let is_waiting = self.waiting_since.elapsed() < START_WAIT_MAX && decoder.error.is_none();
        let heard = stream.heard().map(|heard| heard.max(self.position)).or(is_waiting.then_some(self.position));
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

async fn play_on_any(stream: SharedStream) -> String {
    'search: loop {
        let mut reasons = std::collections::BTreeMap::new();
        for program in [None].into_iter().chain(PROGRAMS.iter().map(Some)) {
            let began = Instant::now();
            let Err(why) = match program {
                None => pulse::play(&stream).await,
                Some(program) => program.play(&stream).await.map_err(Into::into),
            };
            let name = program.map_or("PulseAudio", |program| program.name);
            reasons.insert(name, format!("{name}: {why}"));
            {
                let mut stream = lock(&stream);
                *stream = Stream { queue: std::mem::take(&mut stream.queue), ..Stream::default() };
            }
            if began.elapsed() > WORKED_TIME {
                tokio::time::sleep(RETRY_WAIT).await;
                continue 'search;
            }
        }
        return reasons.into_values().collect::<Vec<_>>().join("\n");
    }
}
