//! Recognises the tags that describe a film, its dates and the equipment that made it.

use memchr::memmem;

use super::blanks::contains;

/// The names of harmless tags in Matroska and in QuickTime's `keys`, in lower case and without their prefix.
const KNOWN_NAMES: &str = "\
    title displayname subtitle description comment synopsis summary keywords genre copyright language \
    artist author album album_artist composer director producer publisher show season_number episode_id episode_sort \
    part_number total_parts track date creationdate creation_time date_recorded date_released date_encoded year timecode \
    make manufacturer model software version encoder encoder_options encoder_settings encoded_by handler_name vendor_id \
    major_brand minor_version compatible_brands capture.fps full-frame-rate-playback-intent utc_offset \
    duration bps number_of_frames number_of_bytes _statistics_writing_app _statistics_writing_date_utc _statistics_tags \
    alpha_mode stereo_mode rotate spherical-video";
const NAME_PREFIXES: [&str; 3] = ["com.apple.quicktime.", "com.android.", "com.samsung.android."];
/// Editing programs write the reel, the scene and the camera's settings under this prefix.
const EDITOR_PREFIX: &str = "com.apple.proapps.";

/// The namespaces of XMP in which editing programs describe an export, and that of 360-degree video. That of Exif is missing
/// on purpose, because it has fields for GPS.
const KNOWN_NAMESPACES: [&str; 9] = [
    "adobe:ns:meta/",
    "http://www.w3.org/1999/02/22-rdf-syntax-ns#",
    "http://purl.org/dc/elements/1.1/",
    "http://ns.adobe.com/xap/1.0/",
    "http://ns.adobe.com/xmp/1.0/DynamicMedia/",
    "http://ns.adobe.com/creatorAtom/1.0/",
    "http://ns.adobe.com/premierePrivateData/1.0/",
    "http://ns.adobe.com/tiff/1.0/",
    "http://ns.google.com/videos/1.0/spherical/",
];

const DECLARATION_BYTES_MAX: usize = 256;

/// What labels a position in the text of DJI's drones, in NMEA, in XMP and in Sony's XML.
const POSITION_MARKS: [&[u8]; 11] = [
    b"GPS(",
    b"GPS (",
    b"HOME(",
    b"HOME (",
    b"[latitude",
    b"[longitude",
    b"RMC,",
    b"GGA,",
    b"GPSLatitude",
    b"GpsLatitude",
    b"name=\"Latitude\"",
];

pub(super) fn is_known_name(name: &[u8]) -> bool {
    let name = String::from_utf8_lossy(name).to_ascii_lowercase();
    if name.starts_with(EDITOR_PREFIX) {
        return !name.contains("location") && !name.contains("gps");
    }

    let name = NAME_PREFIXES.iter().find_map(|prefix| name.strip_prefix(prefix)).unwrap_or(&name);
    KNOWN_NAMES.split(' ').any(|known| known == name)
}

/// Whether the value of a known tag is harmless. Some cameras write their position into the title or the comment.
pub(super) fn is_harmless_value(value: &[u8]) -> bool {
    !has_position_mark(value) && !has_coordinates(value)
}

/// Whether these bytes are an XMP packet that uses only known namespaces and tells no place.
pub(super) fn is_harmless_xmp(packet: &[u8]) -> bool {
    let is_known = |declaration_at: usize| {
        let end = packet.len().min(declaration_at + DECLARATION_BYTES_MAX);
        let declaration = &packet[declaration_at..end];
        let is_quote = |byte: &u8| matches!(byte, b'"' | b'\'');
        let uri = declaration.split(is_quote).nth(1).unwrap_or_default();
        KNOWN_NAMESPACES.iter().any(|known| uri.starts_with(known.as_bytes()))
    };

    // Frame rates look like coordinates, so only the marks are searched.
    packet.starts_with(b"<?x")
        && contains(packet, b"xmlns")
        && memmem::find_iter(packet, b"xmlns").all(is_known)
        && !contains(packet, b"Location")
        && !has_position_mark(packet)
}

pub(super) fn has_position_mark(text: &[u8]) -> bool {
    POSITION_MARKS.iter().any(|mark| contains(text, mark))
}

/// Whether the text has two numbers with four or more decimals, as in `+48.8577+002.2950` or `48,8577 2,2950`, or two with
/// degrees and minutes, as in `48°51'N 2°17'E`.
fn has_coordinates(text: &[u8]) -> bool {
    let is_coordinate = |part: &&[u8]| match part {
        [b'0'..=b'9', b'.' | b',', decimals @ ..] => decimals.iter().all(u8::is_ascii_digit),
        // The degree sign has two bytes in UTF-8, and one in Latin-1.
        [b'0'..=b'9', 0xc2, 0xb0, minutes @ ..] | [b'0'..=b'9', 0xb0, minutes @ ..] => {
            matches!(minutes, [b'0'..=b'9', ..] | [b' ', b'0'..=b'9', ..])
        }
        _ => false,
    };
    text.windows(6).filter(is_coordinate).count() >= 2
}
