"""Builds the data for the content benchmarks: one province's plans, and other provinces' submitted projects.

A plan is edited in its working copy. Sealing freezes that content as a read-only, numbered edition.
"""

from __future__ import annotations

import hashlib
import random
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import count
from typing import TYPE_CHECKING, Final

from sqlalchemy import insert

from saanphaen.engine import SYSTEM
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.plans.content.checks.blocking_rules import SUBMISSION_STEPS
from saanphaen.workflows.plans.content.models import SealedProject
from saanphaen.workflows.plans.content.objects.kinds import Body, Section
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Kind, Run
from saanphaen.workflows.plans.content.queries import content_file
from saanphaen.workflows.plans.content.storage import sealing
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions import lifecycle
from saanphaen.workflows.plans.editions.generated_files import generated_file_errors
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.schedule import cycles
from saanphaen.workflows.plans.states import CycleKind, DocumentState, EditionState
from tests.benchmarks.workloads import content_plans
from tests.benchmarks.workloads.country_people import populate

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine, UnitOfWork

REVISED: Final = "ต่อยอด"


class ContentOffice:
    """Creates plans through the product's commands, each in its own cycle and without a process instance."""

    def __init__(self, engine: ProcessEngine) -> None:
        self._engine = engine
        self._years = count(2571)
        with engine.unit_of_work() as uow:
            self.people: Mapping[str, list[str]] = populate(uow.session.connection(), uow.now)

    def create_plan(self, objects: Iterable[Item[Body]] = (), *, year_offset: int = 0) -> str:
        """Create a plan with the given content and return its key. `year_offset` shifts its period."""
        with self._engine.unit_of_work() as uow:
            (document,) = self._open_cycle(uow, [content_plans.UNIT], year_offset)
            with edit_working_copy(uow, document.plan_key) as working_copy:
                for content_object in objects:
                    working_copy.add(content_object)
            return document.plan_key

    def announce(self, key: str) -> None:
        """Seal a plan and mark it as announced, so that it serves as the previous year's plan."""
        self.seal(key, EditionState.DECIDED)
        with self._engine.unit_of_work() as uow:
            lifecycle.get_document(uow.session, key).state = DocumentState.ANNOUNCED

    def revise(self, key: str, projects: int, *, first: int = 0) -> None:
        """Remove an activity from every tenth project, and prefix that project's name with `REVISED`."""
        with self._engine.unit_of_work() as uow, edit_working_copy(uow, key) as working_copy:
            for index in range(first, projects, 10):
                project, activity, *_others = working_copy.subtree_content(
                    content_plans.uid(Kind.PROJECT, index)
                ).items.values()
                working_copy.change(project.uid, replace(project.body, name=f"{REVISED}{project.body.name}"))
                working_copy.remove(activity.uid)

    def rewrite(self, key: str, uid: str) -> None:
        """Add `REVISED` to the start and end of every fifth paragraph of a chapter."""
        with self._engine.unit_of_work() as uow, edit_working_copy(uow, key) as working_copy:
            (chapter,) = working_copy.subtree_content(uid).every(Section)
            word = Run(text=REVISED)
            blocks = enumerate(chapter.body.blocks)
            revised_blocks = tuple(
                block if index % 5 else replace(block, runs=(word, *block.runs, word)) for index, block in blocks
            )
            working_copy.change(uid, replace(chapter.body, blocks=revised_blocks))

    def seal(self, key: str, state: EditionState = EditionState.SUBMITTED) -> None:
        """Check, seal and index a plan's content in one transaction, as a submission does."""
        with self._engine.unit_of_work() as uow:
            session = uow.session
            edition = lifecycle.last_edition(session, lifecycle.get_document(session, key))
            assert edition is not None
            files = lifecycle.files_of(session, edition)
            for objection in generated_file_errors(session, files, SUBMISSION_STEPS[0]):
                raise objection
            lifecycle.seal_edition(session, edition, state, now=uow.now)

    def content_file_id(self, key: str) -> int:
        """Return the ID of a plan's content file."""
        with self._engine.reading() as read:
            return content_file(read, key)[1].id

    def add_national_projects(self, units: Sequence[str], projects: int) -> None:
        """Spread submitted projects over the given provinces, writing only the rows that searches read."""
        rng = random.Random(2575)
        with self._engine.unit_of_work() as uow:
            for document in self._open_cycle(uow, units, 0):
                edition = lifecycle.add_edition(uow.session, document, actor=SYSTEM, now=uow.now)
                file = document.unit
                sealing.update_draft_content_file(uow.session, edition, file.encode(), actor=SYSTEM, now=uow.now)
                edition.state = EditionState.SUBMITTED
                edition.sealed_at = uow.now
                document.submitted_at = uow.now
                shared_columns = {"sha256": hashlib.sha256(file.encode()).hexdigest(), "satang": 10**8}
                empty_columns = dict.fromkeys(("leads", "places", "offices", "areas", "points"), "")
                rows = [
                    {
                        "uid": content_plans.uid(Kind.PROJECT, index),
                        "position": index,
                        "name": name,
                        "words": name,
                        **shared_columns,
                        **empty_columns,
                    }
                    for index in range(-(-projects // len(units)))
                    for name in [content_plans.random_project_name(rng)]
                ]
                uow.session.connection().execute(insert(SealedProject), rows)

    def _open_cycle(self, uow: UnitOfWork, units: Sequence[str], year_offset: int) -> list[Document]:
        new_cycle = cycles.NewCycle(
            fiscal_year=next(self._years),
            kind=CycleKind.NEW_PLAN,
            plan_from=2571 + year_offset,
            plan_to=2575 + year_offset,
            units=units_for_cycle(uow.session, units, uow.now),
        )
        cycle = cycles.create_cycle(uow.session, new_cycle, actor=SYSTEM, now=uow.now)
        documents = cycles.open_plans(uow.session, cycle, cycles.units_of(uow.session, cycle))
        for document in documents:
            document.state = DocumentState.DRAFTING
        return documents
