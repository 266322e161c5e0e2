//! `vsd`: see the crate's documentation.

use std::{
    env,
    os::unix::process::CommandExt,
    process::{Command, ExitCode},
};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// For how many milliseconds the allocator keeps freed memory. With its own default of a second, an
/// upload takes 50 MiB more and is no faster.
const PURGE_DELAY: (&str, &str) = ("MIMALLOC_PURGE_DELAY", "100");

fn main() -> ExitCode {
    if env::args_os().any(|arg| arg == "serve") {
        set_purge_delay();
    }
    vsd::cli::main()
}

/// Runs this program again, in the same process, unless the delay is set already. The allocator reads
/// the environment before `main`, and any other way to set it needs unsafe code.
fn set_purge_delay() {
    let (name, delay_ms) = PURGE_DELAY;
    let mut args = env::args_os();
    if env::var_os(name).is_none()
        && let (Ok(program), Some(called_as)) = (env::current_exe(), args.next())
    {
        // This returns only if it fails, and the node then runs with the default.
        drop(Command::new(program).arg0(called_as).args(args).env(name, delay_ms).exec());
    }
}
