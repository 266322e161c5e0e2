//! The elements of Matroska that are recognised, each with its id and its name in RFC 9559.

use super::elements::id;

/// How an element is treated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// It only groups other elements.
    Group,
    /// A number, a date, a language or an id.
    Scalar,
    /// A title, a name or the value of a tag.
    Text,
    /// Data that a decoder needs.
    Binary,
    /// A track, a block, a tag or an attachment, which stays only if its content is recognised.
    Conditional,
    Void,
    Checksum,
    Unknown,
}

#[rustfmt::skip]
const GROUPS: &[(u64, &str)] = &[
    (0x1a45_dfa3, "EBML"), (0x1853_8067, "Segment"), (0x114d_9b74, "SeekHead"), (0x4dbb, "Seek"), (0x1549_a966, "Info"),
    (0x1f43_b675, "Cluster"), (0x1654_ae6b, "Tracks"), (0xe0, "Video"), (0x55b0, "Colour"), (0x55d0, "MasteringMetadata"),
    (0x7670, "Projection"), (0xe1, "Audio"), (0x41e4, "BlockAdditionMapping"), (0x6d80, "ContentEncodings"),
    (0x6240, "ContentEncoding"), (0x5034, "ContentCompression"), (0x1c53_bb6b, "Cues"), (0xbb, "CuePoint"),
    (0xb7, "CueTrackPositions"), (0x1043_a770, "Chapters"), (0x45b9, "EditionEntry"), (0x4520, "EditionDisplay"),
    (0xb6, "ChapterAtom"), (0x80, "ChapterDisplay"), (0x1254_c367, "Tags"), (0x7373, "Tag"), (0x63c0, "Targets"),
    (0x1941_a469, "Attachments"),
];

#[rustfmt::skip]
const SCALARS: &[(u64, &str)] = &[
    (0xe7, "Timestamp"), (0xa7, "Position"), (0xab, "PrevSize"), (0x9b, "BlockDuration"), (0xfa, "ReferencePriority"),
    (0xfb, "ReferenceBlock"), (0x75a2, "DiscardPadding"), (0xb3, "CueTime"), (0xf7, "CueTrack"),
    (0xf1, "CueClusterPosition"), (0xf0, "CueRelativePosition"), (0xb2, "CueDuration"), (0x5378, "CueBlockNumber"),
    (0x53ab, "SeekID"), (0x53ac, "SeekPosition"), (0x4286, "EBMLVersion"), (0x42f7, "EBMLReadVersion"),
    (0x42f2, "EBMLMaxIDLength"), (0x42f3, "EBMLMaxSizeLength"), (0x4282, "DocType"), (0x4287, "DocTypeVersion"),
    (0x4285, "DocTypeReadVersion"), (0x73a4, "SegmentUUID"), (0x3c_b923, "PrevUUID"), (0x3e_b923, "NextUUID"),
    (0x4444, "SegmentFamily"), (0x2a_d7b1, "TimestampScale"), (0x4489, "Duration"), (0x4461, "DateUTC"),
    (0xd7, "TrackNumber"), (0x73c5, "TrackUID"), (0x83, "TrackType"), (0xb9, "FlagEnabled"), (0x88, "FlagDefault"),
    (0x55aa, "FlagForced"), (0x55ab, "FlagHearingImpaired"), (0x55ac, "FlagVisualImpaired"),
    (0x55ad, "FlagTextDescriptions"), (0x55ae, "FlagOriginal"), (0x55af, "FlagCommentary"), (0x9c, "FlagLacing"),
    (0x6de7, "MinCache"), (0x6df8, "MaxCache"), (0x23_e383, "DefaultDuration"), (0x23_4e7a, "DefaultDecodedFieldDuration"),
    (0x23_314f, "TrackTimestampScale"), (0x55ee, "MaxBlockAdditionID"), (0x41f0, "BlockAddIDValue"),
    (0x41e7, "BlockAddIDType"), (0x22_b59c, "Language"), (0x22_b59d, "LanguageBCP47"), (0x7446, "AttachmentLink"),
    (0xaa, "CodecDecodeAll"), (0x56aa, "CodecDelay"), (0x56bb, "SeekPreRoll"), (0x5031, "ContentEncodingOrder"),
    (0x5032, "ContentEncodingScope"), (0x5033, "ContentEncodingType"), (0x4254, "ContentCompAlgo"),
    (0x9a, "FlagInterlaced"), (0x9d, "FieldOrder"), (0x53b8, "StereoMode"), (0x53c0, "AlphaMode"), (0xb0, "PixelWidth"),
    (0xba, "PixelHeight"), (0x54aa, "PixelCropBottom"), (0x54bb, "PixelCropTop"), (0x54cc, "PixelCropLeft"),
    (0x54dd, "PixelCropRight"), (0x54b0, "DisplayWidth"), (0x54ba, "DisplayHeight"), (0x54b2, "DisplayUnit"),
    (0x54b3, "AspectRatioType"), (0x2e_b524, "UncompressedFourCC"), (0x2f_b523, "GammaValue"), (0x23_83e3, "FrameRate"),
    (0x7671, "ProjectionType"), (0x7673, "ProjectionPoseYaw"), (0x7674, "ProjectionPosePitch"),
    (0x7675, "ProjectionPoseRoll"), (0xb5, "SamplingFrequency"), (0x78b5, "OutputSamplingFrequency"), (0x9f, "Channels"),
    (0x6264, "BitDepth"), (0x52f1, "Emphasis"), (0x45bc, "EditionUID"), (0x45bd, "EditionFlagHidden"),
    (0x45db, "EditionFlagDefault"), (0x45dd, "EditionFlagOrdered"), (0x45e4, "EditionLanguageIETF"), (0x73c4, "ChapterUID"),
    (0x5654, "ChapterStringUID"), (0x91, "ChapterTimeStart"), (0x92, "ChapterTimeEnd"), (0x98, "ChapterFlagHidden"),
    (0x4598, "ChapterFlagEnabled"), (0x6e67, "ChapterSegmentUUID"), (0x6ebc, "ChapterSegmentEditionUID"),
    (0x63c3, "ChapterPhysicalEquiv"), (0x437c, "ChapLanguage"), (0x437d, "ChapLanguageBCP47"), (0x437e, "ChapCountry"),
    (0x68ca, "TargetTypeValue"), (0x63ca, "TargetType"), (0x63c5, "TagTrackUID"), (0x63c9, "TagEditionUID"),
    (0x63c4, "TagChapterUID"), (0x63c6, "TagAttachmentUID"), (0x447a, "TagLanguage"), (0x447b, "TagLanguageBCP47"),
    (0x4484, "TagDefault"), (0x44b4, "TagDefaultBogus"), (0x46ae, "FileUID"),
];

