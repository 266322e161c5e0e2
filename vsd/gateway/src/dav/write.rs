//! `PUT`, `MKCOL`, `MOVE`, `DELETE`, and the empty file of a `LOCK`, as an adapter over the caller's inbox.

use axum::{
    body::Body,
    http::{HeaderMap, StatusCode, header},
    response::IntoResponse,
};
use futures::{StreamExt, TryStreamExt, stream};
use vs_core::error::{ErrorCode, Failure};
use vs_library::folder::FolderPath;
use vsd_base::http::{
    problem::{Problem, Reply, invalid},
    request::header_text,
};
use vsd_library::videos::files::LibraryFile;

use super::{
    locks,
    paths::destination_of,
    tree::{Resource, Tree, has_content, is_placeholder},
};

/// The modification time of a file in seconds, as apps send it to ownCloud and Nextcloud.
const MTIME: &str = "x-oc-mtime";
/// Finder sends a file without `Content-Length`, and names its size here.
const FINDER_LENGTH: &str = "x-expected-entity-length";

pub(super) async fn put(
    tree: Tree<'_>,
    path: FolderPath,
    found: Option<&Resource>,
    headers: &HeaderMap,
    body: Body,
) -> Reply {
    let inbox = tree.inbox?;
    let exists = found.is_some();
    let is_placeholder = is_placeholder(found);
    if headers.contains_key(header::CONTENT_RANGE) || headers.contains_key("oc-chunked") {
        let failure =
            invalid("chunked uploads are not supported").hint("disable chunked uploads in the app");
        inbox.report_refusal(&path, &failure).await;
        return Err(failure.into());
    }
    if exists && !is_placeholder && header_text(headers, header::IF_NONE_MATCH) == Some("*") {
        return Err(name_taken());
    }

    let length = header_text(headers, header::CONTENT_LENGTH)
        .or(header_text(headers, FINDER_LENGTH))
        .and_then(|text| text.parse().ok());
    let modified_s =
        header_text(headers, MTIME).and_then(|text| text.split('.').next()?.parse::<u32>().ok());
    let body = body
        .into_data_stream()
        .map_err(|error| invalid("the upload was interrupted").because(error))
        .fuse()
        .boxed();
    let modified_ms = modified_s.map(|seconds| u64::from(seconds) * 1_000);

    // An empty file can be fetched, so in a placeholder's stead it could overwrite the client's copy.
    let refuses_empty = has_content(found) || is_placeholder;
    let file =
        inbox.receive(path, length, modified_ms, refuses_empty, body).await.map_err(refusal)?;

    let etag = [(header::ETAG, format!("\"{}\"", file.sha256))];
    Ok((status_of_write(exists), etag, modified_s.map(|_| [(MTIME, "accepted")]), ())
        .into_response())
}

/// A lock on a free path creates an empty file there (RFC 4918, 7.3).
pub(super) async fn lock(
    tree: Tree<'_>,
    path: &FolderPath,
    exists: bool,
    headers: &HeaderMap,
    body: Body,
) -> Reply {
    let inbox = tree.inbox?;
    let request = locks::Request::read(headers, body).await?;

    let creates = !exists && !request.is_refresh;
    if creates {
        inbox
            .receive(path.clone(), None, None, false, stream::empty().boxed())
            .await
            .map_err(refusal)?;
    }
    Ok(request.grant(path, creates))
}

/// Fails unless the resource is what `If-Match` expects.
pub(super) fn check_match(found: Option<&Resource>, headers: &HeaderMap) -> Result<(), Problem> {
    let Some(expected) = header_text(headers, header::IF_MATCH) else { return Ok(()) };
    let is_match = match found {
        Some(_) if expected.trim() == "*" => true,
        Some(Resource::File(_, file)) => {
            expected.split(',').any(|tag| tag.trim() == format!("\"{}\"", file.sha256))
        }
        Some(Resource::Folder { .. }) | None => false,
    };
    if is_match {
        return Ok(());
    }
    let failure = Failure::new(ErrorCode::Conflict, "the file is not the one that If-Match names");
    Err(Problem(StatusCode::PRECONDITION_FAILED, failure))
}

pub(super) async fn make_folder(tree: Tree<'_>, path: &FolderPath) -> Reply {
    tree.inbox?.make_folder(path).await?;
    Ok(StatusCode::CREATED.into_response())
}

pub(super) async fn rename(
    tree: Tree<'_>,
    from: &FolderPath,
    moved: &Resource,
    headers: &HeaderMap,
) -> Reply {
    let inbox = tree.inbox.clone()?;
    let to = destination_of(headers)?;

    let is_file = matches!(moved, Resource::File(..));
    let has_content = has_content(Some(moved));

    // An empty file must not take the name of a video.
    let may_replace = |old: &LibraryFile| {
        if old.is_placeholder {
            return has_content;
        }
        is_file && header_text(headers, "overwrite") != Some("F") && (has_content || old.bytes == 0)
    };
    let exists = match tree.find(&to).await? {
        Some(Resource::File(_, old)) if may_replace(&old) => true,
        Some(_) => return Err(name_taken()),
        None => false,
    };

    if is_file {
        inbox.rename(from, &to).await?;
    } else if tree.is_in_library(from).await? {
        return Err(Failure::new(
            ErrorCode::Denied,
            "cannot move a folder with videos over WebDAV",
        )
        .hint("rename the folder on its web page")
        .into());
    } else {
        inbox.rename_folder(from, &to).await?;
    }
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

fn refusal(failure: Failure) -> Problem {
    match failure.code {
        ErrorCode::MediaRejected => Problem(StatusCode::UNSUPPORTED_MEDIA_TYPE, failure),
        _ => failure.into(),
    }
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
