//! The routes of the pages and their forms. A form that answers with a page has a question, or
//! something to show once.

use std::sync::Arc;

use axum::http::StatusCode;
use vsd_access::oidc::flow::Callback;
use vsd_base::http::route::Route;
use vsd_core_state::{access::routes::Need, meta::table::Scope};

use super::{
    account::{
        apps, device, devices, groups, login, password, people, person_form, phones, preview,
        register, seats, sign_on,
    },
    browse::{self, film, library, lists, shared, suggestions},
    live,
    manage::{
        dates, duplicates, edit, edit_form, exposures, folder, kept_files, playlist, playlists,
        selection, share, stopped_links, trim,
    },
    parts::{assets, urls::ClipList},
    status, upload, watch,
};
use crate::{
    live::{channels::NewChannel, streams::NewStream},
    state::Gateway,
};

const READ: Need = Need::Scope(Scope::Read);
const UPLOAD: Need = Need::Scope(Scope::Upload);
const OPERATE: Need = Need::Scope(Scope::Operate);
const ADMIN: Need = Need::Scope(Scope::Admin);

const HTML: &str = "text/html";
const FORM: &str = "application/x-www-form-urlencoded";

type Routes = Vec<Route<Arc<Gateway>>>;

pub(crate) fn all() -> Routes {
    [watching(), managing(), keeping_playlists(), streaming(), accounts(), devices()]
        .into_iter()
        .flatten()
        .collect()
}

fn watching() -> Routes {
    vec![
        Route::new("GET /", READ, library::page)
            .summary("Library page")
            .query::<library::LibraryParams>()
            .gives(HTML),
        Route::new("GET /browse/{list}", READ, lists::page)
            .summary("List page")
            .variable_among("list", &*lists::NAMES)
            .query::<lists::Place>()
            .gives(HTML),
        Route::new("GET /film/{id}", READ, film::page).summary("Film page").gives(HTML),
        Route::new("GET /suggestions", READ, suggestions::links)
            .summary("Search suggestions")
            .query::<suggestions::SuggestionParams>()
            .gives(HTML),
        Route::new("GET /watch/{id}", Need::Play, watch::page)
            .summary("Video page")
            .query::<ClipList>()
            .gives(HTML),
        Route::new("GET /videos/{id}/embed", Need::Play, watch::embedded)
            .summary("Embeddable player; requires the full id")
            .gives(HTML),
        Route::new("GET /channel/{id}", Need::Play, watch::channel::page)
            .summary("Channel page with the current or next stream")
            .query::<watch::channel::ChannelParams>()
            .gives(HTML),
        Route::new("GET /channels/{id}/embed", Need::Play, watch::channel::embedded)
            .summary("Embeddable player; requires the full id")
            .query::<watch::channel::ChannelParams>()
            .gives(HTML),
        Route::new("GET /shared", Need::Play, shared::page)
            .summary("Shared folder page")
            .query::<shared::SharedFolderParams>()
            .gives(HTML),
        Route::new("GET /status", OPERATE, status::page).summary("Status page").gives(HTML),
        Route::new("GET /assets/{version}/{file}", Need::Nothing, assets::asset)
            .summary("Style sheet, scripts and icon")
            .gives("*/*"),
        Route::new("GET /assets/{version}/{folder}/{file}", Need::Nothing, assets::asset)
            .summary("Player and upload assets")
            .gives("*/*"),
    ]
}

