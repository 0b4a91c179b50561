"""The processes that work for a plan: its own and those it called, each with where it stands and what it has passed."""

from __future__ import annotations

from collections.abc import Sequence

from flask import url_for

from engine import Instance, InstanceState, TaskFilter
from web.core.composition import Reading
from web.core.display.diagrams import Standing, Step, standing_of, steps_of
from web.core.display.stages import LabelledStage, labelled_stages
from web.core.permissions.route_guards import opens
from web.core.text.translated_names import translated
from workflows.core.lazy_property import lazy_property
from workflows.plans.models import Document
from workflows.plans.rules.paper_source import RECORD_LETTER

MOST_RUNS = 50


class Run:
    """One process instance, as its diagram and its list of steps show it. Only the chosen one reads its position."""

    def __init__(self, read: Reading, instance: Instance) -> None:
        self._read, self._instance = read, instance
        self._process = read.deployments.process(instance.definition_id)
        self.id, self.definition_id = instance.id, instance.definition_id
        self.name = translated(self._process.name or "") or instance.process_id
        self.is_running = instance.state is InstanceState.ACTIVE

    @lazy_property
    def standing(self) -> Standing:
        """Where the instance stands, and what it has done or skipped."""
        return standing_of(self._read, self.id)

    @property
    def steps(self) -> tuple[Step, ...]:
        """The steps of its diagram."""
        return steps_of(self._read.deployments.xml(self.definition_id), self._instance.process_id)

    @property
    def stages(self) -> Sequence[LabelledStage]:
        """The stages of its diagram."""
        return labelled_stages(self._process)


def runs_of(read: Reading, document: Document) -> list[Run]:
    """Return the plan's own process first, then those it called, the newest first; none before it has begun."""
    if document.process_instance_id is None:
        return []
    own_id = str(document.process_instance_id)
    instances = (*read.instances.get_many([own_id]).values(), *read.instances.find(parent_id=own_id, limit=MOST_RUNS))
    return [Run(read, instance) for instance in instances]


def chosen_run(runs: Sequence[Run], wanted: str) -> Run | None:
    """Return the run that the address names, else the plan's own."""
    return next((run for run in runs if run.id == wanted), runs[0] if runs else None)


def repair_url(read: Reading, document: Document) -> str:
    """Return where the reader puts a plan right; empty for whoever may not, and where its process is not under way."""
    if document.process_instance_id is None or not opens("processes.repair"):
        return ""
    # The national review starts the review by letter, so the plan's own run has no link to it.
    letters = read.tasks.find(TaskFilter(business_key=document.plan_key, element_id=RECORD_LETTER[1]), limit=1)
    run = read.instances.get(letters[0].instance_id if letters else str(document.process_instance_id))
    return url_for("processes.repair", instance_id=run.id) if run.state is InstanceState.ACTIVE else ""
