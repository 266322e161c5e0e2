//! A family's own files: their dates, old formats, crashed recordings, and an export of Google Photos.

use std::fs;

use serde_json::json;
use vs_tests::{
    Node, Tools,
    line::{must, text, vsctl},
    media::ffmpeg::ffmpeg,
    secured::Library,
};

use crate::browsing::household::{column, titles, video_bytes, write, write_video};

const ZONE: &str = "node.time_zone=America/Los_Angeles";

/// Records a short clip below `videos` with these options of ffmpeg.
fn record(tools: &Tools, name: &str, options: &str) {
    let path = write(tools, name, "").display().to_string();
    let input = "-y -f lavfi -i testsrc=s=64x36:d=0.4 -pix_fmt yuv420p -g 2";
    ffmpeg(&Vec::from_iter(input.split(' ').chain(options.split(' ')).chain([path.as_str()])));
}

/// Records an AVCHD clip whose frames say 23 July 2011, 16:45:12 +01:00.
fn record_avchd(tools: &Tools, name: &str) {
    const MESSAGE: &[u8] = b"MDPM\x02\x18\x02\x20\x11\x07\x19\x23\x16\x45\x12";

    // ffmpeg inserts only text, which is then overwritten.
    let filler = "x".repeat(MESSAGE.len());
    let filter = format!("h264_metadata=sei_user_data=17ee8c60f84d11d98cd60800200c9a66+{filler}");
    record(tools, name, &format!("-c:v libx264 -bsf:v filter_units=remove_types=6,{filter}"));

    let mut bytes = fs::read(tools.home().join("videos").join(name)).expect("the clip is there");
    let at = bytes
        .windows(filler.len())
        .position(|it| it == filler.as_bytes())
        .expect("the text is in one packet");
    bytes[at..at + MESSAGE.len()].copy_from_slice(MESSAGE);
    write(tools, name, bytes);
}

#[track_caller]
fn date_of(tools: &Tools, name: &str) -> String {
    let video = tools.show(name);
    format!("{} {}", text(&video["recorded_date"]), text(&video["recorded_source"]))
}

#[test]
fn one_evening_of_several_devices_is_in_order() {
    let node = Node::start(&[ZONE]);
    let tools = node.tools();
    record(tools, "A.mp4", "-metadata creation_time=2023-12-25T02:00:02Z");
    write_video(tools, "B 2023-12-24 19-00-00.mp4");
    record(
        tools,
        "C.mp4",
        "-metadata creation_time=2023-12-24T20:00:00Z -metadata:s:v handler_name=GoPro",
    );
    record(
        tools,
        "D.dv",
        "-target pal-dv -frames:v 2 -metadata creation_time=2023-12-24T21:00:00Z",
    );
    write_video(tools, "E.mp4");

    vsctl(tools, "upload -r videos").ok().says(&["guessed 1 date"]);
    assert_eq!(
        titles(tools, &["--sort", "recorded_at"]),
        ["A", "B 2023-12-24 19-00-00", "C", "D", "E"]
    );
    assert_eq!(date_of(tools, "D"), "2023-12-24T21:00:00-08:00 frames");
    vsctl(tools, "show E").ok().says(&[", guessed from"]);

    record_avchd(tools, "Z.MTS");
    must(tools, "upload videos/Z.MTS");
    vsctl(tools, &format!("upload {}", write_video(tools, "Y.mp4").display()))
        .ok()
        .says(&["guessed 1 date"]);
    assert_eq!(date_of(tools, "Z"), "2011-07-23T16:45:12+01:00 frames");

    must(tools, "video date C D --starting 2018-08-05");
    must(tools, "video date E --set 1966");
    vsctl(tools, "video date D E --shift -2h").exits_nonzero().says(&["no exact date to shift"]);
    assert_eq!(
        ["D", "E"].map(|name| date_of(tools, name)),
        ["2018-08-05T21:00:00-07:00 set", "1966 set"]
    );
    assert_eq!(column(&tools.items(&["search", "5 Aug 2018"]), "title"), ["C", "D"]);

    must(tools, "mv E 1987-06-21");
    must(tools, "video edit E --clear recorded");
    assert!(date_of(tools, "E").ends_with("file_time"));
    must(tools, "video date E --read-again");
    assert_eq!(date_of(tools, "E"), "1987-06-21 folder");
}

