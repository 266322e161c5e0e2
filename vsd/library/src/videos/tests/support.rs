//! Accounts, videos in folders, and short ways to read lists.

use std::fmt::Debug;

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{AccountId, VideoId},
};
use vs_library::folder::{FOLDER_TAG, FolderPath};
use vs_wire::v1::{self, Consistency, entry::Item};
use vsd_base::call::Call;
use vsd_cluster::testing::call_of;
use vsd_core_state::{
    access::caller::{Caller, TokenHolder},
    meta::{
        AccessCommand, AccountChanges, UploadBegin,
        table::{AccountRole, Grant, Scope, TlsStage, TokenRecord},
    },
};
use vsd_meta::testing::propose_accepted;

use crate::{
    testing::TempLibrary,
    videos::change::{Change, Edit},
};

/// A call to a library that requires no token.
pub(super) fn anybody() -> Call {
    call_of(Caller::AuthDisabled)
}

/// Requires a failure with this code, and returns its text.
#[track_caller]
pub(super) fn refused<T: Debug>(result: Result<T, Failure>, code: ErrorCode) -> String {
    let failure = result.expect_err("it is refused");
    assert_eq!(failure.code, code, "{failure}");
    failure.to_string()
}

pub(super) fn edit(edit: Edit) -> Change {
    Change::Edit(Box::new(edit))
}

/// Describes an upload as `vsctl upload -r` does the file `FOLDER/TITLE.mp4`.
pub(super) fn place(upload: &mut UploadBegin, owner: &Call, path: &str) {
    let (folder, title) = path.rsplit_once('/').unwrap_or(("", path));
    title.clone_into(&mut upload.title);
    upload.file_name = format!("{title}.mp4");
    upload.access.owner = owner.caller.account();
    upload.access.is_confined = !owner.caller.has(Scope::Operate);

    if !folder.is_empty() {
        upload.tags.insert(FOLDER_TAG.to_owned(), folder.to_owned());
        upload.facts.source_folder = Some(FolderPath::of_tag(folder));
    }
}

fn token(account: AccountId, grant: Grant) -> TokenRecord {
    TokenRecord::new(Hash(rand::random()), grant, Some(account), "")
}

impl TempLibrary {
    /// Records a certificate authority and an admin, without which a library has no other accounts
    /// and no viewers. Later calls change nothing.
    pub(super) async fn secure(&self) {
        if self.meta.local().view().security().expect("readable").is_some() {
            return;
        }

        let authority = Hash::of(b"authority");
        let account = AccountId::from_random(rand::random());
        for command in [
            AccessCommand::Secure { authority, replaces: None, goal: TlsStage::Accepting },
            AccessCommand::AdminToken { account, hash: Hash::of(b"admin") },
        ] {
            propose_accepted(&self.meta, command.into()).await;
        }
    }

    /// Adds an account, and returns a call in a session of it.
    pub(super) async fn add_account(&self, name: &str, role: AccountRole) -> Call {
        self.secure().await;

        let account = AccountId::from_random(rand::random());
        let changes = AccountChanges { role: Some(role), ..AccountChanges::default() };
        let add = AccessCommand::AccountAdd { account, name: name.to_owned(), changes };
        propose_accepted(&self.meta, add.into()).await;

        self.call_with(token(account, Grant::Session))
    }

    /// Makes a link to a folder, and returns a call by that link.
    pub(super) async fn share_folder(&self, maker: &Call, folder: &str) -> Call {
        let grant = Grant::FolderLink { folder: FolderPath::of_tag(folder), may_download: false };
        self.share(maker, grant).await
    }

    pub(super) async fn share(&self, maker: &Call, grant: Grant) -> Call {
        let link = token(maker.caller.account().expect("it has an account"), grant);
        propose_accepted(&self.meta, AccessCommand::TokenAdd(link.clone()).into()).await;

        self.call_with(link)
    }

