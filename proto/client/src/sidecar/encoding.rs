//! Decodes subtitle files, which do not say what their encoding is.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, ISO_8859_8, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1255};
use vs_core::media::language::LanguageTag;

/// The detector takes its hint as a top-level domain. These are the languages that are not written
/// in Windows-1252, each with a country that writes it. The first that fits counts.
const COUNTRIES: &[(&str, &str)] = &[
    ("zh-Hant", "tw"),
    ("zh-TW", "tw"),
    ("zh-HK", "tw"),
    ("yue", "tw"),
    ("zh", "cn"),
    ("ja", "jp"),
    ("ko", "kr"),
    ("th", "th"),
    ("vi", "vn"),
    ("ru", "ru"),
    ("uk", "ua"),
    ("be", "by"),
    ("bg", "bg"),
    ("mk", "mk"),
    ("sr", "ba"),
    ("bs", "ba"),
    ("hr", "hr"),
    ("sl", "si"),
    ("cs", "cz"),
    ("sk", "sk"),
    ("pl", "pl"),
    ("hu", "hu"),
    ("ro", "ro"),
    ("lt", "lt"),
    ("lv", "lv"),
    ("el", "gr"),
    ("tr", "tr"),
    ("he", "il"),
    ("ar", "sa"),
    ("fa", "ir"),
    ("ur", "pk"),
];
/// The hint for any other language.
const WESTERN_COUNTRY: &str = "fr";
/// With this many multibyte characters for each invalid byte, a file is UTF-8 whatever `--encoding`
/// says. A short text in another encoding may have a few by chance.
const CERTAIN_CHARS_PER_STRAY: usize = 20;

/// The text of a file.
#[derive(Debug)]
pub struct Decoded {
    pub text: String,
    /// What the user should know, if the encoding was guessed or does not fit.
    pub notice: Option<String>,
}

/// Reads the value of `--encoding`.
///
/// # Errors
/// When no encoding has this name.
pub fn parse_encoding(label: &str) -> Result<&'static Encoding, String> {
    Encoding::for_label_no_replacement(label.as_bytes()).ok_or_else(|| {
        "try a name such as windows-1250, windows-1251, gbk, big5 or shift_jis".to_owned()
    })
}

/// Decodes a file. `given` is for files that are not Unicode, so that one folder may have both.
#[must_use]
pub fn decode(
    bytes: &[u8],
    language: Option<&LanguageTag>,
    given: Option<&'static Encoding>,
) -> Decoded {
    let utf16 = match bytes {
        [0xff, 0xfe, ..] | [_, 0, ..] => Some(UTF_16LE),
        [0xfe, 0xff, ..] | [0, ..] => Some(UTF_16BE),
        _ => None,
    };
    if let Some(encoding) = utf16.or(str::from_utf8(bytes).is_ok().then_some(UTF_8)) {
        return Decoded { text: encoding.decode(bytes).0.into_owned(), notice: None };
    }

    let chars_per_stray_min = if given.is_some() { CERTAIN_CHARS_PER_STRAY } else { 1 };
    if let Some(decoded) = decode_mostly_utf8(bytes, chars_per_stray_min) {
        return decoded;
    }

    let encoding = given.unwrap_or_else(|| detect(bytes, language));
    let (text, had_errors) = encoding.decode_without_bom_handling(bytes);
    let name = encoding.name();
    let notice = match (given, had_errors) {
        (Some(_), false) => None,
        (Some(_), true) => {
            Some(format!("read as {name}, but some bytes are invalid in that encoding"))
        }
        (None, _) => {
            Some(format!("read as {name}; if that is wrong, specify another with --encoding"))
        }
    };
    Decoded { text: text.into_owned(), notice }
}

