//! Properties of pieces, playlists and the ladder.

use std::collections::BTreeSet;

use bytes::Bytes;
use proptest::{collection::vec, prelude::*, sample::select};
use vs_core::{
    manifest::{Track, TrackKind},
    media::{
        boxes::{boxes, find, u32_at},
        index::FragmentStart::{self, Dependent, Key, RecoveryPoint},
        mp4::Header,
        rendition::Rendition,
    },
    subtitles::webvtt,
};

use super::{
    dash, hls,
    pieces::{Boundary, Piece},
    presentation::{Audience, Presentation, Stream},
    retime::Retimer,
};
use crate::{
    codec::audio::parse_aac,
    encode::{ladder::missing_renditions, renditions::plan::Plan},
    frames::mp4,
};

const SECOND: u64 = 1_000_000;

/// Duration, bytes and first frame.
type Fragment = (u64, u64, FragmentStart);

/// Whole frames at 25 a second, with many, few or no further keys.
fn fragments() -> impl Strategy<Value = Vec<Fragment>> {
    let with_keys = |share| {
        let other = select(vec![Dependent, Dependent, RecoveryPoint]);
        let fragment = (1u64..=50, 1u64..900_000, prop::bool::weighted(share), other).prop_map(
            |(frames, bytes, is_key, other)| {
                (frames * 40_000, bytes, if is_key { Key } else { other })
            },
        );
        vec(fragment, 0..90).prop_map(|rest| [vec![(SECOND, 99, Key)], rest].concat())
    };
    select(vec![0.0, 0.1, 0.4, 1.0]).prop_flat_map(with_keys)
}

fn mp4_box(kind: &[u8; 4], contents: &[&[u8]]) -> Vec<u8> {
    let body = contents.concat();
    [&u32::try_from(body.len() + 8).expect("small").to_be_bytes()[..], kind, &body].concat()
}

fn words(kind: &[u8; 4], words: &[u32]) -> Vec<u8> {
    mp4_box(kind, &[&words.iter().flat_map(|word| word.to_be_bytes()).collect::<Vec<_>>()])
}

/// H.264 High at 90 kHz, with an empty edit if it is delayed.
fn init(delay_ms: u32, skipped: u32) -> Vec<u8> {
    let head = if delay_ms > 0 { vec![0, 2, delay_ms, u32::MAX, 1 << 16] } else { vec![0, 1] };
    let edts = mp4_box(b"edts", &[&words(b"elst", &[head, vec![0, skipped, 1 << 16]].concat())]);
    let entry = mp4_box(b"avc1", &[&[0; 78], &mp4_box(b"avcC", &[&[1, 100, 0, 31, 0xff]])]);
    let minf = mp4_box(b"minf", &[&mp4_box(b"stbl", &[&mp4_box(b"stsd", &[&[0; 8], &entry])])]);
    let trak = mp4_box(
        b"trak",
        &[&edts, &mp4_box(b"mdia", &[&words(b"mdhd", &[0, 0, 0, 90_000, 0]), &minf])],
    );
    mp4_box(
        b"moov",
        &[
            &words(b"mvhd", &[0, 0, 0, 1_000, 0]),
            &trak,
            &mp4_box(b"mvex", &[&words(b"trex", &[0; 6])]),
        ],
    )
}

fn video(name: &str) -> Track {
    Track {
        width: 1_280,
        height: 720,
        fps_milli: 25_000,
        init: init(0, 0),
        ..Track::new(name, TrackKind::Video, "h264")
    }
}

fn stream(track: Track, fragments: &[Fragment], aligned: &[Piece]) -> Stream {
    let mut boundaries = Vec::new();
    let mut offset = 0;
    let mut time_us = 0;
    for &(us, bytes, start) in fragments {
        boundaries.push(Boundary { offset, time_us, start });
        (offset, time_us) = (offset + bytes, time_us + us);
    }
    Stream::new(
        Track { bytes: offset + track.init.len() as u64, duration_us: time_us, ..track },
        boundaries,
        aligned,
    )
}

fn short(track: Track) -> Stream {
    stream(track, &[(SECOND, 999, Key); 9], &[])
}

fn presentation(streams: Vec<Stream>) -> Presentation {
    Presentation { streams, ..Presentation::default() }
}

