"""The processes that work for a plan: its own and those it called, each with where it stands and what it has passed."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import url_for

from engine import Instance, InstanceState, TaskFilter
from web.core.composition import Reading
from web.core.display.diagrams import Step, standing_of, steps_of
from web.core.display.stages import LabelledStage, labelled_stages
from web.core.permissions.route_guards import opens
from web.core.text.translated_names import translated
from workflows.plans.models import Document
from workflows.plans.rules.paper_source import RECORD_LETTER

MOST_RUNS = 50


@dataclass(frozen=True, slots=True)
class Run:
    """One process, as its diagram and its list of steps show it."""

    id: str
    name: str
    definition_id: int
    is_running: bool
    tokens: list[dict[str, object]]
    here: frozenset[str]
    done: list[str]
    skipped: Mapping[str, str]
    steps: tuple[Step, ...]
    stages: Sequence[LabelledStage]


def runs_of(read: Reading, document: Document) -> list[Run]:
    """Return the plan's own process first, then those it called, the newest first; none before it has begun."""
    if document.process_instance_id is None:
        return []
    own = read.instances.get(str(document.process_instance_id))
    called = [run for run in read.instances.find(root_id=own.root_id, limit=MOST_RUNS) if run.parent_id == own.id]
    return [_run(read, instance) for instance in (own, *called)]


def chosen_run(runs: Sequence[Run], wanted: str) -> Run | None:
    """Return the run that the address names, else the plan's own."""
    return next((run for run in runs if run.id == wanted), runs[0] if runs else None)


def _run(read: Reading, instance: Instance) -> Run:
    standing = standing_of(read, instance.id)
    definition = read.deployments.get(instance.definition_id)
    return Run(
        id=instance.id,
        name=translated(definition.name) or definition.key,
        definition_id=instance.definition_id,
        is_running=instance.state is InstanceState.ACTIVE,
        tokens=standing.marks,
        here=standing.here,
        done=standing.done,
        skipped=standing.skipped,
        steps=steps_of(read.deployments.xml(instance.definition_id), instance.process_id),
        stages=labelled_stages(read.deployments.process(instance.definition_id)),
    )


def repair_url(read: Reading, document: Document) -> str:
    """Return where the reader puts a plan right; empty for whoever may not, and where its process is not under way."""
    if document.process_instance_id is None or not opens("processes.repair"):
        return ""
    # The national review starts the review by letter, so the plan's own run has no link to it.
    letters = read.tasks.find(TaskFilter(business_key=document.plan_key, element_id=RECORD_LETTER[1]), limit=1)
    run = read.instances.get(letters[0].instance_id if letters else str(document.process_instance_id))
    return url_for("processes.repair", instance_id=run.id) if run.state is InstanceState.ACTIVE else ""
