//! Reads the words on the screen with Tesseract, which runs as a confined child, like ffmpeg.

use std::path::Path;

use bytes::Bytes;
use futures::{StreamExt, channel::mpsc, future::try_join, stream::BoxStream};
use tokio::task::block_in_place;
use vs_core::{error::Failure, manifest::Track};
use vsd_base::config::MediaConfig;
use vsd_core_frames::{
    sampling::Sampling,
    screen_text::{ScreenText, TextPicker, lines_in},
};
use vsd_core_media::encode::{encoder::Priority, screen_text::ScreenReader};

use super::sampler::{Sampled, Sampler};
use crate::ffmpeg::child::{output_for_input, program_exists};

const PROGRAM: &str = "tesseract";
/// Its threads wait for each other by spinning, which is slower than one thread on a busy machine.
const ONE_THREAD: &str = "OMP_THREAD_LIMIT=1";
/// Each language takes as long again.
const LANGUAGES_MAX: usize = 4;

#[derive(Debug)]
pub struct Tesseract {
    limits: MediaConfig,
    sampler: Sampler,
}

impl Tesseract {
    pub fn new(media: &MediaConfig) -> Self {
        Self { limits: media.clone(), sampler: Sampler::new(media) }
    }

    async fn run(&self, args: &[&str], input: Vec<u8>) -> Result<String, Failure> {
        let args = [&[ONE_THREAD, PROGRAM], args].concat();
        let env = Path::new("env");
        let printed = output_for_input(&self.limits, env, &args, input, Priority::Lowest).await?;
        Ok(String::from_utf8_lossy(&printed).into_owned())
    }

    /// The installed languages, English first, as `-l` takes them.
    async fn languages(&self) -> Result<String, Failure> {
        // The first line is a heading, and `osd` only finds the orientation of a page.
        let listed = self.run(&["--list-langs"], Vec::new()).await?;
        let mut languages = Vec::from_iter(listed.lines().skip(1).filter(|name| *name != "osd"));
        languages.sort_by_key(|name| *name != "eng");
        languages.truncate(LANGUAGES_MAX);
        Ok(languages.join("+"))
    }

    async fn read_frames(
        &self,
        sampling: Sampling,
        mut frames: mpsc::Receiver<Sampled>,
    ) -> Result<ScreenText, Failure> {
        let languages = self.languages().await?;
        let mut picker = TextPicker::new(sampling);
        let mut text = ScreenText::default();

        while let Some((_, frame)) = frames.next().await {
            let Some(start_ms) = block_in_place(|| picker.push(&frame)) else { continue };
            let args = ["stdin", "stdout", "-l", &languages, "tsv"];
            text.push(start_ms, lines_in(&self.run(&args, picker.to_pgm(&frame)).await?));
        }
        Ok(text)
    }
}

impl ScreenReader for Tesseract {
    fn is_installed(&self) -> bool {
        program_exists(Path::new(PROGRAM))
    }

    async fn read(
        &self,
        video: &Track,
        chunks: BoxStream<'_, Result<Bytes, Failure>>,
    ) -> Result<String, Failure> {
        let picture = video.picture();
        let samplings = [Sampling::for_text(picture.width, picture.height)];

        let (sender, frames) = mpsc::channel(0);
        let sampling = self.sampler.sample(video, chunks, &samplings, sender);
        let (text, ()) = try_join(self.read_frames(samplings[0], frames), sampling).await?;
        Ok(text.into_webvtt(video.duration_us / 1_000))
    }
}
