//! The lines of JSON that yt-dlp prints for an import.

use serde::Deserialize;

use super::entry::Entry;

#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Message {
    /// The address has this video, which may be left out.
    Found(Entry),
    Progress(Progress),
    /// The video is complete, and yt-dlp waits until it is told to go on.
    Fetched(Entry),
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Progress {
    pub(super) filename: String,
    downloaded_bytes: Option<f64>,
    total_bytes: Option<f64>,
    total_bytes_estimate: Option<f64>,
}

impl Progress {
    /// How many bytes are there, and of how many. The second is 0 if it is not known.
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is only shown")]
    pub(super) fn bytes(&self) -> (u64, u64) {
        let total = self.total_bytes.or(self.total_bytes_estimate);
        (self.downloaded_bytes.unwrap_or(0.0) as u64, total.unwrap_or(0.0) as u64)
    }
}

impl Message {
    /// Returns `None` for a line that the user's options have printed. An entry that cannot be read is an error, since
    /// its video would be missed.
    pub(super) fn parse(line: &[u8]) -> Result<Option<Self>, serde_json::Error> {
        let line = replace_lone_surrogates(&String::from_utf8_lossy(line));
        let is_entry = [r#"{"found":"#, r#"{"fetched":"#].iter().any(|key| line.starts_with(key));
        match serde_json::from_str(&line) {
            Ok(message) => Ok(Some(message)),
            Err(error) if is_entry => Err(error),
            Err(_) => Ok(None),
        }
    }
}

/// A site that shortens a title may cut an emoji in half. Python escapes such a half, and `serde_json` refuses it.
fn replace_lone_surrogates(json: &str) -> String {
    let mut repaired = String::new();
    let mut rest = json;
    while let Some(at) = rest.find('\\') {
        repaired += &rest[..at];
        rest = &rest[at..];

        let escapes = [0, 1].map(|number| escaped_unit(rest, number));
        let length = match escapes {
            [Some(0xd800..=0xdbff), Some(0xdc00..=0xdfff)] => 2 * ESCAPE_BYTES,
            [Some(0xd800..=0xdfff), _] => {
                repaired.push(char::REPLACEMENT_CHARACTER);
                rest = &rest[ESCAPE_BYTES..];
                continue;
            }
            _ if rest.starts_with(r"\\") => 2,
            _ => 1,
        };
        repaired += &rest[..length];
        rest = &rest[length..];
    }
    repaired + rest
}

const ESCAPE_BYTES: usize = r"\u0000".len();

/// Reads the UTF-16 unit of the first or a later `\uXXXX` at the start of a text.
fn escaped_unit(text: &str, number: usize) -> Option<u16> {
    let escape = text.get(number * ESCAPE_BYTES..(number + 1) * ESCAPE_BYTES)?;
    u16::from_str_radix(escape.strip_prefix(r"\u")?, 16).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn half_an_emoji_does_not_cost_an_entry() {
        let line = br#"{"found":{"title": "\ud83d\ude00 \\ud83d \ud83d\u00e4 \ude00"}}"#;
        let Ok(Some(Message::Found(entry))) = Message::parse(line) else { panic!("no entry") };
        assert_eq!(entry.title.0, "😀 \\ud83d \u{fffd}ä \u{fffd}");
    }

    #[test]
    fn only_an_unreadable_entry_is_an_error() {
        assert!(Message::parse(br#"{"found":{"title""#).is_err());
        assert!(matches!(Message::parse(b"a title \\"), Ok(None)));
    }
}
