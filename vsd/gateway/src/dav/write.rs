//! `PUT`, `MKCOL`, `MOVE` and `DELETE`, as an adapter over the caller's inbox.

use axum::{
    body::Body,
    http::{HeaderMap, StatusCode, Uri, header},
    response::IntoResponse,
};
use futures::{StreamExt, TryStreamExt};
use vs_core::error::{ErrorCode, Failure};
use vs_library::folder::FolderPath;
use vsd_base::http::{
    problem::{Problem, Reply, invalid},
    request::header_text,
};

use super::tree::{Resource, Tree, path_of};

/// The modification time of a file in seconds, as apps send it to ownCloud and Nextcloud.
const MTIME: &str = "x-oc-mtime";

pub(super) async fn put(
    tree: Tree<'_>,
    path: FolderPath,
    exists: bool,
    headers: &HeaderMap,
    body: Body,
) -> Reply {
    let inbox = tree.inbox?;
    if headers.contains_key(header::CONTENT_RANGE) || headers.contains_key("oc-chunked") {
        let failure =
            invalid("chunked uploads are not supported").hint("disable chunked uploads in the app");
        inbox.report_refusal(&path, &failure).await;
        return Err(failure.into());
    }
    if exists && header_text(headers, header::IF_NONE_MATCH) == Some("*") {
        return Err(name_taken());
    }

    let length = header_text(headers, header::CONTENT_LENGTH).and_then(|text| text.parse().ok());
    let modified_s =
        header_text(headers, MTIME).and_then(|text| text.split('.').next()?.parse::<u32>().ok());
    let body = body
        .into_data_stream()
        .map_err(|error| invalid("the upload was interrupted").because(error))
        .fuse()
        .boxed();
    let received = inbox
        .receive(path, length, modified_s.map(|seconds| u64::from(seconds) * 1_000), body)
        .await;
    let file = received.map_err(|failure| match failure.code {
        ErrorCode::MediaRejected => Problem(StatusCode::UNSUPPORTED_MEDIA_TYPE, failure),
        _ => failure.into(),
    })?;

    let etag = file.map(|file| [(header::ETAG, format!("\"{}\"", file.sha256))]);
    Ok((status_of_write(exists), etag, modified_s.map(|_| [(MTIME, "accepted")]), ())
        .into_response())
}

pub(super) async fn make_folder(tree: Tree<'_>, path: &FolderPath) -> Reply {
    tree.inbox?.make_folder(path).await?;
    Ok(StatusCode::CREATED.into_response())
}

pub(super) async fn rename(tree: Tree<'_>, from: &FolderPath, headers: &HeaderMap) -> Reply {
    let inbox = tree.inbox.clone()?;
    let destination = header_text(headers, "destination").and_then(|text| text.parse::<Uri>().ok());
    let to = destination
        .and_then(|uri| path_of(&uri).ok())
        .ok_or_else(|| invalid("the Destination header must be a path under /dav/"))?;

    let exists = match tree.find(&to).await? {
        Some(Resource::File(..)) if header_text(headers, "overwrite") != Some("F") => true,
        Some(_) => return Err(name_taken()),
        None => false,
    };
    inbox.rename(from, &to).await?;
    Ok(status_of_write(exists).into_response())
}

pub(super) async fn forget(tree: Tree<'_>, path: &FolderPath) -> Reply {
    if tree.is_in_library(path).await? {
        return Err(Failure::new(ErrorCode::Denied, "cannot delete videos over WebDAV")
            .hint("move the video to the trash from its web page")
            .into());
    }
    tree.inbox?.forget(path).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

fn status_of_write(has_existed: bool) -> StatusCode {
    if has_existed { StatusCode::NO_CONTENT } else { StatusCode::CREATED }
}

fn name_taken() -> Problem {
    Problem(
        StatusCode::PRECONDITION_FAILED,
        Failure::new(ErrorCode::Conflict, "that name is taken"),
    )
}
