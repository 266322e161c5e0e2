//! The HTTP gateway without a browser. The tests with one are in `tests/browser`.

mod admin;
mod clients;
mod head_start;
mod http;
mod requests;
mod thumbnails;
