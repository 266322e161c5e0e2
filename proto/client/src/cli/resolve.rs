//! Resolves settings to the first value of flag, environment, context, file and default, and
//! `@last` to the last upload.

use std::{
    fs::File,
    io::{self, Read},
    path::{Path, PathBuf},
    time::Duration,
};

use clap::{ArgMatches, parser::ValueSource};
use futures::future::BoxFuture;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::ClusterId,
    limit::DEFAULT_PORT,
    text::shell_quote,
    token::Token,
};
use vs_wire::v1;

use super::{
    choice::{ColorWhen, Origin, Setting},
    config_file::{Config, ContextSettings, state_dir},
    flags::{CommonArgs, Program},
    hints::HintTarget,
};
use crate::connect::{
    connector::Connector, failover::FailoverClient, members::MembersFile, tls::Credentials,
};

/// The variable by which one of our programs tells another that it starts which cluster the endpoints must belong to.
pub const EXPECTED_CLUSTER_VAR: &str = "VS_EXPECTED_CLUSTER";

/// The name of the last upload.
pub const LAST_VIDEO: &str = "@last";

/// The id of the last upload for `@last`. Other names are left to the server, which knows ids,
/// prefixes and titles.
///
/// # Errors
/// The server's, or `NotFound` when there is no video.
#[inline(never)]
pub fn resolve_video<'a>(
    cluster: &'a FailoverClient,
    typed: &'a str,
    stale: bool,
    deadline: Duration,
) -> BoxFuture<'a, Result<String, Failure>> {
    Box::pin(async move {
        if typed != LAST_VIDEO {
            return Ok(typed.to_owned());
        }

        let consistency =
            if stale { v1::Consistency::Stale } else { v1::Consistency::Linearizable };
        let request = v1::ListVideosRequest {
            consistency: consistency.into(),
            limit: 1,
            newest_first: true,
            ..Default::default()
        };
        let page = cluster.query(deadline, request, crate::rpc!(meta.list_videos)).await?.value;
        if !page.uploaded_again.is_empty() {
            return Ok(page.uploaded_again);
        }

        let empty = || {
            Failure::new(ErrorCode::NotFound, "there are no videos yet")
                .hint("upload one: `vsctl upload FILE`")
        };
        page.items.into_iter().next().map(|video| video.id).ok_or_else(empty)
    })
}

/// Default time limit of a whole command.
const TIMEOUT: Duration = Duration::from_secs(30);

/// Settings of a client, and where each came from.
#[derive(Clone, Debug)]
pub struct ClientConfig {
    pub config: Config,
    /// The context in use, when there is one.
    pub context: Option<Setting<String>>,
    pub endpoints: Setting<Vec<String>>,
    pub timeout: Setting<Duration>,
    pub stale: Setting<bool>,
    pub color: Setting<ColorWhen>,
    pub verbose: u8,
    /// The file of `--token-file`, and its token.
    pub given_token: Option<(PathBuf, Token)>,
    /// Makes plain connections to any cluster until [`Self::bind_to_cluster`] is called.
    pub connector: Connector,
}

/// Where the argument with this id was given: on the command line, in the environment, or not at
/// all.
#[must_use]
pub fn origin_of(matches: &ArgMatches, id: &str, variable: Option<&str>) -> Option<Origin> {
    match matches.value_source(id)? {
        ValueSource::CommandLine => Some(Origin::Flag(id.replace('_', "-"))),
        ValueSource::EnvVariable => {
            Some(Origin::Environment(variable.unwrap_or_default().to_owned()))
        }
        _ => None,
    }
}

impl CommonArgs {
    /// Resolves every setting. `matches` tell which values came from the environment.
    ///
    /// # Errors
    /// When the configuration file is invalid or does not have the context.
    pub fn resolve(&self, matches: &ArgMatches, program: Program) -> Result<ClientConfig, Failure> {
        let config = Config::load(program)?;
        let origin = |id: &str| origin_of(matches, id, program.env_var(id));

        let named = self.context.clone().zip(origin("context"));
        let context = match named {
            Some((value, origin)) => {
                config.context(&value)?;
                Some(Setting { value, origin })
            }
            None => config
                .current()?
                .map(|name| Setting { value: name.to_owned(), origin: Origin::File }),
        };

        let name = context.as_ref().map(|context| context.value.as_str());
        let endpoint = self.endpoint.clone().map(|list| list.0).zip(origin("endpoint"));
        let stale = Some(self.stale).zip(origin("stale"));
        let timeout = self.timeout.zip(origin("timeout"));
        let color = self.color.zip(origin("color"));
        let given_token = match &self.token_file {
            Some(path) => Some((path.clone(), read_token(path)?)),
            None => None,
        };

        Ok(ClientConfig {
            endpoints: config.resolve(
                endpoint,
                name,
                |s| s.endpoints.clone(),
                vec![local_endpoint()],
            ),
            timeout: config.resolve(timeout, name, |s| s.timeout, TIMEOUT),
            stale: config.resolve(stale, name, |s| s.stale, false),
            color: config.resolve(color, name, |s| s.color, ColorWhen::Auto),
            verbose: self.verbose,
            given_token,
            connector: Connector::default(),
            context,
            config,
        })
    }
}

