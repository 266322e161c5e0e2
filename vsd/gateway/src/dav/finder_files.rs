//! The files in which macOS keeps attributes: `._NAME` and `.DS_Store`.
//!
//! Finder gives up a copy if it cannot write them, and reads them back right afterwards. They are of no use to a
//! library, so they stay in this gateway's memory for some minutes, and are never listed.

use axum::{
    body::{Body, to_bytes},
    http::{HeaderMap, Method, StatusCode},
    response::IntoResponse,
};
use bytes::Bytes;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};
use vs_library::{files::sent::is_finder_metadata, folder::FolderPath};
use vsd_base::{
    http::problem::{Problem, Reply},
    system::wall_ms,
};
use vsd_library::inbox::names::Inbox;

use super::{
    locks,
    multistatus::{FileProperties, MultiStatus},
    paths::{destination_of, missing},
};
use crate::state::FinderFiles;

const FILE_BYTES_MAX: usize = 1 << 20;

/// Answers any request for such a path.
pub(super) async fn answer(
    files: &FinderFiles,
    inbox: &Inbox,
    method: &Method,
    path: &FolderPath,
    headers: &HeaderMap,
    body: Body,
) -> Reply {
    let key = inbox.sender().key_of(path);
    match (method.as_str(), files.get(&key).await) {
        ("PUT", before) => {
            files.insert(key, read_metadata(path, body).await?).await;
            let status =
                if before.is_some() { StatusCode::NO_CONTENT } else { StatusCode::CREATED };
            Ok(status.into_response())
        }
        ("LOCK", before) => {
            let lock = locks::Request::read(headers, body).await?;
            files.insert(key, before.clone().unwrap_or_default()).await;
            Ok(lock.grant(path, before.is_none()))
        }
        ("UNLOCK", _) => locks::unlock(headers, true),
        ("GET" | "HEAD", Some(content)) => Ok(content.into_response()),
        ("PROPFIND", Some(content)) => {
            let mut answer = MultiStatus::new(0, true);
            let properties = FileProperties {
                bytes: content.len() as u64,
                sha256: Hash::of(&content),
                modified_ms: wall_ms(),
            };
            answer.add_file(&path.parent(), path.name(), properties);
            Ok(answer.into_response())
        }
        ("MOVE", Some(content)) => {
            let to = destination_of(headers)?;
            if !is_finder_metadata(to.name(), &content) {
                return Err(not_metadata());
            }
            files.invalidate(&key).await;
            files.insert(inbox.sender().key_of(&to), content).await;
            Ok(StatusCode::CREATED.into_response())
        }
        ("DELETE", Some(_)) => {
            files.invalidate(&key).await;
            Ok(StatusCode::NO_CONTENT.into_response())
        }
        _ => Err(missing().into()),
    }
}

/// Any other content may be somebody's only copy, so it must not seem to be stored.
async fn read_metadata(path: &FolderPath, body: Body) -> Result<Bytes, Problem> {
    match to_bytes(body, FILE_BYTES_MAX).await {
        Ok(content) if is_finder_metadata(path.name(), &content) => Ok(content),
        _ => Err(not_metadata()),
    }
}

fn not_metadata() -> Problem {
    let failure = Failure::new(ErrorCode::MediaRejected, "hidden files are not stored")
        .because("only metadata of macOS is accepted under this name, up to 1 MiB")
        .hint("rename the file so that it does not start with a dot");
    Problem(StatusCode::UNSUPPORTED_MEDIA_TYPE, failure)
}
