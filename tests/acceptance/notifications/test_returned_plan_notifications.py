"""When a national body returns a plan, its drafters are notified with the reason."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.acceptance.conftest import EveryDayWorks, begun_story, days_between
from tests.acceptance.story import Story
from tests.integration.deadlines.due_dates.conftest import Office
from workflows.notifications.messages import list_notifications
from workflows.notifications.new_tasks import NewTaskNotifier, TaskEventRecorder


@pytest.fixture
def story(sqlite_url: str, tmp_path: Path) -> Iterator[Story]:
    office = Office({"province_strategy@TH-52": ["planner"]})
    parts = {"listeners": (TaskEventRecorder(),), "duties": (NewTaskNotifier(positions=office),)}
    with begun_story(sqlite_url, tmp_path, calendar=EveryDayWorks(), working_days=days_between, **parts) as story:
        yield story


def test_the_drafters_of_a_returned_plan_read_why(story: Story) -> None:
    story.open_cycle("TH-52")
    story.to_review("TH-52")
    story.do("screen", {}, "approve", plan="TH-52")
    story.body("regional_review", "return", TH_52={"comment": "ปรับเป้าหมาย"})
    story.engine.run_due()

    with story.engine.reading() as read:
        (message,) = list_notifications(read.session, "planner", limit=1)
    said = {name: message.facts[name] for name in ("element_id", "how", "reason")}
    assert said == {"element_id": "correct", "how": "returned", "reason": "ปรับเป้าหมาย"}
