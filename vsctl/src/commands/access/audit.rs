//! `vsctl audit ls`: who changed what, and who was refused.

use std::time::Duration;

use clap::Subcommand;
use vs_client::{cli::flags::positive_duration, rpc};
use vs_core::{error::Exit, limit::PAGE_ITEMS_MAX, unit::millis};
use vs_json::values::non_empty;
use vs_wire::v1;
use vsctl_base::audit::AuditRow;
use vsctl_terminal::{app::App, output};

use crate::tables::access::AUDIT;

const AFTER_HELP: &str = "\
Examples:
  vsctl audit ls --user ana --since 7d
  vsctl audit ls --refused -o jsonl

The audit.keep setting controls how long entries are kept.";

/// Show who changed what, and who was denied
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum AuditCommand {
    /// List the audit log, newest first
    #[command(alias = "list", after_help = AFTER_HELP)]
    Ls {
        /// Only entries for this account
        #[arg(long, value_name = "NAME")]
        user: Option<String>,
        /// Only denied attempts
        #[arg(long)]
        refused: bool,
        /// Only entries newer than this, such as 24h
        #[arg(long, value_name = "TIME", value_parser = positive_duration)]
        since: Option<Duration>,
        /// Maximum number of entries
        #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
        limit: Option<u32>,
        /// Continue from a previous page
        #[arg(long, value_name = "TOKEN")]
        page_token: Option<String>,
    },
}

/// Runs `vsctl audit ls`.
pub(crate) async fn run(command: AuditCommand, app: &App) -> anyhow::Result<Exit> {
    let AuditCommand::Ls { user, refused, since, limit, page_token } = command;
    AUDIT.check(&app.style)?;
    let who = user.unwrap_or_default();
    let since_ms = since.map_or(0, |since| app.style.now_ms.saturating_sub(millis(since)));

    let mut rows = Vec::new();
    let mut left = app.list_limit(limit);
    // An empty token asks for the first page. After the last page there is no token.
    let mut next = Some(page_token.unwrap_or_default());
    while left > 0
        && let Some(page_token) = next
    {
        let request = v1::ListAuditRequest {
            limit: left.min(PAGE_ITEMS_MAX),
            page_token,
            who: who.clone(),
            refused,
            since_ms,
        };
        left -= request.limit;
        let page = app.query(request, rpc!(access.list_audit)).await?;
        rows.extend(page.items.iter().map(AuditRow::new));
        next = non_empty(&page.next_page_token);
    }

    output::list(&app.style, &AUDIT, &rows, next.as_deref())?;
    app.print_next_page(next.as_deref());
    Ok(Exit::Ok)
}
