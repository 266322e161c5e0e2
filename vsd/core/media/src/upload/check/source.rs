//! Finds what a copy of a stream would lose without a trace: a later configuration of its codec, and the marks of packets that
//! an edit hides.
//!
//! The index of an MP4 says whether it may have those, so ffmpeg lists the packets of few files.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use vs_core::{error::Failure, media::boxes::boxes};
use vsd_core_state::meta::table::Mismatch;

use crate::upload::{
    edit_list::{count_sample_entries, listed_edits},
    excerpt::{ExcerptError, read_excerpt, unfit},
    ffmpeg_args::Excerpt,
    host::{MediaHost, find_moov},
    lines::Lines,
    remux::index::is_video_or_audio,
    track_plan::MediaPlan,
    trim::frame_list::ListedFrame,
};

/// All streams of a file with a longer index are listed.
const INDEX_BYTES_MAX: usize = 32 << 20;
/// The length of the side data with which ffmpeg skips samples of audio. These containers have no other kind but
/// configurations.
const SKIP_SAMPLES_BYTES: &str = "10";
const UNREADABLE: &str = "cannot parse the list of packets from ffmpeg";

/// The streams whose packets have to be listed.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Suspects {
    streams: Vec<usize>,
    is_mp4: bool,
    may_have_several_configs: bool,
    may_have_several_edits: bool,
}

impl Suspects {
    /// Finds the suspects among these streams of a file.
    pub(crate) async fn find(
        host: &impl MediaHost,
        media: &MediaPlan,
        file_bytes: u64,
        streams: &[usize],
    ) -> Result<Self, Failure> {
        if media.is_container(&["flv", "live_flv"]) {
            let streams = streams.to_vec();
            return Ok(Self { streams, may_have_several_configs: true, ..Self::default() });
        }
        // A table of samples is made only of tracks with one configuration and one edit.
        if !media.is_container(&["mov"]) || media.samples.is_some() || streams.is_empty() {
            return Ok(Self::default());
        }

        Ok(Self::in_index(&read_index(host, file_bytes).await?, streams))
    }

    /// One track makes all streams suspects, because cover art can shift the numbers that ffmpeg gives them. So does an index
    /// that cannot be read.
    fn in_index(moov: &[u8], streams: &[usize]) -> Self {
        let is_played = |trak: &&[u8]| is_video_or_audio(trak).unwrap_or(true);
        let traks = boxes(moov).filter(|(kind, _)| kind == b"trak").map(|(_, trak)| trak);
        let traks = Vec::from_iter(traks.filter(is_played));

        let any_may_have_several = |count: fn(&[u8]) -> Option<usize>| {
            traks.is_empty() || traks.iter().any(|trak| count(trak).is_none_or(|count| count > 1))
        };
        Self {
            streams: streams.to_vec(),
            is_mp4: true,
            may_have_several_configs: any_may_have_several(count_sample_entries),
            may_have_several_edits: any_may_have_several(count_edits),
        }
    }

    /// What counts as found if their packets cannot be listed.
    pub(crate) fn unchecked(&self) -> BTreeMap<usize, Mismatch> {
        self.streams.iter().map(|stream| (*stream, Mismatch::Unchecked)).collect()
    }

    /// Has ffmpeg list their packets. Returns the streams that a copy would get wrong.
    pub(crate) async fn check(
        &self,
        host: &impl MediaHost,
    ) -> Result<BTreeMap<usize, Mismatch>, ExcerptError> {
        let mut found = BTreeMap::new();

        let streams = &self.streams[..];
        if self.may_have_several_configs && !streams.is_empty() {
            let mut changes = ConfigChanges::default();
            let excerpt = Excerpt::SideData { streams, is_mp4: self.is_mp4 };
            read_lines(host, excerpt, |line| changes.push(line)).await?;

            let changed = changes.changed.iter().filter_map(|output| streams.get(*output));
            found.extend(changed.map(|stream| (*stream, Mismatch::ConfigChanges)));
        }

        if self.may_have_several_edits {
            for &stream in streams {
                let mut hidden = HiddenPackets::default();
                read_lines(host, Excerpt::FrameList { stream }, |line| hidden.push(line)).await?;
                if hidden.follow_visible_one {
                    found.entry(stream).or_insert(Mismatch::HiddenPackets);
                }
            }
        }
        Ok(found)
    }
}

/// Returns the content of the `moov` of the host's file. It is empty if there is none, or if it is too long.
pub(crate) async fn read_index(host: &impl MediaHost, file_bytes: u64) -> Result<Bytes, Failure> {
    if let Some(index) = find_moov(host, file_bytes).await?
        && let Ok(bytes @ ..=INDEX_BYTES_MAX) = usize::try_from(index.end - index.start)
    {
        return host.read_file(index.start, bytes).await;
    }
    Ok(Bytes::new())
}

/// Counts the edits that show something.
fn count_edits(trak: &[u8]) -> Option<usize> {
    Some(listed_edits(trak)?.iter().filter(|edit| edit.start.is_some()).count())
}

/// Passes each line of an excerpt to `take`, which returns `None` for one that it cannot parse.
async fn read_lines(
    host: &impl MediaHost,
    excerpt: Excerpt<'_>,
    mut take: impl FnMut(&str) -> Option<()> + Send,
) -> Result<(), ExcerptError> {
    let mut lines = Lines::default();
    read_excerpt(host, excerpt, |bytes| {
        let parsed = lines.push(bytes).and_then(|lines| lines.iter().try_for_each(|it| take(it)));
        parsed.ok_or_else(|| unfit(UNREADABLE))
    })
    .await
}

