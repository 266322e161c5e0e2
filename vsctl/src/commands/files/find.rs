//! Finds out which names of a command mean uploaded files.

use std::collections::HashMap;

use vs_client::rpc;
use vs_core::error::{ErrorCode, Failure};
use vs_library::kept::FILES_MAX;
use vs_wire::v1::{self};
use vsctl_terminal::app::App;

/// Whether the library has to be asked if a name means a file. A file at the top without an extension is written `/NAME`.
pub(super) fn may_be_path(name: &str) -> bool {
    name.contains(['/', '.'])
}

/// Returns the versions of the files that some of these names mean, the newest first.
pub(crate) async fn get_files(
    names: &[String],
    app: &App,
) -> Result<HashMap<String, Vec<v1::StoredFile>>, Failure> {
    // Files are looked up with a quorum, which `--stale` must not need.
    if app.connection.stale.value {
        return Ok(HashMap::new());
    }
    let candidates = Vec::from_iter(names.iter().filter(|name| may_be_path(name)).cloned());

    let mut found = HashMap::new();
    for page in candidates.chunks(FILES_MAX) {
        let files = match app
            .query(v1::GetFilesRequest { names: page.to_vec() }, rpc!(files.get_files))
            .await
        {
            Ok(answer) => answer.files,
            Err(failure) if means_no_files(&failure) => break,
            Err(failure) => return Err(failure),
        };
        found.extend(
            files
                .into_iter()
                .filter_map(|file| Some((page.get(file.index as usize)?.clone(), file.versions))),
        );
    }
    Ok(found)
}

/// Whether a failure only means that no name can be a file. A node of the previous release takes no paths, and a link has none.
pub(super) fn means_no_files(failure: &Failure) -> bool {
    matches!(failure.code, ErrorCode::NotSupported | ErrorCode::Denied)
}
