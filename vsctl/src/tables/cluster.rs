//! Raft members, and their responses to snapshots, comparisons and leadership transfers.

use serde_json::Value;
use vs_client::cli::OutputFormat;
use vs_json::{
    cluster::{ClusterRow, MemberRow},
    values::{node_name, non_empty},
};
use vs_wire::{MemberStatus, v1};
use vsctl_terminal::output::{
    human::{self, comma_separated, text},
    schema::{Column, Schema, keys, row},
    style::Style,
};

/// Digits of a digest in a table: enough to see that two differ.
const SHORT_DIGEST_CHARS: usize = 12;

pub(crate) static CLUSTER: Schema = Schema { id: "leader", keys: keys::<ClusterRow>, columns: &[] };

pub(crate) static MEMBERS: Schema = Schema {
    id: "id",
    keys: keys::<MemberRow>,
    columns: &[
        Column::text("id", "NODE"),
        Column::text("addr", "ADDR").wide(),
        Column::custom("state", "STATE", |member, _| text(member, "state").to_uppercase())
            .essential(),
        Column::custom("term", "TERM", |member, style| show_if_up(member, "term", style)),
        Column::custom("last", "LAST", |member, style| show_if_up(member, "last", style)).minor(),
        Column::custom("commit", "COMMIT", |member, style| show_if_up(member, "commit", style)),
        Column::custom("applied", "APPLIED", |member, style| show_if_up(member, "applied", style))
            .minor(),
        Column::custom("match", "MATCH", |member, style| show_replication(member, "match", style))
            .minor(),
        Column::custom("lag", "LAG", |member, style| show_replication(member, "lag", style)),
        Column::custom("heartbeat_ms", "HEARTBEAT", show_heartbeat),
    ],
};

/// Shows a figure of a member's log, which is unknown while the member does not answer.
fn show_if_up(member: &Value, key: &str, style: &Style) -> String {
    if !style.is_on_screen() || MemberStatus::from_name(&text(member, "state")).is_up() {
        text(member, key)
    } else {
        human::NOTHING.to_owned()
    }
}

/// Shows a figure that only a member with a leader has.
fn show_replication(member: &Value, key: &str, style: &Style) -> String {
    if style.is_on_screen() && member["state"] == MemberStatus::Candidate.as_str() {
        human::NOTHING.to_owned()
    } else {
        show_if_up(member, key, style)
    }
}

fn show_heartbeat(member: &Value, style: &Style) -> String {
    match member["heartbeat_ms"].as_u64() {
        None => human::NOTHING.to_owned(),
        Some(ms) if ms < 10_000 || !style.is_on_screen() => format!("{ms} ms"),
        Some(ms) => format!("{} ago", human::length(ms)),
    }
}

row! {
    /// A member, and what the cluster knows of it as a node.
    pub(crate) struct MembershipRow(member: &v1::Member, node: Option<&v1::NodeInfo>) {
        id: String = node_name(member.id),
        addr: String = member.addr.clone(),
        voter: bool = member.voter,
        state: String = member.state.clone(),
        roles: Option<Vec<String>> = node.map(|node| node.roles.clone()),
        zone: Option<String> = node.map(|node| node.zone.clone()),
    }
}

pub(crate) static MEMBERSHIPS: Schema = Schema {
    id: "id",
    keys: keys::<MembershipRow>,
    columns: &[
        Column::text("id", "NODE"),
        Column::text("addr", "ADDR"),
        Column::custom("voter", "RAFT ROLE", show_raft_role),
        Column::text("state", "STATE").essential(),
        Column::custom("roles", "ROLES", |member, _| comma_separated(member, "roles")).minor(),
        Column::text("zone", "ZONE"),
    ],
};

fn show_raft_role(member: &Value, _: &Style) -> String {
    if member["voter"] == true { "voter" } else { "learner" }.to_owned()
}

row! {
    /// The snapshot that one node took, or why it took none.
    pub(crate) struct SnapshotRow(taken: &v1::TakenSnapshot) {
        node: String = node_name(taken.node),
        index: Option<u64> = taken.why.is_empty().then_some(taken.index),
        bytes: Option<u64> = taken.why.is_empty().then_some(taken.bytes),
        why: Option<String> = non_empty(&taken.why),
    }
}

pub(crate) static SNAPSHOTS: Schema = Schema {
    id: "node",
    keys: keys::<SnapshotRow>,
    columns: &[
        Column::text("node", "NODE"),
        Column::number("index", "INDEX"),
        Column::bytes("bytes", "SIZE"),
        Column::text("why", "ERROR").essential().elastic(),
    ],
};

row! {
    /// The metadata of one node, compared with the leader's.
    pub(crate) struct ReplicaRow(replica: &v1::Replica) {
        node: String = node_name(replica.node),
        same: Option<bool> = replica.same,
        records: Option<u64> = replica.same.map(|_| replica.records),
        chain: Option<String> = digest(&replica.chain),
        state: Option<String> = digest(&replica.state),
        why: Option<String> = non_empty(&replica.why),
    }
}

fn digest(bytes: &[u8]) -> Option<String> {
    non_empty(&base16ct::lower::encode_string(bytes))
}

pub(crate) static REPLICAS: Schema = Schema {
    id: "node",
    keys: keys::<ReplicaRow>,
    columns: &[
        Column::text("node", "NODE"),
        Column::custom("same", "SAME", show_same),
        Column::number("records", "RECORDS"),
        Column::custom("chain", "CHAIN", |replica, style| show_digest(replica, "chain", style)),
        Column::custom("state", "STATE", |replica, style| show_digest(replica, "state", style))
            .essential(),
        Column::text("why", "ERROR").essential().elastic(),
    ],
};

fn show_same(replica: &Value, _: &Style) -> String {
    replica["same"]
        .as_bool()
        .map_or(human::NOTHING, |same| if same { "yes" } else { "NO" })
        .to_owned()
}

fn show_digest(replica: &Value, key: &str, style: &Style) -> String {
    let digest = text(replica, key);
    if style.format == OutputFormat::Wide {
        digest
    } else {
        digest.chars().take(SHORT_DIGEST_CHARS).collect()
    }
}

row! {
    /// The result of a transfer of leadership.
    pub(crate) struct TransferRow(answer: &v1::TransferLeadershipResponse) {
        /// None when there was no leader.
        from: Option<String> = (answer.from > 0).then(|| node_name(answer.from)),
        to: String = node_name(answer.to),
        term: u64 = answer.term,
        took_ms: u64 = answer.took_ms,
    }
}

pub(crate) static TRANSFERS: Schema = Schema { id: "to", keys: keys::<TransferRow>, columns: &[] };
