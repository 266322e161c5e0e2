//! Adding and changing tiers, their keys, and their state.

use vs_core::{error::ErrorCode, hash::Hash};
use vs_wire::v1::{self, scrub_tier_request::Action};
use vsd_core_state::{
    access::caller::Caller,
    meta::{TierCommand, table::tiers::TierError},
};

use super::support::{SECRET, Tiers, admin, named, refused};
use crate::testing::call_of;

const KEY: [u8; 32] = [1; 32];

fn cold_with_key(tiers: &Tiers, key: &[u8]) -> v1::TierSettings {
    let mut settings = tiers.settings("cold", "s3://films/tier");
    settings.bucket.get_or_insert_default().key = key.to_vec();
    settings
}

async fn default_names(tiers: &Tiers) -> Vec<String> {
    tiers.list().await.into_iter().filter(|tier| tier.is_default).map(|tier| tier.name).collect()
}

/// Records what the leader does when the store of `cold` does not answer.
async fn lose_store(tiers: &Tiers) {
    let meta = &tiers.node.meta;
    let tier = tiers.service.find("cold").await.expect("it exists").id;
    let trouble =
        TierError { cause: "nas is away".to_owned(), allows_reads: false, refused_bytes: 0 };
    let term = tiers.await_term().await;
    let command = TierCommand::Trouble { tier, trouble: Some(trouble), term };
    meta.change_as_node(command).await.expect("it is recorded");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dry_run_adds_no_tier_and_writes_nothing() {
    let tiers = Tiers::new().await;

    let planned = v1::TierSettings { dry_run: true, ..tiers.settings("cold", "s3://films/tier") };
    tiers.add(planned).await.expect("it could be added");

    assert!(tiers.list().await.is_empty() && tiers.bucket.keys().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mistyped_bucket_is_refused() {
    let tiers = Tiers::new().await;

    let added = tiers.add(tiers.settings("cold", "s3://flims/a")).await;

    assert!(refused(added, ErrorCode::Config).contains("bucket not found"));
    assert!(tiers.list().await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_name_that_is_taken_or_not_plain_is_refused_before_anything_is_written() {
    let tiers = Tiers::with_cold().await;
    let before = tiers.bucket.keys();

    refused(tiers.add(tiers.settings("cold", "s3://films/b")).await, ErrorCode::Conflict);
    refused(tiers.add(tiers.settings("a b", "s3://films/b")).await, ErrorCode::Invalid);

    assert_eq!(tiers.bucket.keys(), before);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unknown_tier_is_not_found() {
    let tiers = Tiers::with_cold().await;

    refused(tiers.service.check_tier(&admin(), named("clod")).await, ErrorCode::NotFound);
    refused(tiers.service.remove_tier(&admin(), named("clod")).await, ErrorCode::NotFound);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_first_tier_is_the_default_until_it_is_removed() {
    let tiers = Tiers::with_cold().await;
    tiers.add(tiers.settings("far", "s3://films/far")).await.expect("it is added");
    assert_eq!(default_names(&tiers).await, ["cold"]);

    tiers.service.remove_tier(&admin(), named("cold")).await.expect("it is removed");

    assert_eq!(default_names(&tiers).await, ["far"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_default_replaces_the_old_one() {
    let tiers = Tiers::with_cold().await;

    let far = v1::TierSettings { becomes_default: true, ..tiers.settings("far", "s3://films/far") };
    tiers.add(far).await.expect("it is added");

    assert_eq!(default_names(&tiers).await, ["far"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_has_32_bytes() {
    let tiers = Tiers::new().await;

    refused(tiers.add(cold_with_key(&tiers, &KEY[1..])).await, ErrorCode::Invalid);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_its_own_key_can_be_entered_again_for_a_tier() {
    let tiers = Tiers::new().await;
    tiers.add(cold_with_key(&tiers, &KEY)).await.expect("it is added");

    let wrong = tiers.service.set_tier(&admin(), cold_with_key(&tiers, &[2; 32])).await;
    assert!(refused(wrong, ErrorCode::Conflict).contains("wrong key"));

    tiers.service.set_tier(&admin(), cold_with_key(&tiers, &KEY)).await.expect("it is the key");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_plain_tier_cannot_get_a_key() {
    let tiers = Tiers::with_cold().await;

    let set = tiers.service.set_tier(&admin(), cold_with_key(&tiers, &KEY)).await;

    assert!(refused(set, ErrorCode::Conflict).contains("not encrypted"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_secrets_of_a_tier_are_stored_sealed() {
    let tiers = Tiers::new().await;
    tiers.add(cold_with_key(&tiers, &KEY)).await.expect("it is added");

    let record = tiers.service.find("cold").await.expect("it exists");

    let shown = format!("{} {:?}", serde_json::json!(record), tiers.list().await);
    assert!(!shown.contains(SECRET) && !shown.contains(&Hash(KEY).to_string()), "{shown}");
    let buckets = &tiers.node.host.buckets;
    assert_eq!(buckets.credentials(&record.access).await.expect("unsealed").secret, SECRET);
    assert_eq!(buckets.key(&record.access).await.expect("unsealed"), Some(Hash(KEY)));
}

#[tokio::test(flavor = "multi_thread")]
async fn nodes_that_encrypt_at_rest_take_a_plain_bucket_only_on_purpose() {
    let tiers = Tiers::new().await;
    let mut info = v1::NodeInfo { disk_total_bytes: 1 << 30, ..Default::default() };
    info.report.get_or_insert_default().encrypts = true;
    tiers.report(info).await;
    let mut plain = tiers.settings("cold", "s3://films/tier");

    assert!(refused(tiers.add(plain.clone()).await, ErrorCode::Invalid).contains("encrypt"));

    plain.bucket.get_or_insert_default().may_be_plain = true;
    tiers.add(plain).await.expect("it is added");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_check_records_that_the_bucket_has_begun_to_keep_versions() {
    let tiers = Tiers::with_cold().await;
    assert!(!tiers.list().await[0].keeps_versions);

    tiers.bucket.keep_versions();
    tiers.service.check_tier(&admin(), named("cold")).await.expect("it is checked");

    assert!(tiers.list().await[0].keeps_versions);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scrub_can_be_paused_resumed_and_stopped() {
    let tiers = Tiers::with_cold().await;

    for (action, state) in [
        (Action::Start, (true, false)),
        (Action::Pause, (true, true)),
        (Action::Resume, (true, false)),
        (Action::Stop, (false, false)),
    ] {
        let request =
            v1::ScrubTierRequest { name: "cold".to_owned(), action: action.into(), dry_run: false };
        let tier = tiers.service.scrub_tier(&admin(), request).await.expect("it is accepted");
        assert_eq!((tier.is_scrubbing, tier.is_scrub_paused), state, "{action:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_tier_is_given_up_only_when_its_store_is_gone() {
    let tiers = Tiers::with_cold().await;
    refused(tiers.service.give_up_tier(&admin(), named("cold")).await, ErrorCode::Conflict);

    lose_store(&tiers).await;

    tiers.service.give_up_tier(&admin(), named("cold")).await.expect("it is given up");
}

#[tokio::test(flavor = "multi_thread")]
async fn only_operators_see_why_a_tier_fails() {
    let tiers = Tiers::with_cold().await;

    lose_store(&tiers).await;

    assert_eq!(tiers.list().await[0].error, "nas is away");
    let of_others =
        tiers.service.list_tiers(&call_of(Caller::Unauthenticated)).await.expect("listed");
    assert_eq!(of_others.items[0].error, "details are visible to operators only");
}
