//! `vsd start`: starts the node of a data directory in the background, after joining a cluster if asked to.

use std::{
    fs,
    io::{self, IsTerminal},
    net::{IpAddr, SocketAddr, TcpListener, ToSocketAddrs, UdpSocket},
    path::Path,
    process::ExitStatus,
    time::Duration,
};

use clap::Args;
use vs_client::cli::complete_hint;
use vs_client::cli::flags::host_port;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::shell_quote_path,
    unit::duration_in_words,
};
use vsd_access::first_login::{ADMIN_LINK_FILE, ADMIN_TOKEN_FILE};
use vsd_base::{
    config::{ADDRESS_KEYS, Config, ConfigSources, RememberedAddresses},
    files::data_dir_error,
    system::print,
};
use vsd_cluster::join::{
    data_dir::{self, NodeStage},
    first_start::{StartMode, open_data_dir},
    marker::MarkerFile,
};
use vsd_meta::{service::admission::is_refusal_of_removed, tls::node::TLS_FILE};

use super::{
    holder::{Daemon, Holder, held_by_other},
    launch::{Launch, START_TIMEOUT, launch},
    log_file, logout,
    status::{NOT_READY_CAUSES, describe_running},
    summary::{describe, node_name},
    unit::Unit,
};
use crate::commands::{
    config_flags::{ConfigFlags, install_hint_target, with_file_of_only_node},
    file_owner::{FileOwner, check_access},
    healthcheck::wait_until_ready,
    init::{IfForked, create_node, rejoin_node},
    serve::cannot_listen,
};

/// How long a node that has started may take to reach its quorum, before that is mentioned.
const QUORUM_WAIT: Duration = Duration::from_secs(5);

#[derive(Debug, Args)]
pub(crate) struct StartArgs {
    /// Join a cluster through these nodes first; see `vsctl node add`
    #[arg(long, value_name = "ADDR", value_delimiter = ',', value_parser = host_port)]
    join: Vec<String>,
    #[command(flatten)]
    flags: ConfigFlags,
}

/// Runs `vsd start`.
pub(crate) fn main(args: &StartArgs) -> Result<Exit, Failure> {
    let mut sources = args.flags.sources();
    if args.join.is_empty() {
        sources = with_file_of_only_node(sources);
    }
    let mut config = Config::load(&sources)?;
    let data_dir = config.node.data_dir.clone();

    // Later commands need no flags for the addresses and no token, so hints do not repeat those.
    let mut repeated = without_addresses(&sources);
    repeated.overrides.retain(|(key, _)| key != "node.token_file");
    install_hint_target(&repeated, &config);

    let holder = Holder::of(&data_dir);
    if let Some(unit) = Unit::meant_by(&config, &holder) {
        return defer_to_unit(&unit, args, &sources);
    }
    check_access(&data_dir)?;
    match holder? {
        Holder::Nobody => {}
        Holder::Daemon(daemon) => return already_running(daemon, args, &sources, &config),
        Holder::Other(holder) => return Err(held_by_other(&data_dir, &holder)),
    }

    let _owner = FileOwner::of_data_dir(&config);
    let is_new = data_dir::is_unused(&data_dir)?;
    if !is_new && !args.join.is_empty() {
        check_not_alone(&config)?;
    }
    if is_new && let Some(addr) = address_towards(&config, &args.join) {
        sources.overrides.push(("node.advertise".to_owned(), addr));
        config = Config::load(&sources)?;
    }
    if is_new || !args.join.is_empty() {
        join(&config, &args.join)?;
        sources.overrides.retain(|(key, _)| key != "node.token_file");
    }

    // A node that has joined is known by its addresses. Any other keeps those that have worked.
    let before = RememberedAddresses::read(&data_dir)?;
    let addresses = before.clone().with(&sources.overrides);
    if addresses != before {
        addresses.write(&data_dir)?;
    }

    let had_tls = data_dir.join(TLS_FILE).exists();
    match launch(&without_remembered(&sources, &config), &args.join, &data_dir)? {
        Launch::Ready { pid } => report_started(pid, &sources, &config, had_tls),
        Launch::TimedOut => Err(still_starting(&data_dir)),
        Launch::Exited { status, error } => {
            if !is_new && addresses != before {
                before.write(&data_dir)?;
            }
            report_exit(status, &error, &data_dir)
        }
    }
}

fn has_addresses(sources: &ConfigSources) -> bool {
    sources.overrides.iter().any(|(key, _)| ADDRESS_KEYS.contains(&key.as_str()))
}

/// The keys and values of the flags that are not remembered, apart from the data directory itself.
fn other_settings(sources: &ConfigSources) -> impl Iterator<Item = &(String, String)> {
    sources
        .overrides
        .iter()
        .filter(|(key, _)| key != "node.data_dir" && !ADDRESS_KEYS.contains(&key.as_str()))
}

