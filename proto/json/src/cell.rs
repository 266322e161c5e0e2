//! The value of one key of a row, as filters and sorting see it.

use std::collections::BTreeMap;

use super::values::Timestamp;

/// A value with its type. `None` is `null` in JSON, and is less than any value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cell<'a> {
    Number(Option<u64>),
    Text(Option<&'a str>),
    Time(Option<Timestamp>),
}

/// Fractions are compared as whole hundredths, so that `fps=23.98` finds 23.976.
#[expect(clippy::cast_possible_truncation, reason = "it saturates")]
pub(crate) fn to_hundredths(number: f64) -> u64 {
    (number * 100.0).round() as u64
}

/// A row, or a field of one, whose values can be looked up by key. [`keyed_row!`] implements it.
pub trait Keyed {
    /// The value of `key`, if this has it. `own_key` is the name of the field that holds this; a
    /// row that is flattened into another ignores it.
    fn cell(&self, own_key: &str, key: &str) -> Option<Cell<'_>>;

    /// The value of `key` in a whole row.
    fn get(&self, key: &str) -> Option<Cell<'_>> {
        self.cell("", key)
    }
}

macro_rules! keyed_values {
    ($($type:ty => |$value:pat_param| $cell:expr,)*) => {$(
        impl Keyed for $type {
            fn cell(&self, own_key: &str, key: &str) -> Option<Cell<'_>> {
                let $value = self;
                (own_key == key).then(|| $cell)
            }
        }
    )*};
}

keyed_values! {
    u64 => |number| Cell::Number(Some(*number)),
    u32 => |number| Cell::Number(Some(u64::from(*number))),
    Option<u64> => |number| Cell::Number(*number),
    Option<u32> => |number| Cell::Number(number.map(u64::from)),
    Option<f64> => |number| Cell::Number(number.map(to_hundredths)),
    bool => |is_set| Cell::Text(Some(if *is_set { "true" } else { "false" })),
    String => |text| Cell::Text(Some(text)),
    &'static str => |text| Cell::Text(Some(text)),
    Option<String> => |text| Cell::Text(text.as_deref()),
    Option<Timestamp> => |time| Cell::Time(*time),
    // Tags have a condition of their own.
    BTreeMap<String, String> => |_| Cell::Text(None),
}

/// Defines a row as [`row!`](crate::values::row) does, whose keys one can filter and sort by.
macro_rules! keyed_row {
    ($(#[$doc:meta])* $vis:vis struct $name:ident($($parameter:ident: $source:ty),*) {
        $($(#[$attribute:meta])* $key:ident: $type:ty = $value:expr,)*
    }) => {
        $crate::values::row! {
            $(#[$doc])*
            $vis struct $name($($parameter: $source),*) {
                $($(#[$attribute])* $key: $type = $value,)*
            }
        }

        impl $crate::cell::Keyed for $name {
            fn cell(&self, _: &str, key: &str) -> Option<$crate::cell::Cell<'_>> {
                None$(.or_else(|| self.$key.cell(stringify!($key), key)))*
            }
        }
    };
}
pub(crate) use keyed_row;
