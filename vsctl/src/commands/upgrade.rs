//! `vsctl cluster upgrade …`: how far an upgrade is, and whether nodes can still go back to the
//! previous release.

use clap::Subcommand;
use serde_json::{Map, Value};
use vs_client::rpc;
use vs_core::error::{ErrorCode, Exit, Failure};
use vs_json::values::{Timestamp, node_name, timestamp};
use vs_wire::v1;
use vsctl_base::calls::fetch_upgrade;
use vsctl_terminal::{
    app::App,
    output::{
        self, human,
        schema::{Schema, keys, row},
        style::Style,
    },
};

/// Show the status of an upgrade, or finish it
#[derive(Debug, Subcommand)]
#[command(after_help = "Examples:\n  vsctl cluster upgrade status\n  vsctl cluster upgrade finish")]
pub(crate) enum UpgradeCommand {
    /// Show versions and how long a rollback is possible
    #[command(after_help = "Examples:\n  vsctl cluster upgrade status\n  vsctl cluster upgrade \
                            status -o json")]
    Status,
    /// Raise the cluster version now; asks first
    #[command(after_help = "Examples:\n  vsctl cluster upgrade finish\n  vsctl cluster upgrade \
                            finish --yes")]
    Finish,
}

row! {
    struct UpgradeRow(status: &v1::UpgradeStatus) {
        cluster_version: u32 = status.cluster_version,
        newest_version: u32 = newest(status),
        nodes: Map<String, Value> = nodes(status),
        can_go_back: bool = status.cluster_version < newest(status),
        raised_at: Option<Timestamp> = timestamp(status.raised_at_ms),
        /// The nodes that have an older vsd and are down.
        skippable_nodes: Vec<String> = skippable_nodes(status),
    }
}

static UPGRADE: Schema = Schema { id: "cluster_version", keys: keys::<UpgradeRow>, columns: &[] };

fn newest(status: &v1::UpgradeStatus) -> u32 {
    status.node_versions.values().copied().max().unwrap_or(0)
}

fn nodes(status: &v1::UpgradeStatus) -> Map<String, Value> {
    let sorted = std::collections::BTreeMap::from_iter(&status.node_versions);
    sorted.into_iter().map(|(node, version)| (node_name(*node), (*version).into())).collect()
}

fn skippable_nodes(status: &v1::UpgradeStatus) -> Vec<String> {
    status.skippable_nodes.iter().copied().map(node_name).collect()
}

/// Runs a subcommand of `vsctl cluster upgrade`.
pub(crate) async fn run(command: UpgradeCommand, app: &App) -> anyhow::Result<Exit> {
    UPGRADE.check(&app.style)?;
    let mut status = fetch_upgrade(app).await?;

    if matches!(command, UpgradeCommand::Finish) && status.cluster_version < newest(&status) {
        let change = describe_finish(&status);
        if app.dry_run {
            app.ui.plan(&format!("plan: {change}"));
        } else {
            app.ui.confirm(&format!("{change}?")).await?;
            let request = v1::FinishUpgradeRequest { skipped_nodes: status.skippable_nodes };
            status = app.query(request, rpc!(operations.finish_upgrade)).await?;
            check_raised(&status)?;
        }
    }

    let row = UpgradeRow::new(&status);
    output::item(&app.style, &UPGRADE, &row, |_, style| {
        render_text(&row, status.raised_at_ms, style)
    })
    .map(|()| Exit::Ok)
}

/// A node that is not upgraded yet finds nothing to raise, and reports no error.
fn check_raised(status: &v1::UpgradeStatus) -> Result<(), Failure> {
    if status.cluster_version >= newest(status) {
        return Ok(());
    }
    Err(Failure::new(ErrorCode::Conflict, "the cluster version was not raised")
        .because("the node that has answered runs an older vsd")
        .hint("upgrade vsd on all nodes, then run this again"))
}

/// What `finish` does, as the words of its question.
fn describe_finish(status: &v1::UpgradeStatus) -> String {
    let change = format!(
        "raise the cluster version to {}, which prevents rollback to the previous release",
        newest(status)
    );
    if status.skippable_nodes.is_empty() {
        return change;
    }
    format!("{change} and locks out {} (down) until upgraded", skippable_nodes(status).join(", "))
}

fn render_text(row: &UpgradeRow, raised_at_ms: Option<u64>, style: &Style) -> String {
    let nodes: Vec<_> =
        row.nodes.iter().map(|(node, version)| format!("{node} {version}")).collect();
    let older: Vec<_> = row
        .nodes
        .iter()
        .filter(|(_, version)| **version != row.newest_version)
        .map(|(node, _)| node.as_str())
        .collect();

    let next = match raised_at_ms {
        Some(at_ms) => {
            format!(
                "the cluster version will be raised {}, or with `vsctl cluster upgrade finish`",
                human::when(style, at_ms)
            )
        }
        None if older.is_empty() => "nothing: the upgrade is complete".to_owned(),
        None if row.can_go_back && older == row.skippable_nodes => format!(
            "upgrade {} (down), or run `vsctl cluster upgrade finish` to go on anyway",
            older.join(" ")
        ),
        None if !row.can_go_back => {
            format!("upgrade or remove {}, which cannot start otherwise", older.join(" "))
        }
        None => format!("upgrade {}, one at a time", older.join(" ")),
    };
    let back = if row.can_go_back {
        "possible until the cluster version is raised"
    } else {
        "only by the snapshot from before an upgrade, which is kept for a week"
    };

    format!(
        "cluster version  {}\nnodes can run    {}\nrollback         {back}\nnext             \
         {next}\n",
        row.cluster_version,
        nodes.join(" · ")
    )
}
