//! The files that the parts work on. Each folder is made when it is first needed.

use std::{
    fs::{self, File},
    io::Write,
    path::{Path, PathBuf},
    time::UNIX_EPOCH,
};

use crate::{
    commands::{peer, seconds_of},
    common::{BenchResult, tools::make_video},
};

/// Four seconds of 1080p at 15 Mbit/s with a keyframe each second, as phones record them.
const CLIP_ARGS: &str = "-f lavfi -i testsrc2=s=1920x1080:r=30:d=4,noise=alls=8:allf=t -f lavfi -i sine=d=4 \
    -c:v libx264 -preset superfast -g 30 -b:v 15M -maxrate 15M -bufsize 4M -pix_fmt yuv420p -c:a aac";
const TINY_ARGS: &str = "-f lavfi -i testsrc2=s=64x36:d=1 -pix_fmt yuv420p";
const FILM_MBIT_S: u32 = 16;
/// The UUID of the message by which the frames of each clip differ.
const SEI_UUID: &str = "086f3693-b7b3-4f2c-9653-21492feee5b8";

/// How many times as large the inputs are as the small ones.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Size {
    Small = 1,
    Large = 10,
}

/// The inputs of one size.
pub(crate) struct Inputs {
    dir: PathBuf,
    pub(crate) tiny_count: u32,
    pub(crate) clip_count: u32,
    pub(crate) film_seconds: u32,
}

impl Inputs {
    pub(crate) fn new(dir: &Path, size: Size) -> Self {
        let factor = size as u32;
        Self {
            dir: dir.to_owned(),
            tiny_count: 200 * factor,
            clip_count: 5 * factor,
            film_seconds: 10 * factor,
        }
    }

    /// A folder of different videos of a few kB.
    pub(crate) fn tiny_videos(&self) -> BenchResult<PathBuf> {
        self.folder("tiny", |folder| {
            let video = fs::read(self.encode(TINY_ARGS, "tiny.mp4")?)?;
            for number in 0..self.tiny_count {
                let mut file = File::create(folder.join(format!("tiny-{number}.mp4")))?;
                file.write_all(&[&video[..], b"\0\0\0\x0cfree", &number.to_be_bytes()].concat())?;
            }
            Ok(())
        })
    }

    /// A folder of different clips of 7.5 MB.
    pub(crate) fn clips(&self) -> BenchResult<PathBuf> {
        self.folder("clips", |folder| {
            let clip = self.encode(CLIP_ARGS, "clip.mp4")?;
            for number in 0..self.clip_count {
                let mut ffmpeg = peer("ffmpeg", "-nostdin -v error -i")?;
                ffmpeg.arg(&clip).args(["-c", "copy", "-bsf:v"]);
                ffmpeg.arg(format!("h264_metadata=sei_user_data={SEI_UUID}+{number}"));
                seconds_of(ffmpeg.arg(folder.join(format!("clip-{number}.mp4"))))?;
            }
            Ok(())
        })
    }

    /// A folder with one video of 2 MB for each second, which has a keyframe every two seconds.
    pub(crate) fn film(&self) -> BenchResult<PathBuf> {
        self.folder("film", |folder| make_video(folder, FILM_MBIT_S, self.film_seconds).map(drop))
    }

    /// A folder with the clips and the film.
    pub(crate) fn clips_and_film(&self) -> BenchResult<PathBuf> {
        self.folder("mixed", |folder| {
            for file in [files_in(&self.clips()?)?, files_in(&self.film()?)?].concat() {
                fs::hard_link(&file, folder.join(file.file_name().unwrap_or_default()))?;
            }
            Ok(())
        })
    }

    fn folder(&self, name: &str, fill: impl Fn(&Path) -> BenchResult<()>) -> BenchResult<PathBuf> {
        let folder = self.dir.join(name);
        if folder.exists() {
            return Ok(folder);
        }

        fs::create_dir_all(&folder)?;
        fill(&folder)?;
        // An upload would wait to see whether a new file still grows.
        for file in files_in(&folder)? {
            File::open(file)?.set_modified(UNIX_EPOCH)?;
        }
        Ok(folder)
    }

    fn encode(&self, args: &str, name: &str) -> BenchResult<PathBuf> {
        let path = self.dir.join(name);
        seconds_of(peer("ffmpeg", "-nostdin -v error")?.args(args.split_whitespace()).arg(&path))?;
        Ok(path)
    }
}

pub(crate) fn files_in(folder: &Path) -> BenchResult<Vec<PathBuf>> {
    fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect()
}

/// The size of the files in a folder.
pub(crate) fn megabytes_in(folder: &Path) -> BenchResult<f64> {
    let lengths = files_in(folder)?.into_iter().map(|file| Ok(file.metadata()?.len()));
    Ok(lengths.sum::<BenchResult<u64>>()? as f64 / 1e6)
}
