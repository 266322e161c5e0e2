//! Starts all children from one thread that never ends.
//!
//! A child gets `--pdeathsig`, which kills it when the *thread* that started it ends. Tokio retires a thread that has been in
//! `block_in_place` after ten idle seconds.

use std::{
    io,
    sync::{LazyLock, mpsc},
    thread,
};

use tokio::{
    process::{Child, Command},
    runtime::Handle,
};
use vsd_base::supervisor::vital_thread;

struct Request {
    command: Command,
    runtime: Handle,
    answer: mpsc::Sender<io::Result<Child>>,
}

static REQUESTS: LazyLock<mpsc::Sender<Request>> = LazyLock::new(|| {
    let (sender, requests) = mpsc::channel();
    // Without this thread no upload could be processed again, so its panic stops the node.
    let serve = vital_thread(move || {
        for Request { mut command, runtime, answer } in requests {
            let _in_runtime = runtime.enter();
            let started = command.spawn();

            // The command holds the child's ends of its pipes, which would keep those open.
            drop(command);
            drop(answer.send(started));
        }
    });
    thread::Builder::new()
        .name("spawner".to_owned())
        .spawn(serve)
        .expect("a thread can be started");
    sender
});

/// Blocks for as long as [`Command::spawn`] does.
pub(super) fn spawn(command: Command) -> io::Result<Child> {
    let (answer, answers) = mpsc::channel();
    let request = Request { command, runtime: Handle::current(), answer };

    let has_ended = || io::Error::other("the thread that starts programs has ended");
    REQUESTS.send(request).map_err(|_| has_ended())?;
    answers.recv().map_err(|_| has_ended())?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_child_outlives_the_thread_that_has_asked_for_it() {
        let runtime = Handle::current();
        let asking = thread::spawn(move || {
            let _in_runtime = runtime.enter();
            let mut command = Command::new("setpriv");
            command.args(["--pdeathsig", "KILL", "sleep", "1"]);
            let child = spawn(command).expect("it starts");

            // `setpriv` has to ask for the signal before this thread ends.
            thread::sleep(std::time::Duration::from_millis(300));
            child
        });

        let mut child = asking.join().expect("it has not panicked");
        assert!(child.wait().await.expect("it ends").success());
    }
}