/// Decodes UTF-8 into which another program has put a few bytes of Windows-1252.
fn decode_mostly_utf8(bytes: &[u8], chars_per_stray_min: usize) -> Option<Decoded> {
    let mut text = String::new();
    let mut multibyte_chars = 0;
    let mut stray_bytes = 0;
    for chunk in bytes.utf8_chunks() {
        text += chunk.valid();
        text += &encoding_rs::WINDOWS_1252.decode_without_bom_handling(chunk.invalid()).0;
        multibyte_chars += chunk.valid().chars().filter(|c| !c.is_ascii()).count();
        stray_bytes += chunk.invalid().len();
    }

    // Text in other encodings has valid sequences by chance, but far more invalid ones.
    let is_utf8 =
        bytes.starts_with(b"\xef\xbb\xbf") || multibyte_chars >= chars_per_stray_min * stray_bytes;
    let notice = format!(
        "read as UTF-8, with {} of windows-1252",
        vs_core::text::counted(stray_bytes, "stray byte")
    );
    is_utf8.then_some(Decoded { text, notice: Some(notice) })
}

fn detect(bytes: &[u8], language: Option<&LanguageTag>) -> &'static Encoding {
    let country = language.map(|language| {
        let fits = |(tag, _): &&(&str, &str)| {
            LanguageTag::parse(tag).is_some_and(|tag| language.is_within(&tag))
        };
        COUNTRIES.iter().find(fits).map_or(WESTERN_COUNTRY, |(_, country)| country)
    });

    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    let guess = detector.guess(country.map(str::as_bytes), Utf8Detection::Deny);

    // The detector takes punctuation before words for a sign of ISO-8859-8, but older subtitles have that in
    // Windows-1255. It has the same letters, and also quotes, vowels and the ellipsis.
    if guess == ISO_8859_8 { WINDOWS_1255 } else { guess }
}

#[cfg(test)]
mod tests {
    use encoding_rs::{BIG5, EUC_KR, GBK, WINDOWS_1251, WINDOWS_1253, WINDOWS_1256};

    use super::*;

    #[test]
    fn a_short_text_is_read_with_the_help_of_its_language() {
        for (language, encoding, text) in [
            ("el", WINDOWS_1253, "Καλημέρα σας"),
            ("he", WINDOWS_1255, "שלום לכולם"),
            ("ar", WINDOWS_1256, "صباح الخير"),
            ("ko", EUC_KR, "안녕하세요"),
            ("cht", BIG5, "今天天氣很好"),
            ("uk", WINDOWS_1251, "Доброго ранку"),
        ] {
            let decoded =
                decode(&encoding.encode(text).0, LanguageTag::parse(language).as_ref(), None);
            assert_eq!(decoded.text, text);

            // Two encodings may have these letters in the same places, so either may be named.
            let notice = decoded.notice.expect("it was guessed");
            let named = notice.split([' ', ';']).nth(2).and_then(|name| parse_encoding(name).ok());
            assert_eq!(named.expect(&notice).encode(text).0, encoding.encode(text).0);
        }
    }

    #[test]
    fn punctuation_before_the_words_does_not_mislead_the_guess() {
        let hebrew = ".הסירה כבר כאן\n!חכה ליד המגדלור\n…נצא בערב, אחרי הארוחה\n?איפה כולם";
        let arabic = ".القارب هنا\n!انتظر عند المنارة\n…سنغادر مساء\n.لا تتأخر عن الموعد";
        for (encoding, text) in [(WINDOWS_1255, hebrew), (WINDOWS_1256, arabic)] {
            assert_eq!(decode(&encoding.encode(text).0, None, None).text, text);
        }
    }

    #[test]
    fn the_given_encoding_counts_for_a_text_that_is_nearly_utf8_by_chance() {
        let text = "没什么，谢谢";
        assert_eq!(decode(&GBK.encode(text).0, None, Some(GBK)).text, text);
    }

    #[test]
    fn unicode_is_never_read_in_the_given_encoding() {
        let text = "1 “Café”, 5 €";
        for text in [text.to_owned(), format!("\u{feff}{text}")] {
            let utf16 = |bytes: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(bytes).collect();
            for bytes in
                [utf16(u16::to_le_bytes), utf16(u16::to_be_bytes), text.clone().into_bytes()]
            {
                let decoded = decode(&bytes, None, Some(WINDOWS_1251));
                assert_eq!((decoded.text.as_str(), decoded.notice), ("1 “Café”, 5 €", None));
            }
        }
    }
}
