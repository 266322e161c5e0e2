//! The table of the problems.

use vs_screen::{text::wrap, theme::Theme};
use vs_wire::v1;

use super::table::{COLUMN_GAP, Cell, Column, Row, Table};
use crate::pane::Item;

const COLUMNS: [Column; 2] = [Column::text("", 0), Column::elastic("", 10, 0)];

/// Shows as much of each problem as lets all of them fit into `lines`: with its remedy, without it, or one line of it.
/// Failures keep their remedies longer than warnings.
pub(crate) fn problems(
    problems: &[v1::Problem],
    columns: usize,
    lines: usize,
    theme: Theme,
) -> Table {
    let columns = columns.saturating_sub(1 + COLUMN_GAP).max(1);
    let whole = |problem: &v1::Problem| match problem.remedy.as_str() {
        "" => problem.what.clone(),
        remedy => format!("{}: {remedy}", problem.what),
    };

    let mut texts: Vec<_> = problems.iter().map(|problem| wrap(&whole(problem), columns)).collect();
    let is_too_long = |texts: &[Vec<String>]| texts.iter().map(Vec::len).sum::<usize>() > lines;
    for (at, problem) in problems.iter().enumerate().rev() {
        if is_too_long(&texts) && texts[at].len() > 1 {
            texts[at] = wrap(&problem.what, columns);
        }
    }
    for (at, problem) in problems.iter().enumerate().rev() {
        // The first problem is the worst, and names all nodes that are down if they are many.
        if at > 0 && is_too_long(&texts) && texts[at].len() > 1 {
            texts[at] = vec![problem.what.clone()];
        }
    }

    let mut rows = Vec::new();
    for (at, (problem, text)) in problems.iter().zip(texts).enumerate() {
        let (sign, style) =
            if problem.is_failure { ("✗", theme.bad()) } else { ("!", theme.warn()) };
        for (number, line) in text.into_iter().enumerate() {
            let cells =
                vec![Cell::styled(if number == 0 { sign } else { "" }, style), Cell::plain(line)];
            rows.push(Row { item: Item::Problem(at), cells });
        }
    }
    Table { columns: &COLUMNS, rows, placeholder: "none".to_owned(), ..Table::default() }
}
