//! `vsctl events`. With `--since` or `--type` it prints the event stream, and otherwise the last
//! lines of the older list.

use std::{collections::VecDeque, time::Duration};

use clap::Args;
use vs_client::rpc;
use vs_core::{
    error::{Exit, Failure},
    event_type::TypeFilter,
};
use vs_wire::v1;
use vsctl_terminal::{app::App, output};

use crate::{
    commands::logs::{self, TailArgs},
    tables::events::{EVENTS, EventRow},
};

const POLL_INTERVAL: Duration = Duration::from_millis(250);

const AFTER_HELP: &str = "\
Examples:
  vsctl events
  vsctl events --type video.ready,node --follow
  vsctl events --since 0 -o jsonl

With --since or --type it prints the event stream that sinks receive. --since
prints all later events, or only the first N with --limit.";

/// Show what has happened in the cluster
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct EventsArgs {
    /// Start after this event; 0 for all retained events
    #[arg(long, value_name = "ID")]
    since: Option<u64>,
    /// Only these types, such as video.ready or node.*
    #[arg(long = "type", value_name = "TYPE,…")]
    types: Vec<String>,
    #[command(flatten)]
    pub(crate) tail: TailArgs,
}

/// Runs `vsctl events`.
pub(crate) async fn run(args: EventsArgs, app: &App) -> anyhow::Result<Exit> {
    if args.since.is_none() && args.types.is_empty() {
        return logs::cluster_lines(&args.tail, app).await;
    }
    EVENTS.check(&app.style)?;
    args.tail.check_format(app)?;
    TypeFilter::parse(&args.types)?;

    let request = v1::ReadEventsRequest { after: args.since.unwrap_or(0), types: args.types };
    let mut reader = Reader { request, has_more: true, app };
    let limit = if args.tail.follow { None } else { args.tail.limit };
    let (first, next) = match (args.since, limit) {
        (None, _) => (reader.last(args.tail.first_lines() as usize).await?, None),
        (Some(_), Some(limit)) => reader.first(limit as usize).await?,
        (Some(_), None) if app.style.is_document() => reader.first(usize::MAX).await?,
        (Some(_), None) => (reader.next_page().await?, None),
    };
    if is_text(app) {
        print_more(&first, app)?;
    } else {
        output::list(&app.style, &EVENTS, &first, next.as_deref())?;
    }

    if args.tail.follow {
        return reader.follow().await;
    }
    while reader.has_more && limit.is_none() {
        print_more(&reader.next_page().await?, app)?;
    }
    Ok(Exit::Ok)
}

/// People get lines and not a table, whose columns would differ from page to page.
fn is_text(app: &App) -> bool {
    app.style.is_for_people() && app.style.columns.is_empty()
}

fn print_more(rows: &[EventRow], app: &App) -> anyhow::Result<()> {
    if is_text(app) {
        output::write_sentences(&app.style, &String::from_iter(rows.iter().map(EventRow::line)))
    } else {
        output::append(&app.style, &EVENTS, rows)
    }
}

/// A place in the stream.
struct Reader<'a> {
    request: v1::ReadEventsRequest,
    has_more: bool,
    app: &'a App,
}

impl Reader<'_> {
    async fn next_page(&mut self) -> Result<Vec<EventRow>, Failure> {
        let page = self.app.query(self.request.clone(), rpc!(events.read_events)).await?;
        if page.has_gap {
            self.app.ui.message(&format!(
                "! some events after {} were skipped, because they have expired: see \
                 events.keep and events.max in `vsctl settings ls`",
                self.request.after
            ));
        }

        self.request.after = page.next;
        self.has_more = page.has_more;
        page.events.iter().map(|json| EventRow::parse(json)).collect()
    }

    /// Reads the first `count` events. If there are more, also returns the `--since` value that continues after them.
    async fn first(&mut self, count: usize) -> Result<(Vec<EventRow>, Option<String>), Failure> {
        let mut rows = Vec::new();
        while self.has_more && rows.len() <= count {
            rows.extend(self.next_page().await?);
        }

        let next = (rows.len() > count).then(|| rows[count - 1].id.clone());
        rows.truncate(count);
        Ok((rows, next))
    }

    async fn last(&mut self, count: usize) -> Result<Vec<EventRow>, Failure> {
        let mut rows = VecDeque::new();
        while self.has_more {
            rows.extend(self.next_page().await?);
            rows.drain(..rows.len().saturating_sub(count));
        }
        Ok(rows.into())
    }

    /// Waits while the cluster does not answer, and says so once.
    async fn follow(&mut self) -> anyhow::Result<Exit> {
        let mut is_failing = false;
        loop {
            if is_failing || !self.has_more {
                tokio::time::sleep(POLL_INTERVAL).await;
            }

            let page = self.next_page().await;
            let was_failing = std::mem::replace(&mut is_failing, page.is_err());
            match page {
                Ok(rows) => print_more(&rows, self.app)?,
                Err(failure) if !failure.code.is_retryable() => return Err(failure.into()),
                Err(failure) if !was_failing => {
                    self.app.ui.message(&format!("! events: {}", failure.what))
                }
                Err(_) => {}
            }
        }
    }
}
