"""Processes that are killed in the middle of their work, forked from one that has imported the engine already."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from multiprocessing import get_context
from multiprocessing.connection import Connection
from typing import Any

FORKS = get_context("forkserver")
FORKS.set_forkserver_preload(
    ["pytest", "engine", "workflows.install", "tests.support.engine.driver", "tests.soak.harness.climbers"]
)


def work_until_killed(work: Callable[..., None], *arguments: Any, seconds: float) -> list[str]:
    """Let `work(tell, *arguments)` run in a process of its own and kill it some time after its first word.

    Returns what it has told after that one; `work` must be found by its name in its module.
    """
    heard, tell = FORKS.Pipe(duplex=False)
    worker = FORKS.Process(target=work, args=(tell, *arguments))
    worker.start()
    tell.close()
    assert heard.poll(60)
    heard.recv()
    time.sleep(seconds)
    worker.kill()
    worker.join()
    told = list(_rest(heard))
    heard.close()
    worker.close()
    return told


def _rest(heard: Connection[Any, Any]) -> Iterator[str]:
    try:
        while True:
            yield heard.recv()
    except (EOFError, OSError):  # the last word may be cut off
        return
