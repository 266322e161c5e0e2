//! The pages that make links to videos, folders, playlists and channels, and that list and end them.

use std::time::Duration;

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::{PAGE_ITEMS_MAX, PLAYLIST_NAME_CHARS_MAX},
    text::counted,
    unit::{ago_in_words, format_length},
};
use vs_library::folder::FolderPath;
use vs_wire::{
    TokenKind, TokenStatus,
    v1::{self, create_token_request::Grant},
};
use vsd_access::issue::NewToken;
use vsd_base::{
    call::Call,
    http::problem::{Reply, invalid},
    system::wall_ms,
};
use vsd_library::videos::shared_together::usual_name;

use super::edit::own_video;
use crate::{
    state::{Gateway, Shared},
    web::parts::{
        forms::{Fields, Question, buttons},
        frame::Frame,
        share_link::{caveat_note, embed_box, link_box},
        urls,
        words::{DAY, date},
    },
};

const DEFAULT_DAYS: u32 = 7;
const ORIGINALS_HINT: &str = "To share the unchanged file, create a link with “Download originals as they are”, \
    or with vsctl share --download --with-location.";
const LIFETIMES: [(u32, &str); 5] = [
    (1, "For a day"),
    (7, "For a week"),
    (30, "For a month"),
    (365, "For a year"),
    (0, "Until I revoke it"),
];

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct ShareForm {
    /// At most 1,000 ids. Several become a playlist, which gets the link.
    video: Vec<String>,
    /// The name of that playlist.
    name: String,
    /// One of these three can be in place of videos.
    folder: String,
    playlist: String,
    channel: String,
    /// 7 by default; with 0 the link does not expire.
    days: Option<u32>,
    download: bool,
    /// Whether downloads keep the place of recording.
    with_location: bool,
    /// Whom it is for, to tell links apart.
    whom: String,
    /// The only sites that may frame the player, with commas or blanks between them.
    sites: String,
    /// The second at which the video starts.
    t: u32,
    /// Any text that is new for each form. With the same one, the same links are shown again.
    nonce: String,
}

#[derive(Deserialize, JsonSchema)]
pub(crate) struct EndedLink {
    id: String,
    #[serde(default)]
    confirmed: bool,
}

/// What is shared.
struct Target {
    title: String,
    /// The target's page for users who need no link.
    page: String,
    /// The page with only its player, for the same people. A folder has none.
    player: Option<String>,
    grant: Grant,
    /// Notes on what the link will not show, or will show although it is private.
    notes: Vec<String>,
}

/// Which of the form's fields names what is shared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SharedKind {
    Folder,
    Playlist,
    Channel,
    Videos,
}

impl ShareForm {
    fn kind(&self) -> SharedKind {
        let fields = [
            (SharedKind::Folder, &self.folder),
            (SharedKind::Playlist, &self.playlist),
            (SharedKind::Channel, &self.channel),
        ];
        fields
            .into_iter()
            .find(|(_, name)| !name.is_empty())
            .map_or(SharedKind::Videos, |(kind, _)| kind)
    }

    async fn target(&self, gateway: &Gateway, call: &Call) -> Result<Target, Failure> {
        match self.kind() {
            SharedKind::Folder => self.folder_target(gateway, call).await,
            SharedKind::Playlist => self.playlist_target(gateway, call).await,
            SharedKind::Channel => self.channel_target(gateway, call).await,
            SharedKind::Videos => self.videos_target(gateway, call).await,
        }
    }

    async fn playlist_target(&self, gateway: &Gateway, call: &Call) -> Result<Target, Failure> {
        let (playlist, notes) =
            gateway.library().playlist_to_share(&call.caller, &self.playlist).await?;
        let id = playlist.id.to_string();
        Ok(Target {
            title: playlist.name,
            page: urls::playlist_page(call, &id),
            player: Some(urls::embedded_playlist(call, &id)),
            grant: Grant::PlaylistLink(v1::PlaylistLinkGrant {
                playlist: id,
                download: self.download,
            }),
            notes,
        })
    }

    async fn channel_target(&self, gateway: &Gateway, call: &Call) -> Result<Target, Failure> {
        let v1::Channel { id, name, .. } = gateway.live().channel(call, &self.channel).await?;
        Ok(Target {
            title: name,
            page: urls::channel_page(&id),
            player: Some(urls::embedded_channel(call, &id)),
            grant: Grant::ChannelLink(v1::ChannelLinkGrant {
                channel: id,
                download: self.download,
            }),
            notes: Vec::new(),
        })
    }

