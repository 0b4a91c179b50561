"""Runs a province's consultation rounds through the shipped diagrams, up to the step that answers opinions."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from itertools import count
from typing import TYPE_CHECKING, Final

from sqlalchemy import text

from saanphaen.engine import Actor, Task
from saanphaen.workflows.core.calendar import day_of, end_of
from saanphaen.workflows.install import open_engine, units_for_cycle
from saanphaen.workflows.participation.opinions.answers import groups
from saanphaen.workflows.participation.opinions.register import NewOpinion, add_opinions
from saanphaen.workflows.participation.opinions.rounds import Round, get_round
from saanphaen.workflows.plans.commands import open_cycle
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle, plan_key
from saanphaen.workflows.plans.states import CycleKind, Disposition
from saanphaen.workflows.simulation.replay.clock import ScriptClock
from tests.benchmarks.workloads import content_plans
from tests.benchmarks.workloads.country import ROLES
from tests.benchmarks.workloads.country_people import populate

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

DECLINING_ANSWER: Final = groups.GroupAnswer(
    Disposition.DECLINED, "พื้นที่อยู่ในเขตป่าสงวน ต้องได้รับอนุญาตก่อน จะเสนออีกครั้งในปีถัดไป"
)
_NOTICE: Final = dt.timedelta(days=15)
_SELECT_STATE_SIZE: Final = text("SELECT sum(length(data)) FROM bpm_state_part WHERE instance_id = :run")


class ConsultationSimulator:
    """Completes the tasks of every role in consultation rounds.

    The simulated clock starts early enough for the meetings to be over by the present time.
    """

    def __init__(self, url: str, now: dt.datetime, projects: int) -> None:
        self._projects = projects
        self._clock = ScriptClock(now - 3 * _NOTICE)
        self._years = count(2571)
        self.engine = open_engine(url, clock=self._clock, deploy=True)
        with self.engine.unit_of_work() as uow:
            self._people = populate(uow.session.connection(), uow.now)
        self.drafter = self._holder(ROLES["planner"])

    def close(self) -> None:
        """Close the engine and its database connections."""
        self.engine.close()

    def hold_consultation(self, opinions: Sequence[NewOpinion]) -> str:
        """Draft a new plan, record the opinions and hold the meeting. Return the plan's key."""
        key = self._draft_plan()
        day = day_of(self._clock.now() + _NOTICE)
        invited = self.engine.task(self.task(key, "plan_meeting").id).variables["suggested"]
        self.do(key, "plan_meeting", meeting_date=day, place="หอประชุม", channel="onsite", invitations=invited)
        FormRenderer(self.engine, site="").print_due()
        self.do(key, "sign_invitation", "sign")
        with self.round_transaction(key) as (uow, round_):
            add_opinions(uow.session, round_, opinions)
        self._clock.go_to(end_of(day))
        self.do(key, "hold_meeting", held_on=day, attendance=[], opinions=[], summary="สรุปการประชุม")
        return key

    @contextmanager
    def round_transaction(self, key: str) -> Iterator[tuple[UnitOfWork, Round]]:
        """Open a transaction as the planner, and yield it with the plan's consultation round."""
        with self.engine.unit_of_work(self.drafter) as uow:
            yield uow, get_round(uow.session, key)

    def answer_rest(self, key: str) -> None:
        """Give the same answer to every unanswered opinion."""
        with self.round_transaction(key) as (uow, round_):
            group = groups.get_or_create_group(uow, round_, "เรื่องอื่น").id
            groups.move_to_group(uow, round_, group, Opinion.disposition.is_(None))
            groups.answer_group(uow, round_, group, DECLINING_ANSWER)

    def state_size(self, key: str) -> int:
        """Return the size in bytes of the stored state of a round's instance."""
        with self.round_transaction(key) as (uow, round_):
            return int(uow.session.scalars(_SELECT_STATE_SIZE, {"run": round_.consultation.process_instance_id}).one())

    def task(self, key: str, element: str) -> Task:
        """Return an open task of a plan or cycle."""
        return self.engine.tasks(business_key=key, element_id=element)[0]

    def do(self, key: str, element: str, outcome: str | None = None, **answers: object) -> None:
        """Complete an open task as a holder of its candidate position."""
        task = self.task(key, element)
        outcome_variables = {"outcome": outcome} if outcome else {}
        self.engine.complete(
            task.id, {**answers, **outcome_variables}, self._holder(task.candidate_groups[0]), outcome=outcome
        )

    def _holder(self, position: str) -> Actor:
        return Actor(self._people[position][0], groups=frozenset({position}), capacity=position)

    def _draft_plan(self) -> str:
        with self.engine.unit_of_work(self._holder(ROLES["ministry"])) as uow:
            units = units_for_cycle(uow.session, [content_plans.UNIT], uow.now)
            today = day_of(uow.now)
            year = next(self._years)
            new_cycle = NewCycle(fiscal_year=year, kind=CycleKind.NEW_PLAN, plan_from=2571, plan_to=2575, units=units)
            cycle = open_cycle(uow, new_cycle)
        self.do(cycle, "draft_criteria", basis="มติ ก.น.บ.", calendar=usual_calendar(today))
        for step in ("criteria_resolution", "cabinet_criteria"):
            self.do(cycle, step, "approve", meeting_no="1/2569", meeting_date=today)
        self.do(cycle, "circular", document_number="นร 1100/ว 1", document_date=today)
        key = plan_key(cycle, content_plans.UNIT)
        self.do(key, "work_plan", note="แผนงาน", questions="ข้อมูล")
        self.do(key, "close_collection", comment="ปิดรับตามกำหนด")
        self.do(key, "analysis", summary="วิเคราะห์")
        self.do(key, "survey", respondents=10, summary="สำรวจ")
        with self.engine.unit_of_work(self.drafter) as uow, edit_working_copy(uow, key) as working_copy:
            for content_object in content_plans.objects(self._projects, 1):
                working_copy.add(content_object)
        self.do(key, "draft", edition=1)
        return key
