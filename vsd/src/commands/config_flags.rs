//! The flags that configure a node. Commands that are suggested in hints repeat them.

use std::{
    net::SocketAddr,
    path::{Path, PathBuf},
};

use clap::Args;
use vs_client::cli::{
    HintTarget,
    flags::{is_host_port, not_host_port},
    marker::NodeMarker,
};
use vs_core::{
    error::Failure,
    text::{shell_quote, shell_quote_path},
};
use vsd_base::config::{Config, ConfigSources, NodeConfig, RememberedSetup, environment};
use vsd_cluster::join::data_dir;

/// Commands that take all of [`ConfigFlags`].
const NODE_COMMANDS: [&str; 6] =
    ["vsd admin-token", "vsd serve", "vsd start", "vsd init", "vsd rejoin", "vsd lost-key"];
/// Commands that take `--config`, `--data-dir` and `--set`.
const STOPPED_NODE_COMMANDS: [&str; 8] = [
    "vsd stop",
    "vsd status",
    "vsd fsck",
    "vsd recover",
    "vsd snapshot save",
    "vsd snapshot load",
    "vsd inspect chunk",
    "vsd inspect superblock",
];

#[derive(Debug, Args)]
pub(crate) struct ConfigFlags {
    /// Configuration file
    #[arg(long, value_name = "FILE", env = "VSD_CONFIG")]
    config: Option<PathBuf>,
    /// Roles of this node: any of metadata, storage, uploader, gateway, worker, live
    #[arg(long = "role", value_name = "LIST", value_delimiter = ',')]
    roles: Vec<String>,
    /// Where metadata and chunks are stored
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Address and port to listen on
    #[arg(long, value_name = "ADDR", value_parser = socket_addr)]
    listen: Option<SocketAddr>,
    /// Address that other nodes use for this one
    #[arg(long, value_name = "ADDR")]
    advertise: Option<String>,
    /// Failure domain
    #[arg(long, value_name = "Z")]
    zone: Option<String>,
    /// File with a join token; - for standard input
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Allow non-loopback addresses without TLS or accounts
    #[arg(long)]
    insecure: bool,
    /// Set any other configuration key
    #[arg(long = "set", value_name = "KEY=VALUE", value_parser = key_value)]
    set: Vec<(String, String)>,
}

impl ConfigFlags {
    /// Loads the configuration, with these flags over the file and the environment.
    pub(crate) fn load(&self) -> Result<Config, Failure> {
        load_config(&self.sources())
    }

    /// Returns these flags, together with the file and the environment.
    pub(crate) fn sources(&self) -> ConfigSources {
        let mut overrides = self.set.clone();
        let mut flag = |key: &str, value: Option<String>| {
            overrides.extend(value.map(|value| (key.to_owned(), value)))
        };
        flag("node.roles", (!self.roles.is_empty()).then(|| self.roles.join(",")));
        flag("node.data_dir", self.data_dir.as_ref().map(|dir| dir.to_string_lossy().into_owned()));
        flag(
            "node.token_file",
            self.token_file.as_ref().map(|file| file.to_string_lossy().into_owned()),
        );
        flag("node.listen", self.listen.map(|addr| addr.to_string()));
        flag("node.advertise", self.advertise.clone());
        flag("node.zone", self.zone.clone());
        flag("node.insecure", self.insecure.then(|| "true".to_owned()));

        ConfigSources { file: self.config.clone(), environment: environment(), overrides }
    }
}

/// Loads the configuration. From then on the commands in hints name the same node.
pub(super) fn load_config(sources: &ConfigSources) -> Result<Config, Failure> {
    let config = Config::load(sources)?;
    install_hint_target(sources, &config);
    Ok(config)
}

/// Adds the configuration file of this user's only node, if nothing in `sources` names a node. That file may
/// put the data directory anywhere, so that only the node's marker leads to it.
pub(super) fn with_file_of_only_node(sources: ConfigSources) -> ConfigSources {
    let is_default = |config: Config| config.node.data_dir == NodeConfig::default().data_dir;
    let names_no_node = sources.file.is_none()
        && Config::load(&sources).is_ok_and(is_default)
        && data_dir::is_unused(&NodeConfig::default().data_dir).unwrap_or(false);
    if !names_no_node {
        return sources;
    }

    let [only] = &NodeMarker::of_this_user()[..] else { return sources };
    let data_dir = Path::new(&only.data_dir);
    let file = match RememberedSetup::config_of(data_dir) {
        Ok(None) => return sources,
        remembered => remembered.ok().flatten(),
    };

    let with_file = ConfigSources { file, ..sources.clone() };
    match Config::load(&with_file) {
        Ok(config) if config.node.data_dir == data_dir => with_file,
        Ok(_) if with_file.file.is_some() => sources,
        // The file cannot be used. That must be reported, and must not hide the node.
        _ => {
            let mut sources = sources;
            sources.overrides.push(("node.data_dir".to_owned(), only.data_dir.clone()));
            sources
        }
    }
}

/// Makes the commands in hints repeat the flags of `sources`.
pub(super) fn install_hint_target(sources: &ConfigSources, config: &Config) {
    let absolute = |path: &Path| {
        shell_quote_path(&std::path::absolute(path).unwrap_or_else(|_| path.to_owned()))
    };
    let repeatable = sources.overrides.iter().filter(|(key, value)| !is_token_on_stdin(key, value));
    let given = repeatable.map(|(key, value)| match key.as_str() {
        "node.data_dir" => ("--data-dir", absolute(&config.node.data_dir)),
        "node.listen" => ("--listen", shell_quote(value)),
        _ => ("--set", shell_quote(&format!("{key}={value}"))),
    });

    let mut target = HintTarget::default();
    for (flag, value) in sources.file.iter().map(|file| ("--config", absolute(file))).chain(given) {
        target.flags.extend(NODE_COMMANDS.map(|command| (command, flag, value.clone())));

        // These have no use for the address, but pass it on to the commands in their own hints.
        let (flag, value) = if flag == "--listen" {
            ("--set", format!("node.listen={value}"))
        } else {
            (flag, value)
        };
        target.flags.extend(STOPPED_NODE_COMMANDS.map(|command| (command, flag, value.clone())));
    }

    if config.node.listen != NodeConfig::default().listen {
        target.flags.push(("vsctl", "--endpoint", shell_quote(&config.node.advertised_addr())));
    }
    target.install();
}

/// Whether a key and its value say that the join token comes from standard input.
fn is_token_on_stdin(key: &str, value: &str) -> bool {
    key == "node.token_file" && value == "-"
}

fn socket_addr(text: &str) -> Result<SocketAddr, String> {
    let why = "expected an IP address, such as 127.0.0.1:7400 or [::]:7400";
    text.parse().map_err(|_| if is_host_port(text) { why.to_owned() } else { not_host_port(text) })
}

pub(super) fn key_value(text: &str) -> Result<(String, String), String> {
    let (key, value) = text.split_once('=').ok_or("expected KEY=VALUE")?;
    Ok((key.to_owned(), value.to_owned()))
}
