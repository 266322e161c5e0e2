//! `vsctl cluster …`: the Raft group of the metadata.

use std::{
    io::{self, IsTerminal},
    ops::ControlFlow,
    path::PathBuf,
    time::Duration,
};

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use vs_client::{connect::follow::watch_cluster, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
    text::sanitize,
    unit::{duration_in_words, format_hms},
};
use vs_json::{
    cluster::{ClusterRow, MemberRow, fault_tolerance},
    values::{Timestamp, node_name},
};
use vs_wire::v1;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::timestamp,
        schema::{Schema, keys, row},
        style::{CLEAR, Style},
    },
};

use super::{access::secure, backup::snapshot, explain, last_known::or_last_known, upgrade};
use crate::{
    completion,
    tables::cluster::{
        CLUSTER, MEMBERS, MEMBERSHIPS, MembershipRow, REPLICAS, ReplicaRow, SNAPSHOTS, SnapshotRow,
        TRANSFERS, TransferRow,
    },
};

const AFTER_HELP: &str = "\
Examples:
  vsctl cluster status
  vsctl cluster watch -o jsonl";
const STATUS_AFTER_HELP: &str = "\
Examples:
  vsctl cluster status
  vsctl cluster status --stale -o json

Without a quorum only --stale works; it shows the node's last known state.";
const WATCH_AFTER_HELP: &str = "\
Examples:
  vsctl cluster watch
  vsctl cluster watch -o jsonl | jq .leader

Switches to another endpoint when the current one fails.";
const MEMBERS_AFTER_HELP: &str = "\
Examples:
  vsctl cluster members
  vsctl cluster members -o json";
const TRANSFER_AFTER_HELP: &str = "\
Examples:
  vsctl cluster transfer n2
  vsctl cluster transfer --dry-run

In a two-node cluster only one node votes. Specify the other to move the vote.";
const ACCEPT_SIZE_AFTER_HELP: &str = "\
Examples:
  vsctl cluster accept-size --dry-run
  vsctl cluster accept-size --yes

Clears the alarm that remains after `vsctl node rm --lost`. No replicas are
deleted, and redundancy is restored when you add a node.";
const SNAPSHOT_AFTER_HELP: &str = "\
Examples:
  vsctl cluster snapshot
  vsctl cluster snapshot n2 -o json
  vsctl cluster snapshot --save /backup/v.snapshot

Exits 9 when a node failed to take a snapshot.";
const VERIFY_AFTER_HELP: &str = "\
Examples:
  vsctl cluster verify
  vsctl cluster verify -o wide

Exits 8 when a node differs from the leader, 9 when some did not respond.";

/// Either side may be the one with the newer videos, so the hint retires neither.
const DIVERGED_HINT: &str = "do not remove any node yet; to keep the videos from both sides, follow \"Two \
                             histories\" in the guide's operate/disaster-recovery.md";

/// Older states are shown with their age. Nodes hear from the leader once a second.
const STALE_AFTER_MS: u64 = 2_500;

/// Show Raft members, transfer leadership, take snapshots
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum ClusterCommand {
    #[command(aliases = ["show", "get", "describe"])]
    Status(StatusArgs),
    Watch(WatchArgs),
    #[command(aliases = ["ls", "list"])]
    Members(MembersArgs),
    Transfer(TransferArgs),
    Snapshot(SnapshotArgs),
    Verify(VerifyArgs),
    AcceptSize(AcceptSizeArgs),
    Explain(explain::ExplainArgs),
    Secure(secure::SecureArgs),
    #[command(subcommand)]
    Upgrade(upgrade::UpgradeCommand),
}

/// Show the leader and every member's log position
#[derive(Args, Debug)]
#[command(after_help = STATUS_AFTER_HELP)]
pub(crate) struct StatusArgs {}

/// Watch the members until interrupted
#[derive(Args, Debug)]
#[command(after_help = WATCH_AFTER_HELP)]
pub(crate) struct WatchArgs {}

/// List the voters and learners
#[derive(Args, Debug)]
#[command(after_help = MEMBERS_AFTER_HELP)]
pub(crate) struct MembersArgs {}

/// Accept a smaller cluster after node loss; asks first
#[derive(Args, Debug)]
#[command(after_help = ACCEPT_SIZE_AFTER_HELP)]
pub(crate) struct AcceptSizeArgs {}

