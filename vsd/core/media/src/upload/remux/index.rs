//! Parses the `moov` box of an MP4 or MOV (ISO/IEC 14496-12) into its table of samples.

use std::iter::repeat_n;

use vs_core::media::boxes::{boxes, find, u32_at, words_at};

use super::{
    sample_entry::read_coding,
    table::{Edit, ListedTrack, SAMPLES_MAX, Sample, SampleTable},
    unusual::{Unusual, require},
};
use crate::frames::mp4::{EMPTY_EDIT, IDENTITY_MATRIX, ONE};

/// The version and flags with which a full box begins.
const VERSION_BYTES: usize = 4;

/// Lists the samples of a file, from the content of its `moov`.
///
/// # Errors
/// When any video or audio track is damaged or unusual.
pub fn list_samples(moov: &[u8]) -> Result<SampleTable, Unusual> {
    const MATRIX_AT: usize = 36;
    require(find(moov, b"mvex").is_none(), "it is fragmented")?;

    let mvhd = version_0(moov, b"mvhd")?;
    let movie_timescale = timescale_of(mvhd)?;
    require(words_at(mvhd, MATRIX_AT) == Some(IDENTITY_MATRIX), "the whole movie is transformed")?;

    let mut table = SampleTable { streams: 0, tracks: Vec::new() };
    let mut samples_left = SAMPLES_MAX;
    for (_, trak) in boxes(moov).filter(|(kind, _)| kind == b"trak") {
        if is_video_or_audio(trak)? {
            let track = read_track(table.streams, trak, movie_timescale, samples_left)?;
            samples_left -= track.samples.len();
            table.tracks.push(track);
        }
        table.streams += 1;
    }
    Ok(table)
}

pub(crate) fn is_video_or_audio(trak: &[u8]) -> Result<bool, Unusual> {
    const HANDLER: std::ops::Range<usize> = 8..12;
    let hdlr = child(child(trak, b"mdia")?, b"hdlr")?;
    Ok(matches!(hdlr.get(HANDLER), Some(b"vide" | b"soun")))
}

fn read_track(
    stream: usize,
    trak: &[u8],
    movie_timescale: u32,
    samples_max: usize,
) -> Result<ListedTrack, Unusual> {
    /// How the id of the box begins that describes a video of 360 degrees.
    const SPHERICAL: &[u8] = b"\xff\xcc\x82\x63";
    let is_spherical =
        |(kind, content): ([u8; 4], &[u8])| &kind == b"uuid" && content.starts_with(SPHERICAL);
    require(!boxes(trak).any(is_spherical), "its picture is a sphere")?;

    let mdia = child(trak, b"mdia")?;
    let minf = child(mdia, b"minf")?;
    let stbl = child(minf, b"stbl")?;
    require(is_self_contained(child(minf, b"dinf")?), "its samples are in another file")?;
    require(!has_other_keyframes(stbl), "it has keyframes that are no sync samples")?;

    let timescale = timescale_of(version_0(mdia, b"mdhd")?)?;
    let edit = find(trak, b"edts").map(|edts| read_edit(edts, timescale, movie_timescale));
    Ok(ListedTrack {
        stream,
        coding: read_coding(version_0(trak, b"tkhd")?, child(stbl, b"stsd")?)?,
        timescale,
        edit: edit.transpose()?,
        samples: read_samples(stbl, samples_max)?,
    })
}

/// Whether the only data reference of a track is its own file.
fn is_self_contained(dinf: &[u8]) -> bool {
    const IN_THIS_FILE: u32 = 1;
    let references = find(dinf, b"dref").and_then(|dref| dref.get(8..)).unwrap_or_default();
    let flags: Vec<_> = boxes(references).take(2).map(|(_, entry)| u32_at(entry, 0)).collect();
    flags == [Some(IN_THIS_FILE)]
}

/// Whether there are partial sync samples or a group of random access points, which ffmpeg takes for keyframes.
fn has_other_keyframes(stbl: &[u8]) -> bool {
    boxes(stbl).any(|(kind, content)| match &kind {
        b"stps" => true,
        b"sbgp" => content.get(4..8) == Some(b"rap "),
        _ => false,
    })
}

fn read_edit(edts: &[u8], timescale: u32, movie_timescale: u32) -> Result<Edit, Unusual> {
    let to_ticks = |duration: u32| {
        let movie_timescale = u64::from(movie_timescale);
        (u64::from(duration) * u64::from(timescale) + movie_timescale / 2) / movie_timescale
    };

    let edits: Vec<[u32; 3]> = rows(version_0(edts, b"elst")?)?.take(3).collect();
    let (delay, [duration, start, rate]) = match edits[..] {
        [edit] => (0, edit),
        [[delay, EMPTY_EDIT, _], edit] => (delay, edit),
        _ => return Err("it has several edits".into()),
    };
    require(duration > 0 && start.cast_signed() >= 0 && rate == ONE, "its edit is unusual")?;

    let delay = u32::try_from(to_ticks(delay)).map_err(|_| "it starts too late")?;
    Ok(Edit { delay, start, duration: to_ticks(duration) })
}

