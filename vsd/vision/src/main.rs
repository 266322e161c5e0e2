//! Turns frames or queries into vectors with a SigLIP model. `vsd` runs it as a confined child.
//!
//! It first prints one line of JSON that describes the model. Then it answers each input with a vector of little-endian
//! `f32`, until its input ends (`man/guide/internals/frames.md#the-vision-program`).

mod model;

use std::{
    env,
    io::{self, BufRead, Write},
    path::PathBuf,
};

use anyhow::{Context, Result};
use clap::{Parser, ValueEnum};

use crate::model::ModelFolder;

/// Where `make install-vision` puts the model, seen from the folder of the program.
const INSTALLED_MODEL: &str = "../share/vsd-vision";

/// Turns frames or queries into vectors. vsd runs this program, so you do not have to.
#[derive(Parser)]
#[command(version)]
struct Args {
    input: Input,
    /// The folder with config.json, tokenizer.json and model.safetensors
    #[arg(long)]
    model: Option<PathBuf>,
}

#[derive(Clone, Copy, ValueEnum)]
enum Input {
    /// Square frames with three bytes for each pixel
    Frames,
    /// Lines of text
    Queries,
}

fn main() -> Result<()> {
    let args = Args::parse();
    let path = match args.model {
        Some(path) => path,
        None => env::current_exe()?.with_file_name(INSTALLED_MODEL),
    };
    let folder = ModelFolder::open(&path)
        .with_context(|| format!("cannot read the model in {}", path.display()))?;

    // The weights are loaded only for the first input, so the description costs next to nothing.
    let mut input = io::stdin().lock();
    let mut output = io::stdout().lock();
    writeln!(output, "{}", folder.describe()?)?;
    if input.fill_buf()?.is_empty() {
        return Ok(());
    }

    match args.input {
        Input::Frames => {
            let encoder = folder.frame_encoder()?;
            let mut pixels = vec![0; encoder.frame_bytes()];
            while !input.fill_buf()?.is_empty() {
                io::Read::read_exact(&mut input, &mut pixels)?;
                write_vector(&mut output, &encoder.encode(&pixels)?)?;
            }
        }
        Input::Queries => {
            let encoder = folder.query_encoder()?;
            for line in input.lines() {
                write_vector(&mut output, &encoder.encode(&line?)?)?;
            }
        }
    }
    Ok(())
}

fn write_vector(output: &mut impl Write, vector: &[f32]) -> io::Result<()> {
    output.write_all(&Vec::from_iter(vector.iter().flat_map(|value| value.to_le_bytes())))?;
    output.flush()
}