/// Transfer leadership, or the only vote, to another node
#[derive(Args, Debug)]
#[command(after_help = TRANSFER_AFTER_HELP)]
pub(crate) struct TransferArgs {
    /// The new leader [default: the most up-to-date voter]
    #[arg(value_name = "NODE", add = ArgValueCompleter::new(completion::nodes))]
    node: Option<NodeId>,
}

/// Take a metadata snapshot on one or all members
#[derive(Args, Debug)]
#[command(after_help = SNAPSHOT_AFTER_HELP)]
pub(crate) struct SnapshotArgs {
    /// The member [default: all reachable members]
    #[arg(value_name = "NODE", add = ArgValueCompleter::new(completion::nodes))]
    node: Option<NodeId>,
    /// Save a snapshot to a new file, for `vsd snapshot load`
    #[arg(long, value_name = "FILE")]
    pub(crate) save: Option<PathBuf>,
}

/// Compare the metadata of all members at the same log index
#[derive(Args, Debug)]
#[command(after_help = VERIFY_AFTER_HELP)]
pub(crate) struct VerifyArgs {}

/// Runs a subcommand of `vsctl cluster`.
pub(crate) async fn run(command: ClusterCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        ClusterCommand::Status(StatusArgs {}) => {
            or_last_known(app, async |consistency| show(consistency, app).await).await
        }
        ClusterCommand::Watch(WatchArgs {}) => watch(app).await,
        ClusterCommand::Explain(args) => explain::run(args, app).await,
        ClusterCommand::Members(MembersArgs {}) => members(app).await,
        ClusterCommand::Transfer(args) => transfer(args, app).await,
        ClusterCommand::Snapshot(SnapshotArgs { node, save: Some(file) }) => {
            snapshot::save(node, &file, app).await
        }
        ClusterCommand::Snapshot(args) => snapshot(args, app).await,
        ClusterCommand::Verify(VerifyArgs {}) => verify(app).await,
        ClusterCommand::AcceptSize(AcceptSizeArgs {}) => accept_size(app).await,
        ClusterCommand::Secure(args) => secure::run(args, app).await,
        ClusterCommand::Upgrade(command) => upgrade::run(command, app).await,
    }
}

async fn show(consistency: i32, app: &App) -> anyhow::Result<()> {
    CLUSTER.check(&app.style)?;
    let answer = app.status_with(consistency).await?;
    app.print_staleness(answer.age_ms);
    let state = answer.cluster.unwrap_or_default();
    output::item(&app.style, &CLUSTER, &ClusterRow::new(&state), |_, style| {
        render_text(&state, style)
    })
}

fn render_text(state: &v1::ClusterState, style: &Style) -> String {
    let rows: Vec<_> =
        state.members.iter().map(|member| MemberRow::new(member, state.leader)).collect();
    output::table(style, &MEMBERS, &rows) + &footer(state) + "\n"
}

fn footer(state: &v1::ClusterState) -> String {
    let mut words = match state.leader {
        Some(_) => vec![format!("voters {}", state.voters), format!("quorum {}", state.quorum)],
        None => vec!["no leader".to_owned(), state.quorum_summary()],
    };
    words.push(fault_tolerance(state));
    if let Some(ago_ms) = state.last_election_ms {
        words.push(format!("last election {} ago", format_hms(Duration::from_millis(ago_ms))));
    }
    if let Some(age_ms) = state.age_ms.filter(|age_ms| *age_ms > STALE_AFTER_MS) {
        words.push(format!("as of {} ago", duration_in_words(Duration::from_millis(age_ms))));
    }
    words.join(" · ")
}

async fn watch(app: &App) -> anyhow::Result<Exit> {
    CLUSTER_WATCH.check(&app.style)?;
    let is_table = app.style.is_for_people() && app.style.columns.is_empty();
    let redraw = is_table && io::stdout().is_terminal();

    let mut has_state = false;
    let mut result = Ok(());
    let mut attempts_left = app.cluster().endpoints().len();
    watch_cluster(app.cluster(), |state| {
        let written = match state {
            Err(failure) => {
                attempts_left = attempts_left.saturating_sub(1);
                if !has_state && attempts_left == 0 {
                    // No endpoint has ever answered.
                    Err(failure.into())
                } else {
                    app.ui.message(&format!("{failure}; retrying"));
                    Ok(())
                }
            }
            Ok(state) if is_table => {
                let clear = if redraw { CLEAR } else { "" };
                let gap = if has_state && !redraw { "\n" } else { "" };
                has_state = true;
                output::write_sentences(
                    &app.style,
                    &format!("{clear}{gap}{}", render_text(&state, &app.style)),
                )
            }
            Ok(state) => {
                let headers = app.style.headers && !has_state;
                has_state = true;
                let style = Style { headers, ..app.style.clone() };
                output::item(&style, &CLUSTER_WATCH, &WatchRow::new(&state), |_, _| String::new())
            }
        };
        match written {
            Ok(()) => ControlFlow::Continue(()),
            Err(error) => {
                result = Err(error);
                ControlFlow::Break(())
            }
        }
    })
    .await;
    result.map(|()| Exit::Ok)
}

