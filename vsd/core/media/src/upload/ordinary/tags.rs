//! Reads the tags that a plan uses: the date, the camera, the place, and the language of a track.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use vs_core::media::boxes::{boxes, find, u32_at};
use vs_library::dates::calendar::CalendarDay;

use crate::upload::{
    probe::is_used_tag,
    remux::{
        index::child,
        unusual::{Unusual, require},
    },
};

/// The seconds from 1904, where the times of MP4 begin, to 1970.
const EPOCH_S: u32 = 2_082_844_800;
const TEXT_BYTES_MAX: usize = 256;

/// The boxes of QuickTime's user data that hold a used tag, with ffprobe's name for it.
const USER_DATA: [(&[u8; 4], &str); 4] =
    [(b"\xa9day", "date"), (b"\xa9mak", "make"), (b"\xa9mod", "model"), (b"\xa9xyz", "location")];
/// Boxes from which ffprobe takes chapters, cover art, or used tags in other forms.
const UNREAD_BOXES: [&[u8; 4]; 7] = [b"chpl", b"covr", b"loci", b"manu", b"modl", b"----", b"cmov"];

type Tags = BTreeMap<String, String>;

/// Returns the used tags of the whole file.
pub(super) fn of_movie(moov: &[u8], mvhd: &[u8]) -> Result<Tags, Unusual> {
    let mut tags = Tags::new();
    read_container(moov, &mut tags)?;

    match u32_at(mvhd, 4).unwrap_or(0) {
        0 => {}
        seconds => {
            // Some writers count from 1970.
            let seconds = seconds.checked_sub(EPOCH_S).unwrap_or(seconds);
            insert(&mut tags, "creation_time", iso_time(seconds).as_bytes())?;
        }
    }
    Ok(tags)
}

/// Returns the language and the handler of a track. Fails if it has other tags that may be used.
pub(super) fn of_track(trak: &[u8], mdia: &[u8], mdhd: &[u8]) -> Result<Value, Unusual> {
    const HANDLER_NAME_AT: usize = 24;

    // Releases of ffprobe differ in whether these belong to the track or to the file.
    let mut own = Tags::new();
    read_container(trak, &mut own)?;
    read_container(mdia, &mut own)?;
    let has_user_data = find(trak, b"udta").is_some_and(|udta| boxes(udta).next().is_some());
    require(own.is_empty() && !has_user_data, "a track has tags of its own")?;

    let mut references = boxes(find(trak, b"tref").unwrap_or_default());
    require(!references.any(|(kind, _)| &kind == b"chap"), "it has chapters")?;

    let handler = child(mdia, b"hdlr")?.get(HANDLER_NAME_AT..).unwrap_or_default();
    require(handler.len() <= TEXT_BYTES_MAX, "a tag is long")?;
    Ok(json!({ "language": language(mdhd)?, "handler_name": String::from_utf8_lossy(handler) }))
}

fn language(mdhd: &[u8]) -> Result<String, Unusual> {
    const LANGUAGE_AT: usize = 20;
    /// Lower values are languages of the Macintosh.
    const PACKED_MIN: u32 = 0x400;

    Ok(match u32_at(mdhd, LANGUAGE_AT).ok_or("its header is cut off")? >> 16 {
        0 => "eng".to_owned(),
        0x7fff => "und".to_owned(),
        packed @ PACKED_MIN.. => [10, 5, 0]
            .iter()
            .map(|shift| char::from(0x60 + (packed >> shift & 0x1f) as u8))
            .collect(),
        _ => return Err("its language is rare".into()),
    })
}

/// Reads the tags in the user data and the metadata directly inside a box.
fn read_container(parent: &[u8], tags: &mut Tags) -> Result<(), Unusual> {
    for (kind, content) in boxes(parent) {
        refuse_unread(kind)?;
        match &kind {
            b"udta" => read_user_data(content, tags)?,
            b"meta" => read_metadata(content, tags)?,
            _ => {}
        }
    }
    Ok(())
}

fn read_user_data(udta: &[u8], tags: &mut Tags) -> Result<(), Unusual> {
    for (kind, content) in boxes(udta) {
        refuse_unread(kind)?;
        require(&kind != b"udta", "its tags are nested")?;
        if &kind == b"meta" {
            read_metadata(content, tags)?;
        } else if let Some(name) = user_data_name(kind) {
            // The text follows its length and its language.
            let (length, text) = content.split_first_chunk::<4>().ok_or("a tag is cut off")?;
            let text = text.get(..u16::from_be_bytes([length[0], length[1]]).into());
            insert(tags, name, text.ok_or("a tag is cut off")?)?;
        }
    }
    Ok(())
}

/// Reads a list of items, which are named by their boxes or by a list of keys.
fn read_metadata(meta: &[u8], tags: &mut Tags) -> Result<(), Unusual> {
    const UTF_8: u32 = 1;

    // The box has a version in MP4, and none in QuickTime.
    let meta = meta.strip_prefix(&[0; 4]).unwrap_or(meta);
    let keys = find(meta, b"keys").and_then(|keys| keys.get(8..));
    let keys = Vec::from_iter(boxes(keys.unwrap_or_default()).map(|(_, key)| key));

    for (kind, item) in boxes(find(meta, b"ilst").unwrap_or_default()) {
        refuse_unread(kind)?;
        let key = (u32::from_be_bytes(kind) as usize).checked_sub(1).and_then(|at| keys.get(at));
        let name = match key {
            Some(key) => str::from_utf8(key).ok().filter(|name| is_used_tag(name)),
            None => user_data_name(kind),
        };
        let Some(name) = name else { continue };

        // The text follows its type and its locale.
        let data = child(item, b"data")?;
        require(u32_at(data, 0) == Some(UTF_8), "a tag is no text")?;
        insert(tags, name, data.get(8..).ok_or("a tag is cut off")?)?;
    }
    Ok(())
}

fn refuse_unread(kind: [u8; 4]) -> Result<(), Unusual> {
    if UNREAD_BOXES.contains(&&kind) {
        return Err(Unusual(format!("it has a {} box", kind.escape_ascii())));
    }
    Ok(())
}

fn user_data_name(kind: [u8; 4]) -> Option<&'static str> {
    USER_DATA.iter().find(|(known, _)| **known == kind).map(|(_, name)| *name)
}

/// Adds a tag. Only printable ASCII means the same in all encodings, and of two values ffprobe may report either.
fn insert(tags: &mut Tags, name: &str, text: &[u8]) -> Result<(), Unusual> {
    let is_plain = (1..=TEXT_BYTES_MAX).contains(&text.len())
        && text.iter().all(|byte| (b' '..=b'~').contains(byte));
    require(is_plain, "a tag is empty, long or not ASCII")?;

    let text = String::from_utf8_lossy(text).into_owned();
    let earlier = tags.insert(name.to_ascii_lowercase(), text.clone());
    require(earlier.is_none_or(|earlier| earlier == text), "a tag has two values")
}

fn iso_time(seconds: u32) -> String {
    let CalendarDay { year, month, day } = CalendarDay::at(i64::from(seconds) * 1_000);
    let (hour, minute, second) = (seconds / 3_600 % 24, seconds / 60 % 60, seconds % 60);
    format!("{year}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.000000Z")
}