#[rustfmt::skip]
const TEXTS: &[(u64, &str)] = &[
    (0x7ba9, "Title"), (0x4d80, "MuxingApp"), (0x5741, "WritingApp"), (0x536e, "Name"), (0x86, "CodecID"),
    (0x25_8688, "CodecName"), (0x41a4, "BlockAddIDName"), (0x85, "ChapString"), (0x4521, "EditionString"),
    (0x45a3, "TagName"), (0x4487, "TagString"), (0x466e, "FileName"), (0x4660, "FileMediaType"),
];

/// A block or a font is checked together with the element that contains it.
#[rustfmt::skip]
const BINARIES: &[(u64, &str)] = &[
    (0xa1, "Block"), (0x465c, "FileData"), (0x63a2, "CodecPrivate"), (0x7672, "ProjectionPrivate"),
    (0x41ed, "BlockAddIDExtraData"), (0x4255, "ContentCompSettings"),
];

pub(super) fn role_of(id: u64) -> Role {
    const VOID: u64 = 0xec;
    const CRC_32: u64 = 0xbf;

    let is_among = |elements: &[(u64, &str)]| elements.iter().any(|(known, _)| *known == id);
    match id {
        id::SIMPLE_BLOCK
        | id::BLOCK_GROUP
        | id::BLOCK_ADDITIONS
        | id::TRACK_ENTRY
        | id::SIMPLE_TAG
        | id::ATTACHED_FILE => Role::Conditional,
        VOID => Role::Void,
        CRC_32 => Role::Checksum,
        // These are all fields of Colour and of MasteringMetadata.
        0x55b1..=0x55bd | 0x55d1..=0x55da => Role::Scalar,
        _ if is_among(GROUPS) => Role::Group,
        _ if is_among(SCALARS) => Role::Scalar,
        _ if is_among(TEXTS) => Role::Text,
        _ if is_among(BINARIES) => Role::Binary,
        _ => Role::Unknown,
    }
}
