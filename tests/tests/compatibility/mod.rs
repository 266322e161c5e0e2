//! Data and programs of earlier builds work with this one.

mod mixed_builds;
mod stored_data;
