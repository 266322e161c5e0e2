//! Converts between messages and the types of `vs-core`. Incoming messages are checked.

use vs_core::{
    hash::Hash,
    id::{Ballot, Epoch, NodeId},
    layout::{DesiredState, Layout, LayoutNode, Scheme},
    manifest::{PartRef, SourceRef, Track, TrackKind},
    media::{
        details::{Chapter, TrackDetails, TrackFlag, caption},
        language::LanguageTag,
        spatial::{Projection, StereoLayout},
    },
};

use crate::v1;

/// A message that breaks the contract.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidMessage(pub String);

fn invalid(what: impl Into<String>) -> InvalidMessage {
    InvalidMessage(what.into())
}

/// What `CheckChunksResponse` says of a chunk, in a byte.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum ChunkCheckResult {
    Missing = 0,
    Stored = 1,
    /// The chunk has to be written again.
    Damaged = 2,
    /// The node cannot tell at the moment.
    Unreadable = 3,
}

impl From<ChunkCheckResult> for u8 {
    fn from(checked: ChunkCheckResult) -> Self {
        checked as Self
    }
}

impl From<u8> for ChunkCheckResult {
    /// An unknown code, from a later release, is read as `Unreadable`.
    fn from(code: u8) -> Self {
        let all = [Self::Missing, Self::Stored, Self::Damaged];
        all.into_iter().find(|checked| u8::from(*checked) == code).unwrap_or(Self::Unreadable)
    }
}

/// A hash of exactly 32 bytes.
///
/// # Errors
/// When it has another length.
pub fn hash_from_wire(bytes: &[u8]) -> Result<Hash, InvalidMessage> {
    bytes
        .try_into()
        .map(Hash)
        .map_err(|_| invalid(format!("hash is {} bytes long, expected 32", bytes.len())))
}

/// A redundancy scheme as a message.
#[must_use]
pub fn scheme_to_wire(scheme: Scheme) -> v1::Scheme {
    let kind = match scheme {
        Scheme::Replicate(n) => v1::scheme::Kind::Replicate(n.into()),
        Scheme::Erasure { data, parity } => {
            v1::scheme::Kind::Erasure(v1::Erasure { data: data.into(), parity: parity.into() })
        }
    };
    v1::Scheme { kind: Some(kind), tier: String::new() }
}

/// Reads a redundancy scheme.
///
/// # Errors
/// When the scheme is absent or its numbers are impossible.
pub fn scheme_from_wire(scheme: Option<v1::Scheme>) -> Result<Scheme, InvalidMessage> {
    let small =
        |n: u32| u8::try_from(n).ok().filter(|n| *n > 0).ok_or_else(|| invalid("invalid scheme"));
    match scheme.and_then(|scheme| scheme.kind) {
        Some(v1::scheme::Kind::Replicate(n)) => Ok(Scheme::Replicate(small(n)?)),
        Some(v1::scheme::Kind::Erasure(e)) => {
            Ok(Scheme::Erasure { data: small(e.data)?, parity: small(e.parity)? })
        }
        None => Err(invalid("no scheme")),
    }
}

impl From<&Layout> for v1::Layout {
    fn from(layout: &Layout) -> Self {
        let nodes = layout.nodes.iter().map(|node| v1::LayoutNode {
            id: node.id.0,
            zone: node.zone.clone(),
            weight_milli: node.weight_milli,
            wish: desired_state_name(node.desired_state).to_owned(),
        });
        let slots = layout.slots();
        Self {
            epoch: layout.epoch.0,
            nodes: nodes.collect(),
            width: slots.first().map_or(0, |slot| u32::try_from(slot.len()).unwrap_or(0)),
            slots: slots.iter().flatten().map(|&at| at.into()).collect(),
        }
    }
}

impl TryFrom<v1::Layout> for Layout {
    type Error = InvalidMessage;

