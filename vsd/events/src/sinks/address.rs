//! The URL of a sink. No error quotes it, since it may have a password.

use hyper::{Uri, http::uri::Authority};
use percent_encoding::percent_decode_str;
use serde::Deserialize;
use vs_client::outbound::addresses::check_not_link_local;
use vs_core::error::{ErrorCode, Failure};
use vsd_core_state::meta::table::sinks::SINK_URL_CHARS_MAX;

/// The exchange or the topic, unless the URL names one.
const DEFAULT_NAME: &str = "vstack.events";
/// Kafka's limit. That of AMQP is a little higher.
const NAME_BYTES_MAX: usize = 249;
/// What is stored and shown in place of a webhook's query.
pub(super) const HIDDEN_QUERY: &str = "...";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Address {
    Webhook(Uri),
    Amqp(AmqpAddress),
    Kafka(KafkaAddress),
}

/// `amqp[s]://[USER@]HOST[:PORT][/VHOST][?exchange=NAME]`
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct AmqpAddress {
    pub(super) uses_tls: bool,
    pub(super) user: Option<String>,
    pub(super) host: String,
    pub(super) port: u16,
    pub(super) virtual_host: String,
    pub(super) exchange: String,
}

/// `kafka://[USER@]HOST[:PORT][,HOST…][/TOPIC][?tls=true&sasl=MECHANISM]`
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct KafkaAddress {
    pub(super) uses_tls: bool,
    pub(super) user: Option<String>,
    pub(super) mechanism: SaslMechanism,
    /// Each as `HOST:PORT`.
    pub(super) brokers: Vec<String>,
    pub(super) topic: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
pub(super) enum SaslMechanism {
    #[default]
    #[serde(rename = "plain", alias = "PLAIN")]
    Plain,
    #[serde(rename = "scram-sha-256", alias = "SCRAM-SHA-256")]
    ScramSha256,
    #[serde(rename = "scram-sha-512", alias = "SCRAM-SHA-512")]
    ScramSha512,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct AmqpOptions {
    exchange: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct KafkaOptions {
    #[serde(default)]
    tls: bool,
    sasl: Option<SaslMechanism>,
}

/// The pieces of a URL. [`Uri`] cannot take them apart, because Kafka has several hosts.
pub(super) struct Pieces<'a> {
    pub(super) scheme: &'a str,
    pub(super) user: Option<String>,
    pub(super) hosts: &'a str,
    /// The URL's path, without its leading slash.
    pub(super) path: &'a str,
    pub(super) query: &'a str,
}

impl Address {
    pub(super) fn parse(url: &str) -> Result<Self, Failure> {
        check_is_plain(url)?;
        let pieces = Pieces::split(url)?;
        match pieces.scheme {
            "http" | "https" => webhook(url, &pieces).map(Self::Webhook),
            "amqp" | "amqps" => amqp(pieces).map(Self::Amqp),
            "kafka" => kafka(pieces).map(Self::Kafka),
            _ => {
                Err(invalid("it must start with http://, https://, amqp://, amqps:// or kafka://"))
            }
        }
    }

    /// Whether the sink needs a signing secret or a password.
    pub(super) fn uses_secret(&self) -> bool {
        match self {
            Self::Webhook(_) => true,
            Self::Amqp(AmqpAddress { user, .. }) | Self::Kafka(KafkaAddress { user, .. }) => {
                user.is_some()
            }
        }
    }
}

impl<'a> Pieces<'a> {
    pub(super) fn split(url: &'a str) -> Result<Self, Failure> {
        let (scheme, after_scheme) = url.split_once("://").unwrap_or_default();
        let (before_query, query) = after_scheme.split_once('?').unwrap_or((after_scheme, ""));
        let (authority, path) = before_query.split_once('/').unwrap_or((before_query, ""));
        let Some((user, hosts)) = authority.rsplit_once('@') else {
            return Ok(Self { scheme, user: None, hosts: authority, path, query });
        };

        if user.contains(':') {
            return Err(invalid("it contains a password, which listings would expose").hint(
                "for a broker, use USER@HOST and `--secret-file FILE`; webhooks have no login",
            ));
        }
        Ok(Self { scheme, user: Some(decoded(user)?), hosts, path, query })
    }
}

/// Checks the length and the characters of a URL.
pub(super) fn check_is_plain(url: &str) -> Result<(), Failure> {
    if url.len() > SINK_URL_CHARS_MAX || !url.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err(invalid(format!(
            "expected at most {SINK_URL_CHARS_MAX} ASCII characters; write a space as %20"
        )));
    }
    Ok(())
}

fn webhook(url: &str, pieces: &Pieces<'_>) -> Result<Uri, Failure> {
    if pieces.user.is_some() {
        return Err(invalid(
            "a webhook URL cannot contain a user: the receiver verifies the signature",
        ));
    }
    host_and_port(pieces.hosts, 0)?;
    url.parse().map_err(invalid)
}

fn amqp(pieces: Pieces<'_>) -> Result<AmqpAddress, Failure> {
    let uses_tls = pieces.scheme == "amqps";
    let options: AmqpOptions = serde_urlencoded::from_str(pieces.query).map_err(invalid)?;
    let (host, port) = host_and_port(pieces.hosts, if uses_tls { 5671 } else { 5672 })?;
    Ok(AmqpAddress {
        uses_tls,
        user: pieces.user,
        host,
        port,
        virtual_host: if pieces.path.is_empty() { "/".to_owned() } else { decoded(pieces.path)? },
        exchange: name_or_default(&options.exchange.unwrap_or_default())?,
    })
}

fn kafka(pieces: Pieces<'_>) -> Result<KafkaAddress, Failure> {
    let options: KafkaOptions = serde_urlencoded::from_str(pieces.query).map_err(invalid)?;
    if options.sasl.is_some() && pieces.user.is_none() {
        return Err(invalid("SASL requires a user, as in kafka://USER@HOST"));
    }

    let broker = |text| host_and_port(text, 9092).map(|(host, port)| format!("{host}:{port}"));
    Ok(KafkaAddress {
        uses_tls: options.tls,
        user: pieces.user,
        mechanism: options.sasl.unwrap_or_default(),
        brokers: pieces.hosts.split(',').map(broker).collect::<Result<_, _>>()?,
        topic: name_or_default(pieces.path)?,
    })
}

pub(super) fn host_and_port(text: &str, default_port: u16) -> Result<(String, u16), Failure> {
    let authority = text.parse::<Authority>().ok().filter(|it| !it.host().is_empty());
    let authority = authority.ok_or_else(|| invalid("missing or invalid host"))?;
    let host = authority.host();
    if let Ok(ip) = host.trim_matches(['[', ']']).parse() {
        check_not_link_local(ip)?;
    }

    match authority.port_u16() {
        Some(port @ 1..) => Ok((host.to_owned(), port)),
        None if host == text => Ok((host.to_owned(), default_port)),
        _ => Err(invalid("the port must be between 1 and 65535")),
    }
}

fn decoded(name: &str) -> Result<String, Failure> {
    let name = percent_decode_str(name).decode_utf8().map_err(invalid)?;
    if !(1..=NAME_BYTES_MAX).contains(&name.len()) {
        return Err(invalid(format!("a user or virtual host must be 1 to {NAME_BYTES_MAX} bytes")));
    }
    Ok(name.into_owned())
}

fn name_or_default(name: &str) -> Result<String, Failure> {
    let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte));
    if !is_plain || name.len() > NAME_BYTES_MAX {
        return Err(invalid(format!(
            "an exchange or topic name allows at most {NAME_BYTES_MAX} letters, digits, `.`, `_` and `-`"
        )));
    }
    Ok(if name.is_empty() { DEFAULT_NAME } else { name }.to_owned())
}