    async fn videos_target(&self, gateway: &Gateway, call: &Call) -> Result<Target, Failure> {
        let download = self.download;
        let name = self.video.first().ok_or_else(wrong_count)?;
        let v1::Video { id, title, .. } = own_video(gateway, call, name).await?;
        if self.video.len() > 1 {
            let name = match self.name.trim() {
                "" => usual_name(self.video.len()),
                name => name.to_owned(),
            };
            return Ok(Target {
                title: name.clone(),
                page: urls::watch_page(call, &id),
                player: None,
                grant: Grant::VideosLink(v1::VideosLinkGrant {
                    videos: self.video.clone(),
                    name,
                    download,
                }),
                notes: Vec::new(),
            });
        }
        Ok(Target {
            title,
            page: urls::watch_page(call, &id),
            player: Some(urls::embedded_video(call, &id)),
            grant: Grant::Link(v1::LinkGrant { video: id, download }),
            notes: Vec::new(),
        })
    }

    async fn folder_target(&self, gateway: &Gateway, call: &Call) -> Result<Target, Failure> {
        let (reached, all) = gateway
            .library()
            .reach_of_link(&call.caller, &FolderPath::of_tag(&self.folder))
            .await?;
        let note = format!(
            "The link will show {reached} of {}. The others are private, or not yours to share",
            counted(all, "video")
        );
        Ok(Target {
            title: self.folder.clone(),
            page: urls::folder_page(&self.folder),
            player: None,
            grant: Grant::FolderLink(v1::FolderLinkGrant {
                folder: self.folder.clone(),
                download: self.download,
            }),
            notes: Vec::from_iter((reached < all).then_some(note)),
        })
    }

    /// Makes the playlist of its videos in a library without accounts, and returns its id.
    async fn make_playlist(self, gateway: &Gateway, call: &Call) -> Result<String, Failure> {
        let request = v1::CreatePlaylistRequest {
            name: self.name,
            source: if self.nonce.is_empty() { new_nonce() } else { self.nonce },
            videos_to_share: self.video,
            ..Default::default()
        };
        Ok(gateway.library().gather_to_share(&call.caller, request).await?.id)
    }
}

fn wrong_count() -> Failure {
    invalid(format!("share between 1 and {PAGE_ITEMS_MAX} videos at a time"))
        .hint("to share more, create a playlist and share that")
}

fn new_nonce() -> String {
    format!("{:032x}", rand::random::<u128>())
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Fields(form): Fields<ShareForm>,
) -> Reply {
    ask(&gateway, &call, &form).await
}

/// The page that asks how to share these selected videos.
pub(super) async fn ask_about(gateway: &Gateway, call: &Call, videos: &[String]) -> Reply {
    ask(gateway, call, &ShareForm { video: videos.to_vec(), ..ShareForm::default() }).await
}

async fn ask(gateway: &Gateway, call: &Call, form: &ShareForm) -> Reply {
    let target = form.target(gateway, call).await?;
    let related = gateway.library().list_related(&call.caller, &form.video).await?;
    let has_several = form.video.len() > 1;
    let title = if has_several {
        format!("Share {}", counted(form.video.len(), "video"))
    } else {
        format!("Share “{}”", target.title)
    };

    let base = gateway.access.link_base(call);
    let content = html! {
        @if call.caller.account().is_some() {
            @for note in &target.notes { p.note.sentence { (note) "." } }
            (options(form, &target, &related))
        } @else if has_several {
            form.fields method="post" action="/share" {
                (what_is_shared(form, &target.title))
                (buttons("Create playlist", &target.page))
            }
        } @else {
            p {
                "This library has no accounts, so anyone who can open this address can see and "
                "change everything in it."
            }
            (caveat_note(call, &base))
            (link_box(&target.title, &format!("{}{}", base.url, target.page)))
            @if let Some(player) = &target.player {
                (embed_box(&target.title, &format!("{}{player}", base.url), &[]))
            }
        }
    };
    Ok(Frame::titled(&title).narrow(call, content))
}

