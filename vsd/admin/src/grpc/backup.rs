//! The gRPC service `Backup`, as an adapter over [`crate::backup`].

use std::cmp::Ordering;

use tonic::{Request, Status, service::Routes};
use vs_core::{
    error::{ErrorCode, Failure},
    version::COMMAND_VERSION,
};
use vs_wire::{
    VERSION_KEY, status_from_failure,
    v1::{
        self,
        backup_server::{Backup, BackupServer},
    },
};
use vsd_base::rpc::{Reply, reply, split};

use vsd_events::service::EventService;
use vsd_meta::Meta;

use crate::backup::{
    changes, known, nightly::BackupScheduler, reader::BackupReader, tables::service, videos,
};

#[derive(Debug)]
pub(crate) struct BackupService {
    pub(crate) meta: Meta,
    pub(crate) events: EventService,
    pub(crate) scheduler: BackupScheduler,
    pub(crate) reader: BackupReader,
}

/// Adds the service to the routes of the node.
pub(crate) fn add_routes(routes: Routes, backup: BackupService) -> Routes {
    routes.add_service(BackupServer::with_interceptor(backup, check_client))
}

/// Refuses a client of another release. Its backup could leave out what it does not know, and its restore could open videos.
fn check_client(request: Request<()>) -> Result<Request<()>, Status> {
    let announced = request.metadata().get(VERSION_KEY).and_then(|value| value.to_str().ok());
    let version: u32 = announced.and_then(|text| text.parse().ok()).unwrap_or(0);
    let (what, hint) = match version.cmp(&COMMAND_VERSION) {
        Ordering::Equal => return Ok(request),
        Ordering::Less => ("this vsctl is older than the node", "upgrade this client"),
        Ordering::Greater => ("this vsctl is newer than the node", "upgrade vsd on all nodes"),
    };

    // Old clients take `NotSupported`, `NotFound` and `Denied` for a node without the call, and go on without it.
    let failure = Failure::new(ErrorCode::Conflict, what)
        .because("backups, restores and exports need the vsctl of the node's release")
        .hint(hint);
    Err(status_from_failure(&failure))
}

#[tonic::async_trait]
impl Backup for BackupService {
    async fn list_changes(
        &self,
        request: Request<v1::ListChangesRequest>,
    ) -> Reply<v1::VideoChanges> {
        reply(changes::list(&self.meta, request.into_inner()).await)
    }

    async fn judge_videos(
        &self,
        request: Request<v1::JudgeVideosRequest>,
    ) -> Reply<v1::JudgedVideos> {
        let judged = async { videos::judge(&self.meta.read().await?.view(), request.into_inner()) };
        reply(judged.await)
    }

    async fn close_video(
        &self,
        request: Request<v1::CloseVideoRequest>,
    ) -> Reply<v1::CloseVideoResponse> {
        let (call, request) = split(request)?;
        reply(videos::close(&self.meta, &call, request).await)
    }

    async fn restore_video_details(
        &self,
        request: Request<v1::RestoreVideoDetailsRequest>,
    ) -> Reply<v1::RestoreVideoDetailsResponse> {
        let (call, request) = split(request)?;
        reply(videos::restore_details(&self.meta, &call, request).await)
    }

    async fn save_rows(&self, request: Request<v1::SaveRowsRequest>) -> Reply<v1::SavedRows> {
        let (call, request) = split(request)?;
        reply(service::save(&self.meta, &call, request).await)
    }

    async fn restore_rows(
        &self,
        request: Request<v1::RestoreRowsRequest>,
    ) -> Reply<v1::RestoreRowsResponse> {
        let (call, request) = split(request)?;
        reply(service::restore(&self.meta, &self.events, &call, request).await)
    }

    async fn list_backups(&self, _: Request<v1::ListBackupsRequest>) -> Reply<v1::BackupList> {
        reply(known::list(&self.meta).await)
    }

    async fn note_backup(
        &self,
        request: Request<v1::KnownBackup>,
    ) -> Reply<v1::NoteBackupResponse> {
        let (call, backup) = split(request)?;
        reply(known::note(&self.meta, &call, backup).await.map(|()| v1::NoteBackupResponse {}))
    }

    async fn locate_backups(
        &self,
        _: Request<v1::LocateBackupsRequest>,
    ) -> Reply<v1::LocatedBackups> {
        reply(self.reader.locate().await)
    }

    async fn read_backup(
        &self,
        request: Request<v1::ReadBackupRequest>,
    ) -> Reply<v1::BackupReading> {
        let (call, request) = split(request)?;
        reply(self.reader.read(&call.caller, request).await)
    }

    async fn observe_backup(
        &self,
        request: Request<v1::BackupReading>,
    ) -> Reply<v1::NoteBackupResponse> {
        reply(
            known::observe(&self.meta, request.get_ref()).await.map(|()| v1::NoteBackupResponse {}),
        )
    }

    async fn forget_backup(
        &self,
        request: Request<v1::ForgetBackupRequest>,
    ) -> Reply<v1::LocatedBackup> {
        let (call, request) = split(request)?;
        reply(self.scheduler.forget_backup(&call, request).await)
    }

    async fn check_backup_position(
        &self,
        request: Request<v1::CheckBackupPositionRequest>,
    ) -> Reply<v1::LogPosition> {
        reply(self.meta.check_backup_position(request.into_inner()).await)
    }
}

#[cfg(test)]
mod tests {
    use vs_wire::failure_from_status;

    use super::*;

    fn hint_for(version: Option<u32>) -> Option<String> {
        let mut request = Request::new(());
        if let Some(version) = version {
            request.metadata_mut().insert(VERSION_KEY, version.into());
        }
        let refusal = failure_from_status(&check_client(request).err()?);
        assert_eq!(refusal.code, ErrorCode::Conflict);
        refusal.hint
    }

    #[test]
    fn a_client_of_another_release_is_told_which_side_to_upgrade() {
        assert_eq!(hint_for(Some(COMMAND_VERSION)), None);
        assert_eq!(hint_for(None).as_deref(), Some("upgrade this client"));
        assert_eq!(
            hint_for(Some(COMMAND_VERSION + 1)).as_deref(),
            Some("upgrade vsd on all nodes")
        );
    }
}
