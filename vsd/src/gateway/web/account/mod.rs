//! The pages for logging in, passwords and people.

pub(super) mod login;
pub(super) mod password;
pub(super) mod people;
