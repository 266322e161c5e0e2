//! Where a notifier sends to. No error quotes the path of its address, which is the secret.

use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::Bytes;
use http_body_util::{BodyExt, Limited};
use hyper::{Request, Uri, header};
use serde::Deserialize;
use tokio::time::timeout;
use vs_client::outbound::http::HttpClient;
use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
};
use vsd_core_state::meta::table::sinks::{NotifierKind, SinkSpec};
use vsd_meta::Meta;

use super::{announcements::Announcement, mail::Mailer};
use crate::sinks::address::{Address, invalid};

const SEND_TIMEOUT: Duration = Duration::from_secs(15);
const REFUSAL_BYTES_MAX: usize = 4 << 10;
const REASON_CHARS_MAX: usize = 200;

pub(crate) enum Channel {
    Ntfy(Endpoint),
    Mail(Box<Mailer>),
    Heartbeat(Endpoint),
}

pub(crate) struct Endpoint {
    client: HttpClient,
    url: Uri,
    token: Option<String>,
}

impl Channel {
    /// Checks an address, without connecting to it.
    pub(crate) fn new(
        url: &str,
        is_heartbeat: bool,
        secret: Option<String>,
        authorities_pem: &str,
    ) -> Result<Self, Failure> {
        let parsed = match url.split_once("://") {
            Some(("http" | "https", _)) if is_heartbeat => {
                Endpoint::new(url, secret, authorities_pem).map(Self::Heartbeat)
            }
            _ if is_heartbeat => {
                Err(invalid("a heartbeat address must start with http:// or https://"))
            }
            Some(("http" | "https", _)) => Endpoint::new(url, secret, authorities_pem)
                .and_then(Endpoint::with_topic)
                .map(Self::Ntfy),
            Some(("smtp" | "smtps", _)) => {
                Mailer::new(url, secret, authorities_pem).map(|mailer| Self::Mail(Box::new(mailer)))
            }
            _ => Err(invalid("it must start with https://, http://, smtp:// or smtps://")),
        };
        parsed.map_err(|failure| {
            Failure { what: "invalid address".to_owned(), ..failure }
                .hint("vsctl notify add --help")
        })
    }

    /// Unseals the address of a stored notifier.
    pub(crate) async fn open(meta: &Meta, spec: &SinkSpec) -> Result<Self, Failure> {
        let mut unsealed = [None, None];
        for (sealed, text) in [&spec.query, &spec.secret].into_iter().zip(&mut unsealed) {
            let Some(sealed) = sealed else { continue };
            let hint = format!("run `vsctl notify rm {}`, then add it again", spec.name);
            *text = Some(meta.unseal(sealed).await.map_err(|failure| failure.hint(hint))?);
        }

        let [url, secret] = unsealed;
        let is_heartbeat =
            spec.notifier.is_some_and(|notifier| notifier.kind == NotifierKind::Heartbeat);
        Self::new(&url.unwrap_or_default(), is_heartbeat, secret, &spec.authorities_pem)
    }

    pub(crate) fn kind(&self) -> NotifierKind {
        match self {
            Self::Ntfy(_) => NotifierKind::Ntfy,
            Self::Mail(_) => NotifierKind::Mail,
            Self::Heartbeat(_) => NotifierKind::Heartbeat,
        }
    }

    pub(crate) async fn send_test(&self, meta: &Meta) -> Result<(), Failure> {
        let body = "Notifications work. You will get one when a problem starts and one when it is resolved.";
        let test = Announcement {
            subject: "V-Stack: test".to_owned(),
            body: body.to_owned(),
            is_urgent: false,
        };
        self.send(meta, &test).await
    }

    /// Delivers a message, with a line that says which library sends it. A heartbeat gets no text.
    pub(super) async fn send(&self, meta: &Meta, message: &Announcement) -> Result<(), Failure> {
        let addr = meta.addr_of(meta.node()).unwrap_or_default();
        let body = format!("{}\n\nLibrary {} at {addr}", message.body, meta.cluster_id().short());

        let sending = async {
            match self {
                Self::Heartbeat(endpoint) => endpoint.call(Request::builder(), String::new()).await,
                Self::Mail(mailer) => mailer.send(&message.subject, body).await,
                Self::Ntfy(endpoint) => {
                    // In the encoding of RFC 2047, any text is safe in a header.
                    let title = format!("=?UTF-8?B?{}?=", BASE64_STANDARD.encode(&message.subject));
                    let mut request = Request::builder().method("POST").header("x-title", title);
                    if !endpoint.names_priority() {
                        let priority = if message.is_urgent { "high" } else { "default" };
                        request = request.header("x-priority", priority);
                    }
                    endpoint.call(request, body).await
                }
            }
        };
        timeout(SEND_TIMEOUT, Box::pin(sending)).await.unwrap_or_else(|_| {
            let what = format!("the server timed out after {} s", SEND_TIMEOUT.as_secs());
            let hint = match self {
                Self::Mail(mailer) => mailer.hint_for_silence().map(str::to_owned),
                Self::Ntfy(_) | Self::Heartbeat(_) => None,
            };
            Err(Failure { hint, ..Failure::new(ErrorCode::OtherServer, what) })
        })
    }
}

