//! More tests of the same binary, by subject.

mod controls;
mod nodes;
mod picture;
mod quality;
mod random_faults;
mod subtitles;
