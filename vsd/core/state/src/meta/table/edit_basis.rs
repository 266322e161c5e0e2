//! The records on which a node has decided that an edit is allowed.
//!
//! A node decides on its own state, which may be out of date, and `apply` refuses the edit unless
//! those records are still the same. That saves the linearizable read before an edit. `apply` could
//! check the permission itself, but the rules of access would then be a format that never changes.

use serde::{Deserialize, Serialize};
use vs_core::{
    hash::{Hash, Hasher},
    id::{AccountId, VideoId},
};

use super::{accounts::Accounts, folders::Folders, videos::Videos};
use crate::meta::{
    table_def::key,
    view::{Read, View},
};

/// What an edit of a video was decided on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EditBasis {
    /// The caller's account, unless the caller may change every video.
    pub account: Option<AccountId>,
    /// The hash of the stored records: the video, and with an account that one and the rules of
    /// the folders. Replicas store the same bytes (CON-2).
    pub records: Hash,
}

impl View<'_> {
    /// What this state has of the records that an edit by this account depends on.
    pub fn edit_basis(&self, video: VideoId, account: Option<AccountId>) -> Read<EditBasis> {
        let mut keys = vec![key::<Videos>(&video)];
        if let Some(account) = account {
            keys.extend([key::<Accounts>(&account), key::<Folders>(&())]);
        }

        let mut hasher = Hasher::default();
        for key in keys {
            let record = self.tables.get(&key)?.unwrap_or_default();
            hasher.update(&(record.len() as u64).to_le_bytes());
            hasher.update(&record);
        }
        Ok(EditBasis { account, records: hasher.finish() })
    }
}
