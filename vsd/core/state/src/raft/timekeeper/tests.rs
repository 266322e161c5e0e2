use vs_core::id::NodeId;

use super::*;
use crate::{
    meta::table::SettingName,
    testing::{TestMeta, begin, code, upload_id, video_id},
};

/// A state machine with a leader that polls every second.
struct Leader {
    meta: TestMeta,
    timekeeper: Timekeeper,
    now: Duration,
}

impl Leader {
    fn of(meta: TestMeta) -> Self {
        let term = LeaderTerm::new(1, NodeId(1));
        let timekeeper = Timekeeper::new(term, Timing::STANDARD, Duration::ZERO);
        Self { meta, timekeeper, now: Duration::ZERO }
    }

    /// Returns the number of ticks.
    fn wait_s(&mut self, seconds: u64) -> usize {
        let mut ticks = 0;
        for _ in 0..seconds {
            self.now += TICK_INTERVAL;
            let due = self.timekeeper.due_tick(self.meta.view(), self.now).expect("readable");
            if let Some(tick) = due {
                self.meta.run(tick);
                self.meta.housekeep(100);
                ticks += 1;
            }
            assert!(self.cluster_time() <= self.now, "TIME-1");
        }
        ticks
    }

    fn run(&mut self, command: Command) {
        let clock = self.meta.view().clock().expect("readable");
        let tick = self.timekeeper.tick_before_command(clock, self.now);
        for command in tick.into_iter().chain([command]) {
            assert_eq!(code(&self.meta.run(command)), None);
        }
    }

    fn cluster_time(&self) -> Duration {
        Duration::from_millis(self.meta.view().cluster_time().expect("readable").0)
    }
}

#[test]
fn an_idle_leader_ticks_twice_in_ten_minutes_and_loses_no_time() {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    let mut leader = Leader::of(meta);
    leader.wait_s(60);

    assert_eq!(leader.wait_s(600), 2);

    leader.run(Command::MovesStart);
    assert_eq!(leader.cluster_time(), leader.now);
}

#[test]
fn a_lease_that_ends_the_idle_time_lasts_and_then_expires_on_time() {
    let mut leader = Leader::of(TestMeta::new());
    leader.run(Command::SettingSet { name: SettingName::UploadLease, value: 100_000 });
    leader.wait_s(250);
    leader.run(Command::UploadBegin(Box::new(begin(1))));

    let has_expired = |leader: &Leader| {
        let upload = leader.meta.view().upload(upload_id(1)).expect("readable").expect("open");
        Duration::from_millis(upload.lease_until.0) < leader.cluster_time()
    };
    leader.wait_s(99);
    assert!(!has_expired(&leader));
    leader.wait_s(2);
    assert!(has_expired(&leader));
}

#[test]
fn the_trash_is_emptied_on_time() {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    let mut leader = Leader::of(meta);
    leader.run(Command::SettingSet { name: SettingName::TrashKeep, value: 120_000 });
    leader.run(Command::VideoTrash { video: video_id(1) });

    let is_kept = |leader: &Leader| leader.meta.view().video(video_id(1)) != Ok(None);
    leader.wait_s(119);
    assert!(is_kept(&leader));
    leader.wait_s(2);
    assert!(!is_kept(&leader));
}

#[test]
fn a_frozen_leader_counts_two_seconds() {
    let mut leader = Leader::of(TestMeta::new());
    leader.wait_s(100);

    leader.now += Duration::from_secs(200);
    leader.run(Command::MovesStart);
    assert_eq!(leader.cluster_time(), Duration::from_secs(102));
}

#[test]
fn time_goes_on_after_a_restart_within_the_term() {
    let mut leader = Leader::of(TestMeta::new());
    leader.wait_s(20);

    leader.timekeeper = Timekeeper::new(leader.timekeeper.term(), Timing::STANDARD, leader.now);
    leader.wait_s(5);
    assert_eq!(leader.cluster_time(), Duration::from_secs(24));
}
