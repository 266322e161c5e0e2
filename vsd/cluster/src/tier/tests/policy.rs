//! Which videos the policy sends to a tier, and which it brings back.

use std::time::Duration;

use tokio_util::task::AbortOnDropHandle;
use vs_wire::v1;
use vsd_core_state::{
    meta::{
        Command,
        table::{Redundancy, SettingName},
    },
    testing::{begin, video_id},
};
use vsd_meta::testing::propose_accepted;

use super::support::{Tiers, wait_until};

const AT_ONCE: (&str, u64) = ("tier.after", 0);

/// A library with the tier `cold` and the videos 1 and 2, whose node has not reported its disk.
async fn with_videos() -> Tiers {
    let tiers = Tiers::with_cold().await;
    for number in [1, 2] {
        tiers.node.commit_upload(number, begin(number), Duration::from_secs(1)).await;
    }
    tiers
}

/// Creates the library of [`with_videos`], whose node reports a disk that is `percent` full.
async fn with_disk_at(percent: u64) -> Tiers {
    let tiers = with_videos().await;
    let disk = v1::NodeInfo {
        disk_total_bytes: 100 << 30,
        disk_used_bytes: percent << 30,
        ..Default::default()
    };
    tiers.report(disk).await;
    tiers
}

/// How many videos would be sent with these settings, and how many brought back.
async fn planned(tiers: &Tiers, settings: &[(&str, u64)]) -> (u64, u64) {
    let settings = settings.iter().map(|&(name, value)| (name.to_owned(), value)).collect();
    let plan = tiers.service.plan_tiers(v1::PlanTiersRequest { settings }).await.expect("planned");
    (plan.sent.unwrap_or_default().videos, plan.brought_back.unwrap_or_default().videos)
}

async fn arriving(tiers: &Tiers) -> u64 {
    tiers.list().await[0].arriving.unwrap_or_default().videos
}

/// Turns the policy on with `tier.after` at 0, and runs it until it has chosen both videos.
async fn send_all(tiers: &Tiers) {
    for (name, value) in [(SettingName::TierAfter, 0), (SettingName::TierAuto, 1)] {
        propose_accepted(&tiers.node.meta, Command::SettingSet { name, value }).await;
    }
    tiers.await_term().await;

    let _policy =
        AbortOnDropHandle::new(tokio::spawn(tiers.service.clone().keep_applying_policy()));
    wait_until(async || arriving(tiers).await == 2).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn new_videos_stay_on_the_nodes() {
    assert_eq!(planned(&with_disk_at(10).await, &[]).await, (0, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_plan_with_zero_days_names_all_videos_and_sends_none() {
    let tiers = with_disk_at(10).await;

    assert_eq!(planned(&tiers, &[AT_ONCE, ("tier.auto", 1)]).await, (2, 0));

    assert_eq!(arriving(&tiers).await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_with_a_chosen_scheme_is_not_sent() {
    let tiers = with_disk_at(10).await;

    let pin = Command::RedundancySet { video: video_id(1), redundancy: Redundancy::Replicate(3) };
    propose_accepted(&tiers.node.meta, pin).await;

    assert_eq!(planned(&tiers, &[AT_ONCE]).await, (1, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_in_the_trash_is_not_sent() {
    let tiers = with_disk_at(10).await;

    propose_accepted(&tiers.node.meta, Command::VideoTrash { video: video_id(1) }).await;

    assert_eq!(planned(&tiers, &[AT_ONCE]).await, (1, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn even_new_videos_are_sent_from_a_disk_above_the_mark() {
    let tiers = with_disk_at(80).await;

    assert_eq!(planned(&tiers, &[("tier.full_percent", 90)]).await, (0, 0));
    assert_eq!(planned(&tiers, &[("tier.full_percent", 70)]).await, (2, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_planned_until_every_node_has_reported_its_disk() {
    assert_eq!(planned(&with_videos().await, &[AT_ONCE]).await, (0, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_plan_that_was_applied_is_followed_by_an_empty_one() {
    let tiers = with_disk_at(10).await;

    send_all(&tiers).await;

    assert_eq!(planned(&tiers, &[]).await, (0, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_view_brings_a_video_back_unless_the_days_are_zero() {
    let tiers = with_disk_at(10).await;
    send_all(&tiers).await;
    let a_month = [("tier.after", 30 * 86_400_000)];
    assert_eq!(planned(&tiers, &a_month).await, (0, 0));

    // A view counts only if it is at least a millisecond later.
    wait_until(async || {
        let counts = [(video_id(1), 1)].into();
        propose_accepted(&tiers.node.meta, Command::ViewsAdd { counts }).await;
        planned(&tiers, &a_month).await == (0, 1)
    })
    .await;

    assert_eq!(planned(&tiers, &[AT_ONCE]).await, (0, 0));
}
