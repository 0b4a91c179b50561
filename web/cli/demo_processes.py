"""The child processes of `saanphaen demo`. They are forked, so they do not import the application again."""

from __future__ import annotations

import gc
import importlib
import multiprocessing
import os
import signal
import sys
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import Executor, ProcessPoolExecutor
from contextlib import contextmanager, suppress
from multiprocessing.process import BaseProcess
from typing import Final

import click

STALL_SECONDS: Final = 60.0
_PROGRESS_CPU_SECONDS: Final = 0.5  # more than an idle server uses in STALL_SECONDS
_STOP_SECONDS: Final = 20.0
_MAX_RENDERERS: Final = 4  # an edition has four files


@contextmanager
def renderers() -> Iterator[Executor]:
    """Provide a process pool for rendering documents. Enter it before starting threads or opening a database."""
    count = min(os.cpu_count() or 1, _MAX_RENDERERS)
    pool = ProcessPoolExecutor(count, multiprocessing.get_context("fork"), initializer=_prepare_renderer)
    try:
        pool.submit(os.getpid).result()  # the first job forks all processes
        yield pool
    finally:
        pool.shutdown(cancel_futures=True)


def _prepare_renderer() -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # the parent handles Ctrl-C
    threading.Thread(target=_exit_with_parent, daemon=True).start()


def _exit_with_parent() -> None:
    parent = multiprocessing.parent_process()
    assert parent is not None
    parent.join()
    os._exit(1)


def load_shared_code() -> None:
    """Import the domain once, for both the web server and the worker."""
    gc.disable()  # importing leaves almost no garbage
    importlib.import_module("saanphaen.workflows.install")
    gc.freeze()
    gc.enable()


def start(arguments: Sequence[str], environment: Mapping[str, str]) -> BaseProcess:
    """Run a subcommand in a child process that ends when this process does, even if this one is killed."""
    cli = click.get_current_context().find_root().command

    def run() -> None:
        parent = multiprocessing.parent_process()
        assert parent is not None
        os.dup2(parent.sentinel, sys.stdin.fileno())  # --with-parent waits for the end of standard input
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, signal.SIG_DFL)
        os.environ.update(environment)
        cli.main([*arguments, "--with-parent"], prog_name="saanphaen")

    process = multiprocessing.get_context("fork").Process(target=run, name=arguments[0])
    process.start()
    return process


def stop(processes: Sequence[BaseProcess]) -> None:
    """Ask the processes to end, and kill those that do not end in time."""
    for process in processes:
        process.terminate()
    deadline = time.monotonic() + _STOP_SECONDS
    for process in processes:
        process.join(max(0.1, deadline - time.monotonic()))
        process.kill()
        process.join()


def cpu_seconds(process: BaseProcess) -> float:
    """Return the processor time that a process and its children have used, or 0 if one of them has just ended."""
    import psutil

    with suppress(psutil.Error):
        root = psutil.Process(process.pid)
        return sum(sum(member.cpu_times()[:2]) for member in (root, *root.children(recursive=True)))
    return 0.0


class StallDetector:
    """Distinguishes a slow start from a hanging one: a slow process keeps using processor time."""

    def __init__(self, now: float) -> None:
        self._progress_at = now
        self._used = 0.0

    def is_stalled(self, now: float, used: float) -> bool:
        """Record the processor time used so far, and return whether it has not grown for STALL_SECONDS."""
        if used - self._used >= _PROGRESS_CPU_SECONDS:
            self._progress_at = now
            self._used = used
        return now - self._progress_at > STALL_SECONDS
