//! Requests to the provider, whose endpoints may be on several hosts.

use std::time::Duration;

use hyper::{Method, Request, StatusCode, Uri, body::Bytes, header};
use serde::{Deserialize, de::DeserializeOwned};
use vs_client::outbound::http::{ExchangeError, HttpClient};
use vs_core::error::{ErrorCode, Failure};
use vsd_base::config::is_safe_url;

const TIMEOUT: Duration = Duration::from_secs(10);
const ANSWER_BYTES_MAX: usize = 1 << 20;
const ERROR_CHARS_MAX: usize = 300;
const REDIRECTS_MAX: usize = 3;

/// One request. With a form it is a `POST`.
#[derive(Default)]
pub(super) struct Query<'a> {
    pub(super) url: &'a str,
    pub(super) authorization: Option<String>,
    pub(super) form: &'a [(&'a str, &'a str)],
}

pub(super) struct Answer {
    url: Uri,
    status: StatusCode,
    /// Where a redirect leads.
    location: Option<String>,
    body: Bytes,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Refusal {
    error: String,
    error_description: String,
}

impl Query<'_> {
    /// The response has to be JSON, and a refusal is a failure.
    pub(super) async fn send_and_parse<T: DeserializeOwned>(
        self,
        authorities_pem: &str,
    ) -> Result<T, Failure> {
        self.send(authorities_pem).await?.parse()
    }

    pub(super) async fn send(self, authorities_pem: &str) -> Result<Answer, Failure> {
        let url = checked_url(self.url)?;
        let mut request = Request::builder()
            .uri(url.path_and_query().map_or("/", |path| path.as_str()))
            .header(header::ACCEPT, "application/json");
        if let Some(authorization) = self.authorization {
            request = request.header(header::AUTHORIZATION, authorization);
        }
        if !self.form.is_empty() {
            request = request
                .method(Method::POST)
                .header(header::CONTENT_TYPE, "application/x-www-form-urlencoded");
        }
        let form = serde_urlencoded::to_string(self.form).map_err(failed)?;
        let request = request.body(form.into()).map_err(failed)?;

        let http = HttpClient::new(&url, authorities_pem)?;
        let answer = http.exchange(request, TIMEOUT, ANSWER_BYTES_MAX).await;
        let answer = answer.map_err(|error| match error {
            ExchangeError::Send(failure) => failed(failure),
            ExchangeError::Body(why) => failed(why),
            ExchangeError::TimedOut => {
                failed(format!("{url} timed out after {} s", TIMEOUT.as_secs()))
            }
        })?;

        let location = answer.headers().get(header::LOCATION).and_then(|it| it.to_str().ok());
        let location =
            if answer.status().is_redirection() { location.map(str::to_owned) } else { None };
        Ok(Answer { url, status: answer.status(), location, body: answer.into_body() })
    }
}

impl Answer {
    /// RFC 6749 (5.2) has one error for wrong credentials, and one for a client that may not use
    /// codes. Pocket ID has words of its own for a wrong secret.
    pub(super) fn refuses_client(&self) -> bool {
        let error = self.refusal().error.to_ascii_lowercase();
        matches!(error.as_str(), "invalid_client" | "unauthorized_client")
            || error.contains("client secret")
    }

    /// Any word counts, since providers differ in theirs. The error page of a proxy has none.
    pub(super) fn is_oauth_error(&self) -> bool {
        self.status == StatusCode::BAD_REQUEST && !self.refusal().error.is_empty()
    }

    fn refusal(&self) -> Refusal {
        serde_json::from_slice(&self.body).unwrap_or_default()
    }

    pub(super) fn summary(&self) -> String {
        let Self { url, status, .. } = self;
        let Refusal { error, error_description } = self.refusal();
        format!("{url} returned {status} {error} {error_description}").trim_end().to_owned()
    }

    pub(super) fn parse<T: DeserializeOwned>(&self) -> Result<T, Failure> {
        let Self { url, status, body, .. } = self;
        if !status.is_success() {
            return Err(failed(self.summary()));
        }
        serde_json::from_slice(body)
            .map_err(|error| failed(format!("invalid response from {url}: {error}")))
    }
}

/// Reads a document that the provider publishes. No secret is sent, so redirects are followed.
pub(super) async fn fetch_document<T: DeserializeOwned>(
    url: &str,
    authorities_pem: &str,
) -> Result<T, Failure> {
    let mut url = url.to_owned();
    for _ in 0..=REDIRECTS_MAX {
        let answer = Query { url: &url, ..Query::default() }.send(authorities_pem).await?;
        let Some(location) = &answer.location else { return answer.parse() };

        let scheme = answer.url.scheme_str().unwrap_or_default();
        let host = answer.url.authority().map_or("", |host| host.as_str());
        url = if location.starts_with('/') {
            format!("{scheme}://{host}{location}")
        } else {
            location.clone()
        };
        if scheme == "https" && !url.starts_with("https:") {
            return Err(failed(format!("{} redirects to a URL without TLS", answer.url)));
        }
    }
    Err(failed(format!("more than {REDIRECTS_MAX} redirects, the last to {url}")))
}

pub(super) fn checked_url(url: &str) -> Result<Uri, Failure> {
    url.parse()
        .ok()
        .filter(is_safe_url)
        .ok_or_else(|| failed(format!("it returned `{url}`, which is not an HTTPS URL")))
}

pub(super) fn failed(why: impl ToString) -> Failure {
    let why: String = why.to_string().chars().take(ERROR_CHARS_MAX).collect();
    Failure::new(ErrorCode::OtherServer, "request to the oidc.issuer provider failed").because(why)
}
