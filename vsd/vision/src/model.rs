//! A SigLIP model, in the files that Hugging Face has of it.

use std::{
    fs::{self, File},
    io::{Read, Seek, SeekFrom},
    path::{Path, PathBuf},
};

use anyhow::{Result, anyhow};
use candle_core::{DType, Device, Module, Tensor};
use candle_nn::VarBuilder;
use candle_transformers::models::siglip::{Config, TextModel, VisionModel};
use sha2::{Digest, Sha256};
use tokenizers::{EncodeOptions, Tokenizer};

const WEIGHTS: &str = "model.safetensors";
/// So many bytes at the end of the weights tell one model from another.
const IDENTIFYING_BYTES: i64 = 1 << 20;
/// A frame with a lower cosine does not show what a query asks for.
/// It was chosen for the default model, on `tests/outside/seen-queries.tsv`.
const SIMILARITY_MIN: f32 = 0.06;
const CHANNELS: usize = 3;

pub(crate) struct ModelFolder {
    path: PathBuf,
    config: Config,
}

impl ModelFolder {
    pub(crate) fn open(path: &Path) -> Result<Self> {
        let config = serde_json::from_slice(&fs::read(path.join("config.json"))?)?;
        Ok(Self { path: path.to_owned(), config })
    }

    /// What `vsd` has to know of the model, as JSON.
    pub(crate) fn describe(&self) -> Result<serde_json::Value> {
        let mut weights = File::open(self.path.join(WEIGHTS))?;
        let mut end = Vec::new();
        weights.seek(SeekFrom::End(-IDENTIFYING_BYTES))?;
        weights.read_to_end(&mut end)?;

        Ok(serde_json::json!({
            "id": hex::encode(&Sha256::digest(end)[..8]),
            "side": self.config.vision_config.image_size,
            "dimensions": self.config.vision_config.hidden_size,
            "similarity_min": SIMILARITY_MIN,
        }))
    }

    pub(crate) fn frame_encoder(&self) -> Result<FrameEncoder> {
        let config = &self.config.vision_config;
        let model = VisionModel::new(config, true, self.weights()?.pp("vision_model"))?;
        Ok(FrameEncoder { model, side: config.image_size })
    }

    pub(crate) fn query_encoder(&self) -> Result<QueryEncoder> {
        let config = &self.config.text_config;
        let tokenizer = tokenizers::from_file(self.path.join("tokenizer.json"));
        Ok(QueryEncoder {
            tokenizer: tokenizer.map_err(|error| anyhow!("cannot read tokenizer.json: {error}"))?,
            model: TextModel::new(config, self.weights()?.pp("text_model"))?,
            length: config.max_position_embeddings,
            padding: config.pad_token_id,
        })
    }

    fn weights(&self) -> Result<VarBuilder<'static>> {
        let file = fs::read(self.path.join(WEIGHTS))?;
        Ok(VarBuilder::from_buffered_safetensors(file, DType::F32, &Device::Cpu)?)
    }
}

pub(crate) struct FrameEncoder {
    model: VisionModel,
    side: usize,
}

impl FrameEncoder {
    pub(crate) fn frame_bytes(&self) -> usize {
        self.side * self.side * CHANNELS
    }

    pub(crate) fn encode(&self, pixels: &[u8]) -> Result<Vec<f32>> {
        // The model takes one plane for each colour, with values from -1 to 1.
        let planes = Tensor::from_slice(pixels, (1, self.side, self.side, CHANNELS), &Device::Cpu)?
            .permute((0, 3, 1, 2))?
            .to_dtype(DType::F32)?
            .affine(2.0 / 255.0, -1.0)?;
        Ok(self.model.forward(&planes)?.flatten_all()?.to_vec1()?)
    }
}

pub(crate) struct QueryEncoder {
    tokenizer: Tokenizer,
    model: TextModel,
    /// The model was trained on texts of exactly this many tokens.
    length: usize,
    padding: u32,
}

impl QueryEncoder {
    pub(crate) fn encode(&self, query: &str) -> Result<Vec<f32>> {
        let encoded = self.tokenizer.encode(query, &EncodeOptions::default()).wait();
        let encoded = encoded.map_err(|error| anyhow!("cannot split the query: {error}"))?;

        // The last token gives the result, so it is padding even in a long query.
        let mut tokens = Vec::from_iter(encoded.iter().flat_map(|it| it.ids()).copied());
        tokens.truncate(self.length - 1);
        tokens.resize(self.length, self.padding);

        let tokens = Tensor::from_vec(tokens, (1, self.length), &Device::Cpu)?;
        Ok(self.model.forward(&tokens)?.flatten_all()?.to_vec1()?)
    }
}
