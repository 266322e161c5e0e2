//! Builds and times commands.

use std::process::Command;

use crate::common::{BenchResult, lone_node::LoneNode, package, table::timed, tools::output_of};

/// A command of `vsctl` with these arguments, which are separated by spaces.
pub(crate) fn vsctl(node: &LoneNode, line: &str) -> BenchResult<Command> {
    let mut command = node.tools.command("vsctl")?;
    command.args(line.split(' '));
    Ok(command)
}

/// A command of a program whose package has the same name.
pub(crate) fn peer(name: &str, line: &str) -> BenchResult<Command> {
    let mut command = Command::new(package::program(name, name)?);
    command.args(line.split(' ')).env("RESTIC_PASSWORD", "none").env("RCLONE_CONFIG", "/dev/null");
    Ok(command)
}

/// Times a command. What earlier ones have written is synced first, so that it does not count.
pub(crate) fn seconds_of(command: &mut Command) -> BenchResult<f64> {
    nix::unistd::sync();
    let (output, took) = timed(|| command.output());
    output_of(&command.get_program().to_string_lossy(), output?)?;
    Ok(took.as_secs_f64())
}

/// Times a command together with the sync of what it has written.
pub(crate) fn synced_seconds_of(command: &mut Command) -> BenchResult<f64> {
    Ok(seconds_of(command)? + timed(nix::unistd::sync).1.as_secs_f64())
}
