//! How a library is organised: its folders, what the names of files say, and what counts as
//! watched.

pub mod about;
pub mod age;
pub mod artwork;
pub mod camera_names;
pub mod dates;
pub mod field;
pub mod file_names;
pub mod files;
pub mod folder;
pub mod kept;
pub mod marks;
pub mod name_pattern;
pub mod naming;
pub mod patch;
pub mod watching;

/// The tag of the few seconds of video that belong to a Live Photo. Lists of new videos leave those out.
pub const LIVE_PHOTO_TAG: &str = "live-photo";
/// The tags for the site from which a video was downloaded, and for its id there.
pub const SOURCE_TAG: &str = "source";
pub const SOURCE_ID_TAG: &str = "source-id";
/// The tag for the id of its channel there, which stays when the channel gets another name.
pub const CHANNEL_ID_TAG: &str = "channel-id";

/// Whether yt-dlp has taken a video from a page, a feed or a file of a site that it does not know.
#[must_use]
pub fn is_plain_site(site: &str) -> bool {
    matches!(site, "generic" | "html5mediaembed")
}
