//! Keeps the folders of an upload as playlists, if their clips went to other folders as duplicates.
//!
//! Invariant: an album, and each of its videos, is added only once. So what somebody has removed stays removed.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{PlaylistId, VideoId},
    limit::PAGE_ITEMS_MAX,
    natural::NaturalKey,
};
use vs_library::{
    camera_names::sort_name, files::cards::card_of, folder::FolderPath, naming::VideoKind,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        LibraryCommand, PlaylistCommand, View,
        table::{
            Directory, PlaylistKind, PlaylistRecord, Principals, VideoAccess, VideoRecord,
            ViewerId,
            playlists::Album,
            receipts::{Receipt, ReceiptKey, Received},
        },
    },
};

use super::{find::asset_of, playlists::free_name, service::Library};

const UPLOADED_VIDEOS_MAX: usize = 50_000;

impl Library {
    #[boxed]
    pub async fn keep_albums(
        &self,
        call: &Call,
        request: v1::KeepAlbumsRequest,
    ) -> Result<v1::KeptAlbums, Failure> {
        let state = self.meta.read().await?;
        if request.folders.iter().map(|folder| folder.videos.len()).sum::<usize>()
            > UPLOADED_VIDEOS_MAX
        {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("album detection is limited to {UPLOADED_VIDEOS_MAX} files"),
            ));
        }

        let mut kept = v1::KeptAlbums::default();
        for (folder, ids) in
            block_in_place(|| find_albums(&state.view(), &call.caller, &request.folders))?
        {
            let videos = self.oldest_first(&call.caller, ids)?;
            match self.keep_album(&call.repeatable(), folder.clone(), videos).await {
                Ok(album) => kept.items.extend(album),
                // The caller can repeat the call, and must not take its folders for kept.
                Err(why) if why.code.is_retryable() => return Err(why),
                Err(why) => {
                    kept.warnings.push(format!("{folder} was not saved as a playlist: {why}"))
                }
            }
        }
        Ok(kept)
    }

    /// Sorts videos by their dates of recording. Leaves out those that the caller cannot play.
    pub fn oldest_first(&self, caller: &Caller, ids: &[String]) -> Result<Vec<VideoId>, Failure> {
        block_in_place(|| {
            let state = self.meta.local();
            let mut dated = BTreeSet::new();
            for video in shown_videos(&state.view(), caller, ids)? {
                let date = self.date_of(&video, &asset_of(&state.view(), &video)?);
                dated.insert((
                    date.map_or(i64::MAX, |date| date.local_ms),
                    NaturalKey::of(&sort_name(&video.title)),
                    video.id,
                ));
            }
            Ok(dated.into_iter().map(|(.., id)| id).collect())
        })
    }

    /// Returns the playlist of a folder, if it has got videos.
    async fn keep_album(
        &self,
        call: &Call,
        folder: FolderPath,
        videos: Vec<VideoId>,
    ) -> Result<Option<v1::Playlist>, Failure> {
        let owner = call
            .caller
            .viewer()
            .ok_or_else(|| Failure::new(ErrorCode::Denied, "this token cannot create playlists"))?;
        let Some(playlist) = self.album_of(call, owner, folder, &videos).await? else {
            return Ok(None);
        };

        let state = self.meta.read().await?;
        let mut new = Vec::new();
        for video in videos {
            if state.view().received(owner, ReceiptKey::AlbumVideo(playlist, video))?.is_none() {
                new.push(video);
            }
        }

        // Receipts come last, so that an interrupted call can be repeated.
        let mut changed = None;
        for page in new.chunks(PAGE_ITEMS_MAX as usize) {
            let add = v1::ChangePlaylistRequest::setting(
                &playlist.to_string(),
                page.iter().map(VideoId::to_string).collect(),
                true,
            );
            changed = self.change_playlist(call, add).await?.playlist;
            let receipts = page
                .iter()
                .map(|&video| Receipt { owner, item: Received::AlbumVideo { playlist, video } })
                .collect();
            self.meta.change(call, LibraryCommand::ReceiptsAdd { receipts }, false).await?;
        }
        Ok(changed)
    }

    /// Finds or makes the playlist of a folder. Returns `None` if that was deleted.
    async fn album_of(
        &self,
        call: &Call,
        owner: ViewerId,
        folder: FolderPath,
        videos: &[VideoId],
    ) -> Result<Option<PlaylistId>, Failure> {
        let state = self.meta.read().await?;
        let view = state.view();
        if let Some(Received::Album { playlist, .. }) =
            view.received(owner, ReceiptKey::Album(&folder))?
        {
            return Ok(view.playlist(playlist)?.map(|playlist| playlist.id));
        }

        let id = PlaylistRecord::id_of(owner, format!("album {folder}").as_bytes());
        let viewers = are_all_private(&view, videos)?.then(Principals::new);
        let own = VideoAccess { owner: call.caller.account(), viewers, is_confined: false };
        let mut playlist = PlaylistRecord {
            id,
            kind: PlaylistKind::Named,
            name: folder.name().trim().to_owned(),
            owner,
            viewers: view.folder_rules()?.viewers(&view, &Directory::default(), &folder, &own)?,
            source: None,
            created_ms: 0,
            changed_ms: 0,
            album: Album { folder: Some(folder.clone()), ..Album::default() },
        };
        playlist.name = free_name(&view, &playlist)?;
        self.commit_to_playlist(call, id, PlaylistCommand::Create(playlist), false).await?;

        let receipts = vec![Receipt { owner, item: Received::Album { folder, playlist: id } }];
        self.meta.change(call, LibraryCommand::ReceiptsAdd { receipts }, false).await?;
        Ok(Some(id))
    }
}

