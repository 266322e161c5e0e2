//! Whether the nodes of a test wait as long as real ones do.

use std::process::Command;

/// The long waits of a node, which `vsd/core/state/src/timing.rs` lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timing {
    /// The timeouts of a production node, for tests of how long a failure is noticeable.
    Standard,
    /// Short waits with the elections and heartbeats of a real node, for tests of elections.
    StandardElections,
    /// Short waits, and the words of a purged video are erased after a second.
    Erasing,
    /// For all other tests.
    Short,
}

impl Timing {
    /// Makes every node that this command starts use these waits.
    pub fn apply_to(self, command: &mut Command) {
        match self {
            Self::Standard => {}
            Self::StandardElections | Self::Short => {
                command.env("VS_TEST_TIMING", "short");
            }
            Self::Erasing => {
                command.env("VS_TEST_TIMING", "erasing");
            }
        }
    }

    pub(super) fn has_standard_elections(self) -> bool {
        match self {
            Self::Standard | Self::StandardElections => true,
            Self::Short | Self::Erasing => false,
        }
    }
}

/// With short waits, a node sends four heartbeats in each election timeout. A setting of the test
/// overrides this timeout.
pub(super) fn slow_down_heartbeats(command: &mut Command) {
    command.env("VSD_METADATA_ELECTION_TIMEOUT", "1s");
}
