//! `vsctl df`: what was uploaded, what is stored of it, and what the disks have left. `vsctl
//! status` shows the same.

use std::time::Duration;

use clap::Args;
use serde_json::Value;
use vs_core::{
    error::Exit,
    state::NodeState,
    text::{copies_on_nodes, counted, sanitize},
    unit::duration_range_in_words,
};
use vs_json::{
    cluster::survival,
    values::{Timestamp, non_empty},
};
use vs_wire::v1::{self, ShrinkState};
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::{self, number, timestamp},
        schema::{Schema, keys, row},
        style::Style,
    },
};

use crate::tables::tier::{TierSpaceRow, requests};

/// With fewer nodes than this, each has a copy of everything.
const REPLICAS: usize = 3;

/// Show used, free and reclaimable disk space
#[derive(Args, Debug)]
#[command(after_help = "Examples:\n  vsctl df\n  vsctl df -o json")]
pub(crate) struct DfArgs {}

/// Adds up a figure over all nodes that were not removed.
fn sum(status: &v1::StatusResponse, figure: fn(&v1::NodeInfo) -> u64) -> u64 {
    status.nodes.iter().filter(|node| !node.is_removed()).map(figure).sum()
}

/// Gateways and workers have disks too, but no video goes there.
fn sum_of_storage(status: &v1::StatusResponse, figure: fn(&v1::NodeInfo) -> u64) -> u64 {
    status
        .nodes
        .iter()
        .filter(|node| node.has_role("storage") && !node.is_removed())
        .map(figure)
        .sum()
}

fn mirror_bytes(node: &v1::NodeInfo) -> u64 {
    node.report.iter().flat_map(|report| &report.disks).map(|disks| disks.mirror_bytes).sum()
}

fn given_up_bytes(node: &v1::NodeInfo) -> u64 {
    node.report.iter().flat_map(|report| report.given_up).map(|kept| kept.chunk_bytes).sum()
}

/// What the nodes hold beyond the videos. Unknown while uploads write chunks that no video has yet.
fn surplus_bytes(status: &v1::StatusResponse) -> Option<u64> {
    let needed = status.physical_bytes + sum(status, given_up_bytes);
    let surplus = sum(status, |node| node.chunk_bytes).saturating_sub(needed);
    (status.open_sessions == 0).then_some(surplus)
}

fn tier_bytes(status: &v1::StatusResponse) -> u64 {
    status.tiers.iter().flat_map(|tier| tier.stored).map(|stored| stored.bytes).sum()
}

row! {
    /// The disk space of the library and its nodes.
    pub(super) struct SpaceRow(status: &v1::StatusResponse, space: v1::LibrarySpace) {
        uploaded_bytes: u64 = space.uploaded_bytes,
        stored_bytes: u64 = status.physical_bytes,
        original_bytes: u64 = space.original_bytes,
        track_bytes: u64 = status.logical_bytes.saturating_sub(space.original_bytes),
        redundancy_bytes: u64 =
            (status.physical_bytes + tier_bytes(status)).saturating_sub(status.logical_bytes),
        nodes: u64 = sum(status, |_| 1),
        chunk_bytes: u64 = sum(status, |node| node.chunk_bytes),
        metadata_bytes: u64 = sum(status, |node| node.metadata_bytes),
        reserve_bytes: u64 = sum(status, |node| node.reserve_bytes),
        available_bytes: u64 = sum_of_storage(status, |node| {
            if node.status() == NodeState::Down { 0 } else { node.disk_room_bytes.unwrap_or(0) }
        }),
        disk_bytes: u64 = sum_of_storage(status, |node| node.disk_total_bytes),
        trash_bytes: u64 = space.trash_bytes,
        trash_until: Option<Timestamp> = timestamp(space.trash_until_ms),
        /// Chunks of purged videos, and copies that have moved. Unknown while they cannot be told
        /// from the chunks of uploads or from `extra_bytes`.
        unneeded_bytes: Option<u64> = if space.is_unsettled { None } else { surplus_bytes(status) },
        reclaim_delay_ms: u64 = space.reclaim_delay_ms,
        /// About how much comes back when the originals that are still stored are derived.
        shrinkable_bytes: u64 = space.shrinkable_bytes,
        shrink_state: Option<&'static str> = shrink_state_name(space.shrink_state()),
        tier_bytes: u64 = tier_bytes(status),
        tiers: Vec<TierSpaceRow> = status.tiers.iter().map(TierSpaceRow::of).collect(),
        /// How many more storage nodes every video survives.
        survivable_losses: Option<u32> = status.survivable_losses,
        videos_at_risk: u64 = status.videos_at_risk,
        files_at_risk: u64 = status.files_at_risk,
        /// The second copies of mirrors, which `chunk_bytes` leaves out.
        mirror_bytes: u64 = sum(status, mirror_bytes),
        disk_survival: Option<String> = non_empty(&status.disk_survival),
        /// Chunks of histories that a recovery has given up. They stay until `vsctl disk release`.
        given_up_bytes: u64 = sum(status, given_up_bytes),
        /// Chunks that no video lists, while a move or a job is unfinished, or a node cannot delete.
        extra_bytes: u64 = if space.is_unsettled { surplus_bytes(status).unwrap_or(0) } else { 0 },
        /// How much more video fits, with the copies that a new one gets.
        room_bytes: Option<u64> = space.room_bytes,
    }
}

/// `None` for a server that does not shrink.
fn shrink_state_name(state: ShrinkState) -> Option<&'static str> {
    match state {
        ShrinkState::Unspecified => None,
        ShrinkState::Running => Some("on"),
        ShrinkState::Paused => Some("paused"),
        ShrinkState::Off => Some("off"),
    }
}

