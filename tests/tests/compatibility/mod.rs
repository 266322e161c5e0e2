//! Data and programs of earlier builds work with this one.

mod buckets;
mod clients;
mod drafts;
mod journal;
mod live;
mod mixed_builds;
mod recovery;
mod saved_node;
mod stored_data;
mod version_24;
