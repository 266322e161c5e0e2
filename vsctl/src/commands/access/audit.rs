//! `vsctl audit ls`: who changed what, and who was refused.

use std::time::Duration;

use clap::Subcommand;
use vs_client::{cli::flags::positive_duration, connect::Client, json::values::non_empty};
use vs_core::{error::Exit, limit::PAGE_ITEMS_MAX};
use vs_wire::v1;

use crate::{
    app::{App, millis},
    output,
    tables::access::{AUDIT, AuditRow},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl audit ls --user ana --since 7d
  vsctl audit ls --refused -o jsonl

Entries are kept for the setting audit.keep.";

/// Show who changed what, and who was refused
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum AuditCommand {
    /// List the audit log, newest first
    #[command(alias = "list", after_help = AFTER_HELP)]
    Ls {
        /// Only of this account
        #[arg(long, value_name = "NAME")]
        user: Option<String>,
        /// Only refused attempts
        #[arg(long)]
        refused: bool,
        /// Only of this time, as in 24h
        #[arg(long, value_name = "TIME", value_parser = positive_duration)]
        since: Option<Duration>,
        /// At most so many
        #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
        limit: Option<u32>,
        /// Go on where an earlier list ended
        #[arg(long, value_name = "TOKEN")]
        page_token: Option<String>,
    },
}

pub(crate) async fn run(
    AuditCommand::Ls { user, refused, since, limit, page_token }: AuditCommand,
    app: &App,
) -> anyhow::Result<Exit> {
    AUDIT.check(&app.style)?;
    let (who, since_ms) = (
        user.unwrap_or_default(),
        since.map_or(0, |since| app.style.now_ms.saturating_sub(millis(since))),
    );
    let (mut rows, mut left, mut next) =
        (Vec::new(), app.list_limit(limit), Some(page_token.unwrap_or_default()));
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
        let page = app
            .query("ListAudit", request, |client: Client, request| async move {
                client.access().list_audit(request).await
            })
            .await?;
        rows.extend(page.items.iter().map(AuditRow::new));
        next = non_empty(&page.next_page_token);
    }
    output::list(&app.style, &AUDIT, &rows, next.as_deref())?;
    app.print_next_page(next.as_deref());
    Ok(Exit::Ok)
}
