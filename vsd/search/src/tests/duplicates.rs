//! Which of several videos of one file are expendable.

use vs_core::{
    hash::Hash,
    id::{AccountId, Ballot, PlaylistId, VideoId},
};
use vs_library::{
    folder::{FOLDER_TAG, FolderPath},
    kept::{Content, KeptFile, path::KeptPath},
};
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_state::{
    access::caller::{Caller, TokenHolder},
    meta::{
        AccessCommand, AccountChanges, ChatCommand, Command, LibraryCommand, PlaylistCommand,
        UploadBegin,
        table::{
            AccountRole, Grant, OnDuplicate, PlaylistKind, PlaylistRecord, Principals, Progress,
            TlsStage, TokenRecord, ViewerId, chats::MessageRecord,
        },
    },
    testing as fixture,
};

use super::support::TempSearch;

/// The number of the first upload, whose file all others repeat.
const FIRST: u8 = 1;

type Describe = fn(&mut UploadBegin);

/// A library with accounts, in which Ana has uploaded one video.
struct Household {
    node: TempSearch,
    ana: Caller,
    first: VideoId,
}

impl Household {
    #[boxed]
    async fn new() -> Self {
        Self::with_first(|_| {}).await
    }

    #[boxed]
    async fn with_first(describe: Describe) -> Self {
        let node = TempSearch::new().await;
        let hash = Hash::of(b"secret");
        let goal = TlsStage::Accepting;
        node.propose(AccessCommand::Secure { authority: hash, replaces: None, goal }.into()).await;
        node.propose(AccessCommand::AdminToken { account: admin(), hash }.into()).await;
        let ana = add_account(&node, "ana", AccountRole::Uploader).await;

        let first = node
            .library
            .add_video_with(|upload| {
                *upload = upload_by(&ana, FIRST);
                describe(upload);
            })
            .await;
        Self { node, ana, first }
    }

    /// Uploads the first video's file again as Ana. `number` must be new.
    #[boxed]
    async fn add_copy(&self, number: u8, describe: Describe) -> VideoId {
        let mut begin = upload_by(&self.ana, number);
        describe(&mut begin);
        let upload = begin.upload;
        self.node.propose(Command::UploadBegin(Box::new(begin))).await;

        let sha256 = fixture::content_hash(FIRST);
        let bytes = fixture::ORIGINAL_BYTES;
        self.node
            .propose(Command::UploadReceived { upload, ballot: Ballot(1), sha256, bytes })
            .await;
        fixture::video_id(number)
    }

    #[boxed]
    async fn listed_for(&self, caller: &Caller) -> Vec<v1::Duplicate> {
        let request = v1::ListDuplicatesRequest::default();
        let no_pairs = v1::CopyPairs::default();
        let found = self.node.search.duplicates_among(no_pairs, caller, request).await;
        found.expect("it answers").groups.into_iter().flat_map(|group| group.videos).collect()
    }

    async fn expendable_for(&self, caller: &Caller) -> Vec<VideoId> {
        let mut listed = self.listed_for(caller).await;
        listed.retain(|copy| copy.is_expendable);
        listed.iter().map(id_of).collect()
    }

    /// Requires that Ana's copy is not expendable, and that she is told what only it has.
    #[boxed]
    async fn assert_kept_for(&self, copy: VideoId, reason: &str) {
        let listed = self.listed_for(&self.ana).await;
        let row = listed.iter().find(|row| id_of(row) == copy).expect("it is in the table");
        assert!(!row.is_expendable, "it is expendable despite {reason}");
        assert_eq!(row.only_here, [reason]);
    }

    #[boxed]
    async fn name_file(&self, video: VideoId, path: &str) {
        let file = KeptFile::new(KeptPath::new(path), 1, Content::Whole);
        self.node.propose(LibraryCommand::FilesNamed { names: vec![(video, file)] }.into()).await;
    }
}

fn admin() -> AccountId {
    AccountId::from_random([0; 16])
}

