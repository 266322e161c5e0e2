//! Seeded subtitles in a made-up language, whose words are about as long as English ones and follow
//! Zipf's law.

use rand::{prelude::*, rngs::StdRng};

pub(crate) const CUES_PER_VIDEO: u64 = 50;
/// A word that occurs in half of all cues.
pub(crate) const COMMON_WORD: &str = "the";
const WORDS_PER_CUE: usize = 7;
/// The vocabulary has two to this power of words.
const VOCABULARY_BITS: u32 = 16;
const CONSONANTS: &[u8] = b"bcdfghjklmnprstvwxyz";
const VOWELS: &[u8] = b"aeiou";

/// The most frequent word has rank 1.
pub(crate) fn word(rank: usize) -> String {
    let mut word = String::new();
    let mut rest = rank;
    while rest > 0 {
        for letters in [CONSONANTS, VOWELS] {
            word.push(letters[rest % letters.len()].into());
            rest /= letters.len();
        }
    }
    word + ["n", "r", "s"][rank % 3]
}

pub(crate) fn cues(video: u64) -> Vec<String> {
    let mut rng = StdRng::seed_from_u64(video);
    // Each doubling of the rank is equally likely.
    let mut random_word = || {
        let lowest = 1 << rng.random_range(0..VOCABULARY_BITS);
        word(rng.random_range(lowest..2 * lowest))
    };

    let cue = |nth: u64| {
        let mut words: Vec<_> = (0..WORDS_PER_CUE).map(|_| random_word()).collect();
        if nth.is_multiple_of(2) {
            words.insert(2, COMMON_WORD.to_owned());
        }
        words.join(" ")
    };
    (0..CUES_PER_VIDEO).map(cue).collect()
}

/// One cue a minute.
pub(crate) fn webvtt(cues: &[String]) -> String {
    let block = |(minute, text)| format!("\n{minute:02}:00.000 --> {minute:02}:03.000\n{text}\n");
    format!("WEBVTT\n{}", String::from_iter(cues.iter().enumerate().map(block)))
}
