//! Reads a day, a month or a year in what somebody has typed, as in `10 Aug 2022` or `march 2024`.

use vs_library::dates::{calendar::month_named, period::Period};

/// A date, and what else was typed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TypedDate {
    pub(crate) period: Period,
    pub(crate) other_words: Vec<String>,
}

#[derive(Clone, Copy, Debug)]
enum Word {
    Year(u16),
    Month(u16),
    Number(u16),
    Other,
}

impl TypedDate {
    /// Finds the longest date among the words.
    pub(super) fn parse(typed: &[String]) -> Option<Self> {
        let words = Vec::from_iter(typed.iter().map(|word| Word::parse(word)));
        [3, 2, 1].into_iter().find_map(|length| {
            let (at, period) = words
                .windows(length)
                .enumerate()
                .find_map(|(at, date)| Some((at, period_of(date)?)))?;
            Some(Self { period, other_words: [&typed[..at], &typed[at + length..]].concat() })
        })
    }
}

impl Word {
    fn parse(word: &str) -> Self {
        let digits = ["st", "nd", "rd", "th"]
            .into_iter()
            .find_map(|suffix| word.strip_suffix(suffix))
            .unwrap_or(word);
        match (digits.parse(), digits.len()) {
            (Ok(year), 4) => Self::Year(year),
            (Ok(number), 1 | 2) => Self::Number(number),
            _ => month_named(word).map_or(Self::Other, |month| Self::Month(month.into())),
        }
    }
}

fn period_of(words: &[Word]) -> Option<Period> {
    use Word::{Month, Number, Year};

    Period::parse(&match words {
        [Year(year), Month(month) | Number(month), Number(day)]
        | [Number(day), Month(month) | Number(month), Year(year)]
        | [Month(month), Number(day), Year(year)] => format!("{year}-{month}-{day}"),
        [Year(year), Month(month) | Number(month)] | [Month(month), Year(year)] => {
            format!("{year}-{month}")
        }
        [Number(day), Month(month)] | [Month(month), Number(day)] => format!("--{month}-{day}"),
        [Year(year)] => year.to_string(),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use vs_core::words::typed_words;

    use super::*;

    #[test]
    fn a_date_is_found_in_each_usual_form() {
        for (typed, period) in [
            ("10 Aug 2022", "2022-08-10"),
            ("2022-08-10", "2022-08-10"),
            ("August 10th, 2022", "2022-08-10"),
            ("24 december", "--12-24"),
            ("june 1966", "1966-06"),
            ("2022", "2022"),
        ] {
            let date = TypedDate::parse(&typed_words(&format!("lake {typed}"))).expect(typed);
            assert_eq!(
                (date.period.to_string(), date.other_words),
                (period.to_owned(), vec!["lake".to_owned()])
            );
        }
    }
}
