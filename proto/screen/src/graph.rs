//! Bars, gauges and graphs, as text.

/// The bars of a graph, in eighths of a line.
const BARS: [char; 9] = [' ', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

/// A bar of `columns` cells, filled by `part` (0..=1) to an eighth of a cell.
#[must_use]
pub fn bar(columns: usize, part: f64) -> String {
    const EIGHTHS: [char; 9] = [' ', '▏', '▎', '▍', '▌', '▋', '▊', '▉', '█'];
    #[allow(
        clippy::cast_precision_loss,
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a screen is narrow"
    )]
    let filled = (part * columns as f64 * 8.0) as usize;
    (0..columns).map(|column| EIGHTHS[filled.saturating_sub(8 * column).min(8)]).collect()
}

/// Returns the filled and the empty part of a gauge of `columns` cells. Anything above zero fills a cell.
#[must_use]
pub fn gauge(columns: usize, done: u64, total: u64) -> (String, String) {
    let filled = (u128::from(done.min(total)) * columns as u128).div_ceil(u128::from(total.max(1)));
    let filled = usize::try_from(filled).unwrap_or(columns);
    ("■".repeat(filled), "·".repeat(columns - filled))
}

/// Returns the lines of a graph from the top down, with a column for each value. `scale` is the value of a full column.
/// Zero has the lowest bar, and an unknown value none.
#[must_use]
pub fn graph(values: &[Option<u64>], scale: u64, lines: usize) -> Vec<String> {
    let mut graph = vec![String::new(); lines];
    for value in values {
        let eighths =
            value.map_or(0, |value| (value.saturating_mul(8 * lines as u64) / scale.max(1)).max(1));
        let eighths = usize::try_from(eighths).unwrap_or(usize::MAX);
        for (below, line) in graph.iter_mut().rev().enumerate() {
            line.push(BARS[eighths.saturating_sub(8 * below).min(8)]);
        }
    }
    graph
}

/// Returns a graph of one line. Its highest bar leaves a gap, so that it does not touch the graph above it.
#[must_use]
pub fn sparkline(values: &[Option<u64>], scale: u64) -> String {
    graph(values, scale, 1).concat().replace(BARS[8], "▇")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unknown_value_differs_from_zero() {
        assert_eq!(sparkline(&[None, Some(0), Some(4), Some(9)], 8), " ▁▄▇");
    }

    #[test]
    fn a_graph_grows_from_its_last_line() {
        assert_eq!(graph(&[Some(4), Some(12)], 16, 2), [" ▄", "▄█"]);
    }

    #[test]
    fn a_gauge_never_overflows() {
        assert_eq!(gauge(3, u64::MAX, 5), ("■■■".to_owned(), String::new()));
        assert_eq!(gauge(3, 1, 0), (String::new(), "···".to_owned()));
    }
}
