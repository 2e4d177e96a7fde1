"""The table of headline figures, which quotes the other tables of the page."""

import re

from suite.page import PAGE, Table, fill_slots

NAME = "summary"


def cell(page: str, section: str, column: str, *row: str) -> str:
    """Returns a cell of a section's first table. `row` has the first cells of the wanted row."""
    match = re.search(rf"(?m)^#+ {re.escape(section)}$(?s:.*?)((?:^\|.*\n)+)", page)
    assert match, f"the section {section} has no table"

    header, _, *rows = (line[2:-2].replace("**", "").split(" | ") for line in match[1].splitlines())
    wanted = next(cells for cells in rows if tuple(cells[: len(row)]) == row)
    return wanted[header.index(column)]


def summarize(page: str) -> Table:
    table = Table(NAME, ["Measure", "Result"])

    def add(measure: str, section: str, result: str) -> None:
        table.add(f"[{measure}](#{section.lower().replace(' ', '-')})", result)

    one, six = (cell(page, "Scaling", "Events/s", "Six sites", nodes) for nodes in "16")
    add("Throughput", "Scaling", f"{one} events a second with one node, and {six} with six")

    verdict = cell(page, "Latency", "p95", "A verdict, at 10,000 events a second")
    add("Detection latency", "Latency", f"{verdict} (p95)")

    def api_latencies(users: str, streams: str) -> str:
        request = cell(page, "API", "p95", users, "Requests")
        stream = cell(page, "API", "p95", streams, "Streams")
        return f"{request} for a request, and {stream} for a stream (p95)"

    mixed = "1,000 users and streams"
    add("API and stream latency", "API", f"With 1,000 of each: {api_latencies(mixed, mixed)}")
    crowded = api_latencies("10,000 users", "10,000 streams")
    add("Concurrent users", "API", f"With 10,000 users or streams on one node: {crowded}")

    near, far = (
        cell(page, "Latency", "p95", f"A change, with a round trip of {millis} ms")
        for millis in (0, 80)
    )
    add("Coordination latency", "Latency", f"{near}, or {far} with 80 ms between regions (p95)")

    near, far = (cell(page, "Failover", "Median", f"{millis} ms") for millis in (0, 80))
    add("Failover", "Failover", f"{near}, or {far} with 80 ms between regions")

    served = cell(page, "Availability", "Requests served")
    add("Availability", "Availability", f"{served} of requests served during an hour of faults")

    overhead = cell(page, "Monitoring", "Overhead")
    add("Monitoring overhead", "Monitoring", f"{overhead} of a node's CPU time")

    m4, attacks = (cell(page, "Forecasts", "Accuracy", name) for name in ("M4 hourly", "Honeypots"))
    add("Forecast accuracy", "Forecasts", f"{m4} on M4's hourly series, {attacks} on attack counts")

    gain = cell(page, "Playbook selection", "Gain")
    add("The selector's gain", "Playbook selection", f"{gain}, with invented outage rates")

    add("Test coverage", "Test coverage", f"{cell(page, 'Test coverage', 'Executed')} of all lines")
    return table


def update() -> None:
    table = summarize(PAGE.read_text())
    fill_slots({NAME: table.markdown()})
