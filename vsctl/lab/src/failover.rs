//! `vsctl lab failover`: kills the leader repeatedly, and measures when writes and reads resume.

use std::time::{Duration, Instant};

use clap::{Args, ValueEnum};
use uuid::Uuid;
use vs_client::{connect::FailoverClient, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    unit::{duration_in_words, millis},
};
use vs_wire::v1::{self, Blow};
use vsctl_terminal::{app::App, output};

use crate::{
    cluster::Cluster,
    report::{
        self, FAILOVERS, FailoverPlanRow, FailoverReport, FailoverRow, GuaranteeRow,
        PLANNED_FAILOVERS, duration, exit_for_verdicts, render_failover,
    },
    verdict::Verdict,
};

const AFTER_HELP: &str = "\
Examples:
  vsctl lab failover
  vsctl lab failover --times 20 --fault freeze -o json

Times are measured by a client that knows all nodes and uses any that responds.
Exits 8 when one failover took longer than --pause-max.";

/// How long the old leader is down: longer than an election takes.
const LEADER_DOWNTIME: Duration = Duration::from_secs(5);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(60);
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(120);

/// Kill the leader repeatedly and measure the failover time
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub struct FailoverArgs {
    /// Number of failovers
    #[arg(long, value_name = "N", default_value_t = 5)]
    #[arg(value_parser = clap::value_parser!(u16).range(1..=1_000))]
    times: u16,
    /// How to take the leader down
    #[arg(long, value_name = "HOW")]
    #[arg(value_enum, default_value_t = LeaderFault::Kill)]
    fault: LeaderFault,
    /// Longest acceptable stall of reads and writes
    #[arg(long, value_name = "TIME", default_value = "10s", value_parser = duration)]
    pause_max: Duration,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum LeaderFault {
    /// Kill the process
    Kill,
    /// Stop the process for a while
    Freeze,
}

impl LeaderFault {
    fn name(self) -> &'static str {
        match self {
            Self::Kill => "kill",
            Self::Freeze => "freeze",
        }
    }
}

impl From<LeaderFault> for Blow {
    fn from(fault: LeaderFault) -> Self {
        match fault {
            LeaderFault::Kill => Self::Kill,
            LeaderFault::Freeze => Self::Freeze,
        }
    }
}

/// How long after the fault the first write and read succeeded.
#[derive(Clone, Debug)]
struct Failover {
    leader: String,
    write: Duration,
    read: Duration,
}

/// Takes the leader down so many times, and reports how long each failover took.
pub(crate) async fn run(args: FailoverArgs, app: &App) -> anyhow::Result<Exit> {
    FAILOVERS.check(&app.style)?;
    let cluster = Cluster::find(app, false).await?;
    cluster.check_size()?;
    if app.dry_run {
        let fault = args.fault.name();
        let downtime = duration_in_words(LEADER_DOWNTIME);
        app.ui.plan(&format!("plan: {fault} the leader {} times, for {downtime} each", args.times));
        let plan =
            FailoverPlanRow { blow: fault, times: args.times, away_ms: millis(LEADER_DOWNTIME) };
        output::data(&app.style, &PLANNED_FAILOVERS, &plan)?;
        return Ok(Exit::Ok);
    }

    let _lock = cluster.lock()?;
    app.ui.set_interrupt_message(Some(
        "interrupted; a node that is down comes back within seconds".to_owned(),
    ));
    let mut failovers = Vec::new();
    for nth in 1..=args.times {
        let failover = fail_over(&cluster, args.fault).await?;
        let write_ms = millis(failover.write);
        let read_ms = millis(failover.read);
        app.ui.message(&format!(
            "{nth:>4}  {}  first write {write_ms} ms, first read {read_ms} ms",
            failover.leader
        ));
        failovers.push(failover);
    }

    cluster.wait_until_healthy(RECOVERY_TIMEOUT).await?;
    let verdict = verdict(&failovers, args.pause_max);
    let report = report(&failovers, args.fault, &verdict);
    output::item(&app.style, &FAILOVERS, &report, render_failover)?;
    exit_for_verdicts(&[verdict], "see the state of the nodes: `vsctl cluster status`")
}

/// Kills the leader once. Returns how long it took until both writes and reads had resumed.
pub(crate) async fn failover_time(cluster: &Cluster) -> Result<Duration, Failure> {
    let _lock = cluster.lock()?;
    let Failover { write, read, .. } = fail_over(cluster, LeaderFault::Kill).await?;
    cluster.wait_until_healthy(RECOVERY_TIMEOUT).await?;
    Ok(write.max(read))
}

