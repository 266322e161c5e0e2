//! What answers tell caches.

use axum::http::header::{CACHE_CONTROL, HeaderName};

/// The header that keeps a response with a secret, such as a token or a stream key, out of all caches.
pub(crate) const NOT_STORED: [(HeaderName, &str); 1] = [(CACHE_CONTROL, "no-store")];
