//! `vsctl lab chaos`: injects faults one at a time under load, then checks the guarantees.

use std::{path::PathBuf, time::Duration};

use clap::{Args, ValueEnum, ValueHint};
use futures::future::join_all;
use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    unit::{human_duration, millis, parse_duration},
};
use vsctl_base::text::hash_text;
use vsctl_terminal::{
    app::App,
    output::{self, human},
};

use crate::{
    clips::TestVideos,
    cluster::{Cluster, CorruptedReplica},
    load::{LoadGenerator, TAG},
    minority::probe_minority,
    oracle::Operation,
    repaired::wait_until_repaired,
    report::{
        self, CHAOS, ChaosReport, FaultRecord, FaultRow, GuaranteeRow, OperationRow,
        PLANNED_FAULTS, PlannedFaultRow, duration, exit_for_verdicts, render_chaos,
    },
    schedule::{FaultKind, PlannedFault, Schedule, max_faulty_nodes},
    verdict::{Evidence, FaultOutcome, Verdict, all_held, check_guarantees},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl lab chaos --seconds 30
  vsctl lab chaos --faults crash,freeze,corrupt --seed 7 -o json

During the faults, clients upload, download and compare videos, and read and
write metadata. No more nodes fail at once than the cluster tolerates. Exits 8
if a guarantee did not hold.";

/// Defaults of `--pause-max` and `--recovery-max`.
const PAUSE_MAX: &str = "10s";
const RECOVERY_MAX: &str = "2min";
/// Videos to upload before the first fault.
const INITIAL_VIDEOS: usize = 3;
const IDLE_BETWEEN_FAULTS: Duration = Duration::from_secs(1);
/// How long after the start of a partition its nodes are probed: they have detected it by then.
const PARTITION_DETECTED_AFTER: Duration = Duration::from_millis(3_500);
/// How long a video may take to be read back at the end.
const READ_BACK_TIMEOUT: Duration = Duration::from_secs(60);
const READ_BACK_PAUSE: Duration = Duration::from_millis(500);
/// Number of faults that a dry run shows.
const SHOWN: usize = 12;

/// Inject random faults under load and report which guarantees held
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub struct ChaosArgs {
    /// How long to inject faults, in seconds
    #[arg(long, value_name = "N", default_value_t = 60)]
    #[arg(value_parser = clap::value_parser!(u64).range(1..=86_400))]
    seconds: u64,
    /// How long to inject faults, in minutes
    #[arg(long, value_name = "N", conflicts_with = "seconds")]
    #[arg(value_parser = clap::value_parser!(u64).range(1..=1_440))]
    minutes: Option<u64>,
    /// Seed of the fault schedule [default: random]
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    #[arg(
        long,
        value_name = "LIST",
        value_enum,
        value_delimiter = ',',
        hide_possible_values = true
    )]
    #[arg(help = "Kinds of faults [default: all of crash, freeze, partition, latency, loss, \
                  slow-disk, full-disk, read-error, memory, corrupt]")]
    faults: Vec<FaultKind>,
    /// The MP4 file to upload copies of [default: one made with ffmpeg]
    #[arg(long, value_name = "FILE")]
    #[arg(value_hint = ValueHint::FilePath)]
    video: Option<PathBuf>,
    /// Longest acceptable stall of reads and writes
    #[arg(long, value_name = "TIME", default_value = PAUSE_MAX, value_parser = duration)]
    pause_max: Duration,
    /// Longest acceptable recovery after a fault
    #[arg(long, value_name = "TIME", default_value = RECOVERY_MAX)]
    #[arg(value_parser = duration)]
    recovery_max: Duration,
    /// Allow clusters not started by `vsd dev`; they get load but no faults
    #[arg(long)]
    i_know: bool,
    /// Keep the uploaded videos
    #[arg(long)]
    keep: bool,
}

impl ChaosArgs {
    fn total_duration(&self) -> Duration {
        Duration::from_secs(self.minutes.map_or(self.seconds, |minutes| minutes * 60))
    }

    fn kinds(&self) -> &[FaultKind] {
        if self.faults.is_empty() { FaultKind::value_variants() } else { &self.faults }
    }

