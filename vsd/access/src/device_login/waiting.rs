//! The side of the TV: it asks for a code, and polls until that is confirmed or has expired.

use std::{
    collections::HashMap,
    net::IpAddr,
    sync::{
        Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::{Duration, Instant},
};

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::AccountId,
    sync::lock,
    token::Secret,
    unit::millis,
};
use vs_wire::v1;
use vsd_base::{call::Call, metrics::Metrics};
use vsd_core_state::{
    access::limits::{RateLimit, address_group},
    meta::table::{Reason, Rejection},
};
use vsd_meta::Meta;

use super::{
    code::Code,
    device_name::{app_name, device_name},
};
use crate::ticket::Ticket;

pub const CODE_LIFETIME: Duration = Duration::from_secs(10 * 60);
/// New codes for one address, and wrong codes of one account, at one node.
pub(super) const CODES_PER_MINUTE: u64 = 10;
const WAITING_MAX: usize = 10_000;

/// What a TV keeps in its cookie while it waits.
#[derive(Serialize, Deserialize)]
pub(super) struct DeviceTicket {
    /// The secret of the session that the TV gets once its code is confirmed.
    pub(super) secret: [u8; 32],
    pub(super) device: String,
    pub(super) address: Option<IpAddr>,
    pub(super) asked_at_ms: u64,
    #[serde(default)]
    pub(super) is_app: bool,
    /// Whether this ticket crosses the network in clear.
    #[serde(default)]
    pub(super) is_plain: bool,
}

impl Ticket for DeviceTicket {
    const PURPOSE: &str = "log-in by a code";
}

/// What asks for a code.
#[derive(Clone, Copy, Debug)]
pub enum Device<'a> {
    Browser {
        user_agent: &'a str,
    },
    /// One of Jellyfin's apps, which call this Quick Connect.
    App {
        client: &'a str,
    },
}

/// How far the log-in of a TV is.
#[derive(Debug)]
pub enum DeviceState {
    Waiting(Code),
    /// With the secret of its session.
    Approved(Secret),
    /// The code has expired, its session was ended, or the cookie is not of this library.
    Ended,
}

/// The TVs that wait at this node, and the limits on codes.
#[derive(Debug)]
pub struct DeviceLogins {
    began: Instant,
    /// By the hash of their secrets.
    waiting: Mutex<HashMap<Hash, v1::WaitingDevice>>,
    new_codes: Mutex<RateLimit<Option<IpAddr>>>,
    wrong_codes: Mutex<RateLimit<AccountId>>,
    issued: AtomicU64,
    pub(super) approved: AtomicU64,
    pub(super) wrong: AtomicU64,
    limited: AtomicU64,
}

impl Default for DeviceLogins {
    fn default() -> Self {
        let minute = Duration::from_secs(60);
        Self {
            began: Instant::now(),
            waiting: Mutex::default(),
            new_codes: RateLimit::new(CODES_PER_MINUTE, minute).into(),
            wrong_codes: RateLimit::new(CODES_PER_MINUTE, minute).into(),
            issued: 0.into(),
            approved: 0.into(),
            wrong: 0.into(),
            limited: 0.into(),
        }
    }
}

impl DeviceLogins {
    /// Begins a log-in, and returns the ticket that the TV polls with.
    pub fn begin(
        &self,
        meta: &Meta,
        call: &Call,
        device: Device<'_>,
        now_ms: u64,
    ) -> Result<String, Failure> {
        meta.local().view().security()?.ok_or(Rejection::from(Reason::NotSecured))?;
        let (device, is_app) = match device {
            Device::Browser { user_agent } => (device_name(user_agent), false),
            Device::App { client } => (app_name(client).to_owned(), true),
        };

        let from = call.from.map(address_group);
        let taken = lock(&self.new_codes).try_take(&from, self.began.elapsed());
        taken.map_err(|wait| self.refusal("too many codes requested", wait))?;

        self.issued.fetch_add(1, Relaxed);
        let ticket = DeviceTicket {
            secret: rand::random(),
            device,
            is_app,
            is_plain: !call.is_confidential,
            address: call.from.map(|address| address.to_canonical()),
            asked_at_ms: now_ms,
        };
        ticket.write(meta)
    }

