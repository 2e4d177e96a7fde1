"""Runs the sections one after another, and prints, saves and publishes their tables."""

import argparse
import hashlib
import importlib
import os
import signal
import sys
import tempfile
import time
import traceback
from pathlib import Path

from suite import page, summary
from suite.context import REPOSITORY, Context, SectionError

SECTIONS = """machine held-out real-logs methods recordings captures campaigns tabular noise
    forecasts speed sigma reading memory archive scaling divisions latency monitoring failover idle
    large-clusters year api containment chaos""".split()
SCALABLE_SECTIONS = ["sigma", "reading", "archive"]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description="Measure the tables of docs/reference/benchmarks.md.",
        epilog=f"Sections: {', '.join(SECTIONS)}.",
    )
    parser.add_argument("binary", type=Path, metavar="BINARY", help="a release build of watchfire")
    parser.add_argument("sections", nargs="*", default=[], metavar="SECTION", help="default: all")
    parser.add_argument("--data", type=Path, metavar="DIR", help="see benchmarks/README.md")
    parser.add_argument(
        "--scale",
        type=int,
        default=1,
        metavar="N",
        help=f"multiply the inputs, up to 100 times; only for {', '.join(SCALABLE_SECTIONS)}",
    )
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--quick", action="store_true", help="check the setup on tiny inputs")
    mode.add_argument("--write", action="store_true", help="copy this build's tables to the page")
    args = parser.parse_intermixed_args()

    if not (args.binary.is_file() and os.access(args.binary, os.X_OK)):
        parser.error(f"{args.binary} is not a program")
    if not 1 <= args.scale <= 100:
        parser.error("--scale must be from 1 to 100")

    available = SECTIONS if args.scale == 1 else SCALABLE_SECTIONS
    for name in args.sections:
        if name not in available:
            parser.error(f"cannot run {name}; choose from {', '.join(available)}")
    args.sections = args.sections or available
    return args


def results_directory(binary: Path) -> Path:
    """Returns a directory for this build alone, so that the results of two builds never mix."""
    with binary.open("rb") as file:
        checksum = hashlib.file_digest(file, "sha256").hexdigest()
    directory = REPOSITORY / "target/benchmarks" / checksum[:12]
    directory.mkdir(parents=True, exist_ok=True)
    return directory


def run_section(name: str, context: Context, results: Path) -> None:
    try:
        section = importlib.import_module(f"suite.sections.{name.replace('-', '_')}")
    except ModuleNotFoundError as error:
        raise SectionError(
            f"{error.name} is missing: install benchmarks/requirements.txt"
        ) from None

    for table in section.measure(context):
        marker = table.name
        text = table.markdown()
        if context.scale > 1:
            marker += f"-x{context.scale}"
            text = f"With `--scale {context.scale}`:\n\n{text}"

        print(f"## {marker}\n\n{text}", flush=True)
        if not context.is_quick:
            (results / f"{marker}.md").write_text(text)


def publish(results: Path) -> None:
    tables = {saved.stem: saved.read_text() for saved in results.glob("*.md")}
    unchanged = [name for name in page.fill_slots(tables) if name != summary.NAME]
    summary.update()
    if unchanged:
        print(f"Not measured with this build: {', '.join(unchanged)}", file=sys.stderr)


def main() -> int:
    args = parse_arguments()
    results = results_directory(args.binary)
    data = args.data.resolve() if args.data else None
    # Unwinding stops the nodes and removes gigabytes of generated logs.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    # The thread pools of numerical libraries spin while they wait, which wastes CPU time.
    os.environ["OMP_NUM_THREADS"] = "1"

    failed = []
    for name in args.sections:
        started = time.monotonic()
        try:
            with tempfile.TemporaryDirectory(prefix="watchfire-benchmark-") as work:
                context = Context(args.binary.resolve(), data, Path(work), args.scale, args.quick)
                run_section(name, context, results)
        except Exception as error:
            reason = error if isinstance(error, SectionError) else traceback.format_exc()
            print(f"{name} failed: {reason}", file=sys.stderr)
            failed.append(name)
        print(f"{name} took {time.monotonic() - started:.0f} s\n", file=sys.stderr)

    if not args.quick:
        print(f"The tables are saved in {results}", file=sys.stderr)
    if args.write:
        publish(results)
    if failed:
        print(f"Failed sections: {' '.join(failed)}", file=sys.stderr)
    return 1 if failed else 0
