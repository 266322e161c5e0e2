//! Moves single files to the trash, takes them out of it, and purges them.
//!
//! Invariant: a video never loses its last path here. The caller is told to remove the video instead, so that its related
//! videos, its links and its companions are dealt with as for any removal.

use std::collections::{BTreeMap, BTreeSet, btree_map::Entry};

use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
    text::counted,
};
use vs_library::kept::{
    KeptFile,
    tree::{Tree, TreeFile},
};
use vs_wire::{failure_to_wire, v1};
use vsd_base::{boxed, call::Call};
use vsd_core_state::meta::{
    Command, FileChange, FilesCommand,
    table::{VideoRecord, files::FileId},
};

use super::names::{find_file, versions_in};
use crate::{
    clip::service::Clipper,
    upload::migration::record_stored_files,
    upload::request_size::check_file_count,
    videos::{
        file_reader::FileReader,
        packs::{check_may_change_pack, find_pack},
        service::Library,
    },
};

/// What a request changes.
#[derive(Default)]
struct ChangePlan {
    files: BTreeMap<VideoId, BTreeSet<FileId>>,
    /// The packs that leave the trash as a whole. Only an earlier release has put them there without their videos.
    restored_packs: BTreeSet<VideoId>,
    /// The holders that were read, since many files share one.
    holders: BTreeMap<VideoId, VideoRecord>,
}

/// What is to be done for one version of a file.
enum Step {
    Nothing,
    ChangeFile,
    ChangeVideo,
    RestorePack,
}

impl Library {
    /// Changes the files that some of the names mean. A file that cannot be changed does not keep the others from it.
    #[boxed]
    pub async fn change_files(
        &self,
        call: &Call,
        request: v1::ChangeFilesRequest,
        clipper: &Clipper,
    ) -> Result<v1::ChangeFilesResponse, Failure> {
        check_file_count(request.names.len())?;
        let change = request.change();
        let command = match change {
            v1::FileChange::Remove | v1::FileChange::RemoveEarlier => FileChange::Remove,
            v1::FileChange::Restore => FileChange::Restore,
            v1::FileChange::Purge => FileChange::Purge,
            v1::FileChange::Unspecified => {
                return Err(Failure::new(ErrorCode::Invalid, "the request names no change"));
            }
        };
        self.meta.read().await?;
        if !request.dry_run {
            record_stored_files(&self.meta).await?;
        }

        let mut plan = ChangePlan::default();
        let plan_all = |reader: &mut FileReader<'_>| {
            let mut changed = Vec::new();
            for (index, name) in (0..).zip(&request.names) {
                let planned = find_file(reader, name)
                    .and_then(|tree| tree.map(|tree| plan.add(reader, &tree, change)).transpose());
                let failed = |failure| v1::ChangedFile {
                    path: name.clone(),
                    failure: Some(failure_to_wire(&failure)),
                    ..Default::default()
                };
                changed.extend(
                    planned
                        .transpose()
                        .map(|file| v1::ChangedFile { index, ..file.unwrap_or_else(failed) }),
                );
            }
            Ok(changed)
        };
        let files = self.with_files(&call.caller, plan_all).await?;

        if !request.dry_run {
            self.carry_out(call, plan, command, clipper).await?;
        }
        Ok(v1::ChangeFilesResponse { files })
    }

    /// Moves some of the files that a video's details list to the trash, without their other versions.
    #[boxed]
    pub async fn remove_files_of_packs(
        &self,
        call: &Call,
        files: &[v1::StoredFile],
    ) -> Result<(), Failure> {
        record_stored_files(&self.meta).await?;
        let state = self.meta.read().await?;

        let mut ids = Vec::new();
        for file in files {
            let Some(pack) = find_pack(&state.view(), &call.caller, &file.holder)? else {
                continue;
            };
            check_may_change_pack(&state.view(), &call.caller, &pack)?;

            let offset = file.extent.as_ref().map(|extent| extent.offset);
            let all = pack.kept_files().iter().map(FileId::of);
            ids.extend(all.filter(|id| Some(id.offset) == offset).map(|id| (pack.id, id)));
        }
        self.change_in_steps(call, ids, FileChange::Remove).await
    }

    async fn carry_out(
        &self,
        call: &Call,
        plan: ChangePlan,
        change: FileChange,
        clipper: &Clipper,
    ) -> Result<(), Failure> {
        // The audit log outlasts a purge, so it gets no names.
        let count: usize = plan.files.values().map(BTreeSet::len).sum();
        if count > 0 {
            call.audit(format!(
                "{} {}",
                format!("{change:?}").to_lowercase(),
                counted(count, "file")
            ));
        }

        for video in plan.restored_packs {
            self.meta.change(&call.repeatable(), Command::VideoRestore { video }, false).await?;
        }
        if change == FileChange::Purge {
            for (holder, files) in &plan.files {
                self.purge_removed_files(
                    call,
                    *holder,
                    &|file| files.contains(&FileId::of(file)),
                    clipper,
                )
                .await?;
            }
            return Ok(());
        }

        let files = plan
            .files
            .into_iter()
            .flat_map(|(holder, files)| files.into_iter().map(move |file| (holder, file)));
        self.change_in_steps(call, files.collect(), change).await
    }

    pub(super) async fn change_in_steps(
        &self,
        call: &Call,
        mut files: Vec<(VideoId, FileId)>,
        change: FileChange,
    ) -> Result<(), Failure> {
        files.sort();
        for page in files.chunks(PAGE_ITEMS_MAX as usize) {
            let command = FilesCommand::Change { files: page.to_vec(), change };
            self.meta.change(&call.repeatable(), command, false).await?;
        }
        Ok(())
    }

    /// Purges the chosen ones among the removed files of a holder. A pack is written anew for that, so that their bytes go too.
    pub(super) async fn purge_removed_files(
        &self,
        call: &Call,
        holder: VideoId,
        is_chosen: &(dyn Fn(&KeptFile) -> bool + Sync),
        clipper: &Clipper,
    ) -> Result<(), Failure> {
        let Some(record) = self.meta.read().await?.view().video(holder)? else { return Ok(()) };
        let goes = |file: &KeptFile| file.is_removed() && is_chosen(file);
        if record.is_pack() {
            return clipper.repack_without(call, holder, &goes).await;
        }

        let files = record
            .kept_files()
            .iter()
            .filter(|file| goes(file))
            .map(|file| (holder, FileId::of(file)));
        self.change_in_steps(call, files.collect(), FileChange::Purge).await
    }
}

