//! Records the paths of new files, and decides what becomes of the files that had those paths.
//!
//! Invariants:
//! - An upload replaces only the versions of the owner whose history it continues.
//! - A file that arrives with its version, as from a backup, replaces none that is newer.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::{
    hash::Hash,
    id::{AccountId, VideoId},
};
use vs_library::kept::{
    Extent, KeptFile, KeptFiles,
    numbering::numbered,
    path::KeptPath,
    version::{UploadedAs, Version},
};

use super::context::{ApplyContext, ApplyError};
use crate::meta::{
    command::files::PathUploader,
    table::{
        UploadRecord, VideoRecord,
        files::{FileId, FileRow},
        uploads::PathRule,
        videos,
    },
    view::{Read, View},
};

/// So many numbers of a path are searched one by one for the same bytes. Beyond them, a bisection finds a free number.
const NUMBERS_COMPARED_MAX: u64 = 100;

/// The files that new versions have replaced, by their holders.
type ReplacedFiles = BTreeMap<VideoId, BTreeSet<FileId>>;

/// Gives versions to files of one holder, whose rows are written afterwards.
struct Recorder<'a> {
    view: View<'a>,
    holder: &'a VideoRecord,
    original: Extent,
    uploader: PathUploader,
    now_ms: u64,
    /// The paths that this recorder has given out, which the table does not have yet.
    given: BTreeSet<KeptPath>,
    replaced: ReplacedFiles,
}

impl ApplyContext<'_, '_> {
    /// Records the files of the video or the pack that an upload lists. The caller stores the record.
    pub(super) fn record_uploaded(
        &mut self,
        holder: &mut VideoRecord,
        upload: &UploadRecord,
    ) -> Result<(), ApplyError> {
        let Some(rule) = upload.listing.path else { return Ok(()) };
        let uploader =
            PathUploader { account: upload.access.owner, is_operator: !upload.access.is_confined };
        self.record_files(holder, rule, uploader, self.wall_ms)
    }

    /// Records the files of a holder that is older than the table, as it has served them. The caller stores the record.
    pub(super) fn record_stored(&mut self, holder: &mut VideoRecord) -> Result<(), ApplyError> {
        if !holder.has_unrecorded_files() {
            return Ok(());
        }
        let uploader = PathUploader { account: holder.access.owner, is_operator: false };
        // Files in the trash were not counted when the paths were numbered, so they come after all others.
        let uploaded_ms = if holder.trashed.is_some() { self.wall_ms } else { holder.created_ms };
        self.record_files(holder, PathRule::Beside, uploader, uploaded_ms)
    }

    /// Settles the paths of a restored holder in the history of the owner that it has just got. The caller stores the record.
    pub(super) fn record_restored(&mut self, holder: &mut VideoRecord) -> Result<(), ApplyError> {
        if !holder
            .kept_files()
            .iter()
            .any(|file| file.version.is_some_and(|version| version.awaits_owner))
        {
            return Ok(());
        }

        let uploader = PathUploader { account: holder.access.owner, is_operator: false };
        let mut recorder = Recorder::new(self.view(), holder, uploader, holder.created_ms)?;
        let mut files = Vec::new();
        for file in holder.uploaded_files() {
            let version = Version { awaits_owner: false, ..file.version.unwrap_or_default() };
            files.extend(match version.uploaded_ms {
                0 => recorder.record(file, PathRule::Beside, version.uploaded_as)?,
                _ => Some(recorder.adopt(file, version)?),
            });
        }

        let replaced = recorder.replaced;
        *holder.kept_files_mut() = files;
        self.mark_replaced(holder, replaced)
    }

    /// Numbers the files of a holder whose new owner has other bytes under their paths. The caller stores the record.
    pub(super) fn number_for_new_owner(&self, holder: &mut VideoRecord) -> Result<(), ApplyError> {
        if holder.kept_files().iter().all(|file| file.version.is_none()) {
            return Ok(());
        }
        self.move_files(holder, |file| Some(file.path.clone()))
    }

    fn record_files(
        &mut self,
        holder: &mut VideoRecord,
        rule: PathRule,
        uploader: PathUploader,
        now_ms: u64,
    ) -> Result<(), ApplyError> {
        let uploaded_as = match (&holder.facts.kept, rule) {
            (Some(_), _) => UploadedAs::PartOfFolder,
            (None, PathRule::IfFree) => UploadedAs::Provisional,
            (None, PathRule::Replace | PathRule::Beside | PathRule::Restore) => {
                UploadedAs::SingleVideo
            }
        };

        let mut recorder = Recorder::new(self.view(), holder, uploader, now_ms)?;
        let mut files = Vec::new();
        for file in holder.uploaded_files() {
            files.extend(match file.version {
                // A file of an older backup has no time yet.
                saved if rule == PathRule::Restore => {
                    let version = saved.unwrap_or(Version { uploaded_as, ..Version::default() });
                    Some(KeptFile {
                        version: Some(Version { awaits_owner: true, ..version }),
                        ..file
                    })
                }
                Some(version) => {
                    let uploaded_ms = recorder.credible_time(&file.path, version.uploaded_ms)?;
                    Some(
                        recorder
                            .adopt(file, Version { uploaded_ms, awaits_owner: false, ..version })?,
                    )
                }
                None => recorder.record(file, rule, uploaded_as)?,
            });
        }

        let replaced = recorder.replaced;
        *holder.kept_files_mut() = files;
        self.mark_replaced(holder, replaced)
    }

