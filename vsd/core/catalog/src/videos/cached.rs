//! A value of the catalog that is computed when it is first needed.

use std::sync::OnceLock;

/// A lazily computed value. Its owner replaces it with the default when its inputs change.
#[derive(Debug)]
pub(super) struct Cached<T>(pub(super) OnceLock<T>);

impl<T> Default for Cached<T> {
    fn default() -> Self {
        Self(OnceLock::new())
    }
}

/// Two catalogs are equal whatever they have been asked so far.
impl<T> PartialEq for Cached<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Cached<T> {}
