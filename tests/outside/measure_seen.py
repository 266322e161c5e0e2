"""Counts the moments that `vsctl search --seen` finds, and those that its model finds from thumbnails alone.

    python3 measure_seen.py QUERIES.tsv MEDIA http://127.0.0.1:7070

It uploads the clips of the queries to an empty library without accounts. vsctl, vsd-vision and ffmpeg must be in PATH.
"""

import array
import json
import math
import subprocess
import sys
import time
import urllib.request
from dataclasses import dataclass
from pathlib import Path

FIRST_RESULTS = 5
# A player that starts so much too early still shows the moment.
EARLY_SECONDS = 1
# A thumbnail is of this time, unless the video is shorter.
THUMBNAIL_SECONDS = 1


@dataclass
class Query:
    text: str
    file: str | None
    spans: list[tuple[float, float]]

    def is_at(self, seconds: float) -> bool:
        return any(start - EARLY_SECONDS <= seconds <= end for start, end in self.spans)


def read_queries(path: str) -> list[Query]:
    queries = []
    for line in Path(path).read_text().splitlines():
        if not line.startswith("#"):
            text, file, spans = line.split("\t") if "\t" in line else (line, None, "")
            queries.append(Query(text, file, [tuple(map(float, span.split("-"))) for span in spans.split()]))
    return queries


def run(*args: str, given: bytes = b"") -> subprocess.CompletedProcess[bytes]:
    return subprocess.run(args, input=given, capture_output=True, check=True)


def search(text: str) -> list[dict]:
    while True:
        found = run("vsctl", "search", "--seen", "-o", "json", "--limit", str(FIRST_RESULTS), text)
        if b"not indexed yet" not in found.stderr:
            return json.loads(found.stdout)["items"]
        time.sleep(1)


def encode(kind: str, given: bytes) -> list[array.array]:
    description, floats = run("vsd-vision", kind, given=given).stdout.split(b"\n", 1)
    size = 4 * json.loads(description)["dimensions"]
    return [array.array("f", floats[at : at + size]) for at in range(0, len(floats), size)]


def thumbnail(gateway: str, video: str) -> bytes:
    jpeg = urllib.request.urlopen(f"{gateway}/videos/{video}/thumbnail.jpg").read()
    return run("ffmpeg", "-i", "-", "-s", "224x224", "-pix_fmt", "rgb24", "-f", "rawvideo", "-", given=jpeg).stdout


def thumbnail_seconds(video: str) -> float:
    length_ms = json.loads(run("vsctl", "show", "-o", "json", video).stdout)["duration_ms"]
    return min(THUMBNAIL_SECONDS, length_ms / 1000)


def cosine(a: array.array, b: array.array) -> float:
    return sum(x * y for x, y in zip(a, b, strict=True)) / math.hypot(*a) / math.hypot(*b)


def main(queries_path: str, media: str, gateway: str) -> None:
    queries = read_queries(queries_path)
    shown = [query for query in queries if query.file]
    files = sorted({query.file for query in shown})
    ids = {file: run("vsctl", "upload", "-q", f"{media}/{file}").stdout.decode().strip() for file in files}

    found = 0
    for query in shown:
        starts = [item["start_ms"] / 1000 for item in search(query.text) if item["id"] == ids[query.file]]
        if any(map(query.is_at, starts)):
            found += 1
        else:
            print(f"missed: {query.text} {starts}")
    invented = [query.text for query in queries if not query.file and search(query.text)]

    pictures = encode("frames", b"".join(thumbnail(gateway, ids[file]) for file in files))
    texts = encode("queries", "".join(f"{query.text}\n" for query in shown).encode())
    right_videos = []
    for query, text in zip(shown, texts, strict=True):
        ranked = sorted(zip((-cosine(text, picture) for picture in pictures), files, strict=True))
        if query.file in [file for _, file in ranked[:FIRST_RESULTS]]:
            right_videos.append(query)
    right_moments = [query for query in right_videos if query.is_at(thumbnail_seconds(ids[query.file]))]

    print(f"--seen finds {found} of {len(shown)} moments in {len(files)} clips")
    print(f"thumbnails find {len(right_moments)} moments, and the right clip for {len(right_videos)}")
    print(f"{len(invented)} of {len(queries) - len(shown)} queries for what is not there have results: {invented}")


main(*sys.argv[1:])
