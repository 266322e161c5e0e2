//! Single sign-on with OpenID Connect (`single-sign-on.md`).

mod client;
pub(crate) mod flow;
pub(super) mod person;
pub(crate) mod provider;