    /// Gives a video further paths, each as the newest version. The caller stores the record.
    pub(super) fn name_video<'n>(
        &mut self,
        video: &mut VideoRecord,
        names: impl Iterator<Item = &'n KeptFile>,
        uploader: PathUploader,
    ) -> Result<(), ApplyError> {
        // An editor may name the video of another account, but must not replace that account's files.
        let is_own = uploader.is_operator || uploader.account == video.access.owner;
        let rule = if is_own { PathRule::Replace } else { PathRule::Beside };
        let is_provisional = |file: &KeptFile| {
            file.version.is_some_and(|it| it.uploaded_as == UploadedAs::Provisional)
        };

        let mut kept = KeptFiles { files: video.kept_files().to_vec(), ..KeptFiles::default() };
        kept.files.retain(|file| !is_provisional(file));
        let mut recorder = Recorder::new(self.view(), video, uploader, self.wall_ms)?;
        for name in names {
            let name = KeptFile::new(name.path.clone(), name.modified_ms, name.content);
            let is_new = kept.files.iter().all(|file| file.path != name.path);
            if is_new && !kept.has_room_for(&name) {
                continue;
            }

            if let Some(named) = recorder.record(name, rule, UploadedAs::PartOfFolder)? {
                kept.files.retain(|file| file.path != named.path);
                kept.files.push(named);
            }
        }

        let replaced = recorder.replaced;
        *video.kept_files_mut() = kept.files;
        self.mark_replaced(video, replaced)
    }

    /// Moves files of a holder to new paths. One whose owner has other bytes there is numbered. The caller stores the record.
    pub(super) fn move_files(
        &self,
        holder: &mut VideoRecord,
        new_path: impl Fn(&KeptFile) -> Option<KeptPath>,
    ) -> Result<(), ApplyError> {
        let uploader = PathUploader { account: holder.access.owner, is_operator: false };
        let mut recorder = Recorder::new(self.view(), holder, uploader, self.wall_ms)?;

        let mut files = holder.kept_files().to_vec();
        for file in &mut files {
            let (Some(mut path), Some(version)) = (new_path(file), file.version) else { continue };
            if let Some(extent) = file.content.extent_in(recorder.original)
                && !version.is_replaced
            {
                let owner = if version.is_unowned { None } else { holder.access.owner };
                path = recorder.free_path(&path, owner, extent.sha256)?;
            }
            file.move_to(path, holder.is_pack());
        }

        // Two paths of a video may have become one, which stays if either was current.
        files.sort_by_key(|file| !file.version.is_some_and(Version::is_current));
        let mut seen = BTreeSet::new();
        files.retain(|file| holder.is_pack() || seen.insert(FileId::of(file)));
        files.sort_by_key(|file| FileId::of(file).offset);

        *holder.kept_files_mut() = files;
        Ok(())
    }

    /// Marks the files that `newer` has replaced. Each holder is written once, since a pack may have a thousand of them.
    fn mark_replaced(
        &mut self,
        newer: &VideoRecord,
        replaced: ReplacedFiles,
    ) -> Result<(), ApplyError> {
        for (id, files) in replaced.into_iter().filter(|(id, _)| *id != newer.id) {
            let Some(mut holder) = self.view().video(id)? else { continue };
            holder.change_versions(&files, |version| version.is_replaced = true);
            videos::put(self.txn, &holder)?;
        }
        Ok(())
    }
}

impl<'a> Recorder<'a> {
    fn new(
        view: View<'a>,
        holder: &'a VideoRecord,
        uploader: PathUploader,
        now_ms: u64,
    ) -> Read<Self> {
        let original = view.original_of(holder)?;
        Ok(Self {
            view,
            holder,
            original,
            uploader,
            now_ms,
            given: BTreeSet::new(),
            replaced: BTreeMap::new(),
        })
    }

    /// Takes a file with the version that it had in another library. It is an earlier one if its uploader has a newer one here.
    fn adopt(&mut self, file: KeptFile, mut version: Version) -> Read<KeptFile> {
        if let Some(extent) = file.content.extent_in(self.original)
            && !version.is_replaced
        {
            let owner = if version.is_unowned { None } else { self.holder.access.owner };
            let mut others = self.newest_of(&file.path, owner)?;
            others.retain(|row| !has_bytes(row, extent.sha256));

            version.is_replaced =
                others.iter().any(|row| row.version.uploaded_ms >= version.uploaded_ms);
            if !version.is_replaced {
                self.replace(others.iter());
            }
        }
        Ok(KeptFile { version: Some(version), ..file })
    }

