//! Lists of items, and one item.

use serde::Serialize;
use vs_core::{error::Failure, id::VideoId, natural::without_case_and_accents};
use vsd_base::http::problem::{Reply, invalid};
use vsd_core_catalog::videos::{
    Direction, Order, ShelfPage,
    listings::Listings,
    selection::{Place, Selection, Sorting},
};
use vsd_library::videos::selection::VisibleVideo;

use crate::{
    items::{
        describe::Describer,
        item::Item,
        query::{PAGE_ITEMS_MAX, all_videos_in, wanted_range, wants_favourites, wants_type},
        target::{Target, View, unless_missing},
    },
    protocol::{
        ids::ItemId,
        values::{List, reply},
    },
    request::AppRequest,
};

const LATEST_DEFAULT: usize = 20;
/// The most ids of one request that are not of videos. Each may need a pass over the catalog.
const OTHER_IDS_MAX: usize = 100;

pub(crate) async fn views(request: AppRequest) -> Reply {
    reply(&List::whole(request.views().await?))
}

pub(crate) async fn item(request: AppRequest) -> Reply {
    let target = request.target_of(request.item()?).await?;
    let item = request.describe(&target).await?;

    // Apps ask for extras and further parts only if these counts promise some.
    let related = request.related_to(&target).await?;
    let part_count = Some(related.later_parts.len() + 1).filter(|parts| *parts > 1);
    reply(&Item { special_feature_count: Some(related.extras.len()), part_count, ..item })
}

/// The route for nearly all lists. Those that are not made of the catalog are told apart here.
pub(crate) async fn items(request: AppRequest) -> Reply {
    let params = &request.params;
    let wanted = wanted_range(params)?;
    if params.text("ids").is_some() {
        return reply(&List::part(items_with_ids(&request).await?, wanted));
    }

    let is_recursive = params.flag("recursive") == Some(true);
    let is_narrowed =
        ["includeItemTypes", "searchTerm", "filters"].iter().any(|it| params.text(it).is_some());
    let wants_only =
        |name| params.list("includeItemTypes").count() == 1 && wants_type(params, name);
    let wants_seasons = wants_only("Season") || (!is_recursive && wants_type(params, "Season"));

    let list = match request.target_in("parentId").await? {
        None if !is_recursive && !is_narrowed => List::part(request.views().await?, wanted),
        None if wants_only("Playlist") => playlists(&request).await?,
        Some(Target::View(View::Playlists)) => playlists(&request).await?,
        Some(Target::Series(name)) if wants_seasons => {
            List::part(request.seasons(&name).await?, wanted)
        }
        parent => request.list(&request.selection_in(parent.as_ref()).await?, wanted).await?,
    };
    reply(&list)
}

/// The items that `ids` names, in that order, without those that the caller does not see.
async fn items_with_ids(request: &AppRequest) -> Result<Vec<Item>, Failure> {
    let ids: Vec<ItemId> = request.params.parsed_list("ids")?;
    let as_videos: Vec<_> = ids.iter().map(|id| VideoId(id.0)).collect();
    let videos = request.library().shown_videos(request.caller(), &as_videos).await?;
    if ids.iter().filter(|id| id.kind().is_some()).count() > OTHER_IDS_MAX {
        return Err(invalid(format!(
            "ids is limited to {OTHER_IDS_MAX} series, seasons and folders"
        )));
    }

    let describer = Describer::for_list(request)?;
    let mut items = Vec::new();
    for id in ids {
        if let Some(shown) = videos.iter().find(|shown| shown.video.id.0 == id.0) {
            items.push(describer.video(shown));
        } else if let Some(target) = unless_missing(request.target_of(id).await)? {
            items.extend(unless_missing(request.describe(&target).await)?);
        }
    }
    Ok(items)
}

async fn playlists(request: &AppRequest) -> Result<List<Item>, Failure> {
    let params = &request.params;
    if !wants_type(params, "Playlist") || wants_favourites(params) {
        return Ok(List::whole(Vec::new()));
    }

    let typed = without_case_and_accents(params.text("searchTerm").unwrap_or_default());
    let mut all = request.playlists(PAGE_ITEMS_MAX).await?;
    all.retain(|playlist| without_case_and_accents(&playlist.name).contains(&typed));

    let List { items, total_record_count, start_index } = List::part(all, wanted_range(params)?);
    Ok(List { items: request.describe_playlists(&items).await?, total_record_count, start_index })
}

