//! The client against servers that the tests run in their own process.

mod gather;
mod reader;
mod session;
