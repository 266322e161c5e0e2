//! The gRPC service `Files`, as an adapter over the [kept files](crate::kept).

use std::sync::Arc;

use futures::{
    StreamExt,
    stream::{self, BoxStream},
};
use tonic::{Request, Response, Status, service::Routes};
use vs_library::{
    folder::FolderPath,
    kept::tree::{Availability, Tree},
};
use vs_wire::{
    MESSAGE_BYTES_MAX,
    v1::{
        self,
        files_server::{Files, FilesServer},
    },
};
use vsd_base::rpc::{Reply, reply, split, status};

use crate::{
    clip::service::Clipper,
    kept::{check::FileChecker, tree::UploadedTree},
    videos::service::Library,
};

/// So many of the longest paths fit into a message.
const FILES_PER_MESSAGE: usize = 500;

struct Adapter {
    library: Library,
    checker: FileChecker,
    clipper: Arc<Clipper>,
}

/// Adds the service to the routes of the node.
pub(crate) fn add_routes(
    routes: Routes,
    library: Library,
    checker: FileChecker,
    clipper: Arc<Clipper>,
) -> Routes {
    let server = FilesServer::new(Adapter { library, checker, clipper });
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
        reply(self.library.name_files(&call, request.names).await)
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
        let listed = match &request.words[..] {
            [] => self.library.uploaded_tree(&call.caller, &folder).await,
            words => self.library.search_files(&call.caller, &folder, words).await,
        };
        let messages = in_messages(listed.map_err(status)?);
        Ok(Response::new(stream::iter(messages).map(Ok).boxed()))
    }

    async fn get_files(
        &self,
        request: Request<v1::GetFilesRequest>,
    ) -> Reply<v1::GetFilesResponse> {
        let (call, request) = split(request)?;
        let files = self.library.get_files(&call.caller, &request.names).await;
        reply(files.map(|files| v1::GetFilesResponse { files }))
    }

    async fn change_files(
        &self,
        request: Request<v1::ChangeFilesRequest>,
    ) -> Reply<v1::ChangeFilesResponse> {
        let (call, request) = split(request)?;
        reply(self.library.change_files(&call, request, &self.clipper).await)
    }

    async fn accept_gaps(&self, request: Request<v1::AcceptGapsRequest>) -> Reply<v1::Gaps> {
        let (call, request) = split(request)?;
        reply(self.library.accept_gaps(&call, request).await.map(Into::into))
    }

    async fn place_card(&self, request: Request<v1::PlaceCardRequest>) -> Reply<v1::CardPlace> {
        let (call, request) = split(request)?;
        reply(self.library.place_card(&call.caller, &request).await)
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

/// Splits a list into messages. The files of one holder follow each other, so that a client reads each holder once.
fn in_messages(listed: UploadedTree) -> Vec<v1::StoredFiles> {
    let UploadedTree { folder, tree: Tree { mut newest, earlier }, left_out, gaps } = listed;
    newest.sort_by_key(|file| (file.holder, file.extent.map(|extent| extent.offset)));

    let mut all = v1::StoredFiles { left_out, ..Default::default() };
    for file in newest {
        let described = v1::StoredFile::newest(&file, &folder);
        match file.availability {
            // The folder itself is among the files if it was empty once.
            _ if described.path.is_empty() => {}
            Availability::Stored | Availability::Damaged => all.files.push(described),
            Availability::WithoutOriginal => all.without_original.push(described.path),
            Availability::Trashed => all.others.extend(file.extent.map(|_| described)),
        }
    }
    let earlier = earlier.iter().filter(|file| file.availability != Availability::WithoutOriginal);
    all.others.extend(earlier.map(|file| v1::StoredFile::earlier(file, &folder)));

    let empty = v1::StoredFiles::default;
    let first =
        v1::StoredFiles { gaps: Some(gaps.into()), folder: folder.as_str().to_owned(), ..empty() };
    let mut messages = vec![first];
    messages.extend(pages(all.files).map(|files| v1::StoredFiles { files, ..empty() }));
    messages.extend(pages(all.others).map(|others| v1::StoredFiles { others, ..empty() }));
    messages.extend(pages(all.left_out).map(|left_out| v1::StoredFiles { left_out, ..empty() }));
    messages.extend(
        pages(all.without_original)
            .map(|without_original| v1::StoredFiles { without_original, ..empty() }),
    );
    messages
}

fn pages<T>(items: Vec<T>) -> impl Iterator<Item = Vec<T>> {
    let mut items = items.into_iter();
    std::iter::from_fn(move || {
        Some(Vec::from_iter(items.by_ref().take(FILES_PER_MESSAGE))).filter(|page| !page.is_empty())
    })
}
