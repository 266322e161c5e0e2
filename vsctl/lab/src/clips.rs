//! Test videos: unique copies of a given MP4 file, or of one generated with ffmpeg.

use std::{
    fs, io,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    unit::human_bytes,
};

/// Largest file for the many uploads of a lab.
const VIDEO_BYTES_MAX: u64 = 64 << 20;
/// Options of ffmpeg for the default video: four seconds, about a megabyte.
const FFMPEG_ARGS: &str = "-nostdin -v error -y -f lavfi -i testsrc2=size=640x360:rate=24 -f \
                           lavfi -i sine=frequency=330 -t 4 -c:v libx264 -preset ultrafast -g 48 \
                           -pix_fmt yuv420p -c:a aac -f mp4";

/// Unique copies of one video, in a folder that is deleted with this value.
#[derive(Debug)]
pub(crate) struct TestVideos {
    video: Vec<u8>,
    folder: PathBuf,
    made: u64,
}

impl TestVideos {
    /// Copies of this file, or of one made with ffmpeg.
    pub(crate) fn from_file_or_ffmpeg(file: Option<&Path>) -> Result<Self, Failure> {
        let local = |error: io::Error| {
            Failure::new(ErrorCode::LocalFile, "cannot create a folder for test videos")
                .because(error)
        };
        let folder = std::env::temp_dir().join(format!("vsctl-lab-{}", Uuid::new_v4().simple()));
        fs::create_dir(&folder).map_err(local)?;
        let mut clips = Self { video: Vec::new(), folder, made: 0 };

        let made = clips.folder.join("video.mp4");
        let path = match file {
            Some(path) => path,
            None => {
                make(Command::new("ffmpeg").args(FFMPEG_ARGS.split_whitespace()).arg(&made))
                    .map_err(|failure| {
                        failure.hint("install ffmpeg; labs also accept `--video FILE.mp4`")
                    })?;
                &made
            }
        };

        let unread = |error: io::Error| {
            Failure::new(ErrorCode::LocalFile, format!("cannot read {}", path.display()))
                .because(error)
        };
        let bytes = fs::metadata(path).map_err(unread)?.len();
        if bytes > VIDEO_BYTES_MAX {
            let what = format!("{} is too large: {}", path.display(), human_bytes(bytes));
            return Err(Failure::new(ErrorCode::Invalid, what)
                .because(format!(
                    "a lab uploads it many times; the limit is {}",
                    human_bytes(VIDEO_BYTES_MAX)
                ))
                .hint("use a shorter video, or omit `--video`"));
        }

        clips.video = fs::read(path).map_err(unread)?;
        if clips.video.get(4..8) != Some(b"ftyp") {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("{} is not an MP4 file", path.display()),
            )
            .because("a lab needs MP4 to make distinct copies that play identically")
            .hint("use an MP4 file, or omit `--video`"));
        }
        Ok(clips)
    }

    /// Writes the video repeated to this length, with a random comment.
    pub(crate) fn repeated(&mut self, seconds: u32) -> Result<PathBuf, Failure> {
        let once = self.next()?;
        let path = self.folder.join("repeated.mp4");
        let output = format!("-c copy -t {seconds} -metadata comment={}", Uuid::new_v4());
        make(
            Command::new("ffmpeg")
                .args(["-v", "error", "-y", "-stream_loop", "-1", "-i"])
                .arg(once)
                .args(output.split(' '))
                .arg(&path),
        )?;
        Ok(path)
    }

    /// Writes a copy with a random box at its end, which players skip.
    pub(crate) fn next(&mut self) -> Result<PathBuf, Failure> {
        let path = self.folder.join(format!("lab-{}.mp4", self.made));
        self.made += 1;
        let mark = [&24_u32.to_be_bytes()[..], b"free", Uuid::new_v4().as_bytes()].concat();
        let written = fs::write(&path, [self.video.as_slice(), &mark].concat());
        // With a recent modification time, the upload would wait to see whether the file grows.
        let written =
            written.and_then(|()| fs::File::open(&path)?.set_modified(std::time::UNIX_EPOCH));
        written.map_err(|error| {
            Failure::new(ErrorCode::LocalFile, "cannot write a test video").because(error)
        })?;
        Ok(path)
    }
}

impl Drop for TestVideos {
    fn drop(&mut self) {
        // A temporary folder that stays behind does not change the result of a lab.
        let _ = fs::remove_dir_all(&self.folder);
    }
}

/// Runs ffmpeg, and fails with its last message.
fn make(command: &mut Command) -> Result<(), Failure> {
    let failed = |why: String| {
        Failure::new(ErrorCode::LocalFile, "cannot make a test video with ffmpeg").because(why)
    };
    let made = command
        .stdin(Stdio::null())
        .output()
        .map_err(|error| failed(format!("ffmpeg: {error}")))?;
    if made.status.success() {
        return Ok(());
    }
    let errors = String::from_utf8_lossy(&made.stderr);
    Err(failed(format!("ffmpeg: {}", errors.lines().last().unwrap_or("no error message"))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copies_are_unique_and_cleaned_up() {
        let scratch = tempfile::tempdir().unwrap();
        let video = scratch.path().join("video.mp4");
        fs::write(&video, b"\0\0\0\x0cftypisom").unwrap();
        let mut clips = TestVideos::from_file_or_ffmpeg(Some(&video)).unwrap();
        let (one, other) =
            (fs::read(clips.next().unwrap()).unwrap(), fs::read(clips.next().unwrap()).unwrap());
        assert_ne!(one, other);
        assert!(one.starts_with(b"\0\0\0\x0cftypisom") && one.len() == 12 + 24);
        let folder = clips.folder.clone();
        drop(clips);
        assert!(!folder.exists());
        fs::write(&video, b"RIFF....AVI ").unwrap();
        assert_eq!(
            TestVideos::from_file_or_ffmpeg(Some(&video)).unwrap_err().code,
            ErrorCode::Invalid
        );
    }
}
