//! Decides which columns of a table a terminal shows, and how wide each is.

/// The spaces between two columns.
pub(crate) const GAP: &str = "  ";
/// Columns of an importance are dropped, from the right, until free text can have this width.
const DROP_ORDER: [(Importance, usize); 2] = [(Importance::Minor, 32), (Importance::Normal, 20)];
const TEXT_WIDTH_MIN: usize = 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Importance {
    Minor,
    Normal,
    Essential,
}

/// The room that one column takes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Slot {
    /// The position of the column among all.
    pub index: usize,
    pub width: usize,
    pub(crate) importance: Importance,
    pub(crate) is_elastic: bool,
}

/// Drops and narrows slots until they fit. Numbers and ids are never shortened.
pub(crate) fn fit(slots: &mut Vec<Slot>, terminal_width: usize) {
    for (importance, text_width) in DROP_ORDER {
        while table_width(slots, text_width) > terminal_width
            && let Some(last) = slots.iter().rposition(|slot| slot.importance == importance)
        {
            slots.remove(last);
        }
    }

    let text_width = (TEXT_WIDTH_MIN..=terminal_width)
        .rfind(|width| table_width(slots, *width) <= terminal_width);
    for slot in slots.iter_mut().filter(|slot| slot.is_elastic) {
        slot.width = slot.width.min(text_width.unwrap_or(TEXT_WIDTH_MIN));
    }
}

/// Returns the width of a table whose free text is shortened to `text_width`.
fn table_width(slots: &[Slot], text_width: usize) -> usize {
    let widths = slots
        .iter()
        .map(|slot| if slot.is_elastic { slot.width.min(text_width) } else { slot.width });
    widths.sum::<usize>() + GAP.len() * slots.len().saturating_sub(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Fits a title, a minor column and a normal one, and returns the widths that remain.
    fn widths(terminal_width: usize) -> Vec<usize> {
        let mut slots = vec![
            Slot { index: 0, width: 60, importance: Importance::Essential, is_elastic: true },
            Slot { index: 1, width: 11, importance: Importance::Minor, is_elastic: false },
            Slot { index: 2, width: 10, importance: Importance::Normal, is_elastic: false },
        ];
        fit(&mut slots, terminal_width);
        slots.iter().map(|slot| slot.width).collect()
    }

    #[test]
    fn long_text_is_shortened_before_a_column_goes() {
        assert_eq!(widths(200), [60, 11, 10]);
        assert_eq!(widths(60), [35, 11, 10]);
    }

    #[test]
    fn the_least_important_column_goes_first() {
        assert_eq!(widths(50), [38, 10]);
        assert_eq!(widths(30), [30]);
    }
}
