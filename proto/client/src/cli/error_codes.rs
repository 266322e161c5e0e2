//! Explains each error code, for `vsctl help VS-E0701` and the table in the guide.

use vs_core::error::ErrorCode;

/// Says what has happened.
#[must_use]
pub fn meaning(code: ErrorCode) -> &'static str {
    match code {
        ErrorCode::Internal => "V-Stack hit an unexpected internal error.",
        ErrorCode::MediaRejected => "The file is empty, damaged, or not a supported media file.",
        ErrorCode::LocalFile => "A file on this machine could not be read or written.",
        ErrorCode::TargetMissed => "A benchmark missed a target or got slower.",
        ErrorCode::NotFetched => "yt-dlp could not fetch a video.",
        ErrorCode::Killed => "ffmpeg was killed on the server, probably for lack of memory.",
        ErrorCode::Invalid => "The command line or the request is not valid.",
        ErrorCode::Config => "The configuration is not valid.",
        ErrorCode::DataDir => {
            "A data directory is in use, damaged, too new, or owned by another node."
        }
        ErrorCode::Denied => "The account or token does not have permission to do this.",
        ErrorCode::Unauthenticated => "The token or password is missing, wrong or expired.",
        ErrorCode::Untrusted => "The server's certificate is not the expected one.",
        ErrorCode::NotFound => "The name was not found, or you do not have access to it.",
        ErrorCode::Ambiguous => "The name is ambiguous.",
        ErrorCode::Conflict => "The current state does not allow the change.",
        ErrorCode::WrongOffset => "The upload offset on the node does not match the client's.",
        ErrorCode::Fenced => "A newer writer has taken over the upload.",
        ErrorCode::OtherCluster => "The node is not in the cluster that the context expects.",
        ErrorCode::NoQuorum => "There is no quorum for a write or a consistent read.",
        ErrorCode::Unreachable => "A required node is unreachable.",
        ErrorCode::Busy => "The node is overloaded or not ready yet.",
        ErrorCode::NotLeader => "The request needs the leader, which has changed.",
        ErrorCode::Limited => "You have reached a limit on requests, connections or logins.",
        ErrorCode::OtherServer => "An external server, such as S3, failed.",
        ErrorCode::Integrity => "Data does not match its hash, or no intact copy can be read.",
        ErrorCode::Partial => "The command failed for some of the items.",
        ErrorCode::Timeout => "The request timed out. A change may still have been applied.",
        ErrorCode::NoSpace => "A disk or a quota is full.",
        ErrorCode::NotConfirmed => "The command requires confirmation.",
        ErrorCode::NotSupported => "This version or setup does not support the operation.",
    }
}

/// Says what usually helps. The hint of a particular error is more specific.
#[must_use]
pub fn remedy(code: ErrorCode) -> &'static str {
    match code {
        ErrorCode::Internal => {
            "Look for the cause in `vsctl logs`, and include the command in a bug report."
        }
        ErrorCode::MediaRejected => "Check that `ffprobe` can read it.",
        ErrorCode::LocalFile => "Check its path and its permissions.",
        ErrorCode::TargetMissed => "Run it again while the machine is idle.",
        ErrorCode::NotFetched => "Update yt-dlp and retry the import.",
        ErrorCode::Killed => {
            "Free memory on the server, then run `vsctl video reprocess` or upload again."
        }
        ErrorCode::Invalid => "See the command's `--help`.",
        ErrorCode::Config => "Fix the key named in the error. On a node, run `vsd check-config`.",
        ErrorCode::DataDir => "Do not delete anything. Follow the hint in the message.",
        ErrorCode::Denied => "`vsctl whoami` shows your scopes. An admin can grant more.",
        ErrorCode::Unauthenticated => "Log in with `vsctl login`.",
        ErrorCode::Untrusted => "Check the address, and ask its admin before you trust it.",
        ErrorCode::NotFound => "Check the name. `vsctl trash` lists deleted videos.",
        ErrorCode::Ambiguous => "Use one of the ids that the message lists.",
        ErrorCode::Conflict => "See the message for what is blocking it.",
        ErrorCode::WrongOffset => "Run the upload again to resume it.",
        ErrorCode::Fenced => "Check its progress with `vsctl session ls`.",
        ErrorCode::OtherCluster => "Check the address in `vsctl context ls`.",
        ErrorCode::NoQuorum => "Start the nodes that are down. Reads work with `--stale`.",
        ErrorCode::Unreachable => {
            "Check that `vsd` is running, and check its address and the firewall."
        }
        ErrorCode::Busy => "Try again later.",
        ErrorCode::NotLeader => "Try again.",
        ErrorCode::Limited => "Wait, and try again.",
        ErrorCode::OtherServer => "Check the server named in the message.",
        ErrorCode::Integrity => "Keep any other copy of the file, and run `vsctl doctor`.",
        ErrorCode::Partial => "Retry it for the items that failed.",
        ErrorCode::Timeout => "Check the result, and then retry with a longer `--timeout`.",
        ErrorCode::NoSpace => "`vsctl df` shows what is using the space.",
        ErrorCode::NotConfirmed => "Review what it would do, then add the flag shown in the hint.",
        ErrorCode::NotSupported => "If the cluster is older than the client, upgrade its nodes.",
    }
}
