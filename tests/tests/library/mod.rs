//! Videos in a library of one node: uploaded, named, found, played, downloaded and removed.

mod batches;
mod clips;
mod downloads;
mod errors;
mod everyday_use;
mod home_videos;
mod import;
mod known_files;
mod machine_faults;
mod names;
mod original_cuts;
mod video;
