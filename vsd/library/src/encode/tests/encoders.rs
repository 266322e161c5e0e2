//! Which encoders are tried and chosen, and what is counted of their runs.

use std::{sync::Arc, time::Duration};

use vs_core::{
    error::{ErrorCode, Failure},
    id::AssetId,
};
use vsd_base::{
    config::{Config, EncoderChoice},
    metrics::Metrics,
};
use vsd_core_media::encode::renditions::encoder_host::{EncoderHost, RunEvent};
use vsd_core_state::meta::table::renditions::{
    EncoderKind::{self, Qsv, Vaapi, X264},
    RenditionKey,
};
use vsd_meta::testing::TempMeta;

use super::script::Script;
use crate::{
    encode::{
        encoder_host::NodeEncoderHost,
        trials::{self, Outcome, Trial},
    },
    ffmpeg::runner::FfmpegRunner,
};

/// An ffmpeg whose only hardware is VA-API, which is x264 with other parameter sets.
const WITH_VAAPI: &str = r#"
    case "$*" in *h264_qsv* | *h264_nvenc*) echo '[error] no such device' >&2; exit 1;; esac
    exec ffmpeg $(echo "$*" |
        sed 's|-vaapi_device /dev/null||; s/,hwupload//; s/h264_vaapi/libx264 -coder 0/')"#;
const ONLY_X264: &str = r#"
    case "$*" in *libx264*) exec ffmpeg "$@";; esac
    echo '[error] the device is away' >&2; exit 1"#;
const IGNORES_KEYFRAMES: &str = r#"exec ffmpeg $(echo "$*" | sed 's/-force_key_frames [^ ]*//')"#;

fn config_with(ffmpeg: &Script, encoder: EncoderChoice) -> Config {
    let mut config = Config::default();
    config.media.ffmpeg = ffmpeg.path();
    config.worker.encoder = encoder;
    "/dev/null".clone_into(&mut config.worker.device);
    config
}

async fn run_trials(config: &Config) -> Vec<Trial> {
    trials::run(&config.media, &config.worker).await
}

fn passed(trials: &[Trial]) -> Vec<EncoderKind> {
    trials.iter().filter_map(Trial::passed).map(|encoder| encoder.kind).collect()
}

#[track_caller]
fn outcome_of(trials: &[Trial], kind: EncoderKind) -> &Outcome {
    &trials.iter().find(|trial| trial.kind == kind).expect("it has a trial").outcome
}

#[track_caller]
fn assert_failed(trials: &[Trial], kind: EncoderKind, why: &str) {
    let outcome = outcome_of(trials, kind);
    assert!(matches!(outcome, Outcome::Failed(said) if said.contains(why)), "{outcome:?}");
}

fn host_of(config: &Config, meta: &TempMeta) -> NodeEncoderHost {
    let ffmpeg = Arc::new(FfmpegRunner::new(config.media.clone()));
    NodeEncoderHost::new(config, (**meta).clone(), ffmpeg)
}

