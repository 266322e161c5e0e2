//! A large library on one node: startup, snapshot and listing times, and memory use.
//!
//! The library is filled with upload commands through the log, without chunks. All costs are per
//! node, so one is enough.

use std::{
    fs,
    path::Path,
    time::{Duration, Instant},
};

use nix::sys::signal::Signal;
use tokio::runtime::Runtime;
use vs_client::connect::channel::call;
use vs_core::{
    id::{NodeId, VideoId},
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::v1::{self, admin_client::AdminClient, meta_client::MetaClient};

use crate::{
    BenchContext, browsing,
    common::{
        BenchResult,
        lone_node::WITHOUT_WORKER,
        server::{Server, resident_mb},
        table::{Row, Samples, Target, print_line},
        tools::{Tools, wait_until},
    },
    load::{connect, value},
    videos::{Content, VideoLibrary},
    vsd::cluster_id,
};

/// Snapshot interval during the fill. A snapshot every 3,000 videos would dominate the time.
const FILL_SNAPSHOT_ENTRIES: &str = "metadata.snapshot_entries=200000";
/// Poll interval during startup.
const POLL_INTERVAL: Duration = Duration::from_millis(2);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(120);
/// Attempts for the first snapshot.
const SNAPSHOT_TRIES: usize = 3;
/// Pages listed in a round.
const PAGES: usize = 10;
const ANSWER_MS_MAX: f64 = 20.0;
const COMPLETION_MS_MAX: f64 = 100.0;
const RESIDENT_MB_MAX: f64 = 300.0;
/// Edits between two snapshots.
const EDITS: usize = 10;

/// Where the library is, and one of its videos.
struct LargeLibrary<'a> {
    runtime: &'a Runtime,
    server: Server,
    video: VideoId,
}

pub(crate) fn measure(lab: &mut BenchContext<'_>, videos: u64) -> BenchResult<()> {
    let dir = lab.root.join(format!("library-{videos}"));
    let ids = fill(lab, &dir, videos, Content::Absent)?;
    let video = *ids.first().ok_or("no videos")?;
    // The videos have no chunks, so a worker would only fail to probe them and to make thumbnails.
    let server = Server::vsd(&dir, &["--set", WITHOUT_WORKER])?;
    let mut large = LargeLibrary { runtime: lab.runtime, server, video };
    large.start_ms()?;
    await_index(lab, &large.server)?;
    snapshots(lab, &large, &dir)?;
    restarts(lab, &mut large)?;
    let after_start = Samples::from_iter([resident_mb(large.server.pid())?]);
    pages(lab, &large)?;
    answers(lab, &large)?;
    completions(lab, &large)?;
    browsing::keys(lab, &large.server)?;
    let after_lists = Samples::from_iter([resident_mb(large.server.pid())?]);
    report_own(lab, "resident after a restart", "MB", &after_start);
    let target = Some(Target::OursAtMost(RESIDENT_MB_MAX));
    lab.table.row(&Row {
        what: "resident after lists and searches",
        unit: "MB",
        ours: &after_lists,
        peer: None,
        target,
    });
    browsing::positions(lab, &large.server, &ids)
}

/// Waits until the search index has taken in every event. Returns the seconds that this took.
pub(crate) fn await_index(lab: &BenchContext<'_>, server: &Server) -> BenchResult<f64> {
    let tools = Tools::new(&lab.root.join("operator"), server.addr.to_string())?;
    wait_until("the search index", || {
        let index = &tools.vsctl(&["search-index", "status"])?["items"][0];
        Ok(index["state"] == "ready" && index["lag"] == 0 && index["incomplete"] == 0)
    })
}

fn report_own(lab: &mut BenchContext<'_>, what: &str, unit: &str, ours: &Samples) {
    lab.table.row(&Row { what, unit, ours, peer: None, target: None });
}

/// Makes the library in `dir`.
pub(crate) fn fill(
    lab: &BenchContext<'_>,
    dir: &Path,
    count: u64,
    content: Content,
) -> BenchResult<Vec<VideoId>> {
    let mut server = Server::vsd(
        dir,
        &["--bootstrap", "--set", FILL_SNAPSHOT_ENTRIES, "--set", WITHOUT_WORKER],
    )?;
    server.start()?;
    server.await_ready()?;

    // Without chunks, shrinking would fail for every video.
    let tools = Tools::new(&lab.root.join("operator"), server.addr.to_string())?;
    tools.vsctl(&["settings", "set", "originals.derive", "off"])?;

    let began = Instant::now();
    let videos = lab.runtime.block_on(async {
        let mut library = VideoLibrary::new(cluster_id(&server).await?, NodeId(1), server.addr);
        library.fill(count, content).await
    })?;
    let took_s = began.elapsed().as_secs_f64();
    print_line(&format!("a library of {} videos on one node, made in {took_s:.0} s", videos.len()));
    server.signal(Signal::SIGTERM)?;
    server.await_end()?;
    Ok(videos)
}