impl Endpoint {
    fn new(url: &str, token: Option<String>, authorities_pem: &str) -> Result<Self, Failure> {
        if url.split('/').nth(2).is_some_and(|authority| authority.contains('@')) {
            return Err(invalid(
                "it contains credentials; pass an access token with `--secret-file FILE`",
            ));
        }
        let Address::Webhook(url) = Address::parse(url)? else {
            return Err(invalid("it is not an HTTP URL"));
        };
        Ok(Self { client: HttpClient::new(&url, authorities_pem)?, url, token })
    }

    fn with_topic(self) -> Result<Self, Failure> {
        if self.url.path() == "/" {
            Err(invalid("missing topic: expected a URL like https://ntfy.sh/TOPIC"))
        } else {
            Ok(self)
        }
    }

    async fn call(
        &self,
        mut request: hyper::http::request::Builder,
        body: String,
    ) -> Result<(), Failure> {
        if let Some(token) = &self.token {
            request = request.header(header::AUTHORIZATION, format!("Bearer {token}"));
        }
        let path = self.url.path_and_query().map_or("/", |path| path.as_str());
        let request = request.uri(path).body(Bytes::from(body));
        let request = request.map_err(|_| {
            Failure::new(ErrorCode::Invalid, "the token is not a valid HTTP header value")
        })?;

        let (head, body) = self.client.send(request).await?.into_parts();
        if head.status.is_success() {
            return Ok(());
        }

        let mut failure =
            Failure::new(ErrorCode::OtherServer, format!("the server returned {}", head.status));
        if let Ok(body) = Limited::new(body, REFUSAL_BYTES_MAX).collect().await {
            failure.why.extend(self.reason_in(&body.to_bytes()));
        }
        Err(failure)
    }

    /// The reason that ntfy gives for a refusal, without the path of the address.
    fn reason_in(&self, body: &[u8]) -> Option<String> {
        let Refusal { mut error } = serde_json::from_slice(body).ok()?;
        for secret in self.url.path().split('/').filter(|name| !name.is_empty()) {
            error = error.replace(secret, "(topic)");
        }
        Some(sanitize(&error.chars().take(REASON_CHARS_MAX).collect::<String>()).to_string())
    }

    /// Whether the address chooses ntfy's priority, which a header would override.
    fn names_priority(&self) -> bool {
        let keys = self.url.query().into_iter().flat_map(|query| query.split('&'));
        keys.filter_map(|pair| pair.split_once('='))
            .any(|(key, _)| matches!(key, "x-priority" | "priority" | "prio" | "p"))
    }
}

/// The body of ntfy's errors.
#[derive(Deserialize)]
struct Refusal {
    error: String,
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn kind_of(url: &str, secret: Option<&str>) -> Result<NotifierKind, Failure> {
        Channel::new(url, false, secret.map(str::to_owned), "").map(|channel| channel.kind())
    }

    #[test]
    fn the_scheme_chooses_the_kind() {
        assert_eq!(kind_of("http://ntfy.lan/topic", None).ok(), Some(NotifierKind::Ntfy));
        let mail =
            kind_of("smtps://me@example.org@mail.example.org/you@example.org", Some("password"));
        assert_eq!(mail.ok(), Some(NotifierKind::Mail));
    }

    #[test]
    fn a_wrong_address_is_refused_without_being_quoted() {
        for (url, secret) in [
            ("ntfy.lan/hidden", None),
            ("http://ntfy.lan", None),
            ("http://me:hidden@ntfy.lan/topic", None),
            ("smtp://mail.lan/hidden", None),
            ("smtp://me@mail.lan/hidden@example.org", None),
            ("smtp://me@mail.lan/hidden@example.org?tls=false", Some("password")),
            ("smtp://mail.lan/hidden@example.org%0D%0ADATA", None),
        ] {
            let refusal = kind_of(url, secret).expect_err(url);
            assert!(!format!("{refusal:?}").contains("hidden"), "{refusal:?}");
        }
    }

    #[test]
    fn a_reason_of_ntfy_is_passed_on_without_the_topic() {
        let endpoint = Endpoint::new("http://ntfy.lan/hidden", None, "").expect("it is valid");
        let reason = endpoint.reason_in(br#"{"code":40010,"error":"hidden is not allowed"}"#);
        assert_eq!(reason.as_deref(), Some("(topic) is not allowed"));
    }

    #[test]
    fn an_address_can_choose_the_priority() {
        let names_priority =
            |url| Endpoint::new(url, None, "").expect("it is valid").names_priority();
        assert!(names_priority("http://ntfy.lan/topic?tags=a&priority=5"));
        assert!(!names_priority("http://ntfy.lan/topic?tags=priority"));
    }

    proptest! {
        #[test]
        fn no_address_causes_a_panic(url in "(http|smtp|smtps)://[a-c@:/?&=,%0-9.é]{0,30}") {
            drop(kind_of(&url, None));
        }
    }
}
