//! The rules of the library, on one node in a temporary folder.

mod ages;
mod albums;
mod audience;
mod changes;
mod collections;
mod editors;
mod folder_access;
mod folders;
mod household;
mod limits;
mod lists;
mod names;
mod playlists;
mod related;
mod support;
mod timeline;
mod titles;
mod tracks;
mod watching;
