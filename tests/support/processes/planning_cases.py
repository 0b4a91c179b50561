"""Runs a planning cycle to its end under any version of its diagrams, by answering whichever task is open."""

from __future__ import annotations

import datetime as dt
import io
from collections import Counter
from collections.abc import Mapping
from contextlib import closing
from dataclasses import dataclass, field

from sqlalchemy import select, update

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows import install
from saanphaen.workflows.budget.action_plans.process.opening import add_to_cycle, open_action_plans
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.organization.approvals import requests
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from saanphaen.workflows.organization.roles import ADMIN, UnitKind
from saanphaen.workflows.organization.structure.installation_scope import set_served_unit
from saanphaen.workflows.organization.units import add_unit
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.documents.models import Printing, PrintState
from saanphaen.workflows.plans.editions.lifecycle import (
    committee_of,
    get_document,
    latest_edition_status,
    planner_group_of,
)
from saanphaen.workflows.plans.paper_records.external_decisions import RecordDecisions, ReportedDecision
from saanphaen.workflows.plans.paper_records.recording import Letter
from saanphaen.workflows.plans.process.join_open_cycle import proposed_dates
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.schedule.cycles import NewCycle, get_cycle
from saanphaen.workflows.plans.states import CycleKind, FileRole
from tests.acceptance.story import A_PDF
from tests.support.budget.action_plans import ENVELOPE, add_project
from tests.support.clock import ManualClock
from tests.support.participation.answers import answer_all, with_effects
from tests.support.participation.comment_period import wait_for_closing
from tests.support.processes.diagram_edits import APPROVAL
from tests.support.speedups.database_cache import fill_once

PROVINCE = "TH-55"
NEIGHBOUR = "TH-54"
LATECOMER = "TH-56"
CLUSTER = "NU2"
NATION = "TH"
AGENCY = "TH-55-A1"
COMMENT = "ตามที่เสนอ"
_BEGINNING = "2026-11-24T09:30:00+07:00"
_MAX_TASKS = 150
_PAUSES = (dt.timedelta(days=30), dt.timedelta(days=30))
_USUAL_OUTCOMES = {
    "criteria_resolution": "approve",
    "cabinet_criteria": "approve",
    "decide_review": "revise",
    "sign_invitation": "sign",
    "publish_answers": "publish",
    "committee_resolution": "approve",
    "sign_submission": "sign",
    "answer_rejection": "revise",
    "settle_addendum": "accept",
    "record_letter": "approve",
    "screen": "approve",
    "close_intake": "close",
    "regional_review": "agree",
    "policy_resolution": "agree",
    "cabinet_resolution": "approve",
}
_AGENDAS = ("regional_review", "policy_resolution", "cabinet_resolution")
_RESOLUTIONS = ("criteria_resolution", "cabinet_criteria", "decide_review", "committee_resolution")
_LETTERS = ("circular", "circulate", "sign_invitation", "sign_submission", "sign_unchanged")
_WRITING = ("draft", "amend", "correct", "amend_draft")
_SHORTCUTS = ("hold_meeting", "close_collection", "close_gathering", "close_intake")
"""These tasks end the work beside them, so they wait until nothing else is open."""


@dataclass(frozen=True, eq=False)
class Route:
    """A cycle, and what happens in it besides the usual approvals."""

    units: tuple[str, ...] = (PROVINCE,)
    serves: str = PROVINCE  #: Unless the installation serves the nation, the national review comes by letter.
    kind: CycleKind = CycleKind.REVISION
    announced: bool = True  #: Whether the criteria are recorded from a circular instead of being drafted.
    outcomes: Mapping[str, tuple[str, ...]] = field(default_factory=dict)  #: The first outcomes of a step.
    late: tuple[tuple[str, str], ...] = ()  #: The steps, each with its unit, that are done last, in this order.
    joining: tuple[str, ...] = ()  #: The units that join once the plans have begun.
    has_call: bool = False  #: Whether a province calls for projects before its draft.
    reschedulings: bool = False  #: Whether a due date changes once the plans have begun.


@dataclass(frozen=True)
class Answered:
    """A completed task. A national body's agenda counts once for each plan."""

    step: str
    name: str
    unit: str
    position: str
    outcome: str | None


