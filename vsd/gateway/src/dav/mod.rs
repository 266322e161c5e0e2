//! WebDAV (RFC 4918) at `/dav/`, for media centres, file managers, rclone and phones.
//!
//! Like playing, reading goes by this node's state if there is no quorum.

mod as_uploaded;
mod finder_files;
mod locks;
mod multistatus;
mod paths;
mod properties;
mod tree;
mod write;
mod xml;

use axum::{
    body::Body,
    extract::State,
    http::{HeaderMap, HeaderValue, Method, StatusCode, Uri, header},
    response::{self, IntoResponse, Response},
};
use maud::{DOCTYPE, html};
use vs_core::error::{ErrorCode, Failure};
use vs_library::{
    files::sent::is_finder_name,
    folder::FolderPath,
    kept::{Extent, tree::TreeFile},
};
use vsd_base::{
    call::Call,
    http::{
        problem::{Problem, Reply, invalid, not_found},
        request::header_text,
    },
};
use vsd_core_state::{access::routes::Need, meta::table::Scope};
use vsd_library::videos::download::Download;
use vsd_library::{
    inbox::names::Inbox,
    kept::tree::Uploaded,
    videos::files::{Directory, LibraryFile},
};

use crate::{
    original::{send_file, send_kept},
    state::{Gateway, Shared},
};
use as_uploaded::UploadedTree;
pub(crate) use as_uploaded::uploaded_file_url;
use multistatus::{FileProperties, MultiStatus, http_date};
use paths::{ROOT, folder_url, missing, path_of, url_in};
use tree::{Resource, Tree, has_content};

/// The paths for the router. OpenAPI has no `PROPFIND`, so these are not among the other routes.
pub(crate) const PATHS: [&str; 3] = ["/dav", "/dav/", "/dav/{*path}"];
const METHODS: &str =
    "OPTIONS, PROPFIND, GET, HEAD, PUT, MKCOL, MOVE, DELETE, PROPPATCH, LOCK, UNLOCK";
const NO_INFINITE_DEPTH: &str = r#"<D:error xmlns:D="DAV:"><D:propfind-finite-depth/></D:error>"#;