#[test]
fn a_trimmed_file_keeps_its_origin() {
    let node = Node::start(&[ZONE]);
    let tools = node.tools();
    let tags = "creation_time=2023-04-10T00:00:02Z com.samsung.android.utc_offset=+0900 model=Phone location=+35.01+135.76/ \
                comment=Windy description=Kyōto copyright=Ana";
    record(
        tools,
        "Trip.mp4",
        &format!("-movflags use_metadata_tags -metadata {}", tags.replace(' ', " -metadata ")),
    );
    must(tools, "upload -r videos");

    vsctl(tools, "clip Trip --from 0.1s --replace").ok().says(&["keeps the recording location"]);
    let _ = tools.download("Trip", &tools.home().join("trimmed.mp4"));
    tools.shell("ffprobe trimmed.mp4").ok().says(&[
        "2023-04-10T09:00:02+09:00",
        "Phone",
        "+35.01",
        "Windy",
        "Kyōto",
        "Ana",
    ]);
    assert_eq!(date_of(tools, "Trip"), "2023-04-10T09:00:02+09:00 tag");
}

#[test]
fn a_crashed_recording_comes_back_from_a_backup() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let crashed = [b"\0\0\0\x10ftypisom\0\0\0\0\0\0\0\0mdat".as_slice(), &[7; 5_000]].concat();
    write(tools, "Crash.mp4", &crashed);

    vsctl(tools, "upload -r videos").exits_nonzero().says(&["lost its index", "--keep-unplayable"]);
    for _ in 0..2 {
        must(tools, "upload -r videos --keep-unplayable");
    }
    for line in ["backup create saved", "purge Crash --yes", "backup restore saved --removed"] {
        must(tools, line);
    }

    assert_eq!(column(&tools.ls(&[]), "status"), ["failed"]);
    let copy = tools.home().join("copy.mp4");
    let _ = tools.download("Crash", &copy);
    assert_eq!(fs::read(copy).ok(), Some(crashed));
}

#[test]
fn takeout_keeps_what_google_photos_knew() {
    let node = Node::start(&[ZONE]);
    let tools = node.tools();
    for folder in ["Birthday", "Photos from 2016"] {
        write(tools, &format!("{folder}/IMG_1.mp4"), video_bytes(tools, "cake"));
    }
    let json = r#"{"description": "First steps", "photoTakenTime": {"timestamp": "1463853600"},
        "people": [{"name": "Ana"}], "favorited": true}"#;
    write(tools, "Photos from 2016/IMG_1.mp4.supplemental-metadata.json", json);

    vsctl(tools, "upload -r videos").ok().says(&["Birthday duplicates clips"]);
    vsctl(tools, "show IMG_1").ok().says(&[
        "First steps",
        "Ana",
        "Photos from 2016",
        "2016-05-21T11:00:00-07:00",
    ]);
    assert_eq!(column(&tools.items(&["search", "birthday"]), "title"), ["IMG_1"]);

    must(tools, "playlist rm favourites IMG_1");
    must(tools, "upload -r videos");
    assert_eq!(tools.show("IMG_1")["favourite"], false);
}

#[test]
fn a_video_of_googles_locked_folder_is_private_until_it_is_opened() {
    let library = Library::start(&[]);
    let admin = library.admin();
    write_video(admin, "IMG_2.mp4");
    let json = r#"{"photoTakenTime": {"timestamp": "1463853600"}, "inLockedFolder": true}"#;
    write(admin, "IMG_2.mp4.json", json);

    vsctl(admin, "upload -r videos").ok().says(&["so it is private"]);
    assert_eq!(admin.show("IMG_2")["viewers"], json!([]));

    must(admin, "video viewers IMG_2 --everyone --yes");
    must(admin, "upload -r videos");
    assert!(admin.show("IMG_2")["viewers"].is_null());
}