class PlanningCase:
    """An installation with the shipped processes, in which every position gets a holder when it is first needed."""

    def __init__(self, url, folder, route):
        self.route = route
        self.clock = ManualClock(_BEGINNING)
        self.answered = []
        self.cycle = ""
        self.url = url
        self.pages = None  # `ApproverPages`, if a test looks at the tasks before they are done
        self._store = DirectoryStore(folder / "files")
        self._turns = Counter()
        self._has_begun = False
        fill_once(url, ("planning case", route.serves), lambda: self._prepare(url))
        self.engine = install.open_engine(url, clock=self.clock)

    def close(self):
        self.engine.close()

    def run(self):
        """Open the cycle, and answer tasks until none is left even after a pause."""
        self._open_cycle()
        pauses = iter(_PAUSES)
        while len(self.answered) < _MAX_TASKS:
            if tasks := self.engine.tasks(limit=100):
                self._answer(self.engine.task(min(tasks, key=self._urgency).id))
            elif self.running() and (pause := next(pauses, None)):
                self.clock.set(self.clock.now() + pause)
                self.engine.run_due()
            else:
                return
            self._interfere()
        raise AssertionError(f"The case does not end: {[answer.step for answer in self.answered[-12:]]}")

    def running(self):
        """Return the IDs of the processes that have an instance which has not ended."""
        with self.engine.reading() as read:
            return [instance.process_id for instance in read.instances.find(state="active", limit=100)]

    def rows(self, model, **values):
        with self.engine.reading() as read:
            return read.session.scalars(select(model).filter_by(**values).order_by(model.id)).all()

    def outcomes(self, step, unit):
        """Return the outcomes with which a step was completed for a unit, in order."""
        return [answer.outcome for answer in self.answered if (answer.step, answer.unit) == (step, unit)]

    def _prepare(self, url):
        with closing(install.open_engine(url, clock=self.clock, deploy=True)) as self.engine:
            with self.engine.unit_of_work() as uow:
                set_served_unit(uow.session, self.route.serves, actor=SYSTEM, now=uow.now)
                office = {"name_th": "สำนักงานเกษตรจังหวัดน่าน", "name_en": "", "sector": "regional", "owes_data": True}
                add_unit(uow.session, AGENCY, kind=UnitKind.AGENCY, parent=PROVINCE, **office)
            for position in (ADMIN, f"agency@{AGENCY}"):
                self._holder(position)

    def _holder(self, position):
        person = position.replace("@", "-").lower()
        with self.engine.unit_of_work() as uow:
            if uow.session.get(Person, person) is None:
                register_person(uow.session, person, person_id=person)
                appoint(uow.session, person, position, start=uow.now, actor=SYSTEM, now=uow.now)
        return Actor(person, position)

    def _open_cycle(self):
        route = self.route
        with self.engine.unit_of_work(self._holder(ADMIN)) as uow:
            units = install.units_for_cycle(uow.session, route.units, uow.now)
            if route.kind is CycleKind.ACTION_PLAN:
                self.cycle = open_action_plans(uow, 2571, units, envelopes=dict.fromkeys(route.units, ENVELOPE))
            else:
                period = {"fiscal_year": 2571, "plan_from": 2571, "plan_to": 2575}
                new = NewCycle(kind=route.kind, units=units, announced=route.announced, **period)
                self.cycle = commands.open_cycle(uow, new)

    def _interfere(self):
        """Let units join and change a due date, once the first task of a plan is done."""
        if self._has_begun or not any(answer.unit != NATION for answer in self.answered):
            return
        self._has_begun = True
        with self.engine.unit_of_work(self._holder(ADMIN)) as uow:
            if self.route.joining:
                units = install.units_for_cycle(uow.session, self.route.joining, uow.now)
                dates = proposed_dates(uow.session, get_cycle(uow.session, self.cycle), uow.now)
                add_to_cycle(uow, self.cycle, units, dates)
            if self.route.reschedulings:
                due = day_of(uow.now) + dt.timedelta(days=300)
                commands.reschedule_due_date(
                    uow, self.cycle, step="announcement", due=due, reason=COMMENT, order_ref="ว 2"
                )

    def _urgency(self, task):
        step = (task.element_id, _unit_of(task.business_key))
        late = self.route.late
        return late.index(step) if step in late else -1, task.element_id in _SHORTCUTS

    def _outcome(self, task):
        """Return the route's next outcome for a task. An inserted approval returns the work once."""
        step = task.element_id
        turn = self._turns[step]
        self._turns[step] += 1
        if task.name == APPROVAL:
            return "approve" if turn else "return"
        planned = self.route.outcomes.get(step, ())
        return planned[turn] if turn < len(planned) else _USUAL_OUTCOMES.get(step)

    def _answer(self, task):
        step = task.element_id
        position = task.candidate_groups[0]
        if self.pages:
            self.pages.visit(task, self._holder(position).id, position)
        outcome = self._outcome(task)
        plans = [task.variables.get("plan") or {"plan_key": task.business_key}]
        if step == "record_letter":
            self._record_letter(task, DecisionOutcome(outcome))
        elif step in _AGENDAS:
            plans = task.variables["plans"]
            decisions = [{"plan_key": plan["plan_key"], "decision": outcome, "comment": COMMENT} for plan in plans]
            self.engine.complete(task.id, self._meeting() | {"outcomes": decisions}, self._holder(position))
        else:
            self._do_work(task)
            answers = {"comment": COMMENT} | self._answers(task) | ({"outcome": outcome} if outcome else {})
            self.engine.complete(task.id, answers, self._holder(position), outcome=outcome, comment=COMMENT)
        self.answered += [Answered(step, task.name, _unit_of(plan["plan_key"]), position, outcome) for plan in plans]

    def _do_work(self, task):
        """Do what people do outside a task's form before they complete it."""
        step = task.element_id
        key = task.business_key
        if step in _WRITING and task.process_id != "action-plan":
            self._upload(key)
        elif step in {"call", "propose", "rank", "committee_resolution"} and task.process_id == "action-plan":
            self._propose_project(key)
        elif step == "answer":
            wait_for_closing(self.engine, self.clock, key)
            answer_all(self.engine, key, ("accepted", COMMENT))
        elif step == "publish_answers":
            with_effects(self.engine, key)
        if step in {"sign_invitation", "committee_resolution", "sign_submission"}:
            with self.engine.unit_of_work() as uow:  # printing takes seconds, and no step reads the result
                waiting = update(Printing).filter_by(state=PrintState.WAITING)
                uow.session.execute(waiting.values(state=PrintState.READY, due_at=None))

    def _answers(self, task):
        step = task.element_id
        today = day_of(self.clock.now())
        if step in _WRITING and task.process_id != "action-plan":
            return {"edition": self._edition(task.business_key), "substance_changed": False}
        if step == "plan_meeting":
            invitations = [*task.variables["suggested"], {"sector": "civil", "name": "เครือข่ายลุ่มน้ำ"}]
            meeting = {"meeting_date": today + dt.timedelta(days=20), "place": "หอประชุม", "channel": "onsite"}
            return meeting | {"invitations": invitations, "edition": task.variables["edition"]}
        letter = {"document_number": f"นน 0017.2/{task.id}", "document_date": today}
        criteria = {"basis": "มติ ก.น.บ.", "calendar": usual_calendar(today)}
        opinion = {"sector": "civil", "speaker": "เครือข่ายลุ่มน้ำ", "on_what": "โครงการ 1", "text": "ขอเพิ่มพื้นที่"}
        answers = {
            **dict.fromkeys(_RESOLUTIONS, self._meeting()),
            **dict.fromkeys(_LETTERS, letter),
            "adopt_criteria": criteria | letter,
            "draft_criteria": criteria,
            "work_plan": {"note": COMMENT, "questions": COMMENT},
            "return_data": {"summary": COMMENT, "source": COMMENT},
            "analysis": {"summary": COMMENT},
            "survey": {"summary": COMMENT, "respondents": 10, "calls_for_projects": self.route.has_call},
            "cluster_input": {"summary": COMMENT, "projects": "เส้นทางท่องเที่ยว"},
            "consolidate": {"note": COMMENT},
            "give_opinion": {"opinions": [{"on_what": "ตัวชี้วัด", "text": "ขอให้ใช้ข้อมูลปีล่าสุด"}]},
            "hold_meeting": {"held_on": today, "attendance": [], "opinions": [opinion], "summary": COMMENT},
            "announce": {"announced_on": today, "url": "https://example.go.th/plan", "notified": True},
            "call": {"asks_agencies": True},
        }
        return answers.get(step, {})

    def _meeting(self):
        return {"meeting_no": "1/2569", "meeting_date": day_of(self.clock.now())}

    def _document(self, key):
        with self.engine.reading() as read:
            return get_document(read.session, key)

    def _edition(self, key):
        with self.engine.reading() as read:
            return latest_edition_status(read.session, get_document(read.session, key))[0]

    def _file(self):
        return self._store.put(io.BytesIO(A_PDF + b"%%%d\n" % len(self.answered)))

    def _upload(self, key):
        with self.engine.unit_of_work(self._holder(planner_group_of(self._document(key)))) as uow:
            commands.attach_file(uow, key, self._file(), name="แผน.pdf", role=FileRole.PLAN)

    def _propose_project(self, key):
        self._turns[key] += 1
        if self._turns[key] == 1:
            with self.engine.unit_of_work(self._holder(planner_group_of(self._document(key)))) as uow:
                add_project(uow, key)

    def _record_letter(self, task, outcome):
        """Record the cabinet's decision from a letter, and let a second person confirm it."""
        document = self._document(task.business_key)
        today = day_of(self.clock.now())
        letter = Letter(f"นร 1112/ว {task.id}", today, Attachment("scan.pdf", self._file()))
        decision = ReportedDecision(DecisionBody.CABINET, outcome, today, reason=COMMENT)
        fix_by = today + dt.timedelta(days=30) if outcome is DecisionOutcome.DEFER else None
        with self.engine.unit_of_work(self._holder(task.candidate_groups[0])) as uow:
            request = requests.submit(uow, RecordDecisions(task.id, letter, (decision,), fix_by)).id
        with self.engine.unit_of_work(self._holder(f"{committee_of(document)}@{document.unit}")) as uow:
            requests.confirm(uow, request)


def _unit_of(key):
    return key.partition("/")[2] or NATION
