//! The gRPC service `Files`, as an adapter over the [kept files](crate::kept).

use futures::{
    StreamExt,
    stream::{self, BoxStream},
};
use tonic::{Request, Response, Status, service::Routes};
use vs_library::folder::FolderPath;
use vs_wire::{
    MESSAGE_BYTES_MAX,
    v1::{
        self,
        files_server::{Files, FilesServer},
    },
};
use vsd_base::rpc::{Reply, reply, split, status};

use crate::{kept::check::FileChecker, videos::service::Library};

/// So many of the longest paths fit into a message.
const FILES_PER_MESSAGE: usize = 500;

struct Adapter {
    library: Library,
    checker: FileChecker,
}

/// Adds the service to the routes of the node.
pub(crate) fn add_routes(routes: Routes, library: Library, checker: FileChecker) -> Routes {
    let server = FilesServer::new(Adapter { library, checker });
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

#[tonic::async_trait]
impl Files for Adapter {
    type CheckFilesStream = BoxStream<'static, Result<v1::FileCheck, Status>>;
    type ListFilesStream = BoxStream<'static, Result<v1::StoredFiles, Status>>;

    async fn name_files(
        &self,
        request: Request<v1::NameFilesRequest>,
    ) -> Reply<v1::NameFilesResponse> {
        let (call, request) = split(request)?;
        reply(
            self.library.name_files(&call, request.names).await.map(|()| v1::NameFilesResponse {}),
        )
    }

    async fn plan_files(
        &self,
        request: Request<v1::PlanFilesRequest>,
    ) -> Reply<v1::PlanFilesResponse> {
        let (call, request) = split(request)?;
        reply(self.library.plan_files(&call.caller, &request).await)
    }

    async fn list_files(
        &self,
        request: Request<v1::ListFilesRequest>,
    ) -> Reply<Self::ListFilesStream> {
        let (call, request) = split(request)?;
        let folder = FolderPath::of_tag(&request.folder);
        let tree = self.library.uploaded_tree(&call.caller, &folder).await.map_err(status)?;

        let files = stream::iter(tree.files).map(Into::into).chunks(FILES_PER_MESSAGE);
        let files = files.map(|files| v1::StoredFiles { files, ..Default::default() });
        let paths = stream::iter(tree.without_original).map(|path| path.as_str().to_owned());
        let paths = paths
            .chunks(FILES_PER_MESSAGE)
            .map(|without_original| v1::StoredFiles { without_original, ..Default::default() });
        Ok(Response::new(files.chain(paths).map(Ok).boxed()))
    }

    async fn check_files(
        &self,
        request: Request<v1::CheckFilesRequest>,
    ) -> Reply<Self::CheckFilesStream> {
        let (call, request) = split(request)?;
        let checks = self.checker.check(&call.caller, request).await.map_err(status)?;
        Ok(Response::new(checks.map(|check| check.map_err(status)).boxed()))
    }
}
