//! Splits a title into what lists, pages and apps show apart.

use super::facts::VideoKind;

/// The parts of a title. One that the title does not have is empty.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TitleParts<'a> {
    /// The number or the date of an episode, such as `S01E02-E03`, `E07` or `2024-03-14`.
    pub label: &'a str,
    /// The video's own name, without its series, its year or the film that it is an extra of.
    pub name: &'a str,
    /// The edition and the part, which follow the year.
    pub cut: &'a str,
}

impl<'a> TitleParts<'a> {
    /// `whole` names the series of an episode, or what an extra belongs to. A title that somebody has chosen may have
    /// none of the parts, and is then all name.
    #[must_use]
    pub fn of(title: &'a str, kind: VideoKind, whole: &str, year: Option<u32>) -> Self {
        let split = match kind {
            VideoKind::Episode => Self::of_episode(title, whole),
            VideoKind::Extra => Self::of_extra(title, whole),
            VideoKind::Film | VideoKind::Clip => year.and_then(|year| Self::of_film(title, year)),
        };
        split.unwrap_or(Self { name: title, ..Self::default() })
    }

    fn of_episode(title: &'a str, series: &str) -> Option<Self> {
        let in_series = title.strip_prefix(series).and_then(|rest| rest.strip_prefix(' '));
        let rest = in_series.unwrap_or(title);
        let (label, name) = rest.split_once(' ').unwrap_or((rest, ""));
        is_label(label).then_some(Self { label, name, cut: "" })
    }

    fn of_extra(title: &'a str, whole: &str) -> Option<Self> {
        let name = title.strip_prefix(whole)?.trim_start_matches([' ', '-']);
        (!name.is_empty()).then_some(Self { name, ..Self::default() })
    }

    fn of_film(title: &'a str, year: u32) -> Option<Self> {
        let (name, cut) = title.rsplit_once(&format!(" ({year})"))?;
        Some(Self { label: "", name, cut: cut.trim_start_matches([' ', '-']) })
    }

    /// Returns the title of an episode for a list of its series.
    #[must_use]
    pub fn in_series(self) -> String {
        format!("{} {}", self.label, self.name).trim().to_owned()
    }
}

/// Whether a word has the form of `S01E02`, `E07`, `S01E02-E03` or `2024-03-14`.
fn is_label(word: &str) -> bool {
    let mut shape = word.replace(|char: char| char.is_ascii_digit(), "0");
    if shape == "0000-00-00" {
        return true;
    }

    while shape.contains("000") {
        shape = shape.replace("000", "00");
    }
    ["S00E00", "S00E00-E00", "E00", "E00-E00"].contains(&shape.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_is_split_by_its_kind() {
        for (title, kind, [label, name, cut]) in [
            ("Coast S01E02-E03 Ebb", VideoKind::Episode, ["S01E02-E03", "Ebb", ""]),
            ("Coast 2024-03-14", VideoKind::Episode, ["2024-03-14", "", ""]),
            ("Coast Guard", VideoKind::Episode, ["", "Coast Guard", ""]),
            ("1939-1945 War", VideoKind::Episode, ["", "1939-1945 War", ""]),
            ("Coast - Trailer", VideoKind::Extra, ["", "Trailer", ""]),
            ("Heat (1995) - Extended CD1", VideoKind::Film, ["", "Heat", "Extended CD1"]),
        ] {
            assert_eq!(
                TitleParts::of(title, kind, "Coast", Some(1995)),
                TitleParts { label, name, cut }
            );
        }
    }
}
