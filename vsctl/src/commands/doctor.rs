//! `vsctl doctor`: the checks of the cluster and of every node, each with its remedy.

use std::time::Duration;

use clap::Args;
use futures::future::join_all;
use vs_client::{
    cli::complete_hint,
    connect::{Client, channel::call},
    rpc,
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    state::NodeState,
    text::sanitize,
    unit::duration_in_words,
};
use vs_json::values::{node_name, non_empty};
use vs_wire::{CheckStatus, v1};
use vsctl_base::{calls::fetch_nodes, clock::now_ms};
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys, row},
        table::paint,
    },
};

use super::node::find::{NodeArgs, NodeConnection, PING_TIMEOUT};

const AFTER_HELP: &str = "\
Examples:
  vsctl doctor
  vsctl doctor --fix -o wide

Exits 1 when a check fails. A check that could not be made is `unknown`.
-o wide also lists those that pass.";

/// Nothing stored depends on clocks, but tokens and links expire by them.
const CLOCK_WARN_MS: u64 = 5_000;
const CLOCK_FAIL_MS: u64 = 600_000;
const NODE_TIMEOUT: Duration = Duration::from_secs(25);
/// How long a node that sends heartbeats may take to accept a connection. It may be busy.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// Check cluster, nodes and disks, and suggest fixes
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct DoctorArgs {
    /// Resume paused work, start overdue scrubs, make secret files private
    #[arg(long)]
    fix: bool,
}

row! {
    struct CheckRow(check: v1::Check, node: Option<u64>) {
        check: String = check.name,
        status: String = if check.is_unknown { CheckStatus::Unknown.as_str().to_owned() } else { check.status },
        detail: String = check.detail,
        remedy: Option<String> = non_empty(&check.remedy),
        node: Option<String> = node.map(node_name),
    }
}

impl CheckRow {
    fn status(&self) -> CheckStatus {
        CheckStatus::from_name(&self.status)
    }
}

static CHECKS: Schema = Schema {
    id: "check",
    keys: keys::<CheckRow>,
    columns: &[
        Column::text("status", "STATUS"),
        Column::text("node", "NODE"),
        Column::text("check", "CHECK"),
        Column::text("detail", "DETAIL").elastic(),
        Column::text("remedy", "REMEDY").elastic(),
    ],
};

/// Runs the checks of the cluster, then those of all nodes at once.
pub(crate) async fn run(DoctorArgs { fix }: DoctorArgs, app: &App) -> anyhow::Result<Exit> {
    CHECKS.check(&app.style)?;

    let request = v1::CheckRequest { fix: fix && !app.dry_run };
    let cluster_checks = app.query(request, rpc!(operations.check_cluster)).await?.items;
    let mut rows: Vec<_> =
        cluster_checks.into_iter().map(|check| CheckRow::new(check, None)).collect();

    let nodes = fetch_nodes(app).await?;
    // This connection is only a fallback for a node whose advertised address cannot be reached.
    let answering = NodeConnection::open(&NodeArgs { node: None }, app).await.ok();
    let each = nodes.iter().filter(|node| !node.is_removed()).map(async |node| {
        let checks = check_node(node, answering.as_ref(), request, app)
            .await
            .unwrap_or_else(|failure| vec![not_checked(node, &failure)]);
        checks.into_iter().map(|check| CheckRow::new(check, Some(node.id)))
    });
    rows.extend(join_all(each).await.into_iter().flatten());

    if app.style.is_plain() {
        output::write_sentences(&app.style, &render_text(&rows, app))?;
    } else {
        output::list(&app.style, &CHECKS, &rows, None)?;
    }
    Ok(if rows.iter().any(|row| row.status() == CheckStatus::Failed) {
        Exit::Failed
    } else {
        Exit::Ok
    })
}

fn finding(name: &str, status: CheckStatus, detail: String, remedy: &str) -> v1::Check {
    let remedy = if status == CheckStatus::Ok { "" } else { remedy };
    v1::Check {
        name: name.to_owned(),
        status: status.as_str().to_owned(),
        detail,
        remedy: remedy.to_owned(),
        is_unknown: false,
    }
}

/// Connects to a node, and returns the result of the check `reachable` too. `answering` is the node
/// at the endpoint of this command.
async fn connect(
    node: &v1::NodeInfo,
    answering: Option<&NodeConnection>,
    app: &App,
) -> Result<(Client, v1::Check), Failure> {
    let deadline = if is_running(node) { CONNECT_TIMEOUT } else { PING_TIMEOUT };
    let connected =
        Client::connect(app.connector(), std::slice::from_ref(&node.addr), deadline).await;
    match (connected, answering.filter(|answering| answering.node.0 == node.id)) {
        (Ok(client), _) => Ok((
            client,
            finding("reachable", CheckStatus::Ok, format!("reachable at {}", node.addr), ""),
        )),
        (Err(_), Some(NodeConnection { client, .. })) => {
            let detail = format!(
                "reachable at {}, but its node.advertise address {} is unreachable from here",
                client.addr(),
                node.addr
            );
            let remedy = "browsers are not affected; vsplay and `vsctl download` need that address, so \
                          enable hairpin NAT on the router";
            Ok((client.clone(), finding("reachable", CheckStatus::Warning, detail, remedy)))
        }
        (Err(failure), None) => Err(failure),
    }
}

