//! The HTTP gateway without a browser. The tests with one are in `tests/browser`.

mod http;
