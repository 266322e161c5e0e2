//! Warnings about what was stored.

use vs_client::cli::complete_hint;
use vs_core::text::sanitize;
use vsctl_terminal::output;

/// Prints a warning about something that was stored, also with `--quiet`. Users rely on an upload
/// without a warning to have all its copies (DSK-2).
pub(crate) fn print_warning(warning: &str) {
    output::warn(&complete_hint(&format!("! {}", sanitize(warning))));
}
