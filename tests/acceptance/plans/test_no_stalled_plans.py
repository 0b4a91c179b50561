"""At every moment somebody can move a plan on, in whatever order people act."""

from __future__ import annotations

import random
from collections.abc import Iterator
from pathlib import Path

import pytest
from sqlalchemy import select

from saanphaen.engine import Actor, Task
from saanphaen.workflows.core.form_values import rows
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.process.join_open_cycle import join_cycle, proposed_dates
from saanphaen.workflows.plans.review import agendas
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from saanphaen.workflows.plans.states import FINAL_STATES, CycleState
from saanphaen.workflows.plans.tracking.waiting_for import WaitKind, find_pending_steps
from tests.acceptance.conftest import EveryDayWorks, begun_story, days_between
from tests.acceptance.story import LETTER, MEETING, NESDC, UNITS, Story
from tests.support.plans.approval_steps import stuck
from tests.support.speedups.sampling import rounds

LATE = ("NU1", "TH-52")
"""Those that join the cycle at some moment."""
ACTS = 600
"""More than any order of acts has needed; a cycle that takes longer goes in circles."""


@pytest.fixture
def story(sqlite_url: str, tmp_path: Path) -> Iterator[Story]:
    with begun_story(sqlite_url, tmp_path, calendar=EveryDayWorks(), working_days=days_between) as story:
        yield story


class Officials:
    """People who do whatever task is open, with any outcome that its form offers."""

    def __init__(self, story: Story, seed: int) -> None:
        self.story = story
        self.chance = random.Random(seed)
        self.done: list[str] = []
        self.late = [unit for unit in UNITS if unit.unit in LATE]

    def act(self) -> bool:
        """Do one open task; False when there is none."""
        tasks = self.story.engine.tasks(limit=200)
        if not tasks:
            return False
        if self.late and (len(tasks) == 1 or self.chance.random() < 0.05):
            self._let_join()
            return True
        task = self._united(self.story.engine.task(self.chance.choice(tasks).id))
        values = self._answers(task)
        self.done.append(f"{task.business_key} {task.element_id} {values.get('outcome') or values.get('outcomes')}")
        outcome = values.get("outcome")
        actor = Actor(f"person of {task.candidate_groups[0]}", task.candidate_groups[0])
        self.story.engine.complete(task.id, values, actor, outcome=str(outcome) if outcome else None, comment="เหตุผล")
        self.story.engine.run_due()
        return True

    def _let_join(self) -> None:
        unit = self.late.pop(self.chance.randrange(len(self.late)))
        self.done.append(f"{unit.unit} joins")
        with self.story.engine.unit_of_work(NESDC) as uow:
            dates = proposed_dates(uow.session, get_cycle(uow.session, self.story.cycle), uow.now)
            join_cycle(uow, self.story.cycle, [unit], dates)
        self.story.engine.run_due()

    def _united(self, task: Task) -> Task:
        """Put what else waits for the same body into a task."""
        with self.story.engine.unit_of_work(self.story.actor(task)) as uow:
            others = [one.id for one in agendas.parallel_agenda_tasks(uow, task)]
            return agendas.merge_agendas(uow, task.id, others)[0] if others else task

    def _answers(self, task: Task) -> dict[str, object]:
        """Return answers to any form of a cycle after its circular."""
        pick = self.chance.choices
        unit = (task.business_key or "").rpartition("/")[2]
        today = self.story.clock.now().date()
        common = (
            MEETING | LETTER | {"comment": "เหตุผล", "substance_changed": False, "summary": "สรุป", "projects": "โครงการ"}
        )
        edition = {"draft", "amend", "correct", "amend_draft", "consolidate"}
        if task.element_id in edition:
            common["edition"] = self.story.upload(unit)
        outcomes: dict[str, tuple[list[str], list[int]]] = {
            "decide_review": (["revise", "no_change"], [5, 1]),
            "committee_resolution": (["approve", "return", "defer"], [6, 1, 1]),
            "sign_submission": (["sign", "return"], [6, 1]),
            "screen": (["approve", "return"], [4, 1]),
            "answer_rejection": (["revise", "object", "end"], [2, 1, 1]),
            "close_intake": (["close"], [1]),
            "sign_unchanged": (["sign"], [1]),
        }
        if task.element_id in outcomes:
            common["outcome"] = pick(*outcomes[task.element_id])[0]
        if task.element_id in ("regional_review", "policy_resolution", "cabinet_resolution"):
            bad = (
                "reject"
                if task.variables.get("ends")
                else "return"
                if task.element_id == "cabinet_resolution"
                else "disagree"
            )
            common["outcomes"] = [
                {"plan_key": row["plan_key"], "comment": "เหตุผล"}
                | {"decision": pick(["agree", "return", "defer", bad], [6, 1, 1, 1])[0]}
                for row in rows(task.variables.get("plans"))
            ]
        return common | {
            "announced_on": today,
            "note": "แผนงาน",
            "questions": "ข้อมูล",
            "respondents": 10,
            "fix_by": today,
        }


@pytest.mark.parametrize("seed", range(rounds(2, 4)))
def test_in_any_order_of_acts_somebody_can_move_every_plan_on(story: Story, seed: int) -> None:
    story.open_cycle("TH-50", "TH-40")
    officials = Officials(story, seed)

    for _ in range(ACTS):
        acted = officials.act()
        assert stuck(story) == [], officials.done[-15:]
        if not acted:
            break
        story.clock.advance(hours=3)

    with story.engine.reading() as read:
        states = {row.unit: row.state for row in read.session.execute(select(Document.unit, Document.state))}
        assert set(states.values()) <= FINAL_STATES, (states, officials.done[-15:])
        assert read.session.scalars(select(Cycle.state)).all() == [CycleState.CLOSED]


def test_a_plan_that_waits_for_the_other_regions_of_its_bundle_is_not_stuck(story: Story) -> None:
    story.open_cycle("TH-50", "TH-40")
    for unit in ("TH-50", "TH-40"):
        story.to_review(unit)
        story.do("screen", {}, "approve", plan=unit)

    story.body("regional_review", "agree")

    assert (story.open(), stuck(story)) == (["regional_review"], [])


def test_a_task_of_a_vacant_position_is_told(story: Story) -> None:
    story.open_cycle("TH-52")
    with story.engine.reading() as read:
        (mover,) = find_pending_steps(read, lambda _session, groups, _at: set(groups) - {"province_committee@TH-52"})

    assert (mover.wait_kind, mover.groups, mover.is_stuck) == (WaitKind.VACANT, ("province_committee@TH-52",), True)
