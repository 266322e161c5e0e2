//! A guest gets only the parts of a file that are recognised, and its owner is told so.

use std::{fs, path::Path};

use vs_tests::{
    http::Answer,
    line::vsctl,
    media::collection,
    program,
    random::Rng,
    secured::{Issued, Library, token_of},
};

use super::hiding::{H264_AAC, MARKER, SOURCE, make, write_with_markers};
use crate::browsing::household::write;

/// Without a worker, no renditions are made.
const WITHOUT_WORKER: &str = "node.roles=metadata,storage,uploader,gateway";

fn has_marker(bytes: &[u8]) -> bool {
    // A part of it is enough, since packets may divide it.
    MARKER.as_bytes().windows(8).any(|part| bytes.windows(8).any(|window| window == part))
}

/// Returns the hashes of the decoded frames in the streams that `maps` selects.
fn decoded(file: &Path, maps: &str) -> Vec<String> {
    let mut hashing = program::bare("ffmpeg");
    hashing.args(["-nostdin", "-v", "fatal", "-i"]).arg(file).args(maps.split(' '));
    let listed =
        program::run(hashing.args(["-fps_mode", "passthrough", "-f", "framemd5", "-"])).ok().out();

    let frames = listed.lines().filter(|line| !line.starts_with('#'));
    frames.filter_map(|line| Some(line.rsplit_once(", ")?.1.to_owned())).collect()
}

/// A link with downloads to a file that was just uploaded.
struct Shared<'a> {
    library: &'a Library,
    video: String,
    link: Issued,
}

impl<'a> Shared<'a> {
    fn new(library: &'a Library, file: &Path) -> Self {
        let video = library.admin().upload(file, &[]).id;
        let link = Issued::by(library.admin(), &["share", &video, "--download"]);
        Self { library, video, link }
    }

    fn get(&self, file: &str, headers: &[(&str, &str)]) -> Answer {
        let answer = self.library.ask("GET", &format!("{}/{file}", self.link.path()), headers, "");
        assert!(matches!(answer.status, 200 | 206), "{file}: {} {}", answer.status, answer.text());
        answer
    }

    /// Fetches a playlist and all that it leads to, and returns the names of the responses that contain the marker.
    fn crawl(&self, file: &str) -> Vec<String> {
        let answer = self.get(file, &[]);
        let mut leaks = Vec::from_iter(has_marker(&answer.body).then(|| file.to_owned()));
        if Path::new(file).extension().is_some_and(|extension| extension == "m3u8") {
            let folder = file.rfind('/').map_or("", |at| &file[..=at]);
            for line in answer.text().lines().filter(|line| !line.is_empty()) {
                let quoted = line.split_once("URI=\"").and_then(|(_, rest)| rest.split('"').next());
                if let Some(next) = quoted.or((!line.starts_with('#')).then_some(line)) {
                    leaks.extend(self.crawl(&format!("{folder}{next}")));
                }
            }
        }
        leaks
    }

    fn notice(&self) -> String {
        let links = self.library.admin().items(&["share", "ls"]);
        let link =
            links.iter().find(|link| link["id"] == self.link.id.as_str()).expect("it is listed");
        link["download_notice"].as_str().unwrap_or_default().to_owned()
    }
}

#[test]
fn no_response_below_a_link_contains_what_was_hidden_in_a_file() {
    let library = Library::start(&[WITHOUT_WORKER]);
    let admin = library.admin();

    for (number, extension) in (1..).zip(["mp4", "mkv", "ts"].repeat(3)) {
        let file = write(admin, &format!("{number}.{extension}"), "");
        write_with_markers(&file, &mut Rng::seeded(number));
        let shared = Shared::new(&library, &file);

        for response in ["source.m3u8", "stream", "thumbnail", "chapters.vtt", "source.mpd"] {
            assert_eq!(shared.crawl(response), [""; 0], "{extension}");
        }
        assert!(!has_marker(&library.ask("GET", shared.link.path(), &[], "").body), "{extension}");

        let copy = shared.get("stream", &[]).body;
        assert_eq!(copy.len(), fs::read(&file).expect("it is readable").len(), "{extension}");
        let copy = write(admin, &format!("copy-{number}.{extension}"), copy);
        assert_eq!(
            decoded(&copy, "-map 0:v -map 0:a"),
            decoded(&file, "-map 0:v -map 0:a"),
            "{extension}"
        );
        assert!(shared.notice().contains("differs from the original"), "{extension}");

        // The marker is stored, so it is the link that holds it back.
        let link = Issued::by(admin, &["share", &shared.video, "--download", "--with-location"]);
        let open = Shared { link, ..shared };
        assert_eq!((open.crawl("stream").len(), open.notice()), (1, String::new()), "{extension}");
        assert!(!open.crawl("source.m3u8").is_empty(), "{extension}");
    }
}

