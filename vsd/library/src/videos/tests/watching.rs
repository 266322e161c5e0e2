//! Positions, marks and languages.

use std::time::{Duration, Instant};

use tokio_util::task::AbortOnDropHandle;
use vs_core::{error::ErrorCode, id::VideoId};
use vs_library::{naming::VideoKind, watching::Languages};
use vs_wire::v1::{self, Shelf};
use vsd_base::{call::Call, metrics::Metrics};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        UploadBegin,
        table::{AccountRole, ViewerId},
    },
};

use super::support::{anybody, place, refused};
use crate::testing::TempLibrary;

const DURATION: Duration = Duration::from_secs(12);

async fn add_film(library: &TempLibrary, path: &str) -> VideoId {
    let describe = |upload: &mut UploadBegin| {
        place(upload, &anybody(), path);
        upload.facts.kind = (path == "film").then_some(VideoKind::Film);
    };
    library.add_video_lasting(DURATION, describe).await
}

fn at(video: &str, position_ms: u64) -> v1::SetPositionRequest {
    v1::SetPositionRequest { video: video.to_owned(), position_ms, ..Default::default() }
}

/// Returns the position and the mark that the library has afterwards.
async fn report(
    library: &TempLibrary,
    call: &Call,
    request: v1::SetPositionRequest,
) -> (u64, bool) {
    let position = library.set_position(&call.caller, request).await.expect("it is noted");
    (position.position_ms, position.watched)
}

fn metric(library: &TempLibrary, name: &str) -> u64 {
    let text = Metrics::of(|to| library.positions.metrics(to)).encode();
    let value = text.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok());
    value.unwrap_or_else(|| panic!("no {name} in {text}"))
}

