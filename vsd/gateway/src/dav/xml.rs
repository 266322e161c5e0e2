//! Reads the XML of requests, and sends that of responses.

use axum::{
    body::{Body, to_bytes},
    http::StatusCode,
    response::Response,
};
use roxmltree::{Document, Node};
use vs_core::error::Failure;
use vsd_base::http::{problem::invalid, response::typed};

const DAV: &str = "DAV:";
const BODY_BYTES_MAX: usize = 16 << 10;
/// The parser recurses into each element. With so few, no depth can exhaust the stack.
const TAGS_MAX: usize = 128;

pub(super) async fn read_body(body: Body) -> Result<String, Failure> {
    let bytes = to_bytes(body, BODY_BYTES_MAX)
        .await
        .map_err(|_| invalid("the XML of the request is cut off, or longer than 16 KiB"))?;
    String::from_utf8(bytes.into()).map_err(|_| invalid("the XML of the request is not UTF-8"))
}

/// Parses a document whose root has this name. One with a DTD is refused.
pub(super) fn parse<'a>(text: &'a str, root: &str) -> Result<Document<'a>, Failure> {
    if text.matches('<').count() > TAGS_MAX {
        return Err(invalid(format!("the XML of the request has more than {TAGS_MAX} tags")));
    }

    let document = Document::parse(text)
        .map_err(|error| invalid("the XML of the request is invalid").because(error))?;
    if !is_dav(document.root_element(), root) {
        return Err(invalid(format!("the XML of the request must be a `{root}`")));
    }
    Ok(document)
}

/// Whether a node is the element of WebDAV with this name.
pub(super) fn is_dav(node: Node<'_, '_>, name: &str) -> bool {
    node.has_tag_name((DAV, name))
}

pub(super) fn dav_child<'a, 'text>(parent: Node<'a, 'text>, name: &str) -> Option<Node<'a, 'text>> {
    parent.children().find(|child| is_dav(*child, name))
}

pub(super) fn response(status: StatusCode, root_element: &str) -> Response {
    let document = format!("<?xml version=\"1.0\" encoding=\"utf-8\"?>{root_element}\n");
    typed("application/xml; charset=utf-8", (status, document))
}
