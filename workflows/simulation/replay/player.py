"""Plays the script of the demo or of a replay on the real engine.

A script is a list of dated scenes. For each scene, the player advances the simulated clock and acts as the person who
holds the responsible position. Most scenes complete a task. Others claim a task, edit a plan or move a due date.
"""

from __future__ import annotations

import datetime as dt
import io
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Executor
from typing import TYPE_CHECKING

from sqlalchemy import select

from saanphaen.engine import Actor, Task
from saanphaen.workflows.core.calendar import OFFICE_OPENS, day_of, moment_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.files.store import FileStore
from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.notifications.new_tasks import OWN_TASK_DELAY
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.content.queries import edition_content
from saanphaen.workflows.plans.editions.lifecycle import get_document, planner_group_of
from saanphaen.workflows.plans.editions.required_files import (
    AMEND_DRAFT_STEP,
    ANSWER_OPINIONS_STEP,
    PUBLISH_ANSWERS_STEP,
    UNIT_DECISION_STEPS,
)
from saanphaen.workflows.plans.models import Pin, PlanStep
from saanphaen.workflows.plans.queries import subjects
from saanphaen.workflows.plans.review.pinned_remarks import add_pin
from saanphaen.workflows.plans.schedule.cycles import find_cycle_due, get_cycle
from saanphaen.workflows.plans.states import FileRole
from saanphaen.workflows.simulation.replay.clock import ScriptClock
from saanphaen.workflows.simulation.replay.opinion_answers import answer_remaining_opinions, record_missing_effects
from saanphaen.workflows.simulation.replay.parallel_rendering import ParallelRenderer
from saanphaen.workflows.simulation.replay.people import Performer
from saanphaen.workflows.simulation.replay.report import StepLine
from saanphaen.workflows.simulation.replay.script import Claim, EditingScene, ReschedulingScene, Scene

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

NATION = "TH"
_WORKER_TIMES = (dt.time(0, 5), OFFICE_OPENS)
_FILE_NAMES = {
    FileRole.PLAN: "เล่มแผน.pdf",
    FileRole.FORMS: "แบบ จ.1.pdf",
    FileRole.MINUTES: "รายงานการประชุม.pdf",
    FileRole.SURVEY: "รายงานผลการสำรวจ.pdf",
    FileRole.ATTACHMENT: "เอกสารประกอบ.pdf",
}


class SceneImpossible(DomainError):
    """Expected the script to fit the process, but no such task is open.

    The replay's script needs a task that is not open.
    """

    code = "scene_impossible"


PerformerLookup = Callable[[str, dt.datetime], Performer]
"""A function that returns the holder of a position (role@unit) at a given time."""


