"""Prints the vectors of the reference implementation, which `make vision` compares with those of vsd-vision.

    python siglip_reference.py google/siglip-base-patch16-224 > siglip-reference.json

It needs torch, transformers, sentencepiece and pillow.
"""

import json
import sys

import numpy
import torch
from transformers import AutoModel, AutoProcessor

SIDE = 224
PATTERNS = [1, 7, 90]
QUERIES = [
    "child on a red bicycle",
    "A Dog, running; on the BEACH!",
    "Crème brûlée in a café",
    "a very long query " * 30,
]


def pattern(number: int) -> numpy.ndarray:
    """Draws what `pattern` in tests/tests/footage/model.rs does."""
    row, column, channel = numpy.indices((SIDE, SIDE, 3))
    return (row * column // number + 80 * channel + row * number).astype(numpy.uint8)


def case(given: int | str, vector: torch.Tensor) -> str:
    return json.dumps({"input": given, "vector": [round(value, 3) for value in vector[0].tolist()]})


def main() -> None:
    model = AutoModel.from_pretrained(sys.argv[1])
    processor = AutoProcessor.from_pretrained(sys.argv[1])

    cases = []
    for number in PATTERNS:
        inputs = processor(images=pattern(number), return_tensors="pt")
        cases.append(case(number, model.vision_model(**inputs).pooler_output))
    for query in QUERIES:
        inputs = processor(text=query, padding="max_length", truncation=True, return_tensors="pt")
        cases.append(case(query, model.text_model(**inputs).pooler_output))
    print("[\n" + ",\n".join(cases) + "\n]")


main()