/// Reads ffmpeg's format `framehash`. Streams are numbered as they are in that list.
#[derive(Debug, Default)]
struct ConfigChanges {
    /// The hash of the configuration that each stream begins with.
    first: BTreeMap<usize, String>,
    changed: BTreeSet<usize>,
}

impl ConfigChanges {
    /// Reads `#extradata STREAM, SIZE, HASH`, or `STREAM, …[, S=COUNT, SIZE, HASH, …]`.
    fn push(&mut self, line: &str) -> Option<()> {
        if let Some(fields) = line.strip_prefix("#extradata") {
            let mut fields = fields.split(',').map(str::trim);
            self.first.insert(fields.next()?.parse().ok()?, fields.nth(1)?.to_owned());
            return Some(());
        }
        if line.starts_with('#') {
            return Some(());
        }

        let mut fields = line.split(',').map(str::trim);
        let stream = fields.next()?.parse().ok()?;
        let side_data = Vec::from_iter(fields.skip_while(|it| !it.starts_with("S=")).skip(1));

        // Recorders repeat the same configuration, which does no harm.
        let Some(first) = self.first.get(&stream) else { return Some(()) };
        let differs = |[size, hash]: &[&str; 2]| *size != SKIP_SAMPLES_BYTES && *hash != first;
        if side_data.as_chunks().0.iter().any(differs) {
            self.changed.insert(stream);
        }
        Some(())
    }
}

/// Reads the list of the frames of one stream. Hidden packets before the first visible one are trimmed away.
#[derive(Debug, Default)]
struct HiddenPackets {
    has_seen_visible_one: bool,
    follow_visible_one: bool,
}

impl HiddenPackets {
    fn push(&mut self, line: &str) -> Option<()> {
        if !line.starts_with('#') {
            let is_hidden = ListedFrame::parse(line)?.is_hidden;
            self.follow_visible_one |= is_hidden && self.has_seen_visible_one;
            self.has_seen_visible_one |= !is_hidden;
        }
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};
    use vs_core::media::sample_mp4::boxed;

    use super::*;

    /// A `trak` with so many sample entries, and edits that start at these times.
    fn trak(entries: u32, edit_starts: &[i32]) -> Vec<u8> {
        let edits = edit_starts.iter().flat_map(|start| [1_000, *start, 0x1_0000]);
        let elst = Vec::from_iter([0, 0].into_iter().chain(edits).flat_map(i32::to_be_bytes));
        let stsd = [0, entries].map(u32::to_be_bytes).concat();

        let path = [b"stsd", b"stbl", b"minf", b"mdia"];
        let mdia = path.into_iter().fold(stsd, |content, kind| boxed(kind, &content));
        boxed(b"trak", &[boxed(b"edts", &boxed(b"elst", &elst)), mdia].concat())
    }

    #[test]
    fn the_index_says_what_has_to_be_listed() {
        let listings = |second: Vec<u8>| {
            let suspects = Suspects::in_index(&[trak(1, &[-1, 1_024]), second].concat(), &[0, 1]);
            [suspects.may_have_several_configs, suspects.may_have_several_edits]
        };

        assert_eq!(listings(trak(1, &[0])), [false, false]);
        assert_eq!(listings(trak(2, &[0])), [true, false]);
        assert_eq!(listings(trak(1, &[0, -1, 9_000])), [false, true]);
        assert!(Suspects::in_index(b"", &[0]).may_have_several_configs);
    }

    #[test]
    fn only_another_configuration_is_a_change() {
        let list = "#extradata 0,   46, 3bfe0fa0\n#extradata 1,   5, 054601d5\n#tb 0: 1/25\n\
                    1, -1024, -1024, 1024, 280, 7ca088ae, S=1,   10, 002e0005\n\
                    1, 0, 0, 1024, 280, 7ca088ae, S=1,   5, 054601d5\n\
                    0, 0, 0, 512, 4711, 19de54e9\n\
                    0, 512, 512, 512, 4711, 19de54e9, S=1,   46, 3dfe1000";

        let mut changes = ConfigChanges::default();
        assert!(list.lines().all(|line| changes.push(line).is_some()));
        assert_eq!(changes.changed, [0].into());
    }

    #[test]
    fn hidden_packets_count_only_after_a_visible_one() {
        let has_hidden = |flags: &[u8]| {
            let mut hidden = HiddenPackets::default();
            for flags in flags {
                hidden.push(&format!("0, 0, 0, 1, 9, 0x0, F=0x{flags}")).expect("it is a frame");
            }
            hidden.follow_visible_one
        };

        assert!(!has_hidden(&[5, 4, 0, 0]));
        assert!(has_hidden(&[0, 5, 0]));
    }

    proptest! {
        #[test]
        fn any_track_gives_suspects_among_the_streams(at in 0..80_usize, noise in vec(any::<u8>(), 1..16)) {
            let mut moov = trak(1, &[0, 0]);
            moov.iter_mut().skip(at).zip(noise).for_each(|(byte, noise)| *byte = noise);

            prop_assert!(Suspects::in_index(&moov, &[0]).unchecked().keys().all(|stream| *stream == 0));
        }
    }
}