    /// The command that repeats this run.
    fn repro_command(&self, seed: u64) -> String {
        let mut words = vec![format!("vsctl lab chaos --seed {seed}")];
        words.push(match self.minutes {
            Some(minutes) => format!("--minutes {minutes}"),
            None => format!("--seconds {}", self.seconds),
        });
        if !self.faults.is_empty() {
            let kinds: Vec<_> = self.faults.iter().map(ToString::to_string).collect();
            words.push(format!("--faults {}", kinds.join(",")));
        }

        // The limits are named only if they differ from their defaults.
        for (option, limit, default) in [
            ("pause-max", self.pause_max, PAUSE_MAX),
            ("recovery-max", self.recovery_max, RECOVERY_MAX),
        ] {
            if parse_duration(default) != Ok(limit) {
                let exact = if limit.subsec_millis() == 0 {
                    format!("{}s", limit.as_secs())
                } else {
                    format!("{}ms", millis(limit))
                };
                words.push(format!("--{option} {exact}"));
            }
        }

        if self.i_know {
            words.push("--i-know".to_owned());
        }
        if let Some(video) = &self.video {
            words.push(format!("--video {}", human::shell_quote_path(video)));
        }
        words.join(" ")
    }
}

/// Uploads videos, injects faults under load, reads everything back, and reports.
pub(crate) async fn run(args: ChaosArgs, app: &App) -> anyhow::Result<Exit> {
    CHAOS.check(&app.style)?;
    let seed = args.seed.unwrap_or_else(|| u64::from(Uuid::new_v4().as_fields().0));
    let cluster = Cluster::find(app, args.i_know).await.map_err(|failure| match failure.code {
        ErrorCode::Denied => failure.because("with `--i-know` these nodes get load but no faults"),
        _ => failure,
    })?;
    let targets = cluster.fault_targets();
    if !targets.is_empty() {
        cluster.check_size()?;
    }

    let schedule = Schedule::new(seed, args.kinds(), cluster.members.len());
    if app.dry_run {
        return print_plan(schedule, &cluster, app);
    }

    let _lock = cluster.lock()?;
    cluster.wait_until_healthy(args.recovery_max).await?;
    let load = LoadGenerator::new(
        TestVideos::from_file_or_ffmpeg(args.video.as_deref())?,
        &cluster.endpoints(),
        app,
    );
    let kept = format!("the test videos are kept: vsctl ls --filter tag={TAG}={}", load.name);
    app.ui.set_interrupt_message(Some(format!(
        "interrupted; injected faults end within seconds; {kept}"
    )));

    app.ui.message(&format!("lab with seed {seed}: uploading {INITIAL_VIDEOS} videos"));
    let excluded = cluster.members.iter().enumerate().filter(|(at, _)| !targets.contains(at));
    let excluded: Vec<_> = excluded.map(|(_, member)| member.id.to_string()).collect();
    if !excluded.is_empty() {
        app.ui.message(&format!("no faults are injected into: {}", excluded.join(" ")));
    }
    for _ in 0..INITIAL_VIDEOS {
        load.upload().await?;
    }

    let run = ChaosRun { args: &args, cluster: &cluster, load: &load, app };
    let mut records = Vec::new();
    let injected = Box::pin(run.inject_under_load(schedule, &mut records)).await;
    app.ui.message("reading all videos back");
    let lost_videos = run.read_back_all().await;

    // A call of the lab itself that fails says nothing about the guarantees.
    let (exited_nodes, lab_failure) = match exited_nodes(&cluster).await {
        Ok(nodes) => (nodes, injected.err()),
        Err(failure) => (Vec::new(), injected.err().or(Some(failure))),
    };

    let faults: Vec<_> = records.iter().map(|record| record.outcome.clone()).collect();
    let verdicts = check_guarantees(&Evidence {
        oracle: &load.oracle.borrow(),
        faults: &faults,
        lost_videos: &lost_videos,
        exited_nodes: &exited_nodes,
        pause_max: args.pause_max,
    });
    let report = run.report(seed, &records, lost_videos.len(), exited_nodes, &verdicts);

    // After a violation the videos are kept.
    if all_held(&verdicts) && !args.keep {
        load.clean_up().await?;
    } else {
        app.ui.message(&kept);
    }
    app.ui.set_interrupt_message(None);
    output::item(&app.style, &CHAOS, &report, render_chaos)?;

    let repeat = format!("to reproduce: `{}`", args.repro_command(seed));
    let exit = exit_for_verdicts(&verdicts, &repeat)?;
    match lab_failure {
        Some(failure) => Err(failure.hint(repeat).into()),
        None => Ok(exit),
    }
}

