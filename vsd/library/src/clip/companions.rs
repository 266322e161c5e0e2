//! Takes single files out of a video's packs: its subtitle files when it is trimmed, or a file that an editor removes.
//!
//! A pack never changes, so the node writes new packs of its files.
//!
//! Invariant: a pack is removed only after the packs that replace it are stored.

use std::collections::BTreeSet;

use futures::{StreamExt, stream};
use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{UploadId, VideoId},
    manifest::TrackKind,
};
use vs_library::{
    files::kinds::{is_any_subtitles, is_picture_or_audio},
    kept::{
        Content, KeptFile, KeptFiles, Pack,
        archive::{END, Entry, EntryKind},
    },
    naming::VideoFacts,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_state::meta::{Command, View, table::VideoRecord};

use super::{details::redundancy_of, file::unreadable_original, service::Clipper};
use crate::videos::{change::Change, find::find_own_video, media::Media};

/// The most files that one notice names.
const NAMES_MAX: usize = 10;
/// How often a removal looks for its file. Only a concurrent removal makes it find the file a second time.
const REPACK_ROUNDS_MAX: usize = 5;

impl Clipper {
    /// Gives the subtitle files of a video packs of their own, which a trim leaves with the uncut video like its proxies.
    #[boxed]
    pub(super) async fn set_subtitle_files_apart(
        &self,
        call: &Call,
        video: &VideoRecord,
    ) -> Result<(), Failure> {
        let _turn = self.repacking.lock().await;
        let state = self.uploader.meta().read().await?;
        for (record, pack) in packs_that_stay(&state.view(), video.id)? {
            let (subtitles, others): (Vec<_>, Vec<_>) =
                record.kept_files().iter().cloned().partition(is_subtitle_file);
            if subtitles.is_empty() {
                continue;
            }

            let previews = Pack { has_previews: true, ..pack.clone() };
            self.write_pack(call, video, &record, previews, subtitles).await?;
            self.write_pack(call, video, &record, pack, others).await?;

            // The old pack goes last, and only if no upload has given it a further video meanwhile.
            let now = self.uploader.meta().read().await?.view().video(record.id)?;
            if now.is_some_and(|now| now.pack() != record.pack()) {
                let what = "the video's files were changed concurrently; nothing was trimmed";
                return Err(Failure::new(ErrorCode::Conflict, what).hint("try again"));
            }
            self.uploader.meta().change_as_node(Command::VideoPurge { video: record.id }).await?;
        }
        Ok(())
    }

    /// Removes the kept files with this hash from a video. Each pack with one moves to the trash, from where it can be restored,
    /// and a new pack keeps its other files.
    #[boxed]
    pub async fn remove_kept_file(
        &self,
        call: &Call,
        video: &str,
        sha256: Hash,
    ) -> Result<(), Failure> {
        let _turn = self.repacking.lock().await;

        // Another node may repack at the same time, and write a pack that still has this file.
        for round in 0..REPACK_ROUNDS_MAX {
            let state = self.uploader.meta().read().await?;
            let video = find_own_video(&state.view(), &call.caller, video)?;
            let mut records = live_packs(&state.view(), video.id)?;
            let known = BTreeSet::from_iter(records.iter().map(|record| record.id));

            records.retain(|record| record.kept_files().iter().any(|file| has_hash(file, sha256)));
            match (records.is_empty(), round) {
                (true, 0) => {
                    return Err(Failure::new(
                        ErrorCode::NotFound,
                        "the video no longer has this file",
                    ));
                }
                (true, _) => return Ok(()),
                (false, _) => {}
            }
            for record in &records {
                self.repack_without(call, &video, record, sha256, &known).await?;
            }
        }
        Err(Failure::new(ErrorCode::Conflict, "the video's files were changed concurrently")
            .hint("try again"))
    }

    /// Replaces a pack by one without a file. `known` are the video's packs from before.
    async fn repack_without(
        &self,
        call: &Call,
        video: &VideoRecord,
        record: &VideoRecord,
        sha256: Hash,
        known: &BTreeSet<VideoId>,
    ) -> Result<(), Failure> {
        // The dry run refuses a pack that also belongs to a video which the caller may not edit.
        self.library
            .change(&call.repeatable(), &record.id.to_string(), Change::Trash, true)
            .await?;

        let others = record.kept_files().iter().filter(|file| !has_hash(file, sha256));
        let pack = record.pack().cloned().unwrap_or_default();
        let written = self.write_pack(call, video, record, pack, others.cloned().collect()).await?;

        // If another node has replaced the pack meanwhile, the new one here would bring back the file that it has removed.
        let live = live_packs(&self.uploader.meta().read().await?.view(), video.id)?;
        let is_of_other_node =
            |pack: &VideoRecord| Some(pack.id) != written && !known.contains(&pack.id);
        let outdated = if live.iter().any(|pack| pack.id == record.id) {
            Some(record.id)
        } else if live.iter().any(is_of_other_node) {
            written
        } else {
            None
        };

        if let Some(pack) = outdated {
            self.library
                .change(&call.repeatable(), &pack.to_string(), Change::Trash, false)
                .await?;
        }
        Ok(())
    }

    /// Stores some `files` of the pack `source` as a new pack, with the same owner, folder and redundancy. Returns its id.
    #[boxed]
    async fn write_pack(
        &self,
        call: &Call,
        video: &VideoRecord,
        source: &VideoRecord,
        mut pack: Pack,
        files: Vec<KeptFile>,
    ) -> Result<Option<VideoId>, Failure> {
        if files.is_empty() {
            return Ok(None);
        }
        let as_node = self.as_node(call);
        let found = self.library.local().find_holder(&as_node.caller, source.id)?;
        let media = block_in_place(|| Media::open(&self.library, &self.reader, &found))?;
        let original = media.first(TrackKind::Original).ok_or_else(unreadable_original)?;

        let entries = Vec::from_iter(files.iter().map(entry_of));
        let mut parts = Vec::new();
        for (file, entry) in files.iter().zip(&entries) {
            parts.push(stream::iter([Ok(entry.headers().into())]).boxed());
            if let Content::Part(extent) = file.content {
                parts.push(media.read(original, extent.range()));
            }
            parts.push(stream::iter([Ok(entry.padding().into())]).boxed());
        }
        parts.push(stream::iter([Ok(END.as_slice().into())]).boxed());

        // A pack remembers its purged videos, but an upload may not name them.
        let state = self.uploader.meta().local();
        for id in pack.videos.clone() {
            if state.view().video(id)?.is_none() {
                pack.videos.remove(&id);
            }
        }

        let described = v1::BeginRequest::of_pack(
            pack.clone(),
            Some(&video.naming().title),
            &Vec::from_iter(&entries),
        );
        let origin = source.facts.kept.as_ref().map(|kept| kept.origin.clone()).unwrap_or_default();
        let kept = KeptFiles { origin, files, pack: Some(pack) };
        let request = v1::BeginRequest {
            upload: UploadId::from_random(rand::random()).to_string(),
            tags: Vec::from_iter(
                source.tags.clone().into_iter().map(|(key, value)| v1::Tag { key, value }),
            ),
            facts: Some(VideoFacts { kept: Some(Box::new(kept)), ..VideoFacts::default() }.into()),
            owner: state.view().owner(&source.access)?.map(|owner| owner.name).unwrap_or_default(),
            redundancy: redundancy_of(&state.view(), &found.asset)?,
            ..described
        };
        self.upload(&as_node, request, stream::iter(parts).flatten().boxed(), Vec::new())
            .await
            .map(Some)
    }
}

fn live_packs(view: &View<'_>, video: VideoId) -> Result<Vec<VideoRecord>, Failure> {
    let mut packs = view.packs_of(video)?;
    packs.retain(|record| record.trashed.is_none());
    Ok(packs)
}

fn has_hash(file: &KeptFile, sha256: Hash) -> bool {
    matches!(file.content, Content::Part(extent) if extent.sha256 == sha256)
}

/// Says which kept files a trim takes away, and which stay although they may show what it removes.
pub(super) fn notices_of_trim(view: &View<'_>, video: VideoId) -> Result<Vec<String>, Failure> {
    let packs = live_packs(view, video)?;

    let mut leaving = Vec::new();
    let mut staying = Vec::new();
    for record in &packs {
        let Some(pack) = record.pack() else { continue };
        for file in record.kept_files() {
            let name = file.path.name();
            if is_subtitle_file(file) {
                leaving.push(name);
            }
            if !pack.has_previews && is_picture_or_audio(name.as_ref()) {
                staying.push(name);
            }
        }
    }

    let mut notices = Vec::new();
    if !leaving.is_empty() {
        let names = listed(&leaving);
        notices.push(format!("subtitle files go to the trash with the uncut video: {names}"));
    }
    if !staying.is_empty() {
        let names = listed(&staying);
        notices.push(format!(
            "these files stay, and may show what is removed: {names}; the Edit page can remove each"
        ));
    }
    Ok(notices)
}

/// Joins the first [`NAMES_MAX`] names, and counts the others.
fn listed(names: &[&str]) -> String {
    match names.split_at_checked(NAMES_MAX) {
        Some((named, more @ [_, ..])) => format!("{} and {} more", named.join(", "), more.len()),
        _ => names.join(", "),
    }
}

/// Returns the packs that a trimmed video would keep.
fn packs_that_stay(view: &View<'_>, video: VideoId) -> Result<Vec<(VideoRecord, Pack)>, Failure> {
    let listed = view.packs_of(video)?.into_iter().filter(|record| record.trashed.is_none());
    let with_pack = listed.filter_map(|record| record.pack().cloned().map(|pack| (record, pack)));
    Ok(with_pack.filter(|(_, pack)| !pack.has_previews).collect())
}

fn is_subtitle_file(file: &KeptFile) -> bool {
    is_any_subtitles(file.path.name().as_ref())
}

fn entry_of(file: &KeptFile) -> Entry {
    let kind = match file.content {
        Content::Part(extent) => EntryKind::File { bytes: extent.bytes },
        Content::EmptyFolder | Content::Whole | Content::Container => EntryKind::EmptyFolder,
    };
    Entry { path: file.path.clone(), modified_ms: file.modified_ms, kind }
}
