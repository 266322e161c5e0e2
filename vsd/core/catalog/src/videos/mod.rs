//! A summary of the library in memory, so that a search or a status decodes no records. It is not
//! replicated.

pub mod ages;
mod cached;
mod clip_groups;
mod copies;
mod copy_index;
pub mod disk_usage;
mod episode_query;
mod equal_files;
mod films;
mod folders;
mod footage_search;
mod fuzzy_search;
pub mod kept_index;
mod limit_index;
pub mod listings;
mod loose_files;
mod order;
mod pager;
mod ranked_search;
pub mod related;
mod searchable;
pub mod selection;
mod series;
mod shelves;
mod store;
mod tally;
pub mod tiers;
mod title_filter;
mod title_index;
mod typed_search;
mod video;

pub use order::{Direction, Order};
pub use pager::{ClipGroup, Entry, FolderSummary, GroupKind, SeriesSummary, ShelfPage};
pub use ranked_search::SeriesMatches;
pub use series::{Neighbours, SeasonSummary};
pub use shelves::Shelf;
pub use store::{AssetSummary, AssetUsage, Catalog, PackSummary};
pub use tally::VideoTally;
pub use title_filter::{TitleChoices, TitleFilter};
pub use video::VideoSummary;
