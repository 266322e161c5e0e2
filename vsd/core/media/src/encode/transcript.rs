//! Makes subtitles from speech. ffmpeg decodes a stored audio track, and a model hears it in windows
//! of a few minutes, so that memory does not grow with the length of the video.

use futures::{channel::mpsc, future::try_join, stream};
use vs_core::{
    error::Failure,
    manifest::{Track, TrackKind},
    media::{
        details::{TrackDetails, TrackFlag},
        language::LanguageTag,
        menu::best_in_language,
        transcript::Transcript,
    },
    subtitles::{EMPTY_WEBVTT, escape, webvtt::timestamp},
};
use vsd_core_cluster::cluster::NodeHost;
use vsd_core_state::meta::table::JobRecord;

use super::{
    encoder::{Encoder, feed, invalid},
    new_track::NewTrack,
};
use crate::{
    packaging::presentation::Audience,
    upload::{host::Program, writer::ChunkedSegment},
};

/// Models hear one channel of 16 bits at this rate.
pub const SAMPLE_RATE: u32 = 16_000;
const BYTES_PER_MS: usize = 2 * SAMPLE_RATE as usize / 1_000;
const WINDOW_BYTES: usize = 300_000 * BYTES_PER_MS;
/// A window ends at the quietest pause within so much of its end, so that no word is cut.
const SEARCHED_BYTES: usize = 20_000 * BYTES_PER_MS;
const PAUSE_BYTES: usize = 250 * BYTES_PER_MS;
/// About -60 dB. A model makes words up when it hears nothing.
const SILENCE_LEVEL_MAX: u64 = 32;

/// A program that turns speech into text.
pub trait Transcriber: Sync {
    /// Whether this node has the program and its model.
    fn is_installed(&self) -> bool;

    /// `samples` are little-endian. Without a language, it tells which one it hears.
    ///
    /// # Errors
    /// When the program cannot be run, or fails.
    fn hear(
        &self,
        samples: &[u8],
        language: Option<&LanguageTag>,
    ) -> impl Future<Output = Result<Transcription, Failure>> + Send;
}

#[derive(Debug)]
pub struct Transcription {
    pub language: Option<LanguageTag>,
    pub utterances: Vec<Utterance>,
}

/// A span of recognized speech. Times are relative to the first sample.
#[derive(Debug)]
pub struct Utterance {
    pub start_ms: u64,
    pub end_ms: u64,
    pub text: String,
}

/// The transcript that a job makes, if it is such a job.
pub(super) fn transcript_of(job: &JobRecord) -> Option<Transcript> {
    Transcript::from_name(job.renditions.first()?)
}

/// Writes the track. It has no cues if nothing is said.
pub(super) async fn transcribe<N: NodeHost>(
    new: &NewTrack<'_, N>,
    wanted: &Transcript,
    encoder: &impl Encoder,
    transcriber: &impl Transcriber,
) -> Result<Track, Failure> {
    let audio: Vec<_> =
        new.presentation()?.audio(Audience::Source).iter().map(|it| it.track.clone()).collect();
    let in_language =
        wanted.language.as_ref().and_then(|tag| best_in_language(&audio, TrackKind::Audio, tag));
    let source =
        audio.get(in_language.unwrap_or(0)).ok_or_else(|| invalid("the video has no audio"))?;

    // Silence fills a late start and gaps, so a sample's place is its time in the video.
    let output = format!("-af aresample={SAMPLE_RATE}:async=1:first_pts=0 -ac 1 -f s16le");
    let (input, fed) = mpsc::channel(0);
    let mut process = encoder.start("-copyts -f mp4", fed, &output).await?;

    // Cameras call all audio English, so the language of the track is not believed.
    let mut draft =
        Draft { webvtt: EMPTY_WEBVTT.to_owned(), heard_ms: 0, language: wanted.language.clone() };
    let ended = try_join(
        feed(source, new.read_source(source), input),
        draft.listen_to(&mut process, transcriber),
    )
    .await;
    process.kill().await;
    let (is_fed, ()) = ended?;
    if !is_fed {
        return Err(invalid("ffmpeg stopped before the end of the track"));
    }

    let track = Track {
        language: draft.language.map(|tag| tag.three_letter_code().to_owned()),
        details: TrackDetails::new("", None, [TrackFlag::Generated].into()),
        ..Track::new(wanted.to_string(), TrackKind::Subtitle, "webvtt")
    };
    let whole = ChunkedSegment::untimed(new.writer.chunks(draft.webvtt.into()));
    new.writer.write(track, stream::iter([whole]), |_, _| {}).await
}

/// The subtitles so far.
struct Draft {
    webvtt: String,
    heard_ms: u64,
    /// The first window with speech decides it, unless it was given.
    language: Option<LanguageTag>,
}

impl Draft {
    async fn listen_to(
        &mut self,
        decoder: &mut impl Program,
        transcriber: &impl Transcriber,
    ) -> Result<(), Failure> {
        let mut samples = Vec::new();
        while let Some((_, bytes)) = decoder.read().await? {
            samples.extend_from_slice(&bytes);
            if samples.len() >= WINDOW_BYTES {
                let end = end_of_window(&samples);
                self.add_window(&samples[..end], transcriber).await?;
                samples.drain(..end);
            }
        }
        decoder.wait().await?;
        self.add_window(&samples, transcriber).await
    }

    async fn add_window(
        &mut self,
        samples: &[u8],
        transcriber: &impl Transcriber,
    ) -> Result<(), Failure> {
        let window_start_ms = self.heard_ms;
        let length_ms = (samples.len() / BYTES_PER_MS) as u64;
        self.heard_ms += length_ms;
        let (parts, _) = samples.as_chunks::<PAUSE_BYTES>();
        if parts.iter().all(|part| level(part) <= SILENCE_LEVEL_MAX) {
            return Ok(());
        }

        let heard = transcriber.hear(samples, self.language.as_ref()).await?;
        for Utterance { start_ms, end_ms, text } in heard.utterances {
            let end_ms = end_ms.min(length_ms);
            let line = Vec::from_iter(text.split_whitespace()).join(" ");
            if start_ms < end_ms && is_speech(&line) {
                let [from, to] =
                    [start_ms, end_ms].map(|ms| timestamp((window_start_ms + ms) * 1_000));
                self.webvtt += &format!("\n{from} --> {to}\n{}\n", escape(&line));
                self.language = self.language.take().or_else(|| heard.language.clone());
            }
        }
        Ok(())
    }
}

/// Models note other sounds in brackets, as in `[BLANK_AUDIO]` and `(music)`.
fn is_speech(line: &str) -> bool {
    let is_note = line.starts_with(['[', '(']) && line.find([']', ')']) == Some(line.len() - 1);
    !is_note && line.contains(char::is_alphanumeric)
}

fn end_of_window(samples: &[u8]) -> usize {
    let starts = (WINDOW_BYTES - SEARCHED_BYTES..WINDOW_BYTES).step_by(PAUSE_BYTES);
    let quietest = starts.min_by_key(|start| level(&samples[*start..][..PAUSE_BYTES]));
    quietest.map_or(WINDOW_BYTES, |start| start + PAUSE_BYTES / 2)
}

/// The mean amplitude.
fn level(samples: &[u8]) -> u64 {
    let (samples, _) = samples.as_chunks();
    let sum: u64 =
        samples.iter().map(|bytes| u64::from(i16::from_le_bytes(*bytes).unsigned_abs())).sum();
    sum / samples.len().max(1) as u64
}
