//! What a person meets in a real terminal.

mod completion;
mod console;
mod failures;
mod guesses;
mod names;
mod width;
