//! The size of one request.

use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};

pub(crate) fn check_file_count(files: usize) -> Result<(), Failure> {
    if files > PAGE_ITEMS_MAX as usize {
        let what = format!("the request exceeds the maximum of {PAGE_ITEMS_MAX} files");
        return Err(Failure::new(ErrorCode::Invalid, what));
    }
    Ok(())
}
