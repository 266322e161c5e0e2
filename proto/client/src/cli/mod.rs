//! What the command lines of all programs share: flags, configuration file, exit codes, man pages.

pub mod addresses;
pub mod block_device;
pub(crate) mod choice;
pub mod completion;
pub mod config_file;
pub mod direct_io;
pub mod docs;
pub mod error_codes;
pub(crate) mod exit;
pub mod flags;
pub(crate) mod hints;
pub mod local_files;
pub mod man;
pub mod marker;
pub mod names;
pub mod rename;
pub(crate) mod resolve;
pub mod secret_file;
pub mod secret_output;
pub mod site;
pub mod supervised;
pub mod uncached;
pub mod wrap;

pub use choice::{ColorWhen, Origin, OutputFormat, ProgressWhen, Setting};
pub use exit::{
    Guess, color_from_args, exit_code, failure_from_chain, parse, print_failure, render_failure,
    report_error, report_usage_error, shutdown_signal, with_color,
};
pub use hints::{HintTarget, complete_hint};
pub use resolve::{
    ClientConfig, EXPECTED_CLUSTER_VAR, LAST_VIDEO, origin_of, read_token, resolve_video,
};
