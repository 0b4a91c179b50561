"""Reads the results that planners entered in a plan's analysis, survey and consolidation tasks."""

from __future__ import annotations

from dataclasses import dataclass

from flask_login import current_user

from web.core.composition import Reading
from web.processes.tasks.form_drafts.unsent_answers import FINISHED_STEPS
from workflows.core.form_values import mapping, number, text
from workflows.plans.access.edition_access import KNOWS_MATERIAL, READS, Reader, reached, reader_of
from workflows.plans.content.live.task_answers import SWOT
from workflows.plans.models import Document
from workflows.plans.queries import PlanPage


@dataclass(frozen=True, slots=True)
class Findings:
    """The results of the three steps. A field is empty if its step has not been completed."""

    analysis: str
    survey: str
    respondents: int | None
    duplicates: str  # Duplicates among the projects that a cluster's members sent.
    consolidation: str


def findings_of(read: Reading, document: Document, page: PlanPage) -> Findings | None:
    """Return the results from the audit log, or None if the user may not read the plan-level files."""
    reader = reader_of(current_user.actor.capacity, document)
    instance_id = page.summary.instance_id
    if instance_id is None or not (
        reader is Reader.OWN or reader in READS[reached(read.session, document).stage_of_plan()]
    ):
        return None
    completions = read.history.latest(instance_id, limit=FINISHED_STEPS, kinds=("task_completed",))
    analysis, survey, consolidation = (
        mapping(next((entry.details.get("variables") for entry in completions if entry.element_id == step), None))
        for step in ("analysis", "survey", "consolidate")
    )
    swot = (f"{title}\n{text(analysis, name)}" for name, title in SWOT.items() if text(analysis, name))
    return Findings(
        analysis="\n\n".join((text(analysis, "summary"), *swot)) if reader in KNOWS_MATERIAL else "",
        survey=text(survey, "summary"),
        respondents=number(survey, "respondents"),
        duplicates=text(consolidation, "duplicates"),
        consolidation=text(consolidation, "note"),
    )