async fn check_node(
    node: &v1::NodeInfo,
    answering: Option<&NodeConnection>,
    request: v1::CheckRequest,
    app: &App,
) -> Result<Vec<v1::Check>, Failure> {
    let (client, reachable) = connect(node, answering, app).await?;
    let answer = call(NODE_TIMEOUT, client.operations().check_node(request)).await?;

    let off_ms = now_ms().abs_diff(answer.now_ms);
    let status = match off_ms {
        CLOCK_FAIL_MS.. => CheckStatus::Failed,
        CLOCK_WARN_MS.. => CheckStatus::Warning,
        _ => CheckStatus::Ok,
    };
    let off = duration_in_words(Duration::from_millis(off_ms));
    let clock = finding(
        "clock",
        status,
        format!("differs from this machine's clock by {off}"),
        "run `timedatectl set-ntp true` on both machines",
    );
    Ok([reachable, clock].into_iter().chain(answer.items).collect())
}

/// Whether the cluster has lately heard from a node.
fn is_running(node: &v1::NodeInfo) -> bool {
    node.status().is_up() || node.status() == NodeState::Suspect
}

/// Returns the check `reachable` of a node whose own checks have not arrived.
fn not_checked(node: &v1::NodeInfo, failure: &Failure) -> v1::Check {
    let detail = format!("{}: {}", node.addr, failure.what);
    if failure.code == ErrorCode::Timeout && is_running(node) {
        let detail = format!("the node is running, but was not checked: {detail}");
        let remedy = "it may be busy: check its load, and run `vsctl doctor` again";
        return finding("reachable", CheckStatus::Warning, detail, remedy);
    }

    let remedy = if node.status().is_up() {
        "the cluster sees the node as up: check its load, and that this machine and players can \
         reach its node.advertise address"
    } else {
        "start the node; players must also be able to reach its node.advertise address"
    };
    finding("reachable", CheckStatus::Failed, detail, remedy)
}

/// A check that passes is listed only if `--fix` has changed something, or if it tells the address
/// for apps.
fn is_listed(row: &CheckRow) -> bool {
    row.status() != CheckStatus::Ok || row.detail.starts_with("fixed:") || row.check == "apps"
}

fn render_text(rows: &[CheckRow], app: &App) -> String {
    let mut text = String::new();
    for status in [CheckStatus::Failed, CheckStatus::Warning, CheckStatus::Unknown, CheckStatus::Ok]
    {
        for row in rows.iter().filter(|row| row.status() == status && is_listed(row)) {
            let place = format!("{} {}", row.node.as_deref().unwrap_or("cluster"), row.check);
            text += &format!(
                "{}{}{place}: {}\n",
                paint(&app.style, status.as_str(), false),
                " ".repeat(9 - status.as_str().len()),
                sanitize(&row.detail)
            );
            if let Some(remedy) = &row.remedy {
                text += &format!("{:9}→ {}\n", "", sanitize(&complete_hint(remedy)));
            }
        }
    }

    let count = |status: CheckStatus| rows.iter().filter(|row| row.status() == status).count();
    text + &format!(
        "{} checks: {} ok, {} unknown, {} with a warning, {} failed\n",
        rows.len(),
        count(CheckStatus::Ok),
        count(CheckStatus::Unknown),
        count(CheckStatus::Warning),
        count(CheckStatus::Failed)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check_of(state: &str, code: ErrorCode) -> v1::Check {
        let node = v1::NodeInfo { state: state.to_owned(), ..Default::default() };
        not_checked(&node, &Failure::new(code, "no response"))
    }

    #[test]
    fn a_running_node_that_times_out_is_busy() {
        let check = check_of("up", ErrorCode::Timeout);
        assert!(check.status == "warning" && check.remedy.contains("busy"), "{check:?}");
    }

    #[test]
    fn only_a_node_that_is_not_up_has_to_be_started() {
        let down = check_of("down", ErrorCode::Timeout);
        assert!(down.status == "failed" && down.remedy.starts_with("start the node"), "{down:?}");

        let up = check_of("up", ErrorCode::Unreachable);
        assert!(up.status == "failed" && !up.remedy.contains("start"), "{up:?}");
    }
}
