//! Decides how an app gets a video: as the uploaded file or as HLS, and with which tracks.

pub(crate) mod choice;
pub(crate) mod file;
pub(crate) mod format;
pub(crate) mod profile;
pub(crate) mod source;
#[cfg(test)]
mod tests;
