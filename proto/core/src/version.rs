//! The command versions that this build works with (`man/guide/internals/formats.md#command-versions`).

/// The newest commands and rules that this build applies.
pub const COMMAND_VERSION: u32 = 27;

/// The version of the previous release. Its nodes can share a cluster with this build's, and an older library is migrated
/// to it before it is served.
pub const PREVIOUS_VERSION: u32 = COMMAND_VERSION - 1;
