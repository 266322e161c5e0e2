//! The pages that change and share videos.

mod audience;
pub(super) mod edit;
pub(super) mod folder;
pub(super) mod selection;
pub(super) mod share;
mod view_chart;
