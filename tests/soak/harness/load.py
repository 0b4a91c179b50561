"""Simulated users who complete tasks over HTTP, retry after broken connections and record the responses."""

from __future__ import annotations

import re
import secrets
import threading
import time
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from http import HTTPStatus
from random import Random
from typing import Self

from tests.soak.harness.browser import Browser, HttpResponse, LineBroke

_PAUSE_SECONDS = 0.05
_TASK = re.compile(r"/[0-9a-z]*[0-9][0-9a-z]*\b")
_GIVE_UP = 120.0  # seconds during which one submission is tried again and again


@dataclass(slots=True)
class ResponseLog:
    """The responses that the simulated users received."""

    acknowledged: list[str] = field(default_factory=list)  # one entry for each submission answered as done
    answers: Counter[int] = field(default_factory=Counter)
    faults: list[str] = field(default_factory=list)
    broken: Counter[str] = field(default_factory=Counter)  # lines that broke, by what was asked and how it ended
    unanswered: int = 0  # submissions that were given up: nobody knows whether they were carried out
    latest: float = 0.0  # monotonic moment of the latest acknowledgement

    @property
    def broken_lines(self) -> int:
        """How many requests had no answer."""
        return self.broken.total()


class SimulatedUsers:
    """Runs one thread for each browser. Leaving the context waits for all threads."""

    def __init__(self, browsers: Sequence[Browser], *, seed: int, twice: float = 0.15) -> None:
        self.book = ResponseLog()
        self._twice = twice  # how often a submission is sent from two windows, as two submissions
        self._lock = threading.Lock()
        self._stopping = threading.Event()
        self._threads = [
            threading.Thread(target=self._work, args=(browser, Random(f"{seed}:{number}")), daemon=True)
            for number, browser in enumerate(browsers)
        ]

    def __enter__(self) -> Self:
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stopping.set()
        for thread in self._threads:
            thread.join(_GIVE_UP + 60)
            if thread.is_alive():
                self.book.faults.append("somebody waits for an answer and never gets one")

    def wait_for(self, acknowledgements: int, seconds: float = 120.0) -> None:
        """Wait until so many submissions were acknowledged."""
        end = time.monotonic() + seconds
        while len(self.book.acknowledged) < acknowledgements and time.monotonic() < end and not self.book.faults:
            time.sleep(_PAUSE_SECONDS)

    def _work(self, browser: Browser, random: Random) -> None:
        try:
            while not self._stopping.is_set():
                try:
                    self._once(browser, random)
                except LineBroke as line:
                    self._note_broken(line)
        except Exception as error:  # noqa: BLE001 - a thread that dies silently would make every plan pass
            with self._lock:
                self.book.faults.append(f"{browser.person}: {type(error).__name__}: {error}")
        finally:
            browser.close()

    def _once(self, browser: Browser, random: Random) -> None:
        # Claimed tasks come first, or those claimed before a fault would never be completed.
        claimed = browser.task_ids("mine")
        tasks = claimed or browser.task_ids("takeable")
        if not tasks:
            time.sleep(_PAUSE_SECONDS)
            return
        task = random.choice(tasks)
        if not claimed and self._record_response(browser.post(f"/tasks/{task}/claim")).status != HTTPStatus.SEE_OTHER:
            return
        if random.random() < self._twice:
            window = browser.window()
            other = threading.Thread(target=self._submit, args=(window, task), daemon=True)
            other.start()
            self._submit(browser, task)
            other.join()
            window.close()
            return
        self._submit(browser, task)

    def _submit(self, browser: Browser, task: str) -> None:
        """Complete a task, repeating the same submission until the server gives a definite response."""
        form = {"v:note": f"ทำแล้ว {task}", "once": secrets.token_urlsafe(16)}
        end = time.monotonic() + _GIVE_UP
        while time.monotonic() < end:
            try:
                answer = self._record_response(browser.post(f"/tasks/{task}/complete", form))
            except LineBroke as line:
                self._note_broken(line)
                time.sleep(_PAUSE_SECONDS)
                continue
            if answer.status == HTTPStatus.SERVICE_UNAVAILABLE:
                time.sleep(_PAUSE_SECONDS)
                continue
            if answer.status == HTTPStatus.SEE_OTHER:
                with self._lock:
                    self.book.acknowledged.append(task)
                    self.book.latest = time.monotonic()
            return
        with self._lock:
            self.book.unanswered += 1

    def _record_response(self, answer: HttpResponse) -> HttpResponse:
        """Count an answer; one that must never come is a fault."""
        with self._lock:
            self.book.answers[answer.status] += 1
            if fault := describe_unexpected_response(answer):
                self.book.faults.append(fault)
        return answer

    def _note_broken(self, line: LineBroke) -> None:
        with self._lock:
            self.book.broken[_TASK.sub("/…", str(line))] += 1
        time.sleep(_PAUSE_SECONDS)


def describe_unexpected_response(answer: HttpResponse) -> str:
    """Describe what is wrong with a response, or return an empty string if it is acceptable."""
    if answer.status == HTTPStatus.SERVICE_UNAVAILABLE:
        return "" if answer.headers.get("retry-after") else "a 503 without Retry-After"
    if answer.status in (HTTPStatus.OK, HTTPStatus.SEE_OTHER, HTTPStatus.CONFLICT, HTTPStatus.FORBIDDEN):
        if answer.status == HTTPStatus.SEE_OTHER and "/sign-in" in answer.location:
            return "a session was lost"
        return ""
    return f"an answer {answer.status}: {answer.text[:300]}"
