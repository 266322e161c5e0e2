//! Starting, watching, deploying and backing up a library.

mod backup;
mod demo;
mod deployment;
mod first_start;
mod monitoring;
mod serve;
