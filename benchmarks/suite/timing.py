"""Timing of jobs. A machine's speed drifts, so jobs that are compared take turns."""

import resource
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from statistics import median

Job = Callable[[], object]


@dataclass(frozen=True)
class Timing:
    """Elapsed and CPU time, in seconds."""

    wall: float
    cpu: float


def child_cpu_seconds() -> float:
    """Returns the CPU time of the children that have exited."""
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    return children.ru_utime + children.ru_stime


def cpu_seconds() -> float:
    return time.process_time() + child_cpu_seconds()


def timed(job: Job) -> Timing:
    started = time.monotonic()
    cpu_before = cpu_seconds()
    job()
    return Timing(time.monotonic() - started, cpu_seconds() - cpu_before)


def alternate(rounds: int, jobs: Mapping[str, Job]) -> dict[str, Timing]:
    """Runs the jobs in turn, and returns the median times of each."""
    timings: dict[str, list[Timing]] = {name: [] for name in jobs}
    for _ in range(rounds):
        for name, job in jobs.items():
            timings[name].append(timed(job))

    return {
        name: Timing(median(run.wall for run in runs), median(run.cpu for run in runs))
        for name, runs in timings.items()
    }
