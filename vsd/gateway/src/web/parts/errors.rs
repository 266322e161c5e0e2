//! Failures for people who have never seen a terminal: without commands, codes and ids.

use axum::{
    Extension,
    extract::Request,
    middleware::Next,
    response::{IntoResponse, Redirect, Response},
};
use maud::{Html, html};
use vs_client::span::Span;
use vs_core::error::{ErrorCode, Failure};
use vs_core::limit::SHORT_ID_CHARS;
use vsd_base::{
    call::Call,
    http::{problem::Problem, request::wants_page},
};

use super::{frame::Frame, urls::with_query};
use crate::dav::is_dav_path;

/// The signs of a sentence that is meant for a terminal or a program.
const TECHNICAL: [&str; 6] = ["vsctl", "vsd ", "`--", "openapi", "VS-E", "the role "];

/// The middleware that shows a browser a page instead of the JSON of a [`Problem`].
pub(crate) async fn problems_as_pages(call: Call, request: Request, next: Next) -> Response {
    if !wants_page(request.headers()) || is_dav_path(request.uri().path()) {
        return next.run(request).await;
    }

    // A form cannot be sent again by a redirect.
    let asked = if request.method().is_safe() { request.uri().path_and_query() } else { None };
    let asked = asked.map_or("/".to_owned(), ToString::to_string);
    let is_embedded = request.uri().path().ends_with("/embed");

    let response = next.run(request).await;
    let Some(problem) = response.extensions().get::<Problem>() else {
        return response;
    };

    // Whoever has a link has no account to log in with.
    if problem.1.code == ErrorCode::Unauthenticated && call.link.is_none() {
        return Redirect::to(&with_query("/login", &[("next", &asked)])).into_response();
    }
    if is_embedded { embedded_problem(&call, problem) } else { problem_page(&call, problem) }
}

/// Stands in the frame of another site in place of a player, as when its link has expired.
fn embedded_problem(call: &Call, Problem(status, failure): &Problem) -> Response {
    let (what, _) = explain(failure);
    let content = html! { .off-air { p.sentence { (what) "." } } };
    (*status, Extension(failure.code), Frame::titled("Error").embedded(call, content))
        .into_response()
}

pub(crate) fn problem_page(call: &Call, Problem(status, failure): &Problem) -> Response {
    let (what, more) = explain(failure);
    let content = html! {
        .empty {
            h1.sentence { (what) }
            @for sentence in more { p.sentence { (sentence) "." } }
            @if let Some(id) = Span::current().trace_id() { p.muted { "Request " (id) } }
            button data-back hidden { "Go back" } " "
            @if call.link.is_none() { a.button href="/" { "Back to the library" } }
        }
    };
    let frame = Frame::titled(status.canonical_reason().unwrap_or("Error"));
    (*status, Extension(failure.code), frame.around(call, content)).into_response()
}

/// Shows a form again with what was typed. `show` gets the note that says why it was refused.
pub(crate) fn form_again(failure: Failure, show: impl FnOnce(Html) -> Response) -> Response {
    let Problem(status, failure) = failure.into();
    let (what, more) = explain(&failure);
    let note = html! {
        .note role="alert" {
            p.sentence { (what) "." }
            @for sentence in more { p.sentence { (sentence) "." } }
        }
    };
    (status, Extension(failure.code), show(note)).into_response()
}

/// What has happened, and further sentences on why and what to do.
fn explain(failure: &Failure) -> (String, Vec<String>) {
    use ErrorCode::{
        Conflict, Denied, Invalid, Limited, MediaRejected, NoSpace, NotConfirmed, Unauthenticated,
    };

    let (what, advice) = in_general(failure.code);
    if failure.code == ErrorCode::Timeout || failure.may_have_applied {
        let warning = "if you were changing something, first check whether it was saved";
        return (what.to_owned(), vec![advice.to_owned(), warning.to_owned()]);
    }

    let is_about_the_request = matches!(
        failure.code,
        Conflict
            | Denied
            | Invalid
            | Limited
            | MediaRejected
            | NoSpace
            | NotConfirmed
            | Unauthenticated
    );
    let specific = if is_about_the_request { for_people(&failure.what) } else { None };
    let Some(what) = specific else {
        return (what.to_owned(), vec![advice.to_owned()]);
    };

    let mut more: Vec<_> = failure.why.iter().filter_map(|why| for_people(why)).collect();

    // A conflict that can be named, such as a name that is taken, is still there after a reload.
    let advice = (failure.code != Conflict).then(|| advice.to_owned());
    more.extend(failure.hint.as_deref().and_then(for_people).or(advice));
    (what, more)
}

fn in_general(code: ErrorCode) -> (&'static str, &'static str) {
    let ask = "ask the person who runs this library";
    match code {
        ErrorCode::NotFound | ErrorCode::Ambiguous => {
            ("there is nothing here", "it may have been moved or deleted, or the address is wrong")
        }
        ErrorCode::Invalid => ("that did not work", "check what you have entered, and try again"),
        ErrorCode::Conflict => {
            ("that cannot be done right now", "reload the page or try again later")
        }
        ErrorCode::NotConfirmed => {
            ("that would let more people see a video", "to change its folder, use Move")
        }
        ErrorCode::Unauthenticated => {
            ("you are not logged in", "try again, or ask for an invitation")
        }
        ErrorCode::Denied => ("you do not have permission to do that", ask),
        ErrorCode::OtherServer => ("a service that the library needs has failed", ask),
        ErrorCode::NoSpace => ("the library is full", ask),
        ErrorCode::NotSupported => ("this library does not support that", ask),
        _ if code.is_retryable() => ("the library is not ready right now", "try again in a minute"),
        _ => ("something went wrong on the server", ask),
    }
}

/// A sentence as a page shows it, or `None` if it names a command or an id.
pub(crate) fn for_people(sentence: &str) -> Option<String> {
    let is_id =
        |word: &str| word.len() >= SHORT_ID_CHARS && word.chars().all(|c| c.is_ascii_hexdigit());
    let has_id = sentence.split([' ', '-', '`', ',', ':']).any(is_id);
    let is_technical = has_id || TECHNICAL.iter().any(|sign| sentence.contains(sign));
    (!is_technical).then(|| sentence.replace('`', "\""))
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn reloading_is_suggested_only_for_a_conflict_that_cannot_be_named() {
        let suggests_reload =
            |what| explain(&Failure::new(ErrorCode::Conflict, what)).1.concat().contains("reload");

        assert!(!suggests_reload("the owner already has a playlist named `Trips`"));
        assert!(suggests_reload("video 0123abcd was changed"));
    }

    #[test]
    fn a_change_that_needs_a_confirmation_is_no_error_of_the_server() {
        let (what, _) = explain(&Failure::new(ErrorCode::NotConfirmed, "use `--yes`"));
        assert_eq!(what, "that would let more people see a video");
    }

    #[test]
    fn a_page_warns_of_a_change_that_may_have_been_made() {
        let warns =
            |failure: &Failure| explain(failure).1.concat().contains("whether it was saved");
        let refusal = Failure::new(ErrorCode::NoQuorum, "no quorum");

        assert!(!warns(&refusal));
        assert!(warns(&refusal.maybe_made()));
        assert!(warns(&Failure::new(ErrorCode::Timeout, "no answer")));
    }
}
