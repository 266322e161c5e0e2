//! A large library as viewers meet it: the screens of `vsplay`, and many reports of positions.

use std::time::{Duration, Instant};

use futures::future::try_join_all;
use vs_core::id::VideoId;
use vs_wire::v1::{self, library_client::LibraryClient};

use crate::{
    BenchContext,
    common::{
        BenchResult,
        http::Connection,
        server::Server,
        table::{Row, Samples, Target, print_line},
        terminal::Terminal,
        tools::Tools,
    },
    load::connect,
};

const FIRST_SCREEN_MS_MAX: f64 = 100.0;
const KEY_MS_MAX: f64 = 50.0;
/// The screen is complete once nothing was drawn for this long.
const QUIET: Duration = Duration::from_millis(400);
const END: &str = "\x1b[F";
const UP: &str = "\x1b[A";
const DOWN: &str = "\x1b[B";
const BACK: &str = "\x7f";
/// Opens a series and all clips, jumps to the end of those, and searches by words and by letters.
///
/// The series is reached from the end of the first screen, past the folders and their heading. The
/// newest titles at its top are in no fixed order, and Enter on a video among them would play it.
const KEYS: [&str; 25] = [
    END, UP, UP, UP, "\r", DOWN, BACK, END, "\r", END, BACK, "s", "h", "o", "w", " ", "1", "2",
    " ", "1", "0", "\x15", "v", "d", "7",
];

const VIEWERS: usize = 10_000;
/// How often a player reports its position.
const REPORT_INTERVAL: Duration = Duration::from_secs(5);
const REPORTS_AT_ONCE: usize = 20;
const ENTRIES_PER_S_MAX: f64 = 5.0;

/// From the start of the program, and from each key, to the last change of the screen.
pub(crate) fn keys(lab: &mut BenchContext<'_>, server: &Server) -> BenchResult<()> {
    let tools = Tools::new(&lab.root.join("viewer"), server.addr.to_string())?;
    let mut first_screen = Samples::default();
    let mut any_key = Samples::default();
    let mut each_key = KEYS.map(|_| Samples::default());
    let mut slowest_key = Samples::default();

    for _ in 0..lab.effort.rounds {
        let began = Instant::now();
        let mut terminal = Terminal::open(&mut tools.command("vsplay")?, f64::INFINITY)?;
        while !terminal.updates.recv_timeout(10 * QUIET)?.contains("Recently") {}
        first_screen.push(began.elapsed().as_secs_f64() * 1e3);

        let mut slowest_ms = 0.0_f64;
        for (key, samples) in KEYS.iter().zip(&mut each_key) {
            let began = Instant::now();
            let mut took_ms = terminal.press(key, |_| true)?;
            while terminal.updates.recv_timeout(QUIET).is_ok() {
                took_ms = began.elapsed().as_secs_f64() * 1e3;
            }
            any_key.push(took_ms);
            samples.push(took_ms);
            slowest_ms = slowest_ms.max(took_ms);
        }
        slowest_key.push(slowest_ms);
    }

    for (what, ours, limit) in [
        ("vsplay: the first screen", &first_screen, FIRST_SCREEN_MS_MAX),
        ("vsplay: a key", &any_key, KEY_MS_MAX),
        ("vsplay: the slowest key", &slowest_key, KEY_MS_MAX),
    ] {
        let target = Some(Target::OursAtMost(limit));
        lab.table.row(&Row { what, unit: "ms", ours, peer: None, target });
    }
    let medians = each_key.map(|samples| samples.median());
    print_line(&format!("  … each key in turn: {medians:.0?}"));
    Ok(())
}

/// Each video stands for one viewer, since a position is stored for each pair of the two.
pub(crate) fn positions(
    lab: &mut BenchContext<'_>,
    server: &Server,
    videos: &[VideoId],
) -> BenchResult<()> {
    let played = &videos[..videos.len().min(VIEWERS)];
    let mut reports = Samples::default();
    let mut entries = Samples::default();

    for _ in 0..lab.effort.rounds.min(3) {
        let before = commits(server)?;
        let began = Instant::now();
        lab.runtime.block_on(report_each_once(server, played))?;
        let took_s = began.elapsed().as_secs_f64();

        reports.push(played.len() as f64 / took_s);
        entries.push((commits(server)? - before) / took_s);
    }

    let what = &format!("positions of {} viewers", played.len());
    lab.table.row(&Row { what, unit: "/s", ours: &reports, peer: None, target: None });
    let target = Some(Target::OursAtMost(ENTRIES_PER_S_MAX));
    lab.table
        .row(&Row { what: "  … log entries", unit: "/s", ours: &entries, peer: None, target });
    Ok(())
}

async fn report_each_once(server: &Server, videos: &[VideoId]) -> BenchResult<()> {
    let client = LibraryClient::new(connect(server.addr).await?);
    let report = async |video: &VideoId| {
        let video = video.to_string();
        let request = v1::SetPositionRequest { video, position_ms: 30_000, ..Default::default() };
        client.clone().set_position(request).await
    };

    let groups = videos.chunks(REPORTS_AT_ONCE);
    let mut pace = tokio::time::interval(REPORT_INTERVAL / u32::try_from(groups.len())?);
    for group in groups {
        pace.tick().await;
        try_join_all(group.iter().map(&report)).await?;
    }
    Ok(())
}

/// Each is at most one log entry. The length of the log would also count the entries that mark this
/// library's videos as damaged, since they have no chunks.
fn commits(server: &Server) -> BenchResult<f64> {
    let mut connection = Connection::open(server.addr)?;
    let metrics = String::from_utf8_lossy(connection.get("/metrics")?);
    let count = metrics.lines().find_map(|line| line.strip_prefix("vsd_position_commits_total "));
    Ok(count.ok_or("the node counts no commits")?.parse()?)
}
