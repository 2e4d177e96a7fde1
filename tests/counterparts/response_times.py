"""Measures the time to containment, the share of verified runs, and the selector's gain.

docs/reference/benchmarks.md has the method, its assumptions and the results.
"""

import json
import os
import random
import time
import uuid
from dataclasses import dataclass
from queue import SimpleQueue
from statistics import mean, median, stdev
from typing import Any

from harness import Cluster, require, until
from records import send
from response_lab import Attack, BreakIn, Cloud, StolenKey, isolate, shipper

# Per attack and path. Only 32 automatic runs of any severity are sure to start in an hour.
TRIALS = int(os.environ.get("WATCHFIRE_TRIALS", "10"))
STEP_SECS = 0.1
MAX_ATTACK_SECS = 120

# Assumed, not measured: the time from an incident's appearance until a person starts the playbook.
HUMAN_DELAY_MINUTES = [1, 15, 60]

SELECTOR_TRIALS = int(os.environ.get("WATCHFIRE_SELECTOR_TRIALS", "80"))
SEED = 1
EXTENSION = "extension-definition--79df7a37-4a48-4824-8baa-5382a5415bc2"

RULE = '[[automatic]]\non = "incident"\nplaybook = "{playbook}"\nseverity = "high"\napproval = false\n'


@dataclass
class Firewall:
    """A way to block an address, whose playbook claims one success rate and has another."""

    name: str
    claimed: float
    available: float


FIREWALLS = [Firewall("primary", claimed=0.9, available=0.6), Firewall("standby", claimed=0.8, available=0.9)]


@dataclass
class Outcome:
    """A run's own result, and what the attacker observed afterwards."""

    succeeded: bool
    is_contained: bool


@dataclass
class Timing:
    """The seconds until the attacker's first refused attempt."""

    since_first_event: float
    since_last_event: float


def configure(cluster: Cluster, cloud: Cloud, rules: str = "") -> None:
    config = f"""
        [site.safety]
        effects_per_hour = 1000
        effects_per_playbook = 1000
        [site.categories]
        firewall = ["edge"]
        iam = ["cloud"]
        primary = ["primary"]
        standby = ["standby"]
        [site.actuators]
        edge = {{ type = "nftables" }}
        cloud = {{ type = "aws_iam", endpoint = "{cloud.url}" }}
    """
    for firewall in FIREWALLS:
        script = f'[ -e {firewall.name}.down ] && echo unavailable >&2 && exit 1\nexec nft "$@"\n'
        program = cluster.write(f"{firewall.name}.sh", script)
        config += f'{firewall.name} = {{ type = "nftables", program = ["sh", "{program}"] }}\n'
    cluster.run("respond", "setup", "--allow-incomplete", cluster.write("response.toml", config + rules))
    cluster.settle()


def sample(cluster: Cluster, name: str) -> dict[str, Any]:
    return json.loads(cluster.run("playbook", "sample", name.replace(" ", "-")))


def activate(cluster: Cluster, playbook: dict[str, Any]) -> None:
    cluster.run("playbook", "publish", cluster.write("playbook.json", json.dumps(playbook)))
    cluster.run("playbook", "activate", playbook["name"], 1)
    cluster.settle()


def start(cluster: Cluster, playbook: str, **inputs: Any) -> str:
    return cluster.call("POST", "/api/v1/responses", {"playbook": playbook} | inputs)["id"]


def wait_for_status(cluster: Cluster, run_id: str, *wanted: str) -> str:
    def poll() -> str | None:
        _, _, answer = cluster.request("GET", f"/api/v1/responses/{run_id}")
        return answer["status"] if answer["status"] in wanted else None

    return until(f"run {run_id} is one of {wanted}", poll)


def verify(cluster: Cluster, run_id: str, attack: Attack) -> Outcome:
    status = wait_for_status(cluster, run_id, "succeeded", "failed")
    return Outcome(succeeded=status == "succeeded", is_contained=not attack.gets_through())


def urgent_finding(cluster: Cluster, attack: Attack) -> str | None:
    """Returns a finding of the attack's incident, once that is High or Critical."""
    incidents = cluster.call("GET", f"/api/v1/incidents?q=entity:{attack.entity}+severity%3E%3Dhigh")
    return incidents[0]["findings"][0] if incidents else None


def time_attack(cluster: Cluster, attack: Attack, log: SimpleQueue, *, is_manual: bool) -> Timing:
    """Attacks until an attempt is refused. On the manual path, it also plays an instant analyst."""
    assert attack.gets_through()
    steps = iter(attack.steps)
    awaits_analyst = is_manual
    first_event = last_event = time.monotonic()

    while (now := time.monotonic()) < first_event + MAX_ATTACK_SECS:
        if not attack.gets_through():
            return Timing(now - first_event, now - last_event)

        if step := next(steps, None):
            last_event = now
            log.put(attack.record(step))
        elif awaits_analyst and (finding := urgent_finding(cluster, attack)):
            start(cluster, attack.playbook, finding=finding)
            awaits_analyst = False
        time.sleep(max(0, now + STEP_SECS - time.monotonic()))
    raise TimeoutError(f"{attack.entity} was not contained: {cluster.run('respond', 'list')}")