class Player:
    """Plays a script on an engine."""

    def __init__(
        self,
        engine: ProcessEngine,
        *,
        clock: ScriptClock,
        find_performer: PerformerLookup,
        store: FileStore,
        site: str = "",
        pool: Executor | None = None,
    ) -> None:
        self._engine = engine
        self._clock = clock
        self._find_performer = find_performer
        self._store = store
        self._renderer = ParallelRenderer(engine, site=site, pool=pool)

    def play(self, scenes: Iterable[Scene | ReschedulingScene | EditingScene | Claim]) -> Iterator[Sequence[StepLine]]:
        """Play scenes in chronological order, and yield the steps that each scene finished.

        Raises:
            SceneImpossible: A scene needs a task that is not open.
        """
        for scene in sorted(scenes, key=lambda scene: scene.at):
            self.pass_time(scene.at)
            if isinstance(scene, Claim):
                task = self._find_task(scene.scene)
                self._engine.claim(
                    task.id, self._find_performer(scene.scene.office or task.candidate_groups[0], scene.at).actor
                )
                yield ()
                continue
            if isinstance(scene, EditingScene):
                self._write(scene)
                yield ()
                continue
            steps = self._reschedule(scene) if isinstance(scene, ReschedulingScene) else self._complete(scene)
            self._renderer.start()
            self._engine.run_due()  # Notify the next assignees now instead of overnight.
            yield steps
        self._renderer.finish()

    def pass_time(self, until: dt.datetime) -> None:
        """Advance the clock, running due jobs after each midnight and when the offices open."""
        now = self._clock.now()
        days = (day_of(now) + dt.timedelta(days=offset) for offset in range((day_of(until) - day_of(now)).days + 1))
        stops = [now + OWN_TASK_DELAY, *(moment_of(day, time) for day in days for time in _WORKER_TIMES)]
        due: dt.datetime | None = min(now, until)
        for moment in stops:
            if self._clock.now() < moment < until and due is not None and due <= moment:  # Skip idle times.
                self._clock.go_to(moment)
                due = self._engine.work().next_at
        self._clock.go_to(until)
        if due is not None and due <= until:
            self._engine.run_due()

    def _complete(self, scene: Scene) -> Sequence[StepLine]:
        if scene.element in UNIT_DECISION_STEPS:
            # Whoever decides on a plan needs its rendered forms.
            self._renderer.finish(scene.key)
        task = self._find_task(scene)
        performer = self._find_performer(scene.office or task.candidate_groups[0], scene.at)
        variables = dict(scene.variables)
        if scene.upload:
            variables["edition"] = self._upload(scene, performer.actor)
        if scene.outcome is not None:
            variables["outcome"] = scene.outcome
        if scene.comment is not None:
            variables["comment"] = scene.comment
        # If `unanswered` is a count, the opinions are answered in their register. Otherwise the form has a row for
        # each.
        if isinstance(task.variables.get("unanswered"), int) and "answers" in variables:
            with self._engine.unit_of_work(performer.actor) as uow:
                answer_remaining_opinions(uow, scene.key, mapping(mapping(variables.pop("answers")).get("*")))
        self._fill_rows(task, variables)
        if scene.pins:
            self._pin_remarks(scene, task, performer.actor)
        self._engine.complete(task.id, variables, performer.actor, outcome=scene.outcome, comment=scene.comment)
        return [
            *self._describe_steps(scene, task, performer, variables),
            *self._publish_answers(scene, performer.actor),
        ]

    def _publish_answers(self, scene: Scene, actor: Actor) -> Sequence[StepLine]:
        """Publish the answers to opinions once they are ready.

        Scripts omit this step, because older diagrams lack it.
        """
        # `ANSWER_OPINIONS_STEP` and `PUBLISH_ANSWERS_STEP` are pairs of a process ID and an element ID.
        is_ready = scene.element in {ANSWER_OPINIONS_STEP[1], AMEND_DRAFT_STEP.element_id}
        if not is_ready or not self._engine.tasks(business_key=scene.key, element_id=PUBLISH_ANSWERS_STEP[1]):
            return ()
        with self._engine.unit_of_work(actor) as uow:
            record_missing_effects(uow, scene.key)
        return self._complete(Scene(at=scene.at, key=scene.key, element=PUBLISH_ANSWERS_STEP[1], outcome="publish"))

    def _write(self, scene: EditingScene) -> None:
        with self._engine.reading() as read:
            writers = planner_group_of(get_document(read.session, scene.key))
        with self._engine.unit_of_work(self._find_performer(writers, scene.at).actor) as uow:
            scene.action(uow, scene.key)

    def _pin_remarks(self, scene: Scene, task: Task, actor: Actor) -> None:
        """Attach a reviewer's remarks to individual parts of the plan."""
        with self._engine.unit_of_work(actor) as uow:
            document = get_document(uow.session, scene.plan or scene.key)
            edition = edition_content(uow, document.plan_key)
            for uid, remark in scene.pins.items():
                pin = Pin(
                    document_id=document.id,
                    edition=edition.edition,
                    body=split_group(task.candidate_groups[0])[0],
                    task_id=task.id,
                    uid=uid,
                    name=edition.content.items[uid].body.name,
                    text=remark,
                    actor=actor.id,
                    capacity=actor.capacity,
                    at=uow.now,
                )
                add_pin(uow.session, document, pin)

    def _find_task(self, scene: Scene) -> Task:
        tasks = self._engine.tasks(business_key=scene.key, element_id=scene.element, limit=1_000)
        for task in tasks:
            if scene.office is not None and scene.office not in task.candidate_groups:
                continue
            if scene.plan is not None:
                task = self._engine.task(task.id)  # noqa: PLW2901 - the same task, with its variables
                if text(mapping(task.variables.get("plan")), "plan_key") != scene.plan:
                    continue
            return self._engine.task(task.id)
        open_ids = sorted({task.element_id for task in self._engine.tasks(business_key=scene.key, limit=1_000)})
        raise SceneImpossible(
            f"Expected an open task {scene.element} of {scene.key} at {scene.at.isoformat()}, but the open tasks are "
            f"{open_ids}."
        )

    def _fill_rows(self, task: Task, variables: dict[str, object]) -> None:
        """Fill the form's lists by merging the script's answers into the rows that the process provides.

        The script's answer under the key "*" is the default for every row.
        """
        if "invitations" in variables:  # the form proposes whom to invite; the script adds its own
            variables["invitations"] = [*rows(task.variables.get("suggested")), *rows(variables["invitations"])]
        for answer_variable, rows_variable, identifying_field in (
            ("attendance", "invited", "name"),
            ("answers", "unanswered", "text"),
            ("outcomes", "plans", "unit"),
        ):
            script_answers = variables.get(answer_variable)
            if isinstance(script_answers, Mapping):
                task_rows = rows(task.variables.get(rows_variable))
                defaults = mapping(script_answers.get("*"))
                variables[answer_variable] = [
                    {**row, **defaults, **mapping(script_answers.get(text(row, identifying_field)))}
                    for row in task_rows
                ]

    def _upload(self, scene: Scene, actor: Actor) -> int:
        """Attach the scene's sample files to the plan, and return the number of their edition."""
        edition = None
        for role in scene.upload:
            stored = self._store.put(io.BytesIO(sample_pdf(f"{scene.plan or scene.key} {role} {scene.at.isoformat()}")))
            with self._engine.unit_of_work(actor) as uow:
                key = scene.plan or scene.key
                edition = commands.attach_file(uow, key, stored, name=_FILE_NAMES[role], role=role).edition
        assert edition is not None
        return edition

    def _reschedule(self, scene: ReschedulingScene) -> Sequence[StepLine]:
        performer = self._find_performer(scene.office, scene.at)
        with self._engine.reading() as read:
            calendar_row = find_cycle_due(read.session, get_cycle(read.session, scene.cycle), scene.step, "")
            original_due = calendar_row.original_due if calendar_row is not None else None
        with self._engine.unit_of_work(performer.actor) as uow:
            change = commands.reschedule_due_date(
                uow,
                scene.cycle,
                step=scene.step,
                due=scene.due,
                reason=scene.reason,
                order_ref=scene.order_ref,
            )
            due = change.new_due
        return [
            StepLine(
                unit=NATION,
                process=commands.CYCLE_PROCESS,
                step=f"reissue_{scene.step}",
                name=f"ปรับกำหนดเวลา: {scene.reason}",
                actor=performer.name,
                capacity=performer.capacity,
                due_original=original_due,
                due=due,
                done=self._clock.now(),
                working_days_late=0,
                outcome="reissued",
                assumed=scene.assumed,
            )
        ]

    def _describe_steps(
        self, scene: Scene, task: Task, performer: Performer, variables: Mapping[str, object]
    ) -> Sequence[StepLine]:
        """Describe a completed task as one step, or as one step for each unit if it decided several plans."""
        with self._engine.reading() as read:
            step = read.session.scalar(select(PlanStep).where(PlanStep.task_id == task.id))
            assert step is not None
            original_due = step.original_due
            due = step.due
            days_late = step.working_days_late or 0
            done_at = step.done_at or self._clock.now()
            plan = scene.plan or scene.key
            subject_by_key = subjects(read.session, [plan])
        plan_unit = plan.rpartition("/")[2] if plan in subject_by_key and subject_by_key[plan].plan_key else NATION
        outcomes: dict[str, str | None] = {
            text(row, "unit"): text(row, "decision") for row in rows(variables.get("outcomes"))
        }
        return [
            StepLine(
                unit=unit,
                process=task.process_id,
                step=task.element_id,
                name=task.name,
                actor=performer.name,
                capacity=performer.capacity,
                due_original=original_due,
                due=due,
                done=done_at,
                working_days_late=days_late,
                outcome=outcome or None,
                assumed=scene.assumed,
            )
            for unit, outcome in (outcomes or {plan_unit: scene.outcome}).items()
        ]


