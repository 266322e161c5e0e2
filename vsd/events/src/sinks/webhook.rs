//! Posts each event to a URL, signed as Standard Webhooks describes.

use std::time::Duration;

use base64::{Engine, prelude::BASE64_STANDARD};
use bytes::Bytes;
use http_body_util::{BodyExt, Limited};
use hyper::{Request, Uri, header};
use ring::hmac;
use vs_client::outbound::http::HttpClient;
use vs_core::error::{ErrorCode, Failure};
use vsd_base::system::wall_ms;

use crate::cloud_event::{MEDIA_TYPE, Message};

const SECRET_PREFIX: &str = "whsec_";
/// The body of an answer is read only so that its connection can be used again.
const ANSWER_BYTES_MAX: usize = 64 << 10;
const ANSWER_BODY_TIMEOUT: Duration = Duration::from_secs(1);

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

    pub(super) async fn post(&self, message: &Message) -> Result<(), Failure> {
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
            .map_err(|error| {
                Failure::new(ErrorCode::Invalid, "the URL is not valid").because(error)
            })?;
        let answer = self.client.send(request).await?;

        let status = answer.status();
        let body = Limited::new(answer.into_body(), ANSWER_BYTES_MAX).collect();
        drop(tokio::time::timeout(ANSWER_BODY_TIMEOUT, body).await);
        if status.is_success() {
            return Ok(());
        }

        let failure =
            Failure::new(ErrorCode::OtherServer, format!("the receiver answered {status}"));
        Err(if status.is_redirection() {
            failure.because("redirects are not followed")
        } else {
            failure
        })
    }
}

/// The key of a secret such as `whsec_BASE64`. Any other text is itself the key.
pub(super) fn signing_key(secret: &str) -> Result<hmac::Key, Failure> {
    let bytes = match secret.strip_prefix(SECRET_PREFIX) {
        Some(encoded) => BASE64_STANDARD.decode(encoded).ok().filter(|key| !key.is_empty()),
        None => Some(secret.as_bytes().to_vec()),
    };
    let bytes = bytes.ok_or_else(|| {
        Failure::new(ErrorCode::Invalid, format!("the secret is not base64 after {SECRET_PREFIX}"))
            .hint("copy all of it again")
    })?;
    Ok(hmac::Key::new(hmac::HMAC_SHA256, &bytes))
}
