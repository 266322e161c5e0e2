//! The `vsplay` program against a fake cluster.

// The harness.
mod clips;
mod fake;
mod machine;
mod served;
mod terminal;

// The tests.
mod buffer;
mod dashboard;
mod external;
mod headless;
mod picture;
mod sound;
mod web;
