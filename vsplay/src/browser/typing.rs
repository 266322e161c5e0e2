//! The keys that edit a line of text, as in a shell.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use vs_core::limit::TITLE_CHARS_MAX;

/// The letter of a key that was pressed with ctrl.
pub(super) fn with_control(key: KeyEvent) -> Option<char> {
    if key.modifiers.contains(KeyModifiers::CONTROL) { key.code.as_char() } else { None }
}

pub(super) fn is_typing(key: KeyEvent) -> bool {
    matches!(
        (key.code, with_control(key)),
        (KeyCode::Backspace | KeyCode::Char(_), None | Some('u' | 'w'))
    )
}

pub(super) fn type_into(text: &mut String, key: KeyEvent) {
    match (key.code, with_control(key)) {
        (_, Some('u')) => text.clear(),
        (_, Some('w')) => {
            // A slash ends a word too, so that this takes the last name off a folder.
            let separators = [' ', '/'];
            let before_word =
                text.trim_end_matches(separators).trim_end_matches(|c| !separators.contains(&c));
            text.truncate(before_word.len());
        }
        (KeyCode::Backspace, _) => _ = text.pop(),
        (KeyCode::Char(letter), None) if text.chars().count() < TITLE_CHARS_MAX => {
            text.push(letter)
        }
        _ => {}
    }
}
