//! Where each editable [`Field`] is among the facts of a video.

use super::facts::VideoFacts;
use crate::field::Field;

impl Field {
    /// Removes the field from the facts. The state machine replays this, so its effect must never change.
    pub fn clear(self, facts: &mut VideoFacts) {
        facts.absent.remove(&self);
        if self == Self::AgeRating {
            facts.cut_from = None;
        }

        let mut about = facts.about.take().unwrap_or_default();
        match self {
            Self::Kind => facts.kind = None,
            Self::Edition => facts.edition = None,
            Self::ExtraOf => facts.extra_of = None,
            Self::Series => facts.series = None,
            Self::Season => facts.season = None,
            Self::Episode => facts.episode = None,
            Self::Year => facts.year = None,
            Self::RecordedAt => {
                facts.recorded_ms = None;
                facts.date = None;
            }
            Self::Genres => about.genres.clear(),
            Self::Directors => about.directors.clear(),
            Self::Cast => about.cast.clear(),
            Self::Rating => about.rating_tenths = None,
            Self::AgeRating => about.age_rating = None,
            Self::Set => about.set = None,
        }
        facts.about = about.unless_empty();
    }

    /// Whether the facts say anything of the field, even that it is absent.
    #[must_use]
    pub fn is_set_in(self, facts: &VideoFacts) -> bool {
        let is_inherited = self == Self::AgeRating && facts.cut_from.is_some();
        self.has_value_in(facts) || facts.absent.contains(&self) || is_inherited
    }

    #[must_use]
    pub fn has_value_in(self, facts: &VideoFacts) -> bool {
        let about = facts.about.as_deref();
        match self {
            Self::Kind => facts.kind.is_some(),
            Self::Edition => facts.edition.is_some(),
            Self::ExtraOf => facts.extra_of.is_some(),
            Self::Series => facts.series.is_some(),
            Self::Season => facts.season.is_some(),
            Self::Episode => facts.episode.is_some(),
            Self::Year => facts.year.is_some(),
            Self::RecordedAt => facts.recorded_ms.is_some() || facts.date.is_some(),
            Self::Genres => about.is_some_and(|about| !about.genres.is_empty()),
            Self::Directors => about.is_some_and(|about| !about.directors.is_empty()),
            Self::Cast => about.is_some_and(|about| !about.cast.is_empty()),
            Self::Rating => about.is_some_and(|about| about.rating_tenths.is_some()),
            Self::AgeRating => about.is_some_and(|about| about.age_rating.is_some()),
            Self::Set => about.is_some_and(|about| about.set.is_some()),
        }
    }
}
