//! The frame of the messages beside a video. `assets/streams/chat.js` fills it.

use maud::{Html, html};
use vs_core::limit::MESSAGE_CHARS_MAX;
use vs_wire::v1::{ChatMode, StreamState};
use vsd_base::call::Call;

pub(crate) const MODES: [(ChatMode, &str); 3] = [
    (ChatMode::Everyone, "Everyone, including guests"),
    (ChatMode::Accounts, "People with an account"),
    (ChatMode::Off, "Nobody"),
];

pub(crate) fn markup(call: &Call, stream: StreamState) -> Html {
    let title = if stream == StreamState::None { "Comments" } else { "Chat" };
    let needs_name = call.link.is_some() || call.caller.account().is_none();

    // Without names, the guests of one address would count as one writer.
    let is_name_required = call.link.is_some();

    html! {
        section #chat.panel aria-label=(title) hidden {
            h2 { (title) }
            #messages role="log" tabindex="0" aria-label="Messages" {}
            form.row {
                input name="name" maxlength="40" placeholder="Name" aria-label="Your name"
                    hidden[!needs_name] required[is_name_required];
                input name="text" required autocomplete="off" maxlength=(MESSAGE_CHARS_MAX)
                    placeholder="Message" aria-label="Your message" dir="auto";
                button { "Post" }
            }
            @if call.caller.holder().is_some() {
                p #guests-read.muted hidden { "Anybody with a link to this video can read what you write." }
            }
            p #refusal.sentence aria-live="polite" {}
            details #rules hidden {
                summary { "Who can post" }
                select aria-label="Who can post" {
                    @for (mode, label) in MODES { option value=(mode.name()) { (label) } }
                }
                p #muted.row {}
            }
        }
    }
}
