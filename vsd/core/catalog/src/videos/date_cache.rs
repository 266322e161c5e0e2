//! Keeps the local date of a video, which the timeline needs of every clip for each page.

use std::sync::OnceLock;

use vs_library::dates::date::LocalDate;

/// A date that is worked out when it is first needed. A node has only one time zone.
#[derive(Debug, Default)]
pub(super) struct DateCache(pub(super) OnceLock<Option<LocalDate>>);

/// Two catalogs are equal whatever they have been asked so far.
impl PartialEq for DateCache {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for DateCache {}
