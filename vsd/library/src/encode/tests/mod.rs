//! The choice of an encoder, its metrics, and whisper.cpp. Scripts play devices and programs.

mod encoders;
mod script;
mod speech;
