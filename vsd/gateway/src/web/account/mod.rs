//! The pages for logging in, passwords, people and groups.

mod age_limit;
pub(super) mod apps;
pub(super) mod device;
pub(super) mod devices;
pub(super) mod groups;
pub(super) mod login;
pub(super) mod password;
pub(super) mod people;
pub(super) mod person_form;
pub(crate) mod phones;
pub(super) mod preview;
pub(super) mod register;
pub(super) mod seats;
pub(super) mod sign_on;
