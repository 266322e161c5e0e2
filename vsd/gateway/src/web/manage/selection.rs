//! Does one thing with all the videos that are ticked in a list.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect, Response},
};
use maud::html;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
    text::counted,
};
use vs_library::folder::FolderPath;
use vs_wire::v1::{self, Consistency, VideoStatus};
use vsd_base::{
    call::Call,
    http::problem::{Reply, invalid},
};
use vsd_core_state::{access::routes::Need, meta::table::Scope};
use vsd_library::videos::change::{Change, Edit};

use super::{dates, duplicates, edit::own_video, exposures, playlists, share};
use crate::{
    state::{Gateway, Shared},
    videos::ListParams,
    web::parts::{
        folder_field::folder_field,
        forms::{Fields, Question, buttons, hidden_fields},
        frame::Frame,
        other_folders,
        related::RelatedQuestion,
        urls::{DUPLICATES_PAGE, changed_folder_page, on_this_site},
    },
};

const TRASH_PAGE: &str = "/?tab=trash";

/// These lists have the latest clip first, so an album of them would play backwards.
const LISTS_BY_DATE: [&str; 3] = ["/browse/timeline", "/browse/period", "/browse/batch"];

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum Action {
    Watched,
    Unwatched,
    /// Asks for the playlist to add them to.
    Playlist,
    Move,
    Tag,
    Date,
    Share,
    Trash,
    Restore,
    Purge,
    /// Asks whether to purge what is in the trash now.
    Empty,
}

#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub(crate) struct Selection {
    action: Action,
    /// At most 1,000 ids.
    #[serde(default)]
    video: Vec<String>,
    /// For a mark: the name of a series, whose episodes are meant. A page asks whether they are.
    series: Option<String>,
    /// For a mark: it ends a position, so a page asks first.
    #[serde(default)]
    begun: bool,
    /// The folder, or tags with commas between them. A page asks for it if it is left out.
    value: Option<String>,
    #[serde(default)]
    confirmed: bool,
    /// The page to return to.
    #[serde(default)]
    back: String,
    /// Whether copies, parts and extras are meant too. Without it, a page asks before it trashes or opens them.
    with_related: Option<bool>,
}

pub(crate) async fn act(
    State(gateway): Shared,
    call: Call,
    Fields(mut selection): Fields<Selection>,
) -> Reply {
    selection.back = on_this_site(&selection.back).to_owned();
    if selection.action == Action::Empty {
        // The question carries the ids, so that nothing is purged that is trashed after it.
        let video = trashed_videos(&gateway, &call).await?;
        selection = Selection { action: Action::Purge, video, confirmed: false, ..selection };
    }
    if let Some(series) = selection.series.take() {
        return ask_about_series(&gateway, &call, &series, selection).await;
    }
    if !(1..=PAGE_ITEMS_MAX as usize).contains(&selection.video.len()) {
        let what = format!("select between 1 and {PAGE_ITEMS_MAX} videos");
        return Err(invalid(what).hint("go back and select the videos first").into());
    }

    if matches!(selection.action, Action::Watched | Action::Unwatched) {
        return mark(&gateway, &call, selection).await;
    }
    if matches!(selection.action, Action::Playlist | Action::Share)
        && LISTS_BY_DATE.iter().any(|list| selection.back.starts_with(list))
    {
        selection.video = gateway
            .library()
            .oldest_first(&call.caller, &selection.video)?
            .iter()
            .map(ToString::to_string)
            .collect();
    }
    if selection.action == Action::Playlist {
        return playlists::ask_about(&gateway, &call, &selection.video, &selection.back).await;
    }

    let own = changeable(&gateway, &call, &selection).await?;
    if own.len() < selection.video.len() {
        let others = counted(selection.video.len() - own.len(), "video");
        let question = Question {
            title: &format!("Continue with {}?", counted(own.len(), "video")),
            consequence: &format!("you cannot change {others} uploaded by someone else"),
            yes: "Continue",
            back: &selection.back,
        };
        return Ok(
            question.ask(&call, &Selection { video: own, confirmed: false, ..selection.clone() })
        );
    }
    Box::pin(change(&gateway, &call, &selection)).await
}

async fn trashed_videos(gateway: &Gateway, call: &Call) -> Result<Vec<String>, Failure> {
    let filter = "status=trashed".to_owned();
    let query = ListParams { filter, limit: PAGE_ITEMS_MAX, ..ListParams::default() }.to_query()?;
    let listed = gateway.library().list(&call.caller, &query, Consistency::Linearizable).await?;
    Ok(listed.items.into_iter().map(|video| video.id).collect())
}