    /// Tells a TV how far it is. While it waits, this also makes its code known at this node.
    pub fn poll(&self, meta: &Meta, ticket: &str, now_ms: u64) -> Result<DeviceState, Failure> {
        match DeviceTicket::read(meta, ticket) {
            Some(ticket) => self.state_of(meta, ticket, now_ms),
            None => Ok(DeviceState::Ended),
        }
    }

    pub(super) fn state_of(
        &self,
        meta: &Meta,
        ticket: DeviceTicket,
        now_ms: u64,
    ) -> Result<DeviceState, Failure> {
        let secret = Secret(ticket.secret);
        let hash = secret.hash();

        match meta.local().view().token(hash)? {
            Some(session) if session.ended_ms(now_ms).is_none() => {
                Ok(DeviceState::Approved(secret))
            }
            None if !has_expired(ticket.asked_at_ms, now_ms) => {
                self.remember(hash, ticket, now_ms)?;
                Ok(DeviceState::Waiting(Code::of(hash)))
            }
            _ => Ok(DeviceState::Ended),
        }
    }

    fn remember(&self, hash: Hash, ticket: DeviceTicket, now_ms: u64) -> Result<(), Failure> {
        let mut waiting = lock(&self.waiting);
        if waiting.contains_key(&hash) {
            return Ok(());
        }

        waiting.retain(|_, device| !has_expired(device.asked_at_ms, now_ms));
        if waiting.len() >= WAITING_MAX {
            return Err(Failure::new(ErrorCode::Limited, "too many devices are waiting to log in")
                .hint("log in with a password, or try again in 10 minutes"));
        }

        let device = v1::WaitingDevice {
            secret_sha256: hash.0.to_vec(),
            device: ticket.device,
            address: ticket.address.map(|address| address.to_string()).unwrap_or_default(),
            asked_at_ms: ticket.asked_at_ms,
            is_app: ticket.is_app,
            is_plain: ticket.is_plain,
        };
        waiting.insert(hash, device);
        Ok(())
    }

    /// The TVs that show this code and have polled this node.
    pub(crate) fn showing(&self, code: Code, now_ms: u64) -> Vec<v1::WaitingDevice> {
        let waiting = lock(&self.waiting);
        let with_code = waiting.iter().filter(|(hash, _)| Code::of(**hash) == code);
        let devices = with_code.map(|(_, device)| device);
        devices.filter(|device| !has_expired(device.asked_at_ms, now_ms)).cloned().collect()
    }

    /// Counts an attempt as a wrong code first, so that parallel guesses cannot exceed the limit.
    pub(super) fn take_guess(&self, account: AccountId) -> Result<(), Failure> {
        let taken = lock(&self.wrong_codes).try_take(&account, self.began.elapsed());
        taken.map_err(|wait| self.refusal("too many wrong codes", wait))
    }

    pub(super) fn give_guess_back(&self, account: AccountId) {
        lock(&self.wrong_codes).give_back(&account);
    }

    pub(super) fn refusal(&self, what: &str, wait: Duration) -> Failure {
        self.limited.fetch_add(1, Relaxed);
        Failure::new(ErrorCode::Limited, what).hint(format!("try again in {}", wait_in_words(wait)))
    }

    pub(crate) fn metrics(&self, to: &mut Metrics) {
        let counts = [
            ("issued", &self.issued),
            ("approved", &self.approved),
            ("wrong", &self.wrong),
            ("limited", &self.limited),
        ];
        to.by(
            "outcome",
            "login_codes_total",
            "Login codes requested by devices, and code or PIN attempts.",
            counts.map(|(name, count)| (name, count.load(Relaxed))),
        );
    }
}

fn has_expired(asked_at_ms: u64, now_ms: u64) -> bool {
    now_ms.saturating_sub(asked_at_ms) >= millis(CODE_LIFETIME)
}

/// Rounds a wait up to whole seconds, or from a minute on to whole minutes.
fn wait_in_words(wait: Duration) -> String {
    match wait.as_secs() + 1 {
        seconds @ ..=60 => format!("{seconds} s"),
        seconds => format!("{} minutes", seconds.div_ceil(60)),
    }
}
