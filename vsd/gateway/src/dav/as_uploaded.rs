//! `/dav/.as-uploaded/`: folders as they were uploaded, with all their kept files. It is read-only.
//!
//! The top of `/dav/` does not list it, so that a copy of the library does not get each video twice.

use vs_core::{
    error::{ErrorCode, Failure},
    text::fold,
};
use vs_library::{folder::FolderPath, kept::path::KeptPath};
use vsd_base::call::Call;
use vsd_library::kept::tree::{Uploaded, UploadedFolder};

use super::paths::url_in;
use crate::state::Gateway;

const NAME: &str = ".as-uploaded";

pub(super) struct UploadedTree<'a> {
    pub(super) gateway: &'a Gateway,
    pub(super) call: &'a Call,
}

/// Returns the path in the library, if a path below `/dav/` is in this tree.
pub(super) fn path_inside(path: &FolderPath) -> Option<FolderPath> {
    FolderPath::of_tag(NAME).way_to(path).map(FolderPath::of_tag)
}

/// Returns the URL at which a file of this tree is downloaded.
pub(crate) fn uploaded_file_url(path: &KeptPath) -> String {
    url_in(&FolderPath::of_tag(NAME).join(path.folder().as_str()), path.name())
}

pub(super) fn read_only() -> Failure {
    Failure::new(ErrorCode::Denied, format!("{NAME} is read-only"))
}

impl UploadedTree<'_> {
    pub(super) async fn list(&self, folder: &FolderPath) -> Result<UploadedFolder, Failure> {
        self.gateway.library().uploaded_folder(&self.call.caller, folder).await
    }

    pub(super) async fn find(&self, asked: &FolderPath) -> Result<Option<Uploaded>, Failure> {
        let exact = self.gateway.library().find_uploaded(&self.call.caller, asked).await?;
        if exact.is_some() || asked.as_str().is_ascii() {
            return Ok(exact);
        }

        // macOS decomposes the accents in a path.
        let mut found = Uploaded::Folder(FolderPath::default());
        for name in asked.names() {
            let Uploaded::Folder(parent) = &found else { return Ok(None) };
            let Some(inner) = self.find_in(parent, name).await? else { return Ok(None) };
            found = inner;
        }
        Ok(Some(found))
    }

    async fn find_in(&self, parent: &FolderPath, name: &str) -> Result<Option<Uploaded>, Failure> {
        let exact =
            self.gateway.library().find_uploaded(&self.call.caller, &parent.join(name)).await?;
        if exact.is_some() || name.is_ascii() {
            return Ok(exact);
        }

        let UploadedFolder { folders, files } = self.list(parent).await?;
        let folder = folders.iter().find(|folder| fold(folder) == fold(name));
        let file = files.into_iter().find(|file| fold(file.path.name()) == fold(name));
        Ok(folder.map(|folder| Uploaded::Folder(parent.join(folder))).or(file.map(Uploaded::File)))
    }
}
