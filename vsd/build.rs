//! Lets `vsd` find a shared RocksDB library that is not in a system folder, such as the one that
//! `.dev/env.sh` fetches.

use std::env;

fn main() {
    println!("cargo::rerun-if-env-changed=ROCKSDB_LIB_DIR");
    println!("cargo::rerun-if-env-changed=ROCKSDB_STATIC");

    let is_shared = env::var_os("ROCKSDB_STATIC").is_none();
    if is_shared && let Ok(folder) = env::var("ROCKSDB_LIB_DIR") {
        println!("cargo::rustc-link-arg=-Wl,-rpath,{folder}");

        if env::var("PROFILE").is_ok_and(|profile| profile == "release") {
            println!(
                "cargo::warning=this vsd needs {folder} when it runs; `make release` builds one \
                 that does not"
            );
        }
    }
}
