//! The page that corrects the dates of the selected videos.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect, Response},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::text::counted;
use vs_library::dates::period::Period;
use vs_wire::v1::{self, change_dates_request::Change};
use vsd_base::{call::Call, http::problem::Reply};

use crate::{
    state::Shared,
    web::parts::{
        errors::form_again,
        forms::{Fields, buttons},
        frame::Frame,
        urls::{on_this_site, with_query},
    },
};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum Correction {
    #[default]
    Set,
    Starting,
    Shift,
}

const CORRECTIONS: [(Correction, &str, &str); 3] = [
    (Correction::Set, "set", "Set all to this date, such as 1987, 1987-06 or 1987-06-21"),
    (
        Correction::Starting,
        "starting",
        "Fix a wrong camera clock: move the earliest to this date and shift the rest to match",
    ),
    (Correction::Shift, "shift", "Shift all by this much, such as -2h or 1y3d"),
];

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct DatesForm {
    /// At most 1,000 ids.
    video: Vec<String>,
    correction: Correction,
    value: String,
    /// The page that Cancel leads to.
    back: String,
}

pub(super) fn ask_about(call: &Call, videos: &[String], back: &str) -> Response {
    show(
        call,
        &DatesForm { video: videos.to_vec(), back: back.to_owned(), ..DatesForm::default() },
        Html::default(),
    )
}

pub(crate) async fn change(
    State(gateway): Shared,
    call: Call,
    Fields(form): Fields<DatesForm>,
) -> Reply {
    let value = form.value.clone();
    let change = match form.correction {
        Correction::Set => Change::Set(value),
        Correction::Starting => Change::Starting(value),
        Correction::Shift => Change::Shift(value),
    };
    let request =
        v1::ChangeDatesRequest { videos: form.video.clone(), change: Some(change), dry_run: false };

    match gateway.clipper().change_dates(&call, request).await {
        Ok(changed) => {
            let date =
                changed.items.first().and_then(|first| first.after).map(v1::RecordedDate::as_local);
            Ok(Redirect::to(&with_query(
                "/browse/timeline",
                &[("name", &Period::section_of(date).to_string())],
            ))
            .into_response())
        }
        Err(failure) => Ok(form_again(failure, |note| show(&call, &form, note))),
    }
}

fn show(call: &Call, form: &DatesForm, note: Html) -> Response {
    let content = html! {
        (note)
        form.fields method="post" action="/selection/dates" {
            @for video in &form.video { input type="hidden" name="video" value=(video); }
            input type="hidden" name="back" value=(form.back);
            @for (correction, name, label) in CORRECTIONS {
                label.row { input type="radio" name="correction" value=(name) checked[correction == form.correction]; (label) }
            }
            label { "Date or shift" input name="value" value=(form.value) required autocomplete="off"; }
            (buttons("Change", on_this_site(&form.back)))
        }
    };
    Frame::titled(&format!("Change the date of {}", counted(form.video.len(), "video")))
        .narrow(call, content)
}
