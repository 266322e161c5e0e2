//! What whisper.cpp is given, and what is made of its output.

use vs_core::{error::ErrorCode, media::language::LanguageTag};
use vsd_base::config::Config;
use vsd_core_media::encode::transcript::Transcriber;

use super::script::Script;
use crate::encode::whisper::Whisper;

/// A fake speech recognizer whose transcript gives the length of its input and the requested language.
const ECHO: &str = r#"printf '{"result": {"language": "de"}, "transcription": [
    {"offsets": {"from": 500, "to": 900}, "text": "%s bytes in %s"}]}' "$(wc -c)" "$4""#;

/// The script serves as the model too, since any file does.
fn config_with(program: &Script) -> Config {
    let mut config = Config::default();
    config.speech.program = program.path();
    config.speech.model = program.path();
    config
}

#[test]
fn a_missing_setting_model_or_program_is_named() {
    let program = Script::new(ECHO);
    let mut config = config_with(&program);
    let missing = |config: &Config| Whisper::new(config).what_is_missing().unwrap_or_default();
    assert_eq!(missing(&config), "");

    config.speech.program.set_file_name("missing");
    assert!(missing(&config).starts_with("the program"));

    config.speech.model.set_file_name("missing");
    assert!(missing(&config).starts_with("the model"));

    config.speech.model.clear();
    assert_eq!(missing(&config), "speech.model is not set");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_transcript_has_the_times_and_the_language_that_were_heard() {
    let program = Script::new(ECHO);

    let heard = Whisper::new(&config_with(&program)).hear(&[0; 100], None).await.expect("heard");

    assert_eq!(heard.language.expect("it is known").primary(), "de");
    let [only] = &heard.utterances[..] else { panic!("{:?}", heard.utterances) };
    // The header of a WAV file has 44 bytes.
    assert_eq!((only.start_ms, only.end_ms, &*only.text), (500, 900, "144 bytes in auto"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_language_is_passed_on_without_its_region() {
    let program = Script::new(ECHO);
    let language = LanguageTag::parse("pt-BR");

    let heard = Whisper::new(&config_with(&program)).hear(&[], language.as_ref()).await;

    assert_eq!(heard.expect("heard").utterances[0].text, "44 bytes in pt");
}

#[tokio::test(flavor = "multi_thread")]
async fn success_without_a_transcript_is_a_failure() {
    let program = Script::new("exit 0");

    let heard = Whisper::new(&config_with(&program)).hear(&[], None).await;

    let failure = heard.expect_err("it has failed");
    assert_eq!(failure.code, ErrorCode::MediaRejected);
    assert!(failure.what.contains("no transcript"), "{failure}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_program_that_fails_points_to_the_model_and_the_memory() {
    let program = Script::new("exit 1");

    let heard = Whisper::new(&config_with(&program)).hear(&[], None).await;

    let text = heard.expect_err("it has failed").to_string();
    assert!(text.contains("speech.model") && text.contains("speech.memory_max"), "{text}");
}
