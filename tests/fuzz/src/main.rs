//! The target of `cargo fuzz`. It feeds the parser that `VS_FUZZ_PARSER` names, so one build serves them all.

#![no_main]

use std::{env, sync::LazyLock};

use vs_fuzz::Parser;

static PARSER: LazyLock<Parser> = LazyLock::new(|| {
    let name = env::var("VS_FUZZ_PARSER").unwrap_or_default();
    Parser::named(&name).expect("VS_FUZZ_PARSER names a folder of the corpus")
});

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| PARSER.try_both_ways(bytes));
