//! What a caller finds below `/dav/`: the library if it may read that, and the names that it has sent.

use vs_core::error::Failure;
use vs_library::folder::FolderPath;
use vsd_base::call::Call;
use vsd_core_state::meta::table::Scope;
use vsd_library::{
    inbox::names::Inbox,
    videos::files::{Directory, LibraryFile},
};

use super::paths::missing;
use crate::state::Gateway;

/// What a path names. macOS decomposes the accents in a path, and answers spell it as it was asked.
pub(super) enum Resource {
    Folder {
        asked: FolderPath,
        stored: FolderPath,
    },
    /// A file, with the folder that it is in.
    File(FolderPath, LibraryFile),
}

/// Whether this is a file with bytes.
pub(super) fn has_content(found: Option<&Resource>) -> bool {
    matches!(found, Some(Resource::File(_, file)) if file.has_content())
}

/// Whether this is only the name of a file whose bytes the library cannot return.
pub(super) fn is_placeholder(found: Option<&Resource>) -> bool {
    matches!(found, Some(Resource::File(_, file)) if file.is_placeholder)
}

/// Returns the form of a name that equals `asked`, or else the first one.
fn closest<'a>(forms: &'a [String], asked: &str) -> Option<&'a str> {
    forms.iter().find(|form| *form == asked).or(forms.first()).map(String::as_str)
}

pub(super) struct Tree<'a> {
    pub(super) gateway: &'a Gateway,
    pub(super) call: &'a Call,
    /// The error says why the caller may not write.
    pub(super) inbox: Result<Inbox, Failure>,
}

impl<'a> Tree<'a> {
    pub(super) async fn open(gateway: &'a Gateway, call: &'a Call) -> Result<Self, Failure> {
        let inbox = Inbox::of(gateway.uploader(), call);
        if call.caller.has(Scope::Read) {
            gateway.library().freshest().await;
            return Ok(Self { gateway, call, inbox });
        }

        // An app may delete from the phone what a list leaves out, so a phone gets no stale list and no empty one.
        gateway.meta().read().await?;
        Ok(Self { gateway, call, inbox: Ok(inbox?) })
    }

    pub(super) async fn find(&self, asked: &FolderPath) -> Result<Option<Resource>, Failure> {
        if asked.is_top() {
            return Ok(Some(Resource::Folder { stored: asked.clone(), asked: asked.clone() }));
        }

        let name = asked.name().to_owned();
        let parent = self.stored_path(&asked.parent()).await?;
        let named = self.list(&asked.parent(), &parent, Some(&name)).await?;
        let exact_at = named.files.iter().position(|file| file.name == name);
        if let Some(file) = named.files.into_iter().nth(exact_at.unwrap_or(0)) {
            return Ok(Some(Resource::File(asked.parent(), LibraryFile { name, ..file })));
        }
        Ok(closest(&named.folders, &name)
            .map(|folder| Resource::Folder { asked: asked.clone(), stored: parent.join(folder) }))
    }

    /// Lists a folder, or with `only` just what has that name.
    pub(super) async fn list(
        &self,
        asked: &FolderPath,
        stored: &FolderPath,
        only: Option<&str>,
    ) -> Result<Directory, Failure> {
        let reads_library = self.call.caller.has(Scope::Read);
        let sent = match (&self.inbox, only) {
            (Ok(inbox), Some(name)) if !reads_library => {
                Vec::from_iter(inbox.find(&asked.join(name))?)
            }
            (Ok(inbox), _) => inbox.list(asked)?,
            (Err(_), _) => Vec::new(),
        };
        if reads_library {
            self.gateway.library().directory(&self.call.caller, stored, only, &sent).await
        } else {
            Ok(Directory::of_sent(&sent))
        }
    }

    /// Whether the caller would still find a path if it had not sent that.
    pub(super) async fn is_in_library(&self, path: &FolderPath) -> Result<bool, Failure> {
        Ok(Self { inbox: Err(missing()), ..*self }.find(path).await?.is_some())
    }

    /// The path with each name in the Unicode form that the library has.
    async fn stored_path(&self, asked: &FolderPath) -> Result<FolderPath, Failure> {
        let mut stored = FolderPath::default();
        for name in asked.names() {
            stored = if name.is_ascii() {
                stored.join(name)
            } else {
                let named = self
                    .gateway
                    .library()
                    .directory(&self.call.caller, &stored, Some(name), &[])
                    .await?;
                stored.join(closest(&named.folders, name).unwrap_or(name))
            };
        }
        Ok(stored)
    }
}
