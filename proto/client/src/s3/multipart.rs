//! Objects that are sent in several parts, and the uploads of them that were never finished. A store
//! charges for those, but does not list them among its objects.
#![allow(clippy::missing_errors_doc, reason = "each fails when its request does")]

use std::collections::BTreeMap;

use bytes::Bytes;
use object_store::multipart::{MultipartStore, PartId};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use roxmltree::{Document, Node};
use vs_core::bucket::StoreError;

use super::{
    bucket::Bucket,
    refusal::child_text,
    transport::{broken, unwrapped},
};

/// The most parts that S3 takes for one object.
pub const PARTS_MAX: u64 = 10_000;
/// The most that every store takes. Scaleway takes no more.
pub const PORTABLE_PARTS_MAX: u64 = 1_000;
/// What a signature wants encoded in a query, and in a path.
const IN_QUERY: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');
const IN_PATH: &AsciiSet = &IN_QUERY.remove(b'/');

#[derive(Clone, Debug)]
pub struct Upload {
    pub key: String,
    id: String,
}

#[derive(Clone, Debug)]
pub struct SentPart {
    pub bytes: usize,
    etag: String,
}

struct Page<T> {
    items: Vec<T>,
    is_last: bool,
}

impl Bucket {
    pub async fn begin_upload(&self, key: &str) -> Result<Upload, StoreError> {
        let id = self.s3.create_multipart(&self.path(key)?).await.map_err(unwrapped)?;
        Ok(Upload { key: key.to_owned(), id })
    }

    /// Parts are counted from 0.
    pub async fn put_part(
        &self,
        upload: &Upload,
        nth: usize,
        part: Bytes,
    ) -> Result<SentPart, StoreError> {
        let bytes = part.len();
        let sent = self.s3.put_part(&self.path(&upload.key)?, &upload.id, nth, part.into()).await;
        Ok(SentPart { bytes, etag: sent.map_err(unwrapped)?.content_id })
    }

    pub async fn finish_upload(
        &self,
        upload: &Upload,
        parts: &[SentPart],
    ) -> Result<(), StoreError> {
        let parts = parts.iter().map(|part| PartId { content_id: part.etag.clone() }).collect();
        self.s3
            .complete_multipart(&self.path(&upload.key)?, &upload.id, parts)
            .await
            .map(drop)
            .map_err(unwrapped)
    }

    pub async fn abort_upload(&self, upload: &Upload) -> Result<(), StoreError> {
        match self.s3.abort_multipart(&self.path(&upload.key)?, &upload.id).await.map_err(unwrapped)
        {
            Err(StoreError::Missing) => Ok(()),
            aborted => aborted,
        }
    }

    /// The first page of the uploads whose keys begin with `start`. MinIO lists them only for a whole
    /// key, and deletes old ones by itself.
    pub async fn unfinished_uploads(&self, start: &str) -> Result<Vec<Upload>, StoreError> {
        let prefix = &self.spec.place.prefix;
        let start = format!("{prefix}{start}");
        let target = format!("?prefix={}&uploads=", utf8_percent_encode(&start, IN_QUERY));
        let listed = self.list_elements(&target, "Upload", |upload| {
            let key = child_text(upload, "Key").filter(|key| key.starts_with(&start))?;
            Some(Upload {
                key: key.strip_prefix(prefix)?.to_owned(),
                id: child_text(upload, "UploadId")?.to_owned(),
            })
        });
        match listed.await {
            // `rclone serve s3` answers so until its first multipart upload.
            Err(StoreError::Missing) => Ok(Vec::new()),
            listed => listed.map(|page| page.items),
        }
    }

    /// The parts that have arrived, by their numbers from 0.
    pub async fn sent_parts(
        &self,
        upload: &Upload,
    ) -> Result<BTreeMap<usize, SentPart>, StoreError> {
        let path = utf8_percent_encode(self.path(&upload.key)?.as_ref(), IN_PATH).to_string();
        let id = utf8_percent_encode(&upload.id, IN_QUERY).to_string();
        let part_of = |part: Node<'_, '_>| {
            let number = |name| child_text(part, name)?.parse::<usize>().ok();
            let sent =
                SentPart { bytes: number("Size")?, etag: child_text(part, "ETag")?.to_owned() };
            Some((number("PartNumber")?.checked_sub(1)?, sent))
        };

        let mut parts = BTreeMap::new();
        loop {
            let known = parts.len();
            let after = parts.last_key_value().map_or(0, |(nth, _)| nth + 1);
            let target = format!("{path}?part-number-marker={after}&uploadId={id}");
            let page = self.list_elements(&target, "Part", part_of).await?;
            parts.extend(page.items);

            // MinIO crashes when it is asked for a page after the last.
            if page.is_last || parts.len() == known || parts.len() as u64 >= PARTS_MAX {
                return Ok(parts);
            }
        }
    }

    /// A listing that `object_store` has no call for.
    async fn list_elements<T>(
        &self,
        target: &str,
        name: &str,
        read: impl Fn(Node<'_, '_>) -> Option<T>,
    ) -> Result<Page<T>, StoreError> {
        let text = self.get_xml(target).await?;
        let document = Document::parse(&text).map_err(broken)?;
        let root = document.root_element();
        let elements = root.children().filter(|child| child.tag_name().name() == name);
        Ok(Page {
            items: elements.filter_map(read).collect(),
            is_last: child_text(root, "IsTruncated") != Some("true"),
        })
    }
}
