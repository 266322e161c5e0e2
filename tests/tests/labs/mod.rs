//! The commands that try and measure a cluster: `vsctl lab` and `vsctl bench`.

mod bench;
mod lab;
