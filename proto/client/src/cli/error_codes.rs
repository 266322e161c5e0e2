//! Explains each error code, for `vsctl help VS-E0701` and the table in the guide.

use vs_core::error::ErrorCode;

/// Says what has happened.
#[must_use]
pub fn meaning(code: ErrorCode) -> &'static str {
    match code {
        ErrorCode::Internal => "V-Stack has met a condition that it does not expect.",
        ErrorCode::MediaRejected => "The file is empty, damaged, or not a supported media file.",
        ErrorCode::LocalFile => "A file on this machine could not be read or written.",
        ErrorCode::TargetMissed => "A benchmark has missed a target, or has become slower.",
        ErrorCode::NotFetched => "yt-dlp could not fetch a video.",
        ErrorCode::Killed => "ffmpeg was killed on the server, probably for lack of memory.",
        ErrorCode::Invalid => "The command line or the request is not valid.",
        ErrorCode::Config => "The configuration is not valid.",
        ErrorCode::DataDir => "A data directory is in use, damaged, too new, or another node's.",
        ErrorCode::Denied => "The account or the token may not do this.",
        ErrorCode::Unauthenticated => "The token or the password is missing, wrong or expired.",
        ErrorCode::Untrusted => "The server's certificate is not the expected one.",
        ErrorCode::NotFound => "Nothing that you may see has this name.",
        ErrorCode::Ambiguous => "The name matches several things.",
        ErrorCode::Conflict => "The current state does not allow the change.",
        ErrorCode::WrongOffset => {
            "The node has received another amount of an upload than the client expects."
        }
        ErrorCode::Fenced => "A newer writer has taken the upload over.",
        ErrorCode::OtherCluster => "The node belongs to another library than the context expects.",
        ErrorCode::NoQuorum => "Too few voters answer for a change or a consistent read.",
        ErrorCode::Unreachable => "A node that is needed does not answer.",
        ErrorCode::Busy => "The node is overloaded, or not ready for this yet.",
        ErrorCode::NotLeader => "The request needs the leader, which has changed.",
        ErrorCode::Limited => "You have reached a limit on requests, connections or logins.",
        ErrorCode::OtherServer => "A server outside the cluster has failed, such as S3.",
        ErrorCode::Integrity => "Bytes do not match their hash, or no intact copy can be read.",
        ErrorCode::Partial => "A command on several things has failed for some of them.",
        ErrorCode::Timeout => "The time ran out, and a change may still have been made.",
        ErrorCode::NoSpace => "A disk or a quota is full.",
        ErrorCode::NotConfirmed => "The command needs a confirmation.",
        ErrorCode::NotSupported => "This version or this setup cannot do that.",
    }
}

/// Says what usually helps. The hint of a particular error is more specific.
#[must_use]
pub fn remedy(code: ErrorCode) -> &'static str {
    match code {
        ErrorCode::Internal => {
            "Look for the cause in `vsctl logs`, and report it with the command."
        }
        ErrorCode::MediaRejected => "Check that `ffprobe` can read it.",
        ErrorCode::LocalFile => "Check its path and its permissions.",
        ErrorCode::TargetMissed => "Repeat it while the machine is idle.",
        ErrorCode::NotFetched => "Update yt-dlp, and repeat the import.",
        ErrorCode::Killed => "Free memory there, and run `vsctl video reprocess` or upload again.",
        ErrorCode::Invalid => "See the command's `--help`.",
        ErrorCode::Config => "Correct the named key. `vsd check-config` checks the file of a node.",
        ErrorCode::DataDir => "Delete nothing, and follow the hint of the message.",
        ErrorCode::Denied => "`vsctl whoami` shows its scopes. An admin can grant more.",
        ErrorCode::Unauthenticated => "Log in with `vsctl login`.",
        ErrorCode::Untrusted => "Check the address, and ask its admin before you trust it.",
        ErrorCode::NotFound => "Look it up in a list. `vsctl trash` lists deleted videos.",
        ErrorCode::Ambiguous => "Use one of the ids that the message lists.",
        ErrorCode::Conflict => "The message names what is in the way.",
        ErrorCode::WrongOffset => "Repeat the upload, which resumes.",
        ErrorCode::Fenced => "Follow it in `vsctl session ls`.",
        ErrorCode::OtherCluster => "Check the address in `vsctl context ls`.",
        ErrorCode::NoQuorum => "Start the nodes that are down. Reads work with `--stale`.",
        ErrorCode::Unreachable => "Check that `vsd` runs, and check its address and the firewall.",
        ErrorCode::Busy => "Try again later.",
        ErrorCode::NotLeader => "Try again.",
        ErrorCode::Limited => "Wait, and try again.",
        ErrorCode::OtherServer => "Check the server that the message names.",
        ErrorCode::Integrity => "Keep any other copy of the file, and run `vsctl doctor`.",
        ErrorCode::Partial => "Repeat it for those that the messages name.",
        ErrorCode::Timeout => "Check the result, and then retry with a longer `--timeout`.",
        ErrorCode::NoSpace => "`vsctl df` shows what takes the space.",
        ErrorCode::NotConfirmed => "Read what it would do, and add the flag that the hint names.",
        ErrorCode::NotSupported => "During an upgrade, see `vsctl cluster upgrade status`.",
    }
}
