"""A server with one thread whose requests wait until the test releases them."""

from __future__ import annotations

import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress

import pytest
from flask import Flask

from saanphaen.web.cli.serve import server as serving
from saanphaen.web.core.runtime.cpu_slots import heavy_computation

AGES = 30.0


class House:
    """A server with one thread and one core, looked after by the test, whose pages wait until they are let go."""

    def __init__(self, stack: ExitStack) -> None:
        self.stack, self.begun, self.let_go = stack, [], threading.Semaphore(0)
        app = Flask(__name__)
        app.get("/quick", endpoint="quick")(lambda: "quick")
        app.get("/large", endpoint="large")(lambda: b"a" * 20_000_000)
        app.get("/hold/<name>")(self.hold)
        app.get("/stream/<name>", endpoint="stream")(lambda name: (self.hold(name) for _ in "a"))
        app.get("/compute/<name>")(self.compute)
        self.app = app
        self.door = stack.enter_context(socket.create_server(("127.0.0.1", 0)))

    def open(self, threads: int = 1, workers: int = 10_000) -> None:
        self.server = serving.ConnectionLimitingServer(
            self.app, self.door, workers=workers, threads=threads, one_at_a_time=True
        )
        self.stack.callback(self.server._waitress.close)
        self.stack.callback(lambda: [line.close_immediately() for line in self.server.lines()])
        self.stack.callback(self.server._waitress.task_dispatcher.shutdown)

    def hold(self, name: str) -> str:
        self.begun.append(name)
        assert self.let_go.acquire(timeout=AGES)
        return name

    def compute(self, name: str) -> str:
        with heavy_computation():
            return self.hold(name)

    def call(self, said: bytes) -> socket.socket:
        line = self.stack.enter_context(socket.create_connection(self.door.getsockname()))
        line.sendall(said)
        line.setblocking(False)
        for _ in range(3 + len(said) // 30_000):
            self.server.poll_connections()
        return line

    def get(self, path: str) -> socket.socket:
        return self.call(f"GET {path} HTTP/1.1\r\nHost: x\r\n\r\n".encode())

    def until(self, holds: Callable[[], object]) -> None:
        end = time.monotonic() + AGES
        while time.monotonic() < end:
            self.server.poll_connections()
            with suppress(BlockingIOError):
                if holds():
                    return
        pytest.fail("it never came to that")

    def answered(self, line: socket.socket) -> None:
        self.until(lambda: line.recv(12) == b"HTTP/1.1 200")


@pytest.fixture
def house(monkeypatch: pytest.MonkeyPatch) -> Iterator[House]:
    monkeypatch.setattr(serving, "_POLL_SECONDS", 0.002)
    with ExitStack() as stack:
        yield House(stack)
