"""Markdown tables, and their places in the manual."""

import re
from dataclasses import dataclass, field

from suite.context import REPOSITORY

PAGE = REPOSITORY / "docs/reference/benchmarks.md"
SLOT = re.compile(r"<!-- table (\S+) -->\n.*?<!-- end -->", re.DOTALL)


@dataclass
class Table:
    """The table that belongs between `<!-- table NAME -->` and `<!-- end -->`."""

    name: str
    header: list[str]
    rows: list[list[str]] = field(default_factory=list)

    def add(self, *cells: str | int) -> None:
        assert len(cells) == len(self.header), cells
        self.rows.append([f"{cell:,}" if isinstance(cell, int) else cell for cell in cells])

    def markdown(self) -> str:
        def line(cells: list[str]) -> str:
            return "| " + " | ".join(cell.replace("|", r"\|") for cell in cells) + " |\n"

        rule = "|---" * len(self.header) + "|\n"
        return line(self.header) + rule + "".join(map(line, self.rows))


def bold(text: str, *, when: bool) -> str:
    return f"**{text}**" if when else text


def at_most(value: float, limit: float, template: str = "{:.2f}") -> str:
    """Formats a value, in bold if it exceeds its limit."""
    return bold(template.format(value), when=value > limit)


def errors(count: int) -> str:
    return at_most(count, 0, "{:,}")


def share(part: int, whole: int) -> str:
    return f"{part:,} of {whole:,}" if whole else "–"


def all_of(part: int, whole: int) -> str:
    """Formats a share, in bold unless it is the whole."""
    return bold(share(part, whole), when=part < whole)


def fill_slots(tables: dict[str, str]) -> list[str]:
    """Copies tables into the page by their names, and returns the names of the other slots."""
    unchanged = []

    def fill(slot: re.Match[str]) -> str:
        name = slot[1]
        if name not in tables:
            unchanged.append(name)
            return slot[0]
        return f"<!-- table {name} -->\n{tables[name]}<!-- end -->"

    PAGE.write_text(SLOT.sub(fill, PAGE.read_text()))
    return unchanged
