//! The role editor.

use vs_core::error::ErrorCode;
use vs_wire::v1;

use super::{
    household::Household,
    support::{refused, rename_of},
};
use crate::videos::change::Change;

#[tokio::test(flavor = "multi_thread")]
async fn an_editor_trashes_and_restores_the_video_of_another_and_does_not_purge_it() {
    let Household { library, ben, .. } = Household::new().await;

    library.trash(&ben, "Heat").await;
    refused(library.change(&ben, "Heat", Change::Purge, false).await, ErrorCode::Denied);
    library.change(&ben, "Heat", Change::Restore, false).await.expect("it comes back");

    assert_eq!(library.titles(&ben).await, ["Heat", "Holiday", "Songs"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_editor_does_not_find_a_private_video_also_in_the_trash() {
    let Household { library, ana, ben, .. } = Household::new().await;
    library.add_private_at(&ana, "Diary").await;

    refused(library.change(&ben, "Diary", Change::Trash, false).await, ErrorCode::NotFound);
    library.trash(&ana, "Diary").await;
    refused(library.change(&ben, "Diary", Change::Restore, false).await, ErrorCode::NotFound);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_editor_renames_a_shared_folder_whole() {
    let Household { library, ana, ben, guest, .. } = Household::new().await;
    library.add_private_at(&ana, "Films/Diary").await;

    let renamed = library.rename_folder(&ben, rename_of("Films", "Cinema")).await.expect("renamed");

    assert_eq!((renamed.moved, renamed.left), (1, 0), "it is not told of the private video");
    assert_eq!(library.tree(&ana).await, ["Cinema 2", "Kids 1"]);
    assert_eq!(library.titles(&guest).await, ["Holiday", "Songs"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_editor_opens_only_a_folder_that_is_open_to_it() {
    let Household { library, ana, ben, guest, .. } = Household::new().await;
    library.limit_folder(&ana, "Diary", Some(&[])).await;
    library.add_at(&ana, "Diary/Monday").await;
    library.add_at(&ben, "Diary/Own").await;

    library.limit_folder(&ben, "Diary", None).await;
    library.limit_folder(&ben, "Films", None).await;

    assert_eq!(library.titles(&guest).await, ["Heat", "Holiday", "Songs"]);
    assert_eq!(library.titles(&ben).await, ["Heat", "Holiday", "Own", "Songs"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_link_of_an_editor_reaches_what_the_editor_sees_now() {
    let Household { library, ana, ben, .. } = Household::new().await;
    let link = library.share_folder(&ben, "Films").await;
    assert_eq!(library.titles(&link).await, ["Heat"]);

    library.limit_folder(&ana, "Films", Some(&[])).await;

    assert_eq!(library.titles(&link).await, [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_editor_does_not_point_the_link_of_another_at_a_folder_that_is_closed_to_it() {
    let Household { library, ana, ben, .. } = Household::new().await;
    library.limit_folder(&ana, "Diary", Some(&[])).await;
    library.add_at(&ana, "Diary/Monday").await;
    let link = library.share_folder(&ana, "Kids").await;

    let request = v1::RenameFolderRequest { may_widen: true, ..rename_of("Kids", "Diary") };
    refused(library.rename_folder(&ben, request).await, ErrorCode::Denied);

    assert_eq!(library.titles(&link).await, ["Songs"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_editor_does_not_show_anybody_a_video_that_is_hidden_from_it() {
    let Household { library, ana, ben, guest, .. } = Household::new().await;
    library.limit_folder(&ana, "Films/Old/Secret", Some(&["guest"])).await;
    library.add_at(&ana, "Films/Old/Secret/Present").await;
    library.add_at(&ana, "Films/Old/Metropolis").await;

    let open = v1::SetFolderViewersRequest { folder: "Films".to_owned(), ..Default::default() };
    refused(library.set_folder_viewers(&ben, open).await, ErrorCode::Denied);
    let out = v1::RenameFolderRequest { may_widen: true, ..rename_of("Films/Old", "Old") };
    refused(library.rename_folder(&ben, out).await, ErrorCode::Denied);

    assert_eq!(library.titles(&guest).await, ["Holiday", "Songs"]);
}
