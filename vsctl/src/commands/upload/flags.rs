//! The flags that all commands share which send a file.

use clap::{Args, builder::TypedValueParser};
use vs_client::sidecar::encoding::parse_encoding;
use vs_core::unit::parse_rate;
use vsctl_transfer::upload::options::{OnDuplicate, WaitUntil};

use crate::commands::choices::one_of;

/// How to send a file, and how long to wait.
#[derive(Args, Debug)]
pub(crate) struct TransferArgs {
    /// Limit the upload rate, as in 5MiB/s
    #[arg(long, value_name = "RATE", value_parser = parse_limit)]
    pub(crate) bwlimit: Option<u64>,
    /// Wait until: stored, ready or none
    #[arg(long, value_name = "UNTIL", value_parser = wait_parser(), default_value = "ready")]
    #[arg(hide_possible_values = true)]
    pub(crate) wait: WaitUntil,
    /// Subtitle character set [default: detected]
    #[arg(long, value_name = "NAME", value_parser = parse_encoding)]
    pub(crate) encoding: Option<&'static encoding_rs::Encoding>,
}

fn parse_limit(text: &str) -> Result<u64, String> {
    match parse_rate(text) {
        Ok(0) => Err("must be greater than zero".to_owned()),
        Ok(rate) => Ok(rate),
        Err(error) => Err(error.to_string()),
    }
}

fn wait_parser() -> impl TypedValueParser<Value = WaitUntil> {
    one_of(&[("stored", WaitUntil::Stored), ("ready", WaitUntil::Ready), ("none", WaitUntil::None)])
}

pub(super) fn on_duplicate_parser() -> impl TypedValueParser<Value = OnDuplicate> {
    one_of(&[("skip", OnDuplicate::Skip), ("new", OnDuplicate::New), ("error", OnDuplicate::Error)])
}
