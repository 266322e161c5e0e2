//! Creates files and folders on the user's disks, so that they survive a power cut and `sudo`.

use std::{
    fs::{self, DirBuilder, File, Permissions},
    io::{self, ErrorKind, Write},
    os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt, lchown},
    path::Path,
};

use nix::unistd::geteuid;

/// Returns the folder that holds a path, which is `.` for a bare name.
#[must_use]
pub fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Makes the name of a file or a folder durable, by syncing the folder that holds it.
///
/// # Errors
/// When the disk fails. A network share that cannot sync folders is no error.
pub fn sync_name(path: &Path) -> io::Result<()> {
    match File::open(folder_of(path)).and_then(|folder| folder.sync_all()) {
        Err(error) if matches!(error.kind(), ErrorKind::InvalidInput | ErrorKind::Unsupported) => {
            Ok(())
        }
        // A folder that may be written but not listed cannot be opened.
        Err(error) if error.kind() == ErrorKind::PermissionDenied => {
            nix::unistd::sync();
            Ok(())
        }
        synced => synced,
    }
}

/// Creates a folder and its missing parents durably. The umask applies to `mode`. `on_created` gets
/// each new one, outermost first.
///
/// # Errors
/// When one cannot be created or synced, or `on_created` fails.
pub fn create_folders(
    folder: &Path,
    mode: u32,
    on_created: impl Fn(&Path) -> io::Result<()>,
) -> io::Result<()> {
    let is_missing = |path: &&Path| !path.as_os_str().is_empty() && !path.is_dir();
    let missing = Vec::from_iter(folder.ancestors().take_while(is_missing));

    for new in missing.into_iter().rev() {
        match DirBuilder::new().mode(mode).create(new) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists && new.is_dir() => {}
            created => created.and_then(|()| on_created(new))?,
        }
        sync_name(new)?;
    }
    Ok(())
}

/// Replaces a file atomically and durably. The umask applies to `mode`.
///
/// # Errors
/// When the folder cannot be written, or the disk fails.
pub fn replace_file(path: &Path, content: &[u8], mode: u32) -> io::Result<()> {
    let mut new = tempfile::Builder::new()
        .suffix(".v-stack.part")
        .permissions(Permissions::from_mode(mode))
        .tempfile_in(folder_of(path))?;
    inherit_owner(new.path())?;
    new.write_all(content)?;
    new.as_file().sync_all()?;

    new.persist(path)?;
    sync_name(path)
}

/// When root has made a file or a folder, gives it to the owner of the folder around it. That user
/// could otherwise not go on writing there.
///
/// # Errors
/// When the path or its folder is missing.
pub fn inherit_owner(path: &Path) -> io::Result<()> {
    if !geteuid().is_root() {
        return Ok(());
    }

    let around = fs::metadata(folder_of(path))?;
    if around.uid() == 0 || fs::symlink_metadata(path)?.uid() != 0 {
        return Ok(());
    }
    lchown(path, Some(around.uid()), Some(around.gid()))
}