fn what_is_shared(form: &ShareForm, title: &str) -> Html {
    html! {
        @for video in &form.video { input type="hidden" name="video" value=(video); }
        input type="hidden" name="folder" value=(form.folder);
        input type="hidden" name="playlist" value=(form.playlist);
        input type="hidden" name="channel" value=(form.channel);
        input type="hidden" name="nonce" value=(new_nonce());
        @if form.video.len() > 1 {
            label {
                "Share them as a playlist named"
                input name="name" value=(title) maxlength=(PLAYLIST_NAME_CHARS_MAX);
            }
        }
    }
}

fn options(form: &ShareForm, target: &Target, related: &[v1::RelatedVideo]) -> Html {
    // The address of a channel is meant to last.
    let usual_days = if form.kind() != SharedKind::Channel { DEFAULT_DAYS } else { 0 };

    html! {
        p {
            "Anyone with the link can watch without an account."
            @if form.kind() == SharedKind::Folder {
                " It also shows videos that are added later, except those individually marked "
                "as private."
            }
            @if form.kind() == SharedKind::Channel {
                " It shows the current or next stream and the latest recording."
            }
            @if form.kind() == SharedKind::Playlist { " It also shows videos that are added later." }
        }
        form.fields method="post" action="/share" {
            (what_is_shared(form, &target.title))
            (related_fields(related))
            label {
                "The link works"
                select name="days" {
                    @for (days, label) in LIFETIMES {
                        option value=(days) selected[days == usual_days] { (label) }
                    }
                }
            }
            label {
                "Recipient (for your reference)"
                input name="whom" maxlength="40" placeholder="Optional";
            }
            label.row { input type="checkbox" name="download" value="true"; "Allow downloads" }
            label.row {
                input type="checkbox" name="with_location" value="true";
                "Download originals as they are, with their location"
            }
            @if form.t > 0 {
                label.row {
                    input type="checkbox" name="t" value=(form.t);
                    "Start at " (format_length(u64::from(form.t) * 1_000))
                }
            }
            @if form.kind() != SharedKind::Folder {
                label {
                    "Websites allowed to embed it"
                    input name="sites" placeholder="Any, or e.g. school.example" autocapitalize="none";
                }
            }
            (buttons("Create link", &target.page))
        }
    }
}

/// Offers the parts and extras of a film.
fn related_fields(related: &[v1::RelatedVideo]) -> Html {
    html! {
        @if !related.is_empty() {
            fieldset #related {
                legend { "Also share these, as a playlist" }
                @for video in related {
                    label.row {
                        input type="checkbox" name="video" value=(video.id)
                            checked[video.is_shared_along()] disabled[video.is_narrower];
                        bdi { (video.label()) }
                    }
                }
            }
        }
    }
}

pub(crate) async fn create(
    State(gateway): Shared,
    call: Call,
    Fields(mut form): Fields<ShareForm>,
) -> Reply {
    if form.video.len() > 1 && call.caller.account().is_none() {
        let playlist = form.make_playlist(&gateway, &call).await?;
        return Ok(Redirect::to(&format!("/share?playlist={playlist}")).into_response());
    }

    let mut target = form.target(&gateway, &call).await?;
    let days = form.days.unwrap_or(DEFAULT_DAYS);
    let lifetime = (days > 0).then(|| Duration::from_secs(86_400) * days);
    let label = match form.whom.trim() {
        "" => target.title.clone(),
        whom => format!("{:.150}, for {whom:.40}", target.title),
    };

    let new = NewToken {
        grant: target.grant.clone(),
        lifetime,
        label,
        frame_sites: vec![form.sites.clone()],
        with_location: form.download && form.with_location,
    };
    let (mut link, secret) = match form.nonce.as_str() {
        "" => gateway.access.issue(&call, new).await?,
        nonce => gateway.access.issue_once(&call, nonce, new).await?,
    };
    if matches!(link.status(), TokenStatus::Revoked | TokenStatus::Expired) {
        let ended = Failure::new(ErrorCode::Conflict, "this link has expired or was revoked");
        return Err(ended.hint("choose Share again for a new one").into());
    }

    if matches!(target.grant, Grant::VideosLink(_)) {
        form.playlist.clone_from(&link.playlist);
        target = form.target(&gateway, &call).await?;
    }

    gateway.access.add_download_notices(&call.caller, std::slice::from_mut(&mut link)).await;
    let base = gateway.access.link_base(&call);
    let url = format!("{}/s/{}", base.url, secret.reveal());
    let start = if form.t > 0 { format!("?t={}", form.t) } else { String::new() };
    let content = html! {
        p { "Copy it now, because it is shown only once. You can always create another." }
        @for note in &target.notes { p.note.sentence { (note) "." } }
        @if !link.download_notice.is_empty() {
            p.note.sentence { (link.download_notice) ". " (ORIGINALS_HINT) }
        }
        (caveat_note(&call, &base))
        (link_box(&target.title, &format!("{url}{start}")))
        @if target.player.is_some() {
            (embed_box(&target.title, &format!("{url}/embed{start}"), &notes_on_embedding(&link)))
        }
        p.row { a.button href=(target.page) { "Done" } a href="/links" { "All shared links" } }
    };
    Ok(Frame::titled("Your link").narrow(&call, content))
}

