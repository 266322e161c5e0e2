//! One test as a running process.

use std::{
    fs::File,
    io::{Read, Seek},
    os::unix::process::CommandExt,
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

use anyhow::{Context, Result};
use nix::{
    sys::{
        resource::{UsageWho, getrusage},
        signal::{Signal, killpg},
        time::TimeValLike,
    },
    unistd::Pid,
};

use crate::{
    environment::Environment,
    outcome::Outcome,
    schedule::{Lane, Planned},
};

/// A test that takes longer hangs. The waits within tests end much sooner, and say more. A
/// background test may wait long for a core, so there the limit is on processor time.
const TEST_TIME_MAX: Duration = Duration::from_secs(20 * 60);

/// A test that runs. It is killed with its process group when this is dropped.
#[derive(Debug)]
pub(crate) struct Running {
    pub(crate) planned: Planned,
    child: Child,
    /// Standard output and standard error. A pipe would stay open for as long as any child of the
    /// test lives.
    output: File,
    began: Instant,
}

/// A test that has ended.
#[derive(Debug)]
pub(crate) struct Ended {
    pub(crate) name: String,
    pub(crate) lane: Lane,
    pub(crate) outcome: Outcome,
    pub(crate) output: String,
    pub(crate) wall: Duration,
    /// The CPU time of the test and of all processes that it has waited for.
    pub(crate) processor: Duration,
}

impl Running {
    pub(crate) fn start(planned: Planned, environment: &Environment) -> Result<Self> {
        let test = &planned.test;
        let mut command = match planned.lane {
            Lane::Shared | Lane::Alone => Command::new(&test.program),
            Lane::Background => {
                let mut command = Command::new("prlimit");
                command.arg(format!("--cpu={}", TEST_TIME_MAX.as_secs()));
                command.args(["nice", "-n", "19"]).arg(&test.program);
                command
            }
        };
        command
            .args(&test.args)
            .current_dir(&test.folder)
            .env("CARGO_MANIFEST_DIR", &test.folder)
            .envs(environment)
            // With this variable a test would build the programs itself.
            .env_remove("CARGO")
            .process_group(0);

        let output =
            tempfile::tempfile().context("cannot create a file for the output of a test")?;
        command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output.try_clone()?);

        let child = command.spawn().with_context(|| format!("cannot start {command:?}"))?;
        Ok(Self { planned, child, output, began: Instant::now() })
    }

    /// The result, once the test has ended.
    pub(crate) fn poll(&mut self) -> Result<Option<Ended>> {
        let hangs = self.planned.lane != Lane::Background && self.began.elapsed() > TEST_TIME_MAX;
        if hangs {
            self.kill_group();
        }

        // The kernel adds a child's time to the total when the child is reaped, and only this
        // thread reaps.
        let total_before = processor_time_of_children()?;
        let Some(status) = self.child.try_wait()? else { return Ok(None) };
        let processor = processor_time_of_children()?.saturating_sub(total_before);

        let mut bytes = Vec::new();
        self.output.rewind()?;
        self.output.read_to_end(&mut bytes)?;
        let mut output = String::from_utf8_lossy(&bytes).into_owned();
        if hangs {
            output += &format!("\nthe test was killed after {} s\n", TEST_TIME_MAX.as_secs());
        } else if !status.success() {
            output += &format!("\nthe test ended with {status}\n");
        }

        Ok(Some(Ended {
            name: self.planned.test.name.clone(),
            lane: self.planned.lane,
            outcome: Outcome::read(self.planned.test.harness, status.success(), &output),
            output,
            wall: self.began.elapsed(),
            processor,
        }))
    }

    fn kill_group(&self) {
        // This fails when no process of the group is left, which is the usual case.
        let _ = killpg(Pid::from_raw(self.child.id().cast_signed()), Signal::SIGKILL);
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.kill_group();
        let _ = self.child.wait();
    }
}

fn processor_time_of_children() -> Result<Duration> {
    let usage = getrusage(UsageWho::RUSAGE_CHILDREN)?;
    let micros = (usage.user_time() + usage.system_time()).num_microseconds();
    Ok(Duration::from_micros(micros.unsigned_abs()))
}
