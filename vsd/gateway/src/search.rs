//! `GET /search`.

use axum::extract::State;
use schemars::JsonSchema;
use serde::Serialize;
use vs_json::{query::PageToken, search::MatchRow, values::non_empty};
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::Params, response::json},
};

use crate::{json::Video, state::Shared, videos::ListParams};

/// One page of a search.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Matches {
    items: Vec<Match>,
    /// The `page_token` of the next page. It is null on the last.
    next: Option<String>,
    /// Present if the search was less thorough than usual, and says why.
    #[serde(skip_serializing_if = "Option::is_none")]
    notice: Option<String>,
}

#[derive(Debug, Serialize, JsonSchema)]
struct Match {
    #[serde(flatten)]
    video: Video,
    #[serde(flatten)]
    found: MatchRow,
}

impl Matches {
    fn new<'a>(
        videos: impl Iterator<Item = &'a v1::Video>,
        next: Option<PageToken>,
        notice: &str,
    ) -> Self {
        Self {
            items: videos
                .map(|video| Match { video: Video::new(video), found: MatchRow::new(video) })
                .collect(),
            next: next.map(|next| next.to_text()),
            notice: non_empty(notice),
        }
    }
}

pub(crate) async fn find(
    State(gateway): Shared,
    call: Call,
    Params(params): Params<ListParams>,
) -> Reply {
    // Without words, and in the trash, it is the plain list of `/videos`.
    let list = params.to_query()?;
    let is_ranked = !params.q.trim().is_empty() && !list.filter.wants_trash();
    let ranked_offset = if is_ranked { list.from.offset() } else { None };
    let Some(offset) = ranked_offset else {
        let page = gateway.library().list(&call.caller, &list, call.consistency).await?;
        return Ok(json(&Matches::new(page.items.iter(), page.next.clone(), "")));
    };

    let sort = match params.sort.as_str() {
        "recent" => "-created_at",
        "popular" => "-views",
        key => key,
    };
    let request = v1::FindRequest {
        sort: sort.to_owned(),
        text: params.q,
        filter: params.filter,
        folder: params.folder,
        offset,
        limit: params.limit,
        consistency: call.consistency.into(),
        ..Default::default()
    };
    let found = gateway.search().find(&call.caller, request).await?;
    let next = found.next_offset(offset).map(PageToken::at_offset);
    Ok(json(&Matches::new(found.videos(), next, &found.notice)))
}
