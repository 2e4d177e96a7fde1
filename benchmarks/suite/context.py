"""A section's access to the binary, the public data and its own temporary directory."""

import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Container, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar

REPOSITORY = Path(__file__).resolve().parents[2]
EXPECTED = REPOSITORY / "benchmarks/expected"

# OCSF's `severity_id`.
LOW = 2
MEDIUM = 3

TIMEOUT_SECONDS = 600

Json = dict[str, Any]
Argument = str | Path
T = TypeVar("T")


class SectionError(Exception):
    """A failure that needs no traceback: missing data, a missing tool or a failed command."""


@dataclass(frozen=True)
class Detection:
    """The output of `detect`: its summary, and its findings in OCSF."""

    summary: Json
    findings: list[Json]

    def serious_incidents(self) -> list[Json]:
        incidents = self.summary["incidents"]
        return [incident for incident in incidents if incident["severity_id"] >= MEDIUM]


@dataclass(frozen=True)
class Context:
    binary: Path
    data_root: Path | None
    work: Path
    scale: int
    is_quick: bool

    def size(self, full: T, *, quick: T) -> T:
        return quick if self.is_quick else full

    @property
    def rounds(self) -> int:
        return self.size(3, quick=1)

    def data(self, name: str) -> Path:
        if self.data_root is None or not (self.data_root / name).exists():
            raise SectionError(f"{name} is missing from --data: see benchmarks/README.md")
        return self.data_root / name

    @contextmanager
    def spawn(self, command: Sequence[Argument], **streams: Any) -> Iterator[subprocess.Popen[str]]:
        """Starts a command apart from the user's own state. Kills it and its children on exit."""
        environment = os.environ | {"XDG_STATE_HOME": str(self.work), "TMPDIR": str(self.work)}
        with subprocess.Popen(
            command,
            cwd=self.work,
            env=environment,
            text=True,
            stdin=subprocess.DEVNULL,
            process_group=0,
            **streams,
        ) as process:
            try:
                yield process
            finally:
                with suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)

    def run(self, command: Sequence[Argument], *, exit_codes: Container[int] = (0,)) -> str:
        with self.spawn(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            stdout, stderr = process.communicate(timeout=TIMEOUT_SECONDS * self.scale)
        if process.returncode not in exit_codes:
            line = shlex.join(map(str, command))
            output = stdout[-4000:] + stderr[-4000:]
            raise SectionError(f"`{line}` exited with {process.returncode}:\n{output}")
        return stdout

    def watchfire(self, line: str, *arguments: Argument) -> str:
        """Runs the binary with the words of `line`, followed by `arguments`."""
        return self.run([self.binary, *shlex.split(line), *arguments])

    def count(self, query: str, *logs: Argument) -> int:
        """Counts the matching records of logs, or without any, of the running cluster."""
        return int(self.watchfire("search", f"{query} | count", *logs))

    def detect(self, *arguments: Argument, exit_codes: Container[int] = (0,)) -> Detection:
        with tempfile.TemporaryDirectory(dir=self.work) as directory:
            output = Path(directory, "findings.ndjson")
            state = [] if "--state" in arguments else ["--no-state"]
            options = [*state, "--output=json", "--out", str(output)]
            command: list[Argument] = [self.binary, "detect", "--allow-incomplete", *options]
            # Some public data sets have damaged logs, which the summary counts.
            summary = self.run([*command, *arguments], exit_codes=exit_codes)
            findings = [json.loads(line) for line in output.read_bytes().splitlines()]
        return Detection(json.loads(summary), findings)


def require_programs(*programs: str) -> None:
    if missing := [program for program in programs if not shutil.which(program)]:
        raise SectionError(f"{', '.join(missing)} not found on PATH: see benchmarks/README.md")


def extract(pattern: str, output: str) -> re.Match[str]:
    """Finds figures in the output of another benchmark, and fails if its format has changed."""
    if match := re.search(pattern, output):
        return match
    raise SectionError(f"expected {pattern!r} in:\n{output}")