/// One press of OK must not undo the marks of a whole series, so this asks first.
async fn ask_about_series(
    gateway: &Gateway,
    call: &Call,
    series: &str,
    selection: Selection,
) -> Reply {
    let (is_watched, state) = match selection.action {
        Action::Watched => (true, "watched"),
        Action::Unwatched => (false, "not watched"),
        _ => {
            return Err(
                invalid("a whole series can only be marked as watched or not watched").into()
            );
        }
    };

    let mut video = Vec::new();
    let mut offset = Some(0);
    while let Some(from) = offset
        && video.len() < PAGE_ITEMS_MAX as usize
    {
        let first_page = v1::BrowseRequest::of(v1::Shelf::Series, series, PAGE_ITEMS_MAX);
        let request = v1::BrowseRequest { offset: from, ..first_page };
        let listed = gateway.library().browse(&call.caller, request).await?;
        let others = listed.videos().filter(|episode| episode.watched != is_watched);
        video.extend(others.map(|episode| episode.id.clone()));
        offset = listed.next_offset(from);
    }
    video.truncate(PAGE_ITEMS_MAX as usize);
    if video.is_empty() {
        return Ok(Redirect::to(&selection.back).into_response());
    }

    let question = Question {
        title: &format!("Mark {} as {state}?", counted(video.len(), "episode")),
        consequence: &format!("this clears your progress in {series}"),
        yes: "Mark them",
        back: &selection.back,
    };
    Ok(question.ask(call, &Selection { video, ..selection.clone() }))
}

async fn mark(gateway: &Gateway, call: &Call, selection: Selection) -> Reply {
    if selection.begun {
        let question = Question {
            title: "Change watched status?",
            consequence: "this clears your playback position",
            yes: "Change it",
            back: &selection.back,
        };
        return Ok(question.ask(call, &Selection { begun: false, ..selection.clone() }));
    }

    let watched = Some(selection.action == Action::Watched);
    for video in selection.video {
        let request = v1::SetPositionRequest { video, watched, ..Default::default() };
        gateway.library().set_position(&call.caller, request).await?;
    }
    Ok(Redirect::to(&selection.back).into_response())
}

/// Returns the selected videos that the caller may change, or fails if there are none. All are
/// checked up front, so that an invalid one does not leave the work half done.
async fn changeable(
    gateway: &Gateway,
    call: &Call,
    selection: &Selection,
) -> Result<Vec<String>, Failure> {
    call.caller.require(Need::Scope(Scope::Upload))?;
    let mut own = Vec::new();
    let mut refusal = None;

    for id in &selection.video {
        match check_one(gateway, call, id, selection.action).await {
            Ok(()) => own.push(id.clone()),
            Err(failure) if failure.code == ErrorCode::Denied => refusal = Some(failure),
            Err(failure) => return Err(failure),
        }
    }
    match refusal {
        Some(refusal) if own.is_empty() => Err(refusal),
        _ => Ok(own),
    }
}

async fn check_one(
    gateway: &Gateway,
    call: &Call,
    id: &str,
    action: Action,
) -> Result<(), Failure> {
    let video = own_video(gateway, call, id).await?;
    if action != Action::Purge {
        return Ok(());
    }

    if video.status() != VideoStatus::Trashed {
        let what = format!("“{}” is no longer in the trash", video.title);
        return Err(Failure::new(ErrorCode::Conflict, what).because("nothing was deleted"));
    }
    // An editor may change more videos than it may purge.
    gateway.library().change(call, id, Change::Purge, true).await.map(drop)
}