static SPACE: Schema = Schema { id: "available_bytes", keys: keys::<SpaceRow>, columns: &[] };

/// Runs `vsctl df`.
pub(crate) async fn run(app: &App) -> anyhow::Result<Exit> {
    SPACE.check(&app.style)?;
    let status = app.status().await?;
    app.print_staleness(status.age_ms);
    let row = SpaceRow::new(&status, status.space.unwrap_or_default());
    output::item(&app.style, &SPACE, &row, |row, style| space_lines(row, style).join("\n") + "\n")?;
    Ok(Exit::Ok)
}

/// When unneeded chunks are deleted. They wait for `drop.delay`, and before that possibly for an
/// earlier wait to end.
pub(super) fn reclaim_time(delay_ms: u64) -> String {
    let delay = Duration::from_millis(delay_ms);
    format!("in {}", duration_range_in_words(delay, delay * 2))
}

fn tier_line(tier: &Value, style: &Style) -> String {
    let size = |key| human::bytes(style, number(tier, key));
    let objects = number(tier, "objects");
    let name = sanitize(tier["name"].as_str().unwrap_or_default());
    let mut stored =
        format!("tier      {} in {name}, as {}", size("bytes"), counted(objects, "object"));
    if tier["keeps_versions"] == true {
        stored += ", plus old versions kept by the bucket";
    }

    match number(tier, "get_requests") {
        0 => format!("{stored}; a full read takes {}", counted(objects, "request")),
        gets => format!(
            "{stored}; moving {} in and {} out takes {}",
            size("arriving_bytes"),
            size("leaving_bytes"),
            requests(number(tier, "put_requests"), gets)
        ),
    }
}

/// The loss of which disks or of how many nodes the videos survive, if the row says so.
pub(super) fn survival_line(row: &Value) -> Option<String> {
    let at_risk = vs_json::cluster::videos_and_files(
        number(row, "videos_at_risk"),
        number(row, "files_at_risk"),
    );
    if let Some(sentence) = row["disk_survival"].as_str()
        && at_risk.is_none()
    {
        return Some(format!("safety    {}", sanitize(sentence)));
    }
    let losses = row["survivable_losses"].as_u64()?;
    Some(format!("safety    {}", survival(losses, at_risk)))
}

/// The text of a [`SpaceRow`] for people.
pub(super) fn space_lines(row: &Value, style: &Style) -> Vec<String> {
    let size = |key| human::bytes(style, number(row, key));
    let mut stored = format!(
        "stored    {} = {} playable tracks + {} for originals",
        size("stored_bytes"),
        size("track_bytes"),
        size("original_bytes")
    );
    if number(row, "redundancy_bytes") > 0 {
        stored += &format!(" + {} copies and parity", size("redundancy_bytes"));
    }
    if number(row, "tier_bytes") > 0 {
        stored += &format!(" - {} in tiers", size("tier_bytes"));
    }
    // In a small cluster, say so if each node holds a copy of everything.
    if let Ok(nodes @ 1..REPLICAS) = usize::try_from(number(row, "nodes"))
        && number(row, "mirror_bytes") == 0
        && number(row, "stored_bytes")
            == number(row, "nodes") * (number(row, "original_bytes") + number(row, "track_bytes"))
    {
        stored += &format!(" · {}", copies_on_nodes(nodes));
    }

    let parts = ["chunk_bytes", "mirror_bytes", "metadata_bytes", "reserve_bytes"];
    let used = human::bytes(style, parts.iter().map(|key| number(row, key)).sum());
    let [chunks, mirror, metadata, reserves] = parts.map(size);
    let mirror =
        if number(row, "mirror_bytes") > 0 { format!(" + {mirror} mirror") } else { String::new() };
    let mut lines = vec![
        format!("uploaded  {}", size("uploaded_bytes")),
        stored,
        format!(
            "on disk   {used} = {chunks} chunks{mirror} + {metadata} metadata + {reserves} reserves"
        ),
        match row["room_bytes"].as_u64() {
            Some(_) => format!(
                "free      {} more video fits, on {} of disks",
                size("room_bytes"),
                size("disk_bytes")
            ),
            None => format!(
                "free      {} for chunks, of {} total",
                size("available_bytes"),
                size("disk_bytes")
            ),
        },
    ];

    lines.extend(survival_line(row));
    lines.extend(row["tiers"].as_array().into_iter().flatten().map(|tier| tier_line(tier, style)));
    if number(row, "trash_bytes") > 0 {
        let until = human::when_of(row, "trash_until", style);
        lines.push(format!("trash     {} will be freed {until}, or on purge", size("trash_bytes")));
    }
    if number(row, "shrinkable_bytes") > 0 {
        let when = match row["shrink_state"].as_str() {
            Some("paused") => "when the paused shrink job is resumed: `vsctl job ls`",
            Some("off") => "with `vsctl settings set originals.derive on`",
            _ => "as stored originals are shrunk: `vsctl job ls`",
        };
        lines.push(format!("pending   about {} will be freed {when}", size("shrinkable_bytes")));
    }
    if number(row, "given_up_bytes") > 0 {
        lines.push(format!(
            "given up  {} that a recovery has left out is kept until `vsctl disk release`",
            size("given_up_bytes")
        ));
    }
    if number(row, "extra_bytes") > 0 {
        lines.push(format!(
            "extra     {} may stay until all nodes are healthy, and all moves and jobs have ended",
            size("extra_bytes")
        ));
    }
    if number(row, "unneeded_bytes") > 0 {
        let when = reclaim_time(number(row, "reclaim_delay_ms"));
        lines.push(format!(
            "unneeded  {} of purged, moved or shrunk data will be freed {when}",
            size("unneeded_bytes")
        ));
    }
    lines
}
