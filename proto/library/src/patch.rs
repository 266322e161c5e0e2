//! An edit of the facts of a video, as flags, JSON and the Edit page make it.
//!
//! Each of them builds a [`VideoPatch`] without `..`, so a new field does not compile until all name it.

use std::collections::BTreeSet;

use vs_core::error::{ErrorCode, Failure};

use crate::{
    about::{About, Actor},
    dates::date::RecordedDate,
    field::Field,
    naming::{VideoFacts, VideoKind},
};

/// Sets the fields that have a value, clears those in `clear`, and keeps the others.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VideoPatch {
    pub kind: Option<VideoKind>,
    /// An empty edition, `extra_of` or series says that the video has none, whatever its path suggests.
    pub edition: Option<String>,
    pub extra_of: Option<String>,
    pub series: Option<String>,
    pub season: Option<u32>,
    pub episode: Option<u32>,
    pub year: Option<u32>,
    pub recorded: Option<RecordedDate>,
    /// A list that is not empty replaces the stored one.
    pub genres: Vec<String>,
    pub directors: Vec<String>,
    pub cast: Vec<Actor>,
    pub rating_tenths: Option<u32>,
    pub age_rating: Option<String>,
    pub set: Option<String>,
    /// For a cleared field, what the video's path or file says counts again.
    pub clear: BTreeSet<Field>,
    /// The video has no value for these fields, whatever its path or its file says.
    pub absent: BTreeSet<Field>,
}

impl VideoPatch {
    /// Returns the facts to store over those of a video. Its details are stored as a whole, so those that the patch
    /// keeps are taken from `stored`.
    #[must_use]
    pub fn to_facts(&self, stored: &VideoFacts) -> VideoFacts {
        let Self {
            kind,
            edition,
            extra_of,
            series,
            season,
            episode,
            year,
            recorded,
            genres,
            directors,
            cast,
            rating_tenths,
            age_rating,
            set,
            clear,
            absent,
        } = self.clone();
        let changes = About {
            plot: None,
            year: None,
            genres,
            directors,
            cast,
            rating_tenths,
            age_rating,
            set,
        };

        let about = changes.unless_empty().map(|changes| {
            let mut kept = VideoFacts { about: stored.about.clone(), ..VideoFacts::default() };
            clear.iter().for_each(|field| field.clear(&mut kept));
            Box::new(changes.or(*kept.about.unwrap_or_default()))
        });
        // A date is stored in the unsigned form wherever that can express it.
        let recorded_ms = recorded.and_then(RecordedDate::as_unsigned);
        VideoFacts {
            kind,
            edition,
            extra_of,
            series,
            season,
            episode,
            year,
            recorded_ms,
            date: if recorded_ms.is_none() { recorded } else { None },
            about,
            absent,
            ..VideoFacts::default()
        }
    }

    /// Judges the patch by itself, so a contradiction among stored facts never blocks another edit.
    ///
    /// # Errors
    /// If a value is beyond its limit or blank, or two fields contradict each other.
    pub fn validate(&self) -> Result<(), Failure> {
        let facts = self.to_facts(&VideoFacts::default());
        facts.check()?;

        let set_and_cleared = self.clear.iter().find(|field| field.is_set_in(&facts));
        let set_and_absent = self.absent.iter().find(|field| field.has_value_in(&facts));
        if let Some(field) = set_and_cleared.or(set_and_absent) {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("`{}` is both set and cleared", field.name()),
            )
            .hint("specify only one of the two"));
        }

        let people = self.directors.iter().chain(self.cast.iter().map(|actor| &actor.name));
        if people
            .chain(&self.genres)
            .chain(&self.age_rating)
            .chain(&self.set)
            .any(|name| name.trim().is_empty())
        {
            return Err(Failure::new(ErrorCode::Invalid, "a genre or a name is blank")
                .hint("to remove a field, clear it"));
        }

        let belongs_to_another = self.extra_of.as_ref().is_some_and(|name| !name.is_empty());
        if belongs_to_another && self.kind.is_some_and(|kind| kind != VideoKind::Extra) {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "only an extra can belong to a film or series",
            )
            .hint("omit the kind, or do not specify a film or series"));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn full() -> VideoPatch {
        let name = Some("Heat".to_owned());
        VideoPatch {
            kind: Some(VideoKind::Extra),
            edition: name.clone(),
            extra_of: name.clone(),
            series: name.clone(),
            season: Some(1),
            episode: Some(2),
            year: Some(1995),
            recorded: Some(RecordedDate::of_unsigned(3, None, crate::dates::date::DateSource::Set)),
            genres: vec!["Crime".to_owned()],
            directors: vec!["Ana".to_owned()],
            cast: vec![Actor::parse("Ben=Driver")],
            rating_tenths: Some(74),
            age_rating: name.clone(),
            set: name,
            clear: BTreeSet::new(),
            absent: BTreeSet::new(),
        }
    }

    #[test]
    fn clearing_a_field_removes_only_that() {
        for cleared in Field::ALL {
            let mut facts = full().to_facts(&VideoFacts::default());
            cleared.clear(&mut facts);
            assert_eq!(
                Vec::from_iter(Field::ALL.into_iter().filter(|field| !field.is_set_in(&facts))),
                [cleared]
            );
        }
    }

    #[test]
    fn every_field_of_a_patch_can_be_cleared() {
        let mut facts = full().to_facts(&VideoFacts::default());
        Field::ALL.iter().for_each(|field| field.clear(&mut facts));
        assert_eq!(facts, VideoFacts::default());
    }

    #[test]
    fn a_new_genre_keeps_the_details_that_are_not_cleared() {
        let patch = VideoPatch {
            genres: vec!["Drama".to_owned()],
            clear: [Field::Rating].into(),
            ..VideoPatch::default()
        };
        let about =
            patch.to_facts(&full().to_facts(&VideoFacts::default())).about.expect("it has details");
        assert_eq!(
            (about.genres, about.cast, about.rating_tenths),
            (patch.genres, full().cast, None)
        );
    }

    #[test]
    fn a_contradiction_is_refused() {
        assert_eq!(full().validate(), Ok(()));
        for patch in [
            VideoPatch { kind: Some(VideoKind::Film), ..full() },
            VideoPatch { clear: [Field::Cast].into(), ..full() },
            VideoPatch { absent: [Field::Year].into(), ..full() },
            VideoPatch { absent: [Field::Cast].into(), ..VideoPatch::default() },
        ] {
            assert!(patch.validate().is_err(), "{patch:?}");
        }
    }
}