fn number_after(text: &str, label: &str) -> u64 {
    let (_, rest) = text.split_once(label).expect("it has the label");
    rest.chars().take_while(char::is_ascii_digit).collect::<String>().parse().expect("a number")
}

/// RFC 8216, 4.1, by trying all runs. The whole track counts too, since it may be too short for
/// any.
fn measured_peak_bps(pieces: &[Piece], target_s: u64) -> u64 {
    let rate = |run: &[Piece]| {
        let us: u64 = run.iter().map(|piece| piece.duration_us).sum();
        let bytes: u64 = run.iter().map(|piece| piece.bytes.end - piece.bytes.start).sum();
        let counts = run.len() == pieces.len()
            || (target_s * SECOND..=3 * target_s * SECOND).contains(&(2 * us));
        counts.then(|| (bytes * 8 * SECOND).div_ceil(us))
    };
    (1..=pieces.len())
        .flat_map(|count| pieces.windows(count))
        .filter_map(rate)
        .max()
        .expect("it has pieces")
}

proptest! {
    #[test]
    fn pieces_tile_the_track_from_key_to_key(fragments in fragments()) {
        let Stream { track, pieces, boundaries, is_independent, .. } = stream(video("v0"), &fragments, &[]);
        let keys: Vec<_> = boundaries.iter().filter(|at| at.start >= if is_independent { Key } else { RecoveryPoint }).collect();
        let is_good = |us: u64| (4 * SECOND..=6 * SECOND).contains(&us);
        let mut end = (0, 0);
        for piece in pieces {
            assert_eq!((piece.bytes.start, piece.start_us), end);
            assert!(keys.iter().any(|key| (key.offset, key.time_us) == end) && !piece.bytes.is_empty(), "{piece:?}");
            let keys_allow = keys.iter().any(|key| is_good(key.time_us.saturating_sub(piece.start_us)));
            assert_eq!(is_good(piece.duration_us), keys_allow, "{piece:?}");
            end = (piece.bytes.end, piece.start_us + piece.duration_us);
        }
        assert_eq!(end, (track.bytes - track.init.len() as u64, track.duration_us));
    }

    #[test]
    fn a_rendition_has_close_keys_and_is_cut_where_its_source_is(fragments in fragments(), off_us in -999i64..999) {
        let source = stream(video("v0"), &fragments, &[]);
        let plan = Plan::of(&presentation(vec![source.clone()]), "360p").expect("it has a source");
        let keys = (0..plan.piece_count()).flat_map(|piece| plan.key_times_us(piece));
        let times: Vec<_> = keys.chain([source.track.duration_us]).collect();
        let mut made: Vec<_> = times.windows(2).map(|pair| (pair[1] - pair[0], 9, Key)).collect();
        assert!(times[0] == 0 && made.iter().all(|(us, ..)| (1..=5 * SECOND).contains(us)), "{times:?}");
        // another time base rounds differently
        made[0].0 = made[0].0.saturating_add_signed(off_us);
        let rendition = stream(video("360p"), &made, &source.pieces);
        for piece in &source.pieces {
            assert!(rendition.pieces.iter().any(|other| other.start_us.abs_diff(piece.start_us) < 1_000), "{piece:?}");
        }
    }

    #[test]
    fn playlists_have_the_measured_peak_and_one_target_duration(picture in fragments(), audio in fragments()) {
        let audio = stream(Track::new("a0", TrackKind::Audio, "opus"), &audio, &[]);
        let all = presentation(vec![stream(video("v0"), &picture, &[]), audio]);
        let target_s = number_after(&hls::media_playlist(&all, None), "TARGETDURATION:");
        for stream in all.streams.iter().map(Some).chain([None]) {
            let text = hls::media_playlist(&all, stream);
            assert_eq!(number_after(&text, "TARGETDURATION:"), target_s);
            assert!(text.contains("#EXT-X-PLAYLIST-TYPE:VOD\n") && text.ends_with("#EXT-X-ENDLIST\n"));
            let entries = text.lines().filter(|line| line.starts_with("#EXTINF"));
            let lengths: Vec<_> = entries.map(|line| number_after(&line.replace('.', ""), ":")).collect();
            assert!(lengths.iter().all(|us| *us < target_s * SECOND + SECOND / 2), "{text}");
            assert_eq!(lengths.iter().sum::<u64>(), stream.map_or(all.duration_us(), |stream| stream.track.duration_us));
        }
        let peaks = [0, 1].map(|at| measured_peak_bps(&all.streams[at].pieces, target_s));
        let master = hls::master_playlist(&all, Audience::Source);
        assert_eq!(number_after(&master, ":BANDWIDTH="), peaks[0] + peaks[1]);
        assert!(master.contains("CODECS=\"avc1.64001f,Opus\""), "{master}");
        assert_eq!(number_after(&dash::manifest(&all, Audience::Source), "bandwidth=\""), peaks[0]);
    }

    #[test]
    fn no_language_changes_the_structure_of_a_playlist(
        languages in vec("[a-z]{2,3}|de|ger|(en)?[\"<>&,#\r\n\\x00]{1,3}[a-z]{0,2}|.{0,20}", 4),
    ) {
        let texts = |languages: &[String]| {
            let track = |at: usize, kind, codec: &str| {
                Track { language: languages.get(at).cloned(), ..Track::new(format!("t{at}"), kind, codec) }
            };
            let streams = [video("v0"), track(0, TrackKind::Audio, "opus"), track(1, TrackKind::Audio, "opus")];
            let subtitles = [2, 3].map(|at| track(at, TrackKind::Subtitle, "webvtt")).into();
            let all = Presentation { streams: streams.map(short).into(), subtitles, ..Presentation::default() };
            [hls::master_playlist(&all, Audience::Browsers), dash::manifest(&all, Audience::Browsers)]
        };
        let structure = |text: String| text.replace(|c: char| !c.is_control() && !"\"<>&#".contains(c), "");
        assert_eq!(texts(&languages).map(structure), texts(&[]).map(structure));
        let [master, _] = texts(&languages);
        let names: BTreeSet<_> = master.lines().filter_map(|line| Some(line.split_once(",LANGUAGE=")?.0)).collect();
        assert_eq!((names.len(), master.matches("DEFAULT=YES").count()), (4, 1), "{master}");
    }

    #[test]
    fn retiming_keeps_lengths_and_shown_times_in_any_slices(
        delay_ms in prop_oneof![Just(0u32), 1u32..400],
        skipped in 0u32..9_000,
        fragments in vec((0u64..1 << 40, 0usize..3), 1..6),
        slices in vec(prop_oneof![1usize..9, 1usize..300], 1..9),
    ) {
        let moof = |time: u64| {
            mp4_box(b"moof", &[&mp4_box(b"traf", &[&mp4_box(b"tfdt", &[&[1, 0, 0, 0], &time.to_be_bytes()])])])
        };

        // frames that look like boxes must stay as they are
        let track = |added: i64| -> Vec<u8> {
            let fragment = |&(time, frames): &(u64, usize)| {
                [moof(time.saturating_add_signed(added)), mp4_box(b"mdat", &[&moof(7).repeat(frames)])].concat()
            };
            fragments.iter().flat_map(fragment).collect()
        };

        let stored = init(delay_ms, skipped);
        let (mut retimer, patched) = Retimer::new(&stored);
        let edts = [b"moov", b"trak", b"edts"].into_iter().try_fold(&patched[..], find).expect("kept");
        assert_eq!((patched.len(), find(edts, b"elst").and_then(|elst| u32_at(elst, 4))), (stored.len(), Some(1)));
        assert_eq!(boxes(edts).map(|(_, body)| body.len() + 8).sum::<usize>(), edts.len());

        let mut rest = Bytes::from(track(0));
        let mut served = Vec::new();
        for &bytes in slices.iter().cycle().take(rest.len()) {
            served.extend(retimer.push(rest.split_to(bytes.min(rest.len()))));
        }
        let shift = i64::from(delay_ms) * 90 - i64::from(skipped);
        assert_eq!(served.concat(), track(shift - Header::of_init(&patched).expect("valid").shift));
    }

    #[test]
    fn the_ladder_is_never_above_the_source(width in 2u32..2_500, height in 2u32..2_500, codec in "h264|hevc") {
        let mut all = presentation(vec![short(Track { width, height, codec, ..video("v0") })]);
        let auto = Rendition::parse_list("auto").expect("valid");
        let mut sizes = BTreeSet::new();
        for name in missing_renditions(&all, auto.clone()) {
            let made = Plan::of(&all, &name).expect("it has a source").track;
            assert!(made.width <= width && made.height <= height && (made.width | made.height) & 1 == 0, "{made:?}");
            assert!(sizes.insert((made.width, made.height)), "{name} repeats a size");
            all.streams.push(short(Track { init: init(0, 0), ..made }));
        }
        assert!(all.plays_in_browsers() && missing_renditions(&all, auto).is_empty());
    }

    #[test]
    fn a_cue_is_whole_in_each_piece_that_shows_it(
        cues in vec((0u64..40, 1u64..30, "(id\n)?", "( line:0)?"), 0..9),
        first in select(vec![0u32, 598]),
        newline in "\r?\n",
    ) {
        // in half seconds, so that cues often touch the edge of a piece
        let time = |halves| webvtt::timestamp(u64::from(first) * 6 * SECOND + halves * SECOND / 2);
        let cue = |(from, length, id, settings): &(u64, u64, String, String)| {
            let start = time(*from);
            format!("{id}{} --> {}{settings}\ntwo\nlines\n\n", start.strip_prefix("00:").unwrap_or(&start), time(from + length))
        };
        let file = format!("WEBVTT\n\nNOTE no cue\n\n{}", cues.iter().map(cue).collect::<String>()).replace('\n', &newline);
        for no in 0..7 {
            let shown = cues.iter().filter(|(from, length, ..)| (*from..from + length).any(|half| half / 12 == u64::from(no)));
            let shown: String = shown.map(cue).collect();
            let expected = format!("WEBVTT\nX-TIMESTAMP-MAP=MPEGTS:0,LOCAL:00:00:00.000\n\n{shown}");
            assert_eq!(webvtt::piece(file.trim_end(), first + no), expected);
        }
    }
}

