//! Nodes that are killed, frozen or cut off, and what must hold meanwhile and afterwards.

mod interruption;
mod kills;
mod leader;
mod storm;

pub use self::{
    interruption::{ALL_FAULTS, FAULTS, Fault, StoredVideos, Target},
    kills::survive_kills,
    leader::disturb,
    storm::survive_storm,
};
