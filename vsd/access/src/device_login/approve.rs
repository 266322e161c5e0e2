//! The side of the person who confirms a code.

use std::{sync::atomic::Ordering::Relaxed, time::Duration};

use futures::future::join_all;
use vs_client::connect::{Client, channel::call};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    unit::millis,
};
use vs_wire::v1::{self, DeviceRights};
use vsd_base::{boxed, call::Call, rpc::find_account, system::wall_ms};
use vsd_core_state::{
    access::{caller::Caller, routes::Need},
    meta::{
        AccessCommand,
        table::{AccountRecord, Grant, Role, Scope, TokenRecord},
    },
};

use super::{
    code::Code,
    seats::{PIN_DIGITS, SEAT_LIFETIME, pin_hash},
};
use crate::{
    app_logins::app_token,
    change::change,
    logins::SIGN_ON_LIFETIME,
    passwords::SESSION_LIFETIME,
    service::AccessService,
    tokens::{approver_of, secret_hash},
};

const GATEWAY_TIMEOUT: Duration = Duration::from_secs(2);

impl AccessService {
    /// Opens a session for the device that shows a code. A dry run only tells which device that is.
    #[boxed]
    pub async fn approve_login(
        &self,
        call: &Call,
        request: v1::ApproveLoginRequest,
    ) -> Result<v1::LoginApproval, Failure> {
        let approver = approver_of(&call.caller)?;
        let account = if request.account.is_empty() || request.account == approver.name {
            approver.clone()
        } else {
            call.caller.require(Need::Scope(Scope::Admin))?;
            find_account(&self.meta.read().await?.view(), &request.account)?
        };
        let rights = checked_rights(&request)?;
        let code = Code::parse(&request.code)?;

        let devices = &self.logins.devices;
        devices.take_guess(approver.id)?;
        let found = self.device_showing(code).await.transpose();
        let Some(found) = found else {
            devices.wrong.fetch_add(1, Relaxed);
            return Err(Failure::new(ErrorCode::Conflict, "no pending login matches this code")
                .because("it is mistyped, has expired, or was already confirmed")
                .hint("check the code on the TV screen, or get a new one there"));
        };
        devices.give_guess_back(approver.id);
        let (hash, device) = found?;

        if !request.pin.is_empty() && device.is_app {
            return Err(
                Failure::new(ErrorCode::Invalid, "apps do not support a PIN").hint("omit the PIN")
            );
        }

        // A household has several devices of one kind, and these tokens last.
        let label = format!("{} at {}, by a code", device.device, device.address);
        let (kind, mut token) = if device.is_app {
            ("app", app_token(hash, &account, &label))
        } else {
            let (kind, grant, lifetime) = match rights {
                DeviceRights::All => ("session", Grant::Session, SESSION_LIFETIME),
                DeviceRights::Watch | DeviceRights::WatchPrivate => (
                    "screen",
                    Grant::Screen { pin: pin_hash(&self.meta, hash, &request.pin)? },
                    SEAT_LIFETIME,
                ),
            };
            let expires_ms = Some(expiry_for(&account, &call.caller, lifetime));
            (
                kind,
                TokenRecord {
                    expires_ms,
                    ..TokenRecord::new(hash, grant, Some(account.id), &label)
                },
            )
        };
        token.hides_private = rights == DeviceRights::Watch;
        // Whoever has read the secret of the device, or that of the approver, must not gain rights here.
        token.is_plain =
            token.grant == Grant::Session && (device.is_plain || call.caller.is_plain());

        let expires_at_ms = token.expires_ms.unwrap_or(0);

        let subject = format!("{kind} {} {}, at {}", hash.short(), account.name, device.address);
        let add = AccessCommand::TokenAdd(token);
        change(&self.meta, &call.repeatable(), add, subject, request.dry_run).await?;
        devices.approved.fetch_add((!request.dry_run).into(), Relaxed);

        Ok(v1::LoginApproval {
            device: device.device,
            address: device.address,
            asked_at_ms: device.asked_at_ms,
            account: account.name,
            token: hash.short(),
            expires_at_ms,
            is_app: device.is_app,
        })
    }

    /// The device that waits with this code at any gateway, and the hash of its secret. If two do,
    /// nobody knows which is meant, so there is none.
    async fn device_showing(
        &self,
        code: Code,
    ) -> Result<Option<(Hash, v1::WaitingDevice)>, Failure> {
        let nodes = self.meta.cluster_state().nodes;
        let others = nodes.iter().filter(|node| {
            node.id != self.meta.node().0 && node.has_role(Role::Gateway) && node.status().is_up()
        });
        let answers = join_all(others.map(|node| self.ask_gateway(node, code))).await;
        let own = self.logins.devices.showing(code, wall_ms());

        let state = self.meta.read().await?;
        let mut found = Vec::new();
        for device in answers.into_iter().flatten().flatten().chain(own) {
            let hash = secret_hash(&device.secret_sha256)?;
            let is_new = found.iter().all(|(known, _)| *known != hash);
            if is_new && state.view().token(hash)?.is_none() {
                found.push((hash, device));
            }
        }
        Ok(if found.len() == 1 { found.pop() } else { None })
    }

    /// `None` if it does not answer. Its devices cannot poll it then either.
    async fn ask_gateway(&self, node: &v1::NodeInfo, code: Code) -> Option<Vec<v1::WaitingDevice>> {
        let addrs = std::slice::from_ref(&node.addr);
        let client = Client::connect(self.meta.connector(), addrs, GATEWAY_TIMEOUT).await.ok()?;
        let request = v1::FindDevicesRequest { code: code.to_string() };
        Some(call(GATEWAY_TIMEOUT, client.access().find_devices(request)).await.ok()?.items)
    }
}

/// The provider of single sign-on has to be asked again each day, so its people cannot make a session
/// that outlasts their own.
fn expiry_for(account: &AccountRecord, approver: &Caller, lifetime: Duration) -> u64 {
    if account.external_id.is_none() {
        return wall_ms() + millis(lifetime);
    }

    let own_token = approver.holder().filter(|holder| holder.account.id == account.id);
    let own_expiry_ms = own_token.and_then(|holder| holder.token.expires_ms).unwrap_or(u64::MAX);
    own_expiry_ms.min(wall_ms() + millis(SIGN_ON_LIFETIME))
}

fn checked_rights(request: &v1::ApproveLoginRequest) -> Result<DeviceRights, Failure> {
    // The rights of a later release must not be taken for all rights.
    let rights = request
        .rights
        .map_or(Ok(DeviceRights::Watch), DeviceRights::try_from)
        .map_err(|_| Failure::new(ErrorCode::Invalid, "unknown device permissions"))?;

    let pin = &request.pin;
    let what = if pin.is_empty() {
        return Ok(rights);
    } else if rights == DeviceRights::All {
        "a PIN can only be set for a watch-only TV".to_owned()
    } else if !PIN_DIGITS.contains(&pin.len()) || !pin.bytes().all(|byte| byte.is_ascii_digit()) {
        format!("the PIN must be {} to {} digits", PIN_DIGITS.start(), PIN_DIGITS.end())
    } else {
        return Ok(rights);
    };
    Err(Failure::new(ErrorCode::Invalid, what))
}
