//! Sends JSON to the server of `search.url`.

use std::{
    path::Path,
    time::{Duration, Instant},
};

use base64::{Engine, prelude::BASE64_STANDARD};
use hyper::{
    Method, Request, StatusCode, Uri,
    header::{self, HeaderValue},
};
use serde::de::DeserializeOwned;
use vs_client::{
    cli::secret_file::{read_secret, read_short_text},
    outbound::http::{ExchangeError, HttpClient},
};
use vs_core::error::{ErrorCode, Failure};
use vsd_base::config::SearchConfig;

use crate::engine::no_index;

/// Somebody waits for a read, and gets titles if it takes longer.
const READ_TIMEOUT: Duration = Duration::from_secs(3);
const WRITE_TIMEOUT: Duration = Duration::from_secs(60);
const ANSWER_BYTES_MAX: usize = 128 << 20;
const ERROR_CHARS_MAX: usize = 300;

#[derive(Debug)]
pub(super) struct Client {
    http: HttpClient,
    /// Empty unless the server is behind a proxy.
    base_path: String,
    authorization: Option<HeaderValue>,
}

impl Client {
    pub(super) fn new(config: &SearchConfig) -> Result<Self, Failure> {
        let url: Uri = config.url.parse().expect("the configuration was checked");
        let is_set = |path: &Path| !path.as_os_str().is_empty();
        let pem =
            if is_set(&config.ca_file) { read_short_text(&config.ca_file)? } else { String::new() };
        let password = is_set(&config.password_file)
            .then(|| read_secret(&config.password_file))
            .transpose()?;

        let authorization = password.map(|password| {
            let encoded = BASE64_STANDARD.encode(format!("{}:{password}", config.user));
            let mut value =
                HeaderValue::try_from(format!("Basic {encoded}")).expect("it is base64");
            value.set_sensitive(true);
            value
        });
        Ok(Self {
            http: HttpClient::new(&url, &pem)?,
            base_path: url.path().trim_end_matches('/').to_owned(),
            authorization,
        })
    }

    /// A `GET`, or with a body a `POST`, that changes nothing.
    pub(super) async fn read<T: DeserializeOwned>(
        &self,
        path: &str,
        body: String,
    ) -> Result<T, Failure> {
        let method = if body.is_empty() { Method::GET } else { Method::POST };
        let began = Instant::now();
        match self.call(method.clone(), path, body.clone(), READ_TIMEOUT).await {
            // A read fails if the alias moves to a new index meanwhile.
            Err(_) if began.elapsed() < READ_TIMEOUT => {
                self.call(method, path, body, READ_TIMEOUT).await
            }
            answer => answer,
        }
    }

    pub(super) async fn change<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        body: String,
    ) -> Result<T, Failure> {
        self.call(method, path, body, WRITE_TIMEOUT).await
    }

    async fn call<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        body: String,
        timeout: Duration,
    ) -> Result<T, Failure> {
        let mut request = Request::builder()
            .method(method)
            .uri(format!("{}/{path}", self.base_path))
            .header(header::CONTENT_TYPE, "application/json");
        if let Some(authorization) = &self.authorization {
            request = request.header(header::AUTHORIZATION, authorization);
        }
        let request = request.body(body.into()).map_err(failed)?;

        let answer = self.http.exchange(request, timeout, ANSWER_BYTES_MAX).await;
        let answer = answer.map_err(|error| match error {
            ExchangeError::Send(failure) => failure,
            ExchangeError::Body(why) => failed(why),
            ExchangeError::TimedOut => failed(format!("timed out after {} s", timeout.as_secs())),
        })?;

        let status = answer.status();
        let body = answer.into_body();
        match status {
            StatusCode::NOT_FOUND => Err(no_index()),
            StatusCode::UNAUTHORIZED => Err(failed(
                "401: authentication failed; check search.user and search.password_file",
            )),
            _ if status.is_success() => serde_json::from_slice(&body).map_err(failed),
            _ => Err(failed(format!("{status}: {}", String::from_utf8_lossy(&body)))),
        }
    }
}

pub(super) fn failed(why: impl ToString) -> Failure {
    let why: String = why.to_string().chars().take(ERROR_CHARS_MAX).collect();
    Failure::new(ErrorCode::OtherServer, "the request to search.url failed").because(why)
}
