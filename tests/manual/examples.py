"""Checks configurations, rules, queries and the syntax of commands with the binary."""

import itertools
import json
import re
import shlex
import tomllib
from typing import Any

from blocks import Block, Failure, code_spans, columns
from terminal import SCRATCH, shell, statements

Table = dict[str, Any]

QUERY_COLUMNS = {
    "Query": "check_query",
    "Term": "check_query",
    "Watchfire": "check_query",
    "Finding query": "check_finding_query",
}
PIPELINE = re.compile(r"\S \| (stats|count|top|rare|timeline|table|where)\b")
# The words after which `watchfire` is the program, and not the name of a user or a table.
BEFORE_PROGRAM = re.compile(r"[;&|(]+|--|sudo|do|then|if|until|while|\w+=.*|.+@.+")


def check(block: Block) -> None:
    """Checks a block that is not a script."""
    if block.language == "prose":
        check_prose(block.text)
    elif block.language == "query":
        for query in re.split(r"\n+(?![\s|])", block.text.strip()):
            check_query(query)
    elif block.language == "text" and PIPELINE.search(block.text):
        raise Failure("a search belongs in a `query` block")
    elif command := validation_command(block):
        shell(command)
    elif block.language not in ("text", "mermaid", "spl", "kql") and "file" not in block.markers:
        raise Failure("no check applies; use the block as a `file`, or `skip` it with a reason")


def check_prose(text: str) -> None:
    is_table = text.startswith("|")
    for span in code_spans(text):
        if span.startswith(("watchfire ", "search '")):
            check_usage("watchfire " + span.removeprefix("watchfire "))
        elif PIPELINE.search(span) and not is_table:
            check_query(span)

    for heading, column in columns(text).items():
        if is_table and heading in QUERY_COLUMNS:
            for query in code_spans(column):
                shell(shlex.join([QUERY_COLUMNS[heading], re.sub(r"^\|", "* |", query)]))


def check_script_usage(script: str) -> None:
    for statement in statements(script):
        check_usage(statement)


def check_usage(command: str) -> None:
    """Checks that the subcommands and options of each call of `watchfire` exist."""
    lexer = shlex.shlex(
        command.replace("\\\n", " ").replace("\n", "\n; "), posix=True, punctuation_chars=True
    )
    lexer.whitespace_split = True
    words = [";", *lexer]
    for index, word in enumerate(words):
        if word != "watchfire" or not BEFORE_PROGRAM.fullmatch(words[index - 1]):
            continue
        call = list(itertools.takewhile(lambda it: it.strip(";&|()<>"), words[index:]))
        if call[1:2] == ["--tenant"]:
            del call[1:3]

        # Values may be placeholders, so each option is looked up in the help instead of parsed.
        names = list(itertools.takewhile(re.compile(r"[a-z][a-z0-9-]*").fullmatch, call))
        # The short help of the program itself leaves out the global options.
        request = ["--help"] if names[1:] else ["help", "--all"]
        usage = shell(shlex.join([*names, *request]))
        known = re.findall(r"^ +(?:-\w, )?(--[\w-]+)", usage, re.MULTILINE)
        for option in call:
            if re.match(r"--\w", option) and option.split("=")[0] not in known:
                raise Failure(f"`{shlex.join(call)}`: the help lists no {option}")
        if call[1:2] == ["search"] and call[2:] and not call[2].startswith("-"):
            check_query(call[2])


def check_query(query: str) -> None:
    shell(shlex.join(["check_query", query]))


def validation_command(block: Block) -> str | None:
    """Saves an example, and returns the command that validates it, if its kind is known."""
    if block.language == "toml":
        return toml_validation_command(tomllib.loads(block.text))
    if block.language == "json" and '"workflow"' in block.text:
        return f"watchfire playbook check {saved('playbook.json', block.text)}"
    if block.language != "yaml":
        return None

    keys = re.findall(r"^((?:- )?\w+):", block.text, re.MULTILINE)
    if "reader" in keys:
        return f"watchfire parsers test {saved('parser.yml', block.text)}"
    if "detection" in keys or "correlation" in keys:
        return f"check_rules {saved('rules.yml', block.text)}"
    if "- rule" in keys and "file" not in block.markers:
        return f"check_cases {saved('example.cases.yml', block.text)}"
    return None


def toml_validation_command(example: Table) -> str | None:
    def completed(base_command: str) -> str:
        whole = merged(tomllib.loads(shell(base_command)), example)
        return saved("example.toml", "\n".join(assignments(whole)))

    has_tls_hosts = any(isinstance(value, dict) for value in example.get("tls", {}).values())
    if example.keys() & {"site", "automatic", "regions", "safe_for_text"} or has_tls_hosts:
        return f"check_responses {completed('watchfire respond setup --example')}"
    if example.keys() & {"fault", "duration"}:
        return f"check_experiment {completed('watchfire simulate list leader-loss')}"
    if "version" in example:
        return None  # A pack's manifest is valid only together with the pack.
    return f"watchfire config print {completed('node_template')}"


def saved(name: str, text: str) -> str:
    (SCRATCH / name).write_text(text)
    return str(SCRATCH / name)


def merged(base: Any, change: Any) -> Any:
    if isinstance(base, dict) and isinstance(change, dict):
        return base | {key: merged(base.get(key), value) for key, value in change.items()}
    return change


def assignments(table: Table) -> list[str]:
    return [f"{json.dumps(key)} = {to_toml(value)}" for key, value in table.items()]


def to_toml(value: Any) -> str:
    if isinstance(value, dict):
        return "{" + ", ".join(assignments(value)) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(to_toml, value)) + "]"
    return json.dumps(value, ensure_ascii=False)
