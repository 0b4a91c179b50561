"""Request scheduling and client timeouts within one web process."""

from __future__ import annotations

import logging
import socket
import time
from functools import partial
from types import SimpleNamespace

import pytest

from saanphaen.web.cli.serve import server as serving
from saanphaen.web.cli.serve import thread_limits
from saanphaen.web.cli.serve.thread_limits import ThreadLimiter
from tests.support.servers.request_scheduling import AGES, House, house

__all__ = ["house"]


def lines_after(house: House, seconds: int, monkeypatch: pytest.MonkeyPatch) -> int:
    later = house.server.lines()[-1].creation_time + seconds
    monkeypatch.setattr(serving, "time", SimpleNamespace(time=lambda: later))
    house.server.poll_connections()
    return len(house.server.lines())


def test_others_work_while_some_compute_as_many_at_once_as_there_are_cores_and_in_order(house: House) -> None:
    house.open()
    lines = [house.get(f"/compute/{name}") for name in "abc"]

    house.answered(house.get("/quick"))
    for count, line in enumerate(lines, 1):
        house.until(lambda count=count: house.begun == list("abc")[:count])
        house.let_go.release()
        house.answered(line)


@pytest.mark.parametrize("way", ["hold", "stream"])
def test_what_takes_long_is_finished_while_the_rest_goes_on(house: House, way: str) -> None:
    house.open(threads=8)
    long = [house.get(f"/{way}/{name}") for name in "ab"]

    house.answered(house.get("/quick"))
    assert sorted(house.begun) == ["a", "b"]
    house.let_go.release(2)
    for line in long:
        house.answered(line)
    house.until(lambda: len(house.server._waitress.task_dispatcher.threads) == 1)


def test_a_request_waits_for_the_one_before(house: House, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(serving, "ThreadLimiter", partial(ThreadLimiter, slow_after=AGES))
    house.open(threads=2)
    first = house.get("/hold/a")
    house.until(lambda: house.begun)
    second = house.get("/hold/b")
    time.sleep(0.05)

    assert house.begun == ["a"]
    house.let_go.release(2)
    house.answered(first)
    house.answered(second)


def test_each_kind_of_caller_is_waited_for_as_long_as_it_may_need(
    house: House, monkeypatch: pytest.MonkeyPatch
) -> None:
    house.open(threads=2)
    house.answered(house.get("/large"))  # and takes no more of it
    house.answered(house.get("/quick"))
    house.call(b"")
    house.call(b"GET / HTTP/1.1\r\n")
    house.call(b"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\nhalf")
    house.until(lambda: not any(line.requests for line in house.server.lines()))
    in_hand = house.get("/hold/a")

    assert [lines_after(house, seconds, monkeypatch) for seconds in (6, 31, 61)] == [5, 3, 1]
    house.let_go.release()
    house.answered(in_hand)


def test_a_stop_does_not_wait_long_for_who_has_nothing_to_ask(house: House, monkeypatch: pytest.MonkeyPatch) -> None:
    house.open()
    house.answered(house.get("/quick"))
    house.until(lambda: not house.server.lines()[0].requests)
    house.call(b"")
    house.server.close_listener()

    assert [lines_after(house, seconds, monkeypatch) for seconds in (1, 4, 10)] == [2, 1, 0]


def test_of_too_many_slow_uploads_the_longest_silence_ends(house: House, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(serving, "_MAX_SLOW_UPLOADS", 1)
    house.open()
    first, _second = (
        house.call(b"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 900000\r\n\r\n" + b"a" * 70_000) for _ in "ab"
    )

    assert [lines_after(house, seconds, monkeypatch) for seconds in (2, 11)] == [2, 1]
    house.until(lambda: first.recv(1) == b"")


def test_who_asks_on_without_taking_answers_gets_no_more(house: House) -> None:
    house.open()
    house.let_go.release(3)
    asked = b"".join(b"GET /%s HTTP/1.1\r\nHost: x\r\n\r\n" % path for path in (b"large", b"hold/a", b"hold/b"))

    house.call(asked)
    house.until(lambda: house.begun and not house.server.lines()[0].requests)

    assert house.begun == ["a"]


def test_the_log_is_told_of_trouble_without_the_address(house: House, caplog: pytest.LogCaptureFixture) -> None:
    house.app.wsgi_app = lambda *_: 1 / 0
    house.open()

    with caplog.at_level(logging.INFO, "waitress"):
        line = house.get("/invitation/secret")
        house.until(lambda: line.recv(12) == b"HTTP/1.1 500")

    assert [record.getMessage() for record in caplog.records if record.name == "waitress"] == ["server_trouble"]


@pytest.mark.parametrize(
    ("workers", "other_request", "is_released"),
    [(2, "/hold/a", True), (1, "/hold/a", False), (2, "/compute/a", False), (2, None, False)],
)
def test_a_busy_process_releases_a_client_to_its_siblings(house, monkeypatch, workers, other_request, is_released):
    monkeypatch.setattr(thread_limits, "_BUSY_SECONDS", 0)
    house.open(threads=2, workers=workers)
    if other_request:
        house.get(other_request)
        house.until(lambda: house.begun)

    client = house.get("/quick")
    house.until(lambda: client.recv(1000, socket.MSG_PEEK).endswith(b"quick"))
    house.let_go.release()

    assert (b"Connection: close" in client.recv(1000)) is is_released
