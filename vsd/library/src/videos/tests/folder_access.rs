//! Who sees the videos of a folder, and which moves have to be confirmed.

use vs_core::error::ErrorCode;
use vs_library::folder::FolderPath;
use vs_wire::v1::{self, Shelf};
use vsd_base::call::Call;
use vsd_core_state::meta::table::AccountRole;

use super::support::{anybody, edit, move_of, refused, rename_of};
use crate::{
    testing::TempLibrary,
    videos::change::{Change, Edit},
};

/// Ana has limited her folder `Family` to Ben, and has made a link to it. Cleo is another uploader.
struct Family {
    library: TempLibrary,
    ana: Call,
    ben: Call,
    cleo: Call,
    link: Call,
}

impl Family {
    async fn new() -> Self {
        let library = TempLibrary::new().await;
        let ana = library.add_account("ana", AccountRole::Uploader).await;
        let ben = library.add_account("ben", AccountRole::Viewer).await;
        let cleo = library.add_account("cleo", AccountRole::Uploader).await;

        library.add_at(&ana, "Family/first").await;
        library.add_at(&ana, "Familiar/beside").await;
        library.limit_folder(&ana, "Family", Some(&["ben"])).await;
        let link = library.share_folder(&ana, "Family").await;
        library.add_at(&ana, "Family/2024/later").await;
        Self { library, ana, ben, cleo, link }
    }

