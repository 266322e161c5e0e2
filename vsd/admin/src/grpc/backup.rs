//! The gRPC service `Backup`, as an adapter over [`BackupService`].

use tonic::{Request, service::Routes};
use vs_wire::v1::{
    self,
    backup_server::{Backup, BackupServer},
};
use vsd_base::rpc::{Reply, reply, split};

use crate::backup::{
    BackupService, channels, close_again, folders, known, notifiers, playlists, rows, watching,
};

/// Adds the service to the routes of the node.
pub(crate) fn add_routes(routes: Routes, backup: BackupService) -> Routes {
    routes.add_service(BackupServer::new(backup))
}

#[tonic::async_trait]
impl Backup for BackupService {
    async fn save_access(
        &self,
        request: Request<v1::SaveAccessRequest>,
    ) -> Reply<v1::SaveAccessResponse> {
        let (call, request) = split(request)?;
        reply(self.save_accounts_and_links(&call, &request).await)
    }

    async fn restore_access(
        &self,
        request: Request<v1::RestoreAccessRequest>,
    ) -> Reply<v1::RestoreAccessResponse> {
        let (call, request) = split(request)?;
        reply(self.restore_accounts_and_links(&call, request).await)
    }

    async fn restore_folder_viewers(
        &self,
        request: Request<v1::RestoreFolderViewersRequest>,
    ) -> Reply<v1::RestoreFolderViewersResponse> {
        let (call, request) = split(request)?;
        reply(folders::replace(&self.meta, &call, request).await)
    }

    async fn close_again(
        &self,
        request: Request<v1::CloseAgainRequest>,
    ) -> Reply<v1::CloseAgainResponse> {
        let (call, request) = split(request)?;
        reply(close_again::run(&self.meta, &call, request).await)
    }

    async fn save_watching(
        &self,
        request: Request<v1::SaveWatchingRequest>,
    ) -> Reply<v1::SavedWatching> {
        let (call, request) = split(request)?;
        reply(watching::save(&self.meta, &call, request).await)
    }

    async fn restore_watching(
        &self,
        request: Request<v1::SavedWatching>,
    ) -> Reply<v1::RestoreWatchingResponse> {
        let (call, request) = split(request)?;
        reply(watching::restore(&self.meta, &call, request).await)
    }

    async fn save_channels(&self, _: Request<v1::SaveChannelsRequest>) -> Reply<v1::SavedChannels> {
        reply(channels::save(&self.meta).await)
    }

    async fn restore_channels(
        &self,
        request: Request<v1::RestoreChannelsRequest>,
    ) -> Reply<v1::RestoreChannelsResponse> {
        let (call, request) = split(request)?;
        reply(channels::restore(&self.meta, &call, request).await)
    }

    async fn save_playlists(
        &self,
        request: Request<v1::SavePlaylistsRequest>,
    ) -> Reply<v1::SavedPlaylists> {
        let (call, request) = split(request)?;
        reply(playlists::save(&self.meta, &call, request).await)
    }

    async fn restore_playlist(
        &self,
        request: Request<v1::RestorePlaylistRequest>,
    ) -> Reply<v1::RestorePlaylistResponse> {
        let (call, request) = split(request)?;
        reply(playlists::restore(&self.meta, &call, request).await)
    }

    async fn restore_sources(
        &self,
        request: Request<v1::RestoreSourcesRequest>,
    ) -> Reply<v1::RestoreSourcesResponse> {
        let (call, request) = split(request)?;
        reply(playlists::restore_sources(&self.meta, &call, request).await)
    }

    async fn restore_notifiers(
        &self,
        request: Request<v1::RestoreNotifiersRequest>,
    ) -> Reply<v1::RestoreNotifiersResponse> {
        let (call, request) = split(request)?;
        reply(notifiers::restore(&self.meta, &call, request).await)
    }

    async fn list_backups(
        &self,
        request: Request<v1::ListBackupsRequest>,
    ) -> Reply<v1::BackupList> {
        reply(known::list(&self.meta, request.get_ref().with_edited_videos).await)
    }

    async fn check_backup_position(
        &self,
        request: Request<v1::CheckBackupPositionRequest>,
    ) -> Reply<v1::LogPosition> {
        reply(self.meta.check_backup_position(request.into_inner()).await)
    }

    async fn note_backup(
        &self,
        request: Request<v1::KnownBackup>,
    ) -> Reply<v1::NoteBackupResponse> {
        let (call, backup) = split(request)?;
        reply(known::note(&self.meta, &call, backup).await.map(|()| v1::NoteBackupResponse {}))
    }

    async fn restore_video_details(
        &self,
        request: Request<v1::RestoreVideoDetailsRequest>,
    ) -> Reply<v1::RestoreVideoDetailsResponse> {
        let (call, request) = split(request)?;
        reply(self.restore_video(&call, request).await)
    }

    async fn restore_rows(
        &self,
        request: Request<v1::SavedRows>,
    ) -> Reply<v1::RestoreRowsResponse> {
        let (call, request) = split(request)?;
        reply(rows::restore(&self.meta, &call, request).await)
    }

    async fn save_rows(&self, request: Request<v1::SaveRowsRequest>) -> Reply<v1::SavedRows> {
        reply(rows::save(&self.meta, request.into_inner()).await)
    }
}
