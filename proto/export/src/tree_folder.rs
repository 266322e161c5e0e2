//! A local folder that gets files under their uploaded paths, from a library, a backup or bare disks.
//!
//! Invariants:
//! - Nothing is written outside the folder, even through a link in it.
//! - A file is replaced only if it equals an earlier version of its path, which the source still has.

use std::{
    collections::HashSet,
    fs::{self, File, Metadata},
    io::{self, Read, Seek, SeekFrom, Write},
    path::{Path, PathBuf},
};

use vs_client::cli::local_files::{create_folders, folder_of, sync_name};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::{Hash, Hasher},
    text::sanitize,
};
use vs_library::kept::{Extent, path::KeptPath};

use crate::{
    checksum::has_content,
    folder::Exporting,
    local_names::{LocalNames, Probe},
    written_files::{content_of, create_beside, create_folder, file_error, publish, sync_present},
};

const COPY_BYTES: usize = 1 << 20;

#[derive(Debug)]
pub struct TreeFolder {
    root: PathBuf,
    is_dry_run: bool,
    names: LocalNames,
    /// The folders that are known to be no symbolic links, nor to be below one.
    checked_folders: HashSet<PathBuf>,
}

/// A file that the folder does not have yet.
#[derive(Debug)]
pub struct MissingFile {
    /// Where the source is to create the file, before it calls [`Self::finish`].
    pub path: PathBuf,
    pub extent: Extent,
    pub modified_ms: u64,
    /// The earlier version that it replaces, as that was when it was compared.
    outdated: Option<(PathBuf, Metadata)>,
}

/// Creates a folder that only its owner can open, since it may get private videos. One that exists stays as it is.
pub fn create_private(root: &Path) -> Result<(), Failure> {
    create_folders(root, 0o700, |_| Ok(())).map_err(|error| file_error(root, "create", &error))
}

impl TreeFolder {
    /// Prepares a folder for these paths, and reports each name that it cannot hold.
    pub fn open<'a>(
        root: &Path,
        paths: impl Iterator<Item = &'a KeptPath>,
        command: &dyn Exporting,
    ) -> Result<Self, Failure> {
        let is_dry_run = command.is_dry_run();
        if !is_dry_run {
            create_folder(root)?;
        }

        let names = LocalNames::of(paths, &Probe::inside((!is_dry_run).then_some(root)));
        for path in &names.substituted {
            let local = root.join(names.get(path));
            command.message(&sanitize(&format!(
                "! this file system cannot hold the name {path}, so it becomes {}",
                local.display()
            )));
        }
        Ok(Self { root: root.to_owned(), is_dry_run, names, checked_folders: HashSet::new() })
    }

    #[must_use]
    pub fn destination(&self, path: &KeptPath) -> PathBuf {
        self.root.join(self.names.get(path))
    }

    pub fn add_empty_folder(&mut self, path: &KeptPath) -> Result<(), Failure> {
        let dest = self.destination(path);
        self.check_no_link(&dest)?;
        if self.is_dry_run { Ok(()) } else { create_folder(&dest) }
    }

    /// Makes room for a file. Returns `None` if the folder has it already. `earlier` are the versions that it may replace.
    pub async fn prepare(
        &mut self,
        path: &KeptPath,
        extent: Extent,
        modified_ms: u64,
        earlier: &[Extent],
    ) -> Result<Option<MissingFile>, Failure> {
        let dest = self.destination(path);
        self.check_no_link(folder_of(&dest))?;

        let Ok(present) = dest.symlink_metadata() else {
            if !self.is_dry_run {
                create_folder(folder_of(&dest))?;
            }
            return Ok(Some(MissingFile::at(dest, None, extent, modified_ms)));
        };
        if has_content(&dest, extent.bytes, extent.sha256).await {
            return if self.is_dry_run { Ok(None) } else { sync_present(&dest).map(|()| None) };
        }

        let same_size = earlier.iter().any(|version| version.bytes == present.len());
        let found =
            if present.is_file() && same_size { Some(content_of(&dest).await?) } else { None };
        if !found.is_some_and(|found| earlier.iter().any(|version| version.sha256 == found.sha256))
        {
            return Err(Failure::new(
                ErrorCode::Conflict,
                "it exists with other content, and was not overwritten",
            )
            .hint("upload it first, move it away, or download into an empty folder"));
        }

        let missing = MissingFile::at(dest, Some(present), extent, modified_ms);
        if !self.is_dry_run {
            // An interrupted run may have written the file without putting it in place.
            let _ = fs::remove_file(&missing.path);
        }
        Ok(Some(missing))
    }

    /// Fails if a folder, or one between it and the top, is a symbolic link.
    pub fn check_no_link(&mut self, folder: &Path) -> Result<(), Failure> {
        let is_unchecked = |folder: &&Path| {
            folder.starts_with(&self.root)
                && *folder != self.root
                && !self.checked_folders.contains(*folder)
        };
        let unchecked = Vec::from_iter(folder.ancestors().take_while(is_unchecked));

        if let Some(link) = unchecked.iter().find(|folder| folder.is_symlink()) {
            return Err(Failure::new(
                ErrorCode::Conflict,
                format!("{} is a symbolic link", link.display()),
            )
            .hint("download into an empty folder"));
        }
        self.checked_folders.extend(unchecked.into_iter().map(Path::to_owned));
        Ok(())
    }
}

