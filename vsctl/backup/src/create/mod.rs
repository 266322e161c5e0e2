//! One run that updates a backup.

pub mod copier;
pub mod guards;
pub mod heal;
pub mod media_centre;
pub mod prune;
pub mod run;
pub mod salvage;