impl ClientConfig {
    /// Defaults, for commands that must work with an invalid configuration file.
    #[must_use]
    pub fn from_defaults(common: &CommonArgs) -> Self {
        Self {
            config: Config::default(),
            context: None,
            endpoints: Setting { value: vec![local_endpoint()], origin: Origin::Default },
            timeout: Setting { value: TIMEOUT, origin: Origin::Default },
            stale: Setting { value: false, origin: Origin::Default },
            color: Setting { value: common.color.unwrap_or_default(), origin: Origin::Default },
            verbose: common.verbose,
            given_token: None,
            connector: Connector::default(),
        }
    }

    /// The cluster that the endpoints have to belong to, if they are from the file and it names one
    /// beside them.
    #[must_use]
    pub fn pinned_cluster(&self) -> Option<ClusterId> {
        match &self.endpoints.origin {
            Origin::Context(name) => self.config.contexts().get(name)?.cluster,
            Origin::File | Origin::Default => {
                self.config.resolve(None, self.context_name(), |s| s.cluster.map(Some), None).value
            }
            Origin::Flag(_) | Origin::Environment(_) => None,
        }
    }

    /// The context whose authority and token count. With `--endpoint` that is one that has such an
    /// endpoint or member, or one that was named.
    #[must_use]
    pub fn login_context(&self) -> Option<(&String, &ContextSettings)> {
        let contexts = self.config.contexts();
        let current = self.context_name().and_then(|name| contexts.get_key_value(name));
        let is_named = self.context.as_ref().is_some_and(|context| context.origin != Origin::File);
        if is_named || !matches!(self.endpoints.origin, Origin::Flag(_) | Origin::Environment(_)) {
            return current;
        }

        let has_endpoint = |(_, context): &(_, &ContextSettings)| {
            context.endpoints.iter().flatten().any(|addr| self.endpoints.value.contains(addr))
        };
        let has_member = |(_, context): &(_, &ContextSettings)| {
            let members =
                context.endpoints.as_deref().and_then(members_file).and_then(|file| file.read());
            members.is_some_and(|members| {
                context.cluster == Some(members.cluster)
                    && context.authority.is_some()
                    && members.addrs.iter().any(|addr| self.endpoints.value.contains(addr))
            })
        };
        let candidates = || current.into_iter().chain(contexts);
        candidates().find(has_endpoint).or_else(|| candidates().find(has_member))
    }

    /// The token of `--token-file`, or else that of the [login context](Self::login_context).
    #[must_use]
    pub fn token(&self) -> Option<Token> {
        self.given_token.as_ref().map(|(_, token)| *token).or_else(|| self.login_context()?.1.token)
    }

    /// The certificate authority to trust, or none if connections do not use TLS. That of a context
    /// wins over that of the token, because it may have been accepted after the token was made.
    #[must_use]
    pub fn authority(&self) -> Option<Hash> {
        let token = self.token();
        let context = self.login_context().map(|(_, context)| context);
        // A context of another cluster says nothing about the authority of this token.
        let context = context
            .filter(|context| token.is_none_or(|token| context.cluster == Some(token.cluster)));
        context.and_then(|context| context.authority).or(token.map(|token| token.authority))
    }

