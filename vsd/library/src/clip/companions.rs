//! Takes single files out of packs: the subtitle files of a video that is trimmed, or files that are purged.
//!
//! A pack never changes, so the node writes new packs of its files.
//!
//! Invariant: a pack is removed only after the packs that replace it are stored.

use futures::{StreamExt, stream};
use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{UploadId, VideoId},
    manifest::TrackKind,
};
use vs_library::{
    files::kinds::{is_any_subtitles, is_picture_or_audio},
    kept::{
        Content, KeptFile, KeptFiles, Pack,
        archive::{END, Entry, EntryKind},
        version::Version,
    },
    naming::VideoFacts,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_state::meta::{
    Command, FilesCommand, View,
    table::{VideoAccess, VideoRecord},
};

use super::{details::redundancy_of, file::unreadable_original, service::Clipper};
use crate::videos::media::Media;

/// The most files that one notice names.
const NAMES_MAX: usize = 10;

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
            self.write_pack(call, &record, previews, subtitles).await?;
            self.write_pack(call, &record, pack, others).await?;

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

    /// Replaces a pack by one without the files that go. A pack in the trash is left alone, since it is purged as a whole.
    #[boxed]
    pub(crate) async fn repack_without(
        &self,
        call: &Call,
        id: VideoId,
        goes: &(dyn Fn(&KeptFile) -> bool + Sync),
    ) -> Result<(), Failure> {
        let _turn = self.repacking.lock().await;
        let meta = self.uploader.meta();
        let record = meta.read().await?.view().video(id)?;
        let Some(record) =
            record.filter(|it| it.trashed.is_none() && it.kept_files().iter().any(goes))
        else {
            return Ok(());
        };

        // The new pack is nobody's until it takes over, so it needs no quota. If that fails, it expires like all removed files.
        let unused = Version { is_replaced: true, is_removed: true, ..Version::default() };
        let others = record.kept_files().iter().filter(|file| !goes(file));
        let others =
            others.map(|file| KeptFile { version: Some(unused), ..file.clone() }).collect();
        let unowned = VideoRecord { access: VideoAccess::default(), ..record.clone() };
        let successor = self
            .write_pack(call, &unowned, record.pack().cloned().unwrap_or_default(), others)
            .await?;

        let dropped =
            meta.change_as_node(FilesCommand::PackDrop { pack: id, successor }).await.map(drop);
        if let (Err(_), Some(pack)) = (&dropped, successor) {
            let _ = meta.change_as_node(FilesCommand::PackDrop { pack, successor: None }).await;
        }
        dropped.map_err(|failure| failure.hint("try again"))
    }

    /// Stores some `files` of the pack `source` as a new pack, with the same owner, folder and redundancy. Returns its id.
    #[boxed]
    async fn write_pack(
        &self,
        call: &Call,
        source: &VideoRecord,
        mut pack: Pack,
        mut files: Vec<KeptFile>,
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

        let subject = source.title.rsplit_once(" (").map(|(subject, _)| subject);
        let described = v1::BeginRequest::of_pack(pack.clone(), subject, &Vec::from_iter(&entries));
        files.iter_mut().for_each(|file| file.packed_as = None);
        let kept = KeptFiles { files, pack: Some(pack), ..KeptFiles::default() };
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

/// Says which kept files a trim takes away, and which stay although they may show what it removes.
pub(super) fn notices_of_trim(view: &View<'_>, video: VideoId) -> Result<Vec<String>, Failure> {
    let packs = live_packs(view, video)?;

    let mut leaving = Vec::new();
    let mut staying = Vec::new();
    for record in &packs {
        let Some(pack) = record.pack() else { continue };
        for file in record.kept_files().iter().filter(|file| !file.is_removed()) {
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
    let uploaded = view.video(video)?.map(|video| video.uploaded_files()).unwrap_or_default();
    let in_folders = uploaded.iter().filter(|file| file.version.is_some_and(Version::leaves_gap));
    let paths = Vec::from_iter(in_folders.map(|file| file.path.as_str()));
    if !paths.is_empty() {
        notices.push(format!(
            "uploaded folders are incomplete without the uncut file: {}",
            listed(&paths)
        ));
    }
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
