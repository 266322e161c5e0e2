//! [`Erased`]: a shared value whose fields the compiler does not see through its owner.
//!
//! To prove that a future is `Send`, the compiler visits every type that the future can reach. It
//! does so several times for each async function, and reuses nothing between functions. A handle to
//! Raft or to a cache reaches thousands of types, so each function that held one took about 50 ms
//! longer to compile. Behind a trait object, the proof is made once, where the value is wrapped.
//!
//! `unsafe impl Send` would save the same time, but the compiler would no longer check the claim.

use std::{borrow::Borrow, fmt, ops::Deref, sync::Arc};

/// Shares a `T` as `Arc<T>` does, and costs one indirect call for each access.
pub struct Erased<T>(Arc<dyn Borrow<T> + Send + Sync>);

impl<T: Send + Sync + 'static> Erased<T> {
    pub fn new(value: T) -> Self {
        Self(Arc::new(value))
    }
}

impl<T: Send + Sync + 'static> From<Arc<T>> for Erased<T> {
    fn from(shared: Arc<T>) -> Self {
        Self(shared)
    }
}

impl<T: Default + Send + Sync + 'static> Default for Erased<T> {
    fn default() -> Self {
        Self::new(T::default())
    }
}

impl<T> Deref for Erased<T> {
    type Target = T;

    fn deref(&self) -> &T {
        (*self.0).borrow()
    }
}

impl<T> Clone for Erased<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T: fmt::Debug> fmt::Debug for Erased<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        T::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clones_share_the_value_until_the_last_one_is_dropped() {
        let value = Arc::new(7);
        let first = Erased::new(Arc::clone(&value));
        let second = first.clone();
        assert!(std::ptr::eq(&*first, &*second));

        drop(first);
        assert_eq!(Arc::strong_count(&value), 2);
        drop(second);
        assert_eq!(Arc::strong_count(&value), 1);
    }
}
