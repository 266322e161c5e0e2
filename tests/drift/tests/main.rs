//! The man pages, the completions and the guide agree with the programs, and so do backups with the metadata.

mod backup;
mod exit_codes;
mod generated;
mod guide;
mod hints;
