//! Makes the tracks of an ordinary MP4 or MOV from its table of samples, without ffmpeg.
//!
//! | module | its job | runs in |
//! |---|---|---|
//! | [`index`] | parses the `moov` box into a [`SampleTable`](table::SampleTable) | a confined child (SEC-1) |
//! | [`timeline`] | applies the edit list of a track, and checks what the child has listed | the daemon |
//! | [`remuxer`] | says which bytes to read, and turns them into fragmented MP4 | the daemon |
//!
//! Invariant: the packets of a track and their times are those that ffmpeg would write. Whatever might
//! make them differ is [`Unusual`](unusual::Unusual), and ffmpeg gets the file.

pub mod index;
pub mod remuxer;
mod sample_entry;
pub mod table;
pub mod timeline;
pub mod unusual;
