//! Finds videos by their camera, codec, frame rate or timecode.
//!
//! The index does not have these, because the camera of a stored video is noted without an event.

use std::collections::BTreeMap;

use vs_core::id::VideoId;

use super::{listings::Listings, searchable::WordMatcher, video::FootageWords};
use crate::search::{
    query::{Query, Term},
    typed_date::TypedDate,
};

impl Listings<'_> {
    /// The videos whose footage has some terms of a query, and whose names have the others. Newest first.
    #[must_use]
    pub fn with_footage(&self, query: &Query, date: Option<&TypedDate>) -> Vec<VideoId> {
        let needles = Vec::from_iter(query.terms.iter().map(Term::whole_needle));
        let phrase = query.phrase().whole_needle();

        // For each asset that has any term: the terms that are left for the names.
        let mut left_for_names = BTreeMap::new();
        for (id, asset, _) in self.catalog.assets() {
            let FootageWords { words, timecode } = &asset.footage_words;
            let left = query.terms.iter().zip(&needles).filter(|(_, it)| !words.contains(*it));
            if timecode.as_deref() == Some(&phrase) {
                left_for_names.insert(id, WordMatcher::new(Vec::new()));
            } else if left.clone().count() < needles.len() {
                let left = left.map(|(term, _)| term.needle());
                left_for_names.insert(id, WordMatcher::new(left.collect()));
            }
        }
        if left_for_names.is_empty() {
            return Vec::new();
        }

        let found = self.videos_where(|video| {
            left_for_names.get(&video.asset).is_some_and(|left| video.names.has(left))
        });
        let mut ids = Vec::from_iter(found.map(|video| video.id));
        if let Some(date) = date {
            self.retain_recorded_in(&mut ids, date);
        }
        ids
    }
}
