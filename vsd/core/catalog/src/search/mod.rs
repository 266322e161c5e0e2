//! What a search means, whichever engine answers it: the query, the document of a video, and the
//! moments that match. Titles are matched in the [catalog](crate::videos).

pub mod document;
pub mod moments;
pub mod query;
pub mod typed_date;
pub(crate) mod typo;
