"""Records, corrects and recalls the decisions of reviewing bodies on two provinces' plans."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from saanphaen.engine import Task
from tests.support.pages.form_users import FormUsers
from tests.support.pages.page_text import text_of
from tests.support.plans.reviewing_bodies import MEETING, ReviewStory, fields_of, story_after
from tests.support.speedups.scenario_cache import cached_scenario_step

PLANNER = "province_strategy@TH-52"
ROW = "v:outcomes:s1"  # Lampang
BY_19_MARCH = {"v:fix_by:day": "19", "v:fix_by:month": "3", "v:fix_by:year": "2569"}
DOUBT = "ชี้แจงที่มาของงบประมาณ"
BOTH = ("TH-50", "TH-52")
WHY = {"v:reason": "พิมพ์ผิดจากรายงานการประชุม"}


def about(bodies: ReviewStory, element: str, unit: str) -> Task:
    return FormUsers(bodies.product).find(bodies.cycle, element, unit)


def region_says(bodies: ReviewStory, outcome: str, more: dict[str, str]) -> str:
    """Let the region pass Chiang Mai and decide so on Lampang; returns the page that follows."""
    task = bodies.task("regional_review")
    said = {"v:outcomes:s0:decision": "agree", f"{ROW}:decision": outcome, f"{ROW}:comment": "รอข้อมูล"}
    answer = bodies.send(task, MEETING | said | {f"{ROW}:observations": DOUBT} | more)
    assert answer.status_code == 303, text_of(answer.text, "//*[@data-error-summary]")
    return bodies.browser(task.candidate_groups[0]).get(answer.location, follow_redirects=True).text


def _opened(bodies: ReviewStory) -> None:
    bodies.open_cycle(*BOTH)


@pytest.fixture
def bodies(request: pytest.FixtureRequest, sqlite_url: str, tmp_path: Path) -> Iterator[ReviewStory]:
    with story_after(sqlite_url, tmp_path, _opened, *getattr(request, "param", ())) as story:
        yield story


@cached_scenario_step
def screened(bodies: ReviewStory) -> None:
    for unit in BOTH:
        bodies.to_review(unit)
        bodies.do("screen", {}, "approve", plan=unit)


once_screened = pytest.mark.parametrize("bodies", [[screened]], indirect=True, ids=["screened"])


def corrections(bodies: ReviewStory, task: Task) -> list[str]:
    """Return the addresses, below the task, at which its page offers to correct something."""
    return re.findall(r"/correction\?decision=\d+", bodies.page(task).text)


def correct(bodies: ReviewStory, task: Task, address: str, typed: dict[str, str]) -> int:
    standing = fields_of(bodies.page(task, address), r"decision=\d+")
    return bodies.post(task, address, standing | WHY | typed).status_code


def recall(bodies: ReviewStory, task: Task, place: int = -1) -> None:
    answer = bodies.post(task, corrections(bodies, task)[place], WHY | {"recall": "1"})
    assert answer.status_code == 303


def agenda(bodies: ReviewStory, element: str) -> list[list[str]]:
    tasks = (bodies.engine.task(task.id) for task in bodies.engine.tasks(element_id=element))
    return sorted([row["unit"] for row in task.variables["plans"]] for task in tasks)
