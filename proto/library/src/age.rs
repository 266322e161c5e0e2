//! Reads age ratings as media centres write them, such as `Rated PG-13`, `DE:FSK 12` or `TV-MA`.

/// The highest age that a rating or a limit can name.
pub const AGE_MAX: u8 = 21;

/// The ratings that have no number, or whose number is not their age.
const NAMED_RATINGS: [(&[&str], u8); 6] = [
    (&["G", "U", "UC", "AL", "ALL", "TP", "TV-G", "TV-Y"], 0),
    (&["PG", "TV-PG"], 10),
    (&["UA"], 12),
    (&["M", "MA"], 15),
    (&["R", "TV-MA"], 17),
    (&["NC-17", "NC17", "X", "XXX"], 18),
];

/// Returns the lowest age that a rating allows. Of several ratings, the strictest known one counts.
#[must_use]
pub fn lowest_age(rating: &str) -> Option<u8> {
    let rating = rating.to_ascii_uppercase();

    // India and Portugal write a slash within one rating.
    let rating = rating.replace("U/A", "UA").replace("M/", "M");

    // Kodi adds the reasons for a rating, which may have numbers.
    let ratings = rating.split(" FOR ").next()?.split(['/', ',', ';', '|']);
    ratings.filter_map(age_of_one).max()
}

fn age_of_one(rating: &str) -> Option<u8> {
    let without_country = rating.rsplit(':').next()?.trim();
    let name = without_country.strip_prefix("RATED ").unwrap_or(without_country);

    let named = age_of_name(name).or_else(|| age_of_name(name.split_once('-')?.1));
    let number = name.split(|c: char| !c.is_ascii_digit()).find(|digits| !digits.is_empty());
    named.or_else(|| number?.parse().ok()).filter(|age| *age <= AGE_MAX)
}

fn age_of_name(name: &str) -> Option<u8> {
    NAMED_RATINGS.iter().find(|(names, _)| names.contains(&name)).map(|(_, age)| *age)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ratings_of_several_countries_give_their_ages() {
        for (rating, age) in [
            ("G", 0),
            ("Rated PG-13", 13),
            ("US:Rated R", 17),
            ("US-NC-17", 18),
            ("tv-ma", 17),
            ("TV-Y7", 7),
            ("FSK 12", 12),
            ("GB-PG", 10),
            ("12A", 12),
            ("U/A", 12),
            ("M/6", 6),
            ("R18+", 18),
            ("US:PG / DE:16", 16),
            ("Rated R for 2 scenes", 17),
        ] {
            assert_eq!(lowest_age(rating), Some(age), "{rating}");
        }
    }

    #[test]
    fn other_texts_give_no_age() {
        for rating in ["", "NR", "Not Rated", "Approved", "1999", "N/A"] {
            assert_eq!(lowest_age(rating), None, "{rating}");
        }
    }
}
