"""Splits a Markdown page into code blocks, prose and the markers that direct its test."""

import re
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass

PART = re.compile(
    r"^ *<!-- test: (?P<marker>\w+)(?P<argument>.*?)-->"
    r"|^ *```(?P<language>[\w-]*)\n(?P<code>.*?)^ *```"
    r"|(?P<prose>(?:^(?! *```| *<!-- test: )[^\n]+\n)+)",
    re.MULTILINE | re.DOTALL,
)
MARKERS = {"run", "skip", "file", "exit", "background"}


class Failure(Exception):
    """A fault in an example."""


@dataclass
class Block:
    """A code block, a paragraph or table ("prose"), or the commands of a marker ("hidden")."""

    line: int
    language: str
    text: str
    markers: dict[str, str]


def parse(page: str) -> Iterator[Block]:
    markers: dict[str, str] = {}
    for part in PART.finditer(page):
        line = page.count("\n", 0, part.start()) + 1
        if name := part["marker"]:
            argument = textwrap.dedent(part["argument"]).strip()
            if name not in MARKERS or not argument:
                raise Failure(f"line {line}: expected one of {sorted(MARKERS)} and its argument")
            if name == "run":
                yield Block(line, "hidden", argument, {})
            else:
                markers[name] = argument
            continue

        language = "prose" if part["prose"] else part["language"]
        yield Block(line, language, textwrap.dedent(part["prose"] or part["code"]), markers)
        markers = {}


def code_spans(text: str) -> list[str]:
    spans = re.findall(r"`([^`]+)`", text)
    return [span.replace("\\|", "|").replace("\n", " ") for span in spans]


def columns(table: str) -> dict[str, str]:
    """Returns the text of each column of a table, by its heading."""
    rows = [re.split(r"(?<!\\)\|", row) for row in table.splitlines()]
    return {column[0].strip(): "\n".join(column[2:]) for column in zip(*rows)}
