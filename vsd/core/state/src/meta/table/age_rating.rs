//! What the age limit of an account goes by.

use vs_library::{age::lowest_age, naming::VideoKind};

use super::videos::VideoRecord;

/// From which age on a video may be seen. A stricter rating sorts later.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum AgeRating {
    /// A clip, which is left to the folders.
    Exempt,
    From(u8),
    Unknown,
}

impl AgeRating {
    /// Returns the rating of a video by its own details. An episode falls back to that of its series.
    #[must_use]
    pub fn own(video: &VideoRecord, kind: VideoKind) -> Self {
        match kind {
            VideoKind::Clip => Self::Exempt,
            // A trailer is often rated for everybody, whatever its film is.
            VideoKind::Extra => Self::Unknown,
            VideoKind::Film | VideoKind::Episode => {
                let age = video
                    .facts
                    .all_about()
                    .find_map(|about| lowest_age(about.age_rating.as_ref()?));
                age.map_or(Self::Unknown, Self::From)
            }
        }
    }

    /// Takes [`VideoRecord::film_age`] into account.
    #[must_use]
    pub fn with_film_age(self, film_age: Option<u8>) -> Self {
        match self {
            Self::Exempt => self,
            _ => self.age().max(film_age).map_or(Self::Unknown, Self::From),
        }
    }

    #[must_use]
    pub fn age(self) -> Option<u8> {
        if let Self::From(age) = self { Some(age) } else { None }
    }
}

/// The rating of a video. That of a record needs its name parsed, which is done only for an account with an age limit.
#[derive(Clone, Copy, Debug)]
pub enum LazyRating<'a> {
    Known(AgeRating),
    Of(&'a VideoRecord),
}

impl LazyRating<'_> {
    pub const EXEMPT: Self = Self::Known(AgeRating::Exempt);

    #[must_use]
    pub fn get(self) -> AgeRating {
        match self {
            Self::Known(rating) => rating,
            Self::Of(video) => {
                AgeRating::own(video, video.naming().kind).with_film_age(video.film_age)
            }
        }
    }
}