pub(super) fn invalid(why: impl std::fmt::Display) -> Failure {
    Failure::new(ErrorCode::Invalid, "invalid sink URL").because(why).hint("vsctl sink add --help")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn every_piece_of_a_broker_url_counts() {
        let kafka = KafkaAddress {
            uses_tls: true,
            user: Some("a@b".to_owned()),
            mechanism: SaslMechanism::ScramSha512,
            brokers: vec!["one:9092".to_owned(), "[::1]:9093".to_owned()],
            topic: "films".to_owned(),
        };
        let parsed =
            Address::parse("kafka://a%40b@one,[::1]:9093/films?tls=true&sasl=scram-sha-512");
        assert_eq!(parsed.ok(), Some(Address::Kafka(kafka)));

        let amqp = AmqpAddress {
            uses_tls: true,
            user: None,
            host: "one".to_owned(),
            port: 5671,
            virtual_host: "/".to_owned(),
            exchange: "films".to_owned(),
        };
        assert_eq!(
            Address::parse("amqps://one/%2f?exchange=films").ok(),
            Some(Address::Amqp(amqp))
        );
    }

    #[test]
    fn a_wrong_url_is_refused_without_being_quoted() {
        for (url, why) in [
            ("one/hunter2", "must start with"),
            ("amqp://ana:hunter2@one", "password"),
            ("amqp://one?password=hunter2", "unknown field"),
            ("http://one:99999/hunter2", "port"),
            ("http:///hunter2", "host"),
            ("http://169.254.7.7/hunter2", "link-local"),
            ("https://[::ffff:169.254.7.7]/", "link-local"),
            ("kafka://one?sasl=plain", "requires a user"),
            ("kafka://one/a/b", "topic"),
        ] {
            let said = Address::parse(url).expect_err(url).to_string();
            assert!(said.contains(why) && !said.contains("hunter2"), "{url}: {said}");
        }
    }

    proptest! {
        #[test]
        fn no_url_with_a_password_is_taken(url in r"(https?|amqps?|kafka)://[a1:@/?,%\[\]#=&.é]{0,16}") {
            let authority = url.split(['/', '?']).nth(2).unwrap_or_default();
            let has_password = authority.rsplit_once('@').is_some_and(|(user, _)| user.contains(':'));
            prop_assert!(Address::parse(&url).is_err() || !has_password);
        }
    }
}
