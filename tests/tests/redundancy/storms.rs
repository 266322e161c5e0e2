//! Tests that take too long for every run: `make long`.

use std::time::Duration;

use vs_tests::{
    Node,
    faults::{survive_kills, survive_storm},
    media::Clip,
    memory::assert_memory_stays_low,
};

const KILLS: u32 = 50;
/// Unless `VS_STORM_MINUTES` is set.
const STORM_MINUTES: f64 = 5.0;
const FILE_BYTES: u64 = 2 << 30;

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn nothing_acknowledged_is_lost_in_fifty_kills() {
    survive_kills(KILLS);
}

#[test]
#[ignore = "takes minutes; run by `make long`"]
fn nothing_acknowledged_is_lost_in_a_storm_of_faults() {
    let given = std::env::var("VS_STORM_MINUTES").ok();
    let minutes = given
        .map_or(STORM_MINUTES, |minutes| minutes.parse().expect("VS_STORM_MINUTES is a number"));
    survive_storm(Duration::from_secs_f64(60.0 * minutes));
}

#[test]
#[ignore = "takes about 10 GiB of disk; run by `make long`"]
fn memory_stays_flat_over_an_upload_of_2_gib() {
    let mut node = Node::start(&[]);
    assert_memory_stays_low(&mut node, Clip::Heavy, FILE_BYTES);
}
