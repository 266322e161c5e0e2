//! The names that one client has sent: listing, moving and forgetting them.

use std::collections::BTreeMap;

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    text::fold,
};
use vs_library::{
    dates::clues::DateClues,
    files::sent::SentKind,
    folder::{FOLDER_TAG, FolderPath},
};
use vsd_base::{boxed, call::Call};
use vsd_core_state::{
    access::{caller::Caller, routes::Need},
    meta::{
        LibraryCommand,
        command::library::{FinalName, SentChange},
        table::{
            AccountRecord, Grant, Scope, ViewerId,
            sent::{SENT_NAMES_MAX, SENT_PATH_CHARS_MAX, Sender, SentFile, SentName},
            uploads::FILE_NAME_CHARS_MAX,
            videos::folder_in,
        },
    },
};

use super::removed::{can_return, is_kept};
use crate::{
    upload::{begin::title_of, sessions::Uploader},
    videos::{files::ListedName, folders::check_move},
};

/// What one caller sends. Paths are below the folder of a phone, and otherwise those of the library.
#[derive(Clone, Debug)]
pub struct Inbox {
    pub(super) uploader: Uploader,
    /// The call, in which a phone has the scope `upload`.
    pub(super) call: Call,
    pub(super) sender: Sender,
    base: FolderPath,
    pub(super) refuses_audio: bool,
}

/// Returns whose list of names a phone has.
#[must_use]
pub fn phone_sender(account: &AccountRecord, name: &str) -> Sender {
    Sender { owner: ViewerId::of(account), phone: fold(name) }
}

impl Inbox {
    /// Fails unless the caller may upload.
    pub fn of(uploader: &Uploader, call: &Call) -> Result<Self, Failure> {
        let mut call = call.repeatable();
        let mut sender = Sender { owner: ViewerId::FIRST, phone: String::new() };
        let mut base = FolderPath::default();
        let mut refuses_audio = false;

        if let Caller::Token(holder) = &mut call.caller {
            sender.owner = ViewerId::of(&holder.account);
            if let Grant::Phone { folder, refuses_audio: is_set } = &holder.token.grant {
                base = folder.clone();
                refuses_audio = *is_set;
                sender = phone_sender(&holder.account, &holder.token.label);
                holder.token.grant = Grant::Api { scopes: [Scope::Upload].into() };
            }
        }
        call.caller.require(Need::Scope(Scope::Upload))?;
        Ok(Self { uploader: uploader.clone(), call, sender, base, refuses_audio })
    }

    /// Whose list of names this is.
    #[must_use]
    pub fn sender(&self) -> &Sender {
        &self.sender
    }

    /// Looks a path up in this node's state.
    pub fn find(&self, path: &FolderPath) -> Result<Option<ListedName>, Failure> {
        let name = self.uploader.meta().local().view().sent_name(&self.sender, path)?;
        Ok(self.shown(Vec::from_iter(name))?.pop())
    }

    /// Returns the file that is listed at a path, as it was sent.
    pub(super) fn sent_file(&self, path: &FolderPath) -> Result<Option<SentFile>, Failure> {
        Ok(self.find(path)?.and_then(|listed| listed.name.file))
    }

    /// Lists a folder by this node's state.
    pub fn list(&self, folder: &FolderPath) -> Result<Vec<ListedName>, Failure> {
        block_in_place(|| {
            self.shown(self.uploader.meta().local().view().sent_names_in(&self.sender, folder)?)
        })
    }

    /// Only a phone's list keeps the names of removed videos. Other clients see the library itself.
    fn shown(&self, names: Vec<SentName>) -> Result<Vec<ListedName>, Failure> {
        let state = self.uploader.meta().local();
        let view = state.view();

        let mut shown = Vec::new();
        for name in names {
            let is_lost = match name.file.filter(|file| !file.is_empty()) {
                None => false,
                Some(file) if !self.sender.is_phone() && !is_kept(&view, file)? => continue,
                Some(file) => !can_return(&view, self.call.caller.account(), file)?,
            };
            shown.push(ListedName { name, is_lost });
        }
        Ok(shown)
    }

    #[boxed]
    pub async fn make_folder(&self, path: &FolderPath) -> Result<(), Failure> {
        self.check_new(path)?;
        self.library_folder(path)?;
        self.commit(SentChange::Put { path: path.clone(), file: None }).await
    }

    /// Gives a file another path. A video that was sent under a temporary name gets the final one.
    #[boxed]
    pub async fn rename(&self, from: &FolderPath, to: &FolderPath) -> Result<(), Failure> {
        let file = self.sent_file(from)?.ok_or_else(|| {
            Failure::new(
                ErrorCode::Denied,
                "WebDAV can only rename files that this client uploaded",
            )
        })?;
        self.check_new(to)?;

        let video = self.final_name(file, to)?;
        self.commit(SentChange::Move { from: from.clone(), to: to.clone(), video }).await
    }

