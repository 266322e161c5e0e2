//! Converts the files in which releases before command version 26 kept their tables. They have no stamps and no tombstones.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;
use serde_json::{Value, json};
use vs_core::{error::Failure, hash::Hash};
use vs_export::tables::{
    FOLDER_RULES, FolderViewers, PLAYLISTS, REMOVED_SOURCES, RemovedSource, SavedPlaylist,
};

use super::{
    contents::{Backup, read_checked},
    rows::{ACCOUNTS, CHANNELS, LINKS, Origin, Row, StoredTable, Table},
};

/// Each is in `NAME.json`, under the key `NAME`.
const FILES: [&str; 8] =
    ["access", "channels", "playlists", "sinks", "notifiers", "watching", "sources", "rows"];
/// The tables with earlier rows, by the name of their file in `history/`.
const HISTORIES: [(&str, &str); 3] =
    [("playlists", PLAYLISTS), ("channels", CHANNELS), ("folders", FOLDER_RULES)];

/// The content of `access.json`.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Access {
    cluster: String,
    saved_at_ms: u64,
    accounts: Vec<Value>,
    groups: Vec<Value>,
    folders: Vec<Value>,
    links: Vec<Value>,
    channel_links: Vec<Value>,
    playlist_links: Vec<Value>,
    /// The short ids of all tokens and links. The earliest releases have none, and may have left out other rows too.
    open_tokens: Option<Vec<String>>,
}

/// An entry of a file in `history/`.
#[derive(Debug, Deserialize)]
struct OldEntry {
    until_ms: u64,
    key: String,
    row: Option<Value>,
}

