//! One node and its disks: crashes, damage, lack of space, maintenance and garbage collection.

mod crash;
mod disks;
mod fast_and_slow;
mod fsck;
mod gc;
mod idle;
mod local_storage;
mod maintenance;
mod memory;
