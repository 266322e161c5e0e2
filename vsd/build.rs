//! Lets `vsd` find a shared RocksDB library that is not in a system folder, such as the one that
//! `.dev/env.sh` fetches. Every crate above `vsd-meta` has this script too, for its tests.

use std::env;

fn main() {
    println!("cargo::rerun-if-env-changed=ROCKSDB_LIB_DIR");
    println!("cargo::rerun-if-env-changed=ROCKSDB_STATIC");

    let is_shared = env::var_os("ROCKSDB_STATIC").is_none();
    if is_shared && let Ok(folder) = env::var("ROCKSDB_LIB_DIR") {
        println!("cargo::rustc-link-arg=-Wl,-rpath,{folder}");

        let is_release = env::var("PROFILE").is_ok_and(|profile| profile == "release");
        if is_release && env!("CARGO_PKG_NAME") == "vsd" {
            println!(
                "cargo::warning=this vsd needs {folder} when it runs; `make release` builds one \
                 that does not"
            );
        }
    }
}
