//! The page that edits one playlist, and all forms that change one.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PLAYLIST_NAME_CHARS_MAX,
    unit::format_length,
};
use vs_wire::v1::{self, PlaylistKind, Shelf, change_playlist_request::Change, edit_playlist};
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{InPath, Params},
    },
};
use vsd_core_state::meta::table::{Scope, groups::GROUP_PREFIX};

use super::audience::{Audience, audience_fields};
use crate::{
    state::{Gateway, Shared},
    web::parts::{
        cards::more_button,
        errors::form_again,
        forms::{Fields, Question, buttons},
        frame::Frame,
        shown::{EditForm, Setting},
        urls::{self, on_this_site},
    },
};

const PAGE_LINES: u32 = 100;

/// The query string of the page.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct EditPlaylistParams {
    /// How many videos to skip.
    from: u64,
}

#[derive(Clone, Copy, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum Action {
    Add,
    Remove,
    Move,
    Save,
    Delete,
}

#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub(crate) struct PlaylistForm {
    action: Action,
    /// At most 1,000 ids.
    #[serde(default)]
    video: Vec<String>,
    /// Where a move puts them, from 1.
    position: Option<u64>,
    name: Option<String>,
    audience: Option<Audience>,
    #[serde(default)]
    viewer: Vec<String>,
    /// Whether the form has the boxes for `contributor`.
    #[serde(default)]
    with_contributors: bool,
    #[serde(default)]
    contributor: Vec<String>,
    #[serde(default)]
    confirmed: bool,
    /// The page to return to; that of the playlist by default.
    #[serde(default)]
    back: String,
    /// Hashes of the values that the page has shown.
    #[serde(default)]
    shown: String,
}

impl EditForm for PlaylistForm {
    const SETTINGS: &[Setting] = &[
        ("the name", &["name"]),
        ("the viewers", &["audience", "viewer"]),
        ("the contributors", &["contributor"]),
    ];

    fn shown(&self) -> &str {
        &self.shown
    }
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(EditPlaylistParams { from }): Params<EditPlaylistParams>,
) -> Reply {
    let request = v1::BrowseRequest {
        offset: from,
        ..v1::BrowseRequest::of(Shelf::Playlist, &name, PAGE_LINES)
    };
    let listed = gateway.library().browse(&call.caller, request).await?;
    let Some(playlist) = listed.playlist.as_ref().filter(|playlist| playlist.may_change) else {
        return Err(Failure::new(
            ErrorCode::Denied,
            "only the owner or an operator can change a playlist",
        )
        .into());
    };

    let path = urls::playlist_page(&call, &playlist.id);
    let url = |from: u64| format!("{path}/edit?from={from}");
    let details =
        details_form(&gateway, &call, playlist, &PlaylistForm::of(playlist), &path).await?;
    let content = html! {
        ol.lines.order {
            @for (position, video) in (from + 1..).zip(listed.videos()) {
                (line(video, position, playlist.videos, &path, &url(from)))
            }
        }
        (more_button(listed.next_offset(from).map(url)))
        (details)
    };
    Ok(Frame::titled(&format!("Edit “{}”", playlist.name)).narrow(&call, content))
}

fn line(video: &v1::Video, position: u64, count: u64, action: &str, back: &str) -> Html {
    let fields = html! {
        input type="hidden" name="video" value=(video.id);
        input type="hidden" name="back" value={ (back) "#line-" (position.saturating_sub(2)) };
    };

    html! {
        li id={ "line-" (position) } {
            div { strong dir="auto" { (position) ". " (video.title) } p.muted { (format_length(video.duration_ms)) } }
            .row {
                form.row method="post" action=(action) {
                    (fields)
                    input type="hidden" name="action" value="move";
                    button name="position" value=(position - 1) disabled[position == 1]
                        aria-label={ "Move up " (video.title) } { "↑" }
                    button name="position" value=(position + 1) disabled[position == count]
                        aria-label={ "Move down " (video.title) } { "↓" }
                }
                form method="post" action=(action) {
                    (fields)
                    button name="action" value="remove" aria-label={ "Remove " (video.title) } { "Remove" }
                }
            }
        }
    }
}

/// The name and the viewers of a playlist. A personal one has neither.
async fn details_form(
    gateway: &Gateway,
    call: &Call,
    playlist: &v1::Playlist,
    form: &PlaylistForm,
    path: &str,
) -> Result<Html, Failure> {
    if playlist.kind() != PlaylistKind::Named {
        return Ok(html! { p { a.button href=(path) { "Done" } } });
    }

    // Only those who upload are told which accounts there are.

    let viewers = if call.caller.has(Scope::Upload) {
        audience_fields(gateway, call, form.audience, &form.viewer).await?
    } else {
        let choices = [
            ("everyone", Audience::Everyone, "Everyone with an account"),
            ("chosen", Audience::Chosen, "Private"),
        ];
        html! {
            @for name in &form.viewer { input type="hidden" name="viewer" value=(name); }
            fieldset {
                legend { "Who can see it" }
                @for (value, choice, label) in choices {
                    label.row { input type="radio" name="audience" value=(value) checked[form.audience == Some(choice)]; (label) }
                }
            }
        }
    };

    let contributors = contributor_fields(gateway, call, playlist, &form.contributor).await?;
    Ok(html! {
        form.fields method="post" action=(path) {
            input type="hidden" name="action" value="save";
            (form.shown_field())
            label { "Name" input name="name" value=[&form.name] required maxlength=(PLAYLIST_NAME_CHARS_MAX); }
            (viewers)
            (contributors)
            (buttons("Save", path))
        }
        form method="post" action=(path) { p { button name="action" value="delete" { "Delete the playlist" } } }
    })
}

