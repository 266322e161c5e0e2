//! Audio through PulseAudio's protocol, which PipeWire speaks too.

use std::{convert::Infallible, error::Error, time::Duration};

use pulseaudio::{
    AsPlaybackSource, Client,
    protocol::{ChannelMap, PlaybackStreamParams, SampleFormat, SampleSpec},
};
use tokio::{
    task::spawn_blocking,
    time::{sleep, timeout},
};
use vs_core::sync::lock;

use super::stream::{BYTES_PER_SECOND, OUTPUT_TIMEOUT, SharedStream};
use crate::decode::target::SAMPLE_RATE;

/// 100 ms of audio, which is how long it goes on after a pause.
const BUFFER_BYTES: u32 = 19_200;
const TIMING_INTERVAL: Duration = Duration::from_millis(50);

/// Plays the stream until the server fails or stops answering, and returns why.
pub(super) async fn play(
    stream: &SharedStream,
) -> Result<Infallible, Box<dyn Error + Send + Sync>> {
    // The three errors are those of the timeout, the blocking task and the connection.
    let client =
        timeout(OUTPUT_TIMEOUT, spawn_blocking(|| Client::from_env(c"vsplay"))).await???;

    let sample_spec =
        SampleSpec { format: SampleFormat::S16Le, channels: 2, sample_rate: SAMPLE_RATE };
    let mut params = PlaybackStreamParams {
        sample_spec,
        channel_map: ChannelMap::stereo(),
        ..Default::default()
    };
    params.buffer_attr.target_length = BUFFER_BYTES;
    params.flags.adjust_latency = true;

    let source = stream.clone();
    let fill = move |out: &mut [u8]| {
        lock(&source).fill(out);
        out.len()
    };
    let playback =
        timeout(OUTPUT_TIMEOUT, client.create_playback_stream(params, fill.as_playback_source()))
            .await??;

    // The server pulls the samples. This loop only asks how much of them has been played.
    loop {
        let timing = timeout(OUTPUT_TIMEOUT, playback.timing_info()).await??;
        if timing.playing {
            let read_s = timing.read_offset as f64 / BYTES_PER_SECOND;
            let latency_s = timing.sink_usec as f64 / 1e6;
            lock(stream).set_played(read_s - latency_s);
        }
        sleep(TIMING_INTERVAL).await;
    }
}
