//! The gRPC service `Meta`, as an adapter over the [library](crate::videos).

use tonic::{Request, service::Routes};
use vs_core::error::{ErrorCode, Failure};
use vs_wire::{
    MESSAGE_BYTES_MAX,
    v1::{
        self,
        meta_server::{self, MetaServer},
    },
};
use vsd_base::rpc::{Reply, answer, reply, split};
use vsd_core_state::meta::{
    Command,
    table::{ClientId, Response},
};
use vsd_meta::Meta;

use crate::{
    saved_facts::facts_of,
    videos::{
        change::{Change, Edit},
        service::Library,
    },
};

struct Adapter {
    meta: Meta,
    library: Library,
}

/// Adds the service to the routes of the node.
pub(crate) fn add_routes(routes: Routes, meta: Meta, library: Library) -> Routes {
    let server = MetaServer::new(Adapter { meta, library })
        .max_encoding_message_size(MESSAGE_BYTES_MAX)
        .max_decoding_message_size(MESSAGE_BYTES_MAX);
    routes.add_service(server)
}

#[tonic::async_trait]
impl meta_server::Meta for Adapter {
    async fn list_videos(
        &self,
        request: Request<v1::ListVideosRequest>,
    ) -> Reply<v1::ListVideosResponse> {
        let (call, request) = split(request)?;
        reply(self.library.scan(&call.caller, request).await)
    }

    async fn get_video(&self, request: Request<v1::GetVideoRequest>) -> Reply<v1::VideoDetail> {
        let (call, request) = split(request)?;
        let consistency = request.consistency();
        let detail = async {
            let mut detail = if request.measure {
                self.library.measured_detail(&call.caller, &request.video, consistency).await?
            } else {
                self.library.detail(&call.caller, &request.video, consistency).await?
            };
            // A pack has neither viewers nor views.
            let is_video = detail.video.as_ref().is_some_and(|video| !video.is_pack());
            if request.with_audience && is_video {
                self.library.add_audience(&call.caller, &mut detail)?;
            }
            if request.with_view_history
                && is_video
                && let Some(video) = detail.video.as_ref()
            {
                detail.view_history = self.library.view_history(&call.caller, video.video_id()?)?;
            }
            Ok(detail)
        };
        reply(detail.await)
    }

    async fn edit_video(&self, request: Request<v1::EditVideoRequest>) -> Reply<v1::Video> {
        let (call, request) = split(request)?;
        let edited = async {
            let edit = Edit {
                patch: request.patch()?,
                is_restore: request.is_restore,
                title: request.title,
                description: request.description,
                set_tags: request.set_tags.into_iter().map(|tag| (tag.key, tag.value)).collect(),
                unset_tags: request.unset_tags.into_iter().collect(),
                if_revision: request.if_revision,
                facts: facts_of(request.facts, &request.more_facts_json)?,
                may_widen: request.may_widen,
            };
            self.library
                .change(&call, &request.video, Change::Edit(Box::new(edit)), request.dry_run)
                .await
        };
        reply(edited.await)
    }

    async fn trash_video(&self, request: Request<v1::VideoRef>) -> Reply<v1::Video> {
        let (call, request) = split(request)?;
        reply(
            self.library
                .change(&call, &request.video, Change::trash(request.with_related), request.dry_run)
                .await,
        )
    }

    async fn restore_video(&self, request: Request<v1::VideoRef>) -> Reply<v1::Video> {
        let (call, request) = split(request)?;
        reply(
            self.library
                .change(
                    &call,
                    &request.video,
                    Change::restore(request.with_related),
                    request.dry_run,
                )
                .await,
        )
    }

    async fn purge_video(&self, request: Request<v1::VideoRef>) -> Reply<v1::Video> {
        let (call, request) = split(request)?;
        reply(self.library.change(&call, &request.video, Change::Purge, request.dry_run).await)
    }

