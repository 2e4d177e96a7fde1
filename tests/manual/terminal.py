"""Runs commands one at a time, as a reader would, and waits for their effects.

Each command has its own shell. `fixtures.sh` carries the variables, functions and working directory
from one to the next.
"""

import os
import re
import shlex
import signal
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

from blocks import Block, Failure

SCRATCH = Path("/run/manual")
# Long enough for a loaded machine; only a command that hangs reaches it.
TIMEOUT_SECONDS = 180
# Commands that run until Ctrl-C. They pass if they survive their start.
ENDLESS = re.compile(r"watchfire (tail\b|(detect|send) .*--(follow|listen))|curl -N", re.DOTALL)
START_SECONDS = 1.5
# The manual's example IDs, and the fixtures that print real ones.
EXAMPLE_IDS = {
    "ID": "first_finding",
    "3f2a9c": "first_finding",
    "inc-3fa92b01c770": "first_incident",
    "RUN": "latest_run",
}


def statements(script: str) -> Iterator[str]:
    """Splits a script into complete commands, keeping loops and here-documents whole."""
    pending = ""
    for line in script.splitlines():
        if not pending and re.match(r"\s*(#|$)", line):
            continue
        pending += line + "\n"
        syntax = subprocess.run(["bash", "-nc", pending], capture_output=True, check=False)
        if not syntax.stderr and not line.endswith("\\"):
            yield pending.strip()
            pending = ""
    if pending:
        raise Failure(f"invalid shell syntax: {pending}")


class Job:
    """A running command. Its output goes to a file, which its children may keep open."""

    def __init__(self, command: str) -> None:
        self.command = command
        self.log = SCRATCH / f"{time.monotonic_ns()}.log"
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                ["bash", "-c", f'. "$CHECKOUT/tests/manual/fixtures.sh"\n{command}'],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
            )

    def output(self) -> str:
        return self.log.read_text(errors="replace")

    def failure(self, problem: str) -> Failure:
        return Failure(f"`{self.command}` {problem}\n{self.output()[-1500:]}")

    def ends_within(self, seconds: float) -> bool:
        try:
            self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            return False
        return True

    def kill(self) -> None:
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()

    def finish(self, allowed_codes: str = "0") -> str:
        if not self.ends_within(TIMEOUT_SECONDS):
            self.kill()
            raise self.failure("did not end")
        if str(self.process.returncode) not in allowed_codes.split():
            raise self.failure(f"exited with {self.process.returncode}")
        return self.output()

    def wait_for(self, text: str) -> None:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while text not in self.output():
            if self.ends_within(0.1) or time.monotonic() > deadline:
                raise self.failure(f"did not print {text!r} and keep running")


def shell(command: str) -> str:
    return Job(command).finish()


def save(path: str, text: str) -> None:
    shell(f"printf %s {shlex.quote(text)} | install -Dm 644 /dev/stdin {shlex.quote(path)}")


def with_real_values(command: str) -> str:
    """Replaces example IDs, and the words that the page has passed to `replace`."""
    lines = (SCRATCH / "replacements").read_text().splitlines()
    chosen = dict(line.split("\t", 1) for line in lines)
    for word in chosen | EXAMPLE_IDS:
        # Variables such as `$ID` stay, and so do comments.
        pattern = re.compile(rf"(\s#\s.*)|(?<![\w${{]){re.escape(word)}(?![\w=])")
        if any(not found[1] for found in pattern.finditer(command)):
            value = chosen.get(word) or shell(EXAMPLE_IDS[word]).strip()
            command = pattern.sub(lambda found, value=value: found[1] or value, command)
    return command


def run(block: Block) -> Iterator[str]:
    """Runs a visible block, and yields the transcript of each command."""
    printed = ""
    for statement in statements(block.text):
        command = with_real_values(statement)
        job = Job(re.sub(r"^watchfire up\b", "cluster", command))
        if "background" in block.markers:
            job.wait_for(block.markers["background"])
        elif ENDLESS.match(command) and not job.ends_within(START_SECONDS):
            job.kill()
        else:
            job.finish(block.markers.get("exit", "0"))

        printed += job.output()
        (SCRATCH / "output").write_text(printed)
        yield f"$ {command}\n{job.output()}"
        shell("settle")
