//! The genres and the years by which apps narrow a list.

use serde::Serialize;
use vs_core::error::Failure;
use vsd_base::http::problem::Reply;
use vsd_core_catalog::videos::TitleChoices;

use crate::{
    items::{
        describe::Describer,
        item::NameAndId,
        query::wanted_range,
        target::{Target, View, choices_in},
    },
    protocol::{
        ids::{ItemId, Named},
        values::{List, reply},
    },
    request::AppRequest,
};

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct Filters<G> {
    genres: Vec<G>,
    years: Vec<u32>,
    tags: [String; 0],
    official_ratings: [String; 0],
}

pub(crate) async fn list(request: AppRequest) -> Reply {
    let genres = choices(&request).await?.genres;
    let describer = Describer::for_list(&request)?;
    let items = genres.iter().map(|name| describer.genre(name)).collect();
    reply(&List::part(items, wanted_range(&request.params)?))
}

pub(crate) async fn filters(request: AppRequest) -> Reply {
    let TitleChoices { genres, years } = choices(&request).await?;
    reply(&Filters { genres, years, tags: [], official_ratings: [] })
}

pub(crate) async fn filters_with_ids(request: AppRequest) -> Reply {
    let TitleChoices { genres, years } = choices(&request).await?;
    let genres =
        genres.into_iter().map(|name| NameAndId { id: ItemId::named(Named::Genre, &name), name });
    reply(&Filters { genres: genres.collect(), years, tags: [], official_ratings: [] })
}

async fn choices(request: &AppRequest) -> Result<TitleChoices, Failure> {
    let views = match request.target_in("parentId").await? {
        None => View::ALL.to_vec(),
        Some(Target::View(view)) => vec![view],
        Some(_) => Vec::new(),
    };
    request.read_catalog(|listings| choices_in(listings, &views)).await
}
