//! A summary of the library in memory, so that a search or a status decodes no records. It is not
//! replicated.

mod copies;
mod copy_index;
mod episode_query;
mod limit_index;
pub mod listings;
mod ranked_search;
mod searchable;
mod series;
mod store;
pub mod tiers;
mod typed_search;
mod video;

pub use crate::catalog::listings::SeriesSummary;
pub use series::Neighbours;
pub use store::{AssetSummary, AssetUsage, Catalog};
pub use video::VideoSummary;
