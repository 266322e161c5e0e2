//! The age rating of a video, and whether an account with an age limit may see it.
//!
//! Invariants:
//! - An inherited age only hides a video. It comes from names and folders, which may mislead.
//! - An account whose limit was saved before command version 25 sees nothing that the rules of that
//!   time hid from it.

use std::collections::BTreeSet;

use vs_library::{age::lowest_age, folder::FolderPath, naming::VideoKind};

use super::videos::VideoRecord;

/// From which age on a video may be seen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum MinimumAge {
    From(u8),
    /// Nobody has rated the video.
    Unrated,
    /// The video has a rating that names no age, such as `NR`.
    Unknown,
}

impl MinimumAge {
    /// Returns what the details of a video say. Without a rating there, that of its series counts.
    #[must_use]
    pub fn stated_by(video: &VideoRecord) -> Self {
        let mut stated = Self::Unrated;
        for rating in video.facts.all_about().filter_map(|about| about.age_rating.as_ref()) {
            match lowest_age(rating) {
                Some(age) => return Self::From(age),
                None if rating.trim().is_empty() => {}
                None => stated = Self::Unknown,
            }
        }
        stated
    }

    #[must_use]
    pub fn years(self) -> Option<u8> {
        if let Self::From(age) = self { Some(age) } else { None }
    }
}

/// All of a video that an age limit goes by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct AgeRating {
    /// The strictest of the video's own age and that of its film.
    pub minimum: MinimumAge,
    /// The video's [`inherited_age`](VideoRecord::inherited_age), or 0.
    inherited: u8,
    /// Whether the rules before command version 25 hid the video from every account with an age limit.
    was_hidden: bool,
}

impl AgeRating {
    /// The rating of a new clip.
    pub const UNRATED: Self =
        Self { minimum: MinimumAge::Unrated, inherited: 0, was_hidden: false };
    /// The rating that no age limit hides.
    pub const ALL_AGES: Self =
        Self { minimum: MinimumAge::From(0), inherited: 0, was_hidden: false };
    /// The rating that every age limit hides.
    pub const UNKNOWN: Self = Self { minimum: MinimumAge::Unknown, inherited: 0, was_hidden: true };

    #[must_use]
    pub fn of(video: &VideoRecord, kind: VideoKind) -> Self {
        let stated = MinimumAge::stated_by(video);
        let strictest = stated.years().max(video.film_age);

        let was_hidden = match kind {
            VideoKind::Clip => false,
            VideoKind::Extra => video.film_age.is_none(),
            VideoKind::Film | VideoKind::Episode => stated.years().or(video.film_age).is_none(),
        };
        Self {
            minimum: strictest.map_or(stated, MinimumAge::From),
            inherited: video.inherited_age.unwrap_or(0),
            was_hidden,
        }
    }

    /// Checks that an account with this age limit may see a video with this rating in this folder.
    /// `unrated_in` is [`AccountRecord::unrated_in`](super::AccountRecord::unrated_in).
    ///
    /// # Errors
    /// The age that keeps the account out.
    pub fn check(
        self,
        limit: u8,
        unrated_in: Option<&BTreeSet<FolderPath>>,
        folder: &FolderPath,
    ) -> Result<(), MinimumAge> {
        if self.inherited > limit {
            return Err(MinimumAge::From(self.inherited));
        }
        if unrated_in.is_none() && self.was_hidden {
            return Err(MinimumAge::Unrated);
        }

        let is_allowed = match (self.minimum, unrated_in) {
            (MinimumAge::From(age), _) => age <= limit,
            (MinimumAge::Unrated, Some(marked)) => marked.iter().any(|mark| mark.contains(folder)),
            (MinimumAge::Unrated, None) => true,
            (MinimumAge::Unknown, _) => false,
        };
        if is_allowed { Ok(()) } else { Err(self.minimum) }
    }
}

/// The rating of a video. That of a record needs its name parsed, which is done only for an account with an age limit.
#[derive(Clone, Copy, Debug)]
pub enum LazyRating<'a> {
    Known(AgeRating),
    Of(&'a VideoRecord),
}

impl LazyRating<'_> {
    #[must_use]
    pub fn get(self) -> AgeRating {
        match self {
            Self::Known(rating) => rating,
            Self::Of(video) => AgeRating::of(video, video.naming().kind),
        }
    }
}
