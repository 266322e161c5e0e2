//! `vsplay` on real nodes. Its tests with a fake server are in `vsplay/tests`.

mod real_nodes;
