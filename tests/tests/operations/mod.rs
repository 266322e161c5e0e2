//! Starting, watching, deploying and backing up a library.

mod background;
mod backup;
mod backup_accounts;
mod caddy;
mod demo;
mod deployment;
mod ephemeral;
mod first_start;
mod hints;
mod monitoring;
mod nginx;
mod prometheus;
mod readme;
mod serve;
mod soak;
mod tasks;
mod traces;