fn snapshots(lab: &mut BenchContext<'_>, large: &LargeLibrary<'_>, dir: &Path) -> BenchResult<()> {
    // an automatic snapshot may be running
    let idle = (0..SNAPSHOT_TRIES).map(|_| large.snapshot_bytes()).find(Result::is_ok);
    idle.ok_or("no snapshot was made")??;

    let mut took_s = Samples::default();
    let mut size_mb = Samples::default();
    for _ in 0..lab.effort.rounds {
        large.edit()?;
        let began = Instant::now();
        let bytes = large.snapshot_bytes()?;
        took_s.push(began.elapsed().as_secs_f64());
        size_mb.push(bytes as f64 / 1e6);
    }
    report_own(lab, "snapshot", "s", &took_s);
    report_own(lab, "  … its size", "MB", &size_mb);

    let meta = dir.join("data").join("meta");
    for (what, part) in
        [("state with its snapshot, on the disk", "state"), ("log, on the disk", "raft")]
    {
        report_own(
            lab,
            what,
            "MB",
            &Samples::from_iter([folder_bytes(&meta.join(part))? as f64 / 1e6]),
        );
    }
    Ok(())
}

fn restarts(lab: &mut BenchContext<'_>, large: &mut LargeLibrary<'_>) -> BenchResult<()> {
    for (signal, how) in [(Signal::SIGTERM, "SIGTERM"), (Signal::SIGKILL, "kill -9")] {
        let mut stopping = Samples::default();
        let mut starting = Samples::default();
        for _ in 0..lab.effort.rounds {
            large.edit()?;
            let began = Instant::now();
            large.server.signal(signal)?;
            large.server.await_end()?;
            stopping.push(began.elapsed().as_secs_f64() * 1e3);
            starting.push(large.start_ms()?);
        }
        report_own(lab, &format!("start to the first answer, after {how}"), "ms", &starting);
        if signal == Signal::SIGTERM {
            report_own(lab, "  … to the end after SIGTERM", "ms", &stopping);
        }
    }
    Ok(())
}

fn pages(lab: &mut BenchContext<'_>, large: &LargeLibrary<'_>) -> BenchResult<()> {
    let all = large.runtime.block_on(async {
        let mut meta = MetaClient::new(connect(large.server.addr).await?);
        let mut tokens = Vec::new();
        let mut all_ms = 0.0;
        let mut token = String::new();
        loop {
            let (next, took_ms) = page(&mut meta, token).await?;
            all_ms += took_ms;
            if next.is_empty() {
                return BenchResult::Ok((tokens, all_ms));
            }
            tokens.push(next.clone());
            token = next;
        }
    });
    let (tokens, all_ms) = all?;

    let middle = tokens.get(tokens.len() / 2).cloned().unwrap_or_default();
    let mut first_ms = Samples::default();
    let mut middle_ms = Samples::default();
    large.runtime.block_on(async {
        let mut meta = MetaClient::new(connect(large.server.addr).await?);
        for _ in 0..lab.effort.rounds * PAGES {
            first_ms.push(page(&mut meta, String::new()).await?.1);
            middle_ms.push(page(&mut meta, middle.clone()).await?.1);
        }
        BenchResult::Ok(())
    })?;

    let items = format!("{PAGE_ITEMS_MAX} videos");
    report_own(lab, &format!("the first page, {items}"), "ms", &first_ms);
    report_own(lab, &format!("a page in the middle, {items}"), "ms", &middle_ms);
    report_own(lab, "all pages", "ms", &Samples::from_iter([all_ms]));

    let status_ms = large.runtime.block_on(async {
        let mut admin = AdminClient::new(connect(large.server.addr).await?);
        let began = Instant::now();
        call(REQUEST_TIMEOUT, admin.status(v1::StatusRequest::default())).await?;
        BenchResult::Ok(began.elapsed().as_secs_f64() * 1e3)
    })?;
    report_own(lab, "the first status", "ms", &Samples::from_iter([status_ms]));
    Ok(())
}

