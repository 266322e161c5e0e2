//! Video files that ffmpeg generates from its test sources. They are kept between runs in cargo's
//! folder for temporary files.

use std::{
    fs,
    path::{Path, PathBuf},
};

use super::ffmpeg::ffmpeg;
use crate::{claim::Claim, hash::sha256_of, program::build_dir};

/// A generated file. Pictures change and audio is audible, so that they do not compress to nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Clip {
    /// 2 s, H.264 and AAC: when any video will do.
    Short,
    /// 12 s, H.264 and AAC: two segments and several chunks.
    Standard,
    /// 8 s of noise, about 24 MB: an upload that takes a while.
    Heavy,
    /// 4 s with audio in English and German and subtitles in both.
    Bilingual,
    /// 3 s, MPEG-4 and MP3 in AVI: video that must be transcoded.
    Old,
    /// 3 s, only audio.
    Song,
    /// 12 s with a tiny picture: many chunks with few bytes when repeated.
    Tiny,
}

const VIDEO: &str = "testsrc2=size=640x360:rate=24";
const TINY_VIDEO: &str = "testsrc2=size=64x64:rate=6";
const NOISE: &str = "testsrc2=size=640x360:rate=24,noise=alls=60:allf=t";
const AUDIO: &str = "sine=frequency=330:sample_rate=48000";
const OTHER_AUDIO: &str = "sine=frequency=550:sample_rate=44100";
const H264: &[&str] =
    &["-c:v", "libx264", "-preset", "ultrafast", "-g", "48", "-pix_fmt", "yuv420p"];
const AAC: &[&str] = &["-c:a", "aac", "-ac", "2"];
const SUBTITLES: &str = "1\n00:00:00,500 --> 00:00:01,500\nHallo, \"Welt\"\n\n2\n00:00:02,000 --> \
                         00:00:03,500\nzwei & drei\n";

impl Clip {
    /// The file's extension and ffmpeg's arguments without the output; `{subtitles}` stands for a
    /// subtitle file.
    fn recipe(self) -> (&'static str, Vec<&'static str>) {
        let encode = |video, seconds, more: &[&'static str]| {
            let inputs =
                vec!["-f", "lavfi", "-i", video, "-f", "lavfi", "-i", AUDIO, "-t", seconds];
            [inputs, H264.to_vec(), AAC.to_vec(), more.to_vec()].concat()
        };

        match self {
            Self::Short => ("mp4", encode(VIDEO, "2", &[])),
            Self::Standard => ("mp4", encode(VIDEO, "12", &[])),
            Self::Heavy => {
                ("mp4", encode(NOISE, "8", &["-b:v", "24M", "-maxrate", "24M", "-bufsize", "24M"]))
            }
            Self::Bilingual => {
                let inputs = [
                    "-f",
                    "lavfi",
                    "-i",
                    VIDEO,
                    "-f",
                    "lavfi",
                    "-i",
                    AUDIO,
                    "-f",
                    "lavfi",
                    "-i",
                    OTHER_AUDIO,
                ];
                let maps = [
                    "-i",
                    "{subtitles}",
                    "-t",
                    "4",
                    "-map",
                    "0",
                    "-map",
                    "1",
                    "-map",
                    "2",
                    "-map",
                    "3",
                    "-map",
                    "3",
                ];
                let languages =
                    ["-metadata:s:a:0", "language=eng", "-metadata:s:a:1", "language=deu"];
                let more = [
                    "-metadata:s:s:0",
                    "language=eng",
                    "-metadata:s:s:1",
                    "language=deu",
                    "-c:s",
                    "srt",
                ];
                ("mkv", [&inputs[..], &maps, &languages, &more, H264, AAC].concat())
            }
            Self::Old => {
                let inputs = ["-f", "lavfi", "-i", VIDEO, "-f", "lavfi", "-i", AUDIO, "-t", "3"];
                (
                    "avi",
                    [
                        &inputs[..],
                        &["-c:v", "mpeg4", "-q:v", "5", "-c:a", "libmp3lame", "-ac", "2"],
                    ]
                    .concat(),
                )
            }
            Self::Tiny => {
                let inputs = [
                    "-f", "lavfi", "-i", TINY_VIDEO, "-f", "lavfi", "-i", AUDIO, "-t", "12",
                    "-c:v", "libx264",
                ];
                let small =
                    ["-preset", "ultrafast", "-crf", "35", "-g", "12", "-pix_fmt", "yuv420p"];
                ("mp4", [&inputs[..], &small, AAC, &["-b:a", "32k"]].concat())
            }
            Self::Song => ("m4a", [&["-f", "lavfi", "-i", AUDIO, "-t", "3"], AAC].concat()),
        }
    }