fn id_of(copy: &v1::Duplicate) -> VideoId {
    copy.video.as_ref().and_then(|video| video.id.parse().ok()).expect("it has an id")
}

fn upload_by(owner: &Caller, number: u8) -> UploadBegin {
    let mut upload = UploadBegin {
        file_name: "C0001.MP4".to_owned(),
        title: "C0001".to_owned(),
        on_duplicate: OnDuplicate::New,
        ..fixture::begin(number)
    };
    upload.access.owner = owner.account();
    upload
}

fn put_into(upload: &mut UploadBegin, folder: &str) {
    upload.tags.insert(FOLDER_TAG.to_owned(), folder.to_owned());
}

#[boxed]
async fn add_account(node: &TempSearch, name: &str, role: AccountRole) -> Caller {
    let id = AccountId::from_random([name.as_bytes()[0]; 16]);
    let changes = AccountChanges { role: Some(role), ..AccountChanges::default() };
    let add = AccessCommand::AccountAdd { account: id, name: name.to_owned(), changes };
    node.propose(add.into()).await;

    let state = node.library.node.meta.local();
    let account = state.view().account(id).expect("readable").expect("added");
    let token = TokenRecord::new(Hash::of(name.as_bytes()), Grant::Session, Some(id), "");
    Caller::Token(Box::new(TokenHolder { token, account }))
}

