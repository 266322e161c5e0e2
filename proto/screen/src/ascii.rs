//! The fallback for terminals without Unicode. Screens are drawn as usual, and then converted character by character.

use ratatui::buffer::Buffer;

/// Terminals whose fonts have few characters, whatever the locale says.
const LIMITED_TERMINALS: [&str; 4] = ["linux", "vt100", "vt220", "dumb"];

/// Judges a terminal by its environment variables. Without any locale it has Unicode, as is usual in a container.
pub fn has_unicode(variable: impl Fn(&str) -> Option<String>) -> bool {
    if variable("TERM").is_some_and(|term| LIMITED_TERMINALS.contains(&term.as_str())) {
        return false;
    }

    let mut locales = ["LC_ALL", "LC_CTYPE", "LANG"].into_iter().filter_map(variable);
    match locales.find(|locale| !locale.is_empty()) {
        Some(locale) => locale.to_ascii_lowercase().replace('-', "").contains("utf8"),
        None => true,
    }
}

/// Returns the closest ASCII character. The symbols of the chunk map stay distinct.
#[must_use]
pub fn closest(char: char) -> char {
    match char {
        _ if char.is_ascii() => char,
        '╭' | '╮' | '╰' | '╯' | '┌' | '┐' | '└' | '┘' => '+',
        '─' | '–' | '—' | '▃' | '▄' => '-',
        '│' | '▏' | '▕' | '┃' => '|',
        '━' | '▒' | '▅' | '▆' | '▎' | '▍' | '▌' => '=',
        '█' | '▇' | '■' | '▋' | '▊' | '▉' => '#',
        '▁' | '▂' => '_',
        '░' => ':',
        '·' | '…' => '.',
        '●' | '✓' => '*',
        '▪' => 'o',
        '✗' | '×' => 'x',
        '▸' | '▶' | '→' => '>',
        '←' => '<',
        '↑' => '^',
        '↓' => 'v',
        '▼' => 'V',
        '“' | '”' => '"',
        _ => '?',
    }
}

/// Converts all cells of a screen.
pub fn convert(screen: &mut Buffer) {
    for cell in &mut screen.content {
        if !cell.symbol().is_ascii() {
            let first = cell.symbol().chars().next().unwrap_or(' ');
            cell.set_char(closest(first));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with(variables: &[(&str, &str)]) -> bool {
        has_unicode(|wanted| {
            variables.iter().find(|(name, _)| *name == wanted).map(|(_, value)| (*value).to_owned())
        })
    }

    #[test]
    fn the_first_locale_that_is_set_decides() {
        assert!(with(&[("LC_ALL", ""), ("LANG", "de_DE.utf8")]));
        assert!(!with(&[("LC_ALL", "C"), ("LANG", "en_US.UTF-8")]));
    }

    #[test]
    fn the_linux_console_has_too_few_characters() {
        assert!(!with(&[("TERM", "linux"), ("LANG", "en_US.UTF-8")]));
    }
}
