//! A guest does not learn where a video was recorded.

use std::{fs, path::Path};

use vs_tests::{
    media::{Clip, ffmpeg::ffmpeg},
    program,
    secured::{Issued, Library, token_of},
};

use crate::browsing::household::write;

const PLACE: &str = "+48.8577+002.2950/";

fn contains(bytes: &[u8], text: &str) -> bool {
    bytes.windows(text.len()).any(|window| window == text.as_bytes())
}

/// The tags of a file, and the hashes of all its packets.
fn tags_and_packets(file: &Path) -> (String, String) {
    let tags = program::run(
        program::bare("ffprobe").args(["-v", "error", "-show_entries", "format_tags"]).arg(file),
    )
    .ok()
    .out();
    let mut hashing = program::bare("ffmpeg");
    hashing.args(["-v", "error", "-i"]).arg(file).args(["-c", "copy", "-f", "framemd5", "-"]);
    (tags, program::run(&mut hashing).ok().out())
}

#[test]
fn a_download_by_a_link_has_the_same_packets_and_no_location_unless_the_link_says_so() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let source = Clip::Short.path().display().to_string();
    let tag = format!("location={PLACE}");

    for (name, flags) in [
        ("a.mp4", &[][..]),
        ("b.mov", &[]),
        ("c.mov", &["-movflags", "use_metadata_tags"]),
        ("d.mkv", &[]),
    ] {
        let file = write(admin, name, "");
        let path = file.display().to_string();
        ffmpeg(
            &[&["-y", "-i", &source, "-c", "copy", "-metadata", &tag], flags, &[&path]].concat(),
        );
        let (tags, packets) = tags_and_packets(&file);
        assert!(tags.contains("48.857"), "{name}: {tags}");

        let id = admin.upload(&file, &[]).id;
        let download = |flags: &[&str], headers: &[(&str, &str)]| {
            let link = Issued::by(admin, &[&["share", &id, "--download"], flags].concat());
            library.ask("GET", &format!("{}/stream", link.path()), headers, "")
        };
        let whole = download(&["--with-location"], &[]);
        assert_eq!(whole.body, fs::read(&file).expect("readable"), "{name}");

        let copy = download(&[], &[]);
        let (tags, copied_packets) =
            tags_and_packets(&write(admin, &format!("copy-{name}"), &copy.body));
        assert!(!tags.contains("48.857") && !contains(&copy.body, "48.857"), "{name}: {tags}");
        assert_eq!(copied_packets, packets, "{name}");
        assert_ne!(
            copy.header("etag"),
            whole.header("etag"),
            "a download must not resume with the other file"
        );
        assert_eq!(download(&[], &[("range", "bytes=100-")]).body, copy.body[100..], "{name}");
    }
}

#[test]
fn a_picture_below_a_link_has_no_metadata() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let video = write(admin, "IMG_1.mp4", fs::read(Clip::Short.path()).expect("readable"));
    let photo = write(admin, "IMG_1.jpg", "");
    ffmpeg(&[
        "-y",
        "-f",
        "lavfi",
        "-i",
        "testsrc=size=64x48",
        "-frames:v",
        "1",
        &photo.display().to_string(),
    ]);

    // A comment segment follows the two bytes that begin a JPEG.
    let plain = fs::read(&photo).expect("readable");
    let comment =
        [&[0xff, 0xfe, 0, u8::try_from(2 + PLACE.len()).expect("short")], PLACE.as_bytes()]
            .concat();
    fs::write(&photo, [&plain[..2], &comment, &plain[2..]].concat()).expect("writable");

    let id = admin.upload(&video, &[]).id;
    assert!(contains(
        &library.ask_with(&token_of(admin), "GET", &format!("/videos/{id}/thumbnail")).body,
        PLACE
    ));

    let link = Issued::by(admin, &["share", &id]);
    for file in ["thumbnail", "thumbnail.jpg", "thumbnail.jpg?picture=poster"] {
        let picture = library.ask("GET", &format!("{}/{file}", link.path()), &[], "");
        assert_eq!(
            (picture.status, picture.header("content-type")),
            (200, Some("image/jpeg")),
            "{file}"
        );
        assert!(!contains(&picture.body, PLACE), "{file}");
    }
}

#[test]
fn a_guest_plays_the_frames_of_a_camcorder_without_their_position() {
    const NOTES: &[u8] = b"MDPM\x02\xb1North\xb2PLACE";
    let library = Library::start(&[]);
    let admin = library.admin();

    // ffmpeg inserts only text, which is then overwritten.
    let filler = "x".repeat(NOTES.len());
    let filter = format!("h264_metadata=sei_user_data=17ee8c60f84d11d98cd60800200c9a66+{filler}");
    let file = write(admin, "00000.mkv", "");
    let source = Clip::Short.path().display().to_string();
    ffmpeg(&["-y", "-i", &source, "-c", "copy", "-bsf:v", &filter, &file.display().to_string()]);
    let mut bytes = fs::read(&file).expect("readable");
    let at = bytes.windows(filler.len()).position(|it| it == filler.as_bytes()).expect("inserted");
    bytes[at..at + NOTES.len()].copy_from_slice(NOTES);
    fs::write(&file, bytes).expect("writable");

    let id = admin.upload(&file, &[]).id;
    let first_piece = |flags: &[&str]| {
        let link = Issued::by(admin, &[&["share", &id], flags].concat());
        let get = |file: &str| library.ask("GET", &format!("{}/{file}", link.path()), &[], "").body;
        let master = String::from_utf8(get("source.m3u8")).expect("text");
        let playlist = master.lines().find(|line| line.ends_with("index.m3u8")).expect("a video");
        get(&playlist.replace("index.m3u8", "0.m4s"))
    };
    let stored = first_piece(&["--download", "--with-location"]);
    let played = first_piece(&[]);
    assert!(contains(&stored, "PLAC") && !contains(&played, "PLAC"));
    assert_eq!(played.len(), stored.len());
}