fn languages(audio: Option<&str>, subtitles: Option<&str>) -> Languages {
    Languages { audio: audio.map(str::to_owned), subtitles: subtitles.map(str::to_owned) }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_position_is_shown_before_it_is_stored() {
    let library = TempLibrary::new().await;
    add_film(&library, "film").await;

    report(&library, &anybody(), at("film", 6_000)).await;

    assert_eq!(metric(&library, "vsd_positions_waiting"), 1);
    assert_eq!(library.show(&anybody(), "film").await.position_ms, 6_000);
    assert_eq!(library.titles_on(&anybody(), Shelf::Continue, "").await, ["film"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_position_near_the_end_marks_the_video_as_watched() {
    let library = TempLibrary::new().await;
    add_film(&library, "film").await;

    assert_eq!(report(&library, &anybody(), at("film", 11_900)).await, (0, true));

    assert!(library.titles_on(&anybody(), Shelf::Continue, "").await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_stays_watched_until_the_mark_is_removed() {
    let library = TempLibrary::new().await;
    add_film(&library, "film").await;
    report(&library, &anybody(), at("film", 11_900)).await;

    assert_eq!(report(&library, &anybody(), at("film", 6_000)).await, (6_000, true));

    let unmark = v1::SetPositionRequest { watched: Some(false), ..at("film", 0) };
    assert_eq!(report(&library, &anybody(), unmark).await, (0, false));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_report_does_not_replace_a_newer_one() {
    let library = TempLibrary::new().await;
    add_film(&library, "film").await;
    report(&library, &anybody(), at("film", 6_000)).await;

    let of_yesterday = v1::SetPositionRequest { age_ms: Some(86_400_000), ..at("film", 3_000) };

    assert_eq!(report(&library, &anybody(), of_yesterday).await, (6_000, false));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_episode_after_a_watched_one_is_next() {
    let library = TempLibrary::new().await;
    for path in ["Shows/Coast 1x10", "Shows/Coast 1x02", "Shows/Coast 1x11"] {
        add_film(&library, path).await;
    }

    report(&library, &anybody(), at("Coast S01E02", 11_900)).await;

    assert_eq!(library.titles_on(&anybody(), Shelf::NextEpisodes, "").await, ["Coast S01E10"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn each_account_has_its_own_positions() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Viewer).await;
    let ben = library.add_account("ben", AccountRole::Viewer).await;
    add_film(&library, "film").await;

    report(&library, &ben, at("film", 6_000)).await;

    assert_eq!(library.titles_on(&ben, Shelf::Continue, "").await, ["film"]);
    assert!(library.titles_on(&ana, Shelf::Continue, "").await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_remembered_for_a_link() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Uploader).await;
    let id = library.add_at(&ana, "Family/first").await.to_string();
    let link = library.share_folder(&ana, "Family").await.caller;

    refused(library.set_position(&link, at(&id, 6_000)).await, ErrorCode::Denied);
    refused(library.set_languages(&link, languages(Some("de"), None)).await, ErrorCode::Denied);
}

#[tokio::test(flavor = "multi_thread")]
async fn positions_are_stored_at_most_once_a_second_and_the_last_one_wins() {
    let library = TempLibrary::new().await;
    let id = add_film(&library, "film").await;
    let began = Instant::now();
    let _storing = AbortOnDropHandle::new(tokio::spawn(library.positions.clone().run()));

    for position_ms in 3_000..3_300 {
        assert_eq!(report(&library, &anybody(), at("film", position_ms)).await.0, position_ms);
    }
    while metric(&library, "vsd_positions_waiting") > 0 {
        assert!(began.elapsed() < Duration::from_secs(120), "the positions are never stored");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }

    let commits = metric(&library, "vsd_position_commits_total");
    assert!((1..=began.elapsed().as_secs() + 1).contains(&commits), "{commits} commits");
    let stored = library.meta.local().view().progress(ViewerId::FIRST, id).expect("readable");
    assert_eq!(stored.expect("it is stored").position_ms, 3_299);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_language_is_stored_by_its_short_code() {
    let library = TempLibrary::new().await;

    library
        .set_languages(&Caller::AuthDisabled, languages(Some("deu"), None))
        .await
        .expect("valid");

    let stored = library.languages(&Caller::AuthDisabled).expect("readable");
    assert_eq!(stored, Some(languages(Some("de"), None)));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_language_that_is_left_out_stays_and_an_empty_one_is_forgotten() {
    let library = TempLibrary::new().await;
    let both = languages(Some("de"), Some("off"));
    library.set_languages(&Caller::AuthDisabled, both).await.expect("they are valid");

    let left = library.set_languages(&Caller::AuthDisabled, languages(Some(""), None)).await;

    assert_eq!(left.expect("it is valid"), languages(None, Some("off")));
}

#[tokio::test(flavor = "multi_thread")]
async fn text_that_is_no_language_is_refused() {
    let library = TempLibrary::new().await;

    let set = library.set_languages(&Caller::AuthDisabled, languages(Some("?!"), None)).await;

    refused(set, ErrorCode::Invalid);
}

#[tokio::test(flavor = "multi_thread")]
async fn views_and_time_watched_are_kept_by_day_for_whoever_may_change_the_video() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Uploader).await;
    let ben = library.add_account("ben", AccountRole::Viewer).await;
    let id = library.add_video_lasting(DURATION, |upload| place(upload, &ana, "film")).await;

    library.count_view(id).await.expect("it is counted");
    report(&library, &ben, at("film", 4_000)).await;
    report(&library, &ben, at("film", 1_000)).await;
    report(&library, &ana, v1::SetPositionRequest { age_ms: Some(5), ..at("film", 5_000) }).await;
    library.count_played(&ben.caller, "film", u64::MAX).await.expect("it is counted");
    library.usage.add_served(id, 700);
    library.usage.add_served(id, 50);
    library.commit_before_stop().await;

    let history = library.view_history(&ana.caller, id).expect("readable").expect("it is hers");
    let sum = |of: fn(&v1::DayViews) -> u64| history.days.iter().map(of).sum::<u64>();
    assert_eq!((sum(|day| day.views), sum(|day| day.watched_ms)), (1, 34_000));
    assert_eq!(sum(|day| day.served_bytes), 750);
    assert_eq!(library.show(&ben, "film").await.week_views, 1);
    assert_eq!(library.view_history(&ben.caller, id).expect("readable"), None);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clip_of_a_few_seconds_is_not_offered_to_be_continued() {
    let library = TempLibrary::new().await;
    for (title, seconds) in [("wave", 20), ("wedding", 60)] {
        let describe = |upload: &mut _| place(upload, &anybody(), title);
        library.add_video_lasting(Duration::from_secs(seconds), describe).await;
        library.set_position(&anybody().caller, at(title, 9_000)).await.expect("it is noted");
    }
    assert_eq!(library.titles_on(&anybody(), Shelf::Continue, "").await, ["wedding"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn players_that_report_are_listed_as_playing_and_a_mark_is_not() {
    let library = TempLibrary::new().await;
    let ana = library.add_account("ana", AccountRole::Operator).await;
    let guest = library.share_folder(&ana, "Trip").await;
    let beach = add_film(&library, "Trip/beach").await.to_string();
    add_film(&library, "film").await;

    library.set_position(&ana.caller, at("film", 3_000)).await.expect("it is noted");
    library.set_position(&ana.caller, at("film", 6_000)).await.expect("it is noted");
    library.count_played(&guest.caller, &beach, 1_000).await.expect("it is counted");
    let mark = v1::SetPositionRequest { watched: Some(true), ..at("beach", 0) };
    library.set_position(&ana.caller, mark).await.expect("it is noted");

    let playbacks = library.playbacks.list().items.into_iter();
    let mut seen =
        Vec::from_iter(playbacks.map(|it| (it.title, it.account, it.is_by_link, it.position_ms)));
    seen.sort();
    assert_eq!(
        seen,
        [
            ("beach".into(), "ana".into(), true, None),
            ("film".into(), "ana".into(), false, Some(6_000))
        ]
    );
}
