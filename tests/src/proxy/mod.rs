//! TCP proxies in front of nodes, which count bytes and cut connections.

mod counting;
mod link;
mod tcp;

pub use self::{
    counting::Proxy,
    link::{Cut, Link},
};
