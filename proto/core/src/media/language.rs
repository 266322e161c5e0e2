//! Languages as tags of BCP 47, from the codes and names that files use for them.

use std::fmt;

use isolang::Language;

/// Common languages without a code of two letters.
const OTHER_LANGUAGES: [Language; 2] = [Language::Fil, Language::Yue];

/// Words that subtitle sites and older standards use, and the tags that they mean.
const ALIASES: &[(&str, &str)] = &[
    ("chs", "zh-hans"),
    ("zhs", "zh-hans"),
    ("cht", "zh-hant"),
    ("zht", "zh-hant"),
    ("pob", "pt-br"),
    ("pb", "pt-br"),
    ("ptbr", "pt-br"),
    ("brazilian", "pt-br"),
    ("spl", "es-419"),
    ("latino", "es-419"),
    ("iw", "he"),
    ("jp", "ja"),
    ("cz", "cs"),
    ("farsi", "fa"),
];

/// The names of the scripts and regions that subtitles are usually made for. Menus show the code of
/// any other.
const SUBTAG_NAMES: &[(&str, &str)] = &[
    ("Cyrl", "Cyrillic"),
    ("Hans", "Simplified"),
    ("Hant", "Traditional"),
    ("Latn", "Latin"),
    ("419", "Latin America"),
    ("AR", "Argentina"),
    ("AT", "Austria"),
    ("AU", "Australia"),
    ("BE", "Belgium"),
    ("BR", "Brazil"),
    ("CA", "Canada"),
    ("CH", "Switzerland"),
    ("CN", "China"),
    ("DE", "Germany"),
    ("ES", "Spain"),
    ("FR", "France"),
    ("GB", "United Kingdom"),
    ("HK", "Hong Kong"),
    ("IN", "India"),
    ("MX", "Mexico"),
    ("NL", "Netherlands"),
    ("PT", "Portugal"),
    ("TW", "Taiwan"),
    ("US", "United States"),
];

/// A language, perhaps with a script and a region. It is displayed as its tag, such as `pt-BR`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LanguageTag {
    language: Language,
    script: Option<String>,
    region: Option<String>,
}

impl LanguageTag {
    /// Reads a tag, any code of ISO 639, an English name or an alias, in any letter case.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let any_language = |code: &str| {
            common_language(code).or(Language::from_639_3(code)).filter(|it| *it != Language::Und)
        };
        Self::parse_with(text, any_language)
    }

    /// Parses a word of a file name as a language. Only common languages count there, because most words of three letters are the
    /// code of some language.
    #[must_use]
    pub fn parse_common(word: &str) -> Option<Self> {
        Self::parse_with(word, common_language)
    }

    fn parse_with(text: &str, language_of: impl Fn(&str) -> Option<Language>) -> Option<Self> {
        let text = text.to_ascii_lowercase();
        let text = lookup(ALIASES, &text).unwrap_or(&text);
        let mut subtags = text.split(['-', '_']).peekable();
        let language = language_of(subtags.next()?)?;

        let is_word = |subtag: &str, letters| {
            subtag.len() == letters && subtag.bytes().all(|byte| byte.is_ascii_alphabetic())
        };
        let script = subtags
            .next_if(|subtag| is_word(subtag, 4))
            .map(|script| script[..1].to_ascii_uppercase() + &script[1..])
            // Any other word of four letters, such as `full`, is far more likely than a rare
            // script.
            .filter(|script| lookup(SUBTAG_NAMES, script).is_some());
        let region = subtags.next_if(|subtag| is_word(subtag, 2) || *subtag == "419");

        Some(Self { language, script, region: region.map(str::to_ascii_uppercase) })
    }

    /// The code of the language alone, in three letters: `por` for `pt-BR`.
    #[must_use]
    pub fn three_letter_code(&self) -> &'static str {
        self.language.to_639_3()
    }

    /// The first part of the tag: `pt` for `pt-BR`.
    #[must_use]
    pub fn primary(&self) -> &'static str {
        self.language.to_639_1().unwrap_or(self.language.to_639_3())
    }

    /// Whether it names a script or a region.
    #[must_use]
    pub fn has_subtags(&self) -> bool {
        self.subtags().next().is_some()
    }

    /// Whether this is what somebody means who asks for `wanted`: `pt` includes `pt-BR`.
    #[must_use]
    pub fn is_within(&self, wanted: &Self) -> bool {
        self.language == wanted.language
            && wanted.subtags().all(|subtag| self.subtags().any(|own| own == subtag))
    }

    /// Returns the language's English name, such as `Portuguese (Brazil)`.
    #[must_use]
    pub fn name(&self) -> String {
        let language = english_name(self.language);
        let subtags: Vec<_> =
            self.subtags().map(|subtag| lookup(SUBTAG_NAMES, subtag).unwrap_or(subtag)).collect();
        if subtags.is_empty() {
            language.to_owned()
        } else {
            format!("{language} ({})", subtags.join(", "))
        }
    }

    fn subtags(&self) -> impl Iterator<Item = &str> {
        self.script.iter().chain(&self.region).map(String::as_str)
    }
}

impl fmt::Display for LanguageTag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.primary())?;
        self.subtags().try_for_each(|subtag| write!(f, "-{subtag}"))
    }
}

/// Whether a code in lower case is one of the bibliographic codes, such as `ger`.
#[must_use]
pub fn is_bibliographic_code(code: &str) -> bool {
    Language::from_639_2b(code).is_some_and(|language| language.to_639_3() != code)
}

/// The common language that has this code or this English name.
fn common_language(word: &str) -> Option<Language> {
    let is_common =
        |language: &Language| language.to_639_1().is_some() || OTHER_LANGUAGES.contains(language);
    let has_this_name = |language: &Language| english_name(*language).eq_ignore_ascii_case(word);

    Language::from_639_1(word)
        .or(Language::from_639_3(word).or(Language::from_639_2b(word)).filter(is_common))
        .or_else(|| isolang::languages().filter(is_common).find(has_this_name))
}

fn english_name(language: Language) -> &'static str {
    language.to_name().trim_start_matches("Modern ")
}

fn lookup(table: &[(&str, &'static str)], key: &str) -> Option<&'static str> {
    table.iter().find(|(known, _)| *known == key).map(|(_, value)| *value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn codes_names_and_aliases_become_tags() {
        for (text, tag, name) in [
            ("pt_br", "pt-BR", "Portuguese (Brazil)"),
            ("pob", "pt-BR", "Portuguese (Brazil)"),
            ("chs", "zh-Hans", "Chinese (Simplified)"),
            ("ZH-HANT-hk", "zh-Hant-HK", "Chinese (Traditional, Hong Kong)"),
            ("es-419", "es-419", "Spanish (Latin America)"),
            ("pt-AO", "pt-AO", "Portuguese (AO)"),
            ("ger", "de", "German"),
            ("Greek", "el", "Greek"),
            ("en-full", "en", "English"),
            ("fil", "fil", "Filipino"),
        ] {
            let parsed = LanguageTag::parse_common(text).expect(text);
            assert_eq!((parsed.to_string().as_str(), parsed.name().as_str()), (tag, name));
        }

        assert_eq!(LanguageTag::parse_common("two"), None);
        assert_eq!(LanguageTag::parse("gsw").map(|tag| tag.primary()), Some("gsw"));
        assert_eq!([LanguageTag::parse("und"), LanguageTag::parse("é-ü")], [None, None]);
    }
}