#[test]
fn browsers_get_renditions_alone_where_idr_pictures_are_over_20_s_apart() {
    for (gap_s, missing, offered) in
        [(20, &[][..], &["v0", "360p"][..]), (21, &["720p"], &["360p"])]
    {
        let fragments: Vec<_> = (0..60)
            .map(|at| (SECOND, 9, if at % gap_s == 0 { Key } else { RecoveryPoint }))
            .collect();
        let mut all = presentation(vec![stream(video("v0"), &fragments, &[])]);
        assert_eq!(missing_renditions(&all, vec![]), missing);
        all.streams.push(short(video("360p")));
        let names = |audience| {
            all.video(audience).iter().map(|stream| stream.track.name.clone()).collect::<Vec<_>>()
        };
        assert_eq!(names(Audience::Browsers), offered);
        assert_eq!(names(Audience::Source), ["v0"]);
        let is_independent =
            |audience| hls::master_playlist(&all, audience).contains("INDEPENDENT-SEGMENTS");
        assert_eq!(
            [Audience::Browsers, Audience::Source].map(is_independent),
            [true, missing.is_empty()]
        );
    }
}

#[test]
fn each_audio_group_of_all_tracks_has_every_language() {
    let audio = |name: &str, codec: &str, language: &str| {
        let format = parse_aac(&[0x11, 0x90]);
        let init =
            if codec == "aac" { mp4::init(None, format.as_ref()).to_vec() } else { Vec::new() };
        let track = Track::new(name, TrackKind::Audio, codec);
        short(Track { language: Some(language.to_owned()), init, ..track })
    };
    let film = presentation(vec![
        short(video("v0")),
        audio("a0", "ac3", "eng"),
        audio("a0-aac", "aac", "eng"),
        audio("a1", "aac", "deu"),
    ]);

    let text = hls::master_playlist(&film, Audience::All);
    let members = |group: &str| {
        let lines = text.lines().filter(|line| line.contains(&format!("GROUP-ID=\"{group}\"")));
        Vec::from_iter(lines.filter_map(|line| line.split("tracks/").nth(1)?.split('/').next()))
    };
    assert_eq!(
        [members("audio"), members("audio-mp4a.40.2")],
        [["a0", "a1"], ["a0-aac", "a1"]],
        "{text}"
    );
    assert!(text.contains(",ac-3,mp4a.40.2\""), "{text}");
    assert_eq!(text.matches(",X-STAND-IN=YES\n").count(), 1);
}
