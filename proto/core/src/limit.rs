//! Limits that several programs share. Others are next to the code they limit.

/// Largest chunk, in bytes. A chunk is the unit of placement, of verification and of retry.
pub const CHUNK_BYTES_MAX: usize = 2 << 20;
/// Longest recipe of a derived chunk, in bytes.
pub const RECIPE_BYTES_MAX: usize = 2 * CHUNK_BYTES_MAX;

/// Largest encoded manifest part, in bytes: a larger Raft entry could delay heartbeats.
pub const PART_BYTES_MAX: usize = 256 << 10;
/// A part ends with the segment that reaches this many chunks. A chunk takes some 75 bytes with its
/// segment, and as many for each misplaced replica.
pub const PART_CHUNKS_MAX: usize = 512;

/// Target length of a segment. Segments start at keyframes, so the real length varies.
pub const SEGMENT_SECONDS: u64 = 10;
/// A video stream without a keyframe for this long is transcoded.
pub const KEYFRAME_GAP_SECONDS_MAX: u64 = 30;
/// Longest fragment inside a segment, in milliseconds.
pub const FRAGMENT_MS_MAX: u64 = 2_000;
/// Most data chunks of one stripe, in any scheme.
pub const STRIPE_DATA_MAX: usize = 3;
/// Most parity chunks of one stripe, in any scheme.
pub const STRIPE_PARITY_MAX: usize = 2;
/// Most nodes a slot lists: the width of the widest scheme.
pub const SLOT_NODES_MAX: usize = STRIPE_DATA_MAX + STRIPE_PARITY_MAX;
/// Slots of a layout, fixed at bootstrap.
pub const SLOTS: usize = 4096;
/// Default and largest weight of a node, in thousandths.
pub const DEFAULT_WEIGHT_MILLI: u32 = 1_000;
pub const WEIGHT_MILLI_MAX: u32 = 100_000;
/// Characters of an id that tables and messages show.
pub const SHORT_ID_CHARS: usize = 8;
/// Shortest id prefix that is accepted from people.
pub const ID_PREFIX_MIN: usize = 3;
/// Longest title, in characters.
pub const TITLE_CHARS_MAX: usize = 500;
/// Longest description, in characters.
pub const DESCRIPTION_CHARS_MAX: usize = 10_000;
/// Most tags on a video, and the longest key or value of one in characters.
pub const TAGS_MAX: usize = 64;
pub const TAG_CHARS_MAX: usize = 200;
/// Most tracks of an asset. Further streams stay in the original only.
pub const TRACKS_MAX: usize = 256;
/// Most subtitle files and posters that come with an upload, and their bytes together.
pub const SIDECARS_MAX: usize = 50;
pub const SIDECAR_BYTES_MAX: usize = 15 << 20;
/// Largest init segment of a track, in bytes.
pub const INIT_BYTES_MAX: usize = 64 << 10;
/// How full a disk may be before chunks are refused, in percent.
pub const DISK_FULL_PERCENT: u8 = 95;
/// Entries on one page of any list.
pub const PAGE_ITEMS_MAX: u32 = 1_000;
/// Most bytes of an upload in one message.
pub const APPEND_BYTES_MAX: usize = 1 << 20;
/// A shorter file has arrived before much of it could be processed, and so gets no head start.
pub const HEAD_START_BYTES_MIN: u64 = 64 << 20;
/// Most bytes of a file's end that are sent before the rest. The index of an MP4 has about 3 MB an hour.
pub const TAIL_BYTES_MAX: usize = 16 << 20;
/// Default port of `vsd`.
pub const DEFAULT_PORT: u16 = 7400;

/// Most videos of one playlist.
pub const PLAYLIST_VIDEOS_MAX: usize = 10_000;
/// Longest name of a playlist, in characters.
pub const PLAYLIST_NAME_CHARS_MAX: usize = 200;
/// Most marks to skip in one video.
pub const MARKS_MAX: usize = 100;
/// Longest message beside a video, in characters.
pub const MESSAGE_CHARS_MAX: usize = 500;

/// Most chapters of a video. Further ones are left out.
pub const CHAPTERS_MAX: usize = 500;
/// Longest title of a track or a chapter, in characters. A longer one is cut off.
pub const CAPTION_CHARS_MAX: usize = 120;
