//! Compiles the sources of `libmimalloc-sys` once more, without large pages.
//!
//! mimalloc would keep pages of 4 MiB, for each thread and size, for buffers of up to 512 KiB. HTTP
//! leaves many of them nearly empty, which costs an upload about 50 MiB. Only a C macro turns them
//! off. The crate has no feature for it, and `cargo install` ignores `CFLAGS` in `.cargo/config.toml`.

use std::{env, path::Path};

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let include = env::var("DEP_MIMALLOC_INCLUDE_DIR").expect("libmimalloc-sys names its headers");
    let sources = Path::new(&include).with_file_name("src");

    let mut build = cc::Build::new();
    build.file(sources.join("static.c")).include(&include).include(&sources);
    build.define("MI_ENABLE_LARGE_PAGES", "0");

    // These are the crate's own flags for a release, with its feature `no_thp`.
    build.define("MI_NO_THP", "1").define("MI_DEBUG", "0");
    build.define("MI_BUILD_RELEASE", None).define("NDEBUG", None);
    build.opt_level(3).warnings(false).flag("-ftls-model=initial-exec");

    // The linker reads this archive first and takes all of it, so it needs nothing from the crate's.
    // If it took both, it would fail with duplicate symbols.
    build.link_lib_modifier("+whole-archive").compile("mimalloc_without_large_pages");
}