impl MissingFile {
    /// Describes a file for `dest`. If something is `present` there, the file is written beside it, and then takes its place.
    #[must_use]
    pub fn at(dest: PathBuf, present: Option<Metadata>, extent: Extent, modified_ms: u64) -> Self {
        let Some(present) = present else {
            return Self { path: dest, extent, modified_ms, outdated: None };
        };

        // The name is the same in each run, so that a download can resume.
        let name = Hash::of(dest.file_name().unwrap_or_default().as_encoded_bytes());
        let path =
            dest.with_file_name(format!(".vsctl-{}-{}.new", name.short(), extent.sha256.short()));
        Self { path, extent, modified_ms, outdated: Some((dest, present)) }
    }

    #[must_use]
    pub fn replaces_earlier(&self) -> bool {
        self.outdated.is_some()
    }

    /// Copies and verifies the file's bytes from a local copy of its holder's original, and finishes it.
    pub fn copy_from(self, original: &Path) -> Result<(), Failure> {
        let unreadable = |error: io::Error| file_error(original, "read", &error);
        let mut from = File::open(original).map_err(unreadable)?;
        from.seek(SeekFrom::Start(self.extent.offset)).map_err(unreadable)?;
        let mut from = from.take(self.extent.bytes);

        let mut file = create_beside(&self.path)?;
        let mut hasher = Hasher::default();
        let mut buffer =
            vec![0; usize::try_from(self.extent.bytes).map_or(COPY_BYTES, |it| it.min(COPY_BYTES))];
        while let length @ 1.. = from.read(&mut buffer).map_err(unreadable)? {
            hasher.update(&buffer[..length]);
            file.write_all(&buffer[..length])
                .map_err(|error| file_error(&self.path, "write", &error))?;
        }

        if hasher.finish() != self.extent.sha256 {
            return Err(Failure::new(ErrorCode::Integrity, "its stored bytes are damaged"));
        }
        publish(file, &self.path, self.modified_ms)?;
        self.finish()
    }

    /// Puts a written file in place of the earlier version, unless somebody has changed that meanwhile.
    pub fn finish(self) -> Result<(), Failure> {
        let Some((dest, before)) = self.outdated else { return Ok(()) };

        let state_of = |file: &Metadata| (file.len(), file.modified().ok());
        if !dest.symlink_metadata().is_ok_and(|now| state_of(&now) == state_of(&before)) {
            let _ = fs::remove_file(&self.path);
            return Err(Failure::new(
                ErrorCode::Conflict,
                "it was changed during the download, and was not overwritten",
            ));
        }

        // Some file systems keep no permissions.
        if before.is_file() {
            let _ = fs::set_permissions(&self.path, before.permissions());
        }
        fs::rename(&self.path, &dest)
            .and_then(|()| sync_name(&dest))
            .map_err(|error| file_error(&dest, "write", &error))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Quiet;

    impl Exporting for Quiet {
        fn is_dry_run(&self) -> bool {
            false
        }

        fn message(&self, _: &str) {}
    }

    fn extent_of(content: &str) -> Extent {
        Extent::whole(content.len() as u64, Hash::of(content.as_bytes()))
    }

    /// Offers the version `new`, which follows `old`, to a folder that has `local`. Returns what the folder has afterwards.
    async fn update(local: &str, edited_meanwhile: Option<&str>) -> (bool, String) {
        let root = tempfile::tempdir().unwrap();
        let source = root.path().join("source");
        let dest = root.path().join("a");
        fs::write(&source, "new").unwrap();
        fs::write(&dest, local).unwrap();

        let path = KeptPath::new("a");
        let mut folder = TreeFolder::open(root.path(), [&path].into_iter(), &Quiet).unwrap();
        let missing = folder.prepare(&path, extent_of("new"), 0, &[extent_of("old")]).await;
        edited_meanwhile.inspect(|content| fs::write(&dest, content).unwrap());

        let written =
            missing.and_then(|missing| missing.map_or(Ok(()), |it| it.copy_from(&source)));
        (written.is_ok(), fs::read_to_string(dest).unwrap())
    }

    #[tokio::test]
    async fn only_an_unchanged_earlier_version_is_replaced() {
        assert_eq!(update("old", None).await, (true, "new".to_owned()));
        assert_eq!(update("new", None).await, (true, "new".to_owned()));
        assert_eq!(update("own", None).await, (false, "own".to_owned()));
        assert_eq!(update("old", Some("edited")).await, (false, "edited".to_owned()));
    }
}
