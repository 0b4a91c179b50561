"""Every shipped task meets these targets for its page.

- At 1280 px wide, the first field or main action starts within 900 px of the top. If a task is done on another page,
  mark the link with `data-main-action`.
- The page lists at most five facts. At 360 and 1280 px, it does not scroll sideways and axe finds no violation.
- At 360 px, a decision is at most 2,200 px tall apart from blocking concerns, and has at most 20 visible controls.
- A signed-in person signs with at most three taps and no typing, counting the notification's link.

After you change a page, run this with `TESTS_IN_FULL=1`. It saves screenshots if `SHOTS` names a folder.
"""

from __future__ import annotations

import pytest

from tests.support.pages.browser import served
from tests.support.pages.task_targets.clicks import Clicks, NotCompleted
from tests.support.pages.task_targets.demo_run import copy_of_demo, demo_run
from tests.support.pages.task_targets.pages import TaskPages, is_signature
from tests.support.pages.task_targets.scripts import every_task, name_of, shipped_tasks
from tests.support.speedups.sampling import sample_cases

pytestmark = [pytest.mark.browser, pytest.mark.timeout(900)]

MOST_TAPS = 3


def sign_from_notification(pages, task, outcome):
    """Sign on a phone without typing anything, and return the violations."""
    counted = Clicks(pages, task)
    counted.open_from_notification()
    try:
        counted.complete(outcome, {})
    except NotCompleted as error:
        return [f"{name_of(task)}: taps alone do not sign: {error}"]
    return [f"{name_of(task)}: taps {counted.clicks} > {MOST_TAPS}"] if counted.clicks > MOST_TAPS else []


def test_every_shipped_task_meets_the_targets(phone, tmp_path_factory):
    """Every run reaches all tasks and checks the signatures. It measures a sample of the other pages."""
    found = []
    reached = set()
    left_out = shipped_tasks() - set(sample_cases(sorted(shipped_tasks()), "task pages", every=5))
    with demo_run(copy_of_demo(tmp_path_factory)) as run, served(run.app) as address:
        pages = TaskPages(run, phone, address)

        def visit(task, scene):
            reached.add(name_of(task))
            if is_signature(task) or name_of(task) not in left_out:
                pages.visit(task)
            if is_signature(task):
                found.extend(sign_from_notification(pages, task, scene and scene.outcome))

        run.visit = visit
        every_task(run)

    found += [line for page in pages.measured for line in page.violations()]
    missing = shipped_tasks() - reached
    found += [f"{name}: not reached; add it to every_task()" for name in sorted(missing)]
    assert not found, "\n".join(["Targets missed:", *found])