    /// The clip's file, which is generated if it does not exist.
    #[must_use]
    pub fn path(self) -> PathBuf {
        let (extension, args) = self.recipe();
        kept_or_generated(&format!("{self:?}").to_lowercase(), extension, &args)
    }

    #[must_use]
    pub fn bytes(self) -> u64 {
        fs::metadata(self.path()).expect("the clip exists").len()
    }
}

/// The file that ffmpeg writes with these arguments.
fn kept_or_generated(name: &str, extension: &str, args: &[&str]) -> PathBuf {
    let folder = build_dir().with_file_name("tmp").join("clips");
    fs::create_dir_all(&folder).expect("the folder is created");
    let recipe = &sha256_of(args.join(" ").as_bytes())[..12];
    let path = folder.join(format!("{name}-{recipe}.{extension}"));

    // Two runs of ffmpeg may write different bytes, so a clip that a test has seen must not be
    // replaced.
    if !path.exists() {
        let _claim = Claim::wait_for(&format!("clip {recipe}"));
        if !path.exists() {
            generate(args, &path);
        }
    }
    path
}

/// Writes under another name first, so that an interrupted test leaves no partial clip.
fn generate(args: &[&str], path: &Path) {
    let own = std::process::id();
    let subtitles = path.with_extension("srt");
    fs::write(&subtitles, SUBTITLES).expect("the subtitles are written");
    let subtitles = subtitles.to_str().expect("the path is UTF-8").to_owned();
    let partial = path.with_file_name(format!(
        "{own}-{}",
        path.file_name().expect("the path has a name").to_string_lossy()
    ));
    let args: Vec<_> = args
        .iter()
        .map(|arg| if *arg == "{subtitles}" { subtitles.as_str() } else { arg })
        .collect();
    ffmpeg(&[&args[..], &[partial.to_str().expect("the path is UTF-8")]].concat());
    fs::rename(&partial, path).expect("the clip is renamed");
    fs::remove_file(&subtitles).expect("the subtitles are removed");
}

/// A copy of an MP4 clip with other bytes for each number, which is in a box that players skip.
#[must_use]
pub fn numbered(clip: Clip, number: u64, folder: &Path) -> PathBuf {
    with_number(&clip.path(), &format!("{clip:?}").to_lowercase(), number, folder)
}

/// A clip repeated to about so many bytes, with other bytes for each number.
#[must_use]
pub fn repeated_numbered(clip: Clip, bytes: u64, number: u64, folder: &Path) -> PathBuf {
    let name = format!("{clip:?}-long").to_lowercase();
    let args = repeat_args(clip, bytes);
    let args: Vec<_> = args.iter().map(String::as_str).collect();
    with_number(&kept_or_generated(&name, "mp4", &args), &name, number, folder)
}

fn with_number(source: &Path, name: &str, number: u64, folder: &Path) -> PathBuf {
    let path = folder.join(format!("{name}-{number}.mp4"));
    let mut bytes = fs::read(source).expect("the clip is readable");
    bytes.extend_from_slice(&16u32.to_be_bytes());
    bytes.extend_from_slice(b"free");
    bytes.extend_from_slice(&number.to_be_bytes());
    fs::write(&path, bytes).expect("the copy is written");
    // or its upload would wait to see whether it grows
    fs::File::open(&path)
        .and_then(|file| file.set_modified(fs::metadata(source)?.modified()?))
        .expect("the date is set");
    path
}

/// A clip repeated to about so many bytes, without encoding it again.
#[must_use]
pub fn repeated(clip: Clip, bytes: u64, folder: &Path) -> PathBuf {
    let path = folder.join(format!("{clip:?}-repeated.mp4").to_lowercase());
    let args = repeat_args(clip, bytes);
    let mut args: Vec<_> = args.iter().map(String::as_str).collect();
    args.push(path.to_str().expect("the path is UTF-8"));
    ffmpeg(&args);
    path
}

fn repeat_args(clip: Clip, bytes: u64) -> [String; 8] {
    let loops = (bytes / clip.bytes()).saturating_sub(1).to_string();
    let source = clip.path().display().to_string();
    ["-stream_loop", &loops, "-i", &source, "-map", "0", "-c", "copy"].map(str::to_owned)
}
