//! The `vsplay` program against a fake cluster.

// The harness.
mod clips;
mod fake;
mod machine;
mod served;
#[expect(unreachable_pub, reason = "the file is shared with the library of the black-box tests")]
#[path = "../../../tests/src/skip.rs"]
mod skip;
mod terminal;

// The tests.
mod buffer;
mod dashboard;
mod external;
mod headless;
mod picture;
mod sound;
mod web;
