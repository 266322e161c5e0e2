//! Keeps what a folder has beside the bytes of its videos: their paths, their companions, and its other files.
//!
//! Invariants:
//! - Only files that are missing from the library are sent. One that takes the path of another leaves that as an earlier version.
//! - A file that cannot be read fails alone. Its pack is stored without it.

use std::{
    collections::{BTreeSet, HashMap},
    path::{Path, PathBuf},
};

use futures::{StreamExt, TryStreamExt, stream};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
};
use vs_export::checksum::{ReadFrom, length_and_hash};
use vs_library::{
    kept::{
        Content, Extent, FILES_MAX, KeptFile, Pack, archive::EntryKind, path::KeptPath,
        split_into_packs,
    },
    naming::stem_of,
};
use vs_wire::v1::{self, FileState};
use vsctl_base::{context::Context, ui::ProgressReporter};

use super::{
    pack::{FailedFile, PackError, PackedFile, modified_ms, upload_pack},
    source::evict_file,
    transfer::{TransferOptions, UploadOutcome},
};
use crate::{
    scan::{
        inventory::{KeepPlan, LocalFile, Origin, PlannedGroup, PlannedVideo},
        unreadable::unreadable,
    },
    verify::check_files,
};

/// Most packs are small, and their time goes into waiting for the log.
const GROUPS_AT_ONCE: usize = 8;
/// Stands for the hash of a file that has not been read. No bytes have it.
const UNREAD: Hash = Hash([0; 32]);

/// Where the files of an input go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recipient {
    Video(VideoId),
    /// Its video cannot be read, or is another account's, so they become files of their folder.
    Folder,
}

impl Recipient {
    /// Returns `None` if the upload has made no video.
    pub fn of(outcome: &UploadOutcome) -> Option<Self> {
        let session = outcome.session.as_ref()?;
        let id = session.video.parse().ok()?;
        Some(if session.is_of_another { Self::Folder } else { Self::Video(id) })
    }
}

/// What the library has under the path of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Plan {
    New,
    Kept,
    /// It has other bytes, which become an earlier version.
    Replaces,
    /// It has other bytes, which keep the path.
    IsNumbered,
}

impl Plan {
    fn is_changed(self) -> bool {
        matches!(self, Self::Replaces | Self::IsNumbered)
    }
}

/// What has become of the files, or in a dry run what would.
#[derive(Debug, Default)]
pub struct KeepReport {
    pub added: BTreeSet<PathBuf>,
    /// The library had these already.
    pub known: BTreeSet<PathBuf>,
    /// The paths in the library that had other bytes, which are earlier versions now.
    pub replaced: BTreeSet<KeptPath>,
    /// The same before the cluster has command version 27, when the new file is numbered instead.
    pub numbered: BTreeSet<KeptPath>,
    /// These were not kept, because their videos have failed, are in the trash or are gone.
    pub orphaned: BTreeSet<PathBuf>,
    pub failures: Vec<Failure>,
}

/// Keeps the files of one command.
#[derive(Debug)]
pub struct Keeper<'a> {
    /// By the paths of the inputs.
    pub recipients: &'a HashMap<PathBuf, Recipient>,
    pub transfer: &'a TransferOptions,
    pub reporter: &'a ProgressReporter,
    pub context: &'a Context,
}

impl KeepReport {
    fn merge(&mut self, other: Self) {
        self.added.extend(other.added);
        self.known.extend(other.known);
        self.replaced.extend(other.replaced);
        self.numbered.extend(other.numbered);
        self.orphaned.extend(other.orphaned);
        self.failures.extend(other.failures);
    }

    /// Counts files that were stored, or were there. Empty folders are not counted.
    fn count(&mut self, file: &PackedFile, plan: Plan) {
        if file.entry.kind == EntryKind::EmptyFolder {
            return;
        }

        match plan {
            Plan::Replaces => _ = self.replaced.insert(file.entry.path.clone()),
            Plan::IsNumbered => _ = self.numbered.insert(file.entry.path.clone()),
            Plan::New | Plan::Kept => {}
        }
        let counted = if plan == Plan::Kept { &mut self.known } else { &mut self.added };
        counted.insert(file.local.clone());
    }
}

