//! Whatever a feature stores is in the backup too: `internals/formats.md` says of every table where a backup
//! has it, or why it need not.

use std::collections::BTreeMap;

use vs_tests::repo;

const TABLES: &str = "vsd/core/state/src/meta/table/";
/// What the last column may begin with, besides a file of the backup.
const DERIVED: &str = "derived";
const NOT_SAVED: &str = "not saved";

/// The tag of every table, as two hexadecimal digits, with the file that defines it.
fn defined_tables() -> BTreeMap<String, String> {
    let mut tables = BTreeMap::new();
    for file in
        repo::files().into_iter().filter(|file| file.starts_with("vsd/") && file.ends_with(".rs"))
    {
        let source = repo::without_tests(&repo::text(&file).unwrap_or_default());
        for rest in source.split("const TAG: u8 = 0x").skip(1) {
            tables.insert(rest[..2].to_owned(), file.clone());
        }
    }
    tables
}

#[test]
fn every_table_is_backed_up_or_listed_as_derived() {
    let formats = repo::text("man/guide/internals/formats.md").expect("the page exists");
    let backup_files = formats
        .split("\n## Backups")
        .nth(1)
        .and_then(|rest| rest.split("\n## ").next())
        .expect("a section");
    let keys = formats.split("| key | id | value | in a ").nth(1).expect("the table of keys");
    let tables = defined_tables();
    assert!(tables.values().filter(|file| file.starts_with(TABLES)).count() > 30, "{tables:?}");

    for (tag, file) in tables {
        let row =
            keys.lines().find(|line| line.starts_with(&format!("| `{tag}` |"))).unwrap_or_default();
        let place = row.split('|').nth(4).unwrap_or_default().trim();
        let is_saved = place.starts_with('`') && backup_files.contains(&format!("| {place} |"));
        assert!(
            is_saved || place.starts_with(DERIVED) || place == NOT_SAVED,
            "table {tag} of {file} is in no backup: save and restore it in `vsctl backup`, and \
             name its file in the table of keys in internals/formats.md; or write `{DERIVED}` there, and of \
             what, or `{NOT_SAVED}`"
        );
    }
}