fn without_addresses(sources: &ConfigSources) -> ConfigSources {
    let mut sources = sources.clone();
    sources.overrides.retain(|(key, _)| !ADDRESS_KEYS.contains(&key.as_str()));
    sources
}

/// Returns the flags that the daemon needs besides its data directory's addresses. It repeats its
/// flags in its own hints.
fn without_remembered(sources: &ConfigSources, config: &Config) -> ConfigSources {
    if is_remembered(sources, config) { without_addresses(sources) } else { sources.clone() }
}

/// Whether `config` also results without the flags for addresses. It does not if the file or the
/// environment sets others.
fn is_remembered(sources: &ConfigSources, config: &Config) -> bool {
    Config::load(&without_addresses(sources)).is_ok_and(|mut next| {
        next.node.token_file.clone_from(&config.node.token_file);
        next == *config
    })
}

fn defer_to_unit(unit: &Unit, args: &StartArgs, sources: &ConfigSources) -> Result<Exit, Failure> {
    let name = &unit.name;
    let has_settings = has_addresses(sources) || other_settings(sources).next().is_some();
    if unit.is_running() && args.join.is_empty() && !has_settings {
        return print(&format!("already running as the systemd unit {name}\n")).map(|()| Exit::Ok);
    }

    let failure =
        Failure::new(ErrorCode::Conflict, format!("this node is run by the systemd unit {name}"))
            .because("no second daemon was started");
    Err(if !args.join.is_empty() {
        let token = if sources.overrides.iter().any(|(key, _)| key == "node.token_file") {
            " --token-file -"
        } else {
            ""
        };
        let init = unit.init_command(&format!("--join {}{token}", args.join.join(",")));
        failure.because("to join as a systemd service, set node.listen in its configuration").hint(
            format!(
                "then use `{init}` in place of `vsd start`, and run `{}`",
                unit.systemctl("restart")
            ),
        )
    } else if has_settings {
        failure.hint(format!(
            "change its configuration file instead, and run `{}`",
            unit.systemctl("restart")
        ))
    } else {
        failure.hint(format!("run `{}`", unit.systemctl("start")))
    })
}

/// Succeeds only if the running daemon is what the command asks for.
fn already_running(
    daemon: Daemon,
    args: &StartArgs,
    sources: &ConfigSources,
    config: &Config,
) -> Result<Exit, Failure> {
    let data_dir = &config.node.data_dir;
    let what = format!("{} is already running (pid {})", node_name(data_dir), daemon.pid);

    if !args.join.is_empty() {
        return Err(Failure::new(ErrorCode::Conflict, what)
            .because(format!("its data is in {}", data_dir.display()))
            .because("a second node on this machine needs `--data-dir DIR` and another port")
            .hint("if it was removed from its cluster, run `vsd stop`, and then this line again"));
    }

    let has_other_addresses = has_addresses(sources)
        && (daemon.listen.is_some_and(|listen| listen != config.node.listen)
            || !is_remembered(sources, config));
    let has_other_settings =
        other_settings(sources).any(|(key, value)| !daemon.has_setting(key, value));
    if has_other_addresses || has_other_settings {
        return Err(Failure::new(ErrorCode::Conflict, what)
            .because("the new flags were not applied")
            .hint("run `vsd stop`, and then this command again"));
    }
    print(&format!("{what}\n{}", describe_running(daemon, config))).map(|()| Exit::Ok)
}

/// Refuses to join with the directory of a library that has no other nodes. If the named cluster did
/// not answer, that library would start in its place, on the addresses that were meant for the new node.
fn check_not_alone(config: &Config) -> Result<(), Failure> {
    let data_dir = &config.node.data_dir;
    let is_unstarted = data_dir::load_identity(data_dir)?.stage == NodeStage::Bootstrapping;
    if !is_unstarted && MarkerFile::of(config).and_then(|marker| marker.was_alone()) != Some(true) {
        return Ok(());
    }

    Err(Failure::new(
        ErrorCode::Conflict,
        format!("{} already holds another library", data_dir.display()),
    )
    .because("nothing was changed, and the join token is still valid")
    .hint("run the same command with an empty directory: add `--data-dir DIR`"))
}

/// Returns the address under which `members` reach this machine, if the node would advertise another one.
fn address_towards(config: &Config, members: &[String]) -> Option<String> {
    let listen = config.node.listen;
    if !config.node.advertise.is_empty() || !listen.ip().is_unspecified() {
        return None;
    }

    // Connecting a UDP socket only chooses a route, and sends nothing.
    let member = members
        .first()?
        .to_socket_addrs()
        .ok()?
        .find(|member| member.is_ipv4() == listen.is_ipv4())?;
    let socket = UdpSocket::bind((listen.ip(), 0)).ok()?;
    socket.connect(member).ok()?;
    let ip: IpAddr = socket.local_addr().ok()?.ip();

    let addr = SocketAddr::new(ip, listen.port()).to_string();
    if ip.is_loopback() || addr == config.node.advertised_addr() { None } else { Some(addr) }
}

