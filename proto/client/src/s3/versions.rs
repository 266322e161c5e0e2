//! Tells whether a bucket keeps what is deleted from it, as old versions of its objects.
//!
//! Such a bucket charges for purged videos for ever, and whoever has its keys can still read them.
//! Every bucket of Backblaze begins like that.

use futures::future::BoxFuture;
use object_store::ObjectStoreExt;
use roxmltree::{Document, Node};
use vs_core::bucket::StoreError;

use super::{
    bucket::{Bucket, SHORT_RETRY_TIMEOUT, retry},
    refusal::child_text,
    transport::unwrapped,
};

/// What is wrong with such a bucket. Its name goes before this.
pub const KEEPS_VERSIONS: &str =
    "keeps old versions, so deleted videos stay in it and still cost money";
pub const EXPIRE_VERSIONS: &str = "add a bucket lifecycle rule with \
    `NoncurrentVersionExpiration`; Backblaze calls it \"Keep only the last version of the file\"";

impl Bucket {
    /// Whether the bucket has versions, and no lifecycle rule that expires old ones under this
    /// prefix. `own_key` names an object there, which tells if the keys may not read the settings.
    ///
    /// # Errors
    /// When the store does not answer.
    #[inline(never)]
    pub fn keeps_versions<'a>(
        &'a self,
        own_key: &'a str,
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        Box::pin(async move {
            let has_versions = match self.setting("versioning").await? {
                Some(text) => is_versioning_on(&text),
                None => self.has_version(own_key).await?,
            };
            if !has_versions {
                return Ok(false);
            }

            let rules = self.setting("lifecycle").await?.unwrap_or_default();
            Ok(!expires_old_versions(&rules, &self.spec.place.prefix))
        })
    }

    /// `None` if the bucket does not have it, or the store does not tell these keys.
    async fn setting(&self, name: &str) -> Result<Option<String>, StoreError> {
        let target = format!("?{name}=");
        match retry(SHORT_RETRY_TIMEOUT, || self.get_xml(&target)).await {
            Ok(text) => Ok(Some(text)),
            Err(error @ StoreError::Transient(_)) => Err(error),
            Err(_) => Ok(None),
        }
    }

    async fn has_version(&self, key: &str) -> Result<bool, StoreError> {
        let path = self.path(key)?;
        match retry(SHORT_RETRY_TIMEOUT, || async { self.s3.get(&path).await.map_err(unwrapped) })
            .await
        {
            Ok(answer) => Ok(answer.meta.version.is_some_and(|version| version != "null")),
            Err(StoreError::Missing) => Ok(false),
            Err(error) => Err(error),
        }
    }
}

/// A bucket whose versioning is suspended still keeps the versions that it has.
fn is_versioning_on(text: &str) -> bool {
    let Ok(document) = Document::parse(text) else { return false };
    matches!(child_text(document.root_element(), "Status"), Some("Enabled" | "Suspended"))
}

fn expires_old_versions(rules: &str, prefix: &str) -> bool {
    let Ok(document) = Document::parse(rules) else { return false };
    let find = |rule: Node<'_, '_>, name: &str| {
        let found = rule.descendants().find(|node| node.tag_name().name() == name);
        found.map(|node| node.text().unwrap_or_default().to_owned())
    };

    // A rule that keeps a number of versions, or is only for some objects, leaves the others.
    let limits = ["NewerNoncurrentVersions", "Tag", "ObjectSizeGreaterThan", "ObjectSizeLessThan"];
    document.root_element().children().any(|rule| {
        child_text(rule, "Status") == Some("Enabled")
            && find(rule, "NoncurrentVersionExpiration").is_some()
            && prefix.starts_with(&find(rule, "Prefix").unwrap_or_default())
            && limits.iter().all(|limit| find(rule, limit).is_none())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_enabled_rule_for_all_of_the_prefix_expires_old_versions() {
        let expires = |status: &str, filter: &str, action: &str| {
            let rule =
                format!("<Rule><Status>{status}</Status><Filter>{filter}</Filter>{action}</Rule>");
            expires_old_versions(&format!("<Rules>{rule}</Rules>"), "films/tier/")
        };
        let old = "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>";

        assert!(expires("Enabled", "", old));
        assert!(expires("Enabled", "<Prefix>films/</Prefix>", old));
        assert!(!expires("Disabled", "", old));
        assert!(!expires("Enabled", "<Prefix>films/tier/objects/</Prefix>", old));
        assert!(!expires("Enabled", "<Tag><Key>a</Key></Tag>", old));
        assert!(!expires("Enabled", "", "<Expiration><Days>1</Days></Expiration>"));
        assert!(!expires_old_versions("", ""));
    }
}
