//! The pages that change, trim and share videos.

mod audience;
pub(crate) mod dates;
pub(super) mod duplicates;
pub(super) mod edit;
pub(super) mod edit_form;
pub(super) mod exposures;
pub(super) mod folder;
pub(super) mod kept_files;
pub(super) mod playlist;
pub(super) mod playlists;
pub(super) mod selection;
pub(super) mod share;
pub(super) mod stopped_links;
pub(super) mod trim;
mod view_chart;
