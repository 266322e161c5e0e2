//! The facts of a video that an edit can set and clear.

use serde::{Deserialize, Serialize};
use vs_core::error::{ErrorCode, Failure};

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

    /// The fields that can be declared absent. The other guessed ones take an
    /// empty name for that.
    pub const OPTIONAL: [Self; 4] = [Self::Season, Self::Episode, Self::Year, Self::RecordedAt];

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
                format!("`{text:.40}` is not a field that can be cleared"),
            )
            .because(format!("valid fields are {}", Self::ALL.map(Self::name).join(", ")))
        })
    }
}
