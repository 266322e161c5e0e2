//! The videos that are searched, and the first match of each query in `ranking.txt`.
//!
//! `tests/tests/search` includes this file for OpenSearch, so it uses nothing of its crate. Each
//! user adds a twelfth video, the concert, which has chapters and details in place of cues.

/// Each path with its cues. They begin at 1, 3, 5 and 7 seconds.
pub(super) const VIDEOS: &[(&str, &[&str])] = &[
    ("Coast/Season 1/S01E01", &["The keeper climbs to the lighthouse.", "A storm is near."]),
    ("Coast/Season 1/S01E10", &["Ten puffins sit on the cliff.", "The storm has passed."]),
    ("Coast/Season 2/S02E01", &["Is the birthday child happy?", "We sail to a wedding."]),
    (
        "Family/Grandpas Wedding 1974",
        &["Raise your glasses!", "I don't know\nwhat to say.", "<i>Cake</i> for all", "More cake?"],
    ),
    ("Family/Ben turns five", &["Blow out the candles.", "Happy birthday to you!"]),
    ("Family/Ana's Straße", &["Schöne Grüße aus Köln", "Привет, Москва!"]),
    ("Films/Nosferatu", &["To be OR NOT to be", "The castle is cold, and the night is long."]),
    ("Films/Amélie", &["Un café crème, s’il vous plaît.", "She is happy.", "Birthday plans"]),
    ("Films/Lighthouse", &[]),
    ("Films/The Lighthouse Keeper", &[]),
    ("Films/千と千尋の神隠し", &["東京タワーへ行きましょう", "我们明天去北京看长城"]),
];

/// One line of `ranking.txt`.
pub(super) struct RankingCase(&'static str);

impl RankingCase {
    pub(super) fn all() -> Vec<Self> {
        let lines = include_str!("ranking.txt").lines();
        let cases: Vec<_> =
            lines.filter(|line| !line.is_empty() && !line.starts_with('#')).map(Self).collect();
        assert!(cases.len() >= 50);
        cases
    }

    pub(super) fn typed(&self) -> &'static str {
        self.0.split_once(" |").expect("a case has a bar").0
    }

    /// Says what is wrong with this first match and its best moment, if anything is.
    pub(super) fn mismatch(&self, title: Option<&str>, start_ms: Option<u64>) -> Option<String> {
        let typed = self.typed();
        let actual = match (title, start_ms) {
            (Some(title), Some(ms)) => format!("{typed} | {title} | {}", ms / 1_000),
            (Some(title), None) => format!("{typed} | {title}"),
            (None, _) => format!("{typed} |"),
        };
        (actual != self.0).then(|| format!("expected `{}`, found `{actual}`", self.0))
    }
}
