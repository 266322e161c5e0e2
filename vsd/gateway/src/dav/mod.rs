//! Read-only WebDAV (RFC 4918, class 1) at `/dav/`, for media centres, file managers and rclone.
//!
//! Like playing, it goes by this node's state if there is no quorum.

mod multistatus;

use axum::{
    extract::State,
    http::{HeaderMap, HeaderValue, Method, StatusCode, Uri, header},
    response::{Html, IntoResponse, Response},
};
use maud::{DOCTYPE, html};
use percent_encoding::percent_decode_str;
use vs_core::error::Failure;
use vs_library::folder::FolderPath;
use vsd_base::{
    call::Call,
    http::{
        problem::{Problem, Reply, invalid, not_found},
        request::header_text,
        response::typed,
    },
};
use vsd_library::videos::files::{Directory, LibraryFile};

use crate::{
    original::send_file,
    state::{Gateway, Shared},
};
use multistatus::{MultiStatus, file_url, folder_url, http_date};

/// The paths for the router. OpenAPI has no `PROPFIND`, so these are not among the other routes.
pub(crate) const PATHS: [&str; 3] = ["/dav", "/dav/", "/dav/{*path}"];
const ROOT: &str = "/dav";
const METHODS: &str = "OPTIONS, PROPFIND, GET, HEAD";
const XML: &str = "application/xml; charset=utf-8";
const NO_INFINITE_DEPTH: &str = r#"<D:error xmlns:D="DAV:"><D:propfind-finite-depth/></D:error>"#;

/// What a path names. macOS decomposes the accents in a path, and answers spell it as it was asked.
enum Resource {
    Folder {
        asked: FolderPath,
        stored: FolderPath,
    },
    /// A file, with the folder that it is in.
    File(FolderPath, LibraryFile),
}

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
) -> Reply {
    let allowed = [("allow", METHODS), ("dav", "1")];
    match method.as_str() {
        "OPTIONS" => Ok(allowed.into_response()),
        "PROPFIND" => list(&gateway, &call, find(&gateway, &call, &uri).await?, &headers).await,
        "GET" | "HEAD" => match find(&gateway, &call, &uri).await? {
            Resource::Folder { stored, .. } => index_page(&gateway, &call, &stored).await,
            Resource::File(_, file) => download(&gateway, &call, &file, &method, &headers).await,
        },
        _ => {
            let failure = invalid("WebDAV is read-only here").hint("upload with `vsctl upload`");
            Ok((allowed, Problem(StatusCode::METHOD_NOT_ALLOWED, failure)).into_response())
        }
    }
}

async fn find(gateway: &Gateway, call: &Call, uri: &Uri) -> Result<Resource, Failure> {
    let missing = || not_found("such file or folder");
    let encoded = uri.path().strip_prefix(ROOT).unwrap_or_default();
    let decoded = percent_decode_str(encoded).decode_utf8().map_err(|_| missing())?;
    if decoded.split('/').any(|name| name == "..") {
        return Err(missing());
    }

    gateway.library().freshest().await;
    let asked = FolderPath::of_tag(&decoded);
    if asked.is_top() {
        return Ok(Resource::Folder { stored: asked.clone(), asked });
    }

    let name = asked.name().to_owned();
    let parent = stored_path(gateway, call, &asked.parent()).await?;
    let named = gateway.library().directory(&call.caller, &parent, Some(&name)).await?;
    let exact_at = named.files.iter().position(|file| file.name == name);
    if let Some(file) = named.files.into_iter().nth(exact_at.unwrap_or(0)) {
        return Ok(Resource::File(asked.parent(), LibraryFile { name, ..file }));
    }
    let folder = closest(&named.folders, &name).ok_or_else(missing)?;
    Ok(Resource::Folder { asked, stored: parent.join(folder) })
}

/// The path with each name in the Unicode form that the library has.
async fn stored_path(
    gateway: &Gateway,
    call: &Call,
    asked: &FolderPath,
) -> Result<FolderPath, Failure> {
    let mut stored = FolderPath::default();
    for name in asked.names() {
        stored = if name.is_ascii() {
            stored.join(name)
        } else {
            let named = gateway.library().directory(&call.caller, &stored, Some(name)).await?;
            stored.join(closest(&named.folders, name).unwrap_or(name))
        };
    }
    Ok(stored)
}

/// Returns the form of a name that equals `asked`, or else the first one.
fn closest<'a>(forms: &'a [String], asked: &str) -> Option<&'a str> {
    forms.iter().find(|form| *form == asked).or(forms.first()).map(String::as_str)
}

/// Answers with all properties, whichever were asked for. There are only a few.
async fn list(gateway: &Gateway, call: &Call, resource: Resource, headers: &HeaderMap) -> Reply {
    let lists_contents = match header_text(headers, "depth") {
        Some("0") => false,
        Some("1") | None => true,
        Some(_) => return Ok(typed(XML, (StatusCode::FORBIDDEN, NO_INFINITE_DEPTH))),
    };

    let mut answer = MultiStatus::new(gateway.node.admin.started_ms);
    match resource {
        Resource::File(folder, file) => answer.add_file(&folder, &file),
        Resource::Folder { asked: path, stored } => {
            answer.add_folder(&path);
            if lists_contents {
                let contents = gateway.library().directory(&call.caller, &stored, None).await?;
                contents.folders.iter().for_each(|name| answer.add_folder(&path.join(name)));
                contents.files.iter().for_each(|file| answer.add_file(&path, file));
            }
        }
    }
    Ok(typed(XML, (StatusCode::MULTI_STATUS, answer.into_xml())))
}

/// A plain list of links, for browsers and for players that read such pages.
async fn index_page(gateway: &Gateway, call: &Call, path: &FolderPath) -> Reply {
    let Directory { folders, files } =
        gateway.library().directory(&call.caller, path, None).await?;

    let page = html! {
        (DOCTYPE)
        title { (path) }
        ul {
            @for name in &folders { li { a href=(folder_url(&path.join(name))) { (name) "/" } } }
            @for file in &files { li { a href=(file_url(path, file)) { (file.name) } } }
        }
    };
    Ok(Html(page.0).into_response())
}

async fn download(
    gateway: &Gateway,
    call: &Call,
    file: &LibraryFile,
    method: &Method,
    headers: &HeaderMap,
) -> Reply {
    let state = gateway.library().local();
    let media = gateway.open_in(state, &call.caller, &file.video.to_string()).await?;
    let recording = media.recording().map(|recording| recording.as_original());
    let track = media.tracks.iter().chain(&recording).find(|track| track.name == file.track);
    let track = track.ok_or_else(|| not_found("such file"))?;

    let date = http_date(file.modified_ms);
    let mut headers = headers.clone();
    if file.has_own_date {
        resolve_date_conditions(&mut headers, &date);
    }
    let response = send_file(gateway, &media, track, &file.name, method, &headers).await?;
    Ok(([(header::LAST_MODIFIED, date)], response).into_response())
}

/// Rewrites conditions on the file's date for `send_file`, which knows only entity tags. Finder uses
/// only dates. A later date does not count, since an older file can take the name of a newer one.
fn resolve_date_conditions(headers: &mut HeaderMap, date: &str) {
    if header_text(headers, header::IF_RANGE) == Some(date) {
        headers.remove(header::IF_RANGE);
    }
    if header_text(headers, header::IF_MODIFIED_SINCE) == Some(date) {
        // Every file matches `*`, so the answer is 304, unless the client has sent a tag of its own.
        headers.entry(header::IF_NONE_MATCH).or_insert(HeaderValue::from_static("*"));
    }
}