/// Returns the folders that have lost a clip to another one, each with all its videos.
fn find_albums<'a>(
    view: &View<'_>,
    caller: &Caller,
    folders: &'a [v1::UploadedFolder],
) -> Result<Vec<(FolderPath, &'a [String])>, Failure> {
    let mut places = BTreeMap::<_, BTreeSet<_>>::new();
    for folder in folders {
        for id in &folder.videos {
            places.entry(id).or_default().insert(&folder.path);
        }
    }

    let mut albums = Vec::new();
    for v1::UploadedFolder { path, videos } in folders {
        let folder = FolderPath::parse(path)?;
        let repeated = Vec::from_iter(videos.iter().filter(|id| places[id].len() > 1).cloned());
        // A clip that somebody has moved out of its folder is not missing there.
        let has_lost_clip = shown_videos(view, caller, &repeated)?.iter().any(|video| {
            video.naming().kind == VideoKind::Clip
                && video.folder() != folder
                && video.facts.source_folder.as_ref() != Some(&folder)
        });
        // A camera has made the folders of a card, so none of them is an album.
        let is_on_card = card_of(Path::new(folder.as_str())).is_some();
        if has_lost_clip && !folder.is_top() && !is_on_card {
            albums.push((folder, &videos[..]));
        }
    }
    Ok(albums)
}

/// Returns those of the videos that the caller sees, and that are not in the trash. Only whole ids count, since any other
/// name could need a scan.
fn shown_videos(
    view: &View<'_>,
    caller: &Caller,
    ids: &[String],
) -> Result<Vec<VideoRecord>, Failure> {
    let visibility = Visibility::new(view, caller)?;
    let mut videos = Vec::new();
    for id in ids.iter().filter_map(|id| id.parse().ok()) {
        videos.extend(
            view.video(id)?.filter(|video| video.trashed.is_none() && visibility.sees(video)),
        );
    }
    Ok(videos)
}

fn are_all_private(view: &View<'_>, videos: &[VideoId]) -> Result<bool, Failure> {
    for id in videos {
        if view.video(*id)?.is_some_and(|video| video.access.viewers.is_none()) {
            return Ok(false);
        }
    }
    Ok(!videos.is_empty())
}
