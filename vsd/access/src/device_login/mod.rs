//! Logging a TV in by a code, which somebody who is logged in confirms.
//!
//! The TV gets a signed cookie with a secret, and shows a code that is made of the secret's hash.
//! Confirming the code stores that hash as a session, and so the secret works at every gateway.
//!
//! Until then nothing is stored, so that strangers cannot write to the Raft log. Each gateway keeps
//! the TVs that poll it in memory, and the node that confirms a code asks all gateways. A TV that
//! turns to another gateway is known there from its next poll on. Keeping the codes at the leader
//! would be simpler, but each election would lose them.

mod approve;
pub mod code;
pub mod device_name;
pub mod seats;
#[cfg(test)]
mod tests;
pub mod waiting;