/// Asks `members` to admit this node, or to take it back if it was removed.
/// Without members, it fails with the reason why there is no node.
#[tokio::main(flavor = "current_thread")]
async fn join(config: &Config, members: &[String]) -> Result<(), Failure> {
    if members.is_empty() {
        return open_data_dir(config, &StartMode::Existing, MarkerFile::of(config).as_ref())
            .await
            .map(drop);
    }

    // A node that is admitted and then cannot listen would be a member that stays down.
    let listen = config.node.listen;
    TcpListener::bind(listen).map_err(|error| cannot_listen(listen, "--listen ", &error))?;

    warn_if_address_is_foreign(config);

    let Err(refusal) = create_node(config, &StartMode::Join(members.to_vec())).await else {
        return Ok(());
    };
    match data_dir::load_identity(&config.node.data_dir) {
        Ok(known) if is_refusal_of_removed(&refusal, known.node) => {
            let (previous, node) = rejoin_node(config, members, IfForked::Refuse).await?;
            print(&format!("{previous} was removed from this cluster, and rejoins as {node}\n"))
        }
        _ => Err(refusal),
    }
}

/// The line may have been pasted on the wrong machine. That is no error, since a router may forward the address.
#[allow(clippy::print_stderr, reason = "a warning for the user")]
fn warn_if_address_is_foreign(config: &Config) {
    if let Ok(advertised) = config.node.advertise.parse::<SocketAddr>()
        && UdpSocket::bind((advertised.ip(), 0))
            .is_err_and(|error| error.kind() == io::ErrorKind::AddrNotAvailable)
    {
        eprintln!(
            "! {} is not an address of this machine; the node stays down unless it is forwarded here",
            advertised.ip()
        );
    }
}

fn report_started(
    pid: u32,
    sources: &ConfigSources,
    config: &Config,
    had_tls: bool,
) -> Result<Exit, Failure> {
    let data_dir = &config.node.data_dir;
    let log = log_file::path(data_dir).display().to_string();
    let mut text =
        format!("✓ started {} (pid {pid})\n{}", node_name(data_dir), describe(config, Some(log)));

    if !is_remembered(sources, config) {
        text +=
            "! the configuration sets other addresses, so the next start needs these flags again\n";
    } else if other_settings(sources).next().is_some() {
        text += &complete_hint(
            "! only addresses and `--config` are remembered; next time run: vsd start\n",
        );
    }
    if !is_serving(config) {
        text += &format!("! it is not serving yet: {NOT_READY_CAUSES}\n");
    }
    text.extend(logout::warning());
    if !had_tls && data_dir.join(ADMIN_TOKEN_FILE).exists() {
        text += &first_login(config).map_err(|error| data_dir_error(data_dir, &error))?;
    }
    print(&text).map(|()| Exit::Ok)
}

/// A node starts without its cluster, and may need a moment to find it.
fn is_serving(config: &Config) -> bool {
    wait_until_ready(config.node.local_addr(), QUORUM_WAIT).is_ok()
}

/// Says how to log in to a library that has just got accounts. The link is a secret, so only a terminal gets it.
fn first_login(config: &Config) -> io::Result<String> {
    let data_dir = &config.node.data_dir;
    let mut text = format!(
        "\nThis library now uses TLS and accounts. Log in with:\n  vsctl login {} --token-file {}\n",
        config.node.advertised_addr(),
        shell_quote_path(&data_dir.join(ADMIN_TOKEN_FILE))
    );

    let link_file = data_dir.join(ADMIN_LINK_FILE);
    if link_file.exists() && io::stdout().is_terminal() {
        text += &format!(
            "To set your password for browsers, open this within a day:\n  {}",
            fs::read_to_string(link_file)?
        );
    } else if link_file.exists() {
        text += &format!(
            "To set your password for browsers, open the link in {} within a day.\n",
            link_file.display()
        );
    }
    Ok(text)
}

fn still_starting(data_dir: &Path) -> Failure {
    Failure::new(
        ErrorCode::Timeout,
        format!("the node is not ready after {}", duration_in_words(START_TIMEOUT)),
    )
    .because(format!(
        "it is still starting in the background; its log is {}",
        log_file::path(data_dir).display()
    ))
    .hint("check on it with `vsd status`")
}

/// Ends with the daemon's own error and exit code.
#[allow(clippy::print_stderr, reason = "the daemon has rendered the error")]
fn report_exit(status: ExitStatus, error: &str, data_dir: &Path) -> Result<Exit, Failure> {
    if let Some(exit) = status.code().and_then(Exit::of_failure)
        && !error.is_empty()
    {
        eprintln!("{error}");
        return Ok(exit);
    }

    Err(Failure::new(ErrorCode::Internal, "the daemon exited before it was ready")
        .because(status)
        .hint(format!("read its log: `tail {}`", shell_quote_path(&log_file::path(data_dir)))))
}
