//! The field that takes a folder, and suggests some.

use maud::{Html, html};
use vs_core::error::Failure;
use vsd_base::call::Call;

use crate::state::Gateway;

const SUGGESTED_FOLDERS_MAX: usize = 200;

/// A field for a path, which suggests the folders that were added to last.
pub(crate) async fn folder_field(
    gateway: &Gateway,
    call: &Call,
    name: &str,
    value: &str,
) -> Result<Html, Failure> {
    let known = gateway.library().suggested_folders(&call.caller, SUGGESTED_FOLDERS_MAX).await?;
    Ok(html! {
        label {
            "Folder"
            input name=(name) value=(value) list="folders" autocomplete="off"
                placeholder="Optional, e.g. Holidays/2024";
        }
        datalist #folders { @for folder in known { option value=(folder) {} } }
    })
}
