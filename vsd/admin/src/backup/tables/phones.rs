//! What phones have sent, in a backup: the names of their files, and receipts.
//!
//! Invariant: a restored library claims to have received a file only if it has the video, or if somebody had removed
//! that. A phone therefore sends again whatever the backup has missed.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_wire::v1;
use vsd_core_state::meta::{
    LibraryCommand, View,
    command::library::SentChange,
    table::{
        ViewerId,
        receipts::{Receipt, Received},
        sent::{Sender, SentFile, SentName, SentRecord},
    },
};

use super::plan::{Planner, Table, after_videos, cursor_of, page_of, saved_row};
use crate::backup::names::name_of_viewer;

#[derive(Debug, Serialize, Deserialize)]
struct SavedItem {
    account: String,
    /// Whether somebody had removed its video or its playlist.
    is_removed: bool,
    row: Row,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Row {
    SentName { phone: String, name: SentName },
    Receipt(Received),
}

impl Row {
    /// Whether the video or the playlist that the row is about is missing, or in the trash.
    fn is_gone(&self, view: &View<'_>) -> Result<bool, Failure> {
        Ok(match self {
            Self::SentName { name: SentName { file: None, .. }, .. } => false,
            Self::SentName {
                name: SentName { file: Some(SentFile { video, .. }), .. }, ..
            }
            | Self::Receipt(Received::File { video, .. }) => {
                view.video(*video)?.is_none_or(|video| video.trashed.is_some())
            }
            Self::Receipt(
                Received::Album { playlist, .. } | Received::AlbumVideo { playlist, .. },
            ) => view.playlist(*playlist)?.is_none(),
            Self::Receipt(Received::Purged { .. }) => true,
        })
    }
}

pub(super) struct SentNames;

impl Table for SentNames {
    fn describe(&self) -> v1::BackupTable {
        after_videos("sent_name")
    }

    fn save(&self, view: &View<'_>, page_token: &str, _: u64) -> Result<v1::SavedRows, Failure> {
        let key_of = |record: &SentRecord| record.sender.key_of(&record.name.path);
        let page = view.sent_records(cursor_of(page_token)?, PAGE_ITEMS_MAX)?;
        let next = page.get(PAGE_ITEMS_MAX as usize - 1).map(key_of);

        let mut rows = Vec::new();
        for record in page {
            // A restored name comes with a receipt, which would turn the file away.
            let is_empty = record.name.file.is_some_and(|file| file.is_empty());
            if is_empty || view.is_wanted_again(&record)? {
                continue;
            }

            let (sender_hash, name_hash) = key_of(&record);
            let SentRecord { sender, name } = record;
            let row = Row::SentName { phone: sender.phone, name };
            rows.extend(to_row(view, format!("{sender_hash}:{name_hash}"), sender.owner, row)?);
        }
        Ok(page_of(rows, next))
    }

    fn restore(&self, planner: &mut Planner<'_>) -> Result<(), Failure> {
        restore_items(planner)
    }
}

pub(super) struct Receipts;

impl Table for Receipts {
    fn describe(&self) -> v1::BackupTable {
        after_videos("receipt")
    }

    fn save(&self, view: &View<'_>, page_token: &str, _: u64) -> Result<v1::SavedRows, Failure> {
        let page = view.receipts(cursor_of(page_token)?, PAGE_ITEMS_MAX)?;
        let next = page.get(PAGE_ITEMS_MAX as usize - 1).map(Receipt::key);

        let mut rows = Vec::new();
        for receipt in page {
            let key = receipt.key().to_string();
            rows.extend(to_row(view, key, receipt.owner, Row::Receipt(receipt.item))?);
        }
        Ok(page_of(rows, next))
    }

    fn restore(&self, planner: &mut Planner<'_>) -> Result<(), Failure> {
        restore_items(planner)
    }
}

/// Returns `None` if the account was removed.
fn to_row(
    view: &View<'_>,
    key: String,
    owner: ViewerId,
    row: Row,
) -> Result<Option<v1::SavedRow>, Failure> {
    let Some(account) = name_of_viewer(view, owner)? else { return Ok(None) };
    let is_removed = row.is_gone(view)?;
    Ok(Some(saved_row(key, &SavedItem { account, is_removed, row })))
}

fn restore_items(planner: &mut Planner<'_>) -> Result<(), Failure> {
    let mut receipts = Vec::new();
    let mut names = BTreeMap::<_, Vec<_>>::new();
    for SavedItem { account, is_removed, row } in planner.values()? {
        let Some(owner) = planner.ids.viewer(&planner.view, &account)? else { continue };
        if !is_removed && row.is_gone(&planner.view)? {
            continue;
        }
        match row {
            Row::SentName { phone, name } => {
                names.entry(Sender { owner, phone }).or_default().push(name)
            }
            Row::Receipt(item) => receipts.push(Receipt { owner, item }),
        }
    }

    for (sender, names) in names {
        let change = Box::new(SentChange::Restore { names });
        planner.fill("sent names", LibraryCommand::Sent { sender, change });
    }
    if !receipts.is_empty() {
        planner.fill("receipts", LibraryCommand::ReceiptsAdd { receipts });
    }
    Ok(())
}
