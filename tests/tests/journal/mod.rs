//! A library with one voter outlives its metadata: the journal, rollbacks, and a second machine.

mod damage;
mod from_disks;
mod given_up;
mod rollback;
mod two_machines;
