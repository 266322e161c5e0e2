//! The routes of the pages and their forms. A form that answers with a page has a question, or
//! something to show once.

use std::sync::Arc;

use axum::http::StatusCode;
use vsd_access::oidc::flow::Callback;
use vsd_base::http::route::Route;
use vsd_core_state::{access::routes::Need, meta::table::Scope};

use super::{
    account::{
        apps, device, devices, groups, login, password, people, phones, preview, register, seats,
        sign_on,
    },
    browse::{self, film, library, lists, shared, suggestions},
    live,
    manage::{
        dates, edit, edit_form, exposures, folder, playlist, playlists, selection, share, trim,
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
            .summary("The library page")
            .query::<library::LibraryParams>()
            .gives(HTML),
        Route::new("GET /browse/{list}", READ, lists::page)
            .summary("The page of a list")
            .variable_among("list", &*lists::NAMES)
            .query::<lists::Place>()
            .gives(HTML),
        Route::new("GET /film/{id}", READ, film::page).summary("The page of a film").gives(HTML),
        Route::new("GET /suggestions", READ, suggestions::links)
            .summary("The links below the search box")
            .query::<suggestions::SuggestionParams>()
            .gives(HTML),
        Route::new("GET /watch/{id}", Need::Play, watch::page)
            .summary("The page of a video")
            .query::<ClipList>()
            .gives(HTML),
        Route::new("GET /videos/{id}/embed", Need::Play, watch::embedded)
            .summary("Only its player, for a frame in another site; it takes the whole id")
            .gives(HTML),
        Route::new("GET /channel/{id}", Need::Play, watch::channel::page)
            .summary("The page that shows what is on a channel, or comes next")
            .query::<watch::channel::ChannelParams>()
            .gives(HTML),
        Route::new("GET /channels/{id}/embed", Need::Play, watch::channel::embedded)
            .summary("Only its player, for a frame in another site; it takes the whole id")
            .query::<watch::channel::ChannelParams>()
            .gives(HTML),
        Route::new("GET /shared", Need::Play, shared::page)
            .summary("The page of a link to a folder")
            .query::<shared::SharedFolderParams>()
            .gives(HTML),
        Route::new("GET /status", OPERATE, status::page).summary("The status page").gives(HTML),
        Route::new("GET /assets/{version}/{file}", Need::Nothing, assets::asset)
            .summary("Style sheet, scripts and icon")
            .gives("*/*"),
        Route::new("GET /assets/{version}/{folder}/{file}", Need::Nothing, assets::asset)
            .summary("Those of the player and of uploads")
            .gives("*/*"),
    ]
}

fn managing() -> Routes {
    vec![
        Route::new("GET /upload", UPLOAD, upload::page)
            .summary("The upload page")
            .query::<upload::UploadPageParams>()
            .gives(HTML),
        Route::new("POST /watch/{id}", UPLOAD, watch::change)
            .summary("Its forms: save, trash or restore")
            .takes::<watch::PageForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Back to the page"),
        Route::new("GET /edit/{id}", UPLOAD, edit::page)
            .summary("The page that edits a video")
            .gives(HTML),
        Route::new("POST /edit/{id}", UPLOAD, edit::save)
            .summary("Save it")
            .takes::<edit_form::VideoForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "To the video"),
        Route::new("POST /edit/{id}/remove", UPLOAD, edit::remove_track)
            .summary("Remove its poster or subtitles")
            .takes::<edit::TrackForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Back to the page"),
        Route::new("GET /edit/{id}/exposures", UPLOAD, exposures::page)
            .summary("The page of the ways in which others can still watch it")
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "There are none"),
        Route::new("POST /edit/{id}/exposures", UPLOAD, exposures::close)
            .summary("Close some")
            .takes::<exposures::ExposuresForm>(FORM)
            .answers(StatusCode::SEE_OTHER, "Back to the page"),
        Route::new("GET /trim/{id}", UPLOAD, trim::page)
            .summary("The page that sets the marks of a clip")
            .query::<trim::TrimForm>()
            .gives(HTML),
        Route::new("POST /trim/{id}", UPLOAD, trim::cut)
            .summary("Cut it")
            .takes::<trim::TrimForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "To the result"),
        Route::new("GET /edit", UPLOAD, folder::page)
            .summary("The page that edits a folder")
            .query::<folder::FolderForm>()
            .gives(HTML),
        Route::new("POST /edit", UPLOAD, folder::save)
            .summary("Save it")
            .takes::<folder::FolderForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "To the folder"),
        Route::new("POST /selection", READ, selection::act)
            .summary("Mark videos as watched; with the scope upload, also change them")
            .takes::<selection::Selection>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "To a list"),
        Route::new("POST /selection/dates", UPLOAD, dates::change)
            .summary("Change their dates of recording")
            .takes::<dates::DatesForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "To the timeline"),
        Route::new("GET /share", UPLOAD, share::page)
            .summary("The page that shares videos, a folder, a playlist or a channel")
            .query::<share::ShareForm>()
            .gives(HTML),
        Route::new("POST /share", UPLOAD, share::create)
            .summary("Make the link")
            .takes::<share::ShareForm>(FORM)
            .gives(HTML),
        Route::new("GET /links", UPLOAD, share::list)
            .summary("The page of shared links")
            .gives(HTML),
        Route::new("POST /links", UPLOAD, share::end)
            .summary("End one")
            .takes::<share::EndedLink>(FORM)
            .answers(StatusCode::SEE_OTHER, "Back to the page"),
    ]
}