fn managing() -> Routes {
    vec![
        Route::new("GET /upload", UPLOAD, upload::page)
            .summary("Upload page")
            .query::<upload::UploadPageParams>()
            .gives(HTML),
        Route::new("POST /watch/{id}", UPLOAD, watch::change)
            .summary("Save, trash or restore a video")
            .takes::<watch::PageForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
        Route::new("GET /edit/{id}", UPLOAD, edit::page).summary("Video edit page").gives(HTML),
        Route::new("POST /edit/{id}", UPLOAD, edit::save)
            .summary("Save changes")
            .takes::<edit_form::VideoForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects to the video"),
        Route::new("POST /edit/{id}/unhide", UPLOAD, edit::unhide_track)
            .summary("Show a hidden poster or hidden subtitles again")
            .takes::<edit::TrackForm>(FORM)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
        Route::new("POST /edit/{id}/remove", UPLOAD, edit::remove_track)
            .summary("Remove a video's poster or subtitles")
            .takes::<edit::TrackForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
        Route::new("POST /edit/{id}/remove-file", UPLOAD, kept_files::remove)
            .summary("Remove one of a video's kept files")
            .takes::<kept_files::KeptFileForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
        Route::new("GET /edit/{id}/exposures", UPLOAD, exposures::page)
            .summary("Page listing how others can still watch a video")
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "No other access"),
        Route::new("POST /links/keep", UPLOAD, stopped_links::keep)
            .summary("Resume links that a restriction has stopped")
            .takes::<stopped_links::KeepForm>(FORM)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
        Route::new("POST /edit/{id}/exposures", UPLOAD, exposures::close)
            .summary("Revoke access through the selected links and copies")
            .takes::<exposures::ExposuresForm>(FORM)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
        Route::new("GET /trim/{id}", UPLOAD, trim::page)
            .summary("Trim page")
            .query::<trim::TrimForm>()
            .gives(HTML),
        Route::new("POST /trim/{id}", UPLOAD, trim::cut)
            .summary("Trim a video or create a clip")
            .takes::<trim::TrimForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects to the result"),
        Route::new("GET /edit", UPLOAD, folder::page)
            .summary("Folder edit page")
            .query::<folder::FolderForm>()
            .gives(HTML),
        Route::new("POST /edit", UPLOAD, folder::save)
            .summary("Save changes")
            .takes::<folder::FolderForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects to the folder"),
        Route::new("GET /copies", UPLOAD, duplicates::page)
            .summary("Duplicates page")
            .query::<crate::search::DuplicatesParams>()
            .gives(HTML),
        Route::new("POST /copies", UPLOAD, duplicates::start)
            .summary("Start fingerprinting the library")
            .answers(StatusCode::SEE_OTHER, "Redirects to the duplicates page"),
        Route::new("POST /selection", READ, selection::act)
            .summary("Mark videos as watched; with the upload scope, also change them")
            .takes::<selection::Selection>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects to a list"),
        Route::new("POST /selection/dates", UPLOAD, dates::change)
            .summary("Change the recording dates of the selected videos")
            .takes::<dates::DatesForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects to the timeline"),
        Route::new("GET /share", UPLOAD, share::page)
            .summary("Share page for videos, a folder, a playlist or a channel")
            .query::<share::ShareForm>()
            .gives(HTML),
        Route::new("POST /share", UPLOAD, share::create)
            .summary("Create a link")
            .takes::<share::ShareForm>(FORM)
            .gives(HTML),
        Route::new("GET /links", UPLOAD, share::list).summary("Shared links page").gives(HTML),
        Route::new("POST /links", UPLOAD, share::end)
            .summary("Revoke a link")
            .takes::<share::EndedLink>(FORM)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
    ]
}

fn keeping_playlists() -> Routes {
    vec![
        Route::new("GET /playlist", READ, playlists::page)
            .summary("Playlists page")
            .query::<playlists::PlaylistsParams>()
            .gives(HTML),
        Route::new("POST /playlist", READ, playlists::create)
            .summary("Create a playlist")
            .takes::<playlists::NewPlaylistForm>(FORM)
            .answers(StatusCode::SEE_OTHER, "Redirects to the playlist"),
        Route::new("GET /playlist/{id}", Need::Play, browse::playlist::page)
            .summary("Playlist page")
            .query::<browse::playlist::PlaylistParams>()
            .gives(HTML),
        Route::new("GET /playlist/{id}/edit", READ, playlist::page)
            .summary("Playlist edit page")
            .query::<playlist::EditPlaylistParams>()
            .gives(HTML),
        Route::new("POST /playlist/{id}", READ, playlist::change)
            .summary("Change a playlist")
            .takes::<playlist::PlaylistForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
        Route::new("GET /playlists/{id}/embed", Need::Play, watch::playlist::embedded)
            .summary("Embeddable player; requires the full id")
            .query::<watch::playlist::WatchPlaylistParams>()
            .gives(HTML),
    ]
}

fn streaming() -> Routes {
    vec![
        Route::new("GET /live", READ, live::list::page)
            .summary("Channels and live streams page")
            .gives(HTML),
        Route::new("POST /live", UPLOAD, live::studio::create)
            .summary("Schedule a stream")
            .takes::<NewStream>(FORM)
            .gives(HTML),
        Route::new("GET /live/{id}", UPLOAD, live::studio::page)
            .summary("Page for streaming a camera or screen")
            .gives(HTML),
        Route::new("POST /live/{id}", UPLOAD, live::studio::control)
            .summary("Rotate a stream's key, or end or remove the stream")
            .takes::<live::studio::StudioForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects to the recording or the list"),
        Route::new("POST /channel", UPLOAD, live::channel::add)
            .summary("Add a channel")
            .takes::<NewChannel>(FORM)
            .gives(HTML),
        Route::new("GET /channel/{id}/settings", UPLOAD, live::channel::page)
            .summary("Channel settings page")
            .gives(HTML),
        Route::new("POST /channel/{id}/settings", UPLOAD, live::channel::control)
            .summary("Submit a channel settings form")
            .takes::<live::channel::ChannelForm>(FORM)
            .gives(HTML)
            .answers(
                StatusCode::SEE_OTHER,
                "Redirects to the settings, the list or the streaming page",
            ),
    ]
}

