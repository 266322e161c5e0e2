//! Finds what an id stands for.

use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    natural::NaturalKey,
};
use vs_library::{folder::FolderPath, naming::VideoKind};
use vsd_base::boxed;
use vsd_core_catalog::videos::{Shelf, TitleChoices, TitleFilter, listings::Listings};
use vsd_library::videos::playlists::OpenedPlaylist;

use crate::{
    protocol::ids::{ItemId, Named},
    request::{AppRequest, no_item},
};

pub(crate) const ALL_KINDS: [VideoKind; 4] =
    [VideoKind::Film, VideoKind::Episode, VideoKind::Clip, VideoKind::Extra];

/// One of the "libraries" that apps show at the top.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum View {
    Films,
    Series,
    Folders,
    Playlists,
}

impl View {
    pub(crate) const ALL: [Self; 4] = [Self::Films, Self::Series, Self::Folders, Self::Playlists];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Films => "Films",
            Self::Series => "Series",
            Self::Folders => "Folders",
            Self::Playlists => "Playlists",
        }
    }

    pub(crate) fn id(self) -> ItemId {
        ItemId::named(Named::View, self.name())
    }

    /// The videos in its row of what is new. Together the rows have each title once.
    pub(crate) fn new_kinds(self) -> &'static [VideoKind] {
        match self {
            Self::Films => &[VideoKind::Film],
            Self::Series => &[VideoKind::Episode],
            Self::Folders => &[VideoKind::Clip],
            Self::Playlists => &[],
        }
    }
}

/// What an id stands for. A name may be of something that the caller no longer sees, so whoever
/// uses it looks it up as the caller.
#[derive(Debug)]
pub(crate) enum Target {
    View(View),
    Folder(FolderPath),
    Series(String),
    Season { series: String, number: u32 },
    Playlist(Box<OpenedPlaylist>),
    Video(VideoId),
    Genre(String),
    Person(String),
}

impl AppRequest {
    #[boxed]
    pub(crate) async fn target_of(&self, id: ItemId) -> Result<Target, Failure> {
        let Some(kind) = id.kind() else { return self.stored_target(id).await };
        Ok(match kind {
            Named::View => {
                Target::View(View::ALL.into_iter().find(|it| it.id() == id).ok_or_else(no_item)?)
            }
            Named::Folder => Target::Folder(FolderPath::of_tag(&self.name_of(id).await?)),
            Named::Series => Target::Series(self.name_of(id).await?),
            Named::Season => {
                let (series, number) = id.series_and_number();
                Target::Season { series: self.name_of(series).await?, number }
            }
            Named::Genre => Target::Genre(self.name_of(id).await?),
            Named::Person => Target::Person(self.name_of(id).await?),
        })
    }

    /// The target of a parameter, if that is given.
    pub(crate) async fn target_in(&self, param: &'static str) -> Result<Option<Target>, Failure> {
        match self.params.parsed(param)? {
            Some(id) => self.target_of(id).await.map(Some),
            None => Ok(None),
        }
    }

    async fn stored_target(&self, id: ItemId) -> Result<Target, Failure> {
        let name = id.0.to_string();
        let video = unless_missing(self.library().local().find_playable(self.caller(), &name))?;
        if let Some(found) = video {
            return Ok(Target::Video(found.video.id));
        }

        let playlist = unless_missing(self.library().playlist(self.caller(), &name).await)?;
        playlist.map(|it| Target::Playlist(Box::new(it))).ok_or_else(no_item)
    }

    /// The name of which an id is made.
    #[boxed]
    pub(crate) async fn name_of(&self, id: ItemId) -> Result<String, Failure> {
        let account = self.login()?.account.id;
        if let Some(name) = self.server.names.get(account, id) {
            return Ok(name);
        }

        let name =
            self.read_catalog(|listings| find_name(listings, id)).await?.ok_or_else(no_item)?;
        self.server.names.remember(account, id, &name);
        Ok(name)
    }
}

/// The catalog has no people, so a person is found only while this gateway remembers the name.
fn find_name(listings: Listings<'_>, id: ItemId) -> Option<String> {
    let kind = id.kind()?;
    let is_meant = |name: &str| ItemId::named(kind, name) == id;
    match kind {
        Named::Folder => {
            listings.folder_paths().into_iter().find(|it| is_meant(it)).map(str::to_owned)
        }
        Named::Series => listings.series_names().find(|it| is_meant(it)).map(str::to_owned),
        Named::Genre => choices_in(listings, &View::ALL).genres.into_iter().find(|it| is_meant(it)),
        Named::View | Named::Season | Named::Person => None,
    }
}

/// The genres and the years that these views have.
pub(crate) fn choices_in(listings: Listings<'_>, views: &[View]) -> TitleChoices {
    let mut all = TitleChoices::default();
    for view in views {
        let shelf = match view {
            View::Films => Shelf::Films(TitleFilter::default()),
            View::Series => Shelf::AllSeries(TitleFilter::default()),
            View::Folders | View::Playlists => continue,
        };
        let TitleChoices { genres, years } = listings.choices(&shelf).unwrap_or_default();
        all.genres.extend(genres);
        all.years.extend(years);
    }

    all.genres.sort_by_cached_key(|genre| NaturalKey::of(genre));
    all.genres.dedup_by_key(|genre| NaturalKey::of(genre));
    all.years.sort_unstable();
    all.years.dedup();
    all
}

/// `None` in place of the failure that something was not found.
pub(crate) fn unless_missing<T>(found: Result<T, Failure>) -> Result<Option<T>, Failure> {
    match found {
        Err(failure) if failure.code == ErrorCode::NotFound => Ok(None),
        other => other.map(Some),
    }
}