fn keeping_playlists() -> Routes {
    vec![
        Route::new("GET /playlist", READ, playlists::page)
            .summary("The page of all playlists")
            .query::<playlists::PlaylistsParams>()
            .gives(HTML),
        Route::new("POST /playlist", READ, playlists::create)
            .summary("Make one")
            .takes::<playlists::NewPlaylistForm>(FORM)
            .answers(StatusCode::SEE_OTHER, "To its page"),
        Route::new("GET /playlist/{id}", Need::Play, browse::playlist::page)
            .summary("The page of a playlist")
            .query::<browse::playlist::PlaylistParams>()
            .gives(HTML),
        Route::new("GET /playlist/{id}/edit", READ, playlist::page)
            .summary("The page that edits it")
            .query::<playlist::EditPlaylistParams>()
            .gives(HTML),
        Route::new("POST /playlist/{id}", READ, playlist::change)
            .summary("The forms that change it")
            .takes::<playlist::PlaylistForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Back to the page"),
        Route::new("GET /playlists/{id}/embed", Need::Play, watch::playlist::embedded)
            .summary("Only its player, for a frame in another site; it takes the whole id")
            .query::<watch::playlist::WatchPlaylistParams>()
            .gives(HTML),
    ]
}

fn streaming() -> Routes {
    vec![
        Route::new("GET /live", READ, live::list::page)
            .summary("The page of the channels and the live streams")
            .gives(HTML),
        Route::new("POST /live", UPLOAD, live::studio::create)
            .summary("Schedule one")
            .takes::<NewStream>(FORM)
            .gives(HTML),
        Route::new("GET /live/{id}", UPLOAD, live::studio::page)
            .summary("The page that sends camera or screen")
            .gives(HTML),
        Route::new("POST /live/{id}", UPLOAD, live::studio::control)
            .summary("Its forms: a new key, end or remove")
            .takes::<live::studio::StudioForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "To the recording, or to the list"),
        Route::new("POST /channel", UPLOAD, live::channel::add)
            .summary("Add a channel")
            .takes::<NewChannel>(FORM)
            .gives(HTML),
        Route::new("GET /channel/{id}/settings", UPLOAD, live::channel::page)
            .summary("The page that manages a channel")
            .gives(HTML),
        Route::new("POST /channel/{id}/settings", UPLOAD, live::channel::control)
            .summary("Its forms")
            .takes::<live::channel::ChannelForm>(FORM)
            .gives(HTML)
            .answers(
                StatusCode::SEE_OTHER,
                "Back to the page, to the list, or to the page that sends",
            ),
    ]
}

