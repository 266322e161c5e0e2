//! Finds out how the library spells the folder of an upload.

use vs_client::rpc;
use vs_core::error::ErrorCode;
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsctl_base::context::Context;

/// The folder as the library has it, if it differs only in case. That one may have viewers.
pub async fn existing_spelling(typed: FolderPath, context: &Context) -> FolderPath {
    let mut folder = typed.clone();
    while !folder.is_top() {
        let request = v1::BrowseRequest::of(v1::Shelf::Subfolders, folder.as_str(), 1);
        match context.query(request, rpc!(library.browse)).await {
            Ok(found) => {
                return FolderPath::of_tag(&found.folder)
                    .join(folder.way_to(&typed).unwrap_or_default());
            }
            Err(failure) if failure.code == ErrorCode::NotFound => folder = folder.parent(),
            // The upload itself reports a library that does not answer.
            Err(_) => break,
        }
    }
    typed
}
