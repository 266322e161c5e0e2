//! The page that sets the two marks of a clip, and cuts it.

use std::time::Duration;

use axum::{extract::State, response::Response};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::TITLE_CHARS_MAX,
    unit::{format_position, millis, parse_position},
};
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::InPath,
    },
};
use vsd_core_state::meta::table::SettingName;

use super::{edit::own_video, exposures};
use crate::{
    state::{Gateway, Shared},
    web::{
        parts::{
            assets::asset_url,
            errors::form_again,
            forms::{Fields, Question, buttons},
            frame::Frame,
            urls,
            words::span,
        },
        watch::screen::{PlayerContext, Screen},
    },
};

#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default)]
pub(crate) struct TrimForm {
    /// A position such as `1:30`. Empty stands for the start.
    from: String,
    /// Empty stands for the end.
    to: String,
    /// The clip takes the place of the video's content.
    replace: bool,
    /// The clip's title, if it becomes a new video.
    title: String,
    /// The revision of the video that the marks were set in.
    revision: u64,
    /// A UUID that the question has drawn. Without it, the question is asked.
    confirmed: String,
    /// The question has said what the trimmed video loses of the original.
    accept_loss: bool,
}

impl TrimForm {
    fn request(&self, video: &str) -> Result<v1::MakeClipRequest, Failure> {
        let position_ms = |text: &str| match text.trim() {
            "" => Ok(None),
            text => parse_position(text).map(|at| Some(millis(at))).map_err(invalid),
        };
        Ok(v1::MakeClipRequest {
            video: video.to_owned(),
            from_ms: position_ms(&self.from)?.unwrap_or(0),
            to_ms: position_ms(&self.to)?,
            title: if self.replace { String::new() } else { self.title.clone() },
            replace: self.replace,
            upload: self.confirmed.clone(),
            if_revision: self.revision,
            dry_run: self.confirmed.is_empty(),
            accept_loss: self.accept_loss,
        })
    }
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<TrimForm>,
) -> Reply {
    let screen = own_screen(&gateway, &call, &name).await?;
    let has_other_content = form.revision != 0 && form.revision != screen.video.revision;
    let form = if has_other_content { TrimForm::default() } else { form };
    Ok(show(&call, &screen, &form, Html::default()))
}

pub(crate) async fn cut(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<TrimForm>,
) -> Reply {
    let clip = async { gateway.clipper().clone().make_clip(&call, form.request(&name)?).await };
    match clip.await {
        Ok(plan) if form.confirmed.is_empty() => ask(&gateway, &call, &plan, form),
        Ok(clip) => {
            let id = clip.video.unwrap_or_default().id;
            let uncut = Vec::from_iter(Some(clip.uncut).filter(|id| !id.is_empty()));
            exposures::show_or_return(
                &gateway,
                &call,
                &uncut,
                exposures::TRIMMED,
                &urls::watch_page(&call, &id),
            )
            .await
        }
        // The same marks must not be offered again for a video that they may have trimmed already.
        Err(failure) if failure.code == ErrorCode::Conflict => Err(failure.into()),
        Err(failure) => {
            let screen = own_screen(&gateway, &call, &name).await?;
            Ok(form_again(failure, |note| show(&call, &screen, &form, note)))
        }
    }
}

async fn own_screen(gateway: &Gateway, call: &Call, name: &str) -> Result<Screen, Failure> {
    let video = own_video(gateway, call, name).await?;
    Screen::of(gateway, call, video.video_id()?.into(), PlayerContext::Trimming).await
}

fn show(call: &Call, screen: &Screen, form: &TrimForm, note: Html) -> Response {
    let video = &screen.video;
    let title = format!("Trim “{}”", video.title);
    let content = html! {
        article.film {
            (screen.markup)
            h1 dir="auto" { (title) }
            (note)
            form #marks.fields method="post" action={ "/trim/" (video.id) } {
                input type="hidden" name="revision" value=(video.revision);
                .times {
                    (mark("from", "Keep from", &form.from, "0:00", "Start here"))
                    (mark("to", "Until", &form.to, &format_position(video.duration_ms), "End here"))
                }
                label.row {
                    input type="radio" name="replace" value="false" checked[!form.replace];
                    "Create a new video and leave this one unchanged"
                }
                label #clip-title {
                    "Title of the new video"
                    input name="title" value=(form.title) maxlength=(TITLE_CHARS_MAX) placeholder="Optional";
                }
                label.row {
                    input type="radio" name="replace" value="true" checked[form.replace];
                    "Trim this video. It keeps its links, and the uncut video goes to the trash"
                }
                (buttons("Continue", &urls::watch_page(call, &video.id)))
            }
        }
    };

    let head = html! { script type="module" src=(asset_url("player/marks.js")) {} };
    Frame { head, ..screen.frame(&title) }.around(call, content)
}

/// A field for a position, and the button that `assets/player/marks.js` fills it with.
fn mark(name: &str, label: &str, value: &str, placeholder: &str, button: &str) -> Html {
    html! {
        label { (label) input name=(name) value=(value) placeholder=(placeholder) autocomplete="off"; }
        button type="button" data-mark=(name) hidden { (button) }
    }
}

/// Says what would be kept, since that is not always what was asked for.
fn ask(gateway: &Gateway, call: &Call, plan: &v1::Clip, form: TrimForm) -> Reply {
    let mut sentences = vec![format!(
        "This keeps {} to {}",
        format_position(plan.start_ms),
        format_position(plan.end_ms)
    )];
    if plan.start_moved_ms > 0 {
        let seconds = plan.start_moved_ms as f64 / 1_000.0;
        sentences.push(format!("It starts {seconds} s after your mark, at the next keyframe"));
    }

    let loses_original = form.replace && !plan.losses.is_empty();
    if loses_original {
        sentences.push(format!("The result is not the original: {}", plan.losses.join("; ")));
    }
    let notes = plan.warnings.iter().filter(|it| !loses_original || !plan.losses.contains(it));
    sentences.extend(notes.map(|warning| format!("Note that {warning}")));
    if form.replace {
        let kept_ms =
            gateway.meta().local().view().setting(SettingName::TrashKeep).map_err(Failure::from)?;
        let kept = span(Duration::from_millis(kept_ms));
        sentences.push(format!(
            "The uncut video goes to the trash and is permanently deleted after {kept}"
        ));
    }

    let id = plan.video.as_ref().map_or("", |video| &video.id);
    let marks = serde_html_form::to_string(&form).unwrap_or_default();
    let (title, yes) = if loses_original {
        ("Trim the video and lose its original?", "Trim anyway")
    } else if form.replace {
        ("Trim the video?", "Trim")
    } else {
        ("Create the clip?", "Create clip")
    };
    let question = Question {
        title,
        consequence: &sentences.join(". "),
        yes,
        back: &format!("/trim/{id}?{marks}"),
    };
    let confirmed = Uuid::new_v4().to_string();
    Ok(question.ask(call, &TrimForm { confirmed, accept_loss: loses_original, ..form }))
}
