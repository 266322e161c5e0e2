//! Tells by its first bytes whether a file in a folder is video or audio.

use std::{fs::File, io::Read, path::Path};

use infer::MatcherType;
use vs_library::files::kinds::{is_media_extension, lowercase_extension};

const HEAD_BYTES: u16 = 4096;
/// Packets of MPEG-TS: as broadcast, on Blu-rays, and with parity.
const PACKET_BYTES: [usize; 3] = [188, 192, 204];

/// Whether to upload the file. One that cannot be read is tried, so that its error is reported.
pub(crate) fn is_media(path: &Path) -> bool {
    let mut head = Vec::with_capacity(HEAD_BYTES.into());
    let read =
        File::open(path).and_then(|file| file.take(HEAD_BYTES.into()).read_to_end(&mut head));
    read.is_err() || starts_like_media(&head, &lowercase_extension(path))
}

fn starts_like_media(head: &[u8], extension: &str) -> bool {
    let has_media_name = is_media_extension(extension);
    // The subtitles of a DVD use the same container as its video.
    if extension == "sub" {
        return false;
    }
    if is_text(head) {
        // Text with the name of a video is a failed download, unless it may be TypeScript.
        return has_media_name && !["ts", "mts"].contains(&extension);
    }
    if is_transport_stream(head) {
        return true;
    }

    match infer::get(head).map(|known| (known.matcher_type(), known.extension())) {
        // The server does not open these audio formats.
        Some((_, "midi" | "aiff" | "amr" | "ape" | "dsf")) => false,
        Some((MatcherType::Video | MatcherType::Audio, _)) => true,
        // A short signature of another format may match by chance.
        Some(_) => has_media_name && !infer::image::is_jpeg(head) && !infer::image::is_png(head),
        None => has_media_name || has_other_signature(head),
    }
}

fn is_text(head: &[u8]) -> bool {
    let is_printable = |byte: &u8| (b' '..u8::MAX).contains(byte) || byte.is_ascii_whitespace();
    head.iter().all(is_printable) || encoding_rs::Encoding::for_bom(head).is_some()
}

/// Looks for 16 MPEG-TS packets in a row at any offset, since a recording may start inside one.
fn is_transport_stream(head: &[u8]) -> bool {
    let is_packet_at =
        |at: usize| matches!(head.get(at..), Some([0x47, next, ..]) if *next != 0x47);
    PACKET_BYTES
        .into_iter()
        .any(|bytes| (0..bytes).any(|start| (0..16).all(|nth| is_packet_at(start + nth * bytes))))
}

/// Containers that the server opens and that `infer` knows only in part.
fn has_other_signature(head: &[u8]) -> bool {
    match head {
        // MP4, except for Canon's raw photos and for sequences of images.
        [_, _, _, _, b'f', b't', b'y', b'p', brand @ ..] => {
            ![b"crx", b"mif", b"msf", b"hei"].iter().any(|photo| brand.starts_with(*photo))
        }
        // DV, and the recorders of surveillance cameras
        [0x1f, 0x07, 0x00, 0x3f | 0xbf, ..]
        | [b'D', b'H', b'A', b'V', ..]
        | [b'l', b'u', b'o', b' ', ..] => true,
        // Matroska, MXF, AC-3, MPEG audio
        [0x1a, 0x45, 0xdf, 0xa3, ..]
        | [0x06, 0x0e, 0x2b, 0x34, ..]
        | [0x0b, 0x77, ..]
        | [0xff, 0xf2 | 0xf3 | 0xfa..=0xfd, ..] => true,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn content_counts_before_the_extension() {
        let recording = [&[0x47, 1][..], &[0; 186]].concat().repeat(20);
        for (head, extension, is_taken) in [
            (&b"\0\0\0\x18ftypisom\0\0\0\0"[..], "txt", true),
            (b"\0\0\0\x18ftyp3gp5\0\0\0\0", "", true),
            (&recording[77..], "rec", true),
            (b"ID3\x04\0", "", true),
            (&[0; 99], "mkv", true),
            (b"", "mp4", true),
            (b"", "nfo", false),
            (b"MThd\0", "mid", false),
            (b"<html>404", "mp4", true),
            (&[0; 99], "db", false),
            (b"export const x = 1;\n", "ts", false),
            (b"\xff\xfe1\0", "srt", false),
            (b"\xff\xd8\xff\xe0\0", "mp4", false),
            (b"\0\0\0\x14ftypheic\0\0\0\0mif1", "heic", false),
            (b"\0\0\x01\xba", "sub", false),
        ] {
            assert_eq!(starts_like_media(head, extension), is_taken, "{head:?} as {extension}");
        }
    }
}
