//! Talks to `vsd-vision`, which turns frames and queries into vectors, and runs as a confined child
//! (`man/guide/internals/frames.md#the-vision-program`).

use std::{io, path::Path};

use serde::Deserialize;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    process::ChildStdin,
};
use vs_core::error::{ErrorCode, Failure};
use vsd_base::{boxed, config::MediaConfig};
use vsd_core_frames::vectors::Vector;
use vsd_core_media::encode::encoder::Priority;

use crate::ffmpeg::{
    child::{ChildProcess, program_exists},
    deadline::{ChildReadError, ReadDeadline},
};

const PROGRAM: &str = "vsd-vision";
const DESCRIPTION_BYTES_MAX: usize = 1_024;
const SIDES: std::ops::RangeInclusive<u32> = 16..=1_024;
const DIMENSIONS_MAX: usize = 8_192;

pub const HOW_TO_GET_VISION: &str =
    "run `make install-vision` in V-Stack's sources on that machine";

/// What the program says of its model.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Model {
    /// Vectors of different models cannot be compared.
    pub id: String,
    /// Of the square frames that it takes.
    pub side: u32,
    dimensions: usize,
    /// A frame with a lower cosine does not show what a query asks for.
    pub similarity_min: f32,
}

/// What one run of the program takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VisionInput {
    Frames,
    Queries,
}

/// A running program. Dropping it ends the program, and so unloads the model.
#[derive(Debug)]
pub struct Vision {
    child: ChildProcess,
    stdin: ChildStdin,
    limits: MediaConfig,
    pub model: Model,
}

impl Vision {
    pub fn is_installed() -> bool {
        program_exists(Path::new(PROGRAM))
    }

    /// Starts the program, which loads its model only for the first input.
    #[boxed]
    pub async fn start(limits: &MediaConfig, input: VisionInput) -> Result<Self, Failure> {
        let (argument, priority) = match input {
            VisionInput::Frames => ("frames", Priority::Lowest),
            VisionInput::Queries => ("queries", Priority::Low),
        };
        let started =
            ChildProcess::start_with_input(limits, Path::new(PROGRAM), &[argument], priority);
        let (mut child, stdin) = started.map_err(failed)?;

        match ReadDeadline::new(limits, child.pid()).read(read_model(&mut child)).await {
            Ok(model) => Ok(Self { child, stdin, limits: limits.clone(), model }),
            Err(error) => Err(explain(&mut child, &error).await),
        }
    }

    /// Returns the vector of a frame, or of a query that ends with a line break. After an error it is of no more use.
    #[boxed]
    pub async fn encode(&mut self, input: &[u8]) -> Result<Vector, Failure> {
        let mut floats = vec![0; self.model.dimensions * size_of::<f32>()];
        let deadline = ReadDeadline::new(&self.limits, self.child.pid());
        let exchange = async {
            self.stdin.write_all(input).await?;
            self.child.stdout.read_exact(&mut floats).await
        };

        if let Err(error) = deadline.read(exchange).await {
            return Err(explain(&mut self.child, &error).await);
        }
        Vector::quantize(&floats).ok_or_else(|| failed("its answer is not a vector"))
    }
}

/// Reads the first line byte by byte, so that nothing behind it is taken.
async fn read_model(child: &mut ChildProcess) -> io::Result<Model> {
    let mut line = Vec::new();
    while !line.ends_with(b"\n") && line.len() < DESCRIPTION_BYTES_MAX {
        line.push(child.stdout.read_u8().await?);
    }

    let model: Model = serde_json::from_slice(&line)?;
    if !SIDES.contains(&model.side) || model.dimensions > DIMENSIONS_MAX {
        return Err(io::Error::other("the size of its model is out of range"));
    }
    Ok(model)
}

/// A program that has ended says why in its messages.
async fn explain(child: &mut ChildProcess, error: &ChildReadError) -> Failure {
    let ended = match error {
        ChildReadError::Pipe(_) => {
            child.finish(Path::new(PROGRAM), "standard input", None).await.err()
        }
        ChildReadError::Stalled(_) | ChildReadError::TooLong(_) => None,
    };
    ended.map_or_else(|| failed(error), |ended| failed(Failure::from(ended).what))
}

fn failed(why: impl std::fmt::Display) -> Failure {
    Failure::new(ErrorCode::Internal, format!("{PROGRAM} failed"))
        .because(why)
        .hint(HOW_TO_GET_VISION)
}
