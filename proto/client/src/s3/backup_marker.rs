//! The file that says whether a backup is encrypted. It is the first that is written.

use futures::future::BoxFuture;
use serde::{Deserialize, Serialize, de::IgnoredAny};
use vs_core::{
    bucket::{StoreError, put_checked},
    error::{ErrorCode, Failure},
};

use super::bucket::{Bucket, SHORT_RETRY_TIMEOUT, retry};

pub const BACKUP_MARKER_KEY: &str = "v-stack-backup.json";
pub const BACKUP_HEADER_KEY: &str = "v-stack/backup.json";
const FORMAT: u32 = 1;

#[derive(Debug, Serialize, Deserialize)]
pub struct BackupMarker {
    format: u32,
    key_id: Option<String>,
}

impl BackupMarker {
    /// `key_id` is `None` for a backup that is not encrypted.
    #[must_use]
    pub fn new(key_id: Option<String>) -> Self {
        Self { format: FORMAT, key_id }
    }

    /// # Errors
    /// When the marker of the backup at `place` is damaged.
    pub fn parse(text: &[u8], place: &str) -> Result<Self, Failure> {
        serde_json::from_slice(text).map_err(|error| {
            Failure::new(ErrorCode::Integrity, format!("{place}/{BACKUP_MARKER_KEY} is damaged"))
                .because(error)
                .hint("delete it: a restore does not need it, and `backup create` writes it again")
        })
    }

    #[must_use]
    pub fn text(&self) -> String {
        format!("{}\n", serde_json::json!(self))
    }

    /// # Errors
    /// Unless this is the backup's key, or both are absent.
    pub fn check_key(&self, given_id: Option<&str>) -> Result<(), Failure> {
        let refuse =
            |what: String, hint: &str| Err(Failure::new(ErrorCode::Config, what).hint(hint));
        match (self.key_id.as_deref(), given_id) {
            _ if self.format > FORMAT => {
                Err(Failure::new(ErrorCode::NotSupported, "the backup was made by a newer vsctl")
                    .hint("vsctl version"))
            }
            (Some(id), None) => refuse(
                format!("the backup is encrypted with key {id}"),
                "specify the key with `--key-file FILE`",
            ),
            (Some(id), Some(given)) if id != given => refuse(
                format!("the backup is encrypted with key {id}, not with {given}"),
                "use the key file that the backup was created with",
            ),
            (None, Some(_)) => refuse(
                "the backup is not encrypted".to_owned(),
                "omit the key, or use a different place",
            ),
            _ => Ok(()),
        }
    }
}

#[allow(clippy::missing_errors_doc, reason = "each fails when its requests do")]
impl Bucket {
    /// `None` if there is no marker. A plain backup that was copied here from a folder needs none.
    #[inline(never)]
    pub fn backup_marker(&self) -> BoxFuture<'_, Result<Option<BackupMarker>, Failure>> {
        Box::pin(async move {
            match self.get_agreed(BACKUP_MARKER_KEY, None, SHORT_RETRY_TIMEOUT).await {
                Ok(text) => BackupMarker::parse(&text, &self.spec.place.to_string()).map(Some),
                Err(StoreError::Missing) => {
                    let header = self.find(BACKUP_HEADER_KEY).await?;
                    let is_plain = header
                        .is_some_and(|text| serde_json::from_slice::<IgnoredAny>(&text).is_ok());
                    Ok(is_plain.then_some(BackupMarker::new(None)))
                }
                Err(error) => Err(error.into()),
            }
        })
    }

    pub async fn put_backup_marker(&self, key_id: Option<String>) -> Result<(), StoreError> {
        let text = BackupMarker::new(key_id).text();
        retry(SHORT_RETRY_TIMEOUT, || put_checked(self, BACKUP_MARKER_KEY, text.clone().into()))
            .await
    }
}
