"""Each Sigma modifier matches the generated values that it matches according to pySigma."""

import base64
import functools
import ipaddress
import json
import operator
import random
import re
from datetime import datetime

from harness import Cluster
from sigma import types
from sigma.conditions import ConditionAND
from sigma.rule import SigmaDetectionItem

RULES_PER_MODIFIER = 12
RECORDS_PER_RULE = 30
POSITIONS = ["", "|contains", "|startswith", "|endswith"]
ENCODINGS = {"": "utf-8", "|wide": "utf-16le", "|utf16be": "utf-16be", "|utf16": "utf-16"}
TIME_PARTS = ["minute", "hour", "day", "week", "month", "year"]
REGEX_FLAGS = {"IGNORECASE": re.IGNORECASE, "MULTILINE": re.MULTILINE, "DOTALL": re.DOTALL}
COMPARISONS = {"LT": operator.lt, "LTE": operator.le, "GT": operator.gt, "GTE": operator.ge}

rng = random.Random(1)


def word(letters="abAB", shortest=1, longest=4):
    return "".join(rng.choices(letters, k=rng.randint(shortest, longest)))


def around(text):
    return word("abx", 0, 3) + text + word("abx", 0, 3)


def instance(pattern):
    """Returns a text that is likely to match a value with wildcards."""
    text = re.sub(r"[*?]", lambda _: word("ab\n\\", 0, 2), pattern)
    return rng.choice([text, text.swapcase(), around(text), text[1:] + "x"])


def respelled(option):
    return around(re.sub("[-/]", lambda _: rng.choice("-/\u2013\u2014\u2015+"), option))


def encoded(text, encoding):
    text = rng.choice([text, around(text), text + word(), text[1:]])
    return base64.b64encode(text.encode(encoding)).decode()


def moment(_):
    month, day, hour, minute = (rng.randint(1, 3) for _ in range(4))
    return datetime(rng.choice([2025, 2026]), month, day, hour, minute).isoformat() + "Z"


def cases():
    """Yields each chain of modifiers with a generator of values, and one of a value's fields."""
    for position in POSITIONS:
        for option in ["", "|cased", "|all", "|neq"]:
            yield position + option, word, instance
        for option in ["", "|cased", "|all"]:
            yield position + option, lambda: word("aB*?\\é", 2), instance
        yield "|windash" + position, lambda: f" {word('-/', 1, 1)}a b/c -{word()}", respelled
    for modifier, encoding in ENCODINGS.items():
        for chain in ["", "|contains", "offset|contains", "offset|contains|all"]:
            new_field = functools.partial(encoded, encoding=encoding)
            yield f"{modifier}|base64{chain}", lambda: word("abc", 2, 7), new_field

    patterns = ["^a.b$", "a+B", "^b", r"\d[ab]", "a|^B$"]
    for flags in ["", "|i", "|m", "|s", "|i|m|s"]:
        yield "|re" + flags, lambda: rng.choice(patterns), lambda _: word("abB1\n")
    for name in ["", "|lt", "|lte", "|gt", "|gte", "|neq"]:
        yield name, lambda: rng.randint(-2, 4), lambda _: rng.randint(-3, 5)
    for part in TIME_PARTS:
        yield f"|{part}", lambda: rng.choice([1, 2, 3, 2026]), moment

    networks = ["10.0.0.0/8", "10.1.0.0/17", "10.1.2.3/32", "2001:db8::/33"]
    addresses = ["10.1.2.3", "10.1.128.1", "11.0.0.1", "2001:db8::1", "2001:db8:8000::1"]
    yield "|cidr", lambda: rng.choice(networks), lambda _: rng.choice(addresses)
    yield "|fieldref", lambda: "other", lambda _: word("ab", 1, 1)
    yield "|exists", lambda: rng.random() < 0.5, lambda _: rng.choice([None, "a"])


def matches_value(value, record):
    """Evaluates one of the values into which pySigma has resolved the modifiers."""
    field = record.get("tested")
    match value:
        case types.SigmaExists():
            return value.exists == (field is not None)
        case types.SigmaExpansion():
            return any(matches_value(part, record) for part in value.values)
        case types.SigmaString():
            special = types.SpecialChars
            wildcards = {special.WILDCARD_MULTI: ".*", special.WILDCARD_SINGLE: "."}
            pattern = "".join(wildcards.get(part) or re.escape(part) for part in value.s)
            flags = re.DOTALL | (0 if isinstance(value, types.SigmaCasedString) else re.IGNORECASE)
            return bool(re.fullmatch(pattern, field, flags))
        case types.SigmaRegularExpression():
            flags = sum(REGEX_FLAGS[flag.name] for flag in value.flags)
            pattern = str(value.regexp)
            if not flags & re.MULTILINE:
                # Only Python's `$` also matches before a final line break.
                pattern = pattern.replace("$", r"\Z")
            return bool(re.search(pattern, field, flags))
        case types.SigmaCIDRExpression():
            return ipaddress.ip_address(field) in value.network
        case types.SigmaCompareExpression():
            return COMPARISONS[value.op.name](field, value.number.number)
        case types.SigmaFieldReference():
            return field == record[value.field]
        case types.SigmaTimestampPart():
            time, part = datetime.fromisoformat(field), value.timestamp_part.name.lower()
            return value.number == getattr(time.isocalendar() if part == "week" else time, part)
        case types.SigmaNumber():
            return field == value.number
    raise TypeError(value)


def matches(item, record):
    combine = all if item.value_linking is ConditionAND else any
    return combine(matches_value(value, record) for value in item.value) != item.negated


def generate(title, key, new_value, new_field):
    """Returns a rule, and its records as pySigma classifies them."""
    values = [new_value() for _ in range(1 if "exists" in key else rng.randint(1, 2))]
    item = SigmaDetectionItem.from_mapping(key, values)
    rule = {
        "title": title,
        "logsource": {"product": "windows", "service": "application"},
        "detection": {"selection": {key: values}, "condition": "selection"},
        "level": "high",
    }

    case = {"rule": title, "fires": [], "quiet": []}
    for _ in range(RECORDS_PER_RULE):
        source = "".join(values) if "|all" in key and rng.random() < 0.5 else rng.choice(values)
        record = {"Channel": "Application", "EventID": 1, "other": "a"}
        if (field := new_field(source)) is not None:
            record["tested"] = field
        case["fires" if matches(item, record) else "quiet"].append(record)
    return rule, case


def run(cluster: Cluster) -> None:
    for number, (chain, new_value, new_field) in enumerate(cases()):
        titles = [f"{chain} {number}.{index}" for index in range(RULES_PER_MODIFIER)]
        generated = [generate(title, "tested" + chain, new_value, new_field) for title in titles]
        rules, tests = zip(*generated)
        for outcome in ["fires", "quiet"]:
            assert any(test[outcome] for test in tests), f"{chain} has no record that is {outcome}"
        path = cluster.write("rules.yml", "\n---\n".join(map(json.dumps, rules)))
        cluster.write("rules.cases.yml", json.dumps(tests))
        result = cluster.try_run("rules", "test", path)
        assert result.returncode == 0, f"{chain}: {result.stdout[:2000]}{result.stderr}"