#[track_caller]
fn assert_metrics(host: &NodeEncoderHost, lines: &[&str]) {
    let text = Metrics::of(|to| host.metrics(to)).encode();
    for wanted in lines {
        assert!(text.lines().any(|line| line == *wanted), "no {wanted} in {text}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn hardware_that_passes_its_trial_comes_before_x264() {
    let ffmpeg = Script::new(WITH_VAAPI);

    let trials = run_trials(&config_with(&ffmpeg, EncoderChoice::Auto)).await;

    assert_eq!(passed(&trials), [Vaapi, X264]);
    assert_failed(&trials, Qsv, "no such device");
}

#[tokio::test(flavor = "multi_thread")]
async fn hardware_that_fails_leaves_x264_and_says_why() {
    let ffmpeg = Script::new(ONLY_X264);

    let trials = run_trials(&config_with(&ffmpeg, EncoderChoice::Auto)).await;

    assert_eq!(passed(&trials), [X264]);
    assert_failed(&trials, Vaapi, "the device is away");
}

#[tokio::test(flavor = "multi_thread")]
async fn hardware_without_its_device_is_tried_only_if_the_configuration_names_it() {
    let ffmpeg = Script::new(ONLY_X264);
    let mut config = config_with(&ffmpeg, EncoderChoice::Auto);
    config.worker.device = ffmpeg.path().with_file_name("missing").display().to_string();

    let trials = run_trials(&config).await;
    assert!(matches!(outcome_of(&trials, Vaapi), Outcome::NoDevice(_)), "{trials:?}");

    config.worker.encoder = EncoderChoice::Vaapi;
    assert_failed(&run_trials(&config).await, Vaapi, "the device is away");
}

#[tokio::test(flavor = "multi_thread")]
async fn no_hardware_is_tried_if_the_configuration_names_x264() {
    let ffmpeg = Script::new(WITH_VAAPI);

    let trials = run_trials(&config_with(&ffmpeg, EncoderChoice::X264)).await;

    assert_eq!((trials.len(), passed(&trials)), (1, vec![X264]));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_encoder_that_ignores_forced_keyframes_fails_its_trial() {
    let ffmpeg = Script::new(IGNORES_KEYFRAMES);

    let trials = run_trials(&config_with(&ffmpeg, EncoderChoice::X264)).await;

    assert_failed(&trials, X264, "keyframes");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_encoder_that_writes_nothing_fails_its_trial() {
    let ffmpeg = Script::new("exit 0");

    let trials = run_trials(&config_with(&ffmpeg, EncoderChoice::X264)).await;

    assert_failed(&trials, X264, "no H.264");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_fingerprint_changes_only_with_the_parameter_sets() {
    let ffmpeg = Script::new(WITH_VAAPI);
    let config = config_with(&ffmpeg, EncoderChoice::Vaapi);
    let fingerprints = async || -> Vec<u64> {
        let trials = run_trials(&config).await;
        trials.iter().filter_map(Trial::passed).map(|encoder| encoder.fingerprint).collect()
    };

    let first = fingerprints().await;

    assert_ne!(first[0], first[1]);
    assert_eq!(fingerprints().await, first);
}

#[tokio::test(flavor = "multi_thread")]
async fn working_hardware_is_tried_again_only_when_it_is_doubted() {
    let ffmpeg = Script::new(WITH_VAAPI);
    let meta = TempMeta::new().await;
    let host = host_of(&config_with(&ffmpeg, EncoderChoice::Vaapi), &meta);
    assert_eq!(passed(&host.trials().await), [Vaapi, X264]);

    ffmpeg.replace(ONLY_X264);
    assert_eq!(passed(&host.trials().await), [Vaapi, X264]);

    host.doubt_encoders().await;
    assert_eq!(passed(&host.trials().await), [X264]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_worker_has_at_least_two_runs_unless_the_configuration_says_otherwise() {
    let meta = TempMeta::new().await;
    let mut config = Config::default();
    assert!(host_of(&config, &meta).jobs() >= 2);

    config.worker.jobs = 1;
    assert_eq!(host_of(&config, &meta).jobs(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn pieces_are_counted_by_encoder_and_only_those_of_video_are_timed() {
    let meta = TempMeta::new().await;
    let host = host_of(&Config::default(), &meta);

    for encoder in [Some(Vaapi), None, None] {
        host.on_event(RunEvent::PieceStored { encoder, took: Duration::from_secs(1) });
    }

    assert_metrics(
        &host,
        &[
            r#"vsd_encode_pieces_total{encoder="vaapi"} 1"#,
            r#"vsd_encode_pieces_total{encoder="aac"} 2"#,
            r#"vsd_encode_pieces_total{encoder="x264"} 0"#,
            "vsd_encode_piece_duration_seconds_count 1",
        ],
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn only_failures_of_ffmpeg_count_against_an_encoder() {
    let meta = TempMeta::new().await;
    let host = host_of(&Config::default(), &meta);
    let key = &RenditionKey { asset: AssetId(1), name: "360p".to_owned() };
    let failure = &Failure::new(ErrorCode::Busy, "it has failed");

    for is_of_ffmpeg in [true, false] {
        host.on_event(RunEvent::Failed { key, encoder: Some(X264), failure, is_of_ffmpeg });
    }

    assert_metrics(&host, &[r#"vsd_encode_ffmpeg_failures_total{encoder="x264"} 1"#]);
}
