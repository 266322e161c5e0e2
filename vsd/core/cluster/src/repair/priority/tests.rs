use std::collections::BTreeSet;

use proptest::prelude::*;

use super::*;

const LIST_MAX: usize = 16;
/// How long a task and a survey take.
const TASK: Duration = Duration::from_secs(2);
const PASS_MAX: Duration = Duration::from_secs(32);

#[derive(Clone, Copy, Debug)]
struct Task {
    no: u64,
    class: TaskClass,
    weight: u64,
    /// The time until which the task fails.
    fails_until: Duration,
}

fn tasks(class: TaskClass, from: u64, max: usize) -> impl Strategy<Value = Vec<Task>> {
    let never = Duration::from_secs(u64::MAX / 4);
    let until = prop_oneof![
        4 => Just(Duration::ZERO),
        2 => (1u64..2_000).prop_map(Duration::from_secs),
        1 => Just(never),
    ];
    prop::collection::vec((0u64..4, until), 0..max).prop_map(move |drawn| {
        let task = |(no, (weight, fails_until))| Task { no, class, weight, fails_until };
        (from..).zip(drawn).map(task).collect()
    })
}

fn rank(task: &Task, failed: &HashSet<u64>) -> TaskPriority {
    TaskPriority {
        class: task.class,
        has_failed: failed.contains(&task.no),
        weight: task.weight,
        asset: AssetId(task.no),
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// An executor with a short queue, tasks of which some fail for a while or always, and many
    /// moves.
    #[test]
    fn repairs_run_before_moves_and_failed_ones_are_retried(
        repairs in tasks(TaskClass::Repair, 0, 60),
        lost in tasks(TaskClass::Lost, 1_000, 30),
        moves in tasks(TaskClass::Move, 2_000, 60),
    ) {
        let mut open: Vec<_> = repairs.into_iter().chain(lost).chain(moves).collect();
        let mut failures = RetryTracker::default();
        let mut now = Duration::from_secs(1_000);
        let mut tried_at: HashMap<u64, Duration> = HashMap::new();

        for _ in 0..800 {
            let started_at = now;
            let failed = failures.begin_pass(now);
            let mut list = open.clone();
            keep_most_urgent(&mut list, LIST_MAX, |task| rank(task, &failed));
            prop_assert!(list.len() == LIST_MAX.min(open.len()));

            for task in list {
                if task.class == TaskClass::Move && failures.is_repair_retry_due(now, Duration::ZERO) {
                    break;
                }
                if task.class == TaskClass::Move {
                    let waiting: Vec<_> = open.iter().filter(|other| other.class == TaskClass::Repair).collect();
                    for other in &waiting {
                        let Some(at) = tried_at.get(&other.no) else {
                            return Err(TestCaseError::fail(format!("{other:?} was not tried, and {task:?} runs")));
                        };
                        prop_assert!(now - *at <= BACKOFF.max + PASS_MAX);
                        prop_assert!(*at > started_at || waiting.len() > LIST_MAX / 4, "it could be tried at once");
                    }
                }

                now += TASK;
                tried_at.insert(task.no, now);
                if now < task.fails_until {
                    failures.record_failure(task.no, task.class, now);
                } else {
                    failures.record_success(&task.no);
                    open.retain(|other| other.no != task.no);
                }
            }
            now = now.max(started_at + PASS_MAX);
        }

        let left: Vec<_> = open.iter().filter(|task| task.fails_until <= Duration::from_secs(2_000)).collect();
        prop_assert!(left.is_empty(), "what fails for good holds up {left:?}");
    }

    #[test]
    fn incremental_and_one_shot_trimming_keep_the_same_tasks(
        repairs in tasks(TaskClass::Repair, 0, 40),
        lost in tasks(TaskClass::Lost, 1_000, 40),
        moves in tasks(TaskClass::Move, 2_000, 40),
        failed in prop::collection::hash_set(0u64..40, 0..20),
        order: u64,
    ) {
        let mut all: Vec<_> = repairs.into_iter().chain(lost).chain(moves).collect();
        all.sort_by_key(|task| (task.no + 1).wrapping_mul(order | 1));
        let names = |tasks: &[Task]| tasks.iter().map(|task| task.no).collect::<Vec<_>>();

        let mut slowly = Vec::new();
        let mut dropped = BTreeSet::new();
        for task in &all {
            slowly.push(*task);
            if slowly.len() >= 2 * LIST_MAX {
                dropped.extend(names(&keep_most_urgent(&mut slowly, LIST_MAX, |task| rank(task, &failed))));
            }
        }
        dropped.extend(names(&keep_most_urgent(&mut slowly, LIST_MAX, |task| rank(task, &failed))));

        let mut at_once = all.clone();
        keep_most_urgent(&mut at_once, LIST_MAX, |task| rank(task, &failed));
        prop_assert_eq!(names(&slowly), names(&at_once));
        prop_assert_eq!(dropped.len() + slowly.len(), all.len());

        let count = |tasks: &[Task], kind| tasks.iter().filter(|task| rank(task, &failed).kind() == kind).count();
        for (kind, share) in [(REPAIR_RETRY, LIST_MAX / 4), (LOST, LIST_MAX / 8)] {
            prop_assert!(count(&slowly, kind) >= count(&all, kind).min(share), "kind {kind} has no share");
        }
        prop_assert!(count(&slowly, MOVE) == 0 || count(&slowly, REPAIR) == count(&all, REPAIR));
    }
}

#[test]
fn failed_repair_preempts_moves_after_its_backoff() {
    let mut failures = RetryTracker::default();
    let no = Duration::ZERO;
    let at = Duration::from_secs;
    failures.begin_pass(at(0));
    failures.record_failure(1, TaskClass::Move, at(1));
    failures.record_failure(2, TaskClass::Lost, at(1));
    assert!(!failures.is_repair_retry_due(at(1_000), no), "neither is more urgent than moves");
    failures.record_failure(3, TaskClass::Repair, at(5));
    failures.record_failure(4, TaskClass::Repair, at(60));
    assert!(
        !failures.is_repair_retry_due(at(64), no) && failures.is_repair_retry_due(at(65), no),
        "the first one counts"
    );
    assert!(
        !failures.is_repair_retry_due(at(65), at(600))
            && failures.is_repair_retry_due(at(605), at(600))
    );
    assert_eq!(failures.begin_pass(at(700)), [1, 2, 3, 4].into(), "that pass was long");
    assert!(!failures.is_repair_retry_due(at(1_000), no));
    assert_eq!(failures.begin_pass(at(1_000)), [].into());
}

#[test]
fn surveys_take_a_small_share_of_a_repair_in_bounded_memory() {
    // the share of surveys in the time for a million tasks, in percent, and the longest list
    let repair = |survey_s: u64, task_ms: u64| {
        let mut limit = TaskLimit::default();
        let mut left = 1_000_000;
        let mut longest = 0;
        let mut surveys = 0;
        while left > 0 {
            let tasks = limit.get().min(left);
            (left, longest, surveys) = (left - tasks, longest.max(tasks), surveys + 1);
            limit = TaskLimit::after(
                Duration::from_secs(survey_s),
                tasks,
                Duration::from_millis(task_ms * tasks as u64),
            );
        }
        (100 * surveys * survey_s / (surveys * survey_s + task_ms * 1_000), longest)
    };

    assert_eq!(repair(1, 40), (0, TASKS_MIN), "a small library");
    assert_eq!(repair(400, 40), (20, 40_000));
    assert_eq!(repair(4_000, 40).1, TASKS_MAX);
    assert_eq!(
        TaskLimit::after(Duration::from_secs(400), 0, Duration::ZERO),
        TaskLimit::default(),
        "paused"
    );
}
