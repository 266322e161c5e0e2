//! Accounts that are limited by age ratings.

use vs_core::id::VideoId;
use vs_library::{about::About, folder::FolderPath, patch::VideoPatch};
use vsd_core_state::meta::{AccessCommand, AccountChanges, NewAgeLimit};

use super::{
    household::Household,
    related::Inferno,
    support::{edit, move_of, place, rename_of},
};
use crate::{
    ages::{AgeCause, update_ages},
    videos::change::{Change, Edit},
};

/// A household whose child is 12, by a limit that was saved before command version 25.
async fn household() -> Household {
    let home = Household::new().await;
    let account = home.tom.caller.account().expect("it has an account");
    let changes =
        AccountChanges { age_limit: Some(NewAgeLimit::UpTo(12)), ..AccountChanges::default() };
    home.propose(AccessCommand::AccountSet { account, changes, by_token: None }).await;
    home
}

async fn rate(home: &Household, video: &str, rating: &str) {
    let patch = VideoPatch { age_rating: Some(rating.to_owned()), ..VideoPatch::default() };
    home.library
        .change(&home.ana, video, edit(Edit { patch, ..Edit::default() }), false)
        .await
        .expect("it is edited");
}

#[tokio::test(flavor = "multi_thread")]
async fn copies_and_extras_go_by_the_rating_of_their_film() {
    let home = &household().await;
    let inferno = Inferno::add(home).await;
    rate(home, &inferno.trailer, "G").await;
    assert_eq!(home.library.titles(&home.tom).await, ["Songs"]);

    for (rating, is_seen) in [("FSK 12", true), ("PG-13", false), ("PG", true), ("NR", false)] {
        rate(home, &inferno.film, rating).await;
        assert_eq!(inferno.seen_by(home, &home.tom), [is_seen; 3], "{rating}");
        assert_eq!(
            home.library.titles(&home.tom).await.len(),
            if is_seen { 4 } else { 1 },
            "{rating}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_episode_without_a_rating_has_that_of_its_series() {
    let home = &household().await;
    let episode = home
        .library
        .add_video_with(|upload| {
            place(upload, &home.ana, "Kids/Coast S01E01");
            upload.facts.about_series =
                About { age_rating: Some("TV-Y7".to_owned()), ..About::default() }.unless_empty();
        })
        .await;
    assert_eq!(home.library.titles(&home.tom).await.len(), 2);

    rate(home, &episode.to_string(), "TV-MA").await;
    assert_eq!(home.library.titles(&home.tom).await, ["Songs"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_age_limit_only_narrows() {
    let home = &household().await;
    let outside = home.library.add_at(&home.ana, "Other/Alps (2021)").await.to_string();
    rate(home, &outside, "G").await;
    let inferno = Inferno::add(home).await;
    home.show_only_to(&inferno.film, &[&home.tom]).await;

    assert_eq!(home.library.titles(&home.tom).await, ["Songs"]);
}

/// Saves the child's limit again, with these folders for unrated videos.
async fn allow_unrated_in(home: &Household, folders: &[&str]) {
    let account = home.tom.caller.account().expect("it has an account");
    let unrated_in = Some(folders.iter().map(|path| FolderPath::of_tag(path)).collect());
    let changes = AccountChanges { unrated_in, ..AccountChanges::default() };
    home.propose(AccessCommand::AccountSet { account, changes, by_token: None }).await;
}

async fn child_sees(home: &Household, video: VideoId) -> bool {
    home.library.find(&home.tom.caller, &video.to_string()).await.is_ok()
}

/// Adds the first episode of a series with this rating to `Kids/Morgue/Season 1`.
async fn add_series(home: &Household, rating: &str) {
    home.library
        .add_video_with(|upload| {
            place(upload, &home.ana, "Kids/Morgue/Season 1/Morgue S01E01");
            upload.facts.about_series =
                About { age_rating: Some(rating.to_owned()), ..About::default() }.unless_empty();
        })
        .await;
    update_ages(&home.library.meta, AgeCause::Anything).await.expect("the ages are stored");
}

async fn add_cut(home: &Household, source: VideoId) -> VideoId {
    home.library
        .add_video_with(|upload| {
            place(upload, &home.ana, "Kids/Best bit");
            upload.facts.cut_from = Some(source);
        })
        .await
}

#[tokio::test(flavor = "multi_thread")]
async fn the_rating_of_a_clip_counts() {
    let home = &household().await;
    let clip = home.library.add_at(&home.ana, "Kids/Slasher").await;

    for (rating, is_seen) in [("NC-17", false), ("G", true), ("Adults only", false)] {
        rate(home, &clip.to_string(), rating).await;
        assert_eq!(child_sees(home, clip).await, is_seen, "{rating}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn unrated_videos_are_seen_only_in_the_marked_folders() {
    let home = &household().await;
    for path in ["Kids/Home/Party", "Kids/Home/Alps (2021)", "Kids/Homework/Essay"] {
        home.library.add_at(&home.ana, path).await;
    }

    allow_unrated_in(home, &[]).await;
    assert!(home.library.titles(&home.tom).await.is_empty());

    allow_unrated_in(home, &["Kids/Home"]).await;
    assert_eq!(home.library.titles(&home.tom).await, ["Alps (2021)", "Party"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mark_follows_its_folder() {
    let home = &household().await;
    let party = home.library.add_at(&home.ana, "Kids/Home/Party").await;
    allow_unrated_in(home, &["Kids/Home"]).await;

    home.library
        .rename_folder(&home.ana, rename_of("Kids/Home", "Kids/Ours"))
        .await
        .expect("it is renamed");

    assert!(child_sees(home, party).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_that_is_moved_into_the_folder_of_a_series_gets_its_rating() {
    let home = &household().await;
    add_series(home, "TV-MA").await;
    let pilot = home.library.add_at(&home.ana, "Kids/Pilot").await;
    assert!(child_sees(home, pilot).await);

    home.library
        .move_videos(&home.ana, move_of(&["Pilot"], "Kids/Morgue/Bonus"))
        .await
        .expect("it is moved");

    assert!(!child_sees(home, pilot).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_folder_of_a_series_opens_no_video() {
    let home = &household().await;
    let film = home.library.add_at(&home.ana, "Kids/Morgue/The Film (2021)").await;
    add_series(home, "TV-Y").await;
    assert!(!child_sees(home, film).await);

    allow_unrated_in(home, &[]).await;
    assert!(!child_sees(home, film).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_that_leaves_the_folder_of_a_series_keeps_its_rating_as_its_own() {
    let home = &household().await;
    let bonus = home.library.add_at(&home.ana, "Kids/Morgue/Bonus").await;
    add_series(home, "TV-MA").await;

    home.library.move_videos(&home.ana, move_of(&["Bonus"], "Kids")).await.expect("nobody gains");

    assert!(!child_sees(home, bonus).await);
    let moved = home.library.meta.local().view().video(bonus).expect("readable").expect("listed");
    assert_eq!(moved.facts.about.and_then(|about| about.age_rating).as_deref(), Some("17"));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unrated_edition_does_not_open_the_extras_of_a_film() {
    let home = &household().await;
    let inferno = Inferno::add(home).await;
    home.library.add_at(&home.ana, "Kids/Inferno (2020) - Extended").await;
    allow_unrated_in(home, &["Kids"]).await;
    rate(home, &inferno.trailer, "G").await;

    rate(home, &inferno.film, "NC-17").await;

    assert_eq!(inferno.seen_by(home, &home.tom), [false; 3]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cut_keeps_the_later_rating_of_its_purged_source() {
    let home = &household().await;
    let source = home.library.add_at(&home.ana, "Kids/Slasher").await;
    let cut = add_cut(home, source).await;

    rate(home, &source.to_string(), "R").await;
    assert!(!child_sees(home, cut).await);

    home.library
        .change(&home.ana, &source.to_string(), Change::Purge, false)
        .await
        .expect("it is purged");
    update_ages(&home.library.meta, AgeCause::Anything).await.expect("the ages are stored");
    assert!(!child_sees(home, cut).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cut_that_is_rated_by_hand_no_longer_follows_its_source() {
    let home = &household().await;
    let source = home.library.add_at(&home.ana, "Kids/Slasher").await;
    let cut = add_cut(home, source).await;
    rate(home, &source.to_string(), "R").await;

    rate(home, &cut.to_string(), "G").await;

    assert!(child_sees(home, cut).await);
}
