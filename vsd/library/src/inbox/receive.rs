//! Takes one file, from its first byte until it is stored and listed.

use std::{path::Path, time::Duration};

use bytes::Bytes;
use futures::{
    StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::{Hash, Hasher},
    id::{UploadId, VideoId},
};
use vs_library::{
    files::{kinds::has_audio_extension, sent::SentKind},
    folder::{FOLDER_TAG, FolderPath},
};
use vs_wire::v1;
use vsd_base::{boxed, system::wall_ms};
use vsd_core_state::meta::{
    LibraryCommand,
    command::library::{SentChange, VideoChange},
    table::{
        sent::{ReportKind, SentFile},
        uploads::Confinement,
    },
};

use super::{
    names::{Inbox, video_name},
    removed::Admission,
};
use crate::upload::{
    handle::UploadHandle,
    listing::{explain_confinement, is_uncut_file},
};

/// So many bytes tell a photo from a video.
const HEAD_BYTES: usize = 512;

/// Many clients read no response until they have sent all. So this much of a refused file is read and dropped.
const DRAINED_BYTES_MAX: usize = 64 << 20;

const STORE_TIMEOUT: Duration = Duration::from_secs(3_600);

type Body = BoxStream<'static, Result<Bytes, Failure>>;

impl Inbox {
    /// Stores a file and lists it. An empty one is only listed, and is refused if its path has content already.
    #[boxed]
    pub async fn receive(
        self,
        path: FolderPath,
        length: Option<u64>,
        modified_ms: Option<u64>,
        path_has_content: bool,
        mut body: Body,
    ) -> Result<SentFile, Failure> {
        // This goes on if the client leaves: a broken upload has to be cancelled, and a whole one listed.
        let receiving = async move {
            let empty = self.sent_file(&path)?.filter(SentFile::is_empty);
            let modified_ms = modified_ms.or(empty.and_then(given_time));

            let received =
                self.store(path.clone(), length, modified_ms, path_has_content, &mut body).await;
            if let Err(failure) = &received {
                self.report_refusal(&path, failure).await;
                self.forget_if_empty(&path).await;
            }

            let mut drained = 0;
            while received.is_err()
                && drained < DRAINED_BYTES_MAX
                && let Some(Ok(bytes)) = body.next().await
            {
                drained += bytes.len();
            }
            received
        };
        tokio::spawn(receiving)
            .await
            .map_err(|error| Failure::new(ErrorCode::Internal, error.to_string()))?
    }

    async fn store(
        &self,
        path: FolderPath,
        length: Option<u64>,
        modified_ms: Option<u64>,
        path_has_content: bool,
        body: &mut Body,
    ) -> Result<SentFile, Failure> {
        self.check_new(&path)?;
        let mut head = Vec::new();
        while head.len() < HEAD_BYTES
            && let Some(bytes) = body.try_next().await?
        {
            head.extend_from_slice(&bytes);
        }
        let is_video = is_surely_video(path.name(), &head)?;
        if self.refuses_audio && is_audio(path.name(), &head) {
            return Err(Failure::new(
                ErrorCode::MediaRejected,
                "audio files are not accepted from a phone",
            )
            .hint("set the app to send only videos"));
        }
        if head.is_empty() && length.is_some_and(|bytes| bytes > 0) {
            return Err(Failure::new(ErrorCode::Invalid, "the content of the file did not arrive")
                .hint("check that no proxy drops the body of a chunked request"));
        }
        if head.is_empty() {
            return self.list_empty(path, modified_ms, path_has_content).await;
        }

        let folder = self.library_folder(&path.parent())?;
        let request = v1::BeginRequest {
            upload: UploadId::from_random(rand::random()).to_string(),
            file_name: video_name(path.name()).to_owned(),
            tags: Vec::from_iter(
                (!folder.is_top())
                    .then(|| v1::Tag { key: FOLDER_TAG.to_owned(), value: folder.to_string() }),
            ),
            size: length.unwrap_or(0),
            file_modified_ms: modified_ms.unwrap_or(0),
            on_duplicate: v1::OnDuplicate::Leave.into(),
            keep_unplayable: is_video,
            // Phones give one name to different videos, and may send an old one late.
            path_rule: v1::PathRule::Beside.into(),
            ..v1::BeginRequest::default()
        };
        let mut upload = self.uploader.begin_handle(&self.call, request.clone()).await?;

        let whole = stream::iter([Ok(Bytes::from(head))]).chain(body).boxed();
        let file = match self.upload(&mut upload, &path, request, whole).await {
            Ok(file) => file,
            Err(failure) => {
                // An upload that cannot be cancelled expires, or is stored already.
                let _ = upload.abort().await;
                return Err(failure);
            }
        };
        self.commit(SentChange::Put { path, file: Some(file) }).await?;
        Ok(file)
    }

    async fn list_empty(
        &self,
        path: FolderPath,
        modified_ms: Option<u64>,
        path_has_content: bool,
    ) -> Result<SentFile, Failure> {
        if path_has_content {
            return Err(Failure::new(ErrorCode::Conflict, "cannot empty a file over WebDAV")
                .hint("send the new file under another name"));
        }
        self.library_folder(&path.parent())?;

        let sent_ms = wall_ms();
        let file = SentFile::empty(modified_ms.unwrap_or(sent_ms), sent_ms);
        self.commit(SentChange::Put { path, file: Some(file) }).await?;
        Ok(file)
    }

    /// A file whose content was refused must not look as if it had arrived.
    async fn forget_if_empty(&self, path: &FolderPath) {
        let file = self.sent_file(path).ok().flatten();
        if file.is_some_and(|file| file.is_empty()) {
            // If that fails too, it stays listed with its true size.
            let _ = self.forget(path).await;
        }
    }

