//! The page that edits one video.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect, Response},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    manifest::{POSTER_TRACK, TrackKind, picture_role},
    media::details::TrackFlag,
    media::menu::labels,
    text::counted,
};
use vs_library::artwork::Artwork;
use vs_wire::v1::{self, Consistency};
use vsd_access::video_edit::NewViewers;
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::InPath},
};
use vsd_core_state::meta::table::groups::GROUP_PREFIX;

use super::{
    audience::{Audience, audience_fields},
    edit_form::{VideoForm, fact_fields},
    kept_files,
    view_chart::view_chart,
};
use crate::{
    state::{Gateway, Shared},
    web::parts::{
        errors::form_again,
        folder_field::folder_field,
        forms::{Fields, Question, buttons, hidden_fields},
        frame::Frame,
        related::{RelatedQuestion, related_list},
        seen_by,
        shown::EditForm,
        urls,
    },
};

#[derive(Deserialize, JsonSchema)]
pub(crate) struct TrackForm {
    track: String,
    #[serde(default)]
    confirmed: bool,
}

/// The video, if the caller may change it.
pub(super) async fn own_video(
    gateway: &Gateway,
    call: &Call,
    name: &str,
) -> Result<v1::Video, Failure> {
    let detail = gateway.library().detail(&call.caller, name, Consistency::Linearizable).await?;
    let video = detail.video.unwrap_or_default();
    if !gateway.library().local().may_change(&call.caller, video.video_id()?) {
        let what = format!("“{}” was uploaded by somebody else", video.title);
        return Err(Failure::new(ErrorCode::Denied, what)
            .hint("you can change and share only your own videos"));
    }
    Ok(video)
}

pub(crate) async fn page(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let video = own_video(&gateway, &call, &name).await?;
    let forms = forms(&gateway, &call, &video, &VideoForm::of(&video)).await?;
    Ok(show(&call, forms))
}

pub(crate) async fn save(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<VideoForm>,
) -> Reply {
    let video = own_video(&gateway, &call, &name).await?;
    let back = urls::watch_page(&call, &video.id);

    if let Err(conflict) = check_is_current(&form, &video) {
        return Box::pin(show_again(&gateway, &call, &video, &form, conflict)).await;
    }
    if let Some(shortfall) = Box::pin(find_shortfall(&gateway, &call, &video, &form)).await {
        return Ok(ask_about_shortfall(&call, shortfall, form, &back));
    }
    if form.with_related.is_none() && Box::pin(would_widen(&gateway, &call, &video, &form)).await {
        let related =
            &gateway.library().list_related(&call.caller, std::slice::from_ref(&video.id)).await?;
        if !related.is_empty() {
            let consequence = related
                .iter()
                .any(|video| video.is_narrower)
                .then_some("videos that are more restricted will stay restricted");
            return Ok(RelatedQuestion {
                title: "Show it to more people",
                consequence,
                chosen: 1,
                related,
                back: &back,
            }
            .ask(&call, &form));
        }
    }

    let Err(failure) = Box::pin(apply(&gateway, &call, &video, &form)).await else {
        return Ok(Redirect::to(&page_after(&gateway, &call, &video, &form).await?).into_response());
    };

    // The next attempt starts from the video as it is now.
    let video = own_video(&gateway, &call, &video.id).await?;
    if failure.code == ErrorCode::NotConfirmed {
        return Ok(Question::about_move(&failure, &back)
            .ask(&call, &VideoForm { confirmed: true, ..rebased(&form, &video) }));
    }
    Box::pin(show_again(&gateway, &call, &video, &form, failure)).await
}

/// A script may send only the revision that it has seen, which does not tell what has changed.
fn check_is_current(form: &VideoForm, video: &v1::Video) -> Result<(), Failure> {
    form.check_is_current(&VideoForm::of(video))?;
    if form.revision != video.revision {
        return Err(Failure::new(
            ErrorCode::Conflict,
            "someone else changed this video while you were editing",
        )
        .hint("check the form and save again, or cancel"));
    }
    Ok(())
}

fn rebased(form: &VideoForm, video: &v1::Video) -> VideoForm {
    VideoForm { revision: video.revision, ..form.rebased_on(&VideoForm::of(video)) }
}

async fn show_again(
    gateway: &Gateway,
    call: &Call,
    video: &v1::Video,
    form: &VideoForm,
    failure: Failure,
) -> Reply {
    let forms = forms(gateway, call, video, &rebased(form, video)).await?;
    Ok(form_again(failure, |note| show(call, html! { (note) (forms) })))
}

async fn apply(
    gateway: &Gateway,
    call: &Call,
    video: &v1::Video,
    form: &VideoForm,
) -> Result<(), Failure> {
    let before = VideoForm::of(video);
    let edit = form.changes_to(&before)?;
    gateway
        .access
        .edit_film(
            call,
            video.video_id()?,
            edit,
            form.new_viewers(&before),
            form.with_related != Some(false),
        )
        .await
}

