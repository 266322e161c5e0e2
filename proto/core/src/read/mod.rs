//! Reads chunks from the nodes that hold them: one procedure for players, downloads and repair.

pub mod cache;
pub mod chunk_list;
pub mod gather;
mod group_read;
mod plan;
pub mod salvage;
#[cfg(test)]
mod tests;

pub use group_read::{GroupRead, MemberRequest, MemberResponse, ReadStep};
pub use plan::{ReadContext, ReadPlan};