    /// Sends the body into a session that `request` has begun, and waits until it is stored.
    async fn upload(
        &self,
        upload: &mut UploadHandle<'_>,
        path: &FolderPath,
        request: v1::BeginRequest,
        body: BoxStream<'_, Result<Bytes, Failure>>,
    ) -> Result<SentFile, Failure> {
        let modified_ms = Some(request.file_modified_ms).filter(|ms| *ms > 0);
        let mut hasher = Hasher::default();
        let bytes = upload.append(body.inspect_ok(|bytes| hasher.update(bytes)).boxed()).await?;
        let sha256 = hasher.finish();

        let (admission, new_video) = self.admission(path, upload.id, sha256).await?;
        match admission {
            Admission::Normal => {}
            Admission::IntoTrash | Admission::Private { is_beside_trashed: false, .. } => {
                upload.amend(v1::BeginRequest { private: true, ..request }).await?;
            }
            Admission::Private { is_beside_trashed: true, .. } => {
                let on_duplicate = v1::OnDuplicate::New.into();
                upload.amend(v1::BeginRequest { private: true, on_duplicate, ..request }).await?;
            }
        }

        upload.finish(bytes, Vec::new()).await?;
        let stored = tokio::time::timeout(STORE_TIMEOUT, upload.until_stored()).await;
        let video = stored
            .map_err(|_| Failure::new(ErrorCode::Timeout, "the file is not stored yet"))??;

        // A duplicate is answered with an existing video, and so is a file that repairs one.
        let has_made_video = video == new_video;
        let is_trashed = upload.session.is_trashed;
        if is_trashed && !self.sender.is_phone() {
            return Err(Failure::new(ErrorCode::Conflict, "this file is in the library's trash")
                .hint("to bring it back, upload it in the browser or with vsctl"));
        }
        if is_trashed || (has_made_video && admission == Admission::IntoTrash) {
            self.trash_from_now(video).await?;
        }
        if has_made_video && let Some(notice) = self.notice(admission, upload.id, sha256)? {
            self.report(ReportKind::Notice, path, notice).await;
        }

        let sent_ms = wall_ms();
        let modified_ms = modified_ms.unwrap_or(sent_ms);
        Ok(SentFile { sha256, bytes, modified_ms, sent_ms, video, has_made_video })
    }

    /// Decides what becomes of a file. Also returns the id that a new video would get.
    async fn admission(
        &self,
        path: &FolderPath,
        upload: UploadId,
        sha256: Hash,
    ) -> Result<(Admission, VideoId), Failure> {
        let state = self.uploader.meta().read().await?;
        block_in_place(|| {
            let view = state.view();
            let expired = || Failure::new(ErrorCode::NotFound, "the upload has expired");
            let record = view.upload(upload)?.ok_or_else(expired)?;
            Ok((Admission::of(&view, &self.sender, path, &record, sha256)?, record.video))
        })
    }

    /// Says why fewer people see a new video than see its folder, if that is so.
    fn notice(
        &self,
        admission: Admission,
        upload: UploadId,
        sha256: Hash,
    ) -> Result<Option<&'static str>, Failure> {
        let state = self.uploader.meta().local();
        let Some(record) = state.view().upload(upload)? else { return Ok(None) };

        Ok(match admission {
            Admission::IntoTrash => Some("it is in the trash because it was removed earlier"),
            Admission::Private { was_own: true, .. } => {
                Some("it is private because the same file was removed or trimmed earlier")
            }
            Admission::Private { .. } if is_uncut_file(&state.view(), &record, sha256)? => {
                Some(explain_confinement(&Confinement::Uncut))
            }
            // The reason would tell of a video that the account may never have seen.
            Admission::Private { .. } => Some("it is private until you choose who sees it"),
            Admission::Normal => record.listing.confinement.as_ref().map(explain_confinement),
        })
    }

    /// Gives a video the full `trash.keep`, also if it is in the trash already. Both changes are one
    /// command, so nobody sees it in between.
    async fn trash_from_now(&self, video: VideoId) -> Result<(), Failure> {
        let changes = vec![(video, VideoChange::Restore), (video, VideoChange::Trash)];
        self.uploader
            .meta()
            .change_as_node(LibraryCommand::VideosChange { changes })
            .await
            .map(drop)
    }
}

/// The modification time of a file, if its client has given it one.
fn given_time(file: SentFile) -> Option<u64> {
    (file.modified_ms != file.sent_ms).then_some(file.modified_ms)
}

/// Whether a file is audio by its name or its first bytes. Ogg and others begin alike with and without video.
fn is_audio(name: &str, head: &[u8]) -> bool {
    match SentKind::of(name) {
        SentKind::Video(name) => has_audio_extension(Path::new(name)) || infer::audio::is_m4a(head),
        _ => infer::is_audio(head),
    }
}

/// Whether to keep a file even if ffmpeg cannot read it. Fails for what is surely no video.
fn is_surely_video(name: &str, head: &[u8]) -> Result<bool, Failure> {
    let what = match SentKind::of(name) {
        SentKind::Video(_) => return Ok(true),
        SentKind::Unknown if !infer::is_image(head) => return Ok(infer::is_video(head)),
        SentKind::Unknown | SentKind::Photo => {
            "photos are not stored: this library only accepts videos"
        }
        SentKind::Unwanted if name.starts_with('.') => {
            let what = "hidden files are not stored, such as those in a phone's trash";
            return Err(Failure::new(ErrorCode::MediaRejected, what)
                .hint("set the app to skip names that start with a dot"));
        }
        SentKind::Unwanted => "this file is not stored: this library only accepts videos",
    };
    Err(Failure::new(ErrorCode::MediaRejected, what).hint("set the app to send only videos"))
}
