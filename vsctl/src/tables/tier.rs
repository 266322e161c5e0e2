//! Tiers, and the nightly backup.

use vs_json::values::{Timestamp, node_name, non_empty, timestamp};
use vs_wire::v1;
use vsctl_terminal::output::schema::{Column, Schema, keys, row};

row! {
    pub(crate) struct TierRow(tier: &v1::Tier, bucket: &v1::BucketInfo, snapshots: &v1::TierSnapshots) {
        name: String = tier.name.clone(),
        state: &'static str = state_of(tier),
        place: String = bucket.place.clone(),
        url: Option<String> = non_empty(&bucket.url),
        region: String = bucket.region.clone(),
        default: bool = tier.is_default,
        encrypted: bool = !bucket.key_id.is_empty(),
        key_id: Option<String> = non_empty(&bucket.key_id),
        sse: bool = bucket.asks_server_to_encrypt,
        videos: u64 = tier.stored.unwrap_or_default().videos,
        bytes: u64 = tier.stored.unwrap_or_default().bytes,
        objects: u64 = tier.stored.unwrap_or_default().objects,
        arriving_videos: u64 = tier.arriving.unwrap_or_default().videos,
        leaving_videos: u64 = tier.leaving.unwrap_or_default().videos,
        damaged_videos: u64 = tier.damaged_videos,
        unneeded_objects: Option<u64> = tier.unneeded.map(|unneeded| unneeded.objects),
        scrubbing: bool = tier.is_scrubbing,
        scrub_paused: bool = tier.is_scrub_paused,
        scrubbed_at: Option<Timestamp> = timestamp(tier.scrubbed_at_ms),
        error: Option<String> = non_empty(&tier.error),
        scrub_error: Option<String> = non_empty(&tier.scrub_error),
        keeps_versions: bool = tier.keeps_versions,
        snapshot_key_id: Option<String> = non_empty(&snapshots.key_id),
        snapshot_at: Option<Timestamp> = timestamp(snapshots.taken_at_ms),
        uncovered_videos: u64 = snapshots.uncovered_videos,
    }
}

impl TierRow {
    pub(crate) fn of(tier: &v1::Tier) -> Self {
        let bucket = tier.bucket.clone().unwrap_or_default();
        Self::new(tier, &bucket, &tier.snapshots.clone().unwrap_or_default())
    }
}

fn state_of(tier: &v1::Tier) -> &'static str {
    match tier {
        _ if !tier.error.is_empty() || !tier.scrub_error.is_empty() => "failing",
        v1::Tier { damaged_videos: 1.., .. } => "damaged",
        v1::Tier { is_claimed: false, .. } => "unclaimed",
        _ => "ok",
    }
}

pub(crate) static TIERS: Schema = Schema {
    id: "name",
    keys: keys::<TierRow>,
    columns: &[
        Column::text("name", "TIER"),
        Column::text("state", "STATE").essential(),
        Column::number("videos", "VIDEOS"),
        Column::bytes("bytes", "SIZE"),
        Column::number("objects", "OBJECTS").minor(),
        Column::number("arriving_videos", "ARRIVING").wide(),
        Column::number("leaving_videos", "LEAVING").wide(),
        Column::time("scrubbed_at", "SCRUBBED").wide(),
        Column::time("snapshot_at", "SNAPSHOT").wide(),
        Column::custom("default", "DEFAULT", |tier, _| yes_or_no(&tier["default"])).minor(),
        Column::custom("encrypted", "ENCRYPTED", |tier, _| yes_or_no(&tier["encrypted"])),
        Column::custom("sse", "SSE", |tier, _| yes_or_no(&tier["sse"])).wide(),
        Column::text("place", "PLACE").elastic(),
        Column::text("url", "URL").wide(),
    ],
};

fn yes_or_no(value: &serde_json::Value) -> String {
    if value == true { "yes" } else { "no" }.to_owned()
}

row! {
    /// A tier in `vsctl df`. The requests are those that the moves under way will take.
    pub(crate) struct TierSpaceRow(tier: &v1::Tier, stored: v1::TierAmount, arriving: v1::TierAmount, leaving: v1::TierAmount) {
        name: String = tier.name.clone(),
        bytes: u64 = stored.bytes,
        objects: u64 = stored.objects,
        arriving_bytes: u64 = arriving.bytes,
        leaving_bytes: u64 = leaving.bytes,
        put_requests: u64 = arriving.objects,
        get_requests: u64 = arriving.objects + leaving.objects,
        keeps_versions: bool = tier.keeps_versions,
    }
}

impl TierSpaceRow {
    pub(crate) fn of(tier: &v1::Tier) -> Self {
        let [stored, arriving, leaving] =
            [tier.stored, tier.arriving, tier.leaving].map(Option::unwrap_or_default);
        Self::new(tier, stored, arriving, leaving)
    }
}

/// `about 12 PUT and 12 GET requests`.
pub(crate) fn requests(puts: u64, gets: u64) -> String {
    format!("about {puts} PUT and {gets} GET requests")
}

row! {
    pub(crate) struct ScheduleRow(schedule: &v1::BackupSchedule, bucket: &v1::BucketInfo) {
        place: String = bucket.place.clone(),
        url: Option<String> = non_empty(&bucket.url),
        at: String = format!("{:02}:{:02} UTC", schedule.minute_of_day / 60, schedule.minute_of_day % 60),
        key_id: Option<String> = non_empty(&bucket.key_id),
        state: &'static str = match (schedule.last_run_ms, schedule.error.as_str()) {
            (_, "") if schedule.is_paused => "paused",
            (0, _) => "running",
            (_, "") => "ok",
            _ => "failed",
        },
        last_run_at: Option<Timestamp> = timestamp(schedule.last_run_ms),
        next_run_at: Option<Timestamp> = timestamp(schedule.next_run_ms),
        error: Option<String> = non_empty(&schedule.error),
        node: Option<String> = schedule.node.map(node_name),
        name: String = schedule.name.clone(),
    }
}

pub(crate) static SCHEDULES: Schema = Schema {
    id: "place",
    keys: keys::<ScheduleRow>,
    columns: &[
        Column::text("name", "NAME").essential(),
        Column::text("place", "PLACE").elastic(),
        Column::text("at", "AT"),
        Column::text("node", "NODE").wide(),
        Column::text("state", "STATE").essential(),
        Column::time("last_run_at", "LAST"),
        Column::time("next_run_at", "NEXT"),
        Column::text("key_id", "KEY").wide(),
        Column::text("url", "URL").wide(),
    ],
};
