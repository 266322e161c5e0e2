//! Subtitles and posters that are added later, and the tracks that cannot be removed.

use bytes::Bytes;
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::POSTER_TRACK,
};
use vs_wire::v1::{self, Consistency};
use vsd_core_state::access::caller::Caller;

use super::support::{anybody, refused};
use crate::testing::TempLibrary;

const TRACKS: [&str; 2] = ["original", "v0"];

async fn library_with_video() -> TempLibrary {
    let library = TempLibrary::new().await;
    library.add_video("Tide").await;
    library
}

fn subtitles(text: &str) -> v1::AddTrackRequest {
    let data = format!("WEBVTT\n\n00:00:01.000 --> 00:00:02.000\n{text}\n");
    let sidecar =
        v1::Sidecar { data: data.into_bytes(), language: "de".to_owned(), ..Default::default() };
    v1::AddTrackRequest { video: "Tide".to_owned(), sidecar: Some(sidecar), ..Default::default() }
}

/// Returns the names of the new tracks.
async fn add(library: &TempLibrary, request: v1::AddTrackRequest) -> Vec<String> {
    library.add_track(&anybody(), request).await.expect("it is added").tracks
}

async fn remove(library: &TempLibrary, track: &str) -> Result<v1::RemoveTrackResponse, Failure> {
    let request = v1::RemoveTrackRequest {
        video: "Tide".to_owned(),
        track: track.to_owned(),
        dry_run: false,
    };
    library.remove_track(&anybody(), request).await
}

async fn track_names(library: &TempLibrary) -> Vec<String> {
    let detail = library.detail(&Caller::AuthDisabled, "Tide", Consistency::Linearizable).await;
    let mut names: Vec<_> =
        detail.expect("it is found").tracks.into_iter().map(|track| track.name).collect();
    names.sort();
    names
}

#[tokio::test(flavor = "multi_thread")]
async fn subtitles_are_numbered_in_the_order_in_which_they_are_added() {
    let library = library_with_video().await;

    assert_eq!(add(&library, subtitles("Hallo")).await, ["s0"]);
    assert_eq!(add(&library, subtitles("Guten Abend")).await, ["s1"]);

    assert_eq!(track_names(&library).await, ["original", "s0", "s1", "v0"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_same_subtitles_are_added_only_once() {
    let library = library_with_video().await;
    add(&library, subtitles("Hallo")).await;

    assert!(add(&library, subtitles("Hallo")).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dry_run_names_the_track_and_adds_nothing() {
    let library = library_with_video().await;

    let planned = add(&library, v1::AddTrackRequest { dry_run: true, ..subtitles("Hallo") }).await;

    assert_eq!(planned, ["s0"]);
    assert_eq!(track_names(&library).await, TRACKS);
}

#[tokio::test(flavor = "multi_thread")]
async fn subtitles_can_be_removed() {
    let library = library_with_video().await;
    add(&library, subtitles("Hallo")).await;

    remove(&library, "s0").await.expect("it is removed");

    assert_eq!(track_names(&library).await, TRACKS);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_original_and_the_source_track_cannot_be_removed() {
    let library = library_with_video().await;

    for track in TRACKS {
        refused(remove(&library, track).await, ErrorCode::Conflict);
    }

    assert_eq!(track_names(&library).await, TRACKS);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rendition_that_was_never_made_cannot_be_removed() {
    refused(remove(&library_with_video().await, "720p").await, ErrorCode::NotFound);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_in_the_trash_gets_no_new_tracks() {
    let library = library_with_video().await;
    library.trash(&anybody(), "Tide").await;

    refused(library.add_track(&anybody(), subtitles("Hallo")).await, ErrorCode::Conflict);

    let video = v1::VideoRef { video: "Tide".to_owned(), dry_run: false, with_related: false };
    let text = refused(library.reprocess(&anybody(), video).await, ErrorCode::Conflict);
    assert!(text.contains("in the trash"), "{text}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_poster_replaces_the_old_one() {
    let library = library_with_video().await;

    for picture in [b"\xff\xd8\xff old \xff\xd9", b"\xff\xd8\xff new \xff\xd9"] {
        library.set_poster(&anybody(), "Tide", Bytes::from_static(picture)).await.expect("a JPEG");
    }

    assert_eq!(track_names(&library).await, ["original", POSTER_TRACK, "v0"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_poster_has_to_be_a_whole_picture() {
    let library = library_with_video().await;

    for (picture, why) in [
        (&b"text"[..], "must be JPEG"),
        (b"\xff\xd8\xff half", "truncated"),
        (b"\x89PNG half", "truncated"),
        (b"RIFF\xff\0\0\0WEBP half", "truncated"),
    ] {
        let set = library.set_poster(&anybody(), "Tide", Bytes::from_static(picture)).await;
        assert!(refused(set, ErrorCode::Invalid).contains(why), "{picture:?}");
    }
}
