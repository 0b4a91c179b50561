"""Simulates a user who edits plan content. It sends the same requests as the browser and checks each response."""

from __future__ import annotations

import random
from collections.abc import Mapping
from functools import partial
from http import HTTPStatus
from urllib.parse import urlencode

import orjson

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind
from saanphaen.workflows.core.richtext.grid import build_table
from saanphaen.workflows.plans.content.objects.codec import dumps, to_plain
from tests.benchmarks.served import Browser, HttpResponse, NotServed
from tests.benchmarks.timing import TimedAction
from tests.benchmarks.workloads import content_plans


class ContentEditor:
    """A simulated user of the content pages.

    A method that returns a `TimedAction` has already opened the page and prepared the input. The returned function
    sends the request that the user waits for, so that only this request is timed.

    Each save includes `base`, the values that the form started with, so that the server can merge concurrent edits. An
    empty `clashes` in the response means that there was no conflict.
    """

    def __init__(self, browser: Browser) -> None:
        self._browser = browser
        self.rng = random.Random(2576)

    def open(self, path: str, expected_text: str, **query: str) -> None:
        """Request a page, and check that it contains the expected text."""
        _checked_text(self._browser.get(f"{path}?{urlencode(query)}"), path, expected_text)

    def begin(self, plan: str) -> None:
        """Start a plan from last year's plan, and open its workspace."""
        response = self._browser.post(f"/plans/{plan}/content/begin", {"from": "last_year"})
        self.open(response.location, "data-unseen")

    def fix_all(self, plan: str, cause: str, column: str, value: str) -> TimedAction:
        """Enter one value to fix all problems (findings) that the plan's checks report for one cause.

        The returned action saves the value and opens the remaining causes.
        """
        import lxml.html

        path = f"/plans/{plan}/findings/fix?cause={cause}"
        page = lxml.html.fromstring(_checked_text(self._browser.get(path), path, 'name="seen"'))
        form = {"seen": str(page.xpath("//*[@name='seen']/@value")[0]), "all": "on", f"shared:{column}": value}
        return lambda: self.open(self._browser.post(path, form).location, "data-cause")

    def form(self, path: str) -> dict[str, str]:
        """Return the initial field values of the form at a path."""
        import lxml.html

        page = lxml.html.fromstring(_checked_text(self._browser.get(path), path, 'name="base"'))
        base: dict[str, str] = orjson.loads(str(page.xpath("//form[@action=$to]//*[@name='base']/@value", to=path)[0]))
        return base

    def rename(self, path: str) -> TimedAction:
        """Type another name for a project."""
        base = self.form(path)
        return partial(self._save, path, base, {"name": content_plans.random_project_name(self.rng)}, '"clashes":""')

    def write(self, path: str) -> TimedAction:
        """Type into a paragraph of a chapter."""
        base = self.form(path)
        return partial(self._save, path, base, self._rewritten(base, 1), '"clashes":""')

    def write_conflicting(self, path: str, paragraphs: int) -> TimedAction:
        """Edit `paragraphs` paragraphs that another window has changed in the meantime, and one more."""
        base = self.form(path)
        self._save(path, base, self._rewritten(base, paragraphs), '"clashes":""')
        return partial(self._save, path, base, self._rewritten(base, paragraphs + 1), "<mark>")

    def add_table(self, path: str, rows: int, columns: int) -> None:
        """Append a table of project names and amounts to a chapter."""
        base = self.form(path)
        cells = [
            [
                content_plans.random_project_name(self.rng),
                *(f"{self.rng.randrange(10**7):,}" for _ in range(columns - 1)),
            ]
            for _ in range(rows)
        ]
        table = to_plain(Block(id="table", kind=BlockKind.TABLE, table=build_table(cells)))
        self._save(path, base, {"blocks": dumps([*orjson.loads(base["blocks"]), table])}, '"clashes":""')

    def write_cells(self, path: str) -> list[TimedAction]:
        """Edit different cells of the chapter's last table in two windows, and return both saves."""
        base = self.form(path)
        saves: list[TimedAction] = []
        for column in (1, 2):
            blocks = orjson.loads(base["blocks"])
            self.rng.choice(blocks[-1]["table"]["rows"])["cells"][column]["blocks"][0]["runs"][0]["text"] += "0"
            saves.append(partial(self._save, path, base, {"blocks": dumps(blocks)}, '"clashes":""'))
        return saves

    def _rewritten(self, base: Mapping[str, str], paragraphs: int) -> dict[str, str]:
        blocks = orjson.loads(base["blocks"])
        for block in blocks[:paragraphs]:
            old = block["runs"][0]["text"]
            middle = f"{content_plans.random_text(self.rng, 30)}{self.rng.randrange(10**6)}"
            block["runs"] = [{"text": f"{content_plans.random_text(self.rng, 20)}{old[20:110]}{middle}{old[150:260]}"}]
        return {"blocks": orjson.dumps(blocks).decode()}

    def _save(self, path: str, base: Mapping[str, str], changes: Mapping[str, str], expected_text: str) -> None:
        fields = {**base, **changes, "base": orjson.dumps(base).decode()}
        _checked_text(self._browser.post_by_script(path, fields), path, expected_text)


def _checked_text(response: HttpResponse, path: str, expected_text: str) -> str:
    if response.status != HTTPStatus.OK or expected_text not in response.text:
        raise NotServed(
            f"Expected {expected_text!r} at {path}, but the answer was {response.status}: {response.text[:200]}"
        )
    return response.text