def measure_path(cluster: Cluster, attacks: list[Attack], *, is_manual: bool) -> float:
    """Prints the results of one kind of attack, and returns its mean time to containment."""
    timings = []
    outcomes = []
    for number, attack in enumerate(attacks):
        with shipper(cluster, node=number % 3) as log:
            timings.append(time_attack(cluster, attack, log, is_manual=is_manual))
        runs = cluster.call("GET", "/api/v1/responses")["runs"]
        [only_run] = [run for run in runs if run["entity"] == attack.entity]
        outcomes.append(verify(cluster, only_run["id"], attack))

    total = [timing.since_first_event for timing in timings]
    reaction = median(timing.since_last_event for timing in timings)
    label = f"{attacks[0].playbook}, {'manual' if is_manual else 'automatic'}"
    print(f"{label}: mean {mean(total):.1f} s, maximum {max(total):.1f} s from the first event; "
          f"median {reaction:.1f} s from the last; load {os.getloadavg()[0]:.1f}")
    report_outcomes(label, outcomes)
    return mean(total)


def report_outcomes(label: str, outcomes: list[Outcome]) -> None:
    verified = sum(outcome.succeeded and outcome.is_contained for outcome in outcomes)
    wrong = sum(outcome.succeeded != outcome.is_contained for outcome in outcomes)
    print(f"{label}: {verified} of {len(outcomes)} runs verified, {wrong} with a wrong status")
    assert wrong == 0


def compare_paths(cluster: Cluster, cloud: Cloud, attacks: list[Attack]) -> None:
    activate(cluster, sample(cluster, attacks[0].playbook))
    configure(cluster, cloud, RULE.format(playbook=attacks[0].playbook))
    automatic = measure_path(cluster, attacks[:TRIALS], is_manual=False)
    configure(cluster, cloud)
    manual = measure_path(cluster, attacks[TRIALS:], is_manual=True)

    for minutes in HUMAN_DELAY_MINUTES:
        print(f"  if a person takes {minutes} min, automation saves {1 - automatic / (manual + minutes * 60):.1%}")
    print(f"  it saves 80% if a person takes {automatic / 0.2 - manual:.0f} s")


def firewall_playbook(cluster: Cluster, firewall: Firewall) -> dict[str, Any]:
    playbook = sample(cluster, BreakIn.playbook)
    playbook["id"] = f"playbook--{uuid.uuid5(uuid.NAMESPACE_OID, firewall.name)}"
    playbook["name"] = firewall.name
    playbook["playbook_extensions"][EXTENSION]["success"] = firewall.claimed
    for agent in playbook["agent_definitions"].values():
        agent["category"] = [firewall.name]
    return playbook


def set_outages(cluster: Cluster, rng: random.Random) -> None:
    for firewall in FIREWALLS:
        marker = cluster.dir / f"{firewall.name}.down"
        marker.unlink(missing_ok=True)
        if rng.random() >= firewall.available:
            marker.touch()


def run_fixed(cluster: Cluster, attack: BreakIn) -> Outcome:
    """Runs the playbook that claims the most, and undoes it. Without a finding, it teaches the selector nothing."""
    favorite = max(FIREWALLS, key=lambda firewall: firewall.claimed)
    run_id = start(cluster, favorite.name, values={"__address__": attack.entity})
    outcome = verify(cluster, run_id, attack)
    if outcome.succeeded:
        cluster.call("POST", f"/api/v1/responses/{run_id}/undo")
        wait_for_status(cluster, run_id, "stopped")
    assert attack.gets_through()
    return outcome


def run_selected(cluster: Cluster, attack: BreakIn) -> Outcome:
    send(cluster, [attack.record(step) for step in attack.steps])
    finding = until("an incident", lambda: urgent_finding(cluster, attack))
    proposals = cluster.call("GET", f"/api/v1/responses/proposals?finding={finding}")["proposals"]
    names = {firewall.name for firewall in FIREWALLS}
    best = next(proposal["playbook"] for proposal in proposals if proposal["playbook"] in names)
    return verify(cluster, start(cluster, best, finding=finding), attack)


def compare_choices(cluster: Cluster, attacks: list[BreakIn]) -> None:
    """Responds to each attack twice under the same outages: with a fixed choice, and with the selector's."""
    for firewall in FIREWALLS:
        activate(cluster, firewall_playbook(cluster, firewall))

    rng = random.Random(SEED)
    fixed = []
    selected = []
    for attack in attacks:
        set_outages(cluster, rng)
        fixed.append(run_fixed(cluster, attack))
        selected.append(run_selected(cluster, attack))
    report_outcomes("fixed choice", fixed)
    report_outcomes("selector", selected)

    gains = [100 * (ours.is_contained - theirs.is_contained) for ours, theirs in zip(selected, fixed)]
    margin = 1.96 * stdev(gains) / len(gains) ** 0.5
    print(f"the selector gains {mean(gains):.0f} ± {margin:.0f} percentage points (95% confidence)")


def run(cluster: Cluster) -> None:
    require("ip", "nft", "aws", "moto_server")
    isolate(cluster)
    cloud = Cloud(cluster)
    cluster.start()

    # Searches match parts of names, so all numbers have three digits.
    timed = range(100, 100 + 2 * TRIALS)
    compare_paths(cluster, cloud, [BreakIn(number) for number in timed])
    compare_paths(cluster, cloud, [StolenKey(cloud, number) for number in timed])
    if SELECTOR_TRIALS:
        compare_choices(cluster, [BreakIn(timed.stop + number) for number in range(SELECTOR_TRIALS)])
