//! The parsers that we wrote, each with the rules that it must keep for any input.

mod dates;
mod discs;
mod journal;
mod location;
pub mod manifests;
mod mp4;
mod original_cut;
mod rtmp;
mod sample_table;
mod texts;
mod video_headers;

use vsd_core_engine::testing::fuzz::Decoder;

#[derive(Clone, Copy, Debug)]
pub enum Parser {
    Superblock(Decoder),
    Journal,
    WithoutChecksums(fn(&[u8]) -> bool),
}

impl Parser {
    /// Finds a parser by the name of its folder in `corpus/`.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        let accepts = match name {
            "credentials" => texts::accepts_credentials,
            "dated-frames" => dates::accepts_frames,
            "dates" => dates::accepts_text,
            "disc-image" => discs::accepts,
            "location" => location::accepts,
            "manifest-head" => manifests::accepts_head,
            "manifest-part" => manifests::accepts_part,
            "mp4" => mp4::accepts,
            "object-key" => texts::accepts_object_key,
            "original-cut" => original_cut::accepts,
            "recipe" => manifests::accepts_recipe,
            "rtmp" => rtmp::accepts,
            "sample-table" => sample_table::accepts,
            "subtitles" => texts::accepts_subtitles,
            "video-headers" => video_headers::accepts,
            "journal" => return Some(Self::Journal),
            _ => {
                return Decoder::ALL
                    .into_iter()
                    .find(|decoder| decoder.name() == name)
                    .map(Self::Superblock);
            }
        };
        Some(Self::WithoutChecksums(accepts))
    }

    /// Whether it accepts the bytes. Panics if it breaks a rule.
    pub fn accepts(self, bytes: &[u8]) -> bool {
        match self {
            Self::Superblock(decoder) => decoder.accepts(bytes),
            Self::Journal => journal::accepts(bytes),
            Self::WithoutChecksums(accepts) => accepts(bytes),
        }
    }

    /// Replaces the checksums by valid ones, so that a mutation reaches the code behind them.
    pub fn fix_checksums(self, bytes: &mut [u8]) {
        match self {
            Self::Superblock(decoder) => decoder.fix_checksums(bytes),
            Self::Journal => journal::fix_checksums(bytes),
            Self::WithoutChecksums(_) => {}
        }
    }

    /// Parses the bytes as they are, and with valid checksums.
    pub fn try_both_ways(self, bytes: &[u8]) {
        self.accepts(bytes);

        let mut fixed = bytes.to_vec();
        self.fix_checksums(&mut fixed);
        if fixed != bytes {
            self.accepts(&fixed);
        }
    }
}