/// What somebody should know who puts the player of a link into a site.
fn notes_on_embedding(link: &v1::TokenInfo) -> Vec<String> {
    let mut notes = vec![
        "Anyone who visits that site can use the link and any chat open to guests.".to_owned(),
    ];
    if !link.frame_sites.is_empty() {
        notes.push(format!("The player can only be embedded on {}.", link.frame_sites.join(", ")));
    }
    if let Some(until) = link.expires_at_ms.and_then(|at_ms| date(at_ms, DAY)) {
        notes.push(format!(
            "It stops working on {until}. For a website, create a link that does not expire."
        ));
    }
    notes
}

pub(crate) async fn list(State(gateway): Shared, call: Call) -> Reply {
    let mut links = gateway.access.list_tokens(&call.caller).await?;
    links.retain(|link| link.kind() == TokenKind::Link);
    links.retain(|link| matches!(link.status(), TokenStatus::Valid | TokenStatus::Suspended));
    gateway.access.add_download_notices(&call.caller, &mut links).await;

    let content = html! {
        @if links.is_empty() {
            p { "Nothing is shared. Open a video or a folder, and choose Share." }
        }
        form method="post" { ul.lines { @for link in &links { (line_of(link)) } } }
    };
    Ok(Frame::titled("Shared links").narrow(&call, content))
}

fn line_of(link: &v1::TokenInfo) -> Html {
    let age = Duration::from_millis(wall_ms().saturating_sub(link.created_at_ms));
    let until = link.expires_at_ms.and_then(|at_ms| date(at_ms, DAY));
    html! {
        li {
            div {
                strong dir="auto" { (link.label) }
                p.muted {
                    @if !link.folder.is_empty() {
                        "Folder " (link.folder)
                    } @else if !link.playlist.is_empty() {
                        "Playlist"
                    } @else if !link.channel.is_empty() {
                        "Channel"
                    } @else {
                        "Video"
                    }
                    " · by " (link.account) ", " (ago_in_words(age))
                    @if let Some(until) = until {
                        " · until " (until)
                    } @else {
                        " · does not expire"
                    }
                    @if link.scopes == ["download"] { " · with downloads" }
                    @if link.with_location { " · with location" }
                    @if !link.frame_sites.is_empty() { " · in " (link.frame_sites.join(", ")) }
                    @if link.status() == TokenStatus::Suspended { " · suspended" }
                }
                @if !link.download_notice.is_empty() { p.muted.sentence { (link.download_notice) "." } }
            }
            button name="id" value=(link.id) aria-label={ "Revoke the link to " (link.label) } {
                "Revoke"
            }
        }
    }
}

pub(crate) async fn end(
    State(gateway): Shared,
    call: Call,
    Fields(EndedLink { id, confirmed }): Fields<EndedLink>,
) -> Reply {
    if !confirmed {
        let consequence = "anyone who has it can no longer watch. This cannot be undone";
        let question =
            Question { title: "Revoke this link?", consequence, yes: "Revoke", back: "/links" };
        return Ok(question.ask(&call, &[("id", id.as_str()), ("confirmed", "true")]));
    }

    let request = v1::RevokeTokenRequest { id, dry_run: false, ends_links: None };
    gateway.access.revoke_token(&call, &request).await?;
    Ok(Redirect::to("/links").into_response())
}
