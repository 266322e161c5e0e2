//! The library of the model, and what people do to it.

use std::collections::{BTreeMap, BTreeSet};

use rand::{RngExt, rngs::StdRng, seq::IndexedRandom};
use vs_core::{
    hash::Hash,
    id::{AccountId, Ballot, ClusterId, GroupId, VideoId},
};
use vs_library::folder::{FOLDER_TAG, FolderPath};
use vsd_core_state::{
    access::{
        caller::{Caller, TokenHolder, check_token},
        visibility::Visibility,
    },
    meta::{
        AccessCommand, AccountChanges, Command, LibraryCommand, MemberChanges, UploadBegin, View,
        begin_incarnation,
        table::{
            AccountRecord, AccountRole, Grant, Principals, TlsStage, TokenRecord, VideoAccess,
            VideoRecord,
        },
    },
    testing::{TestMeta, begin, bootstrap, code, video_id},
};

use crate::backup::names::IdsByName;

const ACCOUNTS: [&str; 3] = ["ann", "ben", "cat"];
const GROUP: &str = "family";
const FOLDERS: [&str; 2] = ["Films", "Home"];
pub(super) const ADMIN_TOKEN: Hash = Hash([0xff; 32]);

pub(super) type Names = BTreeSet<String>;

#[derive(Clone, Debug)]
pub(super) enum Edit {
    Upload(&'static str),
    Retitle(VideoId),
    Move(VideoId, &'static str),
    Viewers(VideoId, Option<Names>),
    Trash(VideoId),
    Untrash(VideoId),
    Purge(VideoId),
    FolderViewers(&'static str, Option<Names>),
    AddAccount(&'static str),
    RemoveAccount(&'static str),
    Role(&'static str, AccountRole),
    Password(&'static str),
    Members(Names),
    RemoveGroup,
    Share(VideoId),
    Revoke(Hash),
}

impl Edit {
    pub(super) fn random(rng: &mut StdRng, library: &Library) -> Self {
        let folder = *FOLDERS.choose(rng).expect("there is one");
        let name = *ACCOUNTS.choose(rng).expect("there is one");
        let role = *[AccountRole::Viewer, AccountRole::Operator].choose(rng).expect("there is one");
        let Some(video) = library.videos().choose(rng).map(|video| video.id) else {
            return Self::Upload(folder);
        };
        let link = library.links().choose(rng).map_or(Hash([0; 32]), |link| link.hash);

        let count = rng.random_range(0..=ACCOUNTS.len());
        let members: Names = ACCOUNTS.sample(rng, count).map(|name| (*name).to_owned()).collect();
        let group = rng.random_bool(0.4).then(|| format!("@{GROUP}"));
        let viewers = rng.random_bool(0.7).then(|| members.iter().cloned().chain(group).collect());

        match rng.random_range(0..22) {
            0..3 => Self::Upload(folder),
            3 => Self::Retitle(video),
            4 => Self::Move(video, folder),
            5..7 => Self::Viewers(video, viewers),
            7 => Self::Trash(video),
            8 => Self::Untrash(video),
            9 => Self::Purge(video),
            10..12 => Self::FolderViewers(folder, viewers),
            12..15 => Self::AddAccount(name),
            15 => Self::RemoveAccount(name),
            16 => Self::Role(name, role),
            17 => Self::Password(name),
            18 if rng.random_bool(0.2) => Self::RemoveGroup,
            18..20 => Self::Members(members),
            20 => Self::Share(video),
            _ => Self::Revoke(link),
        }
    }
}

/// Somebody can watch a video.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Sight {
    Account(String, VideoId),
    Link(Hash, VideoId),
}

impl Sight {
    pub(super) fn video(&self) -> VideoId {
        let (Self::Account(_, video) | Self::Link(_, video)) = self;
        *video
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Row {
    Account(AccountId),
    Group(GroupId),
    Link(Hash),
}

#[derive(Clone, Debug)]
pub(super) struct Library {
    meta: TestMeta,
    uploads: u8,
    /// The serial numbers of its creation, its recoveries, its restores and its edits.
    pub(super) history: BTreeSet<u64>,
    /// The edit that has added each row. A restored row has none.
    pub(super) additions: BTreeMap<Row, u64>,
    /// The step that has restored each title.
    pub(super) restored_titles: BTreeMap<(VideoId, u64), u64>,
    /// What it has trashed or purged, and nobody has taken out of the trash.
    pub(super) removed_videos: BTreeSet<VideoId>,
}

impl Library {
    /// Returns a library with accounts, whose only one is `admin`.
    pub(super) fn new(number: u64) -> Self {
        let Command::Bootstrap { node, dirs, .. } = bootstrap() else { unreachable!() };
        let mut library = Self {
            meta: TestMeta::default(),
            uploads: 0,
            history: [u64::MAX - number].into(),
            additions: BTreeMap::new(),
            restored_titles: BTreeMap::new(),
            removed_videos: BTreeSet::new(),
        };

        library.run(Command::Bootstrap {
            cluster: ClusterId::from_random(bytes_of(number)),
            node,
            dirs,
        });
        library.run(Command::Upgrade { version: vs_core::version::COMMAND_VERSION });
        library.run(AccessCommand::AdminToken {
            account: AccountId::from_random([0xff; 16]),
            hash: ADMIN_TOKEN,
        });
        library.run(AccessCommand::Secure {
            authority: Hash([9; 32]),
            replaces: None,
            goal: TlsStage::Accepting,
        });
        library
    }

    /// Returns what `vsd recover` makes of this state.
    pub(super) fn recovered(&self, serial: u64) -> Self {
        let mut library = self.clone();
        library.meta.change(|txn| begin_incarnation(txn, serial)).expect("readable");
        library.history.insert(serial);
        library
    }

    /// Whether the other has all of this one's history.
    pub(super) fn is_ancestor_of(&self, other: &Self) -> bool {
        self.history.is_subset(&other.history)
    }

    pub(super) fn view(&self) -> View<'_> {
        self.meta.view()
    }

    /// Returns whether the command was accepted.
    pub(super) fn run(&mut self, command: impl Into<Command>) -> bool {
        code(&self.meta.run(command.into())).is_none()
    }

    /// An edit that the library refuses changes nothing.
    pub(super) fn edit(&mut self, serial: u64, edit: &Edit) {
        self.history.insert(serial);
        let command: Command = match *edit {
            Edit::Upload(folder) => {
                return self.upload(video_id(bytes_of(serial)[0]), serial, folder, None);
            }
            Edit::Retitle(video) => retitle(video, serial),
            Edit::Move(video, folder) => LibraryCommand::VideosMove {
                videos: vec![video],
                folder: FolderPath::of_tag(folder),
            }
            .into(),
            Edit::Viewers(video, ref names) => {
                AccessCommand::ViewersSet { video, viewers: self.ids_of(names.as_ref()) }.into()
            }
            Edit::Trash(video) => {
                self.removed_videos.insert(video);
                Command::VideoTrash { video }
            }
            Edit::Purge(video) => {
                self.removed_videos.insert(video);
                Command::VideoPurge { video }
            }
            Edit::Untrash(video) => {
                self.removed_videos.remove(&video);
                Command::VideoRestore { video }
            }
            Edit::FolderViewers(folder, ref names) => {
                let viewers = self.ids_of(names.as_ref());
                LibraryCommand::FolderViewersSet {
                    folder: FolderPath::of_tag(folder),
                    owner: None,
                    viewers,
                }
                .into()
            }
            _ => self.command_of_access(serial, edit).into(),
        };
        self.run(command);
    }

    fn command_of_access(&mut self, serial: u64, edit: &Edit) -> AccessCommand {
        let new_account = AccountId::from_random(bytes_of(serial));
        let new_group = GroupId::from_random(bytes_of(serial));
        let new_link = Hash::of(&serial.to_be_bytes());
        let group = self.view().groups().expect("readable").first().map(|group| group.id);
        let id_of = |name: &str| self.account(name).map(|account| account.id);
        let set = |name, changes| AccessCommand::AccountSet {
            account: id_of(name).unwrap_or(new_account),
            changes,
            by_token: None,
        };

        let (command, added) = match *edit {
            Edit::AddAccount(name) => {
                let changes =
                    AccountChanges { role: Some(AccountRole::Viewer), ..AccountChanges::default() };
                let add = AccessCommand::AccountAdd {
                    account: new_account,
                    name: name.to_owned(),
                    changes,
                };
                (add, Some(Row::Account(new_account)))
            }
            Edit::RemoveAccount(name) => {
                (AccessCommand::AccountRemove { account: id_of(name).unwrap_or(new_account) }, None)
            }
            Edit::Role(name, role) => {
                (set(name, AccountChanges { role: Some(role), ..AccountChanges::default() }), None)
            }
            Edit::Password(name) => {
                let password_hash = Some(format!("$argon2id$v=19$m={serial},t=2,p=1"));
                (set(name, AccountChanges { password_hash, ..AccountChanges::default() }), None)
            }
            Edit::Members(ref names) => {
                let members = names.iter().filter_map(|name| id_of(name)).collect();
                let add = |members| AccessCommand::GroupAdd {
                    group: new_group,
                    name: GROUP.to_owned(),
                    members,
                };
                match group {
                    Some(group) => (
                        AccessCommand::GroupSet { group, members: MemberChanges::Replace(members) },
                        None,
                    ),
                    None => (add(members), Some(Row::Group(new_group))),
                }
            }
            Edit::RemoveGroup => {
                (AccessCommand::GroupRemove { group: group.unwrap_or(new_group) }, None)
            }
            Edit::Share(video) => {
                let link = TokenRecord::new(
                    new_link,
                    Grant::Link { video, may_download: false },
                    id_of("admin"),
                    "",
                );
                (AccessCommand::TokenAdd(link), Some(Row::Link(new_link)))
            }
            Edit::Revoke(hash) => (AccessCommand::TokenRevoke { hash }, None),
            _ => unreachable!("{edit:?} is an edit of videos"),
        };
        self.additions.extend(added.map(|row| (row, serial)));
        command
    }

    pub(super) fn upload(
        &mut self,
        video: VideoId,
        title: u64,
        folder: &str,
        viewers: Option<&Names>,
    ) {
        self.uploads += 1;
        let asset = self.meta.open(UploadBegin {
            video,
            title: title.to_string(),
            tags: [(FOLDER_TAG.to_owned(), folder.to_owned())].into(),
            access: VideoAccess { viewers: self.ids_of(viewers), ..VideoAccess::default() },

            ..begin(self.uploads)
        });
        assert_eq!(
            code(&self.meta.store_original(self.uploads, asset, Ballot(1), self.uploads)),
            None
        );
    }

    /// Leaves out the names that the library has no account or group for.
    pub(super) fn ids_of(&self, names: Option<&Names>) -> Option<Principals> {
        let ids = IdsByName::of(&self.view()).expect("readable");
        names.map(|names| ids.viewers(&Vec::from_iter(names.clone())))
    }

    pub(super) fn account(&self, name: &str) -> Option<AccountRecord> {
        self.view().accounts().expect("readable").into_iter().find(|account| account.name == name)
    }

    pub(super) fn is_operator(&self, name: &str) -> bool {
        self.account(name).is_some_and(|account| account.role >= AccountRole::Operator)
    }

    /// Returns the names by which a list of viewers lets this account in.
    pub(super) fn names_of(&self, name: &str) -> Names {
        let is_member = self.account(name).is_some_and(|account| !account.groups.is_empty());
        [name.to_owned()].into_iter().chain(is_member.then(|| format!("@{GROUP}"))).collect()
    }

    pub(super) fn has(&self, row: &Row) -> bool {
        match row {
            Row::Account(id) => self.view().account(*id).expect("readable").is_some(),
            Row::Group(id) => self.view().group(*id).expect("readable").is_some(),
            Row::Link(hash) => self.links().iter().any(|link| link.hash == *hash),
        }
    }

    fn links(&self) -> Vec<TokenRecord> {
        self.view()
            .tokens()
            .expect("readable")
            .into_iter()
            .filter(|token| token.is_open_link(0))
            .collect()
    }

    fn videos(&self) -> Vec<VideoRecord> {
        self.view().videos(None, 1_000).expect("readable")
    }

    /// Returns the videos outside the trash. The title of each is the serial number of the edit that has set it.
    pub(super) fn titles(&self) -> BTreeMap<VideoId, u64> {
        let videos = self.videos().into_iter().filter(|video| video.trashed.is_none());
        videos.map(|video| (video.id, video.title.parse().expect("it is a number"))).collect()
    }

    /// Asks the rules by which a node answers requests.
    pub(super) fn sights(&self) -> BTreeSet<Sight> {
        let videos = self.videos();
        let seen_by = |caller| {
            let visibility = Visibility::new(&self.view(), &caller).expect("readable");
            videos.iter().filter(move |video| video.trashed.is_none() && visibility.sees(video))
        };

        let mut sights = BTreeSet::new();
        for account in self.view().accounts().expect("readable") {
            let seen = seen_by(Caller::looking_as(account.clone()));
            sights.extend(seen.map(|video| Sight::Account(account.name.clone(), video.id)));
        }
        for link in
            self.links().into_iter().filter_map(|link| check_token(Some(link), "link", 0).ok())
        {
            let hash = link.hash;
            sights.extend(seen_by(self.caller_with(link)).map(|video| Sight::Link(hash, video.id)));
        }
        sights
    }

    pub(super) fn caller_with(&self, token: TokenRecord) -> Caller {
        let account = self.view().account(token.account.expect("it has one")).expect("readable");
        Caller::Token(TokenHolder { token, account: account.expect("it exists") }.into())
    }
}

pub(super) fn retitle(video: VideoId, title: u64) -> Command {
    Command::VideoEdit {
        video,
        expected_revision: None,
        title: Some(title.to_string()),
        description: None,
        tags_set: BTreeMap::new(),
        tags_unset: BTreeSet::new(),
    }
}

fn bytes_of(serial: u64) -> [u8; 16] {
    [u8::try_from(serial).expect("a run is short"); 16]
}