fn print_plan(schedule: Schedule, cluster: &Cluster, app: &App) -> anyhow::Result<Exit> {
    let most = if max_faulty_nodes(cluster.members.len()) == 1 { "one node" } else { "two nodes" };
    let has_targets = !cluster.fault_targets().is_empty();
    if has_targets {
        app.ui.plan(&format!(
            "plan: one fault after the other, at most {most} at a time, in this order"
        ));
    } else {
        app.ui.plan("plan: client load only, because no node allows faults");
    }

    let shown = if has_targets { SHOWN } else { 0 };
    if shown == 0 && app.style.is_for_people() {
        return Ok(Exit::Ok);
    }

    let row = |fault: PlannedFault| {
        let nodes = fault.targets.iter().map(|at| cluster.members[*at].id.to_string()).collect();
        PlannedFaultRow::new(&fault, nodes)
    };
    let rows: Vec<_> = schedule.take(shown).map(row).collect();
    output::list(&app.style, &PLANNED_FAULTS, &rows, None)?;
    Ok(Exit::Ok)
}

/// Nodes that exited by themselves.
async fn exited_nodes(cluster: &Cluster) -> Result<Vec<String>, Failure> {
    let ended = cluster.processes().await?.into_iter().filter(|process| !process.ended.is_empty());
    Ok(ended.map(|process| format!("{}  {}", process.addr, process.ended)).collect())
}

struct ChaosRun<'a> {
    args: &'a ChaosArgs,
    cluster: &'a Cluster,
    load: &'a LoadGenerator,
    app: &'a App,
}

