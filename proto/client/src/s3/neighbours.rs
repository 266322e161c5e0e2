//! Keeps tiers and backups out of each other's prefixes. The bucket itself is asked, since they may
//! belong to libraries that know nothing of each other.

use futures::future::BoxFuture;
use vs_core::{
    bucket::{Place, StoreError},
    error::{ErrorCode, Failure},
    tier::MARKER_KEY,
};

use super::{
    backup_marker::{BACKUP_HEADER_KEY, BACKUP_MARKER_KEY},
    bucket::{Bucket, SHORT_RETRY_TIMEOUT, list_all},
};

/// A new prefix with more objects of other programs is refused, and not searched.
const FOREIGN_OBJECTS_MAX: usize = 10_000;
const MARKERS: [(&str, &str); 3] =
    [(MARKER_KEY, "tier"), (BACKUP_MARKER_KEY, "backup"), (BACKUP_HEADER_KEY, "backup")];

impl Bucket {
    /// # Errors
    /// When a tier or a backup is at this place, below it or above it.
    #[inline(never)]
    pub fn check_unused(&self) -> BoxFuture<'_, Result<(), Failure>> {
        Box::pin(async move {
            let place = &self.spec.place;
            let below = list_all(self, "", FOREIGN_OBJECTS_MAX, SHORT_RETRY_TIMEOUT).await?;
            for (marker, kind) in MARKERS {
                if let Some(way) = below.iter().find_map(|object| object.key.strip_suffix(marker)) {
                    let other = Place { prefix: format!("{}{way}", place.prefix), ..place.clone() };
                    return Err(taken(format!("{place} overlaps the {kind} in {other}")));
                }
            }
            if below.len() > FOREIGN_OBJECTS_MAX {
                return Err(taken(format!("{place} has more than {FOREIGN_OBJECTS_MAX} objects")));
            }

            let mut above = self.clone();
            while let Some(parent) = above.spec.place.parent() {
                above.spec.place = parent;
                for (marker, kind) in MARKERS {
                    match above.find(marker).await {
                        Ok(Some(_)) => {
                            return Err(taken(format!(
                                "{place} overlaps the {kind} in {}",
                                above.spec.place
                            )));
                        }
                        // The keys may be limited to the prefix.
                        Ok(None) | Err(StoreError::Lasting(_)) => {}
                        Err(error) => return Err(error.into()),
                    }
                }
            }
            Ok(())
        })
    }
}

fn taken(what: String) -> Failure {
    Failure::new(ErrorCode::Conflict, what)
        .hint("use a separate prefix for each tier and each backup")
}
