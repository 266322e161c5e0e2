//! What an operator watches and checks: logs, events, health, the checks of `vsctl doctor`,
//! upgrades, and backups.

pub(crate) mod backup;
mod backup_checks;
mod check;
pub(crate) mod cluster_checks;
mod disk_checks;
mod events;
pub(crate) mod health;
mod node_checks;
pub(crate) mod probes;
pub(crate) mod safety;
mod search_checks;
pub(crate) mod service;
mod sign_on_check;
mod sink_check;
pub(crate) mod upgrade;
