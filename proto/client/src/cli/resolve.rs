//! Resolves settings to the first value of flag, environment, context, file and default, and `@last` to the last upload.

use std::time::Duration;

use clap::{ArgMatches, parser::ValueSource};
use vs_core::{
    error::{ErrorCode, Failure},
    id::ClusterId,
    limit::{DEFAULT_PORT, PAGE_ITEMS_MAX},
    text::shell_quote,
};
use vs_wire::v1;

use super::{
    choice::{ColorWhen, Origin, Setting},
    config_file::Config,
    flags::{CommonArgs, Program},
    hints::HintTarget,
};
use crate::connect::{
    channel::{Client, expect_cluster},
    failover::FailoverClient,
};

/// The name of the last upload.
pub const LAST_VIDEO: &str = "@last";

/// The id of the last upload for `@last`. Other names are left to the server, which knows ids, prefixes and titles.
///
/// # Errors
/// The server's, or `NotFound` when there is no video.
pub async fn resolve_video(
    cluster: &FailoverClient,
    typed: &str,
    stale: bool,
    deadline: Duration,
) -> Result<String, Failure> {
    if typed != LAST_VIDEO {
        return Ok(typed.to_owned());
    }
    let consistency = if stale { v1::Consistency::Stale } else { v1::Consistency::Linearizable };
    let mut newest: Option<v1::Video> = None;
    let mut page_token = String::new();
    loop {
        let request = v1::ListVideosRequest {
            consistency: consistency.into(),
            limit: if page_token.is_empty() { 1 } else { PAGE_ITEMS_MAX },
            page_token,
            statuses: Vec::new(),
            newest_first: true,
            words: Vec::new(),
        };
        let ask = |client: Client, request| async move { client.meta().list_videos(request).await };
        let page = cluster.query(deadline, request, ask).await?.value;
        if !page.uploaded_again.is_empty() {
            return Ok(page.uploaded_again);
        }
        newest = newest.into_iter().chain(page.items).max_by_key(|video| video.created_at_ms);
        page_token = page.next_page_token;
        // a cluster that is not upgraded yet lists by id
        if page.newest_first || page_token.is_empty() {
            break;
        }
    }
    let empty = || Failure::new(ErrorCode::NotFound, "there is no video yet").hint("upload one: `vsctl upload FILE`");
    newest.map(|video| video.id).ok_or_else(empty)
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
}

/// Where the argument with this id was given: on the command line, in the environment, or not at all.
#[must_use]
pub fn origin_of(matches: &ArgMatches, id: &str, variable: Option<&str>) -> Option<Origin> {
    match matches.value_source(id)? {
        ValueSource::CommandLine => Some(Origin::Flag(id.replace('_', "-"))),
        ValueSource::EnvVariable => Some(Origin::Environment(variable.unwrap_or_default().to_owned())),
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
            None => config.current()?.map(|name| Setting { value: name.to_owned(), origin: Origin::File }),
        };
        let name = context.as_ref().map(|context| context.value.as_str());
        let endpoint = self.endpoint.clone().map(|list| list.0).zip(origin("endpoint"));
        let stale = Some(self.stale).zip(origin("stale"));
        Ok(ClientConfig {
            endpoints: config.resolve(endpoint, name, |s| s.endpoints.clone(), vec![local_endpoint()]),
            timeout: config.resolve(self.timeout.zip(origin("timeout")), name, |s| s.timeout, TIMEOUT),
            stale: config.resolve(stale, name, |s| s.stale, false),
            color: config.resolve(self.color.zip(origin("color")), name, |s| s.color, ColorWhen::Auto),
            verbose: self.verbose,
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
        }
    }

    /// The cluster that the endpoints have to belong to, if they are from the file and it names one beside them.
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

    /// Binds this process to the cluster: its calls go to no other one, and neither do the commands in its hints.
    pub fn bind_process(&self) {
        self.pinned_cluster().into_iter().for_each(expect_cluster);
        let endpoints = self.endpoints.value.clone();
        let flag = match (&self.endpoints.origin, &self.context) {
            (Origin::Flag(_), _) => Some(("--endpoint", shell_quote(&endpoints.join(",")))),
            (_, Some(Setting { value, origin: Origin::Flag(_) })) => Some(("--context", value.clone())),
            _ => None,
        };
        let for_both = |(flag, value): (_, String)| ["vsctl", "vsplay"].map(|program| (program, flag, value.clone()));
        HintTarget { flags: flag.into_iter().flat_map(for_both).collect(), endpoints }.install();
    }

    /// The name of the context in use.
    #[must_use]
    pub fn context_name(&self) -> Option<&str> {
        self.context.as_ref().map(|context| context.value.as_str())
    }

    #[must_use]
    pub fn failover_client(&self) -> FailoverClient {
        FailoverClient::new(self.endpoints.value.clone())
    }
}

fn local_endpoint() -> String {
    format!("127.0.0.1:{DEFAULT_PORT}")
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const FILE: &str = "current = 'a'\n[defaults]\ntimeout = '5s'\nstale = true\n[contexts.a]\nendpoints = ['h:1']\n\
                        stale = false\n[contexts.b]\nendpoints = ['h:2', 'h:3']\n";

    #[test]
    fn the_first_source_with_a_value_wins() {
        let config = Config::parse(Path::new("c.toml"), FILE).expect("valid");
        let stale = |flag, context| config.resolve(flag, context, |s| s.stale, false);
        assert_eq!(stale(None, Some("a")), Setting { value: false, origin: Origin::Context("a".to_owned()) });
        assert_eq!(stale(None, Some("b")), Setting { value: true, origin: Origin::File });
        let flag = Origin::Flag("stale".to_owned());
        assert_eq!(stale(Some((true, flag.clone())), Some("a")), Setting { value: true, origin: flag });
        assert_eq!(config.resolve(None, Some("a"), |s| s.color, ColorWhen::Auto).origin, Origin::Default);
    }
}
