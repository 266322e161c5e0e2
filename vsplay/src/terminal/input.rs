//! Parses the input from the terminal: keys, and the terminal's answers to requests, which
//! crossterm's reader would drop.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

/// One unit of input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Token {
    Key(KeyEvent),
    /// The response to a status request.
    Ready,
    /// The device attributes list sixel graphics.
    HasSixel,
    Unknown,
}

/// The first token and its length. None while it is incomplete; a lone escape counts as incomplete.
pub(super) fn parse(bytes: &[u8]) -> Option<(Token, usize)> {
    let key = |code: KeyCode| Token::Key(code.into());
    Some(match *bytes {
        [] | [0x1b] => return None,
        [0x1b, b'[' | b'O', ref rest @ ..] => {
            let length = rest.iter().position(|byte| !(0x20..0x40).contains(byte))?;
            (sequence(&rest[..length], rest[length]), length + 3)
        }
        [0x1b, 0x1b, ..] => (key(KeyCode::Esc), 1),
        [0x1b, _, ..] => (Token::Unknown, 2),
        [b'\t', ..] => (key(KeyCode::Tab), 1),
        [b'\r' | b'\n', ..] => (key(KeyCode::Enter), 1),
        [0x08 | 0x7f, ..] => (key(KeyCode::Backspace), 1),
        [control @ 0x01..=0x1a, ..] => {
            let letter = KeyCode::Char((b'a' + control - 1).into());
            (Token::Key(KeyEvent::new(letter, KeyModifiers::CONTROL)), 1)
        }
        [first, ..] => {
            // The first byte of a character in UTF-8 tells its length.
            let length = (first.leading_ones() as usize).clamp(1, bytes.len());
            match str::from_utf8(&bytes[..length]).map(|text| text.chars().next()) {
                Ok(Some(letter)) if !letter.is_control() => (key(KeyCode::Char(letter)), length),
                Err(error) if error.error_len().is_none() => return None,
                _ => (Token::Unknown, 1),
            }
        }
    })
}

/// Interprets an escape sequence by its parameters and its final byte.
fn sequence(parameters: &[u8], last: u8) -> Token {
    let code = match last {
        b'A' => KeyCode::Up,
        b'B' => KeyCode::Down,
        b'C' => KeyCode::Right,
        b'D' => KeyCode::Left,
        b'Z' => KeyCode::BackTab,
        b'H' => KeyCode::Home,
        b'F' => KeyCode::End,
        b'~' if matches!(parameters, b"1" | b"7") => KeyCode::Home,
        b'~' if matches!(parameters, b"4" | b"8") => KeyCode::End,
        b'~' if parameters == b"5" => KeyCode::PageUp,
        b'~' if parameters == b"6" => KeyCode::PageDown,
        b'n' => return Token::Ready,
        b'c' if parameters.split(|byte| *byte == b';').any(|attribute| attribute == b"4") => {
            return Token::HasSixel;
        }
        _ => return Token::Unknown,
    };

    let modifiers = if parameters == b"1;2" { KeyModifiers::SHIFT } else { KeyModifiers::NONE };
    Token::Key(KeyEvent::new(code, modifiers))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_keys_are_told_from_function_keys() {
        assert_eq!(parse(b"\x1b[5~"), Some((Token::Key(KeyCode::PageUp.into()), 4)));
        assert_eq!(parse(b"\x1b[6~q"), Some((Token::Key(KeyCode::PageDown.into()), 4)));
        assert_eq!(parse(b"\x1b[15~"), Some((Token::Unknown, 5)));
    }

    /// The reader would hang on an empty token, and panic on one that is too long.
    #[test]
    fn every_token_has_a_length_within_the_input() {
        let prefixes: [&[u8]; 5] = [b"", b"\x1b", b"\x1b[", b"\x1b[?62;", b"\xf0\x9f"];
        for prefix in prefixes {
            for suffix in 0..=u16::MAX {
                let input = [prefix, &suffix.to_be_bytes()].concat();
                if let Some((_, length)) = parse(&input) {
                    assert!((1..=input.len()).contains(&length), "{input:?}");
                }
            }
        }
    }
}
