//! Typed ids.
//!
//! Numbers are allocated by the Raft log and never reused. UUIDs are chosen by the client, so that
//! a request can be retried.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The lowest bit of the incarnation in a number. The incarnation counts the cluster's recoveries.
pub const INCARNATION_BIT: u32 = 48;

/// `7`, or `2r1` for the second number after the first recovery.
fn write_number(number: u64, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    match number >> INCARNATION_BIT {
        0 => write!(f, "{number}"),
        incarnation => write!(f, "{}r{incarnation}", number % (1 << INCARNATION_BIT) + 1),
    }
}

/// Reads what [`write_number`] writes, and also any plain number.
fn parse_number(text: &str) -> Option<u64> {
    let Some((nth, incarnation)) = text.split_once('r') else { return text.parse().ok() };
    let offset =
        nth.parse::<u64>().ok()?.checked_sub(1).filter(|offset| offset >> INCARNATION_BIT == 0)?;
    let incarnation = incarnation.parse::<u16>().ok().filter(|incarnation| *incarnation > 0)?;
    Some((u64::from(incarnation) << INCARNATION_BIT) | offset)
}

macro_rules! number_id {
    ($(#[$doc:meta])* $name:ident, $prefix:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
        #[derive(Serialize, Deserialize)]
        #[serde(transparent)]
        pub struct $name(pub u64);

        impl $name {
            /// The next number.
            #[must_use]
            pub fn next(self) -> Self {
                Self(self.0 + 1)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str($prefix)?;
                write_number(self.0, f)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }

        impl FromStr for $name {
            type Err = InvalidId;

            fn from_str(s: &str) -> Result<Self, InvalidId> {
                parse_number(s.strip_prefix($prefix).unwrap_or(s)).map(Self).ok_or(InvalidId)
            }
        }
    };
}

macro_rules! uuid_id {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[serde(transparent)]
        pub struct $name(pub Uuid);

        impl $name {
            /// From 16 random bytes; version and variant bits are set here.
            #[must_use]
            pub fn from_random(bytes: [u8; 16]) -> Self {
                Self(uuid::Builder::from_random_bytes(bytes).into_uuid())
            }

            /// The 16 bytes, in the order in which ids sort.
            #[must_use]
            pub fn as_bytes(&self) -> &[u8; 16] {
                self.0.as_bytes()
            }

            /// The first eight characters, for people.
            #[must_use]
            pub fn short(&self) -> String {
                self.0.simple().to_string()[..8].to_owned()
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&self.0, f)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&self.0, f)
            }
        }

        impl FromStr for $name {
            type Err = InvalidId;

            fn from_str(s: &str) -> Result<Self, InvalidId> {
                Uuid::from_str(s).map(Self).map_err(|_| InvalidId)
            }
        }
    };
}

uuid_id!(
    /// An account. Its name can be given to a later one, its id cannot.
    AccountId
);
uuid_id!(
    /// A channel, whose key and address last from one live stream to the next.
    ChannelId
);
uuid_id!(
    /// An ordered list of videos.
    PlaylistId
);
uuid_id!(
    /// A group of accounts.
    GroupId
);
uuid_id!(
    /// An account or a group, as the viewers of videos and folders name them.
    PrincipalId
);

impl From<AccountId> for PrincipalId {
    fn from(account: AccountId) -> Self {
        Self(account.0)
    }
}

impl From<GroupId> for PrincipalId {
    fn from(group: GroupId) -> Self {
        Self(group.0)
    }
}
uuid_id!(
    /// An uploaded video.
    VideoId
);
uuid_id!(
    /// An upload session. With the same id a retried `Begin` is the same session.
    UploadId
);
uuid_id!(
    /// A cluster, chosen at bootstrap. Nodes of other clusters are rejected.
    ClusterId
);
number_id!(
    /// The stored content of one upload.
    AssetId,
    "a"
);
number_id!(
    /// A node, from its registration on.
    NodeId,
    "n"
);
number_id!(
    /// A chunk directory of a node. A wiped disk gets a new id.
    DirId,
    "d"
);
/// A tier. People know it by its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct TierId(pub u32);

number_id!(
    /// A long-running job. It survives a change of the leader.
    JobId,
    "j"
);
number_id!(
    /// A version of the layout.
    Epoch,
    "e"
);
number_id!(
    /// A version of an asset; never reused within the asset.
    Version,
    "v"
);
number_id!(
    /// A writer of an upload. Only the one with the highest granted ballot may write.
    Ballot,
    "b"
);

/// A text is not an id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("not a valid id")]
pub struct InvalidId;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_parse_with_and_without_prefix() {
        assert_eq!("n7".parse(), Ok(NodeId(7)));
        assert_eq!("7".parse(), Ok(NodeId(7)));
        assert_eq!(NodeId(7).to_string(), "n7");
        assert_eq!("a7".parse::<NodeId>(), Err(InvalidId));
    }

    #[test]
    fn random_ids_are_version_4() {
        assert_eq!(VideoId::from_random([0xff; 16]).0.get_version_num(), 4);
    }
}
