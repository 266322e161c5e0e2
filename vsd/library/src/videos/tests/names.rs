//! Which video a name means.

use vs_core::error::ErrorCode;
use vs_wire::v1::Consistency;
use vsd_core_state::{access::caller::Caller, meta::table::AccountRole};

use super::support::{anybody, edit, refused};
use crate::{
    testing::TempLibrary,
    videos::change::{Change, Edit},
};

const UNKNOWN_ID: &str = "00000000-0000-4000-8000-000000000000";

fn every_change() -> [Change; 4] {
    let retitle = Edit { title: Some("x".to_owned()), ..Edit::default() };
    [Change::Trash, Change::Restore, Change::Purge, edit(retitle)]
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_is_found_by_its_id_a_prefix_of_it_its_title_or_its_file_name() {
    let library = TempLibrary::new().await;
    library.add_video("Other").await;
    let id = library.add_video("Tide").await.to_string();

    for name in [&id, &id[..8], &id[..3], "Tide", "film-2.mp4"] {
        assert_eq!(library.show(&anybody(), name).await.id, id, "{name}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_title_is_found_in_another_case_or_unicode_form() {
    let library = TempLibrary::new().await;
    let decomposed = "Cafe\u{301} Straße";
    library.add_video(decomposed).await;

    for typed in ["Café Straße", "CAFÉ STRASSE"] {
        assert_eq!(library.show(&anybody(), typed).await.title, decomposed);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_title_wins_over_the_shortest_prefix_of_an_id() {
    let library = TempLibrary::new().await;
    let prefix = library.add_video("Other").await.to_string()[..3].to_owned();
    let titled = library.add_video(&prefix).await;

    assert_eq!(library.show(&anybody(), &prefix).await.id, titled.to_string());
}

#[tokio::test(flavor = "multi_thread")]
async fn every_operation_names_the_video_that_it_has_not_found() {
    let library = TempLibrary::new().await;
    library.add_video("Tide").await;

    for name in [UNKNOWN_ID, "No Such Video", "zzzz"] {
        let shown = library.detail(&Caller::AuthDisabled, name, Consistency::Linearizable).await;
        assert!(refused(shown, ErrorCode::NotFound).contains(name));

        let played = library.local().find_playable(&Caller::AuthDisabled, name);
        assert!(refused(played, ErrorCode::NotFound).contains(name));

        for change in every_change() {
            let changed = library.change(&anybody(), name, change, false).await;
            assert!(refused(changed, ErrorCode::NotFound).contains(name));
        }
    }
    assert_eq!(library.titles(&anybody()).await, ["Tide"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_title_of_two_videos_changes_neither_and_lists_both() {
    let library = TempLibrary::new().await;
    let twins = [library.add_video("Twin").await, library.add_video("Twin").await];

    for change in every_change() {
        let changed = library.change(&anybody(), "Twin", change, false).await;
        let text = refused(changed, ErrorCode::Ambiguous);
        assert!(twins.iter().all(|id| text.contains(&id.to_string())), "{text}");
    }
    assert_eq!(library.titles(&anybody()).await, ["Twin", "Twin"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_that_the_caller_may_not_see_is_missing() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Uploader).await;
    let ben = library.add_account("ben", AccountRole::Viewer).await;
    let id = library.add_private_at(&ana, "Diary").await.to_string();

    for name in [id.as_str(), "Diary"] {
        let text = refused(library.find(&ben.caller, name).await, ErrorCode::NotFound);
        assert_eq!(text, format!("video `{name}` not found"));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_that_the_caller_may_not_see_makes_no_title_ambiguous() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Uploader).await;
    let ben = library.add_account("ben", AccountRole::Viewer).await;
    library.add_private_at(&ana, "Twin").await;
    let open = library.add_at(&ana, "Twin").await;

    assert_eq!(library.show(&ben, "Twin").await.id, open.to_string());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_link_finds_videos_only_by_their_whole_id() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Uploader).await;
    let id = library.add_at(&ana, "Family/first").await.to_string();
    let link = library.share_folder(&ana, "Family").await;

    library.find(&link.caller, &id).await.expect("it is found");
    for name in [&id[..8], "first"] {
        refused(library.find(&link.caller, name).await, ErrorCode::NotFound);
    }
}
