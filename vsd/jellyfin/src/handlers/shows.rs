//! The seasons and episodes of a series, and the episodes that come next.

use vs_core::id::VideoId;
use vs_library::naming::VideoKind;
use vsd_base::http::problem::Reply;
use vsd_core_catalog::videos::{
    Entry, ShelfPage,
    listings::Listings,
    selection::{Kinds, Place, Selection},
};

use crate::{
    items::{
        query::wanted_range,
        target::{Target, View},
    },
    protocol::{
        ids::ItemId,
        values::{List, reply},
    },
    request::{AppRequest, no_item},
};

pub(crate) async fn seasons(request: AppRequest) -> Reply {
    let Target::Series(name) = request.target_of(request.item()?).await? else {
        return Err(no_item().into());
    };
    reply(&List::whole(request.seasons(&name).await?))
}

pub(crate) async fn episodes(request: AppRequest) -> Reply {
    let params = &request.params;
    let video_in = |name| params.parsed(name).map(|id| id.map(|ItemId(id)| VideoId(id)));

    // Swiftfin also puts the season into the path.
    let target = request.target_of(params.parsed("seasonId")?.unwrap_or(request.item()?)).await?;
    let (name, season) = match &target {
        Target::Series(name) => (name.clone(), params.parsed("season")?),
        Target::Season { series, number } => (series.clone(), Some(*number)),
        _ => return Err(no_item().into()),
    };
    let mut selection = request.selection_in(Some(&target)).await?;
    selection.place = Place::Series { name, season, from: video_in("startItemId")? };

    if let Some(middle) = video_in("adjacentTo")? {
        let found = request.read_catalog(|listings| listings.neighbours(middle)).await?;
        let around = found.into_iter().flat_map(|it| [it.previous, Some(middle), it.next]);
        selection.place = Place::Videos(around.flatten().collect());
    }
    reply(&request.list(&selection, wanted_range(params)?).await?)
}

/// For one series this is what its play button starts, so it may be the first episode or a begun one.
pub(crate) async fn next_up(request: AppRequest) -> Reply {
    let wanted = wanted_range(&request.params)?;
    let within = match request.target_in("seriesId").await? {
        None => request.target_in("parentId").await?,
        series => series,
    };

    let list = match within {
        Some(Target::Series(name)) => {
            let next = |listings: Listings<'_>| listings.series(&name)?.next.map(Entry::Video);
            List::part(
                request
                    .picked(&|listings: Listings<'_>| ShelfPage::whole(next(listings)))
                    .await?
                    .items,
                wanted,
            )
        }
        None | Some(Target::View(View::Series | View::Folders)) => {
            let kinds = Kinds { videos: vec![VideoKind::Episode], ..Kinds::default() };
            request
                .list(
                    &Selection { place: Place::NextEpisodes, kinds, ..Selection::default() },
                    wanted,
                )
                .await?
        }
        Some(_) => List::whole(Vec::new()),
    };
    reply(&list)
}