    /// Corrects the time that an uploader claims for a version. The owner who came first keeps a path for operators, so
    /// nobody else may claim to have come before.
    fn credible_time(&self, path: &KeptPath, claimed_ms: u64) -> Read<u64> {
        let claimed_ms = claimed_ms.min(self.now_ms);
        let rows = self.view.file_versions(path)?;
        if self.uploader.is_operator || rows.iter().any(|row| row.owner == self.holder.access.owner)
        {
            return Ok(claimed_ms);
        }
        Ok(rows
            .iter()
            .map(|row| row.version.uploaded_ms.saturating_add(1))
            .fold(claimed_ms, u64::max))
    }

    fn replace<'r>(&mut self, rows: impl Iterator<Item = &'r FileRow>) {
        for row in rows {
            self.replaced.entry(row.holder).or_default().insert(row.id());
        }
    }

    /// Returns the file with its version, or `None` if the rule gives it no path.
    fn record(
        &mut self,
        mut file: KeptFile,
        rule: PathRule,
        uploaded_as: UploadedAs,
    ) -> Read<Option<KeptFile>> {
        let mut version = Version { uploaded_ms: self.now_ms, uploaded_as, ..Version::default() };
        let Some(Extent { sha256, .. }) = file.content.extent_in(self.original) else {
            return Ok(Some(KeptFile { version: Some(version), ..file }));
        };

        let (owner, mut newest) = self.history_of(&file.path)?;
        let is_taken = newest.iter().any(|row| !has_bytes(row, sha256));
        if rule == PathRule::IfFree && is_taken {
            return Ok(None);
        }

        // A tar file may have one path twice, and neither of its files is the later one.
        let is_repeated = self.holder.is_pack() && self.given.contains(&file.path);
        if (rule == PathRule::Beside && is_taken) || is_repeated {
            let path = self.free_path(&file.path, owner, sha256)?;
            newest = self.newest_of(&path, owner)?;
            file.move_to(path, self.holder.is_pack());
        }
        self.given.insert(file.path.clone());

        let (equal, others): (Vec<_>, Vec<_>) =
            newest.iter().partition(|row| has_bytes(row, sha256));
        let time_of = |row: &&FileRow| row.version.uploaded_ms;
        version.uploaded_ms = match others.iter().map(time_of).max() {
            Some(latest) => self.now_ms.max(latest.saturating_add(1)),
            None => equal.iter().map(time_of).min().unwrap_or(self.now_ms),
        };
        version.is_unowned = owner != self.holder.access.owner;
        self.replace(others.into_iter());
        Ok(Some(KeptFile { version: Some(version), ..file }))
    }

    /// Returns the owner whose history the uploader continues under a path, and the newest versions in that.
    fn history_of(&self, path: &KeptPath) -> Read<(Option<AccountId>, Vec<FileRow>)> {
        let mut newest = self.view.newest_versions(path)?;
        let owner = self.uploader.path_owner(self.holder.access.owner, &newest);
        newest.retain(|row| row.owner == owner && !row.version.awaits_owner);
        Ok((owner, newest))
    }

    fn newest_of(&self, path: &KeptPath, owner: Option<AccountId>) -> Read<Vec<FileRow>> {
        let mut newest = self.view.newest_versions(path)?;
        newest.retain(|row| row.owner == owner && !row.version.awaits_owner);
        Ok(newest)
    }

    /// Takes the first of `NAME.EXT`, `NAME (2).EXT` and so on under which the owner has no other bytes.
    fn free_path(
        &mut self,
        path: &KeptPath,
        owner: Option<AccountId>,
        sha256: Hash,
    ) -> Read<KeptPath> {
        let is_free = |number| -> Read<bool> {
            let path = numbered(path, number);
            let newest = self.newest_of(&path, owner)?;
            Ok(!self.given.contains(&path) && newest.iter().all(|row| has_bytes(row, sha256)))
        };

        let mut taken = 0;
        let mut free = 1;
        while !is_free(free)? {
            taken = free;
            free = if free < NUMBERS_COMPARED_MAX { free + 1 } else { free * 2 };
        }
        while free - taken > 1 {
            let middle = taken.midpoint(free);
            if is_free(middle)? {
                free = middle;
            } else {
                taken = middle;
            }
        }

        let path = numbered(path, free);
        self.given.insert(path.clone());
        Ok(path)
    }
}

fn has_bytes(row: &FileRow, sha256: Hash) -> bool {
    row.extent.is_some_and(|extent| extent.sha256 == sha256)
}

impl VideoRecord {
    pub(super) fn kept_files_mut(&mut self) -> &mut Vec<KeptFile> {
        &mut self.facts.kept.get_or_insert_default().files
    }

    /// Changes the versions of those of its recorded files that are among `ids`.
    pub(super) fn change_versions(
        &mut self,
        ids: &BTreeSet<FileId>,
        change: impl Fn(&mut Version),
    ) {
        let files = self.facts.kept.iter_mut().flat_map(|kept| &mut kept.files);
        let chosen = files.filter(|file| ids.contains(&FileId::of(file)));
        chosen.filter_map(|file| file.version.as_mut()).for_each(change);
    }
}
