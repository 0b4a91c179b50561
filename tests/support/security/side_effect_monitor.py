"""Detects whether a block of code starts programs, compiles source or opens network connections.

It uses Python's audit hooks, which are called before each such operation.
"""

from __future__ import annotations

import gc
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cache
from statistics import median
from typing import Final

RUNS = (
    "os.system",
    "os.exec",
    "os.posix_spawn",
    "os.spawn",
    "os.fork",
    "os.forkpty",
    "subprocess.Popen",
    "pty.spawn",
    "ctypes.dlopen",
    "os.putenv",
    "sys.setprofile",
    "sys.settrace",
)
COMPILES = ("compile", "code.__new__")  # also seen where a traceback is written or a library makes its own code
CONNECTS = (
    "socket.connect",
    "socket.getaddrinfo",
    "socket.gethostbyname",
    "socket.gethostbyaddr",
    "socket.sendto",
    "socket.sendmsg",
    "socket.bind",
    "urllib.Request",
    "http.client.connect",
    "ftplib.connect",
    "smtplib.connect",
    "imaplib.open",
    "poplib.connect",
    "telnetlib.Telnet.open",
    "webbrowser.open",
)


@dataclass
class SideEffects:
    """The audit events and the processor time of a monitored block.

    The time is scaled down on a machine that takes longer than `_YARDSTICK` for a reference workload.
    """

    events: list[str] = field(default_factory=list)
    cpu: float = 0.0  # seconds


_watched: dict[str, tuple[int, list[str]]] = {}  # by kind: the thread, and what it was found to do


def _hook(name: str, arguments: tuple[object, ...]) -> None:
    """Record a monitored event. Audit hooks cannot be removed, so this must stay cheap for later tests."""
    if name in _watched and (watch := _watched.get(name)) and threading.get_ident() == watch[0]:
        watch[1].append(f"{name}{arguments!r}"[:300])
        if name in CONNECTS:  # also where a guard has failed, no test reaches anything
            raise PermissionError(f"Expected no line to anywhere, but got {name}.")


@cache
def _listen() -> None:
    sys.addaudithook(_hook)


_NEVER: Final = 2**30
_YARDSTICK: Final = 0.05  # seconds
_CALIBRATION_THRESHOLD: Final = 0.2  # seconds; shorter times are not scaled


def _seconds_of_yardstick() -> float:
    """Time a reference workload that creates and reads objects."""
    began = time.thread_time()
    samples = [SideEffects([], number) for number in range(100_000)]
    assert sum(sample.cpu for sample in samples) > 0
    return time.thread_time() - began


@contextmanager
def monitor_side_effects(kinds: tuple[str, ...] = RUNS + CONNECTS) -> Iterator[SideEffects]:
    """Record this thread's audit events of these kinds. Monitored network calls are refused."""
    seen = SideEffects()
    young, middle, old = gc.get_threshold()
    gc.set_threshold(
        young, middle, _NEVER
    )  # what earlier tests left in memory is not looked through on this one's account
    _listen()
    _watched.update(dict.fromkeys(kinds, (threading.get_ident(), seen.events)))
    began = time.thread_time()
    try:
        yield seen
    finally:
        seen.cpu = time.thread_time() - began
        if seen.cpu > _CALIBRATION_THRESHOLD:
            seen.cpu *= min(1, _YARDSTICK / median(_seconds_of_yardstick() for _ in range(5)))
        gc.set_threshold(young, middle, old)
        _watched.clear()
