//! The pages that list, send and manage streams and channels.

pub(super) mod channel;
mod fields;
pub(super) mod list;
pub(super) mod studio;
