//! Files that a client has sent, and that somebody has since trashed, purged or trimmed.
//!
//! An app may delete its copy after a success, and sends a refused file again every night. So a
//! file is always stored, but in a way that does not undo its removal.

use std::cmp::Reverse;

use vs_core::{error::Failure, hash::Hash, id::AccountId, limit::PAGE_ITEMS_MAX};
use vs_library::folder::FolderPath;
use vsd_core_state::meta::{
    View,
    table::{
        TrackOptions, UploadRecord, VideoRecord,
        receipts::{ReceiptKey, Received},
        sent::{Sender, SentFile},
    },
};

use crate::videos::files::is_returnable;

/// What becomes of a file whose bytes have all arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Admission {
    /// It becomes a video, or is the duplicate of one.
    Normal,

    /// This phone has sent it before, so it becomes a private video in the trash.
    IntoTrash,
    /// It is no resend of a phone, so it becomes a private video.
    Private {
        /// Whether the account has a video with these bytes in the trash, which must not stand in
        /// for the new one.
        is_beside_trashed: bool,
        /// Whether the removed video was of the sender's own account.
        was_own: bool,
    },
}

impl Admission {
    pub(super) fn of(
        view: &View<'_>,
        sender: &Sender,
        path: &FolderPath,
        upload: &UploadRecord,
        sha256: Hash,
    ) -> Result<Self, Failure> {
        let is_removed_for_owner = is_taken_from_owner(view, sender, upload, sha256)?;

        // A video that somebody has brought back is found as a duplicate, or is repaired.
        let own = videos_with_bytes(view, upload.access.owner, sha256)?;
        if own.iter().any(|video| video.trashed.is_none()) {
            return Ok(Self::Normal);
        }

        let is_in_trash = !own.is_empty();
        let is_removed = is_removed_for_owner || is_in_trash;
        if is_removed && sender.is_phone() && has_sent(view, sender, path, sha256)? {
            Ok(Self::IntoTrash)
        } else if is_removed || (sender.is_phone() && is_removed_by_anyone(view, sha256)?) {
            Ok(Self::Private { is_beside_trashed: is_in_trash, was_own: is_removed })
        } else {
            Ok(Self::Normal)
        }
    }
}

/// Whether the sender's account once had these bytes, and their video was since purged, trimmed or
/// given away. A video that was purged as damaged leaves no receipt, and so does not count.
fn is_taken_from_owner(
    view: &View<'_>,
    sender: &Sender,
    upload: &UploadRecord,
    sha256: Hash,
) -> Result<bool, Failure> {
    let Some(Received::File { video, .. }) =
        view.received(sender.owner, ReceiptKey::File(sha256))?
    else {
        return Ok(false);
    };
    let Some(video) = view.video(video)? else { return Ok(true) };
    Ok(video.access.owner != upload.access.owner || !has_bytes(view, &video, sha256)?)
}

/// Whether any account once had these bytes, and their video was since purged or trimmed.
fn is_removed_by_anyone(view: &View<'_>, sha256: Hash) -> Result<bool, Failure> {
    for video in view.videos_received_from(sha256)? {
        match view.video(video)? {
            Some(video) if has_bytes(view, &video, sha256)? => {}
            _ => return Ok(true),
        }
    }
    Ok(false)
}

/// Returns the videos of an account that a plain upload of these bytes would be a duplicate of.
fn videos_with_bytes(
    view: &View<'_>,
    owner: Option<AccountId>,
    sha256: Hash,
) -> Result<Vec<VideoRecord>, Failure> {
    let options = TrackOptions { renditions: Vec::new(), keep_original: true, is_pack: false };
    let Some(asset) = view.asset_with_content(&sha256, &options)? else { return Ok(Vec::new()) };

    let mut videos = view.videos_of(asset.id, PAGE_ITEMS_MAX)?;
    videos.retain(|video| video.access.owner == owner);
    Ok(videos)
}

/// Whether these bytes are on the sender's list under any name.
fn has_sent(
    view: &View<'_>,
    sender: &Sender,
    path: &FolderPath,
    sha256: Hash,
) -> Result<bool, Failure> {
    // Most apps use the same path again, which saves reading the whole list.
    let at_path = view.sent_name(sender, path)?.and_then(|name| name.file);
    if at_path.is_some_and(|file| file.sha256 == sha256) {
        return Ok(true);
    }
    Ok(sent_files(view, sender)?.iter().any(|(_, file)| file.sha256 == sha256))
}

/// Returns the paths on a sender's list whose videos were trashed, purged or trimmed, and which its
/// `owner` has not uploaded again. The file that was sent last comes first.
pub fn removed_paths(
    view: &View<'_>,
    sender: &Sender,
    owner: AccountId,
) -> Result<Vec<FolderPath>, Failure> {
    let mut files = sent_files(view, sender)?;
    files.sort_by_key(|(_, file)| Reverse(file.sent_ms));

    let mut removed = Vec::new();
    for (path, file) in files {
        if is_kept(view, file)? {
            continue;
        }
        let others = videos_with_bytes(view, Some(owner), file.sha256)?;
        if others.iter().all(|video| video.trashed.is_some()) {
            removed.push(path);
        }
    }
    Ok(removed)
}

/// Returns all files on a sender's list that have content.
fn sent_files(view: &View<'_>, sender: &Sender) -> Result<Vec<(FolderPath, SentFile)>, Failure> {
    let mut files = Vec::new();
    let mut folders = vec![FolderPath::default()];
    while let Some(folder) = folders.pop() {
        for name in view.sent_names_in(sender, &folder)? {
            match name.file {
                Some(file) if file.is_empty() => {}
                Some(file) => files.push((name.path, file)),
                None => folders.push(name.path),
            }
        }
    }
    Ok(files)
}

/// Whether the video of a file still has its bytes, and is not in the trash.
pub(super) fn is_kept(view: &View<'_>, file: SentFile) -> Result<bool, Failure> {
    let listed = view.video(file.video)?.filter(|video| video.trashed.is_none());
    listed.map_or(Ok(false), |video| has_bytes(view, &video, file.sha256))
}

/// Whether the library or its trash can return a file's bytes: from the video that it became, or from
/// another of the sender's account, such as the uncut one of a trim.
pub(super) fn can_return(
    view: &View<'_>,
    owner: Option<AccountId>,
    file: SentFile,
) -> Result<bool, Failure> {
    let has_intact_file = |video: &VideoRecord| match view.asset(video.asset)? {
        Some(asset) if asset.sha256 == Some(file.sha256) && asset.original().is_some() => {
            is_returnable(view, &asset)
        }
        _ => Ok(false),
    };

    if let Some(video) = view.video(file.video)?
        && has_intact_file(&video)?
    {
        return Ok(true);
    }
    videos_with_bytes(view, owner, file.sha256)?.first().map_or(Ok(false), has_intact_file)
}

/// Whether the original of a video is the file with this hash, which it no longer is after a trim.
fn has_bytes(view: &View<'_>, video: &VideoRecord, sha256: Hash) -> Result<bool, Failure> {
    Ok(view.asset(video.asset)?.is_some_and(|asset| asset.sha256 == Some(sha256)))
}
