"""A province with plans of several sizes and years, among a nation's sealed projects: what content is measured on."""

from __future__ import annotations

import hashlib
import random
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import count
from typing import TYPE_CHECKING, Final

from sqlalchemy import insert

from engine import SYSTEM
from web.benchmarks.workloads import content_plans as plans
from web.benchmarks.workloads.country_people import populate
from workflows.install import units_for_cycle
from workflows.plans.content.checks.blocking_rules import HANDING_OVER
from workflows.plans.content.models import SealedProject
from workflows.plans.content.objects.kinds import Body, Section
from workflows.plans.content.objects.tree import Item
from workflows.plans.content.objects.values import Kind, Run
from workflows.plans.content.queries import content_file
from workflows.plans.content.storage import sealing
from workflows.plans.content.storage.working_copy import writing
from workflows.plans.editions import lifecycle
from workflows.plans.editions.generated_files import objections_to
from workflows.plans.models import Document
from workflows.plans.schedule import cycles
from workflows.plans.states import CycleKind, DocumentState, EditionState

if TYPE_CHECKING:
    from engine import ProcessEngine, UnitOfWork

REVISED: Final = "ต่อยอด"


class Office:
    """Opens plans without their processes, each in a cycle of its own, and writes them by the product's commands."""

    def __init__(self, engine: ProcessEngine) -> None:
        self._engine = engine
        self._years = count(2571)
        with engine.unit_of_work() as uow:
            self.people: Mapping[str, list[str]] = populate(uow.session.connection(), uow.now)

    def plan(self, objects: Iterable[Item[Body]] = (), *, later: int = 0) -> str:
        """Open a plan of the province with some content, its years so much later; returns its key."""
        with self._engine.unit_of_work() as uow:
            (document,) = self._open(uow, [plans.UNIT], later)
            with writing(uow, document.plan_key) as copy:
                for item in objects:
                    copy.add(item)
            return document.plan_key

    def announce(self, key: str) -> None:
        """Let a plan be last year's."""
        self.seal(key, EditionState.DECIDED)
        with self._engine.unit_of_work() as uow:
            lifecycle.get_document(uow.session, key).state = DocumentState.ANNOUNCED

    def revise(self, key: str, projects: int, *, first: int = 0) -> None:
        """Let every tenth of so many projects lose an activity, and its name begin with `REVISED`."""
        with self._engine.unit_of_work() as uow, writing(uow, key) as copy:
            for at in range(first, projects, 10):
                project, activity, *_others = copy.part(plans.uid(Kind.PROJECT, at)).items.values()
                copy.change(project.uid, replace(project.body, name=f"{REVISED}{project.body.name}"))
                copy.remove(activity.uid)

    def rewrite(self, key: str, uid: str) -> None:
        """Let every fifth paragraph of a chapter begin and end with `REVISED`."""
        with self._engine.unit_of_work() as uow, writing(uow, key) as copy:
            (chapter,), word = copy.part(uid).every(Section), Run(text=REVISED)
            blocks = enumerate(chapter.body.blocks)
            anew = tuple(one if at % 5 else replace(one, runs=(word, *one.runs, word)) for at, one in blocks)
            copy.change(uid, replace(chapter.body, blocks=anew))

    def seal(self, key: str, state: EditionState = EditionState.SUBMITTED) -> None:
        """Do in one transaction what content adds to a hand-over: look for findings, seal, index."""
        with self._engine.unit_of_work() as uow:
            session = uow.session
            edition = lifecycle.last_edition(session, lifecycle.get_document(session, key))
            assert edition is not None
            files = lifecycle.files_of(session, edition)
            for objection in objections_to(session, files, HANDING_OVER[0]):
                raise objection
            lifecycle.seal(session, edition, state, now=uow.now)

    def file_of(self, key: str) -> int:
        """Return the id of the file of a plan's content."""
        with self._engine.reading() as read:
            return content_file(read, key)[1].id

    def nation(self, units: Sequence[str], projects: int) -> None:
        """Let some provinces have submitted so many projects together; only what is searched of them is written."""
        dice = random.Random(2575)  # noqa: S311 - no secret
        with self._engine.unit_of_work() as uow:
            for document in self._open(uow, units, 0):
                edition, file = lifecycle.add_edition(uow.session, document, actor=SYSTEM, now=uow.now), document.unit
                sealing.name_in_draft(uow.session, edition, file.encode(), actor=SYSTEM, now=uow.now)
                edition.state, edition.sealed_at, document.submitted_at = EditionState.SUBMITTED, uow.now, uow.now
                same = {"sha256": hashlib.sha256(file.encode()).hexdigest(), "satang": 10**8}
                empty = dict.fromkeys(("leads", "places", "offices", "areas", "points"), "")
                rows = [
                    {"uid": plans.uid(Kind.PROJECT, at), "position": at, "name": name, "words": name, **same, **empty}
                    for at in range(-(-projects // len(units)))
                    for name in [plans.name(dice)]
                ]
                uow.session.connection().execute(insert(SealedProject), rows)

    def _open(self, uow: UnitOfWork, units: Sequence[str], later: int) -> list[Document]:
        new = cycles.NewCycle(
            fiscal_year=next(self._years), kind=CycleKind.NEW_PLAN, plan_from=2571 + later, plan_to=2575 + later,
            units=units_for_cycle(uow.session, units, uow.now),
        )  # fmt: skip
        cycle = cycles.create_cycle(uow.session, new, actor=SYSTEM, now=uow.now)
        opened = cycles.open_plans(uow.session, cycle, cycles.units_of(uow.session, cycle))
        for document in opened:
            document.state = DocumentState.DRAFTING
        return opened