fn accounts() -> Routes {
    vec![
        Route::new("GET /login", Need::Nothing, login::page).summary("The log-in page").gives(HTML),
        Route::new("POST /login", Need::Nothing, login::login)
            .summary("Log in")
            .takes::<login::LoginForm>(FORM)
            .answers(StatusCode::SEE_OTHER, "Sets the session cookie")
            .answers(StatusCode::UNAUTHORIZED, "Wrong name or password")
            .answers(StatusCode::TOO_MANY_REQUESTS, "Too many wrong passwords"),
        Route::new("POST /logout", Need::Nothing, login::logout)
            .summary("End the session")
            .answers(StatusCode::SEE_OTHER, "To the log-in page"),
        Route::new("GET /auth/oidc/login", Need::Nothing, sign_on::begin)
            .summary("Begin single sign-on")
            .query::<sign_on::Destination>()
            .answers(StatusCode::SEE_OTHER, "To the provider"),
        Route::new("GET /auth/oidc/callback", Need::Nothing, sign_on::finish)
            .summary("Where the provider sends the browser back to")
            .query::<Callback>()
            .answers(StatusCode::SEE_OTHER, "Sets the session cookie"),
        Route::new("GET /register", Need::Nothing, register::page)
            .summary("The page for creating an account")
            .gives(HTML),
        Route::new("POST /register", Need::Nothing, register::register)
            .summary("Create an account")
            .takes::<register::RegisterForm>(FORM)
            .answers(StatusCode::SEE_OTHER, "Sets the session cookie"),
        Route::new("GET /welcome/{secret}", Need::Nothing, password::welcome)
            .summary("The page of an invitation")
            .gives(HTML),
        Route::new("POST /welcome/{secret}", Need::Nothing, password::accept)
            .summary("Choose a password with it")
            .takes::<password::PasswordForm>(FORM)
            .answers(StatusCode::SEE_OTHER, "Sets the session cookie"),
        Route::new("GET /password", Need::Account, password::page)
            .summary("The page that changes one's password")
            .gives(HTML),
        Route::new("POST /password", Need::Account, password::change)
            .summary("Change it")
            .takes::<password::PasswordForm>(FORM)
            .gives(HTML),
        Route::new("GET /people", ADMIN, people::page)
            .summary("The page of the accounts")
            .gives(HTML),
        Route::new("POST /people", ADMIN, people::change)
            .summary("Add, invite, change or remove one")
            .takes::<people::PersonForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Back to the page"),
        Route::new("GET /people/groups", ADMIN, groups::page)
            .summary("The page of one group")
            .query::<groups::Named>()
            .gives(HTML),
        Route::new("POST /people/groups", ADMIN, groups::change)
            .summary("Add, change or remove a group")
            .takes::<groups::GroupForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Back to the page"),
        Route::new("GET /people/preview", ADMIN, preview::page)
            .summary("The page of what one account sees")
            .query::<preview::PreviewParams>()
            .gives(HTML),
    ]
}

fn devices() -> Routes {
    vec![
        Route::new("POST /login/code", Need::Nothing, device::begin)
            .summary("Get a code to log in by")
            .takes::<device::RedirectParams>(FORM)
            .answers(StatusCode::SEE_OTHER, "To the page with the code")
            .answers(StatusCode::TOO_MANY_REQUESTS, "Too many codes"),
        Route::new("GET /login/code", Need::Nothing, device::code_page)
            .summary("The page with the code")
            .query::<device::RedirectParams>()
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "It was confirmed: sets the session cookie"),
        Route::new("GET /code", Need::Account, device::approval_page)
            .summary("The page that takes a code, and tells which device shows it")
            .query::<device::Approval>()
            .gives(HTML),
        Route::new("POST /code", Need::Account, device::approve)
            .summary("Log that device in")
            .takes::<device::Approval>(FORM)
            .gives(HTML),
        Route::new("GET /who", Need::Nothing, seats::page)
            .summary("The page of the people on a shared TV")
            .gives(HTML),
        Route::new("POST /who", Need::Nothing, seats::switch)
            .summary("Switch to one of them")
            .takes::<seats::SeatForm>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Sets the session cookie")
            .answers(StatusCode::TOO_MANY_REQUESTS, "Too many wrong PINs"),
        Route::new("GET /devices", Need::Account, devices::page)
            .summary("The page of the devices that are logged in")
            .gives(HTML),
        Route::new("POST /devices", Need::Account, devices::log_out)
            .summary("Log one of them out")
            .takes::<devices::EndedLogin>(FORM)
            .answers(StatusCode::SEE_OTHER, "Back to the page"),
        Route::new("GET /phones", UPLOAD, phones::page)
            .summary("The page of the phones that upload over WebDAV")
            .gives(HTML),
        Route::new("POST /phones", UPLOAD, phones::add)
            .summary("Make the password of one")
            .takes::<phones::PhoneForm>(FORM)
            .gives(HTML),
        Route::new("POST /phones/revoke", UPLOAD, phones::revoke)
            .summary("Revoke it")
            .takes::<phones::RevokedPhone>(FORM)
            .gives(HTML)
            .answers(StatusCode::SEE_OTHER, "Back to the page"),
        Route::new("GET /apps", Need::Account, apps::page)
            .summary("The page with the address for Jellyfin's apps, and those that are logged in")
            .gives(HTML),
        Route::new("POST /apps", Need::Account, devices::log_out)
            .summary("Log one of them out")
            .takes::<devices::EndedLogin>(FORM)
            .answers(StatusCode::SEE_OTHER, "Back to the page"),
    ]
}