    /// Gives the connector the token and the authority of the cluster. From then on its calls go to
    /// no other cluster, and neither do the commands in the hints of this process.
    pub fn bind_to_cluster(&self) {
        let of_parent = std::env::var(EXPECTED_CLUSTER_VAR).ok().and_then(|id| id.parse().ok());
        if let Some(cluster) = of_parent.or(self.pinned_cluster()) {
            self.connector.expect_cluster(cluster);
        }
        if let Some(authority) = self.authority() {
            self.connector
                .set_credentials(Credentials::of_client(authority, self.token().as_ref()));
        }

        let endpoints = self.endpoints.value.clone();
        let flag = match (&self.endpoints.origin, &self.context) {
            (Origin::Flag(_), _) => Some(("--endpoint", shell_quote(&endpoints.join(",")))),
            (_, Some(Setting { value, origin: Origin::Flag(_) })) => {
                Some(("--context", value.clone()))
            }
            _ => None,
        };
        let mut flags = Vec::new();
        if let Some((flag, value)) = flag {
            flags.push(("vsctl", flag, value.clone()));
            flags.push(("vsplay", flag, value));
        }
        HintTarget { flags, endpoints }.install();
    }

    /// The name of the context in use.
    #[must_use]
    pub fn context_name(&self) -> Option<&str> {
        self.context.as_ref().map(|context| context.value.as_str())
    }

    /// The name of the context in use, unless `--endpoint` or its variable may lead to another cluster.
    #[must_use]
    pub fn cluster_name(&self) -> Option<&str> {
        let is_overridden =
            matches!(self.endpoints.origin, Origin::Flag(_) | Origin::Environment(_));
        if is_overridden { None } else { self.context_name() }
    }

    /// A client for the resolved endpoints. It connects on its first call. Unless a flag or a variable names the
    /// nodes to ask, it also turns to the other members of their cluster.
    #[must_use]
    pub fn failover_client(&self) -> FailoverClient {
        let client = FailoverClient::new(&self.connector, self.endpoints.value.clone());
        match (&self.endpoints.origin, members_file(&self.endpoints.value)) {
            (Origin::Flag(_) | Origin::Environment(_), _) | (_, None) => client,
            (_, Some(file)) => client.remembering(file),
        }
    }
}

/// Returns the file with the members of the cluster behind these endpoints.
fn members_file(endpoints: &[String]) -> Option<MembersFile> {
    let name = Hash::of(endpoints.join(",").as_bytes()).to_string();
    Some(MembersFile(state_dir().ok()?.join("members").join(name)))
}

/// The token in a file, or on standard input for `-`.
///
/// # Errors
/// When there is none.
pub fn read_token(path: &Path) -> Result<Token, Failure> {
    /// Standard input can be read only once, and a node that joins may have to ask twice.
    static STDIN_TOKEN: std::sync::OnceLock<Token> = std::sync::OnceLock::new();
    const FILE_BYTES_MAX: u64 = 4_096;

    let mut bytes = Vec::new();
    let read = match path.to_str() {
        Some("-") if let Some(token) = STDIN_TOKEN.get() => return Ok(*token),
        Some("-") => io::stdin().take(FILE_BYTES_MAX).read_to_end(&mut bytes),
        _ => File::open(path).and_then(|file| file.take(FILE_BYTES_MAX).read_to_end(&mut bytes)),
    };
    read.map_err(|error| {
        Failure::new(ErrorCode::Config, format!("cannot read the token file {}", path.display()))
            .because(error)
    })?;

    let token = String::from_utf8_lossy(&bytes)
        .parse()
        .map_err(|failure: Failure| failure.because(format!("in {}", path.display())))?;
    if path == Path::new("-") {
        STDIN_TOKEN.get_or_init(|| token);
    }
    Ok(token)
}

fn local_endpoint() -> String {
    format!("127.0.0.1:{DEFAULT_PORT}")
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const FILE: &str = "current = 'a'\n[defaults]\ntimeout = '5s'\nstale = \
                        true\n[contexts.a]\nendpoints = ['h:1']\nstale = \
                        false\n[contexts.b]\nendpoints = ['h:2', 'h:3']\n";

    #[test]
    fn the_first_source_with_a_value_wins() {
        let config = Config::parse(Path::new("c.toml"), FILE).expect("valid");
        let stale = |flag, context| config.resolve(flag, context, |s| s.stale, false);
        assert_eq!(
            stale(None, Some("a")),
            Setting { value: false, origin: Origin::Context("a".to_owned()) }
        );
        assert_eq!(stale(None, Some("b")), Setting { value: true, origin: Origin::File });
        let flag = Origin::Flag("stale".to_owned());
        assert_eq!(
            stale(Some((true, flag.clone())), Some("a")),
            Setting { value: true, origin: flag }
        );
        assert_eq!(
            config.resolve(None, Some("a"), |s| s.color, ColorWhen::Auto).origin,
            Origin::Default
        );
    }
}
