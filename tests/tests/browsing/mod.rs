//! Folders, series and what was watched, on every surface that shows them.

mod collections;
mod equal_files;
mod family;
mod file_managers;
mod folder_access;
mod folders;
mod gnome;
mod guesses;
pub(crate) mod household;
mod phones;
mod playlists;
mod surfaces;
mod terminal;
mod watch_folder;
mod watching;
mod webdav;
mod who_sees;
