//! Who sees a stream, and what ending and removing it leave behind.

use vs_core::error::ErrorCode;
use vs_wire::v1::{StreamAction, StreamState};
use vsd_base::call::Call;
use vsd_core_state::meta::table::IngestStatus;
use vsd_library::videos::find::asset_of;

use super::studio::{Studio, TAKE_MS, WEDDING, assert_refused, creation};

async fn listed(studio: &Studio, call: &Call) -> Vec<String> {
    let streams = studio.live.list(call).await.expect("it answers");
    streams.into_iter().map(|stream| stream.title).collect()
}

/// `None` if the stream has no video any more.
fn video_status(studio: &Studio) -> Option<IngestStatus> {
    let state = studio.library.node.meta.local();
    let video = state.view().video(studio.video).expect("readable")?;
    Some(asset_of(&state.view(), &video).expect("it has an asset").status)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_creation_finds_the_same_stream() {
    let studio = Studio::new().await;

    let again = studio.live.create(&studio.ana, creation(WEDDING)).await.expect("it is accepted");
    assert_eq!(again.video, studio.video.to_string());
    assert_eq!(listed(&studio, &studio.ana).await, [WEDDING]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_private_stream_does_not_exist_for_other_accounts() {
    let studio = Studio::private().await;

    assert_eq!(listed(&studio, &studio.ana).await, [WEDDING]);
    assert!(listed(&studio, &studio.ben).await.is_empty());
    for name in [WEDDING, &studio.video.to_string()] {
        assert_refused(studio.live.get(&studio.ben, name).await, ErrorCode::NotFound, "not found");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_owner_is_told_where_to_send() {
    let studio = Studio::new().await;

    assert_eq!(studio.shown().await.rtmp_servers.len(), 1);
    let for_ben = studio.live.get(&studio.ben, WEDDING).await.expect("it is public");
    assert!(for_ben.rtmp_servers.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn an_uploader_cannot_control_the_stream_of_another() {
    let studio = Studio::new().await;
    for action in [StreamAction::End, StreamAction::Remove, StreamAction::SetKey] {
        let refused = studio.control(&studio.ben, action).await;
        assert_refused(refused, ErrorCode::Denied, "only change their own uploads");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stream_that_is_live_is_listed_before_a_newer_one() {
    let studio = Studio::new().await;
    studio.live.create(&studio.ana, creation("Lecture")).await.expect("it is created");

    studio.record_take().await;
    assert_eq!(listed(&studio, &studio.ana).await, [WEDDING, "Lecture"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn ending_a_stream_makes_its_video_ready_at_once() {
    let studio = Studio::new().await;
    studio.record_take().await;

    let ended = studio.control(&studio.ana, StreamAction::End).await.expect("it ends");
    assert_eq!((ended.state(), ended.duration_ms), (StreamState::Ended, TAKE_MS));
    assert_eq!(video_status(&studio), Some(IngestStatus::Ready));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recording_outlives_the_removal_of_its_stream() {
    let studio = Studio::new().await;
    studio.record_take().await;

    studio.control(&studio.ana, StreamAction::Remove).await.expect("it is removed");
    assert!(listed(&studio, &studio.ana).await.is_empty());
    assert_eq!(video_status(&studio), Some(IngestStatus::Ready));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stream_that_never_began_is_removed_with_its_video() {
    let studio = Studio::new().await;

    studio.control(&studio.ana, StreamAction::Remove).await.expect("it is removed");
    assert_eq!(video_status(&studio), None);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_ports_close_with_the_last_open_stream() {
    let studio = Studio::new().await;
    assert_eq!(studio.live.rtmp_servers(&studio.ana).len(), 1);

    studio.control(&studio.ana, StreamAction::End).await.expect("it ends");
    assert!(studio.live.rtmp_servers(&studio.ana).is_empty());
}
