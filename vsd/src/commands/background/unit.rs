//! Finds the systemd unit that runs a node.

use std::{
    fs,
    path::PathBuf,
    process::{Command, Stdio},
};

use nix::unistd::Pid;
use vs_core::{error::Failure, text::shell_quote};
use vsd_base::config::{Config, ConfigSources, NodeConfig};
use vsd_cluster::join::data_dir;

use super::holder::Holder;

/// The units that are asked for. systemd matches a pattern only against units that it has loaded.
const UNIT_NAMES: [&str; 2] = ["vsd.service", "vsd*.service"];
const PROPERTIES: &str = "--property=Id,LoadState,ActiveState,UnitFileState,MainPID,User,ExecStart";

/// A service that runs `vsd serve`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Unit {
    pub(super) name: String,
    /// Such as `active`, `inactive` or `failed`.
    pub(super) state: String,
    manager: Manager,
    is_enabled: bool,
    main_pid: Option<Pid>,
    /// The user that it runs as, if it names one.
    user: Option<String>,
    /// The words of its command.
    command: Vec<String>,
}

/// Which instance of systemd has a unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Manager {
    System,
    User,
}

impl Unit {
    /// Returns the unit whose main process is `holder`, or that is configured for this data directory.
    pub(super) fn of_node(config: &Config, holder: Option<Pid>) -> Option<Self> {
        let data_dir = absolute(&config.node.data_dir);
        let runs_node = |unit: &Self| match holder {
            Some(pid) => unit.main_pid == Some(pid),
            None => unit.data_dir() == Some(data_dir.clone()),
        };
        list(holder).into_iter().find(runs_node)
    }

    /// Like [`Self::of_node`]. If the user has no node in the default directory, a command without
    /// flags can only mean the service of this machine. An unknown holder is no error here, since the
    /// directory of a service is closed to other users.
    pub(super) fn meant_by(config: &Config, holder: &Result<Holder, Failure>) -> Option<Self> {
        let data_dir = &config.node.data_dir;
        if *data_dir == NodeConfig::default().data_dir
            && data_dir::is_unused(data_dir).unwrap_or(false)
        {
            return list(None).into_iter().find(|unit| unit.is_running() || unit.is_enabled);
        }
        Self::of_node(config, holder.as_ref().ok().and_then(Holder::pid))
    }

    pub(super) fn is_running(&self) -> bool {
        !matches!(self.state.as_str(), "inactive" | "failed")
    }

    /// Returns the command that starts or stops the unit.
    pub(super) fn systemctl(&self, verb: &str) -> String {
        match self.manager {
            Manager::System => format!("sudo systemctl {verb} {}", self.name),
            Manager::User => format!("systemctl --user {verb} {}", self.name),
        }
    }

    /// Returns the command that prepares the unit's data directory, with these further flags.
    pub(super) fn init_command(&self, flags: &str) -> String {
        let mut command = "vsd init".to_owned();
        for flag in ["--config", "--data-dir"] {
            if let Some(value) = self.flag(flag) {
                command += &format!(" {flag} {}", shell_quote(value));
            }
        }
        if let Some(user) = &self.user {
            command += &format!(" --user {}", shell_quote(user));
        }

        let sudo = if self.manager == Manager::System { "sudo " } else { "" };
        format!("{sudo}{command} {flags}")
    }

    /// Returns the command that shows the unit's log.
    pub(super) fn journalctl(&self) -> String {
        match self.manager {
            Manager::System => format!("sudo journalctl -u {}", self.name),
            Manager::User => format!("journalctl --user -u {}", self.name),
        }
    }

    /// Returns the configuration that the unit's command line names, if this user can read it.
    pub(super) fn config(&self) -> Option<Config> {
        let mut sources = ConfigSources {
            file: self.flag("--config").map(PathBuf::from),
            ..ConfigSources::default()
        };
        for (flag, key) in [("--data-dir", "node.data_dir"), ("--listen", "node.listen")] {
            sources
                .overrides
                .extend(self.flag(flag).map(|value| (key.to_owned(), value.to_owned())));
        }
        Config::load(&sources).ok()
    }

