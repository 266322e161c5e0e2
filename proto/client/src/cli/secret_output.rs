//! Standard output that is about to get a secret.

use std::{
    fs::{File, Permissions},
    io,
    os::{fd::AsFd, unix::fs::PermissionsExt},
};

/// `> join.token` would make a file that every user can read. The token is shown also where this fails.
pub fn restrict_stdout() {
    let file = io::stdout().as_fd().try_clone_to_owned().map(File::from);
    if let Some(file) =
        file.ok().filter(|file| file.metadata().is_ok_and(|metadata| metadata.is_file()))
    {
        let _ = file.set_permissions(Permissions::from_mode(0o600));
    }
}
