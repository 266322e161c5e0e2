//! `vsctl video stats`: the views of a video on each day.

use clap::{Args, value_parser};
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize},
    unit::{format_length, human_bytes},
};
use vs_json::views::{DAYS_SHOWN, DayRow, ViewTotals, date_of, last_days};
use vs_wire::v1;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys},
    },
};

use crate::completion;

const AFTER_HELP: &str = "\
Examples:
  vsctl video stats @last
  vsctl video stats \"Big Buck Bunny\" --days 365 -o csv";

/// The length of the bar of the day with the most views.
const BAR_CHARS: u64 = 40;

/// Show a video's views and the time watched, by day
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct StatsArgs {
    /// Id, unique prefix, exact title or @last
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
    pub(crate) id: String,
    /// How many days to show, up to 365
    #[arg(long, value_name = "N", default_value_t = DAYS_SHOWN, value_parser = value_parser!(u32).range(1..=365))]
    days: u32,
}

static DAYS: Schema = Schema {
    id: "day",
    keys: keys::<DayRow>,
    columns: &[
        Column::text("day", "DAY"),
        Column::number("views", "VIEWS"),
        Column::duration("watched_ms", "WATCHED"),
        Column::bytes("served_bytes", "SERVED"),
    ],
};

/// Runs `vsctl video stats`.
pub(crate) async fn run(args: StatsArgs, app: &App) -> anyhow::Result<Exit> {
    DAYS.check(&app.style)?;
    let request = v1::GetVideoRequest {
        video: app.resolve_video(&args.id).await?,
        consistency: app.consistency(),
        with_view_history: true,
        ..Default::default()
    };
    let detail = app.query(request, rpc!(meta.get_video)).await?;
    app.print_staleness(detail.age_ms);

    let video = detail.video.unwrap_or_default();
    let days = last_days(&detail.view_history.ok_or_else(|| no_history(&video))?, args.days);
    if app.style.is_plain() && app.style.headers {
        output::write(&chart(&video, &days))?;
    } else {
        output::list(&app.style, &DAYS, &Vec::from_iter(days.iter().map(DayRow::new)), None)?;
    }
    Ok(Exit::Ok)
}

fn no_history(video: &v1::Video) -> Failure {
    Failure::new(
        ErrorCode::Denied,
        "permission denied: daily views require edit access to the video",
    )
    .hint(format!("see its total views: `vsctl show {}`", video.id))
}

/// A line with a bar for each day, and the sums.
fn chart(video: &v1::Video, days: &[v1::DayViews]) -> String {
    let most = days.iter().map(|day| day.views).max().unwrap_or(0).max(1);
    let line = |day: &v1::DayViews| {
        let chars = day.views.saturating_mul(BAR_CHARS).div_ceil(most);
        let bar = "█".repeat(usize::try_from(chars).unwrap_or(0));
        let watched = format_length(day.watched_ms);
        format!("{}  {:>7}  {watched:>9}  {bar}", date_of(day.day), day.views).trim_end().to_owned()
    };
    let totals = ViewTotals::of(days);

    let mut lines = vec![sanitize(&video.title), "DAY (UTC)     VIEWS    WATCHED".to_owned()];
    lines.extend(days.iter().map(line));
    lines.push(format!(
        "{} and {} watched in {}; {} in total",
        counted(totals.views, "view"),
        format_length(totals.watched_ms),
        counted(days.len(), "day"),
        counted(video.views, "view"),
    ));

    let served_bytes = days.iter().map(|day| day.served_bytes).fold(0, u64::saturating_add);
    if served_bytes > 0 {
        lines.push(format!("{} served over HTTP in this period", human_bytes(served_bytes)));
    }
    lines.join("\n") + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_single_view_has_a_bar_beside_a_thousand() {
        let video = v1::Video { title: "Tide".to_owned(), views: 2_000, ..Default::default() };
        let on =
            |day, views| v1::DayViews { day, views, watched_ms: views * 60_000, served_bytes: 0 };

        let expected = [
            "Tide",
            "DAY (UTC)     VIEWS    WATCHED",
            "1970-01-01        1       1:00  █",
            "1970-01-02        0       0:00",
            &format!("1970-01-03     1000   16:40:00  {}", "█".repeat(40)),
            "1001 views and 16:41:00 watched in 3 days; 2000 views in total\n",
        ];
        assert_eq!(chart(&video, &[on(0, 1), on(1, 0), on(2, 1_000)]), expected.join("\n"));
    }
}
