//! The arguments of handlers, and what else is read of a request.

use std::{convert::Infallible, time::Duration};

use axum::{
    body::{Body, HttpBody},
    extract::{FromRequest, FromRequestParts, Path, Request},
    http::{HeaderMap, header, request::Parts, uri::Authority},
};
use serde::de::DeserializeOwned;
use tokio_stream::StreamExt;
use vs_wire::v1::Consistency;

use super::problem::{Problem, invalid};
use crate::call::Call;

/// Longest body that has fields and no file.
pub const FIELDS_BYTES_MAX: usize = 256 << 10;
/// Shorter than the uploader waits for the next block.
const BODY_IDLE: Duration = Duration::from_secs(45);

/// The gate has put the call among the extensions. Without one, the caller is nobody.
impl<S: Sync> FromRequestParts<S> for Call {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Infallible> {
        Ok(parts.extensions.get::<Self>().cloned().unwrap_or_default())
    }
}

/// The query string. An error names the parameter whose value is wrong.
#[derive(Debug)]
pub struct Params<T>(pub T);

impl<S: Sync, T: DeserializeOwned> FromRequestParts<S> for Params<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        let pairs = form_urlencoded::parse(parts.uri.query().unwrap_or("").as_bytes());
        let parsed = serde_path_to_error::deserialize(serde_urlencoded::Deserializer::new(pairs));
        Ok(Self(parsed.map_err(|error| invalid("invalid query string").because(error))?))
    }
}

/// Refuses any query, so that a change is never made in spite of `?dry_run=true`.
#[derive(Debug)]
pub struct NoParams;

impl<S: Sync> FromRequestParts<S> for NoParams {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        match parts.uri.query() {
            None | Some("") => Ok(Self),
            Some(_) => Err(invalid("this route does not accept query parameters")
                .because("nothing was changed")
                .hint("/openapi.json lists the parameters of each route")
                .into()),
        }
    }
}

/// The variable parts of the path.
#[derive(Debug)]
pub struct InPath<T = String>(pub T);

impl<S: Send + Sync, T: DeserializeOwned + Send> FromRequestParts<S> for InPath<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let Path(variables) = Path::from_request_parts(parts, state).await.map_err(invalid)?;
        Ok(Self(variables))
    }
}

/// A body of JSON.
#[derive(Debug)]
pub struct JsonBody<T>(pub T);

impl<S: Sync, T: DeserializeOwned> FromRequest<S> for JsonBody<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, _: &S) -> Result<Self, Problem> {
        let body =
            axum::body::to_bytes(request.into_body(), FIELDS_BYTES_MAX).await.map_err(invalid)?;
        let parsed = serde_json::from_slice(&body);
        Ok(Self(parsed.map_err(|error| invalid("invalid request body").because(error))?))
    }
}

/// Moves the parameter `stale` from the query into the call, since [`Params`] may refuse names that
/// it does not know.
pub(super) async fn choose_consistency(mut request: Request) -> Result<Request, Problem> {
    let pairs = request.uri().query().unwrap_or("").split('&');
    let (stale, others): (Vec<_>, Vec<_>) =
        pairs.partition(|pair| pair.split('=').next() == Some("stale"));
    let consistency = match stale[..] {
        [] => return Ok(request),
        ["stale=true"] => Consistency::Stale,
        ["stale=false"] => Consistency::Linearizable,
        _ => {
            let why = "`stale` must be true or false, and appear only once";
            return Err(invalid("invalid query string").because(why).into());
        }
    };

    let without_stale = format!("{}?{}", request.uri().path(), others.join("&"));
    *request.uri_mut() = without_stale.parse().map_err(invalid)?;
    request.extensions_mut().get_or_insert_default::<Call>().consistency = consistency;
    Ok(request)
}

/// Fails the body of a client that has gone, which would keep its connection and its memory.
pub async fn limit_idle_time(request: Request) -> Request {
    if request.body().is_end_stream() {
        return request;
    }

    request.map(|body| {
        let data = body.into_data_stream().timeout(BODY_IDLE);
        Body::from_stream(data.map(|read| read.map_err(axum::Error::new)?))
    })
}

/// The value of a header. One that is not ASCII counts as empty.
pub fn header_text(headers: &HeaderMap, name: impl header::AsHeaderName) -> Option<&str> {
    headers.get(name).map(|value| value.to_str().unwrap_or(""))
}

/// Whether a browser asks, which would rather show a page than JSON.
pub fn wants_page(headers: &HeaderMap) -> bool {
    header_text(headers, header::ACCEPT).is_some_and(|accept| accept.starts_with("text/html"))
}

/// The host and port that the client has asked for, in HTTP/2 or HTTP/1.
pub fn host_of(request: &Request) -> Option<&str> {
    let authority = request.uri().authority().map(Authority::as_str);
    authority.or(header_text(request.headers(), header::HOST))
}

/// The name in `host`, without its port and a dot at its end. Empty if it is not valid.
pub fn name_of(host: &str) -> String {
    match host.parse::<Authority>() {
        Ok(authority) => authority.host().trim_end_matches('.').to_owned(),
        Err(_) => String::new(),
    }
}
