//! Describes the rows of one kind: their keys, and the columns of their table.

use serde::Serialize;
use serde_json::Value;
use vs_core::error::{ErrorCode, Failure};
pub use vs_json::values::{keys, row};

use super::{fit::Importance, human, style::Style};

/// What a list holds.
#[derive(Debug)]
pub struct Schema {
    /// The key that names a row, as `-o name` prints it.
    pub id: &'static str,
    /// Every key of a row, in order: the columns of CSV, and the choices for `--columns`.
    pub keys: fn() -> Vec<String>,
    pub columns: &'static [Column],
}

/// The keys of a row that may have one more key at its end.
pub fn keys_and<T: Serialize + Default>(optional: &str) -> Vec<String> {
    let mut keys = keys::<T>();
    keys.push(optional.to_owned());
    keys
}

impl Schema {
    /// Refuses `--columns` with an unknown name, before anything is done.
    pub fn check(&self, style: &Style) -> Result<(), Failure> {
        let keys = (self.keys)();
        let is_unknown = |name: &&String| !keys.contains(name) && self.column(name).is_none();
        match style.columns.iter().find(is_unknown) {
            Some(name) => Err(Failure::new(ErrorCode::Invalid, format!("unknown column `{name}`"))
                .because(format!("the columns are {}", keys.join(", ")))
                .hint(format!("for example: `--columns {}`", keys[..keys.len().min(3)].join(",")))),
            None => Ok(()),
        }
    }

    /// Finds a column by its key or its heading.
    pub fn column(&self, name: &str) -> Option<&'static Column> {
        self.columns.iter().find(|it| it.key == name || it.heading.eq_ignore_ascii_case(name))
    }

    /// The keys that `--columns` asks for, or all.
    pub(crate) fn selected_keys(&self, style: &Style) -> Vec<String> {
        let all = (self.keys)();
        let key = |name: &String| match self.column(name) {
            Some(column) if !all.contains(name) => column.key.to_owned(),
            _ => name.clone(),
        };
        if style.columns.is_empty() { all } else { style.columns.iter().map(key).collect() }
    }
}

/// A column of a table.
#[derive(Clone, Copy, Debug)]
pub struct Column {
    pub key: &'static str,
    pub heading: &'static str,
    /// Shown only with `-o wide`, or when asked for by name.
    pub(crate) is_wide: bool,
    pub(crate) is_right: bool,
    /// What a person in a terminal gets instead of the usual rule.
    pub(crate) on_screen: OnScreen,
    pub(crate) importance: Importance,
    /// Whether cells are free text, which may be shortened.
    pub(crate) is_elastic: bool,
    cell: Cell,
}

/// Whether a table in a terminal has a column. Scripts parse the same table from a pipe, where the columns never change.
#[derive(Clone, Copy, Debug)]
pub(crate) enum OnScreen {
    AsInPipe,
    /// If any row passes this test, and any cell has a value.
    If(fn(&Value) -> bool),
    /// Like `If`, for a column that a pipe does not get even with `-o wide`.
    OnlyIf(fn(&Value) -> bool),
}

/// How a value is shown.
#[derive(Clone, Copy, Debug)]
enum Cell {
    AsIs,
    Bytes,
    Time,
    Duration,
    Custom(fn(&Value, &Style) -> String),
}

impl Column {
    const fn new(key: &'static str, heading: &'static str, cell: Cell, is_right: bool) -> Self {
        Self {
            key,
            heading,
            is_wide: false,
            is_right,
            on_screen: OnScreen::AsInPipe,
            importance: Importance::Normal,
            is_elastic: false,
            cell,
        }
    }

    /// A value as it is, aligned left.
    pub const fn text(key: &'static str, heading: &'static str) -> Self {
        Self::new(key, heading, Cell::AsIs, false)
    }

    /// A value as it is, aligned right.
    pub const fn number(key: &'static str, heading: &'static str) -> Self {
        Self::new(key, heading, Cell::AsIs, true)
    }

    /// A size, rounded unless `--bytes` is given.
    pub const fn bytes(key: &'static str, heading: &'static str) -> Self {
        Self::new(key, heading, Cell::Bytes, true)
    }

    /// A time, relative to now unless `--utc` is given.
    pub const fn time(key: &'static str, heading: &'static str) -> Self {
        Self::new(key, heading, Cell::Time, false)
    }

    /// A duration in milliseconds; nothing for 0.
    pub const fn duration(key: &'static str, heading: &'static str) -> Self {
        Self::new(key, heading, Cell::Duration, true)
    }

    /// Text made from the whole row.
    pub const fn custom(
        key: &'static str,
        heading: &'static str,
        show: fn(&Value, &Style) -> String,
    ) -> Self {
        Self::new(key, heading, Cell::Custom(show), false)
    }

    /// Shows the column only with `-o wide`, or when it is asked for by name.
    pub const fn wide(self) -> Self {
        Self { is_wide: true, ..self }
    }

    /// In a terminal, shows the column if any row passes a test and any cell has a value.
    pub const fn on_screen_if(self, test: fn(&Value) -> bool) -> Self {
        Self { on_screen: OnScreen::If(test), ..self }
    }

    /// Shows the column as [`Self::on_screen_if`] does, but in a pipe only when it is asked for by name.
    pub const fn only_on_screen_if(self, test: fn(&Value) -> bool) -> Self {
        Self { on_screen: OnScreen::OnlyIf(test), ..self }
    }

    /// In a terminal, leaves the column out if no cell has a value.
    pub const fn unless_empty(self) -> Self {
        self.on_screen_if(|_| true)
    }

    /// Keeps the column in any terminal, as the first one always is.
    pub const fn essential(self) -> Self {
        Self { importance: Importance::Essential, ..self }
    }

    /// Makes the column one of the first that a narrow terminal drops.
    pub const fn minor(self) -> Self {
        Self { importance: Importance::Minor, ..self }
    }

    /// Lets a narrow terminal shorten the cells.
    pub const fn elastic(self) -> Self {
        Self { is_elastic: true, ..self }
    }

    /// Aligns the column right.
    pub const fn right(self) -> Self {
        Self { is_right: true, ..self }
    }

    /// The text of this column's cell in a row.
    pub fn show(&self, row: &Value, style: &Style) -> String {
        match self.cell {
            Cell::AsIs => human::text(row, self.key),
            Cell::Bytes => human::bytes_or_nothing(row, self.key, style),
            Cell::Time => human::when_of(row, self.key, style),
            Cell::Duration => human::length(human::number(row, self.key)),
            Cell::Custom(show) => show(row, style),
        }
    }
}