#[test]
fn the_exports_of_editors_and_ordinary_films_stay_identical() {
    let library = Library::start(&[WITHOUT_WORKER]);
    let admin = library.admin();
    let cues = write(admin, "cues.txt", "1\n00:00:00,000 --> 00:00:01,000\nIt was in 1984.\n");
    let chapters = write(
        admin,
        "chapters.txt",
        ";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=2\ntitle=2023-07-14 Beach\n",
    );

    let film = format!(
        "-f srt -i {} -i {} -map 0 -map 1 -map 2 -map_chapters 3 {H264_AAC}",
        cues.display(),
        chapters.display()
    );
    let export = "-r 25 -ar 48000 -c:a pcm_s24le -timecode 01:00:00:00";
    for (name, options) in [
        ("prores.mov", format!("-c:v prores_ks {export}")),
        ("xdcam.mxf", format!("-c:v mpeg2video -pix_fmt yuv422p {export}")),
        (
            "dnxhr.mxf",
            format!("-c:v dnxhd -profile:v dnxhr_lb -s 256x128 -pix_fmt yuv422p {export}"),
        ),
        ("film.mp4", format!("{film} -c:s mov_text -metadata title=Film -metadata comment=Final")),
        ("film.mkv", format!("{film} -metadata title=Film")),
        ("fragments.mp4", format!("{H264_AAC} -movflags frag_keyframe+empty_moov")),
        ("broadcast.ts", H264_AAC.to_owned()),
        ("disc.m2ts", format!("{H264_AAC} -c:a ac3")),
    ] {
        let file = write(admin, name, "");
        let original = make(&format!("{SOURCE} {options}"), &file);

        let shared = Shared::new(&library, &file);
        assert!(shared.get("stream", &[]).body == original, "{name}: {}", shared.notice());
        assert_eq!(shared.notice(), "", "{name}");
    }
}

#[test]
fn a_file_that_cannot_be_redacted_is_replaced_by_an_mp4_of_its_tracks() {
    let library = Library::start(&[WITHOUT_WORKER]);
    let admin = library.admin();
    let file = write(admin, "Drive.flv", "");
    let sei = format!("h264_metadata=sei_user_data=0123456789abcdef0123456789abcdef+{MARKER}");
    assert!(has_marker(&make(
        &format!("{SOURCE} {H264_AAC} -bsf:v {sei} -metadata gps={MARKER}"),
        &file
    )));

    let shared = Shared::new(&library, &file);
    let substitute = shared.get("stream", &[]);
    assert!(!has_marker(&substitute.body));
    assert_eq!(substitute.header("content-type"), Some("video/mp4"));
    assert!(
        substitute
            .header("content-disposition")
            .is_some_and(|it| it.contains("Drive (substitute).mp4"))
    );

    let copy = write(admin, "copy.mp4", &substitute.body);
    assert_eq!(decoded(&copy, "-map 0:v"), decoded(&file, "-map 0:v"));
    assert!(decoded(&copy, "-map 0:a").len() + 2 >= decoded(&file, "-map 0:a").len());
    for start in [1, 5_000, substitute.body.len() - 1] {
        assert!(
            shared.get("stream", &[("range", &format!("bytes={start}-"))]).body
                == substitute.body[start..],
            "{start}"
        );
    }

    let told = ["substitute MP4", "--with-location"];
    vsctl(admin, "share Drive --download").ok().says(&told);
    vsctl(admin, "share ls -o table").ok().says(&told);
    let bearer = format!("Bearer {}", token_of(admin));
    let headers =
        [("authorization", bearer.as_str()), ("content-type", "application/x-www-form-urlencoded")];
    let page = library
        .ask("POST", "/share", &headers, &format!("video={}&download=true", shared.video))
        .text();
    assert!(told.iter().all(|words| page.contains(words)), "{page}");
}

#[test]
fn real_videos_can_be_downloaded_through_a_link() {
    check_collection(10);
}

#[test]
#[ignore = "takes minutes: make long"]
fn all_real_videos_can_be_downloaded_through_a_link() {
    check_collection(1);
}

fn check_collection(every_nth: usize) {
    const MEDIA: &str = "-map 0:V? -map 0:a?";

    let Some(folder) = collection::folder() else { return };
    let library = Library::start(&[WITHOUT_WORKER]);
    for file in collection::files(&folder, false).iter().step_by(every_nth) {
        let shared = Shared::new(&library, file);
        let copy = shared.get("stream", &[]).body;
        let notice = shared.notice();
        eprintln!("{}: {notice}", file.display());

        if notice.is_empty() {
            assert!(copy == fs::read(file).expect("it is readable"), "{}", file.display());
            continue;
        }
        let frames = decoded(&write(library.admin(), "copy", copy), MEDIA);
        if notice.contains("substitute") {
            assert!(!frames.is_empty(), "{}", file.display());
        } else {
            assert!(frames == decoded(file, MEDIA), "{}", file.display());
        }
    }
}
