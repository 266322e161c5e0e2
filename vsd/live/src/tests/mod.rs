//! The rules of streams and their messages, on one node without a daemon and without ffmpeg.

mod chat;
mod manage;
mod publishers;
mod studio;
