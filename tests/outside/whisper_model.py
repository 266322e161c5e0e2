"""Downloads OpenAI's whisper-tiny (Apache-2.0), and writes it as a model of whisper.cpp.

    whisper_model.py FILE
"""

import json
import struct
import sys
from pathlib import Path

import numpy
from huggingface_hub import hf_hub_download
from safetensors.numpy import load_file

MAGIC = 0x67676D6C
SIZES = """vocab_size max_source_positions d_model encoder_attention_heads encoder_layers
max_target_positions d_model decoder_attention_heads decoder_layers num_mel_bins""".split()
# Parts of the names of tensors, replaced in this order.
NAMES = {
    "model.": "",
    "layers": "blocks",
    "encoder.layer_norm": "encoder.ln_post",
    "final_layer_norm": "mlp_ln",
    "layer_norm": "ln",
    "self_attn": "attn",
    "encoder_attn": "cross_attn",
    "q_proj": "query",
    "k_proj": "key",
    "v_proj": "value",
    "out_proj": "out",
    "fc1": "mlp.0",
    "fc2": "mlp.2",
    "embed_positions.weight": "positional_embedding",
    "embed_tokens": "token_embedding",
}


def fetch(name):
    return Path(hf_hub_download("openai/whisper-tiny", name))


def fetch_json(name):
    return json.loads(fetch(name).read_bytes())


def numbers(*values):
    return struct.pack(f"<{len(values)}i", *values)


def header():
    config = fetch_json("config.json")
    filters = numpy.array(fetch_json("preprocessor_config.json")["mel_filters"], "<f4")
    has_halves = 1
    return numbers(MAGIC, *(config[key] for key in SIZES), has_halves, *filters.shape) + filters.tobytes()


def vocabulary():
    # The file spells the bytes that do not print with the characters from U+0100 on.
    unprintable = [byte for byte in range(256) if byte == 32 or not chr(byte).isprintable()]
    respelling = dict(enumerate(unprintable, start=256))

    ids = fetch_json("vocab.json")
    tokens = [token.translate(respelling).encode("latin-1") for token in sorted(ids, key=ids.get)]
    return numbers(len(tokens)) + b"".join(numbers(len(token)) + token for token in tokens)


def tensor(name, values):
    for theirs, ours in NAMES.items():
        name = name.replace(theirs, ours)
    is_half = values.ndim > 1 and "positional" not in name
    if ".conv" in name and values.ndim == 1:
        values = values[:, None]

    shape = numbers(values.ndim, len(name), is_half, *reversed(values.shape))
    return shape + name.encode() + values.astype("<f2" if is_half else "<f4").tobytes()


tensors = load_file(fetch("model.safetensors"))
Path(sys.argv[1]).write_bytes(header() + vocabulary() + b"".join(map(tensor, tensors, tensors.values())))
