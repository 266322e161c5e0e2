//! What an uploader asks beside the upload of a pack: to name videos, and which files it need not send.

use std::collections::{BTreeSet, HashMap};

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
};
use vs_library::{
    folder::FolderPath,
    kept::{Content, KeptFile, KeptFiles, path::KeptPath},
};
use vs_wire::v1::{self, FilePlan};
use vsd_base::{boxed, call::Call};
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        LibraryCommand, View,
        table::{Scope, VideoRecord},
    },
};

use crate::{
    upload::{packs::find_for_files, request_size::check_file_count},
    videos::{files::is_returnable, service::Library},
};

/// One version of a file that a pack holds.
struct KeptVersion {
    /// `None` for an empty folder.
    sha256: Option<Hash>,
    /// The position of its pack.
    pack: usize,
}

impl Library {
    /// Notes the paths under which videos were uploaded. Those that they have already cost no log entry.
    #[boxed]
    pub async fn name_files(&self, call: &Call, names: Vec<v1::VideoName>) -> Result<(), Failure> {
        check_file_count(names.len())?;
        let state = self.meta.read().await?;
        let view = state.view();
        let visibility = Visibility::new(&view, &call.caller)?;

        let mut new = Vec::new();
        for name in names {
            let video = find_for_files(&view, &visibility, &call.caller, parse_id(&name.video)?)?;
            let file = KeptFile::from(name.file.unwrap_or_default());
            if video.kept_files().iter().any(|known| known.path == file.path) {
                continue;
            }

            let files = video.kept_files().iter().chain([&file]).cloned().collect();
            KeptFiles { files, ..KeptFiles::default() }.check()?;
            new.push((video.id, file));
        }

        if !new.is_empty() {
            self.meta
                .change(&call.repeatable(), LibraryCommand::FilesNamed { names: new }, false)
                .await?;
        }
        Ok(())
    }

    /// Says of each file whether all these videos have it. A pack that is damaged or in the trash does not count.
    /// Neither does the pack of another account, unless the caller is an operator.
    #[boxed]
    pub(crate) async fn plan_files(
        &self,
        caller: &Caller,
        request: &v1::PlanFilesRequest,
    ) -> Result<v1::PlanFilesResponse, Failure> {
        check_file_count(request.files.len().max(request.videos.len()))?;
        self.meta.read().await?;
        let (state, catalog) = self.meta.catalog().await?;

        block_in_place(|| {
            let view = state.view();
            let visibility = Visibility::new(&view, caller)?;
            let mut videos = BTreeSet::new();
            for id in &request.videos {
                videos.insert(find_for_files(&view, &visibility, caller, parse_id(id)?)?.id);
            }

            let mut packs = usable_packs(&view, &catalog, &request.files)?;
            if !caller.has(Scope::Operate) {
                packs.retain(|pack| pack.access.owner == caller.account());
            }
            packs.retain(|pack| match pack.videos_of_pack().next() {
                None => videos.is_empty() && pack.access.owner == caller.account(),
                Some(_) => pack.videos_of_pack().any(|video| videos.contains(&video)),
            });

            let versions = versions_by_path(&packs);
            let plan = |file: &v1::LocalFile| {
                let known = versions.get(&KeptPath::new(&file.path)).map_or(&[][..], Vec::as_slice);
                plan_file(vs_wire::hash_from_wire(&file.sha256).ok(), known, &packs, &videos).into()
            };
            Ok(v1::PlanFilesResponse { plans: request.files.iter().map(plan).collect() })
        })
    }
}

/// Loads the packs that may hold one of these paths, and can return it.
fn usable_packs(
    view: &View<'_>,
    catalog: &Catalog,
    files: &[v1::LocalFile],
) -> Result<Vec<VideoRecord>, Failure> {
    let mut ids = BTreeSet::new();
    for file in files {
        let path = KeptPath::new(&file.path);
        let folder =
            if file.sha256.is_empty() { FolderPath::of_tag(path.as_str()) } else { path.folder() };
        ids.extend(catalog.kept.with_name_in(&folder, path.name()));
    }

    let mut packs = Vec::new();
    for id in ids {
        if let Some(pack) = view.video(id)?.filter(|it| it.is_pack() && it.trashed.is_none())
            && let Some(asset) = view.asset(pack.asset)?
            && is_returnable(view, &asset)?
        {
            packs.push(pack);
        }
    }
    Ok(packs)
}

fn versions_by_path(packs: &[VideoRecord]) -> HashMap<&KeptPath, Vec<KeptVersion>> {
    let mut versions = HashMap::<_, Vec<_>>::new();
    for (pack, record) in packs.iter().enumerate() {
        for file in record.kept_files() {
            let sha256 =
                if let Content::Part(extent) = file.content { Some(extent.sha256) } else { None };
            versions.entry(&file.path).or_default().push(KeptVersion { sha256, pack });
        }
    }
    versions
}

fn plan_file(
    sha256: Option<Hash>,
    known: &[KeptVersion],
    packs: &[VideoRecord],
    videos: &BTreeSet<VideoId>,
) -> FilePlan {
    let equal = Vec::from_iter(known.iter().filter(|version| version.sha256 == sha256));
    let having =
        BTreeSet::from_iter(equal.iter().flat_map(|version| packs[version.pack].videos_of_pack()));

    if equal.is_empty() && !known.is_empty() {
        FilePlan::Changed
    } else if !equal.is_empty() && videos.is_subset(&having) {
        FilePlan::Kept
    } else {
        FilePlan::New
    }
}

fn parse_id(text: &str) -> Result<VideoId, Failure> {
    text.parse()
        .map_err(|_| Failure::new(ErrorCode::Invalid, format!("invalid video id `{text:.40}`")))
}
