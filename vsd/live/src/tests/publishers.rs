//! Who may send, and for how long.

use std::time::Duration;

use tokio::{
    io::AsyncReadExt,
    net::{TcpListener, TcpStream},
    time::timeout,
};
use tokio_util::task::AbortOnDropHandle;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1::{StreamAction, StreamState};
use vsd_core_media::{
    codec::audio::{parse_aac, silent_frame},
    frames::{Frame, FrameKind, Input},
};
use vsd_core_state::{
    meta::{AccountChanges, table::AccountRole},
    stream_format::AudioFormat,
};
use vsd_library::videos::change::Change;

use super::studio::{Studio, TAKE_MS, TIMEOUT, WEDDING, assert_refused, pictures, take};
use crate::{publication::Publication, rtmp};

/// Waits until the service ends the connection, and returns what the publisher is told.
async fn stopped(publication: &Publication) -> Result<(), Failure> {
    Err(timeout(TIMEOUT, publication.stopped()).await.expect("it is disconnected"))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_key_is_refused() {
    let studio = Studio::new().await;
    let refused = studio.connect("guess").await;
    assert_refused(refused, ErrorCode::Unauthenticated, "the stream key is wrong");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_connection_that_shows_no_key_is_closed() {
    let studio = Studio::new().await;
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port is free");
    let addr = listener.local_addr().expect("it is bound");
    let serving = rtmp::serve(studio.live.hub.clone(), listener, Duration::from_millis(50));
    let _server = AbortOnDropHandle::new(tokio::spawn(serving));

    let mut silent = TcpStream::connect(addr).await.expect("it listens");
    let read = timeout(TIMEOUT, silent.read(&mut [0])).await.expect("it is closed");
    assert_eq!(read.ok(), Some(0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stream_waits_for_a_publisher_that_has_left() {
    let studio = Studio::new().await;
    studio.record_take().await;

    let shown = studio.shown().await;
    assert_eq!((shown.state(), shown.reconnecting), (StreamState::Live, true));
    assert_eq!(shown.trouble, "");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_take_goes_on_where_the_first_has_ended() {
    let studio = Studio::new().await;
    studio.record_take().await;
    studio.record_take().await;

    let shown = studio.shown().await;
    assert_eq!((shown.takes, shown.duration_ms), (2, 2 * TAKE_MS));
}

/// Sends the frames of a take again, without their formats, as a connection that goes on does.
async fn send_frames(publication: &Publication) {
    for frame in pictures().into_iter().filter(|input| matches!(input, Input::Frame(_))) {
        publication.push(frame).await.expect("it is taken");
    }
}

/// Returns a publisher that has gone on sending after a break was called.
async fn send_into_break(studio: &Studio) -> Publication {
    let publication = studio.begin_take(WEDDING).await;
    studio.control(&studio.ana, StreamAction::Break).await.expect("it is live");
    send_frames(&publication).await;
    studio.wait_until("the pause", |stream| stream.publisher.is_none()).await;
    publication
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_sent_during_a_break_is_dropped_and_the_connection_goes_on_after_it() {
    let studio = Studio::new().await;
    let publication = send_into_break(&studio).await;
    let shown = studio.shown().await;
    assert_eq!((shown.on_break, shown.duration_ms), (true, TAKE_MS));

    studio.control(&studio.ana, StreamAction::Resume).await.expect("it is on a break");
    send_frames(&publication).await;
    drop(publication);
    studio.wait_until("the pause", |stream| stream.publisher.is_none()).await;

    let shown = studio.shown().await;
    assert_eq!((shown.takes, shown.duration_ms), (2, 2 * TAKE_MS));
    assert_eq!(shown.trouble, "");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_key_or_the_end_shuts_out_a_publisher_that_waits_in_a_break() {
    for (action, why) in [(StreamAction::SetKey, "key is wrong"), (StreamAction::End, "has ended")]
    {
        let studio = Studio::new().await;
        let publication = send_into_break(&studio).await;

        studio.control(&studio.ana, action).await.expect("she owns it");
        let told = stopped(&publication).await.expect_err("it is a failure");
        assert!(told.to_string().contains(why), "{told}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_publisher_that_reconnects_during_a_break_waits_for_its_end() {
    let studio = Studio::new().await;
    drop(send_into_break(&studio).await);

    let reconnected = studio.connect(WEDDING).await.expect("it is admitted");
    for input in take() {
        reconnected.push(input).await.expect("it is dropped");
    }
    studio.wait_until("the pause", |stream| stream.publisher.is_none()).await;
    let shown = studio.shown().await;
    assert_eq!((shown.on_break, shown.duration_ms, shown.trouble.as_str()), (true, TAKE_MS, ""));

    studio.control(&studio.ana, StreamAction::Resume).await.expect("it is on a break");
    send_frames(&reconnected).await;
    drop(reconnected);
    studio.wait_until("the pause", |stream| stream.publisher.is_none()).await;
    assert_eq!(studio.shown().await.duration_ms, 2 * TAKE_MS);
}

/// Sends these as the first take, and returns the audio of the recording.
async fn audio_recorded_of(inputs: Vec<Input>) -> Option<AudioFormat> {
    let studio = Studio::new().await;
    let publication = studio.connect(WEDDING).await.expect("it is admitted");
    for input in inputs {
        publication.push(input).await.expect("it is taken");
    }
    drop(publication);
    studio.wait_until("the pause", |stream| stream.publisher.is_none()).await;

    let stream = studio.live.hub.stream(studio.video).expect("it is there");
    assert_eq!(stream.trouble, None);
    stream.takes[0].format.audio.clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn audio_that_comes_late_is_recorded() {
    let after_pictures = |count: usize, audio: &AudioFormat| {
        let mut inputs = pictures();
        inputs.insert(1 + count, Input::Audio(audio.clone()));
        audio_recorded_of(inputs)
    };

    // Within two seconds it sets the format, and later it finds a track of silence.
    assert_eq!(after_pictures(19, &AudioFormat::Opus).await, Some(AudioFormat::Opus));
    let stereo = parse_aac(&[0x11, 0x90]).expect("it is valid");
    assert_eq!(after_pictures(35, &stereo).await, Some(stereo));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_publisher_that_has_lost_its_first_keyframe_is_waited_for() {
    let audio = Frame::audio(0, silent_frame(&AudioFormat::Opus));
    let picture = Frame { kind: FrameKind::Delta, ..audio.clone() };
    let twelve_seconds = [picture, audio].into_iter().cycle().take(1_200).map(Input::Frame);

    assert!(audio_recorded_of(twelve_seconds.chain(take()).collect()).await.is_some());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_key_shuts_out_whoever_has_the_old_one() {
    let studio = Studio::new().await;
    let publication = studio.begin_take(WEDDING).await;

    // The change waits until the connection has ended and its last pictures are recorded.
    let connection = tokio::spawn(async move { stopped(&publication).await });
    let changed = studio.control(&studio.ana, StreamAction::SetKey).await.expect("it is set");
    assert_eq!(changed.duration_ms, TAKE_MS);
    let told = connection.await.expect("it has ended");
    assert_refused(told, ErrorCode::Fenced, "closed this connection");

    let refused = studio.connect(WEDDING).await;
    assert_refused(refused, ErrorCode::Unauthenticated, "the stream key is wrong");
    studio.begin_take("new").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_key_of_a_stream_that_has_ended_is_refused() {
    let studio = Studio::new().await;
    studio.control(&studio.ana, StreamAction::End).await.expect("it ends");

    let refused = studio.connect(WEDDING).await;
    assert_refused(refused, ErrorCode::Unauthenticated, "its stream has ended");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_publisher_is_shut_out_while_its_video_is_in_the_trash() {
    let studio = Studio::new().await;
    let publication = studio.begin_take(WEDDING).await;
    let id = studio.video.to_string();
    let change = |change| studio.library.change(&studio.ana, &id, change, false);

    change(Change::Trash).await.expect("a stream can be trashed");
    assert_refused(stopped(&publication).await, ErrorCode::Denied, "is in the trash");
    drop(publication);
    assert_refused(studio.connect(WEDDING).await, ErrorCode::Denied, "is in the trash");

    change(Change::Restore).await.expect("it comes back");
    let _publication = studio.begin_take(WEDDING).await;
    assert_eq!(studio.shown().await.takes, 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_publisher_is_shut_out_when_the_owner_may_no_longer_upload() {
    let studio = Studio::new().await;
    let publication = studio.begin_take(WEDDING).await;

    studio
        .change_ana(AccountChanges { role: Some(AccountRole::Viewer), ..Default::default() })
        .await;
    assert_refused(stopped(&publication).await, ErrorCode::Denied, "no longer allowed to upload");
    assert_refused(studio.connect(WEDDING).await, ErrorCode::Denied, "no longer allowed to upload");
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_owner_learns_that_her_quota_has_stopped_a_publisher() {
    let studio = Studio::new().await;
    studio.change_ana(AccountChanges { quota_bytes: Some(1), ..Default::default() }).await;

    // The last pictures may come after the connection has ended.
    let publication = studio.connect(WEDDING).await.expect("nothing is used yet");
    for input in take() {
        let _ = publication.push(input).await;
    }
    studio.wait_until("the trouble", |stream| stream.trouble.is_some()).await;

    assert!(studio.shown().await.trouble.contains("quota"));
    assert_eq!(studio.live.get(&studio.ben, WEDDING).await.expect("it is public").trouble, "");
}
