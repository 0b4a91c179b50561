"""Measures task pages in the browser, and compares them with the targets."""

from __future__ import annotations

import json
import os
from dataclasses import dataclass
from pathlib import Path

from lxml import html

from saanphaen.workflows.processes import definitions
from tests.support.pages.browser import BLANK, SIZES, violations
from tests.support.pages.task_targets.scripts import name_of
from tests.support.speedups.sampling import IN_FULL

LIMITS = {"start": 900, "facts": 5, "overflow": 0}
DECISION_LIMITS = {"height_without_blocking": 2200, "controls": 20}
_MEASURE = Path(__file__).with_name("measure.js").read_text("utf-8")
_FORMS = {file.stem: file for file in Path(definitions.__file__).parent.rglob("*.form")}


def is_signature(task):
    return task.element_id.startswith("sign")


def is_decision(task):
    """Return whether a task signs, announces, or has a form with an outcome choice."""
    fields = json.loads(_FORMS[task.form_id].read_bytes())["components"]
    has_outcome = any(field.get("key") in {"outcome", "outcomes"} for field in fields)
    return has_outcome or is_signature(task) or name_of(task).endswith(("-announce", "-publish"))


@dataclass(frozen=True, kw_only=True)
class Measurement:
    """One task page. `start` and `desk_height` are measured at 1280 px, the other sizes at 360 px."""

    name: str
    plan: str
    is_decision: bool
    start: int | None
    desk_height: int
    height: int
    height_without_blocking: int
    controls: int
    facts: int
    overflow: int
    axe: list[str]

    def violations(self):
        limits = LIMITS | DECISION_LIMITS if self.is_decision else LIMITS
        problems = [
            f"{key} {value} > {most}" for key, most in limits.items() if (value := getattr(self, key) or 0) > most
        ]
        if self.start is None:
            problems.append("no field and no main action")
        return [f"{self.name} ({self.plan}): {line}" for line in (*problems, *self.axe)]


class TaskPages:
    """A browser page that opens each task as a person who may do it."""

    def __init__(self, run, page, address):
        self.run = run
        self.page = page
        self.address = address
        self.measured = []
        self._signed_in = None
        self._forms_seen = set()

    def sign_in(self, task):
        """Sign in for a task, unless that person already did so today. Return the person's ID."""
        position = task.candidate_groups[0]
        actor = self.run.actor(position)
        if self._signed_in != (position, self.run.day()):
            self.page.goto(self.address + BLANK)
            self.page.context.clear_cookies()
            client = self.page.context.request
            form = html.fromstring(client.get(f"{self.address}/sign-in").text())
            token = form.xpath("//input[@name='csrf_token']/@value")[0]
            sent = {"csrf_token": token, "person": actor.id, "capacity": actor.capacity, "language": "th"}
            assert client.post(f"{self.address}/demo/switch", form=sent, max_redirects=0).status == 303
            self._signed_in = position, self.run.day()
        return actor.id

    def visit(self, task):
        """Measure the first task of each kind, and every decision, because their content differs most."""
        is_new = all(measurement.name != name_of(task) for measurement in self.measured)
        if is_new or is_decision(task):
            self.sign_in(task)
            self.measure(task, axe_sizes=self._axe_sizes(task) if is_new else ())

    def _axe_sizes(self, task):
        """Choose the phone for the first task with a form, and the desk for later ones. A full run checks both."""
        size = "desk" if task.form_id in self._forms_seen else "phone"
        self._forms_seen.add(task.form_id)
        return tuple(SIZES) if IN_FULL else (size,)

    def measure(self, task, *, axe_sizes=()):
        """Open an unclaimed task and measure it at both widths. `SHOTS` names a folder for screenshots."""
        page = self.page
        name = name_of(task)
        assert task.assignee is None, name
        assert page.goto(f"{self.address}/tasks/{task.id}").status == 200, name
        assert page.locator("html").get_attribute("lang") == "th"
        sizes = {}
        problems = []
        for size, (width, height) in SIZES.items():
            page.set_viewport_size({"width": width, "height": height})
            page.evaluate("document.fonts.ready.then(() => new Promise(requestAnimationFrame))")
            sizes[size] = page.evaluate(_MEASURE)
            if size in axe_sizes:
                problems += [f"axe at {width} px: {line}" for line in violations(page)]
            if folder := os.environ.get("SHOTS"):
                repeat = sum(measurement.name == name for measurement in self.measured)
                page.screenshot(path=f"{folder}/{name}-{width}{f'-{repeat + 1}' if repeat else ''}.png", full_page=True)
        desk = sizes["desk"]
        phone = sizes["phone"]
        result = Measurement(
            name=name,
            plan=task.business_key,
            is_decision=is_decision(task),
            start=desk["start"],
            desk_height=desk["height"],
            height=phone["height"],
            height_without_blocking=phone["height"] - phone["blocking"],
            controls=phone["controls"],
            facts=max(desk["facts"], phone["facts"]),
            overflow=max(desk["overflow"], phone["overflow"]),
            axe=problems,
        )
        self.measured.append(result)
        return result
