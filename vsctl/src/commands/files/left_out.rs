//! Says which videos of a folder a command on its files has left out.

use vs_core::text::sanitize;
use vs_library::kept::path::KeptPath;
use vs_wire::v1::{self, LeftOutReason};
use vsctl_base::text::short_id;
use vsctl_terminal::app::App;

/// Names the videos in a folder that are not among its uploaded files.
pub(crate) fn print_left_out(videos: &[v1::LeftOutVideo], app: &App) {
    for video in videos {
        let path = KeptPath::new(&video.path);
        let why = match video.reason() {
            LeftOutReason::NoPath => {
                "it was cut, trimmed or recorded, or its upload was interrupted".to_owned()
            }
            LeftOutReason::Elsewhere => format!("it was uploaded as {path}"),
            LeftOutReason::Replaced => format!("a later upload has its path {path}"),
        };
        app.ui.message(&sanitize(&format!(
            "note: left out the video {} ({}): {why}",
            video.title,
            short_id(&video.video)
        )));
    }
}
