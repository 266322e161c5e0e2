//! Accounts that are limited by age ratings.

use vs_library::{about::About, patch::VideoPatch};
use vsd_core_state::meta::{AccessCommand, AccountChanges, NewAgeLimit};

use super::{
    household::Household,
    related::Inferno,
    support::{edit, place},
};
use crate::videos::change::Edit;

/// A household whose child is 12.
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
