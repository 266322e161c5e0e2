//! Protects a secret that is printed to a redirected standard output.

use std::{
    fs::{File, Permissions},
    io::{self, Write},
    os::{fd::AsFd, unix::fs::PermissionsExt},
};

/// If standard output is a file, lets only its owner read it: `> join.token` makes a file that
/// every user can read. A failure is only a warning, so that the token is printed in any case.
pub fn restrict_stdout() {
    let Ok(descriptor) = io::stdout().as_fd().try_clone_to_owned() else { return };
    let file = File::from(descriptor);
    if file.metadata().is_ok_and(|metadata| metadata.is_file())
        && let Err(error) = file.set_permissions(Permissions::from_mode(0o600))
    {
        let _ = writeln!(
            io::stderr(),
            "warning: other users may be able to read the token: cannot change the mode of the \
             output file: {error}"
        );
    }
}
