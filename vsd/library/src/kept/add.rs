//! What an uploader asks beside the upload of a pack: to name videos, and which files it need not send.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
};
use vs_library::{
    folder::FolderPath,
    kept::{
        KeptFile, KeptFiles,
        path::KeptPath,
        tree::TreeFile,
        version::{UploadedAs, Version},
    },
};
use vs_wire::v1::{self, FilePlan};
use vsd_base::{boxed, call::Call};
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        Command, FilesCommand, LibraryCommand, PathUploader, View,
        table::{Scope, VideoRecord},
    },
};

use crate::{
    upload::migration::record_stored_files,
    upload::{packs::find_for_files, request_size::check_file_count},
    videos::{file_reader::FileReader, files::is_returnable, service::Library},
};

/// Finds out which files an uploader has to send for some videos, or without any for their folder.
struct Planner<'r, 'a> {
    reader: &'r mut FileReader<'a>,
    videos: BTreeSet<VideoId>,
    /// For each pack that was read, the videos that it belongs to. `None` if it does not spare the uploader a file.
    packs: BTreeMap<VideoId, Option<BTreeSet<VideoId>>>,
}

impl Library {
    /// Notes the paths under which videos were uploaded. Those that they have already cost no log entry.
    #[boxed]
    pub async fn name_files(
        &self,
        call: &Call,
        names: Vec<v1::VideoName>,
    ) -> Result<v1::NameFilesResponse, Failure> {
        check_file_count(names.len())?;
        record_stored_files(&self.meta).await?;
        let state = self.meta.read().await?;
        let view = state.view();
        let visibility = Visibility::new(&view, &call.caller)?;
        let uploader = uploader_of(&call.caller);

        let mut new = Vec::new();
        let mut replaced = Vec::new();
        for name in names {
            let video = find_for_files(&view, &visibility, &call.caller, parse_id(&name.video)?)?;
            let file = KeptFile::from(name.file.unwrap_or_default());
            let file = KeptFile::new(file.path, file.modified_ms, file.content);
            if has_name(&video, &file.path) {
                continue;
            }

            let others = video.kept_files().iter().filter(|other| other.path != file.path);
            KeptFiles { files: others.chain([&file]).cloned().collect(), ..KeptFiles::default() }
                .check()?;
            if would_replace(&view, uploader, &video, &file)? {
                replaced.push(file.path.as_str().to_owned());
            }
            new.push((video.id, file));
        }

        if !new.is_empty() {
            let command: Command = if view.records_files()? {
                FilesCommand::Name { names: new, uploader }.into()
            } else {
                LibraryCommand::FilesNamed { names: new }.into()
            };
            self.meta.change(&call.repeatable(), command, false).await?;
        }
        Ok(v1::NameFilesResponse { replaced })
    }

    /// Says of each file whether it is the newest version of its path, and all these videos have it. A pack that is damaged
    /// or in the trash does not count. Neither does the pack of another account, unless the caller is an operator.
    #[boxed]
    pub(crate) async fn plan_files(
        &self,
        caller: &Caller,
        request: &v1::PlanFilesRequest,
    ) -> Result<v1::PlanFilesResponse, Failure> {
        check_file_count(request.files.len().max(request.videos.len()))?;
        self.meta.read().await?;

        self.with_files(caller, |reader| {
            let mut videos = BTreeSet::new();
            for id in &request.videos {
                videos.insert(
                    find_for_files(&reader.view, &reader.visibility, caller, parse_id(id)?)?.id,
                );
            }

            let replaces = reader.view.records_files()?;
            let mut planner = Planner { reader, videos, packs: BTreeMap::new() };
            let plans = request.files.iter().map(|file| planner.plan(file).map(Into::into));
            Ok(v1::PlanFilesResponse { plans: plans.collect::<Result<_, _>>()?, replaces })
        })
        .await
    }
}

fn uploader_of(caller: &Caller) -> PathUploader {
    PathUploader { account: caller.account(), is_operator: caller.has(Scope::Operate) }
}

