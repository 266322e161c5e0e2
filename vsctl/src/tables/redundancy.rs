//! The redundancy of videos, and what each scheme costs.

use serde_json::Value;
use vs_core::text::counted;
use vs_json::{efficiency::EfficiencyRow, video::RedundancyRow};
use vsctl_terminal::output::{
    human::{self, text},
    schema::{Column, Schema, keys},
    style::Style,
};

use super::{scheme::scheme_text, video::show_id};

pub(crate) static REDUNDANCIES: Schema = Schema {
    id: "id",
    keys: keys::<RedundancyRow>,
    columns: &[
        Column::custom("id", "ID", show_id),
        Column::text("title", "TITLE").essential().elastic(),
        Column::custom("scheme", "SCHEME", |video, _| scheme_text(video)),
        Column::custom("wanted", "TARGET", show_target),
        Column::text("chosen", "REQUESTED").wide(),
        Column::number("views", "VIEWS").wide(),
        Column::duration("age_ms", "AGE").wide(),
        Column::bytes("logical_bytes", "SIZE").minor(),
        Column::bytes("physical_bytes", "STORED").minor(),
        Column::bytes("wanted_bytes", "TARGET SIZE").wide(),
        Column::number("stand_ins", "HANDOFFS").wide(),
        Column::number("owed", "MISSING").wide(),
        Column::custom("why", "WHY", show_reason).elastic(),
    ],
};

/// The target scheme, if it differs from the current one.
fn show_target(video: &Value, _: &Style) -> String {
    match video["pending"].as_str() {
        Some(_) => format!("{} (being written)", text(video, "pending")),
        None if video["wanted"] == video["scheme"] => human::NOTHING.to_owned(),
        None => text(video, "wanted"),
    }
}

/// What delays the target scheme, or else the reason for it.
fn show_reason(video: &Value, _: &Style) -> String {
    text(video, if video["note"].is_string() { "note" } else { "why" })
}

pub(crate) static EFFICIENCIES: Schema = Schema {
    id: "mode",
    keys: keys::<EfficiencyRow>,
    columns: &[
        Column::text("mode", "MODE"),
        Column::custom("overhead", "OVERHEAD", |scheme, _| times(scheme, "overhead")).right(),
        Column::bytes("chunk_bytes", "PER 2 MiB CHUNK").wide(),
        Column::number("nodes_needed", "NODES"),
        Column::number("losses_tolerated", "LOSSES"),
        Column::number("videos", "VIDEOS"),
        Column::bytes("logical_bytes", "SIZE").minor(),
        Column::bytes("physical_bytes", "STORED"),
        Column::custom("ratio", "MEASURED", |scheme, _| times(scheme, "ratio")).right().minor(),
        Column::custom("would_free_bytes", "WOULD FREE", show_freed).right(),
    ],
};

/// The schemes that an owner can choose from, for the plan of a change.
pub(crate) static SCHEME_CHOICES: Schema = Schema {
    id: "mode",
    keys: keys::<EfficiencyRow>,
    columns: &[
        Column::text("mode", "SCHEME"),
        Column::custom("overhead", "OVERHEAD", |scheme, _| times(scheme, "overhead")).right(),
        Column::number("nodes_needed", "NODES"),
        Column::custom("losses_tolerated", "SURVIVES", show_losses),
        Column::custom("would_free_bytes", "WOULD FREE", show_freed).right(),
    ],
};

fn show_losses(scheme: &Value, _: &Style) -> String {
    counted(scheme["losses_tolerated"].as_u64().unwrap_or(0), "lost node")
}

/// `1.2 GiB`, or `-1.2 GiB` for a scheme that needs more space.
fn show_freed(scheme: &Value, style: &Style) -> String {
    match scheme["would_free_bytes"].as_i64() {
        None | Some(0) => human::NOTHING.to_owned(),
        Some(bytes) => {
            let sign = if bytes < 0 { "-" } else { "" };
            format!("{sign}{}", human::bytes(style, bytes.unsigned_abs()))
        }
    }
}

