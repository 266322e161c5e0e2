//! The tables of the index, and all SQL.
//!
//! A row of FTS5 is a whole video, not a cue. So even the most common word has a short list, and
//! words from the title and from the subtitles can be asked for together.

use rusqlite::{Connection, Error, OptionalExtension, Result, Row, params, types::FromSqlError};
use uuid::Uuid;
use vs_core::{codec, id::VideoId};
use vsd_core_catalog::search::{
    document::Document,
    query::{Clause, Field, NEAR_WORDS, Term},
};

use crate::engine::{Batch, Candidates, Checkpoint, IndexSize, pack, unpack};

/// Fewer matches than this are ordered by BM25. More are listed newest first, so many at a time:
/// scoring them all would take long, and would tell little of so common a word.
const WINDOW: usize = 500;
/// Several words are not scored, and each match is costly to find, so a first page looks for few.
const FIRST_WINDOW_OF_WORDS: usize = 48;

const SCHEMA: &str = "
    PRAGMA page_size = 8192;
    PRAGMA journal_mode = WAL;
    CREATE TABLE checkpoint (only INTEGER PRIMARY KEY, value BLOB NOT NULL);
    CREATE TABLE videos (no INTEGER PRIMARY KEY, id BLOB NOT NULL UNIQUE, is_complete INTEGER NOT NULL);
    CREATE INDEX incomplete ON videos (no) WHERE NOT is_complete;
    CREATE TABLE passages (no INTEGER PRIMARY KEY, packed BLOB NOT NULL);
";

/// A power cut may lose the last transactions, and their checkpoint with them.
pub(super) const CONNECTION_SETTINGS: &str = "
    PRAGMA synchronous = NORMAL;
    PRAGMA journal_size_limit = 1048576;
    PRAGMA wal_autocheckpoint = 128;
    PRAGMA secure_delete = FAST;
";

pub(super) fn create_tables(db: &Connection) -> Result<()> {
    db.execute_batch(SCHEMA)?;
    // The words come separated by spaces, and `ascii` leaves all other characters of them alone.
    for table in Field::ALL.map(Field::name) {
        db.execute_batch(&format!(
            "CREATE VIRTUAL TABLE {table} USING fts5(words, content='', contentless_delete=1, tokenize='ascii')"
        ))?;
    }
    Ok(())
}

pub(super) fn checkpoint(db: &Connection) -> Result<Option<Checkpoint>> {
    let stored = db
        .prepare_cached("SELECT value FROM checkpoint")?
        .query_row([], |row| row.get(0))
        .optional()?;
    Ok(stored.and_then(|bytes: Vec<u8>| codec::decode(&bytes).ok()))
}

pub(super) fn write(db: &Connection, batch: &Batch) -> Result<()> {
    let transaction = db.unchecked_transaction()?;
    for id in &batch.removed {
        if let Some(no) = number_of(db, *id)? {
            remove(db, no)?;
        }
    }

    // FTS5 writes a segment whenever a row number does not rise, so the rows are put in order.
    let mut numbered = Vec::new();
    for document in &batch.documents {
        numbered.push((number_of(db, document.id)?, document));
    }
    numbered.sort_by_key(|(no, _)| no.unwrap_or(i64::MAX));
    for (no, document) in numbered {
        if let Some(no) = no {
            remove(db, no)?;
        }
        insert(db, no, document)?;
    }

    if let Some(checkpoint) = &batch.checkpoint {
        db.prepare_cached("REPLACE INTO checkpoint VALUES (1, ?)")?
            .execute([codec::encode(checkpoint)])?;
    }
    transaction.commit()
}

/// FTS5 only marks a deleted row, and SQLite keeps the content of a free page.
pub(super) fn erase_removed(db: &Connection) -> Result<()> {
    for table in Field::ALL.map(Field::name) {
        db.execute_batch(&format!("INSERT INTO {table} ({table}) VALUES ('optimize')"))?;
    }
    db.execute_batch("VACUUM; PRAGMA wal_checkpoint(TRUNCATE)")
}

fn number_of(db: &Connection, id: VideoId) -> Result<Option<i64>> {
    db.prepare_cached("SELECT no FROM videos WHERE id = ?")?
        .query_row([id.as_bytes()], |row| row.get(0))
        .optional()
}

