//! Client sessions (CON-3).

use super::context::{ApplyContext, ApplyResult, reject};
use crate::meta::{
    kv::{TableError, Txn},
    table::{
        aging::{self, ExpiryKind},
        clients::{CLIENTS_MAX, CLOSED_CLIENTS_MAX, ClientId, ClientRecord, Clients},
        counters::{self, Counter},
        rejection::Reason,
        response::Response,
    },
    view::View,
};

impl ApplyContext<'_, '_> {
    pub(crate) fn client_open(&mut self, client: ClientId) -> ApplyResult {
        match self.txn.load::<Clients>(&client)? {
            Some(closed) if closed.is_closed() => {
                return reject(Reason::SessionClosed);
            }
            Some(open) => return Ok(Response::Client { seq: open.seq }),
            None => {}
        }

        if counters::peek_next(self.txn, Counter::OpenClients)? > CLIENTS_MAX {
            return reject(Reason::SessionLimit { limit: CLIENTS_MAX });
        }
        counters::allocate(self.txn, Counter::OpenClients)?;
        self.txn
            .put::<Clients>(&client, &ClientRecord { seq: 0, response: None, last_seen: self.now });
        aging::insert(self.txn, ExpiryKind::Client, self.now, client.0);
        Ok(Response::Client { seq: 0 })
    }

    /// Closes a session. It is remembered until it expires, because its commands may still arrive.
    pub(crate) fn client_close(&mut self, client: ClientId) -> ApplyResult {
        if self.txn.load::<Clients>(&client)?.is_some_and(|session| !session.is_closed()) {
            if counters::peek_next(self.txn, Counter::ClosedClients)? > CLOSED_CLIENTS_MAX {
                self.txn.delete::<Clients>(&client);
            } else {
                counters::allocate(self.txn, Counter::ClosedClients)?;
                self.txn.put::<Clients>(&client, &ClientRecord::closed(self.now));
            }
            counters::decrement(self.txn, Counter::OpenClients)?;
        }
        Ok(Response::Done)
    }
}

/// Stores the response to a client, unless the command closed its session.
pub(crate) fn record_response(
    txn: &mut Txn<'_>,
    client: ClientId,
    seq: u64,
    response: &Response,
) -> Result<(), TableError> {
    if txn.load::<Clients>(&client)?.is_some_and(|session| !session.is_closed()) {
        let last_seen = View::new(txn).cluster_time()?;
        txn.put::<Clients>(
            &client,
            &ClientRecord { seq, response: Some(response.clone()), last_seen },
        );
    }
    Ok(())
}
