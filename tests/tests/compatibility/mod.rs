//! The data of earlier builds opens with this one, and the previous release can be upgraded to it.

mod backups;
mod buckets;
mod drafts;
mod journal;
mod live;
mod mixed_builds;
mod recovery;
mod stored_data;
mod upgrade;
mod version_24;
