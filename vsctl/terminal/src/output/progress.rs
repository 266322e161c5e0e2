//! Progress on stderr: bars on a terminal, otherwise a line every five seconds, or a JSON object a
//! second.
//!
//! It shows only what the server has confirmed.

use std::{
    io::{self, IsTerminal, Write},
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use indicatif::{MultiProgress, ProgressBar, ProgressStyle};
use serde_json::json;
use unicode_width::UnicodeWidthStr;
use vs_client::cli::{ProgressWhen, wrap::terminal_columns};
use vs_core::{text::sanitize, unit::human_bytes};
use vsctl_base::ui::{ProgressDisplay, ProgressTask, TaskDisplay};

use super::table::shorten;

const PLAIN_INTERVAL: Duration = Duration::from_secs(5);
const JSON_INTERVAL: Duration = Duration::from_secs(1);
/// A terminal of this width has room for long labels and bars.
const WIDE_COLUMNS: usize = 110;
/// The columns of a bar's line that are indentation and gaps, and the last one, which stays empty.
const SPACING_COLUMNS: usize = 5;

/// Shows the progress of several tasks.
#[derive(Debug)]
pub(crate) struct TerminalProgress {
    mode: Mode,
    tasks: Arc<Mutex<Vec<Arc<Mutex<TaskState>>>>>,
    ticker: Option<tokio::task::AbortHandle>,
}

#[derive(Clone, Debug)]
enum Mode {
    Bars { all: MultiProgress, color: bool, widths: BarWidths },
    Plain,
    Json,
    Silent,
}

/// How the columns of the terminal are shared among the parts of a bar's line.
#[derive(Clone, Copy, Debug)]
struct BarWidths {
    line: usize,
    label: usize,
    bar: usize,
}

impl BarWidths {
    fn for_terminal(columns: Option<usize>) -> Self {
        match columns.unwrap_or(usize::MAX) {
            line if line >= WIDE_COLUMNS => Self { line, label: 22, bar: 20 },
            line => Self { line, label: 14, bar: 10 },
        }
    }
}

#[derive(Clone, Debug)]
struct TaskState {
    file: String,
    stage: &'static str,
    label: String,
    done: u64,
    total: u64,
    unit: &'static str,
    note: String,
    since: Instant,
    done_at_start: u64,
}

impl TerminalProgress {
    pub(crate) fn new(when: ProgressWhen, color: bool) -> Self {
        let is_capable = io::stderr().is_terminal()
            && std::env::var_os("TERM").is_none_or(|term| term != "dumb");
        let mode = match when {
            ProgressWhen::None => Mode::Silent,
            ProgressWhen::Plain => Mode::Plain,
            ProgressWhen::Json => Mode::Json,
            ProgressWhen::Auto if !is_capable => Mode::Plain,
            ProgressWhen::Auto | ProgressWhen::Bar => Mode::Bars {
                all: MultiProgress::new(),
                color,
                widths: BarWidths::for_terminal(terminal_columns(io::stderr())),
            },
        };

        let tasks = Arc::new(Mutex::new(Vec::new()));
        let interval = match mode {
            Mode::Plain => Some(PLAIN_INTERVAL),
            Mode::Json => Some(JSON_INTERVAL),
            _ => None,
        };
        let ticker = interval.map(|interval| {
            tokio::spawn(tick(interval, mode.clone(), Arc::clone(&tasks))).abort_handle()
        });
        Self { mode, tasks, ticker }
    }
}

impl ProgressDisplay for TerminalProgress {
    fn task(&self, file: &str) -> ProgressTask {
        let state = TaskState {
            file: file.to_owned(),
            stage: "starting",
            label: String::new(),
            done: 0,
            total: 0,
            unit: "bytes",
            note: String::new(),
            since: Instant::now(),
            done_at_start: 0,
        };
        let state = Arc::new(Mutex::new(state));
        if let Ok(mut tasks) = self.tasks.lock() {
            tasks.push(Arc::clone(&state));
        }
        Box::new(TerminalTask {
            mode: self.mode.clone(),
            state,
            bar: Mutex::new(None),
            tasks: Arc::clone(&self.tasks),
        })
    }

    fn suspend(&self, write: Box<dyn FnOnce() + '_>) {
        match &self.mode {
            Mode::Bars { all, .. } => all.suspend(write),
            _ => write(),
        }
    }
}

impl Drop for TerminalProgress {
    fn drop(&mut self) {
        if let Some(ticker) = &self.ticker {
            ticker.abort();
        }
    }
}

async fn tick(interval: Duration, mode: Mode, tasks: Arc<Mutex<Vec<Arc<Mutex<TaskState>>>>>) {
    loop {
        tokio::time::sleep(interval).await;
        let tasks = tasks.lock().map(|tasks| tasks.clone()).unwrap_or_default();
        for state in tasks.iter().filter_map(|state| state.lock().ok().map(|state| state.clone())) {
            write_line(&mode, &state);
        }
    }
}

fn write_line(mode: &Mode, state: &TaskState) {
    let line = match mode {
        Mode::Plain => state.plain(),
        Mode::Json => state.json(),
        _ => return,
    };
    let _ = writeln!(io::stderr().lock(), "{line}");
}

/// A task whose progress is shown until it is dropped.
#[derive(Debug)]
pub(crate) struct TerminalTask {
    mode: Mode,
    state: Arc<Mutex<TaskState>>,
    bar: Mutex<Option<ProgressBar>>,
    tasks: Arc<Mutex<Vec<Arc<Mutex<TaskState>>>>>,
}

impl TerminalTask {
    fn change(&self, change: impl FnOnce(&mut TaskState)) {
        let Ok(mut state) = self.state.lock() else { return };
        change(&mut state);
        if let Mode::Bars { widths, .. } = self.mode
            && let Some(bar) = self.bar.lock().ok().as_deref().and_then(Option::as_ref)
        {
            state.draw(bar, widths);
        }
    }
}

impl TaskDisplay for TerminalTask {
    fn start_stage(
        &self,
        stage: &'static str,
        label: &str,
        done: u64,
        total: u64,
        unit: &'static str,
    ) {
        let Ok(mut state) = self.state.lock() else { return };
        if state.stage == stage {
            return;
        }

        *state = TaskState {
            file: state.file.clone(),
            stage,
            label: sanitize(label),
            done,
            total,
            unit,
            note: String::new(),
            since: Instant::now(),
            done_at_start: done,
        };

        if matches!(self.mode, Mode::Json) {
            write_line(&self.mode, &state);
        }
        if let (Mode::Bars { all, color, widths }, Ok(mut bar)) = (&self.mode, self.bar.lock()) {
            if let Some(ended) = bar.take() {
                remove(all, &ended);
            }
            let next = all.add(ProgressBar::new(total.max(1)));
            next.set_style(style(*color, *widths));
            state.draw(&next, *widths);
            *bar = Some(next);
        }
    }

    fn set(&self, done: u64, total: u64) {
        self.change(|state| {
            state.done = done;
            state.total = total;
        });
    }

    fn unit(&self, unit: &'static str) {
        self.change(|state| state.unit = unit);
    }

    fn label(&self, label: &str) {
        self.change(|state| state.label = sanitize(label));
    }

    fn note(&self, note: &str) {
        self.change(|state| state.note = sanitize(note));
    }

    fn suspend(&self, print: &dyn Fn()) {
        match self.bar.lock().ok().and_then(|bar| bar.clone()) {
            Some(bar) => bar.suspend(print),
            None => print(),
        }
    }
}

impl Drop for TerminalTask {
    fn drop(&mut self) {
        if let Ok(mut tasks) = self.tasks.lock() {
            tasks.retain(|state| !Arc::ptr_eq(state, &self.state));
        }
        if let (Mode::Json, Ok(state)) = (&self.mode, self.state.lock()) {
            write_line(&self.mode, &state);
        }
        if let Mode::Bars { all, .. } = &self.mode
            && let Some(bar) = self.bar.lock().ok().and_then(|mut bar| bar.take())
        {
            remove(all, &bar);
        }
    }
}

/// Takes a bar off the screen, where the command's result takes its place. Bars that stayed behind
/// would make indicatif erase lines that were printed between them.
fn remove(all: &MultiProgress, bar: &ProgressBar) {
    bar.finish_and_clear();
    all.remove(bar);
}

fn style(color: bool, widths: BarWidths) -> ProgressStyle {
    let color = if color { ".cyan" } else { "" };
    let template = format!("  {{prefix}} {{bar:{}{color}}} {{msg}}", widths.bar);
    let style =
        ProgressStyle::with_template(&template).unwrap_or_else(|_| ProgressStyle::default_bar());
    style.progress_chars("━╸ ")
}

impl TaskState {
    fn draw(&self, bar: &ProgressBar, widths: BarWidths) {
        let (prefix, message) = self.bar_texts(widths);
        bar.set_length(self.total.max(1));
        bar.set_position(self.done.min(self.total));
        bar.set_prefix(prefix);
        bar.set_message(message);
    }

    /// Returns the texts before and after the bar. A line that wrapped could not be redrawn.
    fn bar_texts(&self, widths: BarWidths) -> (String, String) {
        let label = shorten(&self.label, widths.label);
        let padding = " ".repeat(widths.label - label.width());
        let prefix = format!("{:<9} {label}{padding}", self.stage);

        let message = format!("{} {}  {}", self.percent(), self.amount(), self.rate_or_note());
        let room = widths.line.saturating_sub(prefix.width() + widths.bar + SPACING_COLUMNS);
        (prefix, shorten(message.trim_end(), room))
    }

    fn percent(&self) -> String {
        let percent = (self.done.min(self.total) * 100).checked_div(self.total);
        percent.map_or_else(|| "    ".to_owned(), |percent| format!("{percent:>3}%"))
    }

    fn amount(&self) -> String {
        match self.unit {
            "bytes" if self.done < self.total => {
                format!("{} of {}", human_bytes(self.done), human_bytes(self.total))
            }
            "bytes" => human_bytes(self.done),
            "ms" => vs_core::unit::human_duration(Duration::from_millis(self.done)),
            unit => format!("{}/{} {unit}", self.done, self.total),
        }
    }

    /// The note, or the rate of bytes.
    fn rate_or_note(&self) -> String {
        match self.rate() {
            _ if !self.note.is_empty() => self.note.clone(),
            Some(rate) if self.unit == "bytes" => format!("{}/s", human_bytes(rate)),
            _ => String::new(),
        }
    }

    /// Units a second since the stage started.
    fn rate(&self) -> Option<u64> {
        let elapsed_ms =
            u64::try_from(self.since.elapsed().as_millis()).ok().filter(|ms| *ms > 0)?;
        (self.done.saturating_sub(self.done_at_start)).checked_mul(1000)?.checked_div(elapsed_ms)
    }

    fn plain(&self) -> String {
        let mut line = format!("{} {}: {}", self.stage, sanitize(&self.file), self.amount());
        let percent = self.percent();
        if !percent.trim().is_empty() {
            line += &format!(" ({})", percent.trim());
        }
        let note = self.rate_or_note();
        if !note.is_empty() {
            line += &format!(", {note}");
        }
        line
    }

    fn json(&self) -> String {
        let object = json!({
            "file": self.file,
            "stage": self.stage,
            "done": self.done,
            "total": Some(self.total).filter(|total| *total > 0),
            "unit": self.unit,
            "rate_per_s": self.rate(),
            "note": Some(&self.note).filter(|note| !note.is_empty()),
        });
        super::formats::escape_json(&object.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn state() -> TaskState {
        TaskState {
            file: "a\n.mp4".to_owned(),
            stage: "sending",
            label: "a".to_owned(),
            done: 1 << 20,
            total: 4 << 20,
            unit: "bytes",
            note: String::new(),
            since: Instant::now(),
            done_at_start: 1 << 20,
        }
    }

    #[test]
    fn plain_and_json_lines_show_progress() {
        let mut state = state();
        state.note = "waiting".to_owned();
        assert_eq!(state.plain(), "sending a\\n.mp4: 1.0 MiB of 4.0 MiB (25%), waiting");
        (state.total, state.note) = (0, String::new());
        state.unit = "chunks";
        assert_eq!(state.plain(), "sending a\\n.mp4: 1048576/0 chunks");
        assert!(
            state
                .json()
                .starts_with(r#"{"file":"a\n.mp4","stage":"sending","done":1048576,"total":null"#)
        );
    }

    #[test]
    fn labels_have_equal_width() {
        let widths = BarWidths::for_terminal(Some(80));
        let prefix_width = |label: &str| {
            TaskState { label: label.to_owned(), ..state() }.bar_texts(widths).0.width()
        };

        for label in ["short", "名前名前名前名前名前名前名前名前", "a label that is far too long"]
        {
            assert_eq!(prefix_width(label), prefix_width(""), "{label}");
        }
    }

    #[test]
    fn a_bar_fits_its_terminal() {
        for columns in [60, 80, WIDE_COLUMNS] {
            let widths = BarWidths::for_terminal(Some(columns));
            let (prefix, message) =
                TaskState { note: "waiting ".repeat(20), ..state() }.bar_texts(widths);

            let line = format!("  {prefix} {} {message}", "━".repeat(widths.bar));
            assert!(line.width() < columns, "{line}");
        }
    }

    #[test]
    fn eighty_columns_show_the_longest_numbers_whole() {
        let busy = TaskState {
            done: 498 << 20,
            total: 999 << 20,
            note: "111.5 MiB/s".to_owned(),
            ..state()
        };

        let (_, message) = busy.bar_texts(BarWidths::for_terminal(Some(80)));
        assert_eq!(message, " 49% 498.0 MiB of 999.0 MiB  111.5 MiB/s");
    }
}