    /// Creates the fixture, in which Ana has then renamed the folder `Family` to `Home`.
    async fn renamed() -> Self {
        let family = Self::new().await;
        let renamed = family.library.rename_folder(&family.ana, rename_of("Family", "Home")).await;
        renamed.expect("it is renamed");
        family
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_viewers_of_a_folder_hold_for_its_subfolders_and_not_for_a_similar_name() {
    let Family { library, ben, cleo, .. } = Family::new().await;

    assert_eq!(library.titles(&ben).await, ["beside", "first", "later"]);
    assert_eq!(library.titles(&cleo).await, ["beside"]);
    assert_eq!(library.tree(&cleo).await, ["Familiar 1"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lifted_limit_shows_the_folder_to_every_account() {
    let Family { library, ana, cleo, .. } = Family::new().await;

    library.limit_folder(&ana, "Family", None).await;

    assert_eq!(library.titles(&cleo).await, ["beside", "first", "later"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn viewers_and_links_follow_a_renamed_folder() {
    let Family { library, ben, cleo, link, .. } = Family::renamed().await;

    assert_eq!(library.titles(&ben).await, ["beside", "first", "later"]);
    assert_eq!(library.titles(&cleo).await, ["beside"]);
    assert_eq!(library.titles(&link).await, ["first", "later"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_old_path_of_a_renamed_folder_keeps_its_viewers() {
    let Family { library, ana, cleo, .. } = Family::renamed().await;

    library.add_at(&ana, "Family/synced").await;

    assert_eq!(library.titles(&cleo).await, ["beside"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_private_video_is_hidden_from_the_viewers_and_the_links_of_its_folder() {
    let Family { library, ana, ben, link, .. } = Family::new().await;

    library.add_private_at(&ana, "Family/own").await;

    assert_eq!(library.titles(&ben).await, ["beside", "first", "later"]);
    assert_eq!(library.titles(&link).await, ["first", "later"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_limit_and_the_link_of_an_uploader_leave_out_the_videos_of_others() {
    let Family { library, cleo, link, .. } = Family::new().await;
    let dan = library.add_account("dan", AccountRole::Viewer).await;

    library.add_at(&cleo, "Family/foreign").await;

    assert_eq!(library.titles(&dan).await, ["beside", "foreign"]);
    assert_eq!(library.titles(&link).await, ["first", "later"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_move_out_of_a_limited_folder_has_to_be_confirmed() {
    let Family { library, ana, cleo, link, .. } = Family::renamed().await;

    let moved = library.move_videos(&ana, move_of(&["first"], "/")).await;
    assert!(refused(moved, ErrorCode::NotConfirmed).contains("every account"));
    assert_eq!(library.titles(&cleo).await, ["beside"]);

    let confirmed = v1::MoveVideosRequest { may_widen: true, ..move_of(&["first"], "/") };
    library.move_videos(&ana, confirmed).await.expect("it moves");
    assert_eq!(library.titles(&cleo).await, ["beside", "first"]);
    assert_eq!(library.titles(&link).await, ["later"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edit_of_the_folder_tag_is_checked_like_a_move() {
    let Family { library, ana, cleo, .. } = Family::renamed().await;

    for folder in ["Open", ""] {
        let mut moving = Edit::default();
        moving.move_to(&FolderPath::of_tag(folder));
        let edited = library.change(&ana, "first", edit(moving), false).await;
        assert!(refused(edited, ErrorCode::NotConfirmed).contains("every account"));
    }

    assert_eq!(library.titles(&cleo).await, ["beside"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rename_out_of_a_limited_folder_has_to_be_confirmed() {
    let Family { library, ana, cleo, .. } = Family::renamed().await;

    let renamed = library.rename_folder(&ana, rename_of("Home/2024", "Open")).await;

    assert!(refused(renamed, ErrorCode::NotConfirmed).contains("every account"));
    assert_eq!(library.titles(&cleo).await, ["beside"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_move_into_a_folder_with_a_link_has_to_be_confirmed() {
    let Family { library, ana, cleo, .. } = Family::renamed().await;

    let moved = library.move_videos(&ana, move_of(&["beside"], "Home")).await;

    assert!(refused(moved, ErrorCode::NotConfirmed).contains("link"));
    assert_eq!(library.titles(&cleo).await, ["beside"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rename_that_hides_videos_has_to_be_confirmed() {
    let Family { library, ana, cleo, .. } = Family::renamed().await;

    let renamed = library.rename_folder(&ana, rename_of("Familiar", "Family")).await;

    assert!(refused(renamed, ErrorCode::NotConfirmed).contains("lose access"));
    assert_eq!(library.titles(&cleo).await, ["beside"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn another_spelling_is_no_way_out_of_a_limited_folder() {
    let Family { library, ana, cleo, .. } = Family::new().await;
    let mut moving = Edit { may_widen: true, ..Edit::default() };
    moving.move_to(&FolderPath::of_tag("FAMILY"));

    library.change(&ana, "first", edit(moving), false).await.expect("it is edited");

    assert_eq!(library.titles(&cleo).await, ["beside"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_trash_is_no_way_out_of_a_limited_folder() {
    let Family { library, ana, cleo, .. } = Family::renamed().await;
    let confirmed = v1::MoveVideosRequest { may_widen: true, ..move_of(&["beside"], "Home") };
    library.move_videos(&ana, confirmed).await.expect("it moves");

    library.trash(&ana, "beside").await;
    library.change(&ana, "beside", Change::Restore, false).await.expect("it is restored");

    assert!(library.titles(&cleo).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_limit_warns_of_the_videos_and_links_that_it_does_not_cover() {
    let Family { library, ana, cleo, .. } = Family::new().await;
    library.add_at(&cleo, "Family/foreign").await;

    let effect = library.limit_folder(&ana, "Family", Some(&[])).await;

    assert_eq!(effect.videos, 2);
    assert_eq!(effect.warnings, ["this does not apply to 1 video owned by other accounts"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_limit_on_an_empty_folder_warns_of_its_spelling() {
    let library = TempLibrary::new().await;
    library.secure().await;

    let effect = library.limit_folder(&anybody(), "Fmaily", Some(&[])).await;

    assert_eq!(effect.warnings, ["the folder has no videos yet; check the spelling"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn private_videos_change_no_list_of_another_account() {
    let Family { library, ana, ben, .. } = Family::new().await;
    library.add_at(&ana, "Shows/Coast S01E02").await;
    let read_all = async || {
        let mut lists = Vec::new();
        for shelf in [Shelf::RecentlyAdded, Shelf::Recorded, Shelf::Folder, Shelf::AllSeries] {
            lists.push(library.shelf(&ben, shelf, "").await);
        }
        lists
    };
    let before = read_all().await;

    for path in ["Shows/Coast S01E01", "Shows/Coast S01E03", "Diary/Secret S01E01"] {
        library.add_private_at(&ana, path).await;
    }

    assert_eq!(read_all().await, before);
}
