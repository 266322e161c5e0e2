//! Tells from the error that a store has answered with what is wrong, and what to do about it.

use std::time::Duration;

use hyper::{StatusCode, header, http::response::Parts};
use jiff::{Timestamp, fmt::rfc2822::DateTimeParser};
use roxmltree::{Document, Node};
use vs_core::{
    bucket::StoreError,
    error::{ErrorCode, Failure},
    text::sanitize,
    unit::duration_in_words,
};

/// Stores refuse a signature whose time is further from their own.
const CLOCK_SKEW_MAX: Duration = Duration::from_secs(15 * 60);
const QUOTED_CHARS_MAX: usize = 200;

pub(super) fn explain(answer: &Parts, body: &[u8]) -> StoreError {
    let text = String::from_utf8_lossy(body);
    let document = Document::parse(&text).ok();
    let field = |name| document.as_ref().and_then(|all| child_text(all.root_element(), name));
    let code = field("Code").unwrap_or_default();
    let status = answer.status;

    let said = format!("it returned {status} {code} {}", field("Message").unwrap_or_default());
    let said: String = sanitize(said.trim()).chars().take(QUOTED_CHARS_MAX).collect();
    let transient = |what: &str| {
        StoreError::Transient(Failure::new(ErrorCode::OtherServer, what).because(&said))
    };
    let lasting = |what: &str, hint: &str| {
        StoreError::Lasting(Failure::new(ErrorCode::Config, what).because(&said).hint(hint))
    };
    let skew = clock_skew(answer).filter(|skew| *skew > CLOCK_SKEW_MAX);

    match code {
        "NoSuchKey" | "NoSuchUpload" => StoreError::Missing,
        "InvalidRange" => StoreError::Changed,
        "InvalidObjectState" => StoreError::Withheld(
            Failure::new(ErrorCode::Integrity, "the object was moved to archive storage")
                .because(&said)
                .hint("restore it in S3, and remove the lifecycle rule that archives it"),
        ),
        "ExpiredToken" | "TokenRefreshRequired" => lasting(
            "the temporary credentials have expired",
            "use credentials without a session token, since V-Stack cannot renew one",
        ),
        _ if status == StatusCode::FORBIDDEN && is_about_cap(&said) => lasting(
            "the S3 account has reached a usage cap",
            "raise the cap on transactions, downloads or storage, or wait for the next day",
        ),
        "NoSuchBucket" | "InvalidBucketName" => {
            lasting("bucket not found", "create the bucket first, or correct its name")
        }
        "SlowDown"
        | "RequestTimeout"
        | "IncompleteBody"
        | "BadDigest"
        | "InvalidDigest"
        | "XAmzContentSHA256Mismatch" => transient("the S3 server did not accept the request"),
        _ if status == StatusCode::NOT_IMPLEMENTED => lasting(
            "the S3 server does not support the request",
            "if you used `--sse`, try without it",
        ),
        _ if status.is_server_error() || matches!(status.as_u16(), 408 | 429) => {
            transient("the S3 server is failing, full or busy")
        }
        _ if code == "RequestTimeTooSkewed" || skew.is_some() => lasting(
            &format!(
                "this machine's clock differs from the S3 server's by {}",
                skew.map_or("more than the allowed limit".to_owned(), duration_in_words)
            ),
            "sync the clocks: `timedatectl set-ntp true`",
        ),
        "InvalidAccessKeyId" | "SignatureDoesNotMatch" | "InvalidToken" => lasting(
            "the S3 server rejected the credentials",
            "check the access key and the secret key in the credentials",
        ),
        "PermanentRedirect" | "AuthorizationHeaderMalformed" | "InvalidRegion" => {
            lasting("the bucket is in another region", "specify the region with `--region`")
        }
        _ if status == StatusCode::FORBIDDEN => lasting(
            "the S3 server denied access",
            "check the credentials; they need list, read, write and delete access to the prefix",
        ),
        "" => lasting(
            "the URL is not an S3 endpoint",
            "check `--url`: it must point to the API, not the web console",
        ),
        _ => lasting("the S3 server rejected the request", "check `--url`, `--region` and `--sse`"),
    }
}

/// Backblaze has no code for this, but writes "transaction cap exceeded" and the like.
fn is_about_cap(said: &str) -> bool {
    said.to_ascii_lowercase().replace('_', " ").contains("cap exceeded")
}

pub(super) fn child_text<'a>(parent: Node<'a, '_>, name: &str) -> Option<&'a str> {
    parent.children().find(|child| child.tag_name().name() == name)?.text()
}

fn clock_skew(answer: &Parts) -> Option<Duration> {
    let theirs = DateTimeParser::new().parse_timestamp(answer.headers.get(header::DATE)?).ok()?;
    Some(Timestamp::now().duration_since(theirs).unsigned_abs())
}

#[cfg(test)]
mod tests {
    use hyper::Response;

    use super::*;

    fn refusal(status: u16, code: &str, message: &str) -> StoreError {
        let (answer, ()) = Response::builder().status(status).body(()).expect("valid").into_parts();
        let body = format!("<Error><Code>{code}</Code><Message>{message}</Message></Error>");
        explain(&answer, body.as_bytes())
    }

    #[test]
    fn an_archive_a_cap_and_an_expired_token_are_not_blamed_on_the_keys() {
        let archived = refusal(403, "InvalidObjectState", "not valid for the storage class");
        assert!(matches!(archived, StoreError::Withheld(_)), "{archived:?}");

        let what = |error| Failure::from(error).what;
        assert!(
            what(refusal(403, "AccessDenied", "Transaction cap exceeded")).contains("usage cap")
        );
        assert!(what(refusal(400, "ExpiredToken", "")).contains("have expired"));
        assert!(what(refusal(403, "AccessDenied", "Access Denied")).contains("denied access"));
    }
}
