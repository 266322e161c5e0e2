#!/usr/bin/env python3
"""Estimate what compressing chunks, and sharing equal chunks between videos, would save.

Streams that V-Stack would copy are remuxed and cut approximately as an upload does it.
Transcoded tracks and originals are not measured. Identical files count once.
Needs ffmpeg and ffprobe, and enough memory to hold one file a few times.
"""

import argparse
import hashlib
import json
import shutil
import statistics
import struct
import subprocess
import sys
import zlib
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

CHUNK_BYTES_MAX = 2 << 20
SEGMENT_MICROSECONDS = 10_000_000
COPIED_CODECS = {"h264", "hevc", "av1", "vp9", "aac", "opus", "mp3", "ac3", "eac3", "flac"}
INPUT_OPTIONS = ["-v", "error", "-protocol_whitelist", "file"]
ZSTD = shutil.which("zstd")


@dataclass
class Video:
    path: Path
    chunk_bytes: int = 0
    saved_bytes: int = 0
    sizes_by_hash: dict[bytes, int] = field(default_factory=dict)

    @property
    def saving(self) -> float:
        return self.saved_bytes / self.chunk_bytes


def run(command: list[str], stdin: bytes = b"") -> bytes:
    return subprocess.run(command, input=stdin, capture_output=True, check=True).stdout


def distinct_files(roots: list[Path]) -> list[Path]:
    files: dict[bytes, Path] = {}
    for root in roots:
        paths = sorted(root.rglob("*")) if root.is_dir() else [root]
        for path in filter(Path.is_file, paths):
            files.setdefault(hashlib.sha256(path.read_bytes()).digest(), path)
    return list(files.values())


def tracks(path: Path) -> Iterator[bytes]:
    """Yield each copied stream as a fragmented MP4 with one fragment per segment."""
    source = [*INPUT_OPTIONS, "-i", f"file:{path}"]
    probe = json.loads(run(["ffprobe", *source, "-show_streams", "-of", "json"]))

    for stream in probe["streams"]:
        if stream.get("codec_name") not in COPIED_CODECS:
            continue

        # frag_keyframe cuts only video, so audio is cut by duration alone.
        cut = "-min_frag_duration" if stream["codec_type"] == "video" else "-frag_duration"
        command = ["ffmpeg", *source, "-map", f"0:{stream['index']}", "-c", "copy"]
        command += ["-map_metadata", "-1", "-map_chapters", "-1", "-strict", "experimental"]
        command += ["-movflags", "frag_keyframe+delay_moov+default_base_moof+skip_trailer"]
        if stream["codec_name"] == "aac":
            command += ["-bsf:a", "aac_adtstoasc"]
        yield run([*command, cut, str(SEGMENT_MICROSECONDS), "-f", "mp4", "pipe:1"])


def chunks(track: bytes) -> Iterator[bytes]:
    """Cut the init segment, which ends with moov, and each segment, which ends with mdat."""
    start = 0
    end = 0
    while end < len(track):
        size, kind = struct.unpack_from(">I4s", track, end)
        if size < 8:
            raise ValueError(f"An MP4 box has the unsupported size {size}.")
        end += size

        if kind in (b"moov", b"mdat"):
            for offset in range(start, end, CHUNK_BYTES_MAX):
                yield track[offset : min(offset + CHUNK_BYTES_MAX, end)]
            start = end


def compress(chunk: bytes) -> bytes:
    return run([ZSTD, "-3", "--no-check", "-c"], chunk) if ZSTD else zlib.compress(chunk, 6)


def measure(path: Path) -> Video:
    video = Video(path)
    for track in tracks(path):
        for chunk in chunks(track):
            video.chunk_bytes += len(chunk)
            video.saved_bytes += max(0, len(chunk) - len(compress(chunk)))
            video.sizes_by_hash[hashlib.sha256(chunk).digest()] = len(chunk)

    if not video.chunk_bytes:
        raise ValueError("It has no stream that V-Stack would copy.")
    return video


def report(videos: list[Video]) -> None:
    seen: set[bytes] = set()
    shared = 0
    print("  chunk bytes  saved by compression  in a file above  file")
    for video in sorted(videos, key=lambda video: video.saved_bytes, reverse=True):
        repeated = sum(size for digest, size in video.sizes_by_hash.items() if digest in seen)
        shared += repeated
        seen.update(video.sizes_by_hash)
        compression = f"{video.saved_bytes:13,} {video.saving:7.2%}"
        print(f"{video.chunk_bytes:13,} {compression} {repeated:16,}  {video.path}")

    total = sum(video.chunk_bytes for video in videos)
    saved = sum(video.saved_bytes for video in videos)
    median = statistics.median(video.saving for video in videos)

    print(f"\nFiles: {len(videos)}")
    print(f"Bytes in chunks: {total:,}")
    print(f"Compressor: {'zstd, level 3' if ZSTD else 'zlib, level 6'}")
    print(f"Saved by compression: {saved / total:.2%} ({saved:,} bytes)")
    print(f"Saved by compression, median per file: {median:.2%}")
    print(f"Saved by equal chunks across videos: {shared / total:.2%} ({shared:,} bytes)")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("paths", nargs="+", type=Path, help="files, or folders to search")
    roots = parser.parse_args().paths
    for root in roots:
        if not root.exists():
            parser.error(f"{root} does not exist.")

    videos: list[Video] = []
    for path in distinct_files(roots):
        try:
            videos.append(measure(path))
        except subprocess.CalledProcessError as error:
            reason = error.stderr.decode(errors="replace").strip()
            print(f"Skipped {path}: {reason}", file=sys.stderr)
        except ValueError as error:
            print(f"Skipped {path}: {error}", file=sys.stderr)

    if not videos:
        sys.exit("No file could be measured.")
    report(videos)


if __name__ == "__main__":
    main()
