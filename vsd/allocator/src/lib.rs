//! The daemon's allocator: mimalloc, as `build.rs` compiles it.

pub use mimalloc::MiMalloc;
