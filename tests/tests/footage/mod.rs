//! Telling clips apart, finding their copies, and searching what they show.
//!
//! The rules for fingerprints, shots and words on the screen are tested without processes in `vsd/core/frames`.

mod clips;
mod copies;
mod details;
mod model;
mod player;
mod screen_text;
mod seen;
