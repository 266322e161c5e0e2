//! Log-ins on shared screens, and their PINs.

use vs_core::{error::ErrorCode, hash::Hash};

use super::access::account;
use crate::{
    meta::{
        AccessCommand, CommandEntry,
        table::{Grant, TlsStage, TokenRecord, tokens::WRONG_PINS_PER_HOUR},
    },
    testing::{TestMeta, code},
};

const LOGIN: Hash = Hash([5; 32]);

/// Returns a library with one log-in on a TV.
fn library_with_tv() -> TestMeta {
    let mut meta = TestMeta::new();
    let login =
        TokenRecord::new(LOGIN, Grant::Screen { pin: Some(Hash([6; 32])) }, Some(account(1)), "");
    for command in [
        AccessCommand::AdminToken { account: account(1), hash: Hash([1; 32]) },
        AccessCommand::Secure {
            authority: Hash([9; 32]),
            replaces: None,
            goal: TlsStage::Accepting,
        },
        AccessCommand::TokenAdd(login),
    ] {
        assert_eq!(code(&meta.run(command.into())), None);
    }
    meta
}

fn try_pin(meta: &mut TestMeta, minute: u64, is_right: bool) -> Option<ErrorCode> {
    let attempt = AccessCommand::PinAttempt { hash: LOGIN, is_right };
    code(&meta.apply_entry(CommandEntry {
        wall_ms: 1_800_000_000_000 + minute * 60_000,
        client: None,
        command: attempt.into(),
    }))
}

#[test]
fn after_too_many_wrong_pins_the_right_one_has_to_wait() {
    let mut meta = library_with_tv();
    for _ in 0..WRONG_PINS_PER_HOUR {
        assert_eq!(try_pin(&mut meta, 0, false), None);
    }

    assert_eq!(try_pin(&mut meta, 11, true), Some(ErrorCode::Limited));
    assert_eq!(try_pin(&mut meta, 12, true), None);
}

#[test]
fn right_pins_are_not_counted() {
    let mut meta = library_with_tv();
    for _ in 0..2 * WRONG_PINS_PER_HOUR {
        assert_eq!(try_pin(&mut meta, 0, true), None);
    }
}