    fn try_from(layout: v1::Layout) -> Result<Self, InvalidMessage> {
        let node = |node: v1::LayoutNode| {
            Ok(LayoutNode {
                id: NodeId(node.id),
                zone: node.zone,
                weight_milli: node.weight_milli,
                desired_state: desired_state_from_name(&node.wish)?,
            })
        };
        let nodes = layout.nodes.into_iter().map(node).collect::<Result<_, InvalidMessage>>()?;

        // The message has the lists of all slots one after the other.
        let position =
            |at: u32| u16::try_from(at).map_err(|_| invalid("a slot refers to an invalid node"));
        let flat = layout.slots.into_iter().map(position).collect::<Result<Vec<_>, _>>()?;
        let width = usize::try_from(layout.width).unwrap_or(0).max(1);
        let slots = flat.chunks(width).map(<[u16]>::to_vec).collect();
        Self::new(Epoch(layout.epoch), nodes, slots)
            .map_err(|error| invalid(format!("layout: {error}")))
    }
}

fn desired_state_name(wish: DesiredState) -> &'static str {
    match wish {
        DesiredState::In => "in",
        DesiredState::Draining => "draining",
        DesiredState::Out => "out",
    }
}

fn desired_state_from_name(name: &str) -> Result<DesiredState, InvalidMessage> {
    [DesiredState::In, DesiredState::Draining, DesiredState::Out]
        .into_iter()
        .find(|wish| desired_state_name(*wish) == name)
        .ok_or_else(|| invalid(format!("unknown node state `{name}`")))
}

/// A track as lists show it.
#[must_use]
pub fn track_info(track: &Track) -> v1::TrackInfo {
    let picture = track.picture();
    let source = |source: &SourceRef| v1::SourceTrack {
        name: source.name.clone(),
        sha256: source.sha256.0.to_vec(),
    };
    v1::TrackInfo {
        name: track.name.clone(),
        kind: track.kind.as_str().to_owned(),
        codec: track.codec.clone(),
        language: track.language.clone().unwrap_or_default(),
        transcoded_from: track.transcoded_from.clone().unwrap_or_default(),
        width: picture.width,
        height: picture.height,
        hdr: picture.hdr.map(|hdr| hdr.as_str().to_owned()).unwrap_or_default(),
        projection: Projection::of_init(&track.init).map_or("", Projection::as_str).to_owned(),
        stereo: StereoLayout::of_init(&track.init).map_or("", StereoLayout::as_str).to_owned(),
        fps_milli: track.fps_milli,
        sample_rate: track.sample_rate,
        channels: track.channels,
        duration_ms: track.duration_us / 1000,
        bytes: track.bytes,
        bitrate_bps: track.bitrate_bps(),
        segments: track.segments,
        chunks: track.chunks,
        sha256: track.sha256.0.to_vec(),
        sources: track.sources.iter().map(source).collect(),
        details: Some(v1::TrackDetails {
            language_tag: track.language_tag().map(|tag| tag.to_string()).unwrap_or_default(),
            ..(&track.details).into()
        }),
    }
}

impl From<&TrackDetails> for v1::TrackDetails {
    fn from(details: &TrackDetails) -> Self {
        Self {
            title: details.title.clone().unwrap_or_default(),
            language_tag: details.language_tag.clone().unwrap_or_default(),
            flags: details.flags.iter().map(|flag| flag.as_str().to_owned()).collect(),
        }
    }
}

impl From<v1::TrackDetails> for TrackDetails {
    /// Shortens the title, and leaves out a language or a flag that is not known.
    fn from(details: v1::TrackDetails) -> Self {
        let flags = details.flags.iter().filter_map(|name| TrackFlag::from_name(name)).collect();
        Self::new(&details.title, LanguageTag::parse(&details.language_tag).as_ref(), flags)
    }
}

impl From<&Chapter> for v1::Chapter {
    fn from(chapter: &Chapter) -> Self {
        Self { title: chapter.title.clone(), start_ms: chapter.start_us / 1000 }
    }
}

impl From<&v1::Chapter> for Chapter {
    /// Shortens the title to one line.
    fn from(chapter: &v1::Chapter) -> Self {
        Self { title: caption(&chapter.title), start_us: chapter.start_ms.saturating_mul(1000) }
    }
}

impl From<&Track> for v1::ManifestTrack {
    fn from(track: &Track) -> Self {
        let part = |part: &PartRef| v1::PartRef {
            hash: part.hash.0.to_vec(),
            bytes: part.bytes,
            first_segment: part.first_segment,
            segments: part.segments,
        };
        Self {
            info: Some(track_info(track)),
            init: track.init.clone(),
            ballot: track.ballot.0,
            parts: track.parts.iter().map(part).collect(),
        }
    }
}

