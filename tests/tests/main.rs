//! The black-box tests, with a module for each subject. They are one program, since every further
//! one takes seconds to link after each change.

mod apps;
mod browsing;
mod cards;
mod compatibility;
mod consensus;
mod disks;
mod events;
mod extract;
mod footage;
mod formats;
mod gateway;
mod journal;
mod labs;
mod library;
mod life;
mod live;
mod media;
mod moves;
mod operations;
mod playback;
mod recovery;
mod redundancy;
mod repository;
mod s3;
mod search;
mod security;
mod space;
mod storage;
mod terminal;
mod tracks;
