//! `LOCK` and `UNLOCK`. Finder and Explorer write only to a server that grants locks.
//!
//! Every lock is granted, and none is kept or excludes anybody. A lock guards against lost updates, and nothing
//! is ever overwritten here.
//!
//! macOS tells a program the result of the `UNLOCK` in place of that of the `PUT`. So an `UNLOCK` succeeds only
//! if no `PUT` has [failed](crate::failed_puts) under its lock.

use std::sync::LazyLock;

use axum::{
    body::Body,
    http::{HeaderMap, StatusCode},
    response::{IntoResponse, Response},
};
use maud::html;
use uuid::Uuid;
use vs_core::error::{ErrorCode, Failure};
use vs_library::folder::FolderPath;
use vsd_base::http::{
    problem::{Reply, invalid},
    request::header_text,
};

use super::{
    paths::file_url,
    xml::{self, dav_child},
};
use crate::failed_puts::{TOKEN_SCHEME, lock_token};

const TIMEOUT: &str = "Second-3600";

/// The first bits of every token of this process, by which it knows the locks whose writes it has seen.
static TOKEN_PREFIX: LazyLock<u32> = LazyLock::new(rand::random);

/// A request for a new lock, or for more time for one.
pub(super) struct Request {
    token: Uuid,
    pub(super) is_refresh: bool,
    is_shared: bool,
    depth: &'static str,
    owner: String,
}

impl Request {
    pub(super) async fn read(headers: &HeaderMap, body: Body) -> Result<Self, Failure> {
        let depth = if header_text(headers, "depth") == Some("0") { "0" } else { "infinity" };
        let text = xml::read_body(body).await?;
        if text.trim().is_empty() {
            let token = token_in(headers, "if")?;
            return Ok(Self {
                token,
                is_refresh: true,
                is_shared: false,
                depth,
                owner: String::new(),
            });
        }

        let document = xml::parse(&text, "lockinfo")?;
        let scope = dav_child(document.root_element(), "lockscope");
        let owner = dav_child(document.root_element(), "owner");
        let texts =
            owner.iter().flat_map(roxmltree::Node::descendants).filter(roxmltree::Node::is_text);
        Ok(Self {
            token: new_token(),
            is_refresh: false,
            is_shared: scope.and_then(|scope| dav_child(scope, "shared")).is_some(),
            depth,
            owner: texts.filter_map(|node| node.text()).map(str::trim).collect(),
        })
    }

    /// `has_created` says that the path was free, and now has an empty file.
    pub(super) fn grant(&self, path: &FolderPath, has_created: bool) -> Response {
        let token = format!("{TOKEN_SCHEME}{}", self.token);
        let lock = html! {
            D:prop xmlns:D="DAV:" { D:lockdiscovery { D:activelock {
                D:locktype { D:write {} }
                D:lockscope { @if self.is_shared { D:shared {} } @else { D:exclusive {} } }
                D:depth { (self.depth) }
                D:owner { (self.owner) }
                D:timeout { (TIMEOUT) }
                D:locktoken { D:href { (token) } }
                D:lockroot { D:href { (file_url(path)) } }
            } } }
        };

        let status = if has_created { StatusCode::CREATED } else { StatusCode::OK };
        ([("lock-token", format!("<{token}>"))], xml::response(status, &lock.into_string()))
            .into_response()
    }
}

fn new_token() -> Uuid {
    let random = uuid::Builder::from_random_bytes(rand::random()).into_uuid();
    let (_, second, third, rest) = random.as_fields();
    Uuid::from_fields(*TOKEN_PREFIX, second, third, rest)
}

/// Answers an `UNLOCK` for which this process knows no failed `PUT`. If the lock is another's, as after a
/// restart, only the file's content shows that its `PUT` has succeeded.
pub(super) fn unlock(headers: &HeaderMap, has_content: bool) -> Reply {
    let token = token_in(headers, "lock-token")?;
    let (prefix, ..) = token.as_fields();
    if prefix != *TOKEN_PREFIX && !has_content {
        return Err(Failure::new(ErrorCode::Denied, "the file was not stored")
            .because("its lock is from before a restart, or from another gateway")
            .hint("copy the file again")
            .into());
    }
    Ok(StatusCode::NO_CONTENT.into_response())
}

fn token_in(headers: &HeaderMap, name: &'static str) -> Result<Uuid, Failure> {
    lock_token(headers, name)
        .ok_or_else(|| invalid(format!("the header `{name}` has no lock token of this server")))
}
