//! Data and programs of earlier builds work with this one.

mod buckets;
mod live;
mod mixed_builds;
mod stored_data;
