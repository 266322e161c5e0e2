//! Posts each event to a URL, signed as Standard Webhooks describes.

use std::time::Duration;

use base64::{Engine, prelude::BASE64_STANDARD};
use bytes::Bytes;
use http_body_util::{BodyExt, Limited};
use hyper::{Request, StatusCode, Uri, header};
use jiff::{Timestamp, fmt::rfc2822::DateTimeParser};
use ring::hmac;
use vs_client::outbound::http::HttpClient;
use vs_core::error::{ErrorCode, Failure};
use vsd_base::{http::request::header_text, system::wall_ms};

use super::refusal::Refusal;
use crate::cloud_event::{MEDIA_TYPE, Message};

const SECRET_PREFIX: &str = "whsec_";
/// The body of a response is read only so that its connection can be used again.
const ANSWER_BYTES_MAX: usize = 64 << 10;
const ANSWER_BODY_TIMEOUT: Duration = Duration::from_secs(1);
/// The longest pause that a receiver can ask for.
const PAUSE_MAX: Duration = Duration::from_secs(3_600);

pub(super) struct Webhook {
    client: HttpClient,
    path_and_query: String,
    key: hmac::Key,
}

impl Webhook {
    pub(super) fn new(
        url: &Uri,
        query: Option<&str>,
        secret: &str,
        authorities_pem: &str,
    ) -> Result<Self, Failure> {
        let query = query.map(|query| format!("?{query}")).unwrap_or_default();
        Ok(Self {
            client: HttpClient::new(url, authorities_pem)?,
            path_and_query: format!("{}{query}", url.path()),
            key: signing_key(secret)?,
        })
    }

    pub(super) async fn post(&self, message: &Message) -> Result<(), Refusal> {
        // The time is that of the attempt, because receivers refuse old ones as replays.
        let now_s = wall_ms() / 1_000;
        let signed = format!("{}.{now_s}.{}", message.id, message.json);
        let signature = BASE64_STANDARD.encode(hmac::sign(&self.key, signed.as_bytes()));

        let request = Request::post(&self.path_and_query)
            .header(header::CONTENT_TYPE, MEDIA_TYPE)
            .header("webhook-id", &message.id)
            .header("webhook-timestamp", now_s)
            .header("webhook-signature", format!("v1,{signature}"))
            .body(Bytes::from(message.json.clone()))
            .map_err(|error| Failure::new(ErrorCode::Invalid, "invalid URL").because(error))?;
        let answer = self.client.send(request).await?;

        let status = answer.status();
        let retry_after = header_text(answer.headers(), header::RETRY_AFTER);
        let pause = pause_after(status, retry_after, Timestamp::now());
        let body = Limited::new(answer.into_body(), ANSWER_BYTES_MAX).collect();
        drop(tokio::time::timeout(ANSWER_BODY_TIMEOUT, body).await);
        if status.is_success() {
            return Ok(());
        }

        let mut failure =
            Failure::new(ErrorCode::OtherServer, format!("the receiver returned {status}"));
        if status.is_redirection() {
            failure = failure.because("redirects are not followed");
        }
        Err(Refusal { failure, pause })
    }
}

/// How long a receiver wants to be left alone. One that is gone is still asked now and then, since a
/// sink never gives up on an event.
fn pause_after(status: StatusCode, retry_after: Option<&str>, now: Timestamp) -> Option<Duration> {
    if status == StatusCode::GONE {
        return Some(PAUSE_MAX);
    }

    let text = retry_after?;
    let pause = match text.parse() {
        Ok(seconds) => Duration::from_secs(seconds),
        Err(_) => {
            let until = DateTimeParser::new().parse_timestamp(text).ok()?;
            now.duration_until(until).try_into().ok()?
        }
    };
    Some(pause.min(PAUSE_MAX))
}

/// The key of a secret such as `whsec_BASE64`. Any other text is itself the key.
pub(super) fn signing_key(secret: &str) -> Result<hmac::Key, Failure> {
    let bytes = match secret.strip_prefix(SECRET_PREFIX) {
        Some(encoded) => BASE64_STANDARD.decode(encoded).ok().filter(|key| !key.is_empty()),
        None => Some(secret.as_bytes().to_vec()),
    };
    let bytes = bytes.ok_or_else(|| {
        Failure::new(ErrorCode::Invalid, format!("the secret is not base64 after {SECRET_PREFIX}"))
            .hint("copy the whole secret again")
    })?;
    Ok(hmac::Key::new(hmac::HMAC_SHA256, &bytes))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pause_is_given_in_seconds_or_as_a_date_and_has_a_limit() {
        let now = "2030-01-01T00:00:00Z".parse().expect("it is a time");
        for (retry_after, seconds) in [
            ("120", Some(120)),
            ("99999999999", Some(3_600)),
            ("Tue, 01 Jan 2030 00:05:00 GMT", Some(300)),
            ("Mon, 31 Dec 2029 00:00:00 GMT", None),
            ("soon", None),
        ] {
            let pause = pause_after(StatusCode::TOO_MANY_REQUESTS, Some(retry_after), now);
            assert_eq!(pause, seconds.map(Duration::from_secs), "{retry_after}");
        }
    }
}
