//! What a restore decides for one video.

use vs_library::naming::VideoFacts;
use vs_wire::v1;

use super::support::{names, record};
use crate::restore::{
    action::{Comeback, RestoreAction},
    reset_plan::{ResetPlan, ResetStep},
};

/// Returns the video of an unchanged record.
fn video() -> v1::Video {
    with_facts(VideoFacts::default())
}

fn with_facts(facts: VideoFacts) -> v1::Video {
    let settings = v1::VideoSettings { facts: Some(Box::new(facts.into())), ..Default::default() };
    v1::Video {
        title: "Party".to_owned(),
        revision: 2,
        settings: Some(settings),
        ..Default::default()
    }
}

fn seen_by(viewers: &[&str]) -> v1::Video {
    v1::Video { private: true, viewers: names(viewers).unwrap(), ..video() }
}

fn only_edit(video: &v1::Video) -> v1::EditVideoRequest {
    match &ResetPlan::new(&record(1), video, None).steps[..] {
        [ResetStep::Edit(edit)] => (**edit).clone(),
        steps => panic!("{steps:?}"),
    }
}

fn action(video: &v1::Video) -> RestoreAction {
    RestoreAction::of(&record(1), Some(video))
}

#[test]
fn an_unchanged_video_needs_no_step() {
    assert_eq!(ResetPlan::new(&record(1), &video(), None).steps, []);
}

#[test]
fn a_better_shown_title_is_no_edit() {
    let shown =
        v1::Video { title: "Party (2024)".to_owned(), stored_title: "Party".to_owned(), ..video() };
    assert_eq!(ResetPlan::new(&record(1), &shown, None).steps, []);
}

#[test]
fn a_later_tag_is_removed() {
    let tagged = v1::Video { tags: vec![vs_wire::parse_tag("draft")], ..video() };
    assert_eq!(only_edit(&tagged).unset_tags, ["draft"]);
}

#[test]
fn a_later_fact_is_cleared() {
    let edit = only_edit(&with_facts(VideoFacts { year: Some(1995), ..Default::default() }));
    assert_eq!((edit.clear, edit.is_restore), (vec!["year".to_owned()], true));
}

#[test]
fn a_private_video_gets_its_viewers_before_it_moves() {
    let moved = v1::Video { tags: vec![vs_wire::parse_tag("folder=Closed")], ..seen_by(&["ana"]) };
    let plan = ResetPlan::new(&record(1), &moved, names(&["ana"]));
    assert!(
        matches!(plan.steps[..], [ResetStep::SetViewers(Some(_)), ResetStep::Edit(_)])
            && !plan.widens,
        "{plan:?}"
    );
}

#[test]
fn a_video_is_opened_last() {
    let plan =
        ResetPlan::new(&record(1), &v1::Video { title: "Secret".to_owned(), ..seen_by(&[]) }, None);
    assert!(
        matches!(plan.steps[..], [ResetStep::Edit(_), ResetStep::SetViewers(None)]) && plan.widens,
        "{plan:?}"
    );
}

#[test]
fn narrowing_keeps_those_who_saw_both() {
    let plan = ResetPlan::new(&record(1), &seen_by(&["ana", "ben"]), names(&["ben", "cem"]));
    assert_eq!(plan.narrowed_viewers, names(&["ben"]));
}

#[test]
fn narrowing_never_opens_a_video() {
    assert_eq!(ResetPlan::new(&record(1), &seen_by(&[]), names(&["ana"])).narrowed_viewers, None);
}

#[test]
fn a_damaged_video_is_repaired() {
    assert_eq!(action(&v1::Video { damaged: true, ..video() }), RestoreAction::Repair);
}

#[test]
fn a_trashed_video_is_not_repaired() {
    assert_eq!(
        action(&v1::Video { damaged: true, status: v1::VideoStatus::Trashed.into(), ..video() }),
        RestoreAction::InTrash
    );
}

#[test]
fn a_trimmed_video_is_not_repaired_from_its_uncut_file() {
    let trimmed = with_facts(VideoFacts { replaced_ms: Some(5), ..Default::default() });
    assert_eq!(action(&v1::Video { damaged: true, ..trimmed }), RestoreAction::KeepOtherContent);
}

#[test]
fn a_removed_video_comes_back_only_on_request_and_then_closed() {
    let comeback = |is_wanted| Comeback::of(v1::VideoVerdict::Removed, false, is_wanted);
    assert_eq!([false, true].map(comeback), [Comeback::Refused, Comeback::Closed]);
}

#[test]
fn only_a_video_that_nobody_has_removed_comes_back_open() {
    assert_eq!(Comeback::of(v1::VideoVerdict::Add, false, false), Comeback::Open);
    assert_eq!(Comeback::of(v1::VideoVerdict::Add, true, true), Comeback::Closed);
    assert_eq!(Comeback::of(v1::VideoVerdict::AddClosed, false, false), Comeback::Closed);
}