/// Whether the form lets somebody new see the video. An invalid form is refused later, with its fields.
async fn would_widen(gateway: &Gateway, call: &Call, video: &v1::Video, form: &VideoForm) -> bool {
    let before = VideoForm::of(video);
    let (Ok(id), Ok(edit)) = (video.video_id(), form.changes_to(&before)) else { return false };
    gateway
        .access
        .would_widen(&call.caller, id, &edit, form.new_viewers(&before).as_ref())
        .await
        .unwrap_or(true)
}

/// Where a saved form leads: to the video, or first to the ways that a change of its audience has left open.
async fn page_after(
    gateway: &Gateway,
    call: &Call,
    video: &v1::Video,
    form: &VideoForm,
) -> Result<String, Failure> {
    // An editor may have shut itself out.
    if gateway.library().find(&call.caller, &video.id).await.is_err() {
        return Ok("/".to_owned());
    }

    let before = VideoForm::of(video);
    let changes_audience = form.new_viewers(&before).is_some() || form.folder != before.folder;
    if changes_audience
        && (gateway.count_exposures(&call.caller, video.video_id()?).await? > 0
            || count_stopped_links(gateway, call, video).await? > 0)
    {
        return Ok(urls::exposures_page(&video.id));
    }
    Ok(urls::watch_page(call, &video.id))
}

async fn count_stopped_links(
    gateway: &Gateway,
    call: &Call,
    video: &v1::Video,
) -> Result<usize, Failure> {
    let asked = v1::StoppedLinksRequest { videos: vec![video.id.clone()], folder: None };
    Ok(gateway.access.stopped_links(&call.caller, &asked).await?.len())
}

/// What keeps the viewers of the form from the video. An invalid form is refused later, with its
/// fields.
async fn find_shortfall(
    gateway: &Gateway,
    call: &Call,
    video: &v1::Video,
    form: &VideoForm,
) -> Option<v1::Shortfall> {
    if form.anyway {
        return None;
    }
    let viewers = form.new_viewers(&VideoForm::of(video))?;
    let request = v1::SetViewersRequest {
        video: video.id.clone(),
        private: matches!(viewers, NewViewers::Chosen(_)),
        viewers: form.viewer.clone(),
        move_to: Some(form.folder.trim().to_owned()),
        dry_run: true,
        with_related: false,
    };
    gateway.access.set_viewers(call, request).await.ok()?.shortfall
}

/// The page that says so, and offers the move that would let them in.
fn ask_about_shortfall(
    call: &Call,
    shortfall: v1::Shortfall,
    form: VideoForm,
    back: &str,
) -> Response {
    let (audience, viewer) = Audience::of(shortfall.viewers);
    let offer = shortfall.move_to.map(|folder| {
        let place = if folder.is_empty() {
            "out of all folders".to_owned()
        } else {
            format!("to {folder}")
        };
        let people = match audience {
            Audience::Chosen => viewer.join(", ").replace(GROUP_PREFIX, "the group "),
            Audience::Everyone => "everyone".to_owned(),
        };
        let audience = Some(audience);
        let moved = VideoForm { folder, audience, viewer, confirmed: true, ..form.clone() };
        html! {
            form.fields method="post" {
                p { "To apply this, move the video " (place) ". It will then be visible to " (people) "." }
                (hidden_fields(&moved))
                .row { button.primary { "Move it" } }
            }
        }
    });

    let content = html! {
        p { "“" bdi { (form.title) } "” has not been changed: " (shortfall.what) "." }
        (offer.unwrap_or_default())
        form.row method="post" {
            (hidden_fields(&VideoForm { anyway: true, ..form }))
            button { "Save anyway" }
            a.button href=(back) { "Cancel" }
        }
    };
    Frame::titled("Cannot apply this change").narrow(call, content)
}

pub(crate) async fn remove_track(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(TrackForm { track, confirmed }): Fields<TrackForm>,
) -> Reply {
    let video = own_video(&gateway, &call, &name).await?.id;
    let back = &format!("/edit/{video}#files");
    if !confirmed {
        let title = match Artwork::of_track(&track) {
            Some(_) => "Remove this image?",
            None if picture_role(&track) == POSTER_TRACK => "Remove the poster?",
            None => "Remove these subtitles?",
        };
        let consequence = "you will need the original file to add it again";
        let question = Question { title, consequence, yes: "Remove", back };
        return Ok(question.ask(&call, &[("track", track.as_str()), ("confirmed", "true")]));
    }

    gateway
        .library()
        .remove_track(&call, v1::RemoveTrackRequest { video, track, dry_run: false })
        .await?;
    Ok(Redirect::to(back).into_response())
}

pub(crate) async fn unhide_track(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<TrackForm>,
) -> Reply {
    let video = own_video(&gateway, &call, &name).await?.id;
    let back = format!("/edit/{video}#files");
    let request = v1::AddTrackRequest { video, unhide: form.track, ..Default::default() };
    gateway.library().add_track(&call, request).await?;
    Ok(Redirect::to(&back).into_response())
}

