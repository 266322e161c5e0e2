//! The gRPC contract: code generated from `proto/vs/v1`, and checked conversions between its
//! messages and the types of `vs-core`.
//!
//! Invariants:
//! - What comes from the wire is checked once, here: a hash has 32 bytes, a layout lists only its
//!   own nodes, an enum is known.
//! - Every failed call carries its [`Failure`](vs_core::error::Failure) in one trailer, so no text
//!   is parsed anywhere.

#[allow(
    clippy::all,
    clippy::pedantic,
    clippy::large_futures,
    unreachable_pub,
    unused_qualifications,
    missing_debug_implementations,
    reason = "generated"
)]
pub mod v1 {
    include!("generated/vs.v1.rs");
}

mod backups;
mod convert;
mod dates;
mod disks;
mod findings;
mod kept;
mod library;
mod live;
mod session;
mod site;
mod states;
mod status;
mod unary;

pub use crate::{
    convert::{
        ChunkCheckResult, InvalidMessage, hash_from_wire, parse_tag, scheme_from_wire,
        scheme_to_wire, track_info,
    },
    session::{CLIENT_KEY, CallId, SEQ_KEY},
    states::{
        CheckStatus, JobKind, JobStatus, MemberStatus, ProcessStatus, StepKind, TokenKind,
        TokenStatus, WorkStatus,
    },
    status::{
        FAILURE_TRAILER, failure_from_status, failure_from_wire, failure_to_wire, is_from_node,
        leader_from_status, set_request_id, status_from_failure,
    },
};
pub use disks::{disk_copies, lone_storage_node};

/// The compiled `.proto` files, for the reflection service.
pub const FILE_DESCRIPTOR_SET: &[u8] = include_bytes!("generated/vs.v1.bin");

/// Largest message either side accepts, in bytes. One message of an upload, or a manifest, fits
/// with room to spare.
pub const MESSAGE_BYTES_MAX: usize = 16 << 20;

/// Metadata of a call: the id of the cluster that it is meant for. Nodes of other clusters refuse
/// it.
pub const CLUSTER_KEY: &str = "vs-cluster";

/// Metadata of a call that asks for the members of the cluster. Its response has under this key the id of the
/// cluster and their addresses, separated by spaces.
pub const MEMBERS_KEY: &str = "vs-members";

/// Metadata of a call: the command version of the program that makes it. The service `Backup` needs the node's own.
pub const VERSION_KEY: &str = "vs-version";
