"""Several processes at one socket: one that ends is replaced, SIGHUP replaces all, SIGTERM loses no request."""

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

from web.cli.exit_process import leave
from web.cli.serve.server import BACKLOG, Server
from web.core.config.databases import sqlite_file
from web.core.runtime.logs import log

_LONGEST_GOODBYE: Final = 8  # seconds that requests in hand have when the server is stopped
_LONGEST_HANG: Final = 120  # seconds after which a process that looks after nobody is ended
_PULSE: Final = 0.1  # seconds between two looks at processes and signals
_UNDER_WAY: Final = 0.2  # seconds that it takes to let in who is at the door
_AT_ONCE: Final = frozenset({signal.SIGINT, signal.SIGQUIT})
_STOPS: Final = _AT_ONCE | {signal.SIGTERM}
_NOT_BEGUN: Final = 3  # status of a process that could not open the application
_LEFT_LYING: Final = 20_000  # objects, before Python looks for those that hold only each other; its own number is 700
_M_ARENA_MAX: Final = -8  # glibc's malloc.h
_SO_ATTACH_FILTER: Final = 26  # Linux; Python does not name it


def listening(host: str, port: int, advice: str) -> socket.socket:
    """Take a port; who cannot have it is given the advice."""
    door = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET)
    door.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    try:
        door.bind((host, port))
        door.listen(BACKLOG)
    except OSError as error:
        door.close()
        told = f"Expected port {port} of {host} to be free, but: {error.strerror}. {advice}"
        raise click.ClickException(told) from error
    return door


def run_processes(
    opened: Callable[[], AbstractContextManager[Flask]],
    door: socket.socket,
    database_url: str,
    *,
    workers: int,
    threads: int,
    owns_door: bool = False,
) -> None:
    """Let so many processes serve the application that each opens for itself, until a signal ends them and this one."""
    signals: set[int] = set()  # each process goes on with a copy of its own
    for number in (*_STOPS, signal.SIGHUP):
        signal.signal(number, lambda number, _frame: signals.add(number))
    signal.signal(signal.SIGUSR1, signal.SIG_IGN)  # sent by what rotates logs; ours is no file that would be reopened
    with suppress(AttributeError):  # glibc keeps freed memory for each thread, though Python's threads take turns
        ctypes.CDLL(None).mallopt(_M_ARENA_MAX, 1)
    gc.collect()  # so that the processes inherit no garbage
    watcher = os.getpid()

    def work() -> None:
        status = _NOT_BEGUN
        try:
            with opened() as app:
                status = 1
                # Other databases are waited for, and other requests may compute meanwhile.
                in_turn = sqlite_file(database_url) is not None
                _work(Server(app, door, workers=workers, threads=threads, in_turn=in_turn), signals, watcher)
        except Exception as error:  # noqa: BLE001 - logged without what it says
            log.error("web_process_failed", kind=type(error).__name__, exc_info=error)
            os._exit(status)
        leave()

    _keep_serving(work, workers, signals)
    log.info("serving_stops", at_once=bool(signals & _AT_ONCE))
    if owns_door:
        _ignore_greetings(door)
    door.close()
    _stop(signal.SIGINT if signals & _AT_ONCE else signal.SIGTERM)
    if not signals & _STOPS:
        raise click.ClickException("Expected processes that serve, but one could not begin: the log says why.")
    leave()


def _keep_serving(work: Callable[[], None], workers: int, signals: set[int]) -> None:
    """Keep so many processes at work until a signal stops it, or one of them cannot begin."""
    serving: list[BaseProcess] = []
    while not signals & _STOPS:
        alive = multiprocessing.active_children()
        for process in [process for process in serving if process not in alive]:
            log.warning("web_process_ended", status=process.exitcode)
            if process.exitcode == _NOT_BEGUN:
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
        time.sleep(_PULSE)


def tune_collector() -> None:
    """Set up the garbage collector of a process that serves pages."""
    # A page makes thousands and leaves none: a twentieth less work for a request. To look through all holds up
    # the request that meets it for 30 ms: one in a thousand, and the program itself is left out.
    gc.set_threshold(_LEFT_LYING, 10, 100)
    gc.collect()
    gc.freeze()


def _work(server: Server, signals: set[int], watcher: int) -> None:
    tune_collector()
    while not signals & _STOPS and os.getppid() == watcher:
        signal.alarm(_LONGEST_HANG)  # nobody handles it: it ends the process
        server.look_after_lines()
    server.close_door()
    until = time.monotonic() + _LONGEST_GOODBYE
    while server.lines() and time.monotonic() < until and not signals & _AT_ONCE:
        server.look_after_lines()


def _stop(number: int) -> None:
    processes = multiprocessing.active_children()
    for process in processes:
        if process.pid is not None:
            os.kill(process.pid, number)
    until = time.monotonic() + _LONGEST_GOODBYE + 1
    for process in processes:
        process.join(max(0, until - time.monotonic()))
        process.kill()
        process.join()


def _ignore_greetings(door: socket.socket) -> None:
    """Answer no new callers, while those who are being let in come in; Linux only.

    A caller whose greeting is answered just as the door closes would be cut off. One whose greeting is not answered
    knocks again after a second, and is refused, or is let in by whoever serves there by then.
    """
    if sys.platform == "linux":
        # Of a segment: load the byte with the flags; where SYN is set, drop it, else take it whole.
        steps = ((0x30, 0, 0, 13), (0x45, 0, 1, 0x02), (0x06, 0, 0, 0), (0x06, 0, 0, 0x40000))
        program = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
        given = struct.pack("HL", len(steps), ctypes.addressof(program))
        with suppress(OSError):
            door.setsockopt(socket.SOL_SOCKET, _SO_ATTACH_FILTER, given)
        time.sleep(_UNDER_WAY)
