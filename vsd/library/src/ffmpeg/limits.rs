//! The limits of a child that reads untrusted files (SEC-1): it ends with the daemon, has a low priority, limited memory
//! and processor time, and cannot write a regular file.
//!
//! Other programs get them from `setpriv`, `nice` and `prlimit`. Our own children set them before they read a byte, which
//! saves three starts of a program.

use std::{env, io, path::Path};

use rustix::process::{Resource, Rlimit, Signal, nice, set_parent_process_death_signal, setrlimit};
use tokio::process::Command;
use vsd_base::config::MediaConfig;
use vsd_core_media::encode::encoder::Priority;

/// Processor time after which the kernel stops a child.
const CPU_SECONDS_MAX: u64 = 24 * 3600;
/// Tells a child of our own its [`Limits`], as three numbers.
const LIMITS_VARIABLE: &str = "VS_CHILD_LIMITS";

#[derive(Clone, Copy, Debug)]
pub(super) struct Limits {
    niceness: u8,
    memory_bytes: u64,
    cpu_seconds: u64,
}

impl Limits {
    pub(super) fn new(media: &MediaConfig, priority: Priority) -> Self {
        Self {
            niceness: match priority {
                Priority::Low => 10,
                Priority::Lowest => 19,
            },
            memory_bytes: media.memory_max.0,
            cpu_seconds: CPU_SECONDS_MAX.min(media.timeout.0.as_secs().saturating_mul(4)),
        }
    }

    /// Returns the command that runs any program within these limits, with an empty environment.
    pub(super) fn wrap(self, program: &Path) -> Command {
        let mut command = Command::new("setpriv");
        command
            .args(["--pdeathsig", "KILL", "nice", "-n", &self.niceness.to_string()])
            .args(["prlimit", "--fsize=0", "--core=0"])
            .arg(format!("--as={}", self.memory_bytes))
            .arg(format!("--cpu={}", self.cpu_seconds))
            .arg("--")
            .arg(program)
            .env_clear();
        command
    }

    /// Returns the command that runs `vsd` itself, which must then call [`confine_this_process`].
    pub(super) fn pass_to(self, own_program: &Path) -> Command {
        let Self { niceness, memory_bytes, cpu_seconds } = self;
        let mut command = Command::new(own_program);
        command
            .env_clear()
            .env(LIMITS_VARIABLE, format!("{niceness} {memory_bytes} {cpu_seconds}"));
        command
    }

    fn parse(text: &str) -> Option<Self> {
        let mut numbers = text.split(' ');
        Some(Self {
            niceness: numbers.next()?.parse().ok()?,
            memory_bytes: numbers.next()?.parse().ok()?,
            cpu_seconds: numbers.next()?.parse().ok()?,
        })
    }
}

/// Applies the limits that the daemon has passed to this child.
pub(super) fn confine_this_process() -> io::Result<()> {
    let limits = env::var(LIMITS_VARIABLE).ok().and_then(|text| Limits::parse(&text));
    let limits = limits.ok_or(io::ErrorKind::InvalidInput)?;

    set_parent_process_death_signal(Some(Signal::KILL))?;
    nice(limits.niceness.into())?;
    for (resource, most) in [
        (Resource::Fsize, 0),
        (Resource::Core, 0),
        (Resource::As, limits.memory_bytes),
        (Resource::Cpu, limits.cpu_seconds),
    ] {
        setrlimit(resource, Rlimit { current: Some(most), maximum: Some(most) })?;
    }
    Ok(())
}
