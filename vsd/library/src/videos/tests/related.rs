//! A film is changed together with its copies and extras.

use std::time::Duration;

use vs_wire::v1;
use vsd_base::call::Call;
use vsd_core_state::meta::AccessCommand;

use super::{
    household::Household,
    support::{move_of, place},
};
use crate::videos::change::Change;

/// Ana's film in `Kids`.
pub(super) struct Inferno {
    pub(super) film: String,
    pub(super) copy: String,
    pub(super) trailer: String,
}

impl Inferno {
    pub(super) async fn add(home: &Household) -> Self {
        Self {
            film: add_file(home, " - 1080p").await,
            copy: add_file(home, " - 720p").await,
            trailer: add_file(home, "-trailer").await,
        }
    }

    /// Whether a person plays the film, the copy and the trailer.
    pub(super) fn seen_by(&self, home: &Household, person: &Call) -> [bool; 3] {
        [&self.film, &self.copy, &self.trailer]
            .map(|id| home.library.local().find_playable(&person.caller, id).is_ok())
    }
}

async fn add_file(home: &Household, ending: &str) -> String {
    home.library
        .add_at(&home.ana, &format!("Kids/Inferno (2020)/Inferno (2020){ending}"))
        .await
        .to_string()
}

async fn change(home: &Household, video: &str, change: Change) {
    home.library.change(&home.ana, video, change, false).await.expect("it is changed");
}

async fn move_all(home: &Household, film: &str, folder: &str) {
    let request =
        v1::MoveVideosRequest { with_related: true, may_widen: true, ..move_of(&[film], folder) };
    home.library.move_videos(&home.ana, request).await.expect("they are moved");
}

/// Gives a film these viewers, and has its relatives follow it.
async fn show_all_to(home: &Household, film: &str, people: Option<&[&Call]>) {
    let Household { library, ana, .. } = home;
    let film = library.find(&ana.caller, film).await.expect("it is there");
    let relatives =
        library.relatives(&ana.caller, std::slice::from_ref(&film)).await.expect("they are listed");

    home.propose(AccessCommand::ViewersSet {
        video: film.id,
        viewers: people.map(Household::viewers),
    })
    .await;
    library.follow_film(ana, film.id, &film.folder(), &relatives, true).await.expect("they follow");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_namesake_or_the_copy_of_another_owner_is_not_related() {
    let home = &Household::new().await;
    let inferno = Inferno::add(home).await;
    home.library.add_at(&home.ben, "Kids/Inferno (2020)/Inferno (2020) - 480p").await;
    home.library
        .add_video_lasting(Duration::from_secs(60), |upload| {
            place(upload, &home.ana, "Other/Inferno (2020)")
        })
        .await;

    let related = home
        .library
        .list_related(&home.ana.caller, &[inferno.film])
        .await
        .expect("they are listed");
    assert_eq!(
        Vec::from_iter(related.into_iter().map(|video| video.id)),
        [inferno.trailer, inferno.copy]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn one_undo_restores_only_what_was_trashed_together() {
    let home = &Household::new().await;
    let inferno = Inferno::add(home).await;
    change(home, &inferno.copy, Change::Trash).await;
    assert_eq!(inferno.seen_by(home, &home.tom), [true, false, true]);

    // Times in the trash have a resolution of a millisecond.
    tokio::time::sleep(Duration::from_millis(2)).await;
    change(home, &inferno.film, Change::TrashWithRelated).await;
    assert_eq!(inferno.seen_by(home, &home.tom), [false; 3]);

    change(home, &inferno.film, Change::RestoreWithRelated).await;
    assert_eq!(inferno.seen_by(home, &home.tom), [true, false, true]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_move_leaves_behind_what_only_its_folder_keeps_private() {
    let home = &Household::new().await;
    let inferno = Inferno::add(home).await;
    move_all(home, &inferno.film, "Films").await;
    assert_eq!(inferno.seen_by(home, &home.tom), [false; 3]);

    home.library.limit_folder(&home.ana, "Secret", Some(&[])).await;
    move_all(home, &inferno.trailer, "Secret").await;
    move_all(home, &inferno.film, "Kids").await;
    assert_eq!(inferno.seen_by(home, &home.tom), [true, true, false]);
}

#[tokio::test(flavor = "multi_thread")]
async fn new_viewers_never_open_a_more_private_copy() {
    let home = &Household::new().await;
    let inferno = Inferno::add(home).await;
    home.show_only_to(&inferno.copy, &[&home.guest]).await;

    show_all_to(home, &inferno.film, Some(&[&home.ben])).await;
    assert_eq!(inferno.seen_by(home, &home.ben), [true, false, true]);
    assert_eq!(inferno.seen_by(home, &home.guest), [false; 3]);

    show_all_to(home, &inferno.film, None).await;
    assert_eq!(inferno.seen_by(home, &home.tom), [true, false, true]);
}

#[tokio::test(flavor = "multi_thread")]
async fn viewers_of_a_subfolder_say_that_a_link_loses_it() {
    let home = &Household::new().await;
    Inferno::add(home).await;
    home.library.share_folder(&home.ana, "Kids").await;

    let effect = home.library.limit_folder(&home.ana, "Kids/Inferno (2020)", Some(&[])).await;
    assert_eq!(effect.warnings, ["this removes videos from 1 shared link"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_in_the_trash_does_not_come_back_more_open_than_its_film() {
    for is_moved in [false, true] {
        let home = &Household::new().await;
        let inferno = Inferno::add(home).await;
        change(home, &inferno.copy, Change::Trash).await;
        if is_moved {
            move_all(home, &inferno.film, "Films").await;
        } else {
            show_all_to(home, &inferno.film, Some(&[])).await;
        }

        change(home, &inferno.copy, Change::Restore).await;
        assert_eq!(inferno.seen_by(home, &home.tom), [false; 3]);
    }
}
