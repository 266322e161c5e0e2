//! The people who are logged in on one shared TV.
//!
//! Each has a token of their own. The TV keeps all their secrets in one cookie, encrypted, and gets one of them in the clear
//! when somebody chooses that person. So a PIN is of no use without this TV, and the library needs no table of devices.

use std::{ops::RangeInclusive, sync::atomic::Ordering::Relaxed, time::Duration};

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    token::Secret,
};
use vsd_base::{boxed, call::Call, opaque_debug};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        AccessCommand,
        table::{AccountRecord, Grant, Reason, Rejection, Response},
    },
};
use vsd_meta::Meta;

use crate::{credential::Credential, service::AccessService, ticket::Ticket};

/// How long a person stays on a TV.
pub const SEAT_LIFETIME: Duration = Duration::from_secs(365 * 86_400);
/// How long a TV keeps the secret of a person with a PIN, who may forget to switch back.
pub const UNLOCKED_FOR: Duration = Duration::from_secs(6 * 3_600);
pub const PIN_DIGITS: RangeInclusive<usize> = 4..=8;
/// The most people on one TV. A further one replaces the earliest.
const SEATS_MAX: usize = 12;

#[derive(Default, Serialize, Deserialize)]
struct SeatsCookie(Vec<SealedSecret>);

impl Ticket for SeatsCookie {
    const PURPOSE: &str = "people on a TV";
}

#[derive(Clone, Copy, Serialize, Deserialize)]
struct SealedSecret {
    token: Hash,
    encrypted: [u8; 32],
}

/// One person on a TV.
pub struct Seat {
    pub account: AccountRecord,
    pin: Option<Hash>,
    sealed: SealedSecret,
}
opaque_debug!(Seat);

impl Seat {
    #[must_use]
    pub fn has_pin(&self) -> bool {
        self.pin.is_some()
    }

    /// How long the TV may keep the secret in the clear.
    #[must_use]
    pub fn cookie_lifetime(&self) -> Duration {
        if self.has_pin() { UNLOCKED_FOR } else { SEAT_LIFETIME }
    }
}

impl AccessService {
    /// Lists the people in the cookie of a TV whose log-ins have not ended.
    pub fn seats(&self, cookie: &str) -> Result<Vec<Seat>, Failure> {
        let SeatsCookie(secrets) = SeatsCookie::read(&self.meta, cookie).unwrap_or_default();
        secrets.into_iter().filter_map(|sealed| self.seat_of(sealed).transpose()).collect()
    }

    /// Adds a confirmed log-in to a TV, and returns it with the new cookie. `None` if it is a session with all rights.
    #[boxed]
    pub async fn add_seat(
        &self,
        cookie: &str,
        secret: &Secret,
    ) -> Result<Option<(Seat, String)>, Failure> {
        let token = secret.hash();
        let sealed = SealedSecret { token, encrypted: xor_with_pad(&self.meta, token, secret.0)? };
        let Some(new) = self.seat_of(sealed)? else { return Ok(None) };

        // An earlier log-in of the same person may have no PIN, or may show more.
        let mut secrets = vec![sealed];
        for seat in self.seats(cookie)?.into_iter().filter(|seat| seat.sealed.token != token) {
            if seat.account.id == new.account.id || secrets.len() == SEATS_MAX {
                self.meta
                    .change_as_node(AccessCommand::TokenRevoke { hash: seat.sealed.token })
                    .await?;
            } else {
                secrets.push(seat.sealed);
            }
        }
        Ok(Some((new, SeatsCookie(secrets).write(&self.meta)?)))
    }

    /// Returns the secret of a person's log-in, if they have no PIN or this one.
    #[boxed]
    pub async fn unlock_seat(
        &self,
        call: &Call,
        seat: &Seat,
        pin: &str,
    ) -> Result<Secret, Failure> {
        let SealedSecret { token, encrypted } = seat.sealed;
        call.audit(&seat.account.name);

        if seat.has_pin() {
            let is_right = pin_hash(&self.meta, token, pin)? == seat.pin;
            self.count_pin(token, is_right).await?;
            if !is_right {
                self.logins.devices.wrong.fetch_add(1, Relaxed);
                return Err(Failure::new(ErrorCode::Denied, "incorrect PIN").hint("try again"));
            }
        }
        Ok(Secret(xor_with_pad(&self.meta, token, encrypted)?))
    }

    /// Counts an attempt at a PIN, and fails after too many wrong ones. A right PIN goes through the log too, so that
    /// neither parallel guesses nor a node without a quorum get past the limit.
    async fn count_pin(&self, hash: Hash, is_right: bool) -> Result<(), Failure> {
        match self.meta.propose(AccessCommand::PinAttempt { hash, is_right }.into()).await? {
            Response::Rejected(Rejection {
                reason: Reason::TooManyWrongPins { wait_ms }, ..
            }) => Err(self
                .logins
                .devices
                .refusal("too many wrong PINs", Duration::from_millis(wait_ms))),
            response => Ok(response.into_result().map(drop)?),
        }
    }

    fn seat_of(&self, sealed: SealedSecret) -> Result<Option<Seat>, Failure> {
        match Credential::Cookie(sealed.token).caller_in(&self.meta.local().view()) {
            Ok(Caller::Token(holder)) if let Grant::Screen { pin } = holder.token.grant => {
                Ok(Some(Seat { account: holder.account, pin, sealed }))
            }
            Err(failure) if failure.code != ErrorCode::Unauthenticated => Err(failure),
            _ => Ok(None),
        }
    }
}

/// Returns what is stored of a PIN, unless it is empty. The hash is keyed, since a snapshot would reveal a plain one.
pub(super) fn pin_hash(meta: &Meta, token: Hash, pin: &str) -> Result<Option<Hash>, Failure> {
    if pin.is_empty() {
        return Ok(None);
    }
    Ok(Some(Hash::of(meta.tls().cluster_secret(&format!("PIN of {token}: {pin}"))?.as_ref())))
}

/// Encrypts or decrypts the secret of a token with a one-time pad. A token has only one secret, so no pad is used twice.
fn xor_with_pad(meta: &Meta, token: Hash, bytes: [u8; 32]) -> Result<[u8; 32], Failure> {
    let pad = meta.tls().cluster_secret(&format!("pad of the seat {token}"))?;
    Ok(std::array::from_fn(|at| bytes[at] ^ pad.as_ref()[at]))
}