row! {
    /// A state of the cluster while it is watched.
    struct WatchRow(state: &v1::ClusterState) {
        #[serde(flatten)]
        cluster: ClusterRow = ClusterRow::new(state),
        at: Option<Timestamp> = timestamp(state.at_ms),
        age_ms: Option<u64> = state.age_ms,
        elections: u64 = state.elections,
        last_election_ms: Option<u64> = state.last_election_ms,
        epoch: u64 = state.epoch,
        nodes: Vec<NodeStateRow> = state.nodes.iter().map(NodeStateRow::new).collect(),
    }
}

row! {
    struct NodeStateRow(node: &v1::NodeInfo) {
        id: String = node_name(node.id),
        state: String = node.state.clone(),
    }
}

static CLUSTER_WATCH: Schema = Schema { id: "leader", keys: keys::<WatchRow>, columns: &[] };

async fn members(app: &App) -> anyhow::Result<Exit> {
    MEMBERSHIPS.check(&app.style)?;
    let answer = app.status().await?;
    app.print_staleness(answer.age_ms);

    let node = |id| answer.nodes.iter().find(|node| node.id == id);
    let members = answer.cluster.iter().flat_map(|cluster| &cluster.members);
    let rows: Vec<_> = members.map(|member| MembershipRow::new(member, node(member.id))).collect();
    output::list(&app.style, &MEMBERSHIPS, &rows, None)?;
    Ok(Exit::Ok)
}

async fn transfer(args: TransferArgs, app: &App) -> anyhow::Result<Exit> {
    TRANSFERS.check(&app.style)?;

    let request =
        v1::TransferLeadershipRequest { to: args.node.map(|node| node.0), dry_run: app.dry_run };
    let answer = app.mutate_long_running(request, rpc!(admin.transfer_leadership)).await?;

    let from = node_name(answer.from);
    let to = node_name(answer.to);
    let term = answer.term;
    output::item(&app.style, &TRANSFERS, &TransferRow::new(&answer), |_, _| {
        match (app.dry_run, answer.from == answer.to) {
            (_, true) => format!("{to} is already the leader, term {term}\n"),
            (true, false) if answer.from == 0 => {
                format!("plan: make {to} the leader; there is currently no leader\n")
            }
            (true, false) => format!("plan: transfer leadership from {from} to {to}\n"),
            (false, false) => format!(
                "✓ {to} is the leader, term {term}, {} ms without a leader\n",
                answer.took_ms
            ),
        }
    })?;
    Ok(Exit::Ok)
}

async fn accept_size(app: &App) -> anyhow::Result<Exit> {
    let call = rpc!(operations.accept_cluster_size);
    let plan = app.query(v1::AcceptClusterSizeRequest { dry_run: true }, call).await?;
    if !plan.changed {
        app.ui.message("nothing to accept: no alarm is caused by a removed node");
        return Ok(Exit::Ok);
    }

    let outlook = sanitize(&plan.outlook);
    if !app.dry_run {
        app.ui.confirm(&format!("{outlook}; accept?")).await?;
        app.query(v1::AcceptClusterSizeRequest { dry_run: false }, call).await?;
    }
    app.report_change(&format!("accept that {outlook}"), &format!("accepted: {outlook}"));
    Ok(Exit::Ok)
}

