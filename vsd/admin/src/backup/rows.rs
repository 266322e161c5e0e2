//! The rows that a backup's client stores without reading them: sent names and receipts.
//!
//! Invariant: a restored library claims to have received a file only if it has the video, or if somebody had removed
//! that. A phone therefore sends again whatever the backup has missed.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_state::meta::{
    LibraryCommand, View,
    command::library::SentChange,
    table::{
        ViewerId,
        accounts::FIRST_ACCOUNT,
        receipts::{Receipt, Received},
        sent::{Sender, SentFile, SentName, SentRecord},
    },
};
use vsd_meta::Meta;

use super::watching::viewer_named;

#[derive(Debug, Serialize, Deserialize)]
struct SavedRow {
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
        })
    }
}

/// The table that a page is of, and the last key of the page before.
#[derive(Debug, Serialize, Deserialize)]
enum Cursor {
    SentNames(Option<(Hash, Hash)>),
    Receipts(Option<Hash>),
}

#[boxed]
pub(crate) async fn save(
    meta: &Meta,
    request: v1::SaveRowsRequest,
) -> Result<v1::SavedRows, Failure> {
    let cursor = match request.page_token.as_str() {
        "" => Cursor::SentNames(None),
        token => serde_json::from_str(token)
            .map_err(|_| Failure::new(ErrorCode::Invalid, "invalid page token"))?,
    };
    let state = meta.read().await?;
    let view = state.view();

    let mut rows_json = Vec::new();
    let mut next = None;
    match cursor {
        Cursor::SentNames(after) => {
            next = Some(Cursor::Receipts(None));
            for record in view.sent_records(after, PAGE_ITEMS_MAX)? {
                next = Some(Cursor::SentNames(Some(record.sender.key_of(&record.name.path))));

                // A restored name comes with a receipt, which would turn the file away.
                let is_empty = record.name.file.is_some_and(|file| file.is_empty());
                if is_empty || view.is_wanted_again(&record)? {
                    continue;
                }
                let SentRecord { sender, name } = record;
                rows_json.extend(to_json(
                    &view,
                    sender.owner,
                    Row::SentName { phone: sender.phone, name },
                )?);
            }
        }
        Cursor::Receipts(after) => {
            for receipt in view.receipts(after, PAGE_ITEMS_MAX)? {
                next = Some(Cursor::Receipts(Some(receipt.key())));
                rows_json.extend(to_json(&view, receipt.owner, Row::Receipt(receipt.item))?);
            }
        }
    }
    Ok(v1::SavedRows {
        rows_json,
        next_page_token: next.map(|next| serde_json::json!(next).to_string()).unwrap_or_default(),
    })
}

/// Returns `None` if the account was removed.
fn to_json(view: &View<'_>, owner: ViewerId, row: Row) -> Result<Option<String>, Failure> {
    let account = match view.account_of_viewer(owner)? {
        Some(account) => account.name,
        None if owner == ViewerId::FIRST => FIRST_ACCOUNT.to_owned(),
        None => return Ok(None),
    };
    let is_removed = row.is_gone(view)?;
    Ok(Some(serde_json::json!(SavedRow { account, is_removed, row }).to_string()))
}

#[boxed]
pub(crate) async fn restore(
    meta: &Meta,
    call: &Call,
    request: v1::SavedRows,
) -> Result<v1::RestoreRowsResponse, Failure> {
    let state = meta.read().await?;
    let view = state.view();
    let known: Vec<SavedRow> =
        request.rows_json.iter().flat_map(|json| serde_json::from_str(json)).collect();
    let unknown = (request.rows_json.len() - known.len()) as u64;

    let mut receipts = Vec::new();
    let mut names = BTreeMap::<_, Vec<_>>::new();
    for SavedRow { account, is_removed, row } in known {
        let Ok(owner) = viewer_named(&view, &account) else { continue };
        if !is_removed && row.is_gone(&view)? {
            continue;
        }
        match row {
            Row::SentName { phone, name } => {
                names.entry(Sender { owner, phone }).or_default().push(name)
            }
            Row::Receipt(item) => receipts.push(Receipt { owner, item }),
        }
    }

    call.audit("sent names and receipts");
    let sent = names.into_iter().map(|(sender, names)| LibraryCommand::Sent {
        sender,
        change: Box::new(SentChange::Restore { names }),
    });
    for command in sent.chain([LibraryCommand::ReceiptsAdd { receipts }]) {
        meta.change(&call.repeatable(), command, false).await?;
    }
    Ok(v1::RestoreRowsResponse { unknown })
}
