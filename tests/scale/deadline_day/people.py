"""The people of the deadline day, who use the product's pages over HTTP."""

from __future__ import annotations

import itertools
import threading
import time
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from http import HTTPStatus

from lxml import html
from werkzeug.datastructures import MultiDict

from saanphaen.engine import Task
from tests.scale.deadline_day.country import CYCLE, MISSING_FILES, NESDC, login_of, positions_of
from tests.soak.harness.browser import Browser, HttpResponse, LineBroke
from tests.support.pages.form_users import Page, fill, text_at_xpath

_RECEIPT = "เลขอ้างอิง"
_NATIONAL_PAGES = (
    "/tasks",
    f"/cycles/{CYCLE}",
    "/plans",
    "/projects",
    "/deadlines",
    "/search?q=%E0%B8%9D%E0%B8%B2%E0%B8%A2",
)
_READING_SECONDS = 4.0  # between two pages of one reader


class People:
    """Signs people in, completes their tasks, and records the time of each request and every error."""

    def __init__(self, port: int, positions: Sequence[str]) -> None:
        self.stage = ""
        self.seconds: dict[str, list[float]] = defaultdict(list)  # of each request, by stage
        self.page_seconds: dict[str, list[float]] = defaultdict(list)  # of the readers' pages, by stage
        self.completed: list[str] = []
        self.faults: list[str] = []
        self._browsers = {position: Browser(port, login_of(position), keep_alive=False) for position in positions}

    def sign_in(self, position: str) -> None:
        """Sign in as the holder of a position."""
        self._browsers[position].sign_in()

    def complete(self, task: Task, answers: Mapping[str, object], outcome: str = "", decision: str = "") -> None:
        """Open a task, send its form, and confirm if asked. `decision` is chosen for every plan of an agenda."""
        browser = self._browsers[task.candidate_groups[0]].window()
        page = self._open(browser, f"/tasks/{task.id}")
        if page.xpath("//*[@name='v:missing_files_reason'][not(@type='hidden')]"):
            answers = {**answers, "missing_files_reason": MISSING_FILES}
        for field in page.xpath("//*[self::select or @type='radio'][contains(@name, 'decision')]") if decision else ():
            if field.tag == "select":
                field.value = decision
            else:
                field.checked = field.get("value") == decision
        page = self._send(browser, page, answers, outcome)
        if page.xpath("//*[@data-confirm]"):
            page = self._send(browser, page, {}, "")
        refusal = text_at_xpath(page, "//*[@data-error-summary]") or text_at_xpath(page)[:400]
        assert _RECEIPT in text_at_xpath(page, "//*[@id='messages']"), (
            f"{task.element_id} {task.business_key}: {refusal}"
        )
        self.completed.append(task.id)

    @contextmanager
    def reading(self, units: Sequence[str], readers: int) -> Iterator[None]:
        """Let people open pages until the block ends. One reads the national pages, and the others the units' own."""
        stop = threading.Event()
        national = [(NESDC, address) for address in _NATIONAL_PAGES]
        own = [(positions_of(unit)[0], address) for unit in units for address in ("/tasks", f"/plans/{CYCLE}/{unit}")]
        rounds = [national, *(own[start:] + own[:start] for start in range(0, len(own), -(-len(own) // (readers - 1))))]
        threads = [threading.Thread(target=self._read, args=(pages, stop)) for pages in rounds]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            stop.set()
            for thread in threads:
                thread.join()

    def _read(self, pages: Sequence[tuple[str, str]], stop: threading.Event) -> None:
        for position, address in itertools.cycle(pages):
            begun = time.perf_counter()
            try:
                status: object = self._browsers[position].window().get(address).status
            except LineBroke as error:
                status = error
            self.page_seconds[self.stage].append(time.perf_counter() - begun)
            if status != HTTPStatus.OK:
                self.faults.append(f"{self.stage}: {address} answered {status}")
            if stop.wait(_READING_SECONDS):
                return

    def _open(self, browser: Browser, address: str) -> Page:
        begun = time.perf_counter()
        return self._page(browser, browser.get(address), begun)

    def _send(self, browser: Browser, page: Page, answers: Mapping[str, object], outcome: str) -> Page:
        form = next(form for form in page.forms if form.get("action", "").endswith("/complete"))
        fill(form, answers)
        values = MultiDict(form.form_values())
        if outcome:
            values["v:outcome"] = outcome
        begun = time.perf_counter()
        return self._page(browser, browser.post(form.get("action"), dict(values.lists())), begun)

    def _page(self, browser: Browser, answer: HttpResponse, begun: float) -> Page:
        self.seconds[self.stage].append(time.perf_counter() - begun)
        if answer.location:
            return self._open(browser, answer.location.partition("#")[0])
        assert answer.status < HTTPStatus.INTERNAL_SERVER_ERROR, f"{browser.person} got the status {answer.status}"
        return html.fromstring(answer.text)
