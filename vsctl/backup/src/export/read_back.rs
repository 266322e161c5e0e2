//! What `vsctl upload -r` does for an export as a whole. Each video is read back by `vsctl_transfer`.
//!
//! Invariant: a folder that has videos keeps its viewers, and so does a playlist that the library has.

use std::{
    collections::{HashMap, HashSet},
    path::{Path, PathBuf},
};

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
    text::sanitize,
};
use vs_export::{
    index::{self, Index},
    tables::{FOLDER_RULES, FolderViewers, Kind, PLAYLISTS, REMOVED_SOURCES, SavedPlaylist},
    video::ExportedVideo,
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsctl_base::{calls::identity, context::Context};
use vsctl_transfer::scan::files::{Input, InputResult};

use crate::{
    format::rows::Row,
    tables::{
        restore::{check_accepted, send_pages},
        save::{fetch, is_admin},
    },
};

/// An export among the folders of an upload.
#[derive(Debug)]
pub struct Export {
    root: PathBuf,
    index: Index,
}

impl Export {
    /// Returns `None` for any other path.
    pub fn open(root: &Path) -> Result<Option<Self>, Failure> {
        Ok(Index::read(root)?.map(|index| Self { root: root.to_owned(), index }))
    }

    /// Returns a path by which the export around a file or a folder is found. A relative one may begin inside it.
    pub fn path_through_root(path: &Path) -> PathBuf {
        let is_in_export = |path: &Path| {
            let mut folders = path.ancestors().filter(|folder| !folder.as_os_str().is_empty());
            folders.any(|folder| folder.join(index::FILE).exists())
        };
        match path.canonicalize() {
            Ok(whole) if !is_in_export(path) && is_in_export(&whole) => whole,
            _ => path.to_owned(),
        }
    }

    /// Fails if the last run of the export has not written every video, since the library is then missing some too.
    pub fn check_complete(&self) -> Result<(), Failure> {
        if self.index.is_complete {
            return Ok(());
        }
        let what = format!("the export in {} is not complete", self.root.display());
        Err(Failure::new(ErrorCode::Partial, what)
            .because("it was interrupted, or some videos could not be read")
            .hint("keep the source library; run the export again, then retry this upload"))
    }

    /// Puts the videos of the export first and in their order, and leaves outdated files out. With `adds_unfound`, also adds
    /// those that a scan has not taken for videos.
    pub fn arrange(&self, inputs: &mut Vec<InputResult>, adds_unfound: bool, context: &Context) {
        let listed = HashSet::<PathBuf>::from_iter(
            self.index.videos.iter().map(|video| self.root.join(&video.path)),
        );
        let mut found = HashSet::new();
        inputs.retain(|input| match input {
            Ok(Input::File(path, _)) if listed.contains(path) => {
                found.insert(path.clone());
                false
            }
            Ok(Input::File(path, _)) if let Some(why) = self.reason_to_leave_out(path) => {
                context.ui.message(&sanitize(&format!(
                    "! skipped {}: {why}; to upload it, specify the file explicitly, with `--private` unless everybody may see it",
                    path.display()
                )));
                false
            }
            _ => true,
        });

        let paths = self.index.videos.iter().map(|video| self.root.join(&video.path));
        inputs.splice(
            ..0,
            paths
                .filter(|path| adds_unfound || found.contains(path))
                .map(|path| self.checked_input(path)),
        );
    }

    /// Says why a file that the index does not list is not uploaded.
    fn reason_to_leave_out(&self, path: &Path) -> Option<&'static str> {
        let below_root = path.strip_prefix(&self.root).ok()?;
        if !ExportedVideo::path_beside(path).exists() {
            return Some("it has no JSON file that sets its visibility");
        }

        // Only an interrupted run has files that are up to date and not listed.
        let is_outdated = self.index.is_complete || self.index.outdated.contains(below_root);
        is_outdated.then_some("it is from an earlier export")
    }

    fn checked_input(&self, path: PathBuf) -> InputResult {
        let leads_outside = path
            .canonicalize()
            .is_ok_and(|real| self.root.canonicalize().is_ok_and(|root| !real.starts_with(root)));
        let what = if leads_outside {
            "it is a link to a file outside the export"
        } else if path.exists() && !ExportedVideo::path_beside(&path).exists() {
            "its JSON file is missing, so its visibility is unknown"
        } else {
            return Ok(Input::File(path, Vec::new()));
        };
        Err((
            path.display().to_string(),
            Failure::new(ErrorCode::Invalid, what)
                .hint("upload that file separately with `--private`"),
        ))
    }

    /// Gives the folders that have no videos yet their viewers. A video whose folder does not get them has them itself.
    pub async fn restore_folders(
        &self,
        base: &FolderPath,
        context: &Context,
    ) -> Result<(), Failure> {
        if self.index.folders.is_empty() || identity(context).await?.token.is_none() {
            return Ok(());
        }
        if !is_admin(context).await? {
            context.ui.message("! restoring folder viewers requires the admin role; they are set on each video instead");
            return Ok(());
        }

        for saved in &self.index.folders {
            let folder = base.join(&saved.folder).as_str().to_owned();
            let listed = context
                .query(v1::BrowseRequest::of(v1::Shelf::Folder, &folder, 1), rpc!(library.browse))
                .await;
            match listed {
                Err(failure) if failure.code != ErrorCode::NotFound => return Err(failure),
                Ok(page) if page.total > 0 => continue,
                _ => {}
            }

            let rule = FolderViewers { folder: folder.clone(), ..saved.clone() };
            warn_unless_transient(
                add_rows(FOLDER_RULES, &[Row::new(rule.key(), &rule)], context).await,
                &format!("the viewers of {folder} were not restored"),
                context,
            )?;
        }
        Ok(())
    }

    /// Tells the library which downloads were removed, so that no import fetches them again.
    pub async fn restore_removed_sources(&self, context: &Context) -> Result<(), Failure> {
        let removed = &self.index.removed_sources;
        if removed.is_empty() {
            return Ok(());
        }
        if !is_admin(context).await? {
            context.ui.message(
                "! restoring the list of removed imports requires the admin role; \
             import with `--archive yt-dlp-archive.txt`",
            );
            return Ok(());
        }
        add_rows(
            REMOVED_SOURCES,
            &Vec::from_iter(removed.iter().map(|it| Row::new(it.key(), it))),
            context,
        )
        .await
    }

    /// Adds the playlists that the library does not have. `uploaded` has the id that each file has got.
    pub async fn restore_playlists(
        &self,
        uploaded: &HashMap<PathBuf, String>,
        is_private: bool,
        context: &Context,
    ) -> Result<(), Failure> {
        let new_ids = HashMap::<_, _>::from_iter(self.index.videos.iter().filter_map(|video| {
            Some((video.id.to_string(), uploaded.get(&self.root.join(&video.path))?))
        }));
        let account = identity(context).await?.token.map(|token| token.account);
        let keeps_owners = !is_private && is_admin(context).await?;
        let present = if keeps_owners { fetch(PLAYLISTS, context).await?.rows } else { Vec::new() };

        let mut missing = HashSet::<String>::from_iter(
            self.index.videos.iter().map(|video| video.id.to_string()),
        );
        missing.retain(|id| !new_ids.contains_key(id));

        for saved in &self.index.playlists {
            if present.iter().any(|own| own.key == saved.key()) {
                continue;
            }

            if saved.videos.iter().any(|id| missing.contains(id)) {
                context.ui.message(&sanitize(&format!(
                    "! the playlist {} is restored only by a run that uploads all its videos",
                    saved.name
                )));
                continue;
            }

            let mut playlist = saved.clone();
            let mut seen = HashSet::new();
            playlist.videos = saved
                .videos
                .iter()
                .filter_map(|id| new_ids.get(id).copied())
                .filter(|id| seen.insert(*id))
                .cloned()
                .collect();
            if is_private {
                playlist.viewers = Some(Vec::new());
            }

            let restored =
                restore_playlist(playlist, keeps_owners, account.as_deref(), context).await;
            warn_unless_transient(
                restored,
                &format!("the playlist {} was not restored", saved.name),
                context,
            )?;
        }
        Ok(())
    }
}