pub(crate) async fn playlist(request: AppRequest) -> Reply {
    let videos = all_videos_in(&request.target_of(request.item()?).await?);
    let mut list = request.list(&videos, wanted_range(&request.params)?).await?;

    // A playlist has each video once, so that names its entry too.
    for item in &mut list.items {
        item.playlist_item_id = Some(item.id);
    }
    reply(&list)
}

/// What is new, with each series once. The response is a bare array.
pub(crate) async fn latest(request: AppRequest) -> Reply {
    let count = request.params.parsed("limit")?.unwrap_or(LATEST_DEFAULT).min(PAGE_ITEMS_MAX);
    let parent = request.target_in("parentId").await?;
    let is_grouped = request.params.flag("groupItems") != Some(false);

    let mut kinds = request.wanted_kinds();
    if kinds.series {
        kinds.videos.extend(View::Series.new_kinds());
    }
    if let Some(Target::View(view)) = &parent {
        kinds.videos.retain(|kind| view.new_kinds().contains(kind));
    }

    let list = if is_grouped && matches!(parent, None | Some(Target::View(_))) {
        request
            .picked(&|listings: Listings<'_>| {
                ShelfPage::whole(listings.newest_titles(&kinds.videos, count))
            })
            .await?
    } else {
        let videos = videos_in(&request, parent.as_ref()).await?;
        let newest =
            Selection { sorting: Sorting::By(Order::Added), direction: Direction::Usual, ..videos };
        request.list(&newest, 0..count).await?
    };
    reply(&list.items)
}

/// "Continue watching".
pub(crate) async fn begun(request: AppRequest) -> Reply {
    let mut selection = videos_in(&request, request.target_in("parentId").await?.as_ref()).await?;
    selection.conditions.is_begun = true;
    selection.sorting = Sorting::Played;
    selection.direction = Direction::Usual;
    if selection.place == Place::Library {
        selection.place = Place::Begun;
    }
    reply(&request.list(&selection, wanted_range(&request.params)?).await?)
}

/// The wanted videos at any depth of `parent`, without series and folders.
async fn videos_in(request: &AppRequest, parent: Option<&Target>) -> Result<Selection, Failure> {
    let mut selection = all_videos_in(parent.unwrap_or(&Target::View(View::Folders)));
    let wanted = request.wanted_kinds().videos;
    selection.kinds.videos.retain(|kind| wanted.contains(kind));
    Ok(Selection { conditions: request.conditions().await?, ..selection })
}

pub(crate) async fn extras(request: AppRequest) -> Reply {
    let related = request.related_to(&request.target_of(request.item()?).await?).await?;
    reply(&described(&request, &related.extras)?)
}

pub(crate) async fn later_parts(request: AppRequest) -> Reply {
    let related = request.related_to(&request.target_of(request.item()?).await?).await?;
    reply(&List::whole(described(&request, &related.later_parts)?))
}

fn described(request: &AppRequest, videos: &[VisibleVideo]) -> Result<Vec<Item>, Failure> {
    let describer = Describer::with_all_fields(request)?;
    Ok(videos.iter().map(|video| describer.video(video)).collect())
}

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct SearchHints {
    search_hints: Vec<SearchHint>,
    total_record_count: usize,
}

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct SearchHint {
    item_id: ItemId,
    primary_image_tag: Option<String>,
    artists: [String; 0],
    #[serde(flatten)]
    item: Item,
}

/// The older form of a search.
pub(crate) async fn search_hints(request: AppRequest) -> Reply {
    let found =
        request.list(&request.selection_in(None).await?, wanted_range(&request.params)?).await?;
    let hints = found.items.into_iter().map(|item| SearchHint {
        item_id: item.id,
        primary_image_tag: item.pictures.image_tags.primary.clone(),
        artists: [],
        item,
    });
    reply(&SearchHints {
        search_hints: hints.collect(),
        total_record_count: found.total_record_count,
    })
}
