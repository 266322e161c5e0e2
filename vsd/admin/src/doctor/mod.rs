//! The checks of `vsctl doctor`, and the probes and metrics that report the same health.

mod apps_check;
mod backup_checks;
pub(crate) mod check;
pub mod cluster_checks;
pub(crate) mod disk_checks;
pub mod failed_checks;
pub mod health;
pub(crate) mod journal_checks;
mod killed_check;
pub(crate) mod node_checks;
pub mod probes;
pub(crate) mod read_check;
pub mod safety;
mod search_checks;
mod secret_files;
mod sign_on_check;
mod sink_check;
mod smart;