/// `1.67x`.
fn times(row: &Value, key: &str) -> String {
    row[key].as_f64().map_or_else(|| human::NOTHING.to_owned(), |ratio| format!("{ratio:.2}x"))
}

#[cfg(test)]
mod tests {
    use vs_wire::v1;

    use vs_client::cli::OutputFormat;
    use vs_core::layout::Scheme;
    use vs_wire::scheme_to_wire;
    use vsctl_terminal::testing::{assert_keys, rendered, test_style};

    use super::*;

    const ERASURE: Scheme = Scheme::Erasure { data: 3, parity: 2 };

    #[test]
    fn shows_target_scheme_and_what_blocks_it() {
        let kept = v1::RedundancyInfo {
            video: "8f3c2a1e-5b7d-4c9a-9e21-0d4f6b8a7c35".to_owned(),
            title: "Big Buck Bunny".to_owned(),
            scheme: Some(scheme_to_wire(Scheme::Replicate(3))),
            wanted: Some(scheme_to_wire(Scheme::Replicate(3))),
            why: "younger than 24 h".to_owned(),
            logical_bytes: 1 << 20,
            physical_bytes: 3 << 20,
            ..v1::RedundancyInfo::default()
        };
        let deferred = v1::RedundancyInfo {
            wanted: Some(scheme_to_wire(ERASURE)),
            note: "erasure deferred: 5 nodes needed, 3 up".to_owned(),
            ..kept.clone()
        };
        let pending = v1::RedundancyInfo { pending: Some(scheme_to_wire(ERASURE)), ..kept.clone() };
        let rows = [kept, deferred, pending].map(|info| RedundancyRow::new(&info));
        let keys = "id title scheme wanted pending chosen why note views age_ms logical_bytes \
                    physical_bytes wanted_bytes stand_ins owed asset put_requests get_requests warnings";
        assert_keys(&REDUNDANCIES, &rows[0], keys);
        let expected = "\
ID        TITLE           SCHEME        TARGET                        SIZE   STORED  WHY
8f3c2a1e  Big Buck Bunny  replicate(3)  –                          1.0 MiB  3.0 MiB  younger than \
                        24 h
8f3c2a1e  Big Buck Bunny  replicate(3)  erasure(3+2)               1.0 MiB  3.0 MiB  erasure \
                        deferred: 5 nodes needed, 3 up
8f3c2a1e  Big Buck Bunny  replicate(3)  erasure(3+2) (being written)  1.0 MiB  3.0 MiB  younger \
                        than 24 h
";
        let shown = rendered(&test_style(OutputFormat::Table), &REDUNDANCIES, &rows);
        let squeezed = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(squeezed(&shown), squeezed(expected));
    }

    #[test]
    fn efficiency_shows_calculated_and_measured_cost() {
        let rows = [
            EfficiencyRow::new(Scheme::Replicate(3), 2, 100 << 20, 300 << 20, Some(0)),
            EfficiencyRow::new(ERASURE, 0, 0, 0, Some(130 << 20)),
        ];
        let keys = "mode overhead chunk_bytes losses_tolerated nodes_needed videos logical_bytes physical_bytes \
                    ratio would_free_bytes";
        assert_keys(&EFFICIENCIES, &rows[0], keys);
        let expected = "\
MODE          OVERHEAD  NODES  LOSSES  VIDEOS       SIZE     STORED  MEASURED  WOULD FREE
replicate(3)     3.00x      3       2       2  100.0 MiB  300.0 MiB     3.00x           –
erasure(3+2)     1.67x      5       2       0        0 B        0 B         –   130.0 MiB
";
        assert_eq!(rendered(&test_style(OutputFormat::Table), &EFFICIENCIES, &rows), expected);
    }
}
