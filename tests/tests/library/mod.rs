//! Videos in a library of one node: uploaded, named, found, played, downloaded and removed.

mod batches;
mod clips;
mod errors;
mod everyday_use;
mod import;
mod names;
mod video;
