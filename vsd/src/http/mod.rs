//! What all HTTP routes share, those of the gateway and those of every node: how a route is defined
//! and described, how its arguments are read, and how it answers.

pub(crate) mod openapi;
pub(crate) mod problem;
pub(crate) mod request;
pub(crate) mod response;
pub(crate) mod route;
