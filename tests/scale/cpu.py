"""How much processor time the parts of an installation have used."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import psutil


@dataclass(frozen=True, slots=True)
class ProcessGroup:
    """Processes that belong together."""

    name: str
    pids: tuple[int, ...]
    earlier_seconds: float = 0.0  # of the processes that these replace

    def seconds(self) -> float:
        """Return the processor time of these processes and of all below them, also of those that have ended."""
        return self.earlier_seconds + sum(_tree_cpu_seconds(pid) for pid in self.pids)


def cpu_seconds_used(parts: list[ProcessGroup]) -> dict[str, float]:
    """Return the processor time of each part so far, with that of this process."""
    driver_times = psutil.Process().cpu_times()
    return {"driver": driver_times.user + driver_times.system, **{part.name: part.seconds() for part in parts}}


def cpu_seconds_between(before: Mapping[str, float], after: Mapping[str, float]) -> dict[str, float]:
    """Return the processor seconds that each group used between two readings."""
    return {name: after[name] - before.get(name, 0.0) for name in after}


def postmaster(port: int) -> int:
    """Return the id of the main PostgreSQL process that listens on a port."""
    for connection in psutil.net_connections("tcp"):
        if connection.status == psutil.CONN_LISTEN and connection.laddr.port == port and connection.pid:
            return int(connection.pid)
    raise AssertionError(f"nobody listens on {port}")


def _tree_cpu_seconds(pid: int) -> float:
    try:
        leader = psutil.Process(pid)
        times = leader.cpu_times()
        total = times.user + times.system + times.children_user + times.children_system
        return total + sum(_process_cpu_seconds(child) for child in leader.children(recursive=True))
    except psutil.NoSuchProcess:
        return 0.0


def _process_cpu_seconds(process: psutil.Process) -> float:
    try:
        times = process.cpu_times()
    except psutil.NoSuchProcess:
        return 0.0
    return times.user + times.system + times.children_user + times.children_system
