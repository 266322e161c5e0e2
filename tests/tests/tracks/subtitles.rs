//! The text, the languages and the flags of subtitles.

use encoding_rs::{
    GBK, KOI8_U, SHIFT_JIS, WINDOWS_1250, WINDOWS_1251, WINDOWS_1252, WINDOWS_1254, WINDOWS_1255,
};
use serde_json::json;
use vs_tests::line::vsctl;

use super::library::{Library, attribute, column, subrip};

#[test]
fn subtitles_are_read_in_their_encoding_and_the_upload_names_it() {
    let library = Library::start();
    library.clip("Codepage.mp4");
    let files = [
        ("ru", WINDOWS_1251, "Привет, как дела сегодня?"),
        ("pl", WINDOWS_1250, "Zażółć gęślą jaźń"),
        ("tr", WINDOWS_1254, "Işık ağacın altında"),
        ("zh", GBK, "你好，今天天气很好"),
        ("ja", SHIFT_JIS, "こんにちは、元気ですか"),
        ("fr", WINDOWS_1252, "Ça va très bien"),
    ];
    for (language, encoding, text) in files {
        library.write(&format!("Codepage.{language}.srt"), encoding.encode(&subrip(text)).0);
    }

    let output = library.upload(&["Codepage.mp4"]);
    let tracks = library.tracks("Codepage", "subtitle");
    let text_in = |language: &str| {
        let track = tracks.iter().find(|track| track["language_tag"] == language);
        library.subtitles("Codepage", track.expect(language))
    };
    for (language, encoding, text) in files {
        assert!(text_in(language).contains(text), "{}", text_in(language));
        output.says(&[&format!("Codepage.{language}.srt: read as {}", encoding.name())]);
    }

    let unmarked = Vec::from_iter(subrip("Привет").encode_utf16().flat_map(u16::to_le_bytes));
    library.write("unmarked.srt", unmarked);
    let add = "track add Codepage unmarked.srt";
    vsctl(library.tools(), add).exits_nonzero().says(&["--encoding"]);
    vsctl(library.tools(), &format!("{add} --encoding utf-16le")).ok();
    let added = library.tracks("Codepage", "subtitle").pop().expect("it was added");
    assert!(library.subtitles("Codepage", &added).ends_with("\nПривет\n"));

    library.write("typed.egn.srt", subrip("one") + "\n2\n00:00:03,600 -> 00:00:03,900\ntwo\n");
    vsctl(library.tools(), "track add Codepage typed.egn.srt").ok().says(&["has no language"]);
    let added = library.tracks("Codepage", "subtitle").pop().expect("it was added");
    assert!(library.subtitles("Codepage", &added).ends_with("03.600 --> 00:00:03.900\ntwo\n"));

    // One letter is too little for any detector.
    library.write("short.srt", KOI8_U.encode(&subrip("ґ")).0);
    vsctl(library.tools(), "track add Codepage short.srt --encoding koi8-u").ok();
    let added = library.tracks("Codepage", "subtitle").pop().expect("it was added");
    assert!(library.subtitles("Codepage", &added).ends_with("\nґ\n"));
    assert_eq!(vsctl(library.tools(), "upload Codepage.mp4 --encoding klingon").code, 2);
}

#[test]
fn languages_keep_their_script_and_region() {
    let library = Library::start();
    library.clip("Regions.mp4");
    for code in ["chs", "ger", "pob", "pt-PT", "es-419", "zh-Hant"] {
        library.write(&format!("Regions.{code}.srt"), subrip(code));
    }
    let _ = library.upload(&["Regions.mp4"]);

    let tracks = library.tracks("Regions", "subtitle");
    let tags = ["zh-Hans", "de", "pt-BR", "pt-PT", "es-419", "zh-Hant"];
    assert_eq!(column(&tracks, "language_tag"), json!(tags));
    assert_eq!(column(&tracks, "language"), json!(["zho", "ger", "por", "por", "spa", "zho"]));

    let lines = library.media_lines("Regions", "SUBTITLES");
    let all = |name| lines.iter().map(|line| attribute(line, name)).collect::<Vec<_>>();
    assert_eq!(all("LANGUAGE"), tags);
    assert_eq!(all("NAME")[..3], ["Chinese (Simplified)", "German", "Portuguese (Brazil)"]);
    assert_eq!(all("DEFAULT"), ["NO"; 6]);

    for (asked, track) in [("de", "s1"), ("pt-PT", "s3")] {
        assert_eq!(library.played("Regions", &["--subs", asked]), ["v0", "a0", track]);
    }
}

#[test]
fn forced_subtitles_show_by_themselves_and_a_language_means_the_full_ones() {
    let library = Library::start();
    library.clip("Beside.mp4");
    for ending in ["en", "en.forced", "en.sdh"] {
        library.write(&format!("Beside.{ending}.srt"), subrip(ending));
    }
    library.ffmpeg(
        "-i Beside.mp4 -i Beside.en.forced.srt -i Beside.en.srt -i Beside.en.sdh.srt -map 0 -map 1 \
         -map 2 -map 3 -c copy -metadata:s:s language=eng -metadata:s:s:1 title=Full \
         -disposition:s:0 default+forced -disposition:s:1 0 -disposition:s:2 hearing_impaired",
        "Inside.mkv",
    );
    let _ = library.upload(&["Beside.mp4", "Inside.mkv"]);

    let offered = |video| {
        let describe = |line: &String| {
            ["NAME", "DEFAULT", "FORCED"].map(|name| attribute(line, name)).join("|")
        };
        library.media_lines(video, "SUBTITLES").iter().map(describe).collect::<Vec<_>>()
    };
    assert_eq!(offered("Beside"), ["English|NO|", "English, SDH|NO|", "English, Forced|NO|YES"]);
    assert_eq!(
        offered("Inside"),
        ["English, Forced|YES|YES", "English, Full|NO|", "English, SDH|NO|"]
    );
    let manifest = library.get("Inside", "manifest.mpd").text();
    assert!(
        manifest.contains("\"forced-subtitle\"") && manifest.contains("\"caption\""),
        "{manifest}"
    );

    assert_eq!(library.played("Inside", &[]), ["v0", "a0", "s0"]);
    assert_eq!(library.played("Inside", &["--subs", "eng"]), ["v0", "a0", "s1"]);
    assert_eq!(library.played("Inside", &["--subs", "off"]), ["v0", "a0"]);
}

