//! The files that the owner adds to the library. Each number gives other pictures.

use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    time::{Duration, SystemTime},
};

use vs_tests::{media::ffmpeg::ffmpeg, program};

use crate::media::encoding::HEVC;

pub(super) const CLIP_MS: u64 = 12_000;
const H264: &str = "-c:v libx264 -preset ultrafast";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ClipKind {
    Plain,
    /// Browsers need a rendition of it, whose size is not on the ladder.
    Hevc,
    /// Browsers need a rendition of its audio.
    Ac3,
}

pub(super) fn clip(folder: &Path, number: usize, kind: ClipKind) -> PathBuf {
    let codecs = match kind {
        ClipKind::Plain => format!("{H264} -c:a aac"),
        ClipKind::Hevc => format!("{HEVC} -c:a aac"),
        ClipKind::Ac3 => format!("{H264} -c:a ac3"),
    };
    let inputs =
        format!("-f lavfi -i testsrc2=s=128x72:r=2,hue=h={} -f lavfi -i sine=r=32000", number * 7);
    let args = format!("{inputs} -t {} -g 4 -pix_fmt yuv420p {codecs} -b:a 32k", CLIP_MS / 1_000);
    generate(&args, folder.join(format!("clip-{number}.mp4")))
}

pub(super) fn poster(folder: &Path, number: usize) -> PathBuf {
    let args = format!("-f lavfi -i smptebars=s=64x96,hue=h={} -frames:v 1", number * 7);
    generate(&args, folder.join(format!("poster-{number}.jpg")))
}

/// Puts a backdrop and a `.nfo` beside a clip.
pub(super) fn add_kodi_files(clip: &Path, number: usize) {
    let backdrop = clip.with_file_name(format!("clip-{number}-fanart.jpg"));
    generate(&format!("-f lavfi -i smptebars=s=96x54,hue=h={} -frames:v 1", number * 7), backdrop);
    let details = format!("<movie><genre>Genre {number}</genre></movie>");
    fs::write(clip.with_extension("nfo"), details).expect("the file is written");
}

pub(super) fn subtitles(folder: &Path, number: usize) -> PathBuf {
    let path = folder.join(format!("text-{number}.en.srt"));
    let text = format!("1\n00:00:00,500 --> 00:00:03,000\nLine {number}\n");
    fs::write(&path, text).expect("the file is written");
    path
}

/// The MD5 of all pictures of a file, as they are decoded.
pub(super) fn pictures_md5(file: &Path) -> String {
    let mut command = program::bare("ffmpeg");
    command.args(["-nostdin", "-v", "error", "-i"]).arg(file);
    command.args(["-map", "0:v", "-fps_mode", "passthrough", "-f", "md5", "-"]);
    program::run(&mut command).ok().out()
}

fn generate(args: &str, path: PathBuf) -> PathBuf {
    ffmpeg(&Vec::from_iter(args.split(' ').chain(path.to_str())));

    // An upload waits to see whether a new file still grows.
    let yesterday = SystemTime::now() - Duration::from_secs(86_400);
    File::open(&path).and_then(|file| file.set_modified(yesterday)).expect("the date is set");
    path
}