fn accounts() -> Routes {
    vec![
        Route::new("GET /login", Need::Nothing, login::page).summary("Login page").gives(HTML),
        Route::new("POST /login", Need::Nothing, login::login)
            .summary("Log in")
            .takes::<login::LoginForm>(FORM)
            .answers(StatusCode::SEE_OTHER, "Sets the session cookie")
            .answers(StatusCode::UNAUTHORIZED, "Wrong name or password")
            .answers(StatusCode::TOO_MANY_REQUESTS, "Too many wrong passwords"),
        Route::new("POST /logout", Need::Nothing, login::logout)
            .summary("End the session")
            .answers(StatusCode::SEE_OTHER, "Redirects to the login page"),
        Route::new("GET /auth/oidc/login", Need::Nothing, sign_on::begin)
            .summary("Begin single sign-on")
            .query::<sign_on::Destination>()
            .answers(StatusCode::SEE_OTHER, "Redirects to the provider"),
        Route::new("GET /auth/oidc/callback", Need::Nothing, sign_on::finish)
            .summary("Single sign-on callback")
            .query::<Callback>()
            .answers(StatusCode::SEE_OTHER, "Sets the session cookie"),
        Route::new("GET /register", Need::Nothing, register::page)
            .summary("Registration page")
            .gives(HTML),
        Route::new("POST /register", Need::Nothing, register::register)
            .summary("Create an account")
            .takes::<register::RegisterForm>(FORM)
            .answers(StatusCode::SEE_OTHER, "Sets the session cookie"),
        Route::new("GET /welcome/{secret}", Need::Nothing, password::welcome)
            .summary("Invitation page")
            .gives(HTML),
        Route::new("POST /welcome/{secret}", Need::Nothing, password::accept)
            .summary("Accept an invitation: set a password, or without TLS only log in")
            .takes::<password::InvitationForm>(FORM)
            .answers(StatusCode::SEE_OTHER, "Sets the session cookie"),
        Route::new("GET /password", Need::Account, password::page)
            .summary("Change password page")
            .gives(HTML),
        Route::new("POST /password", Need::Account, password::change)
            .summary("Change your password")
            .takes::<password::PasswordForm>(FORM)
            .gives(HTML),
        Route::new("GET /people", ADMIN, people::page).summary("Accounts page").gives(HTML),
        Route::new("POST /people", ADMIN, people::change)
            .query::<people::PeopleParams>()
            .summary("Add, invite, change or remove an account")
            .takes::<person_form::PersonForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
        Route::new("GET /people/groups", ADMIN, groups::page)
            .summary("Group page")
            .query::<groups::Named>()
            .gives(HTML),
        Route::new("POST /people/groups", ADMIN, groups::change)
            .summary("Add, change or remove a group")
            .takes::<groups::GroupForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
        Route::new("GET /people/preview", ADMIN, preview::page)
            .summary("Preview of what an account can see")
            .query::<preview::PreviewParams>()
            .gives(HTML),
    ]
}

fn devices() -> Routes {
    vec![
        Route::new("POST /login/code", Need::Nothing, device::begin)
            .summary("Request a login code")
            .takes::<device::RedirectParams>(FORM)
            .answers(StatusCode::SEE_OTHER, "Redirects to the login code page")
            .answers(StatusCode::TOO_MANY_REQUESTS, "Too many codes"),
        Route::new("GET /login/code", Need::Nothing, device::code_page)
            .summary("Login code page")
            .query::<device::RedirectParams>()
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Code confirmed; sets the session cookie"),
        Route::new("GET /code", Need::Account, device::approval_page)
            .summary("Page for entering a code and identifying its device")
            .query::<device::Approval>()
            .gives(HTML),
        Route::new("POST /code", Need::Account, device::approve)
            .summary("Log in a device")
            .takes::<device::Approval>(FORM)
            .gives(HTML),
        Route::new("GET /who", Need::Nothing, seats::page)
            .summary("User selection page of a shared TV")
            .gives(HTML),
        Route::new("POST /who", Need::Nothing, seats::switch)
            .summary("Switch user on a shared TV")
            .takes::<seats::SeatForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Sets the session cookie")
            .answers(StatusCode::TOO_MANY_REQUESTS, "Too many wrong PINs"),
        Route::new("GET /devices", Need::Account, devices::page)
            .summary("Logged-in devices page")
            .gives(HTML),
        Route::new("POST /devices", Need::Account, devices::log_out)
            .summary("Log out a device or app")
            .takes::<devices::EndedLogin>(FORM)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
        Route::new("GET /phones", UPLOAD, phones::page)
            .summary("Page listing phones that upload over WebDAV")
            .gives(HTML),
        Route::new("POST /phones", UPLOAD, phones::add)
            .summary("Create a phone password")
            .takes::<phones::PhoneForm>(FORM)
            .gives(HTML),
        Route::new("POST /phones/revoke", UPLOAD, phones::revoke)
            .summary("Revoke a phone password")
            .takes::<phones::RevokedPhone>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
        Route::new("GET /apps", Need::Account, apps::page)
            .summary("Page with the Jellyfin server address and logged-in apps")
            .gives(HTML),
        Route::new("POST /apps/password", Need::Account, apps::add_password)
            .summary("Create a password for Jellyfin apps")
            .gives(HTML),
        Route::new("POST /apps", Need::Account, devices::log_out)
            .summary("Log out a device or app")
            .takes::<devices::EndedLogin>(FORM)
            .answers(StatusCode::SEE_OTHER, "Redirects back to the page"),
    ]
}
