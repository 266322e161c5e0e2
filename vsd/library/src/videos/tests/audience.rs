//! What the library says of who sees a video, before and after a change.

use vs_core::id::VideoId;
use vs_wire::v1;
use vsd_core_state::{access::caller::Caller, testing::ORIGINAL_BYTES};

use super::household::Household;
use crate::{testing::TempLibrary, videos::shortfall::shortfall_of_video};

fn id_of(library: &TempLibrary, title: &str) -> VideoId {
    let found = library.local().find_even_trashed(&Caller::AuthDisabled, title);
    found.expect("it is there").video.id
}

fn summary(household: &Household, title: &str) -> String {
    let audience =
        household.library.audience(&household.ana.caller, id_of(&household.library, title));
    audience.expect("it is found").expect("she may change it").summary
}

#[tokio::test(flavor = "multi_thread")]
async fn each_account_has_its_reason() {
    let Household { library, ben, .. } = Household::new().await;

    let audience = library
        .audience(&ben.caller, id_of(&library, "Heat"))
        .expect("found")
        .expect("an editor is told");

    let line = |it: &v1::AccountAccess| format!("{} {} {}", it.sees, it.name, it.reason);
    assert_eq!(
        Vec::from_iter(audience.accounts.iter().map(line)),
        [
            "true admin is an admin",
            "true ana owns it",
            "true ben is a viewer of the folder Films, in group:adults",
            "false guest is not a viewer of the folder Films",
            "false tom is limited to other folders",
        ]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn the_summary_names_limited_accounts_and_links() {
    let household = Household::new().await;
    household.library.share_folder(&household.ana, "Films").await;

    assert_eq!(summary(&household, "Songs"), "every account");
    assert_eq!(summary(&household, "Holiday"), "every account but tom");
    assert_eq!(summary(&household, "Heat"), "admin, ana and ben, and anyone with a link");
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_may_not_change_a_video_is_not_told() {
    let Household { library, ana, guest, .. } = Household::new().await;
    let holiday = library.show(&ana, "Holiday").await.id;

    assert_eq!(
        library.audience(&guest.caller, id_of(&library, "Holiday")).expect("it is found"),
        None
    );

    let folder = Some("Films".to_owned());
    let request = v1::GetAudiencesRequest { videos: vec![holiday], folder, ..Default::default() };
    assert_eq!(library.audiences(&guest.caller, request).await.expect("answered").placements, []);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_viewer_whom_the_folder_keeps_out_is_named_with_the_move_that_would_work() {
    let Household { library, ana, tom, .. } = Household::new().await;
    let heat = library.find(&ana.caller, "Heat").await.expect("it is there");

    let asked = Household::viewers(&[&tom]);
    let shortfall = shortfall_of_video(&library.meta.local().view(), &heat, Some(&asked));

    let expected = v1::Shortfall {
        what: "tom would not see it, since tom is not a viewer of the folder Films; ben would no \
               longer see it"
            .to_owned(),
        move_to: Some(String::new()),
        viewers: Some(v1::Viewers { names: vec!["group:adults".to_owned(), "tom".to_owned()] }),
    };
    assert_eq!(shortfall.expect("readable"), Some(expected));
}

#[tokio::test(flavor = "multi_thread")]
async fn everyone_does_not_mean_a_limited_account() {
    let Household { library, ana, .. } = Household::new().await;
    let kept_out = async |title| {
        let video = library.find(&ana.caller, title).await.expect("it is there");
        let shortfall = shortfall_of_video(&library.meta.local().view(), &video, None);
        shortfall.expect("readable").map(|shortfall| shortfall.what)
    };

    assert_eq!(kept_out("Holiday").await, None);
    assert!(kept_out("Heat").await.is_some_and(|what| what.starts_with("guest would not see it")));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_subfolder_is_offered_the_place_where_its_viewers_would_see_it() {
    let Household { library, ana, .. } = Household::new().await;

    let effect = library.limit_folder(&ana, "Films/Old/Silent", Some(&["guest"])).await;

    assert_eq!(effect.shortfall.and_then(|it| it.move_to).as_deref(), Some("Silent"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_is_found_by_its_name_and_size_among_the_videos_that_the_caller_sees() {
    let Household { library, ben, guest, .. } = Household::new().await;
    let file = |name: &str, bytes| v1::FileName { name: name.to_owned(), bytes };
    let files =
        [file("Heat.mp4", 1), file("Other.mp4", ORIGINAL_BYTES), file("Heat.mp4", ORIGINAL_BYTES)];

    let found = library.find_files(&ben.caller, &files).await.expect("answered");

    assert_eq!(Vec::from_iter(found.iter().map(|it| (it.index, &*it.folder))), [(2, "Films")]);
    assert_eq!(library.find_files(&guest.caller, &files).await.expect("answered"), []);
}
