//! Takes one file, from its first byte until it is stored and listed.

use std::time::Duration;

use bytes::Bytes;
use futures::{
    StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::{Hash, Hasher},
    id::{UploadId, VideoId},
};
use vs_library::{
    files::sent::SentKind,
    folder::{FOLDER_TAG, FolderPath},
};
use vs_wire::v1;
use vsd_base::{boxed, system::wall_ms};
use vsd_core_state::meta::{
    command::library::SentChange,
    table::{
        receipts::{ReceiptKey, Received},
        sent::SentFile,
    },
};

use super::names::{Inbox, has_bytes, video_name};
use crate::upload::handle::UploadHandle;

/// So many bytes tell a photo from a video.
const HEAD_BYTES: usize = 512;

/// Many clients read no response until they have sent all. So this much of a refused file is read and dropped.
const DRAINED_BYTES_MAX: usize = 64 << 20;

const STORE_TIMEOUT: Duration = Duration::from_secs(3_600);

type Body = BoxStream<'static, Result<Bytes, Failure>>;

impl Inbox {
    /// Stores a file and lists it. Returns `None` for an empty one, which leaves nothing behind.
    #[boxed]
    pub async fn receive(
        self,
        path: FolderPath,
        length: Option<u64>,
        modified_ms: Option<u64>,
        mut body: Body,
    ) -> Result<Option<SentFile>, Failure> {
        // This goes on if the client leaves: a broken upload has to be cancelled, and a whole one listed.
        let receiving = async move {
            let received = self.store(path, length, modified_ms, &mut body).await;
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
        body: &mut Body,
    ) -> Result<Option<SentFile>, Failure> {
        self.check_new(&path)?;
        let mut head = Vec::new();
        while head.len() < HEAD_BYTES
            && let Some(bytes) = body.try_next().await?
        {
            head.extend_from_slice(&bytes);
        }
        let is_video = is_surely_video(path.name(), &head)?;
        if head.is_empty() {
            return Ok(None);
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
            ..v1::BeginRequest::default()
        };
        let mut upload = self.uploader.begin_handle(&self.call, request).await?;

        let whole = stream::iter([Ok(Bytes::from(head))]).chain(body).boxed();
        let file = match self.upload(&mut upload, whole, modified_ms).await {
            Ok(file) => file,
            Err(failure) => {
                // An upload that cannot be cancelled expires, or is stored already.
                let _ = upload.abort().await;
                return Err(failure);
            }
        };
        self.commit(SentChange::Put { path, file: Some(file) }).await?;
        Ok(Some(file))
    }

    async fn upload(
        &self,
        upload: &mut UploadHandle<'_>,
        body: BoxStream<'_, Result<Bytes, Failure>>,
        modified_ms: Option<u64>,
    ) -> Result<SentFile, Failure> {
        let mut hasher = Hasher::default();
        let bytes = upload.append(body.inspect_ok(|bytes| hasher.update(bytes)).boxed()).await?;
        let sha256 = hasher.finish();

        let video = match self.removed_video(sha256).await? {
            Some(video) => {
                self.check_may_leave_out("was sent before, and has since been removed or trimmed")?;
                upload.abort().await?;
                video
            }
            None => {
                upload.finish(bytes, Vec::new()).await?;
                let stored = tokio::time::timeout(STORE_TIMEOUT, upload.until_stored()).await;
                stored
                    .map_err(|_| Failure::new(ErrorCode::Timeout, "the file is not stored yet"))??
            }
        };
        if upload.session.is_trashed {
            self.check_may_leave_out("is in the library's trash")?;
        }

        let v1::Session { stored, deduplicated, is_added, .. } = upload.session;
        let sent_ms = wall_ms();
        Ok(SentFile {
            sha256,
            bytes,
            modified_ms: modified_ms.unwrap_or(sent_ms),
            sent_ms,
            video,
            has_made_video: stored && (is_added || !deduplicated),
        })
    }

    /// Only a phone gets a success for a file that is not kept, since it would send a refused one again every night. Other
    /// clients may delete their copy after a success.
    fn check_may_leave_out(&self, reason: &str) -> Result<(), Failure> {
        if self.sender.is_phone() {
            return Ok(());
        }
        Err(Failure::new(ErrorCode::Conflict, format!("this file {reason}"))
            .hint("to bring it back, upload it on the page or with vsctl"))
    }

    /// Returns the video that these bytes once became, if it was since purged, trimmed or given to another account. Any
    /// other file goes on as a duplicate, which repairs a damaged video.
    async fn removed_video(&self, sha256: Hash) -> Result<Option<VideoId>, Failure> {
        let state = self.uploader.meta().read().await?;
        let view = state.view();
        let Some(Received::File { video: id, .. }) =
            view.received(self.sender.owner, ReceiptKey::File(sha256))?
        else {
            return Ok(None);
        };

        let Some(video) = view.video(id)? else { return Ok(Some(id)) };
        let is_as_sent =
            video.access.owner == self.call.caller.account() && has_bytes(&view, &video, sha256)?;
        Ok((!is_as_sent).then_some(id))
    }
}

/// Whether to keep a file even if ffmpeg cannot read it. Fails for what is surely no video.
fn is_surely_video(name: &str, head: &[u8]) -> Result<bool, Failure> {
    let what = match SentKind::of(name) {
        SentKind::Video(_) => return Ok(true),
        SentKind::Unknown if !infer::is_image(head) => return Ok(infer::is_video(head)),
        SentKind::Unknown | SentKind::Photo => {
            "photos are not stored, since this library keeps only videos"
        }
        SentKind::Unwanted if name.starts_with('.') => {
            let what = "hidden files are not stored, such as those in a phone's trash";
            return Err(Failure::new(ErrorCode::MediaRejected, what)
                .hint("set the app to leave out names that begin with a dot"));
        }
        SentKind::Unwanted => "this file is not stored, since this library keeps only videos",
    };
    Err(Failure::new(ErrorCode::MediaRejected, what).hint("set the app to send only videos"))
}
