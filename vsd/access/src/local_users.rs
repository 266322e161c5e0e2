//! Decides which users of this machine may use a library without accounts, and remembers those that it has refused.

use std::{
    collections::BTreeMap,
    fs, io,
    os::unix::fs::MetadataExt,
    path::Path,
    sync::Mutex,
    time::{Duration, Instant},
};

use nix::unistd::{Gid, Group, ROOT, Uid, User, getegid, geteuid};
use vs_core::{
    error::{ErrorCode, Failure},
    sync::lock,
};
use vsd_base::{config::Config, files::write_secret};

/// The name of the check that reports refusals.
pub const LOCAL_USERS_CHECK: &str = "local-users";
/// The file in the data directory that has the number of the user who has created the library through `sudo`.
const CREATOR_FILE: &str = "creator";
/// The group of the service, and the groups whose members could become root anyway.
const ADMITTED_GROUPS: [&str; 3] = ["vsd", "sudo", "wheel"];
const OVERFLOW_UID: u32 = 65_534;
/// How long a refusal is reported, and for how many users.
const REPORTED_FOR: Duration = Duration::from_secs(86_400);
const REPORTED_MAX: usize = 100;

/// A user of this machine who may not use the library.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stranger {
    User(u32),
    /// The kernel knows no owner of the connection, or that owner is outside the daemon's container.
    Unknown,
}

impl Stranger {
    fn account(self) -> Option<User> {
        let Self::User(uid) = self else { return None };
        User::from_uid(uid.into()).ok().flatten()
    }

    /// What messages call the user.
    #[must_use]
    pub fn name(self) -> String {
        match (self.account(), self) {
            (Some(user), _) => format!("the user {}", user.name),
            (None, Self::User(uid)) => format!("the user with the number {uid}"),
            (None, Self::Unknown) => "an unknown user".to_owned(),
        }
    }

    /// What lets the user in.
    #[must_use]
    pub fn remedy(self) -> String {
        let accounts = "turn on accounts with `vsctl cluster secure`";
        match self.account() {
            Some(User { name, .. }) => {
                format!(
                    "give {name} full access with `sudo groupadd -f vsd && sudo usermod -aG vsd {name}`, or {accounts}"
                )
            }
            None => format!("as the library's owner, {accounts}"),
        }
    }
}

#[derive(Debug)]
pub struct LocalUsers {
    /// Root, the daemon's user, and those who have created or started the library.
    owners: Vec<Uid>,
    /// When each was last refused.
    refused: Mutex<BTreeMap<Stranger, Instant>>,
}

impl LocalUsers {
    #[must_use]
    pub fn new(config: &Config) -> Self {
        let data_dir = &config.node.data_dir;
        let creator =
            fs::read_to_string(data_dir.join(CREATOR_FILE)).ok().and_then(|text| parse_uid(&text));
        let of_data_dir = fs::metadata(data_dir).ok().map(|dir| dir.uid().into());

        let owners = [Some(ROOT), Some(geteuid()), sudo_user(), creator, of_data_dir];
        Self { owners: owners.into_iter().flatten().collect(), refused: Mutex::default() }
    }

    /// Returns who the owner of a connection is, unless they are admitted. This blocks, since groups are read anew each
    /// time, so that a new member needs no restart.
    pub fn stranger(&self, owner: Option<Uid>) -> Option<Stranger> {
        let Some(uid) = owner.filter(|uid| !stands_for_outsiders(*uid)) else {
            return Some(Stranger::Unknown);
        };
        let stranger = Stranger::User(uid.as_raw());
        if !self.owners.contains(&uid)
            && !stranger.account().is_some_and(|user| is_in_admitted_group(&user))
        {
            return Some(stranger);
        }

        lock(&self.refused).remove(&stranger);
        None
    }

    /// Notes that a request of this user was refused, and returns its error.
    pub fn refuse(&self, stranger: Stranger) -> Failure {
        let name = stranger.name();

        // An owner who presses Ctrl-C leaves a connection without a user, which is nothing to report.
        let mut refused = lock(&self.refused);
        refused.retain(|_, at| at.elapsed() < REPORTED_FOR);
        if stranger != Stranger::Unknown
            && refused.len() < REPORTED_MAX
            && refused.insert(stranger, Instant::now()).is_none()
        {
            tracing::warn!("refused {name}, since this library has no accounts");
        }
        drop(refused);

        Failure::new(ErrorCode::Denied, format!("{name} may not use this library"))
            .because(
                "without accounts, it serves only its owner and the administrators of this machine",
            )
            .hint(stranger.remedy())
    }

    /// The users who were refused within the last day, and were not let in since.
    pub fn refused_lately(&self) -> Vec<Stranger> {
        let refused = lock(&self.refused);
        refused
            .iter()
            .filter(|(_, at)| at.elapsed() < REPORTED_FOR)
            .map(|(user, _)| *user)
            .collect()
    }
}

/// Notes who creates a library for another user through `sudo`, since its files will not tell.
pub fn note_creator(data_dir: &Path) -> io::Result<()> {
    sudo_user().map_or(Ok(()), |uid| write_secret(data_dir, CREATOR_FILE, &format!("{uid}\n")))
}

/// Whether the daemon runs in a user namespace, where the kernel reports this number for every user outside it.
fn stands_for_outsiders(uid: Uid) -> bool {
    let is_in_namespace = || {
        fs::read_to_string("/proc/self/uid_map")
            .is_ok_and(|map| !map.contains(&u32::MAX.to_string()))
    };
    uid.as_raw() == OVERFLOW_UID && is_in_namespace()
}

fn sudo_user() -> Option<Uid> {
    parse_uid(&std::env::var("SUDO_UID").ok()?)
}

fn parse_uid(text: &str) -> Option<Uid> {
    text.trim().parse().ok().map(Uid::from_raw)
}

fn is_in_admitted_group(user: &User) -> bool {
    let named =
        ADMITTED_GROUPS.into_iter().filter_map(|name| Group::from_name(name).ok().flatten());
    named
        .chain(service_group())
        .any(|group| group.gid == user.gid || group.mem.contains(&user.name))
}

/// The daemon's group, unless its user merely shares that with others, as with `users` or `nogroup`.
fn service_group() -> Option<Group> {
    let group = Group::from_gid(getegid()).ok()??;
    let user = User::from_uid(geteuid()).ok()??;

    let is_chosen = group.gid != user.gid || group.name == user.name;
    (is_chosen && group.gid != Gid::from_raw(0)).then_some(group)
}
