//! The names that cameras and phones give their files.

use std::borrow::Cow;

/// The words of such names, in lower case.
const CAMERA_WORDS: &str = "at c cimg d dji dsc dscf dscn e gh gopr gp gx img m mah mov mvi p pict pxl \
    received sam signal ts u vid video wa whatsapp wp";
const DIGITS_MIN: usize = 3;

/// Whether a title is only a counter or a time, as `IMG_4322` is, and so tells a person nothing.
#[must_use]
pub fn is_camera_name(title: &str) -> bool {
    let mut words = title.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty());
    title.bytes().filter(u8::is_ascii_digit).count() >= DIGITS_MIN
        && words.all(|word| CAMERA_WORDS.split(' ').any(|known| known.eq_ignore_ascii_case(word)))
}

/// Returns the text to sort a title by. GoPro writes the chapter before the number of the recording, so the two are swapped.
#[must_use]
pub fn sort_name(title: &str) -> Cow<'_, str> {
    match title.as_bytes() {
        [b'G', b'O', b'P', b'R', digits @ ..] if is_number(digits, 4) => {
            format!("GP{}00", &title[4..]).into()
        }
        [b'G', b'H' | b'P' | b'S' | b'X', digits @ ..] if is_number(digits, 6) => {
            [&title[..2], &title[4..], &title[2..4]].concat().into()
        }
        _ => title.into(),
    }
}

fn is_number(digits: &[u8], length: usize) -> bool {
    digits.len() == length && digits.iter().all(u8::is_ascii_digit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chapters_follow_each_other() {
        assert!(
            ["GOPR0007", "GP010007", "GOPR0008", "GX010231", "GX020231", "GX010232"]
                .map(sort_name)
                .is_sorted()
        );
    }

    #[test]
    fn a_word_of_a_person_makes_a_title() {
        assert!(
            ["PXL_20231225_020000123", "VID-20190714-WA0003", "00012"]
                .into_iter()
                .all(is_camera_name)
        );
        assert!(
            !["IMG_4322 cake", "Video 2", "1966-08-13 Wedding"].into_iter().any(is_camera_name)
        );
    }
}