    async fn add_track(
        &self,
        request: Request<v1::AddTrackRequest>,
    ) -> Reply<v1::AddTrackResponse> {
        let (call, request) = split(request)?;
        reply(self.library.add_track(&call, request).await)
    }

    async fn remove_track(
        &self,
        request: Request<v1::RemoveTrackRequest>,
    ) -> Reply<v1::RemoveTrackResponse> {
        let (call, request) = split(request)?;
        reply(self.library.remove_track(&call, request).await)
    }

    async fn reprocess_video(
        &self,
        request: Request<v1::VideoRef>,
    ) -> Reply<v1::ReprocessVideoResponse> {
        let (call, request) = split(request)?;
        reply(self.library.reprocess(&call, request).await)
    }

    async fn get_manifest(&self, request: Request<v1::GetManifestRequest>) -> Reply<v1::Manifest> {
        let (call, request) = split(request)?;
        reply(self.library.manifest(&call.caller, &request.video, request.consistency()).await)
    }

    async fn get_part(&self, request: Request<v1::GetPartRequest>) -> Reply<v1::GetPartResponse> {
        let (call, request) = split(request)?;
        let part = self.library.part(&call.caller, &request).await;
        reply(part.map(|part| v1::GetPartResponse { part }))
    }

    async fn get_fragments(
        &self,
        request: Request<v1::GetFragmentsRequest>,
    ) -> Reply<v1::GetFragmentsResponse> {
        let (call, request) = split(request)?;
        let fragments = self.library.fragments(&call.caller, &request).await;
        reply(fragments.map(|fragments| v1::GetFragmentsResponse { fragments }))
    }

    async fn count_view(
        &self,
        request: Request<v1::CountViewRequest>,
    ) -> Reply<v1::CountViewResponse> {
        answer(async {
            let v1::CountViewRequest { video: id, no_wait } = request.into_inner();
            let video = id.parse().map_err(|_| {
                Failure::new(ErrorCode::Invalid, format!("invalid video id `{id}`"))
            })?;

            if no_wait {
                self.library.count_view_later(video)?;
            } else {
                self.library.count_view(video).await?;
            }
            Ok(v1::CountViewResponse {})
        })
        .await
    }

    async fn set_redundancy(
        &self,
        request: Request<v1::SetRedundancyRequest>,
    ) -> Reply<v1::RedundancyInfo> {
        let (call, request) = split(request)?;
        reply(self.library.change_redundancy(&call, request).await)
    }

    async fn list_redundancy(
        &self,
        request: Request<v1::ListRedundancyRequest>,
    ) -> Reply<v1::ListRedundancyResponse> {
        let (call, request) = split(request)?;
        reply(self.library.list_redundancies(&call.caller, request).await)
    }

    // Sessions are how gRPC clients repeat a change safely (CON-3), so no service has them.

    async fn open_client(
        &self,
        request: Request<v1::OpenClientRequest>,
    ) -> Reply<v1::OpenClientResponse> {
        answer(async {
            let client = client_id(&request.get_ref().client)?;
            match self.meta.propose(Command::ClientOpen { client }).await?.into_result()? {
                Response::Client { seq } => Ok(v1::OpenClientResponse { seq }),
                other => Err(Failure::new(
                    ErrorCode::Internal,
                    format!("unexpected response: {other:?}"),
                )),
            }
        })
        .await
    }

    async fn close_client(
        &self,
        request: Request<v1::CloseClientRequest>,
    ) -> Reply<v1::CloseClientResponse> {
        answer(async {
            let client = client_id(&request.get_ref().client)?;
            self.meta.propose(Command::ClientClose { client }).await?.into_result()?;
            Ok(v1::CloseClientResponse {})
        })
        .await
    }
}

fn client_id(text: &str) -> Result<ClientId, Failure> {
    text.parse()
        .map(ClientId)
        .map_err(|_| Failure::new(ErrorCode::Invalid, format!("`{text}` is not a UUID")))
}
