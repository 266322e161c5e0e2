//! Which layout comes next, weights by disk usage, and what a change would move.

pub mod moves;
pub mod next_layout;
pub mod weights;

pub use next_layout::bytes_by_scheme_width;
pub use weights::IdleTracker;
