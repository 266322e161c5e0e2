//! Edits, the trash, purges and views.

use vs_core::error::ErrorCode;
use vs_wire::v1::VideoStatus;
use vsd_core_state::{access::caller::Caller, meta::table::AccountRole};

use super::support::{anybody, edit, refused};
use crate::{
    testing::TempLibrary,
    videos::change::{Change, Edit},
};

fn retitle(title: &str, if_revision: u64) -> Change {
    edit(Edit { title: Some(title.to_owned()), if_revision, ..Edit::default() })
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edit_keeps_what_it_leaves_out() {
    let library = TempLibrary::new().await;
    library.add_video_with(|upload| upload.description = "Sea & sand.".to_owned()).await;

    let edited = library.change(&anybody(), "Film 1", retitle("Tide", 0), false).await;

    let edited = edited.expect("it is edited");
    assert_eq!([edited.title, edited.description], ["Tide", "Sea & sand."]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edit_of_an_older_revision_is_refused() {
    let library = TempLibrary::new().await;
    let id = library.add_video("Tide").await.to_string();
    let revision = library.show(&anybody(), &id).await.revision;
    library.change(&anybody(), &id, retitle("First", revision), false).await.expect("it is new");

    let late = library.change(&anybody(), &id, retitle("Second", revision), false).await;

    refused(late, ErrorCode::Conflict);
    assert_eq!(library.titles(&anybody()).await, ["First"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn edits_that_outdate_each_other_are_all_applied() {
    let library = TempLibrary::new().await;
    let id = library.add_video("Tide").await.to_string();
    let call = anybody();

    let tag = |nth: u8| {
        let set_tags = [(nth.to_string(), "set".to_owned())].into();
        library.change(&call, &id, edit(Edit { set_tags, ..Edit::default() }), false)
    };
    futures::future::try_join_all((0..8).map(tag)).await.expect("they are applied");

    assert_eq!(library.show(&call, &id).await.tags.len(), 8);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dry_run_changes_nothing() {
    let library = TempLibrary::new().await;
    library.add_video("Tide").await;
    let before = library.show(&anybody(), "Tide").await;

    for change in [retitle("Other", 0), Change::Trash, Change::Purge] {
        let planned = library.change(&anybody(), "Tide", change, true).await;
        assert_eq!(planned.expect("it is planned").id, before.id);
        assert_eq!(library.show(&anybody(), "Tide").await, before);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trashed_video_leaves_the_list_and_has_a_date_of_purge() {
    let library = TempLibrary::new().await;
    library.add_video("Tide").await;

    library.trash(&anybody(), "Tide").await;

    let video = library.show(&anybody(), "Tide").await;
    assert_eq!(video.status(), VideoStatus::Trashed);
    assert!(video.purge_at_ms > video.created_at_ms, "{video:?}");
    assert!(library.titles(&anybody()).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trashed_video_does_not_play() {
    let library = TempLibrary::new().await;
    library.add_video("Tide").await;
    library.trash(&anybody(), "Tide").await;

    let played = library.local().find_playable(&Caller::AuthDisabled, "Tide");

    assert!(refused(played, ErrorCode::NotFound).contains("in the trash"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_video_is_ready_and_listed() {
    let library = TempLibrary::new().await;
    library.add_video("Tide").await;
    library.trash(&anybody(), "Tide").await;

    let restored = library.change(&anybody(), "Tide", Change::Restore, false).await;

    assert_eq!(restored.expect("it is restored").status(), VideoStatus::Ready);
    assert_eq!(library.titles(&anybody()).await, ["Tide"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_purged_video_can_be_neither_found_nor_restored() {
    let library = TempLibrary::new().await;
    library.add_video("Other").await;
    let id = library.add_video("Tide").await.to_string();

    let purged = library.change(&anybody(), &id, Change::Purge, false).await;

    assert_eq!(purged.expect("it is purged").title, "Tide");
    refused(library.find(&Caller::AuthDisabled, &id).await, ErrorCode::NotFound);
    refused(library.change(&anybody(), &id, Change::Restore, false).await, ErrorCode::NotFound);
    assert_eq!(library.titles(&anybody()).await, ["Other"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_name_or_a_short_prefix_purges_only_what_is_in_the_trash() {
    let library = TempLibrary::new().await;
    let id = library.add_video("Tide").await.to_string();

    for name in ["film-1.mp4", &id[..3]] {
        let purged = library.change(&anybody(), name, Change::Purge, false).await;
        assert!(refused(purged, ErrorCode::NotFound).contains("you may mean Tide"));
    }

    library.trash(&anybody(), "Tide").await;
    library.change(&anybody(), "film-1.mp4", Change::Purge, false).await.expect("it is purged");
}

#[tokio::test(flavor = "multi_thread")]
async fn only_its_owner_and_operators_change_a_video() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Uploader).await;
    let id = library.add_at(&ana, "Tide").await.to_string();

    for (name, role) in [("ben", AccountRole::Viewer), ("cleo", AccountRole::Uploader)] {
        let other = library.add_account(name, role).await;
        refused(library.change(&other, &id, Change::Trash, false).await, ErrorCode::Denied);
    }

    let operator = library.add_account("dan", AccountRole::Operator).await;
    for call in [ana, operator] {
        library.change(&call, &id, retitle("Ebb", 0), false).await.expect("it is allowed");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn views_that_come_together_are_all_counted() {
    let library = TempLibrary::new().await;
    let id = library.add_video("Tide").await;

    let views = (0..20).map(|_| library.count_view(id));
    futures::future::try_join_all(views).await.expect("they are counted");

    assert_eq!(library.show(&anybody(), "Tide").await.views, 20);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_view_that_nobody_waits_for_is_counted_too() {
    let library = TempLibrary::new().await;
    let id = library.add_video("Tide").await;

    library.count_view_later(id).expect("it is taken");
    library.count_view(id).await.expect("it is counted");

    assert_eq!(library.show(&anybody(), "Tide").await.views, 2);
}
