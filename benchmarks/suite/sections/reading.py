"""Times the reading of real, compressed logs, and compares it with the `evtx` crate."""

import gzip
import io
import struct
import zlib
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import evtx

from suite.context import Context, SectionError
from suite.page import Table, at_most
from suite.timing import alternate

WINDOWS_SET = "windows-szechuan"

# The beginnings of the names that the machine of that set has had.
COMPUTER_PREFIXES = ["CITA", "WIN-"]
FILE_HEADER_BYTES = 4096
CHUNK_BYTES = 65536


def rename_computer(log: bytes, number: int) -> bytes:
    """Makes an EVTX file that of another machine, because `detect` skips repeated records."""
    for prefix in COMPUTER_PREFIXES:
        log = log.replace(prefix.encode("utf-16le"), f"{prefix[0]}{number:03}".encode("utf-16le"))

    # A chunk's header has a checksum of its records, and then one of itself.
    renamed = bytearray(log)
    for start in range(FILE_HEADER_BYTES, len(log), CHUNK_BYTES):
        chunk = memoryview(renamed)[start : start + CHUNK_BYTES]
        if bytes(chunk[:7]) == b"ElfChnk":
            [records_end] = struct.unpack_from("<I", chunk, 48)
            struct.pack_into("<I", chunk, 52, zlib.crc32(chunk[512:records_end]))
            struct.pack_into("<I", chunk, 124, zlib.crc32(chunk[128:512], zlib.crc32(chunk[:120])))
    return bytes(renamed)


def scaled_logs(context: Context, name: str) -> Path:
    original = context.data(f"real/{name}/logs")
    files = sorted(original.glob("*.gz"))
    if not files:
        raise SectionError(f"{original} has no .gz files: compress each log with gzip")
    if context.scale == 1:
        return original

    copies = context.work / name
    copies.mkdir()
    for file in files:
        log = gzip.decompress(file.read_bytes())
        for number in range(context.scale):
            copy = rename_computer(log, number) if name == WINDOWS_SET else log
            (copies / f"{number}-{file.name}").write_bytes(gzip.compress(copy, compresslevel=6))

    if context.count("*", copies) != context.scale * context.count("*", original):
        raise SectionError(f"some records in the copies of {name} were skipped")
    return copies


def convert_with_crate(logs: Path) -> None:
    for file in logs.glob("*.evtx.gz"):
        log = io.BytesIO(gzip.decompress(file.read_bytes()))
        for _ in evtx.PyEvtxParser(log, number_of_threads=1).records_json():
            pass


def measure(context: Context) -> Iterator[Table]:
    table = Table("reading", ["Job", "Records", "CPU time", "`evtx` crate", "Result"])

    logs = scaled_logs(context, WINDOWS_SET)
    records = context.count("*", logs)
    times = alternate(
        context.rounds,
        {
            "search": partial(context.count, "*", logs),
            "detect": partial(context.watchfire, "detect --no-state -q --allow-incomplete", logs),
            "crate": partial(convert_with_crate, logs),
        },
    )
    crate = times["crate"].cpu
    for job in ("search", "detect"):
        cpu = times[job].cpu
        ratio = at_most(cpu / crate, 1, "{:.2f} times")
        title = f"`{job}`, {WINDOWS_SET}"
        table.add(title, records, f"{cpu:.2f} s", f"{crate:.2f} s", ratio)

    for name in ("web-honeynet", "web-intranet"):
        search = partial(context.count, "*", scaled_logs(context, name))
        lines = search()
        cpu = alternate(context.rounds, {name: search})[name].cpu
        micros = f"{cpu * 1e6 / lines:.1f} µs a line"
        title = f"`search`, {name}"
        table.add(title, lines, f"{cpu:.2f} s", "–", micros)
    yield table
