//! Why a file gets no tracks, as a cause for programs and a reason for people.

use vsd_core_state::meta::table::UnplayableCause;

#[derive(Clone, Debug)]
pub(crate) struct Unplayable {
    pub(crate) cause: UnplayableCause,
    pub(crate) reason: String,
}

impl Unplayable {
    pub(crate) fn unreadable(reason: String) -> Self {
        Self { cause: UnplayableCause::Unreadable, reason }
    }

    pub(crate) fn killed(details: &str) -> Self {
        let reason = format!("{}: {details}", UnplayableCause::KILLED_PREFIX);
        Self { cause: UnplayableCause::Killed, reason }
    }

    pub(crate) fn without_room(details: &str) -> Self {
        let reason = format!("{}: {details}", UnplayableCause::NO_SPACE_PREFIX);
        Self { cause: UnplayableCause::NoSpace, reason }
    }
}
