//! Calls that several commands and libraries make. A list is read to its last page.

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};
use vs_json::{filter::Filter, values::non_empty};
use vs_wire::v1::{self, moderate_chat_request::Action};

use crate::context::{Context, check_version};

/// Asks for the cluster's id, authority and stage of TLS, and for the details of the caller's
/// token.
pub async fn identity(context: &Context) -> Result<v1::Identity, Failure> {
    context.query(v1::GetIdentityRequest {}, rpc!(access.get_identity)).await
}

/// Every video that matches, newest first.
pub async fn all_videos(filter: &Filter, context: &Context) -> Result<Vec<v1::Video>, Failure> {
    let mut videos = Vec::new();
    let mut token = String::new();
    loop {
        let page = fetch_page(filter.request(PAGE_ITEMS_MAX, token), context).await?;
        videos.extend(page.items.into_iter().filter(|video| filter.matches(video)));
        token = page.next_page_token;
        if token.is_empty() {
            return Ok(videos);
        }
    }
}

pub async fn fetch_page(
    request: v1::ListVideosRequest,
    context: &Context,
) -> Result<v1::ListVideosResponse, Failure> {
    context
        .query(
            v1::ListVideosRequest { consistency: context.consistency(), ..request },
            rpc!(meta.list_videos),
        )
        .await
}

/// All settings of the cluster.
pub async fn fetch_settings(context: &Context) -> Result<Vec<v1::Setting>, Failure> {
    let request = v1::ListSettingsRequest { consistency: context.consistency() };
    Ok(context.query(request, rpc!(admin.list_settings)).await?.items)
}

/// Changes a setting, or resets it to its default if `value` is `None`.
pub async fn set_setting(
    name: String,
    value: Option<u64>,
    context: &Context,
) -> Result<v1::Setting, Failure> {
    let request = v1::SetSettingRequest { name, value, dry_run: context.dry_run };
    let setting = context.mutate(request, rpc!(admin.set_setting)).await?;
    if context.dry_run {
        context.ui.plan(&format!("plan: set {} as follows", setting.name));
    }
    Ok(setting)
}

pub async fn fetch_tiers(context: &Context) -> Result<Vec<v1::Tier>, Failure> {
    Ok(context.query(v1::ListTiersRequest {}, rpc!(tiers.list_tiers)).await?.items)
}

/// The cluster version, and the version that each node can run.
pub async fn fetch_upgrade(context: &Context) -> Result<v1::UpgradeStatus, Failure> {
    context.query(v1::GetUpgradeRequest {}, rpc!(operations.get_upgrade)).await
}

pub async fn fetch_sinks(context: &Context) -> Result<Vec<v1::Sink>, Failure> {
    Ok(context.query(v1::ListSinksRequest {}, rpc!(events.list_sinks)).await?.items)
}

/// Fetches the chat of a video, with all its messages.
pub async fn fetch_chat(video: String, context: &Context) -> Result<v1::Chat, Failure> {
    let mut messages = Vec::<v1::ChatMessage>::new();
    loop {
        let after = messages.last().map_or(0, |last| last.number);
        let request = v1::ReadChatRequest { video: video.clone(), after, viewer: None };
        let mut page = context.query(request, rpc!(live.read_chat)).await?;

        messages.append(&mut page.messages);
        if !page.has_more {
            return Ok(v1::Chat { messages, ..page });
        }
    }
}

pub async fn change_chat(
    video: String,
    action: Action,
    context: &Context,
) -> Result<v1::Chat, Failure> {
    let request = v1::ModerateChatRequest { video, action: Some(action), dry_run: context.dry_run };
    context.mutate(request, rpc!(live.moderate_chat)).await
}

/// Makes a video private, with these viewers, or with None shows it to every account. Returns its
/// title.
pub async fn set_viewers(
    video: String,
    names: Option<Vec<String>>,
    context: &Context,
) -> Result<String, Failure> {
    let request = v1::SetViewersRequest {
        video,
        private: names.is_some(),
        viewers: names.unwrap_or_default(),
        move_to: None,
        dry_run: context.dry_run,
        with_related: false,
    };
    Ok(context.mutate(request, rpc!(access.set_viewers)).await?.title)
}

/// All nodes, by a stale read: addresses rarely change, and are needed without a quorum too.
pub async fn fetch_nodes(context: &Context) -> Result<Vec<v1::NodeInfo>, Failure> {
    let request = v1::ListNodesRequest { consistency: v1::Consistency::Stale.into() };
    Ok(context.query(request, rpc!(admin.list_nodes)).await?.items)
}

/// The sum of the responses to these requests.
pub async fn fetch_audiences(
    requests: Vec<v1::GetAudiencesRequest>,
    context: &Context,
) -> Result<v1::GetAudiencesResponse, Failure> {
    let mut all = v1::GetAudiencesResponse::default();
    for request in requests {
        let page = context.query(request, rpc!(library.get_audiences)).await?;
        all.placements.extend(page.placements);
        all.further_videos += page.further_videos;
        all.accounts.extend(page.accounts);
        all.has_links |= page.has_links;
    }
    Ok(all)
}

/// Where the videos that the caller sees were downloaded from, or else the purged ones.
pub async fn sources(purged: bool, context: &Context) -> Result<Vec<v1::VideoSource>, Failure> {
    let mut all = Vec::new();
    let mut page_token = String::new();
    loop {
        let page = context
            .query(v1::ListSourcesRequest { purged, page_token }, rpc!(library.list_sources))
            .await?;
        all.extend(page.items);
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Ok(all);
        }
    }
}

/// Returns the id of the cluster, or its endpoints if it does not answer. From then on this command
/// sends to no other cluster, and may use all nodes of this one unless it reads stale.
pub async fn find_cluster(context: &Context) -> Result<String, Failure> {
    let status = match context.stale_status().await {
        Ok(status) => check_version(&status).map(|()| status)?,
        Err(failure) if failure.code == ErrorCode::OtherCluster => return Err(failure),
        // If the cluster does not answer, the upload itself reports that.
        Err(_) => v1::StatusResponse::default(),
    };

    if let Ok(id) = status.cluster_id.parse() {
        context.connector().expect_cluster(id);
    }

    // A stale backup is meant to save what one node has, and another node may have another history.
    if !context.connection.stale.value && status.nodes.len() > 1 {
        let nodes = status.nodes.iter().filter(|node| !node.is_removed());
        context.cluster().add_endpoints(nodes.map(|node| node.addr.clone()));
    }
    Ok(non_empty(&status.cluster_id)
        .unwrap_or_else(|| context.connection.endpoints.value.join(",")))
}

/// Returns a video or a pack, if the library has it. With `measure`, the nodes are asked for its chunks.
pub async fn find_video(
    id: &str,
    measure: bool,
    context: &Context,
) -> Result<Option<v1::VideoDetail>, Failure> {
    let request = v1::GetVideoRequest { video: id.to_owned(), measure, ..Default::default() };
    match context.query(request, rpc!(meta.get_video)).await {
        Err(failure) if failure.code == ErrorCode::NotFound => Ok(None),
        found => found.map(Some),
    }
}
