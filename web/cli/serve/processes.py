"""Supervises the web processes, which share one listening socket.

A process that exits is replaced. SIGHUP replaces all processes, and SIGTERM stops them without losing requests.
"""

from __future__ import annotations

import ctypes
import gc
import multiprocessing
import os
import signal
import socket
import struct
import sys
import time
from collections.abc import Callable
from contextlib import AbstractContextManager, suppress
from multiprocessing.process import BaseProcess
from typing import Final

import click
from flask import Flask

from saanphaen.web.cli.exit_process import exit_immediately
from saanphaen.web.cli.serve.server import BACKLOG, ConnectionLimitingServer
from saanphaen.web.core.config.databases import sqlite_file
from saanphaen.web.core.runtime.logs import log

_SHUTDOWN_TIMEOUT: Final = 8  # seconds that requests in progress have to finish
_HANG_TIMEOUT: Final = 120  # seconds after which a process that no longer polls its connections is killed
_POLL_SECONDS: Final = 0.1  # between checks of processes and signals
_HANDSHAKE_SECONDS: Final = 0.2  # for TCP handshakes in progress to complete
_IMMEDIATE_SIGNALS: Final = frozenset({signal.SIGINT, signal.SIGQUIT})
_STOP_SIGNALS: Final = _IMMEDIATE_SIGNALS | {signal.SIGTERM}
_EXIT_START_FAILED: Final = 3  # the exit status of a process that could not open the application
_GC_THRESHOLD: Final = 20_000  # allocations between garbage collections; Python's default is 700
# A transaction regains the interpreter after each statement. While another request computes, Python's default of 5 ms
# for each of those waits would keep the transaction's locks for much longer.
_SWITCH_INTERVAL: Final = 0.001  # seconds
_M_ARENA_MAX: Final = -8  # glibc's malloc.h
_SO_ATTACH_FILTER: Final = 26  # Linux; Python does not name it


def open_listener(host: str, port: int, advice: str) -> socket.socket:
    """Return a socket that listens on a port. If that fails, the error message includes `advice`."""
    listener = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    try:
        listener.bind((host, port))
        listener.listen(BACKLOG)
    except OSError as error:
        listener.close()
        message = f"Expected port {port} of {host} to be free, but: {error.strerror}. {advice}"
        raise click.ClickException(message) from error
    return listener


def run_processes(
    open_app: Callable[[], AbstractContextManager[Flask]],
    listener: socket.socket,
    database_url: str,
    *,
    workers: int,
    threads: int,
    owns_listener: bool = False,
) -> None:
    """Serve from `workers` processes, each of which opens the application itself, and exit on a stop signal."""
    signals: set[int] = set()  # each forked process has its own copy
    for signal_number in (*_STOP_SIGNALS, signal.SIGHUP):
        signal.signal(signal_number, lambda signal_number, _frame: signals.add(signal_number))
    signal.signal(signal.SIGUSR1, signal.SIG_IGN)  # sent by log rotation, but there is no log file to reopen
    with suppress(AttributeError):  # glibc keeps freed memory per thread, which is wasted under the GIL
        ctypes.CDLL(None).mallopt(_M_ARENA_MAX, 1)
    gc.collect()  # so that the processes inherit no garbage
    supervisor_pid = os.getpid()

    def work() -> None:
        status = _EXIT_START_FAILED
        try:
            with open_app() as app:
                status = 1
                # SQLite requests run one at a time. With a database server, one can compute while another waits.
                is_sqlite = sqlite_file(database_url) is not None
                _serve_until_stopped(
                    ConnectionLimitingServer(app, listener, workers=workers, threads=threads, one_at_a_time=is_sqlite),
                    signals,
                    supervisor_pid,
                )
        except Exception as error:  # noqa: BLE001 - logged without its message
            log.error("web_process_failed", kind=type(error).__name__, exc_info=error)
            os._exit(status)
        exit_immediately()

    _keep_serving(work, workers, signals)
    log.info("serving_stops", at_once=bool(signals & _IMMEDIATE_SIGNALS))
    if owns_listener:
        _drop_new_connections(listener)
    listener.close()
    _stop_children(signal.SIGINT if signals & _IMMEDIATE_SIGNALS else signal.SIGTERM)
    if not signals & _STOP_SIGNALS:
        raise click.ClickException("Expected the web processes to start, but one did not: the log says why.")
    exit_immediately()


def _keep_serving(work: Callable[[], None], workers: int, signals: set[int]) -> None:
    """Keep `workers` processes running until a stop signal arrives or one of them fails to start."""
    serving: list[BaseProcess] = []
    while not signals & _STOP_SIGNALS:
        alive = multiprocessing.active_children()
        for process in [process for process in serving if process not in alive]:
            log.warning("web_process_ended", status=process.exitcode)
            if process.exitcode == _EXIT_START_FAILED:
                return
            serving.remove(process)
        if signal.SIGHUP in signals:
            signals.remove(signal.SIGHUP)
            log.info("web_processes_replaced", count=len(serving))
            while serving:
                serving.pop().terminate()
        while len(serving) < workers:
            serving.append(multiprocessing.get_context("fork").Process(target=work))
            serving[-1].start()
        time.sleep(_POLL_SECONDS)


def tune_collector() -> None:
    """Set up the garbage collector of a process that serves pages."""
    # A request allocates thousands of objects and leaves no cycles, so a high threshold saves about 5% of its work. A
    # full collection delays a request by 30 ms, so it runs for one request in a thousand and skips the frozen program.
    sys.setswitchinterval(_SWITCH_INTERVAL)
    gc.set_threshold(_GC_THRESHOLD, 10, 100)
    gc.collect()
    gc.freeze()


def _serve_until_stopped(server: ConnectionLimitingServer, signals: set[int], supervisor_pid: int) -> None:
    tune_collector()
    while not signals & _STOP_SIGNALS and os.getppid() == supervisor_pid:
        signal.alarm(_HANG_TIMEOUT)  # SIGALRM has no handler, so it kills a hanging process
        server.poll_connections()
    server.close_listener()
    deadline = time.monotonic() + _SHUTDOWN_TIMEOUT
    while server.lines() and time.monotonic() < deadline and not signals & _IMMEDIATE_SIGNALS:
        server.poll_connections()


def _stop_children(signal_number: int) -> None:
    processes = multiprocessing.active_children()
    for process in processes:
        if process.pid is not None:
            os.kill(process.pid, signal_number)
    deadline = time.monotonic() + _SHUTDOWN_TIMEOUT + 1
    for process in processes:
        process.join(max(0, deadline - time.monotonic()))
        process.kill()
        process.join()


def _drop_new_connections(listener: socket.socket) -> None:
    """Drop new connection attempts, and wait for handshakes in progress to complete. This works only on Linux.

    A client whose handshake completes just as the socket closes would be disconnected. A client whose SYN is dropped
    retries after a second, and is then either refused or accepted by the next server.
    """
    if sys.platform == "linux":
        # A BPF filter that loads the TCP flags, drops the segment if SYN is set, and otherwise accepts it.
        instructions = ((0x30, 0, 0, 13), (0x45, 0, 1, 0x02), (0x06, 0, 0, 0), (0x06, 0, 0, 0x40000))
        program = ctypes.create_string_buffer(
            b"".join(struct.pack("HBBI", *instruction) for instruction in instructions)
        )
        filter_program = struct.pack("HL", len(instructions), ctypes.addressof(program))
        with suppress(OSError):
            listener.setsockopt(socket.SOL_SOCKET, _SO_ATTACH_FILTER, filter_program)
        time.sleep(_HANDSHAKE_SECONDS)
