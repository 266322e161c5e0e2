//! Shows the progress of an upload whose bytes have all been sent.

use vs_wire::v1::{self, SessionState};
use vsctl_base::ui::ProgressTask;

pub(crate) fn show_session(task: &ProgressTask, session: &v1::Session) {
    let label = match session.state() {
        SessionState::Probing => "probing".to_owned(),
        SessionState::Storing if session.tracks_total == 0 => "original".to_owned(),
        SessionState::Storing | SessionState::Processing => {
            format!("tracks {}", session.tracks_total)
        }
        _ => return,
    };

    let unit = match session.unit.as_str() {
        "chunks" => "chunks",
        "ms" => "ms",
        _ => "bytes",
    };
    task.start_stage("storing", &label, session.done, session.total, unit);
    task.label(&label);
    task.unit(unit);
    task.set(session.done, session.total);

    if let Some(failure) = &session.failure {
        task.note(&waiting_note(failure));
    } else if session.replicas > 0 {
        task.note(&format!("quorum {}/{}", session.quorum, session.replicas));
    }
}

/// What a session waits for, and which nodes cause that.
fn waiting_note(failure: &v1::Failure) -> String {
    let mut note = format!("waiting: {}", failure.what);
    for (nth, why) in failure.why.iter().enumerate() {
        note.push_str(if nth == 0 { "; " } else { ", " });
        note.push_str(why);
    }
    note
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waiting_note_names_the_nodes() {
        let why = vec!["n4: down".to_owned(), "n5: full".to_owned()];
        let mut failure = v1::Failure {
            what: "a stripe is on 3 of 5 nodes (need 4)".to_owned(),
            why,
            ..v1::Failure::default()
        };
        assert_eq!(
            waiting_note(&failure),
            "waiting: a stripe is on 3 of 5 nodes (need 4); n4: down, n5: full"
        );
        failure.why.clear();
        assert_eq!(waiting_note(&failure), "waiting: a stripe is on 3 of 5 nodes (need 4)");
    }
}