fn read_samples(stbl: &[u8], samples_max: usize) -> Result<Vec<Sample>, Unusual> {
    let stsz = version_0(stbl, b"stsz")?;
    require(u32_at(stsz, VERSION_BYTES) == Some(0), "all its samples have one size")?;

    // Behind that common size, `stsz` has a count and rows like every other table.
    let sizes = rows::<1>(&stsz[VERSION_BYTES..])?;
    require((1..=samples_max).contains(&sizes.len()), "it has no samples, or too many")?;

    let stss = find(stbl, b"stss");
    let is_sync = stss.is_none();
    let blank = Sample { offset: 0, bytes: 0, duration: 0, composition_offset: 0, is_sync };
    let mut samples: Vec<_> = sizes.map(|[bytes]| Sample { bytes, ..blank }).collect();

    fill_runs(&mut samples, child(stbl, b"stts")?, |sample, ticks| sample.duration = ticks)?;
    if let Some(ctts) = find(stbl, b"ctts") {
        fill_runs(&mut samples, ctts, |sample, ticks| {
            sample.composition_offset = ticks.cast_signed();
        })?;
    }
    if let Some(stss) = stss {
        for [number] in rows(stss)? {
            let sample = (number as usize).checked_sub(1).and_then(|at| samples.get_mut(at));
            sample.ok_or("a sync sample does not exist")?.is_sync = true;
        }
    }
    fill_offsets(&mut samples, stbl)?;
    Ok(samples)
}

/// Gives each sample its value from a run-length coded table, which must cover them exactly.
fn fill_runs(
    samples: &mut [Sample],
    table: &[u8],
    set: impl Fn(&mut Sample, u32),
) -> Result<(), Unusual> {
    let covered: u64 = rows::<2>(table)?.map(|[count, _]| u64::from(count)).sum();
    require(covered == samples.len() as u64, "its tables differ in length")?;

    let values = rows(table)?.flat_map(|[count, value]| repeat_n(value, count as usize));
    for (sample, value) in samples.iter_mut().zip(values) {
        set(sample, value);
    }
    Ok(())
}

/// Places the samples. They lie in runs without gaps, which the format calls chunks.
fn fill_offsets(samples: &mut [Sample], stbl: &[u8]) -> Result<(), Unusual> {
    const FIRST_DESCRIPTION: u32 = 1;
    let chunk_offsets: Vec<u64> = match find(stbl, b"co64") {
        Some(co64) => {
            rows(co64)?.map(|[high, low]| u64::from(high) << 32 | u64::from(low)).collect()
        }
        None => rows(child(stbl, b"stco")?)?.map(|[offset]| offset.into()).collect(),
    };

    // A row of `stsc` holds from the chunk that it names until the next row.
    let mut layouts = rows::<3>(child(stbl, b"stsc")?)?.peekable();
    let mut samples_per_chunk = 0;
    let mut unplaced = samples;
    for (number, mut offset) in (1..).zip(chunk_offsets) {
        if let Some([_, count, description]) = layouts.next_if(|[first, ..]| *first == number) {
            require(description == FIRST_DESCRIPTION, "its codec changes")?;
            samples_per_chunk = count as usize;
        }

        let chunk = unplaced.split_off_mut(..samples_per_chunk).filter(|chunk| !chunk.is_empty());
        for sample in chunk.ok_or("its chunks do not fit its samples")? {
            sample.offset = offset;
            offset = sample.end();
        }
    }
    require(unplaced.is_empty() && layouts.next().is_none(), "its chunks do not fit its samples")
}

/// The rows of a full box that has their count and then rows of `N` words.
fn rows<const N: usize>(table: &[u8]) -> Result<impl ExactSizeIterator<Item = [u32; N]>, Unusual> {
    let count = u32_at(table, VERSION_BYTES).ok_or("a table is cut off")? as usize;
    let rows = table[VERSION_BYTES + 4..].chunks_exact(4 * N);
    require(rows.len() >= count, "a table is cut off")?;
    Ok(rows.take(count).map(|row| words_at(row, 0).unwrap_or([0; N])))
}

/// The ticks per second in an `mvhd` or `mdhd` of version 0.
pub(crate) fn timescale_of(header: &[u8]) -> Result<u32, Unusual> {
    const TIMESCALE_AT: usize = 12;
    let timescale = u32_at(header, TIMESCALE_AT).filter(|ticks| ticks.cast_signed() > 0);
    timescale.ok_or_else(|| "it has no timescale".into())
}

/// The content of a full box, unless its fields have 64 bits.
pub(crate) fn version_0<'a>(parent: &'a [u8], kind: &[u8; 4]) -> Result<&'a [u8], Unusual> {
    let content = child(parent, kind)?;
    require(content.first() == Some(&0), "a box has a later version")?;
    Ok(content)
}

pub(crate) fn child<'a>(parent: &'a [u8], kind: &[u8; 4]) -> Result<&'a [u8], Unusual> {
    find(parent, kind).ok_or_else(|| Unusual(format!("it has no {} box", kind.escape_ascii())))
}
