//! Accounts that are limited to folders.

use vs_core::error::ErrorCode;
use vs_wire::v1;
use vsd_core_state::meta::table::AccountRole;

use super::{
    household::Household,
    support::{move_of, refused, rename_of, titles_of},
};

#[tokio::test(flavor = "multi_thread")]
async fn no_slip_in_an_upload_reaches_a_limited_account() {
    let Household { library, ana, tom, .. } = Household::new().await;

    for slip in ["Alien", "Flims/Alien 2", "Kids films/Alien 3"] {
        library.add_at(&ana, slip).await;
    }

    assert_eq!(library.titles(&tom).await, ["Songs"]);
    assert_eq!(library.tree(&tom).await, ["Kids 1"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_that_names_a_limited_account_reaches_it_unless_its_folder_is_closed() {
    let household = Household::new().await;

    household.show_only_to("Holiday", &[&household.tom]).await;
    household.show_only_to("Heat", &[&household.tom]).await;

    assert_eq!(household.library.titles(&household.tom).await, ["Holiday", "Songs"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_that_names_a_limited_account_does_not_reach_it_and_says_so() {
    let Household { library, ana, tom, .. } = Household::new().await;

    let effect = library.limit_folder(&ana, "Films", Some(&["ben", "tom"])).await;

    assert_eq!(library.titles(&tom).await, ["Songs"]);
    let shortfall = effect.shortfall.expect("tom is kept out");
    assert_eq!(shortfall.what, "tom would not see it, since tom is limited to other folders");
    // A restore may give the video these viewers as its own.
    assert_eq!(library.show(&ana, "Heat").await.viewers, ["ben"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_move_into_the_folder_of_a_limited_account_asks_first() {
    let Household { library, ana, .. } = Household::new().await;

    let moved = library.move_videos(&ana, move_of(&["Holiday"], "Kids")).await;

    assert!(
        refused(moved, ErrorCode::NotConfirmed).contains("1 video would become visible to tom")
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_limit_follows_a_rename_and_leaves_the_old_path() {
    let Household { library, ana, tom, .. } = Household::new().await;

    library.rename_folder(&ana, rename_of("Kids", "Children")).await.expect("nobody gains");
    library.add_at(&ana, "Kids/Alien").await;

    assert_eq!(library.tree(&tom).await, ["Children 1"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rename_that_would_give_a_limited_account_another_folder_asks_first() {
    let Household { library, ana, .. } = Household::new().await;
    library.add_at(&ana, "Horror/Alien").await;

    let renamed = library.rename_folder(&ana, rename_of("Kids", "Horror")).await;

    assert!(refused(renamed, ErrorCode::NotConfirmed).contains("visible to tom"));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_uploader_does_not_point_a_limit_at_the_videos_of_others() {
    let household = Household::new().await;
    let Household { library, ana, tom, guest, .. } = &household;
    library.add_at(guest, "Cartoons/Mouse").await;
    library.add_at(ana, "Horror/Alien").await;
    household.limit(tom, "Cartoons").await;

    let request = v1::RenameFolderRequest { may_widen: true, ..rename_of("Cartoons", "Horror") };
    library.rename_folder(guest, request).await.expect("it is confirmed");

    assert_eq!(library.titles(tom).await, [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_limited_account_does_not_move_its_own_limit() {
    let household = Household::new().await;
    let Household { library, ana, guest, .. } = &household;
    library.add_at(guest, "Drawings/Cat").await;
    household.limit(guest, "Drawings").await;

    let request = v1::RenameFolderRequest { may_widen: true, ..rename_of("Drawings", "Inbox") };
    library.rename_folder(guest, request).await.expect("its own video moves");
    library.add_at(ana, "Inbox/Alien").await;

    assert_eq!(library.titles(guest).await, ["Cat"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_for_a_group_says_that_its_limited_members_stay_out() {
    let household = Household::new().await;
    let Household { library, ana, ben, .. } = &household;
    household.limit(ben, "Kids").await;

    let effect = library.limit_folder(ana, "Lessons", Some(&["group:adults"])).await;

    assert!(effect.shortfall.is_some_and(|it| it.what.starts_with("ben would not see it")));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_limited_account_gets_each_video_once_page_after_page() {
    let household = Household::new().await;
    let Household { library, ana, guest, .. } = &household;
    household.limit(guest, "Kids").await;
    library.add_at(ana, "Kids/Old/Mouse").await;
    library.add_at(ana, "Kids 2/Alien").await;
    library.add_at(guest, "Kids/Cat").await;
    library.add_at(guest, "Dog").await;

    let mut titles = Vec::new();
    let mut request = v1::ListVideosRequest { limit: 1, newest_first: true, ..Default::default() };
    loop {
        let page = library.scan(&guest.caller, request.clone()).await.expect("it is listed");
        titles.extend(titles_of(page.items));
        request.page_token = page.next_page_token;
        if request.page_token.is_empty() {
            break;
        }
    }

    titles.sort();
    assert_eq!(titles, ["Cat", "Dog", "Mouse", "Songs"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_an_admin_lists_what_another_account_sees() {
    let Household { library, ana, .. } = Household::new().await;
    let admin = library.add_account("root", AccountRole::Admin).await;
    let request = v1::ListVideosRequest { as_account: "tom".to_owned(), ..Default::default() };

    refused(library.scan(&ana.caller, request.clone()).await, ErrorCode::Denied);

    let page = library.scan(&admin.caller, request).await.expect("it is listed");
    assert_eq!(titles_of(page.items), ["Songs"]);
}