/// Whether naming a video with this path again would change nothing.
fn has_name(video: &VideoRecord, path: &KeptPath) -> bool {
    let is_settled =
        |version: Version| version.is_current() && version.uploaded_as == UploadedAs::PartOfFolder;
    video.kept_files().iter().any(|file| file.path == *path && file.version.is_none_or(is_settled))
}

fn would_replace(
    view: &View<'_>,
    uploader: PathUploader,
    video: &VideoRecord,
    file: &KeptFile,
) -> Result<bool, Failure> {
    let is_own = uploader.is_operator || uploader.account == video.access.owner;
    if !is_own {
        return Ok(false);
    }
    let Some(extent) = file.content.extent_in(view.original_of(video)?) else { return Ok(false) };

    let newest = view.newest_versions(&file.path)?;
    let owner = uploader.path_owner(video.access.owner, &newest);
    Ok(newest
        .iter()
        .any(|row| row.owner == owner && row.extent.is_some_and(|it| it.sha256 != extent.sha256)))
}

impl Planner<'_, '_> {
    fn plan(&mut self, file: &v1::LocalFile) -> Result<FilePlan, Failure> {
        let path = KeptPath::new(&file.path);
        let sha256 = vs_wire::hash_from_wire(&file.sha256).ok();
        let mut newest = self.stored_as(&path, sha256)?;
        newest.retain(|file| file.version.is_none_or(|version| !version.is_replaced));

        let mut having = BTreeSet::new();
        let mut is_kept = false;
        for equal in newest.iter().filter(|file| file.sha256() == sha256 && !file.is_trashed()) {
            if let Some(videos) = self.videos_of_usable(equal.holder)? {
                having.extend(videos);
                is_kept = true;
            }
        }
        if is_kept && self.videos.is_subset(&having) {
            return Ok(FilePlan::Kept);
        }

        // The uploader has not hashed the file until it hears `Changed`, so that is also the answer if it may be `Kept`.
        let is_unread = sha256 == Some(Hash([0; 32]));
        let account = uploader_of(self.reader.caller).account;
        let rows = self.reader.view.newest_versions(&path)?;
        let owner = uploader_of(self.reader.caller).path_owner(account, &rows);
        let owner = owner.map(|owner| owner.to_string()).unwrap_or_default();
        newest.retain(|file| is_unread || file.owner == owner);

        let is_changed = !newest.is_empty() && newest.iter().all(|file| file.sha256() != sha256);
        Ok(if is_changed { FilePlan::Changed } else { FilePlan::New })
    }

    /// Lists the versions of a file, or the records of an empty folder if there is no hash.
    fn stored_as(
        &mut self,
        path: &KeptPath,
        sha256: Option<Hash>,
    ) -> Result<Vec<TreeFile>, Failure> {
        match sha256 {
            Some(_) => self.reader.uploaded_as(path),
            None => self.reader.empty_folder(&FolderPath::of_tag(path.as_str())),
        }
    }

    /// Returns the videos of a pack that can return its files, and that stays for as long as the planned files should.
    fn videos_of_usable(&mut self, id: VideoId) -> Result<Option<BTreeSet<VideoId>>, Failure> {
        if !self.packs.contains_key(&id) {
            let view = self.reader.view;
            let mut usable = None;
            if let Some(record) = view.video(id)?
                && let Some(pack) = record.pack()
                && let Some(asset) = view.asset(record.asset)?
                && is_returnable(&view, &asset)?
            {
                let is_own = record.access.owner == self.reader.caller.account();
                let is_operator = self.reader.caller.has(Scope::Operate);
                let fits = if pack.videos.is_empty() {
                    self.videos.is_empty()
                        && (is_own || (is_operator && record.access.owner.is_none()))
                } else {
                    !pack.videos.is_disjoint(&self.videos) && (is_own || is_operator)
                };
                usable = fits.then(|| pack.videos.clone());
            }
            self.packs.insert(id, usable);
        }
        Ok(self.packs[&id].clone())
    }
}

fn parse_id(text: &str) -> Result<VideoId, Failure> {
    text.parse()
        .map_err(|_| Failure::new(ErrorCode::Invalid, format!("invalid video id `{text:.40}`")))
}
