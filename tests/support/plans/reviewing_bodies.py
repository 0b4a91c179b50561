"""A planning cycle in which reviewing bodies decide through their pages and other steps are automated."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, contextmanager
from html.parser import HTMLParser
from pathlib import Path

from lxml import html
from typing_extensions import override
from werkzeug.test import TestResponse

from saanphaen.engine import Actor, Task
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from tests.acceptance.story import UNITS, Story
from tests.support.product import NESDC, Product
from tests.support.speedups.database_cache import fill_once
from tests.support.web import Browser

MEETING = {
    "v:meeting_no": "3/2569",
    "v:meeting_date:day": "2",
    "v:meeting_date:month": "3",
    "v:meeting_date:year": "2569",
}
SAME_MEETING = "มตินี้เป็นของการประชุมครั้งเดียวกันหรือไม่"


class _Fields(HTMLParser):
    def __init__(self, action: str) -> None:
        super().__init__()
        self.sent: dict[str, str] = {}
        self._action = action
        self._inside = False
        self._select = ""
        self._area = ""

    @override
    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = {name: value or "" for name, value in attrs}
        if tag == "form":
            self._inside = re.search(f"{self._action}$", attributes.get("action", "")) is not None
        elif self._inside and tag == "input" and attributes.get("type") != "checkbox":
            self.sent[attributes["name"]] = attributes.get("value", "")
        elif self._inside and tag in {"select", "textarea"}:
            self.sent[attributes["name"]] = ""
            self._select, self._area = (attributes["name"], "") if tag == "select" else ("", attributes["name"])
        elif self._inside and tag == "option" and "selected" in attributes:
            self.sent[self._select] = attributes["value"]

    @override
    def handle_data(self, data: str) -> None:
        if self._area:
            self.sent[self._area] += data

    @override
    def handle_endtag(self, tag: str) -> None:
        self._area = ""


def fields_of(page: TestResponse, action: str = "/complete") -> dict[str, str]:
    """Return the default values of a page's form."""
    parser = _Fields(action)
    parser.feed(page.text)
    return {name: value for name, value in parser.sent.items() if name != "csrf_token"}


class ReviewStory(Story):
    """Revised editions of Chiang Mai and Lampang, among the people of the demo."""

    def __init__(self, product: Product, files: Path) -> None:
        super().__init__(product.engine, product.clock, files)
        self.product = product
        self._browsers: dict[str, Browser] = {}

    @override
    def actor(self, task: Task) -> Actor:
        return self.product.holder(task.candidate_groups[0]).actor

    @override
    def begin_cycle(self, year: int, *units: str, kind: CycleKind = CycleKind.REVISION) -> str:
        chosen = [unit for unit in UNITS if unit.unit in units]
        with self.engine.unit_of_work(self.product.holder(NESDC).actor) as uow:
            first_year = 2566 if year <= 2570 else 2571
            new = NewCycle(fiscal_year=year, kind=kind, plan_from=first_year, plan_to=first_year + 4, units=chosen)
            return commands.open_cycle(uow, new)

    def browser(self, office: str) -> Browser:
        """Return the browser of a position's holder."""
        if office not in self._browsers:
            self._browsers[office] = self.product.browser(self.product.holder(office).actor.id, office)
        return self._browsers[office]

    def pass_days(self, days: int) -> None:
        """Advance the clock, and discard the signed-in browsers."""
        self.clock.advance(days=days)
        self._browsers.clear()

    def page(self, task: Task, below: str = "") -> TestResponse:
        """Return a page of a task as its body sees it."""
        return self.browser(task.candidate_groups[0]).get(f"/tasks/{task.id}{below}")

    def post(self, task: Task, below: str, sent: Mapping[str, str]) -> TestResponse:
        """Send a form of a task as its body, explaining missing files if the page asks for that."""
        if sent.get("v:missing_files_reason") == "":
            sent = {**sent, "v:missing_files_reason": "จะส่งเอกสารตามไป"}
        return self.browser(task.candidate_groups[0]).post(f"/tasks/{task.id}{below}", dict(sent))

    def send(self, task: Task, typed: Mapping[str, str]) -> TestResponse:
        """Submit and confirm a task; stop at effects on others, and at questions except about a repeated meeting."""
        self.post(task, "/claim", {})
        return self.submit(task, fields_of(self.page(task)) | dict(typed))

    def submit(self, task: Task, sent: Mapping[str, str]) -> TestResponse:
        """Do the same with the fields of a page that was opened earlier."""
        answer = self.post(task, "/complete", sent)
        is_plain = answer.status_code == 200 and "effects-sums" not in answer.text
        if "data-confirmation" in answer.text and (is_plain or SAME_MEETING in answer.text):
            return self.post(task, "/complete", fields_of(answer))
        return answer

    def insist(self, task: Task, asked: TestResponse, typed: Mapping[str, str]) -> TestResponse:
        """Confirm the answers that a form has questioned."""
        (sure,) = html.fromstring(asked.text).xpath("//input[@name='sure']/@value")
        return self.post(task, "/complete", fields_of(asked) | dict(typed) | {"sure": sure})

    def decide(self, element: str, *outcomes: str, **typed: str) -> Task:
        """Record a national body's outcome for each plan, adding the `typed` fields to each row."""
        task = self.task(element)
        rows = [name.removesuffix(":decision") for name in fields_of(self.page(task)) if name.endswith(":decision")]
        fields = {f"{row}:decision": outcome for row, outcome in zip(rows, outcomes, strict=True)}
        fields |= {f"{row}:{key}": value for row in rows for key, value in typed.items()}
        answer = self.send(task, MEETING | fields)
        assert answer.status_code == 303, answer.text
        return task


Play = Callable[[ReviewStory], None]
_cached_states: dict[tuple[Play, ...], tuple[str, dt.datetime, dict[Path, bytes]]] = {}  # cycle, time, files


@contextmanager
def story_after(database_url: str, folder: Path, *plays: Play) -> Iterator[ReviewStory]:
    """Open a story in the state after `plays`. They run once, and later tests get a copy."""
    files = folder / "files"

    def play_all() -> None:
        with closing(Product(database_url, folder)) as first:
            story = ReviewStory(first, files)
            for play in plays:
                play(story)
            stored_files = {path.relative_to(files): path.read_bytes() for path in files.rglob("*") if path.is_file()}
            _cached_states[plays] = story.cycle, first.clock.now(), stored_files

    fill_once(database_url, plays, play_all)
    cycle, now, stored_files = _cached_states[plays]
    for path, content in stored_files.items():
        if not (files / path).exists():
            (files / path).parent.mkdir(parents=True, exist_ok=True)
            (files / path).write_bytes(content)
    with closing(Product(database_url, folder, morning=now.isoformat(), prepared=True)) as product:
        bodies = ReviewStory(product, files)
        bodies.cycle = cycle
        yield bodies
