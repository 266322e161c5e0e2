//! Data and programs of earlier builds work with this one.

mod buckets;
mod mixed_builds;
mod stored_data;
