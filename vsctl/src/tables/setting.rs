//! The table of the settings of the whole cluster.

use serde_json::Value;
use vs_core::unit::human_bytes;
use vs_json::settings::{BYTES_PER_SECOND, MILLISECONDS, SWITCH};
use vsctl_terminal::output::{
    human::{self, text},
    schema::{Column, Schema},
};

fn keys() -> Vec<String> {
    let keys = "name value_ms default_ms min_ms max_ms value default min max is_set about unit";
    keys.split(' ').map(str::to_owned).collect()
}

pub(crate) static SETTINGS: Schema = Schema {
    id: "name",
    keys,
    columns: &[
        Column::text("name", "SETTING"),
        Column::custom("value_ms", "VALUE", |setting, _| show(setting, "value"))
            .essential()
            .right(),
        Column::custom("default_ms", "DEFAULT", |setting, _| show(setting, "default"))
            .minor()
            .right(),
        Column::custom("min_ms", "MIN", |setting, _| show(setting, "min")).right().wide(),
        Column::custom("max_ms", "MAX", |setting, _| show(setting, "max")).right().wide(),
        Column::text("about", "ABOUT").elastic(),
    ],
};

fn show(setting: &Value, key: &str) -> String {
    let number = setting[format!("{key}_ms").as_str()].as_u64().or_else(|| setting[key].as_u64());
    number.map_or_else(
        || human::NOTHING.to_owned(),
        |number| quantity(number, &text(setting, "unit")),
    )
}

/// A number with its unit, as `settings set` accepts it.
pub(crate) fn quantity(number: u64, unit: &str) -> String {
    match unit {
        MILLISECONDS => format_duration(number),
        BYTES_PER_SECOND => format!("{}/s", human_bytes(number)),
        SWITCH => if number == 0 { "off" } else { "on" }.to_owned(),
        _ => match choices(unit).find(|(value, _)| *value == number) {
            Some((_, word)) => word.to_owned(),
            None => number.to_string(),
        },
    }
}

/// The values and words of a unit such as `a|b|c`. Other units have none.
pub(crate) fn choices(unit: &str) -> impl Iterator<Item = (u64, &str)> {
    let words = if unit.contains('|') { Vec::from_iter(unit.split('|')) } else { Vec::new() };
    (0..).zip(words)
}

/// A duration in the largest unit that gives a whole number.
fn format_duration(ms: u64) -> String {
    let units = [("d", 86_400_000), ("h", 3_600_000), ("min", 60_000), ("s", 1_000), ("ms", 1)];
    let (name, scale) =
        units.into_iter().find(|(_, scale)| ms.is_multiple_of(*scale)).unwrap_or(("ms", 1));
    format!("{}{name}", ms / scale)
}

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;
    use vs_json::settings::SettingRow;
    use vs_wire::v1;

    use super::*;
    use vsctl_terminal::testing::{rendered, test_style};

    #[test]
    fn values_are_shown_in_the_unit_they_are_set_in() {
        let with = |name: &str, value, unit: &str| {
            let (name, unit) = (name.to_owned(), unit.to_owned());
            SettingRow::new(&v1::Setting {
                name,
                value,
                default: value,
                unit,
                ..v1::Setting::default()
            })
        };
        let rows = [
            with("trash.keep", 7 * 86_400_000, "ms"),
            with("repair.rate", 64 << 20, "bytes_per_s"),
            with("policy.hot_views", 1_000, "count"),
        ];
        let expected = "\
SETTING              VALUE     DEFAULT  ABOUT
trash.keep              7d          7d  –
repair.rate     64.0 MiB/s  64.0 MiB/s  –
policy.hot_views      1000        1000  –
";
        let squeezed = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        let shown = rendered(&test_style(OutputFormat::Table), &SETTINGS, &rows);
        assert_eq!(squeezed(&shown), squeezed(expected));
        let keys = |row: &SettingRow| {
            serde_json::to_value(row)
                .unwrap()
                .as_object()
                .unwrap()
                .keys()
                .cloned()
                .collect::<Vec<_>>()
                .join(" ")
        };
        assert_eq!(keys(&rows[0]), "name value_ms default_ms min_ms max_ms is_set about unit");
        assert_eq!(keys(&rows[1]), "name value default min max is_set about unit");
    }
}