async fn snapshot(args: SnapshotArgs, app: &App) -> anyhow::Result<Exit> {
    SNAPSHOTS.check(&app.style)?;

    let request =
        v1::TakeSnapshotRequest { node: args.node.map(|node| node.0), dry_run: app.dry_run };
    let items = app.query_long_running(request, rpc!(admin.take_snapshot)).await?.items;

    let names = |failed: bool| {
        let nodes = items.iter().filter(move |taken| {
            let has_failed = !taken.why.is_empty();
            has_failed == failed
        });
        nodes.map(|taken| NodeId(taken.node).to_string()).collect::<Vec<_>>()
    };
    if app.dry_run {
        app.ui.plan(&format!("plan: take a snapshot on {}", names(false).join(" ")));
        return Ok(Exit::Ok);
    }

    let rows: Vec<_> = items.iter().map(SnapshotRow::new).collect();
    output::list(&app.style, &SNAPSHOTS, &rows, None)?;
    match names(true).as_slice() {
        [] => Ok(Exit::Ok),
        failed => Err(Failure::new(
            ErrorCode::Partial,
            format!("{} of {} nodes failed to take a snapshot", failed.len(), items.len()),
        )
        .because(failed.join(" "))
        .into()),
    }
}

async fn verify(app: &App) -> anyhow::Result<Exit> {
    REPLICAS.check(&app.style)?;

    let answer =
        app.query_long_running(v1::VerifyReplicasRequest {}, rpc!(admin.verify_replicas)).await?;
    let rows: Vec<_> = answer.items.iter().map(ReplicaRow::new).collect();
    output::list(&app.style, &REPLICAS, &rows, None)?;

    let names = |same: Option<bool>| {
        let nodes = answer.items.iter().filter(move |replica| replica.same == same);
        nodes.map(|replica| NodeId(replica.node).to_string()).collect::<Vec<_>>()
    };
    let same = names(Some(true));
    let different = names(Some(false));
    let unknown = names(None);
    let index = answer.index;
    if !different.is_empty() {
        let failure = Failure::new(
            ErrorCode::Integrity,
            format!("metadata on {} differs from the leader", different.join(" ")),
        );
        return Err(failure
            .because(format!("compared at index {index}"))
            .hint(DIVERGED_HINT)
            .into());
    }
    if !unknown.is_empty() {
        let failure =
            Failure::new(ErrorCode::Partial, format!("{} did not respond", unknown.join(" ")));
        return Err(failure
            .because(format!("metadata is identical on {} at index {index}", same.join(" ")))
            .into());
    }

    app.ui.message(&format!("✓ metadata is identical on {} at index {index}", same.join(" ")));
    Ok(Exit::Ok)
}

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;

    use super::*;
    use vsctl_terminal::testing::{assert_keys, test_style};

    fn member(id: u64, state: &str) -> v1::Member {
        let (match_, heartbeat_ms) =
            if state == "leader" { (0, Some(0)) } else { (18_432, Some(12)) };
        v1::Member {
            id,
            addr: format!("10.0.0.1{id}:7400"),
            state: state.to_owned(),
            term: 7,
            last: 18_432,
            commit: 18_432,
            applied: 18_432,
            r#match: match_,
            heartbeat_ms,
            voter: true,
            ..v1::Member::default()
        }
    }

    #[test]
    fn status_table_matches_the_spec() {
        let mut state = v1::ClusterState {
            leader: Some(1),
            term: 7,
            quorum: 2,
            voters: 3,
            members: vec![member(1, "leader"), member(2, "follower"), member(3, "follower")],
            last_election_ms: Some(8_049_000),
            ..v1::ClusterState::default()
        };
        let expected = "\
NODE  STATE     TERM  LAST   COMMIT  APPLIED  MATCH  LAG  HEARTBEAT
n1    LEADER    7     18432  18432   18432    –      0    –
n2    FOLLOWER  7     18432  18432   18432    18432  0    12 ms
n3    FOLLOWER  7     18432  18432   18432    18432  0    12 ms
voters 3 · quorum 2 · can lose 1 voter · last election 02:14:09 ago
";
        assert_eq!(render_text(&state, &test_style(OutputFormat::Table)), expected);
        state.members[2].state = "down".to_owned();
        assert_eq!(fault_tolerance(&state), "can lose 0 voters");
        state.members[0].state = "down".to_owned();
        (state.leader, state.last_election_ms, state.age_ms) = (None, None, Some(75_000));
        assert_eq!(
            footer(&state),
            "no leader · 1 of 3 up, need 2 · read-only until a leader is elected · as of 1 minute 15 seconds \
             ago"
        );
        let keys =
            "leader term quorum voters members at age_ms elections last_election_ms epoch nodes";
        assert_keys(&CLUSTER_WATCH, &WatchRow::new(&state), keys);
    }
}
