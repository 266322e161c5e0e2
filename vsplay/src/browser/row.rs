//! Which lists there are, and what a row of one is.

use vs_library::naming::VideoKind;
use vs_wire::v1::{self, Order, Shelf, entry::Item};

/// Which list it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Place {
    /// The start of each list.
    Home,
    /// With the folder, the series or the words, if the list takes them.
    Shelf(Shelf, String),
    /// The moments whose picture fits these words.
    Seen(String),
    /// The editions and extras of the film or the series that has this video and this name.
    Related {
        video: String,
        name: String,
    },
    Playlist {
        id: String,
        name: String,
    },
}

impl Place {
    /// The words, if this is a search.
    pub(super) fn search(&self) -> Option<&str> {
        match self {
            Self::Shelf(Shelf::Search, words) | Self::Seen(words) => Some(words),
            _ => None,
        }
    }

    /// Whether it has films and series, whose posters are upright.
    pub(super) fn lists_titles(&self) -> bool {
        matches!(self, Self::Shelf(Shelf::Films | Shelf::AllSeries | Shelf::NewTitles, _))
    }

    /// Whether it is drawn as a wall of pictures unless the user chooses.
    pub(super) fn suits_wall(&self) -> bool {
        let lists_clips =
            matches!(self, Self::Shelf(Shelf::Clips | Shelf::Period | Shelf::Batch, _));
        matches!(self, Self::Home | Self::Seen(_)) || self.lists_titles() || lists_clips
    }

    /// The orders that it can have, the usual one first.
    pub(super) fn orders(&self) -> &'static [Order] {
        use Order::{Added, Longest, Name, Newest, Oldest, Rating, Usual};
        match self {
            Self::Home
            | Self::Seen(_)
            | Self::Related { .. }
            | Self::Playlist { .. }
            | Self::Shelf(Shelf::FilledPlaylists | Shelf::Years | Shelf::Months, _) => &[Usual],
            Self::Shelf(Shelf::Films | Shelf::AllSeries, _) => {
                &[Usual, Added, Newest, Oldest, Rating, Longest]
            }
            Self::Shelf(Shelf::Folder, _) => &[Usual, Added, Newest, Oldest, Longest],
            Self::Shelf(Shelf::Series, _) => &[Usual, Added, Longest],
            Self::Shelf(Shelf::Clips | Shelf::Period | Shelf::Batch, _) => {
                &[Usual, Oldest, Name, Added, Longest]
            }
            Self::Shelf(Shelf::Search, _) => &[Usual, Added],
            Self::Shelf(..) => &[Usual, Name, Longest],
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Row {
    /// Leads to a whole list, whose length may be known.
    Heading(Shelf, Option<u64>),
    Folder(v1::Folder),
    Series(v1::Series),
    Playlist(v1::Playlist),
    Video(Box<v1::Video>),
    Group(v1::ClipGroup),
}

/// What stays the same of a row while the library changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum RowId {
    Heading(Shelf),
    Folder(String),
    Series(String),
    Playlist(String),
    Video(String),
    Group(String),
}

impl Row {
    /// A folder that has only one film is that film.
    pub(super) fn all_of(listed: v1::BrowseResponse) -> impl Iterator<Item = Self> {
        listed.entries.into_iter().filter_map(|entry| {
            Some(match entry.item? {
                Item::Folder(v1::Folder { film: Some(film), .. }) => Self::Video(film),
                Item::Series(series) => Self::Series(series),
                Item::Playlist(playlist) => Self::Playlist(playlist),
                Item::Group(group) => Self::Group(group),
                Item::Folder(folder) => Self::Folder(folder),
                Item::Video(video) => Self::Video(Box::new(video)),
            })
        })
    }

    pub(super) fn id(&self) -> RowId {
        match self {
            Self::Heading(shelf, _) => RowId::Heading(*shelf),
            Self::Folder(folder) => RowId::Folder(folder.path.clone()),
            Self::Series(series) => RowId::Series(series.name.clone()),
            Self::Playlist(playlist) => RowId::Playlist(playlist.id.clone()),
            Self::Group(group) => RowId::Group(group.name.clone()),
            Self::Video(video) => RowId::Video(video.id.clone()),
        }
    }

    pub(super) fn video(&self) -> Option<&v1::Video> {
        if let Self::Video(video) = self { Some(video) } else { None }
    }

    /// The id of the video whose pictures stand for it.
    pub(super) fn cover(&self) -> Option<&str> {
        let id = match self {
            Self::Heading(..) => return None,
            Self::Folder(folder) => &folder.cover,
            Self::Series(series) => &series.cover,
            Self::Playlist(playlist) => &playlist.cover,
            Self::Group(group) => &group.cover,
            Self::Video(video) => &video.id,
        };
        Some(id.as_str()).filter(|id| !id.is_empty())
    }

    /// Whether it is a film or a series, which have upright posters, details and extras.
    pub(super) fn is_title(&self) -> bool {
        matches!(self, Self::Series(_))
            || self.video().is_some_and(|it| it.video_kind() == VideoKind::Film)
    }
}

/// What people call a list.
pub(super) fn shelf_title(shelf: Shelf) -> &'static str {
    match shelf {
        Shelf::Continue => "Continue watching",
        Shelf::Live => "Live now",
        Shelf::NextEpisodes => "Next episodes",
        Shelf::Films => "Films",
        Shelf::AllSeries | Shelf::Series => "Series",
        Shelf::Folder | Shelf::Subfolders => "Folders",
        Shelf::RecentlyAdded | Shelf::NewTitles => "Recently added",
        Shelf::Recorded | Shelf::Clips => "Clips by date",
        Shelf::Years | Shelf::Months | Shelf::Period => "Clips by year",
        Shelf::Batch => "Added together",
        Shelf::Related => "Editions and extras",
        Shelf::Playlists | Shelf::FilledPlaylists | Shelf::Playlist => "Playlists",
        Shelf::Search => "Search",
    }
}

/// `None` for the usual order of a list.
pub(super) fn order_title(order: Order) -> Option<&'static str> {
    Some(match order {
        Order::Usual => return None,
        Order::Name => "by name",
        Order::Added => "last added first",
        Order::Newest => "by date, newest first",
        Order::Oldest => "by date, oldest first",
        Order::Longest => "longest first",
        Order::Rating => "best rated first",
    })
}
