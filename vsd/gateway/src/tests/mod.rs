//! Tests that send requests to the gateway's router, within the test's own process.

mod forms;
mod temp_gateway;