/// Restores a playlist for its owner if `keeps_owner` is set and the library has that account, and otherwise for the caller.
async fn restore_playlist(
    playlist: SavedPlaylist,
    keeps_owner: bool,
    account: Option<&str>,
    context: &Context,
) -> Result<(), Failure> {
    if keeps_owner {
        match add_rows(PLAYLISTS, &[Row::new(playlist.key(), &playlist)], context).await {
            Err(failure) if failure.code == ErrorCode::NotFound => {}
            restored => return restored,
        }
    }

    let id = if playlist.kind == Kind::Named {
        let request = v1::CreatePlaylistRequest {
            name: playlist.name,
            everyone: playlist.viewers.is_none(),
            source: playlist.source.unwrap_or_else(|| format!("export {}", playlist.id)),
            ..Default::default()
        };
        let made = context.mutate(request, rpc!(playlists.create_playlist)).await?;
        if made.videos > 0 || made.has_link {
            return Ok(());
        }
        made.id
    } else if account == Some(&playlist.owner) || playlist.videos.is_empty() {
        let is_favourites = playlist.kind == Kind::Favourites;
        let kind =
            if is_favourites { v1::PlaylistKind::Favourites } else { v1::PlaylistKind::WatchLater };
        kind.name().to_owned()
    } else {
        return Err(Failure::new(
            ErrorCode::Denied,
            format!("it belongs to the account {}", playlist.owner),
        ));
    };

    for videos in playlist.videos.chunks(PAGE_ITEMS_MAX as usize) {
        context
            .mutate(
                v1::ChangePlaylistRequest::setting(&id, videos.to_vec(), true),
                rpc!(playlists.change_playlist),
            )
            .await?;
    }
    Ok(())
}

/// Adds rows as if the user had named them. The library refuses one that would give somebody access.
async fn add_rows(table: &str, rows: &[Row], context: &Context) -> Result<(), Failure> {
    for page in rows.chunks(PAGE_ITEMS_MAX as usize) {
        let named_keys = page.iter().map(|row| row.key.clone()).collect();
        let request =
            v1::RestoreRowsRequest { table: table.to_owned(), named_keys, ..Default::default() };
        check_accepted(send_pages(request, page.iter(), context).await?)?;
    }
    Ok(())
}

fn warn_unless_transient(
    outcome: Result<(), Failure>,
    what: &str,
    context: &Context,
) -> Result<(), Failure> {
    match outcome {
        Err(failure) if !failure.code.is_retryable() => {
            context.ui.message(&sanitize(&format!("! {what}: {failure}")));
            Ok(())
        }
        outcome => outcome,
    }
}
