//! `vsctl lab smart-vs-naive`: the player's schedulers on the same networks with the same seeds.

mod charts;
mod report;
mod traces;

use std::{path::PathBuf, time::Duration};

use clap::Args;
use futures::future::try_join_all;
use vs_core::error::{Exit, Failure};
use vsctl_terminal::{app::App, output};
use vsplay_core::{
    lab::network::{PROFILES, Profile, Scenario},
    picker::Scheduler,
};

use crate::{
    clips::TestVideos,
    cluster::Cluster,
    player::play,
    site::Site,
    upload::{purge_test_video, upload_ready_video},
};
use report::{REPORTS, RealRow, Report, Runs};

const AFTER_HELP: &str = "\
Examples:
  vsctl lab smart-vs-naive
  vsctl lab smart-vs-naive --traces traces/ --seeds 60 --real -o json
  vsctl lab smart-vs-naive --serve

The player's own code plays three minutes at 5 Mbit/s from three nodes, in
simulated time. Gains compare smart with round-robin, with 95 % intervals.
-o wide shows all four schedulers.";
/// The worst profile takes this many times as long as the video.
const REAL_SLOWDOWN_MAX: u32 = 20;

/// Compare the player's schedulers on slow and failing networks
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub struct CompareArgs {
    /// Runs per network; at least one per trace
    #[arg(long, value_name = "N", default_value_t = 30)]
    #[arg(value_parser = clap::value_parser!(u16).range(3..=10_000))]
    seeds: u16,
    /// How many of the three nodes the profile applies to
    #[arg(long, value_name = "N", default_value_t = 1)]
    #[arg(value_parser = clap::value_parser!(u8).range(1..=3))]
    affected: u8,
    /// A trace, or a folder of them [default: three built in]
    #[arg(long, value_name = "PATH")]
    traces: Option<PathBuf>,
    /// Also play a test video from the cluster through each profile [default: 60]
    #[arg(long, value_name = "SECONDS", num_args = 0..=1, default_missing_value = "60")]
    #[arg(value_parser = clap::value_parser!(u32).range(4..=600))]
    real: Option<u32>,
    /// Show buffers and stalls in a browser [default: on a free port]
    #[arg(long, value_name = "PORT", num_args = 0..=1, default_missing_value = "0", conflicts_with = "real")]
    serve: Option<u16>,
}

impl CompareArgs {
    /// Each profile with the number of nodes that have it. One node stays up.
    fn profiles(&self) -> [(Profile, usize); 7] {
        PROFILES.map(|profile| {
            let is_outage = profile.bandwidth_mbps <= 0.0;
            let affected = if is_outage { self.affected.min(2) } else { self.affected };
            (profile, usize::from(affected))
        })
    }
}

/// Simulates every scheduler on every network, plays real videos if asked to, and reports.
pub(crate) async fn run(args: CompareArgs, app: &App) -> anyhow::Result<Exit> {
    REPORTS.check(&app.style)?;
    let groups = traces::load(args.traces.as_deref())?;
    let seeds = usize::from(args.seeds);

    if let Some(port) = args.serve {
        let site = Site::bind(port).await?;
        let profiles = args.profiles().map(|(profile, affected)| {
            (profile.name.to_owned(), Scenario::Profile(profile, affected))
        });
        let recorded = groups.into_iter().map(|(name, traces)| (name, Scenario::Traces(traces)));

        let draw = |(name, scenario)| {
            tokio::task::spawn_blocking(move || charts::page(name, &scenario, seeds))
        };
        let pages = try_join_all(profiles.into_iter().chain(recorded).map(draw)).await?;
        return site.serve("Smart and naive", &pages, app).await;
    }

    let real = match args.real {
        Some(_) if app.dry_run => {
            app.ui.plan("plan: upload a test video, play it through each profile and purge it");
            return Ok(Exit::Ok);
        }
        Some(seconds) => real_runs(&args, seconds, app).await?,
        None => Vec::new(),
    };

    let simulate = |name: &str, scenario, seeds| {
        let name = name.to_owned();
        tokio::task::spawn_blocking(move || Runs::simulate(name, &scenario, seeds))
    };
    let (profiles, traces, step) = tokio::try_join!(
        try_join_all(args.profiles().map(|(profile, affected)| simulate(
            profile.name,
            Scenario::Profile(profile, affected),
            seeds
        ))),
        try_join_all(groups.iter().map(|(name, traces)| simulate(
            name,
            Scenario::Traces(traces.clone()),
            seeds.max(traces.len())
        ))),
        simulate("step", Scenario::Step, seeds),
    )?;

    let report =
        Report::new(args.affected, &profiles, &traces, &step, groups.values().flatten(), real);
    output::item(&app.style, &REPORTS, &report, |_, style| report.render(style)).map(|()| Exit::Ok)
}

/// Plays a test video through each profile with both schedulers. The players run at once, since
/// each slows down only its own connections.
async fn real_runs(args: &CompareArgs, seconds: u32, app: &App) -> Result<Vec<RealRow>, Failure> {
    let cluster = Cluster::find(app, true).await?;
    cluster.check_size()?;
    let mut clips = TestVideos::from_file_or_ffmpeg(None)?;
    app.ui.set_interrupt_message(Some(
        "interrupted; the test video was left behind: vsctl ls --filter tag=lab=schedulers"
            .to_owned(),
    ));
    let video =
        Box::pin(upload_ready_video(clips.repeated(seconds)?, "vsctl lab", "lab=schedulers", app))
            .await?;

    app.ui.message(&format!("playing {seconds} s through each profile"));
    let one = async |profile: &'static str, affected: usize, scheduler: Scheduler| {
        let args = [
            &video,
            "--scheduler",
            scheduler.as_str(),
            "--netem",
            &format!("{profile}:{affected}"),
        ];
        let began = std::time::Instant::now();
        let report = play(
            &args,
            &cluster.endpoints(),
            Duration::from_secs(seconds.into()) * REAL_SLOWDOWN_MAX,
            app,
        )
        .await?;
        Ok(RealRow::new(profile, &report, began.elapsed()))
    };
    let pairs = args.profiles().map(|(profile, affected)| {
        [Scheduler::Smart, Scheduler::RoundRobin].map(|by| one(profile.name, affected, by))
    });
    let rows = try_join_all(pairs.into_iter().flatten()).await;

    // The video is purged even if a player has failed.
    purge_test_video(video.clone(), app).await?;
    app.ui.set_interrupt_message(None);
    rows
}
