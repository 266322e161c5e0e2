//! Whose a prefix is, and what may be deleted from it.

use vs_client::s3::backup_marker::BACKUP_MARKER_KEY;
use vs_core::{error::ErrorCode, id::ClusterId};
use vs_wire::v1;
use vsd_core_cluster::tier::marker::Marker;

use super::{
    memory_bucket::MemoryBucket,
    support::{Tiers, admin, named, refused},
};

const MARKER: &str = "tier/v-stack-tier.json";
/// An object of a video that this library does not know.
const OBJECT: &str = "tier/objects/1/0000000000000007-2-0";

/// A library whose bucket has a tier of another library.
async fn beside_another_library() -> Tiers {
    let tiers = Tiers::new().await;
    tiers.bucket.put(MARKER, Marker::new(ClusterId::from_random([9; 16]), 7).encode());
    tiers.bucket.put(OBJECT, "chunks");
    tiers
}

fn owner(tiers: &Tiers) -> ClusterId {
    Marker::decode(&tiers.bucket.objects()[MARKER]).expect("it is a marker").library
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_tier_leaves_only_the_marker_of_its_library() {
    let tiers = Tiers::with_cold().await;

    assert_eq!(tiers.bucket.keys(), [MARKER]);
    assert_eq!(owner(&tiers), tiers.node.meta.cluster_id());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_prefix_around_or_inside_a_tier_is_refused() {
    let tiers = Tiers::with_cold().await;

    for place in ["s3://films", "s3://films/tier/in"] {
        let text = refused(tiers.add(tiers.settings("new", place)).await, ErrorCode::Conflict);
        assert!(text.contains("overlaps"), "{text}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_prefix_around_or_inside_a_backup_is_refused() {
    let tiers = Tiers::new().await;
    tiers.bucket.put(&format!("backups/ours/{BACKUP_MARKER_KEY}"), "{}");

    for place in ["s3://films/backups", "s3://films/backups/ours/in"] {
        let text = refused(tiers.add(tiers.settings("new", place)).await, ErrorCode::Conflict);
        assert!(text.contains("overlaps the backup"), "{text}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_prefix_that_only_begins_like_a_tier_is_free() {
    let tiers = Tiers::with_cold().await;

    tiers.add(tiers.settings("new", "s3://films/tier2")).await.expect("it is added");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_tier_of_another_library_is_refused_with_or_without_objects() {
    for has_objects in [true, false] {
        let tiers = beside_another_library().await;
        if !has_objects {
            tiers.bucket.remove(OBJECT);
        }
        let before = tiers.bucket.objects();

        let added = tiers.add(tiers.settings("cold", "s3://films/tier")).await;

        assert!(refused(added, ErrorCode::Conflict).contains("another library"));
        assert_eq!(tiers.bucket.objects(), before);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_claim_takes_a_prefix_over_and_says_what_will_be_deleted() {
    let tiers = beside_another_library().await;
    let claim = v1::TierSettings { claims: true, ..tiers.settings("cold", "s3://films/tier") };

    let unneeded = tiers.add(claim).await.expect("it is added").unneeded;

    assert_eq!(unneeded, Some(v1::TierAmount { videos: 0, bytes: 6, objects: 1 }));
    assert_eq!(owner(&tiers), tiers.node.meta.cluster_id());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_marker_of_an_interrupted_attempt_is_no_obstacle() {
    let tiers = Tiers::new().await;
    tiers.bucket.put(MARKER, Marker::new(tiers.node.meta.cluster_id(), 7).encode());

    tiers.add(tiers.settings("cold", "s3://films/tier")).await.expect("it is added");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_check_fails_while_another_library_has_the_claim() {
    let tiers = Tiers::with_cold().await;
    tiers.bucket.put(MARKER, Marker::new(ClusterId::from_random([9; 16]), 7).encode());
    tiers.service.check_tier(&admin(), named("cold")).await.expect_err("it is not ours");

    tiers.service.claim_tier(&admin(), named("cold")).await.expect("it is claimed");

    tiers.service.check_tier(&admin(), named("cold")).await.expect("it is ours again");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_check_counts_unneeded_objects_and_not_the_files_of_others() {
    let tiers = Tiers::with_cold().await;
    tiers.bucket.put(OBJECT, "chunks");
    tiers.bucket.put("tier/objects/1/notes.txt", "not ours");

    let checked = tiers.service.check_tier(&admin(), named("cold")).await.expect("it is checked");

    assert_eq!(checked.unneeded, Some(v1::TierAmount { videos: 0, bytes: 6, objects: 1 }));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_removed_tier_leaves_only_the_files_of_others() {
    let tiers = Tiers::with_cold().await;
    let of_others = ["tier/objects/1/notes.txt", "tier2/objects/1/0000000000000000-2-0"];
    for key in of_others.into_iter().chain([OBJECT]) {
        tiers.bucket.put(key, "bytes");
    }

    let removed = tiers.service.remove_tier(&admin(), named("cold")).await.expect("it is removed");

    assert_eq!(removed.error, "");
    assert_eq!(tiers.bucket.keys(), of_others);
    assert!(tiers.list().await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_tier_gets_another_address_only_once_its_objects_are_there() {
    let tiers = Tiers::with_cold().await;
    let other = MemoryBucket::start().await;
    let bucket = v1::BucketSettings { url: Some(other.url.clone()), ..Default::default() };
    let moved =
        v1::TierSettings { name: "cold".to_owned(), bucket: Some(bucket), ..Default::default() };

    let early = tiers.service.set_tier(&admin(), moved.clone()).await;
    assert!(refused(early, ErrorCode::Conflict).contains("tier cold not found"));

    other.put(MARKER, tiers.bucket.objects()[MARKER].clone());
    let tier = tiers.service.set_tier(&admin(), moved).await.expect("it is changed");
    assert_eq!(tier.bucket.expect("it has one").url, other.url);
}
