//! The facts of a video that an edit can set and clear.

use serde::{Deserialize, Serialize};
use vs_core::error::{ErrorCode, Failure};

use crate::naming::VideoFacts;

/// One editable fact. Commands store these names, so none may change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Field {
    Kind,
    Edition,
    ExtraOf,
    Series,
    Season,
    Episode,
    Year,
    RecordedAt,
    Genres,
    Directors,
    Cast,
    Rating,
    AgeRating,
    Set,
}

impl Field {
    pub const ALL: [Self; 14] = [
        Self::Kind,
        Self::Edition,
        Self::ExtraOf,
        Self::Series,
        Self::Season,
        Self::Episode,
        Self::Year,
        Self::RecordedAt,
        Self::Genres,
        Self::Directors,
        Self::Cast,
        Self::Rating,
        Self::AgeRating,
        Self::Set,
    ];

    /// Returns the name that JSON has for the field.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Kind => "kind",
            Self::Edition => "edition",
            Self::ExtraOf => "extra_of",
            Self::Series => "series",
            Self::Season => "season",
            Self::Episode => "episode",
            Self::Year => "year",
            Self::RecordedAt => "recorded_at",
            Self::Genres => "genres",
            Self::Directors => "directors",
            Self::Cast => "cast",
            Self::Rating => "rating",
            Self::AgeRating => "age_rating",
            Self::Set => "set",
        }
    }

    /// Reads the name of a field, or that of its flag.
    ///
    /// # Errors
    /// For any other text.
    pub fn parse(text: &str) -> Result<Self, Failure> {
        let name = match text {
            "recorded" => "recorded_at",
            "genre" => "genres",
            "director" => "directors",
            "actor" => "cast",
            other => &other.replace('-', "_"),
        };
        Self::ALL.into_iter().find(|field| field.name() == name).ok_or_else(|| {
            Failure::new(
                ErrorCode::Invalid,
                format!("`{text:.40}` is no field that can be cleared"),
            )
            .because(format!("the fields are {}", Self::ALL.map(Self::name).join(", ")))
        })
    }

    /// Removes the field from the facts. The state machine replays this, so its effect must never change.
    pub fn clear(self, facts: &mut VideoFacts) {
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

    #[must_use]
    pub fn is_set_in(self, facts: &VideoFacts) -> bool {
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
