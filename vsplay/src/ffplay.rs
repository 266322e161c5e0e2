//! Reads the position of ffplay, which it reports only in the status line of `-stats`.

use tokio::io::{AsyncBufReadExt, AsyncRead, BufReader};
use vs_core::text::sanitize;

/// Reads standard error to its end, and calls `on_clock` with the seconds of each status line.
/// Returns the last line that was a message.
pub(crate) async fn read_clock(
    stderr: impl AsyncRead + Unpin,
    mut on_clock: impl FnMut(f64),
) -> String {
    // ffplay ends a status line with a carriage return, and a message with a newline.
    let mut updates = BufReader::new(stderr).split(b'\r');
    let mut message = String::new();
    while let Ok(Some(update)) = updates.next_segment().await {
        for line in String::from_utf8_lossy(&update).lines() {
            match line.split_whitespace().next().map(str::parse::<f64>) {
                Some(Ok(seconds)) if seconds.is_finite() => on_clock(seconds),
                Some(Err(_)) => message = sanitize(line),
                _ => {}
            }
        }
    }
    message
}
