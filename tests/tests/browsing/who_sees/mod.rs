//! A seeded history of accounts, groups, folders, limits, links, moves and renames. What everybody
//! really gets from each surface, and what the library says of that, is compared with a model.
//!
//! A new surface joins in `surfaces.rs`.

mod gains;
mod history;
mod lasting;
mod model;
mod parents;
mod surfaces;

use history::World;

const STEPS: usize = 36;
const STEPS_BETWEEN_CHECKS: usize = 12;

fn check_history(seed: u64) {
    let mut world = World::start(seed);
    for step in 1..=STEPS {
        world.step(step);
        surfaces::check_claims(&world);
        if step % STEPS_BETWEEN_CHECKS == 0 {
            surfaces::check_all(&world, step);
        }
    }
}

#[test]
fn everybody_gets_what_the_model_says_from_every_surface() {
    check_history(0);
}

#[test]
fn no_routine_upload_widens_a_narrowed_audience_silently() {
    lasting::check_history(0);
}

#[test]
fn nobody_gains_access_except_by_an_act_that_says_so() {
    gains::check_history(0);
}

#[test]
fn no_upload_reopens_what_the_other_parent_has_removed() {
    parents::check_later_uploads(0);
}

#[test]
fn a_removal_names_the_copy_of_the_other_parent() {
    parents::check_earlier_copies(0);
}

#[test]
fn no_file_name_opens_a_video_to_the_child() {
    parents::check_misleading_names(0);
}

#[test]
fn no_missing_sidecar_opens_a_locked_video() {
    parents::check_missing_sidecars(0);
}

#[test]
#[ignore = "takes half an hour or more; run by `make long`"]
fn the_same_holds_in_many_histories() {
    let seeds = std::env::var("VS_WHO_SEES_SEEDS").unwrap_or_else(|_| "1..20".to_owned());
    let (first, end) = seeds.split_once("..").expect("the seeds are a range");
    let [first, end] = [first, end].map(|seed| seed.parse::<u64>().expect("a seed is a number"));

    (first..end).for_each(check_history);
    (first..end).for_each(lasting::check_history);
    (first..end).for_each(gains::check_history);
    (first..end).for_each(parents::check_later_uploads);
    (first..end).for_each(parents::check_earlier_copies);
    (first..end).for_each(parents::check_misleading_names);
    (first..end).for_each(parents::check_missing_sidecars);
}
