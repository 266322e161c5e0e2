//! Shortens the texts of the files that tell about a video.

/// Returns the words of a text as one line of at most so many characters, or `None` if it has none.
pub fn one_line(text: &str, chars_max: usize) -> Option<String> {
    let words: Vec<_> = text
        .split(|c: char| c.is_whitespace() || c.is_control())
        .filter(|word| !word.is_empty())
        .collect();
    let line: String = words.join(" ").chars().take(chars_max).collect();
    (!line.is_empty()).then(|| line.trim_end().to_owned())
}
