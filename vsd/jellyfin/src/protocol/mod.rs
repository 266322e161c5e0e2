//! How Jellyfin's API writes paths, parameters, ids and values. Nothing here reads the library.

pub(crate) mod client;
pub(crate) mod ids;
pub(crate) mod item_paths;
pub(crate) mod params;
pub(crate) mod path;
#[cfg(test)]
mod tests;
pub(crate) mod values;
