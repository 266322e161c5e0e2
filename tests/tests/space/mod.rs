//! A video takes its own size: its original is derived from its tracks (DUR-3).

mod derived;
mod shrink;
