"""Processes that are killed in the middle of their work, forked from one that has imported the engine already."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from multiprocessing import get_context
from multiprocessing.connection import Connection
from typing import Any

FORKS = get_context("forkserver")
FORKS.set_forkserver_preload(
    [
        "pytest",
        "engine",
        "saanphaen.workflows.install",
        "tests.support.engine.driver",
        "tests.soak.harness.manual_clock_workers",
    ]
)


def work_until_killed(work: Callable[..., None], *arguments: Any, seconds: float) -> list[str]:
    """Run `work(pipe, *arguments)` in a child process, and kill it `seconds` after its first message.

    Return the later messages. `work` must be a module-level function.
    """
    receiver, sender = FORKS.Pipe(duplex=False)
    worker = FORKS.Process(target=work, args=(sender, *arguments))
    worker.start()
    sender.close()
    assert receiver.poll(60)
    receiver.recv()
    time.sleep(seconds)
    worker.kill()
    worker.join()
    messages = list(_remaining_messages(receiver))
    receiver.close()
    worker.close()
    return messages


def _remaining_messages(heard: Connection[Any, Any]) -> Iterator[str]:
    try:
        while True:
            yield heard.recv()
    except (EOFError, OSError):  # the last word may be cut off
        return
