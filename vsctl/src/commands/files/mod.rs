//! What the commands for videos do for uploaded files: `ls --files`, and `rm`, `restore` and `purge` with a path.

pub(crate) mod change;
pub(crate) mod find;
pub(crate) mod left_out;
pub(crate) mod list;
