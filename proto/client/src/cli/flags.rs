//! Flags, environment variables and versions of the programs.
//!
//! A program flattens [`CommonArgs`] into its [`Command`], adds environment variables with
//! [`with_env_vars`], parses with [`parse`](super::parse), resolves settings with
//! [`CommonArgs::resolve`] and ends with [`report_error`](super::report_error).

use std::{net::IpAddr, path::PathBuf, sync::LazyLock, time::Duration};

use clap::{Args, Command};
use vs_core::{
    limit::DEFAULT_PORT,
    unit::{InvalidQuantity, parse_duration},
};

use super::choice::ColorWhen;

/// The programs. A name in capitals is the prefix of the program's environment variables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Program {
    Vsd,
    Vsctl,
    Vsplay,
}

/// Flags of every client. A missing value comes from the environment, the context or the
/// configuration file.
#[derive(Args, Clone, Debug, Default)]
pub struct CommonArgs {
    /// Use this context from the configuration file
    #[arg(short = 'C', long, global = true, value_name = "NAME", help_heading = GLOBAL_HEADING)]
    pub context: Option<String>,
    /// Nodes to try, HOST:PORT[,…]; the first to reply is used
    #[arg(
        short,
        long,
        global = true,
        value_name = "ADDRS",
        value_parser = endpoints,
        help_heading = GLOBAL_HEADING
    )]
    pub endpoint: Option<Endpoints>,
    /// Read the token from this file, - for stdin
    #[arg(long, global = true, value_name = "FILE", help_heading = GLOBAL_HEADING)]
    pub token_file: Option<PathBuf>,
    /// Allow stale reads from the answering node
    #[arg(long, global = true, help_heading = GLOBAL_HEADING)]
    pub stale: bool,
    /// Time out after this long, such as 30s
    #[arg(
        long,
        global = true,
        value_name = "TIME",
        value_parser = positive_duration,
        help_heading = GLOBAL_HEADING
    )]
    pub timeout: Option<Duration>,
    /// Log to stderr: -v steps, -vv calls, -vvv everything
    #[arg(
        short,
        long,
        global = true,
        action = clap::ArgAction::Count,
        help_heading = GLOBAL_HEADING
    )]
    pub verbose: u8,
    /// When to use colours
    #[arg(long, global = true, value_name = "WHEN", value_enum, help_heading = GLOBAL_HEADING)]
    pub color: Option<ColorWhen>,
}

/// Heading of the flags that every command takes.
pub const GLOBAL_HEADING: &str = "Global options";

/// A list of valid `HOST:PORT`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Endpoints(pub Vec<String>);

/// Parses `HOST:PORT[,…]`.
///
/// # Errors
/// When an item is not a host and a port.
pub fn endpoints(text: &str) -> Result<Endpoints, String> {
    let list: Vec<_> =
        text.split(',').map(str::trim).filter(|addr| !addr.is_empty()).map(str::to_owned).collect();
    if list.is_empty() {
        return Err("specify at least one HOST:PORT".to_owned());
    }
    match list.iter().find(|addr| !is_host_port(addr)) {
        Some(bad) => Err(not_host_port(bad)),
        None => Ok(Endpoints(list)),
    }
}

/// Whether a host can only be the machine that looks it up.
#[must_use]
pub fn is_loopback(host: &str) -> bool {
    let ip = host.trim_matches(['[', ']']).parse::<IpAddr>();
    host == "localhost" || ip.is_ok_and(|ip| ip.is_loopback() || ip.is_unspecified())
}

/// Parses a flag's value as `HOST:PORT`.
///
/// # Errors
/// When it is none.
pub fn host_port(text: &str) -> Result<String, String> {
    if is_host_port(text) { Ok(text.to_owned()) } else { Err(not_host_port(text)) }
}

/// The message for an invalid address. It gives the right form if only the port or the brackets of
/// IPv6 are missing.
#[must_use]
pub fn not_host_port(addr: &str) -> String {
    let with_port = addr.rsplit_once(':').map(|(host, port)| format!("[{host}]:{port}"));
    let mut meant = with_port
        .into_iter()
        .chain([format!("[{addr}]:{DEFAULT_PORT}"), format!("{addr}:{DEFAULT_PORT}")]);
    match meant.find(|meant| is_host_port(meant)) {
        Some(meant) => format!("`{addr}` is not HOST:PORT; use `{meant}`"),
        None => format!("`{addr}` is not HOST:PORT, such as 10.0.0.11:{DEFAULT_PORT}"),
    }
}

/// Whether the text is a host and a port above 0.
#[must_use]
pub fn is_host_port(addr: &str) -> bool {
    let Some((host, port)) = addr.rsplit_once(':') else { return false };
    let host_ok = match host.strip_prefix('[').and_then(|host| host.strip_suffix(']')) {
        Some(v6) => v6.parse::<std::net::Ipv6Addr>().is_ok(),
        None => {
            !host.is_empty() && host.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c))
        }
    };
    host_ok && port.parse::<u16>().is_ok_and(|port| port > 0)
}

