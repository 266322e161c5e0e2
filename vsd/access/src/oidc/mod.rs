//! Single sign-on with OpenID Connect (`operate/single-sign-on.md`).

mod client;
pub mod flow;
pub(crate) mod person;
pub mod provider;