impl TryFrom<v1::ManifestTrack> for Track {
    type Error = InvalidMessage;

    fn try_from(track: v1::ManifestTrack) -> Result<Self, InvalidMessage> {
        let info = track.info.ok_or_else(|| invalid("a track has no description"))?;
        let kind = TrackKind::from_name(&info.kind)
            .ok_or_else(|| invalid(format!("unknown track kind `{}`", info.kind)))?;

        let part = |part: v1::PartRef| {
            Ok(PartRef {
                hash: hash_from_wire(&part.hash)?,
                bytes: part.bytes,
                first_segment: part.first_segment,
                segments: part.segments,
            })
        };

        let source = |source: v1::SourceTrack| {
            Ok(SourceRef { name: source.name, sha256: hash_from_wire(&source.sha256)? })
        };
        let text = |text: String| Some(text).filter(|text| !text.is_empty());
        Ok(Self {
            name: info.name,
            kind,
            codec: info.codec,
            language: text(info.language),
            transcoded_from: text(info.transcoded_from),
            width: info.width,
            height: info.height,
            fps_milli: info.fps_milli,
            sample_rate: info.sample_rate,
            channels: info.channels,
            duration_us: info.duration_ms.saturating_mul(1000),
            bytes: info.bytes,
            segments: info.segments,
            chunks: info.chunks,
            // The message does not have this, and readers do not need it.
            parity_bytes: 0,
            init: track.init,
            sha256: hash_from_wire(&info.sha256)?,
            ballot: Ballot(track.ballot),
            parts: track.parts.into_iter().map(part).collect::<Result<_, InvalidMessage>>()?,
            tiered: None,
            sources: info.sources.into_iter().map(source).collect::<Result<_, InvalidMessage>>()?,
            details: info.details.unwrap_or_default().into(),
        })
    }
}

/// Parses `KEY` or `KEY=VALUE`.
#[must_use]
pub fn parse_tag(text: &str) -> v1::Tag {
    let (key, value) = text.split_once('=').unwrap_or((text, ""));
    v1::Tag { key: key.to_owned(), value: value.to_owned() }
}

impl v1::VideoStatus {
    /// The name in tables and in JSON.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Unspecified => "unknown",
            Self::Uploading => "uploading",
            Self::Processing => "processing",
            Self::Ready => "ready",
            Self::Failed => "failed",
            Self::Trashed => "trashed",
        }
    }
}

impl v1::Video {
    /// The status of a damaged video that is otherwise ready. On the wire it stays ready, since
    /// parts of it still play.
    pub const DAMAGED: &str = "damaged";

    /// The name of its status, or [`DAMAGED`](Self::DAMAGED).
    #[must_use]
    pub fn status_name(&self) -> &'static str {
        if self.damaged && self.status() == v1::VideoStatus::Ready {
            Self::DAMAGED
        } else if self.stream().is_open() {
            self.stream().name()
        } else {
            self.status().name()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn layout() -> Layout {
        let node = |id| LayoutNode {
            id: NodeId(id),
            zone: "z".to_owned(),
            weight_milli: 1,
            desired_state: DesiredState::Draining,
        };
        Layout::new(Epoch(3), vec![node(1), node(2)], vec![vec![1, 0], vec![0, 1]]).expect("valid")
    }

    #[test]
    fn layouts_and_schemes_survive_the_wire() {
        assert_eq!(Layout::try_from(v1::Layout::from(&layout())), Ok(layout()));
        for scheme in [Scheme::Replicate(3), Scheme::Erasure { data: 3, parity: 2 }] {
            assert_eq!(scheme_from_wire(Some(scheme_to_wire(scheme))), Ok(scheme));
        }
    }

    #[test]
    fn hostile_messages_are_refused() {
        assert!(hash_from_wire(&[0; 31]).is_err());
        assert!(
            scheme_from_wire(Some(v1::Scheme {
                kind: Some(v1::scheme::Kind::Replicate(0)),
                ..Default::default()
            }))
            .is_err()
        );
        let mut bad = v1::Layout::from(&layout());
        bad.slots[0] = 70_000;
        assert!(Layout::try_from(bad.clone()).is_err());
        bad.slots[0] = 2;
        assert!(Layout::try_from(bad).is_err());
    }
}
