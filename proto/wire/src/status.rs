//! Failures as gRPC statuses and back.

use prost::Message;
use tonic::{
    Code as Grpc, Status,
    metadata::{MetadataMap, MetadataValue},
};
use vs_core::error::{ErrorCode, Failure};

use crate::v1;

/// The trailer that carries the encoded [`v1::Failure`].
pub const FAILURE_TRAILER: &str = "vs-failure-bin";

/// The one mapping of our codes to gRPC's.
fn grpc_code(code: ErrorCode) -> Grpc {
    match code {
        ErrorCode::Internal | ErrorCode::Partial => Grpc::Internal,
        ErrorCode::MediaRejected
        | ErrorCode::Invalid
        | ErrorCode::Config
        | ErrorCode::Ambiguous
        | ErrorCode::NotConfirmed => Grpc::InvalidArgument,
        ErrorCode::LocalFile
        | ErrorCode::TargetMissed
        | ErrorCode::NotFetched
        | ErrorCode::Killed
        | ErrorCode::DataDir => Grpc::FailedPrecondition,
        ErrorCode::Denied => Grpc::PermissionDenied,
        ErrorCode::Unauthenticated | ErrorCode::Untrusted => Grpc::Unauthenticated,
        ErrorCode::NotFound => Grpc::NotFound,
        ErrorCode::Conflict | ErrorCode::WrongOffset | ErrorCode::OtherCluster => {
            Grpc::FailedPrecondition
        }
        ErrorCode::Fenced => Grpc::Aborted,
        ErrorCode::NoQuorum | ErrorCode::Unreachable | ErrorCode::Busy | ErrorCode::NotLeader => {
            Grpc::Unavailable
        }
        ErrorCode::Integrity => Grpc::DataLoss,
        ErrorCode::Timeout => Grpc::DeadlineExceeded,
        ErrorCode::NoSpace | ErrorCode::Limited => Grpc::ResourceExhausted,
        ErrorCode::OtherServer => Grpc::FailedPrecondition,
        ErrorCode::NotSupported => Grpc::Unimplemented,
    }
}

/// The status with which a node answers a failed call. Its trailer has the whole failure.
#[must_use]
pub fn status_from_failure(failure: &Failure) -> Status {
    let mut status = Status::new(grpc_code(failure.code), failure.what.clone());
    let trailer = MetadataValue::from_bytes(&failure_to_wire(failure).encode_to_vec());
    status.metadata_mut().insert_bin(FAILURE_TRAILER, trailer);
    status
}

/// Adds the id of its trace to the failure in this metadata, if it has one.
pub fn set_request_id(metadata: &mut MetadataMap, request_id: &str) {
    if let Some(failure) = failure_in(metadata) {
        let failure = v1::Failure { request_id: request_id.to_owned(), ..failure };
        metadata.insert_bin(FAILURE_TRAILER, MetadataValue::from_bytes(&failure.encode_to_vec()));
    }
}

/// Whether a node answered the call. A status without our trailer came from the transport, or from
/// another kind of server.
#[must_use]
pub fn is_from_node(status: &Status) -> bool {
    failure_in(status.metadata()).is_some()
}

/// Where the leader is, when the answering node said so.
#[must_use]
pub fn leader_from_status(status: &Status) -> Option<String> {
    failure_in(status.metadata()).map(|failure| failure.leader).filter(|addr| !addr.is_empty())
}

fn failure_in(metadata: &MetadataMap) -> Option<v1::Failure> {
    let bytes = metadata.get_bin(FAILURE_TRAILER)?.to_bytes().ok()?;
    v1::Failure::decode(bytes).ok()
}

/// The failure of a call. A status without our trailer came from the transport or from another kind
/// of server, and is mapped by its gRPC code.
#[must_use]
pub fn failure_from_status(status: &Status) -> Failure {
    if let Some(failure) = failure_in(status.metadata()) {
        return failure_from_wire(failure);
    }

    let code = match status.code() {
        Grpc::Unavailable | Grpc::Cancelled | Grpc::Unknown => ErrorCode::Unreachable,
        Grpc::DeadlineExceeded => ErrorCode::Timeout,
        Grpc::Unimplemented => ErrorCode::NotSupported,
        Grpc::NotFound => ErrorCode::NotFound,
        Grpc::InvalidArgument | Grpc::OutOfRange => ErrorCode::Invalid,
        Grpc::ResourceExhausted => ErrorCode::Busy,
        // The peer is not one of our gRPC servers. Usually another program has that port.
        _ if status.message().starts_with("h2 protocol error") => {
            return Failure::new(ErrorCode::Unreachable, "the server at this address is not vsd")
                .because(status.message())
                .hint("specify the correct port with `--endpoint HOST:PORT`");
        }
        // A connection that breaks shows as an internal error with a cause of the transport's.
        Grpc::Internal if std::error::Error::source(status).is_some() => ErrorCode::Unreachable,
        _ => ErrorCode::Internal,
    };
    Failure::new(code, status.message())
}

/// A failure as a message.
#[must_use]
pub fn failure_to_wire(failure: &Failure) -> v1::Failure {
    v1::Failure {
        code: failure.code.name().to_owned(),
        what: failure.what.clone(),
        why: failure.why.clone(),
        hint: failure.hint.clone().unwrap_or_default(),
        retryable: failure.code.is_retryable(),
        may_have_applied: failure.may_have_applied,
        ..v1::Failure::default()
    }
}

/// Reads a failure. An unknown code, from a newer release, becomes `Internal` and keeps its text.
#[must_use]
pub fn failure_from_wire(mut failure: v1::Failure) -> Failure {
    // A node that has passed the failure on has added this line already.
    let request = format!("request id {}", failure.request_id);
    if !failure.request_id.is_empty() && !failure.why.contains(&request) {
        failure.why.push(request);
    }

    Failure {
        code: failure.code.parse().unwrap_or(ErrorCode::Internal),
        may_have_applied: failure.may_have_applied,
        what: failure.what,
        why: failure.why,
        hint: Some(failure.hint).filter(|hint| !hint.is_empty()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_failure_survives_the_wire() {
        for &code in ErrorCode::ALL {
            let failure = Failure::new(code, "what\nit is").because("why").hint("vsctl ls");
            assert_eq!(failure_from_status(&status_from_failure(&failure)), failure);
        }
    }

    #[test]
    fn status_without_trailer_is_classified() {
        assert_eq!(failure_from_status(&Status::unavailable("x")).code, ErrorCode::Unreachable);
        assert_eq!(failure_from_status(&Status::deadline_exceeded("x")).code, ErrorCode::Timeout);
    }
}