/// Waits for a healthy cluster, takes its leader down, and measures until other nodes answer.
async fn fail_over(cluster: &Cluster, fault: LeaderFault) -> Result<Failover, Failure> {
    cluster.wait_until_healthy(RECOVERY_TIMEOUT).await?;
    let leader = cluster
        .leader()
        .await
        .ok_or_else(|| Failure::new(ErrorCode::NotLeader, "there is no leader"))?;

    // Use both clients once, so that they are already connected when the leader goes down.
    let writer = FailoverClient::new(cluster.connector(), cluster.endpoints());
    let reader = FailoverClient::new(cluster.connector(), cluster.endpoints());
    tokio::try_join!(first_write(&writer), first_read(&reader))?;

    cluster.inject_process_fault(leader, fault.into(), LEADER_DOWNTIME).await?;
    let began = Instant::now();
    let write = async { first_write(&writer).await.map(|()| began.elapsed()) };
    let read = async { first_read(&reader).await.map(|()| began.elapsed()) };
    let (write, read) = tokio::try_join!(write, read)?;
    Ok(Failover { leader: cluster.members[leader].id.to_string(), write, read })
}

/// Makes a replicated change: it opens a client session.
async fn first_write(cluster: &FailoverClient) -> Result<(), Failure> {
    let client = Uuid::new_v4().to_string();
    let request = v1::OpenClientRequest { client: client.clone() };
    let open = rpc!(meta.open_client);
    let opened = cluster.query(ANSWER_TIMEOUT, request, open).await?;
    let close = opened.client.meta().close_client(v1::CloseClientRequest { client }).await;
    // A session that cannot be closed expires.
    drop(close);
    Ok(())
}

/// Makes a linearizable read.
async fn first_read(cluster: &FailoverClient) -> Result<(), Failure> {
    let request = v1::ListVideosRequest { limit: 1, ..v1::ListVideosRequest::default() };
    let list = rpc!(meta.list_videos);
    cluster.query(ANSWER_TIMEOUT, request, list).await.map(drop)
}

fn verdict(failovers: &[Failover], pause_max: Duration) -> Verdict {
    let mut why = Vec::new();
    for Failover { leader, write, read } in failovers {
        for (what, took) in [("write", *write), ("read", *read)] {
            if took > pause_max {
                why.push(format!(
                    "first {what} {} after {leader} went down",
                    duration_in_words(took)
                ));
            }
        }
    }

    Verdict {
        id: "AVL-2",
        promise: "metadata writes and reads resume within seconds",
        held: Some(why.is_empty()),
        why,
    }
}

fn report(failovers: &[Failover], fault: LeaderFault, verdict: &Verdict) -> FailoverReport {
    let row = |(nth, failover): (usize, &Failover)| FailoverRow {
        nth: nth + 1,
        leader: failover.leader.clone(),
        write_ms: millis(failover.write),
        read_ms: millis(failover.read),
    };
    let (write_ms_median, write_ms_max) = spread(failovers, |failover| failover.write);
    let (read_ms_median, read_ms_max) = spread(failovers, |failover| failover.read);

    FailoverReport {
        outcome: report::outcome(std::slice::from_ref(verdict)),
        blow: fault.name(),
        failovers: failovers.iter().enumerate().map(row).collect(),
        write_ms_median,
        write_ms_max,
        read_ms_median,
        read_ms_max,
        promises: vec![GuaranteeRow::new(verdict)],
    }
}

/// Median and longest, in milliseconds.
fn spread(failovers: &[Failover], of: impl Fn(&Failover) -> Duration) -> (u64, u64) {
    let mut took: Vec<_> = failovers.iter().map(|failover| millis(of(failover))).collect();
    took.sort_unstable();
    let middle = took.len() / 2;
    let median = match took.len() {
        0 => 0,
        even if even % 2 == 0 => u64::midpoint(took[middle - 1], took[middle]),
        _ => took[middle],
    };
    (median, took.last().copied().unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;
    use vsctl_terminal::testing::assert_keys;

    fn failovers(writes_ms: &[u64]) -> Vec<Failover> {
        let one = |ms: &u64| Failover {
            leader: "n1".to_owned(),
            write: Duration::from_millis(*ms),
            read: Duration::from_millis(ms / 2),
        };
        writes_ms.iter().map(one).collect()
    }

    #[test]
    fn slowest_failover_decides_the_verdict() {
        let three = failovers(&[900, 300, 4_000]);
        let limit = Duration::from_secs(3);
        let verdict = verdict(&three, limit);
        assert_eq!((verdict.held, verdict.why.len()), (Some(false), 1), "{verdict:?}");
        let report = report(&three, LeaderFault::Kill, &verdict);
        assert_eq!(report.outcome, "broken");
        assert_eq!([report.write_ms_median, report.write_ms_max], [900, 4_000]);
        assert_eq!([report.read_ms_median, report.read_ms_max], [450, 2_000]);
        let keys = "outcome blow failovers write_ms_median write_ms_max read_ms_median \
                    read_ms_max promises";
        assert_keys(&FAILOVERS, &report, keys);
        let even = failovers(&[100, 300]);
        assert_eq!(spread(&even, |of| of.write), (200, 300));
        assert_eq!(super::verdict(&even, limit).held, Some(true));
    }
}
