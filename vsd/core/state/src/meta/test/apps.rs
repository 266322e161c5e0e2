//! Command version 22: the log-ins of apps.

use vs_core::hash::Hash;

use super::access::account;
use crate::meta::{
    AccessCommand, CommandEntry,
    table::{Grant, TokenRecord},
};

/// The entries of the golden file.
pub(super) fn entries() -> Vec<CommandEntry> {
    let token = TokenRecord::new(Hash([9; 32]), Grant::App, Some(account(2)), "Findroid");
    vec![CommandEntry { wall_ms: 1, client: None, command: AccessCommand::TokenAdd(token).into() }]
}
