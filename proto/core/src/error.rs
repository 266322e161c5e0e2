//! The error codes of all programs, their exit codes, and errors as they are sent and shown.
//!
//! Codes are stable, because scripts match them. The first two digits are the exit code.

use std::{fmt, str::FromStr};

use crate::{id::NodeId, text::counted};

/// Defines [`ErrorCode`]. A line is `Name = number, exit status, whether a retry may succeed;`.
macro_rules! codes {
    ($($(#[$doc:meta])* $name:ident = $number:literal, $exit:ident, $retry:literal;)*) => {
        /// The kind of a [`Failure`].
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub enum ErrorCode { $($(#[$doc])* $name,)* }

        impl ErrorCode {
            /// Every code, in the order of their numbers.
            pub const ALL: &[Self] = &[$(Self::$name,)*];

            /// The stable name, as in `VS-E0701`.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$name => concat!("VS-E", $number),)* }
            }

            /// The status with which a program ends after this error.
            #[must_use]
            pub fn exit_status(self) -> Exit {
                match self { $(Self::$name => Exit::$exit,)* }
            }

            /// Whether a retry of the same request may succeed.
            #[must_use]
            pub fn is_retryable(self) -> bool {
                match self { $(Self::$name => $retry,)* }
            }
        }
    };
}

codes! {
    /// A bug in V-Stack.
    Internal = "0101", Failed, false;
    /// The file is no supported media file.
    MediaRejected = "0102", Failed, false;
    /// A local file could not be read or written.
    LocalFile = "0103", Failed, false;
    /// A benchmark missed a target, or got worse.
    TargetMissed = "0104", Failed, false;
    /// yt-dlp could not fetch a video.
    NotFetched = "0105", Failed, false;
    /// ffmpeg was killed, usually for lack of memory. The file is not the reason.
    Killed = "0106", Failed, false;
    /// The request is invalid.
    Invalid = "0201", Usage, false;
    /// The configuration is wrong.
    Config = "0301", Config, false;
    /// The data directory is in use, has a newer format or belongs to something else.
    DataDir = "0302", Config, false;
    /// Not allowed.
    Denied = "0401", NotAllowed, false;
    /// No valid token or password.
    Unauthenticated = "0402", NotAllowed, false;
    /// The certificate of the server is not the expected one.
    Untrusted = "0403", NotAllowed, false;
    NotFound = "0501", NotFound, false;
    /// Several things match.
    Ambiguous = "0502", Usage, false;
    /// The current state does not allow it.
    Conflict = "0601", Conflict, false;
    /// The upload continues at another offset than the client sent.
    WrongOffset = "0602", Conflict, true;
    /// A newer writer has taken over the upload.
    Fenced = "0603", Conflict, false;
    /// The node belongs to another cluster than the client expects.
    OtherCluster = "0604", Conflict, false;
    NoQuorum = "0701", Unavailable, true;
    /// No node answers.
    Unreachable = "0702", Unavailable, true;
    /// The node is overloaded.
    Busy = "0703", Unavailable, true;
    NotLeader = "0704", Unavailable, true;
    /// The caller is above one of its limits.
    Limited = "0705", Unavailable, true;
    /// A server outside the cluster has failed, so asking another node would not help.
    OtherServer = "0706", Unavailable, false;
    /// There is no copy that matches its hash.
    Integrity = "0801", Integrity, false;
    Partial = "0901", Partial, false;
    Timeout = "1001", TimedOut, true;
    NoSpace = "1101", NoSpace, false;
    /// Needs a `--yes`.
    NotConfirmed = "1201", Refused, false;
    NotSupported = "1301", NotSupported, false;
}

/// Exit codes of all three programs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Exit {
    Ok = 0,
    Failed = 1,
    Usage = 2,
    Config = 3,
    NotAllowed = 4,
    NotFound = 5,
    Conflict = 6,
    Unavailable = 7,
    Integrity = 8,
    Partial = 9,
    TimedOut = 10,
    NoSpace = 11,
    Refused = 12,
    NotSupported = 13,
    Interrupted = 130,
    Terminated = 143,
}

impl Exit {
    /// Returns the status of a failed process of V-Stack, by its exit code.
    #[must_use]
    pub fn of_failure(code: i32) -> Option<Self> {
        ErrorCode::ALL.iter().map(|error| error.exit_status()).find(|exit| *exit as i32 == code)
    }
}

impl fmt::Display for ErrorCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for ErrorCode {
    type Err = ();

    fn from_str(s: &str) -> Result<Self, ()> {
        Self::ALL.iter().copied().find(|code| code.name() == s).ok_or(())
    }
}

/// An error as it is sent between programs and shown to people.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    pub code: ErrorCode,
    /// One line, starting in lower case, without the code.
    pub what: String,
    /// The reasons, one per line.
    pub why: Vec<String>,
    /// A literal command or setting that helps.
    pub hint: Option<String>,
    /// Whether the change that was asked for may have been made all the same.
    pub may_have_applied: bool,
}

impl Failure {
    #[must_use]
    pub fn new(code: ErrorCode, what: impl Into<String>) -> Self {
        Self { code, what: what.into(), why: Vec::new(), hint: None, may_have_applied: false }
    }

    /// Adds a line to the reasons.
    #[must_use]
    pub fn because(mut self, why: impl fmt::Display) -> Self {
        self.why.push(why.to_string());
        self
    }

    /// Sets the hint, in place of any earlier one.
    #[must_use]
    pub fn hint(mut self, hint: impl Into<String>) -> Self {
        self.hint = Some(hint.into());
        self
    }

    /// Client and server both refuse to remove a node with the last replicas of videos.
    #[must_use]
    pub fn loss_not_accepted(node: NodeId, videos: u64) -> Self {
        Self::new(
            ErrorCode::NotConfirmed,
            format!("removing {node} would lose {}", counted(videos, "video")),
        )
        .because(
            "start the nodes that are down, or move their disks to another machine; nothing was changed",
        )
        .hint(format!("to accept losing the videos: `vsctl node rm {node} --lost --accept-loss`"))
    }

    /// Marks a change whose outcome is unknown because the quorum was lost.
    #[must_use]
    pub fn maybe_made(self) -> Self {
        Self {
            may_have_applied: true,
            ..self.because("the change may have been made before the quorum was lost")
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.what)?;
        self.why.iter().try_for_each(|why| write!(f, ": {why}"))
    }
}

impl std::error::Error for Failure {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn codes_parse_back_and_match_their_exit_codes() {
        for &code in ErrorCode::ALL {
            assert_eq!(code.name().parse(), Ok(code));
            if code != ErrorCode::Ambiguous {
                assert_eq!(
                    code.name()[4..6].parse::<u8>().ok(),
                    Some(code.exit_status() as u8),
                    "{code}"
                );
            }
        }
    }
}
