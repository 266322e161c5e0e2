//! The [files of uploaded folders](vs_library::kept) as a service: keeping them, listing them, and proving them intact.
//!
//! Invariant: only those who may edit a video learn of its files, and only their uploader of the files of a folder.

mod add;
pub(crate) mod check;
mod copies;
mod lookup;
pub mod tree;

use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};

fn check_file_count(files: usize) -> Result<(), Failure> {
    if files > PAGE_ITEMS_MAX as usize {
        let what = format!("the request exceeds the maximum of {PAGE_ITEMS_MAX} files");
        return Err(Failure::new(ErrorCode::Invalid, what));
    }
    Ok(())
}
