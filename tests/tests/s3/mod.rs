//! Tiers and backups against a real server of S3. `make s3` adds the ignored tests, and two more servers.

mod backups;
mod faults;
mod fire;
mod ownership;
mod policy;
mod support;
mod tiers;
mod unreadable;
mod versions;
