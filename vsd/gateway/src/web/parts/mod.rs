//! What several pages are made of.

pub(super) mod assets;
pub(super) mod cards;
pub(crate) mod chat;
pub(crate) mod errors;
pub(crate) mod folder_field;
pub(super) mod forms;
pub(super) mod frame;
pub(super) mod keep_buttons;
pub(super) mod other_folders;
pub(crate) mod related;
pub(super) mod seen_by;
pub(super) mod selection_bar;
pub(super) mod share_link;
pub(super) mod shown;
pub(super) mod titles;
pub(crate) mod urls;
pub(super) mod words;
