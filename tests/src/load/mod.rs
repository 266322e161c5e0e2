//! Clients that use a cluster while a test does something to it.

mod background;
mod chunks;
mod clients;

pub use self::{
    background::{StopOnDrop, await_progress, repeat},
    chunks::{CHUNK_CLIENTS, ChunkLoad},
    clients::{ClientLoad, LoadedVideo},
};