/// What a person waits for, each time after some edits.
fn answers(lab: &mut BenchContext<'_>, large: &LargeLibrary<'_>) -> BenchResult<()> {
    let channel = large.runtime.block_on(connect(large.server.addr))?;
    let list = |words: &str, statuses| {
        Some(v1::ListVideosRequest {
            words: words.split_whitespace().map(str::to_owned).collect(),
            statuses,
            newest_first: true,
            ..Default::default()
        })
    };

    for (what, request) in [
        ("the newest 100 videos", list("", vec![])),
        ("a search that finds many", list("video 7", vec![])),
        ("a search that finds none", list("video nowhere", vec![])),
        ("an empty trash", list("", vec![v1::VideoStatus::Trashed.into()])),
        ("status", None),
    ] {
        let mut ours = Samples::default();
        for _ in 0..lab.effort.rounds * PAGES {
            large.edit()?;
            let began = Instant::now();
            match request.clone() {
                Some(request) => drop(
                    large
                        .runtime
                        .block_on(MetaClient::new(channel.clone()).list_videos(request))?,
                ),
                None => drop(large.runtime.block_on(
                    AdminClient::new(channel.clone()).status(v1::StatusRequest::default()),
                )?),
            }
            ours.push(began.elapsed().as_secs_f64() * 1e3);
        }

        lab.table.row(&Row {
            what,
            unit: "ms",
            ours: &ours,
            peer: None,
            target: Some(Target::OursAtMost(ANSWER_MS_MAX)),
        });
    }
    Ok(())
}

/// Measures a tab as the shell waits for it, with the start of the process.
fn completions(lab: &mut BenchContext<'_>, large: &LargeLibrary<'_>) -> BenchResult<()> {
    let tools = Tools::new(&lab.root.join("operator"), large.server.addr.to_string())?;
    for (what, line) in [
        ("complete any title", "vsctl rm "),
        ("complete a title's start", "vsctl rm Video\\ 000"),
        ("complete an id", &format!("vsctl rm {}", large.video.short())),
        ("complete a folder", "vsctl ls --folder "),
    ] {
        let mut ours = Samples::default();
        for _ in 0..lab.effort.rounds * PAGES {
            let began = Instant::now();
            let output = tools
                .command("vsctl")?
                .env("VS_COMPLETE", "fish")
                .args(["--complete", line])
                .output()?;
            ours.push(began.elapsed().as_secs_f64() * 1e3);
            if String::from_utf8_lossy(&output.stdout).lines().count() < 2 {
                return Err(format!("nothing completes `{line}`").into());
            }
        }

        let target = Some(Target::OursAtMost(COMPLETION_MS_MAX));
        lab.table.row(&Row { what, unit: "ms", ours: &ours, peer: None, target });
    }
    Ok(())
}

/// Lists a page of the greatest length. Returns the next token and the latency.
async fn page(
    meta: &mut MetaClient<tonic::transport::Channel>,
    page_token: String,
) -> BenchResult<(String, f64)> {
    let request = v1::ListVideosRequest {
        limit: PAGE_ITEMS_MAX,
        page_token,
        ..v1::ListVideosRequest::default()
    };
    let began = Instant::now();
    let answer = meta.list_videos(request).await?.into_inner();
    Ok((answer.next_page_token, began.elapsed().as_secs_f64() * 1e3))
}

impl LargeLibrary<'_> {
    /// Starts it, and waits until it answers a linearizable read.
    fn start_ms(&mut self) -> BenchResult<f64> {
        let began = Instant::now();
        self.server.start()?;
        while self.runtime.block_on(self.read()).is_err() {
            if self.server.has_ended()? || began.elapsed() > REQUEST_TIMEOUT {
                return Err(self.server.failed("the large library does not start"));
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        Ok(began.elapsed().as_secs_f64() * 1e3)
    }

    async fn read(&self) -> BenchResult<()> {
        let mut meta = MetaClient::new(connect(self.server.addr).await?);
        let request =
            v1::GetVideoRequest { video: self.video.to_string(), ..v1::GetVideoRequest::default() };
        meta.get_video(request).await?;
        Ok(())
    }

    fn snapshot_bytes(&self) -> BenchResult<u64> {
        self.runtime.block_on(async {
            let mut admin = AdminClient::new(connect(self.server.addr).await?);
            let taken =
                call(REQUEST_TIMEOUT, admin.take_snapshot(v1::TakeSnapshotRequest::default()))
                    .await?;
            let taken = taken.items.first().ok_or("no snapshot was requested")?;
            if taken.why.is_empty() { Ok(taken.bytes) } else { Err(taken.why.clone().into()) }
        })
    }

    /// Changes the state, so that the next snapshot differs.
    fn edit(&self) -> BenchResult<()> {
        self.runtime.block_on(async {
            let mut meta = MetaClient::new(connect(self.server.addr).await?);
            for _ in 0..EDITS {
                let video = self.video.to_string();
                let description = Some(value());
                let edit =
                    v1::EditVideoRequest { video, description, ..v1::EditVideoRequest::default() };
                meta.edit_video(edit).await?;
            }
            Ok(())
        })
    }
}

fn folder_bytes(folder: &Path) -> BenchResult<u64> {
    let mut bytes = 0;
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let meta = entry.metadata()?;
        bytes += if meta.is_dir() { folder_bytes(&entry.path())? } else { meta.len() };
    }
    Ok(bytes)
}