    fn call_with(&self, token: TokenRecord) -> Call {
        let id = token.account.expect("it has an account");
        let account = self.meta.local().view().account(id).expect("readable").expect("it exists");
        call_of(Caller::Token(Box::new(TokenHolder { token, account })))
    }

    /// Adds the video `FOLDER/TITLE`.
    pub(super) async fn add_at(&self, owner: &Call, path: &str) -> VideoId {
        self.add_video_with(|upload| place(upload, owner, path)).await
    }

    /// Adds the video `FOLDER/TITLE`, visible only to its owner.
    pub(super) async fn add_private_at(&self, owner: &Call, path: &str) -> VideoId {
        self.add_video_with(|upload| {
            place(upload, owner, path);
            upload.access.viewers = Some([].into());
        })
        .await
    }

    pub(super) async fn show(&self, call: &Call, name: &str) -> v1::Video {
        let detail = self.detail(&call.caller, name, Consistency::Linearizable).await;
        detail.expect("it is found").video.expect("it is described")
    }

    pub(super) async fn trash(&self, call: &Call, name: &str) {
        self.change(call, name, Change::Trash, false).await.expect("it is trashed");
    }

    /// Sets the viewers of a folder. `None` lifts the limit.
    pub(super) async fn limit_folder(
        &self,
        call: &Call,
        folder: &str,
        names: Option<&[&str]>,
    ) -> v1::SetFolderViewersResponse {
        let viewers = names
            .map(|names| v1::Viewers { names: names.iter().map(|&it| it.to_owned()).collect() });
        let request =
            v1::SetFolderViewersRequest { folder: folder.to_owned(), viewers, dry_run: false };
        self.set_folder_viewers(call, request).await.expect("the viewers are set")
    }

    /// The titles of all videos that the caller sees, sorted.
    pub(super) async fn titles(&self, call: &Call) -> Vec<String> {
        let page = self.scan(&call.caller, v1::ListVideosRequest::default()).await;
        let mut titles = titles_of(page.expect("it is listed").items);
        titles.sort();
        titles
    }

    pub(super) async fn shelf(&self, call: &Call, shelf: v1::Shelf, name: &str) -> Vec<Item> {
        let request =
            v1::BrowseRequest { shelf: shelf.into(), name: name.to_owned(), ..Default::default() };
        let page = self.browse(&call.caller, request).await.expect("it is listed");
        page.entries.into_iter().filter_map(|entry| entry.item).collect()
    }

    /// The titles of the videos of one list, in its order.
    pub(super) async fn titles_on(&self, call: &Call, shelf: v1::Shelf, name: &str) -> Vec<String> {
        let title = |item| if let Item::Video(video) = item { Some(video.title) } else { None };
        self.shelf(call, shelf, name).await.into_iter().filter_map(title).collect()
    }

    /// All folders that the caller sees, as `PATH VIDEOS`.
    pub(super) async fn tree(&self, call: &Call) -> Vec<String> {
        let mut lines = Vec::new();
        let mut unread = vec![String::new()];
        while let Some(parent) = unread.pop() {
            for item in self.shelf(call, v1::Shelf::Folder, &parent).await {
                if let Item::Folder(folder) = item {
                    lines.push(format!("{} {}", folder.path, folder.videos));
                    unread.push(folder.path);
                }
            }
        }
        lines.sort();
        lines
    }
}

pub(super) fn titles_of(videos: Vec<v1::Video>) -> Vec<String> {
    videos.into_iter().map(|video| video.title).collect()
}

pub(super) fn move_of(videos: &[&str], folder: &str) -> v1::MoveVideosRequest {
    let videos = videos.iter().map(|&name| name.to_owned()).collect();
    v1::MoveVideosRequest { videos, folder: folder.to_owned(), ..Default::default() }
}

pub(super) fn rename_of(from: &str, to: &str) -> v1::RenameFolderRequest {
    v1::RenameFolderRequest { from: from.to_owned(), to: to.to_owned(), ..Default::default() }
}