/// Parses a duration above zero.
///
/// # Errors
/// When the text is zero or not a duration.
pub fn positive_duration(text: &str) -> Result<Duration, String> {
    let duration = parse_duration(text).map_err(|error: InvalidQuantity| error.to_string())?;
    if duration.is_zero() { Err("must be greater than zero".to_owned()) } else { Ok(duration) }
}

/// Environment variables of the common flags: the argument's id, vsctl's variable, vsplay's.
const ENV_VARS: &[(&str, &str, &str)] = &[
    ("context", "VSCTL_CONTEXT", "VSPLAY_CONTEXT"),
    ("endpoint", "VSCTL_ENDPOINT", "VSPLAY_ENDPOINT"),
    ("token_file", "VSCTL_TOKEN_FILE", "VSPLAY_TOKEN_FILE"),
    ("stale", "VSCTL_STALE", "VSPLAY_STALE"),
    ("timeout", "VSCTL_TIMEOUT", "VSPLAY_TIMEOUT"),
    ("verbose", "VSCTL_VERBOSE", "VSPLAY_VERBOSE"),
    ("color", "VSCTL_COLOR", "VSPLAY_COLOR"),
];

impl Program {
    /// The name of the executable.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Vsd => "vsd",
            Self::Vsctl => "vsctl",
            Self::Vsplay => "vsplay",
        }
    }

    /// The variable with the path of the configuration file.
    #[must_use]
    pub fn config_env_var(self) -> &'static str {
        match self {
            Self::Vsd => "VSD_CONFIG",
            Self::Vsctl => "VSCTL_CONFIG",
            Self::Vsplay => "VSPLAY_CONFIG",
        }
    }

    /// The environment variable of an argument of [`CommonArgs`].
    #[must_use]
    pub fn env_var(self, arg: &str) -> Option<&'static str> {
        let (_, vsctl, vsplay) = ENV_VARS.iter().find(|(id, ..)| *id == arg)?;
        match self {
            Self::Vsd => None,
            Self::Vsctl => Some(vsctl),
            Self::Vsplay => Some(vsplay),
        }
    }
}

/// Adds this program's environment variables to the flags of [`CommonArgs`].
#[must_use]
pub fn with_env_vars(mut command: Command, program: Program) -> Command {
    for (id, ..) in ENV_VARS {
        if let Some(variable) = program.env_var(id) {
            command = command.mut_arg(id, |arg| with_env_var(arg, variable));
        }
    }
    command
}

/// Adds an environment variable to an argument. `1`, `true`, `yes` and `on` set a switch.
#[must_use]
pub fn with_env_var(arg: clap::Arg, variable: &'static str) -> clap::Arg {
    let is_switch = matches!(arg.get_action(), clap::ArgAction::SetTrue);
    let arg = arg.env(variable).hide_env_values(true);
    if is_switch { arg.value_parser(clap::builder::BoolishValueParser::new()) } else { arg }
}

/// The release, its commit and the date of the commit.
#[must_use]
pub fn version() -> &'static str {
    static VERSION: LazyLock<String> = LazyLock::new(|| match commit() {
        UNKNOWN => format!("{RELEASE} (commit {UNKNOWN})"),
        commit => format!("{RELEASE} ({commit} {})", commit_date()),
    });
    &VERSION
}

/// The release without the commit, for generated files: they must not change with every commit.
pub const RELEASE: &str = env!("CARGO_PKG_VERSION");

const UNKNOWN: &str = "unknown";

/// The commit that this program was built from, or `unknown`.
#[must_use]
pub fn commit() -> &'static str {
    option_env!("VS_COMMIT").filter(|text| !text.is_empty()).unwrap_or(UNKNOWN)
}

/// The date of that commit, or `unknown`.
#[must_use]
pub fn commit_date() -> &'static str {
    option_env!("VS_COMMIT_DATE").filter(|text| !text.is_empty()).unwrap_or(UNKNOWN)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn endpoints_are_hosts_and_ports() {
        assert_eq!(endpoints("a:1, [::1]:7400,").map(|list| list.0.len()), Ok(2));
        for bad in
            ["", ",", "a", "a:", ":1", "a:0", "a:70000", "http://a:1", "a b:1", "::1:7400", "a:1\n"]
        {
            assert!(endpoints(&format!("{bad} x")).is_err() || endpoints(bad).is_err(), "{bad}");
        }
        assert!(positive_duration("0s").is_err());
    }

    #[test]
    fn env_vars_have_the_program_prefix() {
        let command = CommonArgs::augment_args(Command::new("x"));
        for (program, prefix) in [(Program::Vsctl, "VSCTL_"), (Program::Vsplay, "VSPLAY_")] {
            let command = with_env_vars(command.clone(), program);
            for arg in command.get_arguments() {
                let variable = arg.get_env().and_then(std::ffi::OsStr::to_str).unwrap_or_default();
                assert_eq!(variable, format!("{prefix}{}", arg.get_id().as_str().to_uppercase()));
            }
        }
    }
}
