//! `/dav/.as-uploaded/`: folders as they were uploaded, with all their kept files. It is read-only.
//!
//! The top of `/dav/` does not list it, so that a copy of the library does not get each video twice.

use vs_core::{
    error::{ErrorCode, Failure},
    text::fold,
};
use vs_library::folder::FolderPath;
use vsd_base::call::Call;
use vsd_library::{kept::tree::UploadedFolder, videos::packs::StoredFile};

use crate::state::Gateway;

const NAME: &str = ".as-uploaded";

pub(super) enum Uploaded {
    Folder(FolderPath),
    File(StoredFile),
}

pub(super) struct UploadedTree<'a> {
    pub(super) gateway: &'a Gateway,
    pub(super) call: &'a Call,
}

/// Returns the path in the library, if a path below `/dav/` is in this tree.
pub(super) fn path_inside(path: &FolderPath) -> Option<FolderPath> {
    FolderPath::of_tag(NAME).way_to(path).map(FolderPath::of_tag)
}

pub(super) fn read_only() -> Failure {
    Failure::new(ErrorCode::Denied, format!("{NAME} is read-only"))
}

impl UploadedTree<'_> {
    pub(super) async fn list(&self, folder: &FolderPath) -> Result<UploadedFolder, Failure> {
        self.gateway.library().uploaded_folder(&self.call.caller, folder, None).await
    }

    pub(super) async fn find(&self, asked: &FolderPath) -> Result<Option<Uploaded>, Failure> {
        let mut found = Uploaded::Folder(FolderPath::default());

        for name in asked.names() {
            let Uploaded::Folder(parent) = &found else { return Ok(None) };
            let Some(inner) = self.find_in(parent, name).await? else { return Ok(None) };
            found = inner;
        }
        Ok(Some(found))
    }

    async fn find_in(&self, parent: &FolderPath, name: &str) -> Result<Option<Uploaded>, Failure> {
        let mut listed =
            self.gateway.library().uploaded_folder(&self.call.caller, parent, Some(name)).await?;

        // macOS decomposes the accents in a path.
        if listed.folders.is_empty() && listed.files.is_empty() && !name.is_ascii() {
            listed = self.list(parent).await?;
            listed.folders.retain(|folder| fold(folder) == fold(name));
            listed.files.retain(|file| fold(file.path.as_str()) == fold(name));
        }

        let folder = listed.folders.first().map(|folder| Uploaded::Folder(parent.join(folder)));
        Ok(folder.or(listed.files.into_iter().next().map(Uploaded::File)))
    }
}