impl Keeper<'_> {
    /// Goes on after a file that cannot be read, and stops when the library fails.
    pub async fn keep(&self, plan: &KeepPlan) -> KeepReport {
        let mut report = KeepReport::default();
        let concerns_library =
            |failure: &Failure| failure.code.is_retryable() || failure.code == ErrorCode::NoSpace;

        if !self.context.dry_run {
            report = self.name_videos(&plan.videos).await;
        }

        let groups = stream::iter(&plan.groups).map(|group| Box::pin(self.keep_group(group)));
        let mut reports = groups.buffer_unordered(GROUPS_AT_ONCE);
        while !report.failures.iter().any(concerns_library)
            && let Some(of_group) = reports.next().await
        {
            report.merge(of_group);
        }

        report.known.retain(|path| !report.added.contains(path));
        report
    }

    /// Notes the paths of videos.
    async fn name_videos(&self, videos: &[PlannedVideo]) -> KeepReport {
        let mut names = Vec::new();
        let mut report = KeepReport::default();

        for video in videos {
            let Some(Recipient::Video(id)) = self.recipients.get(&video.input) else { continue };
            let name =
                |file: KeptFile| v1::VideoName { video: id.to_string(), file: Some(file.into()) };

            match self.files_of(&video.origin).await {
                Ok(files) => names.extend(files.into_iter().map(name)),
                Err(failure) => report.failures.push(failure),
            }
        }

        for page in names.chunks(FILES_MAX) {
            let request = v1::NameFilesRequest { names: page.to_vec() };
            match self.context.query(request, rpc!(files.name_files)).await {
                Ok(named) => {
                    report.replaced.extend(named.replaced.iter().map(|path| KeptPath::new(path)))
                }
                Err(failure) => {
                    report.failures.push(failure);
                    break;
                }
            }
        }
        report
    }

    async fn files_of(&self, origin: &Origin) -> Result<Vec<KeptFile>, Failure> {
        let describe = |file: &LocalFile, content| {
            let metadata = file.path.metadata().map_err(|error| unreadable(&file.path, &error))?;
            Ok::<_, Failure>(KeptFile::new(self.path_of(file), modified_ms(&metadata), content))
        };

        let parts = match origin {
            Origin::Whole(file) => return Ok(vec![describe(file, Content::Whole)?]),
            Origin::Image(file) => return Ok(vec![describe(file, Content::Container)?]),
            Origin::Joined(parts) => parts,
        };
        if let [only] = &parts[..] {
            return Ok(vec![describe(only, Content::Whole)?]);
        }

        let mut files = Vec::new();
        let mut offset = 0;
        for part in parts {
            let (bytes, sha256) = hash_file(&part.path).await?;
            files.push(describe(part, Content::Part(Extent { offset, bytes, sha256 }))?);
            offset += bytes;
        }
        Ok(files)
    }

    async fn keep_group(&self, group: &PlannedGroup) -> KeepReport {
        let mut report = KeepReport::default();

        let recipients =
            Vec::from_iter(group.videos.iter().filter_map(|input| self.recipients.get(input)));
        let is_orphaned = recipients.is_empty() && !group.videos.is_empty();
        if is_orphaned && !self.context.dry_run {
            report.orphaned.extend(group.files.iter().map(|file| file.path.clone()));
            return report;
        }

        let mut files = Vec::new();
        for file in &group.files {
            match self.open(file).await {
                Ok(file) => files.push(file),
                Err(failure) => report.failures.push(failure),
            }
        }

        // In a dry run, its videos are yet to be uploaded.
        if is_orphaned {
            files.iter().for_each(|file| report.count(file, Plan::New));
            return report;
        }

        let id_of = |recipient: &Recipient| {
            if let Recipient::Video(id) = recipient { Some(*id) } else { None }
        };
        let videos = BTreeSet::from_iter(recipients.into_iter().filter_map(id_of));
        let pack = Pack { has_previews: group.has_previews && !videos.is_empty(), videos };
        let subject = if let [only] = &group.videos[..] { only.file_name() } else { None };
        let subject = subject.map(|name| stem_of(&name.to_string_lossy()).to_owned());

        let layers = with_unique_paths(files);
        let measure: fn(&PackedFile) -> (&KeptPath, u64) =
            |file| (&file.entry.path, file.entry.content_bytes());
        for some in layers.iter().flat_map(|layer| split_into_packs(layer, measure)) {
            if let Err(failure) =
                self.keep_files(some, &pack, subject.as_deref(), &mut report).await
            {
                report.failures.push(not_kept(some, failure));
                break;
            }
        }
        report
    }

    async fn open(&self, file: &LocalFile) -> Result<PackedFile, Failure> {
        let packed = PackedFile::open(&file.path, self.path_of(file))
            .map_err(|error| unreadable(&file.path, &error))?;
        if self.transfer.verifies_duplicates && packed.entry.kind != EntryKind::EmptyFolder {
            evict_file(&file.path).await?;
        }
        Ok(packed)
    }

    /// Sends the files that are missing from the library as one pack. A file that cannot be read is only noted in the report.
    async fn keep_files(
        &self,
        files: &[PackedFile],
        pack: &Pack,
        subject: Option<&str>,
        report: &mut KeepReport,
    ) -> Result<(), Failure> {
        let mut missing = Vec::new();
        for (file, plan) in self.plan(files, pack, report).await? {
            if plan == Plan::Kept || self.context.dry_run {
                report.count(&file, plan);
            } else {
                missing.push((file, plan));
            }
        }

        while !missing.is_empty() {
            let files = Vec::from_iter(missing.iter().map(|(file, _)| file.clone()));
            match upload_pack(
                &files,
                pack.clone(),
                subject,
                self.transfer,
                self.reporter,
                self.context,
            )
            .await
            {
                Ok(()) => break,
                Err(PackError::File(failed)) => {
                    remove_unreadable(&mut missing, failed, report).await
                }
                Err(PackError::Upload(failure)) => return Err(failure),
            }
        }

        for (file, plan) in missing {
            report.count(&file, plan);
        }
        Ok(())
    }

    /// Asks what the library has of each file. Only those whose paths it knows are read for that, and are left out if that fails.
    async fn plan(
        &self,
        files: &[PackedFile],
        pack: &Pack,
        report: &mut KeepReport,
    ) -> Result<Vec<(PackedFile, Plan)>, Failure> {
        let by_path = Vec::from_iter(files.iter().map(|file| to_wire(file, UNREAD)));
        let mut plans = self.ask(by_path, pack).await?;

        let mut readable = Vec::new();
        let mut by_content = Vec::new();
        for (file, plan) in files.iter().zip(&plans) {
            let mut sha256 = UNREAD;
            if plan.is_changed() && file.entry.kind != EntryKind::EmptyFolder {
                match hash_file(&file.local).await {
                    Ok((_, hash)) => sha256 = hash,
                    Err(failure) => {
                        report.failures.push(failure);
                        continue;
                    }
                }
            }
            readable.push(file.clone());
            by_content.push(to_wire(file, sha256));
        }

        if plans.iter().any(|plan| plan.is_changed()) {
            plans = self.ask(by_content.clone(), pack).await?;
        }
        if self.transfer.verifies_duplicates && !self.context.dry_run {
            self.forget_damaged(by_content, &mut plans).await?;
        }
        Ok(readable.into_iter().zip(plans).collect())
    }

    /// Has the library read the files that it has, and plans those anew that are not intact.
    async fn forget_damaged(
        &self,
        files: Vec<v1::LocalFile>,
        plans: &mut [Plan],
    ) -> Result<(), Failure> {
        let kept = files
            .into_iter()
            .zip(plans)
            .filter(|(file, plan)| **plan == Plan::Kept && !file.sha256.is_empty());
        let (files, mut plans): (Vec<_>, Vec<_>) = kept.unzip();

        let mut checks =
            check_files(v1::CheckFilesRequest { files, dry_run: false }, self.context).await?;
        while let Some(check) = checks.try_next().await? {
            if let Some(plan) = plans.get_mut(check.index as usize)
                && check.state() != FileState::Intact
            {
                **plan = Plan::New;
            }
        }
        Ok(())
    }

    /// A file without an answer counts as new.
    async fn ask(&self, files: Vec<v1::LocalFile>, pack: &Pack) -> Result<Vec<Plan>, Failure> {
        let count = files.len();
        let videos = pack.videos.iter().map(VideoId::to_string).collect();
        let request = v1::PlanFilesRequest { videos, files };

        let answer = self.context.query(request, rpc!(files.plan_files)).await?;
        let mut plans = Vec::from_iter(answer.plans().map(|plan| match plan {
            v1::FilePlan::New => Plan::New,
            v1::FilePlan::Kept => Plan::Kept,
            v1::FilePlan::Changed if answer.replaces => Plan::Replaces,
            v1::FilePlan::Changed => Plan::IsNumbered,
        }));
        plans.resize(count, Plan::New);
        Ok(plans)
    }

    fn path_of(&self, file: &LocalFile) -> KeptPath {
        let options = &self.transfer.options;
        options.paths.path_of(file).under(&options.top_folder())
    }
}

