//! Client sessions (CON-3): the last command of each client and its response, so that a retry gets
//! the same response.

use std::fmt;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{clock::ClusterTime, response::Response};
use crate::meta::{
    table_def::{KeyPart, TableDef, load},
    view::{Read, View},
};

/// Most open sessions.
pub const CLIENTS_MAX: u64 = 10_000;
/// Most closed sessions that are remembered; further ones are removed when they are closed.
pub const CLOSED_CLIENTS_MAX: u64 = 100_000;

/// Identifies a client across retries. Drawn at random by the client.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ClientId(pub Uuid);

impl fmt::Display for ClientId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Debug for ClientId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}

impl KeyPart for ClientId {
    fn ser_key(&self, out: &mut Vec<u8>) {
        self.0.ser_key(out);
    }

    fn deser_key(bytes: &mut &[u8]) -> Option<Self> {
        KeyPart::deser_key(bytes).map(Self)
    }
}

/// A client's session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientRecord {
    /// Number of the last command applied; 0 before the first, [`Self::CLOSED`] once it is closed.
    pub seq: u64,
    /// The response to the last command applied.
    pub response: Option<Response>,
    /// Cluster time of the last command.
    #[serde(rename = "touched")]
    pub last_seen: ClusterTime,
}

impl ClientRecord {
    /// The sequence number that marks a closed session. No command can have it.
    pub(crate) const CLOSED: u64 = u64::MAX;

    pub fn closed(now: ClusterTime) -> Self {
        Self { seq: Self::CLOSED, response: None, last_seen: now }
    }

    #[must_use]
    pub fn is_closed(&self) -> bool {
        self.seq == Self::CLOSED
    }
}

pub(crate) struct Clients;

impl TableDef for Clients {
    const TAG: u8 = 0x51;
    type Id = ClientId;
    type Value = ClientRecord;
}

impl View<'_> {
    /// A client's session, which may be closed. `None` if it is unknown or has expired.
    pub fn client(&self, id: ClientId) -> Read<Option<ClientRecord>> {
        load::<Clients>(self.tables, &id)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::{table::rejection::Reason, table_def::test::round_trip};

    fn client(id: u128, seq: u64, what: String) -> (ClientId, ClientRecord) {
        let response = Some(Response::Rejected(Reason::Text(what).into()));
        let record = ClientRecord { seq, response, last_seen: ClusterTime(seq) };
        (ClientId(Uuid::from_u128(id)), record)
    }

    proptest! {
        #[test]
        fn clients_round_trip(a: (u128, u64, String), b: (u128, u64, String)) {
            round_trip::<Clients>(client(a.0, a.1, a.2), client(b.0, b.1, b.2));
        }
    }
}
