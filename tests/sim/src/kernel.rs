//! Simulated time and its tasks: one thread, and one queue of events ordered by time and number.
//!
//! A task belongs to a process. Killing a process drops its tasks. A stopped process polls nothing
//! until it continues, and then receives everything at once, as after `SIGSTOP` and `SIGCONT`.
//!
//! Invariant: only the order of calls matters: no clocks, threads, addresses or randomly seeded
//! hashes.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BinaryHeap, VecDeque},
    fmt,
    pin::{Pin, pin},
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    task::{Context, Poll, Wake, Waker},
    time::Duration,
};

use futures::future::{Either, select};
use vs_core::sync::lock;

/// After this many polls without progress in time, tasks are in an endless loop.
const POLLS_MAX: u64 = 200_000;

/// Can be killed and stopped. 0 is the simulation itself: hardware and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProcessId(u64);

pub const WORLD: ProcessId = ProcessId(0);

type Job = Pin<Box<dyn Future<Output = ()> + Send>>;
type Call = Box<dyn FnOnce() + Send>;

enum Action {
    Wake(Waker),
    Call(Call),
}

struct Event {
    at: Duration,
    number: u64,
    action: Action,
}

impl PartialEq for Event {
    fn eq(&self, other: &Self) -> bool {
        (self.at, self.number) == (other.at, other.number)
    }
}

impl Eq for Event {}

impl PartialOrd for Event {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Event {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        (self.at, self.number).cmp(&(other.at, other.number))
    }
}

type TaskId = u64;

struct Task {
    process: ProcessId,
    /// `None` while it is polled.
    job: Option<Job>,
    waker: Arc<TaskWaker>,
}

struct TaskWaker {
    id: TaskId,
    queued: AtomicBool,
    ready: Arc<Mutex<VecDeque<TaskId>>>,
}

impl Wake for TaskWaker {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        if !self.queued.swap(true, Relaxed) {
            lock(&self.ready).push_back(self.id);
        }
    }
}

#[derive(Default)]
struct Process {
    frozen: bool,
    /// Tasks woken while stopped.
    waiting: Vec<TaskId>,
}

#[derive(Default)]
struct State {
    now: Duration,
    events: BinaryHeap<Reverse<Event>>,
    numbers: u64,
    tasks: BTreeMap<TaskId, Task>,
    processes: BTreeMap<ProcessId, Process>,
    /// Events and polls so far.
    steps: u64,
}

#[derive(Default)]
struct Inner {
    pub(crate) state: Mutex<State>,
    ready: Arc<Mutex<VecDeque<TaskId>>>,
}

/// Clones share it.
#[derive(Clone, Default)]
pub struct Kernel(Arc<Inner>);

impl fmt::Debug for Kernel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Kernel").field("now", &self.now()).finish_non_exhaustive()
    }
}

