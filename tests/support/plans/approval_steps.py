"""Takes plans through the national review, and reports their pending steps."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from itertools import count

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import end_of
from saanphaen.workflows.plans.models import Document, PlanStep
from saanphaen.workflows.plans.states import StepState
from saanphaen.workflows.plans.tracking.waiting_for import find_pending_steps
from tests.acceptance.story import LETTER, Story
from tests.integration.plans.conftest import NOW

MEETINGS = ("regional_review", "policy_resolution", "cabinet_resolution")
OVER_AT_ONCE = b"""<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="x">
<process id="national-review" isExecutable="true"><startEvent id="a" /><endEvent id="b" />
<sequenceFlow id="c" sourceRef="a" targetRef="b" /></process></definitions>"""
"""A review that takes no plans any more, as older ones could be closed."""
_ids = count(1)


def screen(story: Story, unit: str) -> None:
    story.to_review(unit)
    story.do("screen", {}, "approve", plan=unit)


def approve(story: Story) -> None:
    for meeting in MEETINGS:
        story.body(meeting, "approve")
    story.do("circulate", LETTER)


def announce(story: Story, unit: str) -> None:
    story.do("announce", {"announced_on": story.clock.now().date(), "url": "https://example.go.th"}, unit=unit)


def everybody(_session: Session, groups: Collection[str], _at: dt.datetime) -> Collection[str]:
    return groups


def stuck(story: Story) -> list[str]:
    with story.engine.reading() as read:
        return [f"{step.plan_key}: {step.wait_kind}" for step in find_pending_steps(read, everybody) if step.is_stuck]


def add_step(
    session: Session, document: Document, stage: str, *, due: dt.date, state: StepState = StepState.OPEN, late: int = 0
) -> None:
    session.add(
        PlanStep(
            cycle_id=document.cycle_id,
            document_id=document.id,
            process_id="p",
            element_id=stage,
            stage=stage,
            task_id=f"t{next(_ids)}",
            name=f"งาน {stage}",
            groups=f"province_strategy@{document.unit}",
            due_step=stage,
            state=state,
            opened_at=NOW - dt.timedelta(days=30),
            original_due=end_of(due),
            due=end_of(due),
            done_at=None,
            actor=None,
            capacity=None,
            outcome=None,
            working_days_late=late if state is StepState.DONE else None,
        )
    )
    session.flush()