impl ChangePlan {
    /// Plans the change of one path. Nothing is added to the plan if that fails.
    fn add(
        &mut self,
        reader: &mut FileReader<'_>,
        tree: &Tree,
        change: v1::FileChange,
    ) -> Result<v1::ChangedFile, Failure> {
        let Some(shown) = versions_in(tree).next() else { return Ok(v1::ChangedFile::default()) };

        // The tree has one holder of each version, but all holders have to change.
        let mut versions = reader.uploaded_as(&shown.stored_path)?;
        versions.retain(|file| file.owner == shown.owner);
        if change == v1::FileChange::RemoveEarlier {
            let newest = tree.newest.first().map(TreeFile::sha256);
            versions.retain(|file| Some(file.sha256()) != newest);
        }

        let mut steps = Vec::new();
        for file in &versions {
            steps.push(self.step_for(reader, file, change)?);
        }

        let mut changed = BTreeSet::new();
        let mut videos = BTreeSet::new();
        for (file, step) in versions.iter().zip(steps) {
            match step {
                Step::Nothing => {}
                Step::ChangeVideo => _ = videos.insert(file.holder.to_string()),
                Step::RestorePack | Step::ChangeFile => {
                    changed.insert(file.sha256());
                    self.files.entry(file.holder).or_default().insert(FileId::of_version(file));
                    self.restored_packs
                        .extend(matches!(step, Step::RestorePack).then_some(file.holder));
                }
            }
        }

        if changed.is_empty() && videos.is_empty() {
            self.check_may_stay_unchanged(shown, change)?;
        }
        Ok(v1::ChangedFile {
            path: shown.path.as_str().to_owned(),
            versions: changed.len().try_into().unwrap_or(u32::MAX),
            videos: videos.into_iter().collect(),
            ..Default::default()
        })
    }

    fn step_for(
        &mut self,
        reader: &FileReader<'_>,
        file: &TreeFile,
        change: v1::FileChange,
    ) -> Result<Step, Failure> {
        if let Entry::Vacant(unknown) = self.holders.entry(file.holder) {
            let Some(record) = reader.view.video(file.holder)? else { return Ok(Step::Nothing) };
            check_may_change_pack(&reader.view, reader.caller, &record)?;
            unknown.insert(record);
        }
        let holder = &self.holders[&file.holder];
        let is_removed = file.version.is_some_and(|version| version.is_removed);

        let step = match (change, holder.trashed, file.is_in_pack) {
            (v1::FileChange::Remove | v1::FileChange::RemoveEarlier, ..) if file.is_trashed() => {
                Step::Nothing
            }
            (v1::FileChange::Remove | v1::FileChange::RemoveEarlier, ..) => {
                if file.is_in_pack || self.keeps_other_path(holder, file) {
                    Step::ChangeFile
                } else {
                    Step::ChangeVideo
                }
            }
            (_, None, _) if is_removed => Step::ChangeFile,
            (_, Some(_), false) => Step::ChangeVideo,
            (v1::FileChange::Restore, Some(_), true)
                if !reader.view.is_trashed_with_videos(holder)? =>
            {
                Step::RestorePack
            }
            _ => Step::Nothing,
        };

        if change == v1::FileChange::Purge
            && matches!(step, Step::ChangeFile)
            && !reader.controls(file)
        {
            return Err(Failure::new(
                ErrorCode::Denied,
                "editors can only permanently delete their own uploads",
            )
            .hint("leave it in the trash, which is emptied automatically, or ask an operator"));
        }
        Ok(step)
    }

    /// Whether a video still has a path after this file and the planned ones are removed.
    fn keeps_other_path(&self, video: &VideoRecord, file: &TreeFile) -> bool {
        let planned = self.files.get(&video.id);
        let stays = |other: &KeptFile| {
            let id = FileId::of(other);
            !other.is_removed()
                && id != FileId::of_version(file)
                && planned.is_none_or(|it| !it.contains(&id))
        };
        video.kept_files().iter().any(stays)
    }

    /// Fails for a request that has done nothing, unless the file is already as it asks.
    fn check_may_stay_unchanged(
        &self,
        file: &TreeFile,
        change: v1::FileChange,
    ) -> Result<(), Failure> {
        let refused =
            |what: &str| Failure::new(ErrorCode::Conflict, format!("{} {what}", file.path));
        let video =
            self.holders.get(&file.holder).and_then(|holder| holder.videos_of_pack().next());

        match (change, file.is_trashed(), video) {
            (v1::FileChange::Purge, false, _) => {
                Err(refused("is not in the trash").hint("move it there first, with `vsctl rm`"))
            }
            (v1::FileChange::Purge, true, _) => {
                Err(refused("is in the trash together with its video or other files")
                    .hint("purge the video, or wait until the trash is emptied"))
            }
            (v1::FileChange::Restore, true, Some(video)) => {
                Err(refused("is in the trash with its video")
                    .hint(format!("vsctl restore {}", video.short())))
            }
            _ => Ok(()),
        }
    }
}