async fn change(gateway: &Gateway, call: &Call, selection: &Selection) -> Reply {
    if selection.action == Action::Trash && !selection.confirmed && selection.with_related.is_none()
    {
        let confirmed = &Selection { confirmed: true, ..selection.clone() };
        if let Some(question) =
            other_folders::ask(gateway, call, &selection.video, &selection.back, confirmed).await?
        {
            return Ok(question);
        }
    }
    if selection.action == Action::Trash
        && selection.back.starts_with(DUPLICATES_PAGE)
        && let [id] = selection.video.as_slice()
    {
        return trash_copy(gateway, call, id, &selection.back).await;
    }
    if selection.action == Action::Trash
        && let Some(question) =
            ask_about_related(gateway, call, selection, "Move to the trash", None).await?
    {
        return Ok(question);
    }

    let back = selection.back.as_str();
    let (change, next_page) = match (selection.action, &selection.value) {
        (Action::Date, _) => return Ok(dates::ask_about(call, &selection.video, back)),
        (Action::Share, _) => return share::ask_about(gateway, call, &selection.video).await,
        (Action::Move | Action::Tag, None) => return ask_for_value(gateway, call, selection).await,
        (Action::Move, Some(folder)) => {
            return move_to(gateway, call, selection, folder.trim()).await;
        }
        (Action::Purge, _) if !selection.confirmed => {
            let title = &format!("Permanently delete {}?", counted(selection.video.len(), "video"));
            let question =
                Question { title, consequence: "this cannot be undone", yes: "Delete", back };
            return Ok(question.ask(call, &Selection { confirmed: true, ..selection.clone() }));
        }

        (Action::Tag, Some(tags)) => (adding(tags), back),
        // A list may be gone with its last video, and the trash has the way back.
        (Action::Trash, _) => (Change::trash(selection.with_related == Some(true)), TRASH_PAGE),
        (Action::Restore, _) => (Change::restore(selection.with_related != Some(false)), back),
        (Action::Purge, _) => (Change::Purge, back),
        (Action::Watched | Action::Unwatched | Action::Playlist | Action::Empty, _) => {
            unreachable!("`act` does these")
        }
    };

    call.audit(format!("{:?} {}", selection.action, selection.video.join(",")).to_lowercase());
    for id in &selection.video {
        gateway.library().change(call, id, change.clone(), false).await?;
    }
    if selection.action == Action::Trash {
        return exposures::show_or_return(
            gateway,
            call,
            &selection.video,
            exposures::TRASHED,
            next_page,
        )
        .await;
    }
    Ok(Redirect::to(next_page).into_response())
}

/// Trashes one video of the Duplicates page. Its copies are meant to stay, so nothing offers to
/// trash them too.
async fn trash_copy(gateway: &Gateway, call: &Call, id: &str, back: &str) -> Reply {
    call.audit(format!("trash {id}"));
    let video = gateway.library().change(call, id, Change::Trash, false).await?;
    Ok(duplicates::confirm_trashed(call, &video, back))
}

fn adding(tags: &str) -> Change {
    let tags = tags.split(',').map(str::trim).filter(|tag| !tag.is_empty()).map(vs_wire::parse_tag);
    let set_tags = tags.map(|tag| (tag.key, tag.value)).collect();
    Change::Edit(Box::new(Edit { set_tags, ..Edit::default() }))
}

async fn ask_for_value(gateway: &Gateway, call: &Call, selection: &Selection) -> Reply {
    let (verb, field) = if selection.action == Action::Move {
        ("Move", folder_field(gateway, call, "value", "").await?)
    } else {
        (
            "Tag",
            html! { label { "Tags" input name="value" placeholder="holiday, grandma" required; } },
        )
    };

    let title = format!("{verb} {}", counted(selection.video.len(), "video"));
    let content = html! {
        form.fields method="post" {
            (hidden_fields(selection)) (field) (buttons(verb, &selection.back))
        }
    };
    Ok(Frame::titled(&title).narrow(call, content))
}

async fn move_to(gateway: &Gateway, call: &Call, selection: &Selection, folder: &str) -> Reply {
    let request = v1::MoveVideosRequest {
        videos: selection.video.clone(),
        folder: folder.to_owned(),
        may_widen: selection.confirmed,
        dry_run: false,
        with_related: selection.with_related != Some(false),
    };
    match gateway.library().move_videos(call, request).await {
        Ok(moved) => {
            let ids = Vec::from_iter(moved.videos.into_iter().map(|video| video.id));
            let back = changed_folder_page(FolderPath::of_tag(folder).as_str());
            exposures::show_or_return(gateway, call, &ids, "", &back).await
        }
        Err(refusal) if refusal.code == ErrorCode::NotConfirmed => {
            let confirmed = Selection { confirmed: true, ..selection.clone() };
            let plain = Question::about_move(&refusal, &selection.back);
            let with_list =
                ask_about_related(gateway, call, &confirmed, plain.title, Some(plain.consequence))
                    .await?;
            Ok(with_list.unwrap_or_else(|| plain.ask(call, &confirmed)))
        }
        Err(failure) => Err(failure.into()),
    }
}

/// Returns the page that lists related videos, unless there are none or it was answered.
async fn ask_about_related(
    gateway: &Gateway,
    call: &Call,
    selection: &Selection,
    title: &str,
    consequence: Option<&str>,
) -> Result<Option<Response>, Failure> {
    if selection.with_related.is_some() {
        return Ok(None);
    }

    let related = &gateway.library().list_related(&call.caller, &selection.video).await?;
    let question = RelatedQuestion {
        title,
        consequence,
        chosen: selection.video.len(),
        related,
        back: &selection.back,
    };
    Ok((!related.is_empty()).then(|| question.ask(call, selection)))
}