impl ChaosRun<'_> {
    /// Injects all faults while the clients run.
    async fn inject_under_load(
        &self,
        schedule: Schedule,
        records: &mut Vec<FaultRecord>,
    ) -> Result<(), Failure> {
        let inject = async {
            let injected = self.inject_faults(schedule, records).await;
            self.load.stop();
            injected
        };
        tokio::join!(inject, Box::pin(self.load.run())).0
    }

    /// Injects one fault after the other until time is up, or until the cluster does not recover
    /// from one. Fails when a fault cannot be injected.
    async fn inject_faults(
        &self,
        schedule: Schedule,
        records: &mut Vec<FaultRecord>,
    ) -> Result<(), Failure> {
        let until = self.load.now() + self.args.total_duration();
        if self.cluster.fault_targets().is_empty() {
            tokio::time::sleep(until.saturating_sub(self.load.now())).await;
            return Ok(());
        }

        for fault in schedule {
            tokio::time::sleep(IDLE_BETWEEN_FAULTS).await;
            if self.load.now() >= until {
                break;
            }

            let (targets, leader) = self.pick_targets(&fault).await;
            if targets.is_empty() {
                continue;
            }
            let record = self.run_fault(&fault, &targets, leader).await?;
            let has_recovered = record.outcome.recovered_after.is_some();
            records.push(record);
            if !has_recovered {
                break;
            }
        }
        Ok(())
    }

    /// The nodes to inject the fault into, and the current leader.
    async fn pick_targets(&self, fault: &PlannedFault) -> (Vec<usize>, Option<usize>) {
        let leader = self.cluster.leader().await;
        let allowed = self.cluster.fault_targets();
        let mut targets = fault.targets.clone();
        if let Some(leader) = leader
            && fault.targets_leader
            && !targets.contains(&leader)
        {
            targets[0] = leader;
        }
        targets.retain(|target| allowed.contains(target));
        (targets, leader)
    }

    /// Waits for the scrub, if chunks were corrupted, and then for repair.
    async fn has_recovered(
        &self,
        targets: &[usize],
        corrupted: &[CorruptedReplica],
        since_ms: u64,
    ) -> Result<bool, Failure> {
        let is_scrubbed =
            corrupted.is_empty() || self.cluster.wait_until_scrubbed(targets, since_ms).await;
        let limit = self.args.recovery_max;
        let until = self.load.now() + limit;
        if !is_scrubbed || !self.cluster.wait_until_recovered(now_ms(), limit).await? {
            return Ok(false);
        }

        // The survey that has found nothing to repair may have begun before the scrub ended.
        let left = until.saturating_sub(self.load.now());
        Ok(wait_until_repaired(self.cluster, corrupted, left).await)
    }

    /// Injects one fault, holds it, clears it, and waits until the cluster has recovered.
    async fn run_fault(
        &self,
        fault: &PlannedFault,
        targets: &[usize],
        leader: Option<usize>,
    ) -> Result<FaultRecord, Failure> {
        let name = |at: usize| self.cluster.members[at].id.to_string();
        let mut record = FaultRecord {
            nodes: targets.iter().map(|at| name(*at)).collect(),
            leader: leader.filter(|leader| targets.contains(leader)).map(name),
            details: fault.describe(),
            notes: Vec::new(),
            outcome: FaultOutcome {
                kind: fault.kind,
                began: self.load.now(),
                cleared_at: Duration::ZERO,
                recovered_after: None,
                minority: Vec::new(),
            },
        };

        let message = format!("{} {} {}", fault.kind, record.nodes.join(" "), record.details);
        self.print_event(message.trim_end());

        let since_ms = now_ms();
        let injected = self.cluster.inject(fault, targets).await;
        if injected.is_ok() {
            self.hold_fault(fault, targets, &mut record.outcome).await;
        }
        self.cluster.clear_faults(fault).await;
        record.outcome.cleared_at = self.load.now();

        let corrupted = injected.map_err(|failure| {
            let what = format!("the lab could not inject the fault `{}`", fault.kind);
            Failure::new(failure.code, what).because(failure)
        })?;
        record.notes = corrupted.iter().map(chunk_note).collect();

        let has_recovered = self.has_recovered(targets, &corrupted, since_ms).await;
        // The lab ends after a failure, and reports what it has seen so far.
        let has_recovered = has_recovered.unwrap_or_else(|failure| {
            record.notes.push(format!("the lab was aborted: {failure}"));
            false
        });

        let recovered_after = self.load.now().saturating_sub(record.outcome.cleared_at);
        record.outcome.recovered_after = has_recovered.then_some(recovered_after);
        if has_recovered {
            self.print_event(&format!("recovered after {}", human_duration(recovered_after)));
        } else {
            self.print_event("not recovered");
        }
        Ok(record)
    }

    fn print_event(&self, text: &str) {
        self.app.ui.message(&format!("{:>6}  {text}", human_duration(self.load.now())));
    }

    /// Waits until the fault ends. During a partition it probes the nodes that are cut off.
    async fn hold_fault(
        &self,
        fault: &PlannedFault,
        targets: &[usize],
        outcome: &mut FaultOutcome,
    ) {
        if fault.kind == FaultKind::Corrupt {
            return;
        }

        let until = outcome.began + fault.duration;
        if fault.kind == FaultKind::Partition {
            let detected_at = outcome.began + PARTITION_DETECTED_AFTER;
            tokio::time::sleep(detected_at.saturating_sub(self.load.now())).await;
            let video = self.load.first_video();
            let probes = targets.iter().map(|at| {
                probe_minority(self.cluster.connector(), &self.cluster.members[*at], &video)
            });
            outcome.minority = join_all(probes).await;
        }
        tokio::time::sleep(until.saturating_sub(self.load.now())).await;
    }

    /// Reads back every acknowledged video. Returns those that are lost or differ, and why.
    async fn read_back_all(&self) -> Vec<String> {
        let videos = self.load.oracle.borrow().videos.clone();
        let mut lost = Vec::new();
        let mut until = self.load.now() + READ_BACK_TIMEOUT;
        for video in videos {
            loop {
                match self.load.download(&video).await {
                    Ok(true) => {
                        until = self.load.now() + READ_BACK_TIMEOUT;
                        break;
                    }
                    Ok(false) => {
                        lost.push(format!(
                            "video {} was read back with different content",
                            video.video
                        ));
                        break;
                    }
                    Err(failure) if self.load.now() >= until => {
                        lost.push(format!("video {}: {failure}", video.video));
                        break;
                    }
                    Err(_) => tokio::time::sleep(READ_BACK_PAUSE).await,
                }
            }
        }
        lost
    }

    fn report(
        &self,
        seed: u64,
        records: &[FaultRecord],
        lost_videos: usize,
        exited_nodes: Vec<String>,
        verdicts: &[Verdict],
    ) -> ChaosReport {
        let oracle = self.load.oracle.borrow();
        let until = self.load.now();
        ChaosReport {
            outcome: report::outcome(verdicts),
            seed,
            nodes: self.cluster.members.len(),
            lasted_ms: millis(until),
            faults: records.iter().map(|record| FaultRow::new(record, &oracle)).collect(),
            operations: Operation::ALL.map(|op| OperationRow::new(op, &oracle, until)).into(),
            films_acknowledged: oracle.videos.len(),
            films_intact: oracle.videos.len().saturating_sub(lost_videos),
            nodes_ended: exited_nodes,
            promises: verdicts.iter().map(GuaranteeRow::new).collect(),
            repeat: self.args.repro_command(seed),
        }
    }
}

fn chunk_note(corrupted: &CorruptedReplica) -> String {
    format!("chunk {} of asset {}", hash_text(&corrupted.chunk.hash), corrupted.chunk.asset)
}

fn now_ms() -> u64 {
    u64::try_from(jiff::Timestamp::now().as_millisecond()).unwrap_or(0)
}
