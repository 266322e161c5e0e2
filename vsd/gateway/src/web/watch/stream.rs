//! The player of a stream that is scheduled or live.

use maud::{Html, html};
use vs_wire::v1;
use vsd_base::call::Call;

use super::player::controls;
use crate::web::parts::urls;

pub(super) fn markup(call: &Call, video: &v1::Video, gateways: &[String]) -> Html {
    let base = urls::video_files(call, &video.id);

    html! {
        .stage {
            media-controller #player nohotkeys gesturesdisabled data-base=(base)
                data-gateways=(serde_json::json!(gateways)) {
                video slot="media" controls playsinline preload="none" {
                    source src={ (base) "/master.m3u8" } type="application/vnd.apple.mpegurl";
                }
                (controls())
            }
            p.row {
                span #on-air.badge hidden {}
                bdi #stream-title { (video.title) }
                span #countdown role="timer" {}
                span #viewers.muted {}
                button #unmute.primary hidden { "Turn on audio" }
                button #rewind hidden { "Watch from the start" }
                button #catch-up hidden { "Back to live" }
                a #recording.button.primary href="" hidden { "Watch the recording" }
            }
        }
    }
}
