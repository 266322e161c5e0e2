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

impl About {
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
            format!("a video has at most {NAMES_MAX} genres, directors and actors each")
        } else if self.names().any(|name| is_longer(name, NAME_CHARS_MAX)) {
            format!("a name, a role or a genre has at most {NAME_CHARS_MAX} characters")
        } else if self.plot.iter().any(|plot| is_longer(plot, DESCRIPTION_CHARS_MAX)) {
            format!("a plot has at most {DESCRIPTION_CHARS_MAX} characters")
        } else if self.rating_tenths > Some(RATING_TENTHS_MAX) {
            "a rating is at most 10".to_owned()
        } else {
            return Ok(());
        };
        Err(Failure::new(ErrorCode::Invalid, what))
    }
}
