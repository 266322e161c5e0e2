//! Splits a command line that is still being typed, and quotes what continues it. Nothing is expanded.

use super::shell::Shell;

/// The words up to the cursor, without their quotes.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct PartialLine {
    pub(super) finished: Vec<String>,
    /// The word at the cursor, which is empty after a space.
    pub(super) current: String,
    open_quote: Option<char>,
}

impl PartialLine {
    pub(super) fn parse(text: &str, shell: Shell) -> Self {
        let mut line = Self::default();
        let mut is_in_word = false;
        let mut chars = text.chars().peekable();
        while let Some(char) = chars.next() {
            if char.is_ascii_whitespace() && line.open_quote.is_none() {
                if std::mem::take(&mut is_in_word) {
                    line.finished.push(std::mem::take(&mut line.current));
                }
                continue;
            }
            if char == '\\' && chars.next_if_eq(&'\n').is_some() {
                continue;
            }

            is_in_word = true;
            match (char, line.open_quote) {
                ('\\', None) => line.current.extend(chars.next()),
                ('\\', Some('"')) => line
                    .current
                    .push(chars.next_if(|next| "\\\"$`".contains(*next)).unwrap_or(char)),
                ('\\', _) if shell == Shell::Fish => {
                    line.current.push(chars.next_if(|next| "\\'".contains(*next)).unwrap_or(char))
                }
                ('\'' | '"', None) => line.open_quote = Some(char),
                (_, Some(quote)) if char == quote => line.open_quote = None,
                _ => line.current.push(char),
            }
        }
        line
    }

    /// Returns what bash has to insert so that the current word becomes `value`, if that begins with it.
    pub(super) fn bash_continuation(&self, value: &str) -> Option<String> {
        let mut quoted = self.escape(value.strip_prefix(&self.current)?);

        // Readline takes a quote at either end for the one that opens or closes the word.
        if let Some(quote) = self.open_quote {
            if quoted.starts_with(quote) {
                quoted.insert(0, quote);
            }
            if quoted.ends_with(quote) {
                quoted.push(quote);
            }
        }
        Some(quoted)
    }

    fn escape(&self, text: &str) -> String {
        let mut escaped = String::new();
        for char in text.chars() {
            let is_special =
                char.is_ascii() && !char.is_ascii_alphanumeric() && !"_-./,:=+%".contains(char);
            match (char, self.open_quote) {
                // No backslash works for these within the quotes, so they stand outside.
                ('\'', Some(quote @ '\'')) | ('!', Some(quote @ '"')) => {
                    escaped.extend([quote, '\\', char, quote])
                }
                ('\\' | '"' | '$' | '`', Some('"')) => escaped.extend(['\\', char]),
                (_, None) if is_special => escaped.extend(['\\', char]),
                _ => escaped.push(char),
            }
        }
        escaped
    }
}

#[cfg(test)]
mod tests {
    use rand::{SeedableRng, rngs::StdRng, seq::IndexedRandom};

    use super::*;

    #[test]
    fn an_open_quote_belongs_to_the_current_word() {
        let line = PartialLine::parse(r#"vsctl  rm a\ b '' "it's $(x"#, Shell::Bash);
        assert_eq!(line.finished, ["vsctl", "rm", "a b", ""]);
        assert_eq!(line.current, "it's $(x");
    }

    #[test]
    fn any_escaped_text_is_read_back_as_one_word() {
        let alphabet = Vec::from_iter(r#"a名 '"\$`!(;"#.chars());
        let mut rng = StdRng::seed_from_u64(1);
        for opening in ["", "'", "\""].repeat(500) {
            let text = String::from_iter((0..8).filter_map(|_| alphabet.choose(&mut rng)));
            let escaped = PartialLine::parse(opening, Shell::Bash).escape(&text);
            let read = PartialLine::parse(&format!("{opening}{escaped}{opening}"), Shell::Bash);
            assert_eq!(read, PartialLine { current: text, ..PartialLine::default() });
        }
    }
}
