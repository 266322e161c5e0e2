//! Decodes subtitle files, which do not say what their encoding is.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8};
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

/// Decodes a file. Its byte order mark counts first, and then `given`. One folder may have files in
/// that encoding and in UTF-8, so `given` does not apply to UTF-8.
#[must_use]
pub fn decode(
    bytes: &[u8],
    language: Option<&LanguageTag>,
    given: Option<&'static Encoding>,
) -> Decoded {
    let guess = detect(bytes, language);

    // UTF-16 may be valid UTF-8 too, but then has zeros.
    let is_utf16 = given.is_some_and(|it| !it.is_ascii_compatible()) && bytes.contains(&0);
    let given = if guess == UTF_8 && !is_utf16 { None } else { given };
    let (text, encoding, had_errors) = given.unwrap_or(guess).decode(bytes);

    let name = encoding.name();
    let notice = if had_errors {
        Some(format!(
            "read as {name}, but some bytes are invalid in it; specify another with --encoding"
        ))
    } else if given.is_none() && encoding.output_encoding() != UTF_8 {
        Some(format!("read as {name}; if that is wrong, specify another with --encoding"))
    } else {
        None
    };
    Decoded { text: text.into_owned(), notice }
}

/// Decodes a file that describes videos. Nobody is told of a guess, so a doubtful one is an error.
///
/// # Errors
/// When it is UTF-8 with a few bytes of another encoding, which any guess would garble.
pub fn decode_without_notice(bytes: &[u8]) -> Result<String, &'static str> {
    let chunks = Vec::from_iter(bytes.utf8_chunks());
    let invalid_bytes: usize = chunks.iter().map(|chunk| chunk.invalid().len()).sum();
    let valid_chars = chunks.iter().flat_map(|chunk| chunk.valid().chars());
    let multibyte_chars = valid_chars.filter(|c| !c.is_ascii()).count();

    let is_utf16 = Encoding::for_bom(bytes).is_some_and(|(marked, _)| marked != UTF_8);
    if (1..=multibyte_chars).contains(&invalid_bytes) && !is_utf16 {
        return Err("it mixes UTF-8 with another encoding; save it again as UTF-8");
    }
    Ok(decode(bytes, None, None).text)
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
    detector.guess(country.map(str::as_bytes), Utf8Detection::Allow)
}

#[cfg(test)]
mod tests {
    use encoding_rs::{
        BIG5, EUC_KR, GBK, UTF_16LE, WINDOWS_1251, WINDOWS_1253, WINDOWS_1255, WINDOWS_1256,
    };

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
    fn utf8_and_files_with_a_byte_order_mark_are_never_read_in_the_given_encoding() {
        let text = "1 “Café”, 5 €";
        let marked = format!("\u{feff}{text}");
        let utf16 = |bytes: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(bytes).collect();

        for bytes in
            [text.into(), marked.clone().into(), utf16(u16::to_le_bytes), utf16(u16::to_be_bytes)]
        {
            let bytes: Vec<u8> = bytes;
            for given in [None, Some(WINDOWS_1251), Some(UTF_16LE)] {
                let decoded = decode(&bytes, None, given);
                assert_eq!((decoded.text.as_str(), decoded.notice), (text, None));
            }
        }
    }

    #[test]
    fn a_description_with_a_stray_byte_is_refused_and_not_garbled() {
        assert!(decode_without_notice(&["Schöne Grüße ".as_bytes(), b"\xa9"].concat()).is_err());
        assert!(decode_without_notice(b"\xef\xbb\xbfSch\xf6n").is_err());
        assert_eq!(decode_without_notice(b"Sch\xf6ne Gr\xfc\xdfe").as_deref(), Ok("Schöne Grüße"));
    }

    #[test]
    fn utf16_can_be_given_for_a_file_that_is_also_valid_utf8() {
        let bytes = Vec::from_iter("1 Привет".encode_utf16().flat_map(u16::to_le_bytes));
        assert_eq!(decode(&bytes, None, Some(UTF_16LE)).text, "1 Привет");
    }
}