#[test]
fn substation_alpha_gives_the_same_clean_text_beside_and_inside_a_file() {
    let library = Library::start();
    library.clip("Beside.mp4");
    library.write(
        "Beside.en.ass",
        r"[Script Info]
ScriptType: v4.00+

[V4+ Styles]
Format: Name, Fontname, Fontsize
Style: Default,Arial,20

[Events]
Format: Layer, Start, End, Style, Name, MarginL, MarginR, MarginV, Effect, Text
Dialogue: 0,0:00:00.20,0:00:01.00,Default,,0,0,0,,{\i1}Spoken{\i0}, first\Nsecond line{check this}
Dialogue: 0,0:00:02.00,0:00:03.00,Default,,0,0,0,,{\an7\pos(9,9)\p4}m 0 0 l 720 0 720 320 0 320{\p0}
Dialogue: 0,0:00:03.00,0:00:03.90,Default,,0,0,0,,{=1}{\pos(60,30)\bord4}Bakery
Dialogue: 1,0:00:03.00,0:00:03.90,Default,,0,0,0,,{=1}{\pos(60,30)\bord0}Bakery
",
    );
    // Without audio, whose first frame would move all other times.
    library.ffmpeg("-i Beside.mp4 -i Beside.en.ass -map 0:v -map 1 -c copy", "Inside.mkv");
    let _ = library.upload(&["Beside.mp4", "Inside.mkv"]);

    let expected = "WEBVTT\n\n00:00:00.200 --> 00:00:01.000\n<i>Spoken</i>, first\nsecond line\n\n\
                    00:00:03.000 --> 00:00:03.900 line:0\nBakery\n";
    for video in ["Beside", "Inside"] {
        assert_eq!(
            library.subtitles(video, &library.tracks(video, "subtitle")[0]),
            expected,
            "{video}"
        );
    }
}

/// PGS with one white bar, which is shown from half a second on.
fn bitmap_subtitles() -> Vec<u8> {
    let segment = |kind: u8, body: &[u8]| {
        let length = u16::try_from(body.len()).expect("it is short").to_be_bytes();
        [b"PG", &45_000_u32.to_be_bytes()[..], &[0; 4], &[kind], &length, body].concat()
    };
    let bar = [0, 0x88, 1, 0, 0].repeat(2);
    [
        segment(0x16, &[0, 64, 0, 36, 16, 0, 0, 0x80, 0, 0, 1, 0, 0, 0, 0, 0, 9, 0, 9]),
        segment(0x17, &[1, 0, 0, 9, 0, 9, 0, 8, 0, 2]),
        segment(0x14, &[0, 0, 1, 235, 128, 128, 255]),
        segment(0x15, &[&[0, 0, 0, 0xc0, 0, 0, 14, 0, 8, 0, 2], &bar[..]].concat()),
        segment(0x80, &[]),
    ]
    .concat()
}

#[test]
fn an_upload_says_what_becomes_of_bitmap_subtitles() {
    let library = Library::start();
    library.clip("plain.mp4");
    library.write("bar.sup", bitmap_subtitles());
    library.ffmpeg(
        "-i plain.mp4 -i bar.sup -map 0 -map 1 -c copy -metadata:s:s language=eng",
        "Pgs.mkv",
    );

    library
        .upload(&["Pgs.mkv"])
        .says(&["bitmap subtitles (English)", "mpv shows them from the original"]);
    library
        .upload(&["Pgs.mkv", "--keep-original=false"])
        .says(&["bitmap subtitles (English), which are kept only"]);
}

#[test]
fn right_to_left_subtitles_for_older_players_are_marked_in_files_and_in_videos() {
    let library = Library::start();
    library.clip("plain.mp4");
    library.write("inside.srt", subrip(".القارب هنا"));
    library.ffmpeg("-i plain.mp4 -i inside.srt -c copy", "Harbour.mkv");
    library.write("Harbour.he.srt", WINDOWS_1255.encode(&subrip(".הסירה כבר כאן")).0);
    library.write("Harbour.fa.srt", subrip("قایق می\u{200c}رسد."));
    library.upload(&["Harbour.mkv"]);

    let tracks = library.tracks("Harbour", "subtitle");
    let texts = Vec::from_iter(tracks.iter().map(|track| library.subtitles("Harbour", track)));
    let lines = Vec::from_iter(texts.iter().filter_map(|text| text.trim_end().lines().last()));
    assert_eq!(lines, ["\u{200e}.القارب هنا", "قایق می\u{200c}رسد.", "\u{200e}.הסירה כבר כאן"]);
}
