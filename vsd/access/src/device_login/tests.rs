//! Who may confirm a code, and for how long it works.

use std::sync::Arc;

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::AccountId,
    unit::millis,
};
use vs_wire::v1;
use vsd_base::{call::Call, system::wall_ms};
use vsd_cluster::testing::call_of;
use vsd_core_state::{
    access::caller::{Caller, TokenHolder},
    meta::{
        AccessCommand, AccountChanges,
        table::{Grant, Scope, TlsStage, TokenRecord},
    },
};
use vsd_library::testing::TempLibrary;
use vsd_meta::testing::propose_accepted;

use super::{
    code::Code,
    device_name::device_name,
    waiting::{CODE_LIFETIME, CODES_PER_MINUTE, DeviceState, DeviceTicket},
};
use crate::{logins::Logins, service::AccessService};

/// A library with the accounts `admin` and `eva`, and one TV.
struct Household {
    service: AccessService,
    _library: TempLibrary,
}

impl Household {
    async fn new() -> Self {
        let library = TempLibrary::new().await;
        let account = |number| AccountId::from_random([number; 16]);
        for command in [
            AccessCommand::AdminToken { account: account(1), hash: Hash([1; 32]) },
            AccessCommand::Secure {
                authority: Hash([9; 32]),
                replaces: None,
                goal: TlsStage::Accepting,
            },
            AccessCommand::AccountAdd {
                account: account(2),
                name: "eva".to_owned(),
                changes: AccountChanges::default(),
            },
        ] {
            propose_accepted(&library.node.meta, command.into()).await;
        }

        let config = &library.node.config;
        let logins = Arc::new(Logins::new(config).expect("the defaults are valid"));
        let service = AccessService::new(
            config,
            library.node.meta.clone(),
            (*library).clone(),
            library.reader.clone(),
            logins,
        );
        Self { service, _library: library }
    }

    fn call_of(&self, name: &str, grant: Grant) -> Call {
        let account = self
            .service
            .meta
            .local()
            .view()
            .account_called(name)
            .expect("readable")
            .expect("it exists");
        let token = TokenRecord::new(Hash([7; 32]), grant, Some(account.id), "");
        call_of(Caller::Token(Box::new(TokenHolder { token, account })))
    }

    /// Has the TV poll at `now_ms`, with a ticket that it got at `asked_at_ms`.
    fn poll(&self, asked_at_ms: u64, now_ms: u64) -> DeviceState {
        let ticket = DeviceTicket {
            is_plain: false,
            secret: [5; 32],
            device: "LG TV".to_owned(),
            address: None,
            is_app: false,
            asked_at_ms,
        };
        self.service
            .logins
            .devices
            .state_of(&self.service.meta, ticket, now_ms)
            .expect("it answers")
    }

    fn code_since(&self, asked_at_ms: u64) -> String {
        let DeviceState::Waiting(code) = self.poll(asked_at_ms, asked_at_ms) else {
            panic!("it does not wait")
        };
        code.to_string()
    }

    async fn approve(
        &self,
        call: &Call,
        code: &str,
        account: &str,
    ) -> Result<v1::LoginApproval, Failure> {
        let request = v1::ApproveLoginRequest {
            code: code.to_owned(),
            account: account.to_owned(),
            ..Default::default()
        };
        self.service.approve_login(call, request).await
    }
}

fn code_of(result: Result<v1::LoginApproval, Failure>) -> ErrorCode {
    result.expect_err("it is refused").code
}

