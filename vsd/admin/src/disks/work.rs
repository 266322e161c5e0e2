//! What the reconciler still has to do after a change of disks, and what keeps it from that.

use std::{
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use tokio::time::sleep;
use vs_core::{error::Failure, text::shell_quote};
use vs_wire::v1::{
    self, DiskState,
    disk_work::{OldDir, State},
};
use vsd_cluster::disks::report::DrainProgress;

use super::proposal::name_of;
use crate::{
    service::AdminService,
    status::disk_copies::{fallback_dir, journal_disks},
};

/// How long a plan waits for the copies to be counted.
const COUNT_WAIT: Duration = Duration::from_secs(10);
const COUNT_POLL: Duration = Duration::from_millis(20);

/// Why the work cannot go on, and what helps.
struct Obstacle {
    why: String,
    remedy: String,
}

/// What the node knows of its disks at one moment.
#[derive(Clone, Debug, Default)]
struct Progress {
    report: v1::DisksReport,
    drain_dirs: Vec<PathBuf>,
    /// The directories that are to be removed, or are still closing.
    leaving_dirs: Vec<PathBuf>,
    drain: DrainProgress,
    /// Whether the reconciler has found nothing more that it can do.
    is_idle: bool,
    keeps_given_up: bool,
    /// Present if the library depends on this node's metadata journal.
    journal: Option<v1::JournalReport>,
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

    pub(crate) fn disk_work(
        &self,
        request: &v1::GetDiskWorkRequest,
    ) -> Result<v1::DiskWork, Failure> {
        // In this order, the report is no older than what is said about it, and no change goes unnoticed.
        let was_idle = self.disks.is_idle();
        let progress = Progress {
            drain_dirs: self.disk_manager.config().storage.drain_dirs,
            leaving_dirs: self.disk_manager.leaving_dirs(),
            drain: self.disks.drain_progress(),
            is_idle: was_idle && self.disks.is_idle(),
            keeps_given_up: self.given_up.has_journals(),
            journal: self.meta.journal_report().filter(|journal| !journal.is_optional),
            report: self.disks.report(),
        };

        let mut work = progress.describe();
        work.set_old_dir(progress.fate_of(request));
        work.set_safety(self.safety(progress.is_mirrored())?);
        Ok(work)
    }
}

impl Progress {
    fn describe(&self) -> v1::DiskWork {
        let mut work = v1::DiskWork { bytes_left: self.bytes_left(), ..Default::default() };
        let is_draining = self.draining().next().is_some() || !self.leaving_dirs.is_empty();

        if !self.report.is_counted {
            work.set_state(State::Running);
        } else if !is_draining && !self.is_degraded() && !self.has_surplus() {
            work.set_state(State::Done);
        } else if let Some(Obstacle { why, remedy }) = self.obstacle() {
            work = v1::DiskWork { why, remedy, ..work };
            work.set_state(State::Blocked);
        } else {
            if self.is_idle && self.draining().any(|dir| dir.chunk_bytes > 0) {
                "waiting for deleted videos to be freed".clone_into(&mut work.why);
            }
            work.set_state(State::Running);
        }
        work
    }

    fn fate_of(&self, asked: &v1::GetDiskWorkRequest) -> OldDir {
        let path = PathBuf::from(&asked.old_path);
        let listed = self
            .report
            .dirs
            .iter()
            .find(|dir| dir.id == asked.old_dir && dir.path == asked.old_path);
        match listed {
            _ if self.leaving_dirs.contains(&path) => OldDir::Leaving,
            None => OldDir::Removed,
            Some(dir) if dir.state() == DiskState::Drained => OldDir::Drained,
            Some(_) if self.drain_dirs.contains(&path) => OldDir::Leaving,
            Some(_) => OldDir::InUse,
        }
    }

    /// Lists the directories that are still to be emptied or removed, also those that have failed meanwhile.
    fn draining(&self) -> impl Iterator<Item = &v1::DirReport> {
        self.report.dirs.iter().filter(|dir| {
            let is_among =
                |paths: &[PathBuf]| paths.iter().any(|path| path == Path::new(&dir.path));
            is_among(&self.leaving_dirs)
                || (is_among(&self.drain_dirs) && dir.state() != DiskState::Drained)
        })
    }

    fn is_mirrored(&self) -> bool {
        self.report.is_mirrored()
            && self.journal.as_ref().is_none_or(|journal| journal_disks(journal, &self.report) > 1)
    }

    fn is_degraded(&self) -> bool {
        self.report.copies == Some(2) && !self.is_mirrored()
    }

    fn has_surplus(&self) -> bool {
        self.report.copies == Some(1) && self.report.mirror_bytes > 0 && !self.is_idle
    }

    fn bytes_left(&self) -> u64 {
        let second_bytes = self.report.mirror_bytes;
        let chunk_bytes: u64 = self.report.dirs.iter().map(|dir| dir.chunk_bytes).sum();
        let staying = self.report.dirs.iter().filter(|dir| dir.keeps_copies());
        let held_bytes: u64 = staying.map(|dir| dir.chunk_bytes).sum();

        let copies = if self.report.copies == Some(2) { 2 } else { 1 };
        let to_copy = ((chunk_bytes - second_bytes) * copies).saturating_sub(held_bytes);
        if self.has_surplus() { to_copy.max(second_bytes) } else { to_copy }
    }

    fn obstacle(&self) -> Option<Obstacle> {
        if !self.is_idle {
            None
        } else if let Some(obstacle) = self.draining().find_map(|dir| self.drain_obstacle(dir)) {
            Some(obstacle)
        } else if self.is_degraded() && self.leaving_dirs.is_empty() {
            self.mirror_obstacle()
        } else {
            None
        }
    }

    fn drain_obstacle(&self, dir: &v1::DirReport) -> Option<Obstacle> {
        let name = name_of(dir);
        let is_leaving = self.leaving_dirs.contains(&PathBuf::from(&dir.path));
        let give_up =
            format!("see what giving it up costs: `vsctl disk rm {name} --lost --dry-run`");

        // A disk that the mirror needs has to stay, even if it is empty.
        let is_needed = fallback_dir(&self.report) == Some(dir);
        let drain = match self.drain {
            DrainProgress::Copied if is_needed => DrainProgress::Copying,
            drain => drain,
        };

        let (why, remedy) = match (dir.state(), drain) {
            // Its successor is at the path of a directory that is still closing.
            _ if dir.keeps_copies() => return None,
            (DiskState::Failed | DiskState::Absent, _) => {
                (format!("{name} has failed before it was empty"), give_up)
            }
            (DiskState::ReadOnly, _) if !is_leaving => (
                format!("{name} is read-only, and cannot be emptied"),
                format!("vsctl disk rm {name}"),
            ),
            (_, DrainProgress::Stranded) => {
                (format!("{name} holds damaged chunks that have no other copy"), give_up)
            }
            (_, DrainProgress::Copying) if let Some(failed) = self.failed_disk() => (
                format!("{name} cannot be emptied, because {failed} has failed"),
                format!(
                    "run `vsctl disk replace {failed} DIR`, or keep {name} with `vsctl disk add {}`",
                    shell_quote(&dir.path)
                ),
            ),
            (_, DrainProgress::Copying) => (
                format!("the other disks do not take the rest of {name}"),
                "check them with `vsctl disk ls`, or add one with `vsctl disk add DIR`".to_owned(),
            ),
            (DiskState::Draining | DiskState::ReadOnly, _) if self.keeps_given_up => (
                format!("{name} may hold videos that a recovery has given up"),
                "vsctl status".to_owned(),
            ),
            _ => {
                return self
                    .journal
                    .as_ref()
                    .filter(|journal| journal.dirs.iter().all(|path| *path == dir.path))
                    .and_then(journal_obstacle);
            }
        };
        Some(Obstacle { why, remedy })
    }

    fn failed_disk(&self) -> Option<String> {
        let has_failed =
            |dir: &&v1::DirReport| !dir.is_readable() || dir.state() == DiskState::ReadOnly;
        self.report
            .dirs
            .iter()
            .filter(has_failed)
            .find(|dir| !self.drain_dirs.contains(&PathBuf::from(&dir.path)))
            .map(name_of)
    }

    fn mirror_obstacle(&self) -> Option<Obstacle> {
        if self.report.is_mirrored() {
            return self.journal.as_ref().and_then(journal_obstacle);
        }
        Some(match self.failed_disk() {
            Some(name) => Obstacle {
                why: format!("the mirror is incomplete, and waits for {name}"),
                remedy: format!("mount it, or run `vsctl disk replace {name} DIR`"),
            },
            None => Obstacle {
                why: "the mirror is incomplete, for want of a second disk with room".to_owned(),
                remedy: "vsctl disk add DIR".to_owned(),
            },
        })
    }
}

/// A journal that has met no fault is on its way to the other disks.
fn journal_obstacle(journal: &v1::JournalReport) -> Option<Obstacle> {
    let fault = journal.faults.first()?;
    Some(Obstacle {
        why: format!("cannot write the metadata journal to {fault}"),
        remedy: "vsctl doctor".to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Two disks, of which the second is to be drained.
    fn progress(second: DiskState) -> Progress {
        let dir = |id: u64, state: DiskState| v1::DirReport {
            id,
            path: format!("/{id}"),
            failure_domain: id,
            state: state.into(),
            ..Default::default()
        };
        let dirs = vec![dir(1, DiskState::Ok), dir(2, second)];
        Progress {
            report: v1::DisksReport { dirs, is_counted: true, ..Default::default() },
            drain_dirs: vec!["/2".into()],
            drain: DrainProgress::Copied,
            is_idle: true,
            ..Progress::default()
        }
    }

    fn outcome(progress: &Progress) -> (State, OldDir) {
        let second = v1::GetDiskWorkRequest { old_dir: 2, old_path: "/2".to_owned() };
        (progress.describe().state(), progress.fate_of(&second))
    }

    #[test]
    fn a_drain_is_blocked_only_when_nothing_more_can_be_copied() {
        let stuck = Progress { drain: DrainProgress::Copying, ..progress(DiskState::Draining) };
        assert_eq!(outcome(&stuck), (State::Blocked, OldDir::Leaving));
        assert_eq!(
            outcome(&Progress { is_idle: false, ..stuck }),
            (State::Running, OldDir::Leaving)
        );
        assert_eq!(outcome(&progress(DiskState::Drained)), (State::Done, OldDir::Drained));
    }

    #[test]
    fn a_drain_is_blocked_while_the_mirror_needs_the_disk() {
        let mut needed = progress(DiskState::Draining);
        needed.report.copies = Some(2);
        assert_eq!(outcome(&needed), (State::Blocked, OldDir::Leaving));
    }

    #[test]
    fn a_drain_that_fails_or_is_called_off_has_emptied_nothing() {
        for state in [DiskState::Failed, DiskState::Absent, DiskState::ReadOnly] {
            assert_eq!(outcome(&progress(state)), (State::Blocked, OldDir::Leaving), "{state:?}");
        }
        let called_off = Progress { drain_dirs: Vec::new(), ..progress(DiskState::Ok) };
        assert_eq!(outcome(&called_off), (State::Done, OldDir::InUse));
    }

    #[test]
    fn a_disk_is_removed_only_once_it_is_closed() {
        let mut removed = Progress { drain_dirs: Vec::new(), ..progress(DiskState::Ok) };
        removed.report.dirs.pop();
        assert_eq!(outcome(&removed), (State::Done, OldDir::Removed));

        let closing = Progress { leaving_dirs: vec!["/2".into()], ..removed };
        assert_eq!(outcome(&closing), (State::Running, OldDir::Leaving));
    }
}
