//! What all HTTP routes share, those of the gateway and those of every node: how a route is defined
//! and described, how its arguments are read, and how it answers.

pub mod openapi;
pub mod problem;
pub mod request;
pub mod response;
pub mod route;
