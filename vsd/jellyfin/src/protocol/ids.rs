//! The ids of items, which all have to be UUIDs.
//!
//! Videos and playlists have one. Series, folders and the like have no records, so theirs are made
//! of their kind and a hash of their name. Apps store ids, so the way of making them must not change.

use std::{fmt, str::FromStr};

use serde::{Serialize, Serializer};
use uuid::Uuid;
use vs_core::{hash::Hash, natural::NaturalKey};

/// The third field of a UUID of version 8, which is for custom layouts. Stored ids have version 4.
const CUSTOM_VERSION: u16 = 0x8000;

/// An id, which is written as 32 digits and read with or without dashes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct ItemId(pub(crate) Uuid);

/// The kinds of items whose ids are made of names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Named {
    View = 1,
    Folder = 2,
    Series = 3,
    Season = 4,
    Genre = 5,
    Person = 6,
}

impl Named {
    const ALL: [Self; 6] =
        [Self::View, Self::Folder, Self::Series, Self::Season, Self::Genre, Self::Person];
}

impl ItemId {
    /// Paths of folders are compared byte by byte, and all other names in any case.
    pub(crate) fn named(kind: Named, name: &str) -> Self {
        let hash = match kind {
            Named::Folder => Hash::of(name.as_bytes()),
            _ => Hash::of(NaturalKey::of(name).as_bytes()),
        };
        Self(Uuid::from_fields(0, kind as u16, CUSTOM_VERSION, &hash.leading_u64().to_be_bytes()))
    }

    /// An id for something that apps only tell apart, such as a session.
    pub(crate) fn of_hash(hash: Hash) -> Self {
        Self(Uuid::from_bytes(std::array::from_fn(|at| hash.0[at])))
    }

    /// `None` for the id of a video or a playlist.
    pub(crate) fn kind(self) -> Option<Named> {
        let (_, kind, version, _) = self.0.as_fields();
        Named::ALL.into_iter().find(|it| version == CUSTOM_VERSION && *it as u16 == kind)
    }

    /// The id of a season of this series.
    pub(crate) fn season(self, number: u32) -> Self {
        let (.., hash) = self.0.as_fields();
        Self(Uuid::from_fields(number, Named::Season as u16, CUSTOM_VERSION, hash))
    }

    /// The series and the number of this season.
    pub(crate) fn series_and_number(self) -> (Self, u32) {
        let (number, .., hash) = self.0.as_fields();
        (Self(Uuid::from_fields(0, Named::Series as u16, CUSTOM_VERSION, hash)), number)
    }
}

impl fmt::Display for ItemId {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.simple().fmt(to)
    }
}

impl FromStr for ItemId {
    type Err = uuid::Error;

    fn from_str(text: &str) -> Result<Self, uuid::Error> {
        text.parse().map(Self)
    }
}

impl Serialize for ItemId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}