impl Kernel {
    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.0.state)
    }

    #[must_use]
    pub fn now(&self) -> Duration {
        self.state().now
    }

    #[must_use]
    pub fn steps(&self) -> u64 {
        self.state().steps
    }

    #[must_use]
    pub fn new_process(&self) -> ProcessId {
        let mut state = self.state();
        state.numbers += 1;
        let id = ProcessId(state.numbers);
        state.processes.insert(id, Process::default());
        id
    }

    /// Starts a task, unless the process has ended.
    pub fn spawn(&self, process: ProcessId, job: impl Future<Output = ()> + Send + 'static) {
        let mut state = self.state();
        if process != WORLD && !state.processes.contains_key(&process) {
            return;
        }
        state.numbers += 1;
        let id = state.numbers;
        let waker = Arc::new(TaskWaker {
            id,
            queued: AtomicBool::new(true),
            ready: Arc::clone(&self.0.ready),
        });
        state.tasks.insert(id, Task { process, job: Some(Box::pin(job)), waker });
        lock(&self.0.ready).push_back(id);
    }

    /// Calls this later, whatever happens to processes.
    pub fn after(&self, wait: Duration, call: impl FnOnce() + Send + 'static) {
        let mut state = self.state();
        let at = state.now + wait;
        state.add(at, Action::Call(Box::new(call)));
    }

    pub fn sleep(&self, wait: Duration) -> Sleep {
        Sleep { kernel: self.clone(), until: self.now() + wait, is_set: false }
    }

    /// `None` after the timeout.
    pub async fn timeout<T>(&self, wait: Duration, of: impl Future<Output = T>) -> Option<T> {
        match select(pin!(of), pin!(self.sleep(wait))).await {
            Either::Left((done, _)) => Some(done),
            Either::Right(_) => None,
        }
    }

    #[must_use]
    pub fn is_alive(&self, process: ProcessId) -> bool {
        process == WORLD || self.state().processes.contains_key(&process)
    }

    #[must_use]
    pub fn is_frozen(&self, process: ProcessId) -> bool {
        self.state().processes.get(&process).is_some_and(|process| process.frozen)
    }

    /// Drops its tasks.
    pub fn kill(&self, process: ProcessId) {
        let mut state = self.state();
        state.processes.remove(&process);
        let ids: Vec<_> = state
            .tasks
            .iter()
            .filter(|(_, task)| task.process == process)
            .map(|(id, _)| *id)
            .collect();
        let tasks: Vec<_> = ids.iter().filter_map(|id| state.tasks.remove(id)).collect();
        drop(state);
        // dropping them may call back
        drop(tasks);
    }

    pub fn freeze(&self, process: ProcessId) {
        if let Some(process) = self.state().processes.get_mut(&process) {
            process.frozen = true;
        }
    }

    pub fn thaw(&self, process: ProcessId) {
        if let Some(process) = self.state().processes.get_mut(&process) {
            process.frozen = false;
            lock(&self.0.ready).extend(std::mem::take(&mut process.waiting));
        }
    }

    /// Runs until `stop` returns true, which is called before every event, or nothing is left to
    /// do.
    ///
    /// # Panics
    /// When tasks wake each other forever without progress in time.
    pub fn run(&self, mut stop: impl FnMut() -> bool) {
        loop {
            let mut polls = 0;
            loop {
                // not in the loop's condition, because the lock would be held while the task runs
                let next = lock(&self.0.ready).pop_front();
                let Some(id) = next else { break };
                self.poll(id);
                polls += 1;
                assert!(polls < POLLS_MAX, "tasks livelock at {:?}", self.now());
            }
            if stop() {
                return;
            }

            let mut state = self.state();
            let Some(Reverse(event)) = state.events.pop() else { return };
            state.now = event.at;
            state.steps += 1;
            drop(state);
            match event.action {
                Action::Wake(waker) => waker.wake(),
                Action::Call(call) => call(),
            }
        }
    }

    /// Drops all tasks.
    pub fn end(&self) {
        let mut state = self.state();
        let tasks = std::mem::take(&mut state.tasks);
        let events = std::mem::take(&mut state.events);
        state.processes.clear();
        drop(state);
        drop((tasks, events));
    }

    fn poll(&self, id: TaskId) {
        let mut state = self.state();
        state.steps += 1;
        let Some(task) = state.tasks.get_mut(&id) else { return };
        let process = task.process;
        let waker = Arc::clone(&task.waker);
        if let Some(process) = state.processes.get_mut(&process)
            && process.frozen
        {
            process.waiting.push(id);
            return;
        }

        let job = state.tasks.get_mut(&id).and_then(|task| task.job.take());
        drop(state);
        let Some(mut job) = job else { return };
        waker.queued.store(false, Relaxed);
        let polled = job.as_mut().poll(&mut Context::from_waker(&Waker::from(waker)));

        let mut state = self.state();
        let rest = match state.tasks.get_mut(&id) {
            Some(task) if polled.is_pending() => {
                task.job = Some(job);
                None
            }
            Some(_) => {
                state.tasks.remove(&id);
                Some(job)
            }
            // it killed its own process
            None => Some(job),
        };
        drop(state);
        drop(rest);
    }
}

impl State {
    fn add(&mut self, at: Duration, action: Action) {
        self.numbers += 1;
        self.events.push(Reverse(Event { at, number: self.numbers, action }));
    }
}

/// Ready at this time.
pub struct Sleep {
    kernel: Kernel,
    until: Duration,
    is_set: bool,
}

impl fmt::Debug for Sleep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Sleep").field("until", &self.until).finish_non_exhaustive()
    }
}

impl Future for Sleep {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        let kernel = self.kernel.clone();
        let mut state = kernel.state();
        if state.now >= self.until {
            return Poll::Ready(());
        }
        if !self.is_set {
            self.is_set = true;
            let until = self.until;
            state.add(until, Action::Wake(cx.waker().clone()));
        }
        Poll::Pending
    }
}

/// A value whose changes can be awaited.
#[derive(Debug)]
pub struct Watched<T>(Mutex<(T, Vec<Waker>)>);

impl<T: Clone> Watched<T> {
    pub fn new(value: T) -> Self {
        Self(Mutex::new((value, Vec::new())))
    }

    pub fn get(&self) -> T {
        lock(&self.0).0.clone()
    }

    pub fn change(&self, change: impl FnOnce(&mut T)) {
        let mut inner = lock(&self.0);
        change(&mut inner.0);
        let wakers = std::mem::take(&mut inner.1);
        drop(inner);
        wakers.into_iter().for_each(Waker::wake);
    }

    pub fn wait_for<F: Fn(&T) -> bool>(&self, condition: F) -> WaitFor<'_, T, F> {
        WaitFor { of: self, condition }
    }
}

#[derive(Debug)]
pub struct WaitFor<'a, T, F> {
    of: &'a Watched<T>,
    condition: F,
}

impl<T: Clone, F: Fn(&T) -> bool> Future for WaitFor<'_, T, F> {
    type Output = T;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<T> {
        let mut inner = lock(&self.of.0);
        if (self.condition)(&inner.0) {
            return Poll::Ready(inner.0.clone());
        }
        inner.1.push(cx.waker().clone());
        Poll::Pending
    }
}