fn remove(db: &Connection, no: i64) -> Result<()> {
    for table in ["videos", "passages"].into_iter().chain(Field::ALL.map(Field::name)) {
        db.prepare_cached(&format!("DELETE FROM {table} WHERE rowid = ?"))?.execute([no])?;
    }
    Ok(())
}

/// A new video gets the highest number, and a known one keeps its own.
fn insert(db: &Connection, no: Option<i64>, document: &Document) -> Result<()> {
    let video = params![no, document.id.as_bytes(), document.is_complete];
    let no = db.prepare_cached("INSERT INTO videos VALUES (?, ?, ?)")?.insert(video)?;
    db.prepare_cached("INSERT INTO passages VALUES (?, ?)")?
        .execute(params![no, pack(&document.passages)])?;

    for field in Field::ALL.into_iter().filter(|field| !document.words(*field).is_empty()) {
        let statement = format!("INSERT INTO {} (rowid, words) VALUES (?, ?)", field.name());
        db.prepare_cached(&statement)?.execute(params![no, document.words(field)])?;
    }
    Ok(())
}

/// `before` is the number of the last video of the previous window.
pub(super) fn find(db: &Connection, clause: &Clause, before: Option<i64>) -> Result<Candidates> {
    // Of several words, the steps of the query have already told what fits best.
    let is_one_word = matches!(&clause.terms[..], [only] if !only.words.contains(' '));
    let window = if is_one_word || before.is_some() { WINDOW } else { FIRST_WINDOW_OF_WORDS };

    let table = clause.field.name();
    let expression = expression_of(clause);
    let select = |order: &str| -> Result<Vec<(VideoId, i64)>> {
        let mut statement = db.prepare_cached(&format!(
            "SELECT id, no FROM {table} CROSS JOIN videos ON no = {table}.rowid
             WHERE {table} MATCH ? AND {table}.rowid < ? ORDER BY {order} LIMIT {window}"
        ))?;
        let arguments = params![expression, before.unwrap_or(i64::MAX)];
        statement.query_map(arguments, |row| Ok((video_id(row)?, row.get(1)?)))?.collect()
    };

    let mut found = select(&format!("{table}.rowid DESC"))?;
    let next_cursor = found.get(window - 1).map(|(_, no)| no.to_string());
    let is_all = before.is_none() && next_cursor.is_none();
    if is_all && is_one_word && found.len() > 1 {
        found = select(&format!("bm25({table}), no DESC"))?;
    }
    Ok(Candidates { ids: found.into_iter().map(|(id, _)| id).collect(), next_cursor })
}

/// Each term is a quoted string, and has no quote itself.
fn expression_of(clause: &Clause) -> String {
    let quoted =
        |term: &Term| format!("\"{}\"{}", term.words, if term.is_prefix { "*" } else { "" });
    let terms = Vec::from_iter(clause.terms.iter().map(quoted)).join(" ");
    if clause.must_be_near {
        // FTS5 also counts the terms that stand between the first and the last.
        format!("NEAR({terms}, {})", NEAR_WORDS + clause.terms.len().saturating_sub(2))
    } else {
        terms
    }
}

pub(super) fn passages(db: &Connection, id: VideoId) -> Result<String> {
    let mut statement =
        db.prepare_cached("SELECT packed FROM videos JOIN passages USING (no) WHERE id = ?")?;
    let packed: Option<Vec<u8>> =
        statement.query_row([id.as_bytes()], |row| row.get(0)).optional()?;
    unpack(&packed.unwrap_or_default())
        .ok_or_else(|| Error::from(FromSqlError::Other("checksum mismatch".into())))
}

pub(super) fn incomplete(db: &Connection, count: usize) -> Result<Vec<VideoId>> {
    let statement =
        format!("SELECT id FROM videos WHERE NOT is_complete ORDER BY random() LIMIT {count}");
    db.prepare_cached(&statement)?.query_map([], video_id)?.collect()
}

pub(super) fn size(db: &Connection) -> Result<IndexSize> {
    let number = |sql: &str| db.query_row(sql, [], |row| row.get(0)).map(i64::unsigned_abs);
    Ok(IndexSize {
        videos: number("SELECT count(*) FROM videos")?,
        incomplete: number("SELECT count(*) FROM videos WHERE NOT is_complete")?,
        bytes: number("PRAGMA page_count")? * number("PRAGMA page_size")?,
    })
}

fn video_id(row: &Row<'_>) -> Result<VideoId> {
    row.get(0).map(Uuid::from_bytes).map(VideoId)
}