    fn data_dir(&self) -> Option<PathBuf> {
        let data_dir = self.config()?.node.data_dir;

        // The default directory of a system service lies in the home of another user.
        if self.manager == Manager::System
            && data_dir == NodeConfig::default().data_dir
            && self.flag("--data-dir").is_none()
        {
            return None;
        }
        Some(absolute(&data_dir))
    }

    fn flag(&self, name: &str) -> Option<&str> {
        let mut words = self.command.iter();
        while let Some(word) = words.next() {
            if word == name {
                return words.next().map(String::as_str);
            }
            if let Some(value) = word.strip_prefix(name).and_then(|rest| rest.strip_prefix('=')) {
                return Some(value);
            }
        }
        None
    }

    /// Reads one paragraph of `systemctl show`. Returns `None` for a unit that does not exist or runs
    /// something else.
    fn parse(paragraph: &str, manager: Manager) -> Option<Self> {
        let property = |name: &str| {
            paragraph.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix('='))
        };
        if property("LoadState")? != "loaded" {
            return None;
        }

        let (_, command) = property("ExecStart")?.split_once("argv[]=")?;
        let command = command.split(" ; ").next()?;
        let command: Vec<_> = command.split(' ').map(str::to_owned).collect();
        if !command.iter().any(|word| word == "serve") {
            return None;
        }

        Some(Self {
            name: property("Id")?.to_owned(),
            state: property("ActiveState")?.to_owned(),
            manager,
            is_enabled: property("UnitFileState") == Some("enabled"),
            main_pid: property("MainPID")?.parse().ok().map(Pid::from_raw),
            user: property("User").filter(|user| !user.is_empty()).map(str::to_owned),
            command,
        })
    }
}

/// Lists the units that are named after `vsd`, and the one that `process` is in. Without systemd there are none.
fn list(process: Option<Pid>) -> Vec<Unit> {
    let cgroup = process
        .and_then(|pid| fs::read_to_string(format!("/proc/{pid}/cgroup")).ok())
        .unwrap_or_default();
    let own_unit = cgroup.split(['/', '\n']).rfind(|part| part.ends_with(".service"));

    let mut units = Vec::new();
    for (manager, flag) in [(Manager::System, "--system"), (Manager::User, "--user")] {
        let mut systemctl = Command::new("systemctl");
        systemctl
            .args([flag, "show", PROPERTIES, "--"])
            .args(UNIT_NAMES)
            .args(own_unit)
            .stdin(Stdio::null());

        let Ok(output) = systemctl.output() else { continue };
        let text = String::from_utf8_lossy(&output.stdout);
        units.extend(text.split("\n\n").filter_map(|paragraph| Unit::parse(paragraph, manager)));
    }
    units
}

fn absolute(path: &std::path::Path) -> PathBuf {
    fs::canonicalize(path)
        .or_else(|_| std::path::absolute(path))
        .unwrap_or_else(|_| path.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    const SHOWN: &str = "\
MainPID=812
ExecStart={ path=/usr/bin/vsd ; argv[]=vsd serve --data-dir=/srv/v --listen 127.0.0.1:7500 ; ignore_errors=no ; pid=812 }
Id=vsd.service
LoadState=loaded
ActiveState=active
UnitFileState=enabled";

    #[test]
    fn a_unit_has_the_directory_of_its_command_line() {
        let unit = Unit::parse(SHOWN, Manager::System).expect("it is a unit");

        assert_eq!(unit.data_dir(), Some(PathBuf::from("/srv/v")));
        assert_eq!(unit.main_pid, Some(Pid::from_raw(812)));
    }

    #[test]
    fn units_that_run_no_node_are_ignored() {
        for other in [SHOWN.replace("=loaded", "=not-found"), SHOWN.replace("vsd serve", "sshd -D")]
        {
            assert_eq!(Unit::parse(&other, Manager::System), None);
        }
    }
}
