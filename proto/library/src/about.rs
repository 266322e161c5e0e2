//! What media centres tell of a film, an episode or a series beside its title and its plot.

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::{DESCRIPTION_CHARS_MAX, TAG_CHARS_MAX},
};

/// Most genres, directors or members of the cast.
pub const NAMES_MAX: usize = 100;
/// The longest name, role, genre, age rating or set, in characters.
pub const NAME_CHARS_MAX: usize = TAG_CHARS_MAX;
/// The best rating, which is 10.0.
pub const RATING_TENTHS_MAX: u32 = 100;

/// The details of a film, an episode or a series.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct About {
    /// Only of a series. That of a video is its description.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub plot: Option<String>,
    /// Only of a series. That of a video is among its facts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub year: Option<u32>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub genres: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub directors: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cast: Vec<Actor>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rating_tenths: Option<u32>,
    /// As its source writes it, such as `PG-13` or `FSK 12`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub age_rating: Option<String>,
    /// The name of the films that it belongs with, such as a trilogy.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub set: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Actor {
    pub name: String,
    /// Empty if it is not known.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub role: String,
}

impl Actor {
    /// Reads `NAME` or `NAME=ROLE`.
    #[must_use]
    pub fn parse(text: &str) -> Self {
        let (name, role) = text.split_once('=').unwrap_or((text, ""));
        Self { name: name.trim().to_owned(), role: role.trim().to_owned() }
    }
}

/// Reads a rating such as `7.4` into tenths.
///
/// # Errors
/// Unless it is a number from 0 to 10 with at most one decimal.
pub fn parse_rating(text: &str) -> Result<u32, Failure> {
    let rating = text.trim().parse::<f64>().ok();
    (0..=RATING_TENTHS_MAX).find(|tenths| Some(f64::from(*tenths) / 10.0) == rating).ok_or_else(
        || {
            Failure::new(
                ErrorCode::Invalid,
                "a rating must be a number from 0 to 10 with at most one decimal place, such as 7.4",
            )
        },
    )
}

impl About {
    /// Fills in the missing details from `others`.
    #[must_use]
    pub fn or(self, others: Self) -> Self {
        Self {
            plot: self.plot.or(others.plot),
            year: self.year.or(others.year),
            genres: if self.genres.is_empty() { others.genres } else { self.genres },
            directors: if self.directors.is_empty() { others.directors } else { self.directors },
            cast: if self.cast.is_empty() { others.cast } else { self.cast },
            rating_tenths: self.rating_tenths.or(others.rating_tenths),
            age_rating: self.age_rating.or(others.age_rating),
            set: self.set.or(others.set),
        }
    }

    /// `None` if it says nothing.
    #[must_use]
    pub fn unless_empty(self) -> Option<Box<Self>> {
        (self != Self::default()).then(|| Box::new(self))
    }

    /// Returns the short texts: genres, directors, actors, roles, set and age rating. The plot is left out.
    pub fn names(&self) -> impl Iterator<Item = &String> {
        let cast = self.cast.iter().flat_map(|actor| [&actor.name, &actor.role]);
        let people = self.directors.iter().chain(cast);
        self.genres.iter().chain(people).chain(&self.set).chain(&self.age_rating)
    }

    /// # Errors
    /// When a list, a text or the rating is above its limit.
    pub fn check(&self) -> Result<(), Failure> {
        let is_longer = |text: &String, chars_max| text.chars().nth(chars_max).is_some();
        let what = if self.genres.len().max(self.directors.len()).max(self.cast.len()) > NAMES_MAX {
            format!("a video can have at most {NAMES_MAX} genres, directors and actors each")
        } else if self.names().any(|name| is_longer(name, NAME_CHARS_MAX)) {
            format!("a name, role or genre must be at most {NAME_CHARS_MAX} characters")
        } else if self.plot.iter().any(|plot| is_longer(plot, DESCRIPTION_CHARS_MAX)) {
            format!("a plot must be at most {DESCRIPTION_CHARS_MAX} characters")
        } else if self.rating_tenths > Some(RATING_TENTHS_MAX) {
            "a rating must be at most 10".to_owned()
        } else {
            return Ok(());
        };
        Err(Failure::new(ErrorCode::Invalid, what))
    }
}
