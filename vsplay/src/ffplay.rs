//! The position of ffplay, which it tells only in the status line of `-stats`.

use tokio::io::{AsyncBufReadExt, AsyncRead, BufReader};
use vs_core::text::sanitize;

/// Reads standard error to its end. Returns the last line that was a message.
pub(crate) async fn read_clock(
    stderr: impl AsyncRead + Unpin,
    mut on_clock: impl FnMut(f64),
) -> String {
    let (mut pieces, mut message) = (BufReader::new(stderr).split(b'\r'), String::new());
    while let Ok(Some(piece)) = pieces.next_segment().await {
        for line in String::from_utf8_lossy(&piece).lines() {
            match line.split_whitespace().next().map(str::parse::<f64>) {
                Some(Ok(seconds)) if seconds.is_finite() => on_clock(seconds),
                Some(Err(_)) => message = sanitize(line),
                _ => {}
            }
        }
    }
    message
}