/// Splits files so that no list has a path twice. Two uploaded folders may have the same names, and a tar file must not.
fn with_unique_paths(files: Vec<PackedFile>) -> Vec<Vec<PackedFile>> {
    let mut counts = HashMap::<KeptPath, usize>::new();
    let mut layers = Vec::<Vec<_>>::new();

    for file in files {
        let count = counts.entry(file.entry.path.clone()).or_default();
        layers.resize_with(layers.len().max(*count + 1), Vec::new);
        layers[*count].push(file);
        *count += 1;
    }
    layers
}

/// Removes the file that has failed a pack, and the unreadable files after it. Those are read here first, because
/// otherwise a worn card would have the whole pack sent again for each of them.
async fn remove_unreadable(
    files: &mut Vec<(PackedFile, Plan)>,
    failed: FailedFile,
    report: &mut KeepReport,
) {
    let later = files.split_off(failed.index + 1);
    files.truncate(failed.index);
    report.failures.push(failed.failure);

    for (file, plan) in later {
        match file.check_readable().await {
            Ok(()) => files.push((file, plan)),
            Err(failure) => report.failures.push(failure),
        }
    }
}

/// Returns the length and the SHA-256 of a file.
async fn hash_file(path: &Path) -> Result<(u64, Hash), Failure> {
    length_and_hash(path, ReadFrom::Cache).await.map_err(|error| unreadable(path, &error))
}

/// An empty folder is sent without a hash.
fn to_wire(file: &PackedFile, sha256: Hash) -> v1::LocalFile {
    let is_folder = file.entry.kind == EntryKind::EmptyFolder;
    v1::LocalFile {
        path: file.entry.path.as_str().to_owned(),
        sha256: if is_folder { Vec::new() } else { sha256.0.to_vec() },
        holder: String::new(),
    }
}

fn not_kept(files: &[PackedFile], failure: Failure) -> Failure {
    let first = files.first().map(|file| file.local.display().to_string()).unwrap_or_default();
    let others =
        if files.len() > 1 { format!(" and {} more", files.len() - 1) } else { String::new() };
    Failure { what: format!("cannot keep {first}{others}: {}", failure.what), ..failure }
}
