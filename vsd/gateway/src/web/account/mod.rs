//! The pages for logging in, passwords and people.

pub(super) mod login;
pub(super) mod password;
pub(super) mod people;
pub(super) mod register;
pub(super) mod sign_on;