/// Whether a request with this path is for WebDAV.
pub fn is_dav_path(path: &str) -> bool {
    path.strip_prefix(ROOT).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Makes a refusal ask for a name and a password, which is all that these clients can send.
pub fn ask_for_password(response: &mut Response) {
    if response.status() == StatusCode::UNAUTHORIZED {
        let challenge = HeaderValue::from_static(r#"Basic realm="V-Stack", charset="UTF-8""#);
        response.headers_mut().insert(header::WWW_AUTHENTICATE, challenge);
    }
}

pub(crate) async fn answer(
    State(gateway): Shared,
    call: Call,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
    body: Body,
) -> Reply {
    // Without class 2, Finder mounts the library read-only.
    let inbox = Inbox::of(gateway.uploader(), &call);
    let uploaded_path = path_of(&uri).ok().and_then(|path| as_uploaded::path_inside(&path));
    let classes = if inbox.is_ok() && uploaded_path.is_none() { "1, 2" } else { "1" };
    if method == Method::OPTIONS {
        return Ok((allowed_methods(classes), ()).into_response());
    }

    let path = path_of(&uri)?;
    if let Some(inside) = uploaded_path {
        return Box::pin(serve_as_uploaded(&gateway, &call, &method, &path, &inside, headers))
            .await;
    }

    let file = inbox.ok().map(|inbox| inbox.sender().key_of(&path));
    let served = serve(&gateway, &call, &method, path, &headers, body, classes);
    match (method.as_str(), file) {
        ("PUT", Some(file)) => gateway.failed_puts.track_put(file, &headers, served).await,
        ("UNLOCK", Some(file)) => {
            gateway.failed_puts.check_unlock(file, &headers).await?;
            served.await
        }
        // A `LOCK` with a token only renews its lock.
        ("LOCK", Some(file)) if !headers.contains_key("if") => {
            gateway.failed_puts.forget_put_without_token(file).await;
            served.await
        }
        _ => served.await,
    }
}

fn allowed_methods(classes: &'static str) -> [(&'static str, &'static str); 3] {
    [("allow", METHODS), ("dav", classes), ("ms-author-via", "DAV")]
}

async fn serve(
    gateway: &Gateway,
    call: &Call,
    method: &Method,
    path: FolderPath,
    headers: &HeaderMap,
    body: Body,
    classes: &'static str,
) -> Reply {
    let tree = Tree::open(gateway, call).await?;
    let found = tree.find(&path).await?;
    if let (Ok(inbox), None) = (&tree.inbox, &found)
        && is_finder_name(path.name())
    {
        return finder_files::answer(&gateway.finder_files, inbox, method, &path, headers, body)
            .await;
    }
    if matches!(method.as_str(), "PUT" | "MOVE" | "DELETE" | "PROPPATCH" | "LOCK") {
        write::check_match(found.as_ref(), headers)?;
    }

    let is_file = matches!(found, Some(Resource::File(..)));
    match (method.as_str(), found) {
        ("PUT", found @ (None | Some(Resource::File(..)))) => {
            write::put(tree, path, found.as_ref(), headers, body).await
        }
        ("LOCK", found) => write::lock(tree, &path, found.is_some(), headers, body).await,
        ("UNLOCK", found) => locks::unlock(headers, has_content(found.as_ref())),
        ("PROPPATCH", Some(_)) => properties::patch(&tree.inbox?, &path, is_file, body).await,
        ("MKCOL", None) => write::make_folder(tree, &path).await,
        ("PROPFIND" | "GET" | "HEAD" | "MOVE" | "DELETE" | "PROPPATCH", None) => {
            Err(missing().into())
        }
        ("PROPFIND", Some(resource)) => list(&tree, resource, headers).await,
        ("GET" | "HEAD", Some(Resource::Folder { asked, stored })) => {
            let Directory { folders, files } = tree.list(&asked, &stored, None).await?;
            Ok(index_page(&stored, folders.iter(), files.iter().map(|file| file.name.as_str())))
        }
        ("GET", Some(Resource::File(_, file))) if file.is_placeholder => Err(placeholder().into()),
        ("GET" | "HEAD", Some(Resource::File(_, file))) if !file.has_content() => {
            Ok(headers_of(&file))
        }
        ("GET", Some(Resource::File(_, file))) => {
            download(gateway, call, &file, method, headers).await
        }
        // A name that was sent has its size, even if its bytes are not served.
        ("HEAD", Some(Resource::File(_, file))) => {
            match download(gateway, call, &file, method, headers).await {
                Err(Problem(StatusCode::FORBIDDEN | StatusCode::NOT_FOUND, _)) => {
                    Ok(headers_of(&file))
                }
                response => response,
            }
        }
        ("MOVE", Some(_))
            if paths::destination_of(headers)
                .is_ok_and(|to| as_uploaded::path_inside(&to).is_some()) =>
        {
            Err(as_uploaded::read_only().into())
        }
        ("MOVE", Some(moved)) => write::rename(tree, &path, &moved, headers).await,
        ("DELETE", Some(_)) => write::forget(tree, &path).await,
        _ => Ok((
            allowed_methods(classes),
            Problem(
                StatusCode::METHOD_NOT_ALLOWED,
                invalid(format!("{method} cannot be used on this path")),
            ),
        )
            .into_response()),
    }
}

/// The refusal to serve a placeholder, with which a two-way app would overwrite its own copy.
fn placeholder() -> Failure {
    Failure::new(ErrorCode::Denied, "the library cannot return this file")
        .because("its video is damaged, out of reach, or was removed")
        .hint("if you have the file, upload it again")
}

fn headers_of(file: &LibraryFile) -> Response {
    [
        (header::CONTENT_LENGTH, file.bytes.to_string()),
        (header::ETAG, format!("\"{}\"", file.sha256)),
        (header::LAST_MODIFIED, http_date(file.modified_ms)),
    ]
    .into_response()
}

/// Answers for `path`, which is `inside` in the tree of uploads.
async fn serve_as_uploaded(
    gateway: &Gateway,
    call: &Call,
    method: &Method,
    path: &FolderPath,
    inside: &FolderPath,
    mut headers: HeaderMap,
) -> Reply {
    call.caller.require(Need::Scope(Scope::Read))?;
    if !matches!(method.as_str(), "PROPFIND" | "GET" | "HEAD") {
        return Err(as_uploaded::read_only().into());
    }

    gateway.library().freshest().await;
    let tree = UploadedTree { gateway, call };
    let found = tree.find(inside).await?.ok_or_else(missing)?;

    match found {
        _ if method == "PROPFIND" => list_as_uploaded(&tree, path, found, &headers).await,
        Uploaded::Folder(folder) => {
            let listed = tree.list(&folder).await?;
            Ok(index_page(
                path,
                listed.folders.iter(),
                listed.files.iter().map(|file| file.path.name()),
            ))
        }
        Uploaded::File(file) => {
            let date = http_date(file.modified_ms);
            resolve_date_conditions(&mut headers, &date);

            let extent = file.extent.ok_or_else(missing)?;
            let response = send_kept(
                gateway,
                &call.caller,
                file.holder,
                extent,
                path.name(),
                method,
                &headers,
            )
            .await?;
            Ok(([(header::LAST_MODIFIED, date)], response).into_response())
        }
    }
}

async fn list_as_uploaded(
    tree: &UploadedTree<'_>,
    path: &FolderPath,
    found: Uploaded,
    headers: &HeaderMap,
) -> Reply {
    let Some(lists_contents) = lists_contents(headers) else { return Ok(infinite_depth()) };
    let mut answer = MultiStatus::new(tree.gateway.admin().started_ms, false);
    let add_file = |answer: &mut MultiStatus, folder: &FolderPath, name: &str, file: &TreeFile| {
        if let Some(Extent { bytes, sha256, .. }) = file.extent {
            answer.add_file(
                folder,
                name,
                FileProperties { bytes, sha256, modified_ms: file.modified_ms },
            );
        }
    };

    match found {
        Uploaded::File(file) => add_file(&mut answer, &path.parent(), path.name(), &file),
        Uploaded::Folder(folder) => {
            answer.add_folder(path);
            if lists_contents {
                let listed = tree.list(&folder).await?;
                listed.folders.iter().for_each(|name| answer.add_folder(&path.join(name)));
                listed
                    .files
                    .iter()
                    .for_each(|file| add_file(&mut answer, path, file.path.name(), file));
            }
        }
    }
    Ok(answer.into_response())
}

/// Whether a `PROPFIND` asks for what is in a folder too. `None` if it asks for everything below that.
fn lists_contents(headers: &HeaderMap) -> Option<bool> {
    match header_text(headers, "depth") {
        Some("0") => Some(false),
        Some("1") | None => Some(true),
        Some(_) => None,
    }
}

fn infinite_depth() -> Response {
    xml::response(StatusCode::FORBIDDEN, NO_INFINITE_DEPTH)
}

/// Answers with all properties, whichever were asked for. There are only a few.
async fn list(tree: &Tree<'_>, resource: Resource, headers: &HeaderMap) -> Reply {
    let Some(lists_contents) = lists_contents(headers) else { return Ok(infinite_depth()) };

    let mut answer = MultiStatus::new(tree.gateway.admin().started_ms, tree.inbox.is_ok());
    match resource {
        Resource::File(folder, file) => answer.add_file(&folder, &file.name, (&file).into()),
        Resource::Folder { asked: path, stored } => {
            answer.add_folder(&path);
            if lists_contents {
                let contents = tree.list(&path, &stored, None).await?;
                contents.folders.iter().for_each(|name| answer.add_folder(&path.join(name)));
                contents
                    .files
                    .iter()
                    .for_each(|file| answer.add_file(&path, &file.name, file.into()));
            }
        }
    }
    Ok(answer.into_response())
}

/// A plain list of links, for browsers and for players that read such pages.
fn index_page<'a>(
    path: &FolderPath,
    folders: impl Iterator<Item = &'a String>,
    files: impl Iterator<Item = &'a str>,
) -> Response {
    let page = html! {
        (DOCTYPE)
        title { (path) }
        ul {
            @for name in folders { li { a href=(folder_url(&path.join(name))) { (name) "/" } } }
            @for name in files { li { a href=(url_in(path, name)) { (name) } } }
        }
    };
    response::Html(page.into_string()).into_response()
}

async fn download(
    gateway: &Gateway,
    call: &Call,
    file: &LibraryFile,
    method: &Method,
    headers: &HeaderMap,
) -> Reply {
    call.caller.require(Need::Scope(Scope::Read))?;
    let state = gateway.library().local();
    let media = gateway.open_in(state, &call.caller, file.video.into()).await?;
    let recording = media.recording().map(|recording| recording.as_original());
    let track = media
        .tracks
        .iter()
        .chain(&recording)
        .find(|track| track.name == file.track && track.sha256 == file.sha256);
    let track = track.ok_or_else(|| not_found("such file"))?;

    let date = http_date(file.modified_ms);
    let mut headers = headers.clone();
    if file.has_own_date {
        resolve_date_conditions(&mut headers, &date);
    }
    let download = Download::new(&media, track, &call.caller).await?;
    let response = send_file(gateway, &download, &file.name, method, &headers).await?;
    Ok(([(header::LAST_MODIFIED, date)], response).into_response())
}

/// Rewrites conditions on the file's date for `send_file`, which knows only entity tags. Finder uses
/// only dates. A later date does not count, since an older file can take the name of a newer one.
fn resolve_date_conditions(headers: &mut HeaderMap, date: &str) {
    if header_text(headers, header::IF_RANGE) == Some(date) {
        headers.remove(header::IF_RANGE);
    }
    if header_text(headers, header::IF_MODIFIED_SINCE) == Some(date) {
        // Every file matches `*`, so the response is 304, unless the client has sent a tag of its own.
        headers.entry(header::IF_NONE_MATCH).or_insert(HeaderValue::from_static("*"));
    }
}