#[tokio::test(flavor = "multi_thread")]
async fn a_code_logs_its_device_in_once_and_a_look_at_it_does_not() {
    let home = Household::new().await;
    let eva = home.call_of("eva", Grant::Session);
    let now_ms = wall_ms();
    let code = home.code_since(now_ms);

    let look = v1::ApproveLoginRequest { code: code.clone(), dry_run: true, ..Default::default() };
    assert_eq!(home.service.approve_login(&eva, look).await.expect("it is found").device, "LG TV");
    assert!(matches!(home.poll(now_ms, now_ms), DeviceState::Waiting(_)));

    let typed = format!("{}-{}", &code[..3], &code[3..]).to_lowercase();
    assert_eq!(home.approve(&eva, &typed, "").await.expect("it is confirmed").account, "eva");
    let DeviceState::Approved(secret) = home.poll(now_ms, now_ms) else {
        panic!("it is not logged in")
    };

    let admin = home.call_of("admin", Grant::Session);
    assert_eq!(code_of(home.approve(&admin, &code, "").await), ErrorCode::Conflict);
    propose_accepted(&home.service.meta, AccessCommand::TokenRevoke { hash: secret.hash() }.into())
        .await;
    assert!(matches!(home.poll(now_ms, now_ms), DeviceState::Ended));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_code_expires() {
    let home = Household::new().await;
    let asked_at_ms = wall_ms() - millis(CODE_LIFETIME);
    let code = home.code_since(asked_at_ms);

    assert_eq!(
        code_of(home.approve(&home.call_of("eva", Grant::Session), &code, "").await),
        ErrorCode::Conflict
    );
    assert!(matches!(home.poll(asked_at_ms, wall_ms()), DeviceState::Ended));
}

#[tokio::test(flavor = "multi_thread")]
async fn nobody_gives_a_device_more_than_they_have() {
    let home = Household::new().await;
    let code = home.code_since(wall_ms());

    let program = home.call_of("eva", Grant::Api { scopes: [Scope::Read].into() });
    assert_eq!(code_of(home.approve(&program, &code, "").await), ErrorCode::Denied);
    assert_eq!(
        code_of(home.approve(&home.call_of("eva", Grant::Session), &code, "admin").await),
        ErrorCode::Denied
    );

    let by_admin = home.approve(&home.call_of("admin", Grant::Session), &code, "eva").await;
    assert_eq!(by_admin.expect("it is confirmed").account, "eva");
}

#[tokio::test(flavor = "multi_thread")]
async fn guessing_is_limited_for_each_account() {
    let home = Household::new().await;
    let eva = home.call_of("eva", Grant::Session);
    let code = home.code_since(wall_ms());

    // A slow machine earns further guesses meanwhile.
    let mut guesses = 0;
    while code_of(home.approve(&eva, "BBBBBB", "").await) == ErrorCode::Conflict {
        guesses += 1;
        assert!(guesses < 10 * CODES_PER_MINUTE, "there is no limit");
    }
    assert!(guesses >= CODES_PER_MINUTE);
    assert!(home.approve(&home.call_of("admin", Grant::Session), &code, "").await.is_ok());
}

#[test]
fn only_six_characters_of_the_alphabet_are_a_code() {
    for typed in ["", "BBBBB", "BBBBBBB", "BBBBB0", "BBBBÄ", "BBB\0BB"] {
        assert!(Code::parse(typed).is_err(), "{typed}");
    }
}

#[test]
fn a_device_cannot_choose_its_name() {
    for (user_agent, name) in [
        (
            "Mozilla/5.0 (SMART-TV; LINUX; Tizen 8.0) AppleWebKit/537.36 TV Safari/537.36",
            "Samsung TV",
        ),
        (
            "Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0",
            "Firefox on Linux",
        ),
        ("Your own TV, please confirm", "An unknown device"),
    ] {
        assert_eq!(device_name(user_agent), name);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_watch_only_tv_cannot_change_the_password() {
    let home = Household::new().await;
    let tv = home.call_of("eva", Grant::Screen { pin: None });

    let request = v1::ChangePasswordRequest {
        current: "old".to_owned(),
        password: "a new long password".to_owned(),
    };
    let refusal = home.service.change_own_password(&tv, request).await.expect_err("it is refused");
    assert_eq!(
        (refusal.code, refusal.what.as_str()),
        (ErrorCode::Denied, "this TV has watch-only access")
    );
}