def sample_pdf(title: str) -> bytes:
    """Return a minimal valid PDF with the given title. Its page has text, so that it can be checked like a book."""
    page = b"BT /F1 14 Tf 72 760 Td (This sample stands in for a real document.) Tj ET"
    pdf_objects = [
        b"<< /Type /Catalog /Pages 2 0 R >>",
        b"<< /Type /Pages /Kids [3 0 R] /Count 1 >>",
        b"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents 5 0 R /Resources <</Font <</F1 6 0 R>> >> >>",
        b"<< /Title <feff" + title.encode("utf-16-be").hex().encode() + b"> >>",
        b"<< /Length %d >>\nstream\n%b\nendstream" % (len(page), page),
        b"<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>",
    ]
    content = b"%PDF-1.7\n"
    offsets = []
    for number, pdf_object in enumerate(pdf_objects, start=1):
        offsets.append(len(content))
        content += b"%d 0 obj\n%b\nendobj\n" % (number, pdf_object)
    xref_table = b"".join(b"%010d 00000 n \n" % offset for offset in offsets)
    count = len(pdf_objects) + 1
    return content + (
        b"xref\n0 %d\n0000000000 65535 f \n%btrailer\n<< /Size %d /Root 1 0 R /Info 4 0 R >>\nstartxref\n%d\n%%%%EOF\n"
        % (count, xref_table, count, len(content))
    )
