"""The hardware, and the size of the binary."""

import os
import platform
import re
from collections.abc import Iterator
from pathlib import Path

from suite.context import Context, require_programs
from suite.page import Table


def measure(context: Context) -> Iterator[Table]:
    require_programs("strip")
    context.run(["strip", "-o", "stripped", context.binary])
    megabytes = (context.work / "stripped").stat().st_size / 1e6
    model = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")

    table = Table("machine", ["Processor", "Cores", "Memory", "Binary"])
    table.add(
        model[1] if model else platform.machine(),
        len(os.sched_getaffinity(0)),
        f"{memory / 2**30:.0f} GiB",
        f"{megabytes:.1f} MB",
    )
    yield table
