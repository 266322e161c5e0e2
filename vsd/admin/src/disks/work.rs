//! What the reconciler still has to do after a change of disks, and what keeps it from that.

use std::time::{Duration, Instant};

use tokio::time::sleep;
use vs_core::error::Failure;
use vs_wire::v1::{self, DiskState, disk_work::State};

use super::proposal::name_of;
use crate::service::AdminService;

/// How long a plan waits for the copies to be counted.
const COUNT_WAIT: Duration = Duration::from_secs(10);
const COUNT_POLL: Duration = Duration::from_millis(20);

/// What the reconciler knows beyond its report.
#[derive(Clone, Copy, Debug)]
struct Reconciler {
    /// It has found nothing more that it can do.
    is_idle: bool,
    needs_drain_copy: bool,
    keeps_given_up: bool,
}

impl AdminService {
    /// Describes the disks, after a limited wait for their copies to be counted.
    pub(super) async fn counted_disks(&self) -> v1::DisksReport {
        let began = Instant::now();
        loop {
            let report = self.disks.report();
            if report.is_counted || began.elapsed() > COUNT_WAIT {
                return report;
            }
            sleep(COUNT_POLL).await;
        }
    }

    pub(crate) fn disk_work(&self) -> Result<v1::DiskWork, Failure> {
        // In this order, the report is no older than what is said about it.
        let leaving = self.disk_manager.leaving_dirs();
        let leaving: Vec<_> = leaving.iter().map(|path| path.display().to_string()).collect();
        let reconciler = Reconciler {
            needs_drain_copy: self.disks.needs_drain_copy(),
            is_idle: self.disks.is_idle(),
            keeps_given_up: self.given_up.has_journals(),
        };
        let report = self.disks.report();

        let mut work = describe(&report, leaving, reconciler);
        work.set_safety(self.safety(report.is_mirrored())?);
        Ok(work)
    }
}

fn describe(
    report: &v1::DisksReport,
    leaving_paths: Vec<String>,
    reconciler: Reconciler,
) -> v1::DiskWork {
    let is_draining = |dir: &&v1::DirReport| {
        dir.state() == DiskState::Draining || leaving_paths.contains(&dir.path)
    };
    let draining: Vec<_> = report.dirs.iter().filter(is_draining).collect();
    let is_degraded = report.copies == Some(2) && !report.is_mirrored();
    let has_surplus = report.copies == Some(1) && report.mirror_bytes > 0 && !reconciler.is_idle;

    let chunk_bytes: u64 = report.dirs.iter().map(|dir| dir.chunk_bytes).sum();
    let single_bytes =
        if is_degraded { chunk_bytes.saturating_sub(2 * report.mirror_bytes) } else { 0 };
    let surplus_bytes = if has_surplus { report.mirror_bytes } else { 0 };
    let bytes_left = draining
        .iter()
        .map(|dir| dir.chunk_bytes)
        .sum::<u64>()
        .max(single_bytes)
        .max(surplus_bytes);

    let mut work = v1::DiskWork { bytes_left, ..Default::default() };
    let is_done = draining.is_empty() && leaving_paths.is_empty() && !is_degraded && !has_surplus;
    let obstacle = draining.iter().find_map(|dir| drain_obstacle(dir, reconciler)).or_else(|| {
        is_degraded.then(|| mirror_obstacle(report)).filter(|_it| leaving_paths.is_empty())
    });

    if report.is_counted && is_done {
        work.set_state(State::Done);
    } else if let Some((why, remedy)) =
        obstacle.filter(|_it| report.is_counted && reconciler.is_idle)
    {
        work = v1::DiskWork { why, remedy, ..work };
        work.set_state(State::Blocked);
    } else {
        if reconciler.is_idle && draining.iter().any(|dir| dir.chunk_bytes > 0) {
            "waiting for uploads to end, and for deleted videos to be freed"
                .clone_into(&mut work.why);
        }
        work.set_state(State::Running);
    }
    v1::DiskWork { leaving_paths, ..work }
}

/// Says why an idle reconciler cannot empty a directory, and what helps.
fn drain_obstacle(dir: &v1::DirReport, reconciler: Reconciler) -> Option<(String, String)> {
    let name = name_of(dir);
    let give_up = format!("see what giving it up costs: `vsctl disk rm {name} --lost --dry-run`");
    if !dir.is_readable() {
        Some((format!("{name} has failed before it was empty"), give_up))
    } else if reconciler.needs_drain_copy {
        let why = format!("the other disks do not take the rest of {name}");
        Some((
            why,
            "check them with `vsctl disk ls`, or add one with `vsctl disk add DIR`".to_owned(),
        ))
    } else if dir.damaged_chunks > 0 && dir.state() == DiskState::Draining {
        Some((format!("{name} holds damaged chunks that have no other copy"), give_up))
    } else if reconciler.keeps_given_up && dir.state() == DiskState::Draining {
        Some((
            format!("{name} holds videos that a recovery has given up"),
            "see `vsctl status`".to_owned(),
        ))
    } else {
        None
    }
}

/// Says why an idle reconciler cannot complete a mirror, and what helps.
fn mirror_obstacle(report: &v1::DisksReport) -> (String, String) {
    if let Some(dir) = report.dirs.iter().find(|dir| !dir.is_readable()) {
        let name = name_of(dir);
        return (
            format!("the mirror is incomplete, and waits for {name}"),
            format!("mount it, or run `vsctl disk replace {name} DIR`"),
        );
    }
    (
        "the mirror is incomplete, since no second disk has room".to_owned(),
        "vsctl disk add DIR".to_owned(),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    const BUSY: Reconciler =
        Reconciler { is_idle: false, needs_drain_copy: true, keeps_given_up: false };
    const STUCK: Reconciler = Reconciler { is_idle: true, ..BUSY };
    const IDLE: Reconciler = Reconciler { needs_drain_copy: false, ..STUCK };

    fn disks(second: DiskState) -> v1::DisksReport {
        let dir = |id, state: DiskState| v1::DirReport {
            id,
            failure_domain: id,
            state: state.into(),
            chunk_bytes: 7,
            ..Default::default()
        };
        v1::DisksReport {
            dirs: vec![dir(1, DiskState::Ok), dir(2, second)],
            is_counted: true,
            ..Default::default()
        }
    }

    #[test]
    fn a_drain_is_blocked_only_when_nothing_more_can_be_copied() {
        let state =
            |reconciler| describe(&disks(DiskState::Draining), Vec::new(), reconciler).state();
        assert_eq!(
            [BUSY, STUCK, IDLE].map(state),
            [State::Running, State::Blocked, State::Running]
        );
    }

    #[test]
    fn nothing_is_done_before_it_is_counted_and_closed() {
        let settled = disks(DiskState::Ok);
        let uncounted = v1::DisksReport { is_counted: false, ..settled.clone() };
        assert_eq!(describe(&settled, Vec::new(), IDLE).state(), State::Done);
        assert_eq!(describe(&uncounted, Vec::new(), IDLE).state(), State::Running);
        assert_eq!(describe(&settled, vec!["/mnt/old".to_owned()], IDLE).state(), State::Running);
    }
}
