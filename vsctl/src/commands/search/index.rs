//! `vsctl search-index …`.

use std::time::{Duration, Instant};

use clap::Subcommand;
use futures::future::join_all;
use vs_client::{connect::FailoverClient, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
    text::sanitize,
};
use vs_wire::v1::{self, IndexState};
use vsctl_base::calls::fetch_nodes;
use vsctl_terminal::{app::App, output};

use crate::tables::search::{INDEXES, IndexRow};

/// An outside engine refuses requests for a moment while it starts the shards of an index.
const ENGINE_FAILURE_TIMEOUT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(300);
/// A node may itself wait for an engine that is away.
const NODE_TIMEOUT: Duration = Duration::from_secs(8);

/// Inspect or rebuild the search index
#[derive(Debug, Subcommand)]
#[command(after_help = "Examples:\n  vsctl search-index status\n  vsctl search-index rebuild")]
pub(crate) enum IndexCommand {
    /// Show the search index of each node
    #[command(
        after_help = "Examples:\n  vsctl search-index status\n  vsctl search-index status -o json"
    )]
    Status,
    /// Rebuild the index; searches use the old one until then
    #[command(
        after_help = "Examples:\n  vsctl search-index rebuild\n  vsctl search-index rebuild --wait"
    )]
    Rebuild {
        /// Wait until all running nodes use the new index
        #[arg(long)]
        wait: bool,
    },
}

/// Runs a subcommand of `vsctl search-index`.
pub(crate) async fn run(command: IndexCommand, app: &App) -> anyhow::Result<Exit> {
    INDEXES.check(&app.style)?;
    if let IndexCommand::Rebuild { wait } = command {
        let request = v1::RebuildIndexRequest { dry_run: app.dry_run };
        let position = app.mutate(request, rpc!(search.rebuild_index)).await?.position;
        if wait && !app.dry_run {
            await_position(position, app).await?;
        }

        let done = if wait {
            "built the search index"
        } else {
            "building the search index\n  watch it: vsctl search-index status"
        };
        app.report_change("rebuild the search index", done);
        if app.style.is_for_people() {
            return Ok(Exit::Ok);
        }
    }

    let indexes = fetch_indexes(app).await?;
    output::list(&app.style, &INDEXES, &Vec::from_iter(indexes.iter().map(IndexRow::new)), None)?;
    if app.style.is_for_people() {
        for index in indexes.iter().filter(|index| !index.error.is_empty()) {
            app.ui.message(&sanitize(&format!("! {}: {}", NodeId(index.node), index.error)));
        }
    }
    Ok(Exit::Ok)
}

async fn await_position(position: u64, app: &App) -> Result<(), Failure> {
    let mut was_well_at = Instant::now();
    loop {
        let mut behind = fetch_indexes(app).await?;
        behind.retain(|index| index.state() != IndexState::Off && index.position < position);
        if behind.is_empty() {
            return Ok(());
        }

        match behind.iter().find(|index| index.state() == IndexState::Failing) {
            None => was_well_at = Instant::now(),
            Some(_) if was_well_at.elapsed() <= ENGINE_FAILURE_TIMEOUT => {}
            Some(index) => {
                let what = format!("{} cannot build the search index now", NodeId(index.node));
                return Err(Failure::new(ErrorCode::OtherServer, what)
                    .because(&index.error)
                    .hint("it will keep retrying: `vsctl search-index status`"));
            }
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Fetches the state of the search index from each node that is up.
async fn fetch_indexes(app: &App) -> Result<Vec<v1::SearchIndex>, Failure> {
    let ask = async |node: v1::NodeInfo| {
        let client = FailoverClient::new(app.connector(), vec![node.addr]);
        match client.query(NODE_TIMEOUT, v1::GetIndexRequest {}, rpc!(search.get_index)).await {
            Ok(answer) => Ok(answer.value),
            Err(failure) if failure.code.exit_status() == Exit::NotAllowed => Err(failure),
            Err(failure) => Ok(v1::SearchIndex {
                node: node.id,
                state: IndexState::Failing.into(),
                error: failure.to_string(),
                ..Default::default()
            }),
        }
    };
    let nodes = fetch_nodes(app).await?.into_iter().filter(|node| node.status().is_up());
    join_all(nodes.map(ask)).await.into_iter().collect()
}
