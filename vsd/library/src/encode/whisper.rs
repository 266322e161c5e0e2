//! Runs whisper.cpp as a confined child, like ffmpeg. Audio and text pass through pipes, so neither
//! touches a disk.

use serde::Deserialize;
use unicode_segmentation::UnicodeSegmentation;
use vs_core::{
    error::{ErrorCode, Failure},
    media::language::LanguageTag,
};
use vsd_base::config::{Config, MediaConfig, SpeechConfig};
use vsd_core_media::{
    encode::{
        encoder::Priority,
        transcript::{SAMPLE_RATE, Transcriber, Transcription, Utterance},
    },
    upload::host::ProcessError,
};

use crate::{
    ffmpeg::child::{output_for_input, program_exists},
    videos::transcripts::HOW_TO_GET_WHISPER,
};

/// Reads standard input, and writes JSON to standard output.
const ARGS: &str = "--file - --output-json --output-file - --no-prints --split-on-word";
/// The longest cue, which fills two lines on a screen.
const CUE_CHARS_MAX: usize = 84;

#[derive(Debug)]
pub struct Whisper {
    speech: SpeechConfig,
    limits: MediaConfig,
}

#[derive(Deserialize)]
struct Output {
    result: Detected,
    transcription: Vec<Segment>,
}

#[derive(Deserialize)]
struct Detected {
    language: String,
}

#[derive(Deserialize)]
struct Segment {
    offsets: Milliseconds,
    text: String,
}

#[derive(Deserialize)]
struct Milliseconds {
    from: u64,
    to: u64,
}

impl Whisper {
    pub fn new(config: &Config) -> Self {
        // It prints nothing until it has heard all of its input.
        let limits = MediaConfig {
            memory_max: config.speech.memory_max,
            stall_timeout: config.media.timeout,
            ..config.media.clone()
        };
        Self { speech: config.speech.clone(), limits }
    }

    pub fn what_is_missing(&self) -> Option<String> {
        let SpeechConfig { program, model, .. } = &self.speech;
        if model.as_os_str().is_empty() {
            Some("speech.model is not set".to_owned())
        } else if !model.is_file() {
            Some(format!("the model {} is missing", model.display()))
        } else {
            (!program_exists(program))
                .then(|| format!("the program {} is missing", program.display()))
        }
    }
}

impl Transcriber for Whisper {
    fn is_installed(&self) -> bool {
        self.what_is_missing().is_none()
    }

    async fn hear(
        &self,
        samples: &[u8],
        language: Option<&LanguageTag>,
    ) -> Result<Transcription, Failure> {
        let model = self.speech.model.to_string_lossy();
        let language = language.map_or("auto", whisper_code);
        let cue_chars = CUE_CHARS_MAX.to_string();
        let args: Vec<_> = ["--model", &model, "--language", language, "--max-len", &cue_chars]
            .into_iter()
            .chain(ARGS.split(' '))
            .collect();

        let run = output_for_input(
            &self.limits,
            &self.speech.program,
            &args,
            wave_file(samples),
            Priority::Low,
        );
        let printed = run.await.map_err(|error| match error {
            ProcessError::NotRunnable(failure) => failure.hint(HOW_TO_GET_WHISPER),
            error => Failure::from(error)
                .because("check speech.model, and that speech.memory_max is enough for it"),
        })?;

        // It ends with success and without output when it does not know a language or an option.
        let output: Output =
            serde_json::from_str(&String::from_utf8_lossy(&printed)).map_err(|_| {
                Failure::new(ErrorCode::MediaRejected, "whisper.cpp produced no transcript")
                    .because(format!(
                        "it may not support the language `{language}`, or may be older than 1.8"
                    ))
            })?;
        Ok(Transcription {
            language: LanguageTag::parse(&output.result.language),
            utterances: output.transcription.iter().flat_map(utterances_of).collect(),
        })
    }
}

/// whisper.cpp knows some languages under other codes.
fn whisper_code(language: &LanguageTag) -> &str {
    match language.primary() {
        "nb" => "no",
        "fil" => "tl",
        "jv" => "jw",
        code => code,
    }
}

/// whisper.cpp splits only at spaces, which Chinese, Japanese and Thai do not have between words.
/// Such a segment is cut into equal parts here.
fn utterances_of(Segment { offsets, text }: &Segment) -> Vec<Utterance> {
    let is_unbroken = text.split(' ').any(|word| word.chars().count() > CUE_CHARS_MAX);
    if !is_unbroken {
        return vec![Utterance { start_ms: offsets.from, end_ms: offsets.to, text: text.clone() }];
    }

    let letters: Vec<_> = text.graphemes(true).collect();
    let count = letters.len().div_ceil(CUE_CHARS_MAX);
    let part_ms = offsets.to.saturating_sub(offsets.from) / count as u64;
    let utterance = |(at, part): (u64, &[&str])| Utterance {
        start_ms: offsets.from + at * part_ms,
        end_ms: offsets.from + (at + 1) * part_ms,
        text: part.concat(),
    };
    (0..).zip(letters.chunks(letters.len().div_ceil(count))).map(utterance).collect()
}

/// A WAV file with one channel of 16 bits.
fn wave_file(samples: &[u8]) -> Vec<u8> {
    const PCM: u16 = 1;
    const CHANNELS: u16 = 1;
    const SAMPLE_BYTES: u16 = 2;

    let chunk = |name: &[u8], body: &[u8]| {
        let length = u32::try_from(body.len()).expect("a window has a few minutes");
        [name, &length.to_le_bytes(), body].concat()
    };
    let format = [
        &PCM.to_le_bytes()[..],
        &CHANNELS.to_le_bytes(),
        &SAMPLE_RATE.to_le_bytes(),
        &(SAMPLE_RATE * u32::from(SAMPLE_BYTES)).to_le_bytes(),
        &SAMPLE_BYTES.to_le_bytes(),
        &(8 * SAMPLE_BYTES).to_le_bytes(),
    ];
    chunk(
        b"RIFF",
        &[b"WAVE".to_vec(), chunk(b"fmt ", &format.concat()), chunk(b"data", samples)].concat(),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_text_without_spaces_is_cut_and_keeps_its_marks() {
        let cut = |text: String| {
            let parts =
                utterances_of(&Segment { offsets: Milliseconds { from: 10, to: 30 }, text });
            Vec::from_iter(parts.into_iter().map(|part| (part.start_ms, part.end_ms, part.text)))
        };

        assert_eq!(cut("ที่".repeat(101)), [(10, 20, "ที่".repeat(51)), (20, 30, "ที่".repeat(50))]);
        assert_eq!(cut(" word".repeat(18)), [(10, 30, " word".repeat(18))]);
    }

    #[test]
    fn languages_get_the_codes_of_whisper() {
        for (tag, code) in [("nb-NO", "no"), ("fil", "tl"), ("de-AT", "de")] {
            assert_eq!(whisper_code(&LanguageTag::parse(tag).expect("it is a tag")), code);
        }
    }
}