fn show(call: &Call, content: Html) -> Response {
    Frame::titled("Edit video").narrow(call, content)
}

async fn forms(
    gateway: &Gateway,
    call: &Call,
    video: &v1::Video,
    form: &VideoForm,
) -> Result<Html, Failure> {
    let id = video.video_id()?;
    let folder = folder_field(gateway, call, "folder", &form.folder).await?;
    let audience = audience_fields(gateway, call, form.audience, &form.viewer).await?;
    let is_limited_by_folder =
        video.private && VideoForm::of(video).audience == Some(Audience::Everyone);
    let seen_by = seen_by::audience(gateway.library().audience(&call.caller, id)?.as_ref());
    let back = urls::watch_page(call, &video.id);
    let related =
        gateway.library().list_related(&call.caller, std::slice::from_ref(&video.id)).await?;
    let exposed = gateway.count_exposures(&call.caller, id).await?;
    let stopped = count_stopped_links(gateway, call, video).await?;
    let kept = gateway.library().detail(&call.caller, &video.id, Consistency::Stale).await?.files;
    let history = gateway.library().view_history(&call.caller, id)?;

    Ok(html! {
        form.fields method="post" data-guarded {
            input type="hidden" name="revision" value=(form.revision);
            (form.shown_field())
            label { "Title" input name="title" value=(form.title) required; }
            // Browsers drop the first line break of a text area.
            label { "Description" textarea name="description" rows="3" { "\n" (form.description) } }
            label { "Tags, one per line" textarea name="tags" rows="2" { (form.tags) } }
            (folder)
            (fact_fields(form, video))
            (audience)
            @if is_limited_by_folder { p.muted { "Its folder is private, so the folder's restrictions also apply." } }
            (seen_by)
            @if exposed > 0 {
                p.note {
                    "Others can still watch it in "
                    a href=(urls::exposures_page(&video.id)) { (counted(exposed, "way")) } "."
                }
            }
            @if stopped > 0 {
                p.muted {
                    a href=(urls::exposures_page(&video.id)) { (counted(stopped, "earlier link")) } " stopped playing it."
                }
            }
            @if !related.is_empty() {
                details {
                    summary { "Folder and viewer changes also apply to " (counted(related.len(), "related video")) }
                    (related_list(&related))
                    label.row {
                        input type="checkbox" name="with_related" value="false" checked[form.with_related == Some(false)];
                        "Change only " bdi { (video.file_name) }
                    }
                }
            }
            (buttons("Save", &back))
        }
        (files(gateway, call, id)?)
        (kept_files::list(&video.id, &kept))
        @if let Some(history) = &history { (view_chart(history)) }
        h2 { "Trash" }
        form method="post" action=(back) {
            button name="action" value="trash" { "Move to the trash" }
        }
    })
}

fn picture_label(track: &str) -> &'static str {
    match Artwork::of_track(track) {
        None => "Poster",
        Some(Artwork::Backdrop) => "Backdrop",
        Some(Artwork::Thumb) => "Still",
        Some(Artwork::SeriesPoster) => "Series poster",
        Some(Artwork::SeasonPoster) => "Season poster",
        Some(Artwork::SeriesBackdrop) => "Series backdrop",
    }
}

fn files(gateway: &Gateway, call: &Call, id: VideoId) -> Result<Html, Failure> {
    let tracks = gateway
        .library()
        .local()
        .find_playable(&call.caller, id)?
        .with_hidden_tracks()?
        .asset
        .tracks;
    let of_kind = |kind| tracks.iter().filter(move |track| track.kind == kind);
    let posters =
        of_kind(TrackKind::Poster).map(|track| (track, picture_label(&track.name).to_owned()));
    let subtitles = of_kind(TrackKind::Subtitle).zip(labels(of_kind(TrackKind::Subtitle)));

    Ok(html! {
        h2 #files { "Poster and subtitles" }
        img.preview src=(urls::thumbnail(call, &id.to_string())) alt="";
        form method="post" action={ "/edit/" (id) "/remove" } { ul.lines {
            @for (track, label) in posters.chain(subtitles) {
                li {
                    span { (label) }
                    @if track.has_flag(TrackFlag::Hidden) {
                        span.muted { "Hidden, since it may describe removed content" }
                        button name="track" value=(track.name) formaction={ "/edit/" (id) "/unhide" } { "Show again" }
                    }
                    button name="track" value=(track.name) aria-label={ "Remove " (label) } {
                        "Remove"
                    }
                }
            }
        } }
        form.fields method="post" action={ "/videos/" (id) "/tracks" } enctype="multipart/form-data" {
            label {
                "Image or subtitle files"
                input type="file" name="files" multiple required;
            }
            p.muted {
                "The subtitle language is taken from the file name, as in holiday.de.srt."
                @if tracks.iter().any(|track| track.is_picture(POSTER_TRACK)) {
                    " To change the poster, remove it first."
                }
            }
            .row { button { "Add" } }
        }
    })
}
