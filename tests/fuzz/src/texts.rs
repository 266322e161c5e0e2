//! Subtitles, the keys of objects, and files of credentials.

use vs_client::s3::credentials::Credentials;
use vs_core::{
    subtitles::{self, webvtt},
    tier::ObjectKey,
};

/// No text of a cue may end the cue, begin another, or be a tag that we did not write.
pub(crate) fn accepts_subtitles(bytes: &[u8]) -> bool {
    let text = String::from_utf8_lossy(bytes);
    let Some(webvtt) = subtitles::to_webvtt(&text) else { return false };

    // A WebVTT file is stored with its own markup, so it is its readers that have to bear anything.
    let visible = text.chars().filter(|c| !matches!(c, '\0' | '\u{1a}' | '\u{feff}'));
    if visible.skip_while(|c| c.is_whitespace()).take(6).eq("WEBVTT".chars()) {
        assert!(webvtt::piece(&webvtt, 0).starts_with("WEBVTT"));
        assert!(webvtt::plain_cues(&webvtt).iter().all(|(_, line)| !line.contains('\n')));
        assert!(!webvtt::to_subrip(&webvtt).contains("\n\n\n"));

        // Nearly every mutation of it would be accepted too, and would crowd out the formats that are converted.
        return false;
    }

    for cue in webvtt.split("\n\n").skip(1) {
        let (times, payload) = cue.split_once('\n').unwrap_or((cue, ""));
        let tags = ["<i>", "</i>", "<b>", "</b>", "<u>", "</u>"];
        let plain = tags.iter().fold(payload.to_owned(), |text, tag| text.replace(tag, ""));
        assert!(times.contains(" --> ") && !plain.contains(['<', '>']), "{cue:?}");
    }
    true
}

/// Only a key that we would write may be taken for one of ours, since such objects are deleted.
pub(crate) fn accepts_object_key(bytes: &[u8]) -> bool {
    let key = ObjectKey::parse(&String::from_utf8_lossy(bytes));
    key.inspect(|key| assert_eq!(key.to_string().as_bytes(), bytes)).is_some()
}

/// The secret of the corpus is `hush`.
pub(crate) fn accepts_credentials(bytes: &[u8]) -> bool {
    let parsed = Credentials::parse(&String::from_utf8_lossy(bytes), None);
    assert!(!format!("{parsed:?}").contains("hush"), "the secret is quoted");
    parsed.is_ok()
}
