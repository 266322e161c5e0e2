//! Model test: compares the engine with a simple model, on a [`SimDisk`](super::disk::SimDisk) with
//! all its faults.
//!
//! The model knows for each chunk what was acknowledged, and what may explain its absence or
//! presence. Invariants:
//! - **DUR-1**: a chunk that was acknowledged or read once stays readable after any restart, power
//!   cut, full disk or compaction, unless its record was damaged.
//! - **INT-1**: no read returns wrong bytes, and a scrub finds all damage.
//! - **DSK-1**: after a failed fsync or on a read-only file system no change is acknowledged. A
//!   full disk is reported as full. Only damage is reported as damage, and it does not prevent
//!   opening the directory.
//! - **ENG-DEL**: a deleted chunk stays deleted until it is put again, unless its tombstone was
//!   damaged.
//! - **ENG-LIVE**: counts, live bytes and listings agree with each other, with the model, and with
//!   a new open.
//! - **ENG-SPACE**: on a full disk as many deletes succeed as the reserve has blocks. After
//!   deleting and compacting everything, two superblocks are left.
//! - **ENG-SEQ**: records with different content never share a sequence.
//! - Synced bytes are never overwritten, which the simulated disk checks.
//!
//! At the end of a case all faults are removed, and everything acknowledged must be readable and
//! survive a full compaction.

mod case;
mod checks;
mod damage;
pub mod run;
mod state;

pub use run::{ModelFailure, run};
pub use state::Coverage;

#[cfg(test)]
mod tests {
    use super::*;

    /// A few seconds. `cargo model` runs more.
    const CASES: u64 = 3_000;

    #[test]
    fn cases_are_reproducible_by_seed() {
        for seed in 0..20 {
            let [once, again] = [(); 2].map(|()| run(seed, false).map_err(|failure| failure.why));
            assert_eq!(once, again);
        }
    }

    #[test]
    fn engine_keeps_its_guarantees_in_random_cases() {
        for seed in 0..CASES {
            if let Err(failure) = run(seed, true) {
                panic!(
                    "{}\n{}\nrepeat it with: cargo model -- --seed {seed}",
                    failure.why, failure.steps
                );
            }
        }
    }
}