#[tokio::test(flavor = "multi_thread")]
async fn of_equal_videos_all_but_the_oldest_outside_the_trash_are_expendable() {
    let home = Household::new().await;
    let second = home.add_copy(2, |_| {}).await;
    let third = home.add_copy(3, |_| {}).await;
    assert_eq!(home.expendable_for(&home.ana).await, [second, third]);

    home.node.propose(Command::VideoTrash { video: home.first }).await;
    assert_eq!(home.expendable_for(&home.ana).await, [third]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_with_details_of_its_own_is_kept() {
    let cases: [(&str, Describe); 6] = [
        ("its title", |upload| upload.title = "Grandma at 90".to_owned()),
        ("its description", |upload| upload.description = "Her last speech".to_owned()),
        ("the tag people", |upload| upload.tags.extend([("people".into(), "oma".into())])),
        ("its details", |upload| upload.facts.year = Some(2019)),
        ("its viewers", |upload| upload.access.viewers = Some(Principals::new())),
        ("a cut made here", |upload| upload.facts.cut_from = Some(fixture::video_id(99))),
    ];

    let home = Household::new().await;
    for (number, (reason, describe)) in (2..).zip(cases) {
        let copy = home.add_copy(number, describe).await;
        home.assert_kept_for(copy, reason).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn details_that_the_keeper_has_too_are_no_loss() {
    let describe = |upload: &mut UploadBegin| {
        upload.title = "Grandma at 90".to_owned();
        upload.facts.year = Some(2019);
        put_into(upload, "Family");
    };
    let home = Household::with_first(describe).await;
    let copy = home.add_copy(2, describe).await;

    assert_eq!(home.expendable_for(&home.ana).await, [copy]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_with_a_comment_is_kept() {
    let home = Household::new().await;
    let video = home.add_copy(2, |_| {}).await;

    let author = "admin".to_owned();
    let comment = MessageRecord { author, text: "Lovely".to_owned(), position_ms: 0, posted_ms: 1 };
    home.node.propose(Command::Chat { video, command: ChatCommand::Post(comment) }).await;
    home.assert_kept_for(video, "comments").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_in_a_playlist_that_the_caller_cannot_see_is_kept() {
    let home = Household::new().await;
    let copy = home.add_copy(2, |_| {}).await;

    let id = PlaylistId::from_random([7; 16]);
    let private = PlaylistRecord {
        id,
        kind: PlaylistKind::Named,
        name: "Surprise".to_owned(),
        ..PlaylistRecord::personal(ViewerId::FIRST, PlaylistKind::WatchLater)
    };
    home.node.propose(Command::playlist(id, PlaylistCommand::Create(private))).await;
    let add = PlaylistCommand::Add { videos: vec![copy], before: None };
    home.node.propose(Command::playlist(id, add)).await;
    home.assert_kept_for(copy, "a playlist entry").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_is_kept_while_a_link_of_another_account_leads_to_it() {
    let home = Household::new().await;
    let video = home.add_copy(2, |_| {}).await;

    let hash = Hash::of(b"link");
    let link =
        TokenRecord::new(hash, Grant::Link { video, may_download: false }, Some(admin()), "");
    home.node.propose(AccessCommand::TokenAdd(link).into()).await;
    home.assert_kept_for(video, "a link").await;

    home.node.propose(AccessCommand::TokenRevoke { hash }.into()).await;
    assert_eq!(home.expendable_for(&home.ana).await, [video]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_that_somebody_has_watched_is_kept() {
    let home = Household::new().await;
    let copy = home.add_copy(2, |_| {}).await;

    let watched = Progress { position_ms: 0, is_watched: true, at_ms: 1 };
    let reports = vec![(ViewerId::FIRST, copy, watched)];
    home.node.propose(LibraryCommand::ProgressPut { reports }.into()).await;
    home.assert_kept_for(copy, "watch history").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_that_more_people_see_is_kept() {
    let home = Household::with_first(|upload| put_into(upload, "Private")).await;
    let copy = home.add_copy(2, |_| {}).await;
    assert_eq!(home.expendable_for(&home.ana).await, [copy]);

    let folder = FolderPath::of_tag("Private");
    let viewers = Some(Principals::new());
    home.node
        .propose(LibraryCommand::FolderViewersSet { folder, owner: None, viewers }.into())
        .await;
    home.assert_kept_for(copy, "more viewers").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_in_another_folder_is_kept() {
    let home = Household::new().await;
    let copy = home.add_copy(2, |upload| put_into(upload, "Trip")).await;

    home.assert_kept_for(copy, "its path").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_of_a_card_is_kept_until_the_keeper_has_its_path() {
    let home = Household::new().await;
    let copy = home.add_copy(2, |_| {}).await;

    home.name_file(copy, "card/CLIP/C0001.MP4").await;
    home.assert_kept_for(copy, "its path").await;

    home.name_file(home.first, "card/CLIP/C0001.MP4").await;
    assert_eq!(home.expendable_for(&home.ana).await, [copy]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_video_is_no_keeper() {
    let home = Household::new().await;
    home.add_copy(2, |_| {}).await;

    let state = home.node.library.node.meta.local();
    let first = state.view().video(home.first).expect("readable").expect("listed");
    let asset = state.view().asset(first.asset).expect("readable").expect("live");
    let term = state.view().clock().expect("readable").term;
    let damage =
        Command::AssetDamaged { asset: asset.id, version: asset.version, damaged: true, term };
    home.node.propose(damage).await;

    assert_eq!(home.expendable_for(&home.ana).await, []);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_video_that_another_account_may_purge_is_no_keeper() {
    let home = Household::new().await;
    home.add_copy(2, |upload| upload.access.owner = None).await;

    assert_eq!(home.listed_for(&Caller::AuthDisabled).await.len(), 2);
    assert_eq!(home.expendable_for(&Caller::AuthDisabled).await, []);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_viewer_is_offered_nothing_and_learns_nothing_of_how_a_copy_is_used() {
    let home = Household::new().await;
    let ben = add_account(&home.node, "ben", AccountRole::Viewer).await;
    home.add_copy(2, |_| {}).await;
    let video = home.add_copy(3, |_| {}).await;

    let grant = Grant::Link { video, may_download: false };
    let link = TokenRecord::new(Hash::of(b"link"), grant, Some(admin()), "");
    home.node.propose(AccessCommand::TokenAdd(link).into()).await;

    let listed = home.listed_for(&ben).await;
    assert_eq!(listed.len(), 3);
    assert!(listed.iter().all(|copy| !copy.is_expendable && copy.only_here.is_empty()));
}