/// What a key of a table had in the runs before a time.
pub(super) type EarlierRow = (&'static str, u64, String, Option<Row>);

pub(super) fn has_accounts(backup: &Backup) -> bool {
    backup.has_own("access.json")
}

/// Returns the tables, and why files cannot be read.
pub(super) fn read(backup: &Backup) -> (BTreeMap<String, StoredTable>, Vec<Failure>) {
    let mut failures = Vec::new();
    let mut documents = BTreeMap::new();
    for file in FILES.into_iter().filter(|file| backup.has_own(&format!("{file}.json"))) {
        match read_checked::<Value>(backup, &backup.own_path(&format!("{file}.json")), file) {
            Ok(document) => drop(documents.insert(file, document)),
            Err(failure) => failures.push(failure),
        }
    }

    let access = documents.remove("access").and_then(|document| Access::deserialize(document).ok());
    let origin = Origin {
        cluster: access.as_ref().map_or(&backup.header.cluster, |access| &access.cluster).clone(),
        incarnation: backup.header.owner.map_or(0, |owner| owner.number),
        checkpoint: String::new(),
        saved_at_ms: access.as_ref().map_or(0, |access| access.saved_at_ms),
    };
    let is_recent = access.as_ref().is_some_and(|access| access.open_tokens.is_some());

    let mut rows = access.map(rows_of_access).unwrap_or_default();
    for (file, document) in documents {
        rows.extend(rows_of(file, document));
    }

    let tables = rows.into_iter().map(|(name, rows)| {
        let is_whole = is_recent || name == ACCOUNTS;
        let table = Table { rows, tombstones: Vec::new() };
        (name.to_owned(), StoredTable { table, origin: origin.clone(), is_whole })
    });
    (tables.collect(), failures)
}

/// Returns the earlier rows of all tables that have any, the oldest of each table first.
pub(super) fn read_history(backup: &Backup) -> Result<Vec<EarlierRow>, Failure> {
    let mut earlier = Vec::new();
    for (file, table) in HISTORIES {
        let file = format!("history/{file}.json");
        if !backup.has_own(&file) {
            continue;
        }

        let entries: Vec<OldEntry> = read_checked(backup, &backup.own_path(&file), "history")?;
        for OldEntry { until_ms, key, row } in entries {
            let row = row.map(|value| named_row(table, value));
            earlier.push((table, until_ms, row.as_ref().map_or(key, |row| row.key.clone()), row));
        }
    }
    Ok(earlier)
}

/// Deletes all these files. Call it once their rows and their history are saved in today's files.
pub(super) async fn remove(backup: &Backup) -> Result<(), Failure> {
    let histories = HISTORIES.map(|(file, _)| format!("history/{file}.json"));
    for file in FILES.map(|file| format!("{file}.json")).into_iter().chain(histories) {
        if backup.has_own(&file) {
            backup.medium.remove(&backup.own_path(&file)).await?;
        }
    }
    Ok(())
}

fn text(value: &Value, key: &str) -> String {
    value[key].as_str().unwrap_or_default().to_owned()
}

fn items(value: Value) -> Vec<Value> {
    Vec::deserialize(value).unwrap_or_default()
}

fn keyed_by_name(value: Value) -> Row {
    Row { key: text(&value, "name"), value, ..Row::default() }
}

/// Converts a playlist, a channel or the rule of a folder, whose values are as they were.
fn named_row(table: &str, value: Value) -> Row {
    let (key, name) = match table {
        PLAYLISTS => (SavedPlaylist::deserialize(&value).ok().map(|it| it.key()), "name"),
        FOLDER_RULES => (FolderViewers::deserialize(&value).ok().map(|it| it.key()), "folder"),
        _ => (None, "name"),
    };
    Row {
        key: key.unwrap_or_else(|| text(&value, "id")),
        name: text(&value, name),
        value,
        ..Row::default()
    }
}

fn rows_of(file: &str, document: Value) -> Vec<(&'static str, Vec<Row>)> {
    let each =
        |document, row: &dyn Fn(Value) -> Row| items(document).into_iter().map(row).collect();
    match file {
        "channels" => vec![(CHANNELS, each(document, &|value| named_row(CHANNELS, value)))],
        "playlists" => vec![(PLAYLISTS, each(document, &|value| named_row(PLAYLISTS, value)))],
        "sinks" => vec![("sink", each(document, &keyed_by_name))],
        "notifiers" => vec![("notifier", each(document, &keyed_by_name))],
        "sources" => {
            let sources = Vec::<RemovedSource>::deserialize(document).unwrap_or_default();
            vec![(REMOVED_SOURCES, sources.iter().map(|it| Row::new(it.key(), it)).collect())]
        }
        "watching" => rows_of_watching(&document),
        // The remaining file is `rows.json`.
        _ => {
            let rows = items(document).into_iter().enumerate();
            let rows = rows.map(|(at, value)| Row { key: at.to_string(), value, ..Row::default() });
            let (receipts, names) = rows.partition(|row| row.value["row"].get("receipt").is_some());
            vec![("sent_name", names), ("receipt", receipts)]
        }
    }
}

fn rows_of_watching(document: &Value) -> Vec<(&'static str, Vec<Row>)> {
    let mut positions = Vec::new();
    let mut preferences = Vec::new();
    for (account, watching) in document.as_object().into_iter().flatten() {
        let mut preference = json!({ "account": account, "languages": watching["languages"] });
        if let Some(skips) = watching.get("skips") {
            preference["skips"] = skips.clone();
        }
        preferences.push(Row::new(account.clone(), &preference));

        for (video, position) in watching["positions"].as_object().into_iter().flatten() {
            let value = json!({
                "account": account, "video": video, "position_ms": position["position_ms"],
                "watched": position["watched"], "at_ms": position["at_ms"],
            });
            positions.push(Row {
                video: video.clone(),
                ..Row::new(format!("{account}:{video}"), &value)
            });
        }
    }
    vec![("position", positions), ("preference", preferences)]
}

fn rows_of_access(access: Access) -> Vec<(&'static str, Vec<Row>)> {
    let accounts =
        access.accounts.iter().map(|account| account_row(account, &access.groups)).collect();
    let links = access.links.iter().chain(&access.channel_links).chain(&access.playlist_links);
    let links: Vec<Row> = links.map(link_row).collect();

    let mut tokens = access.open_tokens.unwrap_or_default();
    let link_ids = links.iter().flat_map(|link| link.key.parse()).map(|hash: Hash| hash.short());
    let link_ids = BTreeSet::from_iter(link_ids);
    tokens.retain(|id| !link_ids.contains(id));

    vec![
        (ACCOUNTS, accounts),
        ("group", access.groups.into_iter().map(keyed_by_name).collect()),
        (FOLDER_RULES, access.folders.into_iter().map(|it| named_row(FOLDER_RULES, it)).collect()),
        ("token", tokens.into_iter().map(|id| Row::new(id, &json!({}))).collect()),
        (LINKS, links),
    ]
}

/// The old role also holds the limits, as in `viewer, rated up to 12 (limited)`.
fn account_row(old: &Value, groups: &[Value]) -> Row {
    let name = text(old, "name");
    let whole_role = text(old, "role");
    let limited_role = whole_role.strip_suffix(" (limited)");
    let role = limited_role.unwrap_or(&whole_role);
    let list = |key: &str| old.get(key).cloned().unwrap_or_else(|| json!([]));

    let rated = role.split_once(", rated up to ");
    let aged = rated.or_else(|| role.split_once(", age "));
    let is_member =
        |group: &&Value| group["members"].as_array().is_some_and(|all| all.contains(&old["name"]));
    let has_provider = !text(old, "issuer").is_empty();

    let value = json!({
        "name": name,
        "created_at_ms": old["created_at_ms"],
        "password_hash": old["password_hash"],
        "external_id": has_provider.then(|| json!({ "issuer": old["issuer"], "subject": old["subject"] })),
        "display_name": old["display_name"],
        "quota_bytes": old["quota_bytes"],
        "role": aged.map_or(role, |(role, _)| role),
        "only": limited_role.map(|_| list("only")),
        // An age that cannot be read must not lift the limit.
        "age_limit": aged.map(|(_, age)| age.parse::<u8>().unwrap_or(0)),
        "unrated_in": rated.map(|_| list("unrated_in")),
        "groups": Vec::from_iter(groups.iter().filter(is_member).map(|group| &group["name"])),
    });
    Row { is_removed: old["is_removed"] == true, ..Row::new(name, &value) }
}

fn link_row(old: &Value) -> Row {
    let targets =
        [("channel", "channel_link"), ("playlist", "playlist_link"), ("folder", "folder_link")];
    let (target, grant) = targets
        .into_iter()
        .find(|(key, _)| !text(old, key).is_empty())
        .unwrap_or(("video", "link"));

    let value = json!({
        "secret_sha256": old["secret_sha256"],
        "account": old["account"],
        "grant": { grant: { target: old[target], "may_download": old["may_download"] } },
        "label": old["label"],
        "created_at_ms": old["created_at_ms"],
        "expires_at_ms": old["expires_at_ms"],
        "frame_sites": old.get("frame_sites").cloned().unwrap_or_else(|| json!([])),
    });
    Row::new(text(old, "secret_sha256"), &value)
}
