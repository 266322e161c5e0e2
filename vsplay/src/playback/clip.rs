//! The two marks of a clip, and the call that has the library cut it.

use std::time::Duration;

use vs_client::{
    connect::{FailoverClient, failover::CallOptions},
    rpc,
};
use vs_core::{
    id::{UploadId, VideoId},
    unit::format_position,
};
use vs_wire::v1;

use super::{
    outbox::Outbox,
    transfer::{EventSender, announce},
};

const CUT_TIMEOUT: Duration = Duration::from_secs(3_600);
/// How long the exit waits for a clip. The library goes on by itself once it has the call.
const EXIT_WAIT: Duration = Duration::from_secs(3);

/// Without a mark, a clip goes from the start or to the end of its video.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ClipBounds {
    pub(crate) from_ms: Option<u64>,
    pub(crate) to_ms: Option<u64>,
}

impl ClipBounds {
    /// A line for the footer, and one for the log with the command that trims the video itself.
    pub(crate) fn describe(self, video: VideoId) -> String {
        let from = format_position(self.from_ms.unwrap_or(0));
        let to = self.to_ms.map(format_position);
        let to_flag = to.as_ref().map(|to| format!(" --to {to}")).unwrap_or_default();
        format!(
            "marked {from} to {}; k saves it as a new video\nto trim this one: vsctl clip {} --from {from}{to_flag} --replace",
            to.as_deref().unwrap_or("the end"),
            video.short()
        )
    }
}

pub(super) fn make(
    video: VideoId,
    marks: ClipBounds,
    cluster: FailoverClient,
    outbox: &Outbox,
    events: EventSender,
) {
    let request = v1::MakeClipRequest {
        video: video.to_string(),
        from_ms: marks.from_ms.unwrap_or(0),
        to_ms: marks.to_ms,
        upload: UploadId::from_random(rand::random()).to_string(),
        ..Default::default()
    };

    let at_exit = outbox.clone();
    let cutting = tokio::spawn(async move {
        let options = CallOptions::without_node_timeout(CUT_TIMEOUT);
        let text =
            match cluster.call_with_retry(options, rpc!(clips.make_clip).prepare(request)).await {
                Ok(answer) => outcome(&answer.value.downcast()),
                Err(failure) => format!("cannot create the clip: {failure}"),
            };
        announce(&text, &events, &at_exit).await;
    });
    outbox.send(async move { drop(tokio::time::timeout(EXIT_WAIT, cutting).await) });
}

fn outcome(clip: &v1::Clip) -> String {
    let id = clip.video.as_ref().map_or("", |video| &video.id);
    let made = format!(
        "clip {id:.8} covers {} to {}",
        format_position(clip.start_ms),
        format_position(clip.end_ms)
    );
    let moved = if clip.start_moved_ms > 0 { ", from the next keyframe" } else { "" };
    std::iter::once(made + moved)
        .chain(clip.warnings.iter().cloned())
        .collect::<Vec<_>>()
        .join("\n")
}