async fn contributor_fields(
    gateway: &Gateway,
    call: &Call,
    playlist: &v1::Playlist,
    ticked: &[String],
) -> Result<Html, Failure> {
    if call.caller.account().is_none() || !call.caller.has(Scope::Upload) {
        return Ok(Html::default());
    }

    let groups = gateway
        .access
        .list_groups(&call.caller)
        .await?
        .into_iter()
        .map(|group| format!("{GROUP_PREFIX}{}", group.name));
    let accounts = gateway.access.list_accounts().await?.into_iter().map(|account| account.name);
    Ok(html! {
        details open[!ticked.is_empty()] {
            summary { "Let others add to it" }
            input type="hidden" name="with_contributors" value="true";
            @for name in groups.chain(accounts).filter(|name| *name != playlist.owner) {
                label.row {
                    input type="checkbox" name="contributor" value=(name) checked[ticked.contains(&name)];
                    (name.replace(GROUP_PREFIX, "Group ")) " can add"
                }
            }
        }
    })
}

pub(crate) async fn change(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<PlaylistForm>,
) -> Reply {
    let back = match form.back.as_str() {
        "" => urls::playlist_page(
            &call,
            &gateway.library().playlist(&call.caller, &name).await?.described.id,
        ),
        back => on_this_site(back).to_owned(),
    };
    let confirmed = PlaylistForm { confirmed: true, ..form.clone() };
    if matches!(form.action, Action::Delete) && !form.confirmed {
        let consequence = "its links are revoked, but its videos stay in the library";
        return Ok(Question {
            title: "Delete this playlist?",
            consequence,
            yes: "Delete",
            back: &back,
        }
        .ask(&call, &confirmed));
    }

    if matches!(form.action, Action::Save) {
        return Box::pin(save(&gateway, &call, &name, form, &back)).await;
    }

    let next_page = if matches!(form.action, Action::Delete) { "/playlist" } else { &back };
    match gateway
        .library()
        .change_playlist(&call, v1::ChangePlaylistRequest::of(&name, form.into_change()))
        .await
    {
        Ok(_) => Ok(Redirect::to(next_page).into_response()),
        Err(refusal) if refusal.code == ErrorCode::NotConfirmed => {
            Ok(Question::about_move(&refusal, &back).ask(&call, &confirmed))
        }
        Err(failure) => Err(failure.into()),
    }
}

async fn save(gateway: &Gateway, call: &Call, name: &str, form: PlaylistForm, back: &str) -> Reply {
    let playlist = gateway.library().playlist(&call.caller, name).await?.described;
    let current = PlaylistForm::of(&playlist);
    let saved = async {
        form.check_is_current(&current)?;
        let request = v1::ChangePlaylistRequest::of(name, form.clone().into_change());
        gateway.library().change_playlist(call, request).await
    };
    let failure = match saved.await {
        Ok(_) => return Ok(Redirect::to(back).into_response()),
        Err(failure) if !playlist.may_change => return Err(failure.into()),
        Err(failure) => failure,
    };

    let path = urls::playlist_page(call, &playlist.id);
    let details = details_form(gateway, call, &playlist, &form.rebased_on(&current), &path).await?;
    let title = format!("Edit “{}”", playlist.name);
    Ok(form_again(failure, |note| Frame::titled(&title).narrow(call, html! { (note) (details) })))
}

impl PlaylistForm {
    /// The form that saves a playlist as it is.
    fn of(playlist: &v1::Playlist) -> Self {
        let (audience, viewer) = Audience::of(playlist.viewers.clone());
        let form = Self {
            action: Action::Save,
            video: Vec::new(),
            position: None,
            name: Some(playlist.name.clone()),
            audience: Some(audience),
            viewer,
            with_contributors: true,
            contributor: playlist.contributors.clone(),
            confirmed: false,
            back: String::new(),
            shown: String::new(),
        };
        Self { shown: form.hashes(), ..form }
    }

    fn into_change(self) -> Change {
        let Self { action, video: videos, position, name, audience, viewer, confirmed, .. } = self;
        let place = |videos| v1::PlaceVideos {
            videos,
            position: position.unwrap_or(0),
            may_widen: confirmed,
            ..Default::default()
        };
        let audience_of = |chosen: Audience| {
            chosen
                .viewers(&viewer)
                .map_or(edit_playlist::Audience::Everyone(true), edit_playlist::Audience::Viewers)
        };

        match action {
            Action::Add => Change::Add(place(videos)),
            Action::Move => Change::Move(place(videos)),
            Action::Remove => Change::Remove(v1::RemoveVideos { videos }),
            Action::Save => Change::Edit(v1::EditPlaylist {
                name,
                audience: audience.map(audience_of),
                contributors: self
                    .with_contributors
                    .then_some(v1::Viewers { names: self.contributor }),
            }),
            Action::Delete => Change::Delete(v1::DeletePlaylist {}),
        }
    }
}