    /// Gives an empty folder another path. File managers create a folder before they ask for its name.
    #[boxed]
    pub async fn rename_folder(&self, from: &FolderPath, to: &FolderPath) -> Result<(), Failure> {
        if self.find(from)?.is_none() || !self.list(from)?.is_empty() || from.contains(to) {
            let what = "WebDAV can only rename an empty folder that this client created";
            return Err(Failure::new(ErrorCode::Denied, what));
        }
        self.make_folder(to).await?;
        self.forget(from).await
    }

    /// Sets the time that a sent file is listed with. An empty file passes it on to its video.
    #[boxed]
    pub async fn set_modified(&self, path: &FolderPath, modified_ms: u64) -> Result<(), Failure> {
        let file = self.sent_file(path)?.ok_or_else(|| {
            Failure::new(
                ErrorCode::Denied,
                "WebDAV can only change files that this client uploaded",
            )
        })?;
        if file.modified_ms == modified_ms {
            return Ok(());
        }
        let file = Some(SentFile { modified_ms, ..file });
        self.commit(SentChange::Put { path: path.clone(), file }).await
    }

    /// Takes a file or an empty folder off the list. Its video stays.
    #[boxed]
    pub async fn forget(&self, path: &FolderPath) -> Result<(), Failure> {
        if path.is_top() || !self.list(path)?.is_empty() {
            return Err(Failure::new(ErrorCode::Denied, "WebDAV can only delete empty folders"));
        }
        self.commit(SentChange::Forget { path: path.clone() }).await
    }

    fn final_name(&self, file: SentFile, to: &FolderPath) -> Result<Option<FinalName>, Failure> {
        let state = self.uploader.meta().local();
        let Some(video) = state.view().video(file.video)? else { return Ok(None) };
        let file_name = video_name(to.name()).to_owned();
        let mut folder = self.library_folder(&to.parent())?;

        if !file.has_made_video || (video.file_name == file_name && video.folder() == folder) {
            return Ok(None);
        }
        // Nobody can be asked whether more people may see it.
        if check_move(&state.view(), std::slice::from_ref(&video), &folder).is_err() {
            folder = video.folder();
        }
        Ok(Some(FinalName {
            title: title_of(&file_name),
            clues: DateClues::of_path(&folder, &file_name),
            file_name,
            folder,
        }))
    }

    /// Returns the folder in the library for one of the client's.
    pub(super) fn library_folder(&self, folder: &FolderPath) -> Result<FolderPath, Failure> {
        let path = self.base.join(folder.as_str());

        // Another spelling must not get around the viewers of a folder.
        let mut tags = BTreeMap::from([(FOLDER_TAG.to_owned(), path.as_str().to_owned())]);
        self.uploader.meta().local().view().folder_rules()?.respell_tag(&mut tags);
        FolderPath::parse(folder_in(&tags).as_str())
    }

    /// Refuses a path that could not be listed, before any byte is taken.
    pub(super) fn check_new(&self, path: &FolderPath) -> Result<(), Failure> {
        let state = self.uploader.meta().local();

        let is_too_long = path.as_str().chars().count() > SENT_PATH_CHARS_MAX
            || path.name().chars().count() > FILE_NAME_CHARS_MAX;
        if is_too_long || path.as_str().contains(char::is_control) {
            let what = format!(
                "names are limited to {FILE_NAME_CHARS_MAX} printable characters, and paths to {SENT_PATH_CHARS_MAX}"
            );
            return Err(Failure::new(ErrorCode::Invalid, what));
        }
        if state.view().sender_totals(&self.sender)?.names + path.names().count() > SENT_NAMES_MAX {
            return Err(Failure::new(
                ErrorCode::NoSpace,
                format!("a client can upload at most {SENT_NAMES_MAX} files"),
            ));
        }

        let mut around = path.parent();
        while !around.is_top() {
            if self.sent_file(&around)?.is_some() {
                return Err(Failure::new(ErrorCode::Conflict, format!("{around} is a file")));
            }
            around = around.parent();
        }
        Ok(())
    }

    pub(super) async fn commit(&self, change: SentChange) -> Result<(), Failure> {
        let command =
            LibraryCommand::Sent { sender: self.sender.clone(), change: Box::new(change) };
        self.uploader.meta().change(&self.call, command, false).await.map(drop)
    }
}

pub(super) fn video_name(sent: &str) -> &str {
    if let SentKind::Video(name) = SentKind::of(sent) { name } else { sent }
}
