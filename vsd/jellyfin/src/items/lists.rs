//! Reads items and lists of them from the library.

use std::ops::Range;

use vs_core::{error::Failure, id::VideoId};
use vs_library::naming::VideoKind;
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_catalog::videos::{
    Entry, Shelf, ShelfPage,
    listings::{History, Listings},
    selection::Selection,
};
use vsd_core_state::meta::table::IngestStatus;
use vsd_library::videos::selection::{Picker, VisibleEntry, VisibleVideo, video_of};

use super::{
    describe::Describer,
    item::Item,
    query::PAGE_ITEMS_MAX,
    target::{ALL_KINDS, Target, View},
};
use crate::{
    protocol::{ids::ItemId, values::List},
    request::{AppRequest, no_item},
};

/// What belongs to a film or a series, and is in no list of films.
#[derive(Debug, Default)]
pub(crate) struct Related {
    pub(crate) later_parts: Vec<VisibleVideo>,
    /// With the other editions, for which apps have no better place.
    pub(crate) extras: Vec<VisibleVideo>,
}

impl AppRequest {
    #[boxed]
    pub(crate) async fn list(
        &self,
        selection: &Selection,
        wanted: Range<usize>,
    ) -> Result<List<Item>, Failure> {
        let list = self
            .picked(&|listings: Listings<'_>| listings.select(selection, wanted.clone()))
            .await?;
        Ok(List { start_index: wanted.start, ..list })
    }

    pub(crate) async fn picked(&self, pick: &dyn Picker) -> Result<List<Item>, Failure> {
        let history = self.library().history_of(self.caller())?;
        let page = self.library().shown_page(self.caller(), &history, pick).await?;
        let describer = Describer::for_list(self)?;
        let items = page.entries.iter().map(|entry| describer.entry(entry)).collect();
        Ok(List { items, total_record_count: page.total, start_index: 0 })
    }

    /// The first videos of a selection that does not depend on what was watched.
    #[boxed]
    pub(crate) async fn ids_in(
        &self,
        selection: &Selection,
        count: usize,
    ) -> Result<Vec<VideoId>, Failure> {
        let page = self.read_catalog(|listings| listings.select(selection, 0..count)).await?;
        Ok(page.entries.iter().filter_map(video_of).collect())
    }

    pub(crate) async fn video(&self, id: ItemId) -> Result<VisibleVideo, Failure> {
        self.videos([VideoId(id.0)]).await?.pop().ok_or_else(no_item)
    }

    async fn videos(
        &self,
        ids: impl IntoIterator<Item = VideoId>,
    ) -> Result<Vec<VisibleVideo>, Failure> {
        self.library().shown_videos(self.caller(), &Vec::from_iter(ids)).await
    }

    /// One item with all its fields.
    #[boxed]
    pub(crate) async fn describe(&self, target: &Target) -> Result<Item, Failure> {
        let describer = Describer::with_all_fields(self)?;
        let item = match target {
            Target::Video(id) => Some(describer.video(&self.video(ItemId(id.0)).await?)),
            Target::Series(_) | Target::Folder(_) => {
                let history = self.library().history_of(self.caller())?;
                let pick = |listings: Listings<'_>| ShelfPage::whole(entry_for(listings, target));
                let page = self.library().shown_page(self.caller(), &history, &pick).await?;
                page.entries.first().map(|entry| describer.entry(entry))
            }
            Target::Season { series, number } => {
                let is_meant = |it: &Item| {
                    it.in_series.as_ref().is_some_and(|it| it.index_number == Some(*number))
                };
                self.seasons(series).await?.into_iter().find(is_meant)
            }
            Target::View(view) => {
                let cover = self.videos(self.cover_of(target).await?).await?;
                Some(describer.view(*view, cover.first()))
            }
            Target::Playlist(playlist) => {
                self.describe_playlists(std::slice::from_ref(&playlist.described)).await?.pop()
            }
            Target::Genre(name) => Some(describer.genre(name)),
            Target::Person(name) => Some(describer.person(name)),
        };
        item.ok_or_else(no_item)
    }

    /// The video whose pictures stand for an item.
    #[boxed]
    pub(crate) async fn cover_of(&self, target: &Target) -> Result<Option<VideoId>, Failure> {
        Ok(match target {
            Target::Video(id) => Some(*id),
            Target::Playlist(playlist) => playlist.videos.first().copied(),
            Target::View(View::Playlists) => {
                self.playlists(1).await?.first().and_then(cover_of_playlist)
            }
            _ => self.read_catalog(|listings| video_of(&entry_for(listings, target)?)).await?,
        })
    }

    /// The views that have something in them. Apps need one, so that of the folders is always there.
    #[boxed]
    pub(crate) async fn views(&self) -> Result<Vec<Item>, Failure> {
        let mut views = Vec::new();
        for view in View::ALL {
            let cover = self.cover_of(&Target::View(view)).await?;
            if cover.is_some() || view == View::Folders {
                views.push((view, cover));
            }
        }

        let ids: Vec<_> = views.iter().filter_map(|(_, cover)| *cover).collect();
        let covers = self.videos(ids).await?;
        let describer = Describer::for_list(self)?;
        Ok(views
            .into_iter()
            .map(|(view, cover)| describer.view(view, find(&covers, cover)))
            .collect())
    }

    #[boxed]
    pub(crate) async fn seasons(&self, series: &str) -> Result<Vec<Item>, Failure> {
        let history = self.library().history_of(self.caller())?;
        let read = |listings: Listings<'_>| Ok(listings.seasons(series));
        let (_, mut seasons) = self.library().with_listings(self.caller(), &history, read).await?;
        seasons.truncate(PAGE_ITEMS_MAX);

        let ids: Vec<_> = seasons.iter().map(|season| season.cover).collect();
        let covers = self.videos(ids).await?;
        let describer = Describer::for_list(self)?;
        Ok(seasons
            .into_iter()
            .map(|it| describer.season(series, it, find(&covers, Some(it.cover))))
            .collect())
    }

    /// The first playlists that have a video.
    pub(crate) async fn playlists(&self, count: usize) -> Result<Vec<v1::Playlist>, Failure> {
        let request = v1::BrowseRequest {
            shelf: v1::Shelf::FilledPlaylists.into(),
            limit: count.try_into().unwrap_or(u32::MAX),
            consistency: v1::Consistency::Stale.into(),
            ..Default::default()
        };
        let entries = self.library().browse(self.caller(), request).await?.entries;
        let playlists = entries.into_iter().filter_map(|entry| match entry.item {
            Some(v1::entry::Item::Playlist(playlist)) => Some(playlist),
            _ => None,
        });
        Ok(playlists.collect())
    }

    pub(crate) async fn describe_playlists(
        &self,
        playlists: &[v1::Playlist],
    ) -> Result<Vec<Item>, Failure> {
        let ids: Vec<_> = playlists.iter().filter_map(cover_of_playlist).collect();
        let covers = self.videos(ids).await?;
        let describer = Describer::for_list(self)?;
        Ok(playlists
            .iter()
            .map(|it| describer.playlist(it, find(&covers, cover_of_playlist(it))))
            .collect())
    }

    #[boxed]
    pub(crate) async fn related_to(&self, target: &Target) -> Result<Related, Failure> {
        let (video, film) = match target {
            Target::Series(_) => (self.cover_of(target).await?, None),
            Target::Video(id) => {
                let naming = self.video(ItemId(id.0)).await?.video.naming();
                ((naming.kind == VideoKind::Film).then_some(*id), Some(naming))
            }
            _ => (None, None),
        };
        let Some(video) = video else { return Ok(Related::default()) };

        let pick =
            |listings: Listings<'_>| listings.page(&Shelf::Related(video), None, 0..PAGE_ITEMS_MAX);
        let mut related = Related::default();
        for entry in self.library().shown_page(self.caller(), &History::new(), &pick).await?.entries
        {
            let VisibleEntry::Video(shown) = entry else { continue };
            if shown.asset.status != IngestStatus::Ready {
                continue;
            }

            let other = shown.video.naming();
            let is_later_part = film.as_ref().is_some_and(|film| {
                other.kind == VideoKind::Film
                    && other.edition == film.edition
                    && other.part > film.part
            });
            if is_later_part {
                related.later_parts.push(shown);
            } else {
                related.extras.push(shown);
            }
        }
        Ok(related)
    }
}

/// The entry of the catalog that an item is, or that stands for it.
fn entry_for(listings: Listings<'_>, target: &Target) -> Option<Entry> {
    let newest = |kinds| listings.newest_titles(kinds, 1).pop();
    match target {
        Target::Video(id) => Some(Entry::Video(*id)),
        Target::Series(name) => listings.series(name).map(Entry::Series),
        Target::Folder(path) => listings.folder(path).map(Entry::Folder),
        Target::Season { series, number } => {
            let season = listings.seasons(series).into_iter().find(|it| it.number == *number)?;
            Some(Entry::Video(season.cover))
        }
        Target::View(View::Folders) => newest(&ALL_KINDS[..]),
        Target::View(view) => newest(view.new_kinds()),
        Target::Playlist(_) | Target::Genre(_) | Target::Person(_) => None,
    }
}

fn cover_of_playlist(playlist: &v1::Playlist) -> Option<VideoId> {
    playlist.cover.parse().ok()
}

fn find(covers: &[VisibleVideo], id: Option<VideoId>) -> Option<&VisibleVideo> {
    covers.iter().find(|cover| Some(cover.video.id) == id)
}
