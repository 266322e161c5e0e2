//! The bar that acts on the cards that are selected.

use maud::{Html, html};
use vsd_base::call::Call;
use vsd_core_state::meta::table::Scope;

/// The switch that shows a box on each card, and the bar of what can be done with those that are
/// ticked. `back` is the page that it is on.
pub(crate) fn selection_bar(call: &Call, back: &str, is_trash: bool) -> Html {
    let mut actions = Vec::new();
    if is_trash {
        actions.extend([("restore", "Restore"), ("purge", "Delete forever")]);
    } else {
        if call.caller.has(Scope::Upload) {
            actions.extend([
                ("move", "Move"),
                ("tag", "Tag"),
                ("date", "Date"),
                ("share", "Share"),
                ("trash", "Trash"),
            ]);
        }
        actions.extend([
            ("playlist", "Add to playlist"),
            ("watched", "Watched"),
            ("unwatched", "Not watched"),
        ]);
    }

    html! {
        label.button.switch { input #selecting type="checkbox" autocomplete="off"; "Select" }
        form #selection.row method="post" action="/selection" aria-label="Selected videos" {
            input type="hidden" name="back" value=(back);
            output {}
            button type="button" data-all hidden { "All" }
            @for (action, label) in actions { button name="action" value=(action) { (label) } }
        }
    }
}
